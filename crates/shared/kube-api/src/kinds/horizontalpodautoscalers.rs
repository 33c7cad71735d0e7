//! HorizontalPodAutoscalers, stored as `autoscaling/v2`.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["hpa"],
    categories: &["all"],
    first_status: |_| json!({ "desiredReplicas": 0, "currentMetrics": null }),
    defaults,
    check,
    columns: &[
        NAME,
        shown("Reference", reference),
        shown("Targets", targets),
        shown("MinPods", min_pods),
        shown("MaxPods", count!("/spec/maxReplicas")),
        shown("Replicas", count!("/status/currentReplicas")),
        AGE,
    ],
    ..PLAIN
};

fn defaults(value: &mut Value) {
    set(&mut value["spec"], "minReplicas", || 1.into());
    set(&mut value["spec"], "metrics", || {
        let target = json!({ "type": "Utilization", "averageUtilization": 80 });
        json!([{ "type": "Resource", "resource": { "name": "cpu", "target": target } }])
    });
    if value["spec"]["behavior"].is_object() {
        behavior(&mut value["spec"]["behavior"]);
    }
}

/// Fills in the rules of both directions (`GenerateHPAScaleUpRules`, `GenerateHPAScaleDownRules`).
fn behavior(value: &mut Value) {
    let percent = json!({ "type": "Percent", "value": 100, "periodSeconds": 15 });
    let pods = json!({ "type": "Pods", "value": 4, "periodSeconds": 15 });
    for (direction, policies) in [("scaleUp", json!([pods, percent])), ("scaleDown", json!([percent]))] {
        set(value, direction, || json!({}));
        let rules = &mut value[direction];
        if direction == "scaleUp" {
            set(rules, "stabilizationWindowSeconds", || 0.into());
        }
        set(rules, "selectPolicy", || "Max".into());
        set(rules, "policies", || policies);
    }
}

fn check(value: &Value, faults: &mut Faults) {
    let spec = &value["spec"];
    let (least, most) = (spec["minReplicas"].as_i64().unwrap_or(1), spec["maxReplicas"].as_i64().unwrap_or(0));
    if least < 1 {
        faults.invalid("spec.minReplicas", least.into(), "must be greater than or equal to 1");
    }
    if most < 1 {
        faults.invalid("spec.maxReplicas", most.into(), "must be greater than 0");
    }
    if most < least {
        faults.invalid("spec.maxReplicas", most.into(), "must be greater than or equal to `minReplicas`");
    }
    spec_fields("HorizontalPodAutoscalerSpec", spec, faults);
    let measures = |metric: &Value| metric["type"] == "Object" || metric["type"] == "External";
    if least == 0 && !spec["metrics"].items().iter().any(measures) {
        let why = "must specify at least one Object or External metric to support scaling to zero replicas";
        faults.forbidden("spec.metrics", why);
    }
}

fn reference(object: &Object, _: i64) -> Value {
    format!("{}/{}", object.text("/spec/scaleTargetRef/kind"), object.text("/spec/scaleTargetRef/name")).into()
}

/// `cpu: 20%/50%`
fn targets(object: &Object, _: i64) -> Value {
    let current = object.list("/status/currentMetrics");
    let text = |value: &Value, field: &str| value[field].text().to_owned();
    let part = |(at, metric): (usize, &Value)| {
        let kind = metric["type"].text();
        let field =
            format!("{}{}", kind.chars().next().unwrap_or(' ').to_ascii_lowercase(), kind.get(1..).unwrap_or(""));
        let (spec, status) = (&metric[&field], current.get(at).map(|current| &current[&field]["current"]));
        let name = if spec["name"].is_string() { format!("{}: ", text(spec, "name")) } else { String::new() };
        let target = &spec["target"];
        let percent = |value: &Value| value.as_i64().map(|value| format!("{value}%"));
        let show = |value: &Value| {
            percent(&value["averageUtilization"])
                .or_else(|| value["averageValue"].as_str().map(str::to_owned))
                .or_else(|| value["value"].as_str().map(str::to_owned))
        };
        let is = status.and_then(show).unwrap_or_else(|| "<unknown>".into());
        format!("{name}{is}/{}", show(target).unwrap_or_else(|| "<auto>".into()))
    };
    let all: Vec<String> = object.list("/spec/metrics").iter().enumerate().map(part).collect();
    match all.len() {
        0 => "<none>".into(),
        1 | 2 => all.join(", ").into(),
        more => format!("{} + {} more...", all[..2].join(", "), more - 2).into(),
    }
}

fn min_pods(object: &Object, _: i64) -> Value {
    match object.number("/spec/minReplicas") {
        Some(number) => number.to_string().into(),
        None => "<unset>".into(),
    }
}
