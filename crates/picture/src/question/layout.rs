//! Where the boxes and the arrows of a question's picture are.

use page::question::{Call, Zone};
use protocol::{Part, Program};

/// About the pixels that a phone has for the picture.
pub const WIDTH: i32 = 340;
const PADDING: i32 = 7;
const INNER: i32 = WIDTH - 2 * PADDING;
const COLUMNS: usize = 3;
const BOX_HEIGHT: i32 = 42;
/// The room between two boxes of a row, two rows and two areas. An arrow fits into each.
const COLUMN_GAP: i32 = 16;
const ROW_GAP: i32 = 24;
const AREA_GAP: i32 = 10;
const TITLE_HEIGHT: i32 = 22;
/// What the numbers on a box take of its top edge.
const NUMBERS_WIDTH: i32 = 48;
/// The length of an arrow's head, and half of its width.
const HEAD: (f32, f32) = (8.0, 4.5);

/// A frame around some parts.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Area {
    Zone(Zone),
    Node(String),
    Members,
    /// The parts that you have not placed yet.
    Tray,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Frame {
    pub left: i32,
    pub top: i32,
    pub width: i32,
    pub height: i32,
}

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

impl Frame {
    fn right(self) -> i32 {
        self.left + self.width
    }

    fn bottom(self) -> i32 {
        self.top + self.height
    }

    fn center(self) -> i32 {
        self.left + self.width / 2
    }
}

impl Layout {
    /// `areas` has one for each part.
    pub fn new(parts: &[Part], areas: &[Area]) -> Self {
        let mut layout = Self::empty(parts);
        for (first, area) in areas.iter().enumerate() {
            if !areas[..first].contains(area) {
                layout.add(area, parts, (0..parts.len()).filter(|part| areas[*part] == *area), 1);
            }
        }
        layout
    }

    /// Both zones have their size from the start, so that they stay under your finger.
    pub fn to_build(parts: &[Part], areas: &[Area], shuffled: &[usize]) -> Self {
        let mut layout = Self::empty(parts);
        for (zone, least_rows) in [(Zone::ControlPlane, 2), (Zone::EveryNode, 1)] {
            let area = Area::Zone(zone);
            layout.add(&area, parts, (0..parts.len()).filter(|part| areas[*part] == area), least_rows);
        }

        if areas.contains(&Area::Tray) {
            layout.add(&Area::Tray, parts, shuffled.iter().copied().filter(|part| areas[*part] == Area::Tray), 1);
        }
        layout
    }

    fn empty(parts: &[Part]) -> Self {
        Self { height: 0, areas: Vec::new(), frames: vec![Frame::default(); parts.len()] }
    }

    /// Adds an area below the others. The API server gets a row of its own, between the parts of both zones.
    fn add(&mut self, area: &Area, parts: &[Part], inside: impl Iterator<Item = usize>, least_rows: usize) {
        let is_wide = |part: &usize| *area != Area::Tray && parts[*part].program() == Some(Program::ApiServer);
        let (wide, narrow): (Vec<usize>, Vec<usize>) = inside.partition(is_wide);

        let mut rows: Vec<&[usize]> = match area {
            Area::Members => narrow[..1].chunks(1).chain(narrow[1..].chunks(2)).collect(),
            _ => narrow.chunks(COLUMNS).collect(),
        };
        rows.resize(rows.len().max(least_rows.saturating_sub(wide.len())), &[]);
        if !wide.is_empty() {
            rows.insert(if area.has_title_below() { 0 } else { rows.len() }, &wide);
        }

        let top = if self.areas.is_empty() { 0 } else { self.height + AREA_GAP };
        let (title, gap) = if *area == Area::Tray { (0, PADDING) } else { (TITLE_HEIGHT, ROW_GAP) };
        let mut row_top = top + PADDING + if area.has_title_below() { 0 } else { title };

        for row in &rows {
            let columns = match area {
                _ if *row == wide => 1,
                Area::Members => 2,
                _ => COLUMNS as i32,
            };
            self.add_row(row, row_top, (INNER + COLUMN_GAP) / columns - COLUMN_GAP);
            row_top += BOX_HEIGHT + gap;
        }

        let height = 2 * PADDING + title + rows.len() as i32 * (BOX_HEIGHT + gap) - gap;
        self.areas.push((area.clone(), Frame { left: 0, top, width: WIDTH, height }));
        self.height = top + height;
    }

    fn add_row(&mut self, row: &[usize], top: i32, width: i32) {
        let mut left = (WIDTH + COLUMN_GAP - row.len() as i32 * (width + COLUMN_GAP)) / 2;
        for part in row {
            self.frames[*part] = Frame { left, top, width, height: BOX_HEIGHT };
            left += width + COLUMN_GAP;
        }
    }

    /// An arrow between neighbors is straight, and any other is bent. `has_twin` makes room for one that leads back.
    pub fn arrow(&self, call: Call, has_twin: bool) -> Shape {
        let (from, to) = (self.frames[call.from], self.frames[call.to]);
        let side = if (from.top, from.left) < (to.top, to.left) { 1 } else { -1 };
        let shift = if has_twin { 8 * side } else { 0 };

        if from.top == to.top {
            let (start, end) = if side > 0 { (from.right(), to.left) } else { (from.left, to.right()) };
            let middle = from.top + BOX_HEIGHT / 2 + shift;
            if (end - start).abs() <= COLUMN_GAP {
                return curve((start, middle), (start, middle), (end, middle));
            }

            let (start, end) = (from.center() + 24 * side + shift, to.center() - 24 * side + shift);
            return curve((start, from.bottom()), ((start + end) / 2, from.bottom() + 30 + shift), (end, to.bottom()));
        }

        let (start, end) = if side > 0 { (from.bottom(), to.top) } else { (from.top, to.bottom()) };
        let (left, right) = (from.left.max(to.left), from.right().min(to.right()));
        let is_between = |other: &Frame| (start.min(end)..start.max(end)).contains(&other.top);
        if right - left > 2 * COLUMN_GAP && !self.frames.iter().any(is_between) {
            let after_numbers = if side > 0 { to.left } else { from.left } + NUMBERS_WIDTH;
            let across = ((left + right) / 2).max(after_numbers) + shift;
            return curve((across, start), (across, start), (across, end));
        }

        let (first, last) = (from.center() + 28 + shift, to.center() + 28 + shift);
        curve((first, start), ((first + last) / 2 + 36, (start + end) / 2), (last, end))
    }
}

/// A quadratic curve with a head at its end.
fn curve(start: (i32, i32), control: (i32, i32), (x, y): (i32, i32)) -> Shape {
    let (across, down) = ((x - control.0) as f32, (y - control.1) as f32);
    let length = across.hypot(down);
    // A point behind the tip, and to its side.
    let behind = |back: f32, aside: f32| {
        let left = x - ((across * back + down * aside) / length).round() as i32;
        let top = y - ((down * back - across * aside) / length).round() as i32;
        format!("{left} {top}")
    };

    Shape {
        line: format!("M{} {}Q{} {} {}", start.0, start.1, control.0, control.1, behind(HEAD.0 - 1.0, 0.0)),
        head: format!("M{x} {y}L{}L{}Z", behind(HEAD.0, HEAD.1), behind(HEAD.0, -HEAD.1)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wherever_you_put_the_parts_each_is_inside_its_area_and_covers_no_other() {
        let programs = Program::CONTROL_PLANE.into_iter().chain(Program::ON_EVERY_NODE);
        let parts: Vec<Part> = programs.map(Program::all).chain([Part::Member("etcd".into())]).collect();
        let order: Vec<usize> = (0..parts.len()).collect();
        let choices = [Area::Tray, Area::Zone(Zone::ControlPlane), Area::Zone(Zone::EveryNode)];

        for digits in 0..3_usize.pow(7) {
            let areas: Vec<Area> = (0..7).map(|part| choices[digits / 3_usize.pow(part) % 3].clone()).collect();
            let layout = Layout::to_build(&parts, &areas, &order);

            for (part, frame) in layout.frames.iter().enumerate() {
                let (_, around) = layout.areas.iter().find(|(area, _)| *area == areas[part]).unwrap();
                assert!(around.left < frame.left && frame.right() < around.right(), "{areas:?}");
                assert!(around.top < frame.top && frame.bottom() < around.bottom(), "{areas:?}");

                let is_apart =
                    |other: &Frame| other.top != frame.top || other.right() < frame.left || frame.right() < other.left;
                assert!(layout.frames[..part].iter().all(is_apart), "{areas:?}");
            }
        }
    }
}
