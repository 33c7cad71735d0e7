//! Finds the objects that the arguments of a command refer to (`k8s.io/cli-runtime/pkg/resource/builder.go`).

use std::rc::Rc;

use json::Value;

use crate::cli::{Cli, LOCAL};
use crate::client::{Body, Client, Resource, query};
use crate::failure::Failure;
use crate::manifest;

/// An object or list that arguments or files refer to.
#[derive(Clone)]
pub enum Target {
    /// All objects that match the selectors.
    List(Rc<Resource>),
    /// An object by its name.
    Named { resource: Rc<Resource>, namespace: String, name: String },
    /// An object in a file.
    Described(Info),
    /// An invalid document, such as one without a kind. The command still processes the others.
    Unreadable(Failure),
}

/// An object from the server or from a file.
#[derive(Clone)]
pub struct Info {
    pub resource: Rc<Resource>,
    pub namespace: String,
    pub name: String,
    pub object: Value,
    /// The file with the object; empty for arguments.
    pub source: String,
}

impl Info {
    /// An object that has not been fetched yet.
    pub fn named(resource: &Rc<Resource>, namespace: &str, name: &str) -> Self {
        let (namespace, name) = (namespace.to_owned(), name.to_owned());
        Self { resource: resource.clone(), namespace, name, object: Value::Null, source: String::new() }
    }

    pub fn path(&self) -> String {
        self.resource.at(&self.namespace, &self.name)
    }

    /// `deployment.apps/web`
    pub fn title(&self) -> String {
        format!("{}/{}", self.resource.titled(), self.name)
    }
}

/// The requirements of a command for its arguments.
#[derive(Clone, Default)]
pub struct Wanted {
    pub all_namespaces: bool,
    pub label_selector: String,
    pub field_selector: String,
    /// Whether a type without a name stands for all of its objects.
    pub type_alone: bool,
    /// The default type of names.
    pub default_type: Option<&'static str>,
    /// Whether to use the object in a file instead of the server's.
    pub as_described: bool,
}

impl Wanted {
    /// The selectors and scope in a command's flags.
    pub fn of(cli: &Cli) -> Self {
        Self {
            all_namespaces: cli.flags.bool("all-namespaces"),
            label_selector: cli.flags.text("selector").to_owned(),
            field_selector: cli.flags.text("field-selector").to_owned(),
            type_alone: true,
            default_type: None,
            as_described: cli.flags.bool("local"),
        }
    }

    fn selects(&self) -> bool {
        !self.label_selector.is_empty() || !self.field_selector.is_empty()
    }
}

/// Parses arguments and `--filename`.
///
/// # Errors
/// The error message of kubectl.
pub async fn targets(cli: &Cli, args: &[String], wanted: &Wanted) -> Result<Vec<Target>, Failure> {
    if cli.flags.bool("local") && !args.is_empty() {
        return Err(Failure::Words(LOCAL.to_owned()));
    }
    let files = cli.flags.list("filename");
    if !files.is_empty() || !cli.flags.text("kustomize").is_empty() {
        if !args.is_empty() {
            let words =
                "when paths, URLs, or stdin is provided as input, you may not specify resource arguments as well";
            return Err(Failure::plain(words));
        }
        let (infos, failures) = manifest::described(cli, &wanted.label_selector).await?;
        let unreadable = failures.into_iter().map(Target::Unreadable);
        return Ok(infos.into_iter().map(Target::Described).chain(unreadable).collect());
    }
    let namespace = cli.namespace()?;
    let named = |resource: Rc<Resource>, name: &str| {
        if name.is_empty() {
            return Target::Unreadable(Failure::plain("resource name may not be empty"));
        }
        let namespace = if resource.namespaced { namespace.clone() } else { String::new() };
        Target::Named { resource, namespace, name: name.to_owned() }
    };
    if args.iter().any(|arg| arg.contains('/')) {
        if args.iter().any(|arg| !arg.contains('/')) {
            let words = "there is no need to specify a resource type as a separate argument when passing arguments in \
                         resource/name form (e.g. 'kubectl get resource/<resource_name>' instead of 'kubectl get \
                         resource resource/<resource_name>'";
            return Err(Failure::plain(words));
        }
        let mut found = Vec::new();
        for arg in args {
            let (kind, name) = arg.split_once('/').unwrap_or((arg, ""));
            if name.contains('/') {
                return Err(Failure::plain("arguments in resource/name form may not have more than one slash"));
            }
            if name.is_empty() || kind.is_empty() {
                let words = "arguments in resource/name form must have a single resource and name";
                return Err(Failure::plain(words));
            }
            found.push(named(cli.discovery().await?.find(kind).await?, name));
        }
        if wanted.selects() {
            let words = "selectors and the all flag cannot be used when passing resource/name arguments";
            return Err(Failure::plain(words));
        }
        if wanted.all_namespaces {
            return Err(Failure::plain("a resource cannot be retrieved by name across all namespaces"));
        }
        return Ok(found);
    }
    let (kinds, names) = match (args, wanted.default_type) {
        ([], None) => return Ok(Vec::new()),
        ([], Some(kind)) => (kind.to_owned(), args),
        (args, Some(kind)) => (kind.to_owned(), args),
        ([kinds, names @ ..], None) => (kinds.clone(), names),
    };
    let discovery = cli.discovery().await?;
    let mut resources = Vec::new();
    for kind in kinds.split(',') {
        if kind.is_empty() && !names.is_empty() {
            return Err(Failure::plain("arguments in resource/name form must have a single resource and name"));
        }
        let category = discovery.category(kind);
        match category.is_empty() {
            false => resources.extend(category),
            true => resources.push(discovery.find(kind).await?),
        }
    }
    if names.is_empty() {
        if !wanted.selects() && !wanted.type_alone {
            return Err(Failure::plain("resource(s) were provided, but no name was specified"));
        }
        if !cli.flags.text("subresource").is_empty() {
            return Err(Failure::plain("subresource cannot be used when bulk resources are specified"));
        }
        return Ok(resources.into_iter().map(Target::List).collect());
    }
    if wanted.selects() {
        return Err(Failure::plain("name cannot be provided when a selector is specified"));
    }
    if wanted.all_namespaces {
        return Err(Failure::plain("a resource cannot be retrieved by name across all namespaces"));
    }
    let pairs = resources.iter().flat_map(|resource| names.iter().map(move |name| (resource, name)));
    Ok(pairs.map(|(resource, name)| named(resource.clone(), name)).collect())
}

/// The path of a list with its selectors.
pub fn list_path(resource: &Resource, namespace: &str, wanted: &Wanted, more: &[(&str, &str)]) -> String {
    let namespace = if wanted.all_namespaces { "" } else { namespace };
    let mut pairs =
        vec![("fieldSelector", wanted.field_selector.as_str()), ("labelSelector", wanted.label_selector.as_str())];
    pairs.extend_from_slice(more);
    let query = query(&pairs);
    let path = resource.path(namespace);
    if query.is_empty() { path } else { format!("{path}?{query}") }
}

/// Fetches a list with all of its pages.
///
/// # Errors
/// The server's error, with the resource in the request.
pub async fn list(
    client: &Client,
    resource: &Resource,
    namespace: &str,
    wanted: &Wanted,
    accept: &str,
    more: &[(&str, &str)],
) -> Result<Value, Failure> {
    let mut whole: Option<Value> = None;
    let mut page = String::new();
    loop {
        let mut pairs = vec![("limit", client.page()), ("continue", page.as_str())];
        pairs.extend_from_slice(more);
        let path = list_path(resource, namespace, wanted, &pairs);
        let bytes = client.call("GET", &path, accept, Body::None).await;
        let bytes = bytes.map_err(|failure| unable_to_list(failure, resource, wanted))?;
        let part: Value = json::from_slice(&bytes).map_err(Failure::plain)?;
        page = part["metadata"]["continue"].text().to_owned();
        whole = Some(match whole {
            None => part,
            Some(mut whole) => {
                for field in ["items", "rows"] {
                    if let (Some(all), Some(more)) = (whole[field].as_array_mut(), part[field].as_array()) {
                        all.extend(more.iter().cloned());
                    }
                }
                whole
            }
        });
        if page.is_empty() {
            return Ok(whole.unwrap_or_default());
        }
    }
}

fn unable_to_list(failure: Failure, resource: &Resource, wanted: &Wanted) -> Failure {
    match failure {
        Failure::Status(mut status) if status["reason"] == "Timeout" && status["details"].is_null() => {
            let message = status["message"].text();
            status["message"] = format!("{message} (get {})", resource.qualified()).into();
            Failure::Status(status)
        }
        Failure::Status(mut status) if matches!(status["reason"].as_str(), Some("BadRequest" | "NotFound")) => {
            let mut message = status["message"].text().to_owned();
            // If the server's response contains only a status code, client-go adds the request to the message.
            if status["details"].is_null() && message.ends_with("the requested resource") {
                message = format!("{message} (get {})", resource.qualified());
            }
            let gvr = go_compat::quote(&resource.gvr());
            status["message"] = match wanted.selects() {
                false => format!("Unable to list {gvr}: {message}"),
                true => format!(
                    "Unable to find {gvr} that match label selector {}, field selector {}: {message}",
                    go_compat::quote(&wanted.label_selector),
                    go_compat::quote(&wanted.field_selector)
                ),
            }
            .into();
            Failure::Status(status)
        }
        other => other,
    }
}

/// The error when arguments must name an object but do not.
pub const NOTHING_NAMED: &str = "You must provide one or more resources by argument or filename.\nExample resource \
                                 specifications include:\n   '-f rsrc.yaml'\n   '--filename=rsrc.json'\n   '<resource> \
                                 <name>'\n   '<resource>'";

/// Fetches the objects that arguments and files refer to. Also returns the errors for those that could not be fetched.
///
/// # Errors
/// The arguments are invalid, or the server cannot be reached.
pub async fn find(cli: &Cli, args: &[String], wanted: &Wanted) -> Result<(Vec<Info>, Vec<Failure>), Failure> {
    let targets = targets(cli, args, wanted).await?;
    fetch(cli, &targets, wanted).await
}

/// Fetches the objects of targets. Also returns the errors for those that could not be fetched.
///
/// # Errors
/// The server cannot be reached.
pub async fn fetch(cli: &Cli, targets: &[Target], wanted: &Wanted) -> Result<(Vec<Info>, Vec<Failure>), Failure> {
    let (mut infos, mut failures) = (Vec::new(), Vec::new());
    for target in targets {
        if let (Target::Described(info), true) = (target, wanted.as_described) {
            infos.push(info.clone());
            continue;
        }
        let client = match (cli.client().await, target) {
            // With `--local` there is no client, and an invalid file is the better explanation.
            (Err(_), Target::Unreadable(failure)) => {
                failures.push(failure.clone());
                continue;
            }
            (client, _) => client?,
        };
        let info = match target {
            Target::List(resource) => {
                match list(&client, resource, &cli.namespace()?, wanted, "application/json", &[]).await {
                    Ok(list) => infos.extend(of_list(resource, list)),
                    Err(failure @ Failure::Url { .. }) => return Err(failure),
                    Err(failure) => failures.push(failure),
                }
                continue;
            }
            Target::Named { resource, namespace, name } => Info::named(resource, namespace, name),
            Target::Described(info) => info.clone(),
            Target::Unreadable(failure) => {
                failures.push(failure.clone());
                continue;
            }
        };
        match named_missing(&client, &info.namespace, client.get(&info.path()).await).await {
            Ok(object) => infos.push(Info { object, ..info }),
            Err(failure @ Failure::Url { .. }) => return Err(failure),
            Err(failure) => failures.push(failure),
        }
    }
    Ok((infos, failures))
}

/// If an object was not found because its namespace does not exist, the error names the namespace (`resource.Info.Get`).
///
/// # Errors
/// The error of the request.
pub async fn named_missing<T>(client: &Client, namespace: &str, found: Result<T, Failure>) -> Result<T, Failure> {
    if !matches!(namespace, "" | "default")
        && let Err(failure) = &found
        && failure.is_not_found()
        && let Err(missing) = client.get(&format!("/api/v1/namespaces/{namespace}")).await
        && missing.is_not_found()
    {
        return Err(missing);
    }
    found
}

/// The objects of a list, each with its API version and kind.
pub fn of_list(resource: &Rc<Resource>, mut list: Value) -> Vec<Info> {
    let api_version = list["apiVersion"].clone();
    let kind = list["kind"].text().trim_end_matches("List").to_owned();
    let Some(items) = list.get_mut("items").and_then(Value::as_array_mut) else { return Vec::new() };
    let items = std::mem::take(items).into_iter();
    items
        .map(|item| {
            let mut object = json::json!({"apiVersion": api_version, "kind": kind});
            if let (Some(fields), Value::Object(item)) = (object.as_object_mut(), item) {
                fields.extend(item);
            }
            let text = |field: &str| object["metadata"][field].text().to_owned();
            let (namespace, name) = (text("namespace"), text("name"));
            Info { resource: resource.clone(), namespace, name, object, source: String::new() }
        })
        .collect()
}
