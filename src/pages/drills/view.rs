//! Draws a turn of a round.

use super::{prompt, screen::Screen, verdict};
use crate::base::paint::{Node, button, el};
use crate::base::route::Route;
use crate::views::help;
use lesson::drill::{Change, Item};
use page::drills::{Answer, Purpose, Round, Turn};
use protocol::{ConsoleChunk, Stream, trial::End};

/// The most characters of an answer's output that are shown.
const SHOWN_MAX: usize = 20_000;
const UNCHANGED: &str = "In this drill\u{2019}s cluster";

/// The current turn, with the `candidates` of the latest completion.
pub fn turn(screen: &Screen, round: &Round<'_>, turn: &Turn<'_>, candidates: &[String]) -> Node {
    let heading = if screen.is_page() { "h2" } else { "h3" };
    let task = match &turn.question {
        Some(question) => words(&question.task(), true),
        None => vec![el("span", "drill-waiting").text("Preparing the cluster…")],
    };

    let badge = match turn.purpose {
        Purpose::Example => Some("New command"),
        Purpose::Recall => Some("Now from memory"),
        Purpose::Question => None,
    };
    let subject = el("p", "")
        .kids_after(badge.map(|text| el("strong", "drill-badge").text(text)))
        .kids_after(turn.deck.old_release().map(|_| el("strong", "drill-badge").text("Old release")))
        .kid(el("span", "").text(&format!("{} · {}", turn.deck.tool, turn.deck.title)));

    let is_example = turn.purpose == Purpose::Example;
    let placeholder = match turn.solution() {
        Some(_) => "Press Enter to go on",
        None if is_example => "Type it yourself",
        None => "Type one command",
    };
    let hint = "`Tab` completes, also names from the task. `↑` repeats. `Esc` clears. `F1` explains your line. `?` and \
                `Enter` show an answer.";

    // An example stands above the prompt. What you ask for later goes below, so that the prompt stays in its place.
    let mut model = verdict::model(turn);
    let example = el("div", "").with("id", "drill-example").with("aria-live", "polite");
    let main = el("div", "drill-main").kids(vec![
        el("div", "drill-top").kid(subject).kid(dots(round)),
        el(heading, "drill-task")
            .with("id", "drill-task")
            .with("aria-live", "polite")
            .with("aria-atomic", "true")
            .kids(task),
        example.kids_after(model.take_if(|_| is_example)),
        el("div", "drill-console").kids(vec![
            log(turn),
            prompt::view(placeholder),
            el("p", "drill-candidates").with("translate", "no").text(&candidates.join("  ")),
            prompt::keys(&turn.deck.tool),
        ]),
        el("div", "")
            .with("role", "status")
            .with("aria-atomic", "false")
            .kids(verdict::feedback(turn))
            .kids_after(model)
            .kids_after(
                (!turn.line_words.is_empty()).then(|| el("div", "drill-words").kid(help::words(&turn.line_words))),
            ),
        buttons(screen, turn),
        el("p", "drill-hint").with("id", "drill-hint").kids(words(hint, false)),
    ]);
    el("div", "drill-round").key(1).kid(main).kid(changes(turn))
}

/// A text with code between backticks. If the code `inserts`, a click on it types it.
pub fn words(text: &str, inserts: bool) -> Vec<Node> {
    let span = |(at, part): (usize, &str)| match at % 2 {
        0 => el("span", "").text(part),
        _ if inserts => {
            el("code", "").does(&format!("{}{part}", prompt::INSERT)).with("title", "Click to type this").text(part)
        }
        _ => el("code", "").text(part),
    };
    text.split('`').enumerate().map(span).collect()
}

/// A command line that wraps between its words, and not after the hyphens of an option.
pub fn command(line: &str) -> Node {
    let words = line.split_inclusive(' ').map(|word| el("span", "").text(word));
    el("code", "drill-command").with("translate", "no").kids(words.collect())
}

/// A dot for each turn.
pub fn dots(round: &Round<'_>) -> Node {
    let dot = |(position, turn): (usize, &Turn<'_>)| {
        let state = match turn.grade {
            Some(_) if turn.is_missed() => "missed",
            Some(_) => "known",
            None if position < round.position() => "shown",
            None => "new",
        };
        el("i", if position == round.position() { "is-current" } else { "" }).with("data-state", state)
    };

    let label = match round.current() {
        Some(_) => format!("Drill {} of {}", round.position() + 1, round.turns().len()),
        None => "The round is over".to_owned(),
    };
    let dots = round.turns().iter().enumerate().map(dot).collect();
    el("p", "drill-dots").with("role", "img").with("aria-label", &label).kids(dots)
}

fn log(turn: &Turn<'_>) -> Node {
    let echo = |line: &String| el("p", "drill-echo").kid(command(line));
    let mut lines = Vec::new();
    for Answer { line, outcome, .. } in &turn.answers {
        lines.push(echo(line));
        lines.extend(
            outcome.console.chunk_by(|one, other| one.stream == other.stream && one.stream.is_output()).map(output),
        );
        lines.extend(
            (outcome.end == Some(End::Running))
                .then(|| el("p", "drill-aside").text("It was still running, so the drill stopped it.")),
        );
    }
    lines.extend(turn.pending.iter().map(echo));
    let log = el("div", "drill-log").with("role", "group").with("aria-label", "Output").with("tabindex", "0");
    if lines.is_empty() { log.with("hidden", "") } else { log.kid(el("div", "").kids(lines)) }
}

/// Chunks of one stream.
fn output(chunks: &[ConsoleChunk]) -> Node {
    let mut characters = chunks
        .iter()
        .flat_map(|chunk| chunk.text.chars())
        .filter(|c| !c.is_ascii_control() || matches!(c, '\n' | '\t'));
    let mut text: String = characters.by_ref().take(SHOWN_MAX).collect();
    text.extend(characters.next().map(|_| '…'));
    let class = match chunks.first().map(|chunk| chunk.stream) {
        Some(Stream::Notice) => "console-notice",
        Some(Stream::Err) => "drill-errors",
        _ => "drill-output",
    };
    el("p", class).with("translate", if class == "console-notice" { "yes" } else { "no" }).text(&text)
}

fn buttons(screen: &Screen, turn: &Turn<'_>) -> Node {
    let run = button("button primary", "run", "Run");
    let buttons = match (turn.solution(), turn.is_revealed) {
        (Some(_), _) => vec![button("button primary", "next", "Next")],
        (None, true) => vec![run, button("button", "next", "Skip")],
        (None, false) => vec![run, button("button", "reveal", "Show an answer")],
    };
    let extra = match turn.purpose {
        Purpose::Example => button("button", "skip-examples", "Skip all examples").key(1),
        _ => button("button", "explain", "Explain").with("title", "Explain your line word by word").key(2),
    };
    // In another tab, so that the round goes on.
    let note = turn.drill.notes.first().filter(|_| screen.is_page()).map(|note| {
        el("a", "")
            .with("href", &screen.router.href(&Route::Note(note.clone())))
            .with("target", "_blank")
            .text("Read the note")
    });
    el("div", "drill-buttons").kids(buttons).kid(extra).kids_after(note)
}

/// The state of the cluster, with what the latest answer has changed.
fn changes(turn: &Turn<'_>) -> Node {
    let panel = el("div", "drill-state").with("role", "group").with("aria-label", "State of the cluster");
    let title = |text| el("p", "drill-state-title").text(text);
    let Some(question) = &turn.question else { return panel.kid(title(UNCHANGED)) };
    let latest = turn.answers.last().map(|answer| &answer.judgment);
    let items = latest.map_or(&question.before, |judgment| &judgment.after).since(&question.before);
    let has_changed = items.iter().any(|item| item.change != Change::Same);
    let remark = match latest {
        _ if items.is_empty() => Some("Nothing yet."),
        Some(judgment) if has_changed && judgment.miss.is_some() => Some("This is undone before your next try."),
        _ => None,
    };
    let list = el("ul", "").kids(items.iter().map(card).collect());
    panel
        .kid(title(if has_changed { "What changed" } else { UNCHANGED }))
        .kid(list)
        .kids_after(remark.map(|text| el("p", "quiet").text(text)))
}

fn card(item: &Item<'_>) -> Node {
    let look = |change| match change {
        Change::Same => ("span", ""),
        Change::Added => ("ins", "new"),
        Change::Removed => ("del", "deleted"),
        Change::Modified => ("span", "changed"),
    };
    let (_, word) = look(item.change);
    let facts = item.facts.iter().map(|(fact, change)| el(look(*change).0, "").text(fact));
    let cells = [el("b", "").text(item.name)].into_iter().chain(facts).collect();
    el("li", "")
        .with("data-change", word)
        .kid(el("div", "").with("translate", "no").kids(cells))
        .kid(el("small", "").text(word))
}
