//! `kubectl scale` (`k8s.io/kubectl/pkg/cmd/scale`, `pkg/scale`).

use json::{Value, json};

use crate::builder::Info;
use crate::change::{MERGE, chosen, patch, record_after, write};
use crate::cli::Cli;
use crate::client::Body;
use crate::cmdline::{Command, Flag, Kind};
use crate::failure::Failure;
use crate::generate::{DRY_RUN, DryRun, FILES, PRINT, RECORD};
use crate::print::report;

static FLAGS: [Flag; 6] = [
    Flag::switch("all", "all objects of the type in the namespace"),
    Flag::int("current-replicas", "-1", "precondition: current number of replicas"),
    Flag::int("replicas", "0", "desired number of replicas"),
    Flag::text("resource-version", "precondition: current version of the object"),
    Flag::text("selector", "label selector").short('l'),
    Flag::new("timeout", Kind::Duration, "0s", "how long to wait; 0 does not wait"),
];

pub static SCALE: Command = Command::leaf(
    "scale",
    "[--resource-version=version] [--current-replicas=count] --replicas=COUNT (-f FILENAME | TYPE NAME)",
    "Set the number of replicas",
    &[&FLAGS, &FILES, &DRY_RUN, &PRINT, &RECORD],
    |cli| Box::pin(async move { scale(&cli).await }),
)
.examples(&[("Three replicas", "kubectl scale deployment web --replicas=3")]);

async fn scale(cli: &Cli) -> Result<(), Failure> {
    if !cli.flags.changed("replicas") {
        return Err(Failure::plain("required flag(s) \"replicas\" not set"));
    }
    let replicas = cli.flags.int("replicas");
    if replicas < 0 {
        let words = "The --replicas=COUNT flag is required, and COUNT must be greater than or equal to 0";
        return Err(Failure::plain(words));
    }
    let dry = DryRun::of(cli)?;
    let (infos, mut failures) = chosen(cli, cli.args()).await?;
    if infos.is_empty() && failures.is_empty() {
        return Err(Failure::plain("no objects passed to scale"));
    }
    for mut info in infos {
        if dry.is_sent() {
            match one(cli, &info, replicas).await {
                Ok(()) => {}
                Err(failure @ Failure::Url { .. }) => return Err(failure),
                Err(failure) => {
                    failures.push(failure);
                    continue;
                }
            }
        }
        // The number of replicas can be in another field of a custom resource.
        if matches!(info.resource.group.as_str(), "" | "apps") {
            info.object["spec"]["replicas"] = replicas.into();
        }
        report(cli, &info.object, Some(&info.resource), &format!("scaled{}", dry.note()))?;
    }
    Failure::all(failures)
}

async fn one(cli: &Cli, info: &Info, replicas: i64) -> Result<(), Failure> {
    let (current, version) = (cli.flags.int("current-replicas"), cli.flags.text("resource-version"));
    let path = format!("{}/scale", info.path());
    if current >= 0 || !version.is_empty() {
        let mut scale = cli.client().await?.get(&path).await?;
        let now = scale["spec"]["replicas"].as_i64().unwrap_or(0);
        if current >= 0 && now != current {
            return Err(Failure::plain(format!("Expected replicas to be {current}, was {now}")));
        }
        let known = scale["metadata"]["resourceVersion"].text();
        if !version.is_empty() && version != known {
            return Err(Failure::plain(format!("Expected resource version to be {version}, was {known}")));
        }
        scale["spec"]["replicas"] = replicas.into();
        match write(cli, "PUT", &path, "", Body::Json(&scale)).await {
            // A controller has changed the object. Upstream also retries, unless a resource version is given.
            Err(failure) if failure.reason() == "Conflict" && version.is_empty() => {
                return Box::pin(one(cli, info, replicas)).await;
            }
            sent => sent?,
        };
    } else {
        patch(cli, &path, MERGE, json!({"spec": {"replicas": replicas}}).to_string(), "").await?;
    }
    record_after(cli, info, Value::Null, "").await.map(|_| ())
}
