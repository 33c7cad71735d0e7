//! Chooses the messages that a Kubernetes cluster shows at normal speed. One command causes hundreds within a few
//! milliseconds, so only its changes are shown, one after the other, each followed by its immediate effects.

use super::schedule::{Slot, has_words, is_routine};
use crate::component::Family;
use protocol::{Part, WireFate, WireKind, WireMessage};

/// The time from one change to the next, and the duration of a message, in milliseconds.
const BEAT: f64 = 520.0;
const FLIGHT: f64 = 280.0;
/// Changes that would start later than this are left out.
const LAG: f64 = 2_200.0;
/// How long a sample of the routine is visible, and the time from one to the next. Motion is what costs the
/// browser time, and an idle cluster renews a Lease every second.
const SAMPLE: f64 = 340.0;
const SAMPLES: f64 = 8_000.0;

/// What happens to a message.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Choice {
    /// It is shown at this time, and its effects wait for it.
    Shown(Slot),
    /// It is a sample of the routine, for which nothing waits.
    Sample(Slot),
    Omitted,
    /// It belongs to no change, and is shown as in any other world.
    Usual,
}

#[derive(Debug, Default)]
pub struct Beats {
    /// When the next change can start.
    next: f64,
    /// The changes that are still to be seen, by their words.
    changes: Vec<String>,
    /// The senders and receivers of the effects of the latest change.
    effects: Vec<(Part, Part)>,
    next_sample: f64,
}

/// Whether a component or the learner sends a request to an API server.
fn is_call(message: &WireMessage) -> bool {
    let is_front = |part: &Part| matches!(Family::of(part), Family::ApiServer | Family::Balancer);
    message.kind == WireKind::Request && is_front(&message.to) && !is_front(&message.from)
}

/// Whether it belongs to the traffic of applications, which has lines of its own (`routes.rs`).
fn is_traffic(message: &WireMessage) -> bool {
    let ends = [&message.from, &message.to].map(Family::of);
    let has_only_machines = ends.iter().all(|end| matches!(end, Family::Runtime | Family::Learner));
    has_only_machines && ends.contains(&Family::Runtime) && !has_words(message)
}

impl Beats {
    /// Decides about a message, which is one of `all` that arrived together.
    pub fn choose(&mut self, message: &WireMessage, all: &[WireMessage], now: f64) -> Choice {
        if is_traffic(message) {
            return Choice::Omitted;
        }
        if is_routine(message) {
            if !is_call(message) || now < self.next_sample.max(self.next) {
                return Choice::Omitted;
            }
            self.next_sample = now + SAMPLES;
            return Choice::Sample(Slot { start: now, end: now + SAMPLE });
        }
        let is_of_raft = matches!(
            message.kind,
            WireKind::Heartbeat | WireKind::HeartbeatAnswer | WireKind::Vote | WireKind::VoteAnswer
        );
        if message.fate != WireFate::Carried || is_of_raft {
            return Choice::Usual;
        }
        if is_call(message) && message.gist.is_change {
            return self.change(message, now);
        }
        if self.next <= now {
            // kubectl reads before it writes.
            let writes = |other: &WireMessage| other.root == message.root && other.gist.is_change && is_call(other);
            return if all.iter().any(writes) { Choice::Omitted } else { Choice::Usual };
        }
        if message.from == Part::Learner && !message.gist.words.is_empty() {
            return Choice::Usual;
        }
        let lane = (message.from.clone(), message.to.clone());
        let is_effect =
            message.gist.is_change || message.kind == WireKind::Append || Family::of(&message.to) == Family::Runtime;
        if !is_effect || self.effects.contains(&lane) {
            return Choice::Omitted;
        }
        self.effects.push(lane);
        let start = (self.next - BEAT + FLIGHT).max(now);
        Choice::Shown(Slot { start, end: start + FLIGHT })
    }

    fn change(&mut self, message: &WireMessage, now: f64) -> Choice {
        // A new command is shown at once.
        if self.next <= now || message.from == Part::Learner && !self.changes.contains(&message.gist.words) {
            (self.next, self.changes) = (now, Vec::new());
        }
        if self.next > now + LAG || self.changes.contains(&message.gist.words) {
            return Choice::Omitted;
        }
        let start = self.next;
        self.next += BEAT;
        self.changes.push(message.gist.words.clone());
        self.effects.clear();
        Choice::Shown(Slot { start, end: start + FLIGHT })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::Gist;

    fn call(from: &str, words: &str, root: u64) -> WireMessage {
        WireMessage {
            id: 0,
            from: from.into(),
            to: "kube-apiserver".into(),
            kind: WireKind::Request,
            label: String::new(),
            sent_at: 0,
            arrives_at: 500,
            fate: WireFate::Carried,
            root,
            gist: Gist { words: words.into(), is_change: root > 0 && !words.starts_with("get") },
        }
    }

    fn starts(all: &[WireMessage]) -> Vec<Option<f64>> {
        let mut beats = Beats::default();
        let start = |message| match beats.choose(message, all, 0.0) {
            Choice::Shown(slot) | Choice::Sample(slot) => Some(slot.start),
            Choice::Omitted | Choice::Usual => None,
        };
        all.iter().map(start).collect()
    }

    #[test]
    fn each_kind_of_change_is_shown_once_and_in_order() {
        let all = [
            call("learner", "get deployments", 1),
            call("learner", "patch deployments/scale", 1),
            call("kube-controller-manager", "create pods", 1),
            call("kube-controller-manager", "create pods", 1),
            call("kube-scheduler", "bind pod to worker1", 1),
        ];
        assert_eq!(starts(&all), [None, Some(0.0), Some(BEAT), None, Some(2.0 * BEAT)]);
    }

    #[test]
    fn your_request_to_an_application_does_not_cross_the_control_plane() {
        let to_machine = |words| WireMessage {
            to: protocol::Program::Runtime.on("worker1"),
            gist: Gist { words, is_change: false },
            ..call("learner", "", 1)
        };
        let choice = |message: WireMessage| Beats::default().choose(&message, &[], 0.0);

        assert_eq!(choice(to_machine(String::new())), Choice::Omitted);
        assert_eq!(choice(to_machine("list containers".into())), Choice::Usual);
    }

    #[test]
    fn the_routine_is_sampled() {
        let renewal = call("kube-scheduler", "update leases", 0);
        assert_eq!(starts(&[renewal.clone(), renewal]), [Some(0.0), None]);
    }
}
