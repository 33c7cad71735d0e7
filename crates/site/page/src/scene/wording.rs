//! The words around the picture of a scene.

use super::{Line, LineKind, Pace, Stage};
use crate::words::count;
use calendar::micros::SECOND;
use lesson::scene::Scene;

/// The commands of the latest control. If two sides answer differently, each has its own lines.
pub fn transcript(stage: &Stage) -> Vec<Line> {
    let main = stage.main_run().lines();
    if stage.runs.iter().any(|run| run.is_busy()) || stage.runs.iter().all(|run| run.lines() == main) {
        return main;
    }

    let mut lines = Vec::new();
    for (run, side) in stage.runs.iter().zip(&stage.scene.sides) {
        lines.push(Line { kind: LineKind::Action, text: side.label.clone() });
        lines.extend(run.lines());
    }
    lines
}

/// How far the goal is. It is silent until you have used a control.
pub fn progress(stage: &Stage) -> String {
    let run = stage.main_run();
    match &run.verdict {
        _ if run.is_solved => "You have reached the goal.".to_owned(),
        Some(says) if !run.acted.is_empty() && !run.is_busy() => says.clone(),
        _ => String::new(),
    }
}

/// `None` without a goal.
pub fn solution(scene: &Scene) -> Option<String> {
    let choices: Vec<String> = scene.goal.as_ref()?.solution.iter().map(|choice| scene.words(*choice)).collect();
    Some(match &choices[..] {
        [only] => format!("Start again, and choose “{only}”."),
        _ => format!("Start again, and wait for the effect of each choice: “{}”.", choices.join("”, then “")),
    })
}

/// What the clock does, and how much it has skipped.
pub fn clock(stage: &Stage) -> String {
    let skipped = match (stage.main_run().skipped() / SECOND) as u32 {
        0 => String::new(),
        seconds @ ..120 => format!(" · {seconds} s skipped"),
        seconds => format!(" · {} skipped", count(seconds / 60, "minute")),
    };

    match (stage.pace(), stage.scene.speed) {
        (Pace::Starting, _) => "Starting its cluster…".to_owned(),
        (Pace::Paused, _) => "Paused".to_owned(),
        (Pace::Skipping, _) => format!("Hurrying{skipped}"),
        (Pace::AtRest, _) => format!("Waiting for you{skipped}"),
        (Pace::Running, 1_000) => format!("Live{skipped}"),
        (Pace::Running, speed @ 1_001..) => format!("Live at {}× speed{skipped}", speed / 1_000),
        (Pace::Running, speed) => format!("Live at 1/{} speed", 1_000 / speed.max(1)),
    }
}

pub fn failure(reason: &str) -> String {
    format!("This figure has stopped: {}. Choose Start again.", reason.trim_end_matches('.'))
}
