//! Finds the addresses in variables, command lines and configuration files.

/// The schemes of URLs that name a host, with the port that their clients use if the URL has none.
const SCHEMES: [(&str, Option<u16>); 13] = [
    ("http", Some(80)),
    ("https", Some(443)),
    ("ws", Some(80)),
    ("redis", Some(6379)),
    ("postgres", Some(5432)),
    ("postgresql", Some(5432)),
    ("mysql", Some(3306)),
    ("mariadb", Some(3306)),
    ("mongodb", Some(27017)),
    ("amqp", Some(5672)),
    ("nats", Some(4222)),
    ("grpc", None),
    ("tcp", None),
];
/// The last words in the names of variables that always hold an address, and of those that may.
const SURE: [&str; 3] = ["HOST", "ADDR", "ADDRESS"];
const LIKELY: [&str; 9] = ["HOSTNAME", "HOSTS", "URL", "URI", "SERVER", "SERVICE", "ENDPOINT", "BACKEND", "UPSTREAM"];
/// The words of a command after which a bare name may be that of a host.
const CLIENTS: [&str; 6] = ["curl", "wget", "nc", "nslookup", "-h", "--host"];
/// Values that look like names.
const NO_HOSTS: [&str; 9] = ["localhost", "true", "false", "yes", "no", "on", "off", "none", "auto"];

/// A word that may be the address of a Service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Address<'a> {
    pub host: &'a str,
    pub port: Option<u16>,
    /// Whether it cannot be anything but an address.
    pub is_sure: bool,
}

/// The addresses in the value of a variable.
pub fn in_variable<'a>(name: &str, value: &'a str) -> Vec<Address<'a>> {
    let ends_with = |words: &[&str]| {
        name.rsplit(['_', '-', '.']).next().is_some_and(|last| words.iter().any(|word| last.eq_ignore_ascii_case(word)))
    };
    match parse(value) {
        Some(address) if ends_with(&SURE) => vec![Address { is_sure: true, ..address }],
        Some(address) if ends_with(&LIKELY) => vec![address],
        _ => in_text(value),
    }
}

/// The addresses in a command line, a script or a configuration file.
pub fn in_text(text: &str) -> Vec<Address<'_>> {
    let (mut all, mut upstreams) = (Vec::new(), Vec::new());
    let lines = text.lines().filter(|line| !line.trim_start().starts_with('#'));
    for statement in lines.flat_map(|line| line.split([';', '|', '&'])) {
        let (mut is_client, mut previous) = (false, "");
        for word in statement.split([' ', '\t', '"', '\'', ',', '=', '(', ')']).filter(|word| !word.is_empty()) {
            // In nginx, a URL can name such a group of servers.
            upstreams.extend((previous == "upstream").then_some(word));
            all.extend(parse(word).filter(|address| is_client || address.is_sure || address.port.is_some()));
            (is_client, previous) = (is_client || CLIENTS.contains(&word), word);
        }
    }
    all.retain(|address| !(address.is_sure && upstreams.contains(&address.host)));
    all
}

fn parse(word: &str) -> Option<Address<'_>> {
    let (scheme, rest) = match word.trim_start_matches("jdbc:").split_once("://") {
        Some((scheme, rest)) => (Some(SCHEMES.iter().find(|(known, _)| *known == scheme)?), rest),
        None => (None, word),
    };
    let authority = rest.split(['/', '?']).next()?.rsplit('@').next()?;
    let (host, port) = match authority.split_once(':') {
        Some((host, port)) => (host, port.parse().ok()),
        None => (authority, scheme.and_then(|(_, port)| *port)),
    };
    let is_name = host.starts_with(|first: char| first.is_ascii_lowercase())
        && host.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-' | b'.'));
    (is_name && host.len() <= 253 && !NO_HOSTS.contains(&host)).then_some(Address {
        host,
        port,
        is_sure: scheme.is_some(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(found: &[Address], expected: &[(&str, Option<u16>, bool)]) {
        assert_eq!(found.iter().map(|one| (one.host, one.port, one.is_sure)).collect::<Vec<_>>(), expected);
    }

    #[test]
    fn the_name_of_a_variable_says_whether_a_word_is_a_host() {
        check(&in_variable("DB_HOST", "db"), &[("db", None, true)]);
        check(&in_variable("CART_SERVICE", "cart:7070"), &[("cart", Some(7070), false)]);
        check(&in_variable("DSN", "postgres://me:secret@db/shop?ssl=no"), &[("db", Some(5432), true)]);
        for (name, value) in [("DB_USER", "db"), ("HOST", "0.0.0.0"), ("CHECK_HOST", "true"), ("URL", "s3://bucket")] {
            check(&in_variable(name, value), &[]);
        }
    }

    #[test]
    fn only_a_client_takes_a_bare_name() {
        check(&in_text("wget -qO- web; echo api"), &[("web", None, false)]);
        check(&in_text("# http://old\nproxy_pass http://api:8080;"), &[("api", Some(8080), true)]);
        check(&in_text("upstream all { server api:80; }\nproxy_pass http://all;"), &[("api", Some(80), false)]);
        check(&in_text("curl http://$TARGET http://localhost"), &[]);
    }
}
