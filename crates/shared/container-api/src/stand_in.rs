//! What a pod says about its stand-in, which runs in place of a program that Kubarium does not have.

use crate::addresses::{self, Address};
use net::Peer;
use serde::{Deserialize, Serialize};

/// The start of the annotations with which a pod describes its application.
pub const STAND_IN: &str = "stand-in.kubarium/";
/// The tools that an unknown image has besides those of its base, separated by spaces.
pub const STAND_IN_TOOLS: &str = "curl dig host jq nc netstat nslookup ping ps wget";
/// The most servers to which a stand-in connects.
pub const PEERS_MAX: usize = 12;
/// A longer value is data, not a setting.
const SETTING_MAX: usize = 4 << 10;

/// The stand-in of a container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StandIn {
    /// The image as the pod names it, even if it is built on another one.
    pub image: String,
    /// Empty outside of a cluster.
    pub pod: String,
    /// The names of its variables, without those that the kubelet adds for Services.
    pub settings: Vec<String>,
    pub traits: Traits,
    /// Whether its pod expects it to end.
    pub is_task: bool,
    pub wiring: Wiring,
    /// Its HTTP responses: path, status and body. Without any, it answers every path.
    pub responses: Vec<(String, u16, String)>,
    /// The servers without which it does not start.
    pub needs: Vec<Peer>,
    /// The servers that the variables of its image name.
    pub image_peers: Vec<Peer>,
    /// The annotations whose values cannot be read, each with the form that it needs.
    pub mistakes: Vec<(String, String)>,
}

/// What the kubelet infers from a pod and the current Services.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Wiring {
    /// They only count if [`Traits::ports`] is not set.
    pub ports: Vec<u16>,
    pub peers: Vec<Peer>,
}

/// What both annotations and the description of an image can state. Times are in microseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Traits {
    pub ports: Option<Vec<u16>>,
    /// The time before it listens.
    pub startup: Option<u64>,
    /// The bytes that it allocates.
    pub memory: Option<u64>,
    /// The time after its start-up at which it ends.
    pub runs: Option<u64>,
    pub exit_code: Option<u8>,
}

impl Traits {
    /// Their names, each with an example of a value.
    pub const NAMES: [(&str, &str); 5] = [
        ("ports", "8080,9090"),
        ("startup-seconds", "30"),
        ("memory", "200Mi"),
        ("run-seconds", "30"),
        ("exit-code", "1"),
    ];

    /// Sets one by its name; `None` if the value is invalid. `bytes` reads a quantity.
    pub fn set(&mut self, name: &str, text: &str, bytes: fn(&str) -> i64) -> Option<()> {
        let seconds = || text.parse::<u32>().ok().map(|seconds| u64::from(seconds) * 1_000_000);
        let ports = text.split([',', ' ']).filter(|port| !port.is_empty()).map(|port| port.parse().ok());
        match name {
            "ports" => self.ports = Some(ports.collect::<Option<_>>()?),
            "startup-seconds" => self.startup = Some(seconds()?),
            "memory" => self.memory = Some(u64::try_from(bytes(text)).ok().filter(|bytes| *bytes > 0)?),
            "run-seconds" => self.runs = Some(seconds()?),
            "exit-code" => self.exit_code = Some(text.parse().ok()?),
            _ => return None,
        }
        Some(())
    }

    /// Fills in what it does not state.
    #[must_use]
    pub fn or(self, other: &Self) -> Self {
        Self {
            ports: self.ports.or_else(|| other.ports.clone()),
            startup: self.startup.or(other.startup),
            memory: self.memory.or(other.memory),
            runs: self.runs.or(other.runs),
            exit_code: self.exit_code.or(other.exit_code),
        }
    }
}

/// The servers that variables and arguments may name, each with whether the text can hardly mean anything else.
pub fn named_peers(env: &[(String, String)], args: &[String]) -> Vec<(Peer, bool)> {
    let mut settings: Vec<(&str, &str)> = env.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
    let mut flag = None;
    for word in args {
        let is_flag = word.starts_with('-');
        let pair = word.split_once('=').filter(|_| is_flag);
        settings.push(pair.unwrap_or((flag.unwrap_or("the command"), word)));
        flag = (is_flag && pair.is_none()).then_some(word.as_str());
    }
    settings.retain(|(name, value)| value.len() <= SETTING_MAX && !name.to_ascii_lowercase().contains("image"));
    // `DB_PORT` belongs to `DB_HOST`.
    let port_beside = |name: &str| {
        let start = name.trim_end_matches(char::is_alphabetic);
        let is_port = |other: &str| other.strip_prefix(start).is_some_and(|end| end.eq_ignore_ascii_case("port"));
        settings.iter().find(|(other, _)| is_port(other))?.1.parse().ok()
    };
    let found = settings
        .iter()
        .flat_map(|(name, value)| addresses::in_variable(name, value).into_iter().map(move |one| (*name, one)));
    let peer = |(name, Address { host, port, is_sure }): (&str, Address)| {
        // A small number after a colon is more likely a version.
        let is_sure = is_sure || port.is_some_and(|port| port >= 80);
        (Peer { host: host.to_owned(), port: port.or_else(|| port_beside(name)), source: name.to_owned() }, is_sure)
    };
    found.take(4 * PEERS_MAX).map(peer).collect()
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_host_takes_the_port_beside_it() {
        let env = [("DB_HOST", "db"), ("DB_PORT", "5432"), ("PORT", "80"), ("JOB_IMAGE", "tool:2024"), ("USER", "db")];
        let args = ["--cache-host", "redis", "--api=api:8080", "-v", "--x=1", "http://web"].map(str::to_owned);
        let found = super::named_peers(&env.map(|(name, value)| (name.to_owned(), value.to_owned())), &args);
        let found: Vec<String> = found.iter().map(|(peer, _)| format!("{} {peer}", peer.source)).collect();
        assert_eq!(found, ["DB_HOST db:5432", "--cache-host redis", "--api api:8080", "the command web:80"]);
    }
}
