//! Renders charts with their values to manifests (`pkg/engine`, `pkg/releaseutil`).

use std::cell::Cell;

use json::{Map, Value, json};

use crate::chart::Chart;
use crate::functions::Functions;
use go_compat::template::{Defined, Templates};

/// The kinds in installation order (`releaseutil.InstallOrder`).
const ORDER: [&str; 32] = [
    "PriorityClass",
    "Namespace",
    "NetworkPolicy",
    "ResourceQuota",
    "LimitRange",
    "PodDisruptionBudget",
    "ServiceAccount",
    "Secret",
    "ConfigMap",
    "StorageClass",
    "PersistentVolume",
    "PersistentVolumeClaim",
    "CustomResourceDefinition",
    "ClusterRole",
    "ClusterRoleBinding",
    "Role",
    "RoleBinding",
    "Service",
    "DaemonSet",
    "Pod",
    "ReplicationController",
    "ReplicaSet",
    "Deployment",
    "HorizontalPodAutoscaler",
    "StatefulSet",
    "Job",
    "CronJob",
    "IngressClass",
    "Ingress",
    "APIService",
    "MutatingWebhookConfiguration",
    "ValidatingWebhookConfiguration",
];

/// The properties of the release and the cluster for templates.
pub struct Place<'a> {
    pub name: &'a str,
    pub namespace: &'a str,
    pub revision: u64,
    pub is_upgrade: bool,
    pub is_lenient: bool,
    /// The cluster's version.
    pub kubernetes: String,
    /// The available API versions and kinds: `apps/v1`, `apps/v1/Deployment`.
    pub versions: Vec<String>,
    /// Seconds since 1970.
    pub now: i64,
}

/// A document of a template.
#[derive(Clone, Debug)]
pub struct Part {
    /// The path of the template: `web/templates/service.yaml`.
    pub source: String,
    pub text: String,
    pub object: Value,
}

impl Part {
    /// The events of a hook, such as `pre-install,post-upgrade`; `None` for regular objects.
    pub fn hook(&self) -> Option<&str> {
        self.object["metadata"]["annotations"]["helm.sh/hook"].as_str()
    }

    pub fn kind(&self) -> &str {
        self.object["kind"].as_str().unwrap_or_default()
    }

    pub fn name(&self) -> &str {
        self.object["metadata"]["name"].as_str().unwrap_or_default()
    }
}

/// A rendered chart.
pub struct Rendered {
    /// In installation order.
    pub parts: Vec<Part>,
    pub notes: String,
}

/// Renders the templates of a chart.
///
/// # Errors
/// Helm's message for the first invalid template.
pub fn render(chart: &Chart, set: &Value, place: &Place) -> Result<Rendered, String> {
    let seed = place.name.bytes().fold(place.now.cast_unsigned(), |seed, byte| seed.rotate_left(7) ^ u64::from(byte));
    let library = Functions { is_lenient: place.is_lenient, now: place.now, seed: Cell::new(seed) };
    let mut templates = Templates { library: &library, defined: Defined::default() };
    let mut all = Vec::new();
    collect(chart, chart.name(), &chart.values_with(set), place, &mut templates, &mut all)?;
    let mut rendered = Rendered { parts: Vec::new(), notes: String::new() };
    for (path, scope) in all {
        if shell::path::file_name(&path).starts_with('_') {
            continue;
        }
        let text = templates
            .fill_in(&path, &scope)
            .map_err(|why| format!("template: {path}: executing {}: {why}", go_compat::quote(&path)))?;
        if path.ends_with("/NOTES.txt") {
            if path == format!("{}/templates/NOTES.txt", chart.name()) {
                rendered.notes = text;
            }
            continue;
        }
        for text in documents(&text) {
            let parsed = yaml::documents(&text)
                .map_err(|why| format!("YAML parse error on {path}: error converting YAML to JSON: {why}"))?;
            let Some(object) = parsed.into_iter().next().filter(|object| !object.is_null()) else { continue };
            if object["kind"].as_str().is_none_or(str::is_empty) {
                return Err(format!(
                    "unable to build kubernetes objects from release manifest: {path}: Object 'Kind' is missing"
                ));
            }
            rendered.parts.push(Part { source: path.clone(), text, object });
        }
    }
    rendered.parts.sort_by_key(|part| ORDER.iter().position(|kind| *kind == part.kind()).unwrap_or(ORDER.len()));
    Ok(rendered)
}

/// Splits a text into its documents.
pub fn documents(text: &str) -> Vec<String> {
    let mut all = vec![String::new()];
    for line in text.lines() {
        if line.trim_end() == "---" {
            all.push(String::new());
        } else if let Some(last) = all.last_mut() {
            last.push_str(line);
            last.push('\n');
        }
    }
    let is_something =
        |text: &String| text.lines().any(|line| !line.trim().is_empty() && !line.trim_start().starts_with('#'));
    all.into_iter().map(|text| text.trim_matches('\n').to_owned()).filter(is_something).collect()
}

/// Parses the templates of a chart and its subcharts. Each template gets its own scope of values.
fn collect(
    chart: &Chart,
    path: &str,
    values: &Value,
    place: &Place,
    templates: &mut Templates,
    all: &mut Vec<(String, Value)>,
) -> Result<(), String> {
    for below in chart.charts.iter().filter(|below| chart.wants(below, values)) {
        let path = format!("{path}/charts/{}", below.name());
        collect(below, &path, &values[below.name()], place, templates, all)?;
    }
    let titled = |(key, value): (&json::Key, &Value)| {
        let (first, rest) = key.split_at(key.ceil_char_boundary(1));
        (first.to_uppercase() + rest, value.clone())
    };
    let about: Map = chart
        .metadata
        .as_object()
        .into_iter()
        .flatten()
        .filter(|(key, _)| key.is_ascii() && !key.is_empty())
        .map(titled)
        .collect();
    let is_file = |path: &str| {
        !["templates/", "charts/", "crds/"].iter().any(|folder| path.starts_with(folder))
            && !["Chart.yaml", "values.yaml"].contains(&path)
    };
    let files: Map =
        chart.below("").filter(|(path, _)| is_file(path)).map(|(path, text)| (path.to_owned(), text.into())).collect();
    let [major, minor, _] = super::version::numbers(&place.kubernetes).unwrap_or_default();
    let scope = json!({
        "Values": values,
        "Chart": about,
        "Files": files,
        "Release": {
            "Name": place.name, "Namespace": place.namespace, "Service": "Helm", "Revision": place.revision,
            "IsInstall": !place.is_upgrade, "IsUpgrade": place.is_upgrade,
        },
        "Capabilities": {
            "KubeVersion": {
                "Version": place.kubernetes, "GitVersion": place.kubernetes,
                "Major": major.to_string(), "Minor": minor.to_string(),
            },
            "APIVersions": place.versions,
            "HelmVersion": { "Version": super::VERSION },
        },
        "Template": { "BasePath": format!("{path}/templates") },
    });
    for (name, text) in chart.below("templates/") {
        let full = format!("{path}/{name}");
        templates.add(&full, &text).map_err(|why| format!("parse error at ({full}): {why}"))?;
        let mut own = scope.clone();
        own["Template"]["Name"] = full.clone().into();
        all.push((full, own));
    }
    Ok(())
}
