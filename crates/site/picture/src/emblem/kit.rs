//! The shapes of emblems, in the look of the diagram. Each is placed by its top left corner, unless it is round.

use crate::arrows::{self, HEAD};
use crate::component::Family;
use crate::element::el;
use crate::layout::{Point, Rect, tenths, towards};
use crate::press::Node;
use crate::shapes::{self, rect};

/// The size of an emblem in its own units, in which its text has 13.
pub const WIDTH: f32 = 360.0;
const HEIGHT: f32 = 160.0;
/// The distance between two lines of code.
const LINE: f32 = 20.0;

/// The state of a part.
#[derive(Clone, Copy)]
pub enum Look {
    /// Something that is not a component.
    Plain,
    Calm(Family),
    Acting(Family),
    Missing,
}

impl Look {
    fn group(self) -> Node {
        match self {
            Self::Plain => el("g", "e-part"),
            Self::Calm(family) => el("g", &format!("e-part {}", family.class())),
            Self::Acting(family) => el("g", &format!("e-part e-filled {}", family.class())),
            Self::Missing => el("g", "e-part e-gone"),
        }
    }
}

/// The state of a pod or an arrow.
#[derive(Clone, Copy)]
pub enum Tone {
    Calm,
    Acting,
    Good,
    Waiting,
    Bad,
    Gone,
}

impl Tone {
    fn group(self, class: &str) -> Node {
        let tone = match self {
            Self::Calm => "e-calm",
            Self::Acting => "e-acting",
            Self::Good => "e-good",
            Self::Waiting => "e-waiting",
            Self::Bad => "e-bad",
            Self::Gone => "e-gone",
        };
        el("g", &format!("{class} {tone}"))
    }
}

pub fn svg(shapes: Vec<Node>) -> Node {
    el("svg", "").with("viewBox", &format!("0 0 {WIDTH} {HEIGHT}")).with("aria-hidden", "true").kids(shapes)
}

/// The whole emblem is hidden from screen readers, so its texts need not say so.
fn text(class: &str, at: Point, words: &str) -> Node {
    let mut text = shapes::text(class, at, words);
    text.attributes.retain(|(name, _)| *name != "aria-hidden");
    text
}

fn circle(class: &str, (x, y): Point, radius: f32) -> Node {
    el("circle", class).with("cx", &tenths(x)).with("cy", &tenths(y)).with("r", &tenths(radius))
}

/// Words around a point.
pub fn note(center: Point, words: &str) -> Node {
    text("e-middle", center, words)
}

/// A machine or a group, with its name at the bottom.
pub fn zone((x, y): Point, (width, height): Point, name: &str) -> Node {
    let name = (!name.is_empty()).then(|| text("", (x + 12.0, y + height - 15.0), name));
    el("g", "").kid(rect("e-zone", Rect::new(x, y, width, height), 14.0)).kids_after(name)
}

/// A box with a height of 30.
pub fn part(look: Look, (x, y): Point, width: f32, name: &str) -> Node {
    let frame = Rect::new(x, y, width, 30.0);
    let (middle, y) = frame.center();
    let swatch = matches!(look, Look::Calm(_)).then(|| rect("e-swatch", Rect::new(x + 10.0, y - 4.5, 9.0, 9.0), 3.0));

    let x = if swatch.is_some() { middle + 7.0 } else { middle };
    look.group().kid(rect("e-body", frame, 8.0)).kids_after(swatch).kid(text("e-name e-middle", (x, y), name))
}

/// A circle with a radius of 35.
pub fn member(look: Look, (x, y): Point, name: &str, role: &str) -> Node {
    let name = text("e-name e-middle", (x, y - 8.0), name);
    look.group().kids(vec![circle("e-body", (x, y), 35.0), name, note((x, y + 8.0), role)])
}

/// A pill with a height of 40.
pub fn pod(tone: Tone, (x, y): Point, width: f32, name: &str, state: &str) -> Node {
    tone.group("e-pod").kids(vec![
        rect("e-body", Rect::new(x, y, width, 40.0), 20.0),
        circle("e-dot", (x + 18.0, y + 20.0), 5.5),
        text("e-name", (x + 31.0, y + 12.5), name),
        text("e-state", (x + 31.0, y + 27.5), state),
    ])
}

pub fn question(center: Point) -> Node {
    el("g", "e-part e-filled e-bad").kid(circle("e-body", center, 9.0)).kid(text("e-name e-middle", center, "?"))
}

pub fn arrow(tone: Tone, from: Point, to: Point) -> Node {
    // The outline makes the head larger.
    let [tip, base] = [2.0, HEAD].map(|back| towards(to, from, back));
    let path = arrows::line(&[from, base]) + &arrows::arrowhead(base, tip);
    tone.group("e-arrow").kid(el("path", "").with("d", &path))
}

/// A command and its answer, over the whole width and with a height of 54.
pub fn console(top: f32, command: &str, answer: &str) -> Node {
    el("g", "e-console e-code").kids(vec![
        rect("", Rect::new(0.0, top, WIDTH, 54.0), 12.0),
        text("e-prompt", (11.0, top + 17.0), "$"),
        text("e-command", (26.0, top + 17.0), command),
        text("", (11.0, top + 17.0 + LINE), answer),
    ])
}

pub fn file((x, y): Point, width: f32, name: &str, lines: &[&str]) -> Node {
    let line = |(row, line): (u8, &&str)| text("", (x + 12.0, y + 18.0 + LINE * f32::from(row)), line);
    let frame = rect("e-body", Rect::new(x, y, width, 36.0 + LINE * lines.len() as f32), 8.0);
    let lines = el("g", "e-code").kids((1..).zip(lines).map(line).collect());
    el("g", "").kids(vec![frame, text("e-name", (x + 12.0, y + 18.0), name), lines])
}

/// The scores from 0 to 100 % over the whole width, with those from `pass` on marked.
pub fn scale(top: f32, pass: u32) -> Node {
    let left = WIDTH * pass as f32 / 100.0;
    Tone::Good.group("").kids(vec![
        rect("e-body", Rect::new(0.0, top, WIDTH, 12.0), 6.0),
        rect("e-dot", Rect::new(left, top, WIDTH - left, 12.0), 6.0),
        text("", (0.0, top + 27.0), "Your score"),
        text("e-name", (left, top + 27.0), &format!("{pass} % passes")),
    ])
}
