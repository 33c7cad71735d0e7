//! `kubectl rollout` (`k8s.io/kubectl/pkg/cmd/rollout`).

pub mod history;
mod pause;
mod status;
pub mod undo;

use crate::builder::{Info, Wanted, find};
use crate::cli::Cli;
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;

pub static ROLLOUT: Command = Command::group(
    "rollout",
    "SUBCOMMAND",
    "Manage the rollout of a workload",
    &[&history::HISTORY, &pause::PAUSE, &pause::RESUME, &undo::UNDO, &status::STATUS, &pause::RESTART],
)
.long(
    "Manage the rollout of a workload.\n        \n Valid resource types include:\n\n  *  deployments\n  \
     *  daemonsets\n  *  statefulsets",
)
.examples(&[
    ("Go back to the previous revision", "kubectl rollout undo deployment/web"),
    ("Wait until a rollout is complete", "kubectl rollout status deployment/web"),
    ("Restart a Deployment", "kubectl rollout restart deployment/web"),
]);

static SELECTOR: [Flag; 1] = [Flag::text("selector", "label selector").short('l')];

fn named(cli: &Cli) -> Result<(), Failure> {
    if cli.args().is_empty() && cli.flags.list("filename").is_empty() {
        return Err(Failure::plain("required resource not specified"));
    }
    Ok(())
}

/// The objects that the arguments refer to. A type without a name stands for all of its objects.
async fn chosen(cli: &Cli, args: &[String]) -> Result<(Vec<Info>, Vec<Failure>), Failure> {
    let found = find(cli, args, &Wanted::of(cli)).await?;
    if found.0.is_empty() && found.1.is_empty() {
        cli.eprintln(format_args!("No resources found in {} namespace.", cli.namespace()?));
    }
    Ok(found)
}

/// The kind with its group, as errors name it: `Job.batch` (`GroupKind.String`).
fn group_kind(info: &Info) -> String {
    match info.resource.group.as_str() {
        "" => info.resource.kind.clone(),
        group => format!("{}.{group}", info.resource.kind),
    }
}
