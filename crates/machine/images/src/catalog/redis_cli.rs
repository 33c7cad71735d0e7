//! `redis-cli`.

use super::redis::{PORT, write};
use super::redis_server::signed;
use crate::net::PodNet;
use container_api::{PacketAnswer, PacketRequest, Reply};
use shell::Process;

struct Client<'a> {
    process: &'a Process,
    net: PodNet,
    host: String,
    port: u16,
    /// The password that the server has accepted.
    password: String,
    for_people: bool,
    /// Whether an error of the server sets the exit code (`-e`).
    is_strict: bool,
}

/// `redis-cli [-h HOST] [-p PORT] [-a PASSWORD] [-u URL] [COMMAND …]`
pub(super) async fn cli(process: Process, net: PodNet) -> i32 {
    let (host, for_people) = ("127.0.0.1".to_owned(), process.stdout_is_terminal());
    let mut client =
        Client { process: &process, net, host, port: PORT, password: String::new(), for_people, is_strict: false };
    let (mut password, mut warns, mut rest) = (None, true, process.args[1..].iter().peekable());
    while let Some(word) = rest.next_if(|word| word.starts_with('-')) {
        let mut value = || rest.next().cloned().unwrap_or_default();
        match word.as_str() {
            "-h" => client.host = value(),
            "-p" => client.port = value().parse().unwrap_or(PORT),
            "-a" | "--pass" => password = Some(value()),
            "-u" => {
                let url = value();
                let url = url.split_once("://").map_or(url.as_str(), |(_, rest)| rest);
                let (login, address) =
                    url.rsplit_once('@').map_or((None, url), |(login, address)| (Some(login), address));
                password = login.and_then(|login| login.rsplit(':').next()).map(str::to_owned).or(password);
                let mut parts = address.split('/').next().unwrap_or_default().split(':');
                client.host = parts.next().unwrap_or_default().to_owned();
                client.port = parts.next().and_then(|port| port.parse().ok()).unwrap_or(PORT);
            }
            "-n" | "--user" => drop(value()),
            "-e" => client.is_strict = true,
            "-c" => {}
            "--raw" | "--no-raw" => client.for_people = word == "--no-raw",
            "--no-auth-warning" => warns = false,
            _ => {
                shell::options::unknown(&process, word);
                process.eprint(format!("Unrecognized option or bad number of args for: '{word}'\n"));
                return 1;
            }
        }
    }
    if password.is_some() && warns {
        process.eprint(
            "Warning: Using a password with '-a' or '-u' option on the command line interface may not be safe.\n",
        );
    }
    if let Some(password) = password.or_else(|| process.var("REDISCLI_AUTH").map(str::to_owned)) {
        match client.send(vec!["AUTH".to_owned(), password]).await {
            None => return 1,
            Some(Reply::Error(why)) => process.eprint(format!("AUTH failed: {why}\n")),
            Some(_) => {}
        }
    }
    let words: Vec<String> = rest.cloned().collect();
    if !words.is_empty() {
        return client.run(words).await;
    }
    loop {
        if process.stdin_is_terminal() {
            process.print(format!("{}:{}> ", client.host, client.port)).await;
        }
        let Ok(Some(line)) = process.stdin.read_line(1 << 16).await else { return 0 };
        let words = split(&String::from_utf8_lossy(&line));
        match words.first().map(|word| word.to_lowercase()).as_deref() {
            None => {}
            Some("exit" | "quit") => return 0,
            Some(_) => drop(client.run(words).await),
        }
    }
}

/// Splits a line into words, which can be in quotes.
pub fn split(line: &str) -> Vec<String> {
    let (mut words, mut rest) = (Vec::new(), line.trim());
    while let Some(first) = rest.chars().next() {
        let (word, after) = match first {
            '"' | '\'' => rest[1..].split_once(first).unwrap_or((&rest[1..], "")),
            _ => rest.split_once(char::is_whitespace).unwrap_or((rest, "")),
        };
        words.push(word.to_owned());
        rest = after.trim_start();
    }
    words
}

impl Client<'_> {
    /// Sends a command; `None` after the message that it has no connection.
    async fn send(&mut self, words: Vec<String>) -> Option<Reply> {
        let is_login = words.first().is_some_and(|word| word.eq_ignore_ascii_case("auth"));
        let tried = words.last().filter(|_| is_login).cloned();
        let why = match self.net.address_of(&self.host).await {
            None => "Name or service not known",
            Some(address) => {
                let request = PacketRequest::Command(signed(&self.password, words));
                match self.net.send_request(&address, self.port, request).await {
                    Some(PacketAnswer::Reply(reply)) => {
                        if let (Some(password), Reply::Status(_)) = (tried, &reply) {
                            self.password = password;
                        }
                        return Some(reply);
                    }
                    Some(PacketAnswer::Unreachable) => "No route to host",
                    Some(_) => "Connection refused",
                    None => "Connection timed out",
                }
            }
        };
        self.process.eprint(format!("Could not connect to Redis at {}:{}: {why}\n", self.host, self.port));
        None
    }

    async fn run(&mut self, words: Vec<String>) -> i32 {
        let is_report = words.first().is_some_and(|word| word.eq_ignore_ascii_case("info"));
        let Some(reply) = self.send(words).await else { return 1 };
        let mut out = String::new();
        write(&reply, self.for_people && !is_report, "", &mut out);
        self.process.print(out).await;
        i32::from(self.is_strict && matches!(reply, Reply::Error(_)))
    }
}
