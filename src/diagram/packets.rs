//! Moving messages, which are animated in the browser's frames without the reactive system.

use super::{
    kinds::mark,
    labels::{BOLD, SMALL, width},
    layout::{Picture, Point, Rect, along, distance, tenths},
    schedule::{Schedule, Slot, is_heartbeat},
};
use crate::{
    component::{Family, is_meant},
    dom,
};
use protocol::{Part, WireFate, WireKind, WireMessage};
use std::cell::RefCell;
use std::rc::Rc;
use web_sys::Element;

/// For a step of a story, in milliseconds: the pause before its messages, the duration of each, and the time in which
/// all of them start.
const PAUSE: f64 = 250.0;
const FLIGHT: f64 = 800.0;
const STEP: f64 = 2_200.0;
/// How long the words of a message stay, in milliseconds. A flight is too short to read them.
const READING: f64 = 1_300.0;
/// How long the words take to reach their place.
const ARRIVING: f64 = 160.0;

/// A message that is being replayed.
struct Packet {
    element: Element,
    way: Vec<Point>,
    slot: Slot,
    fate: WireFate,
    shown: bool,
    /// Whether it is the words of a message, which stay at the end of their way.
    is_words: bool,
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
        self.add_sampled(picture, layer, messages, false);
    }

    /// Like [`Self::add`]. If the cluster `is_busy`, only a choice of its messages is shown (`beats.rs`).
    pub fn add_sampled(&self, picture: &Picture, layer: &Element, messages: &[WireMessage], is_busy: bool) {
        if messages.is_empty() || dom::reduced_motion() || dom::document().is_some_and(|document| document.hidden()) {
            return;
        }
        let now = dom::now();
        self.put(picture, layer, messages, &mut |schedule, message, _| {
            if is_busy { schedule.choose(message, messages, now) } else { schedule.plan(message, now) }
        });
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
            let Some(slot) = slot(&mut traffic.schedule, message, index) else { continue };
            let Some(way) = picture.way(&message.from, &message.to) else { continue };
            let packet = |element, way, slot, is_words| Packet {
                element,
                way,
                slot,
                fate: message.fate,
                shown: false,
                is_words,
            };
            if has_words(message) {
                let (at, slot) = (place_of_words(picture, message, &way), Slot { end: slot.start + READING, ..slot });
                // Earlier words at the same place make way.
                let is_in_the_way = |other: &&mut Packet| {
                    other.is_words && other.way.last().is_some_and(|end| distance(*end, at.center()) < 90.0)
                };
                for other in traffic.packets.iter_mut().filter(is_in_the_way) {
                    other.slot.end = other.slot.end.min(slot.start);
                }
                let way = vec![along(&way, 0.0), at.center()];
                traffic.packets.extend(draw_words(layer, message, at).map(|element| packet(element, way, slot, true)));
            }
            traffic.packets.extend(draw(layer, message).map(|element| packet(element, way, slot, false)));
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

/// Whether a message is shown with its words: the requests of the learner, and those of components for a change.
fn has_words(message: &WireMessage) -> bool {
    let is_change = message.gist.is_change && matches!(Family::of(&message.to), Family::ApiServer | Family::Balancer);
    let is_wanted = message.from == Part::Learner || is_change && Family::of(&message.from) != Family::Balancer;
    message.kind == WireKind::Request && is_wanted && !message.gist.words.is_empty()
}

/// Where the words of a message stop: on the label of its arrow, which they replace for a moment, or else halfway.
fn place_of_words(picture: &Picture, message: &WireMessage, way: &[Point]) -> Rect {
    let (wide, middle) = (width(&message.gist.words, SMALL * BOLD) + 14.0, along(way, 0.5));
    let edge = picture.edges.iter().find(|edge| edge.b == message.to && is_meant(&edge.a, &message.from));
    let at = match edge.and_then(|edge| edge.label) {
        Some((_, label)) => {
            let (w, h) = (wide.max(label.w + 4.0), label.h.max(20.0));
            // They grow away from the arrow.
            let x = if label.right() < middle.0 { label.right() + 2.0 - w } else { label.x - 2.0 };
            Rect::new(x, label.center().1 - h / 2.0, w, h)
        }
        None => Rect::centered(middle, wide, 20.0),
    };
    Rect { x: at.x.min(picture.width - at.w).max(0.0), ..at }
}

/// Draws the words of a message in the colour of its sender.
fn draw_words(layer: &Element, message: &WireMessage, at: Rect) -> Option<Element> {
    let class = format!("words {}", Family::of(&message.from).class());
    let group = dom::svg(layer, "g", &[("class", &class), ("visibility", "hidden")])?;
    let [x, y, w, h] = [-at.w / 2.0, -at.h / 2.0, at.w, at.h].map(tenths);
    dom::svg(&group, "rect", &[("x", &x), ("y", &y), ("width", &w), ("height", &h), ("rx", "7")])?;
    dom::svg(&group, "text", &[("y", "4")])?.set_text_content(Some(&message.gist.words));
    Some(group)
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
            _ if self.is_words => ((now - self.slot.start) / ARRIVING) as f32,
            WireFate::Carried => time,
            // A lost message moves half of the way and stays there.
            WireFate::Lost => (time * 0.8).min(0.5),
            // A refused message stops just before its destination.
            WireFate::Refused => time.min(0.82),
        };
        if self.fate != WireFate::Carried && !self.is_words && time > 0.6 {
            dom::set_if_changed(&self.element, "d", LOST);
            let _ = self.element.class_list().add_1("lost");
        }
        let (x, y) = along(&self.way, share);
        dom::set_if_changed(&self.element, "transform", &format!("translate({} {})", tenths(x), tenths(y)));
        true
    }
}

/// A cross that marks a lost message.
const LOST: &str = "M-6-6 6 6M6-6-6 6";
