//! `ps`: the processes of this machine, including those that the node's services run. `service`: the predecessor of
//! `systemctl`.

use std::rc::Rc;

use calendar::micros::SECOND;
use calendar::{DAY, HOUR, MINUTE, Moment};
use machine_api::node;
use shell::{Listed, Process};

use super::text;
use program::{Environment, Services};
use shell::options::{self, Spec};

const PS: Spec = Spec::new("-o --format FORMAT, -f, -e -A, -a, -x, -C NAMES, -p --pid PIDS, -u -U --user USERS")
    .inert("-w, --cols --columns --width N")
    .unsupported("--sort KEYS, -F, -l, -H, -L, -T, -j, -M, -Z, --forest, -h --no-headers --no-heading, --ppid PIDS");

/// A process as `ps` displays it.
struct Row {
    pid: u32,
    parent: u32,
    user: String,
    args: String,
    /// Whether it was started in a terminal.
    has_terminal: bool,
    /// The seconds since its start; `None` for the process of a service.
    age: Option<i64>,
}

/// The columns with measurements that the simulation does not take.
const MEMORY_COLUMNS: [&str; 6] = ["%mem", "pmem", "vsz", "vsize", "rss", "rssize"];
/// Those that it lacks for services only, because no other process takes CPU time.
const TIME_COLUMNS: [&str; 12] =
    ["time", "cputime", "bsdtime", "c", "%cpu", "pcpu", "stime", "start", "bsdstart", "lstart", "etime", "etimes"];
const NOT_MEASURED: &str = "Kubarium's ps shows 0 for memory and CPU time, and no start time for services and containers: \
    `crictl stats` and `kubectl top` show what containers use.";

/// A column: its content, its heading, and its width. Negative widths align text on the left.
type Column = (String, String, i32);

/// The columns of the default format.
const USUAL: &str = "pid,tty,time,comm=CMD";
const FULL: &str = "user=UID,pid,ppid,c,stime,tty,time,args=CMD";
const OF_BSD: &str = "user,pid,%cpu,%mem,vsz,rss,tty,stat,bsdstart=START,bsdtime=TIME,args=COMMAND";

impl Row {
    fn program(&self) -> &str {
        shell::path::file_name(self.args.split(' ').next().unwrap_or_default())
    }

    /// The cell in a column, at a Unix time; `None` for an unknown column.
    fn show(&self, field: &str, now: i64) -> Option<String> {
        Some(match field {
            "pid" => self.pid.to_string(),
            "ppid" => self.parent.to_string(),
            "user" | "uname" | "euser" | "ruser" => self.user.clone(),
            "args" | "cmd" | "command" => self.args.clone(),
            "comm" | "ucmd" | "ucomm" => self.program().to_owned(),
            "tty" | "tt" | "tname" => if self.has_terminal { "pts/0" } else { "?" }.to_owned(),
            "time" | "cputime" => "00:00:00".to_owned(),
            "bsdtime" => "0:00".to_owned(),
            "c" | "ni" | "nice" => "0".to_owned(),
            "%cpu" | "pcpu" | "%mem" | "pmem" => "0.0".to_owned(),
            "vsz" | "vsize" | "rss" | "rssize" => "0".to_owned(),
            "stat" | "state" | "s" => if self.has_terminal { "S" } else { "Ssl" }.to_owned(),
            "stime" | "start" | "bsdstart" | "lstart" | "etime" | "etimes" => {
                self.age.map_or_else(|| "-".to_owned(), |age| time_cell(field, age, now))
            }
            _ => return None,
        })
    }
}

/// The start or the age of a process (procps, `ps/output.c`).
fn time_cell(field: &str, age: i64, now: i64) -> String {
    let start = Moment::of(now - age);
    let clock = start.time();
    let [days, hours, minutes, seconds] = [age / DAY, age % DAY / HOUR, age % HOUR / MINUTE, age % MINUTE];

    match field {
        "etimes" => age.to_string(),
        "etime" if days > 0 => format!("{days}-{hours:02}:{minutes:02}:{seconds:02}"),
        "etime" if hours > 0 => format!("{hours:02}:{minutes:02}:{seconds:02}"),
        "etime" => format!("{minutes:02}:{seconds:02}"),
        "lstart" => format!("{} {} {:>2} {clock} {}", start.weekday_name(), start.month_name(), start.day, start.year),
        "start" if days > 0 => format!("{} {:02}", start.month_name(), start.day),
        "start" => clock,
        _ if (now - age) / DAY != now / DAY => format!("{}{:02}", start.month_name(), start.day),
        _ => clock[..5].to_owned(),
    }
}

/// Parses the columns of `-o`: `pid,user=WHO,args=`.
fn columns(format: &str) -> Vec<Column> {
    let column = |word: &str| {
        let (field, heading) = word.split_once('=').map_or((word, None), |(field, heading)| (field, Some(heading)));
        let width = match field {
            "pid" | "ppid" => 7,
            "vsz" | "vsize" | "bsdtime" => 6,
            "rss" | "rssize" | "stime" | "bsdstart" => 5,
            "stat" => -4,
            "time" => 8,
            "c" => 2,
            "%cpu" | "%mem" | "pcpu" | "pmem" => 4,
            "start" => 8,
            "etime" => 11,
            "etimes" => 7,
            "lstart" => 24,
            "args" | "cmd" | "command" | "comm" => 0,
            _ => -8,
        };
        let usual = match field {
            "args" | "comm" => "COMMAND".to_owned(),
            "start" | "lstart" => "STARTED".to_owned(),
            "etime" | "etimes" => "ELAPSED".to_owned(),
            field => field.to_uppercase(),
        };
        (field.to_owned(), heading.map_or(usual, str::to_owned), width)
    };
    format.split([',', ' ']).filter(|word| !word.is_empty()).map(column).collect()
}

fn line(columns: &[Column], cell: impl Fn(&Column) -> String) -> String {
    let pad = |column: &Column| {
        let (text, width) = (cell(column), column.2.unsigned_abs() as usize);
        if column.2 > 0 { format!("{text:>width$}") } else { format!("{text:<width$}") }
    };
    let cells: Vec<String> = columns.iter().map(pad).collect();
    format!("{}\n", cells.join(" ").trim_end())
}

pub async fn ps(process: &Process, found: &Rc<Environment>) -> i32 {
    // `ps aux` has no dash, `ps -ef` has one. `-aux` would select the processes of a user `x`; because there is none,
    // ps ignores the dash.
    let first = process
        .args
        .get(1)
        .map(|first| first.strip_prefix('-').filter(|rest| rest.starts_with("aux")).unwrap_or(first));
    let (old, new): (Vec<String>, Vec<String>) = match first {
        Some(first) if !first.starts_with('-') => (vec![first.to_owned()], process.args[2..].to_vec()),
        _ => (Vec::new(), process.args[1..].to_vec()),
    };
    let old = old.concat();
    let options = match options::parse(process, &PS, &new) {
        Ok(options) => options,
        Err(why) => {
            let kind = if why.option.starts_with("--") { "unknown gnu long option" } else { "unsupported SysV option" };
            process.eprint(format!(
                "error: {}
",
                if why.is_unknown { kind.to_owned() } else { why.to_string() }
            ));
            return 1;
        }
    };
    let given: Vec<String> =
        options.values("-o --format").chain(options.operands.iter().map(String::as_str)).map(str::to_owned).collect();
    let format = match given.join(",") {
        format if !format.is_empty() => format,
        _ if old.contains('u') => OF_BSD.to_owned(),
        _ if options.has("-f") => FULL.to_owned(),
        _ if !old.is_empty() => "pid,tty,stat,bsdtime=TIME,args=COMMAND".to_owned(),
        _ => USUAL.to_owned(),
    };
    let columns = columns(&format);
    let rows = rows(process, found).await;
    let now = process.unix_time();
    if let Some((field, ..)) =
        columns.iter().find(|(field, ..)| rows.first().is_some_and(|row| row.show(field, now).is_none()))
    {
        process.notice(format!(
            "Kubarium's ps has no column {field:.40}, which the real one may have: it knows pid, ppid, user, comm, args, tty, \
             stat, start and etime."
        ));
        process.eprint(format!("error: unknown user-defined format specifier \"{field}\"\n"));
        return 1;
    }
    let is_all = options.has("-e -A -a -x") || old.contains(['a', 'x']);
    let lists = |names: &str, value: &str| {
        let mut words = options.values(names).flat_map(|list| list.split([',', ' ']));
        words.any(|word| word == value)
    };
    let chosen = ["-C", "-p --pid", "-u -U --user"];
    let is_wanted = |row: &&Row| match chosen.iter().any(|names| options.has(names)) {
        true => {
            lists(chosen[0], row.program()) || lists(chosen[1], &row.pid.to_string()) || lists(chosen[2], &row.user)
        }
        false => is_all || row.has_terminal,
    };
    if columns.iter().any(|(_, heading, _)| !heading.is_empty()) {
        process.stdout.put(line(&columns, |(_, heading, _)| heading.clone()));
    }
    let wanted: Vec<&Row> = rows.iter().filter(is_wanted).collect();
    for row in &wanted {
        process.stdout.put(line(&columns, |(field, ..)| row.show(field, now).unwrap_or_default()));
    }

    let shows = |fields: &[&str]| columns.iter().any(|(field, ..)| fields.contains(&field.as_str()));
    if shows(&MEMORY_COLUMNS) || shows(&TIME_COLUMNS) && wanted.iter().any(|row| row.age.is_none()) {
        process.notice(NOT_MEASURED);
    }

    process.stdout.flush().await;
    i32::from(wanted.is_empty())
}

/// All processes, sorted by id.
async fn rows(process: &Process, found: &Rc<Environment>) -> Vec<Row> {
    let of_services = Services::of(found).processes().await.unwrap_or_default();
    let accounts = text(process, "/etc/passwd");
    let name = |uid: u32| {
        if uid == 0 {
            return "root".to_owned();
        }
        let fields = accounts.lines().map(|line| line.split(':').collect::<Vec<_>>());
        let mut known = fields.filter(|fields| fields.get(2) == Some(&uid.to_string().as_str()));
        known.next().map_or_else(|| uid.to_string(), |fields| fields[0].to_owned())
    };
    let of_service = |node::Process { pid, uid, command_line }| {
        // A script in the arguments does not break the table.
        let args = command_line.replace('\n', " ");
        Row { pid, parent: u32::from(pid != 1), user: name(uid), args, has_terminal: false, age: None }
    };
    let everyone = process.everyone();
    // Processes started by a service manager have no terminal, because they have no shell as an ancestor.
    let has_terminal = |pid: u32| {
        let by_number = |pid: u32| everyone.iter().find(|listed| listed.pid == pid);
        let mut top = by_number(pid);
        // A container's first process is its own parent.
        while let Some(parent) = top.filter(|listed| listed.pid != 1).and_then(|listed| by_number(listed.parent)) {
            top = Some(parent);
        }
        top.is_some_and(|listed| listed.command_line.starts_with("bash"))
    };
    let own = everyone.iter().map(|Listed { pid, parent, uid, command_line, age }| Row {
        pid: *pid,
        parent: *parent,
        user: name(*uid),
        args: command_line.clone(),
        has_terminal: has_terminal(*pid),
        age: Some((age / SECOND).cast_signed()),
    });
    let mut rows: Vec<Row> = of_services.into_iter().map(of_service).chain(own).collect();
    rows.sort_by_key(|row| row.pid);
    rows
}

/// `service NAME VERB`, which calls `systemctl VERB NAME`.
pub async fn service(process: &Process) -> i32 {
    let words: Vec<&str> = process.args[1..].iter().map(String::as_str).collect();
    words.iter().skip(2).for_each(|word| shell::options::skipped(process, word));
    let line = match words[..] {
        ["--status-all"] => vec!["list-units", "--type=service", "--all"],
        [name, verb, ..] if !name.starts_with('-') => vec![verb, name],
        _ => {
            process
                .eprint("Usage: service < option > | --status-all | [ service_name [ command | --full-restart ] ]\n");
            return 1;
        }
    };
    let line = std::iter::once("systemctl").chain(line).map(str::to_owned).collect();
    let streams = (process.stdin.clone(), process.stdout.clone(), process.stderr.clone());
    match process.spawn(line, process.env.clone(), streams.0, streams.1, streams.2) {
        Ok(child) => child.wait().await.code,
        Err(why) => {
            process.eprint(format!("service: {why}\n"));
            1
        }
    }
}

#[cfg(test)]
mod tests {
    use super::time_cell;

    #[test]
    fn older_processes_show_their_day() {
        // 2026-01-03T10:00:00Z
        let now = 1_767_434_400;

        for (field, age, expected) in [
            ("etime", 65, "01:05"),
            ("etime", 3_665, "01:01:05"),
            ("etime", 90_000, "1-01:00:00"),
            ("stime", 65, "09:58"),
            ("stime", 40_000, "Jan02"),
            ("start", 65, "09:58:55"),
            ("lstart", 65, "Sat Jan  3 09:58:55 2026"),
        ] {
            assert_eq!(time_cell(field, age, now), expected, "{field} after {age} s");
        }
    }
}
