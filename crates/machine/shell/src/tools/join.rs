//! `join`: joins the lines of two sorted files on a common field.

use super::input::{lines, whole};
use super::lossless;
use crate::options::Spec;
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;
use std::cmp::Ordering;

const OPTIONS: Spec =
    Spec::new("-i --ignore-case, -1 VALUE, -2 VALUE, -j VALUE, -a VALUE, -v VALUE, -e VALUE, -o VALUE, -t VALUE");

pub fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let options = read_options!(process, OPTIONS, 1);
        let [left, right] = options.operands.as_slice() else {
            let end = "Try 'join --help' for more information.\n";
            process.eprint(match options.operands.last() {
                Some(last) => format!("join: missing operand after '{last}'\n{end}"),
                None => format!("join: missing operand\n{end}"),
            });
            return 1;
        };
        let separator = options.value('t').and_then(|text| text.chars().next());
        let mut tables = Vec::new();
        for (name, letter) in [(left, '1'), (right, '2')] {
            let (data, fine) = whole(&process, std::slice::from_ref(name)).await;
            if !fine {
                return 1;
            }
            let field = options.value(letter).or(options.value('j')).unwrap_or("1");
            let Some(key) = field.parse::<usize>().ok().and_then(|field| field.checked_sub(1)) else {
                process.eprint(format!("join: invalid field number: '{field}'\n"));
                return 1;
            };
            let split = |line: &[u8]| {
                let line = lossless::decode(line);
                let fields: Vec<String> = match separator {
                    Some(separator) => line.split(separator).map(str::to_owned).collect(),
                    None => line.split_whitespace().map(str::to_owned).collect(),
                };
                let own = fields.get(key).cloned().unwrap_or_default();
                Row { key: if options.has('i') { own.to_lowercase() } else { own.clone() }, shown: own, fields }
            };
            tables.push(Table { rows: lines(&data).into_iter().map(split).collect(), key });
        }
        let joiner = separator.unwrap_or(' ').to_string();
        let format: Vec<&str> = options.values('o').flat_map(|text| text.split([',', ' '])).collect();
        let shows = |letter: char, file: &str| options.values(letter).any(|value| value == file);
        let only_unpaired = options.value('v').is_some();
        let print = |sides: [Option<&Row>; 2]| {
            let empty = options.value('e').unwrap_or_default();
            let key = sides.iter().flatten().next().map_or("", |row| row.shown.as_str());
            let mut cells: Vec<&str> = Vec::new();
            if format.is_empty() {
                cells.push(key);
                for (row, table) in sides.iter().zip(&tables) {
                    let others = row.iter().flat_map(|row| row.fields.iter().enumerate());
                    cells.extend(others.filter(|(at, _)| *at != table.key).map(|(_, field)| field.as_str()));
                }
            }
            for place in &format {
                let (file, field) = place.split_once('.').unwrap_or(("0", ""));
                let row = sides[usize::from(file == "2")];
                let field = field.parse::<usize>().ok().and_then(|field| row?.fields.get(field.checked_sub(1)?));
                let cell = if file == "0" { Some(key) } else { field.map(String::as_str) };
                cells.push(cell.filter(|cell| !cell.is_empty()).unwrap_or(empty));
            }
            cells.join(&joiner) + "\n"
        };
        let (mut i, mut j, mut out) = (0, 0, String::new());
        let (left, right) = (&tables[0].rows, &tables[1].rows);
        while i < left.len() || j < right.len() {
            let order = match (left.get(i), right.get(j)) {
                (Some(l), Some(r)) => l.key.cmp(&r.key),
                (Some(_), None) => Ordering::Less,
                _ => Ordering::Greater,
            };
            match order {
                Ordering::Less => {
                    if shows('a', "1") || shows('v', "1") {
                        out.push_str(&print([Some(&left[i]), None]));
                    }
                    i += 1;
                }
                Ordering::Greater => {
                    if shows('a', "2") || shows('v', "2") {
                        out.push_str(&print([None, Some(&right[j])]));
                    }
                    j += 1;
                }
                Ordering::Equal => {
                    let same = right[j..].iter().take_while(|row| row.key == left[i].key).count();
                    let others = right[j..j + same].iter().filter(|_| !only_unpaired);
                    others.for_each(|row| out.push_str(&print([Some(&left[i]), Some(row)])));
                    i += 1;
                    if left.get(i).is_none_or(|next| next.key != right[j].key) {
                        j += same;
                    }
                }
            }
            if out.len() > 1 << 20 {
                process.print(lossless::encode(std::mem::take(&mut out))).await;
            }
        }
        process.print(lossless::encode(out)).await;
        0
    })
}

struct Table {
    rows: Vec<Row>,
    /// The index of the field that is compared.
    key: usize,
}

struct Row {
    key: String,
    shown: String,
    fields: Vec<String>,
}
