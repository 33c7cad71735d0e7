//! Explains the mistake in a command line, and corrects it. See docs/internals/tips.md.
//!
//! The rules are a function of the [`Evidence`]. If they need to know what another line would do, they ask for a trial
//! in a fork, and are called again with its result.

#![forbid(unsafe_code)]

mod case;
mod declared;
mod etcd;
mod files;
mod finding;
mod helm;
mod kubectl;
mod linux;
mod manifest;
mod privileges;
mod programs;
mod questions;
mod runtimes;
mod search;
mod services;
mod source;
mod syntax;
mod text_tools;
mod traps;
mod variables;

use machine_api::tips::{Inquiry, Refusal};
use protocol::help::Tip;
use shell::record::{Line, Recorder, Stage};
use shell::{JobHandle, Session, Vfs};

/// Everything that the rules know.
pub struct Evidence<'a> {
    pub line: &'a Line,
    /// The shell in which the line was typed.
    pub session: &'a Session,
    pub inquiry: &'a Inquiry,
    /// The names of the Kubernetes nodes, beginning with the learner's machine.
    pub nodes: Vec<String>,
    /// The files of the machines before the learner's first command.
    pub prepared_files: &'a [Vfs],
    /// Whether a fork can run a line in that shell. It cannot in a container.
    pub can_try: bool,
    pub trials: &'a [Trial],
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
    Tip(Option<Tip>),
}

/// The type of [`advise`].
pub type Advise = fn(&Evidence<'_>) -> Verdict;

/// False if a line certainly has no tip. This does not need the code of the rules.
pub fn may_have_tips(line: &Line) -> bool {
    let is_suspect = |run: &std::rc::Rc<shell::record::Run>| {
        run.code() != Some(0)
            || run.has_facts() && !is_plain_listing(line, run)
            || matches!(
                run.args[0].as_str(),
                "alias" | "awk" | "base64" | "ctr" | "docker" | "export" | "journalctl" | "scp" | "set"
            )
            || line.text.contains('>')
    };
    !line.text.is_empty()
        && (line.stage() != Stage::Ended(0)
            || line.runs().iter().any(is_suspect)
            || traps::may_apply(line)
            || questions::may_apply(line))
}

/// Whether a line is only a `kubectl get` without long flags, templates or shell syntax, and has found something. Most
/// visits begin with one.
fn is_plain_listing(line: &Line, run: &shell::record::Run) -> bool {
    matches!(&run.args[..], [program, verb, ..] if program == "kubectl" && verb == "get")
        && line.text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b" -".contains(&byte))
        && !line.text.contains("--")
        && run.fact::<kube_client::facts::NothingFound>().is_none()
}

/// The last error that a server has sent to a failed program of the line. This does not need the rules either.
pub fn last_refusal(line: &Line) -> Option<Refusal> {
    line.runs().iter().rev().filter(|run| run.code() != Some(0)).find_map(|run| {
        if let Some(status) = run.fact::<etcd_api::rpc::Status>() {
            return Some(Refusal::Etcd { message: status.message.clone() });
        }

        let status = &run.fact::<kube_client::facts::Refusal>()?.0;
        let code = status["code"].as_u64()?.try_into().ok()?;
        Some(Refusal::Api { code, message: status["message"].text().to_owned() })
    })
}

/// Applies the rules.
pub fn advise(evidence: &Evidence<'_>) -> Verdict {
    search::Search::new(evidence).verdict()
}
