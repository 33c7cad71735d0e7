//! The fields that decide how some pods start, are probed, and stop.

use super::{Reader, Stored};
use json::Value;
use protocol::mechanisms::{ProbeAction, Setting};

pub(super) const PROBES: [(&str, &str); 3] =
    [("startupProbe", "Startup"), ("readinessProbe", "Readiness"), ("livenessProbe", "Liveness")];

/// The fields that are shown if the query names an object of their kind.
const FIELDS: [(&str, &[&str]); 4] = [
    ("Job", &["/spec/completions", "/spec/parallelism", "/spec/backoffLimit", "/spec/activeDeadlineSeconds"]),
    ("CronJob", &["/spec/concurrencyPolicy", "/spec/jobTemplate/spec/activeDeadlineSeconds"]),
    ("StatefulSet", &["/spec/replicas", "/spec/podManagementPolicy", "/spec/updateStrategy/rollingUpdate/partition"]),
    ("PodDisruptionBudget", &["/spec/minAvailable", "/spec/maxUnavailable"]),
];

/// The probes and hooks are those of `pod`.
pub(super) fn of(reader: &Reader, pod: Option<&Stored>) -> Vec<Setting> {
    let mut settings = Vec::new();
    for container in pod.iter().flat_map(|pod| pod.object.list("/spec/containers")) {
        settings.extend(PROBES.into_iter().filter_map(|(field, kind)| Some(probe(kind, container.get(field)?))));
        if let Some(hook) = container["lifecycle"].get("preStop") {
            settings.push(Setting::PreStop(hook["sleep"]["seconds"].as_i64()));
        }
    }

    for (kind, fields) in FIELDS {
        let is_named = reader.query.objects.iter().any(|objects| objects.kind == kind);
        if let Some(stored) = reader.named(kind).first().filter(|_| is_named) {
            settings.extend(fields.iter().filter_map(|path| field(stored, path)));
        }
    }
    for node in reader.query.nodes.iter().filter_map(|name| reader.stock.get("Node", "", name)) {
        settings.extend(field(node, "/spec/unschedulable"));
    }
    settings
}

fn field(stored: &Stored, path: &str) -> Option<Setting> {
    let value = stored.object.pointer(path)?;
    Some(Setting::Field {
        object: stored.subject.clone(),
        name: path.rsplit('/').next()?.to_owned(),
        value: value.as_str().map_or_else(|| value.to_string(), str::to_owned),
    })
}

/// The API server has filled in the defaults.
fn probe(kind: &str, probe: &Value) -> Setting {
    let action = match probe.get("httpGet") {
        Some(request) => ProbeAction::Http(request["path"].text().to_owned()),
        None if probe["tcpSocket"].is_object() => ProbeAction::Tcp,
        None if probe["grpc"].is_object() => ProbeAction::Grpc,
        None => ProbeAction::Exec,
    };
    let number = |field: &str| probe[field].as_i64().unwrap_or_default();

    Setting::Probe { kind: kind.into(), action, period: number("periodSeconds"), failures: number("failureThreshold") }
}
