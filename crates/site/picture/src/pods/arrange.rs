//! Pods that flow through a room of an excerpt or a scene. They get as much detail as fits, and a pod
//! in trouble keeps its cause the longest.

use super::occupant::{Contents, Kind, Occupant};
use super::words;
use crate::front::Notice;
use crate::labels::{SMALL, STRONG, fit, width, wrap};
use crate::layout::{Picture, Rect, Room};
use crate::workers::DOTS;
use protocol::objects::Health;

/// The height of a line of a tile, and that of a tile with a name and one more line.
pub const LINE: f32 = 15.0;
pub const TILE: f32 = 38.0;
/// The space below a row of tiles, through which the traffic reaches them.
const RAIL: f32 = 10.0;
/// The height of a room for one row of tiles.
pub const ONE_ROW: f32 = TILE + RAIL;
/// The width of the mark before a name.
pub const INDENT: f32 = 21.0;
pub const GAP: f32 = 6.0;
/// The least space at the sides of a line.
pub const MARGIN: f32 = 5.0;
/// The room for the revision after a name.
const BADGE: f32 = 26.0;
/// With more pods than this, none has a tile of its own.
const TILES_MAX: usize = 60;

/// How much a tile says, from most to least.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Detail {
    Notes,
    /// The same in less width, with a long note on two lines.
    Wrapped,
    /// Of the notes, only those about trouble.
    Status,
    /// The name, and what is wrong.
    Name,
    /// The pods of a workload share a tile. The first one in trouble has its own.
    Workload,
}

/// The attempts, each with the least width of a tile.
const ATTEMPTS: [(Detail, f32); 8] = [
    (Detail::Notes, 168.0),
    (Detail::Notes, 118.0),
    (Detail::Wrapped, 168.0),
    (Detail::Status, 168.0),
    (Detail::Status, 118.0),
    (Detail::Name, 118.0),
    (Detail::Name, 104.0),
    (Detail::Workload, 88.0),
];

/// What a [`Slot`] shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Form {
    #[default]
    Tile,
    /// Only the state of its pod.
    Mark,
    /// The number of pods that have no seat.
    Count,
    /// The numbers of all pods in the room.
    Summary,
}

/// A place in a room.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Slot {
    pub rect: Rect,
    /// The height at which a line passes below it.
    pub rail: f32,
    /// The indexes of its occupants.
    pub occupants: Vec<usize>,
    /// The lines below the name.
    pub lines: Vec<(String, Health)>,
    /// For a tile that the pods of a workload share: its name.
    pub workload: Option<String>,
    pub form: Form,
}

/// A room with its pods in their places.
#[derive(Clone, Debug, PartialEq)]
pub struct Filling {
    pub room: Room,
    pub contents: Contents,
    /// The part of the room that is left for the pods by its caption.
    pub area: Rect,
    /// The part that is left for its [`Self::remark`].
    pub for_cause: Rect,
    /// Empty if the pods are too many for tiles.
    pub slots: Vec<Slot>,
    /// The size of a pod that is only a mark.
    pub cell: f32,
    pub target: f32,
    /// See [`Picture::is_excerpt`].
    pub is_excerpt: bool,
}

/// The size of a pod that is only a mark. On a phone, a finger has to hit it.
fn cell(picture: &Picture) -> f32 {
    if picture.is_wide() { 15.0 } else { picture.target }
}

const WAITING: &str = "no node yet";

/// The words for the pods without a node.
pub fn caption(contents: &Contents) -> String {
    if contents.more > 0 {
        format!("+ {} more pods", contents.more)
    } else if contents.occupants.is_empty() {
        "waiting pods".into()
    } else {
        WAITING.into()
    }
}

impl Filling {
    pub(super) fn empty(picture: &Picture, room: &Room, contents: Contents) -> Self {
        let (area, for_cause, slots) = (room.pods, Rect::default(), Vec::new());
        let Picture { target, is_excerpt, .. } = *picture;
        Self { room: room.clone(), contents, area, for_cause, slots, cell: cell(picture), target, is_excerpt }
    }

    /// The lines of its remark; empty unless all of it fits where the pods leave room.
    pub fn remark_lines(&self) -> Vec<String> {
        let (Some(Notice { words: cause, .. }), room) = (&self.remark(), self.for_cause) else { return Vec::new() };
        let lines = wrap(cause, STRONG, room.w - 4.0, usize::MAX);
        let has_whole_words = cause.split(' ').all(|word| width(word, STRONG) <= room.w - 4.0);
        if has_whole_words && LINE * lines.len() as f32 <= room.h { lines } else { Vec::new() }
    }

    pub fn of(picture: &Picture, room: &Room, contents: Contents) -> Self {
        let mut area = room.pods;
        if room.node.is_empty() {
            let beside = width(&caption(&contents), SMALL) + 8.0;
            let is_low = area.w > 2.0 * beside + 40.0;
            area = if is_low {
                Rect { x: area.x + beside, w: area.w - beside, ..area }
            } else {
                Rect { y: area.y + LINE + 2.0, h: area.h - LINE - 2.0, ..area }
            };
        }

        let flow = Flow { occupants: &contents.occupants, area, picture, has_rails: room.trunk.is_some() };
        let attempts = flow.attempts().filter(|_| area.h > DOTS).filter_map(|attempt| flow.slots(attempt));
        let slots = attempts.into_iter().find(|slots| flow.height(slots) <= area.h + 0.5).unwrap_or_default();
        Self { area, slots, ..Self::empty(picture, room, contents) }
    }

    /// The least height in which the pods of a room say everything.
    pub fn ease(picture: &Picture, room: &Room, contents: &Contents) -> f32 {
        let flow = Flow { occupants: &contents.occupants, area: room.pods, picture, has_rails: room.trunk.is_some() };
        // Only the widest tiles have room for a namespace.
        let has_namespace = contents.occupants.iter().any(|occupant| {
            occupant.pod.namespace != "default" || occupant.naming == protocol::naming::Naming::WithNamespace
        });
        let attempts = ATTEMPTS.into_iter().take(if has_namespace { 1 } else { ATTEMPTS.len() });

        let whole = attempts.filter(|(detail, _)| *detail == Detail::Notes);
        whole.filter_map(|attempt| flow.slots(attempt)).map(|slots| flow.height(&slots)).fold(f32::MAX, f32::min)
    }

    /// Where a line to a pod ends: at its tile, at the lowest mark of its stack, or at the numbers that count it.
    pub fn end_for(&self, occupant: usize) -> Option<&Slot> {
        let Some(own) = self.slots.iter().find(|slot| slot.occupants.contains(&occupant)) else {
            return self.slots.iter().find(|slot| slot.form == Form::Summary);
        };

        let is_stacked = |slot: &&Slot| {
            let distance = slot.rect.y - own.rect.y;
            slot.form == Form::Mark && slot.rect.x == own.rect.x && (0.0..=own.rect.h + 0.5).contains(&distance)
        };
        let stack = self.slots.iter().filter(|_| own.form == Form::Mark).filter(is_stacked);
        stack.max_by(|one, other| one.rect.y.total_cmp(&other.rect.y)).or(Some(own))
    }
}

/// Places tiles in rows.
struct Flow<'a> {
    occupants: &'a [Occupant],
    area: Rect,
    picture: &'a Picture,
    has_rails: bool,
}

impl Flow<'_> {
    /// A lesson speaks of its pods by name, so there, they lose details, and replicas share a tile, before a name is cut.
    fn attempts(&self) -> impl Iterator<Item = (Detail, f32)> {
        let name = |it: &Occupant| {
            let badge = if it.latest_revision > 0 { BADGE } else { 0.0 };
            width(words::without_hash(&it.pod).as_ref().unwrap_or(&it.pod.name), STRONG) + badge
        };
        let widest = move || self.occupants.iter().map(name).fold(0.0, f32::max) + INDENT + 5.0;

        let named = ATTEMPTS.into_iter().filter(|(detail, _)| self.picture.is_excerpt && *detail != Detail::Workload);
        let has_replicas = || self.occupants.iter().any(|it| words::without_hash(&it.pod).is_some());
        let shared = ATTEMPTS.last().copied().filter(|_| self.picture.is_excerpt && has_replicas());
        named.map(move |(detail, least)| (detail, least.max(widest()))).chain(shared).chain(ATTEMPTS)
    }

    fn height(&self, slots: &[Slot]) -> f32 {
        let end = |slot: &Slot| if self.has_rails { slot.rail + 2.0 } else { slot.rect.bottom() };
        slots.iter().map(|slot| end(slot) - self.area.y).fold(0.0, f32::max)
    }

    /// The tiles, however long they get; `None` if one is too wide.
    fn slots(&self, (detail, least): (Detail, f32)) -> Option<Vec<Slot>> {
        let columns = ((self.area.w + GAP) / (least + GAP)).floor().max(1.0);
        let widest = if self.picture.is_excerpt { self.area.w } else { 240.0 };
        let column = ((self.area.w + GAP) / columns - GAP).min(widest);
        if self.area.w < 80.0 || (detail != Detail::Workload && self.occupants.len() > TILES_MAX) {
            return None;
        }

        let mut slots: Vec<Slot> = Vec::new();
        for (index, occupant) in self.occupants.iter().enumerate() {
            let is_sibling = |slot: &Slot| self.occupants[slot.occupants[0]].is_sibling_of(occupant);
            let is_first_alarm =
                occupant.alarm.is_some() && !slots.iter().any(|slot| is_sibling(slot) && slot.workload.is_none());
            if detail != Detail::Workload || is_first_alarm || occupant.kind != Kind::Pod {
                slots.push(self.tile(index, detail, column));
            } else if let Some(shared) = slots.iter_mut().rev().find(|slot| slot.workload.is_some() && is_sibling(slot))
            {
                shared.occupants.push(index);
                shared.rect.w += cell(self.picture);
            } else {
                let name = fit(&occupant.pod.workload, STRONG, 96.0);
                let rect = Rect::new(0.0, 0.0, width(&name, STRONG) + 15.0 + cell(self.picture), self.picture.target);
                slots.push(Slot { rect, occupants: vec![index], workload: Some(name), ..Slot::default() });
            }
        }

        let is_dense = detail >= Detail::Name;
        self.flow(
            &mut slots,
            if !self.has_rails {
                4.0
            } else if is_dense {
                7.0
            } else {
                RAIL + 2.0
            },
        );
        slots.iter().all(|slot| slot.rect.w <= self.area.w + 0.5).then_some(slots)
    }

    /// A tile that spans as many columns as its lines need.
    fn tile(&self, index: usize, detail: Detail, column: f32) -> Slot {
        let occupant = &self.occupants[index];
        let is_kept = |(_, health): &&(String, Health)| match detail {
            Detail::Notes | Detail::Wrapped => true,
            Detail::Status => *health != Health::Plain,
            Detail::Name | Detail::Workload => false,
        };
        let more: Vec<&(String, Health)> =
            occupant.alarm.iter().chain(occupant.notes.iter().filter(is_kept).take(2)).collect();
        let has_status = detail <= Detail::Status && !occupant.is_gone();

        let status =
            if has_status && occupant.alarm.is_some() { width(&occupant.pod.status, SMALL) + 28.0 } else { 0.0 };
        let share = if detail == Detail::Wrapped { 0.6 } else { 1.0 };
        let widest = more.iter().map(|(words, _)| share * width(words, SMALL)).fold(status, f32::max) + INDENT + 6.0;
        let w = (((widest + GAP) / (column + GAP)).ceil().max(1.0) * (column + GAP) - GAP).min(self.area.w);
        let room = w - 2.0 * MARGIN;

        let mut lines = Vec::new();
        if has_status {
            let is_pod = occupant.kind == Kind::Pod;
            lines.push((
                if is_pod { words::state(&occupant.pod, room) } else { fit(&occupant.pod.status, SMALL, room) },
                Health::Plain,
            ));
        }
        for (words, health) in more {
            lines.extend(wrap(words, SMALL, room, 2).into_iter().map(|line| (line, *health)));
        }
        let h = if lines.is_empty() { self.picture.target } else { TILE + LINE * (lines.len() as f32 - 1.0) };
        Slot { rect: Rect::new(0.0, 0.0, w, h), occupants: vec![index], lines, ..Slot::default() }
    }

    /// Moves the tiles into rows that are `gap` apart.
    fn flow(&self, slots: &mut [Slot], gap: f32) {
        let (mut x, mut y, mut first) = (self.area.x, self.area.y, 0);
        for index in 0..slots.len() {
            if x + slots[index].rect.w > self.area.right() + 0.5 && index > first {
                y = slots[first..index].iter().map(|slot| slot.rect.bottom()).fold(y, f32::max) + gap;
                (x, first) = (self.area.x, index);
            }
            (slots[index].rect.x, slots[index].rect.y) = (x, y);
            x = slots[index].rect.right() + GAP;

            let bottom = slots[first..=index].iter().map(|slot| slot.rect.bottom()).fold(y, f32::max);
            slots[first..=index].iter_mut().for_each(|slot| slot.rail = bottom + (gap - 3.0).min(RAIL - 2.0));
        }
    }
}

/// Where a line below a name begins. A long one also uses the room below the mark.
pub fn text_indent(words: &str, tile_width: f32) -> f32 {
    if width(words, SMALL) + INDENT + 4.0 <= tile_width { INDENT } else { MARGIN }
}
