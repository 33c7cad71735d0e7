//! Computes the number of replicas for a load (`pkg/controller/podautoscaler/replica_calculator.go`).

use json::{Value, json};
use kube_api::Object;
use kube_runtime::client::{milli, units};
use kube_types::{MetricSpec, MetricTarget, Typed};

/// `--horizontal-pod-autoscaler-tolerance` in percent: a smaller deviation from the target does not change the scale.
const TOLERANCE: i64 = 10;

/// The result for a metric.
pub(super) struct Proposal {
    pub(super) replicas: i64,
    /// The entry in `status.currentMetrics`.
    pub(super) status: Value,
    /// The description, such as `cpu resource utilization (percentage of request)`.
    pub(super) name: String,
}

/// A pod's usage and request of a resource, in thousandths of a CPU or in bytes.
struct Load {
    used: i64,
    requested: i64,
}

fn amount(resource: &str, value: &Value) -> i64 {
    if resource == "cpu" { milli(value) } else { units(value) }
}

/// The resource and the target of a metric of type `Resource` or `ContainerResource`.
pub(super) fn resource_of(metric: MetricSpec<'_>) -> (&str, MetricTarget<'_>) {
    match metric.r#type() {
        "Resource" => (metric.resource().name(), metric.resource().target()),
        _ => (metric.container_resource().name(), metric.container_resource().target()),
    }
}

/// Computes the result for a metric of type `Resource` or `ContainerResource`, from the target's pods and their
/// `PodMetrics`.
///
/// # Errors
/// The reason why there is no result.
pub(super) fn propose(
    metric: MetricSpec,
    current: i64,
    pods: &[&Object],
    measured: &[Value],
) -> Result<Proposal, String> {
    let is_whole = metric.r#type() == "Resource";
    let field = if is_whole { "resource" } else { "containerResource" };
    let (resource, target) = resource_of(metric);
    let only = metric.container_resource().container();
    let wants_share = target.average_utilization().is_some();
    let (mut loads, mut missing, mut unready) = (Vec::new(), Vec::new(), Vec::new());
    for pod in pods {
        if pod.is_terminating() || pod.as_pod().status().phase() == "Failed" {
            continue;
        }
        let mut requested = 0;
        for container in
            pod.as_pod().spec().containers().iter().filter(|container| is_whole || container.name() == only)
        {
            let request = container.resources().requests().get(resource);
            if request.is_none() && wants_share {
                let name = container.name();
                return Err(format!("missing request for {resource} in container {name} of Pod {}", pod.name()));
            }
            requested += request.map_or(0, |request| amount(resource, request));
        }
        let found = measured.iter().find(|metrics| metrics.object_meta().name() == pod.name());
        let used = found.and_then(|metrics| metrics["containers"].as_array()).map(|containers| {
            let all = containers.iter().filter(|metrics| is_whole || metrics["name"] == only);
            all.map(|container| amount(resource, &container["usage"][resource])).sum()
        });
        let ready = crate::pods::is_ready(pod);
        match used {
            _ if pod.as_pod().status().phase() == "Pending" || (resource == "cpu" && !ready) => unready.push(requested),
            None => missing.push(requested),
            Some(used) => loads.push(Load { used, requested }),
        }
    }
    if measured.is_empty() || loads.is_empty() {
        let why = if measured.is_empty() {
            "no metrics returned from resource metrics API".to_owned()
        } else {
            "did not receive metrics for targeted pods (pods might be unready)".to_owned()
        };
        return Err(format!("unable to get metrics for resource {resource}: {why}"));
    }
    // The target usage of a pod.
    let each = |requested: i64| match target.average_utilization() {
        Some(percent) => requested * percent / 100,
        None => amount(resource, target.average_value()),
    };
    // The usage in percent of the target.
    let ratio = |loads: &[Load]| {
        let (used, wanted) = loads.iter().fold((0_i128, 0_i128), |(used, wanted), load| {
            (used + i128::from(load.used), wanted + i128::from(each(load.requested)))
        });
        (used * 100 / wanted.max(1)) as i64
    };
    let (used, requested): (i64, i64) =
        loads.iter().fold((0, 0), |sum, load| (sum.0 + load.used, sum.1 + load.requested));
    let (count, first) = (loads.len() as i64, ratio(&loads));
    let average = used / count;
    let value = if resource == "cpu" { format!("{average}m") } else { average.to_string() };
    let mut now = json!({ "averageValue": value });
    if wants_share {
        now["averageUtilization"] = (used.saturating_mul(100) / requested.max(1)).into();
    }
    let mut status = json!({ "type": metric.r#type(), field: { "name": resource, "current": now } });
    if !is_whole {
        status[field]["container"] = only.into();
    }
    // For pods without metrics, assumes the usage that leads to the smaller change.
    let is_up = first > 100;
    let full = |requested: i64| Load { used: if is_up { 0 } else { each(requested) }, requested };
    if !missing.is_empty() || (is_up && !unready.is_empty()) {
        loads.extend(missing.into_iter().map(full));
        if is_up {
            loads.extend(unready.into_iter().map(full));
        }
    }
    let (all, last) = (loads.len() as i64, ratio(&loads));
    let wanted = (last * all + 99) / 100;
    let is_close = (first - 100).abs() <= TOLERANCE || (last - 100).abs() <= TOLERANCE;
    let turns = (last > 100) != is_up || (is_up && wanted < current) || (!is_up && wanted > current);
    let replicas = if is_close || turns { current } else { wanted };
    let kind = if is_whole { "resource" } else { "container resource" };
    let measure = if wants_share { " utilization (percentage of request)" } else { "" };
    Ok(Proposal { replicas, status, name: format!("{resource} {kind}{measure}") })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(used: &[&str], current: i64, expected: Result<i64, &str>) {
        let found = proposal(used, current).map(|found| found.replicas);
        assert_eq!(found, expected.map_err(str::to_owned), "{used:?}");
    }

    fn proposal(used: &[&str], current: i64) -> Result<Proposal, String> {
        let pod = |index: usize| {
            Object::from(json!({ "metadata": { "name": format!("p{index}") },
                "spec": { "containers": [{ "name": "c", "resources": { "requests": { "cpu": "200m" } } }] },
                "status": { "phase": "Running", "conditions": [{ "type": "Ready", "status": "True" }] } }))
        };
        let pods: Vec<Object> = (0..current as usize).map(pod).collect();
        let pods: Vec<&Object> = pods.iter().collect();
        let measured = |(index, cpu): (usize, &&str)| {
            json!({ "metadata": { "name": format!("p{index}") },
                "containers": [{ "name": "c", "usage": { "cpu": cpu, "memory": "3Mi" } }] })
        };
        let measured: Vec<Value> = used.iter().enumerate().map(measured).collect();
        let target = json!({ "type": "Utilization", "averageUtilization": 50 });
        let metric = json!({ "type": "Resource", "resource": { "name": "cpu", "target": target } });
        propose(MetricSpec::of(&metric), current, &pods, &measured)
    }

    #[test]
    fn autoscaler_status_contains_the_average_utilization() {
        let status = proposal(&["100m", "210m"], 2).expect("a proposal").status;
        assert_eq!(status["resource"]["current"], json!({ "averageValue": "155m", "averageUtilization": 77 }));
    }

    #[test]
    fn autoscaler_changes_replicas_with_the_cpu_utilization() {
        check(&["500m"], 1, Ok(5));
        check(&["100m"], 1, Ok(1));
        check(&["108m"], 1, Ok(1));
        check(&["10m", "10m", "10m"], 3, Ok(1));
        check(&["200m", "200m"], 2, Ok(4));
    }

    #[test]
    fn missing_metrics_prevent_scaling() {
        check(&["200m"], 2, Ok(2));
        check(&["10m"], 2, Ok(2));
        check(&[], 1, Err("unable to get metrics for resource cpu: no metrics returned from resource metrics API"));
    }
}
