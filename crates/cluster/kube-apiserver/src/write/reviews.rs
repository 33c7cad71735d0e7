//! Requests that store nothing: reviews of access, of the current user and of tokens (`pkg/registry/authorization`,
//! `pkg/registry/authentication`), and requests for a token.

use json::{Value, json};
use sim::{Micros, Time};

use super::{Plan, body};
use crate::authz::{Attributes, decide, reason, rules_of};
use crate::cache::Cache;
use crate::context::Context;
use crate::{meta, tokens};
use kube_api::validate::Faults;
use kube_api::{Object, Reason, Request, Resource, Status, User};

/// Handles a review; `None` if the resource is not one.
pub(super) fn plan(context: &Context, request: &Request, resource: &Resource) -> Option<Result<Plan, Status>> {
    let answer: fn(&Context, &Request, &Object) -> Value = match resource.plural.as_ref() {
        "selfsubjectaccessreviews" => |context, request, body| access(context, &request.user, body),
        "subjectaccessreviews" | "localsubjectaccessreviews" => |context, _, body| {
            let groups = body.list("/spec/groups").iter().filter_map(Value::as_str).map(str::to_owned).collect();
            access(context, &User::new(body.text("/spec/user"), groups), body)
        },
        "selfsubjectrulesreviews" => rules,
        "selfsubjectreviews" => |context, request, _| json!({ "userInfo": user_info(context, request) }),
        "tokenreviews" => token_review,
        _ => return None,
    };
    Some(body(request).and_then(|body| check(resource, body).map(|()| body)).map(|body| {
        let status = answer(context, request, body);
        let mut review: Value = (**body).clone();
        review["kind"] = resource.kind.as_ref().into();
        review["apiVersion"] = resource.api_version().into();
        meta::of(&mut review);
        review["status"] = status;
        Plan::Answer(meta::order(review).into())
    }))
}

/// Checks that a review says what it asks about (`pkg/apis/authorization/validation`).
fn check(resource: &Resource, review: &Object) -> Result<(), Status> {
    let (spec, mut faults) = (&review["spec"], Faults::default());
    if resource.plural == "tokenreviews" && review.text("/spec/token").is_empty() {
        return Err(Status::new(Reason::BadRequest, "token is required for TokenReview in authentication"));
    }
    if resource.plural.ends_with("accessreviews") {
        if spec["resourceAttributes"].is_null() && spec["nonResourceAttributes"].is_null() {
            let why = "exactly one of nonResourceAttributes or resourceAttributes must be specified";
            faults.invalid("spec.resourceAttributes", Value::Null, why);
        }
        let is_anonymous = review.text("/spec/user").is_empty() && review.list("/spec/groups").is_empty();
        if is_anonymous && !resource.plural.starts_with("self") {
            faults.invalid("spec.user", "".into(), "at least one of user or group must be specified");
        }
    }
    if faults.is_empty() { Ok(()) } else { Err(faults.refusal(&format!(".{}", resource.group), "")) }
}

fn access(context: &Context, user: &User, body: &Object) -> Value {
    let at = |field: &str| body.text(&format!("/spec/resourceAttributes/{field}"));
    let path = body.text("/spec/nonResourceAttributes/path");
    let attributes = Attributes {
        user,
        verb: if path.is_empty() { at("verb") } else { body.text("/spec/nonResourceAttributes/verb") },
        group: at("group"),
        resource: at("resource"),
        subresource: at("subresource"),
        namespace: at("namespace"),
        name: at("name"),
        path,
    };
    match decide(context.cache, &attributes) {
        Ok(()) => match reason(context.cache, &attributes) {
            Some(why) => json!({ "allowed": true, "reason": why }),
            None => json!({ "allowed": true }),
        },
        Err(why) if why.is_empty() => json!({ "allowed": false }),
        Err(why) => json!({ "allowed": false, "reason": why }),
    }
}

fn rules(context: &Context, request: &Request, body: &Object) -> Value {
    let namespace = body.text("/spec/namespace");
    let mut resources = Vec::new();
    let mut urls = Vec::new();
    for rule in rules_of(context.cache, &request.user, namespace) {
        let is_url = rule["nonResourceURLs"].as_array().is_some_and(|urls| !urls.is_empty());
        if is_url { urls.push(rule) } else { resources.push(rule) }
    }
    json!({ "resourceRules": resources, "nonResourceRules": urls, "incomplete": false })
}

fn account<'a>(context: &'a Context, name: &str) -> Option<&'a Object> {
    let (namespace, name) = name.strip_prefix("system:serviceaccount:")?.split_once(':')?;
    context.cache.get(&format!("/registry/serviceaccounts/{namespace}/{name}"))
}

fn user_info(context: &Context, request: &Request) -> Value {
    let user = &request.user;
    let mut info = json!({ "username": user.name });
    if let Some(uid) =
        account(context, &user.name).map(Object::uid).or(Some(user.uid.as_str()).filter(|uid| !uid.is_empty()))
    {
        info["uid"] = uid.into();
    }
    info["groups"] = json!(user.groups);
    let credential = request.options.credential.as_ref();
    if !user.extra.is_empty() {
        info["extra"] = user.extra();
    } else if !credential.is_empty() {
        info["extra"] = json!({ (tokens::CREDENTIAL): [credential] });
    }
    info
}

fn token_review(context: &Context, _: &Request, body: &Object) -> Value {
    let now = context.clock.seconds(context.now);
    let asked = body.list("/spec/audiences").iter().filter_map(Value::as_str);
    let mut audiences: Vec<&str> = asked.collect();
    if audiences.is_empty() {
        audiences.extend(context.config.keys.audiences.iter().map(String::as_str));
    }
    let user =
        |audience: &str| tokens::user(context.cache, &context.config.keys, body.text("/spec/token"), audience, now);
    audiences.retain(|audience| user(audience).is_some());
    match audiences.first().and_then(|audience| user(audience)) {
        Some((user, id)) => {
            let mut info = json!({ "username": user.name, "groups": user.groups });
            if let Some(account) = account(context, &user.name) {
                info["uid"] = account.uid().into();
            }
            if !user.extra.is_empty() {
                info["extra"] = user.extra();
            } else if !id.is_empty() {
                info["extra"] = json!({ (tokens::CREDENTIAL): [id] });
            }
            json!({ "authenticated": true, "user": info, "audiences": audiences })
        }
        None => json!({ "authenticated": false, "user": {}, "error": "invalid bearer token" }),
    }
}

/// Issues a token for a service account (`pkg/registry/core/serviceaccount/storage/token.go`).
pub(super) fn token(context: &mut Context, request: &Request, resource: &Resource) -> Result<Plan, Status> {
    let account = super::current(context, request, resource)?;
    let asked = body(request)?;
    let seconds = asked.number("/spec/expirationSeconds").unwrap_or(3_600);
    let mut faults = Faults::default();
    if seconds < 600 {
        faults.invalid("spec.expirationSeconds", seconds.into(), "may not specify a duration less than 10 minutes");
    } else if seconds > 1 << 32 {
        faults.invalid("spec.expirationSeconds", seconds.into(), "may not specify a duration larger than 2^32 seconds");
    }
    if !faults.is_empty() {
        return Err(faults.refusal("TokenRequest.authentication.k8s.io", ""));
    }
    let wanted = seconds;
    let seconds = context.config.max_token_seconds.map_or(seconds, |most| seconds.min(most));
    if seconds < wanted {
        let warning = format!("requested expiration of {wanted} seconds shortened to {seconds} seconds");
        context.warnings.push(warning);
    }
    let audiences = match asked.list("/spec/audiences") {
        [] => json!(context.config.keys.audiences),
        some => json!(some),
    };
    let bound = asked.pointer("/spec/boundObjectRef").cloned().unwrap_or_default();
    let objects = bound_objects(context.cache, &account, &bound)?;
    let is_for_api = audiences.texts().all(|audience| context.config.keys.audiences.iter().any(|own| own == audience));
    let may_extend = context.config.extends_tokens && bound["kind"] == "Pod" && is_for_api;
    let from = context.clock.seconds(context.now);
    let validity = tokens::Validity::new(from, seconds, may_extend);
    let id = meta::uid(context.random);
    let token = tokens::issue(&context.config.keys, &account, &audiences, validity, &objects, &id);
    let until = context.now + Micros::secs(seconds.unsigned_abs());
    let mut spec = json!({ "audiences": audiences, "expirationSeconds": seconds, "boundObjectRef": bound });
    if spec["boundObjectRef"].is_null() {
        spec["boundObjectRef"] = Value::Null;
    }
    let metadata = json!({
        "name": account.name(), "namespace": account.namespace(), "creationTimestamp": context.clock.stamp(context.now),
    });
    let until: Time = until;
    let status = json!({ "token": token, "expirationTimestamp": context.clock.stamp(until) });
    let answer = json!({
        "kind": "TokenRequest", "apiVersion": "authentication.k8s.io/v1", "metadata": metadata, "spec": spec, "status": status,
    });
    Ok(Plan::Answer(answer.into()))
}

/// The object that a token is bound to, by its kind in lowercase. The token of a pod also names the pod's node.
fn bound_objects<'a>(
    cache: &'a Cache,
    account: &Object,
    bound: &Value,
) -> Result<Vec<(&'static str, &'a Object)>, Status> {
    let (kind, plural, folder) = match bound["kind"].as_str() {
        None => return Ok(Vec::new()),
        Some("Pod") => ("pod", "pods", format!("pods/{}/", account.namespace())),
        Some("Secret") => ("secret", "secrets", format!("secrets/{}/", account.namespace())),
        Some("Node") => ("node", "nodes", "minions/".to_owned()),
        Some(other) => {
            let version = bound["apiVersion"].text();
            let (group, version) = version.split_once('/').unwrap_or(("", version));
            let why = format!("cannot bind token to object of type {group}/{version}, Kind={other}");
            return Err(Status::new(Reason::BadRequest, why));
        }
    };
    let name = bound["name"].text();
    let object = cache.get(&format!("/registry/{folder}{name}")).ok_or_else(|| Status::not_found(plural, name))?;
    if kind == "pod" && object.text("/spec/serviceAccountName") != account.name() {
        let why = "to pod running with different serviceaccount name.";
        let message = format!("cannot bind token for serviceaccount {:?} {why}", account.name());
        return Err(Status::new(Reason::BadRequest, message));
    }
    if let Some(uid) = bound["uid"].as_str().filter(|uid| !uid.is_empty() && *uid != object.uid()) {
        let why = format!(
            "the UID in the bound object reference ({uid}) does not match the UID in record. The object might have been \
             deleted and then recreated"
        );
        let kind = bound["kind"].text();
        let message = format!("Operation cannot be fulfilled on {kind} {name:?}: {why}");
        return Err(Status::of(Reason::Conflict, kind, name, message));
    }
    let node = cache.get(&format!("/registry/minions/{}", object.text("/spec/nodeName"))).filter(|_| kind == "pod");
    Ok(node.map(|node| ("node", node)).into_iter().chain([(kind, object)]).collect())
}
