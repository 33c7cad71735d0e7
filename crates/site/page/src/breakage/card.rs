//! What a story has told so far, and what the page shows of it.

use super::{Breakage, Obstacle, Repair};
use crate::player::{Player, Script, Step};
use calendar::micros::SECOND;
use lesson::spotlight::Spotlight;
use protocol::{Part, Subject};

/// A step of a story.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caption {
    /// Its world time, and the time since the story began, in microseconds.
    pub at: u64,
    pub after: u64,
    pub title: String,
    pub text: String,
    /// The line that has led to it; empty if there is none.
    pub command: String,
    /// The parts and objects that it is about, and the part that acts.
    pub about: Vec<Part>,
    pub actor: Option<Part>,
    /// The world time of its picture; `None` while that is the running cluster.
    pub moment: Option<u64>,
}

impl Caption {
    /// The time since the story began, in words.
    pub fn elapsed(&self) -> String {
        match self.after / SECOND {
            0 if self.after <= SECOND / 4 => "at once".to_owned(),
            0 => "(under 1 s in)".to_owned(),
            seconds @ 1..60 => format!("({seconds} s in)"),
            seconds => format!("({}:{:02} in)", seconds / 60, seconds % 60),
        }
    }

    pub fn spotlight(&self) -> Spotlight {
        Spotlight { acting: self.actor.clone(), ..Spotlight::on(self.about.iter().cloned()) }
    }
}

/// Where you can go on from the end of a story.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Conclusion {
    /// What "Why?" asks about.
    pub subject: Subject,
    /// The component whose inside shows the story's point; `None` if the cluster has taken another turn.
    pub actor: Option<Part>,
    /// The world time of its decision; `None` if its present state shows the point.
    pub decided_at: Option<u64>,
}

/// What follows the captions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ending {
    /// With what the story waits for before its next caption.
    Busy(String),
    Told(Conclusion),
    Refused(Obstacle),
    /// The cluster is repaired, and no story follows.
    Closed,
}

impl Ending {
    /// The ways out, of which the first has the player's main button. `is_kept` says whether the story's copy has become
    /// your cluster, and `repair` is what that still needs.
    pub fn exits(&self, is_kept: bool, repair: Option<Repair>) -> Vec<Exit> {
        match (self, repair) {
            (Self::Busy(_) | Self::Closed, _) => Vec::new(),
            (Self::Told(_), _) if !is_kept => vec![Exit::TakeBack, Exit::Keep],
            (Self::Told(_), Some(repair)) => vec![Exit::Repair(repair), Exit::Keep],
            (Self::Told(_), None) => vec![Exit::Done],
            (Self::Refused(obstacle), _) => {
                let retry = obstacle.repair.clone().map(Exit::RepairAndRetry);
                retry.into_iter().chain([Exit::RetryElsewhere]).collect()
            }
        }
    }
}

/// A way out of a story that has ended, or cannot begin.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Exit {
    /// Drops the story's copy, and opens your cluster as it was.
    TakeBack,
    /// Leaves you the cluster as the story has left it.
    Keep,
    /// Closes a story whose copy is already yours.
    Done,
    /// The same, after a repair.
    Repair(Repair),
    RepairAndRetry(Repair),
    /// Tells the story in a new cluster.
    RetryElsewhere,
}

impl Exit {
    /// The text of its button.
    pub fn label(&self) -> &'static str {
        match self {
            Self::TakeBack => "Take the cluster back",
            Self::Keep => "Keep the result",
            Self::Done => "Done",
            Self::Repair(repair) | Self::RepairAndRetry(repair) => repair.label(),
            Self::RetryElsewhere => "Use a new cluster",
        }
    }
}

/// What the page shows of a story.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Card {
    pub captions: Vec<Caption>,
    /// How many captions it will have, if that depends on the cluster.
    pub planned_captions: Option<usize>,
    /// The world time just before its first input, in microseconds. Its first caption can be about a later moment.
    pub began_at: Option<u64>,
    pub ending: Ending,
    /// The way back from what the story has broken, or from what is in its way.
    pub repair: Option<Repair>,
    /// Whether the card is about the current world, and so ends with it.
    pub has_world: bool,
}

impl Default for Card {
    fn default() -> Self {
        Self {
            captions: Vec::new(),
            planned_captions: None,
            began_at: None,
            ending: Ending::Busy(String::new()),
            repair: None,
            has_world: false,
        }
    }
}

impl Card {
    /// What the player shows of it.
    pub fn script(&self, breakage: Breakage) -> Script {
        let step = |caption: &Caption| Step {
            title: caption.title.clone(),
            text: caption.text.clone(),
            remark: if caption.after <= SECOND / 4 { String::new() } else { caption.elapsed() },
            actor: caption.actor.clone(),
            ..Step::default()
        };
        let script = Script::complete(breakage.title(), self.captions.iter().map(step).collect());

        match &self.ending {
            Ending::Busy(waiting_words) => {
                let planned = self.planned_captions.unwrap_or(breakage.captions());
                let steps_to_come = planned.saturating_sub(self.captions.len()).max(1);
                Script { steps_to_come, waiting_words: waiting_words.clone(), ..script }
            }
            Ending::Refused(obstacle) => {
                let text = format!("{} If you use a new cluster, your work in this one is kept.", obstacle.reason);
                Script {
                    steps: vec![Step { title: "The story cannot begin".into(), text, ..Step::default() }],
                    ..script
                }
            }
            Ending::Told(_) | Ending::Closed => script,
        }
    }

    /// The same for a presentation, which hides the console.
    pub fn script_with_commands(&self, breakage: Breakage) -> Script {
        let mut script = self.script(breakage);
        for (step, caption) in script.steps.iter_mut().zip(&self.captions) {
            step.command = caption.command.replace("\\\n  ", "");
        }
        script
    }

    /// The world time that the views show for a player; `None` for the present, in which alone the story can go on.
    pub fn moment(&self, player: &Player) -> Option<u64> {
        let is_live = player.is_waiting() || player.is_at_end();
        self.captions.get(player.wanted()).filter(|_| !is_live)?.moment
    }

    /// The index of the caption that fits a world time.
    pub fn caption_at(&self, time: u64) -> usize {
        self.captions.iter().rposition(|caption| caption.at <= time).unwrap_or(0)
    }

    /// Gives the last caption its moment, unless it has one.
    pub(super) fn hold_last_caption(&mut self, moment: u64) {
        if let Some(last) = self.captions.last_mut() {
            last.moment.get_or_insert(moment);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_copy_is_taken_back_and_only_your_cluster_is_repaired() {
        let (told, repair) = (Ending::Told(Conclusion::default()), Repair::StartEtcd);

        assert_eq!(told.exits(false, Some(repair.clone())), [Exit::TakeBack, Exit::Keep]);
        assert_eq!(told.exits(true, Some(repair.clone())), [Exit::Repair(repair), Exit::Keep]);
        assert_eq!(told.exits(true, None), [Exit::Done]);
    }

    #[test]
    fn a_refusal_prefers_the_repair_to_a_new_cluster() {
        let obstacle = Obstacle::lasting("A member of etcd is stopped.");
        assert_eq!(Ending::Refused(obstacle.clone()).exits(false, None), [Exit::RetryElsewhere]);

        let curable = Ending::Refused(obstacle.with(Repair::StartEtcd));
        assert_eq!(curable.exits(false, None), [Exit::RepairAndRetry(Repair::StartEtcd), Exit::RetryElsewhere]);
    }
}
