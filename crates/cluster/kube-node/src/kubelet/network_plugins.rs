//! What the agents of Flannel, Calico and Weave do on their node: they install a configuration and programs, which stay
//! when the add-on is deleted. Their containers only rest, so the kubelet does this for them.

use super::actor::Kubelet;
use super::config::Source;
use super::volumes::keys;
use super::worker::{Lifecycle, PodWorker};
use container_api::PLUGIN_FOLDER;
use json::{Value, json};
use kube_runtime::addresses::HOST;
use kube_runtime::client::Out;
use kube_runtime::network_plugins::{BRIDGE_FILTER, FLANNEL_SUBNET, NetworkPlugin, mounts_config_folder};
use kube_runtime::{Log, Msg};
use sim::Time;
use std::net::Ipv4Addr;

/// The content of a file in a pod's ConfigMaps.
fn mounted_file(worker: &PodWorker, name: &str) -> Option<Vec<u8>> {
    let mut files = worker.pod.list("/spec/volumes").iter().flat_map(|volume| keys(&worker.read, volume, 0));
    Some(files.find(|file| file.path == name)?.content)
}

/// The configuration that an agent installs.
fn network_config(plugin: NetworkPlugin, worker: &PodWorker, node: &str) -> Option<String> {
    let (name, main) = match plugin {
        NetworkPlugin::Flannel => return String::from_utf8(mounted_file(worker, "cni-conf.json")?).ok(),
        NetworkPlugin::Weave => ("weave", json!({ "name": "weave", "type": "weave-net", "hairpinMode": true })),
        NetworkPlugin::Calico => (
            "k8s-pod-network",
            json!({ "type": "calico", "datastore_type": "kubernetes", "nodename": node,
                "ipam": { "type": "calico-ipam" }, "policy": { "type": "k8s" } }),
        ),
    };
    let portmap = json!({ "type": "portmap", "snat": true, "capabilities": { "portMappings": true } });
    Some(format!(
        "{{\n  \"name\": \"{name}\",\n  \"cniVersion\": \"0.3.1\",\n  \"plugins\": [\n    {main},\n    {portmap}\n  ]\n}}\n"
    ))
}

/// The content of [`FLANNEL_SUBNET`] (`flannel-io/flannel`, `pkg/subnet/kube`).
///
/// # Errors
/// Why Flannel cannot get the range of its node.
fn flannel_subnet(worker: &PodWorker, node: &str) -> Result<String, String> {
    let stored = worker.read.get(&(Source::Node, node.to_owned())).and_then(Option::as_ref);
    let range = stored.map_or("", |node| node.text("/spec/podCIDR"));
    let subnet = cidr::parse_v4(range).ok_or_else(|| format!("node {node:?} pod cidr not assigned"))?;

    let config: Option<Value> = mounted_file(worker, "net-conf.json").and_then(|text| json::from_slice(&text).ok());
    let network = config.as_ref().and_then(|config| config["Network"].as_str()).unwrap_or(range);
    if !cidr::is_in(&subnet.network().to_string(), network) {
        return Err(format!(
            "subnet {network:?} specified in the flannel net config doesn't contain {range:?} PodCIDR of the {node:?} node"
        ));
    }

    let gateway = Ipv4Addr::from(u32::from(subnet.network()).saturating_add(1));
    let length = subnet.prefix_len();
    Ok(format!("FLANNEL_NETWORK={network}\nFLANNEL_SUBNET={gateway}/{length}\nFLANNEL_MTU=1450\nFLANNEL_IPMASQ=true\n"))
}

impl Kubelet {
    /// Does the first steps of a container that has just started, if it is the agent of a network plugin.
    pub(super) fn start_network_agent(&mut self, now: Time, uid: &str, name: &str, out: &mut Out) {
        let Some(worker) = self.workers.get(uid).filter(|worker| mounts_config_folder(&worker.pod["spec"])) else {
            return;
        };
        let Some(plugin) = worker.container(name).and_then(NetworkPlugin::from_container) else { return };
        let config = network_config(plugin, worker, &self.config.name);
        let subnet = (plugin == NetworkPlugin::Flannel).then(|| flannel_subnet(worker, &self.config.name));

        for program in plugin.programs() {
            let path = format!("{PLUGIN_FOLDER}/{program}");
            if !self.setup.disk.has(&path) {
                self.write_file(&path, Some(format!("\x7fELF {program}\n")), out);
            }
        }
        if config.is_some() {
            self.write_file(plugin.config_path(), config, out);
        }

        let (source, error) = match subnet {
            None => return,
            Some(_) if !self.setup.disk.has(BRIDGE_FILTER) => (
                "main.go:269",
                format!("Failed to check br_netfilter: stat {BRIDGE_FILTER}: no such file or directory"),
            ),
            Some(Err(why)) => ("main.go:367", format!("Error registering network: failed to acquire lease: {why}")),
            Some(Ok(subnet)) => {
                // The Node may have got its range just now.
                self.node.sync_now(now);
                return self.write_file(FLANNEL_SUBNET, Some(subnet), out);
            }
        };
        let mut log = Log::new(self.client.clock());
        log.error(now, source, &error);
        self.runtime.exit_at_once(now, uid, name, log.lines());
    }

    /// Removes the agents' files in `/run` after a reboot.
    pub(super) fn clear_run_folder(&mut self, out: &mut Out) {
        if std::mem::take(&mut self.setup.has_rebooted) {
            self.write_file(FLANNEL_SUBNET, None, out);
        }
    }

    /// Whether the node has a pod with the agent of a plugin.
    pub(super) fn has_agent(&self, plugin: NetworkPlugin) -> bool {
        let mut active = self.workers.values().filter(|worker| worker.lifecycle == Lifecycle::Active);
        active.any(|worker| NetworkPlugin::from_pod_spec(&worker.pod["spec"]) == Some(plugin))
    }

    /// Writes a file on the node, or removes it without `content`.
    fn write_file(&mut self, path: &str, content: Option<String>, out: &mut Out) {
        let bytes = content.as_deref().map(str::as_bytes);
        if self.setup.disk.file(path) == bytes {
            return;
        }

        self.setup.disk.replace(path, bytes);
        out.send(HOST, Msg::Write { path: path.to_owned(), content });
    }
}
