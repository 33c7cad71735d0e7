//! `iptables` and `iptables-save`: the rules in this node's kernel, which kube-proxy writes, and the user's rules for
//! address translation and for the node's own ports.

use std::rc::Rc;

use machine_api::firewall::{self, Rule, Target};
use machine_api::node::{Chain, Table};
use shell::Process;

use super::{NET_ADMIN, refused, rule_listing};
use crate::system::{text, write};
use program::{Environment, Services};
use shell::options::{self, Spec};

const CHANGES: &str = "-A --append -I --insert -D --delete -R --replace -F --flush -N --new-chain -X --delete-chain -P --policy -C --check -Z --zero";
const OPTIONS: Spec = Spec::new(
    "-t --table TABLE, -L --list [CHAIN], -S --list-rules [CHAIN], --line-numbers, -n --numeric, -V --version",
)
.inert("-w --wait [SECONDS]")
.unsupported("-v --verbose, -x --exact, -c --counters");

/// The user's rules in the table `nat`, in the format of `iptables-save`.
const ADDED: &str = "/run/network/nat";
/// The ports of connections that do not pass the rules in this simulation: ssh, etcd's clients and the API server.
const ALWAYS_OPEN: [u16; 3] = [22, 2_379, 6_443];
/// The port of etcd's peers, whose connections only pass the rules on the nodes of a Kubernetes cluster.
const PEER_PORT: u16 = 2_380;
const NO_RULE: &str = "iptables: Bad rule (does a matching rule exist in that chain?).";

/// Whether packets from an address get the node's own address when they leave the node.
pub fn masquerades(process: &Process, source: std::net::Ipv4Addr) -> bool {
    text(process, ADDED).lines().any(|rule| {
        let words: Vec<&str> = rule.split(' ').collect();
        let after =
            |names: [&str; 2]| words.iter().position(|word| names.contains(word)).and_then(|at| words.get(at + 1));
        let of = after(["-s", "--source"]).and_then(|network| cidr::parse_v4_or_host(network));
        rule.starts_with("-A POSTROUTING ")
            && after(["-j", "--jump"]) == Some(&"MASQUERADE")
            && of.is_none_or(|network| network.contains(&source))
    })
}

/// A rule for the chain `INPUT` in the format of `iptables-save`.
///
/// # Errors
/// The simulation would not enforce it.
fn input_rule(chain: &str, words: &[&str], is_node: bool) -> Result<String, String> {
    let mut pairs: Vec<(&str, String)> = Vec::new();
    for pair in words.chunks(2) {
        let (name, value) = (pair[0], pair.get(1).copied().unwrap_or_default());
        match name {
            "-s" | "--source" | "--src" => {
                pairs.push(("-s", if value.contains('/') { value.into() } else { format!("{value}/32") }))
            }
            "-p" | "--protocol" => pairs.push(("-p", value.into())),
            "--dport" | "--destination-port" => pairs.push(("--dport", value.into())),
            "-j" | "--jump" => pairs.push(("-j", value.into())),
            "-m" if matches!(value, "tcp" | "udp") => {}
            _ => pairs.push((name, value.into())),
        }
    }
    let protocol = pairs.iter().find(|(name, _)| *name == "-p").map(|(_, value)| value.clone());
    if pairs.iter().any(|(name, _)| *name == "--dport") {
        pairs.push(("-m", protocol.ok_or("iptables: unknown option \"--dport\"")?));
    }
    pairs.sort_by_key(|(name, _)| {
        ["-s", "-p", "-m", "--dport", "-j"].iter().position(|known| known == name).unwrap_or(usize::MAX)
    });
    let text = pairs.iter().map(|(name, value)| format!("{name} {value}")).collect::<Vec<_>>().join(" ");
    let rule = Rule::parse(&text).filter(|_| chain == "INPUT");
    let rule = rule.ok_or("iptables: only rules of the chain INPUT with -s, -p, --dport and -j can be changed here")?;

    let mut always_open = ALWAYS_OPEN.into_iter().chain((!is_node).then_some(PEER_PORT));
    match always_open.find(|port| rule.target != Target::Accept && (rule.ports.0..=rule.ports.1).contains(port)) {
        Some(port) => Err(format!("iptables: rules cannot close the port {port} here")),
        None => Ok(text),
    }
}

fn unsupported(process: &Process, why: &str) -> i32 {
    process.notice("Kubarium's iptables has only masquerading, and simple rules in the chain INPUT that leave ssh, the API server and etcd's clients alone: others fail; use a NetworkPolicy for pods, and the diagram to cut off a member or a node.");
    refused(process, why)
}

/// Adds or removes a rule in the table `nat` or `filter`.
fn change(process: &Process, table: &str, is_node: bool) -> i32 {
    let words: Vec<&str> = process.args[1..].iter().map(String::as_str).collect();
    let names = ["-A", "--append", "-I", "--insert", "-D", "--delete", "-C", "--check", "-F", "--flush"];
    let Some(at) = words.iter().position(|word| names.contains(word)) else {
        return unsupported(
            process,
            "iptables: this command is not supported here; rules can be listed with -L and -S",
        );
    };
    if !process.user().can(NET_ADMIN) {
        return refused(process, "iptables: Permission denied (you must be root)");
    }
    let path = match table {
        "nat" => ADDED,
        "filter" => firewall::PATH,
        _ => return unsupported(process, "iptables: only rules of the tables nat and filter can be changed here"),
    };
    let chain = words.get(at + 1).copied().filter(|word| !word.starts_with('-')).unwrap_or_default();
    // `-I CHAIN 1 …` contains the position of the rule.
    let place = words.get(at + 2).and_then(|word| word.parse::<usize>().ok());
    let has_place = place.is_some();
    let mut rest: Vec<&str> = words[..at].to_vec();
    rest.extend(words.iter().skip(if has_place { at + 3 } else { at + 2 }));
    if let Some(table) = rest.iter().position(|word| ["-t", "--table"].contains(word)) {
        rest.drain(table..(table + 2).min(rest.len()));
    }
    rest.retain(|word| !["-w", "--wait"].contains(word));
    let command = words[at].trim_start_matches('-').chars().next();
    let rule = match command {
        Some('F' | 'f') => String::new(),
        Some('D' | 'd') if has_place => String::new(),
        _ if path == ADDED => rest.join(" "),
        _ => match input_rule(chain, &rest, is_node) {
            Ok(rule) => rule,
            Err(why) => return unsupported(process, &why),
        },
    };
    if path == ADDED && rest.iter().any(|word| ["DNAT", "REDIRECT"].contains(word)) {
        process.notice("Kubarium lists your DNAT and REDIRECT rules, but packets do not follow them; use a Service.");
    }
    let (prefix, rule) = (format!("-A {chain} "), format!("-A {chain} {rule}"));
    let mut rules: Vec<String> = text(process, path).lines().map(str::to_owned).collect();
    let of_chain = rules.iter().enumerate().filter(|(_, known)| known.starts_with(&prefix));
    let numbered = of_chain.map(|(at, _)| at).nth(place.unwrap_or(1).saturating_sub(1));
    let found = if has_place { numbered } else { rules.iter().position(|known| *known == rule) };
    match command {
        Some('A' | 'a') => rules.push(rule),
        Some('I' | 'i') => rules.insert(numbered.unwrap_or(rules.len()), rule),
        Some('F' | 'f') => rules.retain(|known| !chain.is_empty() && !known.starts_with(&prefix)),
        Some('C' | 'c') => return if found.is_some() { 0 } else { refused(process, NO_RULE) },
        _ => match found {
            Some(at) => drop(rules.remove(at)),
            None => return refused(process, NO_RULE),
        },
    }
    i32::from(!write(process, path, &rules.iter().map(|rule| format!("{rule}\n")).collect::<String>()))
}

/// The tables of the kernel. The user's rules are at the end of their chains.
async fn tables(process: &Process, found: &Environment) -> Vec<Table> {
    let mut tables = Services::of(found).rules().await.unwrap_or_default();
    // Outside of a cluster, the user's rules are the only ones.
    if tables.is_empty() && !text(process, ADDED).is_empty() {
        let chain = |name: &str| Chain { name: name.to_owned(), is_built_in: true, rules: Vec::new() };
        let chains = ["PREROUTING", "INPUT", "OUTPUT", "POSTROUTING"].map(chain).into();
        tables.push(Table { name: "nat".to_owned(), chains });
    }
    if let Some(nat) = tables.iter_mut().find(|table| table.name == "nat") {
        for (name, rule) in text(process, ADDED).lines().filter_map(|line| line.strip_prefix("-A ")?.split_once(' ')) {
            match nat.chains.iter_mut().find(|chain| chain.name == name) {
                Some(chain) => chain.rules.push(rule.to_owned()),
                None => {
                    nat.chains.push(Chain { name: name.to_owned(), is_built_in: false, rules: vec![rule.to_owned()] })
                }
            }
        }
    }
    // The rules that the simulation enforces come first, so that their numbers are those for `-D`.
    let own = text(process, firewall::PATH);
    let own = own.lines().filter_map(|line| line.strip_prefix("-A INPUT ")).map(str::to_owned);
    let mut chains = tables.iter_mut().filter(|table| table.name == "filter").flat_map(|table| &mut table.chains);
    if let Some(input) = chains.find(|chain| chain.name == "INPUT") {
        input.rules.splice(0..0, own);
    }
    tables
}

pub async fn run(process: &Process, found: &Rc<Environment>) -> i32 {
    if let Some(code) = crate::privileges::iptables(process) {
        return code;
    }
    // A change has the options of a rule, and `change` reads them.
    let is_change = |word: &String| CHANGES.split(' ').any(|name| name == word);
    let end = process.args.iter().position(is_change).unwrap_or(process.args.len());
    let options = match options::parse(process, &OPTIONS, &process.args[1..end]) {
        Ok(options) => options,
        Err(why) => {
            process.eprint(format!(
                "iptables: unknown option \"{}\"
",
                why.option
            ));
            return 2;
        }
    };
    if options.has("--version") {
        process.print(format!("iptables v{} (nf_tables)\n", program::versions::IPTABLES)).await;
        return 0;
    }
    let named = process.args.iter().skip(end).skip_while(|word| !["-t", "--table"].contains(&word.as_str())).nth(1);
    let table = options
        .value("-t --table")
        .or(named.map(String::as_str))
        .unwrap_or(if process.args[0].ends_with("-save") { "" } else { "filter" });
    let mut tables = tables(process, found).await;
    tables.retain(|one| table.is_empty() || one.name == table);
    if process.args[0].ends_with("-save") {
        process.print(tables.iter().map(Table::to_string).collect::<String>()).await;
        return 0;
    }
    let lists = options.has("-L --list");
    if !lists && !options.has("-S --list-rules") {
        return change(process, table, found.node.is_some());
    }
    let chain = options.value("-L --list -S --list-rules").filter(|chain| !chain.is_empty());
    let chains = tables.iter().flat_map(|table| &table.chains);
    let references = |name: &str| {
        let rules = tables.iter().flat_map(|table| &table.chains).flat_map(|chain| &chain.rules);
        rules.filter(|rule| rule.split(' ').skip_while(|word| *word != "-j").nth(1) == Some(name)).count()
    };
    let chains: Vec<&Chain> = chains.filter(|one| chain.is_none_or(|name| name == one.name)).collect();
    if chains.is_empty() && chain.is_some() {
        process.eprint("iptables: No chain/target/match by that name.\n");
        return 1;
    }
    let mut text = String::new();
    for Chain { name, is_built_in, rules } in chains {
        if !lists {
            let declared = if *is_built_in { format!("-P {name} ACCEPT\n") } else { format!("-N {name}\n") };
            text.push_str(&declared);
            rules.iter().for_each(|rule| text.push_str(&format!("-A {name} {rule}\n")));
            continue;
        }
        let number = |number: &dyn std::fmt::Display| {
            if options.has("--line-numbers") { format!("{number:<4} ") } else { String::new() }
        };
        let about = if *is_built_in { "policy ACCEPT".to_owned() } else { format!("{} references", references(name)) };
        if !text.is_empty() {
            text.push('\n');
        }
        text.push_str(&format!("Chain {name} ({about})\n{}{}\n", number(&"num"), rule_listing::HEAD));
        for (at, rule) in rules.iter().enumerate() {
            text.push_str(&format!("{}{}\n", number(&(at + 1)), rule_listing::row(rule, options.has("-n --numeric"))));
        }
    }
    process.print(text).await;
    0
}
