//! `adduser` and `addgroup` of BusyBox, with which a Dockerfile creates the user of its image.

use shell::options::Spec;
use shell::{Files, FsError, LocalBoxFuture, Process, Program, read_options};

const ADD_USER: Spec = Spec::new(
    "-u --uid UID, -G --ingroup GROUP, -h --home DIR, -g --gecos TEXT, -s --shell SHELL, -S --system, -H --no-create-home",
)
.inert("-D --disabled-password");
const ADD_GROUP: Spec = Spec::new("-g --gid GID, -S --system");
const USERS: &str = "/etc/passwd";
const GROUPS: &str = "/etc/group";

pub(super) struct Accounts;

impl Program for Accounts {
    fn run(&self, process: Process) -> LocalBoxFuture<'static, i32> {
        let is_user = process.args.first().is_some_and(|name| name.ends_with("adduser"));
        Box::pin(async move { if is_user { add_user(&process) } else { add_group(&process) } })
    }
}

/// The names and numbers in a table.
fn entries(files: &Files, table: &str) -> Vec<(String, u32)> {
    let text = files.read(table).unwrap_or_default();
    let entry = |line: &str| Some((line.split(':').next()?.to_owned(), line.split(':').nth(2)?.parse::<u32>().ok()?));
    String::from_utf8_lossy(&text).lines().filter_map(entry).collect()
}

/// The number for a new entry: the given one, or else the first free one.
fn number(files: &Files, table: &str, name: &str, given: Option<&str>, is_system: bool) -> Result<u32, String> {
    let (what, id) = if table == USERS { ("user", "uid") } else { ("group", "gid") };
    let all = entries(files, table);
    let is_free = |number: &u32| all.iter().all(|(_, known)| known != number);
    if name.is_empty() {
        return Err(format!("the name of the {what} is missing"));
    }
    if all.iter().any(|(known, _)| known == name) {
        return Err(format!("{what} '{name}' in use"));
    }
    let Some(given) = given else {
        let first: u32 = if is_system { 100 } else { 1_000 };
        return (first..60_000).find(is_free).ok_or_else(|| format!("no {id}s left"));
    };
    let number = given.parse::<u32>().map_err(|_| format!("invalid number '{given}'"))?;
    if is_free(&number) { Ok(number) } else { Err(format!("{id} '{number}' in use")) }
}

fn append(files: &Files, table: &str, line: &str) -> Result<(), String> {
    files.append(table, line.as_bytes()).map_err(|why| format!("{table}: {why}"))
}

fn finish(process: &Process, tool: &str, result: Result<(), String>) -> i32 {
    let Err(why) = result else { return 0 };
    process.stderr.put(format!("{tool}: {why}\n"));
    1
}

fn add_group(process: &Process) -> i32 {
    let options = read_options!(process, ADD_GROUP, 1);
    let (files, name) = (process.fs(), options.operands.first().map_or("", String::as_str));
    if options.operands.len() > 1 {
        return finish(
            process,
            "addgroup",
            Err("adding a user to a group is not simulated: use adduser -G".to_owned()),
        );
    }
    let gid = number(&files, GROUPS, name, options.value("-g --gid"), options.has("-S --system"));
    finish(process, "addgroup", gid.and_then(|gid| append(&files, GROUPS, &format!("{name}:x:{gid}:\n"))))
}

fn add_user(process: &Process) -> i32 {
    let options = read_options!(process, ADD_USER, 1);
    let (files, name) = (process.fs(), options.operands.first().map_or("", String::as_str));
    let is_system = options.has("-S --system");
    let add = || -> Result<(), String> {
        let uid = number(&files, USERS, name, options.value("-u --uid"), is_system)?;
        let gid = match options.value("-G --ingroup").or(is_system.then_some("nogroup")) {
            Some(group) => {
                let found = entries(&files, GROUPS).into_iter().find(|(known, _)| known == group);
                found.ok_or_else(|| format!("unknown group {group}"))?.1
            }
            None => {
                let own = number(&files, GROUPS, name, Some(uid.to_string().as_str()), false);
                let gid = own.or_else(|_| number(&files, GROUPS, name, None, false))?;
                append(&files, GROUPS, &format!("{name}:x:{gid}:\n"))?;
                gid
            }
        };
        let home = options.value("-h --home").map_or_else(|| format!("/home/{name}"), str::to_owned);
        let shell = options.value("-s --shell").unwrap_or(if is_system { "/sbin/nologin" } else { "/bin/sh" });
        let about = options.value("-g --gecos").unwrap_or_default();
        append(&files, USERS, &format!("{name}:x:{uid}:{gid}:{about}:{home}:{shell}\n"))?;
        if options.has("-H --no-create-home") {
            return Ok(());
        }
        let made = files.mkdir_all(&home).and_then(|()| files.with(|vfs| vfs.chown(&home, Some(uid), Some(gid))));
        made.map_err(|why: FsError| format!("{home}: {why}"))
    };
    finish(process, "adduser", add())
}
