//! The admission plugins that are disabled by default (`pkg/kubeapiserver/options/plugins.go`).

use json::Value;

use super::forbidden;
use crate::context::Context;
use kube_api::Status;

const NODE_SELECTOR: &str = "scheduler.alpha.kubernetes.io/node-selector";

/// Applies those plugins to a new pod that are disabled by default.
pub(super) fn admit_pod(context: &Context, pod: &mut Value) -> Result<(), Status> {
    let plugins = &context.config.plugins;
    let name = pod["metadata"]["name"].text().to_owned();
    if plugins.is_enabled("AlwaysPullImages") {
        for list in ["initContainers", "containers"] {
            let containers = pod["spec"].get_mut(list).and_then(Value::as_array_mut);
            containers.into_iter().flatten().for_each(|container| container["imagePullPolicy"] = "Always".into());
        }
    }
    if plugins.is_enabled("PodNodeSelector") {
        let namespace = pod["metadata"]["namespace"].text();
        let namespace = context.cache.get(&format!("/registry/namespaces/{namespace}"));
        let wanted = namespace.and_then(|namespace| namespace.annotation(NODE_SELECTOR)).unwrap_or_default();
        for (label, value) in wanted.split(',').filter_map(|pair| pair.split_once('=')) {
            let (label, value) = (label.trim(), value.trim());
            let own = &pod["spec"]["nodeSelector"][label];
            if !own.is_null() && own != value {
                return Err(forbidden(
                    "pods",
                    &name,
                    "pod node label selector conflicts with its namespace node label selector",
                ));
            }
            pod["spec"]["nodeSelector"][label] = value.into();
        }
    }
    let is_mirror = !pod["metadata"]["annotations"]["kubernetes.io/config.mirror"].is_null();
    if let Some((server, false)) = plugins.images.as_ref().filter(|_| !is_mirror) {
        let host = server.split_once("://").map_or(server.as_str(), |(_, rest)| rest);
        let host = host.split(['/', ':']).next().unwrap_or_default();
        let why = match host.parse::<std::net::IpAddr>() {
            Ok(_) => format!("dial tcp {host}: connect: connection refused"),
            Err(_) => format!("dial tcp: lookup {host}: no such host"),
        };
        return Err(forbidden("pods", &name, &format!("Post \"{server}?timeout=30s\": {why}")));
    }
    Ok(())
}

/// Rejects the external IPs of a Service if `DenyServiceExternalIPs` is enabled.
pub(super) fn admit_service(context: &Context, value: &Value) -> Result<(), Status> {
    let has = !value["spec"]["externalIPs"].as_array().is_none_or(Vec::is_empty);
    if !has || !context.config.plugins.is_enabled("DenyServiceExternalIPs") {
        return Ok(());
    }
    let name = value["metadata"]["name"].text();
    Err(forbidden("services", name, "Use of external IPs is denied by admission control."))
}
