//! The tools `nslookup`, `dig`, `host` and `getent`.

use std::rc::Rc;

use container_api::{Answer, QueryKind, Record};
use shell::Process;
use shell::options::{Spec, lenient, skipped};

use program::resolver::{Found, Resolver, is_address, listed, resolve, text};
use program::transport::Transport;
use program::web::{unanswered, unknown_name};

/// The name for a reverse lookup of an address.
fn reverse(address: &str) -> String {
    format!("{}.in-addr.arpa", address.rsplit('.').collect::<Vec<_>>().join("."))
}

fn no_servers(process: &Process, resolver: &Resolver) -> i32 {
    unanswered(process, &resolver.server);
    process.stdout.put(";; connection timed out; no servers could be reached\n\n");
    1
}

/// The record type in an option such as `-type=srv` or `-q=srv`.
pub fn kind_of_option(word: &str) -> Option<QueryKind> {
    let (name, kind) = word.strip_prefix('-')?.split_once('=')?;
    ["type", "query", "querytype"].iter().any(|known| known.starts_with(name)).then(|| QueryKind::parse(kind))?
}

/// The operands of `nslookup`. Gives a notice for each setting other than the type.
pub fn nslookup_operands(process: &Process) -> Vec<String> {
    let (settings, operands): (Vec<_>, _) = process.args[1..].iter().cloned().partition(|word| word.starts_with('-'));
    settings.iter().filter(|word| kind_of_option(word).is_none()).for_each(|word| skipped(process, word));
    operands
}

/// Gives a notice for each option of `dig` other than the common ones and those that this version reads.
pub fn report_dig_options(process: &Process, read: &[&str]) {
    let options = process.args[1..].iter().map(String::as_str).filter(|word| word.starts_with(['+', '-']));
    let is_known = |word: &&str| ["+short", "-4", "-q", "-t", "-x"].contains(word) || read.contains(word);
    options.filter(|word| !is_known(word)).for_each(|word| skipped(process, word));
}

/// `nslookup [-type=TYPE] NAME [SERVER]`
pub(crate) async fn nslookup(process: Process, transport: Rc<dyn Transport>) -> i32 {
    let operands = nslookup_operands(&process);
    let Some(name) = operands.first() else {
        process.eprint("BusyBox v1.37.0 multi-call binary.\n\nUsage: nslookup HOST [DNS_SERVER]\n");
        return 1;
    };
    let files = process.fs();
    let mut resolver = Resolver::of(&files);
    if let Some(server) = operands.get(1) {
        resolver.server = match resolve(&files, &*transport, server).await {
            Found::Addresses(_, addresses) => addresses.into_iter().next().unwrap_or_default(),
            _ => {
                process.eprint(format!("nslookup: bad address '{server}'\n"));
                return 1;
            }
        };
    }
    // Images with `dig` have the `nslookup` of the same package.
    let (mark, end) = if process.which("dig").is_some() { ("#", ".") } else { (":", "") };
    // BusyBox only completes names without a dot (networking/nslookup.c, `add_query_with_search`).
    if process.which("dig").is_none() && name.contains('.') {
        resolver.search.clear();
    }
    let head = format!("Server:\t\t{0}\nAddress:\t{0}{mark}53\n\n", resolver.server);
    let print = |text: String| process.stdout.put(head.clone() + &text);
    if is_address(name) {
        let asked = reverse(name);
        return match resolver.ask(&*transport, &asked, QueryKind::Ptr).await {
            Some(Answer::Name(found)) => {
                print(format!("{asked}\tname = {found}{end}\n\n"));
                0
            }
            Some(_) => {
                print(format!("** server can't find {asked}: NXDOMAIN\n\n"));
                1
            }
            None => no_servers(&process, &resolver),
        };
    }
    if let Some(kind) =
        process.args[1..].iter().find_map(|word| kind_of_option(word)).filter(|kind| *kind != QueryKind::A)
    {
        return match resolver.find(&*transport, name, kind).await {
            Some((full, answer)) => {
                if answer == Answer::NoSuchName {
                    unknown_name(&process, name);
                }
                print(nslookup_text(&full, &answer));
                i32::from(answer.status() != "NOERROR")
            }
            None => no_servers(&process, &resolver),
        };
    }
    match resolver.look_up(&*transport, name).await {
        Found::Addresses(full, addresses) => {
            let lines: String =
                addresses.iter().map(|address| format!("Name:\t{full}\nAddress: {address}\n")).collect();
            print(format!("{lines}\n"));
            0
        }
        found @ (Found::NoSuchName | Found::Failed) => {
            if found == Found::NoSuchName {
                unknown_name(&process, name);
            }
            let why = if found == Found::Failed { "SERVFAIL" } else { "NXDOMAIN" };
            print(format!("** server can't find {name}: {why}\n\n"));
            1
        }
        Found::NoAnswer => no_servers(&process, &resolver),
    }
}

/// `nslookup NAME [SERVER]` of BusyBox before version 1.29, which also resolves the addresses that it found.
pub(crate) async fn old_nslookup(process: Process, transport: Rc<dyn Transport>) -> i32 {
    let (settings, operands): (Vec<_>, _) = process.args[1..].iter().cloned().partition(|word| word.starts_with('-'));
    settings.iter().for_each(|word| skipped(&process, word));
    let Some(name) = operands.first() else {
        process.eprint("BusyBox v1.28.4 multi-call binary.\n\nUsage: nslookup [HOST] [SERVER]\n");
        return 1;
    };
    let files = process.fs();
    let mut resolver = Resolver::of(&files);
    let server = operands.get(1).cloned().unwrap_or_else(|| resolver.server.clone());
    for (title, name) in [("Server:", &server), ("Name:", name)] {
        let found = match listed(&files, name).or_else(|| is_address(name).then(|| name.clone())) {
            Some(address) => Found::Addresses(name.clone(), vec![address]),
            None => resolver.look_up(&*transport, name).await,
        };
        let Found::Addresses(_, addresses) = found else {
            unknown_name(&process, name);
            process.eprint(format!("nslookup: can't resolve '{name}'\n"));
            return 1;
        };
        if title == "Server:" {
            resolver.server.clone_from(&addresses[0]);
        }
        let mut text = format!("{title:<10} {name}\n");
        for (index, address) in addresses.iter().enumerate() {
            text.push_str(&format!("Address {}: {address}", index + 1));
            if let Some(Answer::Name(name)) = resolver.ask(&*transport, &reverse(address), QueryKind::Ptr).await {
                text.push_str(&format!(" {name}"));
            }
            text.push('\n');
        }
        process.stdout.put(text + if title == "Server:" { "\n" } else { "" });
    }
    0
}

/// The response to a query for a type other than `A`, in the format of BusyBox.
fn nslookup_text(name: &str, answer: &Answer) -> String {
    let records = answer.records(name);
    if records.is_empty() {
        return match answer.status() {
            "NOERROR" => format!("*** Can't find {name}: No answer\n\n"),
            status => format!("** server can't find {name}: {status}\n\n"),
        };
    }
    let line = |(owner, kind, data): Record| {
        let data = data.trim_end_matches('.');
        match kind {
            QueryKind::Srv => format!("{owner}\tservice = {data}\n"),
            QueryKind::Cname => format!("{owner}\tcanonical name = {data}\n"),
            QueryKind::Ptr => format!("{owner}\tname = {data}\n"),
            _ => format!("Name:\t{owner}\nAddress: {data}\n"),
        }
    };
    records.into_iter().map(line).collect::<String>() + "\n"
}

/// `dig [@SERVER] [+short] [+search] [-x] [-t TYPE] NAME [TYPE]`
pub(crate) async fn dig(process: Process, transport: Rc<dyn Transport>) -> i32 {
    report_dig_options(&process, &["+search"]);
    let arguments = &process.args[1..];
    let has = |wanted: &str| arguments.iter().any(|word| word == wanted);
    let mut resolver = Resolver::of(&process.fs());
    let (mut name, mut kind) = ("", QueryKind::A);
    for word in arguments.iter().filter(|word| !word.starts_with(['+', '-'])) {
        match (word.strip_prefix('@'), QueryKind::parse(word)) {
            (Some(server), _) => resolver.server = server.to_owned(),
            (None, Some(wanted)) => kind = wanted,
            (None, None) if word != "IN" => name = word,
            (None, None) => {}
        }
    }
    let asked = if has("-x") { reverse(name) } else { name.trim_end_matches('.').to_owned() };
    if has("-x") {
        kind = QueryKind::Ptr;
    }
    let searched = if has("+search") { asked } else { format!("{asked}.") };
    let Some((full, answer)) = resolver.find(&*transport, &searched, kind).await else {
        no_servers(&process, &resolver);
        return 9;
    };
    if answer == Answer::NoSuchName {
        unknown_name(&process, name);
    }
    let (answers, additional) = (answer.records(&full), answer.additional());
    if has("+short") {
        answers.iter().for_each(|(.., data)| process.stdout.put(format!("{data}\n")));
        return 0;
    }
    let mut text = format!(
        "\n; <<>> DiG 9.18 <<>> {}\n;; Got answer:\n;; ->>HEADER<<- opcode: QUERY, status: {}, id: {}\n;; flags: qr aa rd; QUERY: 1, ANSWER: {}, AUTHORITY: 0, ADDITIONAL: {}\n\n;; QUESTION SECTION:\n;{full}.\t\tIN\t{}\n",
        arguments.join(" "),
        answer.status(),
        process.random() % 65_536,
        answers.len(),
        additional.len(),
        kind.name()
    );
    for (title, records) in [("ANSWER", answers), ("ADDITIONAL", additional)] {
        if !records.is_empty() {
            text.push_str(&format!("\n;; {title} SECTION:\n"));
        }
        let line = |(owner, kind, data): Record| format!("{owner}.\t30\tIN\t{}\t{data}\n", kind.name());
        text.extend(records.into_iter().map(line));
    }
    process.stdout.put(format!("{text}\n;; Query time: 0 msec\n;; SERVER: {0}#53({0}) (UDP)\n\n", resolver.server));
    0
}

/// `host NAME`
pub(crate) async fn host(process: Process, transport: Rc<dyn Transport>) -> i32 {
    let operands = lenient(&process, &Spec::new("").unsupported("-t TYPE, -W SECONDS")).operands;
    let Some(name) = operands.first() else {
        process.eprint("Usage: host [-aCdilrTvVw] [-c class] [-N ndots] [-t type] hostname [server]\n");
        return 1;
    };
    let resolver = Resolver::of(&process.fs());
    match resolver.look_up(&*transport, name).await {
        Found::Addresses(full, addresses) => {
            addresses.iter().for_each(|address| process.stdout.put(format!("{full} has address {address}\n")));
            0
        }
        Found::NoAnswer => no_servers(&process, &resolver),
        _ => {
            unknown_name(&process, name);
            process.stdout.put(format!("Host {name} not found: 3(NXDOMAIN)\n"));
            1
        }
    }
}

/// `getent hosts NAME`
pub(crate) async fn getent(process: Process, transport: Rc<dyn Transport>) -> i32 {
    let files = process.fs();
    let operands = lenient(&process, &Spec::new("")).operands;
    match (operands.first().map(String::as_str), operands.get(1)) {
        (Some("hosts" | "ahosts" | "ahostsv4"), Some(name)) => match resolve(&files, &*transport, name).await {
            Found::Addresses(full, addresses) => {
                addresses.iter().for_each(|address| process.stdout.put(format!("{address:<15} {full}\n")));
                0
            }
            _ => {
                unknown_name(&process, name);
                2
            }
        },
        (Some(table @ ("passwd" | "group")), key) => {
            let all = text(&files, &format!("/etc/{table}"));
            let is_it = |line: &&str| {
                key.is_none_or(|key| line.split(':').next() == Some(key) || line.split(':').nth(2) == Some(key))
            };
            let found: Vec<&str> = all.lines().filter(is_it).collect();
            found.iter().for_each(|line| process.stdout.put(format!("{line}\n")));
            if found.is_empty() { 2 } else { 0 }
        }
        _ => 1,
    }
}
