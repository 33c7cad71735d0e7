//! `etcdctl downgrade validate|enable|cancel`.

use etcd::rpc::{DowngradeAction, DowngradeRequest};

use crate::flags::{Command, releases_with};
use crate::invocation::{Exit, Invocation};
use crate::print::Done;
use program::Feature;

use super::global::{Settings, client, command_context, settings, show};

pub static DOWNGRADE: Command = Command::group(
    "downgrade",
    "<TARGET_VERSION>",
    "Prepares the cluster for an older release",
    &[&VALIDATE, &ENABLE, &CANCEL],
)
.only_in(releases_with(Feature::Downgrade));

static VALIDATE: Command = Command::leaf(
    "validate",
    "<TARGET_VERSION>",
    "Tells whether the cluster can go back to a release",
    &[],
    |invocation| Box::pin(run(invocation, DowngradeAction::Validate)),
);
static ENABLE: Command =
    Command::leaf("enable", "<TARGET_VERSION>", "Lets members of an older release join", &[], |invocation| {
        Box::pin(run(invocation, DowngradeAction::Enable))
    });
static CANCEL: Command = Command::leaf("cancel", "", "Goes back to the release of the members", &[], |invocation| {
    Box::pin(run(invocation, DowngradeAction::Cancel))
});

async fn run(mut invocation: Invocation, action: DowngradeAction) -> Result<(), Exit> {
    let version = match invocation.args() {
        _ if action == DowngradeAction::Cancel => String::new(),
        [] => return Err(Exit::bad_args("TARGET_VERSION not provided")),
        [version] if version.is_empty() => return Err(Exit::bad_args("target version not provided")),
        [version] => version.clone(),
        _ => return Err(Exit::bad_args("too many arguments")),
    };
    let done = match action {
        DowngradeAction::Validate => "validate",
        DowngradeAction::Enable => "enable",
        DowngradeAction::Cancel => "cancel",
    };
    let Settings { config, format } = settings(&mut invocation).await?;
    let member = client(&invocation, config).await?;
    let response = member.downgrade(&command_context(&invocation), DowngradeRequest { action, version }).await?;
    let sentence = format!("Downgrade {done} success, cluster version {}", response.version);
    show(&invocation, format, &Done { sentence, response, fields: None })
}
