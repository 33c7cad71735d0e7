//! The file of `kind create cluster --config` (`pkg/apis/config/v1alpha4`).

use json::Value;

const API_VERSION: &str = "kind.x-k8s.io/v1alpha4";
/// The components of the control plane, by their keys in a ClusterConfiguration.
const COMPONENTS: [(&str, &str); 3] =
    [("apiServer", API_SERVER), ("controllerManager", "kube-controller-manager"), ("scheduler", "kube-scheduler")];
pub const API_SERVER: &str = "kube-apiserver";

pub type Pairs = Vec<(String, String)>;

#[derive(Default)]
pub struct Config {
    pub name: Option<String>,
    pub nodes: Vec<NodeConfig>,
    pub components: Vec<Component>,
    /// The settings that have no effect here.
    pub ignored: Vec<String>,
}

#[derive(Default)]
pub struct NodeConfig {
    pub is_control_plane: bool,
    pub image: Option<String>,
    pub labels: Pairs,
    /// The path on your machine, and the path on the node.
    pub mounts: Pairs,
    /// The port on your machine, and the port on the node.
    pub ports: Vec<(u64, u64)>,
    pub kubelet_flags: Pairs,
}

/// Changes to a static pod of the control plane.
pub struct Component {
    pub name: &'static str,
    pub flags: Pairs,
    /// As in kubeadm's `extraVolumes`.
    pub volumes: Vec<Value>,
}

fn fields(value: &Value) -> impl Iterator<Item = (&str, &Value)> {
    value.as_object().into_iter().flat_map(|fields| fields.iter().map(|(key, value)| (key.as_str(), value)))
}

/// The entries of a map, or of a list with `name` and `value`, as kubeadm's newer format has.
fn pairs(value: &Value) -> Pairs {
    let word = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let listed = value.items().iter().map(|item| (word(&item["name"]), word(&item["value"])));
    fields(value).map(|(key, value)| (key.to_owned(), word(value))).chain(listed).collect()
}

fn joined(value: &Value) -> String {
    pairs(value).iter().map(|(key, value)| format!("{key}={value}")).collect::<Vec<_>>().join(",")
}

fn unknown(field: &str, kind: &str) -> String {
    format!("unable to decode config: yaml: unmarshal errors:\n  field {field} not found in type v1alpha4.{kind}")
}

impl Config {
    pub fn parse(content: &[u8]) -> Result<Self, String> {
        let documents = yaml::documents(&yaml::text(content));
        let documents = documents.map_err(|why| format!("could not determine kind / apiVersion for config: {why}"))?;
        let file = documents.into_iter().next().unwrap_or_default();
        if file["apiVersion"] != API_VERSION {
            return Err(format!("unknown apiVersion: {}", file["apiVersion"].text()));
        }
        if file["kind"] != "Cluster" {
            return Err(format!("unknown kind {} for apiVersion: {API_VERSION}", file["kind"].text()));
        }
        let mut config = Self::default();
        for node in file["nodes"].items() {
            config.add_node(node)?;
        }
        if config.nodes.is_empty() {
            config.add_node(&Value::Null)?;
        }
        if !config.nodes.iter().any(|node| node.is_control_plane) {
            return Err("must have at least one control-plane node".to_owned());
        }
        for (key, value) in fields(&file) {
            match key {
                "apiVersion" | "kind" | "nodes" => {}
                "name" => config.name = value.as_str().map(str::to_owned),
                "featureGates" => {
                    let flag = ("feature-gates".to_owned(), joined(value));
                    COMPONENTS.iter().for_each(|(_, name)| config.component(name).flags.push(flag.clone()));
                    config.nodes.iter_mut().for_each(|node| node.kubelet_flags.push(flag.clone()));
                }
                "runtimeConfig" => config.component(API_SERVER).flags.push(("runtime-config".into(), joined(value))),
                "kubeadmConfigPatches" => value.items().iter().try_for_each(|patch| config.patch(patch, 0))?,
                "networking" => config.ignored.extend(fields(value).map(|(key, _)| format!("networking.{key}"))),
                "kubeadmConfigPatchesJSON6902" | "containerdConfigPatches" | "containerdConfigPatchesJSON6902" => {
                    config.ignored.push(key.to_owned());
                }
                _ => return Err(unknown(key, "Cluster")),
            }
        }
        Ok(config)
    }

    fn component(&mut self, name: &'static str) -> &mut Component {
        let at = self.components.iter().position(|known| known.name == name).unwrap_or_else(|| {
            self.components.push(Component { name, flags: Vec::new(), volumes: Vec::new() });
            self.components.len() - 1
        });
        &mut self.components[at]
    }

    fn add_node(&mut self, given: &Value) -> Result<(), String> {
        let mut node = NodeConfig { is_control_plane: given["role"] != "worker", ..NodeConfig::default() };
        for (key, value) in fields(given) {
            match key {
                "role" if value == "worker" || value == "control-plane" => {}
                "role" => {
                    let at = self.nodes.len();
                    return Err(format!("invalid configuration for node {at}: {value} is not a valid node role"));
                }
                "image" => node.image = value.as_str().map(str::to_owned),
                "labels" => node.labels = pairs(value),
                "extraMounts" => {
                    let paths =
                        |mount: &Value| ["hostPath", "containerPath"].map(|key| mount[key].text().to_owned()).into();
                    node.mounts = value.items().iter().map(paths).collect();
                }
                "extraPortMappings" => {
                    let ports = |ports: &Value| {
                        ["hostPort", "containerPort"].map(|key| ports[key].as_u64().unwrap_or(0)).into()
                    };
                    node.ports = value.items().iter().map(ports).collect();
                }
                "kubeadmConfigPatches" => {}
                "kubeadmConfigPatchesJSON6902" => self.ignored.push(key.to_owned()),
                _ => return Err(unknown(key, "Node")),
            }
        }
        self.nodes.push(node);
        given["kubeadmConfigPatches"].items().iter().try_for_each(|patch| self.patch(patch, self.nodes.len() - 1))
    }

    /// Reads a patch of kubeadm's configuration, for the nodes from `first` on.
    fn patch(&mut self, patch: &Value, first: usize) -> Result<(), String> {
        let parsed = yaml::documents(patch.text()).map_err(|why| format!("failed to parse patches: {why}"))?;
        let patch = parsed.into_iter().next().unwrap_or_default();
        let kind = patch["kind"].text();
        for (key, value) in fields(&patch).filter(|(key, _)| !["apiVersion", "kind", "metadata"].contains(key)) {
            let component = COMPONENTS.iter().find(|(known, _)| *known == key && kind == "ClusterConfiguration");
            if value.as_object().is_none() {
                self.ignored.push(format!("{kind}.{key}"));
            }
            for (inner, value) in fields(value) {
                match (component, kind, key, inner) {
                    (Some((_, name)), .., "extraArgs") => self.component(name).flags.extend(pairs(value)),
                    (Some((_, name)), .., "extraVolumes") => {
                        self.component(name).volumes.extend(value.items().iter().cloned())
                    }
                    (_, "InitConfiguration" | "JoinConfiguration", "nodeRegistration", "kubeletExtraArgs") => {
                        self.add_kubelet_flags(value, first, kind == "InitConfiguration");
                    }
                    _ => self.ignored.push(format!("{kind}.{key}.{inner}")),
                }
            }
        }
        Ok(())
    }

    /// Only the first control plane node runs `kubeadm init`; the others join.
    fn add_kubelet_flags(&mut self, flags: &Value, first: usize, is_init: bool) {
        let initial = self.nodes.iter().position(|node| node.is_control_plane);
        for (at, node) in self.nodes.iter_mut().enumerate().skip(first) {
            for (name, value) in pairs(flags).into_iter().filter(|_| is_init == (Some(at) == initial)) {
                // A kubelet only sets its labels when it registers, which these have done.
                if name == "node-labels" {
                    let labels = value.split(',').filter_map(|label| label.split_once('='));
                    node.labels.extend(labels.map(|(key, value)| (key.to_owned(), value.to_owned())));
                } else {
                    node.kubelet_flags.push((name, value));
                }
            }
        }
    }
}
