//! Where the boxes and the arrows of a question's picture are.

use super::cells::Cell;
use crate::arrows::{HEAD, head};
use crate::layout::towards;
use page::question::{Call, ZONE_CAPACITY, Zone};
use protocol::{Part, Program};

/// About the pixels that a phone has for the picture.
pub const WIDTH: i32 = 340;
const PADDING: i32 = 7;
const INNER: i32 = WIDTH - 2 * PADDING;
pub(super) const COLUMNS: usize = 3;
const BOX_HEIGHT: i32 = 42;
/// The room between two boxes of a row, two rows and two areas. An arrow fits into each.
const COLUMN_GAP: i32 = 16;
const ROW_GAP: i32 = 24;
const AREA_GAP: i32 = 10;
const TITLE_HEIGHT: i32 = 22;
/// What the numbers on a box take of its top edge.
const NUMBERS_WIDTH: i32 = 48;

/// A frame around some parts.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Area {
    Zone(Zone),
    Node(String),
    Members,
    /// Has the next part to place.
    Tray,
}

pub type Frame = geometry::Rect<i32>;

/// An arrow, as the data of two paths.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Shape {
    pub line: String,
    pub head: String,
}

pub(super) struct Layout {
    pub height: i32,
    pub areas: Vec<(Area, Frame)>,
    /// One for each part.
    pub frames: Vec<Frame>,
}

impl Area {
    pub fn title(&self) -> &str {
        match self {
            Self::Zone(Zone::ControlPlane) => "Control plane",
            Self::Zone(Zone::EveryNode) => "Every node",
            Self::Node(name) => name,
            Self::Members => "etcd cluster",
            Self::Tray => "",
        }
    }

    /// Arrows arrive at the top of the nodes, where they would cross a title.
    pub fn has_title_below(&self) -> bool {
        *self == Self::Zone(Zone::EveryNode)
    }
}

impl Layout {
    /// `areas` has one for each part.
    pub fn new(parts: &[Part], areas: &[Area]) -> Self {
        let mut layout = Self::empty(parts);
        for (first, area) in areas.iter().enumerate() {
            if !areas[..first].contains(area) {
                layout.add(area, parts, (0..parts.len()).filter(|part| areas[*part] == *area));
            }
        }
        layout
    }

    /// The tray and both zones have their size from the start, so that nothing moves under your finger. The parts
    /// without a cell lie on top of each other in the tray. Both titles are at the top, which a phone shows first.
    pub fn to_build(parts: &[Part], cells: &[Option<Cell>]) -> Self {
        let mut layout = Self::empty(parts);
        layout.frames.fill(box_in_column(1, 0));
        layout.push(Area::Tray, BOX_HEIGHT);

        for zone in [Zone::ControlPlane, Zone::EveryNode] {
            let area = Area::Zone(zone);
            let top = layout.next_top() + PADDING + TITLE_HEIGHT;
            let mut rows = ZONE_CAPACITY / COLUMNS;

            for (part, cell) in cells.iter().enumerate() {
                let Some(Cell { number, .. }) = cell.filter(|cell| cell.zone == zone) else { continue };
                let row = number / COLUMNS;
                layout.frames[part] = box_in_column(number % COLUMNS, top + row as i32 * (BOX_HEIGHT + ROW_GAP));
                rows = rows.max(row + 1);
            }
            layout.push(area, area_height(rows));
        }
        layout
    }

    fn empty(parts: &[Part]) -> Self {
        Self { height: 0, areas: Vec::new(), frames: vec![Frame::default(); parts.len()] }
    }

    /// Adds an area below the others. The API server gets a row of its own, between the parts of both zones.
    fn add(&mut self, area: &Area, parts: &[Part], inside: impl Iterator<Item = usize>) {
        let is_wide = |part: &usize| parts[*part].program() == Some(Program::ApiServer);
        let (wide, narrow): (Vec<usize>, Vec<usize>) = inside.partition(is_wide);

        let mut rows: Vec<&[usize]> = match area {
            Area::Members => narrow.chunks(1).take(1).chain(narrow.get(1..).unwrap_or_default().chunks(2)).collect(),
            _ => narrow.chunks(COLUMNS).collect(),
        };
        if !wide.is_empty() {
            rows.push(&wide);
        }

        let mut row_top = self.next_top() + PADDING + if area.has_title_below() { 0 } else { TITLE_HEIGHT };
        for row in &rows {
            let columns = match area {
                _ if *row == wide => 1,
                Area::Members => 2,
                _ => COLUMNS,
            };
            self.add_row(row, row_top, box_width(columns));
            row_top += BOX_HEIGHT + ROW_GAP;
        }
        self.push(area.clone(), area_height(rows.len()));
    }

    fn next_top(&self) -> i32 {
        if self.areas.is_empty() { 0 } else { self.height + AREA_GAP }
    }

    fn push(&mut self, area: Area, height: i32) {
        let top = self.next_top();
        self.areas.push((area, Frame::new(0, top, WIDTH, height)));
        self.height = top + height;
    }

    fn add_row(&mut self, row: &[usize], top: i32, width: i32) {
        let mut left = (WIDTH + COLUMN_GAP - row.len() as i32 * (width + COLUMN_GAP)) / 2;
        for part in row {
            self.frames[*part] = Frame::new(left, top, width, BOX_HEIGHT);
            left += width + COLUMN_GAP;
        }
    }

    /// An arrow between neighbors is straight, and any other is bent. `has_twin` makes room for one that leads back.
    pub fn arrow(&self, call: Call, has_twin: bool) -> Shape {
        let (from, to) = (self.frames[call.from], self.frames[call.to]);
        let side = if (from.y, from.x) < (to.y, to.x) { 1 } else { -1 };
        let shift = if has_twin { 8 * side } else { 0 };

        if from.y == to.y {
            let (start, end) = if side > 0 { (from.right(), to.x) } else { (from.x, to.right()) };
            let middle = from.y + BOX_HEIGHT / 2 + shift;
            if (end - start).abs() <= COLUMN_GAP {
                return curve((start, middle), (start, middle), (end, middle));
            }

            let (start, end) = (from.center().0 + 24 * side + shift, to.center().0 - 24 * side + shift);
            return curve((start, from.bottom()), ((start + end) / 2, from.bottom() + 30 + shift), (end, to.bottom()));
        }

        let (start, end) = if side > 0 { (from.bottom(), to.y) } else { (from.y, to.bottom()) };
        let (left, right) = (from.x.max(to.x), from.right().min(to.right()));
        let is_between = |other: &Frame| (start.min(end)..start.max(end)).contains(&other.y);
        if right - left > 2 * COLUMN_GAP && !self.frames.iter().any(is_between) {
            let after_numbers = if side > 0 { to.x } else { from.x } + NUMBERS_WIDTH;
            let across = ((left + right) / 2).max(after_numbers) + shift;
            return curve((across, start), (across, start), (across, end));
        }

        // Two boxes in different columns are joined at the corners that face each other.
        if right < left && !self.frames.iter().any(is_between) {
            let inset = 24 * if from.x < to.x { 1 } else { -1 };
            let (first, last) = if inset > 0 { (from.right(), to.x) } else { (from.x, to.right()) };
            let (first, last) = (first - inset + 2 * shift, last + inset + 2 * shift);
            return curve((first, start), (first, start), (last, end));
        }

        let (first, last) = (from.center().0 + 28 + shift, to.center().0 + 28 + shift);
        curve((first, start), ((first + last) / 2 + 36, (start + end) / 2), (last, end))
    }
}

fn area_height(rows: usize) -> i32 {
    2 * PADDING + TITLE_HEIGHT + rows as i32 * (BOX_HEIGHT + ROW_GAP) - ROW_GAP
}

fn box_width(columns: usize) -> i32 {
    (INNER + COLUMN_GAP) / columns as i32 - COLUMN_GAP
}

fn box_in_column(column: usize, top: i32) -> Frame {
    let width = box_width(COLUMNS);
    Frame::new(PADDING + column as i32 * (width + COLUMN_GAP), top, width, BOX_HEIGHT)
}

/// A quadratic curve with a head at its end.
fn curve(start: (i32, i32), control: (i32, i32), end: (i32, i32)) -> Shape {
    let [from, tip] = [control, end].map(|(x, y)| (x as f32, y as f32));
    let (x, y) = towards(tip, from, HEAD - 1.0);

    Shape {
        line: format!("M{} {}Q{} {} {} {}", start.0, start.1, control.0, control.1, x.round() as i32, y.round() as i32),
        head: head(from, tip),
    }
}

#[cfg(test)]
mod tests {
    use super::super::cells::assign;
    use super::*;

    fn assert_tidy(layout: &Layout, zones: &[Option<Zone>]) {
        for (part, frame) in layout.frames.iter().enumerate() {
            let Some(zone) = zones[part] else { continue };
            let (_, around) = layout.areas.iter().find(|(area, _)| *area == Area::Zone(zone)).unwrap();

            assert!(around.x < frame.x && frame.right() < around.right(), "{zones:?}");
            assert!(around.y < frame.y && frame.bottom() < around.bottom(), "{zones:?}");
            assert!(!layout.frames[..part].contains(frame), "{zones:?}");
        }
    }

    #[test]
    fn placing_a_part_moves_nothing_else_and_the_verdict_only_moves_the_misplaced() {
        let programs = Program::CONTROL_PLANE.into_iter().chain(Program::ON_EVERY_NODE);
        let parts: Vec<Part> = programs.map(Program::all).chain([Part::Member("etcd".into())]).collect();
        let lay_out = |moves: &[_], zones: &[_]| Layout::to_build(&parts, &assign(&parts, moves, zones));

        // Each bit is the zone of a part. All parts in one zone would not fit.
        let zone = |bits: usize, part: usize| [Zone::ControlPlane, Zone::EveryNode][bits >> part & 1];
        for (bits, first) in (1..127).flat_map(|bits| (0..7).map(move |first| (bits, first))) {
            let mut moves = Vec::new();
            let mut zones = vec![None; 7];
            let mut before = lay_out(&moves, &zones);

            for moved in (first..7).chain(0..first) {
                moves.push((moved, zone(bits, moved)));
                zones[moved] = Some(zone(bits, moved));
                let after = lay_out(&moves, &zones);

                assert_tidy(&after, &zones);
                assert_eq!(after.areas, before.areas);
                assert!((0..7).all(|part| part == moved || after.frames[part] == before.frames[part]), "{moves:?}");
                before = after;
            }

            let real: Vec<_> = (0..7).map(|part| Some(zone(0b011_1000, part))).collect();
            let judged = lay_out(&moves, &real);
            assert_tidy(&judged, &real);
            assert_eq!(judged.areas, before.areas);
            assert!((0..7).all(|part| (zones[part] == real[part]) == (judged.frames[part] == before.frames[part])));
        }
    }
}
