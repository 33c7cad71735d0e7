//! `break`, `continue`, `return`, `exit`, `shift`, `let`, `trap`, `umask`.

use crate::interp::io::Io;
use crate::interp::shell::Shell;
use crate::interp::{Flow, Ran};
use crate::os::future::LocalBoxFuture;
use crate::os::process::Signal;
use crate::vfs::User;

type Future<'a> = LocalBoxFuture<'a, Ran>;

pub fn break_<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> Future<'a> {
    Box::pin(std::future::ready(leave_loop(shell, args, io, Flow::Break)))
}

pub fn continue_<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> Future<'a> {
    Box::pin(std::future::ready(leave_loop(shell, args, io, Flow::Continue)))
}

fn leave_loop(shell: &Shell, args: Vec<String>, io: &Io, flow: fn(u32) -> Flow) -> Ran {
    let name = &args[0];
    if shell.loops.get() == 0 {
        shell.complain(io, &format!("{name}: only meaningful in a `for', `while', or `until' loop"));
        return Ok(0);
    }
    let count = match args.get(1).map(|n| n.parse::<u32>()) {
        None => 1,
        Some(Ok(0)) => {
            shell.complain(io, &format!("{name}: 0: loop count out of range"));
            1
        }
        Some(Ok(count)) => count,
        Some(Err(_)) => {
            shell.complain(io, &format!("{name}: {}: numeric argument required", args[1]));
            return Err(Flow::Abort(128));
        }
    };
    Err(flow(count.min(shell.loops.get())))
}

pub fn return_<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> Future<'a> {
    Box::pin(async move {
        if shell.calls.get() == 0 {
            shell.complain(io, "return: can only `return' from a function or sourced script");
            return Ok(2);
        }
        Err(Flow::Return(status(shell, &args, io)))
    })
}

fn status(shell: &Shell, args: &[String], io: &Io) -> i32 {
    match args.get(1) {
        None => shell.session.borrow().status,
        Some(text) => match text.parse::<i64>() {
            Ok(code) => (code & 0xff) as i32,
            Err(_) => {
                shell.complain(io, &format!("{}: {text}: numeric argument required", args[0]));
                2
            }
        },
    }
}

pub fn exit<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> Future<'a> {
    Box::pin(async move {
        if args.len() > 2 && args[1].parse::<i64>().is_ok() {
            shell.complain(io, &format!("{}: too many arguments", args[0]));
            return Err(Flow::Abort(1));
        }
        Err(Flow::Exit(status(shell, &args, io)))
    })
}

pub fn shift<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> Future<'a> {
    Box::pin(async move {
        let count = match args.get(1).map(|n| n.parse::<usize>()) {
            None => 1,
            Some(Ok(count)) => count,
            Some(Err(_)) => {
                shell.complain(io, &format!("shift: {}: numeric argument required", args[1]));
                return Ok(1);
            }
        };
        let mut session = shell.session.borrow_mut();
        if count > session.positional.len() {
            return Ok(1);
        }
        session.positional.drain(..count);
        Ok(0)
    })
}

pub fn let_<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> Future<'a> {
    Box::pin(async move {
        let mut last = 0;
        for text in &args[1..] {
            match shell.evaluate(text) {
                Ok(value) => last = value,
                Err(message) => {
                    shell.complain(io, &format!("let: {message}"));
                    return Ok(1);
                }
            }
        }
        Ok(i32::from(last == 0))
    })
}

/// `trap`: sets the commands to run when the shell exits, or after the current command when a signal arrives.
pub fn trap<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> Future<'a> {
    Box::pin(async move {
        let rest: Vec<&str> = args[1..].iter().map(String::as_str).filter(|a| *a != "--").collect();
        match rest.as_slice() {
            [] | ["-p", ..] => {
                let mut traps: Vec<(&str, String)> = Vec::new();
                traps.extend(shell.script.exit_trap.borrow().clone().map(|trap| ("EXIT", trap)));
                traps.extend(
                    shell.script.signal_traps.borrow().iter().map(|(signal, trap)| (signal.name(), trap.clone())),
                );
                let others = shell.script.other_traps.borrow().clone();
                traps.extend(others.iter().map(|(name, trap)| (*name, trap.clone())));
                for (name, trap) in traps {
                    let name = if name == "EXIT" || others.contains_key(name) {
                        name.to_owned()
                    } else {
                        format!("SIG{name}")
                    };
                    io.stdout().put(format!("trap -- {} {name}\n", crate::interp::slice::shell_quote(&trap)));
                }
            }
            [command, signals @ ..] => {
                for name in signals {
                    let other = ["DEBUG", "ERR", "RETURN"].into_iter().find(|other| name.eq_ignore_ascii_case(other));
                    if let Some(other) = other {
                        let mut traps = shell.script.other_traps.borrow_mut();
                        match *command {
                            "-" => drop(traps.remove(other)),
                            command => drop(traps.insert(other, command.to_owned())),
                        }
                    } else if matches!(*name, "EXIT" | "0") {
                        *shell.script.exit_trap.borrow_mut() = (*command != "-").then(|| (*command).to_owned());
                    } else if let Some(signal) = Signal::parse(name) {
                        let mut traps = shell.script.signal_traps.borrow_mut();
                        traps.retain(|(of, _)| *of != signal);
                        if *command != "-" {
                            traps.push((signal, (*command).to_owned()));
                            shell.process.record.catch(signal);
                        }
                    } else if !is_signal(name) {
                        shell.complain(io, &format!("trap: {name}: invalid signal specification"));
                        return Ok(1);
                    }
                }
            }
        }
        Ok(0)
    })
}

/// All signals of Linux from 1 on. A script can name each of them, although processes only receive some of them here.
pub const SIGNALS: &str = "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP \
    TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS";

/// Whether Linux has a signal with this name or number.
fn is_signal(text: &str) -> bool {
    let upper = text.to_uppercase();
    let name = upper.strip_prefix("SIG").unwrap_or(&upper);
    text.parse::<u32>().is_ok_and(|number| (1..=64).contains(&number)) || SIGNALS.split(' ').any(|known| known == name)
}

/// `caller [N]`: the line and file of a call; with a number also the calling function.
pub fn caller<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> Future<'a> {
    let calls = shell.call_stack.borrow();
    let number = args.get(1).and_then(|number| number.parse::<usize>().ok());
    let Some(at) = calls.len().checked_sub(number.unwrap_or(0).saturating_add(1)) else {
        return Box::pin(std::future::ready(Ok(1)));
    };
    let outer = at.checked_sub(1).and_then(|at| calls.get(at));
    let source = outer.map(|call| call.source.as_str()).filter(|source| !source.is_empty()).unwrap_or("NULL");
    let function = outer.map_or("main", |call| call.function.as_str());
    let found = calls[at].function != "main" && (number.is_none() || outer.is_some());
    if found {
        let function = if number.is_some() { format!("{function} ") } else { String::new() };
        io.stdout().put(format!("{} {function}{source}\n", calls[at].line));
    }
    Box::pin(std::future::ready(Ok(i32::from(!found))))
}

pub fn times<'a>(_: &'a Shell, _: Vec<String>, io: &'a Io) -> Future<'a> {
    io.stdout().put("0m0.000s 0m0.000s\n0m0.000s 0m0.000s\n");
    Box::pin(std::future::ready(Ok(0)))
}

/// The limits of a new login: name, unit, option and value.
const LIMITS: [(&str, &str, char, &str); 17] = [
    ("real-time non-blocking time", "microseconds", 'R', "unlimited"),
    ("core file size", "blocks", 'c', "0"),
    ("data seg size", "kbytes", 'd', "unlimited"),
    ("scheduling priority", "", 'e', "0"),
    ("file size", "blocks", 'f', "unlimited"),
    ("pending signals", "", 'i', "unlimited"),
    ("max locked memory", "kbytes", 'l', "8192"),
    ("max memory size", "kbytes", 'm', "unlimited"),
    ("open files", "", 'n', "1024"),
    ("pipe size", "512 bytes", 'p', "8"),
    ("POSIX message queues", "bytes", 'q', "819200"),
    ("real-time priority", "", 'r', "0"),
    ("stack size", "kbytes", 's', "8192"),
    ("cpu time", "seconds", 't', "unlimited"),
    ("max user processes", "", 'u', "unlimited"),
    ("virtual memory", "kbytes", 'v', "unlimited"),
    ("file locks", "", 'x', "unlimited"),
];

/// `ulimit`: shows limits, which are not enforced here. New values have no effect.
pub fn ulimit<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> Future<'a> {
    let letters: String = args[1..].iter().filter_map(|word| word.strip_prefix('-')).collect();
    // `-S` and `-H` choose between the soft and the hard limit.
    let letter = letters.chars().rfind(|c| !matches!(c, 'S' | 'H')).unwrap_or('f');
    let mut code = 0;
    if letter == 'a' {
        for (name, unit, letter, value) in LIMITS {
            let unit = if unit.is_empty() { format!("(-{letter})") } else { format!("({unit}, -{letter})") };
            io.stdout().put(format!("{name:<20} {unit:>19} {value}\n"));
        }
    } else if let Some((.., value)) = LIMITS.iter().find(|limit| limit.2 == letter) {
        if args[1..].iter().all(|word| word.starts_with('-')) {
            io.stdout().put(format!("{value}\n"));
        }
    } else {
        shell.complain(io, &format!("ulimit: -{letter}: invalid option"));
        code = 2;
    }
    Box::pin(std::future::ready(Ok(code)))
}

/// `umask [-S] [MODE]`
pub fn umask<'a>(shell: &'a Shell, args: Vec<String>, io: &'a Io) -> Future<'a> {
    Box::pin(async move {
        let user = shell.process.user();
        let Some(wanted) = args[1..].iter().find(|word| !word.starts_with('-')) else {
            let allowed = !user.umask;
            let bits = |shift: u32| {
                let letters = [(4, 'r'), (2, 'w'), (1, 'x')].into_iter();
                letters.filter(|(bit, _)| allowed >> shift & bit != 0).map(|(_, letter)| letter).collect::<String>()
            };
            io.stdout().put(match args.len() {
                1 => format!("{:04o}\n", user.umask),
                _ => format!("u={},g={},o={}\n", bits(6), bits(3), bits(0)),
            });
            return Ok(0);
        };
        let mask = match u32::from_str_radix(wanted, 8) {
            Ok(mask) => Some(mask).filter(|mask| *mask <= 0o777),
            // A symbolic mode names the permissions that remain.
            Err(_) => crate::vfs::mode::parse(wanted, !user.umask & 0o777, false).map(|mode| !mode & 0o777),
        };
        let Some(umask) = mask else {
            shell.complain(io, &format!("umask: {wanted}: octal number out of range"));
            return Ok(1);
        };
        shell.process.set_user(User { umask, ..(*user).clone() });
        Ok(0)
    })
}

/// Commands that have no effect on this machine.
pub fn nothing<'a>(_: &'a Shell, _: Vec<String>, _: &'a Io) -> Future<'a> {
    Box::pin(async { Ok(0) })
}
