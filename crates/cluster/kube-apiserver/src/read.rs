//! Answers `get` and `list` requests and starts watches from the cache.

use json::{Value, json};

use crate::cache::Cache;
use crate::conversion::{Conversions, as_requested};
use crate::scale::{Paths, scale_of};
use crate::view::View;
use crate::{custom, page};
use kube_api::selector::Selector;
use kube_api::{EventKind, Object, Reason, Request, Resource, Status, Verb};

/// Whether the cache must first reach etcd's current revision. Writes start with the cached state, because their
/// transaction detects if it is outdated.
pub(super) fn needs_current_revision(request: &Request) -> bool {
    let options = &request.options;
    match request.verb {
        Verb::Get | Verb::List => options.resource_version.is_empty() && options.continue_token.is_empty(),
        Verb::Watch => options.resource_version.is_empty(),
        // A transaction does not check which objects belong to a collection.
        Verb::DeleteCollection => true,
        _ => false,
    }
}

/// The error for a request for the objects at a version that the cache has not reached.
pub(super) fn too_new(cache: &Cache, request: &Request) -> Option<Status> {
    let (wanted, now) = (request.options.resource_version.parse::<i64>().ok()?, cache.revision());
    (wanted > now && (matches!(request.verb, Verb::Get | Verb::List) || request.options.send_initial_events))
        .then(|| too_large(wanted, now))
}

pub(super) fn too_large(wanted: i64, now: i64) -> Status {
    let cause = json!({ "reason": "ResourceVersionTooLarge", "message": "Too large resource version" });
    let message = format!("Timeout: Too large resource version: {wanted}, current: {now}");
    Status { reason: Reason::Timeout, message, details: json!({ "causes": [cause], "retryAfterSeconds": 1 }) }
}

/// The key prefix of a list or watch.
pub(super) fn prefix(request: &Request, resource: &Resource) -> String {
    match (resource.is_namespaced(), request.namespace.as_ref()) {
        (true, namespace) if !namespace.is_empty() => format!("{}/{namespace}/", resource.prefix),
        _ => format!("{}/", resource.prefix),
    }
}

/// The selectors of a list or watch, including the name in the URL.
pub(super) fn selector(request: &Request) -> Result<Selector, Status> {
    let options = &request.options;
    let fields = match (request.name.as_ref(), options.field_selector.as_ref()) {
        ("", fields) => fields.to_owned(),
        (name, "") => format!("metadata.name={name}"),
        (name, fields) => format!("metadata.name={name},{fields}"),
    };
    Selector::parse(&options.label_selector, &fields)
}

/// The fields by which objects of a resource can be selected, in addition to their names and namespaces.
fn selectable(resource: &Resource) -> &'static [&'static str] {
    match resource.plural.as_ref() {
        "pods" => &[
            "spec.nodeName",
            "spec.restartPolicy",
            "spec.schedulerName",
            "spec.serviceAccountName",
            "spec.hostNetwork",
            "status.phase",
            "status.podIP",
            "status.podIPs",
            "status.nominatedNodeName",
        ],
        "nodes" => &["spec.unschedulable"],
        // The newer API group uses other names for the same fields (`pkg/apis/events/v1/conversion.go`).
        "events" if resource.group == "events.k8s.io" => &[
            "regarding.kind",
            "regarding.namespace",
            "regarding.name",
            "regarding.uid",
            "regarding.apiVersion",
            "regarding.resourceVersion",
            "regarding.fieldPath",
            "reason",
            "reportingController",
            "type",
        ],
        "events" => &[
            "involvedObject.kind",
            "involvedObject.namespace",
            "involvedObject.name",
            "involvedObject.uid",
            "involvedObject.apiVersion",
            "involvedObject.resourceVersion",
            "involvedObject.fieldPath",
            "reason",
            "reportingComponent",
            "source",
            "type",
        ],
        "namespaces" => &["status.phase"],
        "secrets" => &["type"],
        "services" => &["spec.clusterIP", "spec.type"],
        "replicasets" | "replicationcontrollers" => &["status.replicas"],
        "jobs" => &["status.successful"],
        "certificatesigningrequests" => &["spec.signerName"],
        _ => &[],
    }
}

/// Rejects field selectors that the resource does not support.
fn check_fields(cache: &Cache, selector: &Selector, resource: &Resource) -> Result<(), Status> {
    let fields = if resource.custom { &custom::selectable(cache, resource)[..] } else { selectable(resource) };
    let known = |path: &str| matches!(path, "metadata.name" | "metadata.namespace") || fields.contains(&path);
    match selector.field_paths().find(|path| !known(path)) {
        None => Ok(()),
        Some(path) if fields.is_empty() && !resource.custom => {
            let message =
                format!("{path:?} is not a known field selector: only \"metadata.name\", \"metadata.namespace\"");
            Err(Status::new(Reason::BadRequest, message))
        }
        Some(path) => Err(Status::new(Reason::BadRequest, format!("field label not supported: {path}"))),
    }
}

/// Answers `get` and `list`, with the objects that a webhook has converted for the request.
pub(super) fn answer(
    cache: &Cache,
    request: &Request,
    resource: &Resource,
    done: &Conversions,
    unix: i64,
) -> Result<Object, Status> {
    if request.options.table && matches!(&*request.subresource, "" | "scale" | "status") {
        return table(cache, request, resource, done, unix);
    }
    match request.verb {
        Verb::Get => get(cache, request, resource, done),
        _ => list(cache, request, resource, done),
    }
}

fn table(
    cache: &Cache,
    request: &Request,
    resource: &Resource,
    done: &Conversions,
    unix: i64,
) -> Result<Object, Status> {
    let view = View::of(cache, request, resource);
    if request.verb == Verb::Get {
        return Ok(view.table_of(&get(cache, request, resource, done)?, unix).into());
    }
    let Page { mut objects, metadata } = select(cache, request, resource)?;
    if resource.plural == "flowschemas" {
        // In the order in which requests are matched against them (`printFlowSchemaList`).
        objects.sort_by_key(|schema| schema.number("/spec/matchingPrecedence"));
    }
    let objects: Vec<Object> = objects.into_iter().map(|object| as_requested(cache, resource, done, object)).collect();
    let objects: Vec<&Object> = objects.iter().collect();
    Ok(view.table(&objects, metadata, unix).into())
}

/// A page of a list.
pub(super) struct Page<'a> {
    pub(super) objects: Vec<&'a Object>,
    /// The metadata of the list, with the token of the next page.
    metadata: Value,
}

fn get(cache: &Cache, request: &Request, resource: &Resource, done: &Conversions) -> Result<Object, Status> {
    let found = cache.get(&resource.key(&request.namespace, &request.name));
    let object = found.ok_or_else(|| Status::not_found(&resource.qualified(), &request.name))?;
    if request.subresource == "scale" {
        let missing = || Status::new(Reason::NotFound, "the server could not find the requested resource");
        let paths = Paths::of(cache, resource).ok_or_else(missing)?;
        return Ok(scale_of(done.of(object), &paths));
    }
    Ok(as_requested(cache, resource, done, object))
}

/// The objects of a list, or of one of its pages. All pages show the state in which the first one was requested.
pub(super) fn select<'a>(cache: &'a Cache, request: &Request, resource: &Resource) -> Result<Page<'a>, Status> {
    let selector = selector(request)?;
    check_fields(cache, &selector, resource)?;
    let prefix = prefix(request, resource);
    let options = &request.options;
    let (after, revision) = match options.continue_token.as_ref() {
        "" if options.is_exact => (String::new(), options.resource_version.parse().unwrap_or(cache.revision())),
        "" => (String::new(), cache.revision()),
        _ if !matches!(&*options.resource_version, "" | "0") => {
            let why = "specifying resource version is not allowed when using continue";
            return Err(Status::new(Reason::BadRequest, why));
        }
        token => page::start(token, &resource.prefix)?,
    };
    let expired = "The provided continue parameter is too old to display a consistent list result. You can start a new \
                   list without the continue parameter.";
    let expired = if options.is_exact { "The resourceVersion for the provided list is too old." } else { expired };
    let earlier = match revision < cache.revision() {
        true => Some(cache.at(revision, &prefix).ok_or_else(|| Status::new(Reason::Expired, expired))?),
        false => None,
    };
    let all: Vec<(&str, &Object)> = match &earlier {
        Some(objects) => {
            objects.iter().map(|(key, object)| (*key, *object)).filter(|(key, _)| **key > *after).collect()
        }
        None => cache.range(&prefix, &after).collect(),
    };
    let limit = usize::try_from(options.limit).unwrap_or(0);
    let mut metadata = json!({ "resourceVersion": revision.to_string() });
    let (mut objects, mut left, mut last) = (Vec::new(), 0, "");
    for (key, object) in all.into_iter().filter(|(_, object)| selector.matches(object)) {
        if limit > 0 && objects.len() == limit {
            left += 1;
        } else {
            objects.push(object);
            last = key;
        }
    }
    if left > 0 {
        metadata["continue"] = page::token(last, &resource.prefix, revision).into();
        // The real server does not read the rest of a list with a selector.
        if selector == Selector::default() {
            metadata["remainingItemCount"] = left.into();
        }
    }
    Ok(Page { objects, metadata })
}

fn list(cache: &Cache, request: &Request, resource: &Resource, done: &Conversions) -> Result<Object, Status> {
    let Page { objects, metadata } = select(cache, request, resource)?;
    // The items of a list have no kind and API version of their own, except for custom resources.
    let bare = |object: &Object| {
        let fields = object.as_object().into_iter().flatten();
        let fields = fields.filter(|(name, _)| resource.custom || *name != "kind" && *name != "apiVersion");
        Value::Object(fields.map(|(name, value)| (name.clone(), value.clone())).collect())
    };
    let items = objects.into_iter().map(|object| bare(&as_requested(cache, resource, done, object)));
    let items: Vec<Value> = items.collect();
    let kind = format!("{}List", resource.kind);
    Ok(json!({ "kind": kind, "apiVersion": resource.api_version(), "metadata": metadata, "items": items }).into())
}

/// The initial state of a watch.
pub(super) struct OpenedWatch {
    pub(super) prefix: String,
    pub(super) selector: Selector,
    /// The events to send first.
    pub(super) events: Vec<(EventKind, Object)>,
}

/// Opens a watch. It starts with the current objects, or with the changes since a revision.
pub(super) fn open(cache: &Cache, request: &Request, resource: &Resource) -> Result<OpenedWatch, Status> {
    let (prefix, selector) = (prefix(request, resource), selector(request)?);
    check_fields(cache, &selector, resource)?;
    let options = &request.options;
    let from = options.resource_version.as_ref();
    let mut events = Vec::new();
    if options.send_initial_events || from.is_empty() || from == "0" {
        let all = cache
            .range(&prefix, "")
            .filter(|(key, object)| !options.omit_initial_events && cache.is_named(key) && selector.matches(object));
        events.extend(all.map(|(_, object)| (EventKind::Added, object.clone())));
        if options.send_initial_events {
            let end = bookmark(cache, resource);
            let end = end.edit(|end| end["metadata"]["annotations"] = json!({ "k8s.io/initial-events-end": "true" }));
            events.push((EventKind::Bookmark, end));
        }
    } else {
        let invalid = || {
            let message = format!("Invalid value: \"{from}\": strconv.ParseUint: parsing \"{from}\": invalid syntax");
            Status::new(Reason::BadRequest, message)
        };
        let since: i64 = from.parse().map_err(|_| invalid())?;
        let too_old = || {
            let message = format!("too old resource version: {since} ({})", cache.oldest_revision());
            Status::new(Reason::Expired, message)
        };
        let changes = cache.changes_since(since, &prefix).ok_or_else(too_old)?;
        let watcher = crate::watchers::Watcher {
            caller: crate::task::Caller::Inside,
            agent: request.agent.clone(),
            prefix: prefix.clone(),
            selector: selector.clone(),
            since,
            cause: sim::Cause::default(),
            view: View::default(),
            bookmark: Value::Null.into(),
            until: None,
            converted: None,
        };
        events.extend(changes.filter_map(|change| watcher.event_for(change)));
    }
    Ok(OpenedWatch { prefix, selector, events })
}

/// An object without content, which tells watching clients the current version.
pub(super) fn bookmark(cache: &Cache, resource: &Resource) -> Object {
    json!({
        "kind": resource.kind, "apiVersion": resource.api_version(),
        "metadata": { "resourceVersion": cache.revision().to_string() },
    })
    .into()
}
