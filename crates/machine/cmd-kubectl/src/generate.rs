//! Common functions of commands that create objects: dry runs, the annotation of `apply`, and printing the results
//! (`k8s.io/kubectl/pkg/cmd/util`, `pkg/util/apply.go`).

use json::{Map, Value, json};

use crate::change::write;
use crate::cli::Cli;
use crate::client::{Body, Resource};
use crate::cmdline::Flag;
use crate::failure::Failure;
use crate::print::{Format, name};
use go_compat::go_json::{Order, compact, compact_kept};
pub use kube_client::DryRun;

/// The annotation with the last applied configuration.
pub const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

/// The annotation with the reason for a change.
pub const CAUSE: &str = "kubernetes.io/change-cause";

pub static DRY_RUN: [Flag; 1] = [Flag::text("dry-run", "none, client or server: preview the change without making it")
    .default("none")
    .bare("unchanged")];
pub static PRINT: [Flag; 4] = [
    Flag::switch("allow-missing-template-keys", "ignore missing fields in templates").default("true"),
    Flag::text("output", "output format").short('o'),
    Flag::switch("show-managed-fields", "keep managedFields in the output"),
    Flag::text("template", "template or template file for -o go-template"),
];
pub static MAKE: [Flag; 3] = [
    Flag::text("field-manager", "name of the manager that owns the fields").default("kubectl-create"),
    Flag::switch("save-config", "save the configuration in an annotation, for a later apply"),
    Flag::text("validate", "strict, warn or ignore: how to handle unknown fields").default("strict").bare("strict"),
];
/// The deprecated flag `--record`.
pub static RECORD: [Flag; 1] = [Flag::switch("record", "").deprecated("--record will be removed in the future")];
pub const FILENAME: Flag =
    Flag::list("filename", "file or directory with the objects, or - for standard input").short('f');
pub const KUSTOMIZE: Flag = Flag::text("kustomize", "directory with a kustomization").short('k');
pub const RECURSIVE: Flag = Flag::switch("recursive", "process subdirectories as well").short('R');
pub static FILES: [Flag; 3] = [FILENAME, KUSTOMIZE, RECURSIVE];
/// For commands that take no kustomization, and always read subdirectories.
pub static FILE_TREES: [Flag; 2] = [FILENAME, RECURSIVE.default("true")];

/// The validation level for the server: `Strict`, `Warn` or `Ignore`; empty for commands without `--validate`.
///
/// # Errors
/// The value of `--validate` is invalid.
pub fn validation(cli: &Cli) -> Result<&'static str, Failure> {
    match cli.flags.text("validate") {
        "" => Ok(""),
        "strict" | "true" => Ok("Strict"),
        "warn" => Ok("Warn"),
        "ignore" | "false" => Ok("Ignore"),
        other => Err(Failure::plain(format!(
            "invalid - validate option {}; must be one of: strict (or true), warn, ignore (or false)",
            go_compat::quote(other)
        ))),
    }
}

/// A new object, with its fields in Go's order and without empty ones.
pub struct Made {
    pub resource: Resource,
    pub object: Value,
}

/// A resource that needs no discovery.
pub fn known(group: &str, version: &str, plural: &str, kind: &str, namespaced: bool) -> Resource {
    Resource {
        group: group.to_owned(),
        version: version.to_owned(),
        plural: plural.to_owned(),
        kind: kind.to_owned(),
        namespaced,
        ..Resource::default()
    }
}

impl Made {
    /// Creates an object with a name. The namespace is only set if a flag names it.
    ///
    /// # Errors
    /// The configuration is invalid.
    pub fn new(cli: &Cli, resource: Resource, name: &str, fields: Value) -> Result<Self, Failure> {
        let mut metadata = Map::new();
        metadata.insert("name", name.into());
        if resource.namespaced && cli.explicit_namespace() {
            metadata.insert("namespace", cli.namespace()?.into());
        }
        let mut object = json!({"kind": resource.kind, "apiVersion": resource.api_version(), "metadata": metadata});
        let Value::Object(fields) = fields else { return Ok(Self { resource, object }) };
        for (key, value) in fields {
            match (key.as_str(), value) {
                ("metadata", Value::Object(more)) => {
                    if let Some(metadata) = object["metadata"].as_object_mut() {
                        metadata.extend(more);
                    }
                }
                (_, value) => object[key] = value,
            }
        }
        Ok(Self { resource, object })
    }

    /// Sends the object and prints the result. `failed` is a prefix for the server's error.
    ///
    /// # Errors
    /// The server's error.
    pub async fn create(self, cli: &Cli, failed: &str) -> Result<(), Failure> {
        let Made { resource, mut object } = self;
        let dry = DryRun::of(cli)?;
        // Checks the output format before the request.
        let format = Format::of(cli)?;
        save_config(cli, &mut object);
        if dry.is_sent() {
            let path = resource.path(&cli.namespace()?);
            let answer = write(cli, "POST", &path, "kubectl-create", Body::Json(&object)).await;
            object = answer.map_err(|failure| if failed.is_empty() { failure } else { failure.because(failed) })?;
            object = typed(object);
        }
        let text = match &format {
            Format::Human { .. } => format!("{} created{}\n", name(&object), dry.note()),
            format => format.object(cli, &object, Order::Kept)?,
        };
        cli.print(text);
        Ok(())
    }
}

/// Adds the last applied configuration if `--save-config` is set.
pub fn save_config(cli: &Cli, object: &mut Value) {
    if cli.flags.bool("save-config") {
        let text = compact_kept(object) + "\n";
        annotate(object, LAST_APPLIED, &text);
    }
}

/// Sorts the fields like Go's types, with kind and API version first.
pub fn typed(object: Value) -> Value {
    let mut fields = json!({"kind": object["kind"], "apiVersion": object["apiVersion"]});
    if let (Some(typed), Value::Object(rest)) = (fields.as_object_mut(), object) {
        typed.extend(rest);
    }
    fields
}

/// Sets an annotation.
pub fn annotate(object: &mut Value, key: &str, value: &str) {
    if !object["metadata"]["annotations"].is_object() {
        object["metadata"]["annotations"] = json!({});
    }
    object["metadata"]["annotations"][key] = value.into();
}

/// The last applied configuration of an object, which excludes the annotation itself.
pub fn applied(object: &Value) -> String {
    let mut object = object.clone();
    if !object["metadata"]["annotations"].is_object() {
        object["metadata"]["annotations"] = json!({});
    }
    if let Some(annotations) = object["metadata"]["annotations"].as_object_mut() {
        annotations.remove(LAST_APPLIED);
    }
    compact(&object) + "\n"
}

/// The only name before `--`.
///
/// # Errors
/// The error of kubectl if there is none or more than one.
pub fn one_name(cli: &Cli) -> Result<String, Failure> {
    match cli.flags.before_dash() {
        [name] => Ok(name.clone()),
        others => Err(cli.usage(format_args!("exactly one NAME is required, got {}", others.len()))),
    }
}

/// Parses `a=b,c=d` to a map.
///
/// # Errors
/// The error for an invalid pair.
pub fn pairs(text: &str) -> Result<Map, Failure> {
    let mut map = Map::new();
    for part in text.split(',').filter(|part| !part.is_empty()) {
        let (key, value) =
            part.split_once('=').ok_or_else(|| Failure::plain(format!("unexpected label spec: {part}")))?;
        map.insert(key, value.into());
    }
    Ok(map)
}

/// A number, or otherwise the text (`intstr.Parse`).
pub fn int_or_text(text: &str) -> Value {
    text.parse::<i32>().map_or_else(|_| text.into(), Value::from)
}
