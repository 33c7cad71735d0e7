//! HorizontalPodAutoscalers that have no metrics, or cannot add pods.

use crate::case::{Case, Fault};
use crate::others::conditions;
use crate::words::{between, count, describe, kubectl, title};
use kube_api::Object;
use kube_runtime::client::pods::condition;

pub fn autoscaler(case: &mut Case, autoscaler: &Object) -> Fault {
    conditions(case, autoscaler, autoscaler.list("/status/conditions")).or_else(|| at_limit(case, autoscaler))
}

/// Follows the message of the condition `ScalingActive`.
pub fn no_metrics(case: &mut Case, autoscaler: &Object, message: &str) {
    if message.contains("missing request") {
        return missing_request(case, autoscaler, message).unwrap_or_else(|| case.give_up());
    }
    match case.get("APIService", "", "v1beta1.metrics.k8s.io") {
        Some(api) => drop(conditions(case, &api, api.list("/status/conditions"))),
        None => case.show("The cluster has no metrics server.", "kubectl top pods"),
    }
}

fn missing_request(case: &mut Case, autoscaler: &Object, message: &str) -> Option<()> {
    let target = |field| autoscaler.text(&format!("/spec/scaleTargetRef/{field}"));
    let workload = case.get(target("kind"), autoscaler.namespace(), target("name"))?;
    let name = between(message, "in container ", " ")?;
    let index = workload.list("/spec/template/spec/containers").iter().position(|one| one["name"] == name)?;
    case.show("A utilization is a percentage of the request, so the container has to have one.", &describe(&workload));
    case.blame(&workload, &format!("/spec/template/spec/containers/{index}/resources"));
    Some(())
}

fn at_limit(case: &mut Case, autoscaler: &Object) -> Fault {
    let (title, shown, most) = (title(autoscaler), kubectl("get", autoscaler), autoscaler.number("/spec/maxReplicas")?);
    if autoscaler.number("/spec/minReplicas") == Some(most) {
        case.show(&format!("Both the minimum and the maximum of {title} are {}.", count(most, "pod")), &shown);
    } else {
        condition(autoscaler, "ScalingLimited").filter(|limited| limited["reason"] == "TooManyReplicas")?;
        case.show(
            &format!("{title} is at its maximum of {}, and a metric is still above its target.", count(most, "pod")),
            &shown,
        );
        if condition(autoscaler, "ScalingActive")
            .is_some_and(|it| crate::words::text(it, "/message").contains("memory"))
        {
            let sentence = "That metric is memory. Further pods do not lower what each pod needs when it is idle.";
            case.show(sentence, &describe(autoscaler));
        }
    }
    case.blame(autoscaler, "/spec");
    Some(format!("Why can {title} not add pods?"))
}
