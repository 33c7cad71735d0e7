//! What nginx does before it serves: it reads its configuration, resolves names, creates files and opens ports
//! (`src/core/ngx_cycle.c`). Each step returns nginx's message if it fails.

use super::{TEMPORARY, WORKER};
use crate::behaviour::{errno, read_text};
use crate::net::PodNet;
use container_api::nginx::{Directive, parse, servers, sockets};
use program::resolver::{Found, resolve};
use shell::{Files, FsError, Kind, Process, path};
use sorted::SortedMap;
use std::cell::Cell;
use std::net::Ipv4Addr;

/// The folder for relative paths.
pub(super) const PREFIX: &str = "/etc/nginx";
/// The attempts to open a port, and the pause after each in microseconds.
const ATTEMPTS: usize = 5;
const PAUSE: u64 = 500_000;

/// A running nginx.
#[derive(Clone, Default)]
pub(super) struct Loaded {
    pub(super) config: Directive,
    pub(super) path: String,
    /// The addresses of upstream servers at the time when it read the configuration.
    pub(super) addresses: SortedMap<String, Vec<String>>,
    /// Its master process; `None` for a daemon.
    pub(super) pid: Option<u32>,
    /// The user and the groups with which it reads pages.
    pub(super) worker: (u32, Vec<u32>),
    /// The ports that the node has opened for it, because it has no process.
    pub(super) resting: Vec<u16>,
    /// The number of requests that it has passed on.
    pub(super) turn: Cell<usize>,
}

pub(super) fn read(files: &Files, file: &str) -> Result<Directive, String> {
    let read = |name: &str| read_text(files, name);
    let list = |pattern: &str| {
        let (folder, name) = pattern.rsplit_once('/').unwrap_or(("", pattern));
        let (start, end) = name.split_once('*').unwrap_or((name, ""));
        let all = files.list(folder).unwrap_or_default().into_iter().map(|(name, _)| name);
        all.filter(|name| name.starts_with(start) && name.ends_with(end) && !name.starts_with('.'))
            .map(|name| format!("{folder}/{name}"))
            .collect()
    };
    parse(&container_api::nginx::Files { read: &read, list: &list }, file)
}

/// The host and the port of `host[:port]`.
pub(super) fn split(authority: &str, usual: u16) -> (&str, u16) {
    authority.rsplit_once(':').map_or((authority, usual), |(host, port)| (host, port.parse().unwrap_or(usual)))
}

/// Reads the configuration with everything that it names.
pub(super) async fn load(process: &Process, net: &PodNet, file: &str) -> Result<Loaded, String> {
    let config = read(&process.fs(), file)?;
    let all = config.descendants();
    let groups: Vec<&Directive> = all.iter().copied().filter(|one| one.name == "upstream").collect();
    let members = groups.iter().flat_map(|group| group.all("server"));
    let passes = all.iter().copied().filter(|one| one.name == "proxy_pass" || one.name == "fastcgi_pass");
    let mut addresses = SortedMap::new();
    for one in members.chain(passes) {
        let to = one.args.first().map_or("", String::as_str);
        let authority = to.split_once("://").map_or(to, |(_, rest)| rest.split('/').next().unwrap_or(rest));
        let (host, _) = split(authority, 0);
        let is_group = one.name != "server" && groups.iter().any(|group| group.has(host));
        if is_group || to.contains('$') || host.starts_with('[') || authority.starts_with("unix:") || one.has("resolve")
        {
            continue;
        }
        let found = match host {
            "localhost" => vec!["127.0.0.1".to_owned()],
            _ if host.parse::<Ipv4Addr>().is_ok() => vec![host.to_owned()],
            _ => match resolve(&process.fs(), net, host).await {
                Found::Addresses(_, found) if !found.is_empty() => found,
                _ => {
                    let name = if one.name == "server" { authority } else { host };
                    return Err(format!("host not found in upstream \"{name}\" in {}", one.place));
                }
            },
        };
        addresses.insert(host.to_owned(), found);
    }
    check_formats(&all)?;
    check_certificates(&process.fs(), &config)?;
    let user = process.user();
    let worker = match config.value("user") {
        _ if user.uid != 0 => (user.uid, [&user.groups[..], &[user.gid]].concat()),
        Some("root") => (0, vec![0]),
        _ => (WORKER, vec![WORKER]),
    };
    Ok(Loaded { config, path: file.to_owned(), addresses, worker, ..Loaded::default() })
}

fn check_formats(all: &[&Directive]) -> Result<(), String> {
    let is_known = |name: &String| {
        name == "combined" || all.iter().any(|one| one.name == "log_format" && one.args.first() == Some(name))
    };
    for log in all.iter().filter(|one| one.name == "access_log" && !one.has("off")) {
        if let Some(name) = log.args.get(1).filter(|name| !is_known(name)) {
            return Err(format!("unknown log format \"{name}\" in {}", log.place));
        }
    }
    Ok(())
}

fn check_certificates(files: &Files, config: &Directive) -> Result<(), String> {
    for one in config.descendants() {
        let (what, label) = match one.name.as_str() {
            "ssl_certificate" => ("certificate", "CERTIFICATE-----"),
            "ssl_certificate_key" => ("certificate key", "PRIVATE KEY-----"),
            _ => continue,
        };
        let file = path::resolve(PREFIX, one.args.first().map_or("", String::as_str));
        let why = match files.read(&file) {
            _ if file.contains('$') => continue,
            Ok(text) if String::from_utf8_lossy(&text).contains(label) => continue,
            Ok(_) => "PEM_read_bio() failed (SSL: error:0480006C:PEM routines::no start line)".to_owned(),
            Err(why) => format!("BIO_new_file() failed (SSL: system library::{why}:calling fopen({file}, r))"),
        };
        return Err(format!("cannot load {what} \"{file}\": {why}"));
    }
    let is_secure = |server: &&Directive| server.all("listen").any(|one| one.has("ssl"));
    let has_certificate = config.descendants().iter().any(|one| one.name.starts_with("ssl_"));
    match servers(config).find(is_secure).filter(|_| !has_certificate) {
        Some(server) => {
            Err(format!("no \"ssl_certificate\" is defined for the \"listen ... ssl\" directive in {}", server.place))
        }
        None => Ok(()),
    }
}

/// The file of a log; `None` if it is the container's output. The image links its log files to that.
pub(super) fn log_file(files: &Files, name: &str) -> Option<String> {
    let file = path::resolve(PREFIX, name);
    let is_link = files.with(|vfs| vfs.link_metadata(&file)).is_ok_and(|about| about.kind == Kind::Link);
    let is_output = name == "stderr" || ["/dev/std", "/dev/fd/", "/proc/"].iter().any(|it| name.starts_with(it));
    (!is_link && !is_output).then_some(file)
}

/// Creates the folders for temporary files, and the log files.
pub(super) fn create_files(process: &Process, loaded: &Loaded) -> Result<(), String> {
    let (files, config) = (process.fs(), &loaded.config);
    let failed = |call: String, why: FsError| format!("{call} failed ({})", errno(why));
    for (http, (name, folder)) in config.all("http").flat_map(|http| TEMPORARY.map(|kind| (http, kind))) {
        let (directive, usual) = (format!("{name}_temp_path"), format!("/var/cache/nginx/{folder}_temp"));
        let path = path::resolve(PREFIX, http.value(&directive).unwrap_or(&usual));
        if !files.exists(&path) {
            files.with(|vfs| vfs.mkdir(&path)).map_err(|why| failed(format!("mkdir() \"{path}\""), why))?;
        }
        let owner = loaded.worker.0;
        if process.user().uid == 0 && files.metadata(&path).is_ok_and(|about| about.owner.0 != owner) {
            let changed = files.with(|vfs| vfs.chown(&path, Some(owner), None));
            changed.map_err(|why| failed(format!("chown(\"{path}\", {owner})"), why))?;
        }
    }
    let all = config.descendants();
    let logs = all.iter().filter(|one| matches!(one.name.as_str(), "access_log" | "error_log"));
    let names = logs.filter_map(|one| one.args.first()).filter(|name| *name != "off" && !name.contains([':', '$']));
    for file in names.filter_map(|name| log_file(&files, name)) {
        files.append(&file, b"").map_err(|why| failed(format!("open() \"{file}\""), why))?;
    }
    Ok(())
}

/// Writes the id of the master process.
pub(super) fn write_pid(process: &Process, file: &str) -> Result<(), String> {
    let written = process.fs().write(file, format!("{}\n", process.pid()));
    written.map_err(|why| format!("open() \"{file}\" failed ({})", errno(why)))
}

/// Opens the ports that a running nginx does not have yet. Each failed attempt is reported.
pub(super) async fn open_ports(
    process: &Process,
    net: &PodNet,
    (new, old): (&Loaded, Option<&Loaded>),
    report: &dyn Fn(&str),
) -> Result<(), String> {
    let is_open = |port: u16| old.is_some_and(|old| old.resting.contains(&port) || net.is_bound(port));
    let mut opened = Vec::new();
    'ports: for (port, is_local) in sockets(&new.config).into_iter().filter(|(port, _)| !is_open(*port)) {
        for _ in 0..ATTEMPTS {
            if net.bind(port, is_local).await {
                opened.push(port);
                continue 'ports;
            }
            let address = if is_local { "127.0.0.1" } else { "0.0.0.0" };
            report(&format!("bind() to {address}:{port} failed (98: Address already in use)"));
            process.sleep(PAUSE).await;
        }
        net.unbind(|port| opened.contains(&port));
        return Err("still could not bind()".to_owned());
    }
    Ok(())
}
