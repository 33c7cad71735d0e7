//! What a request is for, as far as it matters outside of the world.

use kube_apiserver::{Query, split_target};

/// The path and the query, decoded as the API server decodes them.
pub struct Target {
    parts: Vec<String>,
    pub query: Query,
}

impl Target {
    pub fn of(target: &str) -> Self {
        let (parts, query) = split_target(target);
        Self { parts, query }
    }

    pub fn parts(&self) -> Vec<&str> {
        self.parts.iter().map(String::as_str).collect()
    }

    /// Whether it needs no credentials.
    pub fn is_public(&self) -> bool {
        matches!(self.parts()[..], ["version"] | ["healthz" | "livez" | "readyz", ..])
    }

    pub fn is_openapi(&self) -> bool {
        matches!(self.parts()[..], ["openapi", "v2"] | ["openapi", "v3", ..])
    }

    pub fn is_watch(&self) -> bool {
        self.query.flag("watch") || matches!(self.parts()[..], ["api", _, "watch", ..] | ["apis", _, _, "watch", ..])
    }

    /// The group, the resource and the subresource.
    pub fn resource(&self) -> Option<(&str, &str, &str)> {
        let parts = self.parts();
        let (group, rest) = match &parts[..] {
            ["api", _, rest @ ..] => ("", rest),
            ["apis", group, _, rest @ ..] => (*group, rest),
            _ => return None,
        };
        match rest.strip_prefix(&["watch"]).unwrap_or(rest) {
            ["namespaces", _, part @ ("status" | "finalize")] => Some((group, "namespaces", *part)),
            ["namespaces", _, resource, rest @ ..] | [resource, rest @ ..] => {
                Some((group, *resource, rest.get(1).copied().unwrap_or_default()))
            }
            [] => None,
        }
    }
}

#[test]
fn another_spelling_of_a_path_means_the_same() {
    for path in ["/api/v1/namespaces/a/pods/b/exec", "//api/v1/watch/namespaces/a/pods/b/%65xec/more?x"] {
        assert_eq!(Target::of(path).resource(), Some(("", "pods", "exec")));
    }
    let paths = ["/readyz/etcd?verbose", "/version/", "/metrics?/healthz", "/api/v1/nodes/a/proxy/healthz", "/"];
    assert_eq!(paths.map(|path| Target::of(path).is_public()), [true, true, false, false, false]);
}
