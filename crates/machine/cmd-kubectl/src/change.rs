//! Common functions of commands that change objects.

use json::{Value, json};

use crate::builder::{Info, NOTHING_NAMED, Wanted, find};
use crate::cli::Cli;
use crate::client::{Body, query};
use crate::failure::Failure;
use crate::generate::{CAUSE, DryRun, annotate, validation};
use crate::merge;

/// The content types of patches.
pub const STRATEGIC: &str = "application/strategic-merge-patch+json";
pub const MERGE: &str = "application/merge-patch+json";
pub const JSON: &str = "application/json-patch+json";

/// The polling interval while an object is being deleted, in microseconds.
const LOOK: u64 = 250_000;

/// The objects that arguments and files refer to, with the errors for the others.
///
/// # Errors
/// The arguments are invalid, or the server cannot be reached.
pub async fn chosen(cli: &Cli, args: &[String]) -> Result<(Vec<Info>, Vec<Failure>), Failure> {
    if args.is_empty() && cli.flags.list("filename").is_empty() && cli.flags.text("kustomize").is_empty() {
        return Err(Failure::plain(NOTHING_NAMED));
    }
    let wanted = Wanted { type_alone: cli.flags.bool("all"), ..Wanted::of(cli) };
    find(cli, args, &wanted).await
}

/// Sends a request that creates or changes an object. The command's flags determine the field manager (by default
/// `manager`), the validation, and whether the command is recorded.
///
/// # Errors
/// The server's error.
pub async fn write(cli: &Cli, method: &str, path: &str, manager: &str, body: Body<'_>) -> Result<Value, Failure> {
    let flags = &cli.flags;
    let manager = match flags.text("field-manager") {
        "" => manager,
        // The flag's default is that of client-side apply.
        _ if flags.bool("server-side") && !flags.changed("field-manager") => manager,
        given => given,
    };
    let applies = matches!(body, Body::Patch("application/apply-patch+yaml", _)) && flags.bool("server-side");
    let force = if applies { flags.bool("force-conflicts").to_string() } else { String::new() };
    let pairs = query(&[("fieldManager", manager), ("fieldValidation", validation(cli)?), ("force", &force)]);
    let path = if pairs.is_empty() { path.to_owned() } else { format!("{path}?{pairs}") };
    let client = cli.client().await?;
    let Body::Json(object) = body else { return client.send(method, &path, body).await };
    let mut object = object.clone();
    record(cli, &mut object);
    if let ("POST", Some(Value::Object(metadata))) = (method, object.get_mut("metadata")) {
        // Objects saved with `get -o yaml` contain a resource version.
        metadata.remove("resourceVersion");
    }
    client.send(method, &path, Body::Json(&object)).await
}

/// Records the command as the cause of a change, if `--record` is set.
pub fn record(cli: &Cli, object: &mut Value) {
    if cli.flags.bool("record") {
        annotate(object, CAUSE, &cli.flags.line(&cli.path));
    }
}

/// Deletes an object and waits until it no longer exists. `grace` is the grace period in seconds; a negative value
/// stands for the object's default.
///
/// # Errors
/// The server's error.
pub async fn remove(cli: &Cli, path: &str, grace: i64) -> Result<(), Failure> {
    let mut options = json!({"kind": "DeleteOptions", "apiVersion": "v1", "propagationPolicy": "Background"});
    if grace >= 0 {
        options["gracePeriodSeconds"] = grace.into();
    }
    let client = cli.client().await?;
    client.send("DELETE", path, Body::Json(&options)).await?;
    let (began, limit) = (cli.process.now(), cli.flags.duration("timeout").unsigned_abs() / 1_000);
    while client.get(path).await.is_ok() {
        if limit > 0 && cli.process.now() - began >= limit {
            return Err(Failure::plain("context deadline exceeded"));
        }
        cli.process.sleep(LOOK).await;
    }
    Ok(())
}

/// Sends a patch.
///
/// # Errors
/// The server's error.
pub async fn patch(cli: &Cli, path: &str, kind: &str, text: String, manager: &str) -> Result<Value, Failure> {
    write(cli, "PATCH", path, manager, Body::Patch(kind, text)).await
}

/// Records the command as the cause of a change that was already made. Returns the resulting object.
///
/// # Errors
/// The server's error.
pub async fn record_after(cli: &Cli, info: &Info, changed: Value, manager: &str) -> Result<Value, Failure> {
    let mut cause = json!({});
    record(cli, &mut cause);
    match cause["metadata"].is_object() {
        true => patch(cli, &info.path(), MERGE, cause.to_string(), manager).await,
        false => Ok(changed),
    }
}

/// Changes an object to `modified`. Returns the resulting object, or `None` if nothing had to change.
///
/// # Errors
/// The server's error.
pub async fn update(cli: &Cli, info: &Info, modified: &Value, manager: &str) -> Result<Option<Value>, Failure> {
    let keyed = info.resource.merges_by_key();
    let mut modified = modified.clone();
    record(cli, &mut modified);
    let difference = merge::three_way(&info.object, &modified, &info.object, keyed);
    if difference.as_object().is_some_and(json::Map::is_empty) {
        return Ok(None);
    }
    if !DryRun::of(cli)?.is_sent() {
        return Ok(Some(modified));
    }
    let kind = if keyed { STRATEGIC } else { MERGE };
    patch(cli, &info.path(), kind, go_compat::go_json::compact(&difference), manager).await.map(Some)
}

/// The JSON pointer to the pod spec in a kind; `None` if it has none.
pub fn pod_spec(kind: &str) -> Option<&'static str> {
    match kind {
        "Pod" => Some("/spec"),
        "CronJob" => Some("/spec/jobTemplate/spec/template/spec"),
        "Deployment" | "ReplicaSet" | "StatefulSet" | "DaemonSet" | "Job" | "ReplicationController" => {
            Some("/spec/template/spec")
        }
        _ => None,
    }
}

/// Splits arguments into those that name objects and those that set values: `key=value` and `key-`.
///
/// # Errors
/// An object follows a change.
pub fn split_pairs(args: &[String], what: &str) -> Result<(Vec<String>, Vec<String>), Failure> {
    let is_pair = |arg: &String| arg.contains('=') && !arg.starts_with('=') || (arg.ends_with('-') && arg.len() > 1);
    let at = args.iter().position(is_pair).unwrap_or(args.len());
    let (names, pairs) = args.split_at(at);
    if let Some(late) = pairs.iter().find(|arg| !is_pair(arg)) {
        return Err(Failure::plain(format!("all resources must be specified before {what} changes: {late}")));
    }
    Ok((names.to_vec(), pairs.to_vec()))
}
