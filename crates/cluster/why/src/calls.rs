//! The requests of components that the API server refuses or does not get. No rule here knows what a component does.

use crate::case::{Case, Visit};
use crate::logs::{self, Source};
use crate::processes::{API_SERVER, Component, KUBELET, Role, SCHEDULER};
use crate::verdict::{Fault, Verdict};
use crate::{access, control_plane};
use calendar::micros::SECOND;
use kube_api::{Reason, Request, Status, Verb};
use machine_api::node::Service;
use std::sync::Arc;

/// How long a failure counts as a fault by itself, in microseconds. An informer tries again within a minute.
const RECENT: u64 = 70 * SECOND;
/// How long it can explain another symptom. A controller doubles its pause after each failure.
const REMEMBERED: u64 = 360 * SECOND;

/// A request of a component that has failed and has not succeeded since.
#[derive(Clone, Debug)]
pub struct FailedCall {
    /// The name of its process.
    pub process: String,
    pub request: Arc<Request>,
    /// `None` if it has got no connection.
    pub status: Option<Status>,
    /// The world time of its last failure, in microseconds.
    pub at: u64,
    /// How often it has failed in a row.
    pub times: u32,
}

/// About a [`Component`].
pub enum Cause {
    Fails(FailedCall),
    ExplainedAbove,
}

impl FailedCall {
    /// Whether it is about the client, and not about one object.
    fn is_fundamental(&self) -> bool {
        self.status.as_ref().is_none_or(|it| it.reason == Reason::Unauthorized || access::is_denial(&it.message))
    }

    /// Whether it is more than the usual race between components.
    fn is_fault(&self) -> bool {
        let is_refusal = |status: &Status| match status.reason {
            Reason::Forbidden => !["no relationship", "being terminated"].iter().any(|it| status.message.contains(it)),
            Reason::Unauthorized | Reason::Invalid | Reason::BadRequest => true,
            _ => status.message.contains("webhook"),
        };
        self.times > 1 && self.request.resource != "events" && self.status.as_ref().is_none_or(is_refusal)
    }
}

/// The latest failure of a running component that passes a test.
fn latest(case: &Case, component: &Component, matters: &dyn Fn(&FailedCall) -> bool) -> Option<FailedCall> {
    let all = case.calls.get_or_init(|| case.scene.failed_calls(case.scene.now().saturating_sub(REMEMBERED)));
    let own = all.iter().filter(|call| call.process == component.process && call.is_fault() && matters(call));
    own.max_by_key(|call| call.at).filter(|_| case.works(component)).cloned()
}

fn explain(case: &mut Case, component: &Component, call: FailedCall) {
    if !case.enter(Visit::Calls(component.process.clone())) {
        return case.about(component, Cause::ExplainedAbove);
    }

    let has_status = call.status.is_some();
    case.about(component, Cause::Fails(call));

    if !has_status
        && component.role == KUBELET
        && let Some(error) = logs::complaint(&logs::of_service(case, &component.node, Service::Kubelet))
    {
        case.about(&Source::unit(&component.node, KUBELET.name()), logs::Cause::Error(error));
    }

    // The components of a control plane node use the API server on that node.
    let has_own_server = !has_status && control_plane::hosts(case).contains(&component.node);
    if !(has_own_server && control_plane::component(case, API_SERVER, &component.node).is_some()) {
        case.give_up();
    }
}

/// Explains that a component lacks a connection, credentials or a permission, if it does.
pub fn locked_out(case: &mut Case, component: &Component) -> Fault {
    let call = latest(case, component, &|call| call.is_fundamental() && case.scene.now() < call.at + RECENT)?;
    explain(case, component, call);
    Some(Verdict::CallsFail(component.clone()))
}

/// Explains a failure that keeps a component from its work on these resources in a namespace. Returns whether there is
/// one.
pub fn hinders(case: &mut Case, component: &Component, namespace: &str, resources: &[&str]) -> bool {
    // Nothing works before all informers have their objects.
    let matters = |call: &FailedCall| {
        let request = &call.request;
        let is_informer = matches!(request.verb, Verb::List | Verb::Watch) && request.namespace.is_empty();
        is_informer || resources.contains(&&*request.resource) && ["", namespace].contains(&&*request.namespace)
    };

    let Some(call) = latest(case, component, &matters) else { return false };
    explain(case, component, call);
    true
}

/// Like [`hinders`], for any instance of the scheduler or the controller manager.
pub fn hinders_leader(case: &mut Case, role: Role, namespace: &str, resources: &[&str]) -> bool {
    control_plane::instances(case, role).iter().any(|component| hinders(case, component, namespace, resources))
}

/// Like [`hinders`], for any scheduler that you have added.
pub fn hinders_other_scheduler(case: &mut Case, namespace: &str) -> bool {
    let nodes = case.layout();
    (0..nodes.count()).map(|index| nodes.name(index)).any(|node| {
        let process = format!("another {} {node}", SCHEDULER.name());
        let scheduler = Component { role: SCHEDULER, node, process, is_single: false, endpoint: None };
        hinders(case, &scheduler, namespace, &["pods", "bindings"])
    })
}
