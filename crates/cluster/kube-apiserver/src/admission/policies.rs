//! Admission policies (`staging/src/k8s.io/apiserver/pkg/admission/plugin/policy`): which policies match a request, the
//! variables of their expressions, and validating policies, whose conditions are written in the Common Expression
//! Language.

use json::{Value, json};

use super::forbidden;
use crate::cache::Cache;
use crate::context::Context;
use crate::custom;
use kube_api::cel::{self, Scope};
use kube_api::selector::selects;
use kube_api::{Dry, Object, Request, Resource, Status, built_in};

/// Validating or mutating policies: the keys of the policies and their bindings, and the admission plugin.
pub(super) struct PolicyKind {
    pub(super) policies: &'static str,
    pub(super) bindings: &'static str,
    pub(super) plugin: &'static str,
}

const VALIDATING: PolicyKind = PolicyKind {
    policies: "/registry/validatingadmissionpolicies/",
    bindings: "/registry/validatingadmissionpolicybindings/",
    plugin: "ValidatingAdmissionPolicy",
};

/// A request as policies see it. A deletion only has the old object, a creation only the new one.
pub(crate) struct AdmissionAttributes<'a> {
    pub(crate) request: &'a Request,
    pub(crate) resource: &'a Resource,
    pub(crate) old: Option<&'a Value>,
    pub(crate) new: Option<&'a Value>,
}

impl AdmissionAttributes<'_> {
    pub(super) fn operation(&self) -> &'static str {
        match (self.old, self.new) {
            (_, None) => "DELETE",
            (None, _) => "CREATE",
            _ => "UPDATE",
        }
    }

    fn object(&self) -> &Value {
        self.new.or(self.old).unwrap_or(&Value::Null)
    }

    pub(crate) fn name(&self) -> &str {
        let own = self.object()["metadata"]["name"].text();
        if own.is_empty() { &self.request.name } else { own }
    }
}

/// Whether a rule with operations and resources applies to a request.
fn matches_rule(rule: &Value, attributes: &AdmissionAttributes) -> bool {
    let any = |field: &str, word: &str| rule[field].texts().any(|known| known == "*" || known == word);
    let (plural, part) = (attributes.resource.plural.as_ref(), attributes.request.subresource.as_ref());
    let is_resource = rule["resources"].texts().any(|known| match known.split_once('/') {
        None => part.is_empty() && (known == "*" || known == plural),
        Some((resource, own)) => (resource == "*" || resource == plural) && (own == "*" || own == part),
    });
    let mut named = rule["resourceNames"].texts().peekable();
    let scope = rule["scope"].as_str().unwrap_or("*");
    is_resource
        && any("operations", attributes.operation())
        && any("apiGroups", &attributes.resource.group)
        && (named.peek().is_none() || named.any(|name| name == attributes.name()))
        && (scope == "*" || (scope == "Namespaced") == attributes.resource.is_namespaced())
}

/// Whether a rule names the version of a request. Unless the policy is `Exact`, any version of its resource suffices.
fn matches_version(cache: &Cache, rule: &Value, policy: &Value, attributes: &AdmissionAttributes) -> bool {
    let resource = attributes.resource;
    let requested = if attributes.request.version.is_empty() { &resource.version } else { &attributes.request.version };
    let is_served = |version: &str| match custom::definition(cache, resource).filter(|_| resource.custom) {
        Some(definition) => definition.list("/spec/versions").iter().any(|known| known["name"] == version),
        None => built_in().iter().any(|known| known.is(&resource.group, &resource.plural) && known.version == version),
    };
    rule["apiVersions"]
        .texts()
        .any(|known| known == "*" || known == requested || (policy != "Exact" && is_served(known)))
}

/// Whether an optional selector matches these labels.
fn matches_labels(selector: &Value, labels: &Value) -> bool {
    selector.is_null() || selects(selector, labels.as_object())
}

/// Whether the resources and selectors of a policy or binding match a request.
pub(crate) fn matches_request(
    cache: &Cache,
    rules: &Value,
    attributes: &AdmissionAttributes,
    needs_rules: bool,
) -> bool {
    let mut own = rules["resourceRules"].items().iter().peekable();
    let mut excluded = rules["excludeResourceRules"].items().iter();
    let applies = |rule: &Value| {
        matches_rule(rule, attributes) && matches_version(cache, rule, &rules["matchPolicy"], attributes)
    };
    if (needs_rules || own.peek().is_some()) && !own.any(applies) || excluded.any(applies) {
        return false;
    }
    let namespace = match attributes.resource.plural.as_ref() {
        "namespaces" => Some(&attributes.object()["metadata"]["labels"]),
        _ => {
            let found = cache.get(&format!("/registry/namespaces/{}", attributes.request.namespace));
            found.map(|namespace| &namespace["metadata"]["labels"])
        }
    };
    // Namespace selectors do not restrict cluster-scoped objects.
    let in_namespace = namespace.is_none_or(|labels| matches_labels(&rules["namespaceSelector"], labels));
    let selected = |object: &&Value| matches_labels(&rules["objectSelector"], &object["metadata"]["labels"]);
    in_namespace && [attributes.new, attributes.old].iter().flatten().any(selected)
}

/// A policy that matches a request, with its binding.
pub(super) struct BoundPolicy {
    pub(super) policy: Object,
    pub(super) binding: Object,
    /// The parameters that the binding selects; a single null value for a policy without parameters.
    pub(super) params: Result<Vec<Value>, String>,
}

impl BoundPolicy {
    /// Whether an error in the policy is ignored.
    pub(super) fn ignores_errors(&self) -> bool {
        self.policy.text("/spec/failurePolicy") == "Ignore"
    }
}

/// The policies that match a request, once for each binding.
pub(super) fn matching_policies(
    context: &Context,
    kind: &PolicyKind,
    attributes: &AdmissionAttributes,
) -> Vec<BoundPolicy> {
    if !context.cache.may_have_dynamic_admission() {
        return Vec::new();
    }
    // Policies cannot restrict this API group, so that a broken one can always be repaired.
    if attributes.resource.group == "admissionregistration.k8s.io" || !context.config.plugins.is_enabled(kind.plugin) {
        return Vec::new();
    }
    let found = context.cache.range(kind.bindings, "").filter_map(|(_, binding)| {
        let policy = context.cache.get(&format!("{}{}", kind.policies, binding.text("/spec/policyName")))?;
        let matches = matches_request(context.cache, &policy["spec"]["matchConstraints"], attributes, true)
            && matches_request(context.cache, &binding["spec"]["matchResources"], attributes, false);
        matches.then(|| {
            let params = parameters(context, policy, binding, attributes);
            BoundPolicy { policy: policy.clone(), binding: binding.clone(), params }
        })
    });
    found.collect()
}

/// Checks a request against all validating policies.
pub(crate) fn check(context: &mut Context, attributes: &AdmissionAttributes) -> Result<(), Status> {
    for bound in matching_policies(context, &VALIDATING, attributes) {
        let BoundPolicy { policy, binding, params } = &bound;
        let mut actions: Vec<&str> = binding["spec"]["validationActions"].texts().collect();
        let ignores = bound.ignores_errors();
        let failures = match params {
            Ok(all) => all.iter().flat_map(|params| validate(context, policy, params, attributes, ignores)).collect(),
            Err(_) if ignores => Vec::new(),
            Err(why) => {
                // A binding that cannot be used always denies requests.
                actions = vec!["Deny"];
                vec![why.clone()]
            }
        };
        for why in failures {
            let place = format!("ValidatingAdmissionPolicy '{}' with binding '{}'", policy.name(), binding.name());
            if actions.contains(&"Warn") {
                context.warnings.push(format!("Validation failed for {place}: {why}"));
            }
            if actions.contains(&"Deny") {
                let why = format!("{place} denied request: {why}");
                return Err(forbidden(&attributes.resource.qualified(), attributes.name(), &why));
            }
        }
    }
    Ok(())
}

/// The parameter objects that a binding selects for the policy. For a policy without parameters, this is a single null.
fn parameters(
    context: &Context,
    policy: &Object,
    binding: &Object,
    attributes: &AdmissionAttributes,
) -> Result<Vec<Value>, String> {
    let kind = &policy["spec"]["paramKind"];
    let reference = &binding["spec"]["paramRef"];
    if kind.is_null() || reference.is_null() {
        return Ok(vec![Value::Null]);
    }
    let is_param_kind =
        |resource: &Resource| resource.kind == kind["kind"].text() && resource.api_version() == kind["apiVersion"];
    let mut known = built_in();
    known.extend(custom::resources(context.cache));
    let failed = |why: &str| format!("failed to configure binding: {why}");
    let resource = known.iter().find(|resource| is_param_kind(resource)).ok_or_else(|| {
        failed(&format!(
            "failed to find resource referenced by paramKind: '{}, Kind={}'",
            kind["apiVersion"].text(),
            kind["kind"].text()
        ))
    })?;
    let namespace = reference["namespace"].as_str().unwrap_or(&attributes.request.namespace);
    let found: Vec<Value> = match reference["name"].as_str() {
        Some(name) => {
            context.cache.get(&resource.key(namespace, name)).map(|object| (**object).clone()).into_iter().collect()
        }
        None => {
            let folder = if resource.is_namespaced() && !namespace.is_empty() {
                format!("{}/{namespace}/", resource.prefix)
            } else {
                format!("{}/", resource.prefix)
            };
            let all = context.cache.range(&folder, "").map(|(_, object)| object);
            all.filter(|object| matches_labels(&reference["selector"], &object["metadata"]["labels"]))
                .map(|object| (**object).clone())
                .collect()
        }
    };
    match (found.is_empty(), reference["parameterNotFoundAction"].as_str()) {
        (true, Some("Allow")) => Ok(Vec::new()),
        (true, _) => Err(failed("no params found for policy binding with `Deny` parameterNotFoundAction")),
        _ => Ok(found),
    }
}

/// The request for webhooks and expressions: an `AdmissionRequest` without the objects.
pub(crate) fn admission_request(attributes: &AdmissionAttributes) -> Value {
    let AdmissionAttributes { request, resource, .. } = attributes;
    let kind = json!({ "group": resource.group, "version": resource.version, "kind": resource.kind });
    let plural = json!({ "group": resource.group, "version": resource.version, "resource": resource.plural });
    let mut user = json!({ "username": request.user.name, "groups": request.user.groups });
    if !request.user.uid.is_empty() {
        user["uid"] = request.user.uid.as_str().into();
    }
    if !request.user.extra.is_empty() {
        user["extra"] = request.user.extra();
    }
    json!({
        "kind": kind, "resource": plural, "subResource": request.subresource, "requestKind": kind,
        "requestResource": plural, "requestSubResource": request.subresource, "name": attributes.name(),
        "namespace": request.namespace, "operation": attributes.operation(), "userInfo": user,
        "dryRun": request.options.dry == Dry::All,
    })
}

/// The variables of expressions other than the objects and parameters.
pub(crate) struct ExpressionVariables {
    request: Value,
    namespace: Value,
}

impl ExpressionVariables {
    pub(crate) fn of(cache: &Cache, attributes: &AdmissionAttributes) -> Self {
        let namespace = cache.get(&format!("/registry/namespaces/{}", attributes.request.namespace));
        let namespace = namespace.map(|namespace| (**namespace).clone()).unwrap_or_default();
        Self { request: admission_request(attributes), namespace }
    }

    /// The variables of an expression.
    pub(crate) fn scope<'a>(&'a self, attributes: &AdmissionAttributes<'a>, params: &'a Value) -> Scope<'a> {
        let mut scope = Scope::default();
        let given = [
            ("object", attributes.new.unwrap_or(&Value::Null)),
            ("oldObject", attributes.old.unwrap_or(&Value::Null)),
            ("request", &self.request),
            ("params", params),
            ("namespaceObject", &self.namespace),
        ];
        given.into_iter().for_each(|(name, value)| scope.put(name, cel::Value::of(value)));
        scope
    }
}

/// Evaluates an expression.
pub(super) fn evaluate(text: &str, scope: &Scope) -> Result<Value, String> {
    let value = cel::parse(text).map_err(|wrong| wrong.why).and_then(|parsed| cel::run(&parsed, scope));
    value.map(|value| value.to_json()).map_err(|why| format!("expression '{text}' resulted in error: {why}"))
}

/// Whether a webhook or policy applies to a request, by its match conditions (`webhook/matchconditions/matcher.go`).
///
/// # Errors
/// The evaluation errors, unless another condition is false or the failure policy is `Ignore`.
pub(crate) fn conditions_hold(conditions: &Value, scope: &Scope, ignores: bool) -> Result<bool, String> {
    let mut failures = Vec::new();
    for condition in conditions.items() {
        match evaluate(condition["expression"].text(), scope) {
            Ok(Value::Bool(true)) => {}
            Ok(_) => return Ok(false),
            Err(why) => failures.push(why),
        }
    }
    match failures.as_slice() {
        [] => Ok(true),
        _ if ignores => Ok(false),
        [why] => Err(why.clone()),
        all => Err(format!("[{}]", all.join(", "))),
    }
}

/// Defines the policy's variables. Each can use the ones before it.
pub(super) fn define_variables(policy: &Object, scope: &mut Scope) {
    for variable in policy.list("/spec/variables") {
        let parsed = cel::parse(variable["expression"].text());
        let value = parsed.map_err(|wrong| wrong.why).and_then(|parsed| cel::run(&parsed, scope));
        scope.put_variable(variable["name"].text(), value);
    }
}

/// The message of the first validation that fails for a request.
fn validate(
    context: &Context,
    policy: &Object,
    params: &Value,
    attributes: &AdmissionAttributes,
    ignores: bool,
) -> Vec<String> {
    let variables = ExpressionVariables::of(context.cache, attributes);
    let mut scope = variables.scope(attributes, params);
    match conditions_hold(&policy["spec"]["matchConditions"], &scope, ignores) {
        Ok(true) => {}
        Ok(false) => return Vec::new(),
        Err(why) => return vec![why],
    }
    define_variables(policy, &mut scope);
    let failure_message = |validation: &Value| {
        let expression = validation["expression"].text();
        match evaluate(expression, &scope) {
            Ok(Value::Bool(true)) => None,
            Err(_) if ignores => None,
            Err(why) => Some(why),
            Ok(_) => {
                let custom = validation["messageExpression"].as_str().and_then(|text| evaluate(text, &scope).ok());
                let custom = custom
                    .and_then(|custom| custom.as_str().map(str::to_owned))
                    .filter(|custom| !custom.trim().is_empty());
                let message = custom.or_else(|| validation["message"].as_str().map(str::to_owned));
                Some(message.unwrap_or_else(|| format!("failed expression: {expression}")))
            }
        }
    };
    policy.list("/spec/validations").iter().filter_map(failure_message).collect()
}
