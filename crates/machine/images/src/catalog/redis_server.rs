//! The server of Redis: its settings, its password, its files, and its replication (`src/server.c`).

use super::redis::{PORT, Store, encode_reply, matches, ok, text};
use super::redis_cli::split;
use crate::behaviour::{Running, TERMINATION, errno, read_text};
use crate::net::PodNet;
use crate::server::{Context, Server};
use calendar::micros::SECOND;
use container_api::{PacketAnswer, PacketRequest, Reply, Spec, is_loopback};
use json::{Value, json};
use shell::{Files, Process, path, race};
use std::cell::RefCell;
use std::rc::Rc;

const DEFAULTS: [(&str, &str); 11] = [
    ("appendonly", "no"),
    ("bind", "* -::*"),
    ("dbfilename", "dump.rdb"),
    ("masterauth", ""),
    ("maxmemory", "0"),
    ("maxmemory-policy", "noeviction"),
    ("port", "6379"),
    ("replica-read-only", "yes"),
    ("replicaof", ""),
    ("requirepass", ""),
    ("save", "3600 1 300 100 60 10000"),
];
/// The settings that work, or that change nothing that you could see on a real server either.
const HONOURED: &str = "appendfsync appendonly bind daemonize dbfilename dir loglevel masterauth port protected-mode \
    replica-read-only replicaof requirepass save tcp-backlog tcp-keepalive";
const WRITES: &str =
    "DECR DECRBY DEL EXPIRE FLUSHALL FLUSHDB HDEL HSET INCR INCRBY LPOP LPUSH RPOP RPUSH SADD SET UNLINK";
const JOURNAL: &str = "appendonlydir/appendonly.aof.1.incr.aof";
/// How often a replica asks its primary for changes, in microseconds.
const PERIOD: u64 = SECOND;

/// A running server.
#[derive(Clone, Default)]
struct Instance {
    release: String,
    store: Store,
    settings: Vec<(String, String)>,
    started: u64,
    /// The number of writes.
    offset: u64,
    is_linked: bool,
    /// The addresses of its replicas, each with the time of its last request.
    replicas: Vec<(String, u64)>,
}

type Shared = RefCell<Instance>;

/// A command with the password of its connection. Each packet is a connection of its own, so it repeats the password
/// after an empty word.
pub fn signed(password: &str, words: Vec<String>) -> Vec<String> {
    [String::new(), password.to_owned()].into_iter().chain(words).collect()
}

fn encode(commands: &[(u64, Vec<String>)]) -> String {
    commands.iter().map(|(time, words)| format!("{}\n", json!([*time, words.clone()]))).collect()
}

fn decode(lines: &str) -> Store {
    let mut store = Store::default();
    for line in lines.lines().filter_map(|line| json::from_slice(line.as_bytes()).ok()) {
        let line: Value = line;
        let words: Vec<String> = line[1].texts().map(str::to_owned).collect();
        store.perform(&words, line[0].as_u64().unwrap_or_default());
    }
    store
}

fn release(image: &str) -> String {
    container_api::release(image, "7.4.2")
}

impl Instance {
    /// Reads the configuration file and the arguments, and then the data.
    fn start(files: &Files, directory: &str, arguments: &[String], now: u64, image: &str) -> Result<Self, String> {
        let mut lines: Vec<Vec<String>> = Vec::new();
        let mut arguments = arguments.iter().peekable();
        if let Some(file) = arguments.next_if(|word| !word.starts_with("--")) {
            let file = path::resolve(directory, file);
            let content =
                files.read(&file).map_err(|why| format!("Fatal error, can't open config file '{file}': {why}"))?;
            let content = String::from_utf8_lossy(&content);
            lines.extend(content.lines().filter(|line| !line.trim_start().starts_with('#')).map(split));
        }
        for word in arguments {
            match (word.strip_prefix("--"), lines.last_mut()) {
                (Some(setting), _) => lines.push(split(setting)),
                (None, Some(line)) => line.push(word.clone()),
                (None, None) => {}
            }
        }
        let mut own = Self { release: release(image), started: now, ..Self::default() };
        own.settings.extend(
            DEFAULTS.iter().chain(&[("dir", directory)]).map(|(name, value)| ((*name).to_owned(), (*value).to_owned())),
        );
        for (at, line) in lines.iter().enumerate() {
            let Some((name, values)) = line.split_first() else { continue };
            if let Err(why) = own.set(name, values) {
                let place = format!("Reading the configuration file, at line {}", at + 1);
                return Err(format!("\n*** FATAL CONFIG FILE ERROR ***\n{place}\n>>> '{}'\n{why}", line.join(" ")));
            }
        }
        let folder = path::resolve(directory, own.get("dir"));
        if !files.is_dir(&folder) {
            return Err(format!("\n*** FATAL CONFIG FILE ERROR ***\n>>> 'dir {folder}'\nNo such file or directory"));
        }
        own.set("dir", &[folder])?;
        let file = own.file(if own.get("appendonly") == "yes" { JOURNAL } else { own.get("dbfilename") });
        own.store = decode(&read_text(files, &file).unwrap_or_default());
        Ok(own)
    }

    fn set(&mut self, name: &str, values: &[String]) -> Result<(), &'static str> {
        let (name, value) = (name.to_lowercase().replace("slave", "replica"), values.join(" "));
        let lower = value.to_lowercase();
        let units = [("kb", 1 << 10), ("mb", 1 << 20), ("gb", 1_u64 << 30), ("k", 1_000), ("m", 1_000_000), ("", 1)];
        let bytes = units.iter().find_map(|(unit, by)| lower.strip_suffix(unit)?.parse::<u64>().ok()?.checked_mul(*by));
        let value = match name.as_str() {
            _ if values.is_empty() && name != "save" => return Err("wrong number of arguments"),
            "appendonly" if !matches!(lower.as_str(), "yes" | "no") => return Err("argument must be 'yes' or 'no'"),
            "port" if value.parse::<u16>().is_err() => return Err("argument couldn't be parsed into an integer"),
            "maxmemory" => bytes.ok_or("argument must be a memory value")?.to_string(),
            "replicaof" if lower == "no one" => String::new(),
            _ => value,
        };
        self.settings.retain(|(known, _)| *known != name);
        self.settings.push((name, value));
        Ok(())
    }

    /// The notice for the settings that have no effect, if there are any.
    fn notice(&self) -> Option<String> {
        let is_ignored = |(name, value): &&(String, String)| {
            !HONOURED.split(' ').any(|known| known == name) && !DEFAULTS.contains(&(name, value))
        };
        let names: Vec<&str> = self.settings.iter().filter(is_ignored).map(|(name, _)| name.as_str()).take(8).collect();
        let instead = "CONFIG GET shows them, but the server works as without them";
        (!names.is_empty())
            .then(|| format!("Kubarium does not simulate these settings of Redis: {}; {instead}.", names.join(", ")))
    }

    fn get(&self, name: &str) -> &str {
        self.settings.iter().rfind(|(known, _)| known == name).map_or("", |(_, value)| value)
    }

    fn file(&self, name: &str) -> String {
        path::resolve(self.get("dir"), name)
    }

    /// Writes all values to a file.
    fn save(&self, files: &Files, name: &str) -> Result<(), shell::FsError> {
        let file = self.file(name);
        files.mkdir_all(path::parent(&file)).and_then(|()| files.write(&file, encode(&self.store.commands())))
    }

    fn perform(&mut self, context: &Context, password: &str, words: &[String]) -> Reply {
        let (files, now) = (context.os.files(), context.os.now());
        let error = |text: &str| Reply::Error(text.to_owned());
        let upper: Vec<String> = words.iter().take(2).map(|word| word.to_ascii_uppercase()).collect();
        let (name, second) = (upper.first().map_or("", String::as_str), upper.get(1).map_or("", String::as_str));
        let (wanted, last) = (self.get("requirepass"), words.last().map_or("", String::as_str));
        let is_write = WRITES.split(' ').any(|write| write == name);
        match (name, second) {
            ("AUTH", _) if wanted.is_empty() => {
                error("ERR AUTH <password> called without any password configured for the default user.")
            }
            ("AUTH", _) if wanted == last => ok(),
            ("AUTH", _) => error("WRONGPASS invalid username-password pair or user is disabled."),
            _ if !wanted.is_empty() && wanted != password => error("NOAUTH Authentication required."),
            _ if is_write && !self.get("replicaof").is_empty() && self.get("replica-read-only") == "yes" => {
                error("READONLY You can't write against a read only replica.")
            }
            ("CONFIG", "GET") => {
                let found = self.settings.iter().filter(|(name, _)| matches(last, name));
                Reply::List(found.flat_map(|(name, value)| [text(name), text(value)]).collect())
            }
            ("CONFIG", "SET") if words.len() == 4 => match self.set(&words[2], &words[3..]) {
                Ok(()) if words[2] == "appendonly" && last == "yes" => {
                    self.save(&files, JOURNAL).map_or(error("ERR"), |()| ok())
                }
                Ok(()) => ok(),
                Err(why) => {
                    error(&format!("ERR CONFIG SET failed (possibly related to argument '{}') - {why}", words[2]))
                }
            },
            ("REPLICAOF" | "SLAVEOF", "NO") => self.set("replicaof", &words[1..]).map_or_else(error, |()| ok()),
            ("SAVE" | "BGSAVE", _) => match self.save(&files, self.get("dbfilename")) {
                Ok(()) if name == "SAVE" => ok(),
                Ok(()) => Reply::Status("Background saving started".into()),
                Err(_) => error("ERR"),
            },
            ("PSYNC", known) => {
                self.replicas.retain(|(address, _)| address != context.from);
                self.replicas.push((context.from.to_owned(), now));
                let version = format!("{}-{}", self.started, self.offset);
                if known == version {
                    ok()
                } else {
                    Reply::List(vec![text(version), text(encode(&self.store.commands()))])
                }
            }
            ("INFO", section) => text(self.info(section, now)),
            _ => {
                let reply = self.store.perform(words, now);
                if is_write && !matches!(reply, Reply::Error(_)) {
                    self.offset += 1;
                    let line = encode(&[(now, words.to_vec())]);
                    let written =
                        (self.get("appendonly") == "yes").then(|| files.append(&self.file(JOURNAL), line.as_bytes()));
                    if let Some(Err(why)) = written {
                        return error(&format!("MISCONF Errors writing to the AOF file: {why}"));
                    }
                }
                reply
            }
        }
    }

    fn info(&self, wanted: &str, now: u64) -> String {
        let (uptime, port) = (now.saturating_sub(self.started) / 1_000_000, self.get("port"));
        let replicas = self.replicas.iter().filter(|(_, at)| at + 3 * PERIOD > now).count();
        let role = match self.get("replicaof").split_once(' ') {
            Some((host, port)) => {
                let link = if self.is_linked { "up" } else { "down" };
                format!("role:slave\nmaster_host:{host}\nmaster_port:{port}\nmaster_link_status:{link}")
            }
            None => "role:master".to_owned(),
        };
        let sections = [
            (
                "Server",
                format!(
                    "redis_version:{}\nredis_mode:standalone\ntcp_port:{port}\nuptime_in_seconds:{uptime}",
                    self.release
                ),
            ),
            ("Persistence", format!("aof_enabled:{}", u8::from(self.get("appendonly") == "yes"))),
            ("Replication", format!("{role}\nconnected_slaves:{replicas}")),
            ("Keyspace", format!("db0:keys={}", self.store.keys())),
        ];
        let shown =
            sections.iter().filter(|(name, _)| matches!(wanted, "" | "ALL") || name.eq_ignore_ascii_case(wanted));
        shown.map(|(name, lines)| format!("# {name}\n{lines}\n")).collect::<Vec<_>>().join("\n").replace('\n', "\r\n")
    }
}

/// The server, whose state its container's network holds for the process, if there is one.
pub(super) struct Redis;

impl Server for Redis {
    fn begin(&mut self, spec: &Spec, files: &Files, net: &PodNet) {
        let arguments = spec.args.split_first().filter(|(name, _)| name.ends_with("-server")).map(|(_, rest)| rest);
        if let Some(Ok(instance)) =
            arguments.map(|arguments| Instance::start(files, "/data", arguments, spec.started, net.image()))
        {
            net.load(Shared::new(instance));
        }
    }

    fn command(&mut self, context: &Context, words: &[String]) -> Option<Reply> {
        let (password, words) = match words {
            [mark, password, words @ ..] if mark.is_empty() => (password.as_str(), words),
            _ => ("", words),
        };
        let shared = context.net.loaded::<Shared>()?;
        let mut instance = shared.borrow_mut();
        let reply = instance.perform(context, password, words);
        instance.notice().into_iter().for_each(|text| context.os.notice(text));
        Some(reply)
    }

    fn text(&mut self, context: &Context, text: &str) -> String {
        let (mut password, mut out) = (String::new(), String::new());
        for words in text.lines().map(split).filter(|words| !words.is_empty()) {
            if words[0].eq_ignore_ascii_case("auth") {
                password = words.last().cloned().unwrap_or_default();
            }
            out.extend(self.command(context, &signed(&password, words)).as_ref().map(encode_reply));
        }
        out
    }

    fn fork(&self, net: &PodNet) -> Box<dyn Server> {
        if let Some(instance) = net.loaded::<Shared>() {
            net.load(Shared::clone(&instance));
        }
        Box::new(Self)
    }
}

fn log(process: &Process, text: &str) {
    let moment = calendar::Moment::of(process.unix_time());
    let date = format!("{:02} {} {} {}", moment.day, moment.month_name(), moment.year, moment.time());
    process.stdout.put(format!("{}:M {date}.000 {text}\n", process.pid()));
}

/// `redis-server [FILE] [--SETTING VALUE …]`
pub(super) async fn run(process: Process, net: PodNet) -> i32 {
    if matches!(process.args.get(1).map(String::as_str), Some("-v" | "--version")) {
        process.print(format!("Redis server v={} bits=64\n", release(net.image()))).await;
        return 0;
    }
    let stop = process.catch(TERMINATION);
    let shared = match net.inherited::<Shared>() {
        Some(shared) => shared,
        None => match start(&process, &net).await {
            Ok(shared) => shared,
            Err(why) => {
                process.stderr.put(why + "\n");
                return 1;
            }
        },
    };
    if shared.borrow().get("daemonize") == "yes" {
        return 0;
    }
    let _running = Running::new(&net);
    race(stop, follow(&process, &net, &shared)).await;
    log(&process, "* User requested shutdown...");
    let instance = shared.borrow();
    if !instance.get("save").is_empty() {
        match instance.save(&process.fs().as_root(), instance.get("dbfilename")) {
            Ok(()) => log(&process, "* DB saved on disk"),
            Err(why) => log(&process, &format!("# Error trying to save the DB: {}", errno(why))),
        }
    }
    0
}

async fn start(process: &Process, net: &PodNet) -> Result<Rc<Shared>, String> {
    let instance = Instance::start(&process.fs(), &process.cwd, &process.args[1..], process.now(), net.image())?;
    instance.notice().into_iter().for_each(|text| process.notice(text));
    let port = instance.get("port").parse().unwrap_or(PORT);
    if instance.get("appendonly") == "yes" {
        let failed = |why| format!("Can't open or create append-only dir appendonlydir: {why}");
        instance.save(&process.fs(), JOURNAL).map_err(failed)?;
    }
    if !net.bind(port, instance.get("bind").split(' ').all(is_loopback)).await {
        let warning = format!("Could not create server TCP listening socket *:{port}: bind: Address already in use");
        return Err(format!("Warning: {warning}\nFailed listening on port {port} (tcp), aborting."));
    }
    log(process, &format!("* Running mode=standalone, port={port}."));
    log(process, "* Server initialized");
    if instance.store.keys() > 0 {
        log(process, &format!("* DB loaded from disk, keys loaded: {}", instance.store.keys()));
    }
    log(process, "* Ready to accept connections tcp");
    Ok(net.load(Shared::new(instance)))
}

/// Copies the primary's values whenever they have changed, as long as the server is a replica. It never returns.
async fn follow(process: &Process, net: &PodNet, shared: &Shared) {
    let (mut version, mut logged) = ("?".to_owned(), String::new());
    loop {
        let [primary, password] = ["replicaof", "masterauth"].map(|name| shared.borrow().get(name).to_owned());
        let Some((host, port)) = primary.split_once(' ') else { return std::future::pending().await };
        let request = PacketRequest::Command(signed(&password, vec!["PSYNC".to_owned(), version.clone()]));
        let answer = match net.address_of(host).await {
            Some(address) => Some(net.send_request(&address, port.parse().unwrap_or(PORT), request).await),
            None => None,
        };
        let problem = match answer {
            None => Some("Unable to connect to MASTER: Name or service not known".to_owned()),
            Some(Some(PacketAnswer::Reply(Reply::Error(why)))) => {
                Some(format!("MASTER aborted replication with an error: {why}"))
            }
            Some(Some(PacketAnswer::Reply(reply))) => {
                let mut instance = shared.borrow_mut();
                if let Reply::List(parts) = reply
                    && let [Reply::Text(Some(new)), Reply::Text(Some(values))] = &parts[..]
                    && !instance.get("replicaof").is_empty()
                {
                    (instance.store, version) = (decode(values), new.clone());
                    instance.offset += 1;
                    if instance.get("appendonly") == "yes" {
                        // The next change tries again.
                        let _ = instance.save(&process.fs(), JOURNAL);
                    }
                }
                None
            }
            Some(_) => Some("Error condition on socket for SYNC: Connection refused".to_owned()),
        };
        shared.borrow_mut().is_linked = problem.is_none();
        let line =
            problem.map_or("* MASTER <-> REPLICA sync: Finished with success".to_owned(), |why| format!("# {why}"));
        if line != logged {
            log(process, &format!("* Connecting to MASTER {host}:{port}"));
            log(process, &line);
            logged = line;
        }
        process.sleep(PERIOD).await;
    }
}
