//! Watch streams on the diagram, from the client to the member.

use super::{
    arrows,
    labels::{SMALL, cut, width},
    layout::{Picture, Point},
    shapes::text,
};
use crate::{element::el, press::Node};
use protocol::{Part, WatchView};

/// The distance between a watch and the line for messages.
const ASIDE: f32 = 5.0;
/// The maximum length of a label; the panel has the full text.
const LABEL: usize = 27;

/// Draws a line for each pair with watches between them, and below the members a key with the watched keys.
pub fn lines(picture: &Picture, watches: &[WatchView]) -> Vec<Node> {
    let mut pairs: Vec<(&Part, &str)> = Vec::new();
    for watch in watches {
        let pair = (&watch.client, watch.member.as_str());
        if !pairs.contains(&pair) {
            pairs.push(pair);
        }
    }
    let Some(strip) = picture.strip else { return Vec::new() };
    let (mut drawn, mut x, y) = (Vec::new(), strip.x + 4.0, strip.center().1 + 2.0);
    let dotted = |way: &[Point]| el("path", "watch").with("d", &arrows::line(way));
    for (client, member) in pairs {
        let Some(way) = picture.way(client, &Part::Member(member.into())) else { continue };
        drawn.push(dotted(&way.iter().map(|(x, y)| (x + ASIDE, y + ASIDE)).collect::<Vec<_>>()));
        let of = watches.iter().filter(|watch| watch.client == *client && watch.member == member);
        let words = label(&of.collect::<Vec<_>>());
        let end = x + 26.0 + width(&words, SMALL);
        if end <= strip.right() {
            drawn.extend([dotted(&[(x, y), (x + 20.0, y)]), text("watch-label", (x + 26.0, y + 4.0), &words)]);
            x = end + 16.0;
        }
    }
    drawn
}

fn label(watches: &[&WatchView]) -> String {
    let events: u64 = watches.iter().map(|watch| watch.events).sum();
    let what = match watches {
        [one] => cut(&one.keys, LABEL),
        many => format!("{} watches", many.len()),
    };
    format!("{what} · {events} {}", if events == 1 { "event" } else { "events" })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(keys: &[&str], expected: &str) {
        let watch = |keys: &&str| WatchView {
            client: "learner".into(),
            member: "etcd-0".into(),
            keys: (*keys).into(),
            events: 1,
        };
        let all: Vec<WatchView> = keys.iter().map(watch).collect();
        assert_eq!(label(&all.iter().collect::<Vec<_>>()), expected);
    }

    #[test]
    fn a_watch_has_its_keys_as_a_label() {
        check(&["greeting"], "greeting · 1 event");
        check(&["/registry/pods/kube-system/core…"], "/registry/pods/kube-system… · 1 event");
        check(&["a", "b"], "2 watches · 2 events");
    }
}
