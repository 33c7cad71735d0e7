//! Mutating admission policies (`staging/src/k8s.io/apiserver/pkg/admission/plugin/policy/mutating`): expressions that
//! change an object before it is validated.

use json::{Value, json};

use super::policies::{
    AdmissionAttributes, BoundPolicy, ExpressionVariables, PolicyKind, conditions_hold, define_variables, evaluate,
    matching_policies,
};
use crate::context::Context;
use kube_api::cel::Scope;
use kube_api::schema::{self, List, Place, Rules, types};
use kube_api::{Reason, Request, Resource, Status, defaults, patch};

const MUTATING: PolicyKind = PolicyKind {
    policies: "/registry/mutatingadmissionpolicies/",
    bindings: "/registry/mutatingadmissionpolicybindings/",
    plugin: "MutatingAdmissionPolicy",
};

/// Applies the matching policies to an object. Policies with the `reinvocationPolicy` `IfNeeded` run again if the
/// object has changed.
pub(super) fn mutate(
    context: &Context,
    request: &Request,
    resource: &Resource,
    old: Option<&Value>,
    value: &mut Value,
) -> Result<(), Status> {
    let all =
        matching_policies(context, &MUTATING, &AdmissionAttributes { request, resource, old, new: Some(&*value) });
    // After a webhook has changed the object, only those policies run again.
    let mut is_changed = context.is_changed;
    let turns: &[bool] = if is_changed { &[true] } else { &[false, true] };
    let mut refusals = Vec::new();
    for is_second in turns {
        if *is_second && !is_changed {
            break;
        }
        for bound in
            all.iter().filter(|bound| !is_second || bound.policy.text("/spec/reinvocationPolicy") == "IfNeeded")
        {
            match apply_policy(context, bound, request, resource, old, value) {
                Ok(changed) => is_changed |= changed,
                Err(_) if bound.ignores_errors() => {}
                Err(why) => refusals.push(format!(
                    "policy '{}' with binding '{}' denied request: {why}",
                    bound.policy.name(),
                    bound.binding.name()
                )),
            }
        }
    }
    let Some(first) = refusals.first().cloned() else { return Ok(()) };
    let name = AdmissionAttributes { request, resource, old, new: Some(&*value) }.name().to_owned();
    let mut status = Status::of(Reason::Invalid, &resource.qualified(), &name, first);
    status.details["causes"] = refusals.iter().map(|message| json!({ "message": message })).collect();
    Err(status)
}

/// Applies a policy with each of its parameters. Returns whether the object was changed.
fn apply_policy(
    context: &Context,
    bound: &BoundPolicy,
    request: &Request,
    resource: &Resource,
    old: Option<&Value>,
    value: &mut Value,
) -> Result<bool, String> {
    let policy = &bound.policy;
    let mut is_touched = false;
    for params in bound.params.as_ref().map_err(Clone::clone)? {
        for (at, mutation) in policy.list("/spec/mutations").iter().enumerate() {
            let changed = {
                let attributes = AdmissionAttributes { request, resource, old, new: Some(&*value) };
                let variables = ExpressionVariables::of(context.cache, &attributes);
                let mut scope = variables.scope(&attributes, params);
                if at == 0 && !conditions_hold(&policy["spec"]["matchConditions"], &scope, bound.ignores_errors())? {
                    break;
                }
                define_variables(policy, &mut scope);
                apply_mutation(mutation, &scope, value)?
            };
            // The result must still be a valid object of its kind.
            let (mut changed, _) =
                schema::decode("Strict", resource, changed, &Value::Null).map_err(|status| status.message)?;
            defaults::apply(resource, &mut changed);
            *value = changed;
            is_touched = true;
        }
    }
    Ok(is_touched)
}

/// The object after one mutation.
fn apply_mutation(mutation: &Value, scope: &Scope, value: &Value) -> Result<Value, String> {
    let mut changed = value.clone();
    if let Some(expression) = mutation["jsonPatch"]["expression"].as_str() {
        return match patch::json(&mut changed, &evaluate(expression, scope)?) {
            Ok(()) => Ok(changed),
            // A patch with a failed `test` operation has no effect.
            Err(why) if why.ends_with("test failed") => Ok(value.clone()),
            Err(why) => Err(format!("JSON Patch: {why}")),
        };
    }
    let expression = mutation["applyConfiguration"]["expression"].text();
    let mut config = evaluate(expression, scope)?;
    if !config.is_object() {
        return Err("unsupported return type from ApplyConfiguration expression".into());
    }
    for field in ["apiVersion", "kind"] {
        config[field] = value[field].clone();
    }
    let place = Place::of_object(types(), Rules::Apply, value);
    let mut atomics = Vec::new();
    find_atomics(place, &config, "", &mut atomics);
    if !atomics.is_empty() {
        let why = "error applying patch: invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs";
        return Err(format!("{why}: {}", atomics.join(", ")));
    }
    patch::strategic(&mut changed, &config, place).map_err(|why| format!("error applying patch: {why}"))?;
    Ok(changed)
}

/// Finds the paths of atomic fields, which cannot be set in part.
fn find_atomics(place: Place, value: &Value, path: &str, found: &mut Vec<String>) {
    for (name, value) in value.as_object().into_iter().flatten() {
        let (inside, path) = (place.field(name), format!("{path}.{name}"));
        match value {
            Value::Object(_) => {
                found.extend(inside.is_atomic.then(|| path.clone()));
                find_atomics(inside, value, &path, found);
            }
            Value::Array(items) => {
                found.extend((place.list(name) == List::Atomic).then(|| path.clone()));
                for (at, item) in items.iter().enumerate() {
                    find_atomics(inside, item, &format!("{path}[{at}]"), found);
                }
            }
            _ => {}
        }
    }
}
