//! `cat`.

use super::input::{open_unchecked, or_stdin};
use crate::options::Spec;
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;

const OPTIONS: Spec = Spec::new(
    "-n --number, -b --number-nonblank, -s --squeeze-blank, -A --show-all, -E --show-ends, \
     -T --show-tabs, -v --show-nonprinting, -e, -t",
)
.inert("-u");

pub fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let options = read_options!(process, OPTIONS, 1);
        let ends = options.has('A') || options.has('E') || options.has('e');
        let tabs = options.has('A') || options.has('T') || options.has('t');
        let (all, filled) = (options.has('n'), options.has('b'));
        let marks = ['A', 'v', 'e', 't'].into_iter().any(|letter| options.has(letter));
        let plain = !ends && !tabs && !marks && !all && !filled && !options.has('s');
        let mut code = 0;
        let mut number = 0;
        let mut last_blank = false;
        for operand in or_stdin(&options.operands) {
            let Some(reader) = open_unchecked(&process, &operand) else {
                code = 1;
                continue;
            };
            if reader.is_output(&process.stdout) {
                process.eprint(format!("cat: {operand}: input file is output file\n"));
                code = 1;
                continue;
            }
            loop {
                let piece = if plain {
                    reader.read_chunk().await
                } else {
                    reader.read_line(super::input::LINE_LIMIT).await.map(Option::unwrap_or_default)
                };
                let Ok(piece) = piece else { break };
                if piece.is_empty() {
                    break;
                }
                if plain {
                    if let Err(error) = process.stdout.write_all(&piece).await {
                        process.eprint(format!("cat: write error: {error}\n"));
                        return 1;
                    }
                    continue;
                }
                let blank = piece == b"\n";
                if blank && last_blank && options.has('s') {
                    continue;
                }
                last_blank = blank;
                let mut out = Vec::with_capacity(piece.len() + 8);
                if filled && !blank || all && !filled {
                    number += 1;
                    out.extend_from_slice(format!("{number:6}\t").as_bytes());
                }
                for byte in piece {
                    match byte {
                        b'\t' if tabs => out.extend(b"^I"),
                        b'\n' if ends => out.extend(b"$\n"),
                        byte if marks && byte != b'\t' && byte != b'\n' => visible(byte, &mut out),
                        byte => out.push(byte),
                    }
                }
                process.print(out).await;
            }
        }
        code
    })
}

/// Shows a control character as `^X`, and a byte above 127 with `M-`.
fn visible(byte: u8, out: &mut Vec<u8>) {
    if byte >= 128 {
        out.extend(b"M-");
    }
    match byte & 127 {
        127 => out.extend(b"^?"),
        low @ 0..32 => out.extend([b'^', low + 64]),
        low => out.push(low),
    }
}
