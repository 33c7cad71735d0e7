//! "Why?": the chain of causes behind the state of an object or a failed request, back to the command or fault that
//! started it.
//!
//! A rule is a function that looks at the [`Scene`], adds typed causes to a case, calls the rule of the next cause, and
//! returns a verdict. Rules only read. `wording` makes the sentences once they are done. An [`Inquest`] then
//! checks the changes that they blame. See `docs/internals/why.md`.

#![forbid(unsafe_code)]

mod access;
mod actions;
mod agreement;
mod autoscalers;
mod blame;
mod calls;
mod case;
mod changes;
mod clients;
mod containers;
mod control_plane;
mod debrief;
mod defaults;
mod etcdctl;
mod exits;
mod extent;
mod fields;
mod finding;
mod forwards;
mod grants;
mod incident;
mod ingresses;
mod inquest;
mod journal;
mod labels;
mod last_command;
mod logs;
mod loopback;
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
mod questions;
pub mod reach;
mod registry;
mod repairs;
mod requests;
mod responses;
mod restores;
mod routes;
mod scene;
mod scheduling;
mod sent;
mod services;
mod side_effects;
mod signing;
mod stand_ins;
mod storage;
mod units;
mod verdict;
mod ways;
mod wording;
mod workloads;

pub use calls::FailedCall;
pub use debrief::{Tally, debrief};
pub use finding::{Finding, Origin};
pub use incident::postmortem;
pub use inquest::{Asker, Inquest, Intervention, Orders};
pub use journal::Journal;
pub use labels::{Label, labels};
pub use last_command::{LastCommand, is_recent};
pub use scene::{CutLink, Member, Process, Refusal, Scene};
pub use scheduling::requests as requested;
pub use services::selects;
pub use side_effects::side_effects;
pub use ways::Way;
pub use wording::notes::NOTES;
pub use wording::restores::broken_link;

use case::{Answer, Case};
use machine_api::tips::TypedLine;
use machine_api::why::Question;
use protocol::{Subject, Why};
use verdict::BadQuestion;

/// The fault of an object, or the first one in the cluster for the default subject.
pub fn of_object(scene: &dyn Scene, subject: &Subject) -> Option<Finding> {
    let case = &mut Case::new(scene);
    if *subject == Subject::default() {
        return overview::cluster(case).iter().find_map(Finding::of);
    }
    if subject.kind == "unit" {
        return of_members(scene, subject);
    }
    Finding::of(&others::subject(case, subject).ok()?)
}

/// The fault of a request that a command line has sent over the network of the nodes, or to the API server.
pub fn of_line(scene: &dyn Scene, line: &TypedLine) -> Option<Finding> {
    let case = &mut Case::new(scene);
    if let Some(verdict) = registry::refusal(case, line)
        .or_else(|| case.suspect(&mut |case| forwards::closed(case, line)))
        .or_else(|| loopback::of_line(case, line))
    {
        return Finding::of(&case.close(Subject::default(), verdict));
    }

    let failure = ways::of_line(case, line)?;
    Finding::of(&sent::answer(case, failure))
}

/// What `etcdctl` has run into in a command line.
pub fn of_etcdctl(scene: &dyn Scene, line: &TypedLine) -> Option<Finding> {
    let case = &mut Case::new(scene);
    let verdict = clients::setback(case, line)?;
    Finding::of_record(&case.close(Subject::default(), verdict))
}

/// The fault of a unit, or the first one in a world with only etcd for the default subject.
pub fn of_members(scene: &dyn Scene, subject: &Subject) -> Option<Finding> {
    let question = if *subject == Subject::default() { Question::Cluster } else { Question::Object(subject.clone()) };
    Finding::of_record(&about_etcd(scene, &question).ok()?)
}

/// Answers a question about a world with only etcd. It does not refer to the rules for Kubernetes, so the wasm module of
/// such worlds is linked without them.
///
/// # Errors
/// If the question is about an object or a request.
pub fn of_etcd(scene: &dyn Scene, question: &Question) -> Result<Vec<Why>, String> {
    Ok(vec![wording::answer(&about_etcd(scene, question)?)])
}

/// Like [`of_etcd`], for the program `why`. Its overview begins with your last command.
///
/// # Errors
/// If the question is about an object or a request.
pub fn of_etcd_in_console(
    scene: &dyn Scene,
    question: &Question,
    last: Option<&LastCommand>,
) -> Result<Vec<Why>, String> {
    let answer = about_etcd(scene, question)?;
    let case = &mut Case::new(scene);
    let mut all = vec![answer];

    if *question == Question::Cluster {
        let explained = last_command::put_first(case, &mut all, last, clients::setback);
        if let Some(last) = last {
            last.lead_with_tip(&mut all, explained);
        }
    }
    Ok(all.iter().map(wording::answer).collect())
}

fn about_etcd(scene: &dyn Scene, question: &Question) -> Result<Answer, String> {
    let case = &mut Case::new(scene);
    match question {
        Question::Cluster => Ok(members::overview(case)),
        Question::Object(subject) if subject.kind == "unit" => units::subject(case, subject).map_err(Into::into),
        _ => Err(BadQuestion::NoKubernetes.into()),
    }
}
