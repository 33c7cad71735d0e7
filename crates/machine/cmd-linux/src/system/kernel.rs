//! Kernel settings and modules, which are stored in `/proc/sys` and `/proc/modules`.

use shell::{Kind, Process};

use super::{text, write};
use shell::options::Spec;
use shell::read_options;

const SYSCTL: Spec = Spec::new("-q --quiet, --system, -p -f --load, -a -A --all, -n --values")
    .inert("-w --write")
    .unsupported("-e --ignore, -N --names, -r --pattern PATTERN, -b --binary");
const MODPROBE: Spec = Spec::new("-a --all, -r --remove, -b --use-blacklist, -v --verbose, -n --dry-run")
    .inert("-q --quiet, -f --force")
    .unsupported("--first-time");

const SETTINGS: &str = "/proc/sys";
const MEMORY: &str = "/proc/meminfo";
const MODULES: &str = "/proc/modules";
/// The available modules with their dependencies.
const KNOWN: &[(&str, &str)] = &[
    ("br_netfilter", "bridge"),
    ("bridge", ""),
    ("cramfs", ""),
    ("dccp", ""),
    ("dummy", ""),
    ("ip_tables", ""),
    ("ip_vs", "nf_conntrack"),
    ("ip_vs_rr", "ip_vs"),
    ("ip_vs_sh", "ip_vs"),
    ("ip_vs_wrr", "ip_vs"),
    ("nbd", ""),
    ("nf_conntrack", ""),
    ("nf_nat", "nf_conntrack"),
    ("overlay", ""),
    ("rbd", ""),
    ("sctp", ""),
    ("usb_storage", ""),
    ("vxlan", ""),
    ("wireguard", ""),
    ("xt_conntrack", "nf_conntrack"),
];
/// The settings that the module `br_netfilter` adds.
const OF_BRIDGE: [&str; 3] = ["bridge-nf-call-arptables", "bridge-nf-call-ip6tables", "bridge-nf-call-iptables"];

fn place(key: &str) -> String {
    // A key can also use slashes, because names of interfaces can contain dots.
    if key.contains('/') { format!("{SETTINGS}/{key}") } else { format!("{SETTINGS}/{}", key.replace('.', "/")) }
}

/// Reports a setting that does not exist. Those of bridges are also missing on a real node until their module is loaded.
fn missing(process: &Process, key: &str) {
    process.eprint(format!("sysctl: cannot stat {}: No such file or directory\n", place(key)));
    if !place(key).contains("/net/bridge/") {
        process.notice(format!(
            "Kubarium's kernel has no setting {key}, even if a real one has it; sysctl -a lists the settings."
        ));
    }
}

fn set(process: &Process, key: &str, value: &str, is_quiet: bool) -> bool {
    let (key, value) = (key.trim().trim_start_matches('-'), value.trim());
    if !process.fs().exists(&place(key)) {
        missing(process, key);
        return false;
    }
    if !is_quiet {
        process.stdout.put(format!("{key} = {value}\n"));
    }
    let is_written = write(process, &place(key), &format!("{value}\n"));
    if is_written && key.ends_with("nr_hugepages") {
        let line = |line: &str| match line.split_once(':') {
            Some((name @ ("HugePages_Total" | "HugePages_Free"), _)) => {
                format!("{:<16}{value:>8}\n", format!("{name}:"))
            }
            _ => format!("{line}\n"),
        };
        let memory = text(process, MEMORY).lines().map(line).collect();
        let _ = process.fs().with(|files| files.refresh(MEMORY, memory));
    }
    is_written
}

/// The lines of a file without its comments.
fn lines(process: &Process, path: &str) -> Vec<String> {
    let content = text(process, path);
    content
        .lines()
        .map(str::trim)
        .filter(|line| !line.is_empty() && !line.starts_with(['#', ';']))
        .map(str::to_owned)
        .collect()
}

fn load(process: &Process, path: &str, is_quiet: bool) -> bool {
    let lines = lines(process, path);
    let settings = lines.iter().filter_map(|line| line.split_once('='));
    settings.fold(true, |is_good, (key, value)| set(process, key, value, is_quiet) && is_good)
}

/// The files in the directories with this name, sorted by their own names. One in `/etc` hides others with its name
/// (`sysctl.d(5)`).
fn files_in(process: &Process, directory: &str) -> Vec<String> {
    let mut found = sorted::SortedMap::new();
    for folder in ["/usr/lib", "/run", "/etc"].map(|parent| format!("{parent}/{directory}")) {
        for (name, _) in process.fs().list(&folder).unwrap_or_default() {
            found.insert(name.clone(), format!("{folder}/{name}"));
        }
    }
    found.values().filter(|path| path.ends_with(".conf")).cloned().collect()
}

/// Does the work of one of Debian's own units, which have no file here; `None` for other units.
pub(crate) fn run_unit(process: &Process, name: &str) -> Option<i32> {
    match name {
        "systemd-sysctl.service" => {
            files_in(process, "sysctl.d").iter().for_each(|path| _ = load(process, path, true));
            Some(0)
        }
        "systemd-modules-load.service" => {
            let names = files_in(process, "modules-load.d").into_iter().flat_map(|path| lines(process, &path));
            let mut modprobe = process.clone();
            modprobe.args = ["modprobe", "-a", "-b"].map(str::to_owned).into_iter().chain(names).collect();
            Some(modules(&modprobe))
        }
        // It reads /etc/hostname for each request.
        "systemd-hostnamed.service" => Some(0),
        "ssh.service" | "sshd.service" => {
            process.notice("Kubarium's SSH server does not read sshd_config: every machine accepts root without a key or a password.");
            Some(0)
        }
        _ => None,
    }
}

/// `sysctl`
pub fn sysctl(process: &Process) -> i32 {
    let options = read_options!(process, SYSCTL, 1);
    let (mut code, is_quiet) = (0, options.has("-q --quiet"));
    if options.has("--system") {
        let files = files_in(process, "sysctl.d").into_iter().chain(["/etc/sysctl.conf".to_owned()]);
        for path in files.filter(|path| process.fs().exists(path)) {
            process.stdout.put(format!("* Applying {path} ...\n"));
            load(process, &path, is_quiet);
        }
        return 0;
    }
    if options.has("-p --load") {
        let named = options.operands.first().map_or("/etc/sysctl.conf", String::as_str);
        if !options.operands.is_empty() && !process.fs().exists(&process.path(named)) {
            process.eprint(format!("sysctl: cannot open \"{named}\": No such file or directory\n"));
            return 1;
        }
        return i32::from(!load(process, &process.path(named), is_quiet)) * 255;
    }
    if options.has("-a --all") {
        show_all(process, SETTINGS);
        return 0;
    }
    for operand in &options.operands {
        if let Some((key, value)) = operand.split_once('=') {
            code = if set(process, key, value, is_quiet) { code } else { 255 };
            continue;
        }
        let path = place(operand);
        match process.fs().read(&path) {
            Ok(value) => {
                let value = String::from_utf8_lossy(&value).trim().to_owned();
                let key = if options.has("-n --values") { String::new() } else { format!("{operand} = ") };
                process.stdout.put(format!("{key}{value}\n"));
            }
            Err(shell::FsError::NotFound) => {
                missing(process, operand);
                code = 255;
            }
            Err(why) => {
                process.eprint(format!("sysctl: cannot stat {path}: {why}\n"));
                code = 255;
            }
        }
    }
    code
}

fn show_all(process: &Process, folder: &str) {
    for (name, about) in process.fs().list(folder).unwrap_or_default() {
        let path = format!("{folder}/{name}");
        if about.kind == Kind::Dir {
            show_all(process, &path);
        } else {
            let key = path.trim_start_matches(SETTINGS).trim_start_matches('/').replace('/', ".");
            process.stdout.put(format!("{key} = {}\n", text(process, &path).trim()));
        }
    }
}

/// The rest of a line in `/etc/modprobe.d` that begins with a command and the name of a module (`modprobe.d(5)`).
fn configured(process: &Process, command: &str, module: &str) -> Option<String> {
    let files = process.fs().list("/etc/modprobe.d").unwrap_or_default();
    files.iter().filter(|(name, _)| name.ends_with(".conf")).find_map(|(name, _)| {
        text(process, &format!("/etc/modprobe.d/{name}")).lines().find_map(|line| {
            let mut words = line.split_whitespace();
            let is_it = words.next()? == command && words.next()?.replace('-', "_") == module;
            is_it.then(|| words.collect::<Vec<_>>().join(" "))
        })
    })
}

/// `modprobe`, `rmmod` and `lsmod`
pub fn modules(process: &Process) -> i32 {
    let loaded = text(process, MODULES);
    if process.args[0].ends_with("lsmod") {
        shell::options::lenient(process, &Spec::new(""));
        process.stdout.put(format!("{:<20} {:>7}  Used by\n", "Module", "Size"));
        for line in loaded.lines() {
            let words: Vec<&str> = line.split(' ').collect();
            if let [name, size, count, users, ..] = words[..] {
                let users = users.trim_matches(['-', ',']);
                process.stdout.put(format!("{name:<20} {size:>7}  {count} {users}\n"));
            }
        }
        return 0;
    }
    let options = read_options!(process, MODPROBE, 1);
    // With `-a`, all words are modules. Otherwise those after the first are its parameters.
    let count = if options.has("-a --all") { usize::MAX } else { 1 };
    for name in options.operands.iter().take(count).map(|name| name.replace('-', "_")) {
        let Some((_, needs)) = KNOWN.iter().find(|(known, _)| *known == name) else {
            let release = text(process, "/proc/sys/kernel/osrelease");
            process.eprint(format!(
                "modprobe: FATAL: Module {name} not found in directory /lib/modules/{}\n",
                release.trim()
            ));
            return 1;
        };
        let removes = options.has("-r --remove") || process.args[0].ends_with("rmmod");
        // The blacklist only prevents automatic loading, while `install` replaces the module with a command.
        if !removes && options.has('b') && configured(process, "blacklist", &name).is_some() {
            continue;
        }
        let instead = configured(process, "install", &name).filter(|_| !removes);
        if options.has('v') {
            let release = text(process, "/proc/sys/kernel/osrelease");
            process.stdout.put(match &instead {
                Some(command) => format!("install {command} \n"),
                None if removes => format!("rmmod {name}\n"),
                None => format!("insmod /lib/modules/{}/kernel/{name}.ko.xz \n", release.trim()),
            });
        }
        if let Some(command) = instead.as_ref().filter(|command| command.ends_with("false") && !options.has('n')) {
            process.eprint(format!(
                "modprobe: ERROR: Error running install command '{command}' for module {name}: retcode 1\n\
                 modprobe: ERROR: could not insert '{name}': Invalid argument\n"
            ));
            return 1;
        }
        if instead.is_some() || options.has('n') {
            continue;
        }
        let mut lines: Vec<String> = text(process, MODULES).lines().map(str::to_owned).collect();
        let is_there = |lines: &[String], name: &str| lines.iter().any(|line| line.split(' ').next() == Some(name));
        if removes {
            lines.retain(|line| line.split(' ').next() != Some(name.as_str()));
        } else {
            for module in [needs, name.as_str()].into_iter().filter(|module| !module.is_empty()) {
                if !is_there(&lines, module) {
                    lines.insert(0, format!("{module} 36864 0 - Live 0x0000000000000000"));
                }
            }
        }
        if !write(process, MODULES, &lines.iter().map(|line| format!("{line}\n")).collect::<String>()) {
            return 1;
        }
        if name == "br_netfilter" {
            for setting in OF_BRIDGE {
                let path = format!("{SETTINGS}/net/bridge/{setting}");
                if removes {
                    let _ = process.fs().remove_file(&path);
                } else if !process.fs().exists(&path) {
                    write(process, &path, "1\n");
                }
            }
        }
    }
    0
}
