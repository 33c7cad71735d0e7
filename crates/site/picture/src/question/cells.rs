//! The cells of the diagram that you build. A part takes a free one and keeps it, so placing a part moves no other.

use super::layout::COLUMNS;
use page::question::{ZONE_CAPACITY, Zone};
use protocol::{Part, Program};

/// A spot in a zone. They are numbered row by row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Cell {
    pub zone: Zone,
    pub number: usize,
}

/// The cell of each part that has a zone. `moves` says how you have placed the parts, and `zones` where they are now,
/// which differs after a verdict.
pub(super) fn assign(parts: &[Part], moves: &[(usize, Zone)], zones: &[Option<Zone>]) -> Vec<Option<Cell>> {
    let mut cells = vec![None; parts.len()];
    for (part, zone) in moves {
        put(&mut cells, parts, *part, *zone);
    }

    // All misplaced parts leave before any arrives, so that there is room.
    for (cell, zone) in cells.iter_mut().zip(zones) {
        cell.take_if(|cell| Some(cell.zone) != *zone);
    }
    for (part, zone) in zones.iter().enumerate().filter_map(|(part, zone)| Some((part, (*zone)?))) {
        put(&mut cells, parts, part, zone);
    }
    cells
}

/// Most arrows end at the API server, so the middle of the second row waits for it as long as possible.
fn put(cells: &mut [Option<Cell>], parts: &[Part], part: usize, zone: Zone) {
    const HUB: usize = COLUMNS + 1;
    if cells[part].is_some_and(|cell| cell.zone == zone) {
        return;
    }

    let is_hub = parts[part].program() == Some(Program::ApiServer);
    let others = (0..ZONE_CAPACITY).filter(|number| *number != HUB);
    let preferred = is_hub.then_some(HUB).into_iter().chain(others).chain([HUB]).chain(ZONE_CAPACITY..);

    let free = preferred.map(|number| Cell { zone, number }).find(|cell| !cells.contains(&Some(*cell)));
    cells[part] = free;
}
