//! The pods of a node in the whole diagram, each on a seat that only depends on the size of the room.
//!
//! Once all wide seats are taken, a new pod gets the right half of one. The last half counts the pods that are left.

use super::arrange::{Filling, GAP, LINE, Slot, TILE, text_indent};
use super::occupant::{Contents, DELETED, Kind, Occupant};
use super::words;
use crate::labels::{SMALL, fit, width, wrap};
use crate::layout::{Picture, Rect, Room, TWO_LINES};
use crate::objects::look::Mark;
use crate::seating::{Guest, Seating, Weight};
use protocol::objects::Health;

/// The least widths of a wide seat beside another one, and of half a seat.
const WIDE: f32 = 164.0;
const HALF: f32 = 74.0;
/// The distances from row to row: the least with two lines, the least with room for the traffic, and the most.
const PITCH_MIN: f32 = 37.0;
pub const PITCH: f32 = 41.0;
const PITCH_MAX: f32 = 50.0;

/// The seats of a room, in the order in which they are taken.
struct Grid {
    area: Rect,
    seats: Vec<Rect>,
    /// The number of wide seats.
    wide: usize,
}

impl Grid {
    fn new(area: Rect, picture: &Picture) -> Self {
        let target = picture.target;
        let columns = ((area.w + GAP) / (WIDE + GAP)).floor().max(1.0);
        // A second row is worth more than the space between rows, and on a phone, more than a second line.
        let has_two = area.h >= 2.0 * if picture.is_wide() { PITCH_MIN } else { target + 1.0 };
        let rows = (area.h / PITCH).floor().max(if has_two { 2.0 } else { 1.0 });
        let (step, pitch) = ((area.w + GAP) / columns, (area.h / rows).min(PITCH_MAX));
        let high = if pitch < PITCH_MIN { target } else { (pitch - 6.0).clamp(TWO_LINES, TILE) };

        let mut seats = Vec::new();
        for row in 0..rows as u8 {
            for column in 0..columns as u8 {
                seats.push(Rect::new(
                    area.x + step * f32::from(column),
                    area.y + pitch * f32::from(row),
                    step - GAP,
                    high,
                ));
            }
        }
        let (wide, half) = (seats.len(), step / 2.0 - GAP);
        if half >= HALF {
            for index in 0..wide {
                seats.push(Rect { x: seats[index].right() - half, w: half, ..seats[index] });
            }
        }
        Self { area, seats, wide }
    }

    /// The room from a seat to the next one that is taken in its row, and to the next row that is in use.
    fn free_from(&self, seat: Rect, taken: &[Rect]) -> Rect {
        let beside = taken.iter().filter(|other| other.y == seat.y && other.x > seat.x);
        let right = beside.map(|other| other.x - GAP).fold(self.area.right(), f32::min);
        let bottom = taken.iter().map(|other| other.y).filter(|y| *y > seat.y).fold(self.area.bottom(), f32::min);
        Rect { w: right - seat.x, h: bottom - seat.y, ..seat }
    }
}

fn guest(occupant: &Occupant) -> Guest {
    let weight = match occupant.mark {
        _ if occupant.kind == Kind::Trace => Weight::Spare,
        Mark::Failing | Mark::Unplaced => Weight::Troubled,
        _ if occupant.is_named => Weight::Named,
        _ => Weight::Usual,
    };
    let namespace = if occupant.kind == Kind::Container { "" } else { &occupant.pod.namespace };
    Guest::new(&format!("{namespace}/{}", occupant.pod.name), weight)
}

impl Filling {
    /// The first cause for which the tile of its pod is too small, after the name of that pod.
    pub fn cut_cause(&self) -> Option<(String, Health)> {
        self.slots.iter().filter(|slot| !slot.is_count && !self.room.node.is_empty()).find_map(|slot| {
            let occupant = &self.contents.occupants[slot.occupants[0]];
            let (cause, health) = occupant.alarm.as_ref().filter(|(cause, _)| cause != DELETED)?;
            let said: Vec<&str> = slot.lines.iter().map(|(words, _)| words.as_str()).collect();
            let name = words::without_hash(&occupant.pod).unwrap_or_else(|| occupant.pod.name.clone());
            (slot.rect.h < TWO_LINES || !said.join(" ").contains(cause)).then(|| (format!("{name}: {cause}"), *health))
        })
    }

    pub fn seated(picture: &Picture, room: &Room, contents: Contents, seating: &mut Seating) -> Self {
        let grid = Grid::new(room.pods, picture);
        let mut guests: Vec<Guest> = contents.occupants.iter().map(guest).collect();
        let mut rest: Vec<usize> = (0..guests.len()).filter(|at| guests[*at].weight > Weight::Spare).collect();

        // Where some pods are folded anyway, one in trouble gets a wide seat for its cause.
        let is_full = rest.len() > grid.seats.len();
        guests.iter_mut().for_each(|guest| guest.needs_width = is_full && guest.weight == Weight::Troubled);
        let count = grid.seats.len() - usize::from(is_full);
        let seats = seating.seat(&guests, grid.wide, count);
        rest.retain(|index| !seats.contains(&Some(*index)));
        let last_free = (0..grid.seats.len()).rfind(|seat| seats.get(*seat).is_none_or(Option::is_none));
        let counter = last_free.or(count.checked_sub(1)).filter(|_| !rest.is_empty());

        let mut seated = Vec::new();
        for (seat, occupant) in seats.into_iter().enumerate() {
            if Some(seat) == counter {
                rest.extend(occupant.filter(|index| guests[*index].weight > Weight::Spare));
            } else {
                seated.extend(occupant.map(|index| (index, grid.seats[seat])));
            }
        }
        let counter = counter.map(|seat| grid.seats[seat]);
        let taken: Vec<Rect> = seated.iter().map(|(_, seat)| *seat).chain(counter).collect();

        let mut slots = Vec::new();
        for (index, seat) in seated {
            let (rect, lines) = tile(&contents.occupants[index], seat, grid.free_from(seat, &taken));
            slots.push(Slot { rect, occupants: vec![index], lines, ..Slot::default() });
        }
        if let Some(seat) = counter {
            let rect = Rect { w: seat.w.min(grid.free_from(seat, &taken).w), ..seat };
            slots.push(Slot { rect, occupants: rest, is_count: true, ..Slot::default() });
        }

        for index in 0..slots.len() {
            let own = slots[index].rect;
            let row = slots.iter().filter(|slot| slot.rect.y == own.y);
            let bottom = row.map(|slot| slot.rect.bottom()).fold(0.0, f32::max);
            slots[index].rail = bottom + (0.67 * (grid.free_from(own, &taken).bottom() - bottom)).min(8.0);
        }

        let top = slots.iter().map(|slot| slot.rail + 2.0).fold(room.pods.y, f32::max);
        let for_cause = Rect { y: top, h: room.pods.bottom() - top, ..room.pods };
        Self { slots, for_cause, ..Self::empty(picture, room, contents) }
    }
}

/// The outline and the lines of a pod. Only one in trouble grows beyond its seat, into what is `free`.
fn tile(occupant: &Occupant, seat: Rect, free: Rect) -> (Rect, Vec<(String, Health)>) {
    let room = |rect: Rect| rect.w - text_indent(rect.w) - 4.0;
    let mut rect = Rect { w: seat.w.min(free.w), ..seat };
    let trouble = occupant.alarm.iter().chain(&occupant.notes).find(|(_, health)| *health != Health::Plain);
    if seat.h < TWO_LINES {
        return (rect, trouble.into_iter().cloned().collect());
    }

    let status = match occupant.kind {
        Kind::Pod => words::state(&occupant.pod, room(rect)),
        _ => fit(&occupant.pod.status, SMALL, room(rect)),
    };
    let Some((cause, health)) = trouble else {
        // The mark already says that it runs.
        let is_well = occupant.mark == Mark::Ready && occupant.pod.restarts == 0;
        let note = occupant.notes.first().filter(|_| is_well && rect.w >= 2.0 * HALF);
        return (rect, vec![(note.map_or(status, |(note, _)| fit(note, SMALL, room(rect))), Health::Plain)]);
    };

    let most = 1 + ((free.h - seat.h - 3.0) / LINE) as usize;
    let both = if occupant.is_gone() { cause.clone() } else { format!("{}: {cause}", occupant.pod.status) };
    if most == 1 && width(&both, SMALL) > room(rect) {
        rect.w = free.w.min(2.0 * seat.w + GAP);
    }
    let words = if most == 1 && width(&both, SMALL) <= room(rect) { &both } else { cause };
    let mut lines: Vec<_> = wrap(words, SMALL, room(rect), most).into_iter().map(|line| (line, *health)).collect();
    if lines.len() < most && !occupant.is_gone() {
        lines.insert(0, (status, Health::Plain));
    }
    rect.h += LINE * lines.len().saturating_sub(1) as f32;
    (rect, lines)
}
