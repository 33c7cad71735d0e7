//! Pods on the diagram, as tiles on their nodes. The system pods of a node are collapsed to a single line.

mod arrange;
mod draw;
mod occupant;
mod seats;
mod words;

pub use arrange::{Filling, Form, ONE_ROW, Slot};
pub use draw::{mark, marks, marks_width, shares};
pub use occupant::{Census, Contents, Kind, Occupant};
pub use seats::{pitch, seats_in};
pub use words::without_hash;

use crate::layout::Picture;
use protocol::{Part, PodView};
use std::sync::Arc;

pub use protocol::naming::is_system_namespace;

/// Whether a pod belongs to the cluster itself.
pub fn is_own(pod: &PodView) -> bool {
    is_system_namespace(&pod.namespace)
}

/// Assigns the pods of each node to a space on the diagram.
pub struct Homes {
    /// By node name, in order; `None` if a node is too small for its pods.
    nodes: Vec<(String, Option<usize>)>,
}

impl Homes {
    pub fn of(picture: &Picture) -> Self {
        let room = |name: &str| picture.rooms.iter().position(|room| room.node == name);
        let mut homes = Self { nodes: Vec::new() };
        for placed in &picture.placed {
            if let Part::Node(name) = &placed.part
                && let Err(at) = homes.find(name)
            {
                homes.nodes.insert(at, (name.to_owned(), room(name)));
            }
        }
        homes
    }

    fn find(&self, node: &str) -> Result<usize, usize> {
        self.nodes.binary_search_by(|(name, _)| name.as_str().cmp(node))
    }

    /// Groups the pods by space, in the order of the diagram's spaces. One without a node is only a record.
    pub fn sort<'a>(&self, rooms: usize, pods: impl Iterator<Item = &'a Arc<PodView>>) -> Vec<Vec<Arc<PodView>>> {
        let mut sorted = vec![Vec::new(); rooms];
        for pod in pods {
            let room = self.find(&pod.node).ok().and_then(|at| self.nodes[at].1);
            if let Some(room) = room.and_then(|room| sorted.get_mut(room)) {
                room.push(pod.clone());
            }
        }
        sorted
    }
}
