//! `dd` with `if of bs count skip seek status conv=notrunc`.

use super::input::breathe;
use crate::interp::redirect::{Open, open_reader, open_writer};
use crate::io::Writer;
use crate::options::{Spec, ignored};
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;

/// The number of bytes to copy at a time, since a block can be larger than the available memory.
const PIECE: usize = 65_536;

/// The flags of `iflag` and `oflag` that make no difference here, and those that are not simulated.
const FLAGS: [&str; 2] = [
    "binary direct dsync fullblock noatime nocache noctty nonblock sync text",
    "append count_bytes directory nofollow seek_bytes skip_bytes",
];
/// The same for `conv`, and for `status`.
const CONVERSIONS: [&str; 2] =
    ["fdatasync fsync noerror notrunc", "ascii block ebcdic excl ibm lcase nocreat sparse swab sync ucase unblock"];
const LEVELS: [&str; 2] = ["none noxfer", "progress"];

/// The destination.
enum Target {
    Stream(Writer),
    /// A file: its real path, its id and the position.
    File(String, u64, u64),
}

pub fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let operands = read_options!(process, Spec::new("").unsupported("--version"), 1).operands;
        if let Err(why) = operands.iter().try_for_each(|operand| check(&process, operand)) {
            process.eprint(format!("dd: {why}\nTry 'dd --help' for more information.\n"));
            return 1;
        }
        let status = operands.iter().rev().find_map(|operand| operand.strip_prefix("status="));
        match copy(&process).await {
            Ok(_) if status == Some("none") => 0,
            Ok((size, length)) => {
                let (whole, part) = (length / size, u64::from(!length.is_multiple_of(size)));
                let total = if status == Some("noxfer") { String::new() } else { format!("{length} bytes copied\n") };
                process.eprint(format!("{whole}+{part} records in\n{whole}+{part} records out\n{total}"));
                0
            }
            Err(why) => {
                process.eprint(format!("dd: {why}\n"));
                1
            }
        }
    })
}

/// Checks an operand, and gives a notice if it is not simulated (coreutils: `scanargs` in src/dd.c).
fn check(process: &Process, operand: &str) -> Result<(), String> {
    let (key, values) = operand.split_once('=').unwrap_or(("", operand));
    let (what, lists) = match key {
        "if" | "of" | "bs" | "count" | "skip" | "seek" => return Ok(()),
        "ibs" | "obs" | "cbs" | "iseek" | "oseek" => {
            ignored(process, key);
            return Ok(());
        }
        "conv" => ("conversion", CONVERSIONS),
        "iflag" => ("input flag", FLAGS),
        "oflag" => ("output flag", FLAGS),
        "status" => ("status level", LEVELS),
        _ => return Err(format!("unrecognized operand '{operand}'")),
    };
    for value in values.split(',') {
        match lists.map(|list| list.split(' ').any(|known| known == value)) {
            [true, _] => {}
            [_, true] => ignored(process, &format!("{key}={value}")),
            _ => return Err(format!("invalid {what}: '{value}'")),
        }
    }
    Ok(())
}

/// Copies the data. Returns the block size and the number of bytes.
async fn copy(process: &Process) -> Result<(u64, u64), String> {
    let value = |key: &str| process.args[1..].iter().find_map(|word| word.strip_prefix(key)?.strip_prefix('='));
    let number = |key: &str, default: u64| match value(key) {
        None => Ok(default),
        Some(text) => super::head::count(text).map(|(_, number)| number).ok_or(format!("invalid number: '{text}'")),
    };
    let size = number("bs", 512)?.max(1);
    let (count, skip, seek) = (number("count", u64::MAX)?, number("skip", 0)?, number("seek", 0)?);
    let input = match value("if") {
        None => process.stdin.clone(),
        Some(file) => open_reader(process, file).map_err(|error| format!("failed to open '{file}': {error}"))?,
    };
    let mut target = target(process, value("of"), seek.saturating_mul(size), value("conv").unwrap_or_default())?;
    let end = count.saturating_add(seek).saturating_mul(size);
    // `dd` allocates a buffer for one block.
    let _block = process.allocate(size).await;
    if let Target::File(path, _, at) = &target
        && value("if") == Some("/dev/zero")
        && process.fs().with(|vfs| vfs.is_large(path, end))
    {
        // A file that does not fit takes all free space.
        let (whole, used) = process.fs().with(|vfs| vfs.disk_of(path));
        let written =
            process.fs().with(|vfs| vfs.allocate(path, end).inspect_err(|_| _ = vfs.allocate(path, whole - used)));
        written.map_err(|error| format!("error writing '{}': {error}", value("of").unwrap_or_default()))?;
        return Ok((size, end - at));
    }
    let (mut skipped, mut left, mut done) = (skip.saturating_mul(size), count.saturating_mul(size), 0);
    while left > 0 {
        let wanted = usize::try_from(left.saturating_add(skipped)).unwrap_or(PIECE).min(PIECE);
        let Ok(piece) = input.read(wanted).await else { break };
        if piece.is_empty() {
            break;
        }
        let from = skipped.min(piece.len() as u64);
        skipped -= from;
        let piece = &piece[from as usize..];
        match &mut target {
            Target::Stream(writer) => writer.write_all(piece).await.map_err(|error| error.to_string())?,
            Target::File(path, id, at) => {
                let written = process.fs().with(|vfs| vfs.write_at(path, *id, *at, piece));
                written.map_err(|error| format!("error writing '{}': {error}", value("of").unwrap_or_default()))?;
                *at += piece.len() as u64;
            }
        }
        left -= piece.len() as u64;
        done += piece.len() as u64;
        breathe(process).await;
    }
    Ok((size, done))
}

fn target(process: &Process, file: Option<&str>, at: u64, conversions: &str) -> Result<Target, String> {
    let Some(file) = file else { return Ok(Target::Stream(process.stdout.clone())) };
    let failed = |error: crate::vfs::FsError| format!("failed to open '{file}': {error}");
    let full = process.path(file);
    if full.starts_with("/dev/") {
        return open_writer(process, file, Open::Keep).map(Target::Stream).map_err(failed);
    }
    let keeps = conversions.split(',').any(|word| word == "notrunc");
    let opened = process.fs().with(|vfs| {
        // Data before the first written byte is kept.
        let old = if at > 0 && !keeps { vfs.read(&full).unwrap_or_default() } else { Default::default() };
        let (path, id) = vfs.open_for_write(&full, !keeps)?;
        let kept = usize::try_from(at).unwrap_or(usize::MAX).min(old.len());
        vfs.write_at(&path, id, 0, &old[..kept])?;
        Ok((path, id))
    });
    opened.map(|(path, id)| Target::File(path, id, at)).map_err(failed)
}
