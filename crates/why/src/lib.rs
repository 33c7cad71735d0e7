//! "Why?": the chain of causes behind the state of an object or a failed request, back to the command or fault that
//! started it.
//!
//! A rule is a function that looks at the [`Scene`], adds typed causes to a case, calls the rule of the next cause, and
//! returns a verdict. Rules only read. `wording` makes the sentences once they are done. See `docs/internals/why.md`.

#![forbid(unsafe_code)]

mod access;
mod actions;
mod agreement;
mod autoscalers;
mod blame;
mod case;
mod changes;
mod clients;
mod containers;
mod control_plane;
mod debrief;
mod exits;
mod fields;
mod finding;
mod grants;
mod incident;
mod ingresses;
mod journal;
mod last_command;
mod logs;
mod members;
mod names;
mod nodes;
mod objects;
mod others;
mod overview;
mod peers;
mod pods;
mod policies;
mod processes;
mod repairs;
mod requests;
mod restores;
mod routes;
mod scene;
mod scheduling;
mod services;
mod side_effects;
mod storage;
mod units;
mod verdict;
mod wording;
mod workloads;

pub use debrief::{Tally, debrief};
pub use finding::{Finding, Origin};
pub use incident::postmortem;
pub use journal::Journal;
pub use scene::{Member, Process, Refusal, Scene};
pub use side_effects::side_effects;
pub use wording::notes::NOTES;

use case::Case;
use machine_api::tips::TypedLine;
use machine_api::why::Question;
use protocol::{Subject, Why};
use verdict::BadQuestion;

/// Answers a question about a Kubernetes cluster. Only [`Question::Cluster`] can have several answers.
///
/// # Errors
/// If the question names an unknown kind or client, or an invalid URL.
pub fn of_kubernetes(scene: &dyn Scene, question: &Question) -> Result<Vec<Why>, String> {
    let case = &mut Case::new(scene);
    let answer = match question {
        Question::Cluster => {
            return Ok(overview::cluster(case).iter().map(wording::answer_with_namespace).collect());
        }
        Question::Object(subject) if subject.kind == "unit" => units::subject(case, subject)?,
        Question::Object(subject) => others::subject(case, subject)?,
        Question::Request { url, namespace, from } => requests::url(case, url, namespace, from.as_ref())?,
    };
    Ok(vec![wording::answer(&answer)])
}

/// The fault of an object, or the first one in the cluster for the default subject.
pub fn of_object(scene: &dyn Scene, subject: &Subject) -> Option<Finding> {
    let case = &mut Case::new(scene);
    if *subject == Subject::default() {
        return overview::cluster(case).iter().find_map(Finding::of);
    }
    Finding::of(&others::subject(case, subject).ok()?)
}

/// The fault of a request that a command line has sent over the network of the nodes.
pub fn of_line(_scene: &dyn Scene, _line: &TypedLine) -> Option<Finding> {
    None
}

/// Answers a question about a world with only etcd. It does not refer to the rules for Kubernetes, so the wasm module of
/// such worlds is linked without them.
///
/// # Errors
/// If the question is about an object or a request.
pub fn of_etcd(scene: &dyn Scene, question: &Question) -> Result<Vec<Why>, String> {
    let case = &mut Case::new(scene);
    let answer = match question {
        Question::Cluster => members::overview(case),
        Question::Object(subject) if subject.kind == "unit" => units::subject(case, subject)?,
        _ => return Err(BadQuestion::NoKubernetes.into()),
    };
    Ok(vec![wording::answer(&answer)])
}

/// Explains your last failed command, if it is recent and its cause is known.
pub fn of_last_command(scene: &dyn Scene) -> Option<Why> {
    let case = &mut Case::new(scene);
    let verdict = last_command::explain(case)?;
    Some(wording::answer(&case.close(Subject::default(), verdict)))
}
