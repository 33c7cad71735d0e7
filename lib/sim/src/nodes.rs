//! The machines of a world, by address.

use crate::NodeId;
use crate::node::Node;

/// The fraction of the slots that is used at most: one in four.
const SLOTS_PER_NODE: usize = 4;

/// A hash table with linear probing, because each message looks up its sender and its receiver several times. Nodes are
/// never removed.
#[derive(Clone)]
pub(crate) struct Nodes<A> {
    /// Their number is a power of two.
    slots: Vec<Option<(NodeId, Box<Node<A>>)>>,
    /// In order. All iteration uses this, so the hashes do not affect the simulation.
    ids: sorted::SortedSet<NodeId>,
}

impl<A> Nodes<A> {
    pub(crate) fn new() -> Self {
        Self { slots: vec_of_none(SLOTS_PER_NODE), ids: sorted::SortedSet::new() }
    }

    /// The slot of a node, or the free one for it.
    fn slot(&self, id: NodeId) -> usize {
        let last = self.slots.len() - 1;
        // Fibonacci hashing spreads consecutive addresses evenly.
        let mut at = (id.0.wrapping_mul(0x9e37_79b9) >> (u32::BITS - self.slots.len().ilog2())) as usize;
        while self.slots[at].as_ref().is_some_and(|(known, _)| *known != id) {
            at = (at + 1) & last;
        }
        at
    }

    pub(crate) fn get(&self, id: &NodeId) -> Option<&Node<A>> {
        self.slots[self.slot(*id)].as_ref().map(|(_, node)| &**node)
    }

    pub(crate) fn get_mut(&mut self, id: &NodeId) -> Option<&mut Node<A>> {
        let at = self.slot(*id);
        self.slots[at].as_mut().map(|(_, node)| &mut **node)
    }

    /// Adds a node, or replaces the one with this address.
    pub(crate) fn insert(&mut self, id: NodeId, node: Node<A>) {
        self.ids.insert(id);
        if self.slots.len() < self.ids.len() * SLOTS_PER_NODE {
            let larger = vec_of_none(self.slots.len() * 2);
            core::mem::replace(&mut self.slots, larger).into_iter().flatten().for_each(|old| self.place(old));
        }
        self.place((id, Box::new(node)));
    }

    fn place(&mut self, entry: (NodeId, Box<Node<A>>)) {
        let at = self.slot(entry.0);
        self.slots[at] = Some(entry);
    }

    /// The addresses, in order.
    pub(crate) fn ids(&self) -> impl Iterator<Item = NodeId> {
        self.ids.iter().copied()
    }
}

fn vec_of_none<T>(length: usize) -> Vec<Option<T>> {
    core::iter::repeat_with(|| None).take(length).collect()
}

#[cfg(test)]
mod tests {
    use super::{Node, NodeId, Nodes};

    #[test]
    fn every_node_is_found_while_the_table_grows() {
        let (mut nodes, mut random) = (Nodes::new(), crate::Random::new(sample::seed()));
        let mut model = std::collections::BTreeMap::new();
        for step in 0..2_000 {
            let [id, other] = [(); 2].map(|()| NodeId((random.below(5) * 20_000 + random.below(300)) as u32));
            nodes.insert(id, Node::new(step, 1));
            model.insert(id, step);
            assert_eq!(nodes.get(&other).map(|node| *node.actor), model.get(&other).copied());
        }
        assert!(nodes.ids().map(|id| (id, *nodes.get(&id).unwrap().actor)).eq(model));
    }
}
