//! Converts objects to the representation that a client requested: only their metadata, and HorizontalPodAutoscalers
//! between `autoscaling/v1` and the stored version (`pkg/apis/autoscaling/v1/conversion.go`).

use json::{Value, json};

use crate::view::{meta_version, metadata};
use kube_api::{Object, Reason, Request, Status};

const TARGET: &str = "targetCPUUtilizationPercentage";
const CURRENT: &str = "currentCPUUtilizationPercentage";

fn is_old(request: &Request) -> bool {
    request.version == "v1" && request.group == "autoscaling"
}

/// Converts the body of a request to the stored version.
pub(super) fn read(request: &mut Request) {
    if !is_old(request) {
        return;
    }
    let Some(mut body) = request.body.take().map(Object::into_value) else { return };
    if let Some(version) = body.get_mut("apiVersion") {
        *version = "autoscaling/v2".into();
    }
    if let Some(percent) = body.get_mut("spec").and_then(Value::as_object_mut).and_then(|spec| spec.remove(TARGET)) {
        let target = json!({ "type": "Utilization", "averageUtilization": percent });
        let metrics = json!([{ "type": "Resource", "resource": { "name": "cpu", "target": target } }]);
        body["spec"]["metrics"] = if percent.is_null() { Value::Null } else { metrics };
    }
    request.body = Some(body.into());
}

/// An error of the decoder in the terms of the version that the client has used.
pub(super) fn error(request: &Request, status: Status) -> Status {
    if !is_old(request) || !matches!(status.reason, Reason::BadRequest | Reason::Invalid) {
        return status;
    }
    let target = format!("HorizontalPodAutoscalerSpec.spec.{TARGET}");
    let message = status.message.replace("MetricTarget.spec.metrics.resource.target.averageUtilization", &target);
    Status { message: message.replace("version \"v2\"", "version \"v1\"").replace("type v2.", "type v1."), ..status }
}

/// Converts a response to the requested version.
pub(super) fn write(request: &Request, answer: Object) -> Object {
    if request.options.only_metadata && !answer["metadata"].is_null() && answer.kind() != "Status" {
        return metadata(&answer, meta_version(request)).into();
    }
    if !is_old(request) || answer.text("/apiVersion") != "autoscaling/v2" {
        return answer;
    }
    answer.edit(|answer| {
        answer["apiVersion"] = "autoscaling/v1".into();
        match answer.get_mut("items").and_then(Value::as_array_mut) {
            Some(items) => items.iter_mut().for_each(older),
            None => older(answer),
        }
    })
}

/// The only metric of the older version is the CPU utilization.
fn older(scaler: &mut Value) {
    for (part, list, of, field) in
        [("spec", "metrics", "target", TARGET), ("status", "currentMetrics", "current", CURRENT)]
    {
        let Some(fields) = scaler.get_mut(part).and_then(Value::as_object_mut) else { continue };
        let metrics = fields.remove(list).unwrap_or_default();
        let share = |metric: &Value| {
            let resource = &metric["resource"];
            resource[of]["averageUtilization"].as_i64().filter(|_| resource["name"] == "cpu")
        };
        if let Some(share) = metrics.items().iter().find_map(share) {
            fields.insert(field, share.into());
        }
    }
    if scaler["status"]["currentReplicas"].is_null() && scaler["status"].is_object() {
        scaler["status"]["currentReplicas"] = 0.into();
    }
}
