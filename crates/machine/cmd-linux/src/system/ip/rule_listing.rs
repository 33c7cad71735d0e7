//! A rule as `iptables -L` shows it. Each match and target has words of its own for its options (iptables, `extensions`).

pub(super) const HEAD: &str = "target     prot opt source               destination         ";
const ANYWHERE: &str = "0.0.0.0/0";
/// The ports of a cluster that have a name in Debian's `/etc/services`.
const SERVICES: [(&str, &str); 8] = [
    ("22", "ssh"),
    ("53", "domain"),
    ("80", "http"),
    ("443", "https"),
    ("3306", "mysql"),
    ("5432", "postgresql"),
    ("6379", "redis"),
    ("8080", "http-alt"),
];

/// An option of a rule.
struct Part<'a> {
    name: &'a str,
    value: String,
    is_negated: bool,
}

/// Splits a rule in the format of `iptables-save`.
fn parse(rule: &str) -> Vec<Part<'_>> {
    let mut parts: Vec<Part> = Vec::new();
    let (mut is_quoted, mut is_negated) = (false, false);

    for word in rule.split(' ') {
        if !is_quoted && word == "!" {
            is_negated = true;
        } else if !is_quoted && word.starts_with('-') {
            parts.push(Part { name: word, value: String::new(), is_negated: std::mem::take(&mut is_negated) });
        } else if let Some(Part { value, .. }) = parts.last_mut() {
            if !value.is_empty() {
                value.push(' ');
            }
            value.push_str(word.trim_matches('"'));
            is_quoted ^= word.matches('"').count() == 1;
        }
    }
    parts
}

/// The line for a rule. `is_numeric` keeps addresses and ports from getting names.
pub(super) fn row(rule: &str, is_numeric: bool) -> String {
    let parts = parse(rule);
    let (mut target, mut protocol) = ("", (' ', "all"));
    let (mut source, mut destination) = ((' ', ANYWHERE), (' ', ANYWHERE));
    let mut others = Vec::new();
    for part in &parts {
        let cell = (if part.is_negated { '!' } else { ' ' }, part.value.as_str());
        match part.name {
            "-j" | "--jump" => target = &part.value,
            "-p" | "--protocol" => protocol = cell,
            "-s" | "--source" | "--src" => source = cell,
            "-d" | "--destination" | "--dst" => destination = cell,
            // Only `-v` shows the interfaces.
            "-i" | "--in-interface" | "-o" | "--out-interface" => {}
            _ => others.push(part),
        }
    }

    let mut details: Vec<String> = Vec::new();
    for part in others {
        // An option for a port loads the match of its protocol.
        if port_label(part.name).is_some() && !details.iter().any(|detail| detail == protocol.1) {
            details.push(protocol.1.to_owned());
        }
        details.extend(describe(part, target, is_numeric));
    }
    if target == "REJECT" && !parts.iter().any(|part| part.name == "--reject-with") {
        details.push("reject-with icmp-port-unreachable".to_owned());
    }

    let [source, destination] = [source, destination].map(|(sign, range)| {
        let range = if range == ANYWHERE && !is_numeric { "anywhere" } else { range.trim_end_matches("/32") };
        format!("{sign}{range:<19} ")
    });
    let details: String = details.iter().map(|detail| format!(" {detail}")).collect();
    format!("{target:<9} {}{:<4} -- {source}{destination}{details}", protocol.0, protocol.1)
}

fn port_label(option: &str) -> Option<&'static str> {
    match option {
        "--sport" | "--source-port" => Some("spt"),
        "--dport" | "--destination-port" => Some("dpt"),
        _ => None,
    }
}

/// The words for an option in the last column; `None` if it has none.
fn describe(Part { name, value, is_negated }: &Part, target: &str, is_numeric: bool) -> Option<String> {
    let (sign, not) = if *is_negated { ("!", "! ") } else { ("", "") };
    if let Some(label) = port_label(name) {
        let service = SERVICES.iter().find(|(port, _)| port == value && !is_numeric);
        let plural = if value.contains(':') { "s" } else { "" };
        return Some(format!("{label}{plural}:{sign}{}", service.map_or(value.as_str(), |(_, name)| name)));
    }

    let word = name.trim_start_matches('-');
    Some(match word {
        "m" | "match" => match value.as_str() {
            "comment" | "conntrack" | "mark" | "state" => return None,
            "addrtype" => "ADDRTYPE match".to_owned(),
            "recent" => "recent:".to_owned(),
            _ => value.clone(),
        },
        "comment" => format!("/* {value} */"),
        "mark" => format!("mark match {not}{value}"),
        "src-type" | "dst-type" => format!("{word} {sign}{value}"),
        "set" => "SET".to_owned(),
        "rcheck" => format!("{not}CHECK"),
        "seconds" | "mask" => format!("{word}: {value}"),
        "name" => format!("name: {value} side: source"),
        "rsource" => return None,
        "to" | "to-port" | "to-ports" if target == "REDIRECT" => format!("redir ports {value}"),
        "to-ports" => format!("masq ports: {value}"),
        "to" | "to-destination" | "to-source" => format!("to:{value}"),
        "set-mark" | "set-xmark" => match value.split_once('/') {
            Some((mark, mask)) if mark == mask => format!("MARK or {mark}"),
            Some(_) => format!("MARK xset {value}"),
            None => format!("MARK set {value}"),
        },
        // Most options appear under their own name.
        _ => format!("{not}{word} {value}").trim_end().to_owned(),
    })
}
