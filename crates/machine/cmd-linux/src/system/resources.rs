//! The resources of a machine: memory, disks and uptime.

use calendar::Moment;
use shell::{Kind, Process, Reader, pipe};

use super::mounts::{self, Mount};
use super::text;
use shell::options::{Spec, lenient};
use shell::read_options;

const FREE: Spec = Spec::new("-h --human, -b --bytes, -m --mebi --mega, -g --gibi --giga")
    .inert("-k --kibi")
    .unsupported("-s --seconds N, -c --count N, -t --total, -w --wide, -l --lohi, --si");
const DU: Spec =
    Spec::new("-s --summarize, -d --max-depth N, -h --human-readable, -b --bytes, -m, -a --all, -c --total")
        .inert("-k, -x --one-file-system, -P --no-dereference")
        .unsupported(
            "--exclude PATTERN, --apparent-size, -L --dereference, -S --separate-dirs, -t --threshold SIZE, \
             --inodes",
        );
const TOP: Spec = Spec::new("-b --batch, -n --iterations N, -d --delay SECONDS").inert("-w --width [N]").unsupported(
    "-p --pid PID, -u -U USER, -o --sort-override FIELD, -c --cmdline-toggle, -H --threads-show, \
     -i --idle-toggle, -1",
);

/// The default content of `/proc/meminfo`.
const MEMORY: &str = "MemTotal: 8388608 kB\nMemFree: 6291456 kB\nMemAvailable: 7340032 kB\nCached: 1048576 kB\n";
const PROCESSORS: usize = 4;

/// Says that a tool prints fixed numbers for these measurements.
fn report_not_measured(process: &Process, what: &str) {
    let tool = shell::path::file_name(&process.args[0]);
    process.notice(format!(
        "Kubarium does not measure {what}, so {tool} shows fixed numbers: `crictl stats` and `kubectl top` show what \
         containers use."
    ));
}

/// Formats a size in the largest suitable unit, for `-h`.
pub(super) fn human(bytes: u64, with_unit: &str) -> String {
    let units = ["B", "K", "M", "G", "T"];
    let (mut value, mut unit) = (bytes as f64, 0);
    while value >= 1024.0 && unit + 1 < units.len() {
        (value, unit) = (value / 1024.0, unit + 1);
    }
    let number = if unit > 0 && value < 10.0 {
        format!("{:.1}", (value * 10.0).ceil() / 10.0)
    } else {
        format!("{:.0}", value.ceil())
    };
    if unit == 0 { number } else { format!("{number}{}{with_unit}", units[unit]) }
}

/// `free`
pub fn free(process: &Process) -> i32 {
    let options = read_options!(process, FREE, 1);
    report_not_measured(process, "how much of a machine's memory is in use");
    let read = text(process, "/proc/meminfo");
    let read = if read.is_empty() { MEMORY } else { &read };
    let field = |name: &str| {
        let line = read.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(':'));
        line.and_then(|rest| rest.split_whitespace().next()?.parse::<u64>().ok()).unwrap_or(0) * 1024
    };
    let (total, free, available, cached) =
        (field("MemTotal"), field("MemFree"), field("MemAvailable"), field("Cached") + field("Buffers"));
    let size = |bytes: u64| match () {
        () if options.has("-h --human") => human(bytes, "i"),
        () if options.has("-b --bytes") => bytes.to_string(),
        () if options.has("-m --mebi") => (bytes >> 20).to_string(),
        () if options.has("-g --gibi") => (bytes >> 30).to_string(),
        () => (bytes >> 10).to_string(),
    };
    let row = |name: &str, cells: &[u64]| {
        let cells: String = cells.iter().map(|bytes| format!("{:>12}", size(*bytes))).collect();
        process.stdout.put(format!("{name:<8}{cells}\n"));
    };
    process.stdout.put("               total        used        free      shared  buff/cache   available\n");
    row("Mem:", &[total, total.saturating_sub(available), free, 0, cached, available]);
    row("Swap:", &[field("SwapTotal"), 0, field("SwapFree")]);
    0
}

/// `du`
pub fn du(process: &Process) -> i32 {
    let options = read_options!(process, DU, 1);
    let here = [".".to_owned()];
    let names = if options.operands.is_empty() { &here[..] } else { &options.operands };
    let depth = if options.has("-s --summarize") { 0 } else { options.number("-d --max-depth").unwrap_or(u64::MAX) };
    let (mut code, mut sum) = (0, 0);
    let show = |name: &str, bytes: u64| {
        let size = match () {
            () if options.has("-h --human-readable") => human(bytes, ""),
            () if options.has("-b --bytes") => bytes.to_string(),
            () if options.has("-m") => bytes.div_ceil(1 << 20).to_string(),
            () => bytes.div_ceil(1024).to_string(),
        };
        process.stdout.put(format!("{size}\t{name}\n"));
    };
    for name in names {
        if !process.fs().exists(&process.path(name)) {
            process.eprint(format!("du: cannot access '{name}': No such file or directory\n"));
            code = 1;
            continue;
        }
        sum += measure(process, name, depth, options.has("-a --all"), &show);
    }
    if options.has("-c --total") {
        show("total", sum);
    }
    code
}

fn measure(process: &Process, name: &str, depth: u64, all: bool, show: &dyn Fn(&str, u64)) -> u64 {
    let path = process.path(name);
    // Files use whole blocks.
    let own = |size: u64| size.div_ceil(4096) * 4096;
    let mut sum = 4096;
    for (entry, about) in process.fs().list(&path).unwrap_or_default() {
        let below = format!("{}/{entry}", name.trim_end_matches('/'));
        if about.kind == Kind::Dir {
            let shown = if depth == 0 { &(|_: &str, _: u64| {}) as &dyn Fn(&str, u64) } else { show };
            sum += measure(process, &below, depth.saturating_sub(1), all, shown);
        } else {
            sum += own(about.size);
            if all && depth > 0 {
                show(&below, own(about.size));
            }
        }
    }
    if let Ok(about) = process.fs().metadata(&path)
        && about.kind != Kind::Dir
    {
        sum = own(about.size);
    }
    show(name, sum);
    sum
}

/// `mount`, `lsblk`, `lscpu`, `nproc`
pub fn disks(process: &Process) -> i32 {
    let tool = shell::path::file_name(&process.args[0]).to_owned();
    let inert = match tool.as_str() {
        "nproc" => "--all",
        "mount" => "-a, -l",
        _ => "",
    };
    lenient(process, &Spec::new("").inert(inert));
    let (limit, _) = process.fs().with(|files| files.disk());
    match tool.as_str() {
        "nproc" => process.stdout.put(format!("{PROCESSORS}\n")),
        "lscpu" => process.stdout.put(format!(
            "Architecture:        x86_64\nByte Order:          Little Endian\nCPU(s):              {PROCESSORS}\n\
             Model name:          Virtual CPU\nThread(s) per core:  1\nCore(s) per socket:  {PROCESSORS}\n\
             Socket(s):           1\nHypervisor vendor:   KVM\n"
        )),
        "lsblk" => {
            let size = human(limit, "");
            process.stdout.put("NAME   MAJ:MIN RM  SIZE RO TYPE MOUNTPOINTS\n");
            process
                .stdout
                .put(format!("vda    254:0    0 {size:>5}  0 disk \n└─vda1 254:1    0 {size:>5}  0 part /\n"));
        }
        _ if process.args.len() > 1 && process.args[1] != "-a" && process.args[1] != "-l" => {
            let what = process.args.last().map_or("", String::as_str);
            process.eprint(format!("mount: {what}: can't find in /etc/fstab.\n"));
            return 32;
        }
        _ => {
            for Mount { source, target, kind, options, .. } in mounts::all(process) {
                process.stdout.put(format!("{source} on {target} type {kind} ({options})\n"));
            }
        }
    }
    0
}

/// ` 00:05:12 up 5 min,  1 user,  load average: 0.12, 0.10, 0.05`
fn since_start(process: &Process) -> String {
    let minutes = process.now() / 60_000_000;
    let (days, hours) = (minutes / 1_440, minutes / 60 % 24);
    let of_day = if hours > 0 { format!("{hours:>2}:{:02}", minutes % 60) } else { format!("{} min", minutes % 60) };
    let up = if days > 0 { format!("{days} day{}, {of_day}", if days > 1 { "s" } else { "" }) } else { of_day };
    let load = text(process, "/proc/loadavg");
    let load: Vec<&str> = load.split_whitespace().take(3).collect();
    let load = if load.len() == 3 { load.join(", ") } else { "0.00, 0.00, 0.00".to_owned() };
    let time = Moment::of(process.unix_time()).time();
    format!(" {time} up {up},  1 user,  load average: {load}\n")
}

/// `uptime`, `w`, `who`
pub fn uptime(process: &Process) -> i32 {
    let tool = shell::path::file_name(&process.args[0]).to_owned();
    let options = lenient(process, &Spec::new(if tool == "uptime" { "-p --pretty" } else { "" }));
    let began = process.wall_clock().saturating_sub_unsigned(process.now()).div_euclid(1_000_000);
    let user = process.var("USER").unwrap_or("root").to_owned();
    let began = Moment::of(began);
    let time = began.time();
    let login = time.get(..5).unwrap_or_default();
    if tool != "who" && !options.has('p') {
        report_not_measured(process, "the load of a machine");
    }
    match tool.as_str() {
        "who" => process.stdout.put(format!(
            "{user:<8} pts/0        {}-{:02}-{:02} {login} (172.18.0.1)\n",
            began.year, began.month, began.day
        )),
        "w" => process.stdout.put(format!(
            "{}USER     TTY      FROM             LOGIN@   IDLE   JCPU   PCPU WHAT\n{user:<8} pts/0    172.18.0.1       {login}    0.00s  0.00s  0.00s w\n",
            since_start(process)
        )),
        _ if options.has('p') => {
            process.stdout.put(format!("up {} minutes\n", process.now() / 60_000_000));
        }
        _ => process.stdout.put(since_start(process)),
    }
    0
}

/// `top`: shows the processes of `ps`. In a terminal, it runs its own batch mode with `watch`.
pub async fn top(process: &Process) -> i32 {
    let options = read_options!(process, TOP, 1);
    report_not_measured(process, "the CPU time and memory of processes");
    if process.stdout_is_terminal() && !options.has("-b") && options.number("-n").is_none() {
        let period = options.value("-d").unwrap_or("3");
        let words = ["watch", "-t", "-n", period, "top", "-b", "-n", "1"].map(str::to_owned).to_vec();
        let (stdin, stdout, stderr) = (process.stdin.clone(), process.stdout.clone(), process.stderr.clone());
        if let Ok(child) = process.spawn(words, process.env.clone(), stdin, stdout, stderr) {
            return child.wait().await.code;
        }
    }
    let rounds = options.number("-n").unwrap_or(if options.has("-b") { u64::MAX } else { 1 });
    let pause = options.value("-d").and_then(|seconds| seconds.parse::<f64>().ok()).unwrap_or(3.0);
    let read = text(process, "/proc/meminfo");
    let read = if read.is_empty() { MEMORY } else { &read };
    let field = |name: &str| {
        let line = read.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(':'));
        line.and_then(|rest| rest.split_whitespace().next()?.parse::<f64>().ok()).unwrap_or(0.0) / 1024.0
    };
    for round in 0..rounds {
        if round > 0 {
            process.sleep((pause * 1e6) as u64).await;
            process.stdout.put("\n");
        }
        let (reader, writer) = pipe();
        let words = ["ps", "-eo", "pid=,user=,args="].map(str::to_owned).to_vec();
        let listed = match process.spawn(words, process.env.clone(), Reader::null(), writer, shell::Writer::null()) {
            Ok(_) => reader.read_to_end(1 << 20).await.unwrap_or_default(),
            Err(_) => Vec::new(),
        };
        let listed = String::from_utf8_lossy(&listed).into_owned();
        let rows: Vec<Vec<&str>> = listed.lines().map(|line| line.split_whitespace().collect()).collect();
        let (total, free, cached) = (field("MemTotal"), field("MemFree"), field("Cached"));
        process.stdout.put(format!(
            "top -{}Tasks: {:>3} total,   1 running, {:>3} sleeping,   0 stopped,   0 zombie\n%Cpu(s):  0.0 us,  0.0 sy,  0.0 ni,100.0 id,  0.0 wa,  0.0 hi,  0.0 si,  0.0 st\nMiB Mem : {total:>8.1} total, {free:>8.1} free, {:>8.1} used, {cached:>8.1} buff/cache\nMiB Swap:      0.0 total,      0.0 free,      0.0 used. {:>8.1} avail Mem\n\n",
            since_start(process), rows.len(), rows.len().saturating_sub(1), total - free - cached, field("MemAvailable")
        ));
        process.stdout.put("    PID USER      PR  NI    VIRT    RES    SHR S  %CPU  %MEM     TIME+ COMMAND\n");
        for row in rows {
            let [pid, user, program, ..] = row[..] else { continue };
            let program = shell::path::file_name(program);
            process
                .stdout
                .put(format!("{pid:>7} {user:<8}  20   0       0      0      0 S   0.0   0.0   0:00.00 {program}\n"));
        }
        process.stdout.flush().await;
    }
    0
}
