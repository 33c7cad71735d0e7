//! "Why?": the chain of causes behind the state of an object or a failed request, back to the command or fault that
//! started it.
//!
//! A rule is a function that looks at the [`Scene`], adds sentences to a case, and calls the rule of the next cause.
//! Rules only read. See `docs/internals/why.md`.

#![forbid(unsafe_code)]

mod access;
mod autoscalers;
mod blame;
mod case;
mod changes;
mod clients;
mod containers;
mod control_plane;
mod debrief;
mod grants;
mod incident;
mod ingresses;
mod journal;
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
mod requests;
mod routes;
mod scene;
mod scheduling;
mod services;
mod side_effects;
mod storage;
mod units;
mod words;
mod workloads;

pub use debrief::{Tally, debrief};
pub use incident::postmortem;
pub use journal::Journal;
pub use scene::{Member, Process, Scene};
pub use side_effects::side_effects;

use case::Case;
use machine_api::why::Question;
use protocol::{Subject, Why};

/// Answers a question about a Kubernetes cluster. Only [`Question::Cluster`] can have several answers.
///
/// # Errors
/// If the question names an unknown kind or client, or an invalid URL.
pub fn of_kubernetes(scene: &dyn Scene, question: &Question) -> Result<Vec<Why>, String> {
    let case = &mut Case::new(scene);
    match question {
        Question::Cluster => Ok(overview::cluster(case)),
        Question::Object(subject) if subject.kind == "unit" => Ok(vec![units::subject(case, subject)?]),
        Question::Object(subject) => Ok(vec![others::subject(case, subject)?]),
        Question::Request { url, namespace, from } => Ok(vec![requests::url(case, url, namespace, from.as_ref())?]),
    }
}

/// Answers a question about a world with only etcd. It does not refer to the rules for Kubernetes, so the wasm module of
/// such worlds is linked without them.
///
/// # Errors
/// If the question is about an object or a request.
pub fn of_etcd(scene: &dyn Scene, question: &Question) -> Result<Vec<Why>, String> {
    let case = &mut Case::new(scene);
    if let Question::Object(subject) = question
        && subject.kind == "unit"
    {
        return Ok(vec![units::subject(case, subject)?]);
    }
    if *question != Question::Cluster {
        return Err("this cluster has no Kubernetes; without arguments, why examines etcd".into());
    }
    let question = members::etcd(case);
    let question = question.or_else(|| scene.units().iter().find_map(|(node, unit)| units::failed(case, node, unit)));
    let question = question.unwrap_or_else(|| {
        let text = match scene.members().len() {
            0 => "No etcd server has been started yet.",
            _ => "Kubarium finds no fault: all members run, they have a leader, and there is no alarm.",
        };
        case.show(text, "etcdctl endpoint status --cluster -w table");
        "Is anything wrong with etcd?".into()
    });
    Ok(vec![case.close(Subject::default(), question)])
}
