//! `stress` and `stress-ng`, which use CPU and memory until they end or are killed.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use shell::{Process, Signal};

pub(super) const BEHAVIOUR: Behaviour = Behaviour {
    programs: &[("stress", |process, _| Box::pin(run(process))), ("stress-ng", |process, _| Box::pin(run(process)))],
    ..PLAIN
};

/// Parses a size such as `250M` to bytes.
fn bytes(text: &str) -> Option<u64> {
    let digits = text.trim_end_matches(|c: char| c.is_ascii_alphabetic());
    let factor = match text[digits.len()..].bytes().next().map(|unit| unit.to_ascii_uppercase()) {
        Some(b'K') => 1 << 10,
        Some(b'M') => 1 << 20,
        Some(b'G') => 1 << 30,
        _ => 1,
    };
    digits.parse::<u64>().ok()?.checked_mul(factor)
}

/// Parses a duration such as `90`, `90s`, `2m` or `1h` to microseconds.
fn span(text: &str) -> Option<u64> {
    let digits = text.trim_end_matches(|c: char| c.is_ascii_alphabetic());
    let factor = match &text[digits.len()..] {
        "m" => 60,
        "h" => 3_600,
        "d" => 86_400,
        _ => 1,
    };
    Some(digits.parse::<u64>().ok()?.min(1 << 30) * factor * 1_000_000)
}

async fn run(process: Process) -> i32 {
    let name = container_api::base_name(&process.args[0]).to_owned();
    let value = |names: &[&str]| {
        let mut words = process.args.iter().enumerate();
        words.find_map(|(at, word)| match word.split_once('=') {
            Some((flag, value)) if names.contains(&flag) => Some(value.to_owned()),
            _ if names.contains(&word.as_str()) => process.args.get(at + 1).cloned(),
            _ => None,
        })
    };
    let number = |names: &[&str]| value(names).and_then(|text| text.parse::<u64>().ok()).unwrap_or(0);
    // The image `vish/stress` in the documentation's examples has different flags.
    let total = value(&["-mem-total", "--mem-total"]).and_then(|text| bytes(&text));
    let cpu = number(&["--cpu", "-c", "-cpus", "--cpus"]);
    let workers = number(&["--vm", "-m"]).max(u64::from(total.is_some()));
    let each = total.or_else(|| value(&["--vm-bytes"]).and_then(|text| bytes(&text))).unwrap_or(256 << 20);
    let timeout = value(&["--timeout", "-t"]).and_then(|text| span(&text));
    let pid = process.pid();
    process.print(format!("{name}: info: [{pid}] dispatching hogs: {cpu} cpu, 0 io, {workers} vm, 0 hdd\n")).await;
    let _busy = process.occupy(cpu);
    // Writing to that much memory takes some time.
    process.work(200_000).await;
    let _memory = process.allocate(workers.saturating_mul(each)).await;
    match timeout {
        Some(micros) => process.sleep(micros).await,
        // Only stress-ng handles SIGTERM and exits normally.
        None if name == "stress-ng" => {
            process.catch(&[Signal::Term, Signal::Int]).await;
        }
        None => std::future::pending().await,
    }
    let seconds = timeout.unwrap_or(0) / 1_000_000;
    process.print(format!("{name}: info: [{pid}] successful run completed in {seconds}s\n")).await;
    0
}
