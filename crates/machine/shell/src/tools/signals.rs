//! `pgrep`, `pkill`, `pidof` and `kill`: find processes, and send signals to them (procps).

use super::machine::program_of;
use super::regex::Regex;
use crate::options::{self, Spec, name};
use crate::os::future::LocalBoxFuture;
use crate::os::process::{Process, Signal};

const OPTIONS: Spec = Spec::new(
    "-f --full, -a --list-full, -l --list-name, -x --exact, -c --count, -n --newest, -o --oldest, -i --ignore-case, \
     -e --echo, -d --delimiter TEXT, -s --single-shot, --signal SIGNAL",
)
.unsupported("-u --euid USERS, -U --uid USERS, -P --parent PIDS, -v --inverse, -t --terminal TERMINAL");

/// The ids and command lines of all other processes, sorted by id.
async fn others(process: &Process) -> Vec<(u32, String)> {
    let outside = process.kernel.outside.borrow().clone();
    let mut all = match outside {
        Some(outside) => outside.processes().await,
        None => Vec::new(),
    };
    let own = process.kernel.processes.borrow();
    let own = own.values().filter(|record| record.pid != process.pid());
    all.extend(own.map(|record| (record.pid, record.line.borrow().clone())));
    all.sort();
    all
}

async fn send(process: &Process, pid: u32, signal: Signal) -> bool {
    process.kill(pid, signal) || process.kernel.signal_outside(pid, Some(signal)).await
}

/// `pgrep` lists the processes whose name matches, `pkill` signals them, and `pidof` requires the exact name.
pub fn pkill(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let tool = name(&process);
        let is_signal = |word: &String| tool == "pkill" && word.strip_prefix('-').and_then(Signal::parse).is_some();
        let (signals, words): (Vec<String>, Vec<String>) = process.args[1..].iter().cloned().partition(is_signal);
        let options = match options::parse(&process, &OPTIONS, &words) {
            Ok(options) => options,
            Err(why) => {
                process.eprint(format!("{tool}: {why}\n"));
                return 2;
            }
        };
        let Some(wanted) = options.operands.last() else {
            process.eprint(format!("{tool}: no matching criteria specified\n"));
            return 2;
        };
        let mut found = others(&process).await;
        if tool == "pidof" {
            found.retain(|(_, line)| options.operands.iter().any(|wanted| program_of(wanted) == program_of(line)));
            let count = if options.has('s') { 1 } else { usize::MAX };
            let ids: Vec<String> = found.iter().rev().take(count).map(|(pid, _)| pid.to_string()).collect();
            process.print(if ids.is_empty() { String::new() } else { format!("{}\n", ids.join(" ")) }).await;
            return i32::from(ids.is_empty());
        }
        let pattern = if options.has('x') { format!("^({wanted})$") } else { wanted.clone() };
        match Regex::extended(&pattern, options.has('i')) {
            Ok(regex) => {
                found.retain(|(_, line)| regex.is_match(if options.has('f') { line } else { program_of(line) }))
            }
            Err(error) => {
                process.eprint(format!("{tool}: regex error: {error}\n"));
                return 2;
            }
        }
        match options.last_of("no") {
            Some('n') => found = found.pop().into_iter().collect(),
            Some(_) => found.truncate(1),
            None => {}
        }
        let signal = signals.last().map(|word| &word[1..]).or(options.value("--signal"));
        let signal = signal.and_then(Signal::parse).unwrap_or(Signal::Term);
        let mut lines = Vec::new();
        for (pid, line) in &found {
            if tool == "pkill" {
                send(&process, *pid, signal).await;
                lines.extend(options.has('e').then(|| format!("{} killed (pid {pid})", program_of(line))));
                continue;
            }
            lines.push(match options.last_of("al") {
                Some('a') => format!("{pid} {line}"),
                Some(_) => format!("{pid} {}", program_of(line)),
                None => pid.to_string(),
            });
        }
        if options.has('c') {
            lines = vec![found.len().to_string()];
        }
        if !lines.is_empty() {
            process.print(lines.join(options.value('d').unwrap_or("\n")) + "\n").await;
        }
        i32::from(found.is_empty())
    })
}

/// `kill [-SIGNAL] PID …`, for callers other than shells.
pub fn kill(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let (mut signal, mut code) = (Signal::Term, 0);
        let mut words = process.args[1..].iter().peekable();
        if let Some(flag) = words.next_if(|word| word.starts_with('-')) {
            let named = if flag == "-s" { words.next().map_or("", String::as_str) } else { &flag[1..] };
            let Some(known) = Signal::parse(named) else {
                process.eprint(format!("kill: invalid signal name '{named}'\n"));
                return 1;
            };
            signal = known;
        }
        for word in words {
            if let Ok(pid) = word.parse()
                && send(&process, pid, signal).await
            {
                continue;
            }
            process.eprint(format!("kill: can't kill pid {word}: No such process\n"));
            code = 1;
        }
        code
    })
}
