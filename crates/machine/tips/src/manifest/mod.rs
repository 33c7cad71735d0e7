//! Mistakes in the manifests that kubectl has read, with their lines.

mod layout;
pub mod schema;

use crate::declared::Call;
use crate::finding::{Finding, closest, is_number, say};
use crate::kubectl::{resources, status};
use json::Value;
use kube_client::client::Resource;
use kube_client::facts::Manifest;
use protocol::help::Place;

/// The path of a field, such as `spec.containers[0].image`, and what is wrong with it.
type Problem = (String, String);

pub fn has_extension(name: &str) -> bool {
    [".yaml", ".yml", ".json"].iter().any(|extension| name.ends_with(extension))
}

pub fn explain(call: &Call<'_>) -> Option<Finding> {
    let is_of_exercise = |manifest: &Manifest| match &manifest.path {
        Some(path) => call.is_part_of_exercise(path),
        None => !call.search.is_open() && !call.text.contains("<<") && reads_exercise(call),
    };
    call.run
        .facts::<Manifest>()
        .iter()
        .filter(|manifest| !is_of_exercise(manifest))
        .find_map(|manifest| examine(call, manifest))
}

/// Whether another part of the line reads a file that came with the exercise, or an object of its cluster.
fn reads_exercise(call: &Call<'_>) -> bool {
    let mut words = call.text.split(|c: char| c.is_whitespace() || "<|;&()'\"".contains(c));
    let is_given = |word: &str| !call.is_directory(word) && call.exists(word) && call.is_part_of_exercise(word);
    words.any(|word| is_given(word) || word.contains(['$', '*']) || matches!(word, "get" | "kustomize" | "helm"))
}

fn examine(call: &Call<'_>, manifest: &Manifest) -> Option<Finding> {
    let title = manifest.path.as_ref().map_or_else(|| "the manifest".to_owned(), |path| format!("`{path}`"));
    if manifest.text.trim().is_empty() {
        return Some(say!("kubectl finds no objects, because {title} is empty."));
    }

    let lines: Vec<&str> = manifest.text.lines().collect();
    let mut start = 0;
    for document in lines.split(|line| line.starts_with("---")) {
        let found = match yaml::documents(&document.join("\n")).as_deref() {
            Err(_) => layout::syntax_error(document).map(|(index, text)| (Some(index), text)),
            Ok([object]) => layout::repeated_kind(document).map(|(index, text)| (Some(index), text)).or_else(|| {
                let (path, text) = problem(call, object)?;
                Some((layout::line_of(document, &path), text))
            }),
            Ok(_) => None,
        };
        let found = found.map(|found| match layout::trace_of_copying(document) {
            Some((index, text)) => (Some(index), text),
            None => found,
        });

        match found {
            Some((Some(index), text)) => {
                let line = start + index + 1;
                let path = manifest.path.clone().unwrap_or_else(|| "-".to_owned());
                let place = Place::File { path, line: line as u32, text: format!("{:.200}", document[index]) };
                return Some(Finding { place: Some(place), ..say!("Line {line} of {title}: {text}") });
            }
            Some((None, text)) => return Some(say!("In {title}: {text}")),
            None => start += document.len() + 1,
        }
    }
    None
}

fn problem(call: &Call<'_>, object: &Value) -> Option<Problem> {
    let Some(fields) = object.as_object() else {
        return Some((
            String::new(),
            "This is no manifest. One begins with `apiVersion: …` and `kind: …`, each with a space after the colon."
                .to_owned(),
        ));
    };
    if let Some(required) = ["apiVersion", "kind"].into_iter().find(|name| object[*name].is_null()) {
        return Some(match fields.keys().find(|key| closest(key, &[required]).is_some()) {
            Some(key) => (key.to_string(), format!("The field is spelled `{required}`, not `{key}`.")),
            None => (
                String::new(),
                format!("`{required}` is missing. Every manifest needs `apiVersion`, `kind` and `metadata`."),
            ),
        });
    }

    let all = resources(call);
    let kind = object["kind"].as_str().filter(|kind| !kind.ends_with("List") && !all.is_empty())?;
    let version = object["apiVersion"].text();
    let Some(resource) = all.iter().find(|resource| resource.kind == kind && resource.api_version() == version) else {
        let kinds: Vec<&str> = all.iter().map(|resource| resource.kind.as_str()).collect();
        let meant = kube_client::client::find_resource(
            &all,
            closest(kind, &kinds).filter(|_| !kinds.contains(&kind)).unwrap_or(kind),
        );
        return Some(match meant {
            Some(meant) if meant.kind == kind => (
                "apiVersion".to_owned(),
                format!("The kind `{kind}` needs `apiVersion: {}`, not `{version}`.", meant.api_version()),
            ),
            Some(meant) => (
                "kind".to_owned(),
                format!("Write `kind: {}`. A kind has to match exactly, including its capital letters.", meant.kind),
            ),
            None if kind == "Kustomization" => {
                ("kind".to_owned(), "This is a kustomization. Apply its directory with `-k`.".to_owned())
            }
            None if call.search.is_open() => (
                "kind".to_owned(),
                format!("The cluster has no kind `{kind}`. A custom kind needs its CustomResourceDefinition first."),
            ),
            None => return None,
        });
    };

    if let Some(own) = object["metadata"]["namespace"]
        .as_str()
        .filter(|own| call.flags.changed("namespace") && *own != call.flags.text("namespace"))
    {
        return Some((
            "metadata.namespace".to_owned(),
            format!("The manifest names the namespace `{own}`, but `-n` names another. Leave out one of them."),
        ));
    }
    if let Some(problem) = schema::type_name(resource).and_then(|root| schema::check(root, object)) {
        return Some(problem);
    }
    if object["metadata"]["name"].is_null() && object["metadata"]["generateName"].is_null() {
        return Some(("metadata".to_owned(), "The object needs a `name` under `metadata`.".to_owned()));
    }

    let status = status(call).filter(|status| {
        status["details"]["name"] == object["metadata"]["name"] && status["details"]["kind"] == kind
    })?;
    invalid_field(&status, object)
}

/// Explains a patch that does not fit the schema.
pub fn of_patch(resource: &Resource, patch: &Value) -> Option<Finding> {
    let (_, text) = schema::check(schema::type_name(resource)?, patch)?;
    Some(say!("In the patch: {text}"))
}

/// Explains the first cause of an `Invalid` status that there is more to say about. `object` is null without a manifest.
pub fn invalid_field(status: &Value, object: &Value) -> Option<Problem> {
    let kind = status["details"]["kind"].text();
    status["details"]["causes"].items().iter().find_map(|cause| {
        let field = cause["field"].text();
        let last = field.rsplit('.').next()?;
        let value = object.at(&format!("/{}", field.replace(['.', '['], "/").replace(']', "")));
        let name = if field == "metadata.name" { status["details"]["name"].text() } else { value.text() };

        let text = match (cause["reason"].text().trim_start_matches("FieldValue"), last) {
            (_, "restartPolicy") if kind.ends_with("Job") => {
                "The pods of a Job need `restartPolicy: Never` or `OnFailure`.".to_owned()
            }
            ("NotSupported", "restartPolicy") if kind != "Pod" => {
                format!("The pods of a {kind} always restart. For a task that ends, use a Job.")
            }
            ("Required", "selector") => {
                format!("A {kind} needs `spec.selector.matchLabels`, with the labels of its pod template.")
            }
            ("Required", _) if is_split_item(object, field) => format!(
                "This item has no `{last}`, but its neighbor has. Each hyphen begins a new item, so only the first \
                 field of an item gets one."
            ),
            ("Required", "name") if field.contains("ports") => {
                "With more than one port, each needs a `name`.".to_owned()
            }
            ("Invalid", "roleRef") => {
                "The role of an existing binding cannot change. Delete the binding, and create it again.".to_owned()
            }
            ("Invalid", "template") if kind == "Job" => {
                "The template of an existing Job cannot change. Delete the Job, and create it again.".to_owned()
            }
            ("Forbidden", "spec" | "data") if kind != "Pod" => {
                format!("This part of the existing {kind} is immutable. To change it, you have to recreate the {kind}.")
            }
            ("Invalid", "port" | "containerPort") => {
                format!("`{last}` is required, and has to be between 1 and 65535.")
            }
            ("Invalid", "targetPort") if value.as_str().is_some_and(is_number) => format!(
                "In quotes, `{0}` is a string, and a `targetPort` that is a string is the name of a port. Write \
                 `targetPort: {0}` without quotes.",
                value.text()
            ),
            ("Forbidden", "rollingUpdate") => "Only the type `RollingUpdate` can have `rollingUpdate`, whose defaults \
                                               stay when you change the type. Remove it in the same change, in a patch \
                                               with `\"rollingUpdate\":null`."
                .to_owned(),
            ("Invalid", "labels") if field == "metadata.labels" => {
                "A label can only have letters, digits, `-`, `_` and `.`, without spaces.".to_owned()
            }
            ("Required", _) => format!("The required field `{field}` is missing."),
            ("Invalid", "name")
                if name.contains(|c: char| !c.is_ascii_lowercase() && !c.is_ascii_digit() && c != '-')
                    && !field.contains("env") =>
            {
                format!("`{name}` is not a valid name. Use only lowercase letters, digits and hyphens.")
            }
            ("Invalid", "labels") if field == "spec.template.metadata.labels" => {
                "The labels of the pod template have to include all of those in `spec.selector`.".to_owned()
            }
            ("Invalid", "selector") if !value["matchLabels"].is_null() => format!(
                "The selector of an existing {kind} cannot change. Keep the old one, or delete the {kind} first."
            ),
            ("Invalid", "nodePort") => "A node port has to be between 30000 and 32767, and not in use. Leave it out \
                                        to get a free one."
                .to_owned(),
            ("Invalid", "requests") => "A request cannot be higher than its limit.".to_owned(),
            ("Invalid", "schedule") => {
                "A schedule has five fields: minute, hour, day of the month, month, and day of the week.".to_owned()
            }
            ("Forbidden", _) if field.contains("volumes[") && field.ends_with(&format!("].{last}")) => format!(
                "A volume has only one type, and this one has another besides `{last}`. If you gave it none at first, \
                 it became an `emptyDir`: remove that, in a patch with `\"emptyDir\":null`."
            ),
            ("NotFound", "name") if field.contains("volumeMounts") => {
                "A volume mount needs an entry with the same name under the pod's `volumes`.".to_owned()
            }
            ("Forbidden", "spec") if kind == "Pod" => "Most fields of an existing pod cannot change. Delete the pod \
                                                       and create it again, or use a Deployment."
                .to_owned(),
            ("Forbidden", "nodePort") => "`nodePort` needs `type: NodePort` in the Service.".to_owned(),
            ("Duplicate", _) => format!("Each item of this list needs its own `{last}`."),
            ("NotSupported", "accessModes") => "The access modes are spelled `ReadWriteOnce`, `ReadOnlyMany`, \
                                                `ReadWriteMany` and `ReadWriteOncePod`."
                .to_owned(),
            _ => return None,
        };
        Some((field.to_owned(), text))
    })
}

/// Whether a missing field is in another item of the same list, which shares no field with this one.
fn is_split_item(object: &Value, field: &str) -> bool {
    let Some((item, name)) = field.rsplit_once("].") else { return false };
    let pointer = format!("/{}", item.replace(['.', '['], "/").replace(']', ""));
    let own = object.at(&pointer);
    let mut neighbors = object.at(shell::path::parent(&pointer)).items().iter().filter_map(Value::as_object);
    neighbors.any(|other| other.contains_key(name) && other.keys().all(|key| own[key.as_str()].is_null()))
}
