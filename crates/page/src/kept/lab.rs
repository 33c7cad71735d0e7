//! A lab's session keeps its goal and its check, beside its world and its values.

use protocol::{LabSetup, Preparation};

/// What a lab asks for, with its values filled in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Goal {
    /// As plain text.
    pub items: Vec<String>,
    pub check: String,
}

impl Goal {
    /// The goal with which a session began; `None` if it is from a link or an earlier release.
    pub fn kept_in(setup: &LabSetup) -> Option<Self> {
        setup.steps.iter().find_map(|step| match step {
            Preparation::Goal { items, check } if !items.is_empty() && !check.is_empty() => {
                Some(Self { items: items.clone(), check: check.clone() })
            }
            _ => None,
        })
    }

    /// Adds the goal to the world of a new session, unless that is at its limits.
    pub fn keep_in(self, setup: &mut LabSetup) {
        setup.steps.push(Preparation::Goal { items: self.items, check: self.check });
        if setup.check().is_err() {
            setup.steps.pop();
        }
    }
}

/// The goal of a session whose lab now has another world or other items. A new check alone changes nothing that you read.
pub fn outdated_goal(session: &LabSetup, current: &LabSetup, current_items: &[String]) -> Option<Goal> {
    let world = |setup: &LabSetup| {
        let mut world = setup.clone();
        world.steps.retain(|step| !matches!(step, Preparation::Values(_) | Preparation::Goal { .. }));
        // With nodes, a session that names no release has the same etcd.
        world.steps.retain(|step| setup.kubernetes.is_none() || !matches!(step, Preparation::Etcd(_)));
        world
    };
    Goal::kept_in(session).filter(|goal| goal.items != current_items || world(session) != world(current))
}
