//! A list of the messages in flight, with actions for each: for keyboard users, and for those who cannot see the
//! diagram.

use super::{Action, Node};
use crate::element::{button, el};
use crate::kinds::mark;
use page::time::duration;
use protocol::{RaftView, WireMessage};

/// The most messages in the list, which are the same as on the diagram.
const LISTED: usize = 12;
/// The delays for a message, in microseconds: one is shorter than an election timeout, the other one longer.
const DELAYS: [u64; 2] = [200_000, 2_000_000];

/// The list, or a hint on how to catch a message while the clock is too fast.
pub fn list(raft: &RaftView, now: u64, slow: bool, chosen: Option<u64>) -> Vec<Node> {
    let next = button("button small", Action::Catch, "Stop at the next message");
    if !slow {
        let hint =
            "A message takes half a millisecond. Stop at the next one, or slow the clock down, to drop or delay it.";
        return vec![el("p", "quiet").text(hint), next];
    }
    let count = raft.flights.len().saturating_sub(LISTED) as u64 + raft.flights_skipped;
    let rows = raft.flights.iter().take(LISTED).map(|flight| row(flight, now, chosen == Some(flight.id)));
    let mut all = vec![if raft.flights.is_empty() {
        el("p", "quiet").text("None at this moment.")
    } else {
        el("ul", "flights").kids(rows.collect())
    }];
    if count > 0 {
        all.push(el("p", "quiet").text(&format!("and {count} more")));
    }
    all.push(next);
    all
}

/// The message that you have clicked in the picture, for as long as it is in flight.
pub fn chosen(raft: &RaftView, message: u64, now: u64) -> Option<Node> {
    let flight = raft.flights.iter().find(|flight| flight.id == message)?;
    Some(el("ul", "flights raft-chosen").kid(row(flight, now, false)))
}

fn row(flight: &WireMessage, now: u64, chosen: bool) -> Node {
    let what = flight.label.split(" (").next().unwrap_or_default();
    let who = format!("{} from {} to {}", what, flight.from, flight.to);
    let mark = mark(flight.kind);
    let act = |action, text: &str| {
        // The accessible name begins with the label, followed by the message.
        button("button small", action, text).with("aria-label", &format!("{text}: {who}"))
    };
    let arrives = match flight.arrives_at.checked_sub(now) {
        None | Some(0) => "waits".to_owned(),
        Some(left) => format!("arrives in {}", duration(left)),
    };
    el("li", if chosen { "chosen" } else { "" })
        .key(flight.id)
        .kid(
            el("svg", "")
                .with("viewBox", "-9 -9 18 18")
                .with("width", "14")
                .with("height", "14")
                .with("aria-hidden", "true")
                .kid(el("path", &format!("packet {}", mark.class)).with("d", mark.shape)),
        )
        .kid(
            el("span", "what")
                .kid(el("b", "").text(&who))
                .kid(el("span", "quiet").text(&format!("{arrives} · {}", detail(&flight.label)))),
        )
        .kid(act(Action::Drop(flight.id), "Drop"))
        .kid(act(Action::Delay { message: flight.id, by: DELAYS[0] }, "Delay 0.2 s"))
        .kid(act(Action::Delay { message: flight.id, by: DELAYS[1] }, "Delay 2 s"))
}

/// The text in a label's parentheses: Raft's own name of the message, with its numbers.
fn detail(label: &str) -> &str {
    label.split_once(" (").map_or(label, |(_, rest)| rest.strip_suffix(')').unwrap_or(rest))
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::{WireFate, WireKind};

    fn raft() -> RaftView {
        let flight = WireMessage {
            id: 7,
            from: "etcd-1".into(),
            to: "etcd-2".into(),
            kind: WireKind::Vote,
            label: "vote request (MsgVote term 3)".into(),
            sent_at: 1_000,
            arrives_at: 1_500,
            fate: WireFate::Carried,
            root: 0,
            gist: protocol::Gist::default(),
        };
        RaftView { flights: vec![flight], ..RaftView::default() }
    }

    fn check(now: u64, slow: bool, expected: &str) {
        let words: Vec<String> = list(&raft(), now, slow, None).iter().map(Node::words).collect();
        let words = words.join(" ");
        assert!(words.contains(expected), "{expected:?} is not in {words:?}");
    }

    #[test]
    fn a_message_is_listed_with_its_kind_and_arrival() {
        check(1_200, true, "vote request from etcd-1 to etcd-2 arrives in 300 µs · MsgVote term 3 Drop");
        check(9_000, true, "waits · MsgVote term 3");
        check(1_200, false, "Stop at the next message");
    }
}
