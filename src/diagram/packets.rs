//! Moving messages, which are animated in the browser's frames without the reactive system.

use super::{
    kinds::mark,
    layout::{Picture, Point, along, tenths},
    schedule::{Schedule, Slot, is_heartbeat},
};
use crate::dom;
use protocol::{WireFate, WireMessage};
use std::cell::RefCell;
use std::rc::Rc;
use web_sys::Element;

/// For a step of a story, in milliseconds: the pause before its messages, the duration of each, and the time in which
/// all of them start.
const PAUSE: f64 = 250.0;
const FLIGHT: f64 = 800.0;
const STEP: f64 = 2_200.0;

/// A message that is being replayed.
struct Packet {
    element: Element,
    way: Vec<Point>,
    slot: Slot,
    fate: WireFate,
    shown: bool,
}

/// All messages in motion.
#[derive(Default)]
struct Traffic {
    schedule: Schedule,
    packets: Vec<Packet>,
    /// Whether a frame was requested.
    ticking: bool,
}

/// Returns when to show a message, given its index.
type Planner<'a> = &'a mut dyn FnMut(&mut Schedule, &WireMessage, u32) -> Option<Slot>;

/// The moving messages of the diagram.
#[derive(Clone, Default)]
pub struct Packets(Rc<RefCell<Traffic>>);

impl Packets {
    /// Replays messages on a diagram. With reduced motion, nothing moves; the list of the latest messages has the same
    /// information.
    pub fn add(&self, picture: &Picture, layer: &Element, messages: &[WireMessage]) {
        if dom::reduced_motion() || dom::document().is_some_and(|document| document.hidden()) {
            return;
        }
        let now = dom::now();
        self.put(picture, layer, messages, &mut |schedule, message, _| schedule.plan(message, now));
    }

    /// Plays the messages of a story's step one after the other, and removes all others.
    pub fn play(&self, picture: &Picture, layer: &Element, messages: &[WireMessage]) {
        self.clear();
        if dom::reduced_motion() {
            return;
        }
        let start = dom::now() + PAUSE;
        let pace = (STEP / messages.len().max(1) as f64).min(FLIGHT / 2.0);
        self.put(picture, layer, messages, &mut |schedule, _, index| {
            let start = start + pace * f64::from(index);
            Some(schedule.book(Slot { start, end: start + FLIGHT }))
        });
    }

    /// Adds the messages for which `slot` returns a time.
    fn put(&self, picture: &Picture, layer: &Element, messages: &[WireMessage], slot: Planner<'_>) {
        let mut traffic = self.0.borrow_mut();
        for (index, message) in (0_u32..).zip(messages) {
            let Some(way) = picture.way(&message.from, &message.to) else { continue };
            let Some(slot) = slot(&mut traffic.schedule, message, index) else { continue };
            let Some(element) = draw(layer, message) else { continue };
            traffic.packets.push(Packet { element, way, slot, fate: message.fate, shown: false });
        }
        let sleeping = !traffic.packets.is_empty() && !std::mem::replace(&mut traffic.ticking, true);
        drop(traffic);
        if sleeping {
            self.tick_with_next_frame();
        }
    }

    /// How long it takes until all messages have arrived, in wall-clock milliseconds.
    pub fn lag(&self) -> f64 {
        self.0.borrow().schedule.lag(dom::now())
    }

    /// Removes all messages.
    pub fn clear(&self) {
        let mut traffic = self.0.borrow_mut();
        traffic.schedule = Schedule::default();
        for packet in traffic.packets.drain(..) {
            packet.element.remove();
        }
    }

    fn tick_with_next_frame(&self) {
        let packets = self.clone();
        dom::on_next_frame(move |_| {
            if packets.tick(dom::now()) {
                packets.tick_with_next_frame();
            }
        });
    }

    /// Moves all messages. Returns whether there are more frames to draw.
    fn tick(&self, now: f64) -> bool {
        let mut traffic = self.0.borrow_mut();
        traffic.packets.retain_mut(|packet| packet.place(now));
        traffic.ticking = !traffic.packets.is_empty();
        traffic.ticking
    }
}

fn draw(layer: &Element, message: &WireMessage) -> Option<Element> {
    let mark = mark(message.kind);
    let class = format!("packet {}{}", mark.class, if is_heartbeat(message.kind) { " subdued" } else { "" });
    dom::svg(layer, "path", &[("class", &class), ("d", mark.shape), ("visibility", "hidden")])
}

impl Packet {
    /// Updates the position. Returns whether the message is still visible.
    fn place(&mut self, now: f64) -> bool {
        if now >= self.slot.end {
            self.element.remove();
            return false;
        }
        if now < self.slot.start {
            return true;
        }
        if !self.shown {
            self.shown = true;
            let _ = self.element.remove_attribute("visibility");
        }
        let time = ((now - self.slot.start) / (self.slot.end - self.slot.start)) as f32;
        let share = match self.fate {
            WireFate::Carried => time,
            // A lost message moves half of the way and stays there.
            WireFate::Lost => (time * 0.8).min(0.5),
            // A refused message stops just before its destination.
            WireFate::Refused => time.min(0.82),
        };
        if self.fate != WireFate::Carried && time > 0.6 {
            dom::set_if_changed(&self.element, "d", LOST);
            let _ = self.element.class_list().add_1("lost");
        }
        let (x, y) = along(&self.way, share);
        dom::set(&self.element, "transform", &format!("translate({} {})", tenths(x), tenths(y)));
        true
    }
}

/// A cross that marks a lost message.
const LOST: &str = "M-6-6 6 6M6-6-6 6";
