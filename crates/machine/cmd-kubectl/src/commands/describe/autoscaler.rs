//! HorizontalPodAutoscalers.

use go_compat::quote;
use json::Value;

use super::writer::{Writer, number, plain, string, time};
use super::{Context, head, marks};
use crate::builder::Info;
use crate::failure::Failure;
use crate::generate::known;

pub async fn autoscaler(context: &Context<'_>, w: &mut Writer, info: &Info) -> Result<(), Failure> {
    // Only version 2 has all metrics.
    let resource = known("autoscaling", "v2", "horizontalpodautoscalers", "HorizontalPodAutoscaler", true);
    match info.resource.version.as_str() {
        "v2" => fields(w, &info.object),
        _ => fields(w, &context.client.get(&resource.at(&info.namespace, &info.name)).await?),
    }
    Ok(())
}

fn fields(w: &mut Writer, object: &Value) {
    let (spec, status) = (&object["spec"], &object["status"]);
    head(w, object);
    marks(w, object);
    w.field(0, "CreationTimestamp", time(&object["metadata"]["creationTimestamp"]));
    let kind = string(&spec["scaleTargetRef"]["kind"]);
    w.field(0, "Reference", format_args!("{kind}/{}", string(&spec["scaleTargetRef"]["name"])));
    w.field(0, "Metrics", "( current / target )");
    for (i, metric) in spec["metrics"].items().iter().enumerate() {
        w.line(1, metric_line(metric, &status["currentMetrics"][i]));
    }
    w.field(0, "Min replicas", spec["minReplicas"].as_i64().map_or("<unset>".to_owned(), |n| n.to_string()));
    w.field(0, "Max replicas", number(&spec["maxReplicas"]));
    if spec["behavior"].is_object() {
        w.line(0, "Behavior:");
        direction(w, "Scale Up", &spec["behavior"]["scaleUp"]);
        direction(w, "Scale Down", &spec["behavior"]["scaleDown"]);
    }
    let (now, wanted) = (number(&status["currentReplicas"]), number(&status["desiredReplicas"]));
    w.field(0, &format!("{kind} pods"), format_args!("{now} current / {wanted} desired"));
    w.conditions(&status["conditions"], &["type", "status", "reason", "message"], "");
}

/// A metric with its current value and its target.
fn metric_line(metric: &Value, status: &Value) -> String {
    let field = match metric["type"].text() {
        "Resource" => "resource",
        "ContainerResource" => "containerResource",
        "Pods" => "pods",
        "Object" => "object",
        "External" => "external",
        other => return format!("<unknown metric type {}>", quote(other)),
    };
    let source = &metric[field];
    let current = &status[field]["current"];
    let target = &source["target"];
    let is_average = !target["averageValue"].is_null();

    let name = quote(source["metric"]["name"].text());
    let measure = if is_average { "(target average value)" } else { "(target value)" };
    let described = &source["describedObject"];
    let title = match field {
        "resource" => format!("resource {} on pods", source["name"].text()),
        "pods" => format!("{name} on pods"),
        "object" => format!("{name} on {}/{} {measure}", described["kind"].text(), described["name"].text()),
        "external" => format!("{name} {measure}"),
        _ => format!("resource {} of container {} on pods", source["name"].text(), quote(source["container"].text())),
    };

    if is_average || !matches!(field, "resource" | "containerResource") {
        let amount = if is_average { "averageValue" } else { "value" };
        let now = if current[amount].is_null() { "<unknown>".to_owned() } else { plain(&current[amount]) };
        return format!("{title}:\t{now} / {}", plain(&target[amount]));
    }

    let now = match current["averageUtilization"].as_i64() {
        Some(percent) => format!("{percent}% ({})", plain(&current["averageValue"])),
        None => "<unknown>".to_owned(),
    };
    let wanted = target["averageUtilization"].as_i64().map_or("<auto>".to_owned(), |percent| format!("{percent}%"));
    format!("{title}  (as a percentage of request):\t{now} / {wanted}")
}

/// The policies of an autoscaler for one direction (`printDirectionBehavior`).
fn direction(w: &mut Writer, title: &str, rules: &Value) {
    if rules.is_null() {
        return;
    }
    w.line(1, format_args!("{title}:"));
    if !rules["stabilizationWindowSeconds"].is_null() {
        w.line(2, format_args!("Stabilization Window: {} seconds", number(&rules["stabilizationWindowSeconds"])));
    }
    if rules["policies"].items().is_empty() {
        return;
    }
    w.line(2, format_args!("Select Policy: {}", rules["selectPolicy"].as_str().unwrap_or("Max")));
    w.line(2, "Policies:");
    for one in rules["policies"].items() {
        let (kind, value, period) = (string(&one["type"]), number(&one["value"]), number(&one["periodSeconds"]));
        w.line(3, format_args!("- Type: {kind}\tValue: {value}\tPeriod: {period} seconds"));
    }
}
