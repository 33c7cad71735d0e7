//! Points at the lines that a finished step is about, if a long output has pushed them out of view.

use super::{Output, log::Log};
use crate::base::dom;
use crate::views::task_bar::{IsEvidence, TaskPlace};
use leptos::prelude::*;
use web_sys::Element;

pub(super) fn follow_task(output: Output) {
    let task: TaskPlace = expect_context();

    let follow = move |is_evidence: &Option<IsEvidence>, _: Option<&Option<IsEvidence>>, _| {
        let Some(is_evidence) = is_evidence.clone() else { return output.to_end() };
        output.with(|log| {
            let shown = log.clone();
            // The log is busy during an addition.
            log.after_output(Box::new(move |_, _| request_animation_frame(move || _ = point(&shown, &is_evidence))));
        });
    };
    Effect::watch(move || task.evidence.get(), follow, false);
}

fn point(log: &Log, is_evidence: &IsEvidence) -> Option<()> {
    let lines = dom::all(&log.root(), ".line");
    let answer = lines.rsplit(|line| line.has_attribute("data-typed")).next()?;
    let found: Vec<&Element> =
        answer.iter().filter(|line| is_evidence(&line.text_content().unwrap_or_default())).collect();

    let window = log.root().closest(".flow").ok()??.get_bounding_client_rect();
    let is_in_view = |line: &&Element| {
        let area = line.get_bounding_client_rect();
        area.top() >= window.top() - 1.0 && area.bottom() <= window.bottom()
    };
    if found.iter().any(is_in_view) {
        return None;
    }

    for line in &found {
        dom::set(line, "data-evidence", "");
    }
    log.hold(found.first()?);
    Some(())
}
