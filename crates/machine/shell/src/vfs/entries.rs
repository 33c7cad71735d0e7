//! A whole file system as a list, to store it and to bring it back. Permissions do not apply, and mounts are not followed.

use super::{Body, Device, Vfs, path};
use std::rc::Rc;

/// A file, a directory, a link or a socket.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// Absolute and resolved.
    pub path: String,
    /// These three are as in [`super::Metadata`].
    pub mode: u32,
    pub owner: (u32, u32),
    pub modified: i64,
    pub body: EntryBody,
}

/// The type and content of an [`Entry`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EntryBody {
    Dir,
    /// `sparse_size` is the size of a large file of which only the beginning is stored, and 0 for all others.
    File {
        content: Rc<Vec<u8>>,
        sparse_size: u64,
    },
    Link(String),
    Socket,
}

impl Vfs {
    /// Everything except the devices, sorted by path. The contents are shared, not copied.
    pub fn entries(&self) -> impl Iterator<Item = Entry> {
        self.nodes.iter().filter_map(|(path, node)| {
            let body = match &node.body {
                Body::Dir => EntryBody::Dir,
                Body::File(content) => EntryBody::File { content: content.clone(), sparse_size: node.reserved },
                Body::Link(target) => EntryBody::Link(target.clone()),
                Body::Device(Device::Socket) => EntryBody::Socket,
                Body::Device(_) => return None,
            };
            Some(Entry { path: path.clone(), mode: node.mode, owner: node.owner, modified: node.modified, body })
        })
    }

    /// Replaces everything except the devices with these entries, which are sorted by path. An entry without a
    /// directory is dropped. The file system grows if they do not fit.
    pub fn replace_entries(&mut self, entries: Vec<Entry>) {
        let old: Vec<Entry> = self.entries().filter(|entry| entry.path != "/").collect();
        old.iter().rev().for_each(|entry| self.take(&entry.path));

        for entry in entries {
            if !self.node(path::parent(&entry.path)).is_some_and(|parent| matches!(parent.body, Body::Dir)) {
                continue;
            }

            let (body, reserved) = match entry.body {
                EntryBody::Dir => (Body::Dir, 0),
                EntryBody::File { content, sparse_size } => (Body::File(content), sparse_size),
                EntryBody::Link(target) => (Body::Link(target), 0),
                EntryBody::Socket => (Body::Device(Device::Socket), 0),
            };
            self.put(&entry.path, entry.mode, body);
            self.has_large |= reserved > 0;
            if let Some(node) = self.node_mut(&entry.path) {
                node.mode = entry.mode;
                node.owner = entry.owner;
                node.modified = entry.modified;
                node.reserved = reserved;
            }
        }
        self.limit = self.limit.max(self.used);
    }
}
