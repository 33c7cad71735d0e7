//! Draws the end of a round.

use super::view::{command, dots, words};
use super::{map, screen::Screen, verdict::NOT_STORED};
use crate::base::paint::{Node, button, el};
use crate::base::route::Route;
use lesson::drill::{Drills, TOOLS};
use page::drills::{Round, Turn};

pub fn view(screen: &Screen, drills: &Drills, round: &Round<'_>) -> Node {
    let asked = round.questions().count();
    let missed = round.questions().filter(|turn| turn.is_missed()).count();
    let title = el(if screen.is_page() { "h2" } else { "h3" }, "drill-task")
        .with("id", "drill-score")
        .text(&format!("{} of {asked} from memory", asked - missed));

    let mut top = el("div", "drill-top").kid(dots(round));
    let mut progress = Vec::new();
    let mut buttons = el("div", "drill-buttons")
        .kids_after((missed > 0).then(|| button("button primary", "repeat", "Repeat what you missed")))
        .kid(button(if missed > 0 { "button" } else { "button primary" }, "start", "Start another round"));

    if !screen.router.embedded {
        let remark = match missed {
            _ if round.is_unsaved() => NOT_STORED,
            0 => "Not a single miss.",
            _ => "What you missed comes back tomorrow, with other values.",
        };
        let tools = TOOLS.into_iter().filter(|tool| round.questions().any(|turn| turn.deck.tool == *tool));
        progress.push(el("p", "summary").text(remark));
        progress.extend(tools.map(|tool| map::core_bar(drills, tool)));

        let today = el("a", "").with("href", &screen.router.href(&Route::Today)).text("Go to Today");
        buttons = buttons.kid(screen.link("", "").text("See your map")).kid(today);
        top = top.kid(map::streak());
    }

    let rows = el("ol", "").kids(round.questions().filter_map(row).collect());
    let summary = el("div", "drill-summary").key(2).with("role", "group").with("aria-labelledby", "drill-score");
    summary
        .kids(vec![top, title, el("div", "").kids(progress), buttons, rows])
        .kids_after((!screen.router.embedded && !round.is_unsaved()).then(super::backup::reminder))
}

fn row(turn: &Turn<'_>) -> Option<Node> {
    let question = turn.question.as_ref()?;
    let (state, label) = if turn.is_missed() { ("missed", "Missed") } else { ("known", "Known") };

    let mark = el("i", "").with("data-state", state).with("role", "img").with("aria-label", label);
    let line = turn.solution().map_or_else(|| question.model(), |answer| answer.line.clone());
    Some(el("li", "").kid(mark).kid(el("p", "").kids(words(&question.task(), false))).kid(command(&line)))
}
