//! `kubectl attach` (`k8s.io/kubectl/pkg/cmd/attach`), and attaching to a new pod for `kubectl run`.

use json::Value;

use crate::builder::Info;
use crate::cli::Cli;
use crate::client::{Body, query};
use crate::cmdline::{Command, Flag, Kind};
use crate::commands::pods::{container, pod};
use crate::commands::stream::{Wanted, talk, terminal};
use crate::failure::Failure;

static FLAGS: [Flag; 6] = [
    Flag::text("container", "container to attach to").short('c'),
    Flag::new("pod-running-timeout", Kind::Duration, "1m0s", "how long to wait for the pod"),
    Flag::switch("quiet", "show only what the container writes").short('q'),
    Flag::switch("stdin", "pass standard input to the container").short('i'),
    Flag::switch("tty", "standard input is a terminal").short('t'),
    Flag::text("detach-keys", "keys that leave the container running").default("ctrl-p,ctrl-q").unsupported(),
];

/// The polling interval while waiting for a pod, in microseconds.
const PAUSE: u64 = 200_000;

pub static ATTACH: Command =
    Command::leaf("attach", "(POD | TYPE/NAME) -c CONTAINER", "Attach to a running container", &[&FLAGS], |cli| {
        Box::pin(async move { attach(&cli).await })
    });

pub async fn attach(cli: &Cli) -> Result<(), Failure> {
    let [word] = cli.args() else {
        return Err(Failure::plain("at least 1 argument is required for attach"));
    };
    let pod = pod(cli, word).await?;
    to(cli, &pod, cli.flags.text("container")).await
}

async fn to(cli: &Cli, pod: &Info, wanted: &str) -> Result<(), Failure> {
    let phase = pod.object["status"]["phase"].text();
    if matches!(phase, "Succeeded" | "Failed") {
        let words = format!("cannot attach a container in a completed pod; current phase is {phase}");
        return Err(Failure::plain(words));
    }
    let quiet = cli.flags.bool("quiet");
    let name = container(cli, pod, wanted, quiet)?;
    let stdin = cli.flags.bool("stdin");
    let tty = terminal(cli, cli.flags.bool("tty"));
    let wanted = Wanted { what: "attach", container: &name, command: &[], stdin, tty };
    if !quiet {
        cli.eprintln(
            "All commands and output from this session will be recorded in container logs, including credentials and sensitive information passed through the command prompt.",
        );
        cli.eprintln("If you don't see a command prompt, try pressing enter.");
    }
    talk(cli, pod, &wanted).await
}

/// Attaches to a new pod once it is running. If it has already ended, this prints its log. With `--rm` the pod is
/// deleted afterwards.
///
/// # Errors
/// The pod cannot be reached, or its container failed.
pub async fn to_new_pod(cli: &Cli, made: &Info) -> Result<(), Failure> {
    let came = follow(cli, made).await;
    if cli.flags.bool("rm") {
        cli.client().await?.send("DELETE", &made.path(), Body::None).await?;
        if !cli.flags.bool("quiet") {
            cli.println(format_args!("pod \"{}\" deleted from {} namespace", made.name, made.namespace));
        }
    }
    came
}

async fn follow(cli: &Cli, made: &Info) -> Result<(), Failure> {
    let is_ready = |pod: &Value| {
        let conditions = pod["status"]["conditions"].as_array();
        conditions.into_iter().flatten().any(|one| one["type"] == "Ready" && one["status"] == "True")
    };
    let is_over = |pod: &Value| matches!(pod["status"]["phase"].as_str(), Some("Succeeded" | "Failed"));
    let limit = cli.flags.duration("pod-running-timeout").unsigned_abs() / 1_000;
    let pod = wait(cli, made, limit, &|pod| is_ready(pod) || is_over(pod)).await?;
    let attached = if is_over(&pod.object) { logs(cli, &pod, "").await } else { to(cli, &pod, "").await };
    match attached {
        Ok(()) => {}
        // The exit code is read from the pod's status.
        Err(Failure::Silent(_)) => {}
        // The container may have ended in the meantime.
        Err(failure) => {
            cli.eprintln(format_args!(
                "warning: couldn't attach to pod/{}, falling back to streaming logs: {}",
                made.name,
                failure.text()
            ));
            logs(cli, &pod, "").await?;
        }
    }
    if cli.flags.text("restart") == "Always" || cli.flags.bool("leave-stdin-open") {
        return Ok(());
    }
    let pod = wait(cli, made, limit, &is_over).await?;
    let terminated = &pod.object["status"]["containerStatuses"][0]["state"]["terminated"];
    match terminated["exitCode"].as_i64() {
        _ if pod.object["status"]["phase"] == "Succeeded" => Ok(()),
        Some(code) if code != 0 => {
            let reason = terminated["reason"].text();
            cli.eprintln(format_args!("pod {}/{} terminated ({reason})", pod.namespace, pod.name));
            Err(Failure::Silent(i32::try_from(code).unwrap_or(1)))
        }
        _ => Err(Failure::plain(format!("pod {}/{} failed with unknown exit code", pod.namespace, pod.name))),
    }
}

/// Attaches to a new container once it is running. If it has already ended, this prints its log.
///
/// # Errors
/// The container cannot be reached.
pub async fn to_new_container(cli: &Cli, made: &Info, name: &str) -> Result<(), Failure> {
    let state = |pod: &Value, state: &str| {
        let lists = ["containerStatuses", "ephemeralContainerStatuses"];
        let mut all = lists.iter().flat_map(|list| pod["status"][*list].items().iter());
        all.any(|one| one["name"] == name && one["state"].get(state).is_some())
    };
    let pod = wait(cli, made, u64::MAX, &|pod| state(pod, "running") || state(pod, "terminated")).await?;
    if state(&pod.object, "terminated") {
        return logs(cli, &pod, name).await;
    }
    match to(cli, &pod, name).await {
        Err(failure @ Failure::Plain(_)) => {
            let why = failure.text();
            cli.eprintln(format_args!(
                "warning: couldn't attach to pod/{}, falling back to streaming logs: {why}",
                made.name
            ));
            logs(cli, &pod, name).await
        }
        done => done,
    }
}

/// Polls a pod until `wanted` returns true.
async fn wait(cli: &Cli, pod: &Info, limit: u64, wanted: &dyn Fn(&Value) -> bool) -> Result<Info, Failure> {
    let began = cli.process.now();
    loop {
        let object = cli.client().await?.get(&pod.path()).await?;
        if wanted(&object) {
            return Ok(Info { object, ..pod.clone() });
        }
        if cli.process.now() - began > limit {
            return Err(Failure::plain("timed out waiting for the condition"));
        }
        cli.process.sleep(PAUSE).await;
    }
}

async fn logs(cli: &Cli, pod: &Info, container: &str) -> Result<(), Failure> {
    let first = pod.object["spec"]["containers"][0]["name"].text();
    let container = if container.is_empty() { first } else { container };
    let path = format!("{}/log?{}", pod.path(), query(&[("container", container)]));
    let text = cli.client().await?.call("GET", &path, "*/*", Body::None).await?;
    cli.print(text);
    Ok(())
}
