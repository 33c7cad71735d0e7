//! What `kind` remembers of a cluster: the names of its nodes as containers, and how to undo its configuration.

use crate::cluster::Node;
use json::{Value, json};
use sha2::{Digest, Sha256};
use shell::Files;

const DIRECTORY: &str = "/var/lib/kind";

/// A node as the container that `docker ps` lists.
pub struct NodeContainer {
    /// Such as `kind-control-plane`.
    pub name: String,
    /// The name of the node in the cluster.
    pub node: String,
    pub image: String,
    /// In seconds since 1970.
    pub created: i64,
}

impl NodeContainer {
    /// Its id, with 64 digits.
    pub fn id(&self) -> String {
        base16ct::lower::encode_string(&Sha256::digest(&self.name))
    }
}

/// The nodes of all clusters of `kind`.
pub fn node_containers(files: &Files) -> Vec<NodeContainer> {
    Record::names(files).iter().filter_map(|name| Record::read(files, name)).flat_map(|record| record.nodes).collect()
}

pub(super) fn is_name(name: &str) -> bool {
    !name.is_empty() && name.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || ".-".contains(c))
}

pub(super) struct Record {
    pub name: String,
    pub nodes: Vec<NodeContainer>,
    /// The node and the shell command that undo each change, the oldest change first.
    pub undo: Vec<(String, String)>,
    /// Whether the changes restart the API server.
    pub restarts: bool,
}

fn path(name: &str) -> String {
    format!("{DIRECTORY}/{name}.json")
}

impl Record {
    pub fn new(name: &str, nodes: &[Node], created: i64) -> Self {
        let container = |(at, node): (usize, &Node)| {
            let role = if node.is_control_plane { "control-plane" } else { "worker" };
            let number = nodes[..=at].iter().filter(|other| other.is_control_plane == node.is_control_plane).count();
            let number = if number == 1 { String::new() } else { number.to_string() };
            let image = format!("docker.io/kindest/node:{}", node.version);
            NodeContainer { name: format!("{name}-{role}{number}"), node: node.name.clone(), image, created }
        };
        let nodes = nodes.iter().enumerate().map(container).collect();
        Self { name: name.to_owned(), nodes, undo: Vec::new(), restarts: false }
    }

    pub fn names(files: &Files) -> Vec<String> {
        let all = files.list(DIRECTORY).unwrap_or_default();
        all.iter().filter_map(|(name, _)| name.strip_suffix(".json")).map(str::to_owned).collect()
    }

    pub fn read(files: &Files, name: &str) -> Option<Self> {
        let saved = json::from_slice(&files.read(&path(name)).ok().filter(|_| is_name(name))?).ok()?;
        let own = |value: &Value| value.text().to_owned();
        let container = |node: &Value| NodeContainer {
            name: own(&node["name"]),
            node: own(&node["node"]),
            image: own(&node["image"]),
            created: node["created"].as_i64().unwrap_or_default(),
        };
        Some(Self {
            name: name.to_owned(),
            nodes: saved["nodes"].items().iter().map(container).collect(),
            undo: saved["undo"].items().iter().map(|step| (own(&step["node"]), own(&step["command"]))).collect(),
            restarts: saved["restarts"] == true,
        })
    }

    pub fn write(&self, files: &Files) -> Result<(), String> {
        let node = |one: &NodeContainer| json!({ "name": one.name, "node": one.node, "image": one.image, "created": one.created });
        let nodes: Vec<Value> = self.nodes.iter().map(node).collect();
        let undo: Vec<Value> =
            self.undo.iter().map(|(node, command)| json!({ "node": node, "command": command })).collect();
        let saved = json!({ "nodes": nodes, "undo": undo, "restarts": self.restarts }).to_pretty_text();
        let written = files.mkdir_all(DIRECTORY).and_then(|()| files.write(&path(&self.name), saved));
        written.map_err(|why| format!("{DIRECTORY}: {why}"))
    }

    pub fn remove(&self, files: &Files) -> Result<(), String> {
        files.remove_file(&path(&self.name)).map_err(|why| format!("{DIRECTORY}: {why}"))
    }
}
