//! `kubectl set` (`k8s.io/kubectl/pkg/cmd/set`).

mod env;
mod image;
mod other;
mod resources;

use json::Value;

use crate::builder::Info;
use crate::change::{pod_spec, update};
use crate::cli::Cli;
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;
use crate::generate::DryRun;
use crate::print::report;

pub static SET: Command = Command::group(
    "set",
    "SUBCOMMAND",
    "Change single features of objects",
    &[&env::ENV, &image::IMAGE, &resources::RESOURCES, &other::SELECTOR, &other::SERVICE_ACCOUNT, &other::SUBJECT],
)
.long("Change single features of existing objects.");

static CONTAINERS: [Flag; 1] =
    [Flag::text("containers", "containers to change; * is all of them").short('c').default("*")];
static COMMON: [Flag; 3] = [
    Flag::switch("all", "all objects of the type in the namespace"),
    Flag::text("field-manager", "name of the manager that owns the fields").default("kubectl-set"),
    Flag::switch("local", "change the files' objects without contacting the server"),
];
static BY_LABEL: [Flag; 1] = [Flag::text("selector", "label selector").short('l')];

/// The pod spec of an object. If there is none, this adds an error to `failures`.
fn pod_template<'a>(info: &Info, object: &'a mut Value, failures: &mut Vec<Failure>) -> Option<&'a mut Value> {
    let found = pod_spec(&info.resource.kind).and_then(|at| object.pointer_mut(at));
    if found.is_none() {
        let (kind, name) = (&info.resource, &info.name);
        failures.push(Failure::plain(format!(
            "{}/{name} the object is not a pod or does not have a pod template: *{}.{}",
            kind.qualified(),
            kind.version,
            kind.kind
        )));
    }
    found
}

/// The objects, if all were found. Otherwise nothing is changed.
fn all((infos, failures): (Vec<Info>, Vec<Failure>)) -> Result<Vec<Info>, Failure> {
    Failure::all(failures).map(|()| infos)
}

/// Whether a container is selected by name, where `*` stands for any text (`selectString`).
fn selects(pattern: &str, container: &Value) -> bool {
    let mut rest = container["name"].text();
    let (first, parts) = pattern.split_once('*').map_or((pattern, None), |(first, parts)| (first, Some(parts)));
    let (true, Some(parts)) = (rest.starts_with(first), parts) else { return rest == pattern };
    rest = &rest[first.len()..];
    let (middle, last) = parts.rsplit_once('*').unwrap_or(("", parts));
    let found = middle.split('*').all(|part| match rest.split_once(part) {
        Some((_, after)) => {
            rest = after;
            true
        }
        None => false,
    });
    found && rest.ends_with(last)
}

/// Sends the changed objects and prints the results. Unchanged objects are skipped. `failed` is a prefix for the
/// server's errors.
async fn send(
    cli: &Cli,
    changed: Vec<(Info, Value)>,
    done: &str,
    failed: &str,
    mut failures: Vec<Failure>,
) -> Result<(), Failure> {
    let dry = DryRun::of(cli)?;
    for (info, modified) in changed {
        match update(cli, &info, &modified, "kubectl-set").await {
            Ok(Some(object)) => report(cli, &object, Some(&info.resource), &format!("{done}{}", dry.note()))?,
            // Upstream sends this change even if it has no effect.
            Ok(None) if cli.command.name == "serviceaccount" => {
                report(cli, &info.object, Some(&info.resource), &format!("{done}{}", dry.note()))?;
            }
            Ok(None) => {}
            Err(failure @ Failure::Url { .. }) => return Err(failure),
            Err(failure) if failed.is_empty() => failures.push(failure),
            Err(failure) => failures.push(failure.because(failed)),
        }
    }
    Failure::all(failures)
}
