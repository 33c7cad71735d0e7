//! Moving messages, which a timer animates without the reactive system. Without a GPU, each frame is expensive whatever
//! it changes, so there are fewer than the browser's own animations would have.

use super::{
    kinds::{self, Mark},
    labels::{BOLD, SMALL, width},
    layout::{Picture, Point, Rect, along, distance, legs},
    routes::Routes,
    schedule::{Schedule, Slot, has_words, is_heartbeat},
    shapes::{path_at, rect, sender, text},
};
use crate::base::{
    component::{Family, is_meant},
    dom,
    paint::{Painter, el},
};
use leptos::prelude::document;
use picture::follow::numbers::Way;
use picture::press::{Control, Node};
use protocol::{Visit, WireFate, WireKind, WireMessage};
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
/// The time between two frames, in milliseconds: while a message moves, and while only slow things do.
const FRAMES: (f64, f64) = (33.0, 83.0);
/// How long a visitor's request takes for a unit of its way, and the time between two that are reported together.
const VISIT: (f64, f64) = (8.5, 125.0);

/// A message that is being replayed.
struct Packet {
    key: u64,
    look: Look,
    way: Vec<Point>,
    slot: Slot,
}

enum Look {
    Message(WireKind, WireFate),
    /// The words of a message in a box of this size, which stay at the end of their way.
    Words(String, Family, Point),
    /// The sender of those words, filled with its color.
    Sender(Node),
    /// A visitor's request, and whether it is answered.
    Visit(bool),
}

/// All messages in motion.
#[derive(Default)]
struct Traffic {
    schedule: Schedule,
    packets: Vec<Packet>,
    /// The number of packets so far.
    count: u64,
    layer: Option<Element>,
    painter: Painter<Control>,
    /// Whether a frame was requested.
    ticking: bool,
}

impl Traffic {
    fn push(&mut self, look: Look, way: Vec<Point>, slot: Slot) {
        self.count += 1;
        self.packets.push(Packet { key: self.count, look, way, slot });
    }

    fn paint(&self, now: f64) {
        if let Some(layer) = &self.layer {
            let begun = self.packets.iter().filter(|packet| packet.slot.start <= now);
            self.painter.paint(layer, begun.map(|packet| packet.draw(now).key(packet.key)).collect());
        }
    }
}

/// Whether anyone would see motion, and wants it.
fn may_move() -> bool {
    !document().hidden() && !dom::reduced_motion()
}

/// Returns when to show a message, given its index.
type Planner<'a> = &'a mut dyn FnMut(&mut Schedule, &WireMessage, u32) -> Option<Slot>;

/// The moving messages of the diagram.
#[derive(Clone, Default)]
pub struct Packets(Rc<RefCell<Traffic>>);

impl Packets {
    /// Replays messages on a diagram. With reduced motion, nothing moves; the list of the latest messages has the same
    /// information. If the cluster `is_busy`, only a choice of its messages is shown (`beats.rs`).
    pub fn add_sampled(
        &self,
        picture: &Picture,
        layer: &Element,
        messages: &[WireMessage],
        is_busy: bool,
        is_omitted: impl Fn(&WireMessage) -> bool,
    ) {
        if messages.is_empty() || !may_move() {
            return;
        }
        let now = dom::now();
        self.put(picture, layer, messages, None, &mut |schedule, message, _| {
            if is_omitted(message) {
                return None;
            }
            if is_busy { schedule.choose(message, messages, now) } else { schedule.plan(message, now) }
        });
    }

    /// Plays the messages of a story's step one after the other, and removes all others. Their words yield to the labels
    /// of a `followed` command.
    pub fn play(&self, picture: &Picture, layer: &Element, messages: &[WireMessage], followed: Option<&Way>) {
        self.clear();
        if !may_move() {
            return;
        }
        let start = dom::now() + PAUSE;
        let pace = (STEP / messages.len().max(1) as f64).min(FLIGHT / 2.0);
        self.put(picture, layer, messages, followed, &mut |schedule, _, index| {
            let start = start + pace * f64::from(index);
            Some(schedule.book(Slot { start, end: start + FLIGHT }))
        });
    }

    /// Adds the messages for which `slot` returns a time.
    fn put(
        &self,
        picture: &Picture,
        layer: &Element,
        messages: &[WireMessage],
        followed: Option<&Way>,
        slot: Planner<'_>,
    ) {
        let mut traffic = self.0.borrow_mut();
        for (index, message) in (0_u32..).zip(messages) {
            let Some(slot) = slot(&mut traffic.schedule, message, index) else { continue };
            let Some(way) = picture.way(&message.from, &message.to) else { continue };
            traffic.push(Look::Message(message.kind, message.fate), way.clone(), slot);
            if has_words(message) {
                let slot = Slot { end: slot.start + READING, ..slot };
                if let Some(filled) = picture.find(&message.from).and_then(sender) {
                    traffic.push(Look::Sender(filled), Vec::new(), slot);
                }
                let at = match followed {
                    Some(followed) => followed.place_of_words(picture, &way, width_of_words(message)),
                    None => Some(place_of_words(picture, message, &way)),
                };
                let Some(at) = at else { continue };
                // Earlier words at the same place make way.
                let is_in_the_way = |other: &&mut Packet| {
                    matches!(other.look, Look::Words(..))
                        && other.way.last().is_some_and(|end| distance(*end, at.center()) < 90.0)
                };
                for other in traffic.packets.iter_mut().filter(is_in_the_way) {
                    other.slot.end = other.slot.end.min(slot.start);
                }
                // On their way from the sender, they would pass over the labels of a followed command.
                let start = if followed.is_some() { at.center() } else { along(&way, 0.0) };
                let way = vec![start, at.center()];
                traffic.push(
                    Look::Words(message.gist.words.clone(), Family::of(&message.from), (at.w, at.h)),
                    way,
                    slot,
                );
            }
        }
        drop(traffic);
        self.wake(layer);
    }

    /// Sends requests to their Service and on to their pods. Both halves start at once, so the picture lags less.
    pub fn visit(&self, routes: &Routes, layer: &Element, visits: &[Visit]) {
        if !may_move() {
            return;
        }
        let mut traffic = self.0.borrow_mut();
        for (index, visit) in (0_u8..).zip(visits) {
            let start = dom::now() + VISIT.1 * f64::from(index);
            for way in routes.taken_by(visit) {
                let length: f32 = legs(way).map(|(from, to)| distance(from, to)).sum();
                let slot = Slot { start, end: start + (VISIT.0 * f64::from(length)).min(STEP) };
                traffic.push(Look::Visit(visit.is_answered), way.to_vec(), slot);
            }
        }
        drop(traffic);
        self.wake(layer);
    }

    /// Removes the requests whose line is no longer drawn.
    pub fn keep_on(&self, routes: &Routes) {
        let has_line = |packet: &Packet| routes.has(&packet.way);
        self.0.borrow_mut().packets.retain(|packet| !matches!(packet.look, Look::Visit(_)) || has_line(packet));
    }

    /// See [`Schedule::release`].
    pub fn release(&self) {
        self.0.borrow_mut().schedule.release();
    }

    /// How long it takes until all messages have arrived, in wall-clock milliseconds.
    pub fn lag(&self) -> f64 {
        self.0.borrow().schedule.lag(dom::now())
    }

    /// Removes all messages.
    pub fn clear(&self) {
        let mut traffic = self.0.borrow_mut();
        traffic.schedule = Schedule::default();
        traffic.packets.clear();
        traffic.paint(0.0);
    }

    fn wake(&self, layer: &Element) {
        let mut traffic = self.0.borrow_mut();
        if !traffic.ticking && !traffic.packets.is_empty() {
            traffic.layer = Some(layer.clone());
            drop(traffic);
            self.tick();
        }
    }

    /// Moves all messages, and asks for the next frame while there are any.
    fn tick(&self) {
        let (mut traffic, now) = (self.0.borrow_mut(), dom::now());
        traffic.packets.retain(|packet| now < packet.slot.end);
        traffic.paint(now);
        traffic.ticking = !traffic.packets.is_empty();
        if traffic.ticking {
            let is_quick = |packet: &Packet| matches!(packet.look, Look::Message(kind, _) if !is_heartbeat(kind));
            let (frame, packets) =
                (if traffic.packets.iter().any(is_quick) { FRAMES.0 } else { FRAMES.1 }, self.clone());
            dom::after(frame as i32, move || packets.tick());
        }
    }
}

fn width_of_words(message: &WireMessage) -> f32 {
    width(&message.gist.words, SMALL * BOLD) + 18.0
}

/// Where the words of a message stop: on the label of its arrow, which they replace for a moment, or else halfway.
fn place_of_words(picture: &Picture, message: &WireMessage, way: &[Point]) -> Rect {
    let (wide, middle) = (width_of_words(message), along(way, 0.5));
    let edge = picture.edges.iter().find(|edge| edge.b == message.to && is_meant(&edge.a, &message.from));
    let at = match edge.and_then(|edge| edge.label) {
        Some((_, label)) => {
            let (w, h) = (wide.max(label.w + 4.0), label.h.max(22.0));
            // They grow away from the arrow.
            let x = if label.right() < middle.0 { label.right() + 2.0 - w } else { label.x - 2.0 };
            Rect::new(x, label.center().1 - h / 2.0, w, h)
        }
        None => Rect::centered(middle, wide, 22.0),
    };
    Rect { x: at.x.min(picture.width - at.w).max(0.0), ..at }
}

impl Packet {
    fn draw(&self, now: f64) -> Node {
        let time = ((now - self.slot.start) / (self.slot.end - self.slot.start)) as f32;
        let shape = |mark: Mark, mood: &str, share: f32| {
            path_at(&format!("packet {}{mood}", mark.class), mark.shape, along(&self.way, share))
        };
        match &self.look {
            Look::Visit(is_answered) => shape(kinds::visit(*is_answered), "", time),
            Look::Sender(filled) => filled.clone(),
            Look::Words(words, sender, (w, h)) => {
                let (x, y) = along(&self.way, ((now - self.slot.start) / ARRIVING) as f32);
                let group = el("g", &format!("words {}", sender.class()));
                group.kid(rect("", Rect::centered((x, y), *w, *h), (h / 2.0).min(11.0))).kid(text(
                    "",
                    (x, y + 4.5),
                    words,
                ))
            }
            Look::Message(kind, fate) => {
                let share = match fate {
                    WireFate::Carried => time,
                    // A lost message moves half of the way and stays there.
                    WireFate::Lost => (time * 0.8).min(0.5),
                    // A refused message stops just before its destination.
                    WireFate::Refused => time.min(0.82),
                };
                match kinds::mark(*kind) {
                    mark if *fate != WireFate::Carried && time > 0.6 => {
                        shape(Mark { shape: LOST, ..mark }, " lost", share)
                    }
                    mark => shape(mark, if is_heartbeat(*kind) { " subdued" } else { "" }, share),
                }
            }
        }
    }
}

/// A cross that marks a lost message.
const LOST: &str = "M-6-6 6 6M6-6-6 6";
