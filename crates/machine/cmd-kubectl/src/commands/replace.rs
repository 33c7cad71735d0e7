//! `kubectl replace` (`k8s.io/kubectl/pkg/cmd/replace`).

use crate::builder::Info;
use crate::change::{remove, write};
use crate::cli::Cli;
use crate::client::Body;
use crate::cmdline::{Command, Flag, Kind};
use crate::failure::Failure;
use crate::generate::{DRY_RUN, DryRun, FILES, LAST_APPLIED, PRINT, RECORD, annotate, applied};
use crate::manifest;
use crate::print::report;

static FLAGS: [Flag; 10] = [
    Flag::text("cascade", "with --force: deletion of dependents: background, orphan or foreground")
        .default("background")
        .bare("background")
        .unsupported(),
    Flag::switch("force", "delete and recreate the object"),
    Flag::int("grace-period", "-1", "with --force: grace period in seconds"),
    Flag::text("raw", "address on the server to send the file to, as it is"),
    Flag::text("subresource", "part of the object to replace"),
    Flag::new("timeout", Kind::Duration, "0s", "with --force: how long to wait for the deletion"),
    Flag::switch("wait", "with --force: wait until the object is gone"),
    Flag::text("field-manager", "name of the manager that owns the fields").default("kubectl-replace"),
    Flag::switch("save-config", "save the configuration in an annotation, for a later apply"),
    Flag::text("validate", "strict, warn or ignore: how to handle unknown fields").default("strict").bare("strict"),
];

pub static REPLACE: Command = Command::leaf(
    "replace",
    "-f FILENAME",
    "Replace objects with the content of files",
    &[&FLAGS, &FILES, &DRY_RUN, &PRINT, &RECORD],
    |cli| Box::pin(async move { replace(&cli).await }),
)
.examples(&[
    ("A pod", "kubectl replace -f ./pod.json"),
    ("Delete and recreate a pod", "kubectl replace --force -f ./pod.json"),
]);

async fn replace(cli: &Cli) -> Result<(), Failure> {
    let files = cli.flags.list("filename");
    if files.is_empty() && cli.flags.text("kustomize").is_empty() {
        return Err(Failure::plain("must specify one of -f and -k"));
    }
    let alone = ["grace-period", "timeout"].into_iter().find(|flag| cli.flags.changed(flag));
    if let Some(flag) = alone.filter(|_| !cli.flags.bool("force")) {
        return Err(Failure::plain(format!("--{flag} must have --force specified")));
    }
    if cli.flags.changed("raw") {
        return super::create::raw(cli, "PUT", &files).await;
    }
    let dry = DryRun::of(cli)?;
    let manager = "kubectl-replace";
    let (infos, mut failures) = manifest::described(cli, "").await?;
    if infos.is_empty() && failures.is_empty() {
        return Err(Failure::plain("no objects passed to replace"));
    }
    let client = cli.client().await?;
    for Info { resource, namespace, name, mut object, source } in infos {
        let path = resource.at(&namespace, &name);
        // Updates the last applied configuration if the object has one.
        if cli.flags.bool("save-config") || object["metadata"]["annotations"][LAST_APPLIED].is_string() {
            let text = applied(&object);
            annotate(&mut object, LAST_APPLIED, &text);
        }
        if cli.flags.bool("force") && dry == DryRun::No {
            let grace = cli.flags.int("grace-period").max(0);
            match remove(cli, &path, grace).await {
                Ok(()) => {
                    let place =
                        if resource.namespaced { format!(" from {namespace} namespace") } else { String::new() };
                    cli.println(format_args!("{} \"{name}\" deleted{place}", resource.titled()));
                }
                Err(failure) if failure.is_not_found() => {}
                Err(failure) => return Err(failure.while_doing("deleting", &source)),
            }
            let made = write(cli, "POST", &resource.path(&namespace), manager, Body::Json(&object)).await;
            let made = made.map_err(|failure| failure.while_doing("replacing", &source))?;
            report(cli, &made, Some(&resource), "replaced")?;
            continue;
        }
        let sent = match dry {
            DryRun::Client => client.get(&path).await.map(|_| object.clone()),
            _ => {
                let part = match cli.flags.text("subresource") {
                    "" => String::new(),
                    part => format!("/{part}"),
                };
                write(cli, "PUT", &format!("{path}{part}"), manager, Body::Json(&object)).await
            }
        };
        match sent {
            Ok(object) => report(cli, &object, Some(&resource), &format!("replaced{}", dry.note()))?,
            Err(failure @ Failure::Url { .. }) => return Err(failure),
            Err(failure) => failures.push(failure.while_doing("replacing", &source)),
        }
    }
    Failure::all(failures)
}
