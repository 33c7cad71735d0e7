//! The flows of labs, incidents and exams: first with scripted answers, and in `played` against real worlds.

mod exam;
mod incident;
mod kept;
mod lab;
mod lab_exam;
mod played;
mod scoring;
mod sweep;
mod trial;

use page::cluster::{Deed, Phase, Stage};
use page::exercise::Snapshot;
use page::task_bar::Bar;
use protocol::{Input, Logged, TerminalId, Verdict};

/// The learner's own cluster, in which they have worked.
fn own_cluster() -> Snapshot {
    Snapshot { exercise: None, ..ready("own") }
}

/// The cluster of an exercise, in which the learner has worked.
fn ready(exercise: &str) -> Snapshot {
    Snapshot {
        exercise: Some(exercise.to_owned()),
        session_id: exercise.to_owned(),
        phase: Phase::Ready,
        now: 0,
        can_type: true,
        commands_ended: 0,
        is_touched: true,
        is_foreign: false,
        is_elsewhere: false,
        is_in_exam: false,
        latest_change: None,
        removal: None,
        resolution: None,
    }
}

fn preparing(exercise: &str) -> Snapshot {
    Snapshot { phase: Phase::Loading, can_type: false, ..ready(exercise) }
}

fn failed(exercise: &str) -> Snapshot {
    Snapshot { phase: Phase::Failed { reason: String::new(), during: Stage::Running }, ..preparing(exercise) }
}

fn reached() -> Verdict {
    Verdict { reached: true, says: "Well done.".into() }
}

/// The verdict of a check that misses the items with these numbers.
fn missing(items: &str) -> Verdict {
    Verdict { reached: false, says: format!("No pod.\nGoals not reached: {items}") }
}

fn typed(text: &str) -> Logged {
    Logged { at: 0, input: Input::Submit { terminal: TerminalId(0), text: text.into() } }
}

/// The command at this position of a log.
fn deed(input: usize, text: &str) -> Deed {
    Deed::of(input, &typed(text)).expect("it is not blank")
}

/// The labels of a bar's buttons, in their order.
pub fn buttons<Action>(bar: &Bar<Action>) -> Vec<&str> {
    bar.help.iter().chain(&bar.next).map(|button| button.label.as_str()).collect()
}
