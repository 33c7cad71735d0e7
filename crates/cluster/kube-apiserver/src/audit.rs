//! The audit policy (`staging/src/k8s.io/apiserver/pkg/audit`): which requests are logged, and in how much detail.

use json::Value;

use crate::authz::Attributes;
use kube_api::User;
use kube_runtime::Invocation;

/// The levels of detail.
pub(super) const LEVELS: [&str; 4] = ["None", "Metadata", "Request", "RequestResponse"];
/// The value of the flag for the server's own output.
pub(super) const OUTPUT: &str = "-";

/// The audit policy and the log's location.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Audit {
    policy: Value,
    /// The log's path on the node; [`OUTPUT`], or `None` if it is on no volume.
    pub(super) path: Option<String>,
}

/// The stage of a request at which an event is logged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stage {
    RequestReceived,
    /// After the head of a long-running response, such as a watch.
    ResponseStarted,
    ResponseComplete,
}

/// Whether a list is empty, or contains the word.
fn is_empty_or_contains<'a>(mut list: impl Iterator<Item = &'a str> + Clone, word: &str) -> bool {
    list.clone().next().is_none() || list.any(|known| known == word)
}

/// The authenticated user of a request. Rules and events are about this user, not about an impersonated one.
pub(super) fn sender(user: &User) -> &User {
    user.impersonator.as_deref().unwrap_or(user)
}

/// The groups of a user, including the one of all authenticated users.
pub(super) fn groups(user: &User) -> impl Iterator<Item = &str> {
    let own = user.groups.iter().map(String::as_str);
    let is_complete = own.clone().any(|group| matches!(group, "system:authenticated" | "system:unauthenticated"));
    own.chain((!is_complete).then_some("system:authenticated"))
}

/// Whether a rule applies to a request (`pkg/audit/policy/checker.go`).
fn matches_rule(rule: &Value, attributes: &Attributes) -> bool {
    let sender = sender(attributes.user);
    let mut wanted = rule["userGroups"].texts();
    let is_member = wanted.clone().next().is_none() || wanted.any(|group| groups(sender).any(|known| known == group));
    if !is_empty_or_contains(rule["users"].texts(), &sender.name)
        || !is_member
        || !is_empty_or_contains(rule["verbs"].texts(), attributes.verb)
    {
        return false;
    }
    let paths = rule["nonResourceURLs"].texts();
    let resources = rule["resources"].items();
    if rule["namespaces"].texts().next().is_some() || !resources.is_empty() {
        return attributes.path.is_empty()
            && is_empty_or_contains(rule["namespaces"].texts(), attributes.namespace)
            && (resources.is_empty() || resources.iter().any(|resource| matches_resource(resource, attributes)));
    }
    let is_path = |pattern: &str| match pattern.strip_suffix('*') {
        Some(begin) => attributes.path.starts_with(begin),
        None => attributes.path == pattern,
    };
    paths.clone().next().is_none() || (!attributes.path.is_empty() && paths.clone().any(is_path))
}

fn matches_resource(rule: &Value, attributes: &Attributes) -> bool {
    if rule["group"].text() != attributes.group {
        return false;
    }
    let fits = |name: &str| match name.split_once('/') {
        None => name == "*" || (name == attributes.resource && attributes.subresource.is_empty()),
        Some((resource, part)) => {
            !attributes.subresource.is_empty()
                && (resource == "*" || resource == attributes.resource)
                && part == attributes.subresource
                || (part == "*" && resource == attributes.resource)
        }
    };
    let mut resources = rule["resources"].texts();
    is_empty_or_contains(rule["resourceNames"].texts(), attributes.name)
        && (resources.clone().next().is_none() || resources.any(fits))
}

impl Audit {
    /// Reads the audit flags.
    ///
    /// # Errors
    /// What is wrong with the policy, in the words of the real server.
    pub(super) fn read(invocation: &Invocation) -> Result<Self, String> {
        let Some(path) = invocation.flag("audit-policy-file") else { return Ok(Self::default()) };
        let failed = |why: String| format!("loading audit policy file: {why}");
        let text = invocation.read(path).map_err(|why| failed(format!("failed to read file path {path:?}: {why}")))?;
        let policy = yaml::documents(&String::from_utf8_lossy(text));
        let policy = policy.map_err(|why| failed(format!("failed decoding: {why}: from file {path}")))?;
        let policy = policy.into_iter().next().unwrap_or_default();
        let rules = policy["rules"].items();
        if rules.is_empty() {
            return Err(failed(format!("loaded illegal policy with 0 rules: from file {path}")));
        }
        let level = |rule: &Value| rule["level"].as_str().is_some_and(|level| LEVELS.contains(&level));
        if let Some(at) = rules.iter().position(|rule| !level(rule)) {
            let known = LEVELS.map(|level| format!("{level:?}")).join(", ");
            let found = rules[at]["level"].text();
            let why = format!("rules[{at}].level: Unsupported value: {found:?}: supported values: {known}");
            return Err(failed(format!("{why}: from file {path}")));
        }
        let log = match invocation.flag("audit-log-path") {
            Some(OUTPUT) => Some(OUTPUT.to_owned()),
            Some(path) => invocation.on_node(path),
            None => None,
        };
        Ok(Self { policy, path: log })
    }

    /// The level for a request at a stage, from the first rule that applies to it.
    pub(super) fn level(&self, attributes: &Attributes, stage: Stage) -> usize {
        if self.path.is_none() {
            return 0;
        }
        let mut rules = self.policy["rules"].items().iter();
        let Some(rule) = rules.find(|rule| matches_rule(rule, attributes)) else { return 0 };
        let stage = format!("{stage:?}");
        if self.policy["omitStages"].texts().chain(rule["omitStages"].texts()).any(|omitted| omitted == stage) {
            return 0;
        }
        LEVELS.iter().position(|level| rule["level"] == *level).unwrap_or(0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;
    use kube_api::User;

    fn check(rule: Value, line: &str, expected: bool) {
        let user = User::new("ann", vec!["dev".into()]);
        let mut words = line.split(' ');
        let mut next = || words.next().unwrap_or_default();
        let (verb, path) = (next(), next());
        let (resource, namespace, name) = if path.starts_with('/') { ("", "", "") } else { (path, next(), next()) };
        let (resource, subresource) = resource.split_once('/').unwrap_or((resource, ""));
        let path = if path.starts_with('/') { path } else { "" };
        let attributes = Attributes { user: &user, verb, group: "", resource, subresource, namespace, name, path };
        assert_eq!(matches_rule(&rule, &attributes), expected, "{rule} {line}");
    }

    #[test]
    fn audit_rules_match_requests_by_user_verb_and_resource() {
        let secrets = |more: &str| json!({ "resources": [{ "group": "", "resources": [format!("secrets{more}")] }] });
        check(json!({}), "get secrets default a", true);
        check(json!({ "verbs": ["create"] }), "get secrets default a", false);
        check(json!({ "users": ["ann"], "userGroups": ["dev"] }), "get secrets default a", true);
        check(json!({ "userGroups": ["ops"] }), "get secrets default a", false);
        check(secrets(""), "get secrets default a", true);
        check(secrets(""), "get pods default a", false);
        check(secrets(""), "get secrets/status default a", false);
        check(secrets("/*"), "get secrets/status default a", true);
        check(json!({ "namespaces": ["prod"] }), "get secrets default a", false);
        check(json!({ "nonResourceURLs": ["/healthz*"] }), "get /healthz/ping", true);
        check(json!({ "nonResourceURLs": ["/healthz*"] }), "get secrets default a", false);
        check(secrets(""), "get /healthz", false);
        let named = json!({ "resources": [{ "group": "", "resources": ["secrets"], "resourceNames": ["b"] }] });
        check(named, "get secrets default a", false);
    }
}
