//! `kubectl certificate` (`k8s.io/kubectl/pkg/cmd/certificates`).

use json::{Value, json};

use crate::builder::{Wanted, find};
use crate::cli::Cli;
use crate::client::Body;
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;
use crate::generate::{FILES, PRINT};
use crate::print::report;

static FLAGS: [Flag; 1] = [Flag::switch("force", "update requests that were already approved or denied").inert()];

pub static CERTIFICATE: Command =
    Command::group("certificate", "SUBCOMMAND", "Approve or deny certificate signing requests", &[&APPROVE, &DENY]);

static APPROVE: Command = Command::leaf(
    "approve",
    "(-f FILENAME | NAME)",
    "Approve a certificate signing request",
    &[&FLAGS, &FILES, &PRINT],
    |cli| Box::pin(async move { decide(&cli, "Approved", "KubectlApprove", "approve").await }),
);
static DENY: Command = Command::leaf(
    "deny",
    "(-f FILENAME | NAME)",
    "Deny a certificate signing request",
    &[&FLAGS, &FILES, &PRINT],
    |cli| Box::pin(async move { decide(&cli, "Denied", "KubectlDeny", "deny").await }),
);

pub async fn decide(cli: &Cli, kind: &str, reason: &str, verb: &str) -> Result<(), Failure> {
    if cli.args().is_empty() && cli.flags.list("filename").is_empty() {
        return Err(Failure::plain("one or more CSRs must be specified as <name> or -f <filename>"));
    }
    let wanted = Wanted { default_type: Some("certificatesigningrequests"), ..Wanted::default() };
    let (infos, failures) = find(cli, cli.args(), &wanted).await?;
    for info in infos {
        let mut object = info.object.clone();
        let mut conditions = object["status"]["conditions"].as_array().cloned().unwrap_or_default();
        let other = if kind == "Denied" { "Approved" } else { "Denied" };
        if conditions.iter().any(|one| one["type"] == other) {
            let name = go_compat::quote(&info.name);
            return Err(Failure::plain(format!("certificate signing request {name} is already {other}")));
        }
        if !conditions.iter().any(|one| one["type"] == kind) {
            let now = calendar::rfc3339::seconds(cli.process.unix_time());
            conditions.push(json!({
                "type": kind, "status": "True", "reason": reason,
                "message": format!("This CSR was {} by kubectl certificate {verb}.", kind.to_lowercase()),
                "lastUpdateTime": now,
            }));
            object["status"]["conditions"] = Value::Array(conditions);
            object = cli.client().await?.send("PUT", &format!("{}/approval", info.path()), Body::Json(&object)).await?;
        }
        report(cli, &object, Some(&info.resource), &kind.to_lowercase())?;
    }
    Failure::all(failures)
}
