//! Small tools that inspect or change the machine: `hostname`, `uname`, `ps`, `clear`, `which`,
//! `readlink`, `realpath`, `mktemp` and `nohup`.

use crate::interp::redirect::{Open, open_writer};
use crate::io::Reader;
use crate::options::{Spec, lenient};
use crate::os::future::LocalBoxFuture;
use crate::os::loader;
use crate::os::process::{Process, Signal, SpawnError};
use crate::read_options;
use crate::vfs::{FsError, path};

type Running = LocalBoxFuture<'static, i32>;

fn say(process: Process, text: String) -> Running {
    Box::pin(async move {
        process.print(text).await;
        0
    })
}

impl Process {
    /// The address of its machine's network interface; `None` in a container.
    pub fn address(&self) -> Option<String> {
        self.kernel.address.borrow().clone()
    }
}

/// Prints the name in `/etc/hostname`, or with `-f` and `-i` the full name and the address in `/etc/hosts`. `-I`
/// prints the address of the network interface instead, with a space after it.
pub fn hostname(process: Process) -> Running {
    let options =
        lenient(&process, &Spec::new("-f --fqdn --long, -i --ip-address, -I --all-ip-addresses").inert("-s --short"));
    options.operands.iter().for_each(|name| crate::options::skipped(&process, name));
    let name = setting(&process, "/etc/hostname", "localhost");
    let hosts = process.fs().read("/etc/hosts").map(|text| String::from_utf8_lossy(&text).into_owned());
    let hosts = hosts.unwrap_or_default();
    let mut rows = hosts.lines().map(|line| line.split_whitespace().collect::<Vec<_>>());
    let row = rows.find(|row| row.iter().skip(1).any(|known| *known == name)).unwrap_or_default();

    let address = process.address();
    let listed = row.first().copied();
    let line = match options.last_of("fiI") {
        Some('f') => format!("{}\n", row.get(1).copied().unwrap_or(&name)),
        Some('i') => format!("{}\n", listed.or(address.as_deref()).unwrap_or(&name)),
        Some('I') => address.as_deref().or(listed).map(|address| format!("{address} ")).unwrap_or_default() + "\n",
        _ => format!("{name}\n"),
    };
    say(process, line)
}

/// The value of a file in one line, or `otherwise`.
fn setting(process: &Process, path: &str, otherwise: &str) -> String {
    let text = process.fs().read(path).map(|text| String::from_utf8_lossy(&text).trim().to_owned());
    text.ok().filter(|text| !text.is_empty()).unwrap_or_else(|| otherwise.to_owned())
}

pub fn uname(process: Process) -> Running {
    const OPTIONS: Spec = Spec::new(
        "-a --all, -s --kernel-name, -n --nodename, -r --kernel-release, -v --kernel-version, -m --machine, \
         -p --processor, -i --hardware-platform, -o --operating-system",
    );
    let options = match crate::options::read(&process, &OPTIONS, 1) {
        Ok(options) => options,
        Err(code) => return Box::pin(async move { code }),
    };
    if let Some(extra) = options.operands.first() {
        let code = crate::options::misuse(&process, &format!("extra operand '{extra}'"));
        return Box::pin(async move { code });
    }
    let node = setting(&process, "/etc/hostname", "localhost");
    let release = setting(&process, "/proc/sys/kernel/osrelease", "6.1.0");
    let parts = [
        ('s', "Linux"),
        ('n', &node),
        ('r', &release),
        ('v', "#1 SMP PREEMPT_DYNAMIC"),
        ('m', "x86_64"),
        ('p', "x86_64"),
        ('i', "x86_64"),
        ('o', "GNU/Linux"),
    ];
    // `-a` leaves out what is the same as the machine.
    let is_asked = |letter: char| options.has(letter) || options.has('a') && !"pi".contains(letter);
    let shown: Vec<&str> = parts.iter().filter(|(letter, _)| is_asked(*letter)).map(|(_, text)| *text).collect();
    say(process, format!("{}\n", if shown.is_empty() { "Linux".to_owned() } else { shown.join(" ") }))
}

pub fn clear(process: Process) -> Running {
    lenient(&process, &Spec::new(""));
    say(process, "\x1b[H\x1b[2J\x1b[3J".to_owned())
}

pub fn reset(process: Process) -> Running {
    lenient(&process, &Spec::new(""));
    say(process, "\x1b[m\x1b[?25h\x1b[?1049l\x1b[H\x1b[2J\x1b[3J".to_owned())
}

pub fn ps(process: Process) -> Running {
    lenient(&process, &Spec::new("-a, -f, -x").inert("-A, -e, -u, -w"));
    if process.kernel.is_busybox.get() {
        let users = super::owners::Names::users(&process);
        let mut text = String::from("PID   USER     TIME  COMMAND\n");
        for record in process.kernel.processes.borrow().values() {
            let user = users.shown(record.user.borrow().as_ref().map_or(0, |user| user.uid));
            text.push_str(&format!("{:>5} {user:<8}  0:00 {}\n", record.pid, record.line.borrow()));
        }
        return say(process, text);
    }
    // `ps aux`, `ps -ef` and similar options print whole command lines.
    let whole = process.args.iter().skip(1).any(|arg| arg.contains(['f', 'x', 'a']));
    let mut text = String::from("    PID TTY          TIME CMD\n");
    for record in process.kernel.processes.borrow().values() {
        let line = record.line.borrow();
        let what = if whole { line.as_str() } else { program_of(&line) };
        text.push_str(&format!("{:7} pts/0    00:00:00 {what}\n", record.pid));
    }
    say(process, text)
}

/// The name of the program in a command line, without its directory.
pub(super) fn program_of(line: &str) -> &str {
    // A server such as nginx writes a colon and its state after its name.
    path::file_name(line.split(' ').next().unwrap_or_default()).trim_end_matches(':')
}

/// The options of `which`, as a program and as a builtin.
pub(crate) const WHICH: Spec = Spec::new("").unsupported("-a, -s");

pub fn which(process: Process) -> Running {
    Box::pin(async move {
        let mut code = 0;
        let search = process.var("PATH").unwrap_or(loader::DEFAULT_PATH).to_owned();
        for name in &lenient(&process, &WHICH).operands {
            match loader::which(&process.fs(), name, &search, &process.cwd) {
                Ok(found) => process.print(format!("{found}\n")).await,
                Err(_) => code = 1,
            }
        }
        code
    })
}

pub fn readlink(process: Process) -> Running {
    Box::pin(async move {
        const OPTIONS: Spec = Spec::new("-f, -e, -m").unsupported("-n");
        let options = read_options!(process, OPTIONS, 1);
        if options.operands.is_empty() {
            return crate::options::misuse(&process, "missing operand");
        }
        let mut code = 0;
        for operand in &options.operands {
            let found = match options.last_of("fem") {
                Some(how) => canonical(&process, operand, how).ok(),
                None => process.fs().with(|vfs| vfs.read_link(&process.path(operand))),
            };
            match found {
                Some(target) => process.print(format!("{target}\n")).await,
                None => code = 1,
            }
        }
        code
    })
}

/// The path without links. With `f`, its last part need not exist, with `m` no part, and with `e` all must exist.
fn canonical(process: &Process, name: &str, how: char) -> Result<String, FsError> {
    let full = process.path(name);
    let parent = || process.fs().with(|vfs| vfs.canonical(path::parent(&full)));
    match process.fs().with(|vfs| vfs.canonical(&full)) {
        Err(_) if how == 'f' => Ok(path::join(&parent()?, path::file_name(&full))),
        Err(_) if how == 'm' => Ok(full),
        found => found,
    }
}

pub fn realpath(process: Process) -> Running {
    Box::pin(async move {
        const OPTIONS: Spec =
            Spec::new("-e --canonicalize-existing, -m --canonicalize-missing").inert("-q, -P").unsupported("-s, -L");
        let options = read_options!(process, OPTIONS, 1);
        if options.operands.is_empty() {
            return crate::options::misuse(&process, "missing operand");
        }
        let mut code = 0;
        for operand in &options.operands {
            match canonical(&process, operand, options.last_of("em").unwrap_or('f')) {
                Ok(target) => process.print(format!("{target}\n")).await,
                Err(error) => {
                    process.eprint(format!("realpath: {operand}: {error}\n"));
                    code = 1;
                }
            }
        }
        code
    })
}

pub fn mktemp(process: Process) -> Running {
    Box::pin(async move {
        const OPTIONS: Spec = Spec::new("-d --directory, -u --dry-run, -t --tmpdir, -p VALUE").inert("-q");
        let options = read_options!(process, OPTIONS, 1);
        let mut template = options.operands.first().map_or("tmp.XXXXXXXXXX", String::as_str).to_owned();
        // The template can end with a suffix such as `.yaml`.
        let suffix = template.split_off(template.rfind('X').map_or(0, |at| at + 1));
        const LETTERS: &[u8] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
        let count = template.len() - template.trim_end_matches('X').len();
        if count < 3 {
            process.eprint(format!("mktemp: too few X's in template '{template}{suffix}'\n"));
            return 1;
        }
        if options.operands.is_empty() || options.has('p') || options.has('t') {
            let places = [options.value('p'), options.value('t'), process.var("TMPDIR")];
            template =
                path::join(places.into_iter().flatten().find(|dir| !dir.is_empty()).unwrap_or("/tmp"), &template);
        }
        let letter = || char::from(LETTERS[(process.random() % LETTERS.len() as u64) as usize]);
        let made: String = template[..template.len() - count].chars().chain((0..count).map(|_| letter())).collect();
        let made = made + &suffix;
        let full = process.path(&made);
        let result = process.fs().with(|vfs| match (options.has('u'), options.has('d')) {
            (true, _) => Ok(()),
            (_, true) => vfs.mkdir(&full),
            _ => vfs.write(&full, ""),
        });
        if let Err(error) = result {
            process.eprint(format!("mktemp: failed to create file via template '{template}{suffix}': {error}\n"));
            return 1;
        }
        process.print(format!("{made}\n")).await;
        0
    })
}

/// The file to which `nohup` redirects output for the terminal.
const NOHUP_OUT: &str = "nohup.out";

/// Runs a command that survives the end of the terminal (coreutils: src/nohup.c).
pub fn nohup(process: Process) -> Running {
    Box::pin(async move {
        let argv = read_options!(process, Spec::new("").unsupported("--version").until_operand(), 125).operands;
        if argv.is_empty() {
            process.eprint("nohup: missing operand\nTry 'nohup --help' for more information.\n");
            return 125;
        }
        process.record.ignore(Signal::Hup);
        let at_terminal = (process.stdin_is_terminal(), process.stdout_is_terminal(), process.stderr.is_terminal());
        let stdin = if at_terminal.0 { Reader::null() } else { process.stdin.clone() };
        let stdout = if at_terminal.1 {
            match open_writer(&process, NOHUP_OUT, Open::Append) {
                Ok(file) => file,
                Err(error) => {
                    process.eprint(format!("nohup: failed to open '{NOHUP_OUT}': {error}\n"));
                    return 125;
                }
            }
        } else {
            process.stdout.clone()
        };
        let stderr = if at_terminal.2 { stdout.clone() } else { process.stderr.clone() };
        let appending = format!("appending output to '{NOHUP_OUT}'");
        let does = match at_terminal {
            (true, true, _) => format!("ignoring input and {appending}"),
            (false, true, _) => appending,
            (true, false, true) => "ignoring input and redirecting stderr to stdout".to_owned(),
            (false, false, true) => "redirecting stderr to stdout".to_owned(),
            (true, false, false) => "ignoring input".to_owned(),
            (false, false, false) => String::new(),
        };
        if !does.is_empty() {
            process.eprint(format!("nohup: {does}\n"));
        }
        process.record_wrapped(&argv);
        match process.spawn(argv.clone(), process.env.clone(), stdin, stdout, stderr) {
            Ok(child) => child.wait().await.code,
            Err(error) => {
                // Programs other than shells use the general error message.
                let why = if error == SpawnError::NotFound { SpawnError::NoSuchFile } else { error };
                process.eprint(format!("nohup: failed to run command '{}': {why}\n", argv[0]));
                why.code()
            }
        }
    })
}
