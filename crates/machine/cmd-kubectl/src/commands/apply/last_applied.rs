//! `kubectl apply view-last-applied`, `set-last-applied` and `edit-last-applied`.

use json::{Value, json};

use crate::builder::{Info, NOTHING_NAMED};
use crate::change::{MERGE, chosen, patch};
use crate::cli::Cli;
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;
use crate::generate::{DRY_RUN, DryRun, FILENAME, FILES, LAST_APPLIED, PRINT, RECORD, applied};
use crate::manifest;
use crate::print::report;
use go_compat::go_json::{Order, pretty};

static VIEW_FLAGS: [Flag; 3] = [
    Flag::switch("all", "all objects of the type in the namespace"),
    Flag::text("output", "yaml or json").short('o').default("yaml"),
    Flag::text("selector", "label selector").short('l'),
];
static EDIT_FLAGS: [Flag; 3] = [
    Flag::text("field-manager", "name of the manager that owns the fields").default("kubectl-client-side-apply"),
    Flag::text("validate", "strict, warn or ignore").default("strict").bare("strict"),
    Flag::switch("windows-line-endings", "use Windows line endings"),
];
static SET_FLAGS: [Flag; 2] =
    [Flag::switch("create-annotation", "remember it although nothing was remembered before"), FILENAME];

pub static VIEW_LAST_APPLIED: Command = Command::leaf(
    "view-last-applied",
    "(TYPE [NAME | -l label] | TYPE/NAME | -f FILENAME)",
    "Show the configuration that was applied last",
    &[&VIEW_FLAGS, &FILES],
    |cli| Box::pin(async move { view(&cli).await }),
);
pub static SET_LAST_APPLIED: Command = Command::leaf(
    "set-last-applied",
    "-f FILENAME",
    "Set the last applied configuration to the content of a file",
    &[&SET_FLAGS, &DRY_RUN, &PRINT],
    |cli| Box::pin(async move { set(&cli).await }),
);
pub static EDIT_LAST_APPLIED: Command = Command::leaf(
    "edit-last-applied",
    "(RESOURCE/NAME | -f FILENAME)",
    "Edit the configuration that was applied last",
    &[&EDIT_FLAGS, &FILES, &PRINT, &RECORD],
    |cli| Box::pin(async move { crate::commands::edit::edit(&cli).await }),
);

/// The last applied configuration of an object, if any.
fn remembered(info: &Info) -> Option<&str> {
    info.object["metadata"]["annotations"][LAST_APPLIED].as_str()
}

/// Parses the last applied configuration of an object.
///
/// # Errors
/// The object has none.
pub fn last_applied(info: &Info) -> Result<Value, Failure> {
    let Some(text) = remembered(info) else {
        let name = &info.name;
        return Err(Failure::plain(format!("no last-applied-configuration annotation found on resource: {name}")));
    };
    json::from_str(text).map_err(Failure::plain)
}

pub async fn view(cli: &Cli) -> Result<(), Failure> {
    let format = cli.flags.text("output");
    if !matches!(format, "yaml" | "json") {
        let words = format!("Unexpected -o output mode: {format}, the flag 'output' must be one of yaml|json");
        return Err(cli.usage(words));
    }
    let (infos, failures) = chosen(cli, cli.args()).await?;
    // Objects without a last applied configuration are skipped.
    for info in infos.iter().filter(|info| remembered(info).is_some()) {
        let value = last_applied(info)?;
        cli.print(if format == "json" { pretty(&value, Order::Kept, 2) + "\n" } else { yaml::write(&value) });
    }
    Failure::all(failures)
}

pub async fn set(cli: &Cli) -> Result<(), Failure> {
    let files = cli.flags.list("filename");
    if files.is_empty() {
        return Err(Failure::plain(NOTHING_NAMED));
    }
    let dry = DryRun::of(cli)?;
    let (infos, failures) = manifest::described(cli, "").await?;
    Failure::all(failures)?;
    for info in infos {
        let mut object = cli.client().await?.get(&info.path()).await?;
        let (known, name) = (&object["metadata"]["annotations"][LAST_APPLIED], &info.name);
        if !known.is_string() && !cli.flags.bool("create-annotation") {
            let words = format!(
                "no last-applied-configuration annotation found on resource: {name}, to create the annotation, run the command with --create-annotation"
            );
            return Err(Failure::plain(words));
        }
        let text = applied(&info.object);
        if *known == text.as_str() {
            cli.println(format_args!("set-last-applied {name}: no changes required."));
            continue;
        }
        if dry.is_sent() {
            let change = json!({"metadata": {"annotations": {LAST_APPLIED: text}}});
            object = patch(cli, &info.path(), MERGE, change.to_string(), "").await?;
        }
        report(cli, &object, Some(&info.resource), &format!("configured{}", dry.note()))?;
    }
    Ok(())
}
