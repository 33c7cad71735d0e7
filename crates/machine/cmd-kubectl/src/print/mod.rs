//! The output formats of `-o` (`k8s.io/cli-runtime/pkg/genericclioptions`, `k8s.io/kubectl/pkg/cmd/get`).

mod columns;
mod kyaml;
mod table;
mod template;

use go_compat::{go_json, jsonpath};
use go_template::Template;
use json::{Value, json as object};

use crate::cli::Cli;
use crate::client::Resource;
use crate::failure::Failure;
use columns::Columns;
use go_json::Order;
use jsonpath::JsonPath;

pub use table::{TableWriter, table};

/// An output format.
pub enum Format {
    /// The format for people: a table for `get`, a sentence after changes.
    Human {
        wide: bool,
    },
    Json,
    Yaml,
    Kyaml,
    Name,
    JsonPath(JsonPath),
    /// All values at the path as a JSON list.
    JsonPathList(JsonPath),
    Template(Template),
    Columns(Columns),
}

const ALL: &str = "custom-columns,custom-columns-file,go-template,go-template-file,json,jsonpath,jsonpath-as-json,\
                   jsonpath-file,kyaml,name,template,templatefile,wide,yaml";
const PLAIN: &str = "go-template,go-template-file,json,jsonpath,jsonpath-as-json,jsonpath-file,kyaml,name,template,\
                     templatefile,yaml";

impl Format {
    /// Parses `--output` and `--template`.
    ///
    /// # Errors
    /// The error message of kubectl for an unknown format or an invalid template.
    pub fn of(cli: &Cli) -> Result<Self, Failure> {
        let template = cli.flags.text("template");
        // `--template` without `--output` implies a format, even if the command has another default.
        let output = if template.is_empty() || cli.flags.changed("output") { cli.flags.text("output") } else { "" };
        let (kind, argument) = match output.split_once('=') {
            Some((kind, argument)) => (kind, Some(argument)),
            None => (output, Some(template).filter(|template| !template.is_empty())),
        };
        let file = |name: &str| -> Result<String, Failure> {
            let what = if kind == "custom-columns-file" { "template" } else { "--template" };
            let bytes = cli.read(name);
            let bytes =
                bytes.map_err(|why| Failure::plain(format!("error reading {what} {name}, open {name}: {why}\n")))?;
            Ok(String::from_utf8_lossy(&bytes).into_owned())
        };
        let needed = |what: &str| {
            argument.ok_or_else(|| Failure::plain(format!("template format specified but no template given{what}")))
        };
        let human = cli.command.name == "get" || cli.command.name == "events";
        Ok(match kind {
            "" if !template.is_empty() => Self::Template(template::parse(template)?),
            "" => Self::Human { wide: false },
            "wide" if human => Self::Human { wide: true },
            "json" => Self::Json,
            "yaml" => Self::Yaml,
            "kyaml" => Self::Kyaml,
            "name" => Self::Name,
            "jsonpath" => Self::JsonPath(JsonPath::parse(needed("")?).map_err(Failure::plain)?),
            "jsonpath-as-json" => Self::JsonPathList(JsonPath::parse(needed("")?).map_err(Failure::plain)?),
            "jsonpath-file" => {
                Self::JsonPath(JsonPath::parse(file(needed("")?)?.trim_end_matches('\n')).map_err(Failure::plain)?)
            }
            "go-template" | "template" => Self::Template(template::parse(needed("")?)?),
            "go-template-file" | "templatefile" => Self::Template(template::parse(&file(needed("")?)?)?),
            "custom-columns" if human => Self::Columns(Columns::parse(argument.unwrap_or_default())?),
            "custom-columns-file" if human => Self::Columns(Columns::of_file(&file(needed("")?)?)?),
            _ => {
                let known = if human { ALL } else { PLAIN };
                let words =
                    format!("unable to match a printer suitable for the output format {}", go_compat::quote(output));
                return Err(Failure::plain(format!("{words}, allowed formats are: {known}")));
            }
        })
    }

    pub fn is_human(&self) -> bool {
        matches!(self, Self::Human { .. })
    }

    /// Formats an object. `order` is the order of the JSON fields.
    ///
    /// # Errors
    /// A template cannot be evaluated.
    pub fn object(&self, cli: &Cli, value: &Value, order: Order) -> Result<String, Failure> {
        review_managed_fields(cli, value);
        let bare = || {
            let mut value = value.clone();
            if !cli.flags.bool("show-managed-fields") {
                without_managed_fields(&mut value);
            }
            value
        };
        let is_strict =
            cli.flags.changed("allow-missing-template-keys") && !cli.flags.bool("allow-missing-template-keys");
        Ok(match self {
            Self::Json => go_json::pretty(&bare(), order, 4) + "\n",
            Self::Yaml => yaml::write(&bare()),
            Self::Kyaml => kyaml::write(&bare(), order),
            Self::Name => names(value),
            Self::JsonPath(path) => path.print(value, is_strict).map_err(Failure::plain)?,
            Self::JsonPathList(path) => {
                go_json::pretty(&Value::Array(path.find(value).map_err(Failure::plain)?), Order::Sorted, 4) + "\n"
            }
            Self::Template(template) => template::execute(cli, template, value, is_strict)?,
            Self::Columns(columns) => {
                let mut rows = Vec::new();
                if !cli.flags.bool("no-headers") {
                    rows.push(columns.headers());
                }
                rows.extend(items(value).iter().map(|item| columns.row(item)));
                table(&rows)
            }
            Self::Human { .. } => String::new(),
        })
    }
}

/// The items of a list, or the object itself.
pub fn items(value: &Value) -> Vec<Value> {
    let is_list = value["kind"].as_str().is_some_and(|kind| kind.ends_with("List"));
    match &value["items"] {
        Value::Array(items) if is_list => items.clone(),
        _ => vec![value.clone()],
    }
}

/// Gives a notice if you ask for the managers of a stored object that has none.
fn review_managed_fields(cli: &Cli, value: &Value) {
    let is_asked = cli.flags.bool("show-managed-fields") || cli.flags.text("output").contains("managedFields");
    let lacks_them = |item: &Value| !item["metadata"]["uid"].is_null() && item["metadata"]["managedFields"].is_null();
    if is_asked && items(value).iter().any(lacks_them) {
        cli.process.notice(
            "Kubarium keeps no managedFields on objects that the cluster creates, such as the pods of a Deployment, while \
             a real cluster lists the controller and the kubelet there; the table of writes shows who wrote what.",
        );
    }
}

fn without_managed_fields(value: &mut Value) {
    if let Some(metadata) = value.get_mut("metadata").and_then(Value::as_object_mut) {
        metadata.remove("managedFields");
    }
    if let Some(items) = value.get_mut("items").and_then(Value::as_array_mut) {
        items.iter_mut().for_each(without_managed_fields);
    }
}

fn names(value: &Value) -> String {
    items(value).iter().map(|item| name(item) + "\n").collect()
}

/// `deployment.apps/web`
pub fn name(value: &Value) -> String {
    let (api_version, kind) = (value["apiVersion"].text(), value["kind"].text());
    let kind = kind.to_lowercase();
    let name = value["metadata"]["name"].as_str().unwrap_or("<unknown>");
    match api_version.split_once('/') {
        Some((group, _)) => format!("{kind}.{group}/{name}"),
        None => format!("{kind}/{name}"),
    }
}

/// Creates a list of objects.
pub fn list_of(items: Vec<Value>) -> Value {
    object!({"apiVersion": "v1", "items": items, "kind": "List", "metadata": {"resourceVersion": ""}})
}

/// Whether to print a separator before this object. Commands that use one printer for all objects print it, while those
/// with a printer for each object do not.
fn separates(cli: &Cli) -> bool {
    const TOGETHER: [&str; 12] = [
        "annotate",
        "create",
        "env",
        "expose",
        "image",
        "replace",
        "resources",
        "scale",
        "selector",
        "serviceaccount",
        "subject",
        "wait",
    ];
    cli.has_printed.replace(true) && TOGETHER.contains(&cli.command.name)
}

/// Prints the result for an object in the requested format: `deployment.apps/web created`.
///
/// # Errors
/// See [`Format::object`].
pub fn report(cli: &Cli, value: &Value, resource: Option<&Resource>, done: &str) -> Result<(), Failure> {
    let format = Format::of(cli)?;
    let text = match (&format, resource) {
        (Format::Human { .. }, None) => format!("{} {done}\n", name(value)),
        (Format::Human { .. }, Some(resource)) => {
            format!("{}/{} {done}\n", resource.titled(), value["metadata"]["name"].as_str().unwrap_or("<unknown>"))
        }
        (Format::Yaml, _) if separates(cli) => format!("---\n{}", format.object(cli, value, Order::Sorted)?),
        _ => format.object(cli, value, Order::Sorted)?,
    };
    cli.print(text);
    Ok(())
}
