//! Finds the cause of what a kubelet writes about a pod.
//!
//! A kubelet reports from its own loop and after probes, where the trace has no cause or that of another pod. So its
//! writes follow from its *order*: the write that has assigned the pod to it, changed the pod's spec, or marked the pod for
//! deletion. Once the pod has been ready, the order is carried out, and further news come from the node.

use super::{ClusterWrites, Origin, Trigger, Write};
use kube_api::{EventKind, Object, Request};

/// The write that a kubelet is working on, as of one of its reports.
#[derive(Clone, Copy, Debug)]
pub(super) struct Order {
    revision: i64,
    event: Option<EventKind>,
    /// What a new order changes in a pod.
    generation: Option<i64>,
    is_deletion: bool,
    is_carried_out: bool,
}

impl Origin {
    /// Replaces the trigger that the trace has for a kubelet's write to a pod.
    pub(super) fn follow_order(&mut self, writes: &ClusterWrites, write: &Write, request: &Request) {
        // The request that removes a pod for good has no body.
        let pod = request.body.as_ref();
        let Some(mut order) = self.find_order(writes, write, pod) else {
            (self.trigger, self.command) = (Trigger::Node, 0);
            return;
        };

        let is_ready = pod.is_some_and(is_ready);
        let has_exited = !is_ready && pod.is_some_and(has_exited_container);
        let is_news_of_node = !order.is_deletion && (order.is_carried_out || has_exited);
        self.trigger = match is_news_of_node {
            true => Trigger::Node,
            false => Trigger::Write { revision: order.revision, event: order.event },
        };

        // The end of a Job's pod is what its command has asked for, but a crash is not.
        let runs_to_completion = pod.is_some_and(|pod| pod.text("/spec/restartPolicy") != "Always");
        self.command = match writes.at(order.revision) {
            Some(cause) if !order.is_carried_out || runs_to_completion => cause.command(),
            _ => 0,
        };

        order.is_carried_out |= is_ready && !order.is_deletion;
        self.order = Some(order);
    }

    /// `None` for a pod that nobody else has written, such as the mirror of a static pod.
    fn find_order(&self, writes: &ClusterWrites, write: &Write, pod: Option<&Object>) -> Option<Order> {
        let is_own = |version: &&Write| version.origin.as_ref().is_some_and(|origin| origin.sender == self.sender);
        let is_deletion = pod.is_none_or(Object::is_terminating);
        let generation = pod.and_then(|pod| pod.number("/metadata/generation"));

        let last_report = writes.versions_before(write).find(is_own);
        let last_order = last_report.and_then(|report| report.origin.as_ref()?.order);
        if let Some(last) = last_order.filter(|it| it.is_deletion == is_deletion)
            && (is_deletion || last.generation == generation)
        {
            return Some(last);
        }

        // The new order is among the writes of others since then. The kubelet begins its work with that event, unless it
        // has found the pod in a list.
        let since_report = || writes.versions_before(write).take_while(|version| !is_own(version));
        let (revision, event) = match self.trigger {
            Trigger::Write { revision, event } if since_report().any(|it| it.revision == revision) => (revision, event),
            _ => (since_report().next()?.revision, None),
        };
        Some(Order { revision, event, generation, is_deletion, is_carried_out: false })
    }
}

fn is_ready(pod: &Object) -> bool {
    pod.list("/status/conditions").iter().any(|it| it["type"] == "Ready" && it["status"] == "True")
}

fn has_exited_container(pod: &Object) -> bool {
    let containers = pod.list("/status/containerStatuses");
    containers.iter().any(|it| it["state"]["terminated"].is_object() || it["lastState"]["terminated"].is_object())
}
