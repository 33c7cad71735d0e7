//! `kubectl patch` (`k8s.io/kubectl/pkg/cmd/patch`).

use crate::change::{JSON, MERGE, STRATEGIC, chosen, patch, record_after};
use crate::cli::Cli;
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;
use crate::generate::{DRY_RUN, DryRun, FILES, PRINT, RECORD};
use crate::merge;
use crate::print::report;

static FLAGS: [Flag; 6] = [
    Flag::text("field-manager", "name of the manager that owns the fields").default("kubectl-patch"),
    Flag::switch("local", "change the files' objects without contacting the server"),
    Flag::text("patch", "the patch, as JSON or YAML").short('p'),
    Flag::text("patch-file", "file of the patch"),
    Flag::text("subresource", "part of the object to change, such as status or scale"),
    Flag::text("type", "kind of patch: json, merge or strategic").default("strategic"),
];

pub static PATCH: Command = Command::leaf(
    "patch",
    "(-f FILENAME | TYPE NAME) [-p PATCH|--patch-file FILE]",
    "Update fields of an object",
    &[&FLAGS, &FILES, &DRY_RUN, &PRINT, &RECORD],
    |cli| Box::pin(async move { run(&cli).await }),
)
.examples(&[
    ("A single field", "kubectl patch deployment web -p '{\"spec\":{\"replicas\":2}}'"),
    ("A JSON patch", "kubectl patch pod web --type=json -p '[{\"op\":\"remove\",\"path\":\"/metadata/labels/a\"}]'"),
]);

async fn run(cli: &Cli) -> Result<(), Failure> {
    let (text, file) = (cli.flags.text("patch"), cli.flags.text("patch-file"));
    let kind = match cli.flags.text("type").to_lowercase().as_str() {
        "strategic" => STRATEGIC,
        "merge" => MERGE,
        "json" => JSON,
        other => {
            let words = format!("--type must be one of [json merge strategic], not {}", go_compat::quote(other));
            return Err(Failure::plain(words));
        }
    };
    let text = match (text, file) {
        ("", "") => {
            let words = "must specify --patch or --patch-file containing the contents of the patch";
            return Err(Failure::plain(words));
        }
        (text, "") => text.to_owned(),
        ("", file) => {
            let bytes = cli
                .read(file)
                .map_err(|why| Failure::plain(format!("unable to read patch file: open {file}: {why}")))?;
            String::from_utf8_lossy(&bytes).into_owned()
        }
        _ => return Err(Failure::plain("cannot specify --patch and --patch-file together")),
    };
    let text = as_json(&text)?;
    let dry = DryRun::of(cli)?;
    let (infos, mut failures) = chosen(cli, cli.args()).await?;
    if infos.is_empty() && failures.is_empty() {
        return Err(Failure::plain("no objects passed to patch"));
    }
    for info in infos {
        let path = match cli.flags.text("subresource") {
            "" => info.path(),
            part => format!("{}/{part}", info.path()),
        };
        let manager = "kubectl-patch";
        let done = match dry.is_sent() {
            false if kind == STRATEGIC && !info.resource.merges_by_key() => Err(Failure::plain(format!(
                "strategic merge patch is not supported for {} locally, try --type merge",
                info.resource.gvk()
            ))),
            false => local(&info.object, kind, &text),
            true => match patch(cli, &path, kind, text.clone(), manager).await {
                Ok(object) => record_after(cli, &info, object, manager).await,
                failed => failed,
            },
        };
        match done {
            Ok(object) => {
                let same = object == info.object;
                let note = if same { " (no change)" } else { "" };
                report(cli, &object, None, &format!("patched{}{note}", dry.note()))?;
            }
            Err(failure @ Failure::Url { .. }) => return Err(failure),
            Err(failure) if failure.reason() == "UnsupportedMediaType" => {
                failures.push(failure.because(format_args!("{kind} is not supported by {}: ", info.resource.gvk())));
            }
            Err(failure) => failures.push(failure),
        }
    }
    Failure::all(failures)
}

/// Text that looks like JSON is sent unchanged, and the server reports syntax errors.
fn as_json(text: &str) -> Result<String, Failure> {
    if text.trim_start().starts_with(['{', '[']) && json::from_str(text).is_ok() || text.trim_start().starts_with('{') {
        return Ok(text.to_owned());
    }
    let words = |why: String| Failure::plain(format!("unable to parse {}: {why}", go_compat::quote(text)));
    let documents = yaml::documents(text).map_err(words)?;
    Ok(documents.into_iter().next().unwrap_or_default().to_string())
}

fn local(object: &json::Value, kind: &str, text: &str) -> Result<json::Value, Failure> {
    let patch = json::from_str(text).map_err(Failure::plain)?;
    match kind {
        STRATEGIC => merge::strategic(object.clone(), &patch).map_err(Failure::plain),
        MERGE => Ok(merge::merge(object.clone(), &patch)),
        _ => merge::json_patch(object.clone(), &patch).map_err(Failure::plain),
    }
}
