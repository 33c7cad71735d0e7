//! What the journal keeps for an incident. Its setup runs a script for each fault, and then another one with `why`.

use crate::changes::Topic;
use crate::journal::Deed;
use crate::{Journal, Scene, wording};
use protocol::{Cause, Postmortem, SideEffect, Why};

/// The most causes that are kept.
const CAUSES_MAX: usize = 16;

/// The course of an incident's setup.
#[derive(Clone, Debug, Default)]
pub(crate) struct Staging {
    /// When the previous script and the current one began.
    scripts: [u64; 2],
    causes: Vec<Cause>,
    pub ended: Option<u64>,
}

impl Journal {
    /// Notes that the setup of an incident begins a script.
    pub fn stage(&mut self, at: u64) {
        let staging = self.incident.get_or_insert_default();
        staging.scripts = [staging.scripts[1], at];
    }

    /// Keeps one of the answers of `why`, if the setup of an incident has asked: the first that leads to the previous
    /// script. The others are about consequences, or about earlier faults.
    pub fn keep(&mut self, answers: &[Why]) {
        let Some(staging) = self.incident.as_mut().filter(|it| it.ended.is_none() && it.causes.len() < CAUSES_MAX)
        else {
            return;
        };
        let reaching = answers.iter().find(|why| why.steps.iter().any(|step| step.input >= Some(staging.scripts[0])));
        let Some(mut why) = reaching.or(answers.first()).cloned() else { return };
        why.steps.iter_mut().for_each(|step| step.input = None);
        staging.causes.push(Cause { why, is_reached: reaching.is_some() });
    }
}

/// The account of an incident, with the side effects in etcd; `None` in any other world. For those in Kubernetes, see
/// [`crate::side_effects`].
pub fn postmortem(scene: &dyn Scene) -> Option<Postmortem> {
    let (staging, commands) = (scene.journal().incident.as_ref()?, scene.commands());
    let effect = |deed: &Deed| {
        let (_, change) = deed
            .change()
            .filter(|(topic, _)| !matches!(topic, Topic::Written(_) | Topic::RevokedLease(_) | Topic::Unit(..)))?;
        let command = deed.command(&commands)?;
        // Only the goal knows which keys and users matter.
        Some(SideEffect { finding: wording::side_effects::of_etcd(change, command), is_reckless: false })
    };
    let side_effects = scene.journal().changes.deeds.iter().filter_map(effect).collect();
    Some(Postmortem { began: staging.ended?, causes: staging.causes.clone(), side_effects })
}
