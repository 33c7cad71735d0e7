//! Draws the track: requests as bars, marks on a line, and the labels for which there is room.

use super::{axis::Axis, words};
use crate::element::{self, el};
use calendar::micros::SECOND;
use protocol::Part;
use protocol::timeline::{Event, Mark, Timeline};
use std::fmt::Write;

/// The height of the line, and the height and the distance of the bars above it, in pixels.
const LINE: i32 = 24;
const BAR: u32 = 15;
const PITCH: usize = 5;
/// The estimated width of a letter, and the least room between two labels.
const LETTER: f64 = 6.3;
const GAP: f64 = 8.0;
/// The extra width of a label that is a button, and of one in bold type.
const BUTTON: f64 = 26.0;
const BOLD: f64 = 10.0;
/// Faults that are closer than this have no room for a label each.
const NEAR: f64 = 100.0;

/// What a press on a label asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// Shows the moment at this world time.
    LookAt(u64),
    /// Replays the command with this id.
    Follow(u64),
}

type Node = element::Node<Action>;

/// Where a key moves the cursor, which is `None` at the present; `None` if the key means nothing here.
pub fn moved(timeline: &Timeline, cursor: Option<u64>, key: &str) -> Option<Option<u64>> {
    let (mut times, at) = (timeline.marks.iter().map(|mark| mark.at), cursor.unwrap_or(u64::MAX));
    Some(match key {
        "ArrowLeft" | "ArrowDown" => times.rfind(|time| *time < at).or(Some(timeline.since)),
        "ArrowRight" | "ArrowUp" => times.find(|time| *time > at),
        "Home" => Some(timeline.since),
        "End" => None,
        _ => return None,
    })
}

/// The class that gives a mark its shape and color.
pub fn class(event: &Event) -> &'static str {
    match event {
        Event::Command(_) => "is-command",
        _ if event.is_input() => "is-fault",
        _ if event.is_trouble() => "is-trouble",
        _ => "is-effect",
    }
}

fn visible<'a>(timeline: &'a Timeline, axis: &Axis) -> Vec<&'a Mark> {
    let (from, to) = axis.span();
    timeline.marks.iter().filter(|mark| (from..=to).contains(&mark.at)).collect()
}

fn path(class: &str, outline: &str) -> Node {
    el("path", class).with("d", outline)
}

/// Whether a time is before the first input of its second, and no request has failed in the second before.
/// Requests are counted by the second, so the failures of this one belong after that input.
fn precedes_cause(timeline: &Timeline, time: u64) -> bool {
    let cause = timeline.marks.iter().find(|mark| mark.at / SECOND == time / SECOND && mark.event.is_input());
    let before = time.saturating_sub(SECOND);
    cause.is_some_and(|cause| time <= cause.at) && timeline.requests_between(before, before).1 == 0
}

/// The line with its bars, its marks and the cursor.
pub fn line(timeline: &Timeline, axis: &Axis, cursor: Option<u64>, width: f64) -> Vec<Node> {
    let end = axis.x(u64::MAX) as usize;
    let (mut good, mut bad) = (String::new(), String::new());
    // The axis stretches a second over many bars. Beside answered requests, each failure makes at most one of them red.
    let mut stretched = (u64::MAX, 0);
    for x in (0..end).step_by(PITCH) {
        let until = axis.time((x + PITCH) as f64);
        let (answered, failed) = timeline.requests_between(axis.time(x as f64), until);
        let earlier_bars = if stretched.0 == until / SECOND { stretched.1 } else { 0 };
        let failed = if failed > 0 && precedes_cause(timeline, until) {
            timeline.requests_between(axis.time(x as f64), until.saturating_sub(SECOND)).1
        } else {
            stretched = (until / SECOND, earlier_bars + 1);
            if earlier_bars < failed || answered == 0 { failed } else { 0 }
        };
        if let Some(share) = (BAR * failed).checked_div(answered + failed) {
            // A single failure among many requests stays visible.
            let red = share.max(3 * failed.min(1));
            let _ = write!(good, "M{} {}v-{}", x + 2, LINE - 4, BAR - red);
            let _ = write!(bad, "M{} {}v{red}", x + 2, LINE - 4 - BAR as i32);
        }
    }
    let at = axis.x(cursor.unwrap_or(u64::MAX)) as i32;
    let mut nodes = vec![
        path("track-answered", &good),
        path("track-failed", &bad),
        path("track-line", &format!("M0 {LINE}H{}", width as i32)),
        path("track-line is-past", &format!("M0 {LINE}H{at}")),
    ];
    // Of marks at the same time, the first is the cause.
    let mut marks = visible(timeline, axis);
    marks.dedup_by_key(|mark| mark.at);
    for mark in marks {
        let shape = match &mark.event {
            Event::Command(_) => "m-4-4h8v8h-8z",
            event if event.is_input() => "m0-6 6 6-6 6-6-6z",
            event if event.is_trouble() => "m0-5 5 9h-10z",
            _ => "m-4 0a4 4 0 1 0 8 0a4 4 0 1 0-8 0",
        };
        let outline = format!("M{} {LINE}{shape}", axis.x(mark.at) as i32);
        let title = el("title", "").text(&words::sentence(&mark.event));
        nodes.push(path(&format!("track-mark {}", class(&mark.event)), &outline).kid(title));
    }
    nodes.push(path("track-cursor", &format!("M{at} 4V{LINE}m-5 0a5 5 0 1 0 10 0a5 5 0 1 0-10 0")));
    nodes
}

/// The members that got the same fault as that of the last mark, in a row and close to it, with their marks' indexes.
fn hit_together<'a>(marks: &[&'a Mark], axis: &Axis) -> Vec<(usize, &'a str)> {
    let mut members = Vec::new();
    let Some(Mark { at, event: Event::Fault { fault: shared, .. } }) = marks.last() else { return members };

    for (index, mark) in marks.iter().enumerate().rev().filter(|(_, mark)| mark.event.is_input()) {
        let Event::Fault { component: Part::Member(name), fault } = &mark.event else { break };
        if fault != shared || axis.x(*at) - axis.x(mark.at) > NEAR || members.iter().any(|(_, other)| other == name) {
            break;
        }
        members.insert(0, (index, name.as_str()));
    }
    members
}

/// Whether an event is the end of an earlier trouble.
fn ends(event: &Event, trouble: &Event) -> bool {
    match (trouble, event) {
        (Event::Leader(None), Event::Leader(Some(_))) => true,
        (Event::Node { name, is_ready: false }, Event::Node { name: other, is_ready: true }) => name == other,
        (Event::Process { process, runs: false }, Event::Process { process: other, runs: true }) => process == other,
        _ => false,
    }
}

/// Whether the label of an effect, centered at `x`, would seem to name another mark.
fn is_astray(mark: &Mark, x: f64, marks: &[&Mark], axis: &Axis) -> bool {
    let distance = |mark: &Mark| (axis.x(mark.at) - x).abs();
    !mark.event.is_input() && marks.iter().any(|other| distance(other) < distance(mark))
}

/// The labels. That of a command with messages is a button that follows it, and that of `latest` is a Tab stop.
/// `current` is the command that you are following.
pub fn labels(timeline: &Timeline, axis: &Axis, latest: Option<u64>, current: Option<u64>, width: f64) -> Vec<Node> {
    let marks = visible(timeline, axis);
    let rank = |event: &Event| match event {
        Event::Command(command) if Some(command.id) == latest => 0,
        Event::Command(command) if !command.has_messages => 5,
        Event::Command(_) => 3,
        _ if event.is_input() => 1,
        _ if event.is_trouble() || marks.iter().any(|mark| ends(event, &mark.event)) => 2,
        _ => 4,
    };
    let (mut taken, mut nodes) = (Vec::<(f64, f64)>::new(), Vec::new());
    let mut is_labeled = vec![false; marks.len()];

    let of_rank = |turn| marks.iter().enumerate().rev().filter(move |(_, mark)| rank(&mark.event) == turn);
    for (index, mark) in (0..=5).flat_map(of_rank) {
        // Without the label of its end, a trouble would seem to last.
        let end = (index..marks.len()).find(|later| ends(&marks[*later].event, &mark.event));
        if is_labeled[index] || end.is_some_and(|end| !is_labeled[end]) {
            continue;
        }

        let (together, members): (Vec<usize>, Vec<&str>) = hit_together(&marks[..=index], axis).into_iter().unzip();
        let texts = match &mark.event {
            Event::Fault { fault, .. } if members.len() > 1 => words::shared_labels(&members, *fault),
            event => words::labels(event),
        };

        let followed = words::followed(&mark.event);
        let extra = match &mark.event {
            Event::Command(_) => followed.map_or(0.0, |_| BUTTON),
            event if event.is_input() => BOLD,
            _ => 0.0,
        };
        let place = |text: String| {
            let length = (text.chars().count() as f64 * LETTER + extra).max(24.0);
            // Centred if possible, but at least with an end below its mark.
            let lefts = [0.5, 0.4, 0.6, 0.3, 0.7, 0.15, 0.85]
                .map(|share| (axis.x(mark.at) - share * length).min(width + GAP - length).max(-GAP));
            let is_free = |left: &f64| taken.iter().all(|(from, to)| left + length + GAP <= *from || to + GAP <= *left);
            let fits = |left: &f64| is_free(left) && !is_astray(mark, left + length / 2.0, &marks, axis);
            Some((text, lefts.into_iter().find(fits)?, length))
        };
        let is_narrow = width < 130.0 * marks.len() as f64;
        let Some((text, left, length)) = texts.into_iter().skip(is_narrow.into()).find_map(place) else {
            continue;
        };
        taken.push((left, left + length));
        for labeled in together.into_iter().chain([index]) {
            is_labeled[labeled] = true;
        }

        let pixels = |length: f64| (length as i32).to_string();
        let label = |x: f64| {
            let label = el("text", class(&mark.event)).with("x", &pixels(x)).with("y", "15").text(&text);
            if matches!(mark.event, Event::Command(_)) { label.with("data-shortened", "") } else { label }
        };
        nodes.push(match followed {
            None => label(left + length / 2.0).with("aria-hidden", "true").on_press(Action::LookAt(mark.at)),
            Some(command) => el("g", "track-follow")
                .key(command.id)
                .on_press(Action::Follow(command.id))
                .with("role", "button")
                .with("aria-label", &format!("Follow {text}"))
                .with("aria-current", if Some(command.id) == current { "true" } else { "false" })
                .with("tabindex", if Some(command.id) == latest { "0" } else { "-1" })
                .kid(el("title", "").text(&format!("Follow {}", command.text.trim())))
                .kid(path("track-reach", &format!("M{} 0h{1}v24h-{1}z", pixels(left), pixels(length))))
                .kid(
                    el("rect", "")
                        .with("x", &pixels(left))
                        .with("y", "2")
                        .with("width", &pixels(length))
                        .with("height", "18")
                        .with("rx", "9"),
                )
                .kid(path("", &format!("M{} 7v8l6-4z", pixels(left + 8.0))))
                .kid(label(left + length / 2.0 + 6.0)),
        });
    }
    if timeline.marks.is_empty() {
        let hint = match (timeline.requests.is_empty(), width > 420.0) {
            (true, true) => "What you do, and what follows, appears here.",
            (true, false) => "No events yet",
            (false, true) => "Green bars are answered requests, red ones failed. Drag to look back.",
            (false, false) => "Green: answered requests",
        };
        nodes.push(el("text", "track-hint").with("y", "15").text(hint));
    }
    nodes
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::Fault;

    fn labels_of(events: &[(u64, Event)], width: f64) -> Vec<String> {
        let times: Vec<u64> = events.iter().map(|(at, _)| *at).collect();
        let marks = events.iter().cloned().map(|(at, event)| Mark { at, event }).collect();
        let axis = Axis::new((0, 10), &times, None, width);
        labels(&Timeline { marks, ..Timeline::default() }, &axis, None, None, width).iter().map(Node::words).collect()
    }

    fn killed(member: &str) -> Event {
        Event::Fault { component: member.into(), fault: Fault::Kill }
    }

    #[test]
    fn the_first_failures_come_after_the_fault_of_their_second() {
        let at = 5 * SECOND + SECOND / 2;
        let mut timeline = Timeline { marks: vec![Mark { at, event: killed("etcd-1") }], ..Timeline::default() };
        assert!(precedes_cause(&timeline, at - 1) && !precedes_cause(&timeline, at + 1));

        timeline.requests.push(protocol::timeline::Requests { second: 4, answered: 0, failed: 1 });
        assert!(!precedes_cause(&timeline, at - 1));
    }

    #[test]
    fn members_that_are_killed_together_share_a_label() {
        let events = [(5, killed("etcd-1")), (5, killed("etcd-2"))];
        assert_eq!(labels_of(&events, 600.0), ["killed etcd-1, etcd-2"]);
        assert_eq!(labels_of(&events, 200.0), ["killed 2 members"]);
    }

    #[test]
    fn a_trouble_that_is_over_has_no_label_unless_its_end_has_one() {
        let events = [(2, Event::Leader(None)), (5, Event::Leader(Some("etcd-0".into()))), (5, killed("etcd-1"))];
        assert_eq!(labels_of(&events[..2], 600.0), ["etcd-0 leads", "no leader"]);
        assert_eq!(labels_of(&events[..2], 70.0), ["leader"]);
        assert_eq!(labels_of(&events, 600.0), ["killed etcd-1"]);
    }

    #[test]
    fn the_label_of_an_effect_stays_nearest_to_its_own_mark() {
        let [first, second] = [2, 5].map(|at| Mark { at, event: Event::Leader(None) });
        let axis = Axis::new((0, 10), &[2, 5], None, 600.0);
        assert!(is_astray(&second, axis.x(2) + 5.0, &[&first, &second], &axis));
        assert!(!is_astray(&second, axis.x(5) - 5.0, &[&first, &second], &axis));
    }

    #[test]
    fn arrows_move_from_mark_to_mark_between_the_start_and_the_present() {
        let mark = |at| Mark { at, event: Event::Node { name: "worker1".into(), is_ready: true } };
        let timeline = Timeline { since: 1, marks: vec![mark(5), mark(9)], ..Timeline::default() };
        for (earlier, later) in [(Some(1), Some(5)), (Some(5), Some(9)), (Some(9), None)] {
            assert_eq!(moved(&timeline, earlier, "ArrowRight"), Some(later));
            assert_eq!(moved(&timeline, later, "ArrowLeft"), Some(earlier));
        }
        assert_eq!(["Home", "End", "Tab"].map(|key| moved(&timeline, Some(5), key)), [Some(Some(1)), Some(None), None]);
    }
}
