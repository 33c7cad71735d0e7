//! The audit log (`staging/src/k8s.io/apiserver/pkg/audit`): who made which requests, as far as a policy requires it.

use json::{Value, json};
use sha2::{Digest, Sha256};
use sim::{NodeId, Time};

use crate::authz::Attributes;
use crate::server::{Out, Server};
use crate::task::{Caller, Task};
use kube_api::{BUILD, Object, Patch, Request, Status, User, Verb};
use kube_runtime::Invocation;
use kube_runtime::Msg;

/// The levels of detail.
const LEVELS: [&str; 4] = ["None", "Metadata", "Request", "RequestResponse"];
/// The value of the flag for the server's own output.
const OUTPUT: &str = "-";

/// The audit policy and the log's location.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Audit {
    policy: Value,
    /// The log's path on the node; [`OUTPUT`], or `None` if it is on no volume.
    path: Option<String>,
}

/// The stage of a request at which an event is logged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stage {
    RequestReceived,
    /// After the head of a long-running response, such as a watch.
    ResponseStarted,
    ResponseComplete,
}

fn list<'a>(rule: &'a Value, field: &str) -> impl Iterator<Item = &'a str> + Clone {
    rule[field].as_array().map_or(&[][..], Vec::as_slice).iter().filter_map(Value::as_str)
}

/// Whether a list is empty, or contains the word.
fn is_empty_or_contains<'a>(mut list: impl Iterator<Item = &'a str> + Clone, word: &str) -> bool {
    list.clone().next().is_none() || list.any(|known| known == word)
}

/// The authenticated user of a request. Rules and events are about this user, not about an impersonated one.
fn sender(user: &User) -> &User {
    user.impersonator.as_deref().unwrap_or(user)
}

/// The groups of a user, including the one of all authenticated users.
fn groups(user: &User) -> impl Iterator<Item = &str> {
    let own = user.groups.iter().map(String::as_str);
    let is_complete = own.clone().any(|group| matches!(group, "system:authenticated" | "system:unauthenticated"));
    own.chain((!is_complete).then_some("system:authenticated"))
}

/// Whether a rule applies to a request (`pkg/audit/policy/checker.go`).
fn matches_rule(rule: &Value, attributes: &Attributes) -> bool {
    let sender = sender(attributes.user);
    let mut wanted = list(rule, "userGroups");
    let is_member = wanted.clone().next().is_none() || wanted.any(|group| groups(sender).any(|known| known == group));
    if !is_empty_or_contains(list(rule, "users"), &sender.name)
        || !is_member
        || !is_empty_or_contains(list(rule, "verbs"), attributes.verb)
    {
        return false;
    }
    let paths = list(rule, "nonResourceURLs");
    let resources = rule["resources"].as_array().map_or(&[][..], Vec::as_slice);
    if list(rule, "namespaces").next().is_some() || !resources.is_empty() {
        return attributes.path.is_empty()
            && is_empty_or_contains(list(rule, "namespaces"), attributes.namespace)
            && (resources.is_empty() || resources.iter().any(|resource| matches_resource(resource, attributes)));
    }
    let is_path = |pattern: &str| match pattern.strip_suffix('*') {
        Some(begin) => attributes.path.starts_with(begin),
        None => attributes.path == pattern,
    };
    paths.clone().next().is_none() || (!attributes.path.is_empty() && paths.clone().any(is_path))
}

fn matches_resource(rule: &Value, attributes: &Attributes) -> bool {
    if rule["group"].as_str().unwrap_or_default() != attributes.group {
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
    let mut resources = list(rule, "resources");
    is_empty_or_contains(list(rule, "resourceNames"), attributes.name)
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
        let rules = policy["rules"].as_array().map_or(&[][..], Vec::as_slice);
        if rules.is_empty() {
            return Err(failed(format!("loaded illegal policy with 0 rules: from file {path}")));
        }
        let level = |rule: &Value| rule["level"].as_str().is_some_and(|level| LEVELS.contains(&level));
        if let Some(at) = rules.iter().position(|rule| !level(rule)) {
            let known = LEVELS.map(|level| format!("{level:?}")).join(", ");
            let found = rules[at]["level"].as_str().unwrap_or_default();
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
    fn level(&self, attributes: &Attributes, stage: Stage) -> usize {
        if self.path.is_none() {
            return 0;
        }
        let mut rules = self.policy["rules"].as_array().into_iter().flatten();
        let Some(rule) = rules.find(|rule| matches_rule(rule, attributes)) else { return 0 };
        let stage = format!("{stage:?}");
        if list(&self.policy, "omitStages").chain(list(rule, "omitStages")).any(|omitted| omitted == stage) {
            return 0;
        }
        LEVELS.iter().position(|level| rule["level"] == *level).unwrap_or(0)
    }
}

/// The data of an audit event.
struct EventDetails<'a> {
    /// Makes its id unique.
    number: u64,
    uri: String,
    agent: &'a str,
    /// The version of the resource.
    version: &'a str,
    caller: Option<NodeId>,
    received: Time,
}

impl Server {
    /// Logs a request for a resource, as far as the policy requires it.
    pub(super) fn audit(
        &mut self,
        number: u64,
        task: &Task,
        stage: Stage,
        result: Option<&Result<Object, Status>>,
        out: &mut Out,
    ) {
        if self.config.audit.path.is_none() || task.is_resumed || matches!(task.caller, Caller::Part { .. }) {
            return;
        }
        let request = &task.request;
        let attributes = Attributes::of(request);
        let level = self.config.audit.level(&attributes, stage);
        if level == 0 {
            return;
        }
        let caller = task.caller.address().map(|(node, _)| node);
        let details = EventDetails {
            number,
            uri: uri(request),
            agent: &request.agent,
            version: &request.version,
            caller,
            received: task.received(),
        };
        let mut event = self.event(level, stage, &attributes, &details);
        if let Some(name) = created(request, result) {
            event["objectRef"]["name"] = name.into();
        }
        if !request.options.credential.is_empty() {
            let credential = json!([request.options.credential]);
            event["user"]["extra"] = json!({ "authentication.kubernetes.io/credential-id": credential });
        }
        if let Some(result) = result {
            event["responseStatus"] = match result {
                Ok(_) if Self::is_exec(request) => json!({ "metadata": {}, "code": 101 }),
                Ok(_) => json!({ "metadata": {}, "code": if request.verb == Verb::Create { 201 } else { 200 } }),
                Err(status) => {
                    let mut status = status.to_value();
                    for field in ["kind", "apiVersion"] {
                        status.as_object_mut().and_then(|fields| fields.remove(field));
                    }
                    status
                }
            };
        }
        if let Some(body) = request.body.as_ref().filter(|body| level > 1 && !body.is_null() && !Self::is_exec(request))
        {
            event["requestObject"] = (**body).clone();
        }
        match result.filter(|_| level > 2) {
            Some(Ok(object)) if !object.is_null() => event["responseObject"] = (**object).clone(),
            Some(Err(status)) => event["responseObject"] = status.to_value(),
            _ => {}
        }
        self.write_event(event, stage, out);
    }

    /// Logs a stage of a request for a stream to a container.
    pub(super) fn audit_stream(&mut self, number: u64, stage: Stage, out: &mut Out) {
        if let Some(task) = self.tasks.get(&number).filter(|_| self.config.audit.path.is_some()).cloned() {
            self.audit(number, &task, stage, Some(&Ok(Value::Null.into())), out);
        }
    }

    /// Logs a request for a path that is not a resource, with the status code of the response.
    pub(super) fn audit_path(
        &mut self,
        attributes: &Attributes,
        (node, id): (NodeId, u64),
        uri: &str,
        code: u16,
        out: &mut Out,
    ) {
        let stage = Stage::ResponseComplete;
        let level = self.config.audit.level(attributes, stage);
        if level > 0 {
            let details = EventDetails {
                number: id,
                uri: uri.to_owned(),
                agent: "kubectl",
                version: "",
                caller: Some(node),
                received: self.now,
            };
            let mut event = self.event(level, stage, attributes, &details);
            event["responseStatus"] = json!({ "metadata": {}, "code": code });
            self.write_event(event, stage, out);
        }
    }

    fn event(&self, level: usize, stage: Stage, attributes: &Attributes, details: &EventDetails) -> Value {
        let EventDetails { number, uri, agent, version, caller, received } = details;
        let digest = Sha256::digest(format!("{} {number} {}", self.config.hostname, received.0));
        let hex: String = digest.iter().take(16).map(|byte| format!("{byte:02x}")).collect();
        let id = format!("{}-{}-4{}-a{}-{}", &hex[..8], &hex[8..12], &hex[13..16], &hex[17..20], &hex[20..]);
        let address = self.config.kubelets.iter().find(|(_, node)| Some(*node) == *caller);
        let address = address.map_or(self.config.address.as_str(), |(address, _)| address.as_str());
        let described = |user: &User| json!({ "username": user.name, "groups": groups(user).collect::<Value>() });
        let mut event = json!({
            "kind": "Event", "apiVersion": "audit.k8s.io/v1", "level": LEVELS[level], "auditID": id,
            "stage": format!("{stage:?}"), "requestURI": uri, "verb": attributes.verb,
            "user": described(sender(attributes.user)), "sourceIPs": [address],
            "userAgent": format!("{agent}/{} (linux/amd64) kubernetes/{:.7}", self.config.version, BUILD.commit),
        });
        // A request is impersonated after it has been received.
        if attributes.user.impersonator.is_some() && stage != Stage::RequestReceived {
            let fields = event.make_object();
            let at = fields.keys().take_while(|name| *name != "sourceIPs").count();
            fields.insert_at(at, "impersonatedUser", described(attributes.user));
        }
        if attributes.path.is_empty() {
            let mut object = json!({ "resource": attributes.resource });
            for (field, text) in [
                ("namespace", attributes.namespace),
                ("name", attributes.name),
                ("apiGroup", attributes.group),
                ("apiVersion", version),
                ("subresource", attributes.subresource),
            ] {
                if !text.is_empty() {
                    object[field] = text.into();
                }
            }
            event["objectRef"] = object;
        }
        event["responseStatus"] = Value::Null;
        event["requestReceivedTimestamp"] = self.clock.micros(*received).into();
        event
    }

    fn write_event(&mut self, mut event: Value, stage: Stage, out: &mut Out) {
        let Some(path) = self.config.audit.path.clone() else { return };
        // The timestamps are at the end of the event.
        let received = event.as_object_mut().and_then(|event| event.remove("requestReceivedTimestamp"));
        event["requestReceivedTimestamp"] = received.unwrap_or_default();
        event["stageTimestamp"] = self.clock.micros(self.now).into();
        if stage == Stage::RequestReceived {
            event.as_object_mut().and_then(|event| event.remove("responseStatus"));
        } else {
            let message = event["responseStatus"]["message"].as_str().unwrap_or_default();
            let decision = if message.contains("forbidden: User") { "forbid" } else { "allow" };
            event["annotations"] =
                json!({ "authorization.k8s.io/decision": decision, "authorization.k8s.io/reason": "" });
        }
        if path == OUTPUT {
            return self.printed.push(event.to_string());
        }
        out.send(kube_runtime::addresses::HOST, Msg::Append { path, text: format!("{event}\n") });
    }
}

/// The name of a created object, which the URL does not contain.
fn created(request: &Request, result: Option<&Result<Object, Status>>) -> Option<String> {
    let named = |object: &Object| Some(object.name().to_owned()).filter(|name| !name.is_empty());
    let is_new = request.verb == Verb::Create && request.name.is_empty();
    let stored = || result.and_then(|result| result.as_ref().ok()).and_then(named);
    is_new.then(|| stored().or_else(|| request.body.as_ref().and_then(named))).flatten()
}

/// The URL of a request, with its query.
fn uri(request: &Request) -> String {
    let options = &request.options;
    let forced = matches!(request.verb, Verb::Patch(Patch::Apply { force: true }));
    let number = |number: i64| if number > 0 { number.to_string() } else { String::new() };
    let pairs = [
        ("fieldManager", options.field_manager.to_string()),
        ("fieldSelector", options.field_selector.to_string()),
        ("fieldValidation", options.field_validation.to_string()),
        ("force", if forced { "true".into() } else { String::new() }),
        ("labelSelector", options.label_selector.to_string()),
        ("limit", number(options.limit)),
        ("resourceVersion", options.resource_version.to_string()),
        ("timeoutSeconds", number(options.timeout_seconds)),
        ("watch", if request.verb == Verb::Watch { "true".into() } else { String::new() }),
    ];
    let pairs = pairs.into_iter().filter(|(_, value)| !value.is_empty());
    let mut query: Vec<String> = pairs.map(|(name, value)| format!("{name}={}", value.replace('=', "%3D"))).collect();
    if let Some(stream) = request.body.as_ref().filter(|_| matches!(request.subresource.as_ref(), "exec" | "attach")) {
        let words = stream.list("/command").iter().filter_map(Value::as_str);
        query.extend(words.map(|word| format!("command={}", net::escape_query(word))));
        query.push(format!("container={}", stream.text("/container")));
        let (stdin, tty) = (stream.flag("/stdin"), stream.flag("/tty"));
        let flags = [("stderr", !tty), ("stdin", stdin), ("stdout", true), ("tty", tty)];
        query.extend(flags.iter().filter(|(_, is_on)| *is_on).map(|(name, _)| format!("{name}=true")));
    }
    if query.is_empty() { request.path() } else { format!("{}?{}", request.path(), query.join("&")) }
}

#[cfg(test)]
mod tests {
    use super::*;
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
