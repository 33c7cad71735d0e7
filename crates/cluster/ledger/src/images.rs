//! The marks for known images whose servers do less than the real ones, and for their settings in ConfigMaps.

use container_api::{Runner, shallow_notice};
use json::Value;

use crate::marks::{Gap, Marks, gap, marks, not_simulated};

/// The directives that nginx accepts and ignores.
pub static NGINX: Gap = gap(
    "auth_basic auth_request expires fastcgi_pass geo grpc_pass limit_conn limit_rate limit_req mirror proxy_cache \
     split_clients stream sub_filter uwsgi_pass",
    "nginx accepts the directive in its configuration, but ignores it.",
);

/// The keys in the ConfigMap of ingress-nginx.
pub(crate) const INGRESS_NGINX: Marks = marks(
    "ingress-nginx-controller",
    "denylist-source-range force-ssl-redirect proxy-body-size proxy-connect-timeout proxy-read-timeout ssl-redirect \
     use-forwarded-headers whitelist-source-range",
)
.gaps(
    &[gap("allow-snippet-annotations", "The controller ignores configuration snippets in annotations.").only("true")],
);

pub(crate) fn of_image(reference: &str) -> Option<String> {
    shallow_notice(reference, Runner::Pod)
}

/// The notice for the options of a server that rests. One that runs gives it itself.
pub(crate) fn of_arguments(container: &Value) -> Option<String> {
    let list = |field: &str| -> Vec<String> { container[field].texts().map(str::to_owned).collect() };
    let image = container["image"].as_str()?;
    let words = container_api::Command { image, command: &list("command"), args: &list("args"), env: &[] }.words();
    container_api::rest(image, &words, false)?;
    container_api::ignored_options(image, &words, true)
}

pub(crate) fn of_config_map(object: &Value) -> Vec<String> {
    let mut found = Vec::new();
    for (key, value) in object["data"].as_object().into_iter().flatten() {
        if object["metadata"]["name"] == INGRESS_NGINX.subject {
            found.extend(INGRESS_NGINX.notice(key, value, &|| format!("the setting {key} of ingress-nginx")));
        }
        let text = value.as_str().filter(|text| text.contains("location ") || text.contains("server {"));
        let directives = text.into_iter().flat_map(container_api::nginx::directive_names);
        let ignored = directives.filter(|name| NGINX.names.split(' ').any(|known| known == name));
        found.extend(ignored.map(|name| not_simulated(&format!("the directive {name}"), NGINX.instead)));
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[test]
    fn only_a_shallow_server_gives_a_notice() {
        assert_eq!(
            ["docker.io/library/mongo:8", "redis", "shop"].map(|it| of_image(it).is_some()),
            [true, false, false]
        );
    }

    #[test]
    fn an_ignored_directive_gives_a_notice() {
        let file = "server { # expires 1h;\n location / { add_header A 'b; expires 1 #'; auth_basic on; } }";
        let found = of_config_map(&json!({ "data": { "default.conf": file, "note": "expires today" } }));
        assert!(matches!(&found[..], [one] if one.contains("auth_basic")), "{found:?}");
    }
}
