//! The tools that change users, groups and passwords (the packages `passwd` and `adduser`).

use sha2::{Digest, Sha256};
use shell::options::{Options, Spec};
use shell::{Process, read_options};

use super::accounts::{GROUPS, USERS, members, rows};
use super::text;

const USERADD: Spec = Spec::new(
    "-r --system, -g --gid --ingroup GROUP, -u --uid N, -d --home --home-dir PATH, -m --create-home, \
     -M --no-create-home, -s --shell PATH, -c --comment --gecos TEXT, -G --groups GROUPS, -p --password HASH",
)
.inert("-U --user-group, -o --non-unique, -q --quiet, --disabled-password, --disabled-login")
.unsupported("-N --no-user-group, -e --expiredate DATE, -k --skel PATH");
const USERMOD: Spec = Spec::new(
    "-g --gid GROUP, -u --uid N, -d --home PATH, -s --shell PATH, -c --comment TEXT, -G --groups GROUPS, -a --append, \
     -r --remove, -L --lock, -U --unlock, -p --password HASH",
)
.inert("-o --non-unique")
.unsupported("-l --login NAME, -e --expiredate DATE, -m --move-home");
const USERDEL: Spec = Spec::new("-r --remove --remove-home").inert("-f --force, -q --quiet");
const GROUPADD: Spec = Spec::new("-r --system, -g --gid N, -f --force").inert("-o --non-unique");
const GPASSWD: Spec = Spec::new("-a --add USER, -d --delete USER, -M --members USERS").unsupported("-A USERS, -r, -R");
const PASSWD: Spec = Spec::new("-S --status, -l --lock, -u --unlock, -d --delete").unsupported("-a --all, -e --expire");

const SHADOW: &str = "/etc/shadow";
/// The first id that does not belong to the system.
const FIRST: u32 = 1_000;
/// The columns of users and groups.
const PASSWORD: usize = 1;
const ID: usize = 2;
const GROUP: usize = 3;
const HOME: usize = 5;

type Table = Vec<Vec<String>>;
/// An exit code and a message.
type Failure = (i32, String);

/// The three tables of a machine.
struct Accounts<'a> {
    process: &'a Process,
    users: Table,
    groups: Table,
    passwords: Table,
}

fn find<'a>(table: &'a mut Table, what: &str, name: &str) -> Result<&'a mut Vec<String>, Failure> {
    let found = table.iter_mut().find(|row| row[0] == name || row.get(ID).is_some_and(|id| id == name));
    found.ok_or_else(|| (6, format!("{what} '{name}' does not exist")))
}

fn set(row: &mut Vec<String>, column: usize, value: &str) {
    row.resize(row.len().max(column + 1), String::new());
    value.clone_into(&mut row[column]);
}

fn free_id(table: &Table, is_system: bool) -> String {
    let is_free = |id: &u32| !table.iter().any(|row| row.get(ID) == Some(&id.to_string()));
    if is_system { (100..FIRST).rev().find(is_free) } else { (FIRST..).find(is_free) }.unwrap_or(FIRST).to_string()
}

/// Adds a user to the row of a group, or removes the user. Returns whether the user was a member.
fn set_member(row: &mut Vec<String>, name: &str, is_member: bool) -> bool {
    let mut all = members(row);
    let was_member = all.contains(&name);
    all.retain(|member| is_member || *member != name);
    all.extend((is_member && !was_member).then_some(name));
    let list = all.join(",");
    set(row, GROUP, &list);
    was_member
}

/// A password in the format of yescrypt.
fn hashed(name: &str, password: &str) -> String {
    let digest = base16ct::lower::encode_string(&Sha256::digest(format!("{name}:{password}")));
    format!("$y$j9T${}${}", &digest[..21], &digest[21..])
}

impl<'a> Accounts<'a> {
    fn of(process: &'a Process) -> Self {
        let passwords =
            text(process, SHADOW).lines().map(|line| line.split(':').map(str::to_owned).collect()).collect();
        Self { process, users: rows(process, USERS), groups: rows(process, GROUPS), passwords }
    }

    /// Stores the tables after a change, or prints why it has failed.
    fn conclude(self, result: Result<(), Failure>) -> i32 {
        let save = |(path, table): (&str, &Table)| {
            let lines: String = table.iter().map(|row| row.join(":") + "\n").collect();
            let saved = self.process.fs().write(path, lines);
            saved.map_err(|why| (1, format!("{why}.\ncannot lock {path}; try again later.")))
        };
        let tables = [(USERS, &self.users), (GROUPS, &self.groups), (SHADOW, &self.passwords)];
        let Err((code, why)) = result.and_then(|()| tables.into_iter().try_for_each(save)) else { return 0 };
        self.process.eprint(format!("{}: {why}\n", shell::options::name(self.process)));
        code
    }

    /// Changes the password of a user. A new user's is locked.
    fn change_password(&mut self, name: &str, change: impl FnOnce(&str) -> String) -> Result<(), Failure> {
        find(&mut self.users, "user", name)?;
        if !self.passwords.iter().any(|row| row[0] == name) {
            let today = self.process.unix_time() / calendar::DAY;
            self.passwords.push(format!("{name}:!:{today}:0:99999:7:::").split(':').map(str::to_owned).collect());
        }
        let row = find(&mut self.passwords, "user", name)?;
        let new = change(row.get(PASSWORD).map_or("", String::as_str));
        set(row, PASSWORD, &new);
        Ok(())
    }

    fn lock(&mut self, name: &str, is_locked: bool) -> Result<(), Failure> {
        self.change_password(name, |old| format!("{}{}", if is_locked { "!" } else { "" }, old.trim_start_matches('!')))
    }

    fn add_group(&mut self, name: &str, id: Option<&str>, is_system: bool) -> Result<(), Failure> {
        if self.groups.iter().any(|row| row[0] == name) {
            return Err((9, format!("group '{name}' already exists")));
        }
        let id = id.map_or_else(|| free_id(&self.groups, is_system), str::to_owned);
        self.groups.push(vec![name.to_owned(), "x".into(), id, String::new()]);
        Ok(())
    }

    fn add_user(&mut self, name: &str, options: &Options, has_home: bool) -> Result<(), Failure> {
        if self.users.iter().any(|row| row[0] == name) {
            return Err((9, format!("user '{name}' already exists")));
        }
        let is_system = options.has("--system");
        if !options.has("--gid") {
            let taken = format!("group {name} exists - if you want to add this user to that group, use -g.");
            self.add_group(name, None, is_system).map_err(|(code, _)| (code, taken))?;
        }
        let group = find(&mut self.groups, "group", options.value("--gid").unwrap_or(name))?.get(ID).cloned();
        let row =
            format!("{name}:x:{}:{}::/home/{name}:/bin/sh", free_id(&self.users, is_system), group.unwrap_or_default());
        self.users.push(row.split(':').map(str::to_owned).collect());
        self.change_password(name, str::to_owned)?;
        self.change_user(name, options, true)?;
        if let [_, _, uid, gid, _, home, ..] = &find(&mut self.users, "user", name)?[..]
            && has_home
        {
            let (files, (uid, gid)) = (self.process.fs(), (uid.parse().ok(), gid.parse().ok()));
            let own = |files: &mut shell::Vfs| files.chmod(home, 0o700).and_then(|()| files.chown(home, uid, gid));
            let _ = files.mkdir_all(home).and_then(|()| files.with(own));
        }
        Ok(())
    }

    /// Applies the options that `useradd` and `usermod` share. With `joins`, the user joins the groups in `--groups`;
    /// otherwise the user leaves them.
    fn change_user(&mut self, name: &str, options: &Options, joins: bool) -> Result<(), Failure> {
        let group =
            options.value("--gid").map(|group| find(&mut self.groups, "group", group).map(|row| row.get(ID).cloned()));
        let group = group.transpose()?.flatten();
        let row = find(&mut self.users, "user", name)?;
        let given = ["--uid", "--gid", "--comment", "--home", "--shell"].map(|option| options.value(option));
        for (column, value) in (ID..).zip(given) {
            let value = if column == GROUP { group.as_deref() } else { value };
            value.into_iter().for_each(|value| set(row, column, value));
        }
        for group in options.value("--groups").unwrap_or_default().split(',').filter(|group| !group.is_empty()) {
            set_member(find(&mut self.groups, "group", group)?, name, joins);
        }
        options.value("--password").map_or(Ok(()), |hash| self.change_password(name, |_| hash.to_owned()))
    }

    fn modify_user(&mut self, name: &str, options: &Options) -> Result<(), Failure> {
        if options.has("--groups") && !options.has("--append --remove") {
            self.leave_groups(name);
        }
        self.change_user(name, options, !options.has("--remove"))?;
        options.last_of("LU").map_or(Ok(()), |letter| self.lock(name, letter == 'L'))
    }

    fn leave_groups(&mut self, name: &str) {
        for row in &mut self.groups {
            set_member(row, name, false);
        }
    }

    fn delete_user(&mut self, name: &str, with_home: bool) -> Result<(), Failure> {
        let row = find(&mut self.users, "user", name)?.clone();
        self.leave_groups(name);
        self.users.retain(|other| *other != row);
        self.passwords.retain(|other| other[0] != name);
        self.groups.retain(|group| group[0] != name || !members(group).is_empty());
        if let Some(home) = row.get(HOME).filter(|_| with_home) {
            let _ = self.process.fs().remove_all(home);
        }
        Ok(())
    }

    fn delete_group(&mut self, name: &str) -> Result<(), Failure> {
        let id = find(&mut self.groups, "group", name)?.get(ID).cloned();
        if let Some(user) = self.users.iter().find(|user| user.get(GROUP) == id.as_ref()) {
            return Err((8, format!("cannot remove the primary group of user '{}'", user[0])));
        }
        self.groups.retain(|row| row[0] != name);
        Ok(())
    }

    fn change_membership(&mut self, user: &str, group: &str, joins: bool) -> Result<(), Failure> {
        find(&mut self.users, "user", user)?;
        if !set_member(find(&mut self.groups, "group", group)?, user, joins) && !joins {
            return Err((3, format!("user '{user}' is not a member of '{group}'")));
        }
        let (verb, word) = if joins { ("Adding", "to") } else { ("Removing", "from") };
        self.process.stdout.put(format!("{verb} user {user} {word} group {group}\n"));
        Ok(())
    }
}

/// `useradd`, `usermod`, `userdel`, `groupadd`, `groupdel`, `gpasswd`, and Debian's `adduser` with its relatives
pub fn change(process: &Process) -> i32 {
    let tool = shell::options::name(process);
    let spec = match tool {
        "useradd" | "adduser" => USERADD,
        "usermod" => USERMOD,
        "groupadd" | "addgroup" => GROUPADD,
        "gpasswd" => GPASSWD,
        _ => USERDEL,
    };
    let options = read_options!(process, spec, 2);
    let mut accounts = Accounts::of(process);
    let result = match (tool, &options.operands[..]) {
        (_, [name, ..]) if name.is_empty() || name.contains([':', ',', ' ', '\n']) => {
            Err((3, format!("invalid name '{name}'")))
        }
        ("useradd", [name]) => accounts.add_user(name, &options, options.has("--create-home")),
        ("adduser", [name]) => accounts.add_user(name, &options, !options.has("--system --no-create-home")),
        ("adduser" | "deluser", [user, group]) => accounts.change_membership(user, group, tool == "adduser"),
        ("usermod", [name]) => accounts.modify_user(name, &options),
        ("userdel" | "deluser", [name]) => accounts.delete_user(name, options.has("--remove")),
        ("groupadd" | "addgroup", [name]) => {
            let added = accounts.add_group(name, options.value("--gid"), options.has("--system"));
            if options.has("--force") { Ok(()) } else { added }
        }
        ("groupdel" | "delgroup", [name]) => accounts.delete_group(name),
        ("gpasswd", [group]) if options.has("--members") => {
            let users = options.value("--members").unwrap_or_default();
            find(&mut accounts.groups, "group", group).map(|row| set(row, GROUP, users))
        }
        ("gpasswd", [group]) if options.has("--add --delete") => {
            let user = options.value("--add --delete").unwrap_or_default();
            accounts.change_membership(user, group, options.has("--add"))
        }
        _ => {
            process.eprint(format!("Usage: {tool} [options] NAME\n"));
            return 2;
        }
    };
    accounts.conclude(result)
}

async fn read_line(process: &Process) -> Option<String> {
    let line = process.stdin.without_echo().read_line(4_096).await.ok()??;
    Some(String::from_utf8_lossy(&line).trim_end_matches('\n').to_owned())
}

/// Asks for a new password twice, and stores it (Linux-PAM: `pam_get_authtok`).
async fn ask_for_password(process: &Process, name: &str) -> i32 {
    let mut accounts = Accounts::of(process);
    if find(&mut accounts.users, "user", name).is_err() {
        return accounts.conclude(Err((1, format!("user '{name}' does not exist"))));
    }
    let unchanged = || Err((10, "Authentication token manipulation error\npasswd: password unchanged".to_owned()));

    process.eprint("New password: ");
    let Some(password) = read_line(process).await else { return accounts.conclude(unchanged()) };
    process.eprint("Retype new password: ");
    let Some(repeated) = read_line(process).await else { return accounts.conclude(unchanged()) };
    if password != repeated {
        process.eprint("Sorry, passwords do not match.\n");
        return accounts.conclude(unchanged());
    }

    // Another terminal may have changed the accounts meanwhile.
    let mut accounts = Accounts::of(process);
    let result = accounts.change_password(name, |_| hashed(name, &password));
    let code = accounts.conclude(result);
    if code == 0 {
        process.eprint("passwd: password updated successfully\n");
    }
    code
}

/// `passwd`
pub async fn passwd(process: Process, revision: protocol::Revision) -> i32 {
    let options = read_options!(process, PASSWD, 6);
    let name = options.operands.first().map_or(process.var("USER").unwrap_or("root"), String::as_str);
    let mut accounts = Accounts::of(&process);
    let result = match options.last_of("Slud") {
        Some('S') => {
            let Ok(row) = find(&mut accounts.passwords, "user", name) else {
                return accounts.conclude(Err((1, format!("user '{name}' does not exist"))));
            };
            let state = match row.get(PASSWORD).and_then(|password| password.chars().next()) {
                Some('!' | '*') => "L",
                Some(_) => "P",
                None => "NP",
            };
            let day = row.get(ID).and_then(|day| day.parse::<u16>().ok()).map_or(0, i64::from);
            let calendar::Moment { year, month, day, .. } = calendar::Moment::of(day * calendar::DAY);
            process.print(format!("{name} {state} {year}-{month:02}-{day:02} 0 99999 7 -1\n")).await;
            return 0;
        }
        Some('d') => accounts.change_password(name, |_| String::new()),
        Some(letter) => accounts.lock(name, letter == 'l'),
        None if process.stdin_is_terminal() && revision.keeps(protocol::Quirk::ToolsIgnoreKeyboard) => {
            accounts.change_password(name, |_| hashed(name, ""))
        }
        None => return ask_for_password(&process, name).await,
    };
    let code = accounts.conclude(result);
    if code == 0 {
        process.print("passwd: password changed.\n").await;
    }
    code
}

/// `chpasswd`: reads lines with a name and a password.
pub async fn chpasswd(process: Process) -> i32 {
    let options = read_options!(process, Spec::new("-e --encrypted").inert("-c --crypt-method NAME"), 2);
    let mut accounts = Accounts::of(&process);
    let (mut result, mut number) = (Ok(()), 0);
    while let (Ok(()), Some(line)) = (&result, read_line(&process).await) {
        number += 1;
        result = match line.split_once(':') {
            Some((name, hash)) if options.has('e') => accounts.change_password(name, |_| hash.to_owned()),
            Some((name, password)) => accounts.change_password(name, |_| hashed(name, password)),
            None => Err((1, format!("line {number}: missing new password"))),
        };
    }
    accounts.conclude(result)
}

/// `groups`
pub fn groups(process: &Process) -> i32 {
    let options = read_options!(process, Spec::new(""), 1);
    let name = options.operands.first().map_or(process.var("USER").unwrap_or("root"), String::as_str);
    let Some(user) = rows(process, USERS).into_iter().find(|row| row[0] == name) else {
        process.eprint(format!("groups: '{name}': no such user\n"));
        return 1;
    };
    let all = rows(process, GROUPS);
    let (own, others): (Vec<_>, Vec<_>) = all.iter().partition(|group| group.get(ID) == user.get(GROUP));
    let others = others.into_iter().filter(|group| members(group).contains(&name));
    let names: Vec<&str> = own.into_iter().chain(others).map(|group| group[0].as_str()).collect();
    let prefix = if options.operands.is_empty() { String::new() } else { format!("{name} : ") };
    process.stdout.put(format!("{prefix}{}\n", names.join(" ")));
    0
}
