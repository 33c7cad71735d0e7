//! `wc`.

use super::input::open;
use crate::io::{IoError, Reader};
use crate::options::Spec;
use crate::os::future::LocalBoxFuture;
use crate::os::meter::{self, Work};
use crate::os::process::Process;
use crate::read_options;

const OPTIONS: Spec = Spec::new("-c --bytes, -l --lines, -m --chars, -w --words, -L --max-line-length");

#[derive(Default, Clone, Copy)]
struct Counts {
    lines: usize,
    words: usize,
    chars: usize,
    bytes: usize,
    longest: usize,
    /// The width of the current line so far, and whether a word has begun.
    column: usize,
    in_word: bool,
}

impl Counts {
    fn add(&mut self, c: char) {
        self.chars += 1;
        let blank = c.is_whitespace();
        self.words += usize::from(!blank && !self.in_word);
        self.in_word = !blank;
        self.column = match c {
            '\n' | '\r' => 0,
            '\t' => (self.column / 8 + 1) * 8,
            _ => self.column + 1,
        };
        self.longest = self.longest.max(self.column);
    }
}

/// The length of the data without an incomplete character at its end.
fn whole_characters(data: &[u8]) -> usize {
    let tail = data.iter().rev().take(3).position(|byte| *byte >= 0xc0).map_or(0, |at| at + 1);
    let begun = std::str::from_utf8(&data[data.len() - tail..]).is_err_and(|error| error.error_len().is_none());
    if begun { data.len() - tail } else { data.len() }
}

/// Counts a stream without keeping it. `in_detail` includes characters, words and the longest line.
async fn count(reader: &Reader, in_detail: bool) -> Result<Counts, IoError> {
    let mut counts = Counts::default();
    let mut held = Vec::new();
    loop {
        let piece = reader.read_chunk().await?;
        counts.bytes += piece.len();
        counts.lines += piece.iter().filter(|byte| **byte == b'\n').count();
        if in_detail {
            held.extend_from_slice(&piece);
            let end = if piece.is_empty() { held.len() } else { whole_characters(&held) };
            String::from_utf8_lossy(&held[..end]).chars().for_each(|c| counts.add(c));
            meter::count(Work::Scan, end);
            held.drain(..end);
        }
        if piece.is_empty() {
            return Ok(counts);
        }
    }
}

pub fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let options = read_options!(process, OPTIONS, 1);
        let default = !"clmwL".chars().any(|c| options.has(c));
        let shown = |counts: Counts| -> Vec<usize> {
            let all = [
                ('l', counts.lines),
                ('w', counts.words),
                ('m', counts.chars),
                ('c', counts.bytes),
                ('L', counts.longest),
            ];
            all.into_iter().filter(|(c, _)| options.has(*c) || default && "lwc".contains(*c)).map(|(_, n)| n).collect()
        };
        let mut rows = Vec::new();
        let mut total = Counts::default();
        let mut code = 0;
        let stdin = options.operands.is_empty();
        for operand in super::input::or_stdin(&options.operands) {
            let Some(reader) = open(&process, &operand) else {
                code = 1;
                continue;
            };
            let counts = match count(&reader, default || "mwL".chars().any(|c| options.has(c))).await {
                Ok(counts) => counts,
                Err(error) => {
                    process.eprint(format!("wc: {operand}: {error}\n"));
                    code = 1;
                    continue;
                }
            };
            total.lines += counts.lines;
            total.words += counts.words;
            total.chars += counts.chars;
            total.bytes += counts.bytes;
            total.longest = total.longest.max(counts.longest);
            rows.push((counts, if stdin { String::new() } else { format!(" {operand}") }));
        }
        if options.operands.len() > 1 {
            rows.push((total, " total".to_owned()));
        }
        // The column width of GNU: that of the total for files, and seven for several numbers of standard input.
        let columns = shown(total).len();
        let width = if columns == 1 && rows.len() == 1 {
            1
        } else if options.operands.iter().all(|o| o == "-") {
            7
        } else {
            total.bytes.to_string().len()
        };
        for (counts, label) in rows {
            let figures: Vec<String> = shown(counts).iter().map(|n| format!("{n:>width$}")).collect();
            process.print(format!("{}{label}\n", figures.join(" "))).await;
        }
        code
    })
}
