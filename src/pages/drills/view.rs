//! Draws a round and its summary.

use super::round::{Answer, Turn};
use super::{map, prompt, screen::Screen};
use crate::base::paint::{Node, button, el};
use crate::base::route::Route;
use lesson::drill::{Change, Item};
use protocol::{ConsoleChunk, Stream, trial::End};

/// The most characters of an answer's output that are shown.
const SHOWN_MAX: usize = 20_000;
const UNCHANGED: &str = "In this drill\u{2019}s cluster";

/// The drill at a position of the round.
pub fn round(screen: &Screen, turns: &[Turn<'_>], at: usize) -> Node {
    let turn = &turns[at];
    let (heading, is_solved) = (if screen.is_page() { "h2" } else { "h3" }, turn.solution().is_some());
    let task = match turn.texts() {
        Some((task, _)) => words(&task, true),
        None => vec![el("span", "drill-waiting").text("Preparing the cluster…")],
    };
    let subject = el("p", "").text(&format!("{} · {}", turn.deck.tool, turn.deck.title));
    let placeholder = if is_solved { "Press Enter to go on" } else { "Type one command" };
    let hint = "`Tab` completes, also names from the task. `↑` repeats. `Esc` clears. `?` and `Enter` show an answer.";
    let main = el("div", "drill-main").kids(vec![
        el("div", "drill-top").kid(subject).kid(dots(turns, Some(at))),
        el(heading, "drill-task")
            .with("id", "drill-task")
            .with("aria-live", "polite")
            .with("aria-atomic", "true")
            .kids(task),
        el("div", "drill-console").kids(vec![
            log(turn),
            prompt::view(placeholder),
            el("p", "drill-candidates").text(&turn.candidates.join("  ")),
            prompt::keys(&turn.deck.tool),
        ]),
        el("div", "").with("role", "status").kids_after(verdict(turn, !screen.router.embedded)),
        buttons(screen, turn),
        el("p", "drill-hint").with("id", "drill-hint").kids(words(hint, false)),
    ]);
    el("div", "drill-round").key(1).kid(main).kid(changes(turn))
}

/// A text with code between backticks. If the code `inserts`, a click on it types it.
fn words(text: &str, inserts: bool) -> Vec<Node> {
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
fn command(line: &str) -> Node {
    el("code", "drill-command").kids(line.split_inclusive(' ').map(|word| el("span", "").text(word)).collect())
}

fn dots(turns: &[Turn<'_>], current: Option<usize>) -> Node {
    let dot = |(at, turn): (usize, &Turn<'_>)| {
        let state = turn.grade.map_or("new", |grade| if grade.is_known { "known" } else { "missed" });
        el("i", if Some(at) == current { "is-current" } else { "" }).with("data-state", state)
    };
    let label = current.map_or("The round is over".to_owned(), |at| format!("Drill {} of {}", at + 1, turns.len()));
    el("p", "drill-dots")
        .with("role", "img")
        .with("aria-label", &label)
        .kids(turns.iter().enumerate().map(dot).collect())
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
    el("p", class).text(&text)
}

fn asks_for_help(line: &str) -> bool {
    line.split(' ').any(|word| matches!(word, "--help" | "-h" | "help" | "man"))
}

/// What the latest answer has done. `is_stored` says whether the drill really comes back.
fn verdict(turn: &Turn<'_>, is_stored: bool) -> Option<Node> {
    let (grade, (_, model)) = (turn.grade.filter(|_| turn.pending.is_none())?, turn.texts()?);
    let last = turn.answers.last().map(|answer| (answer.line.as_str(), answer.judgment.miss.as_deref()));
    let again = match grade.days {
        _ if !is_stored => String::new(),
        0 | 1 => "This drill comes back tomorrow.".to_owned(),
        days => format!("This drill comes back in {days} days."),
    };
    let (tone, title, text) = match last {
        Some((_, None)) => ("right", if grade.is_known { "Right." } else { "Right, this time." }, again.as_str()),
        Some((line, Some(_))) if asks_for_help(line) => ("plain", "You looked it up.", "Now type the command."),
        Some((_, Some(miss))) => ("wrong", "Not yet.", miss),
        None => ("plain", "Type it once,", "so that your fingers learn it too."),
    };
    // After a right answer, another way is worth a look only if it has other words.
    let parts = |line: &str| line.split([' ', '=', '/', '\'', '"']).filter(|part| !part.is_empty()).count();
    let label = match last {
        Some((line, None)) => (parts(&model) < parts(line)).then_some("Shorter:"),
        _ => turn.is_revealed.then_some("One answer:"),
    };
    let answer = label.map(|label| el("p", "drill-answer").kid(el("span", "").text(label)).kid(command(&model)));
    let said = [el("strong", "").text(&format!("{title} "))].into_iter().chain(words(text, false)).collect();
    Some(el("div", "drill-verdict").with("data-tone", tone).kid(el("p", "").kids(said)).kids_after(answer))
}

fn buttons(screen: &Screen, turn: &Turn<'_>) -> Node {
    let run = button("button primary", "run", "Run");
    let buttons = match (turn.solution(), turn.is_revealed) {
        (Some(_), _) => vec![button("button primary", "next", "Next")],
        (None, true) => vec![run, button("button", "next", "Skip")],
        (None, false) => vec![run, button("button", "reveal", "Show an answer")],
    };
    // In another tab, so that the round goes on.
    let note = turn.drill.notes.first().filter(|_| screen.is_page()).map(|note| {
        el("a", "")
            .with("href", &screen.router.href(&Route::Note(note.clone())))
            .with("target", "_blank")
            .text("Read the note")
    });
    el("div", "drill-buttons").kids(buttons).kids_after(note)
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
    el("li", "").with("data-change", word).kid(el("div", "").kids(cells)).kid(el("small", "").text(word))
}

/// The end of a round.
pub fn summary(screen: &Screen, turns: &[Turn<'_>]) -> Node {
    let (known, all) = (turns.iter().filter(|turn| turn.is_known()).count(), turns.len());
    let row = |turn: &Turn<'_>| {
        let (task, model) = turn.texts()?;
        let (state, label) = if turn.is_known() { ("known", "Known") } else { ("missed", "Missed") };
        let mark = el("i", "").with("data-state", state).with("role", "img").with("aria-label", label);
        let line = command(turn.solution().map_or(&model, |answer| &answer.line));
        Some(el("li", "").kid(mark).kid(el("p", "").kids(words(&task, false))).kid(line))
    };
    let (remark, buttons) = if known == all {
        ("Not a single miss.", vec![button("button primary", "start", "Start another round")])
    } else {
        let repeat = button("button primary", "repeat", "Repeat what you missed");
        (
            "What you missed comes back tomorrow, with other values.",
            vec![repeat, button("button", "start", "Start another round")],
        )
    };
    let is_stored = !screen.router.embedded;
    let title = el(if screen.is_page() { "h2" } else { "h3" }, "drill-task").with("id", "drill-score");
    el("div", "drill-summary")
        .key(2)
        .with("role", "group")
        .with("aria-labelledby", "drill-score")
        .kid(el("div", "drill-top").kid(dots(turns, None)).kids_after(is_stored.then(map::streak)))
        .kid(title.text(&format!("{known} of {all} from memory")))
        .kids_after(is_stored.then(|| el("p", "summary").text(remark)))
        .kid(
            el("div", "drill-buttons")
                .kids(buttons)
                .kids_after(is_stored.then(|| screen.link("", "").text("See your map"))),
        )
        .kid(el("ol", "").kids(turns.iter().filter_map(row).collect()))
}
