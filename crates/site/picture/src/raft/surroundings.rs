//! What the diagram of a world without Kubernetes has below the members: their watches, and the missing components.

use crate::element::{button, el};
use crate::labels::cut;
use protocol::{Part, Program, WatchView};

/// A press opens the panel of a part.
type Node = crate::element::Node<Part>;

/// The maximum length of a label; the panel has the full text.
const LABEL: usize = 27;

/// `highlighted` are the parts that the page talks about.
pub fn draw(watches: &[WatchView], highlighted: &[Part]) -> Vec<Node> {
    let mut sorted: Vec<&WatchView> = watches.iter().collect();
    sorted.sort_by_key(|watch| &watch.member);

    let mut watched = el("div", "");
    for own in sorted.chunk_by(|one, other| one.member == other.member) {
        let place = el("span", "").text(&format!("Watched at {}:", own[0].member));
        watched.kids.push(el("p", "raft-outsiders").kid(place).kid(el("span", "raft-watch").text(&label(own))));
    }

    let mut absent = el("p", "raft-outsiders").kid(el("span", "").text("Kubernetes, not running:"));
    for program in Program::CONTROL_PLANE.into_iter().chain(Program::ON_EVERY_NODE) {
        let chip = button("raft-chip", program.all(), program.name()).with("data-component", program.name());
        let mut place = el("span", "").kid(chip);
        if highlighted.iter().any(|part| part.program() == Some(program)) {
            place = place.with("data-forward", "");
        }
        absent.kids.push(place);
    }
    vec![watched, absent]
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
