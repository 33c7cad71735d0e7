//! Explains the mistake in a command line, and corrects it. See docs/internals/tips.md.
//!
//! The rules are a function of the [`Evidence`]. If they need to know what another line would do, they ask for a trial
//! in a fork, and are called again with its result. They ask "Why?" for the cause of a fault in the same way.

#![forbid(unsafe_code)]

mod callers;
mod case;
mod causes;
mod declared;
mod etcd;
mod files;
mod finding;
mod helm;
mod kubectl;
mod linux;
mod listings;
mod manifest;
mod privileges;
mod programs;
mod questions;
mod record;
mod removals;
mod runtimes;
mod search;
mod services;
mod source;
mod syntax;
mod text_tools;
mod traps;
mod variables;

pub use etcd::ETCDCTL_ALIAS;
pub use record::{line_effects, line_record, line_version};

use machine_api::tips::{ConnectionCause, FailedConnection, Inquiry, Refusal, Topic};
use protocol::help::Tip;
use shell::record::{Line, Recorder, Stage};
use shell::{JobHandle, Session, Vfs};
use std::rc::Rc;

/// Everything that the rules know.
pub struct Evidence<'a> {
    pub line: &'a Line,
    /// The latest lines of all shells, the oldest first.
    pub lines: &'a [Rc<Line>],
    /// The shell in which the line was typed.
    pub session: &'a Session,
    pub inquiry: &'a Inquiry,
    /// The names of the Kubernetes nodes, beginning with the learner's machine.
    pub nodes: Vec<String>,
    /// `None` until a command is typed at a terminal.
    pub prepared: Option<&'a Prepared>,
    pub reach: Reach,
    pub trials: &'a [Trial],
}

/// The state before the learner's first command.
pub struct Prepared {
    /// Those of each machine.
    pub files: Vec<Vfs>,
    /// In seconds since 1970.
    pub at: u64,
    /// The id of the last line that the setup has run; 0 if there is none.
    pub last_line: u64,
}

/// What a trial can do for a line.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Reach {
    /// It runs in a copy of the same shell.
    Shell,
    /// The shell is in a container, which a fork cannot run. A trial only reads the cluster, from the learner's machine.
    Cluster,
    Nothing,
}

/// A line that has run in a fork.
pub struct Trial {
    pub text: String,
    pub job: JobHandle,
    /// The record of that fork.
    pub recorder: Recorder,
}

/// The result of the rules.
pub enum Verdict {
    /// They need a [`Trial`] of this line.
    Try(String),
    /// They need the cause of this in [`Inquiry::causes`].
    Ask(Topic),
    Tips(Vec<Tip>),
}

/// The type of [`advise`].
pub type Advise = fn(&Evidence<'_>) -> Verdict;

/// False if a line certainly has no tip. This does not need the code of the rules.
pub fn may_have_tips(line: &Line) -> bool {
    let is_suspect = |run: &Rc<shell::record::Run>| {
        run.code() != Some(0)
            || run.has_facts() && !is_plain_listing(line, run)
            || matches!(
                run.words()[0].as_str(),
                "alias" | "awk" | "base64" | "ctr" | "curl" | "docker" | "export" | "journalctl" | "scp" | "set"
            )
            || line.text.contains('>')
    };
    !line.text.is_empty()
        && (line.stage() != Stage::Ended(0)
            || line.runs().iter().any(is_suspect)
            || traps::may_apply(line)
            || questions::may_apply(line))
}

/// Whether a line is only a `kubectl get` without long flags, templates or shell syntax, and has only shown healthy
/// objects. Most visits begin with one.
fn is_plain_listing(line: &Line, run: &shell::record::Run) -> bool {
    matches!(run.words(), [program, verb, ..] if program == "kubectl" && verb == "get")
        && line.text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b" -".contains(&byte))
        && !line.text.contains("--")
        && run.fact::<kube_client::facts::NothingFound>().is_none()
        && run.fact::<kube_client::facts::Shown>().is_none()
}

/// The last error that a server has sent to a failed program of the line. This does not need the rules either.
pub fn last_refusal(line: &Line) -> Option<Refusal> {
    line.runs().iter().rev().filter(|run| run.code() != Some(0)).find_map(|run| {
        if run.fact::<etcd_api::rpc::Status>().is_some() {
            return Some(Refusal::Etcd);
        }

        let status = &run.fact::<kube_client::facts::Refusal>()?.0;
        let code = status["code"].as_u64()?.try_into().ok()?;
        Some(Refusal::Api { code, message: status["message"].text().to_owned() })
    })
}

/// The connection that best explains why a run has reached no server: one that answers and fails the handshake says
/// more than one that is not there.
pub fn failed_connection(run: &shell::record::Run) -> Option<Rc<FailedConnection>> {
    let is_absent = |cause| matches!(cause, ConnectionCause::Refused | ConnectionCause::NoSuchHost);
    run.facts::<FailedConnection>().into_iter().max_by_key(|failure| !is_absent(failure.cause))
}

/// Applies the rules.
pub fn advise(evidence: &Evidence<'_>) -> Verdict {
    search::Search::new(evidence).verdict()
}
