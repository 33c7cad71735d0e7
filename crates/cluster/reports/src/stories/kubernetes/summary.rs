//! The last step of a story whose other steps do not show how the command's work has ended.

use super::progress::{PodCounts, Progress, WORKLOADS, condition};
use super::words::noun;
use super::writes::{Course, EtcdWrite, Touched};
use crate::stored::objects::pod_status;
use crate::words::{number, sentence};
use kube_api::Object;
use protocol::naming::Naming;
use protocol::{Summary, WorkState};
use world::words::list;

/// The most workloads that a summary names.
const NAMED_MAX: usize = 2;

/// The caption of the last step, and the rest of its words. `has_rest` says that some writes have no step.
pub(super) fn of(course: &Course, naming: Naming, has_rest: bool) -> (String, Summary) {
    let state = course.state();
    let is_workload = |it: &&Touched| {
        WORKLOADS.contains(&it.object.kind())
            && it.object.controller().is_none_or(|owner| owner["kind"] != "Deployment")
    };
    let mut workloads: Vec<&Touched> = course.objects.values().filter(is_workload).collect();
    workloads.sort_by_key(|it| it.progress == Progress::Settled);

    let mut details = Vec::from_iter(has_rest.then(|| tally(course)));
    let trouble = course.objects.values().find_map(|it| trouble(it, state, naming));
    let finding = match (trouble, &workloads[..]) {
        (Some(trouble), _) => Some(trouble),
        (None, [_]) if state != WorkState::Superseded => workloads.pop().map(|it| standing(&it.object, naming)),
        (None, _) => None,
    };
    match state {
        WorkState::Superseded => details.push("Follow that command to see how it went on.".into()),
        WorkState::Done if workloads.len() > NAMED_MAX => details.push(overview(&workloads)),
        _ => {
            let named = workloads.iter().take(NAMED_MAX);
            details.extend(named.map(|it| format!("{}.", sentence(&standing(&it.object, naming)))));
        }
    }
    if details.is_empty() {
        details.push(tally(course));
    }

    let verdict = match state {
        WorkState::Done => "The work is done",
        WorkState::GoesOn => "The work still goes on",
        WorkState::Stuck => "The work is stuck",
        WorkState::Failed => "The work has failed",
        WorkState::Superseded => "A later command took over before the work was done",
    };
    let caption = finding.map_or_else(|| verdict.to_owned(), |finding| format!("{verdict}: {finding}"));
    (caption, Summary { state, details: details.join(" ") })
}

/// `the Deployment web`
fn title(object: &Object, naming: Naming) -> String {
    format!("the {} {}", noun(object.kind(), 1), naming.name(object.namespace(), object.name()))
}

/// What is wrong with an object, or what a pod is still doing, if that explains the state of the work.
fn trouble(Touched { object, progress, .. }: &Touched, state: WorkState, naming: Naming) -> Option<String> {
    let words = match (state, progress) {
        (WorkState::Stuck, Progress::Stuck(reason)) => reason.clone(),
        (WorkState::Failed, Progress::Failed) if object.kind() == "Job" => "has given up".into(),
        (WorkState::Failed, Progress::Failed) => format!("has ended with the status {}", pod_status(object)),
        (WorkState::GoesOn, Progress::Moving(_)) if object.kind() == "Pod" => match pod_status(object).as_str() {
            "Running" if condition(object, "Ready").is_none() => "is not ready yet".into(),
            status => format!("has the status {status}"),
        },
        _ => return None,
    };
    Some(format!("{} {words}", title(object, naming)))
}

/// `the Deployment web has 2 of 3 pods ready`
fn standing(workload: &Object, naming: Naming) -> String {
    let title = title(workload, naming);
    if workload.kind() == "Job" {
        let count = |field| workload.number(field).unwrap_or(0);
        let desired = workload.number("/spec/completions").unwrap_or(1);
        return match count("/status/failed") {
            _ if condition(workload, "Complete").is_some() => format!("{title} is complete"),
            0 => format!("{title} has {} of {desired} completions", count("/status/succeeded")),
            failed => format!("{title} has {failed} failed {}", noun("Pod", failed as usize)),
        };
    }

    let PodCounts { desired, ready, outdated, .. } = PodCounts::of(workload);
    let readiness = format!("{title} has {ready} of {desired} {} ready", noun("Pod", desired as usize));
    match outdated {
        ..=0 => readiness,
        _ => format!("{readiness}, and {outdated} with an earlier template"),
    }
}

/// One sentence for many workloads whose work is done.
fn overview(workloads: &[&Touched]) -> String {
    let (jobs, others): (Vec<&Touched>, Vec<&Touched>) = workloads.iter().partition(|it| it.object.kind() == "Job");
    let mut parts = Vec::new();
    if !others.is_empty() {
        let counts = || others.iter().map(|it| PodCounts::of(&it.object));
        let (ready, desired): (i64, i64) = (counts().map(|it| it.ready).sum(), counts().map(|it| it.desired).sum());
        let subject = if others.len() == 1 { "workload has" } else { "workloads have" };
        parts.push(format!("{} {subject} {ready} of {desired} pods ready", number(others.len())));
    }
    if !jobs.is_empty() {
        let complete = jobs.iter().filter(|it| condition(&it.object, "Complete").is_some()).count();
        parts.push(format!("{complete} of {} Jobs are complete", jobs.len()));
    }
    format!("{}.", sentence(&list(&parts)))
}

/// How many pods the work has created and removed.
fn tally(course: &Course) -> String {
    let of_pods = || course.writes.iter().filter(|write| write.recorded.key.starts_with(b"/registry/pods/"));
    let count = |test: fn(&&EtcdWrite) -> bool, verb: &str| {
        let pods = of_pods().filter(test).count();
        (pods > 0).then(|| format!("{verb} {} {}", number(pods), noun("Pod", pods)))
    };
    let created = count(|write| write.recorded.before.is_none(), "created");
    let removed = count(|write| write.recorded.after.is_none(), "removed");

    let deeds: Vec<String> = created.into_iter().chain(removed).collect();
    if deeds.is_empty() {
        return "Look inside etcd to see all of its writes.".into();
    }
    format!("In all, it has {}.", list(&deeds))
}
