//! Name resolution like that of a C library.

use container_api::{Answer, QueryKind};
use shell::Files;

use crate::transport::Transport;

/// How often the C library queries a name server (`resolv.conf(5)`).
pub const ATTEMPTS: u32 = 2;

/// The result of a name lookup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Found {
    /// The full name with its addresses.
    Addresses(String, Vec<String>),
    NoSuchName,
    /// The server could not answer the query.
    Failed,
    /// No server answered.
    NoAnswer,
}

/// `/etc/resolv.conf`: the name server, the search domains, and the number of dots from which a name is first tried
/// without them.
pub struct Resolver {
    pub server: String,
    pub search: Vec<String>,
    pub dots: usize,
}

pub fn text(files: &Files, path: &str) -> String {
    String::from_utf8_lossy(&files.read(path).unwrap_or_default()).into_owned()
}

impl Resolver {
    pub fn of(files: &Files) -> Self {
        let mut resolver = Self { server: String::new(), search: Vec::new(), dots: 1 };
        for line in text(files, "/etc/resolv.conf").lines() {
            let mut words = line.split_whitespace();
            match words.next() {
                Some("nameserver") if resolver.server.is_empty() => {
                    resolver.server = words.next().unwrap_or_default().to_owned();
                }
                Some("search") => resolver.search = words.map(str::to_owned).collect(),
                Some("options") => {
                    let dots = words.find_map(|word| word.strip_prefix("ndots:")?.parse().ok());
                    resolver.dots = dots.unwrap_or(1);
                }
                _ => {}
            }
        }
        resolver
    }

    pub async fn ask(&self, transport: &dyn Transport, name: &str, kind: QueryKind) -> Option<Answer> {
        for _ in 0..ATTEMPTS {
            if let Some(answer) = transport.query(&self.server, name, kind).await {
                return Some(answer);
            }
        }
        None
    }

    /// The names to query for a name, with and without the search domains.
    pub fn candidates(&self, name: &str) -> Vec<String> {
        let plain = name.trim_end_matches('.').to_owned();
        let mut candidates: Vec<String> = Vec::new();
        if !name.ends_with('.') {
            candidates = self.search.iter().map(|domain| format!("{plain}.{domain}")).collect();
        }
        let as_it_stands = if plain.matches('.').count() >= self.dots { 0 } else { candidates.len() };
        candidates.insert(as_it_stands, plain);
        candidates
    }

    /// Queries a name until it is found. Returns the full name and the response; `None` if no server answers.
    pub async fn find(&self, transport: &dyn Transport, name: &str, kind: QueryKind) -> Option<(String, Answer)> {
        let mut last = (name.trim_end_matches('.').to_owned(), Answer::NoSuchName);
        for candidate in self.candidates(name) {
            match self.ask(transport, &candidate, kind).await? {
                Answer::NoSuchName => {}
                Answer::ServerFailure => last.1 = Answer::ServerFailure,
                answer => return Some((candidate, answer)),
            }
        }
        Some(last)
    }

    pub async fn look_up(&self, transport: &dyn Transport, name: &str) -> Found {
        let mut failed = false;
        for candidate in self.candidates(name) {
            match self.ask(transport, &candidate, QueryKind::A).await {
                Some(Answer::Addresses(addresses)) => return Found::Addresses(candidate, addresses),
                Some(Answer::Alias(name, addresses)) if !addresses.is_empty() => {
                    return Found::Addresses(name, addresses);
                }
                Some(Answer::ServerFailure) => failed = true,
                Some(_) => {}
                None => return Found::NoAnswer,
            }
        }
        if failed { Found::Failed } else { Found::NoSuchName }
    }
}

pub fn is_address(name: &str) -> bool {
    name.parse::<std::net::IpAddr>().is_ok()
}

/// The address of a name in `/etc/hosts`.
pub fn listed(files: &Files, name: &str) -> Option<String> {
    hosts(files).into_iter().find(|(known, _)| known == name).map(|(_, address)| address)
}

/// The names in `/etc/hosts` with their IPv4 addresses.
pub fn hosts(files: &Files) -> Vec<(String, String)> {
    let mut found = Vec::new();
    for line in text(files, "/etc/hosts").lines().filter(|line| !line.starts_with('#')) {
        let mut words = line.split_whitespace();
        let Some(address) = words.next().filter(|address| address.contains('.')) else { continue };
        found.extend(words.map(|name| (name.to_owned(), address.to_owned())));
    }
    found
}

/// Resolves a name like `getaddrinfo`: with `/etc/hosts`, then with the name server.
pub async fn resolve(files: &Files, transport: &dyn Transport, name: &str) -> Found {
    if is_address(name) {
        return Found::Addresses(name.to_owned(), vec![name.to_owned()]);
    }
    if let Some(address) = listed(files, name) {
        return Found::Addresses(name.to_owned(), vec![address]);
    }
    Resolver::of(files).look_up(transport, name).await
}
