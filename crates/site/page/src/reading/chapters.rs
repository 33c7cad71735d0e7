//! What the task bar says after the last step of a chapter or a note.

use super::StepsStatus;
use crate::store::kinds::learning::Level;
use crate::task_bar::{Bar, Button, TaskState};
use lesson::chapter::Chapter;

/// A button of a chapter's bar.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// Begins the chapter again in a new cluster.
    Redo,
    /// Follows the link at the end of the text.
    GoOn,
}

/// Whether you have got through a chapter, in whichever cluster, and have done most of it yourself.
pub fn is_ticked(chapter: &Chapter, status: &StepsStatus) -> bool {
    let levels = &status.levels[chapter.steps.clone()];
    let done = levels.iter().filter(|level| **level >= Some(Level::Helped)).count();
    status.levels[chapter.steps.end - 1..].iter().any(Option::is_some) && 2 * done > levels.len()
}

/// The bar at the end of a chapter, or else of the whole note.
pub fn bar(chapter: Option<&Chapter>, status: &StepsStatus) -> Bar<Action> {
    let (title, onward) = match chapter {
        Some(_) => ("Finish the chapter", "Next chapter"),
        None => ("Finish the note", "Next page"),
    };
    let mut bar = Bar::open(title, "");
    bar.state = TaskState::Done;
    bar.next = Some(Button::new(onward, Action::GoOn));

    if let Some(chapter) = chapter {
        bar.reply = look_back(chapter, status).into();
        bar.help.push(Button::new("Redo it in a new cluster", Action::Redo));
    }
    bar
}

fn look_back(chapter: &Chapter, status: &StepsStatus) -> &'static str {
    if status.levels[chapter.steps.clone()].iter().all(|level| *level >= Some(Level::Helped)) {
        "You have done the steps of this chapter."
    } else if is_ticked(chapter, status) {
        "You have done most steps of this chapter yourself, so it counts."
    } else {
        "You are past these steps. The chapter counts as progress if you do most of them yourself."
    }
}
