//! Programs that use the accounts in `/etc/passwd` and `/etc/group`: `install`, `su` and `sudo`.

use shell::{Account, Either, Process, race};
use sorted::SortedMap;

use super::text;
use shell::options::Spec;
use shell::read_options;

const INSTALL: Spec =
    Spec::new("-m --mode MODE, -o --owner USER, -g --group GROUP, -t --target-directory PATH, -d --directory, -D")
        .inert("-c, -C --compare, -s --strip, -T --no-target-directory")
        .unsupported("-v --verbose, -p --preserve-timestamps, -b --backup");
const SUDO: Spec = Spec::new("-u --user USER, -i --login, -s --shell, -E --preserve-env")
    .inert("-H --set-home, -n --non-interactive, -S --stdin, -k --reset-timestamp, -p --prompt TEXT")
    .unsupported(
        "-g --group GROUP, -h --host HOST, -C --close-from N, -T --command-timeout N, -b --background, \
         -v --validate, --list",
    )
    .until_operand();
/// The variables that Debian's sudo passes on (sudo: `plugins/sudoers/env.c`), or sets again.
const KEPT: [&str; 9] = ["COLORTERM", "LANG", "LC_ALL", "PATH", "PS1", "PS2", "SHELL", "TERM", "TZ"];
const SU: Spec = Spec::new("-c --command SCRIPT, -l --login, -s --shell PATH")
    .inert("-P --pty")
    .unsupported("-g --group GROUP, -m -p --preserve-environment");

pub(super) const USERS: &str = "/etc/passwd";
pub(super) const GROUPS: &str = "/etc/group";

/// The rows of a file, split into fields. They always include root.
pub(super) fn rows(process: &Process, path: &str) -> Vec<Vec<String>> {
    let content = text(process, path);
    let own = if path == USERS { "root:x:0:0:root:/root:/bin/bash" } else { "root:x:0:" };
    let lines = content.lines().filter(|line| !line.is_empty());
    let mut rows: Vec<Vec<String>> = lines.map(|line| line.split(':').map(str::to_owned).collect()).collect();
    if !rows.iter().any(|row| row[0] == "root") {
        rows.insert(0, own.split(':').map(str::to_owned).collect());
    }
    rows
}

/// The names of the users in the row of a group.
pub(super) fn members(row: &[String]) -> Vec<&str> {
    row.get(3).map_or("", String::as_str).split(',').filter(|name| !name.is_empty()).collect()
}

/// `install`: copies files with their modes, or creates directories.
pub fn install(process: &Process) -> i32 {
    let options = read_options!(process, INSTALL, 1);
    let mode = options.value("-m --mode").and_then(|mode| u32::from_str_radix(mode, 8).ok()).unwrap_or(0o755);
    let files = process.fs();
    let owner = |path: &str, names: &str| {
        let name = options.value(names)?;
        let known = rows(process, path).into_iter().find(|row| row[0] == name);
        known.map_or_else(|| name.parse().ok(), |row| row.get(2)?.parse().ok())
    };
    let (uid, gid) = (owner(USERS, "-o --owner"), owner(GROUPS, "-g --group"));
    let set = |path: &str| {
        let _ = files.with(|files| files.chown(path, uid, gid).and_then(|()| files.chmod(path, mode)));
    };
    let failed = |path: &str, why: shell::FsError| {
        process.eprint(format!("install: cannot create '{path}': {why}\n"));
        1
    };
    if options.has("-d --directory") {
        for name in &options.operands {
            let path = process.path(name);
            if let Err(why) = files.mkdir_all(&path) {
                return failed(name, why);
            }
            set(&path);
        }
        return 0;
    }
    let target = options.value("-t --target-directory").map(str::to_owned);
    let (target, sources) = match (target, options.operands.split_last()) {
        (Some(target), _) => (target, &options.operands[..]),
        (None, Some((target, sources))) if !sources.is_empty() => (target.clone(), sources),
        _ => {
            process.eprint("install: missing file operand\nTry 'install --help' for more information.\n");
            return 1;
        }
    };
    let target = process.path(&target);
    for source in sources {
        let path = process.path(source);
        let to = if files.is_dir(&target) {
            shell::path::join(&target, shell::path::file_name(&path))
        } else {
            target.clone()
        };
        if options.has("-D") {
            let _ = files.mkdir_all(shell::path::parent(&to));
        }
        let content = match files.read(&path) {
            Ok(content) => content.to_vec(),
            Err(why) => {
                process.eprint(format!("install: cannot stat '{source}': {why}\n"));
                return 1;
            }
        };
        if let Err(why) = files.write(&to, content) {
            return failed(&to, why);
        }
        set(&to);
    }
    0
}

/// Whether a user can run programs as root with `sudo`.
fn is_sudoer(process: &Process, name: &str) -> bool {
    let groups = rows(process, GROUPS);
    let is_member = |group: &str| groups.iter().any(|row| row[0] == group && members(row).contains(&name));
    let files = process.fs().as_root();
    let more =
        files.list("/etc/sudoers.d").unwrap_or_default().into_iter().map(|(file, _)| format!("/etc/sudoers.d/{file}"));
    let is_listed = |path: String| {
        let text = files.read(&path).unwrap_or_default();
        String::from_utf8_lossy(&text)
            .lines()
            .filter_map(|line| line.split_whitespace().next())
            .any(|who| who == name || who.strip_prefix('%').is_some_and(is_member))
    };
    std::iter::once("/etc/sudoers".to_owned()).chain(more).any(is_listed)
}

/// `su` and `sudo`: run a program as another user with their environment.
pub async fn run_as(mut process: Process) -> i32 {
    let tool = shell::path::file_name(&process.args[0]).to_owned();
    let is_sudo = tool == "sudo";
    let options = read_options!(process, if is_sudo { SUDO } else { SU }, 1);
    let mut words = options.operands.clone();
    let mut user = options.value("-u --user").unwrap_or("root").to_owned();
    let mut is_login = options.has("-i -l --login");
    if !is_sudo {
        is_login |= words.iter().any(|word| word == "-");
        words.retain(|word| word != "-");
        user = words.first().cloned().unwrap_or(user);
        words = options
            .value("-c --command")
            .map_or_else(Vec::new, |script| vec!["bash".into(), "-c".into(), script.into()]);
    }
    let users = rows(&process, USERS);
    let Some(row) = users.iter().find(|row| row[0] == user) else {
        let why = if is_sudo {
            format!("unknown user {user}")
        } else {
            format!("user {user} does not exist or the user entry does not contain all the required fields")
        };
        process.eprint(format!("{tool}: {why}\n"));
        return 1;
    };
    let mut env: SortedMap<String, String> = process.env.clone();
    let asking = process.user();
    let own = users.iter().find(|row| row.get(2) == Some(&asking.uid.to_string()));
    let own = own.map_or_else(|| asking.uid.to_string(), |row| row[0].clone());
    if asking.uid != 0 {
        if !is_sudo {
            // `su` cannot ask for a password here.
            process.eprint("su: Authentication failure\n");
            return 1;
        }
        if !is_sudoer(&process, &own) {
            process.eprint(format!("{own} is not in the sudoers file.\n"));
            return 1;
        }
    }
    if is_sudo {
        env.retain(|name, _| options.has("-E --preserve-env") || KEPT.contains(&name.as_str()));
        env.insert("SUDO_USER".into(), own);
    }
    let login_shell =
        options.value("--shell").filter(|_| !is_sudo).or(row.get(6).map(String::as_str)).unwrap_or_default();
    if (!is_sudo || is_login) && (login_shell.ends_with("/nologin") || login_shell.ends_with("/false")) {
        if login_shell.ends_with("/nologin") {
            process.print("This account is currently not available.\n").await;
        }
        return 1;
    }
    let Some(Account { user: identity, home, .. }) = Account::find(&process.fs(), &user) else { return 1 };
    env.insert("USER".into(), user.clone());
    env.insert("LOGNAME".into(), user);
    env.insert("HOME".into(), home.clone());
    if is_login {
        process.cwd = home;
    }
    // Variables can precede the command.
    while let Some((name, value)) = words.first().and_then(|word| word.split_once('=')).filter(|_| is_sudo) {
        env.insert(name.to_owned(), value.to_owned());
        words.remove(0);
    }
    if words.is_empty() {
        if is_sudo && !is_login && !options.has("-s --shell") {
            process.eprint("usage: sudo [-u user] [-i | -s] [VAR=value] [command [arg ...]]\n");
            return 1;
        }
        words.push("bash".into());
    }
    let is_shell = ["bash", "sh", "su"].contains(&shell::path::file_name(&words[0]));
    let program = words[0].clone();
    process.set_user(identity);
    process.record_wrapped(&words);
    match process.spawn(words, env, process.stdin.clone(), process.stdout.clone(), process.stderr.clone()) {
        // Ctrl-C is for the command in the shell, and must not end the login.
        Ok(child) if is_shell => loop {
            if let Either::First(status) = race(child.wait(), process.catch_interrupt()).await {
                break status.code;
            }
        },
        Ok(child) => child.wait().await.code,
        Err(why) => {
            process.eprint(format!("{tool}: {program}: {why}\n"));
            why.code().min(1)
        }
    }
}
