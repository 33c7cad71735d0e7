//! The account of a lab or an incident.

use crate::World;
use protocol::{Debrief, Postmortem, objects::Packed};

impl World {
    /// What the learner's commands have done in a lab with this task and solution. Without Kubernetes, only an
    /// incident has an account.
    pub fn debrief(&self, lab: &str) -> Debrief {
        if let Some(postmortem) = self.postmortem() {
            return Debrief { incident: Packed::of(&postmortem), ..Debrief::default() };
        }
        self.supervision.map(|supervision| (supervision.visiting.debrief)(self, lab)).unwrap_or_default()
    }

    /// The causes of an incident and the side effects of its repair; `None` in any other world.
    pub fn postmortem(&self) -> Option<Postmortem> {
        let mut postmortem = why::postmortem(self)?;
        postmortem.side_effects.extend(self.supervision.iter().flat_map(|it| (it.side_effects)(self)));
        Some(postmortem)
    }
}
