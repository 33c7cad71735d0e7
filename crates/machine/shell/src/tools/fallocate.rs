//! `fallocate`: reserves disk space for a file (util-linux).

use crate::options::Spec;
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;

const OPTIONS: Spec = Spec::new("-l --length SIZE, -o --offset SIZE").inert("-x --posix, -v --verbose").unsupported(
    "-n --keep-size, -p --punch-hole, -z --zero-range, -d --dig-holes, -c --collapse-range, -i --insert-range",
);

/// Parses a size such as `128MiB`, `2G`, `1.5g` or `10MB`.
fn size(text: &str) -> Option<u64> {
    let (number, unit) = text.split_at(text.find(|c: char| c.is_ascii_alphabetic()).unwrap_or(text.len()));
    let Some(letter) = unit.chars().next() else { return number.parse().ok() };
    let power = "KMGT".find(letter.to_ascii_uppercase())?;
    let base: f64 = match &unit[1..] {
        "" | "iB" => 1_024.0,
        "B" => 1_000.0,
        _ => return None,
    };
    Some((0..=power).fold(number.parse::<f64>().ok()?, |size, _| size * base) as u64)
}

fn allocate(process: &Process, options: &crate::options::Options) -> Result<(), String> {
    let name = options.operands.first().ok_or("no filename specified")?;
    let length = options.value('l').ok_or("no length argument specified")?;
    let length = size(length).filter(|length| *length > 0).ok_or("invalid length value specified")?;
    let offset = options.value('o').map_or(Some(0), size).ok_or("invalid offset value specified")?;
    let path = process.path(name);
    process.fs().append(&path, b"").map_err(|why| format!("cannot open {name}: {why}"))?;
    let allocated = process.fs().with(|files| files.allocate(&path, offset.saturating_add(length)));
    allocated.map_err(|why| format!("fallocate failed: {why}"))
}

pub fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let options = read_options!(process, OPTIONS, 1);
        let Err(why) = allocate(&process, &options) else { return 0 };
        process.eprint(format!("fallocate: {why}\n"));
        1
    })
}
