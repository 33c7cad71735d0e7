//! `kubectl autoscale` (`k8s.io/kubectl/pkg/cmd/autoscale`).

use json::{Value, json};

use crate::builder::{NOTHING_NAMED, Wanted, find};
use crate::change::write;
use crate::cli::Cli;
use crate::client::Body;
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;
use crate::generate::{DRY_RUN, DryRun, FILES, PRINT, RECORD, known, save_config};
use crate::print::report;
use crate::quantity;

static FLAGS: [Flag; 8] = [
    Flag::text("cpu", "target CPU usage of the pods, such as 50% or 500m"),
    Flag::int("cpu-percent", "-1", "").deprecated(
        "Use --cpu with percentage or resource quantity format (e.g., '70%' for utilization or '500m' for milliCPU).",
    ),
    Flag::text("field-manager", "name of the manager that owns the fields").default("kubectl-autoscale"),
    Flag::int("max", "-1", "upper limit for the number of pods"),
    Flag::text("memory", "target memory usage of the pods"),
    Flag::int("min", "-1", "lower limit for the number of pods"),
    Flag::text("name", "name of the autoscaler"),
    Flag::switch("save-config", "save the configuration in an annotation, for a later apply"),
];

pub static AUTOSCALE: Command = Command::leaf(
    "autoscale",
    "(-f FILENAME | TYPE NAME | TYPE/NAME) [--min=MINPODS] --max=MAXPODS [--cpu=CPU] [--memory=MEMORY]",
    "Scale a workload automatically, based on its load",
    &[&FLAGS, &FILES, &DRY_RUN, &PRINT, &RECORD],
    |cli| Box::pin(async move { autoscale(&cli).await }),
)
.examples(&[("Between two and ten pods", "kubectl autoscale deployment web --min=2 --max=10 --cpu=80%")]);

/// The target usage of a resource: a percentage of the request, or an amount.
enum Target {
    Percent(i64),
    Amount(String),
}

impl Target {
    /// Parses a flag. A number without a unit has the default unit of the resource.
    fn parse(text: &str, name: &str) -> Result<Self, Failure> {
        let text = text.trim();
        if let Some(percent) = text.strip_suffix('%') {
            let wrong = || Failure::plain(format!("invalid percentage value: {percent}"));
            return percent.parse::<i32>().ok().filter(|n| *n >= 0).map(|n| Self::Percent(n.into())).ok_or_else(wrong);
        }
        let unit = if name == "cpu" { "m" } else { "Mi" };
        if let Ok(number) = text.parse::<f64>() {
            return Ok(Self::Amount(format!("{number}{unit}")));
        }
        match quantity::parse(text) {
            Some(_) => Ok(Self::Amount(text.to_owned())),
            None => Err(Failure::plain(format!("invalid resource {name} value: {text}"))),
        }
    }

    fn metric(&self, name: &str) -> Value {
        let target = match self {
            Self::Percent(percent) => json!({"type": "Utilization", "averageUtilization": percent}),
            Self::Amount(amount) => json!({"type": "AverageValue", "averageValue": amount}),
        };
        json!({"type": "Resource", "resource": {"name": name, "target": target}})
    }
}

pub async fn autoscale(cli: &Cli) -> Result<(), Failure> {
    let flags = &cli.flags;
    let (min, max) = (flags.int("min"), flags.int("max"));
    if !flags.changed("max") {
        return Err(Failure::plain("required flag(s) \"max\" not set"));
    }
    if max < 1 {
        return Err(Failure::plain(format!("--max=MAXPODS is required and must be at least 1, max: {max}")));
    }
    if max < min {
        let words = format!("--max=MAXPODS must be larger or equal to --min=MINPODS, max: {max}, min: {min}");
        return Err(Failure::plain(words));
    }
    let (percent, cpu, memory) = (flags.int("cpu-percent"), flags.text("cpu"), flags.text("memory"));
    if percent > 0 && !cpu.is_empty() {
        return Err(Failure::plain("--cpu-percent and --cpu are mutually exclusive"));
    }
    let mut targets = Vec::new();
    if percent > 0 {
        targets.push(("cpu", Target::Percent(percent)));
    }
    for (name, text) in [("cpu", cpu), ("memory", memory)] {
        if !text.is_empty() {
            targets.push((name, Target::parse(text, name)?));
        }
    }
    let dry = DryRun::of(cli)?;
    let wanted = Wanted { as_described: true, ..Wanted::default() };
    let (infos, failures) = find(cli, cli.args(), &wanted).await?;
    if infos.is_empty() && failures.is_empty() {
        return Err(Failure::plain(NOTHING_NAMED));
    }
    for info in infos {
        let kind = &info.resource.kind;
        if !matches!(kind.as_str(), "Deployment" | "ReplicaSet" | "StatefulSet" | "ReplicationController") {
            let words = format!(
                "cannot autoscale a {kind}: could not find scale subresource for {} in discovery information",
                info.resource.gvr()
            );
            return Err(Failure::plain(words));
        }
        let name = if flags.text("name").is_empty() { info.name.as_str() } else { flags.text("name") };
        let mut metadata = json!({"name": name});
        if cli.explicit_namespace() {
            metadata["namespace"] = info.namespace.clone().into();
        }
        let mut spec = json!({
            "scaleTargetRef": {"kind": kind, "name": info.name, "apiVersion": info.resource.api_version()},
        });
        if min > 0 {
            spec["minReplicas"] = min.into();
        }
        spec["maxReplicas"] = max.into();
        if !targets.is_empty() {
            spec["metrics"] = targets.iter().map(|(name, target)| target.metric(name)).collect();
        }
        let resource = known("autoscaling", "v2", "horizontalpodautoscalers", "HorizontalPodAutoscaler", true);
        let mut object = json!({
            "kind": "HorizontalPodAutoscaler", "apiVersion": "autoscaling/v2", "metadata": metadata, "spec": spec,
            "status": {"desiredReplicas": 0, "currentMetrics": null},
        });
        let mut done = "created";
        if dry.is_sent() {
            save_config(cli, &mut object);
            let made = write(cli, "POST", &resource.path(&info.namespace), "", Body::Json(&object)).await;
            object = made.map_err(|failure| refused(failure, &targets))?;
            done = "autoscaled";
        }
        report(cli, &object, None, &format!("{done}{}", dry.note()))?;
    }
    Failure::all(failures)
}

/// The error after a failed creation. Upstream then tries the older API version, and fails if that does not support the
/// metrics.
fn refused(failure: Failure, targets: &[(&str, Target)]) -> Failure {
    let words = "failed to create autoscaling/v2 HPA and the configuration is incompatible with autoscaling/v1: ";
    match targets {
        [("cpu", Target::Percent(_))] => failure,
        targets if targets.iter().any(|(name, _)| *name == "cpu") => Failure::plain(format!("{words}%!w(<nil>)")),
        _ => Failure::plain(format!("{words}empty input")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(text: &str, name: &str, expected: Result<Value, &str>) {
        let found = Target::parse(text, name).map(|target| target.metric(name)["resource"]["target"].clone());
        assert_eq!(found, expected.map_err(Failure::plain), "{text}");
    }

    #[test]
    fn autoscaling_target_is_a_percentage_or_a_quantity() {
        check("50%", "cpu", Ok(json!({"type": "Utilization", "averageUtilization": 50})));
        check("500", "cpu", Ok(json!({"type": "AverageValue", "averageValue": "500m"})));
        check("512", "memory", Ok(json!({"type": "AverageValue", "averageValue": "512Mi"})));
        check("1Gi", "memory", Ok(json!({"type": "AverageValue", "averageValue": "1Gi"})));
        check("-1%", "cpu", Err("invalid percentage value: -1"));
        check("much", "cpu", Err("invalid resource cpu value: much"));
    }
}
