//! `cmp` compares two files byte by byte, and `file` determines the type of a file.

use super::input::{open, whole};
use crate::options::Spec;
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;

pub fn cmp(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        const OPTIONS: Spec = Spec::new("-s --quiet --silent, -l --verbose").unsupported("-b --print-bytes");
        let options = read_options!(process, OPTIONS, 2);
        let [first, rest @ ..] = options.operands.as_slice() else {
            process.eprint("cmp: missing operand after 'cmp'\ncmp: Try 'cmp --help' for more information.\n");
            return 2;
        };
        let second = rest.first().map_or("-", String::as_str);
        let ((a, fine_a), (b, fine_b)) =
            (whole(&process, std::slice::from_ref(first)).await, whole(&process, &[second.to_owned()]).await);
        if !fine_a || !fine_b {
            return 2;
        }
        let differing: Vec<usize> = (0..a.len().min(b.len())).filter(|at| a[*at] != b[*at]).collect();
        if options.has('s') {
            return i32::from(a != b);
        }
        if options.has('l') {
            for at in &differing {
                process.print(format!("{} {:3o} {:3o}\n", at + 1, a[*at], b[*at])).await;
            }
        } else if let Some(at) = differing.first() {
            let line = 1 + a[..*at].iter().filter(|byte| **byte == b'\n').count();
            process.print(format!("{first} {second} differ: byte {}, line {line}\n", at + 1)).await;
            return 1;
        }
        if a.len() != b.len() {
            let (name, short) = if a.len() < b.len() { (first.as_str(), &a) } else { (second, &b) };
            process.eprint(match short.len() {
                0 => format!("cmp: EOF on {name} which is empty\n"),
                bytes if options.has('l') => format!("cmp: EOF on {name} after byte {bytes}\n"),
                bytes => {
                    let line = 1 + short[..bytes - 1].iter().filter(|byte| **byte == b'\n').count();
                    let within = if short.ends_with(b"\n") { "" } else { "in " };
                    format!("cmp: EOF on {name} after byte {bytes}, {within}line {line}\n")
                }
            });
        }
        i32::from(a != b)
    })
}

/// The maximum number of bytes that `file` reads.
const LOOKED_AT: usize = 1 << 20;

pub fn file(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        const OPTIONS: Spec = Spec::new("-b --brief").unsupported("-L --dereference");
        let options = read_options!(process, OPTIONS, 1);
        for operand in &options.operands {
            let kind = if operand != "-" && process.fs().is_dir(&process.path(operand)) {
                "directory".to_owned()
            } else if operand != "-" && !process.fs().exists(&process.path(operand)) {
                format!("cannot open `{operand}' (No such file or directory)")
            } else {
                let Some(reader) = open(&process, operand) else { continue };
                kind_of(&reader.read_to_end(LOOKED_AT).await.unwrap_or_default())
            };
            let shown = if operand == "-" { "/dev/stdin" } else { operand };
            let head = if options.has('b') { String::new() } else { format!("{shown}: ") };
            process.print(format!("{head}{kind}\n")).await;
        }
        0
    })
}

/// The description that `file` prints for data (libmagic: `magic/Magdir`, `src/ascmagic.c`).
fn kind_of(data: &[u8]) -> String {
    const KNOWN: [(&[u8], &str); 4] = [
        (b"\x1f\x8b", "gzip compressed data"),
        (b"-----BEGIN CERTIFICATE-----", "PEM certificate"),
        (b"-----BEGIN RSA PRIVATE KEY-----", "PEM RSA private key"),
        (b"-----BEGIN CERTIFICATE REQUEST-----", "PEM certificate request"),
    ];
    if data.is_empty() {
        return "empty".to_owned();
    }
    if let Some((_, kind)) = KNOWN.iter().find(|(magic, _)| data.starts_with(magic)) {
        return (*kind).to_owned();
    }
    let is_text = !data.iter().any(|byte| *byte < 7 || (14..27).contains(byte));
    let Some(text) = std::str::from_utf8(data).ok().filter(|_| is_text) else { return "data".to_owned() };
    let encoding = if text.is_ascii() { "ASCII text" } else { "Unicode text, UTF-8 text" };
    let (script, executable) = match text.lines().next().and_then(|line| line.strip_prefix("#!")) {
        Some(program) if program.contains("bash") => ("Bourne-Again shell script, ", " executable"),
        Some(program) if program.trim_end().ends_with("/sh") => ("POSIX shell script, ", " executable"),
        Some(program) if program.contains("python") => ("Python script, ", " executable"),
        _ => ("", ""),
    };
    if text.trim_start().starts_with('{') {
        return "JSON text data".to_owned();
    }
    let ends = match (text.matches('\n').count(), text.matches("\r\n").count()) {
        (0, _) => ", with no line terminators",
        (all, crlf) if all == crlf => ", with CRLF line terminators",
        (_, 0) => "",
        _ => ", with CRLF, LF line terminators",
    };
    format!("{script}{encoding}{executable}{ends}")
}
