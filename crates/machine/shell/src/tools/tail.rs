//! `tail`, including `-f`.

use super::head::{amount, first, modern, open_or_say, title};
use super::input::{WHOLE_LIMIT, exhaust, or_stdin};
use crate::io::{IoError, Reader};
use crate::limits::Limit;
use crate::options::Spec;
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;

const OPTIONS: Spec =
    Spec::new("-f --follow, -F, -q --quiet, -v --verbose, -n --lines VALUE, -c --bytes VALUE").inert("-s VALUE");

pub fn run(mut process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        process.args = modern(&process.args);
        let options = read_options!(process, OPTIONS, 1);
        let Some((bytes, sign, amount)) = amount(&process, &options) else { return 1 };
        let operands = or_stdin(&options.operands);
        let titles = options.has('v') || operands.len() > 1 && !options.has('q');
        let mut code = 0;
        for (i, operand) in operands.iter().enumerate() {
            let Some(reader) = open_or_say(&process, operand) else {
                code = 1;
                continue;
            };
            if titles {
                process.print(title(operand, i == 0)).await;
            }
            let from_start = sign == Some('+');
            if from_start {
                first(&process, &reader, bytes, amount.saturating_sub(1), false).await;
            }
            if let Err(error) = rest(&process, &reader, bytes, (!from_start).then_some(amount)).await {
                exhaust(&process, &error).await;
                process.eprint(format!("tail: error reading '{operand}': {error}\n"));
                code = 1;
            }
        }
        let follow = options.has('f') || options.has('F');
        // `-F` waits until the file exists. BusyBox also says that it gives up if it does not follow.
        let gives_up = (follow || process.kernel.is_busybox.get()) && !options.has('F');
        if gives_up && code == 1 && operands.iter().all(|operand| !process.fs().exists(&process.path(operand))) {
            process.eprint("tail: no files remaining\n");
            return 1;
        }
        if let Some(operand) = operands.last().filter(|operand| follow && *operand != "-") {
            follow_file(&process, operand).await;
        }
        code
    })
}

/// Prints the last lines or bytes of a stream, or all of it, and keeps only those in memory.
async fn rest(process: &Process, reader: &Reader, bytes: bool, last: Option<u64>) -> Result<(), IoError> {
    let mut kept = Vec::new();
    let mut trimmed = 0;
    loop {
        let piece = reader.read_chunk().await?;
        let is_end = piece.is_empty();
        kept.extend_from_slice(&piece);
        match last {
            None => process.print(std::mem::take(&mut kept)).await,
            // Finding the start takes time, so it waits until the data has doubled since the last time.
            Some(last) if is_end || kept.len() > 2 * trimmed + (1 << 20) => {
                kept.drain(..start(&kept, bytes, last));
                trimmed = kept.len();
            }
            Some(_) => {}
        }
        if is_end {
            process.print(kept).await;
            return Ok(());
        }
        if trimmed > WHOLE_LIMIT {
            Limit::Input.report();
            return Err(IoError::TooLarge);
        }
    }
}

/// The offset of the last lines or bytes.
fn start(data: &[u8], bytes: bool, amount: u64) -> usize {
    let amount = usize::try_from(amount).unwrap_or(usize::MAX);
    if bytes {
        return data.len().saturating_sub(amount);
    }
    if amount == 0 {
        return data.len();
    }
    // The final line break belongs to the last line.
    let body = data.strip_suffix(b"\n").unwrap_or(data);
    let mut newlines = body.iter().enumerate().rev().filter(|(_, byte)| **byte == b'\n');
    newlines.nth(amount - 1).map_or(0, |(at, _)| at + 1)
}

/// Prints what is appended to a file, until it is interrupted.
async fn follow_file(process: &Process, operand: &str) {
    let path = process.path(operand);
    let mut printed = process.fs().metadata(&path).map_or(0, |meta| meta.size);
    loop {
        process.sleep(100_000).await;
        let Ok(data) = process.fs().with(|files| files.read(&path)) else { continue };
        let size = data.len() as u64;
        if size < printed {
            process.eprint(format!("tail: {operand}: file truncated\n"));
            printed = 0;
        }
        if size > printed {
            process.print(&data[printed as usize..]).await;
            printed = size;
        }
    }
}
