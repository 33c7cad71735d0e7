//! The shapes of the list.

use super::{Laid, List, Place, Row};
use crate::element::el;
use crate::icon::Icon;
use crate::labels::{REGULAR, SMALL, STRONG, first_fitting, fit, width};
use crate::layout::Rect;
use crate::objects::look::{Mark, count, health_class};
use crate::pods::{marks, marks_width};
use crate::press::{Control, Fold, Node};
use crate::shapes::{button, described, fold, fold_width, part, path_at, rect, spoken_object, text};
use fnv1a::Fnv64;
use lesson::spotlight::Spotlight;
use protocol::decisions::Component;
use protocol::objects::Health;

/// The space at the sides of a row, between two things in it, and before a row that belongs to the one above.
const PADDING: f32 = 8.0;
const SPACE: f32 = 6.0;
const INDENT: f32 = 15.0;
/// What the words of a note leave of its row.
pub(super) const NOTE_MARGINS: f32 = 2.0 * PADDING + INDENT;
/// More marks become a bar, which is as wide as a gauge.
const MARKS_MAX: usize = 8;
const GAUGE: f32 = 44.0;
/// The width to which a long name is cut at most, to make room for its kind. That of a pod still fits.
const NAME_MIN: f32 = 150.0;

impl Row {
    fn indent(&self) -> f32 {
        PADDING + if self.is_inner || self.control.is_none() { INDENT } else { 0.0 }
    }

    /// The width of its marks or its gauge, with the space before them.
    fn end_width(&self) -> f32 {
        match (self.gauge, self.marks.len()) {
            (Some(_), _) => GAUGE + SPACE,
            (None, 0) => 0.0,
            (None, number) => marks_width(number, MARKS_MAX) + SPACE + 2.0,
        }
    }

    /// The size by which to measure its facts.
    fn size(&self) -> f32 {
        if self.health == Health::Plain { REGULAR } else { STRONG }
    }

    /// The kind and the name as they fit a row of this width, and the room that they leave for facts.
    fn title(&self, row_width: f32) -> (&str, String, f32) {
        let room = row_width - self.indent() - PADDING - self.end_width();
        let kind = width(&self.kind, SMALL) + 4.0;
        let name = fit(&self.name, STRONG, if room - kind >= NAME_MIN { room - kind } else { room });
        let rest = room - width(&name, STRONG);
        if kind <= rest { (&self.kind, name, rest - kind - SPACE) } else { ("", name, rest - SPACE) }
    }

    pub(super) fn has_room_for(&self, words: &str, row_width: f32) -> bool {
        width(words, self.size()) <= self.title(row_width).2
    }
}

impl List {
    pub fn draw(&self, spotlight: &Spotlight) -> Vec<Node> {
        let Some(place) = self.place else { return Vec::new() };
        let rows = if place.is_alone { self.rows.len().max(1) } else { place.rows };
        let sheet = Rect { h: place.first.h * rows as f32, ..place.first };

        let mut ground = el("g", if self.is_frozen { "records c-etcd frozen" } else { "records c-etcd" });
        if let Some(frame) = self.frame() {
            ground.kids.extend(self.title(place, frame));
        }
        ground.kids.push(rect("sheet", sheet, 7.0));
        if self.rows.is_empty() {
            let (x, y) = sheet.center();
            let words = if self.pods == 0 {
                "nothing of yours yet".into()
            } else {
                format!("your {}", count(self.pods, "pod"))
            };
            ground.kids.push(text("caption middle", (x, y + 4.5), &words));
        }
        for laid in self.rows.iter().skip(1).filter(|laid| laid.row.control.is_some() && !laid.row.is_inner) {
            ground.kids.push(path_at(
                "rule",
                &format!("M0 0h{}", (sheet.w - 2.0 * PADDING) as i32),
                (sheet.x + PADDING, laid.rect.y),
            ));
        }

        let mut drawn = vec![ground];
        drawn.extend(self.rows.iter().map(|laid| row(laid, spotlight)));
        drawn.extend(self.button(place.button()));
        drawn
    }

    /// The frame and the title of a list that stands alone.
    fn title(&self, Place { head, .. }: Place, frame: Rect) -> [Node; 3] {
        let y = head.center().1;
        let room = head.w - 34.0 - if self.is_abridged { 70.0 } else { 0.0 };
        let wordings = [if self.is_frozen { "Last stored in etcd" } else { "Stored in etcd" }, "In etcd"];
        [
            rect("shell", frame, 10.0),
            Icon::of_component(Component::Etcd).draw((head.x + 15.0, y), 16.0),
            text("name", (head.x + 29.0, y + 4.5), first_fitting(&wordings, STRONG, room)),
        ]
    }

    /// The button for what is left out.
    fn button(&self, room: Rect) -> Option<Node> {
        let more = format!("{} more", self.hidden);
        let (label, wordings) = match self.hidden {
            _ if self.is_unfolded => ("Show fewer objects".to_owned(), ["fewer".to_owned(), "less".to_owned()]),
            0 if self.is_abridged => ("Show details".to_owned(), ["details".to_owned(), "all".to_owned()]),
            0 => return None,
            hidden => (format!("Show {more}"), [more, format!("+{hidden}")]),
        };
        let words = first_fitting(&[&wordings[0], &wordings[1]], SMALL, room.w - fold_width(""));
        let at = Rect { x: room.right() - fold_width(words), w: fold_width(words), ..room };
        Some(fold(at, Fold::Objects, &label, words, self.is_unfolded))
    }
}

fn row(Laid { row, rect: at, is_twin }: &Laid, spotlight: &Spotlight) -> Node {
    let (mut x, y) = (at.x + row.indent(), at.center().1);
    let tone = format!("fact {}", health_class(row.health));
    let Some(control) = &row.control else {
        let words = row.wordings.concat();
        let shown = text(&tone, (x, y + 2.5), &fit(&words, row.size(), at.w - NOTE_MARGINS));
        return el("g", "").with("role", "img").with("aria-label", &words).kid(shown);
    };

    let acts = if row.part().is_some_and(|part| spotlight.is_acting(part)) { " acts" } else { "" };
    let tint = row.tint.map_or("", super::Tint::class);
    let mut group =
        pressable(&format!("record c-etcd {tint} {}{acts}", health_class(row.health)), control, row, *at, *is_twin);
    // A new key makes it a new element, whose animation starts again.
    group.kids.extend(row.change.map(|change| rect("flash", *at, 6.0).key(change)));
    if row.is_inner {
        group.kids.push(path_at("branch", "M0-8v8h8", (at.x + PADDING + 3.0, y)));
    }

    let (kind, name, room) = row.title(at.w);
    if !kind.is_empty() {
        group.kids.push(text("kind", (x, y + 4.5), kind));
        x += width(kind, SMALL) + 2.0;
    }
    if !name.is_empty() {
        group.kids.push(text("name", (x, y + 4.5), &name));
    }

    let right = at.right() - PADDING;
    let wordings: Vec<&str> = row.wordings.iter().map(String::as_str).collect();
    let words = first_fitting(&wordings, row.size(), room);
    if !words.is_empty() && room >= width(words, row.size()).min(48.0) {
        let words = fit(words, row.size(), room);
        group.kids.push(text(&format!("{tone} end"), (right - row.end_width(), y + 4.5), &words));
    }
    group.kids.extend(end(row, right, y));
    group
}

/// The group of a row with its button. That of a twin has a name of its own.
fn pressable(class: &str, control: &Control, row: &Row, at: Rect, is_twin: bool) -> Node {
    let body = rect("body", at, 6.0);
    let label = match control.part() {
        Some(own) if !is_twin => return part(class, own).kid(button(body, own, &spoken_object(own), &row.about)),
        Some(own) => format!("record of {}", spoken_object(own)),
        None => format!("key {}", row.name),
    };

    let key = Fnv64::of(label.as_bytes());
    let group = el("g", &format!("part {class}")).key(key).with("data-part", &label).on_press(control.clone());
    group.kid(described(body, key, &label, &row.about))
}

/// The marks of a row on its owner's tint, or its gauge.
fn end(row: &Row, right: f32, y: f32) -> Vec<Node> {
    if let Some((reading, target)) = row.gauge {
        // The target is in the middle.
        let bar = Rect::new(right - GAUGE, y - 3.5, GAUGE, 7.0);
        let share = (reading as f32 / (2.0 * target.max(1) as f32)).min(1.0);
        let mark = if reading > target { Mark::Unready } else { Mark::Ready };
        return vec![
            rect("dot m-missing", bar, 2.0),
            rect(&format!("dot {}", mark.class()), Rect { w: GAUGE * share, ..bar }, 2.0),
            rect("needle", Rect::centered(bar.center(), 2.0, 13.0), 1.0),
        ];
    }
    if row.marks.is_empty() {
        return Vec::new();
    }

    let w = marks_width(row.marks.len(), MARKS_MAX) + 6.0;
    let mut drawn = vec![rect("owned", Rect::new(right + 3.0 - w, y - 9.0, w, 18.0), 6.0)];
    drawn.extend(marks(&row.marks, MARKS_MAX, (right, y)));
    drawn
}
