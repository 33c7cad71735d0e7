//! Replays messages slowly enough to see them. In the world, one takes half a millisecond.

use super::Packet;
use crate::schedule::{Schedule, Slot, is_heartbeat};
use protocol::WireMessage;

/// For the messages of a followed step, in milliseconds: the pause before each, and how long each takes.
const PAUSE: f64 = 200.0;
const FLIGHT: f64 = 900.0;

/// The messages that are being replayed. All times are those of the page, in milliseconds.
#[derive(Debug, Default)]
pub struct Replay {
    schedule: Schedule,
    messages: Vec<(WireMessage, Slot)>,
}

impl Replay {
    /// Plays the messages of a step one after the other.
    pub fn of_step(messages: &[WireMessage], now: f64) -> Self {
        let plan = |(place, message): (u32, &WireMessage)| {
            let start = now + PAUSE * f64::from(place);
            (message.clone(), Slot { start, end: start + FLIGHT })
        };
        Self { schedule: Schedule::default(), messages: (1..).zip(messages).map(plan).collect() }
    }

    /// Adds those messages that concern only the members and your commands, as far as there is room for them.
    pub fn add(&mut self, messages: &[WireMessage], now: f64) {
        let is_drawn = |part: &protocol::Part| part.member().is_some() || *part == protocol::Part::Learner;
        for message in messages.iter().filter(|message| is_drawn(&message.from) && is_drawn(&message.to)) {
            self.messages.extend(self.schedule.plan(message, now).map(|slot| (message.clone(), slot)));
        }
    }

    /// Forgets the messages that have arrived. Returns whether any is left.
    pub fn advance(&mut self, now: f64) -> bool {
        self.messages.retain(|(_, slot)| now < slot.end);
        !self.messages.is_empty()
    }

    /// Whether nothing but heartbeats is left, for which fewer drawings are enough.
    pub fn is_idle(&self) -> bool {
        self.messages.iter().all(|(message, _)| is_heartbeat(message.kind))
    }

    /// The messages that are on their way.
    pub fn packets(&self, now: f64) -> Vec<Packet<'_>> {
        let begun = self.messages.iter().filter(|(_, slot)| slot.start <= now && now < slot.end);
        let packets = begun.map(|(message, slot)| {
            let progress = ((now - slot.start) / (slot.end - slot.start)) as f32;
            Packet { message, progress, entry: None, is_in_flight: false }
        });
        packets.collect()
    }
}
