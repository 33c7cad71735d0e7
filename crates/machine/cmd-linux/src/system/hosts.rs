//! `hostnamectl`, and the resolution of host names.

use std::net::IpAddr;

use shell::Process;

use super::{hostname, text, write};
use shell::options::Spec;
use shell::read_options;

const HOSTNAMECTL: Spec = Spec::new("")
    .inert("--static, --no-ask-password")
    .unsupported("-H --host HOST, --transient, --pretty, --json MODE");
const LSB_RELEASE: Spec =
    Spec::new("-s --short, -i --id, -d --description, -r --release, -c --codename, -a --all, -v --version");

/// `hostnamectl`
pub fn hostnamectl(process: &Process) -> i32 {
    let options = read_options!(process, HOSTNAMECTL, 1);
    let words: Vec<&str> = options.operands.iter().map(String::as_str).collect();
    match words[..] {
        ["set-hostname" | "hostname", name] => i32::from(!write(process, "/etc/hostname", &format!("{name}\n"))),
        ["hostname"] => {
            process.stdout.put(format!("{}\n", hostname(process)));
            0
        }
        [] | ["status"] => {
            let release = text(process, "/etc/os-release");
            let system = release.lines().find_map(|line| line.strip_prefix("PRETTY_NAME=")).unwrap_or("Linux");
            let rows = [
                ("Static hostname", hostname(process)),
                ("Icon name", "computer-vm".into()),
                ("Chassis", "vm".into()),
                ("Machine ID", text(process, "/etc/machine-id").trim().to_owned()),
                ("Virtualization", "kvm".into()),
                ("Operating System", system.trim_matches('"').to_owned()),
                ("Kernel", format!("Linux {}", text(process, "/proc/sys/kernel/osrelease").trim())),
                ("Architecture", "x86-64".into()),
            ];
            rows.iter().for_each(|(name, value)| process.stdout.put(format!("{name:>16}: {value}\n")));
            0
        }
        [word, ..] if crate::lacking::refuse(process, "hostnamectl", word) => 1,
        _ => {
            process.eprint(format!("Unknown command verb '{}'.\n", words[0]));
            1
        }
    }
}

/// `lsb_release`: prints the contents of `/etc/os-release`.
pub fn lsb_release(process: &Process) -> i32 {
    let options = read_options!(process, LSB_RELEASE, 1);
    let release = text(process, "/etc/os-release");
    let field = |name: &str| {
        let value = release.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix('='));
        value.unwrap_or("n/a").trim_matches('"').to_owned()
    };
    let is_short = options.has("-s --short");
    let name = field("NAME");
    let rows = [
        ("-i --id", "Distributor ID", name.split(' ').next().unwrap_or_default().to_owned()),
        ("-d --description", "Description", field("PRETTY_NAME")),
        ("-r --release", "Release", field("VERSION_ID")),
        ("-c --codename", "Codename", field("VERSION_CODENAME")),
    ];
    if process.args.len() < 2 || options.has("-a --all -v --version") {
        process.eprint("No LSB modules are available.\n");
    }
    for (_, title, value) in rows.into_iter().filter(|(names, ..)| options.has("-a --all") || options.has(names)) {
        process.stdout.put(if is_short { format!("{value}\n") } else { format!("{title}:\t{value}\n") });
    }
    0
}

/// The names and addresses in `/etc/hosts`, in order.
pub fn listed(process: &Process) -> Vec<(IpAddr, String)> {
    let content = text(process, "/etc/hosts");
    let lines = content.lines().map(|line| line.split('#').next().unwrap_or_default());
    let names = lines.flat_map(|line| {
        let mut words = line.split_whitespace();
        let address = words.next().and_then(|word| word.parse().ok());
        address.into_iter().flat_map(move |address| words.clone().map(move |name| (address, name.to_owned())))
    });
    names.collect()
}

/// The address of a host: the given address, or that from the machine's files.
pub fn address_of(process: &Process, host: &str) -> Option<IpAddr> {
    if let Ok(address) = host.parse() {
        return Some(address);
    }
    let all = listed(process);
    let found = all.iter().find(|(address, name)| name == host && address.is_ipv4()).map(|(address, _)| *address);
    found.or_else(|| (host == "localhost" || host == hostname(process)).then(|| IpAddr::from([127, 0, 0, 1])))
}
