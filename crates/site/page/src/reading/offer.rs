//! What a step says in each state, and which buttons it has: on its card, and while you are at another step.

use super::{Progress, Request, StepState};
use crate::store::kinds::learning::Level;
use crate::task_bar::{Bar, Button, TaskState, checking};

/// All that decides on the sentences and the buttons of a step.
#[derive(Clone, Debug, PartialEq)]
pub struct Situation {
    pub state: StepState,
    /// Its position among the steps of the note.
    pub index: usize,
    /// Its place among all tasks on the page, such as "Step 2 of 4".
    pub position: String,
    pub is_asked: bool,
    pub has_values: bool,
    /// Whether it has nothing to enter or to press.
    pub only_waits: bool,
    pub level: Option<Level>,
    /// Whether the reader has stopped here in an earlier cluster.
    pub is_place: bool,
    pub may_be_stuck: bool,
    pub can_restart: bool,
    /// Whether the cluster waits for code.
    pub is_loading: bool,
    /// Whether its text explains the result.
    pub has_result: bool,
    /// See [`super::StepsStatus::extras`].
    pub extras: String,
    /// Whether it has a prediction that the reader has neither made nor passed.
    pub awaits_prediction: bool,
    /// Whether the reader has asked to go back, and has yet to confirm it.
    pub is_confirming: bool,
    /// The first stage of help that is still closed.
    pub next_help: Option<HelpStage>,
    /// Whether the step before it only waits for Next.
    pub is_next: bool,
    /// What the bar says instead, while it is unknown whether the reader is at this step.
    pub obstacle: Option<(TaskState, &'static str)>,
}

/// The help of a step, in the order in which it opens.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum HelpStage {
    Hint,
    /// The solution with gaps.
    Gaps,
    Answer,
}

/// A button of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Offer {
    Undo,
    Help(HelpStage),
    PassPrediction,
    Solve,
    FastForward,
    Restart,
    OpenCluster,
    Cancel,
    Next,
    /// The same on the step that follows.
    Begin,
    Again,
    StartAgain,
    GoBack,
    Confirm,
    Stay,
    Skip,
    Continue,
}

impl Offer {
    pub fn label(self) -> &'static str {
        match self {
            Self::Undo => "Undo",
            Self::Help(HelpStage::Hint) => "Hint",
            Self::Help(HelpStage::Gaps) => "Show part of it",
            Self::Help(HelpStage::Answer) => "Show the answer",
            Self::PassPrediction => "I don't know",
            Self::Solve => "Do it for me",
            Self::FastForward => "Fast-forward",
            Self::Restart => "Restart this step",
            Self::OpenCluster => "Open their cluster",
            Self::Cancel => "Cancel",
            Self::Next => "Next",
            Self::Begin => "Begin this step",
            Self::Again => "Do it again with other values",
            Self::StartAgain => "Start again",
            Self::GoBack => "Go back to here",
            Self::Confirm => "Start a new cluster",
            Self::Stay => "Keep this one",
            Self::Skip => "Skip to here",
            Self::Continue => "Continue here",
        }
    }

    /// What it asks for at the step with this index; `None` if it leaves the cluster alone.
    pub fn request(self, index: usize) -> Option<Request> {
        match self {
            Self::Solve => Some(Request::Solve),
            Self::FastForward => Some(Request::FastForward),
            Self::Restart => Some(Request::Repair),
            Self::Next | Self::Begin => Some(Request::Next),
            Self::OpenCluster => Some(Request::OpenCluster),
            Self::Again => Some(Request::Again),
            Self::Confirm | Self::Skip | Self::Continue => Some(Request::GoTo(index)),
            Self::Cancel => Some(Request::Cancel),
            Self::Undo | Self::Help(_) | Self::PassPrediction | Self::StartAgain | Self::GoBack | Self::Stay => None,
        }
    }

    fn button(self) -> Button<Self> {
        Button::new(self.label(), self)
    }
}

impl Situation {
    /// Whether it is the reader's turn to predict.
    pub fn is_predicting(&self) -> bool {
        let StepState::Current(progress) = &self.state else { return false };
        let is_untried = self.only_waits || matches!(progress, Progress::Open(_));
        self.awaits_prediction && self.obstacle.is_none() && is_untried
    }

    /// Whether the reader has done this step before, and only the cluster that is starting knows where they are.
    pub fn is_finding_place(&self) -> bool {
        self.level.is_some() && matches!(self.obstacle, Some((TaskState::Waiting, _)))
    }

    /// Whether the reader can get help with the step. That includes a wait, because a wrong answer can wait in vain.
    pub fn is_readers_turn(&self) -> bool {
        let is_unfinished = match self.state {
            StepState::Current(Progress::Running) => self.may_be_stuck,
            StepState::Current(_) | StepState::Troubled(_) => true,
            _ => false,
        };
        is_unfinished && !self.is_predicting() && self.obstacle.is_none()
    }

    /// The task bar for this step. `can_undo` says whether there is a try to take back.
    pub fn bar(&self, title: String, can_undo: bool) -> Bar<Offer> {
        if let Some((state, reply)) = self.obstacle {
            let title = if self.is_finding_place() { "Finding your place".to_owned() } else { title };
            return Bar { state, reply: reply.to_owned(), ..Bar::open(title, "") };
        }

        let mut bar = Bar::open(title, &self.position);
        (bar.state, bar.reply) = self.reply();
        bar.awaits_choice = self.is_predicting();

        if can_undo && (self.is_readers_turn() || self.state == StepState::Done) {
            bar.help.push(Offer::Undo.button());
        }
        if let Some(stage) = self.next_help.filter(|_| self.is_readers_turn()) {
            bar.help.push(Offer::Help(stage).button());
        }
        bar.help.extend(self.way_out().map(Offer::button));
        if self.can_restart {
            bar.help.push(Offer::Restart.button());
        }

        let is_waiting = matches!(&self.state, StepState::Current(Progress::Waiting(missing)) if !missing.is_empty());
        bar.skips_wait = is_waiting && !self.may_be_stuck && !bar.awaits_choice;
        if bar.skips_wait {
            bar.next = Some(Offer::FastForward.button());
        } else if bar.state == TaskState::Done {
            bar.next = Some(Offer::Next.button());
        }
        bar
    }

    fn reply(&self) -> (TaskState, String) {
        use TaskState::{Done, Open, Waiting, Wrong};

        match &self.state {
            StepState::Done => (Done, format!("{} {}", self.when_done(), self.extras).trim().to_owned()),
            StepState::Skipped => (Done, "Skipped.".to_owned()),
            // What the check misses can be the answer to the prediction.
            _ if self.is_predicting() => (Open, String::new()),
            StepState::Current(Progress::Open(missing)) => (Open, missing.clone()),
            StepState::Current(Progress::Wrong(reply)) => (Wrong, reply.clone()),
            StepState::Current(Progress::Running) if self.may_be_stuck => {
                (Waiting, "Still running. You can wait, or restart the step if it seems to be stuck.".to_owned())
            }
            StepState::Current(Progress::Running) => (Waiting, "Running…".to_owned()),
            // The console says why its command has failed.
            StepState::Current(Progress::Waiting(_)) if self.may_be_stuck => (Open, String::new()),
            StepState::Current(Progress::Waiting(missing)) if missing.is_empty() => {
                (Waiting, checking(self.is_loading).to_owned())
            }
            StepState::Current(Progress::Waiting(missing)) => (Waiting, missing.clone()),
            StepState::Troubled(trouble) => (Wrong, format!("{} {}", trouble.explanation(), trouble.symptom)),
            StepState::OtherCluster => {
                (Open, "These steps have a cluster of their own, and another one is open.".into())
            }
            StepState::Approaching(left) => (Waiting, format!("Doing the earlier steps for you: {left} to go…")),
            StepState::Later => (Open, String::new()),
        }
    }

    /// The button of the bar with which the page takes over.
    fn way_out(&self) -> Option<Offer> {
        match &self.state {
            _ if self.is_predicting() => Some(Offer::PassPrediction),
            StepState::Done if self.has_values => Some(Offer::Again),
            _ if self.is_readers_turn() => Some(Offer::Solve),
            StepState::OtherCluster => Some(Offer::OpenCluster),
            StepState::Approaching(_) => Some(Offer::Cancel),
            _ => None,
        }
    }

    /// The buttons that lead to it from another step.
    pub fn jumps(&self) -> Vec<Offer> {
        match &self.state {
            _ if self.is_confirming => vec![Offer::Stay, Offer::Confirm],
            StepState::Done if self.has_values => vec![Offer::Again],
            StepState::Done | StepState::Skipped if self.index == 0 => vec![Offer::StartAgain],
            StepState::Done | StepState::Skipped => vec![Offer::GoBack],
            StepState::Later if self.is_next => vec![Offer::Begin],
            StepState::Later if self.is_place => vec![Offer::Continue],
            StepState::Later => vec![Offer::Skip],
            _ => Vec::new(),
        }
    }

    /// The sentence beside those buttons.
    pub fn remark(&self) -> &'static str {
        match &self.state {
            _ if self.is_confirming => {
                "Go back to this step in a new cluster? You keep your progress, your files go to ~/earlier, and this \
                 cluster stays in Your clusters."
            }
            StepState::Later if self.is_next => "",
            StepState::Later if self.is_place => {
                "You were here. Your cluster lacks the earlier steps, so the page does them for you."
            }
            // Readers try the closing task first, and wonder why it does not tick.
            StepState::Later if self.has_values => "Do or skip the earlier steps first.",
            _ => "",
        }
    }

    /// How you did it only matters where you can do it again.
    fn when_done(&self) -> &'static str {
        match self.level.filter(|_| self.has_values && self.is_asked) {
            Some(Level::Alone) => "You did it alone.",
            Some(Level::Helped) => "You did it with help.",
            Some(Level::Seen) => "It was done for you.",
            None if self.has_result => "",
            None => "Done.",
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
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn second_of_three(state: StepState) -> Situation {
        Situation {
            state,
            index: 1,
            position: "Step 2 of 3".to_owned(),
            is_asked: true,
            has_values: false,
            only_waits: false,
            level: None,
            is_place: false,
            may_be_stuck: false,
            awaits_prediction: false,
            is_confirming: false,
            next_help: Some(HelpStage::Hint),
            can_restart: false,
            is_loading: false,
            has_result: true,
            extras: String::new(),
            is_next: false,
            obstacle: None,
        }
    }

    fn drawn(situation: &Situation) -> (TaskState, Vec<String>) {
        let can_undo = matches!(situation.state, StepState::Current(Progress::Wrong(_) | Progress::Waiting(_)));
        let Bar { state, help, next, .. } = situation.bar("Store a key".to_owned(), can_undo);
        (state, help.into_iter().chain(next).map(|button| button.label).collect())
    }

    #[test]
    fn each_state_has_its_own_look_and_buttons() {
        let current = StepState::Current;
        let cases: [(StepState, TaskState, &[&str]); 4] = [
            (current(Progress::Open(String::new())), TaskState::Open, &["Hint", "Do it for me"]),
            (current(Progress::Wrong("Another key.".into())), TaskState::Wrong, &["Undo", "Hint", "Do it for me"]),
            (
                current(Progress::Waiting("0 of 3.".into())),
                TaskState::Waiting,
                &["Undo", "Hint", "Do it for me", "Fast-forward"],
            ),
            (StepState::Done, TaskState::Done, &["Next"]),
        ];
        for (state, look, labels) in cases {
            let (actual_look, actual_labels) = drawn(&second_of_three(state));
            assert_eq!(actual_look, look);
            assert_eq!(actual_labels, labels);
        }
    }

    #[test]
    fn a_failed_command_keeps_the_hint() {
        let mut situation = second_of_three(StepState::Current(Progress::Waiting(String::new())));
        situation.may_be_stuck = true;
        situation.can_restart = true;
        let (look, labels) = drawn(&situation);
        assert_eq!(look, TaskState::Open);
        assert_eq!(labels, ["Undo", "Hint", "Do it for me", "Restart this step"]);
    }

    #[test]
    fn an_unknown_step_has_no_number_and_no_buttons() {
        let mut situation = second_of_three(StepState::Current(Progress::Open(String::new())));
        situation.obstacle = Some((TaskState::Waiting, "Starting the cluster…"));

        assert_eq!(situation.bar(String::new(), false).position, "");
        assert_eq!(drawn(&situation), (TaskState::Waiting, Vec::new()));

        for (level, title) in [(None, "Store a key"), (Some(Level::Helped), "Finding your place")] {
            situation.level = level;
            assert_eq!(situation.bar("Store a key".to_owned(), false).task, title);
        }
    }

    #[test]
    fn an_open_prediction_holds_back_the_check_and_the_help() {
        let mut situation = second_of_three(StepState::Current(Progress::Open("The pod is gone.".into())));
        situation.awaits_prediction = true;

        assert_eq!(situation.bar(String::new(), false).reply, "");
        assert_eq!(drawn(&situation).1, ["I don't know"]);
        assert!(!situation.bar(String::new(), false).needs_console());

        situation.state = StepState::Current(Progress::Waiting("The pod is still there.".into()));
        assert_eq!(drawn(&situation).1.last().unwrap(), "Fast-forward");
        situation.only_waits = true;
        assert_eq!(drawn(&situation).1, ["I don't know"]);
    }

    #[test]
    fn the_result_takes_the_place_of_done() {
        let mut situation = second_of_three(StepState::Done);
        assert_eq!(situation.bar(String::new(), false).reply, "");

        situation.has_result = false;
        assert_eq!(situation.bar(String::new(), false).reply, "Done.");
    }
}
