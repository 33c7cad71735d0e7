//! Functions shared by the commands that access containers.

use json::Value;

use crate::builder::{Info, Wanted, find, list, of_list};
use crate::cli::Cli;
use crate::commands::describe::selector;
use crate::failure::Failure;
use crate::generate::known;

/// The interval between two checks for pods that do not exist yet, in microseconds.
const LOOK: u64 = 250_000;

/// The pod for `NAME`, `pod/NAME` or an object with pods, such as `deploy/NAME`.
///
/// # Errors
/// If there is none.
pub async fn pod(cli: &Cli, word: &str) -> Result<Info, Failure> {
    let mut pods = pods(cli, word).await?;
    if pods.len() > 1 && cli.command.name == "logs" {
        cli.eprintln(format_args!("Found {} pods, using pod/{}", pods.len(), pods[0].name));
    }
    Ok(pods.remove(0))
}

/// All pods that such an argument refers to; at least one.
///
/// # Errors
/// If there are still none after the timeout.
pub async fn pods(cli: &Cli, word: &str) -> Result<Vec<Info>, Failure> {
    let words = [word.to_owned()];
    let files = !cli.flags.list("filename").is_empty();
    let wanted = Wanted { default_type: (!files && !word.contains('/')).then_some("pods"), ..Wanted::default() };
    let (mut infos, failures) = find(cli, if files { &[] } else { &words }, &wanted).await?;
    if infos.len() + failures.len() > 1 {
        return Err(Failure::plain(format!("cannot {} into multiple objects at a time", cli.command.name)));
    }
    Failure::all(failures)?;
    if infos.is_empty() {
        return Err(Failure::plain(format!("no pod found for {word}")));
    }
    if infos[0].resource.kind == "Pod" {
        return Ok(infos);
    }
    let info = infos.remove(0);
    let until = cli.process.now() + cli.flags.duration("pod-running-timeout").unsigned_abs() / 1_000;
    loop {
        let pods = pods_of(cli, &info).await?;
        if !pods.is_empty() {
            return Ok(pods);
        }
        if cli.process.now() >= until {
            return Err(Failure::plain("timed out waiting for the condition"));
        }
        cli.process.sleep(LOOK).await;
    }
}

/// A pod in a namespace; empty for the default one.
///
/// # Errors
/// If it does not exist.
pub async fn pod_in(cli: &Cli, namespace: &str, name: &str) -> Result<Info, Failure> {
    let namespace = if namespace.is_empty() { cli.namespace()? } else { namespace.to_owned() };
    let resource = std::rc::Rc::new(known("", "v1", "pods", "Pod", true));
    let object = cli.client().await?.get(&resource.at(&namespace, name)).await?;
    Ok(Info { resource, namespace, name: name.to_owned(), object, source: String::new() })
}

/// The pods that match an object's selector, sorted by how likely the user means them.
pub async fn pods_of(cli: &Cli, info: &Info) -> Result<Vec<Info>, Failure> {
    let spec = &info.object["spec"]["selector"];
    let labels = match info.resource.kind.as_str() {
        "Service" | "ReplicationController" => {
            let pairs = spec.as_object().into_iter().flatten();
            let pairs: Vec<String> = pairs.map(|(key, value)| format!("{key}={}", value.text())).collect();
            pairs.join(",")
        }
        _ if spec.is_object() => selector(spec),
        _ => String::new(),
    };
    if labels.is_empty() || labels == "<none>" {
        // Upstream prints the Go type of the object.
        let version = info.resource.version.as_str();
        let kind = format!("*{version}.{}", info.resource.kind);
        let doing = if cli.command.name == "logs" { "get the logs from" } else { "attach to" };
        let why = match info.resource.kind.as_str() {
            "Service" => format!("invalid service '{}': Service is defined without a selector", info.name),
            _ => format!("selector for {kind} not implemented"),
        };
        return Err(Failure::plain(format!("cannot {doing} {kind}: {why}")));
    }
    let wanted = Wanted { label_selector: labels, ..Wanted::default() };
    let resource = std::rc::Rc::new(known("", "v1", "pods", "Pod", true));
    let client = cli.client().await?;
    let mut pods =
        of_list(&resource, list(&client, &resource, &info.namespace, &wanted, "application/json", &[]).await?);
    let logs = cli.command.name == "logs";
    // Sorted by `podutils.ByLogging` for logs, otherwise in the reverse order of `podutils.ActivePods`.
    pods.sort_by_key(|pod| {
        let (metadata, status) = (&pod.object["metadata"], &pod.object["status"]);
        let phase = match status["phase"].as_str() {
            Some("Running") => 0,
            Some("Pending") => 2,
            _ => 1,
        };
        let mut conditions = status["conditions"].items().iter();
        let ready = conditions.find(|one| one["type"] == "Ready" && one["status"] == "True");
        let since = ready.map(|ready| ready["lastTransitionTime"].to_string());
        let ends = !logs && !metadata["deletionTimestamp"].is_null();
        (phase, ready.is_none(), ends, since, metadata["creationTimestamp"].to_string())
    });
    Ok(pods)
}

/// The containers' names as in messages: `web, setup (init)`.
pub fn listed(pod: &Value) -> String {
    let mut all = Vec::new();
    for (field, note) in [("containers", ""), ("initContainers", " (init)"), ("ephemeralContainers", " (ephem)")] {
        for container in pod["spec"][field].items() {
            all.push(format!("{}{note}", container["name"].text()));
        }
    }
    all.join(", ")
}

/// The requested container, or the default one.
///
/// # Errors
/// If the pod has no such container.
pub fn container(cli: &Cli, pod: &Info, wanted: &str, quiet: bool) -> Result<String, Failure> {
    let spec = &pod.object["spec"];
    let fields = ["containers", "initContainers", "ephemeralContainers"];
    let mut all = fields.iter().flat_map(|field| spec[*field].items().iter());
    if !wanted.is_empty() {
        return match all.any(|container| container["name"] == wanted) {
            true => Ok(wanted.to_owned()),
            false => {
                let words =
                    format!("container {wanted} is not valid for pod {} out of: {}", pod.name, listed(&pod.object));
                Err(Failure::plain(words))
            }
        };
    }
    let several = all.clone().count() > 1;
    let annotation = &pod.object["metadata"]["annotations"]["kubectl.kubernetes.io/default-container"];
    let default = annotation.as_str().or_else(|| all.next().and_then(|first| first["name"].as_str()));
    let default = default.unwrap_or_default().to_owned();
    if several && !annotation.is_string() && !quiet {
        cli.eprintln(format_args!("Defaulted container \"{default}\" out of: {}", listed(&pod.object)));
    }
    Ok(default)
}
