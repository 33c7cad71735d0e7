//! Figures: drawings of boxes and arrows on a grid, with steps. `content/README.md` describes the format.
//!
//! A figure is laid out for a phone. In a wider column, the drawing is stretched sideways while its text grows less, so
//! whatever fits on the phone fits everywhere. All lengths are pixels of that narrow layout.

mod check;
mod layout;
mod measure;
mod parse;
mod svg;

use serde::{Deserialize, Serialize};

use crate::block::Inline;

pub(crate) use check::problems;
pub(crate) use parse::parse;
pub(crate) use svg::write;

/// The side of a square of the grid.
const SQUARE: i32 = 10;
/// The width of the grid, in squares.
const COLUMNS: i32 = 34;
/// The greatest height of the grid, in squares. A higher figure does not fit on a phone together with its caption.
const ROWS: i32 = 44;
/// `style/figure.css` has rules for this many steps.
const MAX_STEPS: usize = 6;

/// A drawing with one or more steps.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Figure {
    /// The line in the file at which the figure begins. It makes the ids of its elements unique on the page.
    pub(crate) line: u32,
    /// What the drawing shows, for readers who do not see it.
    pub alt: String,
    /// The caption of each step.
    pub captions: Vec<Vec<Inline>>,
    pub(crate) parts: Vec<Part>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Part {
    line: u32,
    name: String,
    shape: Shape,
    style: Style,
    /// One for each step.
    states: Vec<State>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum Shape {
    Box(Area),
    /// A frame around other parts, with its label in the upper left corner.
    Group(Area),
    Text(Area),
    /// Its ends are positions in [`Figure::parts`].
    Arrow {
        from: usize,
        to: usize,
    },
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Style {
    /// The class that sets the color.
    color: Option<String>,
    dashed: bool,
    /// Text is aligned to the left; the label of an arrow is on its other side.
    left: bool,
    /// An arrow has a head at each end.
    both: bool,
    /// An arrow has no head.
    plain: bool,
    /// A curved arrow connects the sides of its parts, instead of top and bottom.
    sideways: bool,
    /// Where a straight arrow runs, instead of in the middle.
    at: Option<i32>,
}

/// How a part looks in one step.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct State {
    hidden: bool,
    highlighted: bool,
    failed: bool,
    lines: Vec<String>,
}

type Area = geometry::Rect<i32>;
type Point = (i32, i32);

impl Part {
    fn area(&self) -> Option<Area> {
        match self.shape {
            Shape::Box(area) | Shape::Group(area) | Shape::Text(area) => Some(area),
            Shape::Arrow { .. } => None,
        }
    }
}

impl Figure {
    /// The part of the grid that is in use.
    fn area(&self) -> Area {
        let bottom = self.parts.iter().filter_map(Part::area).map(Area::bottom).max();
        Area::new(0, 0, COLUMNS * SQUARE, bottom.unwrap_or(0))
    }
}
