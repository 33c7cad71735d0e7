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

/// What the clock does, or which moment you are looking at.
pub fn clock(stage: &Stage) -> String {
    if let Some(at) = stage.looks_at {
        return format!("{} ago", count(stage.main_run().now.saturating_sub(at).div_ceil(SECOND) as u32, "second"));
    }

    match (stage.pace(), stage.scene.speed) {
        (Pace::Starting, _) => "Starting its cluster…".to_owned(),
        (Pace::Paused, _) => "Paused".to_owned(),
        (Pace::Skipping, _) => "Hurrying".to_owned(),
        (Pace::AtRest, _) => "Waiting for you".to_owned(),
        (Pace::Running, _) if stage.main_run().is_slow => "Slowed down".to_owned(),
        (Pace::Running, 1_000) => "Live".to_owned(),
        (Pace::Running, speed @ 1_001..) => format!("Live at {}× speed", speed / 1_000),
        (Pace::Running, speed) => format!("Live at 1/{} speed", 1_000 / speed.max(1)),
    }
}
