//! The size and the shapes of a card.

use super::band::{Form, Laid};
use super::fitted::{fitted, rows};
use super::look::{Mark, health_class};
use super::seats::Notice;
use super::summary::{Line, Summary};
use crate::element::el;
use crate::labels::{SMALL, STRONG, fit, width, wrap};
use crate::layout::{Point, Rect};
use crate::press::{Control, Node};
use crate::shapes::{button, part, path_at, rect, text};
use lesson::spotlight::Spotlight;
use protocol::Part;
use protocol::objects::Health;

/// The space at the sides of a card, between two things in a line, and below its last line.
pub(super) const PADDING: f32 = 9.0;
pub(super) const SPACE: f32 = 8.0;
pub(super) const FOOT: f32 = 4.0;
/// The width of an icon with its space, and the height of a line.
const ICON: f32 = 21.0;
pub(super) const LINE: f32 = 16.0;
/// The width of a mark. More than `MARKS_MAX` of them become a bar, which is as wide as a gauge.
const MARK: f32 = 14.0;
const MARKS_MAX: usize = 8;
const BAR: f32 = 64.0;
/// The most width of a card, the width that its trouble can ask for, and the most width of a name.
const WIDTH_MAX: f32 = 430.0;
const TROUBLE: f32 = 290.0;
const NAME_MAX: f32 = 150.0;
/// A width is a multiple of this, so that a small change moves no other card.
const STEP: f32 = 8.0;

fn marks_width(marks: &[Mark]) -> f32 {
    match marks.len() {
        0 => 0.0,
        count @ ..=MARKS_MAX => MARK * count as f32 + 4.0,
        _ => BAR + SPACE,
    }
}

/// The width of a text with the space after it; 0 if it is empty.
pub(super) fn spaced(words: &str, size: f32, space: f32) -> f32 {
    if words.is_empty() { 0.0 } else { width(words, size) + space }
}

pub(super) fn icon_width(summary: &Summary) -> f32 {
    if summary.style.is_some() { ICON } else { 0.0 }
}

/// The width of a line's marks or gauge.
pub(super) fn end_width(line: &Line) -> f32 {
    if line.gauge.is_some() { BAR + SPACE } else { marks_width(&line.marks) }
}

fn line_height(line: &Line, target: f32) -> f32 {
    if line.inner.is_some() { target + 2.0 } else { LINE }
}

pub(super) fn trouble_lines(summary: &Summary, card_width: f32, rows: usize) -> Vec<String> {
    wrap(&summary.trouble, STRONG, card_width - 2.0 * PADDING, rows.min(3))
}

/// The height of a whole card of this width.
pub(super) fn height(summary: &Summary, wide: f32, target: f32) -> f32 {
    let lines: f32 = summary.lines.iter().map(|line| line_height(line, target)).sum();
    let below = lines + LINE * trouble_lines(summary, wide, usize::MAX).len() as f32;
    target + if below > 0.0 { below + FOOT - 2.0 } else { 0.0 }
}

pub fn notice(Notice { words, health }: &Notice, at: Rect) -> Node {
    let lines = wrap(words, STRONG, at.w, 2);
    let (class, top) = (format!("fact {}", health_class(*health)), at.center().1 + 11.0 - 7.0 * lines.len() as f32);
    let line = |(index, words): (u8, &String)| text(&class, (at.x + 2.0, top + 14.0 * f32::from(index)), words);
    el("g", "").with("role", "img").with("aria-label", words).kids((0..).zip(&lines).map(line).collect())
}

/// The sizes of a card in the forms `Whole` and `Name`, in a band of this width.
pub fn sizes(summary: &Summary, room: f32, target: f32) -> [Point; 2] {
    let name = icon_width(summary) + width(&summary.name, STRONG).min(NAME_MAX);
    let title = name + spaced(&summary.kind, SMALL, 5.0) + spaced(&summary.aside, SMALL, SPACE + 2.0);
    let line = |line: &Line| {
        let label = line.inner.as_ref().map_or(0.0, |(_, label)| spaced(label, SMALL, SPACE + 6.0));
        label + width(&line.words, STRONG) + end_width(line)
    };
    let trouble = width(&summary.trouble, STRONG).min(TROUBLE);
    let widest = summary.lines.iter().map(line).fold(title.max(trouble).max(76.0), f32::max);
    let wide = (((widest + 2.0 * PADDING) / STEP).ceil() * STEP).min(WIDTH_MAX.min(room));
    [(wide, height(summary, wide, target)), (name + marks_width(&summary.marks) + 2.0 * PADDING - 2.0, target)]
}

pub fn card(Laid { summary, form, rect: at }: &Laid, target: f32, spotlight: &Spotlight) -> Node {
    let color = summary.style.map_or("", |style| style.color);
    let kind = match (&summary.control, summary.kind.as_str()) {
        (Some(Control::Arrow(_)), _) if summary.health == Health::Bad => " visitors failing",
        (Some(Control::Arrow(_)), _) => " visitors",
        (_, "Service") => " service",
        (_, "NetworkPolicy") => " policy",
        _ => "",
    };
    let class = format!("item{kind} {color} {}{}", health_class(summary.health), acts(summary.part(), spotlight));
    let body = rect("body", *at, if *form == Form::Whole || rows(*at, target) > 0 { 12.0 } else { 9.0 });
    let mut group = match &summary.control {
        Some(Control::Part(own)) => part(&class, own).kid(button(body, own, &spoken(own), &describe(summary))),
        other => {
            let label = if summary.about.is_empty() {
                format!("{}, {}", summary.name, describe(summary))
            } else {
                summary.about.clone()
            };
            let group = el("g", &class).with("role", "img").with("aria-label", &label).kid(body);
            Node { action: other.clone(), ..group }
        }
    };

    let shortened = (*form == Form::Fitted).then(|| fitted(summary, *at, target));
    let (whole, summary) = (summary, shortened.as_ref().unwrap_or(summary));
    let is_one_row = rows(*at, target) == 0;
    let mut inner =
        Rect { x: at.x + PADDING, w: at.w - 2.0 * PADDING, h: if is_one_row { at.h } else { target }, ..*at };
    let name = icon_width(summary) + width(&summary.name, STRONG) + spaced(&summary.kind, SMALL, 5.0);
    let head = name + spaced(&summary.aside, SMALL, SPACE);
    let has_line_beside = is_one_row && *form != Form::Name && !summary.lines.is_empty();
    group.kids.extend(title(summary, *form, if has_line_beside { Rect { w: head, ..inner } } else { inner }));
    if *form == Form::Name {
        return group;
    }

    let is_squeezed = height(summary, at.w, target) > at.h + 0.5;
    let mut y = at.y + target - if is_squeezed { 3.0 } else { 2.0 };
    if is_one_row {
        inner = Rect { x: inner.x + head + SPACE, w: inner.w - head - SPACE, ..inner };
        y = at.center().1 - LINE / 2.0;
    }
    for line in &summary.lines {
        let high = if is_squeezed { LINE } else { line_height(line, target) };
        group.kids.extend(match &line.inner {
            Some((own, label)) => {
                let (y, h) = if is_squeezed { (y, LINE) } else { (y + 2.0, target) };
                let at = Rect { y, h, ..inner.inset(FOOT - PADDING) };
                let is_own = |line: &&Line| line.inner.as_ref().is_some_and(|(part, _)| part == own);
                let about = &whole.lines.iter().find(is_own).unwrap_or(line).words;
                vec![inner_object((own, about), label, line, at, spotlight)]
            }
            None => statement(line, Rect { y, h: high, ..inner }),
        });
        y += high;
    }
    for words in trouble_lines(summary, at.w, rows(*at, target)) {
        let tone = health_class(if summary.health == Health::Busy { Health::Busy } else { Health::Bad });
        group.kids.push(text(&format!("fact {tone}"), (inner.x, y + 13.0), &words));
        y += LINE;
    }
    group
}

fn acts(part: Option<&Part>, spotlight: &Spotlight) -> &'static str {
    if part.is_some_and(|part| spotlight.is_acting(part)) { " acts" } else { "" }
}

/// The accessible name of an object, as `kubectl` and the diagram's pods have it.
fn spoken(part: &Part) -> String {
    match part.subject() {
        Some(subject) if subject.namespace.is_empty() => format!("{} {}", subject.kind.to_lowercase(), subject.name),
        Some(subject) => format!("{} {}/{}", subject.kind.to_lowercase(), subject.namespace, subject.name),
        None => "CoreDNS, the name server".into(),
    }
}

/// All that a whole card says.
fn describe(summary: &Summary) -> String {
    let lines = summary.lines.iter().map(|line| match &line.inner {
        Some((_, label)) => format!("{label} {}", line.words),
        None => line.words.clone(),
    });
    let first = [&summary.trouble, &summary.about, &summary.aside].map(String::clone);
    first.into_iter().chain(lines).filter(|words| !words.is_empty()).collect::<Vec<_>>().join("; ")
}

fn title(summary: &Summary, form: Form, at: Rect) -> Vec<Node> {
    let middle = at.center().1;
    let mut drawn: Vec<Node> =
        summary.style.iter().map(|style| path_at("icon", style.icon, (at.x - 1.0, middle - 8.0))).collect();
    let mut x = at.x + icon_width(summary);
    if form != Form::Name && !summary.kind.is_empty() {
        drawn.push(text("kind", (x, middle + 4.5), &summary.kind));
        x += spaced(&summary.kind, SMALL, 5.0);
    }

    let name = fit(&summary.name, STRONG, NAME_MAX.min(at.right() - x + 2.0));
    drawn.push(text("name", (x, middle + 4.5), &name));
    let room = at.right() - x - width(&name, STRONG) - SPACE;
    if form == Form::Name {
        let fits = marks_width(&summary.marks) <= room + SPACE + 4.0;
        drawn.extend(marks(if fits { &summary.marks } else { &[] }, (at.right() + 2.0, middle)));
    } else if !summary.aside.is_empty() && room > 30.0 {
        drawn.push(text("fact end", (at.right(), middle + 4.5), &fit(&summary.aside, SMALL, room)));
    }
    drawn
}

/// The words of a line, and its marks or its gauge at the right.
fn statement(line: &Line, at: Rect) -> Vec<Node> {
    let middle = at.center().1;
    let words = fit(&line.words, STRONG, at.w - end_width(line));
    let mut drawn = vec![text(&format!("fact {}", health_class(line.health)), (at.x, middle + 4.5), &words)];
    drawn.extend(marks(&line.marks, (at.right(), middle)));

    if let Some((reading, target)) = line.gauge {
        // The target is in the middle.
        let bar = Rect::new(at.right() - BAR, middle - 3.5, BAR, 7.0);
        let share = (reading as f32 / (2.0 * target.max(1) as f32)).min(1.0);
        let mark = if reading > target { Mark::Starting } else { Mark::Ready };
        drawn.push(rect("dot m-missing", bar, 2.0));
        drawn.push(rect(&format!("dot {}", mark.class()), Rect { w: BAR * share, ..bar }, 2.0));
        drawn.push(rect("needle", Rect::centered(bar.center(), 2.0, 13.0), 1.0));
    }
    drawn
}

/// A ReplicaSet in its Deployment, a Job in its CronJob, or a volume in its claim.
fn inner_object((own, about): (&Part, &str), label: &str, line: &Line, at: Rect, spotlight: &Spotlight) -> Node {
    let inner = Rect { x: at.x + 7.0, w: at.w - 13.0, ..at };
    let room = inner.w - end_width(line) - width(&line.words, STRONG) - SPACE;
    let label = fit(label, SMALL, if at.h > LINE { room.max(inner.w / 3.0) } else { room.max(0.0) });
    let used = spaced(&label, SMALL, SPACE);

    // A single line is too low for a button, and the card's own description has its words.
    let body = rect("body", at, 8.0);
    let body = if at.h > LINE { button(body, own, &spoken(own), about) } else { body.kid(el("desc", "").text(about)) };
    let mut group = part(&format!("within{}", acts(Some(own), spotlight)), own).kid(body).kid(text(
        "kind",
        (inner.x, inner.center().1 + 4.5),
        &label,
    ));
    group.kids.extend(statement(line, Rect { x: inner.x + used, w: inner.w - used, ..inner }));
    group
}

/// Marks that end at a point, or a bar with their shares if there are many.
fn marks(marks: &[Mark], (right, y): Point) -> Vec<Node> {
    if marks.len() <= MARKS_MAX {
        let first = right - MARK * marks.len() as f32 + MARK / 2.0 + 1.0;
        let place = |(index, mark): (u8, &Mark)| crate::pods::mark(*mark, (first + MARK * f32::from(index), y));
        return (0..).zip(marks).map(place).collect();
    }
    crate::pods::shares(marks.to_vec(), Rect::new(right - BAR, y - 3.5, BAR, 7.0))
}
