//! What the task bar says. Each kind of exercise describes its present moment as a [`Bar`], and one component draws it.

pub mod sight;

/// How far a task is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum TaskState {
    /// It is your turn, and nothing has gone wrong.
    #[default]
    Open,
    /// Your last try was not what the task asks for.
    Wrong,
    /// Only time is missing.
    Waiting,
    Done,
}

impl TaskState {
    /// Its name in the styles.
    pub fn name(self) -> &'static str {
        match self {
            Self::Open => "open",
            Self::Wrong => "wrong",
            Self::Waiting => "waiting",
            Self::Done => "done",
        }
    }
}

/// The reply while a verdict is due. `is_loading` is whether the cluster waits for code.
pub fn checking(is_loading: bool) -> &'static str {
    if is_loading { "Downloading the code to check this…" } else { "Checking…" }
}

/// A button of the bar, which asks the exercise for an action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Button<Action> {
    pub label: String,
    pub action: Action,
    /// Why a press would change nothing, if it would. The button keeps its place and the focus.
    pub refusal: Option<&'static str>,
}

impl<Action> Button<Action> {
    pub fn new(label: impl Into<String>, action: Action) -> Self {
        Self { label: label.into(), action, refusal: None }
    }

    #[must_use]
    pub fn refused_if(self, is_refused: bool, reason: &'static str) -> Self {
        Self { refusal: is_refused.then_some(reason), ..self }
    }
}

/// The present moment of an exercise. Its texts are plain, with code between backticks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bar<Action> {
    pub state: TaskState,
    /// The title. The exercise draws a longer task below it.
    pub task: String,
    /// Such as "Step 2 of 4".
    pub position: String,
    /// The answer to your last try, or what you are waiting for. Screen readers announce it.
    pub reply: String,
    /// Hint, Undo, Skip and the like.
    pub help: Vec<Button<Action>>,
    /// The way on. Once the task is done, Enter at an empty prompt presses it.
    pub next: Option<Button<Action>>,
    /// Whether your part is done, and `next` skips the wait for its effect. Enter then presses it too.
    pub skips_wait: bool,
    /// Whether you answer with a choice on the card, before anything is to be typed.
    pub awaits_choice: bool,
}

impl<Action> Bar<Action> {
    /// An open task without buttons.
    pub fn open(task: impl Into<String>, position: impl Into<String>) -> Self {
        Self {
            state: TaskState::Open,
            task: task.into(),
            position: position.into(),
            reply: String::new(),
            help: Vec::new(),
            next: None,
            skips_wait: false,
            awaits_choice: false,
        }
    }

    /// The same bar with other actions.
    pub fn map<Other>(self, mut convert: impl FnMut(Action) -> Other) -> Bar<Other> {
        let Self { state, task, position, reply, help, next, skips_wait, awaits_choice } = self;
        let mut button = |Button { label, action, refusal }| Button { label, action: convert(action), refusal };

        let help = help.into_iter().map(&mut button).collect();
        Bar { state, task, position, reply, help, next: next.map(button), skips_wait, awaits_choice }
    }

    /// The button with this label.
    pub fn button(&self, label: &str) -> Option<&Button<Action>> {
        self.help.iter().chain(&self.next).find(|button| button.label == label)
    }

    /// Whether `next` is the thing to do now, rather than an answer in the console.
    pub fn is_next_due(&self) -> bool {
        self.state == TaskState::Done || self.skips_wait
    }

    /// Whether the console is where you go on.
    pub fn needs_console(&self) -> bool {
        !self.is_next_due() && !self.awaits_choice
    }

    /// The button that Enter at an empty prompt presses.
    pub fn way_on(&self) -> Option<&Button<Action>> {
        self.next.as_ref().filter(|_| self.is_next_due())
    }

    /// What brings the card into view when it changes. A running command or a countdown must not hold the text.
    pub fn news(&self) -> Option<(TaskState, String)> {
        match self.state {
            TaskState::Waiting => self.skips_wait.then(|| (self.state, String::new())),
            _ => Some((self.state, self.reply.clone())),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn enter_only_goes_on_from_a_task_that_is_done() {
        let mut bar = Bar::open("Store a key", "Task 1 of 2");
        bar.next = Some(Button::new("Next task", ()));
        for state in [TaskState::Open, TaskState::Wrong, TaskState::Waiting] {
            bar.state = state;
            assert_eq!(bar.way_on(), None, "{state:?}");
        }

        bar.state = TaskState::Done;
        assert_eq!(bar.way_on(), bar.next.as_ref());
    }

    #[test]
    fn a_wait_is_news_only_once() {
        let news = |reply: &str, skips_wait| {
            Bar::<()> { state: TaskState::Waiting, reply: reply.to_owned(), skips_wait, ..Bar::open("", "") }.news()
        };

        assert_eq!(news("Running…", false), None);
        assert!(news("1 of 3.", true).is_some());
        assert_eq!(news("1 of 3.", true), news("2 of 3.", true));
    }
}
