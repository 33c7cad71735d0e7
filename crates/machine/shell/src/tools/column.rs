//! `column`: fills columns, or aligns a table.

use super::input::{lines, whole};
use super::lossless;
use crate::options::{Options, Spec};
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;

const OPTIONS: Spec = Spec::new(
    "-t --table, -J --json, -x --fillrows, -s --separator VALUE, -c --output-width VALUE, \
     -o --output-separator VALUE, -N --table-columns VALUE, -R --table-right VALUE, \
     -H --table-hide VALUE, -n --table-name VALUE",
)
.unsupported("-L, -e");

pub fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let options = read_options!(process, OPTIONS, 1);
        let (data, fine) = whole(&process, &options.operands).await;
        let lines: Vec<String> = lines(&data).into_iter().map(lossless::decode).collect();
        let lines: Vec<&str> = lines.iter().map(String::as_str).filter(|line| !line.trim().is_empty()).collect();
        let out = if options.has('t') || options.has('J') || options.has('N') {
            table(&lines, &options)
        } else {
            let width =
                options.value('c').or(process.var("COLUMNS")).and_then(|width| width.parse().ok()).unwrap_or(80);
            filled(&lines, width, options.has('x'))
        };
        process.print(lossless::encode(out)).await;
        i32::from(!fine)
    })
}

fn table(lines: &[&str], options: &Options) -> String {
    let split = |line: &&'_ str| -> Vec<String> {
        match options.value('s') {
            Some(separators) => line.split(|c| separators.contains(c)).map(str::to_owned).collect(),
            None => line.split_whitespace().map(str::to_owned).collect(),
        }
    };
    let mut rows: Vec<Vec<String>> = lines.iter().map(split).collect();
    let names: Vec<String> = options.value('N').unwrap_or_default().split(',').map(str::to_owned).collect();
    if options.has('J') {
        return json(&rows, &names, options.value('n').unwrap_or("table"));
    }
    if options.has('N') {
        rows.insert(0, names.clone());
    }
    let count = rows.iter().map(Vec::len).max().unwrap_or(0);
    let width =
        |at: usize| rows.iter().filter_map(|row| row.get(at)).map(|cell| cell.chars().count()).max().unwrap_or(0);
    let widths: Vec<usize> = (0..count).map(width).collect();
    let joiner = options.value('o').unwrap_or("  ");
    let chosen = |letter: char, at: usize| {
        let is = |name: &str| name.parse() == Ok(at + 1) || names.get(at).is_some_and(|own| own == name);
        options.value(letter).is_some_and(|list| list.split(',').any(is))
    };
    let mut out = String::new();
    for row in &rows {
        let mut line = String::new();
        let shown: Vec<usize> = (0..count).filter(|at| !chosen('H', *at)).collect();
        for at in &shown {
            let cell = row.get(*at).map_or("", String::as_str);
            let fill = " ".repeat(widths[*at] - cell.chars().count());
            if chosen('R', *at) {
                line.push_str(&fill);
            }
            line.push_str(cell);
            if Some(at) != shown.last() {
                if !chosen('R', *at) {
                    line.push_str(&fill);
                }
                line.push_str(joiner);
            }
        }
        out.push_str(&line);
        out.push('\n');
    }
    out
}

fn json(rows: &[Vec<String>], names: &[String], title: &str) -> String {
    let quote = |text: &str| format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\""));
    let object = |row: &Vec<String>| {
        let pair = |(at, name): (usize, &String)| {
            let value = row.get(at).map_or("null".to_owned(), |cell| quote(cell));
            format!("         {}: {value}", quote(&name.to_lowercase()))
        };
        format!("{{\n{}\n      }}", names.iter().enumerate().map(pair).collect::<Vec<_>>().join(",\n"))
    };
    let objects: Vec<String> = rows.iter().map(object).collect();
    format!("{{\n   {}: [\n      {}\n   ]\n}}\n", quote(title), objects.join(","))
}

/// Arranges lines in columns with tabs between them, filled from top to bottom or, if `across` is set, row by row.
fn filled(lines: &[&str], width: usize, across: bool) -> String {
    let longest = lines.iter().map(|line| line.chars().count()).max().unwrap_or(0);
    let cell = (longest + 8) & !7;
    let columns = (width / cell.max(1)).max(1);
    let rows = lines.len().div_ceil(columns);
    let columns = if across { columns } else { lines.len().div_ceil(rows.max(1)) };
    let mut out = String::new();
    for row in 0..rows {
        for column in 0..columns {
            let at = if across { row * columns + column } else { column * rows + row };
            let next = if across { at + 1 } else { at + rows };
            let Some(line) = lines.get(at) else { break };
            out.push_str(line);
            if column + 1 < columns && next < lines.len() {
                out.push_str(&"\t".repeat((cell - line.chars().count()).div_ceil(8)));
            }
        }
        out.push('\n');
    }
    out
}
