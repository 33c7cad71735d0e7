//! Tags on files, which tell afterward whether a program has read their content. No program can notice them.

use super::{FsError, Node, Vfs};
use crate::effects::is_turn_of_process;
use std::rc::Rc;

impl Vfs {
    /// Gives a file a tag, if it exists. The tag follows the file when it moves, and ends when it is emptied.
    pub fn tag(&mut self, name: &str, tag: usize) {
        let Ok(name) = self.locate(name, true) else { return };
        if let Some(node) = Rc::make_mut(&mut self.nodes).get_mut(&name) {
            Rc::make_mut(node).tag = Some(tag);
        }
    }

    /// The tags of the files that a program has read.
    pub fn used_tags(&self) -> Vec<usize> {
        self.used_tags.borrow().clone()
    }

    /// Notes that a program has read a file, although it is no process of this machine, such as the kubelet.
    pub fn mark_used(&self, name: &str) {
        if let Some(node) = self.locate(name, true).ok().and_then(|name| self.nodes.get(&name)) {
            self.add_used(node);
        }
    }

    /// The node at a canonical path, for a read of its content.
    pub(super) fn open(&self, name: &str) -> Result<&Node, FsError> {
        let node = self.readable(name)?.stored()?;
        // The machine itself also reads files, as when the page shows one.
        if is_turn_of_process() {
            self.add_used(node);
        }
        Ok(node)
    }

    fn add_used(&self, node: &Node) {
        let mut used = self.used_tags.borrow_mut();
        if let Some(tag) = node.tag
            && let Err(position) = used.binary_search(&tag)
        {
            used.insert(position, tag);
        }
    }
}
