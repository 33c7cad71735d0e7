//! `echo`.

use super::escape::{Style, expand};
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;

/// `echo` of dash, which always interprets escapes and has no option but `-n`.
pub fn of_dash(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let newline = process.args.get(1).is_none_or(|first| first != "-n");
        let words = &process.args[if newline { 1 } else { 2 }..];
        say(&process, words, newline, true).await
    })
}

pub fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let mut newline = true;
        let mut escapes = false;
        let mut words = &process.args[1..];
        while let Some((first, rest)) = words.split_first() {
            let letters = first.strip_prefix('-').unwrap_or_default();
            if letters.is_empty() || !letters.chars().all(|c| "neE".contains(c)) {
                break;
            }
            for letter in letters.chars() {
                match letter {
                    'n' => newline = false,
                    'e' => escapes = true,
                    _ => escapes = false,
                }
            }
            words = rest;
        }
        say(&process, words, newline, escapes).await
    })
}

async fn say(process: &Process, words: &[String], mut newline: bool, escapes: bool) -> i32 {
    let mut out = words.join(" ").into_bytes();
    if escapes {
        let expanded = expand(&out, Style::Echo);
        newline &= !expanded.stop;
        out = expanded.bytes;
    }
    if newline {
        out.push(b'\n');
    }
    match process.stdout.write_all(&out).await {
        Ok(()) => 0,
        Err(error) => {
            process.eprint(format!("{}echo: write error: {error}\n", process.prefix));
            1
        }
    }
}
