//! Changes of keys, as reported to clients (etcd: v2store/event.go, node_extern.go).

use json::{Map, Value};
use serde::{Deserialize, Serialize};

use calendar::rfc3339;

/// The operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Action {
    Get,
    Create,
    Set,
    Update,
    Delete,
    CompareAndSwap,
    CompareAndDelete,
    Expire,
}

impl Action {
    /// The name in the JSON response.
    pub fn name(self) -> &'static str {
        match self {
            Action::Get => "get",
            Action::Create => "create",
            Action::Set => "set",
            Action::Update => "update",
            Action::Delete => "delete",
            Action::CompareAndSwap => "compareAndSwap",
            Action::CompareAndDelete => "compareAndDelete",
            Action::Expire => "expire",
        }
    }
}

/// A key in a response.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeView {
    /// Its path.
    pub key: String,
    /// Its value; `None` for a directory or a deleted key.
    pub value: Option<String>,
    /// Whether it is a directory.
    pub dir: bool,
    /// When it expires, in microseconds since 1970.
    pub expiration: Option<u64>,
    /// Seconds left until then, rounded up.
    pub ttl: i64,
    /// The requested content of the directory.
    #[serde(deserialize_with = "super::nesting::limited")]
    pub nodes: Vec<NodeView>,
    /// The index of the change that set its value.
    pub modified_index: u64,
    /// The index of the change that created it.
    pub created_index: u64,
}

impl NodeView {
    fn to_json(&self) -> Value {
        let mut json = Map::new();
        // The root has no name.
        if self.key != "/" {
            json.insert("key", self.key.as_str().into());
        }
        if let Some(value) = &self.value {
            json.insert("value", value.as_str().into());
        }
        if self.dir {
            json.insert("dir", true.into());
        }
        if let Some(expiration) = self.expiration {
            json.insert("expiration", rfc3339::shortest(expiration.cast_signed()).into());
        }
        if self.ttl != 0 {
            json.insert("ttl", self.ttl.into());
        }
        if !self.nodes.is_empty() {
            json.insert("nodes", self.nodes.iter().map(NodeView::to_json).collect());
        }
        for (name, index) in [("modifiedIndex", self.modified_index), ("createdIndex", self.created_index)] {
            if index != 0 {
                json.insert(name, index.into());
            }
        }
        json.into()
    }
}

/// A change, or the result of a read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Event {
    /// The operation.
    pub action: Action,
    /// The key after the operation.
    pub node: NodeView,
    /// The key before the operation, if it existed.
    pub prev_node: Option<NodeView>,
    /// The store's index at the time of the response.
    pub etcd_index: u64,
    /// Whether only the time to live was changed, in which case watchers are not notified.
    pub refresh: bool,
}

impl Event {
    pub(crate) fn new(action: Action, key: impl Into<String>, modified_index: u64, created_index: u64) -> Event {
        let node = NodeView { key: key.into(), modified_index, created_index, ..NodeView::default() };
        Event { action, node, prev_node: None, etcd_index: modified_index, refresh: false }
    }

    /// The event's own index.
    pub fn index(&self) -> u64 {
        self.node.modified_index
    }

    /// Whether it created the key.
    pub fn is_created(&self) -> bool {
        self.action == Action::Create || self.action == Action::Set && self.prev_node.is_none()
    }

    /// The body of the response. Writers can request that it omits the data they have just written.
    pub fn to_json(&self, without_nodes: bool) -> Value {
        use Action::{CompareAndSwap, Create, Set, Update};
        let mut json = Map::new();
        json.insert("action", self.action.name().into());
        if !(without_nodes && matches!(self.action, Set | CompareAndSwap | Create | Update)) {
            json.insert("node", self.node.to_json());
            if let Some(prev) = &self.prev_node {
                json.insert("prevNode", prev.to_json());
            }
        }
        json.into()
    }
}
