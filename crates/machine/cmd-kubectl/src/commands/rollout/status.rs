//! `kubectl rollout status` (`k8s.io/kubectl/pkg/polymorphichelpers/rollout_status.go`).

use json::Value;
use shell::{Either, race};

use super::{SELECTOR, chosen, named};
use crate::builder::{Info, Wanted};
use crate::cli::Cli;
use crate::cmdline::{Command, Flag, Kind};
use crate::commands::get::Follow;
use crate::failure::Failure;
use crate::generate::FILES;

static FLAGS: [Flag; 3] = [
    Flag::int("revision", "0", "the revision whose end is waited for"),
    Flag::new("timeout", Kind::Duration, "0s", "how long to wait; 0 waits without a limit"),
    Flag::switch("watch", "wait until it is done").short('w').default("true"),
];

pub static STATUS: Command = Command::leaf(
    "status",
    "(TYPE NAME | TYPE/NAME) [flags]",
    "Show the status of a rollout",
    &[&FLAGS, &SELECTOR, &FILES],
    |cli| Box::pin(async move { status(&cli).await }),
)
.examples(&[("Of a Deployment", "kubectl rollout status deployment/web")]);

async fn status(cli: &Cli) -> Result<(), Failure> {
    named(cli)?;
    if cli.flags.int("revision") < 0 {
        return Err(Failure::plain(format!("revision must be a positive integer: {}", cli.flags.int("revision"))));
    }
    let (infos, mut failures) = chosen(cli, cli.args()).await?;
    for info in &infos {
        let rolled_out = match cli.flags.duration("timeout") {
            0 => follow(cli, info).await,
            limit => match race(follow(cli, info), cli.process.sleep(limit.unsigned_abs() / 1_000)).await {
                Either::First(result) => result,
                Either::Second(()) => Err(Failure::plain("timed out waiting for the condition")),
            },
        };
        if let Err(failure) = rolled_out {
            failures.push(failure);
        }
    }
    Failure::all(failures)
}

async fn follow(cli: &Cli, info: &Info) -> Result<(), Failure> {
    let client = cli.client().await?;
    loop {
        let follow = Follow {
            resource: info.resource.clone(),
            namespace: info.namespace.clone(),
            name: info.name.clone(),
            version: "0".to_owned(),
            accept: "application/json",
        };
        let mut events = follow.open(&client, &Wanted::default()).await?;
        while let Some(event) = events.next().await {
            match event["type"].as_str() {
                Some("ADDED" | "MODIFIED") => {}
                Some("DELETED") => return Err(Failure::plain("object has been deleted")),
                Some("ERROR") => return Err(Failure::Status(event["object"].clone())),
                _ => continue,
            }
            let (words, done) = state(&event["object"], info, cli.flags.int("revision"))?;
            cli.print(words);
            if done || !cli.flags.bool("watch") {
                return Ok(());
            }
        }
    }
}

/// The message about the progress, and whether the rollout is complete.
fn state(object: &Value, info: &Info, revision: i64) -> Result<(String, bool), Failure> {
    match info.resource.kind.as_str() {
        "Deployment" => deployment(object, revision),
        "DaemonSet" => daemon_set(object),
        "StatefulSet" => stateful_set(object),
        _ => Err(Failure::plain(format!("no status viewer has been implemented for {}", super::group_kind(info)))),
    }
}

fn number(value: &Value) -> i64 {
    value.as_i64().unwrap_or(0)
}

fn observed(object: &Value) -> bool {
    number(&object["metadata"]["generation"]) <= number(&object["status"]["observedGeneration"])
}

fn deployment(object: &Value, revision: i64) -> Result<(String, bool), Failure> {
    let (spec, status) = (&object["spec"], &object["status"]);
    let name = go_compat::quote(object["metadata"]["name"].text());
    if revision > 0 {
        let now = object["metadata"]["annotations"]["deployment.kubernetes.io/revision"].as_str().unwrap_or("0");
        if now != revision.to_string() {
            let words = format!("desired revision ({revision}) is different from the running revision ({now})");
            return Err(Failure::plain(words));
        }
    }
    if !observed(object) {
        return Ok(("Waiting for deployment spec update to be observed...\n".to_owned(), false));
    }
    let conditions = status["conditions"].items();
    let late = |one: &Value| one["type"] == "Progressing" && one["reason"] == "ProgressDeadlineExceeded";
    if conditions.iter().any(late) {
        return Err(Failure::plain(format!("deployment {name} exceeded its progress deadline")));
    }
    let (wanted, updated) = (number(&spec["replicas"]), number(&status["updatedReplicas"]));
    let (total, available) = (number(&status["replicas"]), number(&status["availableReplicas"]));
    let waiting = |what: String| Ok((format!("Waiting for deployment {name} rollout to finish: {what}...\n"), false));
    match () {
        () if updated < wanted => waiting(format!("{updated} out of {wanted} new replicas have been updated")),
        () if total > updated => waiting(format!("{} old replicas are pending termination", total - updated)),
        () if available < updated => waiting(format!("{available} of {updated} updated replicas are available")),
        () => Ok((format!("deployment {name} successfully rolled out\n"), true)),
    }
}

fn daemon_set(object: &Value) -> Result<(String, bool), Failure> {
    let status = &object["status"];
    let name = go_compat::quote(object["metadata"]["name"].text());
    if object["spec"]["updateStrategy"]["type"] == "OnDelete" {
        return Err(Failure::plain("rollout status is only available for RollingUpdate strategy type"));
    }
    if !observed(object) {
        return Ok(("Waiting for daemon set spec update to be observed...\n".to_owned(), false));
    }
    let (updated, wanted) = (number(&status["updatedNumberScheduled"]), number(&status["desiredNumberScheduled"]));
    let available = number(&status["numberAvailable"]);
    let waiting = |what: String| Ok((format!("Waiting for daemon set {name} rollout to finish: {what}...\n"), false));
    match () {
        () if updated < wanted => waiting(format!("{updated} out of {wanted} new pods have been updated")),
        () if available < wanted => waiting(format!("{available} of {wanted} updated pods are available")),
        () => Ok((format!("daemon set {name} successfully rolled out\n"), true)),
    }
}

fn stateful_set(object: &Value) -> Result<(String, bool), Failure> {
    let (spec, status) = (&object["spec"], &object["status"]);
    if spec["updateStrategy"]["type"] == "OnDelete" {
        return Err(Failure::plain("rollout status is only available for RollingUpdate strategy type"));
    }
    if number(&status["observedGeneration"]) == 0 || !observed(object) {
        return Ok(("Waiting for statefulset spec update to be observed...\n".to_owned(), false));
    }
    let (wanted, ready) = (number(&spec["replicas"]), number(&status["readyReplicas"]));
    if ready < wanted {
        return Ok((format!("Waiting for {} pods to be ready...\n", wanted - ready), false));
    }
    let updated = number(&status["updatedReplicas"]);
    if let Some(partition) = spec["updateStrategy"]["rollingUpdate"]["partition"].as_i64() {
        if updated < wanted - partition {
            let words = "Waiting for partitioned roll out to finish";
            let text = format!("{words}: {updated} out of {} new pods have been updated...\n", wanted - partition);
            return Ok((text, false));
        }
        return Ok((format!("partitioned roll out complete: {updated} new pods have been updated...\n"), true));
    }
    let revision = status["updateRevision"].text();
    if status["updateRevision"] != status["currentRevision"] {
        let words = "waiting for statefulset rolling update to complete";
        return Ok((format!("{words} {updated} pods at revision {revision}...\n"), false));
    }
    let pods = number(&status["currentReplicas"]);
    Ok((format!("statefulset rolling update complete {pods} pods at revision {revision}...\n"), true))
}
