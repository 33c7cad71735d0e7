//! The pods of a room in the whole diagram, each on a seat that only depends on the size of the room.
//!
//! All tiles have one size. On a node that you can unfold, the last seat counts the pods that are left. Elsewhere, they are
//! marks, for which the tiles get shorter.

use super::arrange::{Filling, Form, GAP, LINE, MARGIN, Slot};
use super::occupant::{BETWEEN, Contents, DELETED, Kind, Occupant};
use super::words;
use crate::front::Notice;
use crate::labels::{SMALL, fit, width};
use crate::layout::{Picture, Rect, Room, TARGET, TWO_LINES};
use crate::objects::look::Mark;
use crate::seating::{Guest, Seating, Weight};
use crate::workers::DOTS;
use protocol::objects::Health;

/// The least and the most width of a tile, and the least one in a tall layout.
const WIDTH: (f32, f32) = (116.0, 126.0);
const NARROW: f32 = 76.0;
/// The least width of a tile that has given room to marks.
const TILE_MIN: f32 = 56.0;

/// The least distance from row to row on a worker, with the lane for the traffic.
pub fn pitch(picture: &Picture) -> f32 {
    if picture.is_wide() { TWO_LINES + 8.0 } else { picture.target + 4.0 }
}

/// How many pods of a room can have a tile.
pub fn seats_in(room: &Room, picture: &Picture) -> usize {
    Grid::of_tiles(room, picture).wide
}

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
        let area = room.pods;
        let high = if picture.is_wide() && area.h >= TWO_LINES { TWO_LINES } else { picture.target.min(area.h) };
        let (least, spare) = if room.trunk.is_some() { (pitch(picture), 0.5) } else { (high + 3.0, 3.5) };
        let rows = ((area.h + spare) / least).floor().max(1.0);
        let pitch = ((area.h + spare) / rows).min(least + 4.0);

        let narrowest = if picture.is_wide() || rows >= 4.0 || area.w > 2.0 * WIDTH.0 + GAP { WIDTH.0 } else { NARROW };
        let columns = ((area.w + GAP) / (narrowest + GAP)).floor().max(1.0);
        let w = ((area.w + GAP) / columns - GAP).min(if picture.is_wide() { WIDTH.1 } else { area.w });

        // The first seats are next to the traffic, so that its wires are short.
        let is_from_right = room.trunk.is_some_and(|trunk| trunk > area.x);
        let mut grid = Self::default();
        for row in 0..rows as u8 {
            for column in 0..columns as u8 {
                let offset = (w + GAP) * f32::from(column);
                let x = if is_from_right { area.right() - w - offset } else { area.x + offset };
                grid.seats.push(Rect::new(x, area.y + pitch * f32::from(row), w, high));
            }
        }
        // Low tiles are reached from the side.
        if let Some(trunk) = room.trunk.filter(|_| high < TWO_LINES) {
            grid.seats.sort_by_key(|seat| (seat.x - trunk).abs() as u32);
        }
        grid.wide = grid.seats.len();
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
                    self.hosts.push(index);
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
    /// What is wrong with the node, or else the first cause that the tile of a pod does not say, after the name of that pod.
    pub fn remark(&self) -> Option<Notice> {
        if let Some(cause) = &self.contents.cause {
            return Some(Notice { words: cause.clone(), health: Health::Busy });
        }
        self.slots.iter().filter(|slot| matches!(slot.form, Form::Mark | Form::Tile)).find_map(|slot| {
            let occupant = &self.contents.occupants[slot.occupants[0]];
            let (cause, health) =
                occupant.trouble().filter(|(cause, _)| cause != DELETED && !occupant.is_stranded())?;
            let is_said = slot.lines.iter().any(|(words, _)| words == cause);
            let name = words::without_hash(&occupant.pod).unwrap_or_else(|| occupant.pod.name.clone());
            (!is_said).then(|| Notice { words: format!("{name}: {cause}"), health: *health })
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
            with_count(&grid, &guests, seating)
        } else {
            grid.add_marks(filling.cell);
            with_summary(&grid, area, guests, seating)
        };

        let taken: Vec<Rect> = slots.iter().map(|slot| slot.rect).collect();
        for slot in &mut slots {
            let free = free_from(area, slot.rect, &taken);
            let seat = Rect { w: slot.rect.w.min(free.w), ..slot.rect };
            if slot.form != Form::Tile {
                slot.rect = seat;
            } else if seat.w < TILE_MIN || seat.h < picture.target {
                (slot.form, slot.rect) = (Form::Mark, Rect { w: filling.cell, h: filling.cell, ..seat });
            } else {
                slot.rect = seat;
                slot.lines.extend(line(&filling.contents.occupants[slot.occupants[0]], seat));
            }
        }
        for (index, own) in taken.iter().enumerate() {
            let row = slots.iter().filter(|slot| slot.rect.y == own.y);
            let bottom = row.map(|slot| slot.rect.bottom()).fold(0.0, f32::max);
            slots[index].rail = bottom + (free_from(area, *own, &taken).bottom() - bottom - 2.0).clamp(2.0, 8.0);
        }

        Self { for_cause: left_over(area, &slots), slots, ..filling }
    }
}

/// The free part of an area: below the pods, or else beside them.
fn left_over(area: Rect, slots: &[Slot]) -> Rect {
    let top = slots.iter().map(|slot| slot.rail + 2.0).fold(area.y, f32::max);
    if top + LINE <= area.bottom() {
        return Rect { y: top, h: area.bottom() - top, ..area };
    }

    let left = slots.iter().map(|slot| slot.rect.x).fold(area.right(), f32::min) - 2.0;
    let right = slots.iter().map(|slot| slot.rect.right()).fold(area.x, f32::max) + 2.0;
    if left - area.x > area.right() - right {
        Rect { w: left - area.x, ..area }
    } else {
        Rect { x: right, w: area.right() - right, ..area }
    }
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
fn with_count(grid: &Grid, guests: &[Guest], seating: &mut Seating) -> Vec<Slot> {
    let mut rest: Vec<usize> = (0..guests.len()).filter(|at| guests[*at].weight > Weight::Spare).collect();
    let is_full = rest.len() > grid.seats.len();
    let mut seats = seating.seat(guests, grid.seats.len() - usize::from(is_full), &[]);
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

/// What a tile says besides its name: the status of a pod that does not run, or else what matters most about it.
fn line(occupant: &Occupant, seat: Rect) -> Option<(String, Health)> {
    let is_low = seat.h < TWO_LINES;
    let room = if is_low { words::room_beside(&occupant.pod, occupant.naming, seat.w) } else { seat.w - 2.0 * MARGIN };
    let fits = |words: &str| width(words, SMALL) <= room;

    let trouble = occupant.trouble();
    let is_running = matches!(occupant.mark, Mark::Ready | Mark::Unready) || occupant.is_gone();
    if let Some(trouble) = trouble.filter(|(words, _)| is_running && fits(words)) {
        return Some(trouble.clone());
    }

    let is_well = occupant.mark == Mark::Ready && occupant.pod.restarts == 0;
    if let Some((note, health)) = occupant.notes.first().filter(|_| is_well && trouble.is_none()) {
        let first = note.split(BETWEEN).next().unwrap_or(note);
        return (!is_low || fits(first)).then(|| (fit(if fits(note) { note } else { first }, SMALL, room), *health));
    }

    let status = match occupant.kind {
        _ if occupant.is_gone() => return None,
        Kind::Pod => words::state(&occupant.pod, room),
        _ => fit(&occupant.pod.status, SMALL, room),
    };
    let health = if occupant.mark == Mark::Failing { Health::Bad } else { Health::Plain };
    (!is_low || (!is_well && room > 56.0)).then_some((status, health))
}
