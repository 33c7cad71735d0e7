//! Computes the change that a request makes (`staging/src/k8s.io/apiserver/pkg/registry/generic/registry/store.go`).

mod apply;
mod create;
mod delete;
mod eviction;
mod pods;
mod reviews;
mod scale;
mod typed;
mod update;

use etcd::rpc::RequestOp;
use json::Value;

use crate::change::{Change, ChangeResponse};
use crate::context::Context;
use crate::conversion::as_requested;
use crate::meta;
use crate::scale::scale_of;
use kube_api::{Object, Reason, Request, Resource, Status, Verb};

/// The result of a computation. A change is only stored if its inputs are still current.
pub(super) enum Plan {
    /// Nothing has to be stored.
    Answer(Object),
    Change(Change),
}

impl Plan {
    fn store(key: String, revision: i64, value: Value, response: ChangeResponse) -> Self {
        let value = Some(meta::order(value).into());
        Self::Change(Change { key, revision, value, response, other_ops: Vec::new(), other_revisions: Vec::new() })
    }

    fn remove(key: String, revision: i64, response: Object) -> Self {
        let response = ChangeResponse::Other(response);
        Self::Change(Change {
            key,
            revision,
            value: None,
            response,
            other_ops: Vec::new(),
            other_revisions: Vec::new(),
        })
    }

    /// Adds related changes.
    fn with(mut self, ops: Vec<RequestOp>, revisions: Vec<(String, i64)>) -> Self {
        if let Self::Change(Change { other_ops, other_revisions, .. }) = &mut self {
            other_ops.extend(ops);
            other_revisions.extend(revisions);
        }
        self
    }

    /// Sets a different response for the client.
    fn with_response(self, answer: Object) -> Self {
        match self {
            Self::Answer(_) => Self::Answer(answer),
            Self::Change(change) => Self::Change(Change { response: ChangeResponse::Other(answer), ..change }),
        }
    }
}

/// Computes the change that a request makes.
pub(super) fn plan(context: &mut Context, request: &Request, resource: &Resource) -> Result<Plan, Status> {
    let not_allowed = || {
        let message = "the server does not allow this method on the requested resource";
        Status::new(Reason::MethodNotAllowed, message)
    };
    if request.verb == Verb::Create
        && let Some(answered) = reviews::plan(context, request, resource)
    {
        return answered;
    }
    match (&request.verb, request.subresource.as_ref()) {
        (Verb::Create, "") if resource.plural == "bindings" && resource.group.is_empty() => {
            let pods = kube_api::built_in().into_iter().find(|known| known.kind == "Pod").ok_or_else(not_allowed)?;
            let name = request.body.as_ref().map_or("", |binding| binding.name()).to_owned();
            pods::bind(context, &Request { resource: "pods".into(), name: name.into(), ..request.clone() }, &pods)
        }
        (Verb::Create, "") => create::plan(context, request, resource),
        (Verb::Create, "binding") if resource.plural == "pods" => pods::bind(context, request, resource),
        (Verb::Create, "eviction") if resource.plural == "pods" => eviction::plan(context, request, resource),
        (Verb::Create, "token") if resource.plural == "serviceaccounts" => reviews::token(context, request, resource),
        (Verb::Update | Verb::Patch(_), "scale") => scale::plan(context, request, resource),
        (Verb::Update | Verb::Patch(_), _) => update::plan(context, request, resource),
        (Verb::Delete, "") => delete::plan(context, request, resource),
        _ => Err(not_allowed()),
    }
}

/// The response to a dry run: the same as otherwise, but nothing is stored.
pub(super) fn dry_run(change: Change) -> Object {
    let (object, scale) = match change.response {
        ChangeResponse::Other(object) => return object,
        ChangeResponse::Stored => (change.value, None),
        ChangeResponse::Scale(paths) => (change.value, Some(paths)),
        ChangeResponse::InVersion(object, scale) => (Some(object), scale),
    };
    match (object.unwrap_or_else(|| Value::Null.into()), scale) {
        (object, Some(paths)) => scale_of(&object, &paths),
        (object, None) if change.revision > 0 => crate::cache::with_resource_version(object, change.revision),
        (object, None) => object,
    }
}

/// The current object of a request.
fn current(context: &Context, request: &Request, resource: &Resource) -> Result<Object, Status> {
    let found = context.cache.get(&resource.key(&request.namespace, &request.name));
    let found = found.ok_or_else(|| Status::not_found(&resource.qualified(), &request.name))?;
    Ok(as_requested(context.cache, resource, context.conversions, found))
}

/// The body of a request, which must be an object.
fn body(request: &Request) -> Result<&Object, Status> {
    let missing = || Status::new(Reason::BadRequest, "the body of the request was empty");
    request.body.as_ref().filter(|body| body.is_object()).ok_or_else(missing)
}
