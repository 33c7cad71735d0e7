//! Redis: its values, and the commands for them. The server around them is in `redis_server.rs`.

use super::plain::BEHAVIOUR as PLAIN;
use super::redis_cli::cli;
use super::redis_server::{Redis, run};
use crate::behaviour::{Behaviour, Login};
use container_api::Reply;
use sorted::SortedMap;
use std::collections::VecDeque;

pub(super) const BEHAVIOUR: Behaviour = Behaviour {
    programs: &[
        ("redis-cli", |process, net| Box::pin(cli(process, net))),
        ("redis-server", |process, net| Box::pin(run(process, net))),
        ("valkey-cli", |process, net| Box::pin(cli(process, net))),
        ("valkey-server", |process, net| Box::pin(run(process, net))),
    ],
    files: |_, files| {
        // A new file system has enough space for a folder.
        let _ = files.mkdir_all("/data").and_then(|()| files.with(|vfs| vfs.chown("/data", Some(999), Some(999))));
    },
    directory: "/data",
    login: Some(Login { name: "redis", uid: 999, gid: 999, home: "/home/redis" }),
    server: || Box::new(Redis),
    ..PLAIN
};

pub(super) const PORT: u16 = 6379;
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
pub(super) struct Store {
    values: SortedMap<String, (Value, Option<u64>)>,
}

pub(super) fn text(text: impl Into<String>) -> Reply {
    Reply::Text(Some(text.into()))
}

pub(super) fn ok() -> Reply {
    Reply::Status("OK".into())
}

fn wrong_type() -> Reply {
    Reply::Error("WRONGTYPE Operation against a key holding the wrong kind of value".into())
}

impl Store {
    /// Runs a client's command. `now` is the current time in microseconds.
    pub(super) fn perform(&mut self, words: &[String], now: u64) -> Reply {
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
            ("SELECT", _) => ok(),
            ("TYPE", [key]) => Reply::Status(
                match self.values.get(*key) {
                    None => "none",
                    Some((Value::Text(_), _)) => "string",
                    Some((Value::List(_), _)) => "list",
                    Some((Value::Hash(_), _)) => "hash",
                    Some((Value::Set(_), _)) => "set",
                }
                .into(),
            ),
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
            ("HSET" | "HGET" | "HGETALL" | "HDEL" | "HLEN", [key, rest @ ..]) => self.hash(&name, key, rest),
            ("SADD" | "SMEMBERS" | "SISMEMBER" | "SCARD", [key, rest @ ..]) => self.set(&name, key, rest),
            ("GET" | "SET" | "KEYS" | "EXPIRE" | "TTL" | "CONFIG" | "ECHO", _) => {
                Reply::Error(format!("ERR wrong number of arguments for '{}' command", command.to_lowercase()))
            }
            _ => Reply::Error(format!("ERR unknown command '{command}', with args beginning with: ")),
        }
    }

    pub(super) fn keys(&self) -> usize {
        self.values.len()
    }

    /// The commands that create the values again, each with the time at which it has to run.
    pub(super) fn commands(&self) -> Vec<(u64, Vec<String>)> {
        let mut all = Vec::new();
        for (key, (value, until)) in self.values.iter() {
            let (name, items): (&str, Vec<&String>) = match value {
                Value::Text(text) => ("SET", vec![text]),
                Value::List(list) => ("RPUSH", list.iter().collect()),
                Value::Hash(hash) => ("HSET", hash.iter().flat_map(|(field, value)| [field, value]).collect()),
                Value::Set(set) => ("SADD", set.keys().collect()),
            };
            all.push((0, [name.to_owned(), key.clone()].into_iter().chain(items.into_iter().cloned()).collect()));
            all.extend(
                until.map(|until| (0, vec!["EXPIRE".into(), key.clone(), until.div_ceil(1_000_000).to_string()])),
            );
        }
        all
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
            return match name {
                "HGETALL" => Reply::List(Vec::new()),
                "HGET" => Reply::Text(None),
                _ => Reply::Integer(0),
            };
        }
        let (value, _) = self.values.entry(key.to_owned()).or_insert_with(|| (Value::Hash(SortedMap::new()), None));
        let Value::Hash(hash) = value else { return wrong_type() };
        match name {
            "HSET" => {
                let pairs = rest.as_chunks::<2>().0.iter();
                Reply::Integer(pairs.filter(|pair| hash.insert(pair[0].into(), pair[1].into()).is_none()).count() as i64)
            }
            "HGET" => Reply::Text(rest.first().and_then(|field| hash.get(*field).cloned())),
            "HLEN" => Reply::Integer(hash.len() as i64),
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
pub(super) fn matches(pattern: &str, key: &str) -> bool {
    match pattern.split_once('*') {
        None => pattern == key,
        Some((start, rest)) => key.strip_prefix(start).is_some_and(|key| {
            rest.is_empty()
                || (0..=key.len()).filter(|at| key.is_char_boundary(*at)).any(|at| matches(rest, &key[at..]))
        }),
    }
}

/// Encodes a reply in the Redis protocol (RESP).
pub fn encode_reply(reply: &Reply) -> String {
    match reply {
        Reply::Status(words) => format!("+{words}\r\n"),
        Reply::Error(words) => format!("-{words}\r\n"),
        Reply::Integer(number) => format!(":{number}\r\n"),
        Reply::Text(None) => "$-1\r\n".to_owned(),
        Reply::Text(Some(text)) => format!("${}\r\n{text}\r\n", text.len()),
        Reply::List(all) => format!("*{}\r\n{}", all.len(), all.iter().map(encode_reply).collect::<String>()),
    }
}

/// Formats a reply as `redis-cli` does.
pub(super) fn write(reply: &Reply, for_people: bool, indent: &str, out: &mut String) {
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

    #[test]
    fn redis_stores_values_lists_and_counters() {
        let mut store = Store::default();
        let mut check = |line: &str, expected: &str| {
            let words: Vec<String> = line.split(' ').map(str::to_owned).collect();
            let mut out = String::new();
            write(&store.perform(&words, 0), true, "", &mut out);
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
    }
}
