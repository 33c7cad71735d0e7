//! The words around the picture of a scene.

use super::{Line, LineKind, Pace, Stage};
use crate::words::count;
use calendar::micros::SECOND;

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
