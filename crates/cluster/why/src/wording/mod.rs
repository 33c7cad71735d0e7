//! All sentences of the crate, and the commands below them. Each module words the causes of the rules with the same name.
//! It sees no [`crate::Scene`], and no rule sees its result.

mod access;
mod actions;
mod agreement;
mod autoscalers;
mod blame;
mod calls;
mod clients;
mod containers;
mod control_plane;
pub mod debrief;
mod defaults;
mod exits;
mod ingresses;
mod inquest;
pub mod labels;
mod last_command;
mod logs;
mod loopback;
mod members;
mod names;
mod nodes;
pub mod notes;
mod others;
mod overview;
mod pods;
pub mod policies;
mod processes;
mod registry;
mod repairs;
mod requests;
pub mod restores;
mod routes;
mod scheduling;
mod sent;
mod services;
pub mod side_effects;
mod signing;
mod stand_ins;
mod storage;
mod units;
mod verdict;
mod words;
mod workloads;

pub use words::shell_word;

use crate::case::{Answer, Purpose};
use protocol::{Step, Why};

/// The most steps of an answer.
const STEPS_MAX: usize = 24;
/// The most sentences that continue the one with the cause.
const DETAILS_MAX: usize = 2;

/// Puts an answer into words. Two causes can have the same sentence, which is then only said once.
pub fn answer(found: &Answer) -> Why {
    let mut steps: Vec<Step> = Vec::new();
    for step in found.chain.iter().map(|link| link.step()) {
        if steps.len() < STEPS_MAX && steps.iter().all(|said| said.text != step.text) {
            steps.push(step);
        }
    }

    let note = found.first_fault().iter().rev().find_map(|link| link.note()).or(notes::of_verdict(&found.verdict));
    Why {
        subject: found.subject.clone(),
        question: verdict::question(&found.verdict),
        steps,
        note: note.filter(|_| !found.verdict.is_fine()).map(str::to_owned),
        progress: None,
    }
}

/// The deepest cause of an answer's first fault, in sentences that can stand alone; `None` if it has none, or the
/// symptom may only need time.
pub fn cause(found: &Answer) -> Option<String> {
    let links = found.first_fault();
    let start = links
        .iter()
        .rposition(|link| matches!(link.purpose(), Purpose::Fact | Purpose::Waiting | Purpose::Unhindered))?;
    let (first, rest) = links[start..].split_first().filter(|(first, _)| first.purpose() == Purpose::Fact)?;

    let details = rest.iter().filter(|link| link.purpose() == Purpose::Detail).take(DETAILS_MAX);
    let sentences: Vec<String> = std::iter::once(first).chain(details).map(|link| link.step().text).collect();
    Some(sentences.join(" "))
}

/// Like [`answer`], for one of several answers about a whole cluster.
pub fn answer_with_namespace(found: &Answer) -> Why {
    let mut why = answer(found);
    if !matches!(why.subject.namespace.as_str(), "" | "default") {
        why.question += &format!(" (namespace {})", why.subject.namespace);
    }
    why
}

/// Removes the answers that an earlier one contains, and shortens those that end like an earlier one.
pub fn drop_repetitions(answers: &mut Vec<Why>) {
    let mut said: Vec<Step> = Vec::new();
    answers.retain_mut(|why| {
        let Some(last_new) = why.steps.iter().rposition(|step| !said.contains(step)) else { return false };
        if why.steps.len() > last_new + 2 {
            why.steps.truncate(last_new + 1);
            why.steps.push(say("The further causes are the same as above."));
        }
        said.extend(why.steps.iter().cloned());
        true
    });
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
