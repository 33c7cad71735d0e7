//! `apt-get`, `apt`, `apt-cache`, `apt-mark`, `dpkg`: the packages of a machine. Kubernetes packages come from a
//! repository for each minor release (`pkgs.k8s.io`). Other packages are preinstalled on the learner's machine, but not
//! in containers. Containers based on Alpine have `apk`.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use shell::{Os, Process};

use super::{catalog, text, write};
use program::installed;
use protocol::release::KubernetesRelease;
use shell::options::{self, Options, Spec};
use shell::read_options;

const APT: Spec = Spec::new("--allow-change-held-packages, --installed, -a --all-versions")
    .inert(
        "-y --yes --assume-yes, -q --quiet, --no-install-recommends, --no-install-suggests, \
         --allow-downgrades, --allow-unauthenticated, -f --fix-broken, -m --fix-missing, --reinstall, \
         --purge, --auto-remove --autoremove, --only-upgrade, -u --show-upgraded, --force-yes, \
         -o --option SETTING, -h --help, -v --version",
    )
    .unsupported(
        "-t --target-release NAME, -c --config-file FILE, -s --simulate --dry-run, -d --download-only, \
         --upgradable --upgradeable",
    );
const DPKG: Spec = Spec::new(
    "-i --install, -r --remove, -P --purge, --print-architecture, -l --list, -s --status, \
     --get-selections, -L --listfiles",
)
.inert("--force-all, --force-confold, --force-confdef, --no-pager")
.unsupported("-S --search, --configure, -a --pending, -c --contents, -I --info");
const APK: Spec = Spec::new("--no-cache, -U --update-cache --update")
    .inert("-q --quiet, --no-progress, -u --upgrade, -f --force, --allow-untrusted, --purge")
    .unsupported("-t --virtual NAME, -X --repository URL, -v --verbose, -s --simulate");
const GPG: Spec = Spec::new("--dearmor, -o --output FILE").inert("--yes, --batch, --no-tty, -q --quiet");

const STATUS: &str = "/var/lib/dpkg/status";
/// The minor releases whose package lists were fetched last.
const LISTS: &str = "/var/lib/apt/lists/pkgs.k8s.io";
const SOURCES: &str = "/etc/apt/sources.list.d";
const REPOSITORY: &str = "pkgs.k8s.io/core:/stable:/v1.";
/// The packages in the repository that are versioned like Kubernetes.
const KUBERNETES: [(&str, &str); 3] = [
    ("kubeadm", "Command-line utility for administering a Kubernetes cluster"),
    ("kubectl", "Command-line utility for interacting with a Kubernetes cluster"),
    ("kubelet", "Node agent for Kubernetes clusters"),
];
/// The other packages that a plain machine does not have.
const OF_NODES: [&str; 5] = ["containerd", "containerd.io", "cri-tools", "kubernetes-cni", "podman"];
/// Packages whose programs have other names, on Debian and Alpine.
const PROGRAMS: &[(&str, &str)] = &[
    ("bind-tools", "dig host nslookup"),
    ("bind9-dnsutils", "dig host nslookup"),
    ("binutils", "strings"),
    ("containerd", "containerd containerd-shim-runc-v2 ctr runc"),
    ("containerd.io", "containerd containerd-shim-runc-v2 ctr runc"),
    ("cri-tools", "crictl"),
    ("dnsutils", "dig host nslookup"),
    ("gettext", "envsubst"),
    ("gettext-base", "envsubst"),
    ("iproute2", "ip ss"),
    ("iputils", "ping"),
    ("iputils-ping", "ping"),
    ("net-tools", "netstat"),
    ("netcat-openbsd", "nc"),
    ("procps", "free kill pgrep pkill ps top uptime w watch"),
    ("vim", "vi vim"),
];
/// The package with `etcdctl` and `etcdutl`, which no machine has at first: its name, its release and its revision.
const ETCD_CLIENT: (&str, &str, &str) = ("etcd-client", "3.5.16", "-4");
/// The state of a container's package lists before the first update.
const NO_LISTS: &str = "never";
/// The exit code of `apt` after an error.
pub const FAILED: i32 = 100;

/// A package on this machine.
#[derive(Clone)]
pub struct Package {
    pub name: String,
    pub version: String,
    pub held: bool,
}

/// All versions of a minor release, newest first.
fn releases(minor: u32) -> Vec<String> {
    let patches = installed::newest(minor).into_iter().flat_map(|newest| (0..=newest).rev());
    patches.map(|patch| format!("1.{minor}.{patch}-1.1")).collect()
}

/// Whether this is a plain machine: only nodes have `ssh`, and all other nodes can run kubeadm.
fn is_plain(process: &Process) -> bool {
    process.knows("ssh") && !process.knows("kubeadm")
}

pub fn packages(process: &Process) -> Vec<Package> {
    let content = text(process, STATUS);
    if content.is_empty() {
        let installed = format!("{}-1.1", kube_api::RELEASE.trim_start_matches('v'));
        let others: Vec<_> = catalog::all().collect();
        let of_kubernetes = KUBERNETES.iter().map(|(name, _)| (*name, installed.as_str()));
        let all = of_kubernetes.chain(others.iter().map(|(name, version)| (*name, version.as_str())));
        let package = |(name, version): (&str, &str)| Package {
            name: name.into(),
            version: version.into(),
            held: KUBERNETES.iter().any(|(one, _)| *one == name),
        };
        let is_plain = is_plain(process);
        let is_installed =
            |package: &Package| !(is_plain && (package.held || OF_NODES.contains(&package.name.as_str())));
        return all.map(package).filter(is_installed).collect();
    }
    let stanza = |stanza: &str| {
        let field =
            |name: &str| stanza.lines().find_map(|line| line.strip_prefix(name)).map(|value| value.trim().to_owned());
        Some(Package {
            name: field("Package:")?,
            version: field("Version:")?,
            held: field("Status:")?.starts_with("hold"),
        })
    };
    content.split("\n\n").filter_map(stanza).collect()
}

pub fn save(process: &Process, packages: &[Package]) -> bool {
    let stanza = |Package { name, version, held }: &Package| {
        let wanted = if *held { "hold" } else { "install" };
        format!("Package: {name}\nStatus: {wanted} ok installed\nArchitecture: amd64\nVersion: {version}\n\n")
    };
    write(process, STATUS, &packages.iter().map(stanza).collect::<String>())
}

/// The minor releases in the machine's sources.
fn sources(process: &Process) -> Vec<u32> {
    let files = process.fs().list(SOURCES).unwrap_or_default();
    let content: Vec<String> = files.iter().map(|(name, _)| text(process, &format!("{SOURCES}/{name}"))).collect();
    let lines = content.iter().flat_map(|text| text.lines()).filter(|line| !line.trim_start().starts_with('#'));
    let minor = |line: &str| line.split_once(REPOSITORY)?.1.split('/').next()?.parse().ok();
    lines.filter_map(minor).collect()
}

/// Installs the programs of a package if they are missing.
fn deliver(process: &Process, package: &str) {
    let names = PROGRAMS.iter().find(|(known, _)| *known == package).map_or(package, |(_, names)| names);
    for name in names.split_ascii_whitespace().filter(|name| process.knows(name)) {
        let path = format!("/usr/bin/{name}");
        if !process.fs().exists(&path) {
            let _ = process.fs().write_executable(&path, &Os::executable_image(name));
        }
    }
}

/// Installs the distribution's etcdctl and etcdutl, unless the machine came with its own in the same place.
fn deliver_etcd_client(process: &Process) {
    for name in ["etcdctl", "etcdutl"] {
        let path = format!("/usr/bin/{name}");
        if !process.fs().exists(&path) {
            let _ = process.fs().write_executable(&path, &installed::program(name, ETCD_CLIENT.1));
        } else if name == "etcdctl" {
            process.notice("Kubarium keeps the etcdctl that this machine already has, while the real package would bring an older one.");
        }
    }
}

/// The available versions of a package, newest first.
fn available(process: &Process, name: &str) -> Vec<String> {
    if text(process, LISTS).trim() == NO_LISTS {
        return Vec::new();
    }
    if let Some((_, version)) = catalog::all().find(|(known, _)| *known == name) {
        return vec![version];
    }
    if name == ETCD_CLIENT.0 && process.knows("etcdctl") {
        return vec![[ETCD_CLIENT.1, ETCD_CLIENT.2].concat()];
    }
    if !KUBERNETES.iter().any(|(known, _)| *known == name) {
        return Vec::new();
    }
    let lists = text(process, LISTS);
    // Initially, a machine has the lists of the sources from which it was installed.
    let mut minors: Vec<u32> = if lists.is_empty() && !is_plain(process) {
        vec![protocol::release::SIMULATED.minor]
    } else {
        lists.split_whitespace().filter_map(|minor| minor.parse().ok()).collect()
    };
    minors.sort_unstable_by(|one, other| other.cmp(one));
    minors.into_iter().flat_map(releases).collect()
}

/// Whether a version matches a pattern such as `1.36.3-*`.
fn fits(version: &str, pattern: &str) -> bool {
    match pattern.strip_suffix('*') {
        Some(begin) => version.starts_with(begin),
        None => version == pattern,
    }
}

/// Runs `apt` and similar programs.
pub fn run(process: &Process) -> i32 {
    let tool = shell::path::file_name(&process.args[0]).to_owned();
    let options = match options::parse(process, if tool == "dpkg" { &DPKG } else { &APT }, &process.args[1..]) {
        Ok(options) => options,
        Err(why) if tool == "dpkg" => {
            process.eprint(format!("dpkg: error: unknown option {}\n", why.option));
            return 2;
        }
        Err(why) => {
            process.eprint(format!(
                "E: Command line option {} is not understood in combination with the other options\n",
                why.option
            ));
            return FAILED;
        }
    };
    let words: Vec<&str> = options.operands.iter().map(String::as_str).collect();
    let (command, rest) = words.split_first().map_or(("", &[][..]), |(command, rest)| (*command, rest));
    if let Some(code) = crate::privileges::apt(process, command) {
        return code;
    }
    match (tool.as_str(), command) {
        ("dpkg", _) => dpkg(process, &options, &words),
        ("apt-mark", "hold" | "unhold") => mark(process, command, rest),
        ("apt-mark", "showhold") => {
            let held = packages(process).into_iter().filter(|package| package.held);
            held.for_each(|package| process.stdout.put(format!("{}\n", package.name)));
            0
        }
        ("apt-cache" | "apt", "madison" | "policy" | "show" | "search" | "list") => {
            look(process, command, rest, &options)
        }
        ("apt" | "apt-get", "update") => update(process),
        ("apt" | "apt-get", "install" | "reinstall") => install(process, rest, &options),
        ("apt" | "apt-get", "upgrade" | "full-upgrade" | "dist-upgrade") => {
            let open = packages(process).into_iter().filter(|package| !package.held).map(|package| package.name);
            let open: Vec<String> = open.collect();
            install(process, &open.iter().map(String::as_str).collect::<Vec<_>>(), &options)
        }
        ("apt" | "apt-get", "remove" | "purge" | "autoremove") => remove(process, rest, &options),
        ("apt" | "apt-get", "clean" | "autoclean") => 0,
        (_, "") => {
            process.stdout.put(format!("{tool} {} (amd64)\nUsage: {tool} [options] command\n", program::versions::APT));
            0
        }
        _ if crate::lacking::refuse(process, &tool, command) => FAILED,
        _ => {
            process.eprint(format!("E: Invalid operation {command}\n"));
            FAILED
        }
    }
}

fn update(process: &Process) -> i32 {
    let minors = sources(process);
    process.stdout.put("Hit:1 http://deb.debian.org/debian trixie InRelease\n");
    let mut code = 0;
    for (number, minor) in minors.iter().enumerate() {
        let repository =
            format!("https://prod-cdn.packages.k8s.io/repositories/isv:/kubernetes:/core:/stable:/v1.{minor}/deb");
        let number = number + 2;
        if releases(*minor).is_empty() {
            let (oldest, newest) = (KubernetesRelease::OLDEST, KubernetesRelease::NEWEST);
            let age = if *minor > newest.minor { "newer" } else { "older" };
            process.notice(format!(
                "Kubernetes 1.{minor} is {age} than Kubarium's packages, so its repository fails here even if the real \
                 one exists; choose a release from {} to {}.",
                oldest.name, newest.name
            ));
            process.stdout.put(format!("Err:{number} {repository}  InRelease\n  403  Forbidden\n"));
            process.eprint(format!("E: The repository '{repository}  InRelease' is not signed.\n"));
            code = FAILED;
        } else {
            process.stdout.put(format!("Hit:{number} {repository}  InRelease\n"));
        }
    }
    let known: String =
        minors.iter().filter(|minor| !releases(**minor).is_empty()).map(|minor| format!("{minor}\n")).collect();
    // An empty file would mean that no lists were ever fetched.
    write(process, LISTS, if known.is_empty() { "none\n" } else { &known });
    process.stdout.put("Reading package lists... Done\n");
    code
}

fn mark(process: &Process, command: &str, names: &[&str]) -> i32 {
    let mut all = packages(process);
    for name in names {
        let Some(package) = all.iter_mut().find(|package| package.name == *name) else {
            process.eprint(format!(
                "E: Can't select installed nor candidate version from package '{name}' as it has neither of them\n"
            ));
            return FAILED;
        };
        let holds = command == "hold";
        let words = match (holds, package.held) {
            (true, true) => "was already set on hold.",
            (true, false) => "set on hold.",
            (false, true) => "Canceled hold on",
            (false, false) => "was already not on hold.",
        };
        package.held = holds;
        process.stdout.put(if words.starts_with('C') {
            format!("{words} {name}.\n")
        } else {
            format!("{name} {words}\n")
        });
    }
    i32::from(!save(process, &all))
}

fn install(process: &Process, wanted: &[&str], options: &Options) -> i32 {
    process
        .stdout
        .put("Reading package lists... Done\nBuilding dependency tree... Done\nReading state information... Done\n");
    let mut all = packages(process);
    let (mut changes, mut is_held) = (Vec::new(), false);
    for word in wanted {
        let (name, pattern) = word.split_once('=').map_or((*word, None), |(name, pattern)| (name, Some(pattern)));
        let offered = available(process, name);
        let chosen = match pattern {
            Some(pattern) => offered.iter().find(|version| fits(version, pattern)),
            None => offered.first(),
        };
        let Some(version) = chosen else {
            if offered.is_empty() && describe(name).is_empty() {
                super::missing_package(process, name);
            }
            if let Some(pattern) = pattern {
                options::record_unknown(process, "version", pattern, &mut offered.iter().map(String::as_str));
            }
            process.eprint(match pattern {
                Some(pattern) if !offered.is_empty() => format!("E: Version '{pattern}' for '{name}' was not found\n"),
                _ => format!("E: Unable to locate package {name}\n"),
            });
            return FAILED;
        };
        match all.iter().find(|package| package.name == name) {
            Some(known) if known.version == *version => {
                process.stdout.put(format!("{name} is already the newest version ({version}).\n"));
            }
            known => {
                is_held |= known.is_some_and(|known| known.held);
                changes.push((name.to_owned(), version.clone(), known.map(|known| known.version.clone())));
            }
        }
    }
    let new: Vec<&str> = changes.iter().filter(|(_, _, old)| old.is_none()).map(|(name, ..)| name.as_str()).collect();
    let newer: Vec<&str> = changes.iter().filter(|(_, _, old)| old.is_some()).map(|(name, ..)| name.as_str()).collect();
    for (what, names) in [("NEW packages will be installed", &new), ("packages will be upgraded", &newer)] {
        if !names.is_empty() {
            process.stdout.put(format!("The following {what}:\n  {}\n", names.join(" ")));
        }
    }
    if is_held && !options.has("--allow-change-held-packages") {
        process.eprint("E: Held packages were changed and -y was used without --allow-change-held-packages.\n");
        return FAILED;
    }
    process.stdout.put(format!(
        "{} upgraded, {} newly installed, 0 to remove and 0 not upgraded.\n",
        newer.len(),
        new.len()
    ));
    for (name, version, old) in &changes {
        let over = old.as_ref().map_or(String::new(), |old| format!(" over ({old})"));
        process.stdout.put(format!("Unpacking {name} ({version}){over} ...\nSetting up {name} ({version}) ...\n"));
        let held = all.iter().any(|package| package.name == *name && package.held);
        all.retain(|package| package.name != *name);
        all.push(Package { name: name.clone(), version: version.clone(), held });
        deliver(process, name);
        if name == ETCD_CLIENT.0 {
            deliver_etcd_client(process);
        }
        if is_plain(process) {
            super::node_packages::add_files(process, name);
        }
        if KUBERNETES.iter().any(|(known, _)| known == name) {
            let release = format!("v{}", version.split('-').next().unwrap_or(version));
            let written =
                process.fs().write_executable(&format!("/usr/bin/{name}"), &installed::program(name, &release));
            if let Err(why) = written {
                process.eprint(format!("dpkg: error processing package {name}: {why}\n"));
                return FAILED;
            }
        }
    }
    all.sort_by(|one, other| one.name.cmp(&other.name));
    if changes.is_empty() || save(process, &all) { 0 } else { FAILED }
}

fn remove(process: &Process, names: &[&str], options: &Options) -> i32 {
    let mut all = packages(process);
    let (gone, kept): (Vec<Package>, Vec<Package>) =
        all.drain(..).partition(|package| names.contains(&package.name.as_str()));
    if gone.iter().any(|package| package.held) && !options.has("--allow-change-held-packages") {
        process.eprint("E: Held packages were changed and -y was used without --allow-change-held-packages.\n");
        return FAILED;
    }
    process.stdout.put(format!("0 upgraded, 0 newly installed, {} to remove and 0 not upgraded.\n", gone.len()));
    for package in &gone {
        process.stdout.put(format!("Removing {} ({}) ...\n", package.name, package.version));
        let _ = process.fs().remove_file(&format!("/usr/bin/{}", package.name));
    }
    if save(process, &kept) { 0 } else { FAILED }
}

/// `apk add`, `apk update` and other subcommands, in images based on Alpine.
pub fn apk(process: &Process) -> i32 {
    let options = read_options!(process, APK, 1);
    let words: Vec<&str> = options.operands.iter().map(String::as_str).collect();
    let (command, names) = words.split_first().map_or(("", &[][..]), |(command, rest)| (*command, rest));
    let fetches = command == "update" || options.has("--no-cache -U --update-cache --update");
    if fetches {
        for part in ["main", "community"] {
            let place = format!("https://dl-cdn.alpinelinux.org/alpine/v3.22/{part}/x86_64/APKINDEX.tar.gz");
            process.stdout.put(format!("fetch {place}\n"));
        }
    }
    let known = |name: &str| {
        let name = name.split(['=', '<', '>', '~', '@']).next().unwrap_or(name);
        let is_one = PROGRAMS.iter().any(|(package, _)| *package == name) || process.knows(name);
        is_one.then(|| name.to_owned())
    };
    match command {
        "add" => {
            if let Some(missing) = names.iter().find(|name| known(name).is_none()) {
                super::missing_package(process, missing);
                let why = format!("{missing} (no such package):\n    required by: world[{missing}]\n");
                process.stdout.put(format!("ERROR: unable to select packages:\n  {why}"));
                return 1;
            }
            for (at, name) in names.iter().filter_map(|name| known(name)).enumerate() {
                process.stdout.put(format!("({}/{}) Installing {name}\n", at + 1, names.len()));
                deliver(process, &name);
            }
            process.stdout.put(format!("OK: 12 MiB in {} packages\n", 16 + names.len()));
            0
        }
        "del" => {
            for name in names {
                process.stdout.put(format!("Purging {name}\n"));
                let _ = process.fs().remove_file(&format!("/usr/bin/{name}"));
            }
            0
        }
        "update" | "upgrade" => {
            process.stdout.put("OK: 26397 distinct packages available\n");
            0
        }
        _ => {
            process
                .stdout
                .put("apk-tools 2.14.9, compiled for x86_64.\n\nusage: apk [<OPTIONS>...] COMMAND [<ARGUMENTS>...]\n");
            i32::from(!command.is_empty())
        }
    }
}

/// `apt-cache madison`, `policy`, `show`, `search`, and `apt list`.
fn look(process: &Process, command: &str, names: &[&str], options: &Options) -> i32 {
    let all = packages(process);
    let installed = |name: &str| all.iter().find(|package| package.name == name).map(|package| package.version.clone());
    if command == "list" || command == "search" {
        let known = KUBERNETES.iter().map(|(name, _)| *name).chain(catalog::all().map(|(name, _)| name));
        for name in known.filter(|name| names.is_empty() || names.iter().any(|wanted| name.contains(wanted))) {
            let here = installed(name);
            if here.is_none() && options.has("--installed") {
                continue;
            }
            let offered = available(process, name);
            let shown = if options.has("-a --all-versions") { &offered[..] } else { &offered[..offered.len().min(1)] };
            for version in shown {
                let mark = if here.as_ref() == Some(version) { " [installed]" } else { "" };
                process.stdout.put(format!("{name}/unknown {version} amd64{mark}\n"));
            }
        }
        return 0;
    }
    for name in names {
        let offered = available(process, name);
        if offered.is_empty() {
            process.eprint(format!("N: Unable to locate package {name}\n"));
            continue;
        }
        let repository = |version: &str| {
            let minor = version.split('.').nth(1).unwrap_or_default();
            match KUBERNETES.iter().any(|(known, _)| known == name) {
                true => format!("https://pkgs.k8s.io/core:/stable:/v1.{minor}/deb  Packages"),
                false => "http://deb.debian.org/debian trixie/main amd64 Packages".to_owned(),
            }
        };
        match command {
            "madison" => offered.iter().for_each(|version| {
                process.stdout.put(format!("{name:>10} | {version} | {}\n", repository(version)));
            }),
            "show" => process.stdout.put(format!("Package: {name}\nVersion: {}\nArchitecture: amd64\n\n", offered[0])),
            _ => {
                let here = installed(name);
                let own = here.as_deref().unwrap_or("(none)");
                process
                    .stdout
                    .put(format!("{name}:\n  Installed: {own}\n  Candidate: {}\n  Version table:\n", offered[0]));
                for version in &offered {
                    let mark = if here.as_ref() == Some(version) { "***" } else { "   " };
                    process.stdout.put(format!(" {mark} {version} 500\n        500 {}\n", repository(version)));
                }
            }
        }
    }
    0
}

fn dpkg(process: &Process, options: &Options, words: &[&str]) -> i32 {
    if let Some(code) = super::archive::change(process, options, words) {
        return code;
    }
    let all = packages(process);
    if options.has("--print-architecture") {
        process.stdout.put("amd64\n");
        return 0;
    }
    let is_wanted = |package: &&Package| {
        words.is_empty() || words.iter().any(|word| package.name.starts_with(word.trim_end_matches('*')))
    };
    let found: Vec<&Package> = all.iter().filter(is_wanted).collect();
    if found.is_empty() {
        process.eprint(format!("dpkg-query: no packages found matching {}\n", words.join(" ")));
        return 1;
    }
    if options.has("-l --list") {
        process.stdout.put("Desired=Unknown/Install/Remove/Purge/Hold\n| Status=Not/Inst/Conf-files/Unpacked/halF-conf/Half-inst/trig-aWait/Trig-pend\n|/ Err?=(none)/Reinst-required (Status,Err: uppercase=bad)\n||/ Name                 Version              Architecture Description\n+++-====================-====================-============-=================================\n");
    }
    for Package { name, version, held } in found {
        let (letter, word) = if *held { ('h', "hold") } else { ('i', "install") };
        process.stdout.put(match () {
            () if options.has("-s --status") => {
                format!("Package: {name}\nStatus: {word} ok installed\nArchitecture: amd64\nVersion: {version}\n")
            }
            () if options.has("--get-selections") => format!("{name:<40}{word}\n"),
            () if options.has("-L --listfiles") => format!("/.\n/usr\n/usr/bin\n/usr/bin/{name}\n"),
            () => format!("{letter}i  {name:<20} {version:<20} amd64        {}\n", describe(name)),
        });
    }
    0
}

fn describe(name: &str) -> &'static str {
    KUBERNETES.iter().find(|(known, _)| *known == name).map_or("", |(_, words)| words)
}

/// `gpg --dearmor`: converts the key of a repository to the format that `apt` reads.
pub async fn gpg(process: &Process) -> i32 {
    let options = read_options!(process, GPG, 2);
    if !options.has("--dearmor") {
        process.notice("Kubarium's gpg does not sign or encrypt: the command fails.");
        process.eprint("gpg: this machine's gpg only converts the keys of repositories: gpg --dearmor -o FILE\n");
        return 2;
    }
    let key = match options.operands.first() {
        Some(name) => process.fs().read(&process.path(name)).map(|key| key.to_vec()).unwrap_or_default(),
        None => process.stdin.read_to_end(1 << 20).await.unwrap_or_default(),
    };
    let key = String::from_utf8_lossy(&key).into_owned();
    if !key.contains("BEGIN PGP PUBLIC KEY BLOCK") {
        process.eprint("gpg: no valid OpenPGP data found.\n");
        return 2;
    }
    let body = key.lines().filter(|line| !line.starts_with(['-', '=']) && !line.contains(':'));
    let body = STANDARD.decode(body.collect::<String>()).unwrap_or_default();
    match options.value("-o --output") {
        Some(name) => match process.fs().write(&process.path(name), body) {
            Ok(()) => 0,
            Err(why) => {
                process.eprint(format!("gpg: can't create '{name}': {why}\n"));
                2
            }
        },
        None => {
            let _ = process.stdout.write_all(&body).await;
            0
        }
    }
}
