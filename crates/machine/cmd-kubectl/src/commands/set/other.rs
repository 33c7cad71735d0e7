//! `kubectl set selector`, `serviceaccount` and `subject`.

use json::{Value, json};

use super::{COMMON, all, pod_template, send};
use crate::change::chosen;
use crate::cli::Cli;
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;
use crate::generate::{DRY_RUN, FILE_TREES, FILES, PRINT, RECORD};

static SUBJECTS: [Flag; 3] = [
    Flag::array("group", "group to bind the role to"),
    Flag::array("serviceaccount", "service account to bind it to, as NAMESPACE:NAME"),
    Flag::array("user", "user to bind it to"),
];

static VERSION: [Flag; 1] = [Flag::text("resource-version", "change the Service only if this is its version")];

pub static SELECTOR: Command = Command::leaf(
    "selector",
    "(-f FILENAME | TYPE NAME) EXPRESSIONS",
    "Set the selector of a Service",
    &[&VERSION, &COMMON, &FILE_TREES, &DRY_RUN, &PRINT, &RECORD],
    |cli| Box::pin(async move { selector(&cli).await }),
);
pub static SERVICE_ACCOUNT: Command = Command::leaf(
    "serviceaccount",
    "(-f FILENAME | TYPE NAME) SERVICE_ACCOUNT",
    "Set the ServiceAccount of a pod template",
    &[&COMMON, &FILES, &DRY_RUN, &PRINT, &RECORD],
    |cli| Box::pin(async move { service_account(&cli).await }),
)
.aliases(&["sa"]);
pub static SUBJECT: Command = Command::leaf(
    "subject",
    "(-f FILENAME | TYPE NAME) [--user=username] [--group=groupname] [--serviceaccount=namespace:serviceaccountname]",
    "Add users, groups or service accounts to a binding",
    &[&SUBJECTS, &COMMON, &super::BY_LABEL, &FILES, &DRY_RUN, &PRINT],
    |cli| Box::pin(async move { subject(&cli).await }),
);

async fn selector(cli: &Cli) -> Result<(), Failure> {
    let Some((expression, names)) = cli.args().split_last() else {
        return Err(Failure::plain("one selector is required"));
    };
    let selector = kube_api::selector::to_object(expression).map_err(Failure::plain)?;
    let (infos, mut failures) = chosen(cli, names).await?;
    let others: Vec<String> = selector["matchExpressions"].items().iter().map(shown).collect();
    let mut changed = Vec::new();
    for info in infos {
        if info.resource.kind != "Service" {
            failures.push(Failure::plain("setting a selector is only supported for Services"));
            continue;
        }
        if !others.is_empty() {
            let words = format!("match expression [{}] not supported on this object", others.join(" "));
            failures.push(Failure::plain(words));
            continue;
        }
        let mut object = info.object.clone();
        object["spec"]["selector"] = selector["matchLabels"].clone();
        if cli.flags.changed("resource-version") {
            object["metadata"]["resourceVersion"] = cli.flags.text("resource-version").into();
        }
        // The new selector replaces the old one.
        changed.push((info, object));
    }
    send(cli, changed, "selector updated", "", failures).await
}

/// A requirement of a selector as Go prints it: `{tier In [front back]}`.
fn shown(expression: &Value) -> String {
    let text = |field: &str| expression[field].text();
    let values: Vec<&str> = expression["values"].texts().collect();
    format!("{{{} {} [{}]}}", text("key"), text("operator"), values.join(" "))
}

async fn service_account(cli: &Cli) -> Result<(), Failure> {
    let Some((account, names)) = cli.args().split_last() else {
        return Err(Failure::plain("serviceaccount is required"));
    };
    let (infos, mut failures) = chosen(cli, names).await?;
    let infos = all((infos, std::mem::take(&mut failures)))?;
    let mut changed = Vec::new();
    for info in infos {
        let mut object = info.object.clone();
        let Some(spec) = pod_template(&info, &mut object, &mut failures) else { continue };
        spec["serviceAccountName"] = account.clone().into();
        changed.push((info, object));
    }
    send(cli, changed, "serviceaccount updated", "failed to patch ServiceAccountName ", failures).await
}

async fn subject(cli: &Cli) -> Result<(), Failure> {
    let mut wanted = Vec::new();
    for (flag, kind) in [("user", "User"), ("group", "Group")] {
        let subject = |name: String| json!({"kind": kind, "apiGroup": "rbac.authorization.k8s.io", "name": name});
        wanted.extend(cli.flags.list(flag).into_iter().map(subject));
    }
    for account in cli.flags.list("serviceaccount") {
        let Some((namespace, name)) = account.split_once(':') else {
            return Err(Failure::plain("serviceaccount must be <namespace>:<name>"));
        };
        wanted.push(json!({"kind": "ServiceAccount", "namespace": namespace, "name": name}));
    }
    if wanted.is_empty() {
        let words = "you must specify at least one value of user, group or serviceaccount";
        return Err(Failure::plain(words));
    }
    let infos = all(chosen(cli, cli.args()).await?)?;
    let mut changed = Vec::new();
    for info in infos {
        let mut object = info.object.clone();
        let mut subjects = object["subjects"].as_array().cloned().unwrap_or_default();
        for subject in &wanted {
            if !subjects.iter().any(|known| ["kind", "name", "namespace"].iter().all(|f| known[*f] == subject[*f])) {
                subjects.push(subject.clone());
            }
        }
        object["subjects"] = subjects.into();
        changed.push((info, object));
    }
    send(cli, changed, "subjects updated", "failed to patch subjects to rolebinding: ", Vec::new()).await
}
