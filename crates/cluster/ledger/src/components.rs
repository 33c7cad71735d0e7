//! The notices for a component or a network plugin in an ordinary pod, and for the kernel's settings that pods need.

use json::Value;
use kube_runtime::network_plugins::{BRIDGE_FILTER, CONFIG_FOLDER, IP_FORWARD, NetworkPlugin, mounts_config_folder};

/// The notices for a stored pod or workload.
pub(crate) fn of_workload(object: &Value) -> Vec<String> {
    let metadata = &object["metadata"];
    let is_static = metadata["uid"].is_null() || !metadata["annotations"]["kubernetes.io/config.mirror"].is_null();
    if is_static {
        return Vec::new();
    }
    let spec = if object["kind"] == "Pod" { &object["spec"] } else { &object["spec"]["template"]["spec"] };

    let mut found = Vec::new();
    for container in spec["containers"].items() {
        let words: Vec<&str> = container["command"].texts().chain(container["args"].texts()).collect();
        let Some((program, flags)) = words.split_first() else { continue };
        let name = container_api::base_name(program);
        let place = match name {
            _ if flags.iter().any(|flag| ["-h", "--help", "--version"].contains(flag)) => continue,
            "kube-apiserver" | "kube-controller-manager" => "as a static pod of a control plane node",
            "kube-proxy" if metadata["namespace"] != "kube-system" => "in the namespace kube-system",
            "kube-proxy" | "kube-scheduler" => {
                found.extend(crate::settings::of_flags(name, flags));
                continue;
            }
            _ => continue,
        };
        found.push(format!(
            "Kubarium runs {name} only {place}, or from a shell or a unit: in this pod, it checks its flags and then \
             does nothing."
        ));
    }

    if object["kind"] == "DaemonSet" && mounts_config_folder(spec) && NetworkPlugin::from_pod_spec(spec).is_none() {
        found.push(format!(
            "Kubarium does not know this network plugin: a node gets a network once the pod runs, but no file in \
             {CONFIG_FOLDER}; Flannel, Calico and Weave write theirs."
        ));
    }
    found
}

/// The notices for the kernel of a node that has a pod network. `files` are the node's files by path.
pub fn of_kernel(files: &[(String, Vec<u8>)]) -> Vec<String> {
    if !files.iter().any(|(path, _)| path.starts_with(CONFIG_FOLDER)) {
        return Vec::new();
    }
    let is_on = |setting: &str| files.iter().any(|(path, value)| path == setting && value.trim_ascii() == b"1");

    let effects = [
        (IP_FORWARD, "net.ipv4.ip_forward=0", "a real node forwards no packets from or to its pods"),
        (
            BRIDGE_FILTER,
            "a bridge without br_netfilter and net.bridge.bridge-nf-call-iptables=1",
            "on a real bridge, pods cannot use a Service whose endpoint is on their own node",
        ),
    ];
    let notice = |(_, what, effect)| format!("Kubarium does not simulate {what}: all packets arrive, but {effect}.");
    effects.into_iter().filter(|(setting, ..)| !is_on(setting)).map(notice).collect()
}
