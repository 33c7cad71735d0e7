//! `jobs`, `fg`, `bg`, `wait`, `kill`, `disown`.

use super::control::SIGNALS;
use crate::effects::{self, ChangedProcess};
use crate::interp::Ran;
use crate::interp::io::Io;
use crate::interp::jobs::Job;
use crate::interp::shell::Shell;
use crate::os::future::{Either, LocalBoxFuture, race};
use crate::os::process::Signal;

type Future<'a> = LocalBoxFuture<'a, Ran>;

pub fn jobs<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> Future<'a> {
    Box::pin(async move {
        let long = args.iter().any(|a| a == "-l");
        let pids = args.iter().any(|a| a == "-p");
        let text: String = {
            let (own, parents) = (shell.jobs.borrow(), shell.parent_jobs.borrow());
            let jobs = if own.list.is_empty() { parents } else { own };
            let line = |job: &Job| if pids { format!("{}\n", job.child.pid()) } else { jobs.line(job, long) };
            jobs.list.iter().filter(|job| !job.was_awaited).map(line).collect()
        };
        let all = shell.jobs.borrow().all();
        for job in all {
            if job.child.status().is_some() {
                shell.jobs.borrow_mut().remove(job.number);
            }
        }
        io.stdout().put(text);
        Ok(0)
    })
}

fn chosen(shell: &Shell, args: &[String], io: &Io) -> Option<Job> {
    let spec = args.get(1).map_or("%+", String::as_str);
    let spec = if spec.starts_with('%') { spec.to_owned() } else { format!("%{spec}") };
    let job = shell.jobs.borrow().find(&spec);
    if job.is_none() {
        let name = args.get(1).map_or("current", String::as_str);
        shell.complain(io, &format!("{}: {name}: no such job", args[0]));
    }
    job
}

/// `fg`: waits for a job in the foreground, where Ctrl-C reaches it.
pub fn fg<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> Future<'a> {
    Box::pin(async move {
        if !shell.interactive() {
            shell.complain(io, "fg: no job control");
            return Ok(1);
        }
        let Some(job) = chosen(shell, &args, io) else { return Ok(1) };
        io.stdout().put(format!("{}\n", job.item.text));
        if job.child.is_paused() {
            shell.kernel().signal_tree(&job.child.record, Signal::Cont);
        }
        let own = shell.process.record.group.get();
        let theirs = job.child.record.group.get();
        for process in shell.kernel().processes.borrow().values() {
            if process.group.get() == theirs {
                process.group.set(own);
            }
        }
        let status = job.child.wait().await;
        shell.jobs.borrow_mut().remove(job.number);
        Ok(status.code)
    })
}

/// `bg`: resumes a job that SIGSTOP has paused.
pub fn bg<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> Future<'a> {
    Box::pin(async move {
        let Some(job) = chosen(shell, &args, io) else { return Ok(1) };
        if job.child.is_paused() {
            shell.kernel().signal_tree(&job.child.record, Signal::Cont);
            io.stdout().put(format!("[{}]+ {} &\n", job.number, job.item.text));
        } else {
            shell.complain(io, &format!("bg: job {} already in background", job.number));
        }
        Ok(0)
    })
}

pub fn disown<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> Future<'a> {
    Box::pin(async move {
        let Some(job) = chosen(shell, &args, io) else { return Ok(1) };
        job.child.record.disowned.set(true);
        shell.jobs.borrow_mut().remove(job.number);
        Ok(0)
    })
}

/// Waits for the first of these jobs that ends.
async fn first_ended(jobs: Vec<Job>) -> Option<Job> {
    let mut first: LocalBoxFuture<'static, Option<Job>> = Box::pin(async { None });
    for (at, job) in jobs.into_iter().enumerate() {
        let others = (at > 0).then_some(first);
        first = Box::pin(async move {
            match others {
                None => drop(job.child.wait().await),
                Some(others) => {
                    if let Either::First(other) = race(others, job.child.wait()).await {
                        return other;
                    }
                }
            }
            Some(job)
        });
    }
    first.await
}

pub fn wait<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> Future<'a> {
    Box::pin(async move {
        let specs: Vec<&String> = args[1..].iter().filter(|a| !a.starts_with('-')).collect();
        let mut code = 0;
        if specs.is_empty() {
            let any = args.iter().any(|a| a == "-n");
            let all = shell.jobs.borrow().all();
            if any {
                let all = all.into_iter().filter(|job| !job.was_awaited).collect();
                let Some(job) = shell.until_trapped(first_ended(all)).await else { return Ok(143) };
                let Some(job) = job else { return Ok(127) };
                if shell.interactive() {
                    shell.jobs.borrow_mut().remove(job.number);
                } else {
                    shell.jobs.borrow_mut().settle(job.number);
                }
                return Ok(job.child.status().map_or(127, |status| status.code));
            }
            for job in all {
                if shell.until_trapped(job.child.wait()).await.is_none() {
                    return Ok(143);
                }
                shell.jobs.borrow_mut().remove(job.number);
            }
            return Ok(0);
        }
        for spec in specs {
            let job = shell.jobs.borrow().find(spec);
            code = match job {
                Some(job) => match shell.until_trapped(job.child.wait()).await {
                    Some(status) => {
                        if !shell.interactive() {
                            shell.jobs.borrow_mut().settle(job.number);
                        }
                        status.code
                    }
                    None => 143,
                },
                None if spec.starts_with('%') => {
                    shell.complain(io, &format!("wait: {spec}: no such job"));
                    127
                }
                None if spec.parse::<u32>().is_ok() => {
                    shell.complain(io, &format!("wait: pid {spec} is not a child of this shell"));
                    127
                }
                None => {
                    shell.complain(io, &format!("wait: `{spec}': not a pid or valid job spec"));
                    1
                }
            };
        }
        Ok(code)
    })
}

pub fn kill<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> Future<'a> {
    Box::pin(async move {
        let mut signal = Some(Signal::Term);
        let mut targets = Vec::new();
        let mut rest = args[1..].iter();
        while let Some(arg) = rest.next() {
            match arg.as_str() {
                "-l" | "-L" => {
                    let text = match rest.next() {
                        None => signal_table(),
                        Some(one) => match signal_name_or_number(one) {
                            Some(text) => text,
                            None => {
                                shell.complain(io, &format!("kill: {one}: invalid signal specification"));
                                return Ok(1);
                            }
                        },
                    };
                    io.stdout().put(text);
                    return Ok(0);
                }
                "--" => {}
                arg if arg.starts_with('-') && targets.is_empty() => {
                    let name =
                        if matches!(arg, "-s" | "-n") { rest.next().map_or("", String::as_str) } else { &arg[1..] };
                    signal = Signal::parse(name);
                    if signal.is_none() && name != "0" {
                        if signal_name_or_number(name).is_some() {
                            shell
                                .process
                                .notice(format!("Kubarium does not simulate the signal {name}, so nothing was sent."));
                        } else {
                            shell.complain(io, &format!("kill: {name}: invalid signal specification"));
                        }
                        return Ok(1);
                    }
                }
                target => targets.push(target.to_owned()),
            }
        }
        if targets.is_empty() {
            let usage =
                "kill: usage: kill [-s sigspec | -n signum | -sigspec] pid | jobspec ... or kill -l [sigspec]\n";
            io.stderr().put(usage);
            return Ok(2);
        }
        let mut code = 0;
        for target in targets {
            if let Err(message) = send(shell, &target, signal) {
                if let Ok(pid) = target.parse()
                    && shell.kernel().signal_outside(pid, signal).await
                {
                    continue;
                }
                shell.complain(io, &format!("kill: {message}"));
                code = 1;
            }
        }
        // Lets a shell that signaled itself handle the signal before its next command.
        crate::os::future::yield_now().await;
        Ok(code)
    })
}

/// `kill -l`: five signals in a row, including those for real-time programs.
fn signal_table() -> String {
    let low = SIGNALS.split(' ').zip(1..).map(|(name, number)| (number, name.to_owned()));
    let high = (34..=64).map(|number| {
        let name = match number {
            34 => "RTMIN".to_owned(),
            35..=49 => format!("RTMIN+{}", number - 34),
            50..=63 => format!("RTMAX-{}", 64 - number),
            _ => "RTMAX".to_owned(),
        };
        (number, name)
    });
    let cells: Vec<String> = low.chain(high).map(|(number, name)| format!("{number:2}) SIG{name}")).collect();
    cells.chunks(5).map(|row| row.join("\t") + if row.len() == 5 { "\n" } else { "\t\n" }).collect()
}

/// The name for a number or exit code, and the number for a name.
fn signal_name_or_number(text: &str) -> Option<String> {
    if let Ok(number) = text.parse::<usize>() {
        return SIGNALS.split(' ').nth((number % 128).checked_sub(1)?).map(|name| format!("{name}\n"));
    }
    let name = text.to_uppercase();
    let at = SIGNALS.split(' ').position(|known| known == name.trim_start_matches("SIG"))?;
    Some(format!("{}\n", at + 1))
}

fn send(shell: &Shell, target: &str, signal: Option<Signal>) -> Result<(), String> {
    if target.starts_with('%') {
        // A shell without job control removes a job as soon as it ends.
        let job = shell.jobs.borrow().find(target).filter(|job| shell.interactive() || job.child.status().is_none());
        return send_job(shell, &job.ok_or(format!("{target}: no such job"))?, signal);
    }
    let Ok(pid) = target.parse::<i64>() else {
        return Err(format!("{target}: arguments must be process or job IDs"));
    };
    // The process id of a job stands for its command, because the subshell around the command should not be visible.
    let job = shell.jobs.borrow().find(target);
    if let Some(job) = job {
        return send_job(shell, &job, signal);
    }
    let record = u32::try_from(pid).ok().and_then(|pid| shell.kernel().processes.borrow().get(&pid).cloned());
    match (record, signal) {
        (Some(record), Some(signal)) => shell.kernel().kill(&record, signal),
        (Some(_), None) => {}
        (None, _) => return Err(format!("({pid}) - No such process")),
    }
    Ok(())
}

fn send_job(shell: &Shell, job: &Job, signal: Option<Signal>) -> Result<(), String> {
    if job.child.status().is_some() {
        return Err(format!("({}) - No such process", job.child.pid()));
    }
    if let Some(signal) = signal {
        effects::note(ChangedProcess);
        shell.kernel().signal_tree(&job.child.record, signal);
    }
    Ok(())
}
