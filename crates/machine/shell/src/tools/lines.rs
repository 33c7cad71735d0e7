//! Small tools on names and lines: `basename`, `dirname`, `rev`, `nl`, `tac`, `paste`, `comm`, `expr`.

use super::input::{lines, or_stdin, whole};
use super::lossless;
use super::regex::Regex;
use crate::options::Spec;
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;
use crate::vfs::path;

type Running = LocalBoxFuture<'static, i32>;

async fn text(process: &Process, operands: &[String]) -> (Vec<String>, bool) {
    let (data, fine) = whole(process, operands).await;
    (lines(&data).into_iter().map(lossless::decode).collect(), fine)
}

pub fn basename(process: Process) -> Running {
    Box::pin(async move {
        const OPTIONS: Spec = Spec::new("-a --multiple, -s --suffix VALUE").unsupported("-z").until_operand();
        let options = read_options!(process, OPTIONS, 1);
        let several = options.has('a') || options.has('s');
        let (names, suffix) = match options.operands.as_slice() {
            [] => {
                process.eprint("basename: missing operand\nTry 'basename --help' for more information.\n");
                return 1;
            }
            names if several => (names, options.value('s').unwrap_or_default()),
            [_, _, extra, ..] => {
                process.eprint(format!(
                    "basename: extra operand '{extra}'\nTry 'basename --help' for more information.\n"
                ));
                return 1;
            }
            names => (&names[..1], names.get(1).map_or("", String::as_str)),
        };
        for name in names {
            let base = path::file_name(name);
            let base = base.strip_suffix(suffix).filter(|short| !short.is_empty()).unwrap_or(base);
            process.print(format!("{base}\n")).await;
        }
        0
    })
}

pub fn dirname(process: Process) -> Running {
    Box::pin(async move {
        let names = read_options!(process, Spec::new("").unsupported("-z --zero, --version"), 1).operands;
        if names.is_empty() {
            process.eprint("dirname: missing operand\nTry 'dirname --help' for more information.\n");
            return 1;
        }
        for name in &names {
            let trimmed = name.trim_end_matches('/');
            let dir = match trimmed.rfind('/') {
                None if trimmed.is_empty() && !name.is_empty() => "/",
                None => ".",
                Some(0) => "/",
                Some(at) => trimmed[..at].trim_end_matches('/'),
            };
            process.print(format!("{dir}\n")).await;
        }
        0
    })
}

pub fn rev(process: Process) -> Running {
    Box::pin(async move {
        const OPTIONS: Spec = Spec::new("").unsupported("-0 --zero, -V --version");
        let options = read_options!(process, OPTIONS, 1);
        let (lines, fine) = text(&process, &options.operands).await;
        for line in lines {
            process.print(lossless::encode(format!("{}\n", line.chars().rev().collect::<String>()))).await;
        }
        i32::from(!fine)
    })
}

pub fn tac(process: Process) -> Running {
    Box::pin(async move {
        const OPTIONS: Spec = Spec::new("").unsupported("-b --before, -r --regex, -s --separator TEXT, --version");
        let options = read_options!(process, OPTIONS, 1);
        let (lines, fine) = text(&process, &options.operands).await;
        for line in lines.iter().rev() {
            process.print(lossless::encode(format!("{line}\n"))).await;
        }
        i32::from(!fine)
    })
}

pub fn nl(process: Process) -> Running {
    Box::pin(async move {
        const OPTIONS: Spec = Spec::new("-b VALUE, -w VALUE, -s VALUE").unsupported("-n VALUE");
        let options = read_options!(process, OPTIONS, 1);
        let all = options.value('b') == Some("a");
        let width = options.value('w').and_then(|w| w.parse().ok()).unwrap_or(6usize).min(1000);
        let separator = options.value('s').unwrap_or("\t");
        let (lines, fine) = text(&process, &options.operands).await;
        let mut number = 0;
        for line in lines {
            if line.is_empty() && !all {
                process.print(format!("{}\n", " ".repeat(width + 1))).await;
                continue;
            }
            number += 1;
            process.print(lossless::encode(format!("{number:>width$}{separator}{line}\n"))).await;
        }
        i32::from(!fine)
    })
}

pub fn paste(process: Process) -> Running {
    Box::pin(async move {
        const OPTIONS: Spec = Spec::new("-s, -d VALUE");
        let options = read_options!(process, OPTIONS, 1);
        let delimiters: Vec<char> = super::unescape(options.value('d').unwrap_or("\t")).chars().collect();
        let mut columns = Vec::new();
        let mut fine = true;
        let operands = or_stdin(&options.operands);
        for operand in &operands {
            let (lines, ok) = text(&process, std::slice::from_ref(operand)).await;
            fine &= ok;
            columns.push(lines);
        }
        // If `-` occurs several times, the lines of standard input are distributed in turn.
        let shares: Vec<usize> = (0..operands.len()).filter(|i| operands[*i] == "-").collect();
        if let [first, _, ..] = shares[..]
            && !options.has('s')
        {
            let lines = std::mem::take(&mut columns[first]);
            for (at, line) in lines.into_iter().enumerate() {
                columns[shares[at % shares.len()]].push(line);
            }
        }
        let join = |cells: &mut dyn Iterator<Item = &str>| {
            let mut out = String::new();
            for (i, cell) in cells.enumerate() {
                if i > 0 && !delimiters.is_empty() {
                    out.push(delimiters[(i - 1) % delimiters.len()]);
                }
                out.push_str(cell);
            }
            out.push('\n');
            out
        };
        if options.has('s') {
            for column in &columns {
                process.print(lossless::encode(join(&mut column.iter().map(String::as_str)))).await;
            }
        } else {
            let rows = columns.iter().map(Vec::len).max().unwrap_or(0);
            for row in 0..rows {
                let mut cells = columns.iter().map(|column| column.get(row).map_or("", String::as_str));
                process.print(lossless::encode(join(&mut cells))).await;
            }
        }
        i32::from(!fine)
    })
}

pub fn comm(process: Process) -> Running {
    Box::pin(async move {
        const OPTIONS: Spec = Spec::new("-1, -2, -3");
        let options = read_options!(process, OPTIONS, 1);
        let [left, right] = options.operands.as_slice() else {
            process.eprint("comm: missing operand\nTry 'comm --help' for more information.\n");
            return 1;
        };
        let ((left, a), (right, b)) =
            (text(&process, std::slice::from_ref(left)).await, text(&process, std::slice::from_ref(right)).await);
        let (mut i, mut j) = (0, 0);
        while i < left.len() || j < right.len() {
            let order = match (left.get(i), right.get(j)) {
                (Some(l), Some(r)) => l.cmp(r),
                (Some(_), None) => std::cmp::Ordering::Less,
                _ => std::cmp::Ordering::Greater,
            };
            let (column, line) = match order {
                std::cmp::Ordering::Less => ('1', &left[i]),
                std::cmp::Ordering::Greater => ('2', &right[j]),
                std::cmp::Ordering::Equal => ('3', &left[i]),
            };
            i += usize::from(order.is_le());
            j += usize::from(order.is_ge());
            if !options.has(column) {
                let indent = "12".chars().filter(|c| *c < column && !options.has(*c)).count();
                process.print(lossless::encode(format!("{}{line}\n", "\t".repeat(indent)))).await;
            }
        }
        i32::from(!(a && b))
    })
}

/// `expr`. Precedence from low to high: `|`, `&`, comparisons, sums, products, `:`.
pub fn expr(process: Process) -> Running {
    Box::pin(async move {
        let mut reader = Expr { words: process.args[1..].to_vec(), at: 0, depth: 0 };
        let result = reader.level(0);
        let result = match result {
            Ok(_) if reader.at < reader.words.len() => {
                Err(format!("syntax error: unexpected argument '{}'", reader.words[reader.at]))
            }
            other => other,
        };
        match result {
            Ok(value) => {
                process.print(format!("{value}\n")).await;
                i32::from(value.is_empty() || value == "0")
            }
            Err(message) => {
                process.eprint(format!("expr: {message}\n"));
                2
            }
        }
    })
}

struct Expr {
    words: Vec<String>,
    at: usize,
    depth: u32,
}

impl Expr {
    fn level(&mut self, level: usize) -> Result<String, String> {
        const LEVELS: &[&[&str]] =
            &[&["|"], &["&"], &["=", "==", "!=", "<", "<=", ">", ">="], &["+", "-"], &["*", "/", "%"], &[":"]];
        let Some(operators) = LEVELS.get(level) else { return self.primary() };
        let mut left = self.level(level + 1)?;
        while let Some(operator) = self.words.get(self.at).filter(|w| operators.contains(&w.as_str())).cloned() {
            self.at += 1;
            let right = self.level(level + 1)?;
            left = apply(&operator, &left, &right)?;
        }
        Ok(left)
    }

    fn primary(&mut self) -> Result<String, String> {
        let Some(word) = self.words.get(self.at).cloned() else {
            return Err(match self.words.last() {
                Some(last) => format!("syntax error: missing argument after '{last}'"),
                None => "missing operand\nTry 'expr --help' for more information.".to_owned(),
            });
        };
        self.at += 1;
        self.depth += 1;
        if self.depth > 1000 {
            return Err("syntax error: nested too deeply".to_owned());
        }
        let value = match word.as_str() {
            "(" => {
                let inner = self.level(0)?;
                self.at += 1;
                Ok(inner)
            }
            "length" => Ok(self.primary()?.chars().count().to_string()),
            "substr" => {
                let text = self.primary()?;
                let start = self.primary()?.parse::<usize>().unwrap_or(0);
                let length = self.primary()?.parse::<usize>().unwrap_or(0);
                Ok(if start == 0 { String::new() } else { text.chars().skip(start - 1).take(length).collect() })
            }
            "index" => {
                let (text, set) = (self.primary()?, self.primary()?);
                Ok(text.chars().position(|c| set.contains(c)).map_or(0, |i| i + 1).to_string())
            }
            _ => Ok(word),
        };
        self.depth -= 1;
        value
    }
}

fn apply(operator: &str, left: &str, right: &str) -> Result<String, String> {
    let truth = |holds: bool| Ok(i32::from(holds).to_string());
    let numbers = (left.parse::<i64>(), right.parse::<i64>());
    let null = |text: &str| text.is_empty() || text == "0";
    match operator {
        "|" => return Ok(if null(left) { right } else { left }.to_owned()),
        "&" => return Ok(if null(left) || null(right) { "0" } else { left }.to_owned()),
        ":" => {
            let regex = Regex::basic(&format!("^{}", right.trim_start_matches('^')), false)?;
            return Ok(match regex.captures(left) {
                None if right.contains("\\(") => String::new(),
                None => "0".to_owned(),
                Some(groups) if groups.len() > 1 => groups[1].clone().unwrap_or_default(),
                Some(groups) => groups[0].as_ref().map_or(0, |g| g.chars().count()).to_string(),
            });
        }
        "=" | "==" | "!=" | "<" | "<=" | ">" | ">=" => {
            let order = match &numbers {
                (Ok(a), Ok(b)) => a.cmp(b),
                _ => left.cmp(right),
            };
            return truth(match operator {
                "=" | "==" => order.is_eq(),
                "!=" => order.is_ne(),
                "<" => order.is_lt(),
                "<=" => order.is_le(),
                ">" => order.is_gt(),
                _ => order.is_ge(),
            });
        }
        _ => {}
    }
    let (Ok(a), Ok(b)) = numbers else { return Err("non-integer argument".to_owned()) };
    if b == 0 && matches!(operator, "/" | "%") {
        return Err("division by zero".to_owned());
    }
    Ok(match operator {
        "+" => a.wrapping_add(b),
        "-" => a.wrapping_sub(b),
        "*" => a.wrapping_mul(b),
        "/" => a.wrapping_div(b),
        _ => a.wrapping_rem(b),
    }
    .to_string())
}
