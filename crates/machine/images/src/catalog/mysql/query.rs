//! Queries and changes the rows of a table.

use super::Error;
use super::data::{Column, Table};
use super::expression::{Fault, NameResolver, Reader, Token, Value};
use super::statement::{Done, ROWS, Row, Server, full, of_fault, result, syntax, unsupported};
use container_api::Reply;
use std::cmp::Ordering;

impl Server<'_> {
    pub(super) fn insert(&self, reader: &mut Reader) -> Done {
        let place = self.place(reader)?;
        let mut table = self.table(&place)?;
        let names = Row { server: self, table: None };
        let mut order: Vec<usize> = (0..table.columns.len()).collect();
        if reader.symbol("(") {
            order.clear();
            loop {
                let name = reader.name().map_err(|why| of_fault(reader, why))?;
                let at = table.column(&name).ok_or_else(|| of_fault(reader, Fault::Column(name)))?;
                order.push(at);
                if reader.symbol(")") {
                    break;
                }
                if !reader.symbol(",") {
                    return Err(syntax(&reader.text[reader.place()..]));
                }
            }
        }
        if !(reader.skip("values") || reader.skip("value")) {
            return Err(syntax(&reader.text[reader.place()..]));
        }
        let before = table.rows.len();
        while reader.symbol("(") {
            let mut row = vec![None; table.columns.len()];
            let mut given = 0;
            while !reader.symbol(")") {
                if given > 0 && !reader.symbol(",") {
                    return Err(syntax(&reader.text[reader.place()..]));
                }
                let is_default = reader.skip("default");
                let value = if is_default { Ok(Value::Null) } else { reader.expression(&names) }
                    .map_err(|why| of_fault(reader, why))?;
                if let Some(at) = order.get(given) {
                    row[*at] = value.text();
                }
                given += 1;
            }
            if given != order.len() {
                let words = format!("Column count doesn't match value count at row {}", table.rows.len() - before + 1);
                return Err(Error(1136, "21S01", words));
            }
            if table.rows.len() >= ROWS {
                return Err(full(&place.1));
            }
            fill(&table, &mut row, &order, &place.1, &names)?;
            table.rows.push(row);
            if !reader.symbol(",") {
                break;
            }
        }
        self.store(&table, &place)?;
        Ok(Reply::Integer((table.rows.len() - before) as i64))
    }

    /// The indexes of the rows that match the following condition.
    fn chosen(&self, reader: &mut Reader, table: &Table) -> Result<Vec<usize>, Error> {
        if !reader.skip("where") {
            return Ok((0..table.rows.len()).collect());
        }
        let (start, mut end) = (reader.at, reader.at);
        let mut found = Vec::new();
        // The condition has to be parsed even if the table has no rows.
        let nothing = vec![None; table.columns.len()];
        for (at, row) in table.rows.iter().chain([&nothing]).enumerate() {
            reader.at = start;
            let value = reader.expression(&Row { server: self, table: Some((table, row)) });
            let is_in = value.map_err(|why| of_fault(reader, why))?.is_true();
            end = reader.at;
            if is_in && at < table.rows.len() {
                found.push(at);
            }
        }
        reader.at = end;
        Ok(found)
    }

    pub(super) fn update(&self, reader: &mut Reader) -> Done {
        let place = self.place(reader)?;
        let mut table = self.table(&place)?;
        if !reader.skip("set") {
            return Err(syntax(&reader.text[reader.place()..]));
        }
        let start = reader.at;
        while reader.peek().is_some_and(|token| *token != Token::Symbol(";")) && !reader.is_word("where") {
            reader.at += 1;
        }
        let chosen = self.chosen(reader, &table)?;
        let end = reader.at;
        let mut changed = 0;
        for at in chosen {
            let old = table.rows[at].clone();
            reader.at = start;
            loop {
                let name = reader.name().map_err(|why| of_fault(reader, why))?;
                let cell = table.column(&name).ok_or_else(|| of_fault(reader, Fault::Column(name)))?;
                if !reader.symbol("=") {
                    return Err(syntax(&reader.text[reader.place()..]));
                }
                let value = reader.expression(&Row { server: self, table: Some((&table, &old)) });
                table.rows[at][cell] = value.map_err(|why| of_fault(reader, why))?.text();
                if !reader.symbol(",") {
                    break;
                }
            }
            changed += i64::from(table.rows[at] != old);
        }
        reader.at = end;
        self.store(&table, &place)?;
        Ok(Reply::Integer(changed))
    }

    pub(super) fn delete(&self, reader: &mut Reader) -> Done {
        let place = self.place(reader)?;
        let mut table = self.table(&place)?;
        let chosen = self.chosen(reader, &table)?;
        chosen.iter().rev().for_each(|at| drop(table.rows.remove(*at)));
        self.store(&table, &place)?;
        Ok(Reply::Integer(chosen.len() as i64))
    }

    pub(super) fn select(&self, reader: &mut Reader) -> Done {
        let items = items(reader);
        let table = if reader.skip("from") {
            let place = self.place(reader)?;
            Some(self.table(&place)?)
        } else {
            None
        };
        if let Some(word) =
            ["join", "inner", "left", "group", "union", "having"].iter().find(|word| reader.is_word(word))
        {
            return Err(unsupported(&word.to_uppercase()));
        }
        let one = Table { columns: Vec::new(), rows: vec![Vec::new()] };
        let source = table.as_ref().unwrap_or(&one);
        let mut chosen = self.chosen(reader, source)?;
        if reader.skip("order by") {
            self.sort(reader, source, &mut chosen)?;
        }
        if reader.skip("limit") {
            let mut number = || match reader.next() {
                Some(Token::Number(number)) => number.parse::<usize>().ok(),
                _ => None,
            };
            let count = number().ok_or_else(|| syntax("LIMIT"))?;
            chosen.truncate(count);
        }
        let after = reader.at;
        let rows: Vec<&Vec<Option<String>>> = chosen.iter().map(|at| &source.rows[*at]).collect();
        let (mut header, mut cells) = (Vec::new(), vec![Vec::new(); rows.len()]);
        let is_summed = items.iter().any(|item| item.total(reader).is_some());
        if is_summed {
            cells = vec![Vec::new()];
        }
        for item in &items {
            reader.at = item.start;
            if reader.symbol("*") && reader.at == item.end {
                header.extend(source.columns.iter().map(|column| column.name.clone()));
                cells.iter_mut().zip(&rows).for_each(|(cells, row)| cells.extend(row.iter().cloned()));
                continue;
            }
            header.push(item.name.clone());
            if let Some(total) = item.total(reader) {
                cells[0].push(self.total(reader, item, &total, source, &rows)?);
                continue;
            }
            // The column's header is the name as it was typed.
            let own = match reader.tokens.get(item.start).filter(|_| item.end == item.start + 1) {
                Some((Token::Word(name) | Token::Name(name), _)) => source.column(name),
                _ => None,
            };
            if rows.is_empty() && own.is_none() {
                // The expression has to be parsed even if the table has no rows.
                let nothing = vec![None; source.columns.len()];
                reader.at = item.start;
                let value = reader.expression(&Row { server: self, table: Some((source, &nothing)) });
                value.map_err(|why| of_fault(reader, why))?;
            }
            for (cells, row) in cells.iter_mut().zip(&rows) {
                reader.at = item.start;
                let value = match own {
                    Some(at) => row[at].clone(),
                    None => {
                        let value = reader.expression(&Row { server: self, table: Some((source, row)) });
                        let value = value.map_err(|why| of_fault(reader, why))?.text();
                        if reader.at != item.end {
                            return Err(syntax(&reader.text[reader.place()..]));
                        }
                        value
                    }
                };
                cells.push(value);
            }
        }
        reader.at = after;
        // Without rows, a column next to `COUNT(*)` is NULL.
        cells.iter_mut().for_each(|cells| cells.resize(header.len(), None));
        let header: Vec<&str> = header.iter().map(String::as_str).collect();
        Ok(result(&header, cells.into_iter()))
    }

    fn sort(&self, reader: &mut Reader, table: &Table, chosen: &mut [usize]) -> Result<(), Error> {
        let name = reader.name().map_err(|why| of_fault(reader, why))?;
        if table.column(&name).is_none() {
            return Err(of_fault(reader, Fault::Column(name)));
        }
        let is_down = reader.skip("desc");
        reader.skip("asc");
        let value = |at: &usize| Row { server: self, table: Some((table, &table.rows[*at])) }.column(&name);
        chosen.sort_by(|one, two| {
            let order = value(one).unwrap_or_default().order(&value(two).unwrap_or_default());
            if is_down { order.reverse() } else { order }
        });
        Ok(())
    }

    /// Evaluates an aggregate function: `COUNT`, `SUM`, `MIN`, `MAX` or `AVG`.
    fn total(
        &self,
        reader: &mut Reader,
        item: &Item,
        name: &str,
        table: &Table,
        rows: &[&Vec<Option<String>>],
    ) -> Result<Option<String>, Error> {
        let mut values = Vec::new();
        for row in rows {
            reader.at = item.start + 2;
            values.push(match reader.symbol("*") {
                true => Value::of(true),
                false => reader
                    .expression(&Row { server: self, table: Some((table, row)) })
                    .map_err(|why| of_fault(reader, why))?,
            });
        }
        values.retain(|value| *value != Value::Null);
        let sum = || values.iter().map(Value::number).sum::<f64>();
        let most = |wanted: Ordering| {
            values
                .iter()
                .reduce(|one, two| if two.compare(one) == Some(wanted) { two } else { one })
                .and_then(Value::text)
        };
        Ok(match name {
            "count" => Some(values.len().to_string()),
            _ if values.is_empty() => None,
            "sum" => Value::Number(sum()).text(),
            "avg" => Some(format!("{:.4}", sum() / values.len() as f64)),
            "min" => most(Ordering::Less),
            _ => most(Ordering::Greater),
        })
    }
}

/// A selected expression: its tokens, and the name of its column.
struct Item {
    start: usize,
    end: usize,
    name: String,
}

impl Item {
    /// The function, if it is an aggregate function.
    fn total(&self, reader: &Reader) -> Option<String> {
        let [(Token::Word(name), _), (Token::Symbol("("), _), ..] = reader.tokens.get(self.start..self.end)? else {
            return None;
        };
        let name = name.to_lowercase();
        matches!(name.as_str(), "count" | "sum" | "min" | "max" | "avg").then_some(name)
    }
}

/// Splits the selected expressions, up to the next keyword.
fn items(reader: &mut Reader) -> Vec<Item> {
    let (mut items, mut depth, mut start) = (Vec::new(), 0_usize, reader.at);
    loop {
        let is_end = match reader.peek() {
            None | Some(Token::Symbol(";")) => true,
            Some(Token::Symbol("(")) => {
                depth += 1;
                false
            }
            Some(Token::Symbol(")")) => {
                depth = depth.saturating_sub(1);
                false
            }
            Some(Token::Word(_)) => {
                depth == 0 && ["from", "where", "order", "limit"].iter().any(|word| reader.is_word(word))
            }
            _ => false,
        };
        let is_comma = depth == 0 && reader.peek() == Some(&Token::Symbol(","));
        if is_end || is_comma {
            let (mut end, text) = (reader.at, &reader.text[..reader.place()]);
            let from = reader.tokens.get(start).map_or(text.len(), |(_, at)| *at);
            let mut name = text.get(from..).unwrap_or_default().trim_end().to_owned();
            if let [.., (Token::Word(word), _), (alias, _)] = &reader.tokens[start..end]
                && word.eq_ignore_ascii_case("as")
                && let Token::Word(alias) | Token::Name(alias) | Token::Text(alias) = alias
            {
                name.clone_from(alias);
                end -= 2;
            }
            items.push(Item { start, end, name });
            start = reader.at + 1;
        }
        if is_end {
            return items;
        }
        reader.at += 1;
    }
}

/// Fills in the default values of a new row, and validates it.
fn fill(table: &Table, row: &mut [Option<String>], given: &[usize], name: &str, functions: &Row) -> Result<(), Error> {
    for (at, column) in table.columns.iter().enumerate() {
        if column.counts && row[at].as_deref().is_none_or(|value| value == "0") {
            let last = table.rows.iter().filter_map(|row| row[at].as_ref()?.parse::<i64>().ok()).max().unwrap_or(0);
            row[at] = Some((last + 1).to_string());
        }
        if row[at].is_none() && !given.contains(&at) {
            row[at] = if column.defaults_to_now() {
                functions.call("now", &[]).and_then(|now| now.text())
            } else {
                column.default.clone()
            };
        }
        if row[at].is_none() && column.is_required {
            let Column { name, .. } = column;
            return Err(match given.contains(&at) {
                true => Error(1048, "23000", format!("Column '{name}' cannot be null")),
                false => Error(1364, "HY000", format!("Field '{name}' doesn't have a default value")),
            });
        }
        if column.is_key && table.rows.iter().any(|other| other[at] == row[at]) {
            let value = row[at].as_deref().unwrap_or_default();
            return Err(Error(1062, "23000", format!("Duplicate entry '{value}' for key '{name}.PRIMARY'")));
        }
    }
    Ok(())
}
