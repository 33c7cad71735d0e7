//! Users and file owners: `id`, `whoami`, `chown`, `chgrp`, `chmod`.

use crate::options::{Options, Spec, name};
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;
use crate::vfs::{Files, FsError, Kind, User, mode, path};

type Running = LocalBoxFuture<'static, i32>;

const USERS: &str = "/etc/passwd";
const GROUPS: &str = "/etc/group";

/// The names in `/etc/passwd` or `/etc/group`.
pub struct Names(Vec<Vec<String>>);

impl Names {
    pub fn users(process: &Process) -> Self {
        Self::read(&process.fs(), USERS)
    }

    pub fn groups(process: &Process) -> Self {
        Self::read(&process.fs(), GROUPS)
    }

    fn read(files: &Files, table: &str) -> Self {
        // A program without permission to read the table shows ids instead of names.
        let text = files.read(table).unwrap_or_default();
        let text = String::from_utf8_lossy(&text).into_owned();
        let mut rows: Vec<Vec<String>> =
            text.lines().map(|line| line.split(':').map(str::to_owned).collect()).collect();
        if rows.is_empty() {
            rows.push(["root", "x", "0", "0"].map(str::to_owned).to_vec());
        }
        Self(rows)
    }

    /// The name for an id.
    pub fn of(&self, number: u32) -> Option<&str> {
        let number = number.to_string();
        Some(self.0.iter().find(|row| row.get(2) == Some(&number))?[0].as_str())
    }

    /// The name for an id, or the id if it has none.
    pub fn shown(&self, number: u32) -> String {
        self.of(number).map_or_else(|| number.to_string(), str::to_owned)
    }

    fn row(&self, name: &str) -> Option<&Vec<String>> {
        self.0.iter().find(|row| row[0] == name)
    }

    /// The id for a name or a number.
    pub fn number(&self, name: &str) -> Option<u32> {
        self.row(name).and_then(|row| row.get(2)).map_or(name, String::as_str).parse().ok()
    }
}

pub fn whoami(process: Process) -> Running {
    Box::pin(async move {
        if let Some(extra) = read_options!(process, Spec::new("").unsupported("--version"), 1).operands.first() {
            return crate::options::misuse(&process, &format!("extra operand '{extra}'"));
        }
        let uid = process.user().uid;
        match Names::users(&process).of(uid) {
            Some(name) => process.stdout.put(format!("{name}\n")),
            None => process.eprint(format!("whoami: cannot find name for user ID {uid}\n")),
        }
        i32::from(Names::users(&process).of(uid).is_none())
    })
}

pub fn id(process: Process) -> Running {
    Box::pin(async move {
        const OPTIONS: Spec = Spec::new("-u --user, -g --group, -G --groups, -n --name").inert("-r --real");
        let options = read_options!(process, OPTIONS, 1);
        let (users, groups) = (Names::users(&process), Names::groups(&process));
        let found = match options.operands.first() {
            None => {
                let user = process.user();
                Some((user.uid, user.gid, user.groups.clone()))
            }
            Some(name) => numbers(&users, &groups, name),
        };
        let Some((uid, gid, mut all)) = found else {
            process.eprint(format!("id: '{}': no such user\n", options.operands[0]));
            return 1;
        };
        // BusyBox shows them in the order of the kernel.
        if !process.kernel.is_busybox.get() || !all.contains(&gid) {
            all.retain(|group| *group != gid);
            all.insert(0, gid);
        }
        let list = |show: &dyn Fn(u32) -> String, between: &str| {
            all.iter().map(|group| show(*group)).collect::<Vec<_>>().join(between)
        };
        let named = |names: &Names, number: u32| match names.of(number) {
            Some(name) => format!("{number}({name})"),
            None => number.to_string(),
        };
        let wants_names = options.has('n');
        let plain = |names: &Names, number: u32| if wants_names { names.shown(number) } else { number.to_string() };
        let text = match () {
            () if options.has('u') => plain(&users, uid),
            () if options.has('g') => plain(&groups, gid),
            () if options.has('G') => list(&|group| plain(&groups, group), " "),
            () => format!(
                "uid={} gid={} groups={}",
                named(&users, uid),
                named(&groups, gid),
                list(&|group| named(&groups, group), ",")
            ),
        };
        process.stdout.put(text + "\n");
        0
    })
}

/// The ids of a user, its primary group and its supplementary groups.
fn numbers(users: &Names, groups: &Names, name: &str) -> Option<(u32, u32, Vec<u32>)> {
    let row = users.row(name).or_else(|| users.0.iter().find(|row| row.get(2).is_some_and(|uid| uid == name)))?;
    let is_member = |group: &&Vec<String>| group.get(3).is_some_and(|all| all.split(',').any(|one| one == row[0]));
    let more = groups.0.iter().filter(is_member).filter_map(|group| group.get(2)?.parse().ok());
    Some((row.get(2)?.parse().ok()?, row.get(3)?.parse().ok()?, more.collect()))
}

/// A user in the tables of a machine.
pub struct Account {
    pub name: String,
    pub home: String,
    /// The identity after a login.
    pub user: User,
}

impl Account {
    /// The account with this name or number.
    pub fn find(files: &Files, name: &str) -> Option<Self> {
        let users = Names::read(files, USERS);
        let (uid, gid, groups) = numbers(&users, &Names::read(files, GROUPS), name)?;
        let row = users.row(name).or_else(|| users.row(users.of(uid)?))?;
        let home = row.get(5).map_or("/", String::as_str).to_owned();
        Some(Self { name: row[0].clone(), home, user: User { uid, gid, groups, ..User::default() } })
    }
}

/// Changes files and, with `-R`, everything below them. Links inside a tree are not followed.
fn each(process: &Process, options: &Options, change: &dyn Fn(&str, &str) -> Result<(), String>) -> i32 {
    let tool = name(process);
    let mut code = 0;
    let mut waiting: Vec<(String, String)> =
        options.operands[1..].iter().rev().map(|operand| (operand.clone(), process.path(operand))).collect();
    while let Some((shown, full)) = waiting.pop() {
        let files = process.fs();
        let done = match files.with(|vfs| vfs.link_metadata(&full)) {
            Err(error) => Err(format!("cannot access '{shown}': {error}")),
            Ok(_) => change(&shown, &full),
        };
        if let Err(message) = done {
            if !options.has('f') {
                process.eprint(format!("{tool}: {message}\n"));
            }
            code = 1;
        }
        let is_dir = files.with(|vfs| vfs.link_metadata(&full)).is_ok_and(|meta| meta.kind == Kind::Dir);
        if options.has('R') && is_dir {
            match files.list(&full) {
                Ok(entries) => waiting.extend(
                    entries.iter().rev().map(|(entry, _)| (path::join(&shown, entry), path::join(&full, entry))),
                ),
                Err(error) => {
                    process.eprint(format!("{tool}: cannot read directory '{shown}': {error}\n"));
                    code = 1;
                }
            }
        }
    }
    code
}

/// Prints an error if operands are missing.
fn operands_error(process: &Process, options: &Options) -> Option<i32> {
    let tool = name(process);
    let what = match options.operands.as_slice() {
        [] => "missing operand".to_owned(),
        [only] => format!("missing operand after '{only}'"),
        _ => return None,
    };
    process.eprint(format!("{tool}: {what}\nTry '{tool} --help' for more information.\n"));
    Some(1)
}

pub fn chmod(mut process: Process) -> Running {
    Box::pin(async move {
        // A mode such as `-w` looks like an option.
        let is_mode = |word: &&mut String| {
            word.len() > 1 && word.starts_with('-') && word[1..].chars().all(|letter| "rwxXst".contains(letter))
        };
        if let Some(word) = process.args.iter_mut().skip(1).find(is_mode) {
            word.insert(0, 'a');
        }
        const OPTIONS: Spec =
            Spec::new("-R --recursive").inert("-f --silent --quiet").unsupported("-v --verbose, -c --changes");
        let options = read_options!(process, OPTIONS, 1);
        if let Some(code) = operands_error(&process, &options) {
            return code;
        }
        let text = &options.operands[0];
        if mode::parse(text, 0, false).is_none() {
            process.eprint(format!("chmod: invalid mode: '{text}'\nTry 'chmod --help' for more information.\n"));
            return 1;
        }
        each(&process, &options, &|shown, full| {
            let files = process.fs();
            let meta = files.metadata(full).map_err(|error| format!("cannot access '{shown}': {error}"))?;
            let bits = mode::parse(text, meta.mode, meta.kind == Kind::Dir).unwrap_or(meta.mode);
            let changed = files.with(|vfs| vfs.chmod(full, bits));
            changed.map_err(|error| format!("changing permissions of '{shown}': {error}"))
        })
    })
}

/// `chown [USER][:[GROUP]] FILE…` and `chgrp GROUP FILE…`
pub fn chown(process: Process) -> Running {
    Box::pin(async move {
        const OPTIONS: Spec = Spec::new("-R --recursive, -h --no-dereference")
            .inert("-f --silent --quiet, -P")
            .unsupported("-v --verbose, -c --changes, -H, -L");
        let options = read_options!(process, OPTIONS, 1);
        if let Some(code) = operands_error(&process, &options) {
            return code;
        }
        let is_chgrp = name(&process) == "chgrp";
        let whole = options.operands[0].as_str();
        let (user, group) = match whole.split_once([':', '.']) {
            _ if is_chgrp => ("", Some(whole)),
            Some((user, group)) => (user, Some(group)),
            None => (whole, None),
        };
        let (users, groups) = (Names::users(&process), Names::groups(&process));
        let uid = users.number(user);
        let gid = match group {
            // A colon without a group stands for the user's primary group.
            Some("") => users.row(user).and_then(|row| row.get(3)?.parse().ok()),
            group => group.and_then(|group| groups.number(group)),
        };
        let invalid = match () {
            () if !user.is_empty() && uid.is_none() => "user",
            () if group.is_some_and(|group| !group.is_empty()) && gid.is_none() => "group",
            () => "",
        };
        if !invalid.is_empty() {
            process.eprint(format!("{}: invalid {invalid}: '{whole}'\n", name(&process)));
            return 1;
        }
        let what = if is_chgrp { "group" } else { "ownership" };
        each(&process, &options, &|shown, full| {
            // A link is followed, except inside a tree.
            let files = process.fs();
            let target = match options.has('h') || options.has('R') {
                true => Ok(full.to_owned()),
                false => files.with(|vfs| vfs.canonical(full)),
            };
            let done = target.and_then(|target| files.with(|vfs| vfs.chown(&target, uid, gid)));
            done.map_err(|error: FsError| format!("changing {what} of '{shown}': {error}"))
        })
    })
}
