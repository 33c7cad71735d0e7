//! Gaps that no mark describes, because they depend on several fields of an object.

use json::Value;

/// The macros of CEL that go through a list or a map.
const LOOPS: [&str; 5] = [".all(", ".exists(", ".exists_one(", ".filter(", ".map("];

/// The notice for an object as a whole.
pub(crate) fn of_object(object: &Value) -> Option<String> {
    let metadata = &object["metadata"];
    let mut labels = metadata["labels"].as_object().into_iter().flatten();
    let text = match object["kind"].as_str()? {
        "Namespace" if metadata["name"] == "kube-system" && labels.any(|(key, _)| key.starts_with("pod-security.")) => {
            "Kubarium's CoreDNS has no security context and its kube-proxy no hostPath volumes, so Pod Security finds other \
             violations in these pods than on a real cluster."
        }
        "CustomResourceDefinition"
            if object["spec"]["versions"]
                .as_array()?
                .iter()
                .any(|one| is_costly(&one["schema"]["openAPIV3Schema"])) =>
        {
            "Kubarium does not estimate the cost of validation rules: it accepts a loop over a list without bounds, which a \
             real API server may refuse; set maxItems and maxLength."
        }
        "APIService"
            if object["spec"]["service"].is_object()
                && ["caBundle", "insecureSkipTLSVerify"].iter().all(|field| object["spec"][*field].is_null()) =>
        {
            "Kubarium does not check the certificate of an APIService's server, while on a real cluster its requests fail \
             without caBundle or insecureSkipTLSVerify."
        }
        _ => return None,
    };
    Some(text.to_owned())
}

/// The notice for a container with a `postStart` hook that takes long enough for you to see the difference.
pub(crate) fn of_container(container: &Value) -> Option<String> {
    let text = "Kubarium does not wait for a postStart hook: the container is running and can be ready at once, while a real \
        kubelet shows ContainerCreating until the hook ends; use a startupProbe.";
    container["lifecycle"].get("postStart")?.to_string().contains("sleep").then(|| text.to_owned())
}

/// Whether `kubectl debug` has set a field, and not the learner. The container gives a notice when it lists processes.
pub(crate) fn is_generated(object: &Value, notice: &str) -> bool {
    object["metadata"]["labels"]["app.kubernetes.io/managed-by"] == "kubectl-debug"
        && ["the field hostPID ", "the field hostIPC "].iter().any(|field| notice.contains(field))
}

fn children(schema: &Value) -> impl Iterator<Item = &Value> {
    let properties = schema["properties"].as_object().into_iter().flat_map(|all| all.values());
    properties.chain(schema.get("items")).chain(schema.get("additionalProperties"))
}

/// Whether a rule in a schema has a loop, and a list without bounds in its reach.
fn is_costly(schema: &Value) -> bool {
    let rules = schema["x-kubernetes-validations"].items().iter();
    let loops = rules.filter_map(|rule| rule["rule"].as_str()).any(|rule| LOOPS.iter().any(|name| rule.contains(name)));
    loops && is_unbounded(schema) || children(schema).any(is_costly)
}

fn is_unbounded(schema: &Value) -> bool {
    schema["type"] == "array" && schema["maxItems"].is_null() || children(schema).any(is_unbounded)
}

#[cfg(test)]
mod tests {
    use crate::of_object;
    use json::{Value, json};

    #[test]
    fn only_a_loop_over_a_list_without_bounds_gives_a_notice() {
        let gives = |rule: &str, most: Value| {
            let list = json!({ "type": "array", "maxItems": most, "x-kubernetes-validations": [{ "rule": rule }] });
            let version = json!({ "schema": { "openAPIV3Schema": { "properties": { "names": list } } } });
            super::of_object(&json!({ "kind": "CustomResourceDefinition", "spec": { "versions": [version] } }))
                .is_some()
        };
        let all = "self.all(name, name != '')";
        assert_eq!(
            [gives(all, Value::Null), gives(all, 5.into()), gives("size(self) > 0", Value::Null)],
            [true, false, false]
        );
    }

    #[test]
    fn only_a_slow_hook_gives_a_notice() {
        let count = |command: &str| {
            let container = json!({ "lifecycle": { "postStart": { "exec": { "command": [command] } } } });
            of_object(&json!({ "apiVersion": "v1", "kind": "Pod", "spec": { "containers": [container] } })).len()
        };
        assert_eq!(["sleep", "touch"].map(count), [1, 0]);
    }
}
