//! Why a step has happened, from who acts in it, its messages, and the object that it has written.

use crate::insides::api_server;
use page::follow::is_among_members;
use protocol::decisions::ApiRequest;
use protocol::store::WriteVerb;
use protocol::writes::{Difference, Headline, WrittenObject};
use protocol::{LegKind, Part, Program, Story, StoryStep, WireKind};

const WATCHES: &str = "It watches the API server, and has seen that the current state differs from the desired state.";

/// One or two sentences.
pub(super) fn of(story: &Story, index: usize, request: Option<&ApiRequest>) -> String {
    let step = &story.steps[index];
    if is_among_members(story) {
        return among_members(&story.steps[..index], step).into();
    }
    if let Some(leg) = &step.leg {
        return of_leg(&leg.kind).into();
    }
    if let Some(request) = request.filter(|_| index + 1 == story.steps.len()) {
        return api_server::sentence(request, protocol::naming::Naming::Plain);
    }

    match (&step.about[..], step.change.as_ref().map(|change| &change.difference)) {
        ([Part::Process(Program::KubeProxy, _), ..], None) if step.event.is_some() => {
            "It watches Services and their endpoints. The rules go into its node's kernel, so no object changes."
        }
        ([Part::Learner, ..], _) if index > 0 => "Your command sends a request of its own for each change.",
        ([Part::Learner, ..], _) => {
            "Every request goes to the API server, which first checks who you are and whether you may do this."
        }
        ([_, Part::Learner], _) if step.write.is_none() => "The request ends here, at the API server.",
        ([_, Part::Member(_)], _) if step.write.is_none() => {
            "The API server has a cache, but only etcd knows the latest state."
        }
        _ if step.write.is_none() => "Logs and processes are not in etcd, so the request has to go to where they are.",
        ([Part::Member(_), ..], Some(Difference { headline: Headline::MarkedForDeletion, .. })) => {
            "The object is only marked for now. It stays in etcd until the cluster has cleaned up after it."
        }
        ([Part::Member(_), ..], _) => "A change only counts once etcd has it. So far, nothing else has happened.",
        ([actor, ..], Some(change @ Difference { object: Some(object), .. })) => {
            return of_component(actor, change, object);
        }
        _ => WATCHES,
    }
    .into()
}

fn of_component(actor: &Part, change: &Difference, object: &WrittenObject) -> String {
    match (actor.program(), object.subject.kind.as_str()) {
        (Some(Program::ControllerManager), _) => return of_controller(change, object),
        (Some(Program::Scheduler), "Pod") if object.is_ending || change.verb == WriteVerb::Delete => {
            "A pod with a higher priority fits on no node, so the scheduler makes room for it."
        }
        (Some(Program::Scheduler), "Pod")
            if matches!(change.headline, Headline::Bound(_)) =>
        {
            "Nobody called the scheduler. It watches for pods without a node, and writes its choice into the pod."
        }
        (Some(Program::Scheduler), "Pod") => {
            "The scheduler watches for pods without a node, and has found no node that fits."
        }
        (Some(Program::Kubelet), "Pod") if change.verb == WriteVerb::Delete => {
            "The containers are gone, so the kubelet has the API server delete the pod for good."
        }
        (Some(Program::Kubelet), "Pod") if object.is_ending => {
            "The kubelet sees that one of its pods is marked for deletion, and has the runtime stop it."
        }
        (Some(Program::Kubelet), "Pod") => {
            "Nobody called the kubelet. It watches the pods of its node, has the runtime run them, and reports how that goes."
        }
        _ => WATCHES,
    }
    .into()
}

fn of_controller(change: &Difference, object: &WrittenObject) -> String {
    let verb = if object.is_ending { WriteVerb::Delete } else { change.verb };

    match (object.subject.kind.as_str(), verb, object.owner.as_ref().map(|owner| owner.kind.as_str())) {
        ("EndpointSlice", WriteVerb::Create | WriteVerb::Change, _) => {
            "It watches the pods that a Service selects, and lists their addresses. Only the ready ones get traffic."
                .into()
        }
        ("ReplicaSet", WriteVerb::Create, Some("Deployment")) => {
            "It watches Deployments, and this one has no ReplicaSet for its current pod template.".into()
        }
        ("ReplicaSet", WriteVerb::Change, Some("Deployment")) => {
            "It never touches a pod itself. To get what the Deployment wants, it changes what a ReplicaSet wants."
                .into()
        }
        ("Job", WriteVerb::Change, _) => "It watches the pods of the Job, and counts how they have ended.".into(),
        ("Pod", WriteVerb::Create, Some(owner)) => {
            format!("It counts fewer pods than the {owner} wants. A new pod is only a record, so nothing runs yet.")
        }
        ("Pod", WriteVerb::Delete, _) if change.verb == WriteVerb::Change => {
            "The pod is no longer wanted here. A controller only marks it, and leaves stopping it to the kubelet."
                .into()
        }
        (kind, WriteVerb::Create, Some(owner)) => format!("It watches the {owner}, which needs this {kind}."),
        _ => WATCHES.into(),
    }
}

fn of_leg(kind: &LegKind) -> &'static str {
    match kind {
        LegKind::Lookup(_) => "A connection needs an address, and the client only has a name.",
        LegKind::Call(_) => "This is ordinary traffic, which passes neither the API server nor etcd.",
        LegKind::Pick { .. } => {
            "No process listens at a Service's address. Rules in the node's kernel replace it with an endpoint's."
        }
        LegKind::Cross { .. } => "The address is on another node, and the cluster's network connects all of them.",
        LegKind::Route(_) => "The proxy compares the host and the path of the request with its rules.",
        LegKind::Answer => "The answer goes back over the same connection.",
        LegKind::Failure => "The request gets no further than this.",
    }
}

fn among_members(earlier: &[StoryStep], step: &StoryStep) -> &'static str {
    let first_kind = |step: &StoryStep| step.wire.first().map(|message| message.kind);

    match (&step.about[..], first_kind(step)) {
        ([], _) => "A minority must not decide alone, because the other members could decide something else.",
        ([Part::Learner, ..], _) => {
            "A client sends its request to one member, and does not have to know which one leads."
        }
        ([_, Part::Learner], _) => "The member that you asked now knows the outcome, so the request ends there.",
        (_, Some(WireKind::Event)) => "The connection stays open, so the client does not have to ask again.",
        (_, Some(WireKind::AppendAnswer)) => {
            "Any later majority includes a member with this entry, so it is safe to apply."
        }
        (_, Some(WireKind::Heartbeat)) => {
            "The others might have elected a new leader, and accepted writes that this one lacks."
        }
        (_, Some(WireKind::HeartbeatAnswer)) => "Another leader would need a majority too, so there cannot be one.",
        (_, Some(WireKind::Vote)) => "A member can only lead with the votes of a majority.",
        ([_, _, ..], _) => "The leader decides the order of all writes, so only it knows which one is the latest.",
        _ if earlier.last().and_then(first_kind) == Some(WireKind::Vote) => {
            "Each member has one vote in a term, so only one can win."
        }
        _ => "Every change goes into the log first, which fixes its order and survives a crash.",
    }
}
