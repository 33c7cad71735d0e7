//! What a step says in each state, and which buttons it has.

use super::status::Sentence;
use page::reading::{Progress, Request, StepState};
use page::store::kinds::learning::Level;

/// All that decides on the sentence and the buttons of a step.
#[derive(Clone, PartialEq)]
pub struct Situation {
    pub state: StepState,
    /// Its position among the `count` steps of the note.
    pub index: usize,
    pub count: usize,
    pub is_asked: bool,
    pub has_values: bool,
    pub level: Option<Level>,
    /// Whether the reader has stopped here in an earlier cluster.
    pub is_place: bool,
    pub may_be_stuck: bool,
    /// Whether it has a prediction that the reader has not made yet.
    pub awaits_prediction: bool,
    /// Whether the reader has asked to go back, and has yet to confirm it.
    pub is_confirming: bool,
}

/// A button of a step.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum Offer {
    Solve,
    /// The same for a step that asks for the reader's own answer.
    GiveUp,
    FastForward,
    /// With its label.
    Repair(&'static str),
    Redo,
    OpenCluster,
    Again,
    StartAgain,
    GoBack,
    Confirm,
    Stay,
    Skip,
    Continue,
    Cancel,
    ShowCurrent,
}

impl Offer {
    pub fn label(self) -> &'static str {
        match self {
            Self::Solve | Self::GiveUp => "Do it for me",
            Self::FastForward => "Fast-forward",
            Self::Repair(label) => label,
            Self::Redo => "Redo this in a new cluster",
            Self::OpenCluster => "Open their cluster",
            Self::Again => "Do it again with other values",
            Self::StartAgain => "Start again",
            Self::GoBack => "Go back to here",
            Self::Confirm => "Start a new cluster",
            Self::Stay => "Keep this one",
            Self::Skip => "Skip to here",
            Self::Continue => "Continue here",
            Self::Cancel => "Cancel",
            Self::ShowCurrent => "Show that step",
        }
    }

    pub fn class(self) -> &'static str {
        match self {
            Self::Repair(_) | Self::OpenCluster | Self::Continue | Self::Confirm => "button primary",
            Self::Solve | Self::FastForward | Self::Redo | Self::Again | Self::Stay | Self::ShowCurrent => "button",
            Self::GiveUp | Self::StartAgain | Self::GoBack | Self::Skip | Self::Cancel => "button step-jump",
        }
    }

    /// What it asks for at the step with this index; `None` if it leaves the cluster alone.
    pub fn request(self, index: usize) -> Option<Request> {
        match self {
            Self::Solve | Self::GiveUp | Self::FastForward => Some(Request::Solve),
            Self::Repair(_) | Self::Redo => Some(Request::Repair),
            Self::OpenCluster => Some(Request::OpenCluster),
            Self::Again => Some(Request::Again),
            Self::Confirm | Self::Skip | Self::Continue => Some(Request::GoTo(index)),
            Self::Cancel => Some(Request::Cancel),
            Self::StartAgain | Self::GoBack | Self::Stay | Self::ShowCurrent => None,
        }
    }
}

impl Situation {
    /// Whether it is the reader's turn to predict.
    pub fn is_predicting(&self) -> bool {
        self.awaits_prediction && matches!(self.state, StepState::Current(Progress::Open(_)))
    }

    pub fn offers(&self) -> Vec<Offer> {
        match &self.state {
            _ if self.is_confirming => vec![Offer::Stay, Offer::Confirm],
            StepState::Done if self.has_values => vec![Offer::Again],
            StepState::Done | StepState::Skipped if self.index == 0 => vec![Offer::StartAgain],
            StepState::Done | StepState::Skipped => vec![Offer::GoBack],
            StepState::Current(Progress::Open(_)) => vec![if self.is_asked { Offer::GiveUp } else { Offer::Solve }],
            StepState::Current(Progress::Running) if self.may_be_stuck => vec![Offer::Redo],
            StepState::Current(Progress::Waiting(missing)) if !missing.is_empty() => vec![Offer::FastForward],
            StepState::Current(_) => Vec::new(),
            StepState::Troubled(trouble) => vec![Offer::Repair(trouble.offer())],
            StepState::OtherCluster => vec![Offer::OpenCluster],
            StepState::Later => vec![if self.is_place { Offer::Continue } else { Offer::Skip }],
            StepState::TooEarly => vec![Offer::ShowCurrent, Offer::Skip],
            StepState::Approaching(_) => vec![Offer::Cancel],
        }
    }

    pub fn sentence(&self) -> Sentence {
        match &self.state {
            _ if self.is_confirming => Sentence::with_lead(
                "Go back to this step in a new cluster?",
                "You keep your progress and your own files, and this cluster stays in Your clusters.",
            ),
            StepState::Done => Sentence::plain(self.when_done()),
            StepState::Skipped => Sentence::plain("Skipped. You can still run its command."),
            // What the check misses can be the answer to the prediction.
            _ if self.is_predicting() => Sentence::plain("Until you predict, the page hides what could give it away."),
            StepState::Current(Progress::Open(missing)) if self.is_asked => Sentence::with_lead(
                "Your turn.",
                if missing.is_empty() { "Enter your command in the console." } else { missing },
            ),
            StepState::Current(Progress::Open(missing) | Progress::Wrong(missing)) => Sentence::plain(missing),
            StepState::Current(Progress::Running) if self.may_be_stuck => {
                Sentence::with_lead("Still running.", "You can wait, or redo the step if it seems to be stuck.")
            }
            StepState::Current(Progress::Running) => Sentence::plain("Running…"),
            StepState::Current(Progress::Waiting(missing)) if missing.is_empty() => Sentence::plain("Checking…"),
            StepState::Current(Progress::Waiting(missing)) => Sentence::with_lead("Waiting.", missing),
            StepState::Troubled(trouble) => Sentence::of_trouble(trouble),
            StepState::OtherCluster => {
                Sentence::plain("These steps have a cluster of their own, and another one is open.")
            }
            StepState::Later if self.is_place => Sentence::with_lead(
                "You were here.",
                "Your cluster lacks the earlier steps, so the page does them for you.",
            ),
            // Readers try the closing task first, and wonder why it does not tick.
            StepState::Later if self.has_values => Sentence::plain("Do or skip the earlier steps first."),
            StepState::Later => Sentence::default(),
            StepState::TooEarly => Sentence::plain("This step builds on an earlier one that is not done yet."),
            StepState::Approaching(left) => Sentence::plain(format!("Doing the earlier steps for you: {left} to go…")),
        }
    }

    fn when_done(&self) -> String {
        let how = match self.level {
            Some(Level::Alone) => " You did it alone.",
            Some(Level::Helped) if self.is_asked => " You did it with help.",
            Some(Level::Seen) if self.is_asked => " You have only watched it.",
            _ => "",
        };

        if self.index + 1 == self.count {
            format!("Done. That was the last step.{how}")
        } else {
            format!("Step {} of {} is done.{how}", self.index + 1, self.count)
        }
    }

    /// The name of the state, for the styles.
    pub fn state_name(&self) -> &'static str {
        match self.state {
            StepState::Done => "done",
            StepState::Skipped => "skipped",
            StepState::Current(_) | StepState::OtherCluster => "current",
            StepState::Troubled(_) => "troubled",
            StepState::Later | StepState::Approaching(_) => "later",
            StepState::TooEarly => "early",
        }
    }

    /// The same for the level.
    pub fn level_name(&self) -> Option<&'static str> {
        self.level.map(|level| match level {
            Level::Seen => "seen",
            Level::Helped => "helped",
            Level::Alone => "alone",
        })
    }
}
