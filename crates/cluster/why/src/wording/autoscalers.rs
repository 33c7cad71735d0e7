//! HorizontalPodAutoscalers.

use super::notes;
use super::show;
use super::words::{count, describe, get, title};
use crate::autoscalers::Cause;
use crate::case::{Link, Purpose};
use crate::objects::subject;
use kube_api::Object;
use kube_types::Typed;
use protocol::{Step, Subject};

impl Link for (Object, Cause) {
    fn place(&self) -> Option<Subject> {
        Some(subject(&self.0))
    }

    fn purpose(&self) -> Purpose {
        match self.1 {
            Cause::NoMetricsServer | Cause::NeedsRequest { .. } | Cause::MemoryMetric => Purpose::Detail,
            _ => Purpose::Fact,
        }
    }

    fn note(&self) -> Option<&'static str> {
        Some(notes::AUTOSCALING)
    }

    fn step(&self) -> Step {
        let (autoscaler, cause) = self;
        let (it, row) = (title(autoscaler), get(autoscaler));
        let most = count(autoscaler.as_horizontal_pod_autoscaler().spec().max_replicas(), "pod");
        match cause {
            Cause::NoMetricsServer => show("The cluster has no metrics server.", "kubectl top pods"),
            Cause::NeedsRequest { workload } => show(
                "A utilization is a percentage of the request, so the container has to have one.",
                describe(workload),
            ),
            Cause::NoRange => show(format!("Both the minimum and the maximum of {it} are {most}."), row),
            Cause::AtMaximum => {
                show(format!("{it} is at its maximum of {most}, and a metric is still above its target."), row)
            }
            Cause::MemoryMetric => show(
                "That metric is memory. Further pods do not lower what each pod needs when it is idle.",
                describe(autoscaler),
            ),
        }
    }
}
