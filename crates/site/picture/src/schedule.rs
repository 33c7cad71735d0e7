//! Schedules the replay of messages. In the world, a message takes half a millisecond; on the diagram, it has to be
//! visible. Messages caused by one request are replayed in order and slowed down; the cluster's own heartbeats are
//! shown at once, but only a few at a time.

use super::beats::{Beats, Choice};
use crate::component::Family;
use protocol::{Part, WireFate, WireKind, WireMessage};
use std::collections::BTreeMap;

/// Wall-clock milliseconds per microsecond of world time: the usual half millisecond is visible for 350 ms.
const STRETCH: f64 = 0.7;
/// Longer gaps between messages, in microseconds, are skipped.
const GAP: u64 = 20_000;
/// The most that the replay lags behind, in wall-clock milliseconds: for the effects of a command, and for everything
/// else.
const LAG_LIMITS: [f64; 2] = [2_000.0, 1_600.0];
/// The most messages at a time; more cannot be distinguished.
const CROWD: usize = 40;
const SHORTEST: f64 = 280.0;
const LONGEST: f64 = 1_000.0;
/// How long a heartbeat is visible, and the pause until the next one on its line, during which an idle page rests.
const HEARTBEAT: f64 = 600.0;
const REST: f64 = 3_400.0;

/// When a message is visible, in wall-clock milliseconds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Slot {
    pub start: f64,
    pub end: f64,
}

/// The scheduled messages.
#[derive(Debug, Default)]
pub struct Schedule {
    /// The effects of commands, which wait for nothing else, and all other messages.
    stories: [Story; 2],
    heartbeats: BTreeMap<(Part, Part), f64>,
    beats: Beats,
}

/// Messages that follow from each other.
#[derive(Debug, Default)]
struct Story {
    /// A point in world time, and when it is replayed.
    anchor: Option<(u64, f64)>,
    last_sent: u64,
    /// When the learner's machine last sent a message.
    last_asked: u64,
    last_start: f64,
    ends: Vec<f64>,
}

/// Whether a message belongs to the cluster's regular heartbeats.
pub fn is_heartbeat(kind: WireKind) -> bool {
    matches!(kind, WireKind::Heartbeat | WireKind::HeartbeatAnswer)
}

/// Whether a message is part of what a healthy cluster does all the time, such as renewing Leases.
pub fn is_routine(message: &WireMessage) -> bool {
    let is_plain = !is_heartbeat(message.kind)
        && !matches!(message.kind, WireKind::Vote | WireKind::VoteAnswer | WireKind::Snapshot);
    // A write to etcd does not say what it is for.
    let is_news = message.gist.is_change && Family::of(&message.to) != Family::Etcd && !is_node_report(message);
    message.root == 0 && message.fate == WireFate::Carried && is_plain && !is_news
}

/// A kubelet repeats the status of its node even if nothing happens, and all the more during an outage.
fn is_node_report(message: &WireMessage) -> bool {
    Family::of(&message.from) == Family::Kubelet && message.gist.words.ends_with("nodes/status")
}

/// Whether a message is shown with its words: the requests of the learner, and those of components for a change.
pub fn has_words(message: &WireMessage) -> bool {
    let is_change = message.gist.is_change && matches!(Family::of(&message.to), Family::ApiServer | Family::Balancer);
    let is_wanted = message.from == Part::Learner || is_change && Family::of(&message.from) != Family::Balancer;
    message.kind == WireKind::Request && is_wanted && !message.gist.words.is_empty() && !is_node_report(message)
}

impl Schedule {
    /// Schedules a message of a Kubernetes cluster at normal speed, which is one of `all` that arrived together.
    pub fn choose(&mut self, message: &WireMessage, all: &[WireMessage], now: f64) -> Option<Slot> {
        match self.beats.choose(message, all, now) {
            Choice::Shown(slot) => {
                self.stories[0].ends.retain(|end| *end > now);
                (self.stories[0].ends.len() < CROWD).then(|| self.book(slot))
            }
            Choice::Sample(slot) => Some(slot),
            Choice::Omitted => None,
            Choice::Usual => self.plan(message, now),
        }
    }

    /// Schedules a message; `None` if there is no room for it.
    pub fn plan(&mut self, message: &WireMessage, now: f64) -> Option<Slot> {
        if is_heartbeat(message.kind) {
            return self.plan_heartbeat(message, now);
        }
        let which = usize::from(message.root == 0);
        self.stories[which].plan(message, now, LAG_LIMITS[which])
    }

    /// Adds a slot that was scheduled elsewhere.
    pub fn book(&mut self, slot: Slot) -> Slot {
        self.stories[0].ends.push(slot.end);
        slot
    }

    /// Lets nothing wait for the messages that are scheduled so far.
    pub fn release(&mut self) {
        self.stories.iter_mut().for_each(|story| story.ends.clear());
    }

    /// How long it takes until all scheduled messages have arrived, in wall-clock milliseconds.
    pub fn lag(&self, now: f64) -> f64 {
        let ends = self.stories.iter().flat_map(|story| &story.ends);
        ends.fold(0.0, |lag, end| lag.max(end - now))
    }

    fn plan_heartbeat(&mut self, message: &WireMessage, now: f64) -> Option<Slot> {
        let lane = (message.from.clone(), message.to.clone());
        if self.heartbeats.get(&lane).is_some_and(|end| *end > now) {
            return None;
        }
        let end = now + HEARTBEAT;
        self.heartbeats.insert(lane, end + REST);
        Some(Slot { start: now, end })
    }
}

impl Story {
    fn plan(&mut self, message: &WireMessage, now: f64, lag_limit: f64) -> Option<Slot> {
        self.ends.retain(|end| *end > now);
        let is_near = |before: u64| message.sent_at.checked_sub(before).is_some_and(|gap| gap <= GAP);
        let mut near = is_near(self.last_sent);
        if message.from == Part::Learner {
            // A new request is shown at once, regardless of the effects of the previous one.
            if !is_near(self.last_asked) {
                (near, self.last_start) = (false, now - SHORTEST);
            }
            self.last_asked = message.sent_at;
        }
        let (world, wall) = match self.anchor {
            Some(anchor) if near => anchor,
            // A new story begins while the previous one is in progress.
            _ => (message.sent_at, now.max(self.last_start + SHORTEST)),
        };
        // The differences within one story are small, and both are exact in an f64.
        let start = (wall + message.sent_at.saturating_sub(world) as f64 * STRETCH).max(now);
        if start > now + lag_limit || self.ends.len() >= CROWD {
            return None;
        }
        self.anchor = Some((world, wall));
        self.last_sent = message.sent_at;
        self.last_start = start;
        let flight = message.arrives_at.saturating_sub(message.sent_at) as f64 * STRETCH;
        let end = start + flight.clamp(SHORTEST, LONGEST);
        self.ends.push(end);
        Some(Slot { start, end })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn message(kind: WireKind, sent_at: u64) -> WireMessage {
        WireMessage {
            id: sent_at,
            from: "etcd-0".into(),
            to: "etcd-1".into(),
            kind,
            label: String::new(),
            sent_at,
            arrives_at: sent_at + 500,
            fate: WireFate::Carried,
            root: 0,
            gist: protocol::Gist::default(),
        }
    }

    #[test]
    fn a_short_flight_is_long_enough_to_be_visible() {
        let slot = Schedule::default().plan(&message(WireKind::Append, 1_000), 50.0).expect("there is room");
        assert_eq!(slot, Slot { start: 280.0, end: 630.0 });
    }

    #[test]
    fn a_response_starts_after_its_request_has_arrived() {
        let mut schedule = Schedule::default();
        let question = schedule.plan(&message(WireKind::Append, 1_000), 1_000.0).expect("there is room");
        let answer = schedule.plan(&message(WireKind::AppendAnswer, 2_500), 1_000.0).expect("there is room");
        assert!(answer.start >= question.end, "{answer:?} {question:?}");
    }

    #[test]
    fn idle_time_is_skipped() {
        let mut schedule = Schedule::default();
        schedule.plan(&message(WireKind::Append, 1_000), 1_000.0);
        let later = schedule.plan(&message(WireKind::Append, 9_000_000), 1_400.0).expect("there is room");
        assert!(later.start <= 1_400.0 + SHORTEST, "{later:?}");
    }

    #[test]
    fn messages_of_a_command_overtake_background_traffic() {
        let mut schedule = Schedule::default();
        for at in 0..1_000 {
            schedule.plan(&message(WireKind::Append, at * 30_000), 1_000.0);
        }
        assert!(schedule.lag(1_000.0) > 1_000.0);
        let own = WireMessage { root: 7, ..message(WireKind::Request, 30_000_000) };
        let slot = schedule.plan(&own, 1_000.0).expect("there is room");
        assert!(slot.start <= 1_000.0, "{slot:?}");
        assert!(schedule.lag(10_000.0) <= 0.0, "all has arrived then");
    }

    #[test]
    fn the_number_of_scheduled_messages_is_limited() {
        let mut schedule = Schedule::default();
        let shown = (0..10_000).filter(|at| schedule.plan(&message(WireKind::Append, *at), 0.0).is_some()).count();
        assert_eq!(shown, CROWD);
    }

    #[test]
    fn a_lane_shows_one_heartbeat_at_a_time() {
        let mut schedule = Schedule::default();
        assert!(schedule.plan(&message(WireKind::Heartbeat, 0), 0.0).is_some());
        assert!(schedule.plan(&message(WireKind::Heartbeat, 100_000), 100.0).is_none());
        assert!(schedule.plan(&message(WireKind::Heartbeat, 4_000_000), 4_000.0).is_some());
    }
}
