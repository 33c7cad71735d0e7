//! `bash` and `sh`: run a command string, a script file or standard input.

use crate::interp::shell::{Shell, session_of};
use crate::options::{ignored, name};
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;

/// The options of bash and dash that work or make no difference, and those that are not simulated.
const LETTERS: [&str; 2] = ["abcefhilmnopsuxBCEHT", "kqrtvDIOPV"];
const NAMES: [&str; 2] = [
    "login noediting noprofile norc",
    "debug debugger dump-po-strings dump-strings help init-file posix pretty-print rcfile restricted verbose",
];

/// Prints the error for an option that the real shell does not have, and returns the exit code.
fn reject(process: &Process, option: &str) -> i32 {
    let letter = if option.starts_with("--") { "--" } else { option };
    process.eprint(match name(process) {
        "bash" => format!(
            "bash: {option}: invalid option\nUsage:\tbash [GNU long option] [option] ...\n\
             \tbash [GNU long option] [option] script-file ...\n"
        ),
        name if process.kernel.is_busybox.get() => format!("{name}: illegal option {letter}\n"),
        name => format!("{name}: 0: Illegal option {letter}\n"),
    });
    2
}

pub fn run(process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let shell_name = name(&process).to_owned();
        let shell_name = if shell_name == "sh" { "sh".to_owned() } else { "bash".to_owned() };
        let mut session = session_of(&process);
        session.started = Some(process.now());
        let mut rest = process.args[1..].to_vec();
        let (mut command_string, mut reads_script) = (false, false);
        while let Some(arg) = rest.first().cloned() {
            if arg == "--" || !(arg.starts_with('-') || arg.starts_with('+')) || arg.len() < 2 {
                if arg == "--" || arg == "-" {
                    rest.remove(0);
                }
                break;
            }
            rest.remove(0);
            if matches!(arg.as_str(), "-O" | "+O" | "--rcfile" | "--init-file") && !rest.is_empty() {
                rest.remove(0);
            }
            if let Some(long) = arg.strip_prefix("--") {
                if arg == "--version" {
                    process.print("GNU bash, version 5.2.15(1)-release (x86_64-pc-linux-gnu)\n").await;
                    return 0;
                }
                match NAMES.map(|names| names.split(' ').any(|known| known == long)) {
                    [true, _] => {}
                    [_, true] => ignored(&process, &arg),
                    _ => return reject(&process, &arg),
                }
                continue;
            }
            for letter in arg.chars().skip(1) {
                match LETTERS.map(|letters| letters.contains(letter)) {
                    [true, _] => {}
                    [_, true] => ignored(&process, &format!("-{letter}")),
                    _ => return reject(&process, &format!("-{letter}")),
                }
                command_string |= letter == 'c';
                reads_script |= letter == 's';
                let option = match letter {
                    'o' if !rest.is_empty() => session.options.named(&rest.remove(0)),
                    _ => session.options.flag(letter),
                };
                if let Some(option) = option {
                    *option = arg.starts_with('-');
                }
            }
        }
        session.name = shell_name.clone();
        if command_string {
            if rest.is_empty() {
                process.eprint(format!("{shell_name}: -c: option requires an argument\n"));
                return 2;
            }
            let script = rest.remove(0);
            if !rest.is_empty() {
                session.name = rest.remove(0);
            }
            session.positional = rest;
            return Shell::new(process, session.into_handle()).with_command_string().run_command_string(&script).await;
        }
        if rest.is_empty()
            && !reads_script
            && let Some(tty) = process.stdin.terminal()
        {
            return crate::terminal::session::run_nested(process, tty, session).await;
        }
        if rest.is_empty() || reads_script {
            session.positional = rest;
            return Shell::new(process, session.into_handle()).run_stdin(super::input::WHOLE_LIMIT).await;
        }
        let file = rest.remove(0);
        let data = process.fs().read(&process.path(&file));
        let script = match data {
            Ok(data) if data.iter().take(128).any(|b| *b == 0) => {
                process.eprint(format!("{file}: {file}: cannot execute binary file\n"));
                return 126;
            }
            Ok(data) => String::from_utf8_lossy(&data).into_owned(),
            Err(error) => {
                process.eprint(format!("{shell_name}: {file}: {error}\n"));
                return 127;
            }
        };
        session.name.clone_from(&file);
        session.positional = rest;
        Shell::new(process, session.into_handle()).with_file(&file).run_script(&script).await
    })
}
