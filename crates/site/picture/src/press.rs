//! What a click on the diagram, or Enter on one of its buttons, does.

use crate::{component::target_of, element, panel::is_group};
use page::cluster::Scene;
use protocol::{Fault, Part, decisions::Target};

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
}

/// What the diagram leaves out until you ask for it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fold {
    /// The system pods of a node.
    SystemPods(String),
    /// The objects, and the details of objects, for which the pane has no room.
    Objects,
}

/// A line that explains itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Arrow {
    Call { from: Part, to: Part },
    Visitors,
}

/// What the page does after a press.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Ends a replay, and switches a node on or off.
    Switch(Part, Fault),
    ToggleFold(Fold),
    OpenInside(Target),
    /// Opens the panel of a part, or closes the open one.
    Select(Option<Part>),
    Explain,
}

impl Control {
    pub fn part(&self) -> Option<&Part> {
        if let Self::Part(part) = self { Some(part) } else { None }
    }

    /// `selected` is the part whose panel is open. A diagram that `is_needed` by a replay or a lesson stays in sight.
    pub fn press(self, scene: &Scene, selected: Option<&Part>, is_needed: bool) -> Effect {
        let Scene { members, known } = scene;
        match self {
            Self::Arrow(_) => Effect::Explain,
            Self::Fold(fold) => Effect::ToggleFold(fold),
            Self::Power(node) => {
                let node = Part::Node(node);
                let fault = if known.is_off(&node) { Fault::Restart } else { Fault::Stop };
                Effect::Switch(node, fault)
            }
            Self::Part(part) => {
                // The panel of a component that has never run says why.
                let has_run = known.knows(&part) || members.iter().any(|member| member.part() == part);
                match target_of(&part) {
                    Some(target) if (has_run || is_group(&part, scene)) && !is_needed => Effect::OpenInside(target),
                    _ => Effect::Select(Some(part).filter(|part| Some(part) != selected)),
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::poster::first_scene;
    use protocol::{Program, decisions::Component};

    #[test]
    fn a_component_opens_its_inside_unless_it_has_never_run_or_a_replay_is_open() {
        let (scene, _) = first_scene();
        let scheduler = Program::Scheduler.all();
        let press = |scene, is_replaying| Control::Part(scheduler.clone()).press(scene, None, is_replaying);
        let empty = Scene::default();

        assert_eq!(press(&scene, false), Effect::OpenInside(Target::new(Component::Program(Program::Scheduler))));
        assert_eq!(press(&scene, true), Effect::Select(Some(scheduler.clone())));
        assert_eq!(press(&empty, false), Effect::Select(Some(scheduler.clone())));
    }

    #[test]
    fn the_card_of_coredns_opens_its_inside() {
        let card = Control::Part(crate::objects::summary::name_server_part());
        assert_eq!(card.press(&first_scene().0, None, false), Effect::OpenInside(Target::new(Component::Dns)));
    }

    #[test]
    fn a_second_press_on_a_pod_closes_its_panel() {
        let (scene, _) = first_scene();
        let pod = Part::pod("default", "web-1");

        assert_eq!(Control::Part(pod.clone()).press(&scene, None, false), Effect::Select(Some(pod.clone())));
        assert_eq!(Control::Part(pod.clone()).press(&scene, Some(&pod), false), Effect::Select(None));
    }

    #[test]
    fn a_power_switch_does_the_opposite_of_its_state() {
        let (mut scene, _) = first_scene();
        let node = Part::Node("worker1".into());
        let press = |scene: &Scene| Control::Power("worker1".into()).press(scene, None, false);
        assert_eq!(press(&scene), Effect::Switch(node.clone(), Fault::Stop));

        scene.known.unpowered.push("worker1".into());
        assert_eq!(press(&scene), Effect::Switch(node, Fault::Restart));
    }
}
