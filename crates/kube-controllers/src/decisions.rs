//! The record of what a controller has last compared and done.

use crate::controller::Plan;
use kube_api::{Request, Verb};
use kube_runtime::client::split;
use kube_runtime::decisions::remember;
use protocol::decisions::{Action, ObjectName, Reconciliation};
use sim::Time;
use std::collections::VecDeque;

const PASSES_MAX: usize = 48;

/// The passes of a controller that are worth showing, oldest first, each with the time at which its
/// [`Reconciliation::latest`] has changed.
#[derive(Clone, Debug, Default)]
pub(super) struct Passes(VecDeque<(Reconciliation, Time)>);

impl Passes {
    /// The last pass up to a time, without what the controller has seen later.
    pub(super) fn last_until(&self, time: Time) -> Option<Reconciliation> {
        let (pass, seen_at) = self.0.iter().rfind(|(pass, _)| pass.at <= time.as_micros())?;
        let latest = if *seen_at <= time { pass.latest } else { pass.comparison };
        Some(Reconciliation { latest, ..pass.clone() })
    }

    pub(super) fn record(&mut self, now: Time, key: &str, plan: &Plan) {
        let actions = actions(plan);
        let has_acted = self.0.back().is_some_and(|(pass, _)| !pass.actions.is_empty());
        let has_compared = self.0.back().is_some_and(|(pass, _)| pass.comparison.is_some());
        let replaces_last = match plan.comparison {
            Some(_) => !actions.is_empty() || !has_acted,
            // Housekeeping, such as removing a finalizer, must not hide the controller's main work.
            None => !actions.is_empty() && !has_compared,
        };
        if !replaces_last {
            if let Some((pass, seen_at)) = self.about(key).filter(|(pass, _)| pass.latest != plan.comparison) {
                pass.latest = plan.comparison;
                *seen_at = now;
            }
            return;
        }

        let (namespace, name) = split(key);
        let pass = Reconciliation {
            at: now.as_micros(),
            object: ObjectName::new(namespace, name),
            comparison: plan.comparison,
            latest: plan.comparison,
            reason: None,
            actions,
            error: None,
        };
        remember(&mut self.0, PASSES_MAX, (pass, now));
    }

    /// Records that the API server has refused a request of a pass.
    pub(super) fn record_error(&mut self, key: &str, request: &Request, message: &str) {
        if let Some((pass, _)) = self.about(key).filter(|_| is_action(request)) {
            pass.error = Some(message.to_owned());
        }
    }

    fn about(&mut self, key: &str) -> Option<&mut (Reconciliation, Time)> {
        self.0.back_mut().filter(|(pass, _)| split(key) == (&pass.object.namespace, &pass.object.name))
    }
}

/// Writing a status only reports, except for that of a node, which declares the node lost.
fn is_action(request: &Request) -> bool {
    !matches!(request.verb, Verb::Get | Verb::List) && (request.subresource != "status" || request.resource == "nodes")
}

fn actions(plan: &Plan) -> Vec<Action> {
    let requests = plan.steps.iter().flat_map(|step| &step.calls).map(|call| &call.request);
    let mut actions: Vec<Action> = Vec::new();

    for request in requests.filter(|request| is_action(request)) {
        let verb = request.verb.name();
        match actions.iter_mut().find(|action| action.verb == verb && action.resource == request.resource) {
            Some(action) => action.count += 1,
            None => actions.push(Action { verb: verb.into(), resource: request.resource.clone(), count: 1 }),
        }
    }
    actions
}
