//! As the picture of a lesson, an inside leaves out what the cluster and the preparation have done by themselves.

use super::elements::{is_system, part};
use lesson::spotlight::Spotlight;
use protocol::decisions::{Decisions, ObjectName, Report};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Lesson {
    pub subject: Spotlight,
    /// The world time at which the author's solutions of the earlier chapters end.
    pub began_at: u64,
}

impl Lesson {
    /// A report with only your objects and the step's. If that leaves nothing, the error says what is going to appear.
    pub(super) fn narrow(&self, report: &Report) -> Result<Report, &'static str> {
        let is_named = |kind, object: &ObjectName| self.subject.contains(&part(kind, object));
        let is_built_in = |service: &ObjectName| is_system(service) || service.name == "kubernetes";
        let mut report = report.clone();

        match &mut report.decisions {
            Some(Decisions::Scheduler(state)) if state.is_leader => {
                state.cycles.retain(|it| is_named("Pod", &it.pod) || !is_system(&it.pod) && it.at >= self.began_at);
                if state.cycles.is_empty() {
                    return Err("When you create a pod, you see here how the scheduler chooses its node.");
                }
            }
            Some(Decisions::Proxy(rules)) if !rules.ports.is_empty() => {
                rules.ports.retain(|it| is_named("Service", &it.service) || !is_built_in(&it.service));
                if rules.ports.is_empty() {
                    return Err("When this node has rules for a Service of yours, you see here where they lead.");
                }
            }
            Some(Decisions::ApiServer(log)) => log.requests.retain(|it| it.command != 0 && it.at >= self.began_at),
            Some(Decisions::Dns(names)) => {
                names.queries.retain(|it| it.at >= self.began_at);
                names.records.sort_by_key(|(service, _)| (!is_named("Service", service), is_built_in(service)));
            }
            // These begin with your latest object anyway, and the pods of the system can be their subject.
            _ => {}
        }
        Ok(report)
    }
}
