//! `cut`.

use super::input::{LINE_LIMIT, open, or_stdin};
use super::lossless;
use crate::options::Spec;
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;

const OPTIONS: Spec = Spec::new(
    "-s --only-delimited, --complement, -b --bytes VALUE, -c --characters VALUE, -d --delimiter VALUE, \
     -f --fields VALUE, --output-delimiter VALUE",
)
.inert("-n")
.unsupported("-z");

/// Parses a list of ranges such as `1,3-5,7-`.
fn ranges(text: &str) -> Option<Vec<(usize, usize)>> {
    let mut out = Vec::new();
    for part in text.split(',') {
        let (from, to) = match part.split_once('-') {
            Some(("", to)) => (1, to.parse().ok()?),
            Some((from, "")) => (from.parse().ok()?, usize::MAX),
            Some((from, to)) => (from.parse().ok()?, to.parse().ok()?),
            None => {
                let one = part.parse().ok()?;
                (one, one)
            }
        };
        if from == 0 || to < from {
            return None;
        }
        out.push((from, to));
    }
    Some(out)
}

pub fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let options = read_options!(process, OPTIONS, 1);
        let Some(kind) = options.last_of("bcf") else {
            let text = "cut: you must specify a list of bytes, characters, or fields\nTry 'cut --help' for more information.\n";
            process.eprint(text);
            return 1;
        };
        let list = options.value(kind).unwrap_or_default();
        let Some(ranges) = ranges(list) else {
            let zero = list.split(['-', ',']).any(|number| number == "0");
            let decreasing = list
                .split(',')
                .filter_map(|range| range.split_once('-'))
                .any(|(from, to)| matches!((from.parse::<u64>(), to.parse::<u64>()), (Ok(from), Ok(to)) if from > to));
            let problem = match kind {
                'f' if zero => "fields are numbered from 1".to_owned(),
                _ if zero => "byte/character positions are numbered from 1".to_owned(),
                _ if decreasing => "invalid decreasing range".to_owned(),
                'f' => format!("invalid field value '{list}'"),
                _ => format!("invalid byte/character value '{list}'"),
            };
            process.eprint(format!("cut: {problem}\nTry 'cut --help' for more information.\n"));
            return 1;
        };
        let wanted =
            |n: usize| ranges.iter().any(|(from, to)| (*from..=*to).contains(&n)) != options.has("--complement");
        // An empty delimiter stands for the null character.
        let delimiter = options.value('d').map_or("\t", |text| if text.is_empty() { "\0" } else { text });
        let mut delimiter_chars = delimiter.chars();
        let (Some(separator), None) = (delimiter_chars.next(), delimiter_chars.next()) else {
            process.eprint("cut: the delimiter must be a single character\nTry 'cut --help' for more information.\n");
            return 1;
        };
        let joiner = options.value("--output-delimiter").map_or(separator.to_string(), str::to_owned);
        let mut code = 0;
        for operand in or_stdin(&options.operands) {
            let Some(reader) = open(&process, &operand) else {
                code = 1;
                continue;
            };
            while let Ok(Some(line)) = reader.read_line(LINE_LIMIT).await {
                let line = line.strip_suffix(b"\n").unwrap_or(&line);
                let text = lossless::decode(line);
                let out = if kind == 'b' {
                    let bytes: Vec<u8> = (0..line.len()).filter(|at| wanted(at + 1)).map(|at| line[at]).collect();
                    lossless::decode(&bytes)
                } else if kind == 'c' {
                    text.chars().enumerate().filter(|(i, _)| wanted(i + 1)).map(|(_, c)| c).collect()
                } else if text.contains(separator) {
                    let fields: Vec<&str> =
                        text.split(separator).enumerate().filter(|(i, _)| wanted(i + 1)).map(|(_, f)| f).collect();
                    fields.join(&joiner)
                } else if options.has('s') {
                    continue;
                } else {
                    text
                };
                process.print(lossless::encode(format!("{out}\n"))).await;
            }
        }
        code
    })
}
