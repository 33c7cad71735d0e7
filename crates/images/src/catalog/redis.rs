//! The Redis server and `redis-cli`.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::{Behaviour, Login};
use crate::net::PodNet;
use crate::server::{Context, Server};
use container_api::{PacketAnswer, PacketRequest, Reply, Spec};
use shell::{Files, Process};
use sorted::SortedMap;
use std::collections::VecDeque;

pub(super) const BEHAVIOUR: Behaviour = Behaviour {
    programs: &[("redis-cli", |process, net| Box::pin(cli(process, net)))],
    login: Some(Login { name: "redis", uid: 999, gid: 999, home: "/home/redis" }),
    server: || Box::<Store>::default(),
    ..PLAIN
};

const PORT: u16 = 6379;
/// The maximum number of keys.
const KEYS: usize = 100_000;

#[derive(Clone)]
enum Value {
    Text(String),
    List(VecDeque<String>),
    Hash(SortedMap<String, String>),
    Set(SortedMap<String, ()>),
}

/// The data of a server: values with their expiry times in microseconds.
#[derive(Clone, Default)]
struct Store {
    values: SortedMap<String, (Value, Option<u64>)>,
}

fn text(text: impl Into<String>) -> Reply {
    Reply::Text(Some(text.into()))
}

fn ok() -> Reply {
    Reply::Status("OK".into())
}

fn wrong_type() -> Reply {
    Reply::Error("WRONGTYPE Operation against a key holding the wrong kind of value".into())
}

impl Server for Store {
    fn command(&mut self, context: &Context, words: &[String]) -> Option<Reply> {
        Some(self.perform(words, context.spec, &context.os.files(), context.os.now()))
    }

    fn text(&mut self, context: &Context, text: &str) -> String {
        let words = |line: &str| line.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
        let commands = text.lines().map(words).filter(|words| !words.is_empty());
        commands.filter_map(|words| self.command(context, &words)).map(|reply| encode_reply(&reply)).collect()
    }

    fn fork(&self, _net: &PodNet) -> Box<dyn Server> {
        Box::new(self.clone())
    }
}

impl Store {
    /// Runs a client's command. `now` is the current time in microseconds.
    fn perform(&mut self, words: &[String], spec: &Spec, files: &Files, now: u64) -> Reply {
        self.values.retain(|_, (_, until)| until.is_none_or(|until| until > now));
        let Some((command, arguments)) = words.split_first() else { return Reply::Error("ERR empty command".into()) };
        let name = command.to_ascii_uppercase();
        let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
        if self.values.len() >= KEYS && matches!(name.as_str(), "SET" | "LPUSH" | "RPUSH" | "HSET" | "SADD") {
            return Reply::Error("OOM command not allowed when used memory > 'maxmemory'.".into());
        }
        match (name.as_str(), arguments.as_slice()) {
            ("PING", []) => Reply::Status("PONG".into()),
            ("PING" | "ECHO", [words]) => text(*words),
            ("AUTH" | "SELECT" | "SAVE" | "BGSAVE", _) => ok(),
            ("SET", [key, value, rest @ ..]) => {
                let seconds = rest.iter().position(|word| word.eq_ignore_ascii_case("EX"));
                let seconds = seconds.and_then(|at| rest.get(at + 1)?.parse::<u64>().ok());
                let until = seconds.map(|seconds| now.saturating_add(seconds.saturating_mul(1_000_000)));
                self.values.insert((*key).to_owned(), (Value::Text((*value).to_owned()), until));
                ok()
            }
            ("GET", [key]) => match self.values.get(*key) {
                None => Reply::Text(None),
                Some((Value::Text(value), _)) => text(value),
                Some(_) => wrong_type(),
            },
            ("DEL" | "UNLINK", keys) => {
                Reply::Integer(keys.iter().filter(|key| self.values.remove(**key).is_some()).count() as i64)
            }
            ("EXISTS", keys) => {
                Reply::Integer(keys.iter().filter(|key| self.values.contains_key(**key)).count() as i64)
            }
            ("INCR" | "DECR" | "INCRBY" | "DECRBY", [key, rest @ ..]) => {
                let by = rest.first().map_or(Ok(1), |by| by.parse::<i64>());
                let Ok(by) = by else { return Reply::Error("ERR value is not an integer or out of range".into()) };
                self.count(key, if name.starts_with('D') { by.saturating_neg() } else { by })
            }
            ("KEYS", [pattern]) => {
                let found = self.values.keys().filter(|key| matches(pattern, key));
                Reply::List(found.map(text).collect())
            }
            ("DBSIZE", []) => Reply::Integer(self.values.len() as i64),
            ("FLUSHALL" | "FLUSHDB", _) => {
                self.values.clear();
                ok()
            }
            ("EXPIRE", [key, seconds]) => match (self.values.get_mut(*key), seconds.parse::<u64>()) {
                (Some((_, until)), Ok(seconds)) => {
                    *until = Some(now.saturating_add(seconds.saturating_mul(1_000_000)));
                    Reply::Integer(1)
                }
                _ => Reply::Integer(0),
            },
            ("TTL", [key]) => Reply::Integer(match self.values.get(*key) {
                None => -2,
                Some((_, None)) => -1,
                Some((_, Some(until))) => until.saturating_sub(now).div_ceil(1_000_000) as i64,
            }),
            ("LPUSH" | "RPUSH" | "LPOP" | "RPOP" | "LLEN" | "LRANGE", [key, rest @ ..]) => self.list(&name, key, rest),
            ("HSET" | "HGET" | "HGETALL" | "HDEL", [key, rest @ ..]) => self.hash(&name, key, rest),
            ("SADD" | "SMEMBERS" | "SISMEMBER" | "SCARD", [key, rest @ ..]) => self.set(&name, key, rest),
            ("CONFIG", [get, key]) if get.eq_ignore_ascii_case("GET") => {
                let value = setting(spec, files, key);
                Reply::List(value.into_iter().flat_map(|value| [text(*key), text(value)]).collect())
            }
            ("INFO", _) => text(format!(
                "# Server\r\nredis_version:7.4.2\r\nredis_mode:standalone\r\nuptime_in_seconds:{}\r\n\r\n# Keyspace\r\ndb0:keys={}\r\n",
                now.saturating_sub(spec.started) / 1_000_000,
                self.values.len()
            )),
            ("GET" | "SET" | "KEYS" | "EXPIRE" | "TTL" | "CONFIG" | "ECHO", _) => {
                Reply::Error(format!("ERR wrong number of arguments for '{}' command", command.to_lowercase()))
            }
            _ => Reply::Error(format!("ERR unknown command '{command}', with args beginning with: ")),
        }
    }

    fn count(&mut self, key: &str, by: i64) -> Reply {
        let (value, _) = self.values.entry(key.to_owned()).or_insert_with(|| (Value::Text("0".into()), None));
        let Value::Text(value) = value else { return wrong_type() };
        match value.parse::<i64>().ok().and_then(|number| number.checked_add(by)) {
            Some(number) => {
                *value = number.to_string();
                Reply::Integer(number)
            }
            None => Reply::Error("ERR value is not an integer or out of range".into()),
        }
    }

    fn list(&mut self, name: &str, key: &str, rest: &[&str]) -> Reply {
        let is_push = name.ends_with("PUSH");
        if !is_push && !self.values.contains_key(key) {
            return match name {
                "LLEN" => Reply::Integer(0),
                "LRANGE" => Reply::List(Vec::new()),
                _ => Reply::Text(None),
            };
        }
        let (value, _) = self.values.entry(key.to_owned()).or_insert_with(|| (Value::List(VecDeque::new()), None));
        let Value::List(list) = value else { return wrong_type() };
        let reply = match name {
            "LPUSH" => {
                rest.iter().for_each(|item| list.push_front((*item).to_owned()));
                Reply::Integer(list.len() as i64)
            }
            "RPUSH" => {
                list.extend(rest.iter().map(|item| (*item).to_owned()));
                Reply::Integer(list.len() as i64)
            }
            "LPOP" => Reply::Text(list.pop_front()),
            "RPOP" => Reply::Text(list.pop_back()),
            "LLEN" => Reply::Integer(list.len() as i64),
            _ => {
                let at = |index: usize, otherwise: i64| {
                    let number = rest.get(index).and_then(|text| text.parse::<i64>().ok()).unwrap_or(otherwise);
                    if number < 0 { (number + list.len() as i64).max(-1) } else { number }
                };
                let (from, to) = (at(0, 0).max(0), at(1, -1));
                let count = usize::try_from(to - from + 1).unwrap_or(0);
                Reply::List(list.iter().skip(from as usize).take(count).map(text).collect())
            }
        };
        if list.is_empty() {
            self.values.remove(key);
        }
        reply
    }

    fn hash(&mut self, name: &str, key: &str, rest: &[&str]) -> Reply {
        if name != "HSET" && !self.values.contains_key(key) {
            return if name == "HGETALL" { Reply::List(Vec::new()) } else { Reply::Text(None) };
        }
        let (value, _) = self.values.entry(key.to_owned()).or_insert_with(|| (Value::Hash(SortedMap::new()), None));
        let Value::Hash(hash) = value else { return wrong_type() };
        match name {
            "HSET" => {
                let pairs = rest.chunks_exact(2);
                Reply::Integer(pairs.filter(|pair| hash.insert(pair[0].into(), pair[1].into()).is_none()).count() as i64)
            }
            "HGET" => Reply::Text(rest.first().and_then(|field| hash.get(*field).cloned())),
            "HDEL" => Reply::Integer(rest.iter().filter(|field| hash.remove(**field).is_some()).count() as i64),
            _ => Reply::List(hash.iter().flat_map(|(field, value)| [text(field), text(value)]).collect()),
        }
    }

    fn set(&mut self, name: &str, key: &str, rest: &[&str]) -> Reply {
        let (value, _) = self.values.entry(key.to_owned()).or_insert_with(|| (Value::Set(SortedMap::new()), None));
        let Value::Set(set) = value else { return wrong_type() };
        match name {
            "SADD" => {
                Reply::Integer(rest.iter().filter(|item| set.insert((**item).into(), ()).is_none()).count() as i64)
            }
            "SISMEMBER" => Reply::Integer(i64::from(rest.first().is_some_and(|item| set.contains_key(*item)))),
            "SCARD" => Reply::Integer(set.len() as i64),
            _ => Reply::List(set.keys().map(text).collect()),
        }
    }
}

/// Whether a key matches a pattern with `*`.
fn matches(pattern: &str, key: &str) -> bool {
    match pattern.split_once('*') {
        None => pattern == key,
        Some((start, rest)) => key.strip_prefix(start).is_some_and(|key| {
            rest.is_empty()
                || (0..=key.len()).filter(|at| key.is_char_boundary(*at)).any(|at| matches(rest, &key[at..]))
        }),
    }
}

/// A setting of the server from its arguments, its configuration file, or the defaults.
fn setting(spec: &Spec, files: &Files, key: &str) -> Option<String> {
    let words = spec.args.get(1..).unwrap_or_default();
    let flag = container_api::flag(words, key).map(str::to_owned);
    let file = words.first().filter(|word| !word.starts_with('-')).and_then(|path| files.read(path).ok());
    let file = String::from_utf8_lossy(&file.unwrap_or_default()).into_owned();
    let line = file.lines().find_map(|line| line.trim().strip_prefix(key)?.strip_prefix(' ')).map(str::trim);
    let value = flag.or_else(|| line.map(str::to_owned));
    let by_default = match key {
        "maxmemory" => "0",
        "maxmemory-policy" => "noeviction",
        "port" => "6379",
        "appendonly" => "no",
        "dir" => "/data",
        _ => "",
    };
    let value = value.or_else(|| (!by_default.is_empty()).then(|| by_default.to_owned()))?;
    let value = value.trim_matches('"').to_owned();
    let lower = value.to_lowercase();
    let units = [("kb", 1 << 10), ("mb", 1 << 20), ("gb", 1_u64 << 30)];
    let bytes = units.iter().find_map(|(unit, by)| lower.strip_suffix(unit)?.parse::<u64>().ok()?.checked_mul(*by));
    Some(bytes.filter(|_| key == "maxmemory").map_or(value, |bytes| bytes.to_string()))
}

/// `redis-cli [-h HOST] [-p PORT] [-a PASSWORD] [COMMAND …]`
async fn cli(process: Process, net: PodNet) -> i32 {
    let (mut host, mut port, mut raw, mut words) = ("127.0.0.1".to_owned(), PORT, false, Vec::new());
    let mut rest = process.args[1..].iter();
    while let Some(word) = rest.next() {
        let mut value = || rest.next().cloned().unwrap_or_default();
        match word.as_str() {
            "-h" if words.is_empty() => host = value(),
            "-p" if words.is_empty() => port = value().parse().unwrap_or(PORT),
            "-a" | "-n" | "-u" if words.is_empty() => drop(value()),
            "--raw" if words.is_empty() => raw = true,
            "--no-auth-warning" if words.is_empty() => {}
            _ => words.push(word.clone()),
        }
    }
    let for_people = process.stdout_is_terminal() && !raw;
    if !words.is_empty() {
        return run_command(&process, &net, (&host, port), words, for_people).await;
    }
    loop {
        if process.stdin_is_terminal() {
            process.print(format!("{host}:{port}> ")).await;
        }
        let Ok(Some(line)) = process.stdin.read_line(1 << 16).await else { return 0 };
        process.stdin.echo(&line);
        let line = String::from_utf8_lossy(&line).into_owned();
        let words: Vec<String> = line.split_whitespace().map(|word| word.trim_matches('"').to_owned()).collect();
        match words.first().map(|word| word.to_lowercase()).as_deref() {
            None => {}
            Some("exit" | "quit") => return 0,
            Some(_) => drop(run_command(&process, &net, (&host, port), words, for_people).await),
        }
    }
}

async fn run_command(
    process: &Process,
    net: &PodNet,
    (host, port): (&str, u16),
    words: Vec<String>,
    for_people: bool,
) -> i32 {
    let answer = match net.address_of(host).await {
        Some(address) => net.send_request(&address, port, PacketRequest::Command(words)).await,
        None => {
            process.eprint(format!("Could not connect to Redis at {host}:{port}: Name or service not known\n"));
            return 1;
        }
    };
    let Some(PacketAnswer::Reply(reply)) = answer else {
        process.eprint(format!("Could not connect to Redis at {host}:{port}: Connection refused\n"));
        return 1;
    };
    let mut out = String::new();
    write(&reply, for_people, "", &mut out);
    process.print(out).await;
    i32::from(matches!(reply, Reply::Error(_)))
}

/// Encodes a reply in the Redis protocol (RESP).
fn encode_reply(reply: &Reply) -> String {
    match reply {
        Reply::Status(words) => format!("+{words}\r\n"),
        Reply::Error(words) => format!("-{words}\r\n"),
        Reply::Integer(number) => format!(":{number}\r\n"),
        Reply::Text(None) => "$-1\r\n".to_owned(),
        Reply::Text(Some(text)) => format!("${}\r\n{text}\r\n", text.len()),
        Reply::List(all) => format!("*{}\r\n{}", all.len(), all.iter().map(encode_reply).collect::<String>()),
    }
}

fn write(reply: &Reply, for_people: bool, indent: &str, out: &mut String) {
    match reply {
        Reply::Status(words) => out.push_str(&format!("{words}\n")),
        Reply::Error(words) if for_people => out.push_str(&format!("(error) {words}\n")),
        Reply::Error(words) => out.push_str(&format!("{words}\n\n")),
        Reply::Integer(number) if for_people => out.push_str(&format!("(integer) {number}\n")),
        Reply::Integer(number) => out.push_str(&format!("{number}\n")),
        Reply::Text(None) => out.push_str(if for_people { "(nil)\n" } else { "\n" }),
        Reply::Text(Some(text)) if for_people => out.push_str(&format!("{text:?}\n")),
        Reply::Text(Some(text)) => out.push_str(&format!("{text}\n")),
        Reply::List(items) if items.is_empty() => out.push_str(if for_people { "(empty array)\n" } else { "\n" }),
        Reply::List(items) => {
            for (index, item) in items.iter().enumerate() {
                if for_people {
                    out.push_str(&format!("{}{}) ", if index == 0 { "" } else { indent }, index + 1));
                }
                write(item, for_people, &format!("{indent}   "), out);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shell::Vfs;

    #[test]
    fn redis_stores_values_lists_and_counters() {
        let mut store = Store::default();
        let (spec, files) = (Spec::default(), Files::of(Vfs::empty(1 << 20)));
        let mut check = |line: &str, expected: &str| {
            let words: Vec<String> = line.split(' ').map(str::to_owned).collect();
            let mut out = String::new();
            write(&store.perform(&words, &spec, &files, 0), true, "", &mut out);
            assert_eq!(out.trim_end(), expected, "{line}");
        };
        check("ping", "PONG");
        check("SET a 1", "OK");
        check("INCR a", "(integer) 2");
        check("GET a", "\"2\"");
        check("GET b", "(nil)");
        check("RPUSH tasks x y z", "(integer) 3");
        check("LPOP tasks", "\"x\"");
        check("LRANGE tasks 0 -1", "1) \"y\"\n2) \"z\"");
        check("GET tasks", "(error) WRONGTYPE Operation against a key holding the wrong kind of value");
        check("KEYS t*", "1) \"tasks\"");
        check("CONFIG GET maxmemory-policy", "1) \"maxmemory-policy\"\n2) \"noeviction\"");
    }
}
