//! All sentences of the crate, and the commands below them. Each module words the causes of the rules with the same name.
//! It sees no [`crate::Scene`], and no rule sees its result.

mod access;
mod actions;
mod agreement;
mod autoscalers;
mod blame;
mod clients;
mod containers;
mod control_plane;
pub mod debrief;
mod exits;
mod ingresses;
mod last_command;
mod logs;
mod members;
mod names;
mod nodes;
mod others;
mod overview;
mod pods;
mod policies;
mod processes;
mod repairs;
mod requests;
mod restores;
mod routes;
mod scheduling;
mod services;
pub mod side_effects;
mod storage;
mod units;
mod verdict;
mod words;
mod workloads;

use crate::case::Answer;
use protocol::{Step, Why};

/// The most steps of an answer.
const STEPS_MAX: usize = 24;

/// Puts an answer into words. Two causes can have the same sentence, which is then only said once.
pub fn answer(Answer { subject, verdict, chain }: Answer) -> Why {
    let mut steps: Vec<Step> = Vec::new();
    for step in chain.iter().map(|link| link.step()) {
        if steps.len() < STEPS_MAX && steps.iter().all(|said| said.text != step.text) {
            steps.push(step);
        }
    }
    Why { subject, question: verdict::question(&verdict), steps, ..Why::default() }
}

/// Like [`answer`], for one of several answers about a whole cluster.
pub fn answer_with_namespace(found: Answer) -> Why {
    let mut why = answer(found);
    if !matches!(why.subject.namespace.as_str(), "" | "default") {
        why.question += &format!(" (namespace {})", why.subject.namespace);
    }
    why
}

/// A sentence that no command shows. It only gets a capital letter if it begins with an article, because names keep
/// their spelling.
fn say(text: impl Into<String>) -> Step {
    let text = text.into();
    Step { text: text.strip_prefix("the ").map(|rest| format!("The {rest}")).unwrap_or(text), ..Step::default() }
}

/// A sentence with the command that shows the same.
fn show(text: impl Into<String>, command: impl Into<String>) -> Step {
    Step { command: Some(command.into()), ..say(text) }
}
