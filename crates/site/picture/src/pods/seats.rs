//! The pods of a room in the whole diagram, each on a seat that only depends on the size of the room.
//!
//! Once all wide seats are taken, a new pod gets the right half of one. On a node that you can unfold, the last half
//! counts the pods that are left. Elsewhere, they are marks, for which the tiles get shorter.

use super::arrange::{Filling, Form, GAP, LINE, Slot, TILE, WAITING, caption, text_indent};
use super::occupant::{Contents, DELETED, Kind, Occupant};
use super::words;
use crate::labels::{SMALL, fit, width, wrap};
use crate::layout::{Picture, Point, Rect, Room, TARGET, TWO_LINES};
use crate::objects::look::Mark;
use crate::seating::{Guest, Seating, Weight};
use crate::workers::DOTS;
use protocol::objects::Health;

/// The least widths of a wide seat beside another one, and of half a seat.
const WIDE: f32 = 164.0;
const HALF: f32 = 74.0;
/// The least width of a tile.
const TILE_MIN: f32 = 56.0;
/// The distances from row to row: the least with two lines, the least with room for the traffic, and the most.
const PITCH_MIN: f32 = 37.0;
pub const PITCH: f32 = 41.0;
const PITCH_MAX: f32 = 50.0;

/// The seats of a room, in the order in which they are taken.
#[derive(Default)]
struct Grid {
    seats: Vec<Rect>,
    /// The number of wide seats, and the one that each further seat is a part of.
    wide: usize,
    hosts: Vec<usize>,
}

impl Grid {
    fn of_tiles(room: &Room, picture: &Picture) -> Self {
        let (mut area, target) = (room.pods, picture.target);
        // The pods without a node have a caption below them, or beside them.
        if room.node.is_empty() && area.h >= TWO_LINES + LINE {
            area.h -= LINE;
        } else if room.node.is_empty() {
            area.w -= width(WAITING, SMALL) + 2.0 * GAP;
        }

        let columns = ((area.w + GAP) / (WIDE + GAP)).floor().max(1.0);
        // A second row is worth more than the space between rows, and in a small room, more than a second line.
        let has_two = area.h >= 2.0 * if picture.is_wide() && room.fold.is_some() { PITCH_MIN } else { target + 1.0 };
        let rows = (area.h / PITCH).floor().max(if has_two { 2.0 } else { 1.0 });
        let (step, pitch) = ((area.w + GAP) / columns, (area.h / rows).min(PITCH_MAX));
        let high = if pitch < PITCH_MIN { target.min(area.h) } else { (pitch - 6.0).clamp(TWO_LINES, TILE) };

        let mut grid = Self::default();
        for row in 0..rows as u8 {
            for column in 0..columns as u8 {
                let (x, y) = (area.x + step * f32::from(column), area.y + pitch * f32::from(row));
                grid.seats.push(Rect::new(x, y, step - GAP, high));
            }
        }
        grid.wide = grid.seats.len();

        let half = step / 2.0 - GAP;
        for host in (0..grid.wide).filter(|_| half >= HALF) {
            grid.seats.push(Rect { x: grid.seats[host].right() - half, w: half, ..grid.seats[host] });
            grid.hosts.push(host);
        }
        grid
    }

    /// Divides the tiles into marks, from the end of the last one. Each keeps its corner for its own pod.
    fn add_marks(&mut self, cell: f32) {
        let columns = self.seats.last().map_or(0, |seat| (seat.w / cell) as u8);
        for index in (0..self.seats.len()).rev() {
            let Rect { x, y, h, .. } = self.seats[index];
            for number in 1..columns {
                // A seat that is too low for a tile has no name to spare.
                let column = if h < TARGET { number } else { columns - number };
                for row in 0..(h / cell) as u8 {
                    self.seats.push(Rect::new(x + cell * f32::from(column), y + cell * f32::from(row), cell, cell));
                    self.hosts.push(index % self.wide);
                }
            }
        }
    }
}

/// The part of an area from a seat to the next one that is taken in its row, and to the next row that is in use.
fn free_from(area: Rect, seat: Rect, taken: &[Rect]) -> Rect {
    let beside = taken.iter().filter(|other| (seat.y..seat.bottom()).contains(&other.y) && other.x > seat.x);
    let right = beside.map(|other| other.x - GAP).fold(area.right(), f32::min);
    let bottom = taken.iter().map(|other| other.y).filter(|y| *y >= seat.bottom()).fold(area.bottom(), f32::min);
    Rect { w: right - seat.x, h: bottom - seat.y, ..seat }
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
        let may_cut = |slot: &&Slot| slot.form == Form::Mark || (slot.form == Form::Tile && !self.room.node.is_empty());
        self.slots.iter().filter(may_cut).find_map(|slot| {
            let occupant = &self.contents.occupants[slot.occupants[0]];
            let (cause, health) = occupant.alarm.as_ref().filter(|(cause, _)| cause != DELETED)?;
            let said: Vec<&str> = slot.lines.iter().map(|(words, _)| words.as_str()).collect();
            let name = words::without_hash(&occupant.pod).unwrap_or_else(|| occupant.pod.name.clone());
            (slot.rect.h < TWO_LINES || !said.join(" ").contains(cause)).then(|| (format!("{name}: {cause}"), *health))
        })
    }

    pub fn seated(picture: &Picture, room: &Room, contents: Contents, seating: &mut Seating) -> Self {
        let guests: Vec<Guest> = contents.occupants.iter().map(guest).collect();
        let (mut filling, area) = (Self::empty(picture, room, contents), room.pods);
        if area.h <= DOTS {
            filling.slots = dots(area, &guests, seating);
            return filling;
        }

        let mut grid = Grid::of_tiles(room, picture);
        let mut slots = if room.fold.is_some() && !filling.contents.is_unfolded {
            with_count(&grid, guests, seating)
        } else {
            grid.add_marks(filling.cell);
            with_summary(&grid, area, guests, seating)
        };

        let taken: Vec<Rect> = slots.iter().map(|slot| slot.rect).collect();
        for slot in &mut slots {
            let free = free_from(area, slot.rect, &taken);
            let mut seat = Rect { w: slot.rect.w.min(free.w), ..slot.rect };
            if slot.form != Form::Tile {
                slot.rect = seat;
            } else if seat.w < TILE_MIN || seat.h < picture.target {
                (slot.form, slot.rect) = (Form::Mark, Rect { w: filling.cell, h: filling.cell, ..seat });
            } else {
                if room.fold.is_none() && free.h >= PITCH_MIN {
                    seat.h = seat.h.max(TWO_LINES);
                }
                (slot.rect, slot.lines) = tile(&filling.contents.occupants[slot.occupants[0]], seat, free);
            }
        }
        for (index, own) in taken.iter().enumerate() {
            let row = slots.iter().filter(|slot| slot.rect.y == own.y);
            let bottom = row.map(|slot| slot.rect.bottom()).fold(0.0, f32::max);
            slots[index].rail = bottom + (0.67 * (free_from(area, *own, &taken).bottom() - bottom)).min(8.0);
        }

        let top = slots.iter().map(|slot| slot.rail + 2.0).fold(area.y, f32::max);
        let for_cause = Rect { y: top, h: area.bottom() - top, ..area };
        Self { caption_at: place_after(&slots, area, &caption(&filling.contents)), slots, for_cause, ..filling }
    }
}

/// Where words have room below the pods, or beside them.
fn place_after(slots: &[Slot], area: Rect, words: &str) -> Option<Point> {
    let bottom = slots.iter().map(|slot| slot.rect.bottom()).fold(area.y, f32::max);
    if bottom + LINE <= area.bottom() {
        return Some((area.x + 8.0, bottom + 13.0));
    }
    let right = slots.iter().map(|slot| slot.rect.right()).fold(area.x, f32::max) + GAP;
    (right + width(words, SMALL) <= area.right()).then_some((right, area.y + 17.0))
}

fn slots_of(seats: &[Option<usize>], rects: &[Rect], form: Form) -> Vec<Slot> {
    let mut slots = Vec::new();
    for (guest, rect) in seats.iter().zip(rects) {
        slots.extend(guest.map(|index| Slot { rect: *rect, occupants: vec![index], form, ..Slot::default() }));
    }
    slots
}

/// The squares on the smallest node of a crowd; none unless all pods have one.
fn dots(area: Rect, guests: &[Guest], seating: &mut Seating) -> Vec<Slot> {
    let square = |index: u8| Rect { x: area.x + (DOTS + 1.0) * f32::from(index), w: DOTS, ..area };
    let rects: Vec<Rect> = (0..(area.w / (DOTS + 1.0)) as u8).map(square).collect();
    if area.h < DOTS || guests.len() > rects.len() {
        return Vec::new();
    }
    slots_of(&seating.seat(guests, rects.len(), &[]), &rects, Form::Mark)
}

/// The seats that are taken, of which the last counts the pods that have none.
fn with_count(grid: &Grid, mut guests: Vec<Guest>, seating: &mut Seating) -> Vec<Slot> {
    let mut rest: Vec<usize> = (0..guests.len()).filter(|at| guests[*at].weight > Weight::Spare).collect();

    // Where some pods are folded anyway, one in trouble gets a wide seat for its cause.
    let is_full = rest.len() > grid.seats.len();
    guests.iter_mut().for_each(|guest| guest.needs_width = is_full && guest.weight == Weight::Troubled);
    let count = grid.seats.len() - usize::from(is_full);
    let mut seats = seating.seat(&guests, grid.wide.min(count), &grid.hosts[..count.saturating_sub(grid.wide)]);
    seats.resize(grid.seats.len(), None);
    rest.retain(|index| !seats.contains(&Some(*index)));
    if rest.is_empty() {
        return slots_of(&seats, &grid.seats, Form::Tile);
    }

    let last = seats.iter().rposition(Option::is_none).unwrap_or(seats.len() - 1);
    rest.extend(seats[last].take().filter(|index| guests[*index].weight > Weight::Spare));
    let mut slots = slots_of(&seats, &grid.seats, Form::Tile);
    slots.push(Slot { rect: grid.seats[last], occupants: rest, form: Form::Count, ..Slot::default() });
    slots
}

/// The seats that are taken. Unless all pods have one, only those in trouble stay, and a row has the numbers.
fn with_summary(grid: &Grid, area: Rect, mut guests: Vec<Guest>, seating: &mut Seating) -> Vec<Slot> {
    let is_full = guests.iter().filter(|guest| guest.weight > Weight::Spare).count() > grid.seats.len();
    guests.iter_mut().for_each(|guest| guest.may_wait = is_full || guest.weight == Weight::Spare);
    let mut slots = slots_of(&seating.seat(&guests, grid.wide, &grid.hosts), &grid.seats, Form::Tile);
    if !is_full {
        return slots;
    }

    slots.retain(|slot| guests[slot.occupants[0]].weight == Weight::Troubled);
    let rows = grid.seats[..grid.wide].iter().rev().map(|seat| Rect { x: area.x, w: area.w, ..*seat });
    let rect = rows.min_by_key(|row| slots.iter().any(|slot| slot.rect.overlaps(*row))).unwrap_or(area);
    slots.retain(|slot| !slot.rect.overlaps(rect));
    slots.push(Slot { rect, form: Form::Summary, ..Slot::default() });
    slots
}

/// The outline and the lines of a pod. One that has more to say than its state grows into what is `free`.
fn tile(occupant: &Occupant, seat: Rect, free: Rect) -> (Rect, Vec<(String, Health)>) {
    let room = |rect: Rect| rect.w - text_indent(rect.w) - 4.0;
    let (mut rect, widest) = (seat, Rect { w: free.w.min(2.0 * seat.w + GAP), ..seat });
    let trouble = occupant.alarm.iter().chain(&occupant.notes).find(|(_, health)| *health != Health::Plain);
    if seat.h < TWO_LINES {
        return (if trouble.is_some() { widest } else { seat }, trouble.into_iter().cloned().collect());
    }

    let most = 1 + ((free.h - seat.h - 3.0) / LINE) as usize;
    let mut lines = Vec::new();
    if let Some((cause, health)) = trouble {
        let both = if occupant.is_gone() { cause.clone() } else { format!("{}: {cause}", occupant.pod.status) };
        if most == 1 && width(&both, SMALL) > room(rect) {
            rect = widest;
        }
        let words = if most == 1 && width(&both, SMALL) <= room(rect) { &both } else { cause };
        lines.extend(wrap(words, SMALL, room(rect), most).into_iter().map(|line| (line, *health)));
    }

    if lines.len() < most && !occupant.is_gone() {
        let is_well = occupant.mark == Mark::Ready && occupant.pod.restarts == 0;
        let note = occupant.notes.first().filter(|_| trouble.is_none() && rect.w >= 2.0 * HALF);
        let status = match note {
            Some((note, _)) if most == 1 && is_well => format!("{} {note}", occupant.pod.status),
            _ if occupant.kind == Kind::Pod => words::state(&occupant.pod, room(rect)),
            _ => occupant.pod.status.clone(),
        };
        lines.insert(0, (fit(&status, SMALL, room(rect)), Health::Plain));
        lines.extend(note.filter(|_| most > 1).map(|(note, health)| (fit(note, SMALL, room(rect)), *health)));
    }
    rect.h += LINE * lines.len().saturating_sub(1) as f32;
    (rect, lines)
}
