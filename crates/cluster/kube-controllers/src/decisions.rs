//! The record of what a controller has last compared and done.

use crate::controller::Plan;
use kube_api::{Request, Verb};
use kube_runtime::client::split;
use kube_runtime::decisions::{Exemplar, Familiarity, Inquiry, remember};
use protocol::decisions::{Action, ObjectName, Reconciliation};
use sim::{Micros, Time};
use std::collections::VecDeque;

const PASSES_MAX: usize = 48;
/// A little more than a pod's usual grace period.
const AFTERMATH: Micros = Micros::secs(35);

/// The passes of a controller that are worth showing.
#[derive(Clone, Debug, Default)]
pub(super) struct Passes {
    /// Oldest first.
    latest: VecDeque<KeptPass>,
    /// The key of the last of them.
    key: String,
    /// Other passes that have sent requests, such as for a status. Only a link from one of their writes shows them.
    minor: VecDeque<KeptPass>,
    count: u64,
    /// A pass in which it has made up for something that was missing.
    example: Exemplar<Reconciliation>,
    example_number: u64,
}

#[derive(Clone, Debug)]
struct KeptPass {
    /// Counts the passes of its controller.
    number: u64,
    pass: Reconciliation,
    /// The time at which its [`Reconciliation::latest`] has changed.
    seen_at: Time,
}

/// A pass for each controller. An example is the chain of passes that has led to the first pods of a workload.
pub(super) fn report(controllers: &[Passes], inquiry: &Inquiry) -> Vec<Option<Reconciliation>> {
    if !inquiry.wants_example {
        let pass = |passes: &Passes| {
            let asked_for = inquiry.request.as_ref().and_then(|request| passes.behind(request.call, inquiry.now));
            asked_for.cloned().or_else(|| passes.last_until(inquiry.now, inquiry.has_hindsight))
        };
        return controllers.iter().map(pass).collect();
    }

    let creates_pods = |pass: &&Reconciliation| pass.actions.iter().any(|action| action.resource == "pods");
    let creations = controllers.iter().filter_map(|passes| {
        Some((passes.example.rank()?, std::cmp::Reverse(passes.example.get().filter(creates_pods)?.at)))
    });
    let Some((rank, std::cmp::Reverse(end))) = creations.max() else { return vec![None; controllers.len()] };

    let pass = |passes: &Passes| {
        let example = passes.example.get().filter(|pass| passes.example.rank() == Some(rank) && pass.at <= end);
        example.cloned().or_else(|| passes.last_until(Time(end), false))
    };
    controllers.iter().map(pass).collect()
}

impl Passes {
    /// The last pass up to a time. Only with hindsight does it have what the controller has seen later.
    fn last_until(&self, time: Time, has_hindsight: bool) -> Option<Reconciliation> {
        let KeptPass { pass, seen_at, .. } = self.latest.iter().rfind(|kept| kept.pass.at <= time.as_micros())?;
        let latest = if has_hindsight || *seen_at <= time { pass.latest } else { pass.comparison };
        Some(Reconciliation { latest, ..pass.clone() })
    }

    /// The pass that has sent a request. A process that starts again uses the same ids, but only at later times.
    fn behind(&self, call: u64, sent_at: Time) -> Option<&Reconciliation> {
        let mut passes = self.latest.iter().chain(&self.minor).map(|kept| &kept.pass);
        passes.find(|pass| pass.at <= sent_at.as_micros() && pass.calls.contains(&call))
    }

    /// Records that the pass with a number has sent a request.
    pub(super) fn record_call(&mut self, number: u64, call: u64) {
        for passes in [&mut self.latest, &mut self.minor] {
            let mut recent = passes.iter_mut().rev().take_while(|kept| kept.number >= number);
            if let Some(kept) = recent.find(|kept| kept.number == number) {
                kept.pass.calls.push(call);
            }
        }
        if let Some(example) = self.example.get_mut().filter(|_| self.example_number == number) {
            example.calls.push(call);
        }
    }

    /// Returns the number of the pass.
    pub(super) fn record(&mut self, now: Time, kind: &'static str, key: &str, plan: &Plan) -> u64 {
        self.count += 1;
        let actions = actions(plan);
        let has_acted = self.latest.back().is_some_and(|kept| !kept.pass.actions.is_empty());
        let has_compared = self.latest.back().is_some_and(|kept| kept.pass.comparison.is_some());
        let replaces_last = match plan.comparison {
            Some(_) => !actions.is_empty() || !has_acted,
            None if plan.reason.is_some() => !actions.is_empty() && !self.has_just_acted(key, now),
            // Housekeeping, such as removing a finalizer, must not hide the controller's main work.
            None => !actions.is_empty() && !has_compared,
        };
        if !replaces_last {
            let is_news = |pass: &Reconciliation| plan.comparison.is_some() && pass.latest != plan.comparison;
            if let Some(kept) = self.about(key).filter(|kept| is_news(&kept.pass)) {
                kept.pass.latest = plan.comparison;
                kept.seen_at = now;
            }
            self.complete_example(key, plan);
            if plan.steps.is_empty() {
                return self.count;
            }
        }

        let (namespace, name) = split(key);
        let (kind, object) = plan.subject.clone().unwrap_or_else(|| (kind.into(), ObjectName::new(namespace, name)));
        let mut pass = Reconciliation {
            at: now.as_micros(),
            kind,
            object,
            comparison: plan.comparison,
            latest: plan.comparison,
            reason: plan.reason.clone(),
            actions,
            calls: Vec::new(),
            error: None,
        };
        let number = self.count;
        if !replaces_last {
            if pass.actions.is_empty() {
                // The numbers would pass for the reason of a write that only reports them.
                (pass.comparison, pass.latest) = (None, None);
                pass.actions.push(Action { verb: "update".into(), resource: "status".into(), count: 1 });
            }
            remember(&mut self.minor, PASSES_MAX, KeptPass { number, pass, seen_at: now });
            return number;
        }

        let makes_up = !pass.actions.is_empty() && pass.comparison.is_some_and(|found| found.current < found.desired);
        self.example.offer(Familiarity::of(&pass.object).filter(|_| makes_up), || {
            self.example_number = number;
            Some(pass.clone())
        });
        remember(&mut self.latest, PASSES_MAX, KeptPass { number, pass, seen_at: now });
        key.clone_into(&mut self.key);
        number
    }

    /// The example keeps the count of the pass that has found its gap closed.
    fn complete_example(&mut self, key: &str, plan: &Plan) {
        let (namespace, name) = split(key);
        if let Some(example) = self.example.get_mut()
            && (example.object.namespace.as_str(), example.object.name.as_str()) == (namespace, name)
            && example.comparison.zip(plan.comparison).is_some_and(|(then, now)| then.desired == now.current)
            && example.latest == example.comparison
        {
            example.latest = plan.comparison;
        }
    }

    /// Whether its last pass has recently closed a gap in the same object, which says more than the tidying after it.
    fn has_just_acted(&mut self, key: &str, now: Time) -> bool {
        self.about(key).is_some_and(|KeptPass { pass, .. }| {
            let has_gap = pass.comparison.is_some_and(|found| found.desired != found.current);
            has_gap && now.as_micros() < pass.at + AFTERMATH.0
        })
    }

    /// Records that the API server has refused a request of a pass.
    pub(super) fn record_error(&mut self, key: &str, request: &Request, message: &str) {
        if let Some(KeptPass { pass, .. }) = self.about(key).filter(|_| is_action(request)) {
            pass.error = Some(message.to_owned());
        }
    }

    fn about(&mut self, key: &str) -> Option<&mut KeptPass> {
        self.latest.back_mut().filter(|_| self.key == key)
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
