//! Name lookups: `nslookup`, `dig`, `host` and `getent`.

use std::rc::Rc;

use calendar::micros::SECOND;
use net::dns::{PORT, Query, QueryKind, Record};
use net::{Request, Response};
use shell::{Either, Process, race};

use super::hosts::listed;
use super::text;
use crate::busybox::names::{kind_of_option, nslookup_operands, report_dig_options};
use program::Environment;
use program::transport::{Call, Endpoint, dialled};
use shell::options::{Spec, lenient};
use shell::read_options;

const HOST: Spec = Spec::new("-t TYPE").inert("-W SECONDS, -4, -T, -R COUNT").unsupported("-a, -v, -d, -6, -N DOTS");

/// The timeout of a query in microseconds.
const PATIENCE: u64 = 5 * SECOND;

/// The response of a name server.
struct Found {
    server: String,
    /// `NOERROR`, `NXDOMAIN` or `SERVFAIL`; empty without a response.
    status: String,
    /// The name, type and value of each record.
    records: Vec<Record>,
    /// The records that the server adds for the next query.
    additional: Vec<Record>,
}

/// The name for a reverse lookup of an address: `10.0.96.10.in-addr.arpa`.
fn reversed(address: &str) -> Option<String> {
    address.parse::<std::net::Ipv4Addr>().ok()?;
    Some(address.rsplit('.').collect::<Vec<_>>().join(".") + ".in-addr.arpa")
}

/// What to query: the server, if it is not the one in `/etc/resolv.conf`, the name and the type.
struct Question {
    server: Option<String>,
    name: String,
    kind: QueryKind,
}

impl Question {
    /// An address is a query for its name.
    fn new(name: &str, server: Option<String>, kind: Option<QueryKind>) -> Self {
        match reversed(name) {
            Some(name) => Self { server, name, kind: QueryKind::Ptr },
            None => Self { server, name: name.to_owned(), kind: kind.unwrap_or(QueryKind::A) },
        }
    }
}

/// Asks a name server, with a notice if the answer would need the Internet.
async fn ask(process: &Process, found: &Rc<Environment>, question: &Question) -> Found {
    let answer = query(process, found, question).await;
    match answer.status.as_str() {
        "" => program::web::unanswered(process, &answer.server),
        "NXDOMAIN" => program::web::unknown_name(process, &question.name),
        _ => {}
    }
    answer
}

async fn query(process: &Process, found: &Rc<Environment>, question: &Question) -> Found {
    let Question { server, name, kind } = question;
    let kind = *kind;
    let resolv = text(process, "/etc/resolv.conf");
    let own =
        || resolv.lines().find_map(|line| line.strip_prefix("nameserver ")).unwrap_or("127.0.0.53").trim().to_owned();
    let own_server = own();
    let server = server.clone().unwrap_or_else(|| own_server.clone());
    let name = name.trim_end_matches('.').to_ascii_lowercase();
    let address = name.strip_suffix(".in-addr.arpa").map(|rest| rest.rsplit('.').collect::<Vec<_>>().join("."));
    if server == own_server {
        // The network's name server knows the names of machines, like that of Docker.
        let machines = listed(process).into_iter().filter(|(address, _)| address.is_ipv4() && !address.is_loopback());
        let mut records: Vec<Record> = match &address {
            Some(wanted) => machines
                .filter(|(one, _)| one.to_string() == *wanted)
                .map(|(_, host)| (name.clone(), QueryKind::Ptr, host + "."))
                .collect(),
            None => machines
                .filter(|(_, host)| *host == name)
                .map(|(one, host)| (host, QueryKind::A, one.to_string()))
                .collect(),
        };
        let status = if records.is_empty() { "NXDOMAIN" } else { "NOERROR" };
        records.retain(|(_, known, _)| *known == kind || kind == QueryKind::Any);
        return Found { server, status: status.into(), records, additional: Vec::new() };
    }
    let to = Endpoint { host: dialled(&server).to_owned(), port: PORT, tls: None };
    let request = Request::Dns { server: to.host.clone(), query: Query { name: name.clone(), kind } };
    let asked = found.transport.call(Call { command: process.command_id(), to, token: None, request });
    match race(asked, process.sleep(PATIENCE)).await {
        Either::First(Ok(Response::Dns(answer))) => Found {
            server,
            status: answer.status().into(),
            records: answer.records(&name),
            additional: answer.additional(),
        },
        _ => Found { server, status: String::new(), records: Vec::new(), additional: Vec::new() },
    }
}

pub async fn run(process: &Process, found: &Rc<Environment>) -> i32 {
    match shell::path::file_name(&process.args[0]) {
        "getent" => getent(process),
        "dig" => dig(process, found).await,
        "host" => host(process, found).await,
        _ => nslookup(process, found).await,
    }
}

fn getent(process: &Process) -> i32 {
    let operands = lenient(process, &Spec::new("")).operands;
    let words: Vec<&str> = operands.iter().map(String::as_str).collect();
    let path = match words.first() {
        Some(&"passwd") => "/etc/passwd",
        Some(&"shadow") => "/etc/shadow",
        Some(&"group") => "/etc/group",
        Some(&("hosts" | "ahosts")) => {
            let is_wanted =
                |address: &str, name: &str| words.get(1).is_none_or(|wanted| *wanted == name || *wanted == address);
            let rows: Vec<String> = listed(process)
                .iter()
                .filter(|(address, name)| is_wanted(&address.to_string(), name))
                .map(|(address, name)| format!("{:<15} {name}\n", address.to_string()))
                .collect();
            if let (Some(name), true) = (words.get(1), rows.is_empty()) {
                program::web::unknown_name(process, name);
            }
            process.stdout.put(rows.concat());
            return if rows.is_empty() { 2 } else { 0 };
        }
        _ => {
            process.eprint("Usage: getent DATABASE [KEY...]\n");
            return 1;
        }
    };
    let content = text(process, path);
    let is_wanted = |line: &&str| words.get(1).is_none_or(|wanted| line.split(':').next() == Some(wanted));
    let shown: String = content.lines().filter(is_wanted).map(|line| format!("{line}\n")).collect();
    process.stdout.put(&shown);
    if shown.is_empty() { 2 } else { 0 }
}

/// The question on the command line of `nslookup` and `host`: a name or an address, which a server can follow.
fn typed(process: &Process, operands: Vec<String>, kind: Option<&str>) -> Option<Question> {
    let words = &process.args[1..];
    let kind = match kind {
        Some(kind) => QueryKind::parse(kind),
        None => words.iter().find_map(|word| kind_of_option(word)),
    };
    Some(Question::new(operands.first()?, operands.get(1).cloned(), kind))
}

async fn nslookup(process: &Process, found: &Rc<Environment>) -> i32 {
    let Some(question) = typed(process, nslookup_operands(process), None) else {
        process.eprint("Usage: nslookup [-option] host [server]\n");
        return 1;
    };
    let (answer, asked) = (ask(process, found, &question).await, &question.name);
    let server = &answer.server;
    if answer.status.is_empty() {
        process
            .stdout
            .put(format!(";; communications error to {server}#{PORT}: timed out\n;; no servers could be reached\n\n"));
        return 1;
    }
    process.stdout.put(format!("Server:\t\t{server}\nAddress:\t{server}#{PORT}\n\n"));
    if answer.records.is_empty() && answer.status == "NOERROR" {
        process.stdout.put(format!("*** Can't find {asked}: No answer\n\n"));
        return 0;
    }
    if answer.records.is_empty() {
        process.stdout.put(format!("** server can't find {asked}: {}\n\n", answer.status));
        return 1;
    }
    for (name, kind, value) in &answer.records {
        process.stdout.put(match *kind {
            QueryKind::Ptr => format!("{name}\tname = {value}\n"),
            QueryKind::Cname => format!("{name}\tcanonical name = {value}\n"),
            QueryKind::Srv => format!("{name}\tservice = {value}\n"),
            _ => format!("Name:\t{name}\nAddress: {value}\n"),
        });
    }
    process.stdout.put("\n");
    0
}

async fn host(process: &Process, found: &Rc<Environment>) -> i32 {
    let options = read_options!(process, HOST, 1);
    let Some(question) = typed(process, options.operands.clone(), options.value("-t")) else {
        process.eprint("Usage: host [-t type] name [server]\n");
        return 1;
    };
    let (answer, asked) = (ask(process, found, &question).await, &question.name);
    if answer.status.is_empty() {
        process.stdout.put(";; connection timed out; no servers could be reached\n");
        return 1;
    }
    if answer.records.is_empty() && answer.status == "NOERROR" {
        process.stdout.put(format!("{asked} has no {} record\n", question.kind.name()));
        return 0;
    }
    if answer.records.is_empty() {
        process.stdout.put(format!("Host {asked} not found: 3({})\n", answer.status));
        return 1;
    }
    for (name, kind, value) in &answer.records {
        process.stdout.put(match *kind {
            QueryKind::Ptr => format!("{name} domain name pointer {value}\n"),
            QueryKind::Cname => format!("{name} is an alias for {value}\n"),
            QueryKind::Srv => format!("{name} has SRV record {value}\n"),
            _ => format!("{name} has address {value}\n"),
        });
    }
    0
}

async fn dig(process: &Process, found: &Rc<Environment>) -> i32 {
    report_dig_options(process, &["+noall", "+answer"]);
    let (mut server, mut name, mut kind) = (None, None, None);
    let (mut is_short, mut only_answer) = (false, false);
    for word in &process.args[1..] {
        match word.as_str() {
            "+short" => is_short = true,
            "+noall" | "+answer" => only_answer = true,
            word if word.starts_with(['+', '-']) => {}
            word if word.starts_with('@') => server = Some(word[1..].to_owned()),
            "IN" => {}
            word => match QueryKind::parse(word) {
                Some(wanted) => kind = Some(wanted),
                None => name = Some(word.to_owned()),
            },
        }
    }
    let name = name.unwrap_or_else(|| ".".into());
    let has_address = process.args.iter().any(|word| word == "-x");
    let question = match has_address {
        true => Question::new(&name, server, None),
        false => Question { server, name, kind: kind.unwrap_or(QueryKind::A) },
    };
    let (answer, asked) = (ask(process, found, &question).await, &question.name);
    if answer.status.is_empty() {
        let server = &answer.server;
        process
            .stdout
            .put(format!(";; communications error to {server}#{PORT}: timed out\n;; no servers could be reached\n"));
        return 9;
    }
    if is_short {
        answer.records.iter().for_each(|(_, _, value)| process.stdout.put(format!("{value}\n")));
        return 0;
    }
    let lines = |records: &[Record]| {
        let line = |(name, kind, value): &Record| format!("{name}.\t\t30\tIN\t{}\t{value}\n", kind.name());
        records.iter().map(line).collect::<String>()
    };
    let (additional, lines) = (lines(&answer.additional), lines(&answer.records));
    if only_answer {
        process.stdout.put(lines);
        return 0;
    }
    let (kind, count, more) = (question.kind.name(), answer.records.len(), answer.additional.len() + 1);
    process.stdout.put(format!(
        "\n; <<>> DiG 9.20.11 <<>> {asked}\n;; Got answer:\n;; ->>HEADER<<- opcode: QUERY, status: {}, id: {}\n;; flags: qr aa rd; QUERY: 1, ANSWER: {count}, AUTHORITY: 0, ADDITIONAL: {more}\n\n;; QUESTION SECTION:\n;{asked}.\t\tIN\t{kind}\n\n",
        answer.status, process.random() % 65_536
    ));
    if count > 0 {
        process.stdout.put(format!(";; ANSWER SECTION:\n{lines}\n"));
    }
    if !additional.is_empty() {
        process.stdout.put(format!(";; ADDITIONAL SECTION:\n{additional}\n"));
    }
    process.stdout.put(format!(";; Query time: 1 msec\n;; SERVER: {0}#{PORT}({0}) (UDP)\n\n", answer.server));
    0
}
