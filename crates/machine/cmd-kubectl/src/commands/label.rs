//! `kubectl label` and `kubectl annotate` (`k8s.io/kubectl/pkg/cmd/label`, `pkg/cmd/annotate`).

use json::{Map, Value, json};

use crate::builder::Info;
use crate::change::{MERGE, chosen, patch, record, split_pairs};
use crate::cli::Cli;
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;
use crate::generate::{CAUSE, DRY_RUN, DryRun, FILES, PRINT, RECORD};
use crate::print::report;

static FLAGS: [Flag; 8] = [
    Flag::switch("all", "all objects of the type in the namespace"),
    Flag::switch("all-namespaces", "use all namespaces").short('A'),
    Flag::text("field-selector", "field selector"),
    Flag::switch("list", "show what there is"),
    Flag::switch("local", "change the files' objects without contacting the server"),
    Flag::switch("overwrite", "overwrite existing values"),
    Flag::text("resource-version", "precondition: current version of the object"),
    Flag::text("selector", "label selector").short('l'),
];
static LABEL_MANAGER: [Flag; 1] =
    [Flag::text("field-manager", "name of the manager that owns the fields").default("kubectl-label")];
static ANNOTATE_MANAGER: [Flag; 1] =
    [Flag::text("field-manager", "name of the manager that owns the fields").default("kubectl-annotate")];

pub static LABEL: Command = Command::leaf(
    "label",
    "[--overwrite] (-f FILENAME | TYPE NAME) KEY_1=VAL_1 ... KEY_N=VAL_N [--resource-version=version]",
    "Set or remove labels",
    &[&FLAGS, &LABEL_MANAGER, &FILES, &DRY_RUN, &PRINT, &RECORD],
    |cli| Box::pin(async move { change(&cli, &LABELS).await }),
)
.examples(&[
    ("Set a label", "kubectl label node worker1 disk=ssd"),
    ("Change a label", "kubectl label --overwrite node worker1 disk=hdd"),
    ("Remove it", "kubectl label node worker1 disk-"),
]);
pub static ANNOTATE: Command = Command::leaf(
    "annotate",
    "[--overwrite] (-f FILENAME | TYPE NAME) KEY_1=VAL_1 ... KEY_N=VAL_N [--resource-version=version]",
    "Set or remove annotations",
    &[&FLAGS, &ANNOTATE_MANAGER, &FILES, &DRY_RUN, &PRINT, &RECORD],
    |cli| Box::pin(async move { change(&cli, &ANNOTATIONS).await }),
)
.examples(&[("Set an annotation", "kubectl annotate pod web owner=ops")]);

/// The field that the command changes.
struct Field {
    name: &'static str,
    one: &'static str,
}

static LABELS: Field = Field { name: "labels", one: "label" };
static ANNOTATIONS: Field = Field { name: "annotations", one: "annotation" };

async fn change(cli: &Cli, field: &'static Field) -> Result<(), Failure> {
    let (names, pairs) = split_pairs(cli.args(), field.one)?;
    let files = !cli.flags.list("filename").is_empty();
    if names.is_empty() && !files {
        return Err(Failure::plain(
            "one or more resources must be specified as <resource> <name> or <resource>/<name>",
        ));
    }
    if pairs.is_empty() && !cli.flags.bool("list") {
        return Err(Failure::plain(format!("at least one {} update is required", field.one)));
    }
    let (mut set, mut removed) = (Map::new(), Vec::new());
    for pair in &pairs {
        match pair.split_once('=') {
            Some((key, value)) if !key.is_empty() => {
                if field.one == "label" {
                    check_label(pair, value)?;
                }
                set.insert(key, value.into());
            }
            Some(_) => return Err(Failure::plain(format!("invalid {} spec: {pair}", field.one))),
            None => removed.push(pair.trim_end_matches('-').to_owned()),
        }
    }
    let both: Vec<&str> = removed.iter().filter(|key| set.contains_key(key)).map(String::as_str).collect();
    if !both.is_empty() {
        return Err(Failure::plain(match field.one {
            "label" => "can not both modify and remove a label in the same command".to_owned(),
            _ => {
                let words = "can not both modify and remove the following annotation(s) in the same command";
                format!("{words}: {}", both.join(", "))
            }
        }));
    }
    let (infos, mut failures) = chosen(cli, &names).await?;
    if infos.is_empty() && failures.is_empty() {
        return Err(Failure::plain(
            "one or more resources must be specified as <resource> <name> or <resource>/<name>",
        ));
    }
    // Whether the object was named, instead of being the only one in a list.
    let single = infos.len() == 1 && (files || names.len() > 1 || names.iter().any(|name| name.contains('/')));
    for info in infos {
        match one(cli, field, &info, single, &set, &removed).await {
            Ok(()) => {}
            Err(failure @ Failure::Url { .. }) => return Err(failure),
            Err(failure) => failures.push(failure),
        }
    }
    Failure::all(failures)
}

async fn one(
    cli: &Cli,
    field: &Field,
    info: &Info,
    single: bool,
    set: &Map,
    removed: &[String],
) -> Result<(), Failure> {
    let dry = DryRun::of(cli)?;
    let old = info.object["metadata"][field.name].as_object().cloned().unwrap_or_default();
    if cli.flags.bool("list") {
        if !single {
            cli.println(format_args!(
                "Listing {} for {}.{}/{}:",
                field.name, info.resource.kind, info.resource.group, info.name
            ));
        }
        let indent = if single { "" } else { " " };
        let mut lines: Vec<String> = old.iter().map(|(key, value)| format!("{indent}{key}={}", value.text())).collect();
        lines.sort_unstable();
        lines.iter().for_each(|line| cli.println(line));
        return Ok(());
    }
    if !cli.flags.bool("overwrite") {
        let taken =
            set.iter().filter(|(key, value)| *key != CAUSE && old.get(key).is_some_and(|known| known != *value));
        let mut taken: Vec<String> =
            taken.map(|(key, _)| format!("'{key}' already has a value ({})", old[key].text())).collect();
        taken.sort_unstable();
        if !taken.is_empty() {
            return Err(Failure::plain(match field.one {
                "label" if taken.len() == 1 => format!("{}, and --overwrite is false", taken[0]),
                "label" => {
                    taken.iter().map(|one| format!("{one}, and --overwrite is false")).collect::<Vec<_>>().join("\n")
                }
                _ => {
                    format!("--overwrite is false but found the following declared annotation(s): {}", taken.join("; "))
                }
            }));
        }
    }
    let mut new = old.clone();
    let mut changes = Map::new();
    for key in removed {
        match new.remove(key) {
            Some(_) => {
                changes.insert(key.clone(), Value::Null);
            }
            None if field.one == "label" && dry.is_sent() => {
                cli.println(format_args!("label {} not found.", go_compat::quote(key)))
            }
            None => {}
        }
    }
    for (key, value) in set {
        if new.insert(key.clone(), value.clone()).as_ref() != Some(value) {
            changes.insert(key.clone(), value.clone());
        }
    }
    let has_added = changes.values().any(|value| !value.is_null());
    let has_removed = changes.values().any(Value::is_null);
    let done = match (field.one, has_added, has_removed) {
        ("label", true, true) => "modified",
        ("label", true, false) => "labeled",
        ("label", false, true) => "unlabeled",
        ("label", false, false) => "not labeled",
        _ => "annotated",
    };
    let mut object = info.object.clone();
    if !dry.is_sent() {
        object["metadata"][field.name] = new.into();
    } else if !changes.is_empty() {
        let mut patched = json!({"metadata": {(field.name): changes}});
        record(cli, &mut patched);
        if !cli.flags.text("resource-version").is_empty() {
            patched["metadata"]["resourceVersion"] = cli.flags.text("resource-version").into();
        }
        object = patch(cli, &info.path(), MERGE, patched.to_string(), "").await?;
    }
    report(cli, &object, Some(&info.resource), &format!("{done}{}", dry.note()))
}

fn check_label(pair: &str, value: &str) -> Result<(), Failure> {
    if value.contains('=') {
        return Err(Failure::plain(format!("invalid label spec: {pair}")));
    }

    match kube_api::validate::label_value(value).join(";").as_str() {
        "" => Ok(()),
        faults => Err(Failure::plain(format!("invalid label value: {}: {faults}", go_compat::quote(pair)))),
    }
}
