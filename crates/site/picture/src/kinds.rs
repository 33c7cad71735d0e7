//! The appearance of messages: each kind has a shape and a color; responses are hollow.

use protocol::WireKind;

/// The mark of a kind of message, in the legend and on the diagram.
pub struct Mark {
    pub class: &'static str,
    /// SVG path data around the origin.
    pub shape: &'static str,
    pub label: &'static str,
}

const SQUARE: &str = "M-5.5-5.5h11v11h-11z";
const DOT: &str = "M-3 0a3 3 0 1 0 6 0a3 3 0 1 0-6 0z";
const DIAMOND: &str = "M0-7.5 7.5 0 0 7.5-7.5 0z";
const HEXAGON: &str = "M-4-7.5h8L8.5 0 4 7.5h-8L-8.5 0z";
/// No shape has a tip, which would look like an arrowhead that points the wrong way.
const DISC: &str = "M-5.5 0a5.5 5.5 0 1 0 11 0a5.5 5.5 0 1 0-11 0z";
const STAR: &str = "M0-8 2-2.5 8-2.5 3.2 1.2 5 7 0 3.5-5 7-3.2 1.2-8-2.5-2-2.5z";
const CROSS: &str = "M-2-6h4v4h4v4h-4v4h-4v-4h-4v-4h4z";

/// The mark of a kind.
pub fn mark(kind: WireKind) -> Mark {
    let (class, shape, label) = match kind {
        WireKind::Append => ("k-append", SQUARE, "append"),
        WireKind::AppendAnswer => ("k-append hollow", SQUARE, "append answer"),
        WireKind::Heartbeat => ("k-heartbeat", DOT, "heartbeat"),
        WireKind::HeartbeatAnswer => ("k-heartbeat hollow", DOT, "heartbeat answer"),
        WireKind::Vote => ("k-vote", DIAMOND, "vote"),
        WireKind::VoteAnswer => ("k-vote hollow", DIAMOND, "vote answer"),
        WireKind::Snapshot => ("k-snapshot", HEXAGON, "snapshot"),
        WireKind::Request => ("k-request", DISC, "request"),
        WireKind::Reply => ("k-request hollow", DISC, "reply"),
        WireKind::Event => ("k-event", STAR, "watch event"),
        WireKind::Other => ("k-other", CROSS, "other"),
    };
    Mark { class, shape, label }
}

/// The mark of a visitor's request.
pub fn visit(is_answered: bool) -> Mark {
    match is_answered {
        true => Mark { class: "k-visit", shape: DOT, label: "a visitor's request" },
        false => Mark { class: "k-visit lost", shape: "M-3.5-3.5 3.5 3.5M3.5-3.5-3.5 3.5", label: "one that fails" },
    }
}

/// The kinds in the legend, the most frequent first. A response has the hollow shape of its request.
pub const LEGEND: [WireKind; 7] = [
    WireKind::Request,
    WireKind::Reply,
    WireKind::Event,
    WireKind::Append,
    WireKind::Heartbeat,
    WireKind::Vote,
    WireKind::Snapshot,
];
