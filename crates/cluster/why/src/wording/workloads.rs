//! Workloads, and the admission of their pods.

use super::nodes::taint;
use super::notes;
use super::show;
use super::words::{count, describe, get, names, quote, title, within};
use crate::case::{Link, Purpose};
use crate::fields::template;
use crate::objects::subject;
use crate::workloads::{AdmissionCause, Cause, ENFORCE, Exclusion};
use kube_api::Object;
use kube_api::selector::show_labels;
use kube_types::Typed;
use protocol::{Step, Subject};

impl Link for (Object, Cause) {
    fn place(&self) -> Option<Subject> {
        Some(subject(&self.0))
    }

    fn purpose(&self) -> Purpose {
        match self.1 {
            Cause::PodsFine => Purpose::Unhindered,
            Cause::PodsDeleted { .. } => Purpose::Detail,
            Cause::Partition(_) | Cause::Paused | Cause::NoController | Cause::LeavesOut { .. } => Purpose::Detail,
            _ => Purpose::Fact,
        }
    }

    fn note(&self) -> Option<&'static str> {
        match self.1 {
            Cause::PinnedTo { .. } => Some(notes::PLACING),
            Cause::ReplacedPod => Some(notes::REPLICA_SETS),
            Cause::Rollout { .. } | Cause::Paused | Cause::ScaledToZero => Some(notes::DEPLOYMENTS),
            Cause::Partition(_) | Cause::LeavesOut { .. } => Some(notes::SETS),
            Cause::Suspended | Cause::Failed { .. } | Cause::Incomplete => Some(notes::JOBS),
            _ => None,
        }
    }

    fn label(&self) -> Option<String> {
        match &self.1 {
            Cause::Paused => Some("paused, so no change is rolled out".into()),
            _ => None,
        }
    }

    fn step(&self) -> Step {
        let (workload, cause) = self;
        let (it, row, details) = (title(workload), get(workload), describe(workload));
        match cause {
            Cause::Fine { ready, wanted } | Cause::Pods { ready, wanted } => {
                // The row of a workload only has what its controller has last counted.
                let counted = workload.number("/status/readyReplicas").or(workload.number("/status/numberReady"));
                let pods = || {
                    format!(
                        "kubectl get pods{} -l {}",
                        within(workload.namespace()),
                        show_labels(template(workload).metadata().labels().json())
                    )
                };
                let command = if counted.unwrap_or(0) == *ready { row } else { pods() };
                show(format!("{it} has {ready} of {} ready.", count(wanted, "pod")), command)
            }
            Cause::Rollout { old } => {
                show(format!("The rollout of {it} has not finished: it still has {}.", count(old, "old pod")), row)
            }
            Cause::PodsFine => {
                show("Kubarium has examined its pods and its controller, and neither explains this.", details)
            }
            Cause::PinnedTo { node } => show(
                format!(
                    "The pods of {it} have the nodeName {node}, so no scheduler keeps them from that node. They do not \
                     tolerate its NoExecute taint, so each one is evicted and replaced."
                ),
                format!(
                    "kubectl get events{} --field-selector reason=TaintManagerEviction",
                    within(workload.namespace())
                ),
            ),
            Cause::ReplacedPod => show(
                "A ReplicaSet keeps comparing its pods with spec.replicas. It was one short, so it created this pod.",
                details,
            ),
            Cause::LeavesOut { nodes, reason } => {
                let wanted = template(workload).spec().node_selector().json();
                let reason = match reason {
                    Exclusion::Taint(one) => format!("its pods do not tolerate {}", taint(one)),
                    Exclusion::NodeSelector => format!("its nodeSelector requires {}", show_labels(wanted)),
                    Exclusion::NodeAffinity => "of its nodeAffinity".into(),
                };
                show(format!("It has no pod on {}, because {reason}.", names(nodes)), describe(&nodes[0]))
            }
            Cause::ScaledToZero => show(format!("{it} has no pods, because it is scaled to 0."), row),
            Cause::Partition(partition) => show(
                format!("Its partition is {partition}, so the pods with a lower ordinal keep the old revision."),
                details,
            ),
            Cause::Paused => show("It is paused, so changes to its template are not rolled out.", details),
            Cause::NoController => {
                show("Its controller does not act on it. That controller is part of the controller manager.", details)
            }
            Cause::Rejected { message } => {
                show(format!("The API server rejects the pods of {it}: {}", quote(message)), details)
            }
            Cause::Suspended => show(format!("{it} is suspended."), details),
            Cause::Failed { message } => show(format!("{it} has failed: {}", quote(message)), details),
            Cause::PodsDeleted { is_late: false } => show(
                "With restartPolicy OnFailure, the pod was still active then, so the Job deleted it together with its \
                 log. With Never, failed pods stay.",
                details,
            ),
            Cause::PodsDeleted { is_late: true } => show(
                "When activeDeadlineSeconds has passed, a Job deletes the pods that still run, together with their logs.",
                details,
            ),
            Cause::Incomplete => show(format!("{it} has not completed."), row),
            Cause::Serves { pod, port } => show(
                format!(
                    "{it} only completes when its program exits. But {} listens on port {port}, and a server does not \
                     exit by itself.",
                    title(pod)
                ),
                get(pod),
            ),
            Cause::Scheduled => {
                let schedule = workload.as_cron_job().spec().schedule();
                show(format!("{it} runs on the schedule {schedule}."), row)
            }
            Cause::Running => {
                show(format!("{it} is still running. Kubarium does not know when its program ends."), row)
            }
            Cause::Completed => show(format!("{it} has completed."), row),
        }
    }
}

impl Link for (Object, AdmissionCause) {
    fn purpose(&self) -> Purpose {
        Purpose::Detail
    }

    fn note(&self) -> Option<&'static str> {
        match self.1 {
            AdmissionCause::PodSecurity => Some(notes::POD_SECURITY),
            AdmissionCause::Webhook => Some(notes::API_SERVER),
            _ => Some(notes::LIMITS),
        }
    }

    fn step(&self) -> Step {
        let (object, cause) = self;
        let it = title(object);
        let text = match cause {
            AdmissionCause::QuotaNeedsResources => format!(
                "{it} counts these resources, so each container has to declare them. \
                 The template does not, and no LimitRange adds them."
            ),
            AdmissionCause::QuotaExceeded => format!("{it} has no room for another pod of this size."),
            AdmissionCause::Webhook => format!("{it} makes the API server ask this webhook about each new pod."),
            AdmissionCause::LimitRange => format!("{it} sets this bound."),
            AdmissionCause::PodSecurity => {
                let level = object.label(ENFORCE).unwrap_or_default();
                let text = format!("A label of {it} enforces the Pod Security Standard {level}.");
                return show(text, get(object) + " --show-labels");
            }
        };
        show(text, describe(object))
    }
}
