//! `kubectl rollout history` (`k8s.io/kubectl/pkg/polymorphichelpers/history.go`).

use std::rc::Rc;

use json::{Value, json};

use super::{SELECTOR, chosen, named};
use crate::builder::{Info, Wanted, list, of_list};
use crate::change::pod_spec;
use crate::cli::Cli;
use crate::client::Resource;
use crate::cmdline::{Command, Flag};
use crate::commands::describe::{DescribeWriter, pod_template, selector};
use crate::failure::Failure;
use crate::generate::{CAUSE, FILES, PRINT, known};
use crate::merge;
use crate::print::report;
use go_compat::quote;
use go_compat::tabwriter::{Fill, align};

static FLAGS: [Flag; 1] = [Flag::int("revision", "0", "show this revision's template")];

pub static HISTORY: Command = Command::leaf(
    "history",
    "(TYPE NAME | TYPE/NAME) [flags]",
    "Show earlier revisions",
    &[&FLAGS, &SELECTOR, &FILES, &PRINT],
    |cli| crate::extras::run(cli, |extras| extras.history),
)
.examples(&[("Of a Deployment", "kubectl rollout history deployment/web")]);

/// A revision of the template.
pub struct Revision {
    pub number: i64,
    pub cause: String,
    /// The ReplicaSet or ControllerRevision that contains it.
    pub object: Value,
    /// The pod template.
    pub template: Value,
}

pub async fn history(cli: &Cli) -> Result<(), Failure> {
    named(cli)?;
    let wanted = cli.flags.int("revision");
    if wanted < 0 {
        return Err(Failure::plain(format!("revision must be a positive integer: {wanted}")));
    }
    let (infos, mut failures) = chosen(cli, cli.args()).await?;
    for info in infos {
        if let Err(failure) = one(cli, &info, wanted).await {
            failures.push(failure);
        }
    }
    Failure::all(failures)
}

/// Prints all revisions of an object, or one of them.
async fn one(cli: &Cli, info: &Info, wanted: i64) -> Result<(), Failure> {
    let all = revisions(cli, info).await?;
    if !cli.flags.text("output").is_empty() {
        if wanted > 0 && all.iter().all(|one| one.number != wanted) {
            return Err(Failure::plain("unable to find the specified revision"));
        }
        for one in all.iter().filter(|one| wanted == 0 || one.number == wanted) {
            report(cli, &one.object, None, "")?;
        }
        return Ok(());
    }
    let shown = match wanted {
        0 if all.is_empty() => "\nNo rollout history found.".to_owned(),
        0 => {
            let mut rows = "REVISION\tCHANGE-CAUSE\n".to_owned();
            for one in &all {
                let cause = if one.cause.is_empty() { "<none>" } else { &one.cause };
                rows.push_str(&format!("{}\t{cause}\n", one.number));
            }
            format!("\n{}", align(&rows, Fill::Blanks))
        }
        wanted => {
            let found = all.iter().find(|one| one.number == wanted);
            let found = found.ok_or_else(|| Failure::plain("unable to find the specified revision"))?;
            let mut template = found.template.clone();
            if info.resource.kind == "Deployment" && !found.cause.is_empty() {
                crate::generate::annotate(&mut template, CAUSE, &found.cause);
            }
            let mut w = DescribeWriter::default();
            pod_template(&mut w, &template);
            format!("with revision #{wanted}\n{}", w.raw())
        }
    };
    report(cli, &info.object, Some(&info.resource), &shown)
}

/// All revisions of an object, the oldest first.
pub async fn revisions(cli: &Cli, info: &Info) -> Result<Vec<Revision>, Failure> {
    let of_sets = match info.resource.kind.as_str() {
        "Deployment" => true,
        "DaemonSet" | "StatefulSet" => false,
        _ => return Err(no_history(info, cli.command.name == "undo")),
    };
    let (plural, kind) =
        if of_sets { ("replicasets", "ReplicaSet") } else { ("controllerrevisions", "ControllerRevision") };
    let resource = Rc::new(known("apps", "v1", plural, kind, true));
    let wanted = Wanted { label_selector: selector(&info.object["spec"]["selector"]), ..Wanted::default() };
    let client = cli.client().await?;
    let found = list(&client, &resource, &info.namespace, &wanted, "application/json", &[]).await?;
    let uid = &info.object["metadata"]["uid"];
    let mut all = Vec::new();
    for one in of_list(&resource, found) {
        let metadata = &one.object["metadata"];
        let mut owners = metadata["ownerReferences"].items().iter();
        if !owners.any(|owner| owner["uid"] == *uid) {
            continue;
        }
        let annotation = |key: &str| metadata["annotations"][key].text().to_owned();
        let (number, template) = match of_sets {
            true => {
                let number = annotation("deployment.kubernetes.io/revision").parse().unwrap_or(0);
                (number, one.object["spec"]["template"].clone())
            }
            false => {
                let merged = merge::strategic(json!({}), &one.object["data"]).map_err(Failure::plain)?;
                (one.object["revision"].as_i64().unwrap_or(0), merged["spec"]["template"].clone())
            }
        };
        let cause = annotation(CAUSE);
        if number > 0 {
            all.push(Revision { number, cause, object: one.object.clone(), template });
        }
    }
    all.sort_by_key(|one| one.number);
    Ok(all)
}

/// The error for a kind without revisions. Upstream has another one if the kind is no workload (`kind_visitor.go`).
fn no_history(info: &Info, is_undo: bool) -> Failure {
    let name = quote(&super::group_kind(info));
    let Resource { group, kind, .. } = &*info.resource;

    Failure::plain(match (pod_spec(kind).is_some(), is_undo) {
        (true, true) => format!("no rollbacker has been implemented for {name}"),
        (true, false) => format!("no history viewer has been implemented for {name}"),
        (false, _) => {
            let what = if is_undo { "rollbacker" } else { "history" };
            format!("error retrieving {what} for {name}, no visitor method exists for {{{group} {kind}}}")
        }
    })
}
