//! What the task bar says about the open chapter while it has no step for you.

use super::{StepState, StepsStatus};
use crate::store::kinds::learning::Level;
use crate::task_bar::{Bar, Button, TaskState};
use lesson::chapter::Chapter;

/// Where the cluster is, seen from a chapter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    /// It lacks earlier steps.
    Before,
    /// It is at one of the chapter's steps, or on its way there.
    Within,
    /// It has all of them behind it.
    Past,
}

/// A button of a chapter's bar.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// Brings the cluster to the chapter's first step.
    Start,
    BackToStep,
    ReadOn,
    NextChapter,
}

/// `in_bar` is the index of [the step in the bar](StepsStatus::step_in_bar).
pub fn reach(chapter: &Chapter, status: &StepsStatus, in_bar: usize, has_read_on: bool) -> Reach {
    // That step's bar offers to open the note's cluster.
    if status.states.contains(&StepState::OtherCluster) {
        Reach::Within
    } else if in_bar < chapter.steps.start {
        Reach::Before
    } else if in_bar >= chapter.steps.end || has_read_on && status.current >= chapter.steps.end {
        Reach::Past
    } else {
        Reach::Within
    }
}

/// Whether opening a chapter does the earlier steps without asking. It leaves a cluster with finished steps alone.
pub fn starts_by_itself(opened: &Chapter, status: &StepsStatus) -> bool {
    status.current == 0 && opened.steps.start > 0
}

/// Whether you have got through a chapter, in whichever cluster, and have done most of it yourself.
pub fn is_ticked(chapter: &Chapter, status: &StepsStatus) -> bool {
    let levels = &status.levels[chapter.steps.clone()];
    let done = levels.iter().filter(|level| **level >= Some(Level::Helped)).count();
    status.levels[chapter.steps.end - 1..].iter().any(Option::is_some) && 2 * done > levels.len()
}

/// The bar of the chapter with the index `open`, unless the cluster is [within](Reach::Within) it. The way on only leads
/// to the next chapter once the reader `sees_end`, so that Enter skips no text.
pub fn bar(chapters: &[Chapter], open: usize, status: &StepsStatus, reach: Reach, sees_end: bool) -> Bar<Action> {
    let chapter = &chapters[open];
    let mut bar = Bar::open(&chapter.title, format!("Chapter {} of {}", open + 1, chapters.len()));

    if let Some((state, reply)) = status.obstacle() {
        bar.state = state;
        bar.reply = reply.into();
    } else if reach == Reach::Before {
        bar.reply = "Your cluster is in an earlier chapter. If you start here, the page does the steps between.".into();
        bar.help.push(Button::new("Back to your step", Action::BackToStep));
        bar.next = Some(Button::new("Start here", Action::Start));
        bar.needs_start = true;
    } else {
        // The next chapter of a track can be in another note.
        bar.position = "End of the chapter".into();
        let (state, reply) = look_back(chapter, status);
        bar.state = state;
        bar.reply = reply.into();
        bar.help.push(Button::new("Redo it in a new cluster", Action::Start));
        bar.next = Some(match sees_end {
            true => Button::new("Next chapter", Action::NextChapter),
            false => Button::new("Read on", Action::ReadOn),
        });
    }
    bar
}

/// What the bar says about a chapter that the cluster has behind it.
fn look_back(chapter: &Chapter, status: &StepsStatus) -> (TaskState, &'static str) {
    use TaskState::{Done, Open};

    let is_at_end = status.current == chapter.steps.end;
    // A visit to the next chapter records no level.
    let has_followed = is_at_end && status.levels[chapter.steps.end - 1].is_some();
    let has_done_all = status.levels[chapter.steps.clone()].iter().all(|level| *level >= Some(Level::Helped));

    match is_ticked(chapter, status) {
        true if is_at_end && has_done_all => (Done, "You have done the steps of this chapter."),
        true if is_at_end => (Done, "You have done most steps of this chapter yourself, so it counts."),
        true => (Done, "This chapter counts as done. The picture shows your cluster in a later one."),
        false if has_followed => {
            (Done, "You are past these steps. The chapter counts as progress if you do most of them yourself.")
        }
        false => (
            Open,
            "The picture is ahead of this text, because your cluster is past these steps. Redo the chapter to follow along.",
        ),
    }
}
