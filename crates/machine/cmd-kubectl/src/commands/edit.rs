//! `kubectl edit` (`k8s.io/kubectl/pkg/cmd/util/editor`).

use json::{Value, json};

use crate::builder::{Info, NOTHING_NAMED, Wanted, find};
use crate::change::{MERGE, patch, update, write};
use crate::cli::Cli;
use crate::client::Body;
use crate::cmdline::{Command, Flag};
use crate::commands::apply::last_applied::last_applied;
use crate::failure::Failure;
use crate::generate::{FILES, LAST_APPLIED, PRINT, RECORD, annotate, applied};
use crate::manifest;
use crate::merge;
use crate::print::{items, report};
use go_compat::go_json;

static FLAGS: [Flag; 6] = [
    Flag::text("field-manager", "name of the manager that owns the fields").default("kubectl-edit"),
    Flag::switch("output-patch", "show the patch"),
    Flag::switch("save-config", "save the configuration in an annotation, for a later apply"),
    Flag::text("subresource", "part of the object to edit"),
    Flag::text("validate", "strict, warn or ignore").default("strict").bare("strict"),
    Flag::switch("windows-line-endings", "use Windows line endings"),
];

pub static EDIT: Command = Command::leaf(
    "edit",
    "(RESOURCE/NAME | -f FILENAME)",
    "Edit objects in an editor",
    &[&FLAGS, &FILES, &PRINT, &RECORD],
    |cli| Box::pin(async move { edit(&cli).await }),
)
.long(
    "Edit objects in an editor.\n\n KUBE_EDITOR or EDITOR sets the editor; the default is vi. When you save, the changes are sent to the server.",
)
.examples(&[
    ("A service", "kubectl edit svc/web"),
    ("With another editor", "KUBE_EDITOR=\"nano\" kubectl edit svc/web"),
]);

/// The command that edits the last applied configuration.
const LAST: &str = "edit-last-applied";

const HEAD: &str = "# Please edit the object below. Lines beginning with a '#' will be ignored,\n# and an empty file will \
                    abort the edit. If an error occurs while saving this file will be\n# reopened with the relevant \
                    failures.\n#\n";
const LAST_HEAD: &str = "# Please edit the 'last-applied-configuration' annotations below.\n# Lines beginning with a '#' \
                         will be ignored, and an empty file will abort the edit.\n#\n";

/// Edits objects on the server, objects in files before they are created (`create --edit`), or the last applied
/// configuration (`apply edit-last-applied`).
pub async fn edit(cli: &Cli) -> Result<(), Failure> {
    if cli.args().is_empty() && cli.flags.list("filename").is_empty() {
        return Err(Failure::plain(NOTHING_NAMED));
    }
    let output = cli.flags.text("output");
    if cli.command.name != "create" && !matches!(output, "" | "json" | "yaml") {
        let words = "unable to match a printer suitable for the output format";
        let output = go_compat::quote(output);
        return Err(Failure::plain(format!("{words} {output}, allowed formats are: json,yaml")));
    }
    let (mut infos, failures) = match cli.command.name {
        "create" => manifest::described(cli, cli.flags.text("selector")).await?,
        _ => find(cli, cli.args(), &Wanted::of(cli)).await?,
    };
    Failure::all(failures)?;
    if infos.is_empty() {
        return Err(Failure::plain("edit cancelled, no objects found"));
    }
    if cli.command.name == LAST {
        infos.retain_mut(|info| last_applied(info).map(|object| info.object = object).is_ok());
        if infos.is_empty() {
            return Err(Failure::plain(
                "no last-applied-configuration annotation found on resources, to create the annotation, use command \
                 `kubectl apply set-last-applied --create-annotation`",
            ));
        }
    }
    for info in &mut infos {
        if let Some(metadata) = info.object["metadata"].as_object_mut() {
            metadata.remove("managedFields");
        }
    }
    if cli.command.name != "create" {
        return edit_together(cli, &mut infos).await;
    }
    // New objects are edited one by one.
    for info in infos {
        edit_together(cli, &mut [info]).await?;
    }
    Ok(())
}

/// The result of a saved edit.
#[derive(Default)]
struct Results {
    /// The errors to show at the top of the file when it is opened again.
    reasons: String,
    /// The number of errors that another edit would not resolve, and the number of deleted objects.
    refused: usize,
    missing: usize,
}

/// Opens the editor until the server accepts the changes or the file is saved without further changes.
async fn edit_together(cli: &Cli, infos: &mut [Info]) -> Result<(), Failure> {
    let is_json = cli.flags.text("output") == "json";
    let shown = |value: &Value| match is_json {
        true => go_json::pretty(value, go_json::Order::Sorted, 4) + "\n",
        false => yaml::write(value),
    };
    let original = match &infos[..] {
        [info] => shown(&info.object),
        _ => {
            let items: Vec<&Value> = infos.iter().map(|info| &info.object).collect();
            shown(&json!({"apiVersion": "v1", "items": items, "kind": "List", "metadata": {}}))
        }
    };
    let fs = cli.process.fs();
    let head = if cli.command.name == LAST { LAST_HEAD } else { HEAD };
    let (mut content, mut reasons, mut last) = (original.clone(), String::new(), None::<String>);
    loop {
        let file = format!("/tmp/kubectl-edit-{}.{}", letters(cli), if is_json { "json" } else { "yaml" });
        // JSON has no comments.
        let mut text = if is_json { content.clone() } else { format!("{head}{reasons}{content}") };
        if cli.flags.bool("windows-line-endings") {
            text = text.replace('\n', "\r\n");
        }
        let written = fs.mkdir_all("/tmp").and_then(|()| fs.write(&file, text.into_bytes()));
        written.map_err(|error| Failure::plain(format!("open {file}: {}", error.to_string().to_lowercase())))?;
        let kept = |file: &str| {
            if !file.is_empty() && fs.exists(file) {
                cli.eprintln(format_args!("A copy of your changes has been stored to {}", go_compat::quote(file)));
            }
        };
        if let Err(failure) = launch(cli, &file).await {
            kept(last.as_deref().unwrap_or_default());
            return Err(failure);
        }
        let saved = String::from_utf8_lossy(&cli.read(&file).unwrap_or_default()).replace("\r\n", "\n");
        let edited: String = saved.split_inclusive('\n').filter(|line| !line.trim_start().starts_with('#')).collect();
        if last.is_some() && edited == content {
            kept(&file);
            return Err(Failure::plain("Edit cancelled, no valid changes were saved."));
        }
        if let Some(last) = last.take() {
            // A failure to delete the temporary file does not matter.
            let _ = fs.remove_file(&last);
        }
        let cancelled = match (edited == original, edited.trim().is_empty()) {
            (true, _) => "Edit cancelled, no changes made.",
            (_, true) => "Edit cancelled, saved file was empty.",
            _ => "",
        };
        if !cancelled.is_empty() {
            cli.eprintln(cancelled);
            let _ = fs.remove_file(&file);
            return Ok(());
        }
        let results = match yaml::documents(&edited) {
            Err(why) => Results {
                reasons: format!(
                    "# The edited file had a syntax error: error parsing edited-file: error converting YAML to JSON: \
                     {why}\n#\n"
                ),
                ..Results::default()
            },
            Ok(documents) => match save(cli, infos, &documents).await {
                Ok(results) => results,
                Err(failure) => {
                    kept(&file);
                    return Err(failure);
                }
            },
        };
        if results.refused > 0 {
            cli.eprintln(format_args!("You can run `kubectl replace -f {file}` to try this update again."));
            return Err(Failure::Silent(1));
        }
        if results.missing > 0 {
            let file = go_compat::quote(&file);
            cli.eprintln(format_args!("The edits you made on deleted resources have been saved to {file}"));
            return Err(Failure::Silent(1));
        }
        if results.reasons.is_empty() {
            let _ = fs.remove_file(&file);
            return Ok(());
        }
        (reasons, content, last) = (results.reasons, edited, Some(file));
    }
}

/// Five random characters, as in the names of Go's temporary files.
fn letters(cli: &Cli) -> String {
    const ALL: &[u8] = b"abcdefghijklmnopqrstuvwxyz0123456789";
    (0..5).map(|_| char::from(ALL[(cli.process.random() % ALL.len() as u64) as usize])).collect()
}

/// Sends the changed objects and prints the results.
async fn save(cli: &Cli, infos: &mut [Info], documents: &[Value]) -> Result<Results, Failure> {
    let mut results = Results::default();
    for mut modified in documents.iter().flat_map(items) {
        let is_alone = infos.len() == 1;
        let same = |info: &&mut Info| {
            let (before, now) = (&info.object, &modified);
            let uid = &before["metadata"]["uid"];
            match uid.is_string() {
                true => *uid == now["metadata"]["uid"],
                false => {
                    is_alone || before["kind"] == now["kind"] && before["metadata"]["name"] == now["metadata"]["name"]
                }
            }
        };
        let changed = || Failure::plain("At least one of apiVersion, kind and name was changed");
        let info = infos.iter_mut().find(same).ok_or_else(changed)?;
        let (sent, done) = match cli.command.name {
            "create" => {
                let path = info.resource.path(&info.namespace);
                let sent = write(cli, "POST", &path, "kubectl-create", Body::Json(&modified)).await;
                // The editor is not opened again after an error, because there is no object on the server for a
                // comparison.
                (Ok(Some(sent?)), "created")
            }
            LAST if modified == info.object => (Ok(None), ""),
            LAST => {
                let change = json!({"metadata": {"annotations": {LAST_APPLIED: applied(&modified)}}});
                (patch(cli, &info.path(), MERGE, change.to_string(), "kubectl-edit").await.map(Some), "edited")
            }
            _ => {
                let is_other = |pointer: &str| info.object.pointer(pointer) != modified.pointer(pointer);
                if ["/apiVersion", "/kind", "/metadata/name"].into_iter().any(is_other) {
                    return Err(changed());
                }
                if modified != info.object && cli.flags.bool("save-config") {
                    let text = applied(&modified);
                    annotate(&mut modified, LAST_APPLIED, &text);
                }
                if cli.flags.bool("output-patch") {
                    let keyed = info.resource.merges_by_key();
                    let difference = merge::three_way(&info.object, &modified, &info.object, keyed);
                    cli.println(format_args!("Patch: {}", go_json::compact(&difference)));
                }
                (update(cli, info, &modified, "kubectl-edit").await, "edited")
            }
        };
        let title = format!("{} {}", info.resource.qualified(), go_compat::quote(&info.name));
        match sent {
            Ok(None) => report(cli, &info.object, Some(&info.resource), "skipped")?,
            Ok(Some(object)) => {
                report(cli, &object, Some(&info.resource), done)?;
                // If another object fails, this one is not sent again.
                info.object = modified;
            }
            Err(failure @ Failure::Status(_)) if failure.reason() == "Invalid" => {
                cli.eprintln(format_args!("error: {title} is invalid"));
                results.reasons.push_str(&reasons(&title, &failure));
            }
            Err(failure) if failure.is_not_found() => {
                cli.eprintln(format_args!("error: {title} could not be found on the server"));
                results.missing += 1;
            }
            Err(failure) => {
                cli.eprintln(format_args!("error: {title} could not be patched: {}", failure.text()));
                results.refused += 1;
            }
        }
    }
    Ok(results)
}

/// The server's errors about an object, for the top of the file.
fn reasons(title: &str, failure: &Failure) -> String {
    let Failure::Status(status) = failure else { return String::new() };
    let causes = status["details"]["causes"].items();
    let colon = if causes.is_empty() { "" } else { ":" };
    let mut lines = format!("# {title} was not valid{colon}\n");
    for cause in causes {
        let part = |name: &str| cause[name].text().replace('\n', "\n# ");
        lines.push_str(&format!("# * {}: {}\n", part("field"), part("message")));
    }
    lines + "#\n"
}

/// Runs the editor with a file. If its command contains quotes, it runs in a shell.
async fn launch(cli: &Cli, file: &str) -> Result<(), Failure> {
    let process = &cli.process;
    let editor = ["KUBE_EDITOR", "EDITOR"].iter().filter_map(|name| process.var(name)).find(|value| !value.is_empty());
    let editor = editor.unwrap_or("vi");
    let (words, named) = match editor.contains(' ') && editor.contains(['"', '\'', '\\']) {
        true => {
            let shell = process.var("SHELL").filter(|shell| !shell.is_empty()).unwrap_or("/bin/bash");
            let line = format!("{editor} {}", go_compat::quote(file));
            (vec![shell.to_owned(), "-c".to_owned(), line], format!("{shell} -c {editor}"))
        }
        false => (editor.split(' ').chain([file]).map(str::to_owned).collect(), editor.to_owned()),
    };
    let named = go_compat::quote(&named);
    match cli.run(words).await {
        Ok(0) => Ok(()),
        Err(why) if why.contains("not found") => Err(Failure::plain(format!("unable to launch the editor {named}"))),
        _ => Err(Failure::plain(format!("there was a problem with the editor {named}"))),
    }
}
