//! `gzip`, `gunzip` and `zcat`. They print nothing of a damaged file, while the real ones print the part before the
//! damage.

use std::cell::Cell;

use super::input::WHOLE_LIMIT;
use crate::options::{Spec, name};
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;
use crate::vfs::Kind;
use gzip::{DEFAULT_LEVEL, compress, decompress};

const OPTIONS: Spec = Spec::new(
    "-c --stdout --to-stdout, -d --decompress --uncompress, -f --force, -k --keep, -t --test, -1 --fast, \
     -2, -3, -4, -5, -6, -7, -8, -9 --best",
)
.inert("-n, -N, -q")
.unsupported("-v --verbose, -r, -S VALUE");

pub fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let options = read_options!(process, OPTIONS, 1);
        let called = name(&process).to_owned();
        let unpacks = options.has('d') || options.has('t') || called != "gzip";
        let prints = options.has('c') || called == "zcat";
        let level = (1..=9).rfind(|level| options.has(char::from(b'0' + level))).unwrap_or(DEFAULT_LEVEL);
        // The result, unless there is an error, and the exit code.
        let convert = |data: &[u8], shown: &str| {
            if !unpacks {
                return (Some(compress(data, level)), 0);
            }
            match decompress(data) {
                Ok(content) if content.trailing_garbage => {
                    process.eprint(format!("\ngzip: {shown}: decompression OK, trailing garbage ignored\n"));
                    (Some(content.data), 2)
                }
                Ok(content) => (Some(content.data), 0),
                Err(why) => {
                    process.eprint(why.report(shown));
                    (None, 1)
                }
            }
        };
        if options.operands.iter().all(|operand| operand == "-") {
            let (out, code) = match process.stdin.read_to_end(WHOLE_LIMIT).await {
                Ok(data) => convert(&data, "stdin"),
                Err(error) => {
                    process.eprint(format!("gzip: stdin: {error}\n"));
                    return 1;
                }
            };
            if let Some(out) = out.filter(|_| !options.has('t')) {
                process.print(out).await;
            }
            return code;
        }
        let code = Cell::new(0);
        // An error outweighs a warning, which has the higher exit code.
        let record = |severity: i32| {
            if code.get() != 1 && severity != 0 {
                code.set(severity);
            }
        };
        let complain = |text: String, severity: i32| {
            process.eprint(format!("gzip: {text}\n"));
            record(severity);
        };
        for operand in &options.operands {
            let files = process.fs();
            let mut source = operand.clone();
            if unpacks && !operand.ends_with(".gz") && !files.exists(&process.path(operand)) {
                source.push_str(".gz");
            }
            let full = process.path(&source);
            let data = match files.metadata(&full) {
                Ok(meta) if meta.kind == Kind::Dir => {
                    complain(format!("{source} is a directory -- ignored"), 2);
                    continue;
                }
                Ok(_) => files.read(&full),
                Err(error) => Err(error),
            };
            let data = match data {
                Ok(data) => data,
                Err(error) => {
                    complain(format!("{source}: {error}"), 1);
                    continue;
                }
            };
            let target = match source.strip_suffix(".gz").or(source.strip_suffix(".tgz").map(|_| "")) {
                Some("") if unpacks => source.replace(".tgz", ".tar"),
                Some(short) if unpacks => short.to_owned(),
                None if unpacks && !prints && !options.has('t') => {
                    complain(format!("{source}: unknown suffix -- ignored"), 2);
                    continue;
                }
                Some(_) if !prints => {
                    complain(format!("{source} already has .gz suffix -- unchanged"), 0);
                    continue;
                }
                _ => format!("{source}.gz"),
            };
            let (out, severity) = convert(&data, &source);
            record(severity);
            let Some(out) = out.filter(|_| !options.has('t')) else { continue };
            if prints {
                process.print(out).await;
                continue;
            }
            if files.exists(&process.path(&target)) && !options.has('f') {
                complain(format!("{target} already exists;\tnot overwritten"), 2);
                continue;
            }
            let mode = files.metadata(&full).map_or(0o644, |meta| meta.mode);
            let target = process.path(&target);
            if let Err(error) = files.write(&target, out).and_then(|()| files.with(|vfs| vfs.chmod(&target, mode))) {
                complain(format!("{source}: {error}"), 1);
            } else if !options.has('k') {
                let _ = files.remove_file(&full);
            }
        }
        code.get()
    })
}
