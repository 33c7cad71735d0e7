//! `kubectl rollout pause`, `resume` and `restart`.

use json::{Value, json};

use super::{SELECTOR, chosen, named};
use crate::builder::Info;
use crate::change::{STRATEGIC, patch};
use crate::cli::Cli;
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;
use crate::generate::{FILES, PRINT};
use crate::print::report;

static FLAGS: [Flag; 1] =
    [Flag::text("field-manager", "name of the manager that owns the fields").default("kubectl-rollout")];

pub static PAUSE: Command =
    Command::leaf("pause", "RESOURCE", "Pause a rollout", &[&FLAGS, &SELECTOR, &FILES, &PRINT], |cli| {
        Box::pin(async move { each(&cli, paused, "paused").await })
    });
pub static RESUME: Command =
    Command::leaf("resume", "RESOURCE", "Resume a paused rollout", &[&FLAGS, &SELECTOR, &FILES, &PRINT], |cli| {
        Box::pin(async move { each(&cli, resumed, "resumed").await })
    });
pub static RESTART: Command =
    Command::leaf("restart", "RESOURCE", "Restart a workload", &[&FLAGS, &SELECTOR, &FILES, &PRINT], |cli| {
        Box::pin(async move { each(&cli, restarted, "restarted").await })
    })
    .examples(&[("Restart a Deployment", "kubectl rollout restart deployment/web")]);

type Change = fn(&Cli, &Info) -> Result<Value, Failure>;

async fn each(cli: &Cli, change: Change, done: &str) -> Result<(), Failure> {
    named(cli)?;
    let (infos, mut failures) = chosen(cli, cli.args()).await?;
    for info in infos {
        let sent = match change(cli, &info) {
            Err(failure) => Err(failure.because("error: ")),
            Ok(text) => match patch(cli, &info.path(), STRATEGIC, text.to_string(), "kubectl-rollout").await {
                Err(failure @ Failure::Status(_)) => Err(failure.because("failed to patch: ")),
                sent => sent,
            },
        };
        match sent {
            Ok(object) => report(cli, &object, Some(&info.resource), done)?,
            Err(failure @ Failure::Url { .. }) => return Err(failure),
            Err(failure) => failures.push(failure),
        }
    }
    Failure::all(failures)
}

fn only_deployments(info: &Info, what: &str) -> Result<(), Failure> {
    match info.resource.kind.as_str() {
        "Deployment" => Ok(()),
        _ => Err(Failure::plain(format!(
            "{} {} {what} is not supported",
            info.resource.qualified(),
            go_compat::quote(&info.name)
        ))),
    }
}

fn paused(_: &Cli, info: &Info) -> Result<Value, Failure> {
    only_deployments(info, "pausing")?;
    if info.object["spec"]["paused"] == true {
        let (kind, name) = (info.resource.qualified(), go_compat::quote(&info.name));
        return Err(Failure::plain(format!("{kind} {name} is already paused")));
    }
    Ok(json!({"spec": {"paused": true}}))
}

fn resumed(_: &Cli, info: &Info) -> Result<Value, Failure> {
    only_deployments(info, "resuming")?;
    if info.object["spec"]["paused"] != true {
        let (kind, name) = (info.resource.qualified(), go_compat::quote(&info.name));
        return Err(Failure::plain(format!("{kind} {name} is not paused")));
    }
    Ok(json!({"spec": {"paused": null}}))
}

fn restarted(cli: &Cli, info: &Info) -> Result<Value, Failure> {
    if info.object["spec"]["paused"] == true {
        let name = go_compat::quote(&info.name);
        return Err(Failure::plain(format!(
            "{} {name} can't restart paused deployment (run rollout resume first)",
            info.resource.qualified()
        )));
    }
    if !matches!(info.resource.kind.as_str(), "Deployment" | "DaemonSet" | "StatefulSet") {
        let (kind, name) = (info.resource.qualified(), go_compat::quote(&info.name));
        return Err(Failure::plain(format!("{kind} {name} restarting is not supported")));
    }
    let now = calendar::rfc3339::seconds(cli.process.unix_time());
    let annotations = json!({"kubectl.kubernetes.io/restartedAt": now});
    Ok(json!({"spec": {"template": {"metadata": {"annotations": annotations}}}}))
}
