//! What each step of a story has done to the store.

use page::follow::is_among_members;
use protocol::{Part, StepChange, Story};

/// What a step has done to the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Written<'a> {
    /// The step is not about the store.
    Untold,
    /// It ends a request that has changed no key.
    Nothing,
    Change(&'a StepChange),
}

impl<'a> Written<'a> {
    pub fn of(story: &'a Story, index: usize) -> Self {
        let Some(step) = story.steps.get(index) else { return Self::Untold };
        let is_read = || match is_among_members(story) {
            true => step.about.get(1) == Some(&Part::Learner) && has_same_revision(story, index),
            false => {
                index + 1 == story.steps.len() && story.steps.iter().all(|it| it.write.is_none() && it.leg.is_none())
            }
        };

        match &step.change {
            Some(change) => Self::Change(change),
            None if is_read() => Self::Nothing,
            None => Self::Untold,
        }
    }
}

/// Whether the revision has stayed the same from a request up to a step.
fn has_same_revision(story: &Story, index: usize) -> bool {
    let asked = story.steps[..index].iter().rposition(|step| step.about.first() == Some(&Part::Learner));
    asked.and_then(|asked| revision_at(story, asked)).is_some_and(|before| Some(before) == revision_at(story, index))
}

/// The revision at a step, in the cluster of the member that the story has last named.
fn revision_at(story: &Story, index: usize) -> Option<i64> {
    let named = story.steps[..=index]
        .iter()
        .rev()
        .find_map(|step| step.members.iter().find(|member| step.about.contains(&member.part())))?;
    let peers = story.steps[index].members.iter().filter(|member| member.cluster_id == named.cluster_id);
    peers.map(|member| member.revision).max()
}
