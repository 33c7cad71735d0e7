//! `kubectl create`: creates objects from files, or with a subcommand (`k8s.io/kubectl/pkg/cmd/create`).

mod config_map;
mod config_source;
mod cron_job;
mod deployment;
mod ingress;
mod job;
mod namespace;
mod pod_disruption_budget;
mod priority_class;
mod quota;
mod role;
mod role_binding;
mod secret;
mod service;
mod service_account;
mod token;

pub use config_source::check_env_name;
pub use quota::amounts;

use std::rc::Rc;

use crate::builder::Info;
use crate::change::write;
use crate::cli::Cli;
use crate::client::Body;
use crate::cmdline::{Command, Flag, RunFuture};
use crate::failure::Failure;
use crate::generate::{DRY_RUN, DryRun, FILES, LAST_APPLIED, MAKE, PRINT, RECORD, annotate, applied};
use crate::manifest;
use crate::print::report;

static FLAGS: [Flag; 4] = [
    Flag::switch("edit", "edit the object before it is made"),
    Flag::text("raw", "address on the server to send the file to, as it is"),
    Flag::text("selector", "label selector").short('l'),
    Flag::switch("windows-line-endings", "use Windows line endings in the editor"),
];

pub static CREATE: Command = Command::leaf(
    "create",
    "-f FILENAME",
    "Create objects from files or arguments",
    &[&FLAGS, &FILES, &DRY_RUN, &PRINT, &MAKE, &RECORD],
    run,
)
.long("Create objects from files or arguments.\n\n Files can be JSON or YAML.")
.examples(&[
    ("From a file", "kubectl create -f ./pod.json"),
    ("From standard input", "cat pod.json | kubectl create -f -"),
    ("From a file that you edit first", "kubectl create -f ./pod.json --edit"),
])
.children(&[
    &role::CLUSTER_ROLE,
    &role_binding::CLUSTER_ROLE_BINDING,
    &config_map::CONFIG_MAP,
    &cron_job::CRON_JOB,
    &deployment::DEPLOYMENT,
    &ingress::INGRESS,
    &job::JOB,
    &namespace::NAMESPACE,
    &pod_disruption_budget::POD_DISRUPTION_BUDGET,
    &priority_class::PRIORITY_CLASS,
    &quota::QUOTA,
    &role::ROLE,
    &role_binding::ROLE_BINDING,
    &secret::SECRET,
    &service::SERVICE,
    &service_account::SERVICE_ACCOUNT,
    &token::TOKEN,
]);

fn run(cli: Rc<Cli>) -> RunFuture {
    if cli.flags.bool("edit") && !cli.flags.changed("raw") {
        return Box::pin(async move { crate::commands::edit::edit(&cli).await });
    }
    Box::pin(async move { create(&cli).await })
}

async fn create(cli: &Cli) -> Result<(), Failure> {
    let files = cli.flags.list("filename");
    if !cli.args().is_empty() {
        return Err(cli.usage(format_args!("Unexpected args: [{}]", cli.args().join(" "))));
    }
    if files.is_empty() && cli.flags.text("kustomize").is_empty() {
        return Err(Failure::plain("must specify one of -f and -k"));
    }
    if cli.flags.changed("raw") {
        return raw(cli, "POST", &files).await;
    }
    let dry = DryRun::of(cli)?;
    let (infos, mut failures) = manifest::described(cli, cli.flags.text("selector")).await?;
    if infos.is_empty() && failures.is_empty() {
        return Err(Failure::plain("no objects passed to create"));
    }
    for Info { resource, namespace, mut object, source, .. } in infos {
        if cli.flags.bool("save-config") {
            let text = applied(&object);
            annotate(&mut object, LAST_APPLIED, &text);
        }
        if dry.is_sent() {
            match write(cli, "POST", &resource.path(&namespace), "kubectl-create", Body::Json(&object)).await {
                Ok(made) => object = made,
                Err(failure) => {
                    failures.push(failure.while_doing("creating", &source));
                    continue;
                }
            }
        }
        report(cli, &object, Some(&resource), &format!("created{}", dry.note()))?;
    }
    Failure::all(failures)
}

/// Sends a file to a URL of the server (`--raw`).
///
/// # Errors
/// The flags are incompatible, or the server returned an error.
pub async fn raw(cli: &Cli, method: &str, files: &[String]) -> Result<(), Failure> {
    for (flag, name) in
        [("edit", "edit"), ("recursive", "recursive"), ("selector", "selector (-l)"), ("output", "output")]
    {
        if cli.flags.changed(flag) {
            return Err(Failure::plain(format!("--raw and --{name} are mutually exclusive")));
        }
    }
    let [file] = files else { return Err(Failure::plain("--raw can only use a single local file or stdin")) };
    let text = match file.as_str() {
        "-" => cli.stdin().await,
        name => {
            let bytes = cli.read(name).map_err(|why| Failure::plain(format!("open {name}: {why}")))?;
            String::from_utf8_lossy(&bytes).into_owned()
        }
    };
    let client = cli.client().await?;
    let body = Body::Patch("application/json", text);
    let answer = client.call(method, cli.flags.text("raw"), "application/json", body).await?;
    cli.print(answer);
    Ok(())
}
