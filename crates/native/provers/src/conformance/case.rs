//! A recorded case: commands and operations on real servers, with the recorded output.

use serde::{Deserialize, Deserializer, Serialize};
use std::collections::BTreeMap;

/// A file of recorded cases.
#[derive(Clone, Debug, Deserialize)]
pub struct Case {
    pub name: String,
    pub setup: Setup,
    /// Why the recording differs from the upstream tool. A note about packaging excludes the case from the score.
    #[serde(default)]
    pub fidelity: String,
    pub steps: Vec<Step>,
}

/// The initial world of a case.
#[derive(Clone, Debug, Deserialize)]
pub struct Setup {
    /// The number of members: 0 (no server at all), 1 or 3.
    pub members: u8,
    /// The version of etcd and etcdctl.
    pub version: String,
    /// TLS with the PKI of a kubeadm control plane.
    #[serde(default)]
    pub tls: bool,
    /// Adds a second cluster with one member, the target of the mirror.
    #[serde(default)]
    pub extra: bool,
    /// Additional server flags, comma-separated.
    #[serde(default)]
    pub args: String,
}

/// A step: a command, the start or end of one in a second terminal, or an operation on the servers.
#[derive(Clone, Debug, Deserialize)]
pub struct Step {
    pub cmd: Option<String>,
    /// The duration in each recording, in milliseconds.
    #[serde(default)]
    ms: Vec<u64>,
    /// The streams from one recording. In the others, placeholders mark the parts that differ.
    #[serde(default)]
    sample: BTreeMap<String, json::Value>,
    pub bg: Option<String>,
    pub end: Option<String>,
    pub signal: Option<String>,
    pub op: Option<String>,
    #[serde(default)]
    pub args: Vec<String>,
    #[serde(default)]
    hung: bool,
    stdout: Option<String>,
    stderr: Option<String>,
    code: Option<i32>,
    codes: Option<Vec<i32>>,
    #[serde(default)]
    varies: BTreeMap<String, Varies>,
}

/// How a stream differed between recordings: one word or several.
#[derive(Clone, Debug)]
struct Varies(Vec<String>);

impl<'de> Deserialize<'de> for Varies {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        #[derive(Deserialize)]
        #[serde(untagged)]
        enum Form {
            One(String),
            Several(Vec<String>),
        }
        Ok(Self(match Form::deserialize(deserializer)? {
            Form::One(word) => vec![word],
            Form::Several(words) => words,
        }))
    }
}

/// The recorded result of a step with output.
#[derive(Clone, Debug)]
pub struct Expected {
    pub stdout: String,
    pub stderr: String,
    /// The accepted exit codes.
    pub codes: Vec<i32>,
    varies: BTreeMap<String, Varies>,
}

impl Expected {
    /// How a stream varies, as a joined text; empty if it does not.
    pub fn varies(&self, stream: &str) -> String {
        self.varies.get(stream).map(|how| how.0.join(" ")).unwrap_or_default()
    }
}

impl Case {
    /// Whether the case counts in the score.
    pub fn scored(&self) -> bool {
        !self.fidelity.contains("packag")
    }
}

impl Case {
    /// When the recording of the case began, in seconds since 1970, if its output contains a time. The ids of added
    /// members depend on the second at which they are added.
    pub fn began(&self) -> Option<u64> {
        let mut passed = 0;
        for step in &self.steps {
            passed += match (step.op.as_deref(), &step.args[..]) {
                (Some("sleep"), [seconds]) => (seconds.parse::<f64>().unwrap_or(0.0) * 1000.0) as u64,
                _ => step.ms.first().copied().unwrap_or(0),
            };
            if let Some(ended) = step.last_time_shown() {
                return Some(ended.saturating_sub(passed) / 1000);
            }
        }
        None
    }
}

impl Step {
    /// The last time in the log lines that the step printed, in milliseconds since 1970.
    fn last_time_shown(&self) -> Option<u64> {
        let text = self.sample.get("stderr")?.as_str()?;
        let start = text.rfind("\"ts\":\"")? + 6;
        parse_time(text.get(start..start + 23)?)
    }

    /// The result to compare with; `None` for steps that do not count.
    pub fn expected(&self) -> Option<Expected> {
        let stdout = self.stdout.clone().filter(|_| !self.hung)?;
        let codes = self.codes.clone().filter(|codes| !codes.is_empty());
        Some(Expected {
            stdout,
            stderr: self.stderr.clone().unwrap_or_default(),
            codes: codes.unwrap_or_else(|| self.code.into_iter().collect()),
            varies: self.varies.clone(),
        })
    }

    /// The subcommand to which a step counts, as in the original scoring script.
    pub fn label(&self) -> String {
        let Some(cmd) = &self.cmd else { return "background".into() };
        let words: Vec<&str> = cmd
            .split(|c: char| !(c.is_alphanumeric() || c == '_' || c == '-'))
            .filter(|word| !word.is_empty())
            .collect();
        if !words.iter().any(|word| matches!(*word, "etcdctl" | "etcdutl")) {
            return "shell".into();
        }
        words.into_iter().find(|word| SUBCOMMANDS.contains(word)).unwrap_or("other").into()
    }
}

/// Parses `2026-11-22T00:59:48.139` to milliseconds since 1970.
fn parse_time(text: &str) -> Option<u64> {
    let number = |range: std::ops::Range<usize>| text.get(range)?.parse::<u64>().ok();
    let (year, month, day) = (number(0..4)?, number(5..7)?, number(8..10)?);
    // Days since 1970, calculated with years that begin in March.
    let (year, month) = if month > 2 { (year, month - 3) } else { (year - 1, month + 9) };
    let days = 365 * year + year / 4 - year / 100 + year / 400 + (153 * month + 2) / 5 + day - 719_469;
    let seconds = days * 86_400 + number(11..13)? * 3600 + number(14..16)? * 60 + number(17..19)?;
    Some(seconds * 1000 + number(20..23)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn start_of_a_case_is_derived_from_its_first_timestamp() {
        let case = r#"{"name":"n","setup":{"members":1,"version":"3.5.30"},"steps":[
            {"op":"sleep","args":["6"]},
            {"cmd":"x","stdout":"","code":1,"ms":[139,50],"sample":{"stderr":"{\"ts\":\"2026-11-22T00:59:48.139013Z\"}"}}]}"#;
        let case: Case = serde_json::from_str(case).expect("it is one");
        assert_eq!(case.began(), Some(1_795_309_182));
    }
}

const SUBCOMMANDS: &[&str] = &[
    "alarm",
    "auth",
    "check",
    "compaction",
    "defrag",
    "del",
    "elect",
    "endpoint",
    "get",
    "help",
    "lease",
    "lock",
    "make-mirror",
    "member",
    "move-leader",
    "put",
    "role",
    "snapshot",
    "txn",
    "user",
    "version",
    "watch",
    "set",
    "ls",
    "mk",
    "mkdir",
    "rm",
    "rmdir",
    "update",
    "updatedir",
    "setdir",
    "exec-watch",
    "cluster-health",
    "backup",
    "import",
];

/// The simulation's output for a step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    pub stdout: String,
    pub stderr: String,
    pub code: i32,
}

/// The simulation's answers to a case, in the format of the original scoring script: `null` for a step without output.
#[derive(Clone, Debug, Serialize)]
pub struct Answers {
    pub name: String,
    pub steps: Vec<Option<Answer>>,
}
