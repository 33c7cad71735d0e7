//! Renders charts with their values to manifests (`pkg/engine`, `pkg/releaseutil`).

use std::cell::Cell;

use json::{Value, json};

use crate::chart::Chart;
use crate::functions::{self, Host, Query, VALUES};
use crate::{schema, scope, spelling};
use go_template::{Error, NO_VALUE};
use kube_client::cli::Cli;
use kube_client::failure::Failure;

/// How often a chart is rendered again with new answers to `lookup`.
const ROUNDS: usize = 12;
/// The events of hooks.
const EVENTS: [&str; 10] = [
    "pre-install",
    "post-install",
    "pre-delete",
    "post-delete",
    "pre-upgrade",
    "post-upgrade",
    "pre-rollback",
    "post-rollback",
    "test",
    "test-success",
];

/// The kinds in installation order (`releaseutil.InstallOrder`).
const ORDER: [&str; 30] = [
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
    /// Whether `lookup` asks the cluster.
    pub is_connected: bool,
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

    /// The events of a hook.
    pub fn events(&self) -> Vec<String> {
        self.hook().into_iter().flat_map(|all| all.split(',')).map(|event| event.trim().to_lowercase()).collect()
    }

    pub fn kind(&self) -> &str {
        self.object["kind"].text()
    }

    pub fn name(&self) -> &str {
        self.object["metadata"]["name"].text()
    }
}

/// A rendered chart.
pub struct Rendered {
    /// In installation order.
    pub parts: Vec<Part>,
    pub notes: String,
}

/// The values that the templates of a chart get.
///
/// # Errors
/// They do not fit the chart's schema.
pub fn checked_values(cli: &Cli, chart: &Chart, set: &Value) -> Result<Value, Failure> {
    let values = chart.values_with(set).map_err(Failure::plain)?;
    if !cli.flags.bool("skip-schema-validation") {
        schema::check(chart, &values, &|text| cli.process.notice(text)).map_err(Failure::plain)?;
    }
    Ok(values)
}

/// Renders the templates of a chart.
///
/// # Errors
/// Helm's message for the first invalid template.
pub async fn render(cli: &Cli, chart: &Chart, values: &Value, place: &Place<'_>) -> Result<Rendered, Failure> {
    let mut files = outputs(cli, chart, values, place).await?;
    files.sort();
    let is_shown =
        |path: &str| cli.flags.bool("render-subchart-notes") || path == format!("{}/templates/NOTES.txt", chart.name());
    let (notes, files): (Vec<_>, Vec<_>) = files.into_iter().partition(|(path, _)| path.ends_with("NOTES.txt"));
    let notes: Vec<String> = notes.into_iter().filter(|(path, _)| is_shown(path)).map(|(_, text)| text).collect();
    let parts = parts(cli, &files).inspect_err(|_| {
        if spelling::is_debugging(&cli.process) && cli.command.name == "template" {
            let filled = files.iter().filter(|(_, text)| !text.trim().is_empty());
            filled.for_each(|(path, text)| cli.print(format!("---\n# Source: {path}\n{text}\n")));
        }
    });
    Ok(Rendered { parts: parts.map_err(Failure::plain)?, notes: notes.join("\n") })
}

/// The output of each template. A template cannot wait for the cluster, so it runs again once `lookup` has its answers.
async fn outputs(
    cli: &Cli,
    chart: &Chart,
    values: &Value,
    place: &Place<'_>,
) -> Result<Vec<(String, String)>, Failure> {
    let now = cli.process.wall_clock();
    let seed = place.name.bytes().fold(now.cast_unsigned(), |seed, byte| seed.rotate_left(7) ^ u64::from(byte));
    let mut host = Host { is_lenient: place.is_lenient, now, ..Host::default() };
    for _ in 0..ROUNDS {
        host.seed = Cell::new(seed ^ place.revision);
        let (result, notices) = (run(&host, chart, values, place), host.notices.take());
        let mut is_final = true;
        for query in host.questions.take().into_iter().filter(|_| place.is_connected) {
            let answer = look_up(cli, &query).await.map_err(|failure| failure.text());
            is_final &= answer == Ok(json!({}));
            host.answers.insert(query, answer);
        }
        if is_final {
            notices.into_iter().for_each(|text| cli.process.notice(text));
            return result.map_err(Failure::plain);
        }
    }
    cli.process.notice(format!("Kubarium's Helm follows at most {ROUNDS} lookups that each depend on the one before."));
    Err(Failure::plain("too many nested calls of lookup"))
}

fn run(host: &Host, chart: &Chart, values: &Value, place: &Place) -> Result<Vec<(String, String)>, String> {
    use go_template::value::{Shape, Value};
    let (engine, mut files) = (functions::engine(host), scope::files(chart, values, place));
    // Subcharts come first, so that the definitions of their parent replace theirs.
    files.sort_by_cached_key(|file| std::cmp::Reverse((file.path.matches('/').count(), file.path.clone())));
    let parsed = files.iter().try_for_each(|file| engine.parse(&file.path, &file.text));
    parsed.map_err(|error| format!("parse error at ({}): {}", error.place, error.why))?;
    let output = |file: scope::File| {
        let own =
            Value::map(Shape::Named(&VALUES), [("Name", file.path.as_str().into()), ("BasePath", file.base.into())]);
        file.scope.dict().into_iter().for_each(|scope| engine.set(scope, "Template".into(), own.clone()));
        match functions::include(&engine, &file.path, &file.scope) {
            Ok(text) => Ok((file.path, text.replace(NO_VALUE, ""))),
            Err(Error::Failed(why)) => Err(why),
            Err(Error::Refused(place, why)) => Err(format!("execution error at ({place}): {why}")),
        }
    };
    let result =
        files.into_iter().filter(|file| !shell::path::file_name(&file.path).starts_with('_')).map(output).collect();
    if engine.budget.is_exceeded() {
        host.notice(
            "Kubarium limits the time and memory of templates, which the real Helm does not: this chart fails.".into(),
        );
    }
    result
}

/// An object, or a list of objects if the name is empty (`pkg/engine/lookup_func.go`).
async fn look_up(cli: &Cli, [api_version, kind, namespace, name]: &Query) -> Result<Value, Failure> {
    let Some(resource) = cli.discovery().await?.of_kind(api_version, kind).await? else {
        let words = "the server could not find the requested resource";
        let (group, version) = api_version.split_once('/').unwrap_or(("", api_version));
        return Err(Failure::plain(format!(
            "unable to get apiresource from unstructured: {group}/{version}, Kind={kind}: {words}"
        )));
    };
    let path = if name.is_empty() { resource.path(namespace) } else { resource.at(namespace, name) };
    let mut found = match cli.client().await?.get(&path).await {
        Err(failure) if failure.is_not_found() => json!({}),
        found => found?,
    };
    for item in found.get_mut("items").filter(|_| name.is_empty()).and_then(Value::as_array_mut).into_iter().flatten() {
        item["apiVersion"] = api_version.as_str().into();
        item["kind"] = kind.as_str().into();
    }
    Ok(found)
}

/// The documents of all files, in installation order (`pkg/releaseutil/manifest_sorter.go`).
fn parts(cli: &Cli, files: &[(String, String)]) -> Result<Vec<Part>, String> {
    let mut all = Vec::new();
    for (path, text) in files {
        for text in documents(text) {
            let parsed = yaml::documents(&text).map_err(|why| format!("error converting YAML to JSON: {why}"));
            let object = parsed.and_then(|all| match all.into_iter().next().unwrap_or_default() {
                object @ (Value::Null | Value::Object(_)) => Ok(object),
                other => Err(format!(
                    "error unmarshaling JSON: while decoding JSON: json: cannot unmarshal {} into Go value of type \
                     releaseutil.SimpleHead",
                    schema::type_name(&other)
                )),
            });
            let object = object.map_err(|why| format!("YAML parse error on {path}: {why}"))?;
            let part = Part { source: path.clone(), text, object };
            match part.events().iter().all(|event| EVENTS.contains(&event.as_str())) {
                true => all.push(part),
                false => {
                    cli.eprintln(format_args!("info: skipping unknown hook: {:?}", part.hook().unwrap_or_default()))
                }
            }
        }
    }
    let rank = |part: &Part| ORDER.iter().position(|kind| *kind == part.kind()).unwrap_or(ORDER.len());
    all.sort_by_cached_key(|part| (rank(part), part.kind().to_owned()));
    Ok(all)
}

/// Splits a text into its documents. A separator takes the white space after it along, and with that a second one.
pub fn documents(text: &str) -> Vec<String> {
    let (mut all, mut rest) = (Vec::new(), text.trim());
    rest = rest.strip_prefix("---").unwrap_or(rest).trim_start();
    while !rest.is_empty() {
        let (document, after) = rest.split_once("\n---").unwrap_or((rest, ""));
        all.push(document.trim_end().to_owned());
        rest = after.trim_start();
    }
    all
}
