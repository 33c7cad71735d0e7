//! What a click on the diagram, or Enter on one of its buttons, does.

use crate::element;
use page::cluster::Known;
pub use page::shown::Arrow;
use page::shown::Selection;
use protocol::{Fault, Part};

/// An element of the diagram.
pub type Node = element::Node<Control>;

/// What you can press on the diagram.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Control {
    Part(Part),
    Fold(Fold),
    /// The power switch of a node.
    Power(String),
    Arrow(Arrow),
    /// A key of your own in etcd.
    Key(String),
    /// − or +, with its change of the replicas.
    Scale(i32),
}

/// What the diagram leaves out until you ask for it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fold {
    /// The system pods of a node.
    SystemPods(String),
    /// The rows for which the list of records has no room.
    Objects,
}

/// What the page does after a press.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Ends a replay, and switches a node on or off.
    Switch(Part, Fault),
    ToggleFold(Fold),
    Select(Selection),
    Scale(i32),
}

impl Control {
    pub fn part(&self) -> Option<&Part> {
        if let Self::Part(part) = self { Some(part) } else { None }
    }

    pub fn press(self, known: &Known) -> Effect {
        match self {
            Self::Part(part) => Effect::Select(Selection::Part(part)),
            Self::Arrow(arrow) => Effect::Select(Selection::Arrow(arrow)),
            Self::Key(key) => Effect::Select(Selection::Key(key.into_bytes())),
            Self::Fold(fold) => Effect::ToggleFold(fold),
            Self::Scale(change) => Effect::Scale(change),
            Self::Power(node) => {
                let node = Part::Node(node);
                let fault = if known.is_off(&node) { Fault::Restart } else { Fault::Stop };
                Effect::Switch(node, fault)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::poster::first_scene;
    use page::cluster::Scene;

    #[test]
    fn a_power_switch_does_the_opposite_of_its_state() {
        let (mut scene, _) = first_scene();
        let node = Part::Node("worker1".into());
        let press = |scene: &Scene| Control::Power("worker1".into()).press(&scene.known);
        assert_eq!(press(&scene), Effect::Switch(node.clone(), Fault::Stop));

        scene.known.unpowered.push("worker1".into());
        assert_eq!(press(&scene), Effect::Switch(node, Fault::Restart));
    }
}
