//! The configuration of the pod network and its plugins (`containerd/go-cni`, `opts.go`; `containernetworking/cni`).

use super::startup::Disk;
use container_api::PLUGIN_FOLDER;
use json::{Value, json};
use kube_runtime::network_plugins::{CONFIG_FOLDER, FLANNEL_SUBNET, NetworkPlugin};

/// The versions of the specification that the plugins support.
const VERSIONS: [&str; 7] = ["0.1.0", "0.2.0", "0.3.0", "0.3.1", "0.4.0", "1.0.0", "1.1.0"];

/// The first configuration as a list of plugins; `None` if there is none, or if it is invalid.
pub(super) fn load(disk: &Disk) -> Option<Value> {
    let is_read = |path: &str| [".conf", ".conflist", ".json"].iter().any(|ending| path.ends_with(ending));
    let (path, content) = disk.inside(CONFIG_FOLDER).find(|(path, _)| is_read(path))?;
    let mut config = json::from_slice(content).ok()?;
    if !path.ends_with(".conflist") {
        config = json!({ "name": config["name"], "cniVersion": config["cniVersion"], "plugins": [config] });
    }
    let plugins = config["plugins"].as_array().filter(|all| !all.is_empty())?;
    (config["name"].is_string() && plugins.iter().all(|plugin| plugin["type"].is_string())).then_some(config)
}

/// Runs the plugins for a new sandbox. Returns the range from which `host-local` takes addresses; `None` if it is
/// that of the Node. `has_agent` tells whether an add-on has its pod on the node.
///
/// # Errors
/// The message of the first plugin that fails.
pub(super) fn add(disk: &Disk, has_agent: &dyn Fn(NetworkPlugin) -> bool) -> Result<Option<String>, String> {
    let Some(config) = &disk.network else { return Ok(None) };
    let (version, mut range) = (config["cniVersion"].as_str().unwrap_or(VERSIONS[0]), None);
    let mut has_add_on = false;
    let loopback = json!({ "type": "loopback" });
    for plugin in config["plugins"].items().iter().chain([&loopback]) {
        let (ipam, failed) =
            (&plugin["ipam"], |why: &str| format!("plugin type={} failed (add): {why}", plugin["type"]));
        let mut programs = [plugin, ipam].into_iter().filter_map(|part| part["type"].as_str());
        if let Some(name) = programs.find(|name| !disk.has(&format!("{PLUGIN_FOLDER}/{name}"))) {
            return Err(failed(&format!("failed to find plugin {name:?} in path [{PLUGIN_FOLDER}]")));
        }
        if !VERSIONS.contains(&version) {
            let supported = VERSIONS.join("\" \"");
            return Err(failed(&format!(
                "incompatible CNI versions; config is {version:?}, plugin supports [\"{supported}\"]"
            )));
        }
        if let Some(add_on) = NetworkPlugin::from_type(plugin["type"].text()) {
            range = add_on_range(add_on, disk, has_agent(add_on)).map_err(|why| failed(&why))?;
            has_add_on = true;
        } else if ipam["type"] == "host-local" {
            let subnet = ipam["ranges"][0][0]["subnet"].as_str().or(ipam["subnet"].as_str());
            let subnet = subnet.ok_or_else(|| failed("no IP ranges specified"))?;
            super::network::parse(subnet).ok_or_else(|| failed(&format!("invalid CIDR address: {subnet}")))?;
            range.get_or_insert_with(|| subnet.to_owned());
        }
    }
    if range.is_none() && !has_add_on {
        return Err("failed to find network info for sandbox".to_owned());
    }
    Ok(range)
}

/// Runs the plugin of an add-on. Returns the node's range, unless the add-on uses that of the Node.
///
/// # Errors
/// The plugin lacks something from its agent, or the permissions that were deleted with it.
fn add_on_range(add_on: NetworkPlugin, disk: &Disk, has_agent: bool) -> Result<Option<String>, String> {
    match add_on {
        NetworkPlugin::Flannel => {
            let unreadable = |why| {
                format!("failed to load flannel 'subnet.env' file: {why}. Check the flannel pod log for this node.")
            };
            let text = String::from_utf8_lossy(disk.process.read(FLANNEL_SUBNET).map_err(unreadable)?);
            let subnet = text.lines().find_map(|line| cidr::parse_v4(line.strip_prefix("FLANNEL_SUBNET=")?));
            let subnet = subnet.ok_or_else(|| format!("{FLANNEL_SUBNET} is missing FLANNEL_SUBNET"))?;
            Ok(Some(subnet.trunc().to_string()))
        }
        _ if has_agent => Ok(None),
        NetworkPlugin::Calico => {
            Err("error getting ClusterInformation: connection is unauthorized: Unauthorized".into())
        }
        NetworkPlugin::Weave => {
            Err("unable to allocate IP address: dial tcp 127.0.0.1:6784: connect: connection refused".into())
        }
    }
}
