//! The few words that travel with a message on the diagram.

use etcd::rpc::Request as EtcdRequest;
use kube_api::{EventKind, Request, Verb};
use kube_runtime::Msg;
use net::Message;
use protocol::Gist;

/// Summarizes a message.
pub(crate) fn of(msg: &Msg) -> Gist {
    let (words, is_change) = match msg {
        Msg::Call { request, .. } => call(request),
        Msg::Event { kind, object, .. } => {
            let what = match kind {
                EventKind::Added => "added",
                EventKind::Modified => "changed",
                EventKind::Deleted => "deleted",
                EventKind::Bookmark => return Gist::default(),
            };
            (format!("{} {what}", object.kind()), !matches!(object.kind(), "Lease" | "Event"))
        }
        Msg::Net(Message::Call { request: net::Request::Http(http), .. }) => {
            over_http(&http.method, &http.target).unwrap_or_default()
        }
        Msg::Net(Message::Call { request: net::Request::Etcd(request), .. }) => {
            let is_write = matches!(request, EtcdRequest::Put(_) | EtcdRequest::DeleteRange(_) | EtcdRequest::Txn(_));
            (request.name().to_owned(), is_write)
        }
        Msg::Host(msg) if !msg.is_answer() => (msg.kind().to_owned(), false),
        _ => return Gist::default(),
    };
    Gist { words, is_change }
}

/// Names a request as the rules of RBAC do: `patch pods/status`.
fn call(request: &Request) -> (String, bool) {
    let Request { verb, resource, subresource, .. } = request;
    let words = match (&**subresource, &request.body) {
        ("binding", Some(binding)) => format!("bind pod to {}", binding.text("/target/name")),
        ("", _) if resource.is_empty() => String::new(),
        ("", _) => format!("{} {resource}", verb.name()),
        _ => format!("{} {resource}/{subresource}", verb.name()),
    };
    let is_read = matches!(verb, Verb::Get | Verb::List | Verb::Watch);
    // Controllers update the status of their objects after every step, and kubelets that of their nodes.
    let is_bookkeeping = subresource == "status" && resource != "pods";
    (words, !is_read && !is_bookkeeping && !matches!(&**resource, "leases" | "events"))
}

/// Names a request of `kubectl` in the same way; `None` if its path is not that of a resource.
fn over_http(method: &str, target: &str) -> Option<(String, bool)> {
    let parts: Vec<&str> = target.split('?').next()?.trim_matches('/').split('/').collect();
    let parts = match &parts[..] {
        ["api", _, rest @ ..] | ["apis", _, _, rest @ ..] => rest,
        _ => return None,
    };
    let parts = match parts {
        ["namespaces", _, rest @ ..] if !matches!(rest, [] | ["status" | "finalize"]) => rest,
        all => all,
    };
    let verb = match method {
        "POST" => "create",
        "PUT" => "update",
        "PATCH" => "patch",
        "DELETE" => "delete",
        _ if parts.len() > 1 => "get",
        _ if target.contains("watch=true") => "watch",
        _ => "list",
    };
    // The words have to fit on the diagram, and anyone can type a path.
    let resource = parts.first().filter(|_| parts.iter().step_by(2).all(|part| part.len() <= 40))?;
    let part = parts.get(2).map(|part| format!("/{part}")).unwrap_or_default();
    let is_change = !matches!(verb, "get" | "list" | "watch") && !resource.ends_with("reviews");
    Some((format!("{verb} {resource}{part}"), is_change))
}

#[cfg(test)]
mod tests {
    use super::over_http;

    #[test]
    fn a_path_is_named_by_its_verb_and_its_resource() {
        for (method, target, expected) in [
            ("PATCH", "/apis/apps/v1/namespaces/a/deployments/web/scale", Some(("patch deployments/scale", true))),
            ("GET", "/api/v1/namespaces/default/pods?limit=500", Some(("list pods", false))),
            ("DELETE", "/api/v1/namespaces/shop", Some(("delete namespaces", true))),
            ("GET", "/apis/apps/v1", None),
            ("POST", "/login", None),
        ] {
            let found = over_http(method, target);
            assert_eq!(found.as_ref().map(|(words, is_change)| (words.as_str(), *is_change)), expected, "{target}");
        }
    }
}
