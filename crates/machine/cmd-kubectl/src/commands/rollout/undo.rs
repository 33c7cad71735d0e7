//! `kubectl rollout undo` (`k8s.io/kubectl/pkg/polymorphichelpers/rollback.go`).

use json::json;

use super::history::{Revision, revisions};
use super::{SELECTOR, chosen, named};
use crate::builder::Info;
use crate::change::{JSON, STRATEGIC, patch};
use crate::cli::Cli;
use crate::cmdline::{Command, Flag};
use crate::commands::describe::{DescribeWriter, pod_template, same_template};
use crate::failure::Failure;
use crate::generate::{DRY_RUN, DryRun, FILES, LAST_APPLIED, PRINT};
use crate::print::report;

static FLAGS: [Flag; 1] = [Flag::int("to-revision", "0", "the revision to go back to; 0 is the one before")];

pub static UNDO: Command = Command::leaf(
    "undo",
    "(TYPE NAME | TYPE/NAME) [flags]",
    "Go back to an earlier revision",
    &[&FLAGS, &SELECTOR, &FILES, &DRY_RUN, &PRINT],
    |cli| crate::extras::run(cli, |extras| extras.undo),
)
.examples(&[("Go back to revision 3", "kubectl rollout undo deployment/web --to-revision=3")]);

/// Annotations that the Deployment keeps.
const KEPT: [&str; 6] = [
    LAST_APPLIED,
    "deployment.kubernetes.io/revision",
    "deployment.kubernetes.io/revision-history",
    "deployment.kubernetes.io/desired-replicas",
    "deployment.kubernetes.io/max-replicas",
    "deprecated.deployment.rollback.to",
];

pub async fn undo(cli: &Cli) -> Result<(), Failure> {
    named(cli)?;
    let dry = DryRun::of(cli)?;
    let (infos, mut failures) = chosen(cli, cli.args()).await?;
    for info in infos {
        if let Err(failure) = one(cli, &info, dry).await {
            failures.push(failure);
        }
    }
    Failure::all(failures)
}

async fn one(cli: &Cli, info: &Info, dry: DryRun) -> Result<(), Failure> {
    if info.object["metadata"]["annotations"][LAST_APPLIED].is_string() {
        cli.eprintln(format_args!(
            "Warning: resource {}/{} was previously managed with 'kubectl apply'. Rolling back will not update the \
             {LAST_APPLIED} annotation, which may cause unexpected behavior on future 'kubectl apply' operations. \
             Consider using 'kubectl apply' with your previous configuration file instead.",
            info.resource.plural, info.name
        ));
    }
    let all = revisions(cli, info).await?;
    let target = target(&all, cli.flags.int("to-revision"), info)?;
    if !dry.is_sent() {
        let mut w = DescribeWriter::default();
        pod_template(&mut w, &target.template);
        return report(cli, &info.object, Some(&info.resource), &format!("{}{}", w.raw(), dry.note()));
    }
    let done = match info.resource.kind.as_str() {
        "Deployment" => deployment(cli, info, target).await?,
        _ => other(cli, info, target).await?,
    };
    report(cli, &info.object, Some(&info.resource), &format!("{done}{}", dry.note()))
}

fn target<'a>(all: &'a [Revision], wanted: i64, info: &Info) -> Result<&'a Revision, Failure> {
    if wanted == 0 {
        return match (all.len(), info.resource.kind.as_str()) {
            (0 | 1, "Deployment") => {
                let name = go_compat::quote(&info.name);
                Err(Failure::plain(format!("no rollout history found for deployment {name}")))
            }
            (0 | 1, _) => Err(Failure::plain("no last revision to roll back to")),
            (count, _) => Ok(&all[count - 2]),
        };
    }
    let words = || Failure::plain(format!("unable to find specified revision {wanted} in history"));
    all.iter().find(|one| one.number == wanted).ok_or_else(words)
}

async fn deployment(cli: &Cli, info: &Info, target: &Revision) -> Result<String, Failure> {
    if info.object["spec"]["paused"] == true {
        let words =
            "you cannot rollback a paused deployment; resume it first with 'kubectl rollout resume' and try again";
        return Err(Failure::plain(words));
    }
    if same_template(&target.template, &info.object["spec"]["template"]) {
        let wanted = cli.flags.int("to-revision");
        return Ok(format!("skipped rollback (current template already matches revision {wanted})"));
    }
    let mut template = target.template.clone();
    if let Some(labels) = template["metadata"]["labels"].as_object_mut() {
        labels.remove("pod-template-hash");
    }
    let mut annotations = json!({});
    let old = info.object["metadata"]["annotations"].as_object().cloned().unwrap_or_default();
    let set = target.object["metadata"]["annotations"].as_object().cloned().unwrap_or_default();
    for (key, value) in old.into_iter().filter(|(key, _)| KEPT.contains(&key.as_str())) {
        annotations[key] = value;
    }
    for (key, value) in set.into_iter().filter(|(key, _)| !KEPT.contains(&key.as_str())) {
        annotations[key] = value;
    }
    let steps = json!([
        {"op": "replace", "path": "/spec/template", "value": template},
        {"op": "replace", "path": "/metadata/annotations", "value": annotations},
    ]);
    let sent = patch(cli, &info.path(), JSON, steps.to_string(), "kubectl-rollout").await;
    sent.map_err(|failure| failed(failure, target))?;
    Ok("rolled back".to_owned())
}

async fn other(cli: &Cli, info: &Info, target: &Revision) -> Result<String, Failure> {
    if target.template == info.object["spec"]["template"] {
        let wanted = cli.flags.int("to-revision");
        return Ok(format!("skipped rollback (current template already matches revision {wanted})"));
    }
    let data = target.object["data"].to_string();
    let sent = patch(cli, &info.path(), STRATEGIC, data, "kubectl-rollout").await;
    sent.map_err(|failure| failed(failure, target))?;
    Ok("rolled back".to_owned())
}

fn failed(failure: Failure, target: &Revision) -> Failure {
    failure.because(format_args!("failed restoring revision {}: ", target.number))
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use json::Value;

    use super::{Info, Revision, target};
    use crate::generate::known;

    #[test]
    fn undo_without_a_revision_selects_the_previous_one() {
        let resource = Rc::new(known("apps", "v1", "deployments", "Deployment", true));
        let (namespace, name) = ("default".to_owned(), "web".to_owned());
        let info = Info { resource, namespace, name, object: Value::Null, source: String::new() };
        let revision = |number| Revision { number, cause: String::new(), object: Value::Null, template: Value::Null };
        let all: Vec<Revision> = [1, 4, 5].map(revision).into();
        let chosen = |wanted| target(&all, wanted, &info).map(|one| one.number).ok();
        assert_eq!([0, 1, 5, 2].map(chosen), [Some(4), Some(1), Some(5), None]);
        assert!(target(&all[..1], 0, &info).is_err());
    }
}
