//! Reads objects from files (`k8s.io/cli-runtime/pkg/resource/visitor.go`).

use std::rc::Rc;

use json::Value;
use kube_api::json_words::kind_of;
use net::HttpRequest;

use crate::builder::Info;
use crate::cli::Cli;
use crate::failure::Failure;
use crate::generate::{known, validation};
use go_compat::go_json;
use program::http::{HttpError, Url, visit};

/// An object in a file.
struct Document {
    object: Value,
    /// The name of the file, or `STDIN`.
    source: String,
}

const ENDINGS: [&str; 3] = [".json", ".yaml", ".yml"];
/// The paths that lead to standard input.
const STANDARD_INPUT: [&str; 3] = ["/dev/stdin", "/dev/fd/0", "/proc/self/fd/0"];

/// The objects of `--filename` or `--kustomize` that match a label selector, including the items of lists. Also returns
/// the errors for invalid objects and unknown kinds.
///
/// # Errors
/// A file does not exist, or nothing can be read.
pub async fn described(cli: &Cli, selector: &str) -> Result<(Vec<Info>, Vec<Failure>), Failure> {
    let (mut infos, mut failures) = (Vec::new(), Vec::new());
    // `edit` has already validated the objects.
    let is_checked = matches!(validation(cli)?, "Strict" | "Warn") && cli.command.name != "edit";
    for document in documents(cli, is_checked, &mut failures).await? {
        if !selects(selector, &document.object["metadata"]["labels"]) {
            continue;
        }
        match info(cli, document).await {
            Ok(info) => infos.push(info),
            Err(failure @ Failure::Url { .. }) => return Err(failure),
            Err(failure) => failures.push(failure),
        }
    }
    Ok((infos, failures))
}

/// The requirements of a selector. Commas in parentheses do not separate them.
pub fn requirements(selector: &str) -> impl Iterator<Item = &str> {
    let mut inside = false;
    selector.split(move |c| {
        inside = c == '(' || inside && c != ')';
        c == ',' && !inside
    })
}

/// Whether a selector matches labels (`k8s.io/apimachinery/pkg/labels`).
fn selects(selector: &str, labels: &Value) -> bool {
    requirements(selector).all(|requirement| {
        let requirement = requirement.trim();
        let label = |key: &str| labels[key.trim()].as_str();
        if let Some((key, value)) = requirement.split_once("!=") {
            return label(key) != Some(value.trim());
        }
        if let Some((key, value)) = requirement.split_once('=') {
            return label(key) == Some(value.trim_start_matches('=').trim());
        }
        if let Some((key, values)) = requirement.split_once('(') {
            let (key, operator) = key.trim().rsplit_once(' ').unwrap_or((key, ""));
            let is_one = |label| values.trim_end_matches(')').split(',').any(|value| value.trim() == label);
            return label(key).is_some_and(is_one) == (operator == "in");
        }
        match requirement.strip_prefix('!') {
            Some(key) => label(key).is_none(),
            None => requirement.is_empty() || label(requirement).is_some(),
        }
    })
}

async fn documents(cli: &Cli, is_checked: bool, failures: &mut Vec<Failure>) -> Result<Vec<Document>, Failure> {
    let files = cli.flags.list("filename");
    let built = cli.flags.text("kustomize");
    if !built.is_empty() {
        if !files.is_empty() {
            return Err(Failure::plain("only one of -f or -k can be specified"));
        }
        let objects =
            (crate::extras::load(cli).await?.kustomize)(&cli.process, built, crate::kustomize::Leave::default())?;
        let source = built.to_owned();
        return Ok(objects.into_iter().map(|object| Document { object, source: source.clone() }).collect());
    }
    let (mut names, mut missing) = (Vec::new(), Vec::new());
    for file in &files {
        if file == "-"
            || STANDARD_INPUT.contains(&file.as_str())
            || file.starts_with("http://")
            || file.starts_with("https://")
        {
            names.push(file.clone());
            continue;
        }
        let path = cli.process.path(file);
        if !cli.process.fs().exists(&path) {
            missing.push(Failure::plain(format!("the path {} does not exist", go_compat::quote(file))));
        }
        match cli.process.fs().is_dir(&path) {
            true => directory(cli, file, cli.flags.bool("recursive"), &mut names),
            false => names.push(file.clone()),
        }
    }
    Failure::all(missing)?;
    if names.is_empty() {
        let list = files.join(" ");
        let words = format!("error reading [{list}]: recognized file extensions are [.json .yaml .yml]");
        return Err(Failure::plain(words));
    }
    let mut found = Vec::new();
    for name in names {
        let (source, text) = match name.as_str() {
            "-" => ("STDIN".to_owned(), cli.stdin().await),
            name if STANDARD_INPUT.contains(&name) => (name.to_owned(), cli.stdin().await),
            url if url.starts_with("http") && url.contains("://") => (url.to_owned(), download(cli, url).await?),
            name => {
                let bytes = cli.read(name).map_err(|why| Failure::plain(format!("open {name}: {why}")))?;
                (name.to_owned(), yaml::text(&bytes))
            }
        };
        if text.len() <= shell::record::TEXT_MAX {
            let path = Some(name).filter(|name| name != "-");
            cli.process.record_fact(|| kube_client::facts::Manifest { path, text: text.clone() });
        }
        let (mut objects, why) = yaml::stream(&text);
        // kubectl only finds a separator after a line feed, and reads one document of each piece.
        if !text.contains('\n') && text.contains("\r---") {
            objects.truncate(1);
        }
        objects.into_iter().for_each(|object| flatten(object, &source, is_checked, &mut found, failures));
        if let Some(why) = why {
            if why.ends_with("exceeded max depth of 10000") || why.ends_with("excessive aliasing") {
                cli.process.notice(LARGE_YAML);
            }
            let place = if why.starts_with("yaml: ") { "error converting YAML to JSON: " } else { "" };
            failures.push(Failure::plain(format!("error parsing {source}: {place}{why}")));
        }
    }
    Ok(found)
}

const LARGE_YAML: &str = "Kubarium reads YAML with up to 200 levels and 200,000 values, while the real kubectl allows \
    more: the document is rejected; make it smaller.";

/// The maximum number of redirects.
const REDIRECTS: usize = 10;

/// Downloads a file (`readHttpWithRetries`).
async fn download(cli: &Cli, address: &str) -> Result<String, Failure> {
    let mut next = address.to_owned();
    for _ in 0..REDIRECTS {
        let url = Url::parse(&next, "https").ok_or_else(|| {
            Failure::plain(format!("the URL passed to filename {} is not valid", go_compat::quote(address)))
        })?;
        let headers =
            vec![("host".to_owned(), url.authority()), ("user-agent".to_owned(), "Go-http-client/1.1".to_owned())];
        let request = HttpRequest { method: "GET".into(), target: url.target(), headers, ..HttpRequest::default() };
        let mut answer = visit(&cli.process, &cli.transport, &url, None, request).await.map_err(|why| {
            if why == HttpError::NoSuchHost {
                cli.eprintln(program::web::HINT);
            }
            Failure::Url { method: "GET".into(), url: next.clone(), reason: why.go_words(&url) }
        })?;
        match (answer.head.status, answer.head.header("Location").map(str::to_owned)) {
            (200, _) => return Ok(String::from_utf8_lossy(&answer.body().await).into_owned()),
            (301..=308, Some(location)) => next = location,
            (status, _) => {
                let name = if status == 404 { " Not Found" } else { "" };
                let quoted = go_compat::quote(address);
                let words =
                    format!("unable to read URL {quoted}, server reported {status}{name}, status code={status}");
                if status == 404 {
                    cli.eprintln(program::web::HINT);
                }
                return Err(Failure::plain(words));
            }
        }
    }
    Err(Failure::plain(format!("Get {}: stopped after {REDIRECTS} redirects", go_compat::quote(address))))
}

fn directory(cli: &Cli, name: &str, recursive: bool, names: &mut Vec<String>) {
    let Ok(entries) = cli.process.fs().list(&cli.process.path(name)) else { return };
    for (entry, about) in entries {
        let inner = if name == "." { entry.clone() } else { format!("{}/{entry}", name.trim_end_matches('/')) };
        // Go's `filepath.Walk` does not follow links.
        if about.kind == shell::Kind::Dir {
            if recursive {
                directory(cli, &inner, recursive, names);
            }
        } else if ENDINGS.iter().any(|ending| entry.ends_with(ending)) {
            names.push(inner);
        }
    }
}

/// Checks that a document has the required fields (`k8s.io/kubectl/pkg/validation`).
fn check_type(object: &Value, source: &str) -> Result<(), Failure> {
    let unset = ["apiVersion", "kind"].into_iter().filter(|field| object[*field].is_null());
    let unset: Vec<String> = unset.map(|field| format!("{field} not set")).collect();
    let words = match &unset[..] {
        _ if !object.is_object() => "invalid object to validate".to_owned(),
        [] => return Ok(()),
        [one] => one.clone(),
        all => format!("[{}]", all.join(", ")),
    };
    let source = go_compat::quote(source);
    Err(Failure::plain(format!(
        "error validating {source}: error validating data: {words}; if you choose to ignore these errors, turn validation \
         off with --validate=false"
    )))
}

fn flatten(object: Value, source: &str, is_checked: bool, found: &mut Vec<Document>, failures: &mut Vec<Failure>) {
    if let (true, Err(failure)) = (is_checked, check_type(&object, source)) {
        failures.push(failure);
        return;
    }
    if !object.is_object() {
        let words = format!("unable to decode {}: json: cannot unmarshal", go_compat::quote(source));
        let kind = match object {
            Value::Array(_) => "array",
            Value::String(_) => "string",
            Value::Bool(_) => "bool",
            _ => "number",
        };
        failures.push(Failure::plain(format!("{words} {kind} into Go value of type unstructured.detector")));
        return;
    }
    for (field, name) in [("kind", "Kind"), ("apiVersion", "apiVersion")] {
        if object[field].as_str().is_none_or(str::is_empty) {
            let shown = go_json::compact(&object);
            let source = go_compat::quote(source);
            failures
                .push(Failure::plain(format!("unable to decode {source}: Object '{name}' is missing in '{shown}'")));
            return;
        }
    }
    if object["kind"].as_str().is_some_and(|kind| kind.ends_with("List")) && object["items"].is_array() {
        for item in object["items"].items() {
            flatten(item.clone(), source, is_checked, found, failures);
        }
        return;
    }
    match check_metadata(&object["metadata"]) {
        Ok(()) => found.push(Document { object, source: source.to_owned() }),
        Err(why) => failures.push(Failure::plain(format!("unable to decode {}: {why}", go_compat::quote(source)))),
    }
}

/// Checks the types in `metadata`, which kubectl decodes for every kind (`metadataValidatingDecoder`).
fn check_metadata(metadata: &Value) -> Result<(), String> {
    let expect = |value: &Value, kind: &str, field: &str, go_type: &str| match kind_of(value) {
        found if found == kind || found == "null" => Ok(()),
        found => Err(format!("json: cannot unmarshal {found} into Go struct field {field} of type {go_type}")),
    };
    expect(metadata, "object", "metadataOnlyObject.metadata", "v1.ObjectMeta")?;

    for (name, value) in metadata.as_object().into_iter().flatten() {
        let field = format!("ObjectMeta.metadata.{name}");
        match name.as_str() {
            "name" | "generateName" | "namespace" | "resourceVersion" => expect(value, "string", &field, "string")?,
            "uid" => expect(value, "string", &field, "types.UID")?,
            "generation" => expect(value, "number", &field, "int64")?,
            "ownerReferences" => expect(value, "array", &field, "[]v1.OwnerReference")?,
            "finalizers" => {
                expect(value, "array", &field, "[]string")?;
                value.items().iter().try_for_each(|item| expect(item, "string", &field, "string"))?;
            }
            "labels" | "annotations" => {
                expect(value, "object", &field, "map[string]string")?;
                let mut entries = value.as_object().into_iter().flatten();
                entries.try_for_each(|(_, entry)| expect(entry, "string", &field, "string"))?;
            }
            _ => {}
        }
    }
    Ok(())
}

/// A document with its resource and namespace. With `--local`, these come only from the document.
async fn info(cli: &Cli, document: Document) -> Result<Info, Failure> {
    let Document { mut object, source } = document;
    let (api_version, kind) = (object["apiVersion"].text().to_owned(), object["kind"].text().to_owned());
    let name = object["metadata"]["name"].text().to_owned();
    let own = object["metadata"]["namespace"].text().to_owned();
    let is_local = cli.flags.bool("local");
    let found = if is_local { None } else { cli.discovery().await?.of_kind(&api_version, &kind).await? };
    // `auth reconcile` skips kinds that it does not handle, even if the server does not know them.
    if found.is_none() && (is_local || cli.command.name == "reconcile") {
        let (group, version) = api_version.split_once('/').unwrap_or(("", &api_version));
        let resource = Rc::new(known(group, version, "", &kind, false));
        return Ok(Info { resource, namespace: own, name, object, source });
    }
    let Some(resource) = found else {
        return Err(Failure::plain(format!(
            "resource mapping not found for name: {} namespace: {} from {}: no matches for kind {} in version {}\n\
             ensure CRDs are installed first",
            go_compat::quote(&name),
            go_compat::quote(&own),
            go_compat::quote(&source),
            go_compat::quote(&kind),
            go_compat::quote(&api_version)
        )));
    };
    if !resource.namespaced {
        return Ok(Info { resource, namespace: String::new(), name, object, source });
    }
    let namespace = cli.namespace()?;
    if cli.explicit_namespace() && !own.is_empty() && own != namespace {
        return Err(Failure::plain(format!(
            "the namespace from the provided object {} does not match the namespace {}. You must pass \
             '--namespace={own}' to perform this operation.",
            go_compat::quote(&own),
            go_compat::quote(&namespace)
        )));
    }
    let namespace = if own.is_empty() { namespace } else { own };
    if !object["metadata"].is_object() {
        object["metadata"] = json::json!({});
    }
    object["metadata"]["namespace"] = namespace.clone().into();
    Ok(Info { resource, namespace, name, object, source })
}
