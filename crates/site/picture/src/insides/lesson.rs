//! As the picture of a lesson, an inside leaves out what the cluster and the preparation have done by themselves.

use super::elements::{is_system, part};
use super::etcd;
use lesson::spotlight::{Spotlight, View};
use protocol::decisions::{Decisions, ObjectName, Report};
use protocol::writes::Since;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Lesson {
    pub subject: Spotlight,
    /// The world time at which you first act. Until then, the cluster may still be reacting to the preparation.
    pub began_at: u64,
}

impl Lesson {
    /// A report with only your objects and the step's. If that leaves nothing, the error says what is going to appear.
    pub(super) fn narrow(&self, report: &Report, has_selection: bool) -> Result<Report, &'static str> {
        let is_named = |kind: &str, object: &ObjectName| self.subject.contains(&part(kind, object));
        let is_built_in = |service: &ObjectName| is_system(service) || service.name == "kubernetes";
        let began_at = self.began_at.max(report.prepared_at);
        // An author who chooses the inside on one node writes about what runs there.
        let is_about_node = matches!(&self.subject.view, Some(View::Inside(target)) if target.instance.is_some() && target.component == report.target.component);
        let is_own_pod = |pod: &ObjectName, since: u64| is_about_node || is_named("Pod", pod) || since >= began_at;
        let mut report = report.clone();

        match &mut report.decisions {
            Some(Decisions::Scheduler(state)) if state.is_leader => {
                state.cycles.retain(|it| is_named("Pod", &it.pod) || !is_system(&it.pod) && it.at >= began_at);
                if state.cycles.is_empty() {
                    return Err("When you create a pod, you see here how the scheduler chooses its node.");
                }
            }
            Some(Decisions::Proxy(rules)) if !rules.ports.is_empty() => {
                let has_subject = rules.ports.iter().any(|it| is_named("Service", &it.service));
                rules.ports.retain(|it| is_named("Service", &it.service) || !has_subject && !is_built_in(&it.service));
                if rules.ports.is_empty() {
                    return Err("When this node has rules for a Service of yours, you see here where they lead.");
                }
            }
            Some(Decisions::ApiServer(log)) => log.requests.retain(|it| it.command != 0 && it.at >= began_at),
            Some(Decisions::Dns(names)) => {
                names.queries.retain(|it| it.at >= began_at);
                names.records.sort_by_key(|(service, _)| (!is_named("Service", service), is_built_in(service)));
            }
            Some(Decisions::Kubelet(kubelet)) if kubelet.has_runtime => {
                kubelet.pods.retain(|it| is_own_pod(&it.pod, it.since));
                if kubelet.pods.is_empty() {
                    return Err("When a pod of yours comes to this node, you see here how the kubelet starts it.");
                }
            }
            Some(Decisions::Runtime(runtime)) => {
                runtime.sandboxes.retain(|it| is_own_pod(&it.pod, it.since));
                if runtime.sandboxes.is_empty() {
                    return Err("When a pod of yours starts on this node, you see its sandbox and containers here.");
                }
            }
            // A controller that you choose shows its last pass, whoever has caused it.
            Some(Decisions::Controllers(manager))
                if manager.is_leader && !has_selection && report.backlog.is_none() =>
            {
                for control_loop in &mut manager.loops {
                    control_loop
                        .pass
                        .take_if(|it| it.actions.is_empty() || it.at < began_at && !is_named(&it.kind, &it.object));
                }
                if manager.loops.iter().all(|it| it.pass.is_none()) {
                    return Err("When you create or change a workload, you see here what its controller does.");
                }
            }
            Some(Decisions::Etcd(store))
                if etcd::trouble(store).is_none()
                    && !matches!(store.table.since, Since::Watch(_))
                    && (store.table.chain.is_empty() || store.table.began_at < began_at) =>
            {
                return Err("When a command of yours changes something, you see here how etcd stores it.");
            }
            // A component that cannot work says so.
            _ => {}
        }
        Ok(report)
    }
}
