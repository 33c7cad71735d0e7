//! What the drawings are made of: texts that wrap, cards, zones and arrows. `style/mechanisms.css` has their look.

use super::fold::Fold;
use super::named::Named;
use crate::arrows::{arrowhead, line};
use crate::element::{Node, el};
use crate::labels::{LARGE, SMALL, STRONG, width};
use crate::layout::{Point, Rect, tenths, towards};
use crate::{press, shapes};
use fnv1a::Fnv64;
use geometry::HEAD;
use page::shown::{Brief, Selection};
use page::words::count;
use protocol::{Part, Subject};

/// The height of a line, the space inside a card, and that between two.
pub const LINE: f32 = 16.0;
pub const PADDING: f32 = 8.0;
pub const GAP: f32 = 10.0;
/// Keeps outlines from being cut off.
pub const MARGIN: f32 = 2.0;
/// The space on each side of the words of a tag.
const TAG_PADDING: f32 = 5.0;
pub const CROSS: &str = "m-3-3l6 6m0-6l-6 6";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    Plain,
    Good,
    Busy,
    Bad,
    /// Over, or without effect.
    Idle,
    /// A policy or a setting.
    Rule,
}

impl Tone {
    pub fn of(is_fine: bool) -> Self {
        if is_fine { Self::Good } else { Self::Bad }
    }

    fn on(self, shape: &str) -> String {
        let name = match self {
            Self::Plain => "plain",
            Self::Good => "good",
            Self::Busy => "busy",
            Self::Bad => "bad",
            Self::Idle => "idle",
            Self::Rule => "rule",
        };
        format!("m-{shape} m-{name}")
    }
}

#[derive(Clone, Copy)]
pub enum Style {
    Title,
    Name,
    /// The name of something that is gone.
    Struck,
    Soft,
    /// On a solid shape.
    Inverse,
    Toned(Tone),
    /// On a patch of its tone.
    Tag(Tone),
}

impl Style {
    pub fn width(self, words: &str) -> f32 {
        let size = match self {
            Self::Title => LARGE,
            Self::Name | Self::Struck | Self::Inverse => STRONG,
            Self::Soft | Self::Toned(_) => SMALL,
            Self::Tag(_) => return width(words, SMALL) + 2.0 * TAG_PADDING,
        };
        width(words, size)
    }

    /// Cuts nothing off: a word that is too long breaks at its punctuation, before a capital, or else anywhere.
    pub fn wrap(self, words: &str, room: f32) -> Vec<String> {
        let fits = |text: &str| self.width(text.trim_end()) <= room;
        let mut pieces: Vec<&str> = words.split_inclusive(' ').collect();
        let rules: [fn(char, char) -> bool; 3] = [
            |before, _| before.is_ascii_punctuation(),
            |before, after| before.is_lowercase() && after.is_uppercase(),
            |_, _| true,
        ];
        for breaks in rules {
            pieces = pieces.into_iter().flat_map(|it| if fits(it) { vec![it] } else { split(it, breaks) }).collect();
        }

        let mut lines: Vec<String> = Vec::new();
        for piece in pieces {
            match lines.last_mut() {
                Some(line) if fits(&format!("{line}{piece}")) => line.push_str(piece),
                _ => lines.push(piece.to_owned()),
            }
        }
        lines
    }
}

/// Splits a word between the letters for which `breaks` holds.
fn split(word: &str, breaks: fn(char, char) -> bool) -> Vec<&str> {
    let mut pieces = Vec::new();
    let mut start = 0;
    for (before, (at, after)) in word.chars().zip(word.char_indices().skip(1)) {
        if breaks(before, after) {
            pieces.push(&word[start..at]);
            start = at;
        }
    }
    pieces.push(&word[start..]);
    pieces
}

/// Texts below each other. An empty one takes no room.
#[derive(Clone)]
pub struct Card {
    pub tone: Tone,
    texts: Vec<(Style, String)>,
    is_dense: bool,
    /// What a press on it selects.
    object: Option<Named>,
}

/// Texts beside each other, each with its distance from the left.
type Line = Vec<(f32, Style, String)>;

impl Card {
    pub fn new(tone: Tone) -> Self {
        Self { tone, texts: Vec::new(), is_dense: false, object: None }
    }

    pub fn about(self, object: impl Into<Option<Named>>) -> Self {
        Self { object: object.into(), ..self }
    }

    /// Lets texts share a line where they fit.
    pub fn dense(self, is_dense: bool) -> Self {
        Self { is_dense, ..self }
    }

    pub fn with(mut self, style: Style, words: impl Into<String>) -> Self {
        self.texts.push((style, words.into()));
        self
    }

    pub fn name(self, words: impl Into<String>) -> Self {
        self.with(Style::Name, words)
    }

    pub fn soft(self, words: impl Into<String>) -> Self {
        self.with(Style::Soft, words)
    }

    /// Adds words in its own tone.
    pub fn says(self, words: impl Into<String>) -> Self {
        let style = Style::Toned(self.tone);
        self.with(style, words)
    }

    fn lines(&self, width: f32) -> Vec<Line> {
        let room = width - 2.0 * PADDING;
        let mut lines: Vec<Line> = Vec::new();
        let mut x = 0.0;

        for (style, text) in &self.texts {
            for words in style.wrap(text, room) {
                let length = style.width(&words);
                match lines.last_mut() {
                    Some(line) if self.is_dense && x + length <= room => line.push((x, *style, words)),
                    _ => {
                        x = 0.0;
                        lines.push(vec![(x, *style, words)]);
                    }
                }
                x += length + PADDING;
            }
        }
        lines
    }

    pub fn height(&self, width: f32) -> f32 {
        self.lines(width).len() as f32 * LINE + 1.5 * PADDING
    }

    /// Its box with a given corner and width.
    pub fn at(&self, (x, y): Point, width: f32) -> Rect {
        Rect::new(x, y, width, self.height(width))
    }
}

pub struct Canvas {
    pub width: f32,
    /// Where all that is drawn so far ends.
    pub bottom: f32,
    /// The empty space above the drawing.
    pub headroom: f32,
    /// The height that it should fit, and what it gives up for that.
    pub height_max: f32,
    pub fold: Fold,
    shapes: Vec<press::Node>,
    texts: Vec<press::Node>,
    buttons: Vec<Node<Selection>>,
}

impl Canvas {
    pub fn new(width: f32) -> Self {
        Self::sized(width.clamp(260.0, 960.0) - 2.0 * MARGIN, 0.0)
    }

    pub fn sized(width: f32, height: f32) -> Self {
        Self {
            width,
            bottom: height,
            headroom: 0.0,
            height_max: f32::INFINITY,
            fold: Fold::NONE,
            shapes: Vec::new(),
            texts: Vec::new(),
            buttons: Vec::new(),
        }
    }

    pub fn is_wide(&self) -> bool {
        self.width >= 620.0
    }

    /// Writes one line from its top left corner.
    pub fn text(&mut self, style: Style, (x, y): Point, words: &str) {
        let class = match style {
            Style::Title => "m-title".to_owned(),
            Style::Name => "m-name".to_owned(),
            Style::Struck => "m-name m-struck".to_owned(),
            Style::Inverse => "m-inverse".to_owned(),
            Style::Soft => "m-soft".to_owned(),
            Style::Toned(tone) | Style::Tag(tone) => tone.on("says"),
        };
        let text = shapes::text(&class, (x, y + 12.5), words.trim_end());
        // Texts wrap here, so an ellipsis stands for a hash or for the rest of a long value.
        self.texts.push(if words.contains('…') { text.with("data-shortened", "") } else { text });
        self.bottom = self.bottom.max(y + LINE);
    }

    pub fn tag(&mut self, tone: Tone, (x, y): Point, words: &str) {
        let style = Style::Tag(tone);
        self.rect("tag", tone, Rect::new(x, y, style.width(words.trim_end()), LINE + 0.5), 5.0);
        self.text(style, (x + TAG_PADDING, y), words);
    }

    /// Writes the first wording that fits into the middle of a box, and returns whether one does.
    pub fn label(&mut self, style: Style, area: Rect, wordings: &[&str]) -> bool {
        let Some(words) = wordings.iter().find(|words| style.width(words) + 4.0 <= area.w) else { return false };
        let place = Rect::centered(area.center(), style.width(words), LINE);
        self.text(style, (place.x, place.y), words);
        true
    }

    /// Writes across the whole width, below everything else.
    pub fn paragraph(&mut self, style: Style, words: &str) {
        for line in style.wrap(words, self.width) {
            self.text(style, (0.0, self.bottom), &line);
            self.bottom += 2.0;
        }
    }

    /// Counts what is folded away, below everything else.
    pub fn omit(&mut self, lists: &[(usize, &str)]) {
        let omitted = lists.iter().filter(|(number, _)| *number > 0);
        let words: Vec<String> = omitted.map(|(number, noun)| count(*number as u32, noun)).collect();
        if !words.is_empty() {
            self.paragraph(Style::Soft, &format!("Not shown: {}", words.join(", ")));
        }
    }

    pub fn rect(&mut self, shape: &str, tone: Tone, area: Rect, radius: f32) {
        self.shapes.push(shapes::rect(&tone.on(shape), area, radius));
        self.bottom = self.bottom.max(area.bottom());
    }

    pub fn path(&mut self, shape: &str, tone: Tone, way: &str) {
        if !way.is_empty() {
            self.shapes.push(el("path", &tone.on(shape)).with("d", way));
        }
    }

    /// Lays the button of an object over all that is drawn so far.
    pub fn button(&mut self, object: &Subject, area: Rect) {
        let Subject { kind, namespace, name } = object;
        self.selector(&format!("{kind} {name}"), namespace, Selection::Part(Part::of(object)), area);
    }

    /// The same for what is not an object.
    pub fn brief_button(&mut self, brief: Brief, area: Rect) {
        self.selector(&brief.title.clone(), "", Selection::Brief(brief.into()), area);
    }

    fn selector(&mut self, label: &str, namespace: &str, selection: Selection, area: Rect) {
        let shape = shapes::rect("m-button", area, (area.h / 3.0).min(10.0)).inert();
        let key = Fnv64::of(format!("{label} {namespace}").as_bytes());
        self.buttons.push(shape.with("role", "button").with("aria-label", label).key(key).on_press(selection));
    }

    pub fn sign(&mut self, object: &Named, at: Point) {
        self.texts.push(object.sign(at));
    }

    /// Writes the texts of a card without its box.
    pub fn write(&mut self, card: &Card, area: Rect) {
        let mut lines = card.lines(area.w);
        let top = area.center().1 - lines.len() as f32 * LINE / 2.0;

        if let Some((object, first)) = card.object.as_ref().zip(lines.first_mut()) {
            self.button(&object.subject, area);

            // Height is scarce, so an icon never costs a line.
            let indent = Named::sign_width(&object.subject.kind);
            if first.iter().all(|(x, style, words)| indent + x + style.width(words) <= area.w - 1.5 * PADDING) {
                self.sign(object, (area.x + PADDING, top));
                first.iter_mut().for_each(|(x, ..)| *x += indent);
            }
        }
        for (index, line) in lines.iter().enumerate() {
            for (x, style, words) in line {
                self.text(*style, (area.x + PADDING + x, top + index as f32 * LINE), words);
            }
        }
    }

    pub fn card(&mut self, card: &Card, area: Rect) {
        self.rect("card", card.tone, area, 10.0);
        self.write(card, area);
    }

    /// Puts one outline around boxes that overlap, behind all that is drawn so far.
    pub fn zone(&mut self, areas: &[Rect]) {
        for class in ["m-zone", "m-zone-edge"] {
            self.shapes.splice(0..0, areas.iter().map(|area| shapes::rect(class, *area, 14.0)));
        }
        self.bottom = areas.iter().map(|area| area.bottom()).fold(self.bottom, f32::max);
    }

    /// A line that leaves and arrives level.
    pub fn curve(&mut self, tone: Tone, from: Point, to: Point) {
        let middle = (from.0 + to.0) / 2.0;
        let [from, first, second, to] = [from, (middle, from.1), (middle, to.1), to].map(pair);
        self.path("line", tone, &format!("M{from}C{first} {second} {to}"));
    }

    /// A curve to the right, with a head.
    pub fn arrow(&mut self, tone: Tone, from: Point, tip: Point) {
        let base = (tip.0 - HEAD, tip.1);
        self.curve(tone, from, base);
        self.path("solid", tone, &arrowhead(base, tip));
    }

    /// An arrow along straight lines.
    pub fn arrow_along(&mut self, tone: Tone, way: &[Point], tip: Point) {
        let base = towards(tip, way[way.len() - 1], HEAD);
        self.path("line", tone, &line(&[way, &[base]].concat()));
        self.path("solid", tone, &arrowhead(base, tip));
    }

    /// The sign at which something is stopped.
    pub fn barrier(&mut self, tone: Tone, at: Point) {
        self.rect("solid", tone, Rect::centered(at, 18.0, 18.0), 9.0);
        self.path("sign", tone, &format!("M{}{CROSS}", pair(at)));
    }

    pub fn finish(self, scale: f32) -> Node<Selection> {
        let [width, height] = [self.width, self.headroom + self.bottom].map(|length| length + 2.0 * MARGIN);
        let texts = el("g", "").kids(self.texts).inert();
        let words = texts.words();

        el("svg", "mechanism")
            .with("role", "group")
            .with("viewBox", &format!("{} {}", pair((-MARGIN, -MARGIN - self.headroom)), pair((width, height))))
            .with("width", &tenths(width * scale))
            .with("height", &tenths(height * scale))
            .kid(el("g", "").kids(self.shapes).inert())
            .kid(texts.with("role", "img").with("aria-label", &words))
            .kid(el("g", "").kids(self.buttons))
    }
}

pub fn pair((x, y): Point) -> String {
    format!("{} {}", tenths(x), tenths(y))
}

pub fn left_of(area: Rect) -> Point {
    (area.x, area.center().1)
}

pub fn right_of(area: Rect) -> Point {
    (area.right(), area.center().1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_word_breaks_and_loses_nothing() {
        let words = format!("image registry.example.com/team/shop {}", "w".repeat(40));
        let lines = Style::Soft.wrap(&words, 100.0);

        assert_eq!(Style::Soft.wrap("ServiceAccount", 80.0), ["Service", "Account"]);
        assert_eq!(lines.concat(), words);
        assert!(lines.iter().all(|line| Style::Soft.width(line.trim_end()) <= 100.0), "{lines:?}");
    }
}
