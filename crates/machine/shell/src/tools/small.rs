//! Short tools.

use crate::options::{Spec, name};
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;

pub fn true_(_: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async { 0 })
}

pub fn false_(_: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async { 1 })
}

/// Parses a duration such as `1.5`, `2m` or `1h` to microseconds.
pub fn duration(text: &str) -> Option<u64> {
    let (digits, factor) = match text.strip_suffix(['s', 'm', 'h', 'd']) {
        Some(digits) => match text.chars().last() {
            Some('m') => (digits, 60.0),
            Some('h') => (digits, 3_600.0),
            Some('d') => (digits, 86_400.0),
            _ => (digits, 1.0),
        },
        None => (text, 1.0),
    };
    if text == "infinity" || text == "inf" {
        return Some(u64::MAX / 4);
    }
    let seconds: f64 = digits.parse().ok()?;
    (seconds >= 0.0 && !digits.starts_with(['+', 'e', 'i', 'n'])).then_some((seconds * factor * 1e6) as u64)
}

pub fn sleep(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        // BusyBox's `sleep` has no options, so it reads one as a number.
        let words = process.args.get(1..).unwrap_or_default();
        let times = match process.kernel.is_busybox.get() && words != ["--help"] {
            true => words.to_vec(),
            false => read_options!(process, Spec::new("").unsupported("--version"), 1).operands,
        };
        if times.is_empty() {
            process.eprint("sleep: missing operand\nTry 'sleep --help' for more information.\n");
            return 1;
        }
        let mut total = 0u64;
        for arg in &times {
            let Some(micros) = duration(arg) else {
                let text = format!(
                    "{}: invalid time interval '{arg}'\nTry 'sleep --help' for more information.\n",
                    name(&process)
                );
                process.eprint(text);
                return 1;
            };
            total = total.saturating_add(micros);
        }
        process.sleep(total.saturating_sub(process.record.elapsed.get())).await;
        0
    })
}

pub fn pwd(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        read_options!(process, Spec::new("").inert("-L --logical").unsupported("-P --physical, --version"), 1);
        process.print(format!("{}\n", process.cwd)).await;
        0
    })
}
