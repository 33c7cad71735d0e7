//! The sentences of a question. They avoid the present tense, because "the controllers" needs another form of the verb.

use super::number_on;
use crate::component::short_title;
use lesson::question::Kind;
use page::question::{Answer, Asking, Call, Change, Diagram, Mistake, Phase, Truth, Verdict, Way, Wiring, Zone};
use page::words::count;
use protocol::{Part, Program};

/// The name of a kind of question.
pub fn kind(kind: Kind) -> &'static str {
    match kind {
        Kind::Build => "Build it",
        Kind::Trace => "Follow it",
        Kind::Find => "Find it",
    }
}

/// A part without an article: `kubelet on worker1`.
pub(super) fn title(part: &Part) -> String {
    match part {
        Part::Process(_, Some(node)) => format!("{} on {node}", short_title(part)),
        _ => short_title(part),
    }
}

/// A part in a sentence: `the scheduler`, `etcd`.
pub(super) fn name(part: &Part) -> String {
    let has_article = part.program().is_some_and(|program| program != Program::KubeProxy);
    if has_article { format!("the {}", title(part)) } else { title(part) }
}

/// The same at the beginning of a sentence.
fn subject(part: &Part) -> String {
    name(part).replacen("the ", "The ", 1)
}

pub(super) fn on_zone(zone: Zone) -> &'static str {
    match zone {
        Zone::ControlPlane => "on the control plane",
        Zone::EveryNode => "on every node",
    }
}

/// What you have just done and what comes next, or else how the question has gone.
pub fn status(asking: &Asking) -> String {
    let parts = &asking.draw.parts;
    match (&asking.phase, &asking.answer) {
        (Phase::Failed(reason), _) => format!("The cluster of this question has stopped: {reason}."),
        (Phase::Judged(verdict), _) => result(parts, verdict),
        (Phase::Running(_) | Phase::Reading, _) => "The command is running…".into(),
        (Phase::Asleep | Phase::Starting, _) if !asking.takes_answer() => "The cluster is starting…".into(),

        (_, Answer::Build(diagram)) => [latest_change(parts, diagram), next_move(parts, diagram)].concat(),
        (_, Answer::Trace(order)) if order.is_empty() => {
            "Choose the parts in the order in which they first act. Leave out those that have nothing to do.".into()
        }
        (_, Answer::Trace(order)) => {
            let titles: Vec<String> = order.iter().map(|part| title(&parts[*part])).collect();
            format!("Your order: {}. To remove a part, choose it again.", titles.join(", "))
        }
        (_, Answer::Find(None)) => "Look around at this prompt. Then choose the part that has stopped.".into(),
        (_, Answer::Find(Some(part))) => format!("You suspect {}.", name(&parts[*part])),
    }
}

/// The short form of [`status`] above the diagram that you build, because a phone may not show both.
pub(super) fn instruction(asking: &Asking) -> String {
    let Answer::Build(diagram) = &asking.answer else { return String::new() };
    let parts = &asking.draw.parts;

    match diagram.selected {
        _ if asking.verdict().is_some() => "Your diagram, compared with the real cluster".into(),
        _ if matches!(diagram.latest, Some(Change::Refused(_))) && !diagram.is_placed() => "That place is full.".into(),
        _ if !diagram.is_placed() => format!("Part {} of {}", diagram.zones.len() + 1, parts.len()),
        Some(part) => format!("Now choose the end of the arrow from {}.", name(&parts[part])),
        None => "To draw an arrow, choose the part that calls.".into(),
    }
}

fn latest_change(parts: &[Part], diagram: &Diagram) -> String {
    let ends = |Call { from, to }| format!("from {} to {}", name(&parts[from]), name(&parts[to]));
    match diagram.latest {
        None => String::new(),
        Some(Change::Placed(part, zone)) => format!("You put {} {}. ", name(&parts[part]), on_zone(zone)),
        Some(Change::Refused(zone)) => format!("There is no more room {}. ", on_zone(zone)),
        Some(Change::Connected(call)) => format!("You drew an arrow {}. ", ends(call)),
        Some(Change::Disconnected(call)) => format!("You removed the arrow {}. ", ends(call)),
    }
}

fn next_move(parts: &[Part], diagram: &Diagram) -> String {
    match (diagram.selected.map(|part| name(&parts[part])), diagram.latest) {
        (Some(name), _) if !diagram.is_placed() => format!("Choose the place for {name}."),
        (Some(name), _) => format!("Choose the end of the arrow from {name}, or another place."),
        (None, Some(Change::Connected(_))) => "To remove it, draw it again.".into(),
        (None, _) => "To draw an arrow, choose a part, and then the part that it calls.".into(),
    }
}

fn result(parts: &[Part], Verdict { truth, mistakes }: &Verdict) -> String {
    let opening = if mistakes.is_empty() { "Right." } else { "Not quite." };
    let fact = match truth {
        Truth::Find(part) => format!("{} had stopped.", subject(&parts[*part])),
        Truth::Trace(_) if mistakes.is_empty() => "The command took exactly this way.".into(),
        Truth::Trace(_) => "The picture shows the real order, with yours in red where it differs.".into(),
        Truth::Build(_) if mistakes.is_empty() => "The cluster made exactly these calls.".into(),
        Truth::Build(_) if mistakes.iter().all(|mistake| matches!(mistake, Mistake::Misplaced(..))) => {
            "Your arrows are right, and each part has now moved to where it runs.".into()
        }
        Truth::Build(_) => arrow_legend(mistakes).into(),
    };
    format!("{opening} {fact}")
}

/// What the marked arrows of a diagram mean.
fn arrow_legend(mistakes: &[Mistake]) -> &'static str {
    let has_wrong = mistakes.iter().any(|mistake| matches!(mistake, Mistake::NoSuchCall(_) | Mistake::Reversed(_)));
    let has_missing = mistakes.iter().any(|mistake| matches!(mistake, Mistake::MissingCall(_) | Mistake::Reversed(_)));

    match (has_wrong, has_missing) {
        (true, true) => "In the picture, a dotted arrow is wrong, and a dashed one was missing.",
        (true, false) => "In the picture, a dotted arrow is wrong.",
        (false, _) => "In the picture, a dashed arrow was missing.",
    }
}

/// For each mistake, what has happened instead.
pub fn mistakes(asking: &Asking) -> Vec<String> {
    let Some(Verdict { truth, mistakes }) = asking.verdict() else { return Vec::new() };
    let parts = &asking.draw.parts;
    let name = |part: usize| name(&parts[part]);
    let subject = |part: usize| subject(&parts[part]);

    let sentence = |mistake: &Mistake| match *mistake {
        Mistake::Misplaced(part, Zone::ControlPlane) => format!("{} ran only on the control plane.", subject(part)),
        Mistake::Misplaced(part, Zone::EveryNode) => {
            format!("{} ran on every node, also on the workers.", subject(part))
        }
        Mistake::Reversed(Call { from, to }) => {
            format!("{} did not call {}: it was {} that called.", subject(from), name(to), name(to))
        }
        Mistake::NoSuchCall(Call { from, to }) => {
            let instead =
                if let Truth::Build(wiring) = truth { real_calls(parts, wiring, from) } else { String::new() };
            format!("{} never called {}{instead}.", subject(from), name(to))
        }
        Mistake::MissingCall(call) => {
            let evidence = if let Truth::Build(wiring) = truth { messages(wiring.calls[&call]) } else { String::new() };
            format!("An arrow was missing: {} called {}{evidence}.", name(call.from), name(call.to))
        }
        Mistake::Idle(part) => format!("{} had nothing to do.", subject(part)),
        Mistake::LeftOut(part) => format!("You left out {}.", name(part)),
        Mistake::TooEarly { part, earlier } => format!("{} only acted after {}.", subject(part), name(earlier)),
        Mistake::StillRunning(part) => format!("{} had not stopped.", subject(part)),
    };
    mistakes.iter().map(sentence).collect()
}

/// The end of a sentence about a call that a part has not made.
fn real_calls(parts: &[Part], wiring: &Wiring, part: usize) -> String {
    let own = wiring.calls.iter().filter(|(call, _)| call.from == part);
    let partners: Vec<String> = own.map(|(call, count)| name(&parts[call.to]) + &messages(*count)).collect();

    if partners.is_empty() { ", or any other part".into() } else { format!(", only {}", partners.join(" and ")) }
}

fn messages(number: u32) -> String {
    if number == 0 { String::new() } else { format!(" ({})", count(number, "message")) }
}

/// The steps of a command, each with the numbers of the parts that first act in it.
pub fn steps(way: &Way) -> Vec<(Vec<usize>, String)> {
    let step = |(index, caption): (usize, &String)| {
        let turns = way.turns.iter().filter(|turn| turn.step == index);
        (turns.filter_map(|turn| number_on(way, turn.part)).collect(), format!("{caption}."))
    };
    way.steps.iter().enumerate().map(step).collect()
}

/// What stands above the evidence about a part.
pub fn evidence(asking: &Asking, part: usize) -> String {
    let name = name(&asking.draw.parts[part]);
    match asking.verdict() {
        Some(verdict) if verdict.truth == Truth::Find(part) => format!("This command points to {name}:"),
        _ => format!("This command checks {name}, and does not show that fault:"),
    }
}
