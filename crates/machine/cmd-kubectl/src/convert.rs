//! The plugin `kubectl-convert`: rewrites manifests of removed API versions (`pkg/kubectl/cmd/convert`).

use std::rc::Rc;

use json::{Value, json};
use kube_api::defaults::{self, items, set};
use program::transport::Transport;
use shell::{Lazy, Process};

use crate::cli::Cli;
use crate::cmdline::{Command, Flag, find};
use crate::extras::Extras;
use crate::failure::Failure;
use crate::generate::{FILES, PRINT};
use crate::print::{Format, list_of};
use go_compat::go_json::Order;

static FLAGS: [Flag; 2] = [
    Flag::text("output-version", "the group and version of the result, such as apps/v1; the current one if not set"),
    Flag::switch("local", "do not contact the server").default("true"),
];

static CONVERT: Command = Command::leaf(
    "convert",
    "-f FILENAME",
    "Convert manifests to another API version",
    &[&FLAGS, &FILES, &PRINT],
    |cli| Box::pin(async move { convert(&cli).await }),
);

/// Runs the plugin.
pub async fn run(process: Process, transport: Rc<dyn Transport>, extras: Lazy<&'static Extras>) -> i32 {
    let process = Rc::new(process);
    let code = match find(&CONVERT, &process.args[1..]).flags() {
        Err(why) => crate::conclude(&process, Err(Failure::plain(why))),
        Ok(flags) if flags.wants_help() => {
            process.stdout.put("Usage:\n  kubectl convert -f FILENAME [--output-version GROUP/VERSION] [-o FORMAT]\n");
            0
        }
        Ok(flags) => {
            let cli = crate::extras::provide(
                Cli::new(process.clone(), transport, flags, &CONVERT, "kubectl convert".into()),
                extras,
            );
            crate::conclude(&process, convert(&cli).await)
        }
    };
    process.stdout.flush().await;
    code
}

async fn convert(cli: &Cli) -> Result<(), Failure> {
    if cli.flags.list("filename").is_empty() && cli.flags.text("kustomize").is_empty() {
        return Err(Failure::plain("must specify one of -f and -k"));
    }
    let (infos, failures) = crate::manifest::described(cli, "").await?;
    Failure::all(failures)?;
    let mut objects = Vec::new();
    for info in infos {
        match converted(info.object, cli.flags.text("output-version")) {
            Ok(object) => objects.push(object),
            Err(why) => cli.eprintln(why),
        }
    }
    let result = if objects.len() == 1 { objects.remove(0) } else { list_of(objects) };
    let format = Format::of(cli)?;
    cli.print(if format.is_human() { Format::Yaml } else { format }.object(cli, &result, Order::Sorted)?);
    Ok(())
}

/// An object in the current version of its kind, with the defaults of its old version.
fn converted(mut object: Value, wanted: &str) -> Result<Value, String> {
    let text = |field: &str| object[field].text().to_owned();
    let (old, kind) = (text("apiVersion"), text("kind"));
    let unknown = |version: &str| format!("no kind {kind:?} is registered for version {version:?}");
    let group = old.rsplit_once('/').map_or("", |(group, _)| group);
    let all = kube_api::built_in();
    let resource =
        all.iter().find(|resource| resource.kind == kind && (resource.group == group || group == "extensions"));
    let resource = resource.ok_or_else(|| unknown(&old))?;
    let current = resource.api_version();
    if !wanted.is_empty() && wanted != current {
        return Err(format!("{kind} can only be converted to {current} here, not to {wanted}"));
    }
    if old != current {
        match kind.as_str() {
            "Deployment" | "DaemonSet" | "ReplicaSet" | "StatefulSet" => workload(&mut object, &kind, &old),
            "Ingress" => ingress(&mut object["spec"]),
            "HorizontalPodAutoscaler" => autoscaler(&mut object["spec"]),
            // These have changed too much for a manifest of the old version to be valid.
            "CustomResourceDefinition" | "EndpointSlice" => return Err(unknown(&old)),
            _ => {}
        }
    }
    object["apiVersion"] = current.into();
    defaults::apply(resource, &mut object);
    Ok(object)
}

fn take(object: &mut Value, field: &str) -> Option<Value> {
    object.as_object_mut()?.remove(field)
}

/// The first versions took the selector and the labels from the template.
fn workload(object: &mut Value, kind: &str, old: &str) {
    for gone in ["rollbackTo", "templateGeneration"] {
        take(&mut object["spec"], gone);
    }
    if !old.ends_with("v1beta1") {
        return;
    }
    let labels = object["spec"]["template"]["metadata"]["labels"].clone();
    if labels.is_object() {
        set(&mut object["spec"], "selector", || json!({ "matchLabels": labels }));
        set(&mut object["metadata"], "labels", || labels);
    }
    match (kind, old) {
        ("DaemonSet" | "StatefulSet", _) => {
            set(&mut object["spec"], "updateStrategy", || json!({ "type": "OnDelete" }))
        }
        ("Deployment", "apps/v1beta1") => set(&mut object["spec"], "revisionHistoryLimit", || 2.into()),
        _ => {}
    }
}

fn ingress(spec: &mut Value) {
    let backend = |mut old: Value| {
        if let (Some(name), Some(port)) = (take(&mut old, "serviceName"), take(&mut old, "servicePort")) {
            let field = if port.is_string() { "name" } else { "number" };
            old["service"] = json!({ "name": name, "port": { (field): port } });
        }
        old
    };
    if let Some(old) = take(spec, "backend") {
        spec["defaultBackend"] = backend(old);
    }
    for http in items(spec, "rules").filter_map(|rule| rule.get_mut("http")) {
        for path in items(http, "paths") {
            set(path, "pathType", || "ImplementationSpecific".into());
            path["backend"] = backend(path["backend"].clone());
        }
    }
}

fn autoscaler(spec: &mut Value) {
    if let Some(percent) = take(spec, "targetCPUUtilizationPercentage") {
        spec["metrics"] =
            json!([{ "type": "Resource", "resource": { "name": "cpu", "targetAverageUtilization": percent } }]);
    }
    let targets = [
        ("targetAverageUtilization", "Utilization", "averageUtilization"),
        ("targetAverageValue", "AverageValue", "averageValue"),
        ("targetValue", "Value", "value"),
    ];
    for metric in items(spec, "metrics") {
        for name in ["resource", "containerResource", "pods", "object", "external"] {
            let Some(source) = metric.get_mut(name) else { continue };
            if let Some(metric) = take(source, "metricName") {
                source["metric"] = json!({ "name": metric });
                if let Some(selector) = take(source, "selector").or_else(|| take(source, "metricSelector")) {
                    source["metric"]["selector"] = selector;
                }
                if let Some(described) = take(source, "target") {
                    source["describedObject"] = described;
                }
            }
            for (old, kind, new) in targets {
                if let Some(amount) = take(source, old) {
                    source["target"] = json!({ "type": kind, (new): amount });
                }
            }
        }
    }
}
