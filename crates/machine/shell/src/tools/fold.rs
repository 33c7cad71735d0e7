//! `fold`.

use super::input::{LINE_LIMIT, open, or_stdin};
use super::lossless;
use crate::options::Spec;
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;

const PIECE: usize = 4_096;
const OPTIONS: Spec = Spec::new("-s --spaces, -w --width VALUE").inert("-b --bytes");

pub fn run(mut process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        // `-20` is an old form of `-w 20`.
        for word in process.args.iter_mut().skip(1) {
            if word.len() > 1 && word.strip_prefix('-').is_some_and(|rest| rest.chars().all(|c| c.is_ascii_digit())) {
                word.replace_range(..1, "-w");
            }
        }
        let options = read_options!(process, OPTIONS, 1);
        let text = options.value('w').unwrap_or("80");
        let Some(width) = text.parse::<usize>().ok().filter(|width| *width > 0) else {
            process.eprint(format!("fold: invalid number of columns: '{text}'\n"));
            return 1;
        };
        let mut code = 0;
        for operand in or_stdin(&options.operands) {
            let Some(reader) = open(&process, &operand) else {
                code = 1;
                continue;
            };
            // A line can be endless, so it is read in pieces. Its last row waits for the next piece.
            let mut row = Vec::new();
            while let Ok(Some(piece)) = reader.read_line(PIECE).await {
                row.extend(piece);
                let whole = std::str::from_utf8(&row).map_or_else(
                    |error| if error.error_len().is_none() { error.valid_up_to() } else { row.len() },
                    str::len,
                );
                let begun = row.split_off(whole);
                let mut text = lossless::encode(folded(&lossless::decode(&row), width, options.has('s')));
                let done = text.iter().rposition(|byte| *byte == b'\n').map_or(0, |at| at + 1);
                let done = if text.len() - done > LINE_LIMIT { text.len() } else { done };
                row = [text.split_off(done), begun].concat();
                process.print(text).await;
            }
            process.print(row).await;
        }
        code
    })
}

/// Breaks a line at the width; with `at_blanks` after the last blank that fits.
fn folded(line: &str, width: usize, at_blanks: bool) -> String {
    let (mut out, mut row, mut column) = (String::new(), String::new(), 0);
    let after = |column: usize, c: char| match c {
        '\t' => column + 8 - column % 8,
        '\n' => 0,
        c => column + c.len_utf8(),
    };
    for c in line.chars() {
        if after(column, c) > width && !row.is_empty() {
            let cut = row.rfind([' ', '\t']).filter(|_| at_blanks).map_or(row.len(), |at| at + 1);
            let rest = row.split_off(cut);
            out.push_str(&row);
            out.push('\n');
            row = rest;
            column = row.chars().fold(0, after);
        }
        column = after(column, c);
        row.push(c);
    }
    out + &row
}
