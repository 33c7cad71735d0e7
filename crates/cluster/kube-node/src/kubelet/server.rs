//! The kubelet's own server, as far as it does not run programs in containers (`pkg/kubelet/server/server.go`). Clients
//! reach it through the API server, at `/api/v1/nodes/NAME/proxy/`, or directly: see [`super::visitors`].

use super::actor::Kubelet;
use super::worker::Lifecycle;
use container_api::Channel;
use json::{Value, json};
use kube_runtime::Msg;
use kube_runtime::client::Out;
use kube_runtime::feature_gates;
use kube_runtime::host::{Exec, HostMsg};
use sim::{NodeId, Time};
use sorted::SortedSet;

/// The values of a `KubeletConfiguration` that a file does not need to contain
/// (`pkg/kubelet/apis/config/v1beta1/defaults.go`).
const DEFAULTS: &str = include_str!("defaults.json");
const JSON: &str = "application/json";
pub(super) const TEXT: &str = "text/plain; charset=utf-8";
const METRICS: &str = "text/plain; version=0.0.4; charset=utf-8";
/// The directory that is served at `/logs/`.
const LOGS: &str = "/var/log/";

/// A response: its status code, content type and body.
pub(super) type Reply = (u16, &'static str, String);

pub(super) fn not_found() -> Reply {
    (404, TEXT, "404 page not found\n".to_owned())
}

/// The parts of the path in a request.
pub(super) fn parts(target: &str) -> Vec<&str> {
    target.split('?').next().unwrap_or_default().split('/').filter(|part| !part.is_empty()).collect()
}

impl Kubelet {
    /// Responds to a request to the kubelet itself.
    pub(super) fn serve(&mut self, now: Time, client: NodeId, id: u64, exec: &Exec, out: &mut Out) {
        if self.has_no_certificate() {
            let why = "remote error: tls: internal error".to_owned();
            return out.send(client, Msg::from(HostMsg::Refused { id, why }));
        }
        let target = exec.command.first().and_then(|request| request.split(' ').nth(1)).unwrap_or_default();
        let parts = parts(target);
        let mut respond = |code: u16, kind: &str, body: &str| {
            let reason = if code == 200 { "OK" } else { "Not Found" };
            let text = format!("HTTP/1.1 {code} {reason}\r\nContent-Type: {kind}\r\n\r\n{body}");
            out.send(client, Msg::from(HostMsg::Output { id, channel: Channel::Out, data: text.into() }));
        };
        if let Some((kind, disk)) = self.report(&parts) {
            respond(200, kind, "");
            return self.forward_report(client, id, disk, out);
        }
        let (code, kind, body) = self.page(now, &parts);
        respond(code, kind, &body);
        out.send(client, Msg::from(HostMsg::Exited { id, result: Ok(0) }));
    }

    /// The content type of a page with the usage of containers, which the host knows, and what the host needs for it.
    pub(super) fn report(&self, parts: &[&str]) -> Option<(&'static str, Option<(u64, u64)>)> {
        match parts {
            ["metrics", "resource"] => Some((METRICS, None)),
            ["stats", "summary"] => Some((JSON, Some(self.disk_usage()))),
            _ => None,
        }
    }

    /// Any other page.
    pub(super) fn page(&self, now: Time, parts: &[&str]) -> Reply {
        match parts {
            ["healthz"] | ["healthz", "ping" | "log" | "syncloop"] => (200, TEXT, "ok".to_owned()),
            ["configz"] => (200, JSON, json!({ "kubeletconfig": self.configuration() }).to_string()),
            ["pods"] => (200, JSON, self.pod_list()),
            ["metrics"] => (200, METRICS, self.metrics(now)),
            ["logs", rest @ ..] => self.logs_at(&rest.join("/"), now),
            ["containerLogs", namespace, pod, container] => match self.log_text(now, namespace, pod, container) {
                Ok(text) => (200, TEXT, text),
                Err(why) => (404, TEXT, why + "\n"),
            },
            _ => not_found(),
        }
    }

    /// The configuration in use, with its defaults.
    fn configuration(&self) -> Value {
        let own = &self.setup.settings.all;
        let mut config = json::from_str(DEFAULTS).unwrap_or_default();
        merge(&mut config, own);
        config["maxPods"] = self.config.max_pods.into();
        if !self.setup.settings.signs_serving && own.get("tlsCertFile").is_none() {
            config["tlsCertFile"] = "/var/lib/kubelet/pki/kubelet.crt".into();
            config["tlsPrivateKeyFile"] = "/var/lib/kubelet/pki/kubelet.key".into();
        }
        config
    }

    /// The pods of this node with their current state.
    fn pod_list(&self) -> String {
        let workers = self.workers.values().filter(|worker| worker.lifecycle < Lifecycle::Removed);
        let pods = workers.map(|worker| Self::api_pod(&self.client, worker).unwrap_or(&worker.pod));
        let pods: Vec<Value> = pods.map(|pod| (**pod).clone()).collect();
        json!({ "kind": "PodList", "apiVersion": "v1", "metadata": {}, "items": pods }).to_string()
    }

    fn metrics(&self, now: Time) -> String {
        let containers = || self.runtime.sandboxes.values().flat_map(|sandbox| &sandbox.containers);
        let running = containers().filter(|container| container.is_running(now)).count();
        let exited = containers().count() - running;
        let pods = self.runtime.sandboxes.values().filter(|sandbox| sandbox.has_running(now)).count();
        let (node, version) = (&self.config.name, &self.config.version);
        let config = self.configuration();
        let set = config["featureGates"].as_object().into_iter().flatten();
        let set: Vec<(String, bool)> = set.map(|(name, is_on)| (name.to_string(), *is_on == true)).collect();
        let gates: String =
            feature_gates::metric(&set).iter().map(|gate| format!("kubernetes_feature_enabled{gate}\n")).collect();
        format!(
            "# HELP kubelet_node_name The node's name. The count is always 1.\n\
             # TYPE kubelet_node_name gauge\n\
             kubelet_node_name{{node=\"{node}\"}} 1\n\
             # HELP kubelet_running_containers Number of containers by state.\n\
             # TYPE kubelet_running_containers gauge\n\
             kubelet_running_containers{{container_state=\"exited\"}} {exited}\n\
             kubelet_running_containers{{container_state=\"running\"}} {running}\n\
             # HELP kubelet_running_pods Number of pods with a running container.\n\
             # TYPE kubelet_running_pods gauge\n\
             kubelet_running_pods {pods}\n\
             # HELP kubernetes_build_info The release of this program.\n\
             # TYPE kubernetes_build_info gauge\n\
             kubernetes_build_info{{git_version=\"{version}\",major=\"1\",platform=\"linux/amd64\"}} 1\n\
             # HELP kubernetes_feature_enabled Whether a feature gate is on.\n\
             # TYPE kubernetes_feature_enabled gauge\n\
             {gates}"
        )
    }

    /// A file or directory with logs of containers.
    fn logs_at(&self, path: &str, now: Time) -> Reply {
        let mut names: SortedSet<String> =
            if path.is_empty() { ["containers/", "pods/"].map(str::to_owned).into() } else { SortedSet::default() };
        let folder = if path.is_empty() { String::new() } else { format!("{path}/") };
        for file in self.log_files(now) {
            for place in [&file.path, &file.link].into_iter().filter_map(|place| place.strip_prefix(LOGS)) {
                if place == path {
                    return (200, TEXT, file.content);
                }
                if let Some(inside) = place.strip_prefix(&folder) {
                    names.insert(inside.split_once('/').map_or(inside.to_owned(), |(name, _)| format!("{name}/")));
                }
            }
        }
        if names.is_empty() {
            return not_found();
        }
        let lines: String = names.iter().map(|name| format!("<a href=\"{name}\">{name}</a>\n")).collect();
        let head = "<!doctype html>\n<meta name=\"viewport\" content=\"width=device-width\">\n";
        (200, "text/html; charset=utf-8", format!("{head}<pre>\n{lines}</pre>\n"))
    }
}

/// Replaces defaults with the values of a file. A duration of zero stands for the default.
pub(super) fn merge(config: &mut Value, own: &Value) {
    for (name, value) in own.as_object().into_iter().flatten() {
        // Thresholds are a map, which replaces the default one.
        let is_part = config[name].is_object() && value.is_object() && name != "evictionHard";
        match value.as_str() {
            _ if matches!(name.as_str(), "apiVersion" | "kind") || value.is_null() => {}
            Some("" | "0s") => {}
            _ if is_part => merge(&mut config[name], value),
            _ => config[name] = value.clone(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kubelet_configuration_keeps_the_defaults_of_omitted_fields() {
        let mut config: Value = json::from_str(DEFAULTS).expect("it is JSON");
        let own = json!({ "kind": "KubeletConfiguration", "syncFrequency": "0s", "maxPods": 9,
            "evictionHard": { "memory.available": "5%" }, "authentication": { "x509": { "clientCAFile": "ca" } } });
        merge(&mut config, &own);
        assert_eq!(config["authentication"]["webhook"]["cacheTTL"], "2m0s");
        assert_eq!(config["authentication"]["x509"]["clientCAFile"], "ca");
        assert_eq!((&config["maxPods"], &config["syncFrequency"]), (&json!(9), &json!("1m0s")));
        assert_eq!(config["evictionHard"], own["evictionHard"]);
        assert!(config["kind"].is_null(), "{config}");
    }
}
