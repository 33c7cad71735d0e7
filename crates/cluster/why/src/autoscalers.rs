//! HorizontalPodAutoscalers that have no metrics, or cannot add pods.

use crate::case::Case;
use crate::fields::{SPEC, condition, conditions, field, template};
use crate::logs::between;
use crate::others;
use crate::verdict::{Fault, State};
use kube_api::Object;
use kube_types::Typed;

/// About an autoscaler.
pub enum Cause {
    NoMetricsServer,
    NeedsRequest { workload: Object },
    NoRange,
    AtMaximum,
    MemoryMetric,
}

pub fn autoscaler(case: &mut Case, autoscaler: &Object) -> Fault {
    others::unmet(case, autoscaler, conditions(autoscaler)).or_else(|| at_limit(case, autoscaler))
}

/// Follows the message of the condition `ScalingActive`.
pub fn no_metrics(case: &mut Case, autoscaler: &Object, message: &str) {
    if message.contains("missing request") {
        return missing_request(case, autoscaler, message).unwrap_or_else(|| case.give_up());
    }
    match case.get("APIService", "", "v1beta1.metrics.k8s.io") {
        Some(api) => drop(others::unmet(case, &api, conditions(&api))),
        None => case.about(autoscaler, Cause::NoMetricsServer),
    }
}

fn missing_request(case: &mut Case, autoscaler: &Object, message: &str) -> Option<()> {
    let target = autoscaler.as_horizontal_pod_autoscaler().spec().scale_target_ref();
    let workload = case.get(target.kind(), autoscaler.namespace(), target.name())?;
    let name = between(message, "in container ", " ")?;
    let index = template(&workload).spec().containers().iter().position(|one| one.name() == name)?;
    case.about(autoscaler, Cause::NeedsRequest { workload: workload.clone() });
    let containers = field!(Deployment.spec.template.spec.containers);
    case.blame(&workload, &format!("{containers}/{index}{}", field!(Container.resources)));
    Some(())
}

fn at_limit(case: &mut Case, autoscaler: &Object) -> Fault {
    let spec = autoscaler.as_horizontal_pod_autoscaler().spec();
    if spec.min_replicas() == Some(spec.max_replicas()) {
        case.about(autoscaler, Cause::NoRange);
    } else {
        condition(autoscaler, "ScalingLimited").filter(|limited| limited.reason() == "TooManyReplicas")?;
        case.about(autoscaler, Cause::AtMaximum);
        if condition(autoscaler, "ScalingActive").is_some_and(|active| active.message().contains("memory")) {
            case.about(autoscaler, Cause::MemoryMetric);
        }
    }
    case.blame(autoscaler, SPEC);
    State::AtLimit.of(autoscaler)
}
