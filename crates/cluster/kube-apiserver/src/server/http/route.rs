//! Routes requests by their URL (`staging/src/k8s.io/apiserver/pkg/endpoints/request/requestinfo.go`).

use std::sync::Arc;

use json::Value;
use net::HttpRequest;

use super::accept::{self, Endpoint};
use super::parameters;
use super::query::{Query, split_target};
use crate::server::state::Server;
use kube_api::validate::Faults;
use kube_api::{Deletion, Dry, Object, Options, Patch, Reason, Request, Resource, Status, User, Verb, Words};

/// The destination of a request.
pub(super) enum Route {
    /// A resource of the API.
    Api(Box<Request>),
    /// Another endpoint, such as discovery, health or version.
    Other { path: String, query: Query, user: Arc<User> },
}

/// Parses the URL, query and body of a request.
pub(super) fn parse(http: &HttpRequest, user: Arc<User>, server: &Server) -> Result<Route, Status> {
    let (parts, query) = split_target(&http.target);
    let parts: Vec<&str> = parts.iter().map(String::as_str).collect();
    let (group, version, rest) = match parts.as_slice() {
        ["api", version, rest @ ..] if !rest.is_empty() => ("", *version, rest),
        ["apis", group, version, rest @ ..] if !rest.is_empty() => (*group, *version, rest),
        _ => return Ok(Route::Other { path: format!("/{}", parts.join("/")), query, user }),
    };
    // The older way to watch: `/api/v1/watch/namespaces/default/pods`.
    let (rest, is_watch) = match rest {
        ["watch", rest @ ..] if !rest.is_empty() && http.method == "GET" => (rest, true),
        rest => (rest, false),
    };
    let (namespace, rest) = match rest {
        // A namespace itself, and its subresources.
        ["namespaces"] | ["namespaces", _] | ["namespaces", _, "status" | "finalize"] => ("", rest),
        ["namespaces", namespace, rest @ ..] => (*namespace, rest),
        rest => ("", rest),
    };
    let (resource, name, subresource) = match rest {
        [resource] => (*resource, "", ""),
        [resource, name] => (*resource, *name, ""),
        [resource, name, subresource, ..] => (*resource, *name, *subresource),
        [] => return Err(nowhere()),
    };
    let known =
        server.offered().find(|known| known.plural == resource && known.group == group && known.version == version);
    let Some(known) = known else {
        return Ok(Route::Other { path: format!("/{}", parts.join("/")), query, user });
    };
    if !subresource.is_empty() && !super::discovery::has_subresource(server, known, subresource) {
        return Err(nowhere());
    }
    let mut options = options(&query);
    let mut verb = if is_watch { Verb::Watch } else { verb(http, (name, subresource), &query)? };
    let is_stream = resource == "pods" && matches!(subresource, "exec" | "attach" | "portforward");
    if !is_stream && !matches!(subresource, "log" | "proxy") {
        if !known.custom {
            accept::check_route(http, matches!(verb, Verb::List | Verb::Watch))?;
        }
        let accepted = accept::accepted(http, if verb == Verb::Watch { Endpoint::Watch } else { Endpoint::Resource })?;
        (options.yaml, options.is_beta) = (accepted.is_yaml, accepted.is_beta);
        options.table = accepted.kind == "Table";
        options.only_metadata = accepted.kind.starts_with("PartialObjectMetadata");
        if options.only_metadata {
            check_metadata_kind(accepted.kind, &verb)?;
        }
    }
    if is_stream {
        // Upgrading a connection with GET needs the same permission as with POST.
        verb = Verb::Create;
    } else if subresource == "log" {
        parameters::log(name, &query)?;
    } else if subresource != "proxy" {
        check_scope(known, &verb, namespace, name)?;
        parameters::check(&verb, &query)?;
        if matches!(verb, Verb::Create | Verb::Update | Verb::Delete | Verb::DeleteCollection) {
            parameters::media_type(http)?;
        }
    }
    let body = match verb {
        _ if subresource == "proxy" => Some(proxied_path(http, &parts)),
        _ if is_stream => Some(stream_options(&query, &http.body)),
        Verb::Create | Verb::Update if subresource.is_empty() => {
            let body = body(http).map_err(|status| unrecognized(&known.kind, &status, &http.body))?;
            parameters::unique_keys(http, &query, known)?;
            Some(body)
        }
        Verb::Create | Verb::Update | Verb::Patch(_) => Some(body(http)?),
        Verb::Delete | Verb::DeleteCollection => {
            delete_options(http, &query, &mut options)?;
            None
        }
        Verb::Get if subresource == "log" => Some(log_options(&query)),
        _ => None,
    };
    let owned = |text: &str| Words::Owned(text.to_owned());
    // A single object can be watched by its name.
    Ok(Route::Api(Box::new(Request {
        user,
        agent: agent(http),
        verb,
        group: owned(group),
        version: owned(version),
        resource: owned(resource),
        subresource: owned(subresource),
        namespace: owned(namespace),
        name: owned(name),
        options,
        body,
    })))
}

/// Checks that the client asks for a list of metadata exactly if it lists (`handlers/response.go`).
#[inline(never)] // It stays out of the first download.
fn check_metadata_kind(kind: &str, verb: &Verb) -> Result<(), Status> {
    let is = match (verb, kind.ends_with("List")) {
        (Verb::List, false) => "is",
        (Verb::Get, true) => "is not",
        _ => return Ok(()),
    };
    Err(Status::new(Reason::NotAcceptable, format!("you requested {kind}, but the requested object {is} a list")))
}

/// The part of the URL after `proxy`, for a pod or Service.
fn proxied_path(http: &HttpRequest, parts: &[&str]) -> Object {
    let rest = parts.iter().skip_while(|part| **part != "proxy").skip(1).copied().collect::<Vec<_>>().join("/");
    let end = if http.target.split('?').next().is_some_and(|path| path.ends_with('/')) && !rest.is_empty() {
        "/"
    } else {
        ""
    };
    let query = http.target.split_once('?').map_or(String::new(), |(_, query)| format!("?{query}"));
    json::json!({ "method": http.method, "path": format!("/{rest}{end}{query}") }).into()
}

pub(super) fn nowhere() -> Status {
    Status {
        details: json::json!({}),
        ..Status::new(Reason::NotFound, "the server could not find the requested resource")
    }
}

fn not_allowed() -> Status {
    let message = "the server does not allow this method on the requested resource";
    Status { details: json::json!({}), ..Status::new(Reason::MethodNotAllowed, message) }
}

/// Checks that the path has a namespace if the resource needs one. Only lists and watches span all namespaces.
fn check_scope(resource: &Resource, verb: &Verb, namespace: &str, name: &str) -> Result<(), Status> {
    match (resource.is_namespaced(), namespace) {
        (true, "") if !name.is_empty() => Err(nowhere()),
        (true, "") if !matches!(verb, Verb::List | Verb::Watch) => Err(not_allowed()),
        (false, "") if resource.is("", "namespaces") && *verb == Verb::DeleteCollection => Err(not_allowed()),
        (false, "") | (true, _) => Ok(()),
        (false, _) => Err(nowhere()),
    }
}

/// The program in a user agent such as `kubectl/v1.36.4 (linux/amd64) kubernetes/bb826b1`.
fn agent(http: &HttpRequest) -> Words {
    let agent = http.header("user-agent").unwrap_or_default();
    Words::Owned(agent.split('/').next().unwrap_or_default().to_owned())
}

fn verb(http: &HttpRequest, (name, subresource): (&str, &str), query: &Query) -> Result<Verb, Status> {
    Ok(match (http.method.as_str(), name) {
        ("GET" | "HEAD", _) if query.flag("watch") => Verb::Watch,
        ("GET" | "HEAD", "") => Verb::List,
        ("GET" | "HEAD", _) => Verb::Get,
        ("POST", _) if name.is_empty() || !subresource.is_empty() => Verb::Create,
        ("PUT", name) if !name.is_empty() => Verb::Update,
        ("DELETE", "") => Verb::DeleteCollection,
        ("DELETE", _) => Verb::Delete,
        ("PATCH", name) if !name.is_empty() => {
            let kind = http.header("content-type").unwrap_or_default();
            let kind = kind.split(';').next().unwrap_or_default().trim();
            Verb::Patch(match kind {
                "application/json-patch+json" => Patch::Json,
                "application/merge-patch+json" => Patch::Merge,
                "application/strategic-merge-patch+json" => Patch::Strategic,
                "application/apply-patch+yaml" if query.get("fieldManager").is_empty() => {
                    let mut faults = Faults::default();
                    faults.required("fieldManager", "is required for apply patch");
                    return Err(faults.refusal("PatchOptions.meta.k8s.io", ""));
                }
                "application/apply-patch+yaml" => Patch::Apply { force: query.flag("force") },
                other => {
                    let message = format!(
                        "the body of the request was in an unknown format - accepted media types include: application/json-patch+json, application/merge-patch+json, application/strategic-merge-patch+json, application/apply-patch+yaml, not {other}"
                    );
                    return Err(Status::new(Reason::UnsupportedMediaType, message));
                }
            })
        }
        _ => return Err(not_allowed()),
    })
}

/// The options in the query.
fn options(query: &Query) -> Options {
    let words = |name: &str| Words::Owned(query.get(name).to_owned());
    Options {
        label_selector: words("labelSelector"),
        field_selector: words("fieldSelector"),
        resource_version: words("resourceVersion"),
        send_initial_events: query.flag("sendInitialEvents"),
        omit_initial_events: query.has("sendInitialEvents") && !query.flag("sendInitialEvents"),
        allow_bookmarks: query.flag("allowWatchBookmarks"),
        include_object: words("includeObject"),
        timeout_seconds: query.number("timeoutSeconds").unwrap_or(0),
        is_exact: match query.get("resourceVersionMatch") {
            "" => query.number("limit") > Some(0) && query.number("resourceVersion") > Some(0),
            rule => rule == "Exact",
        },
        // The cache answers a request for any version, and it does so in one piece.
        limit: query
            .number("limit")
            .filter(|_| query.get("resourceVersion") != "0" || query.has("continue"))
            .unwrap_or(0),
        continue_token: words("continue"),
        dry: if query.all("dryRun").any(|value| value == "All") { Dry::All } else { Dry::No },
        field_manager: words("fieldManager"),
        field_validation: words("fieldValidation"),
        deletion: Deletion {
            grace_seconds: query.number("gracePeriodSeconds"),
            propagation: query.has("propagationPolicy").then(|| words("propagationPolicy")),
            ..Deletion::default()
        },
        ..Options::default()
    }
}

/// Parses the body as JSON, or as YAML if the client says so.
fn body(http: &HttpRequest) -> Result<Object, Status> {
    parameters::size(http)?;
    if http.body.is_empty() {
        return Ok(Value::Null.into());
    }
    if http.header("content-type").is_some_and(|kind| kind.contains("yaml")) {
        let documents = yaml::documents(&String::from_utf8_lossy(&http.body));
        let failed = |why| Status::new(Reason::BadRequest, format!("error decoding YAML: {why}"));
        return Ok(documents.map_err(failed)?.into_iter().next().unwrap_or_default().into());
    }
    let value: Result<Value, _> = json::from_slice(&http.body);
    value.map(Object::from).map_err(|error| {
        Status::new(Reason::BadRequest, kube_api::json_words::syntax_error(&http.body, &error.to_string()))
    })
}

/// The error for an object that cannot be decoded (`endpoints/handlers/rest.go`: `transformDecodeError`).
fn unrecognized(kind: &str, status: &Status, body: &[u8]) -> Status {
    const SHOWN: usize = 30;
    if status.reason != Reason::BadRequest {
        return status.clone();
    }
    let begin = &body[..body.len().min(SHOWN)];
    let mut shown = match begin.first() {
        Some(b'{') => String::from_utf8_lossy(begin).into_owned(),
        _ => begin.iter().map(|byte| format!("{byte:02x}")).collect(),
    };
    if body.len() > SHOWN {
        shown.push_str(" ...");
    }
    let why = format!("couldn't get version/kind; json parse error: {}", status.message);
    Status::new(
        Reason::BadRequest,
        format!("the object provided is unrecognized (must be of type {kind}): {why} ({shown})"),
    )
}

/// Parses `DeleteOptions` from the body or the query.
fn delete_options(http: &HttpRequest, query: &Query, options: &mut Options) -> Result<(), Status> {
    let given = body(http)?;
    let deletion = &mut options.deletion;
    if let Some(seconds) = given.number("/gracePeriodSeconds") {
        deletion.grace_seconds = Some(seconds);
    }
    if let Some(policy) = given.pointer("/propagationPolicy").and_then(Value::as_str) {
        deletion.propagation = Some(policy.to_owned().into());
    }
    let orphans = given.pointer("/orphanDependents").and_then(Value::as_bool);
    let orphans = orphans.or_else(|| query.has("orphanDependents").then(|| query.flag("orphanDependents")));
    let mut faults = Faults::default();
    parameters::dry_run(given["dryRun"].clone(), &mut faults);
    if let Some(policy) = deletion.propagation.as_deref() {
        let field = "propagationPolicy";
        if orphans.is_some() {
            faults.invalid(field, policy.into(), "orphanDependents and deletionPropagation cannot be both set");
        }
        faults.one_of(field, &policy.into(), &["Background", "Foreground", "Orphan", "nil"]);
    }
    if !faults.is_empty() {
        return Err(faults.refusal("DeleteOptions.meta.k8s.io", ""));
    }
    match orphans {
        Some(true) => deletion.propagation = Some("Orphan".into()),
        Some(false) => deletion.propagation = Some("Background".into()),
        None => {}
    }
    let text = |pointer: &str| given.pointer(pointer).and_then(Value::as_str).map(str::to_owned);
    deletion.uid = text("/preconditions/uid");
    deletion.resource_version = text("/preconditions/resourceVersion");
    if given.list("/dryRun").iter().any(|value| value == "All") {
        options.dry = Dry::All;
    }
    Ok(())
}

/// Parses `PodLogOptions` from the query.
fn log_options(query: &Query) -> Object {
    let mut options = json::json!({});
    for name in ["container", "sinceTime"] {
        if query.has(name) {
            options[name] = query.get(name).into();
        }
    }
    for name in ["follow", "previous", "timestamps"] {
        if query.flag(name) {
            options[name] = true.into();
        }
    }
    for name in ["sinceSeconds", "tailLines", "limitBytes"] {
        if let Some(number) = query.number(name) {
            options[name] = number.into();
        }
    }
    options.into()
}

/// Parses `PodExecOptions` and similar options from the query. For a port, the body contains the data to send.
fn stream_options(query: &Query, body: &[u8]) -> Object {
    let bytes = String::from_utf8_lossy(body);
    let command: Vec<&str> = match body.is_empty() {
        true => query.all("command").collect(),
        false => vec![&bytes],
    };
    json::json!({
        "container": query.get("container"), "command": command, "stdin": query.flag("stdin"), "tty": query.flag("tty"),
        "port": query.number("ports"),
    })
    .into()
}
