//! The label of the watch event from which the component of a step has found out.

use crate::element::{Node, el};
use crate::labels::{crosses, cut, width};
use crate::layout::{Edge, Look, Picture, Placed, Point, Rect, tenths};
use protocol::StepEvent;
use protocol::store::WriteVerb;
use protocol::writes::{Headline, Line};

/// The size of the text, the most characters of a line, and its height.
const TEXT_SIZE: f32 = 13.0;
const LETTERS_MAX: usize = 34;
const LINE_HEIGHT: f32 = 14.0;

fn words(event: &StepEvent) -> [String; 2] {
    let verb = match event.verb {
        WriteVerb::Create => "added",
        WriteVerb::Change => "changed",
        WriteVerb::Delete => "deleted",
    };
    let news = match &event.headline {
        Headline::CreatedWithoutNode => "without a node".to_owned(),
        Headline::Bound(node) => format!("nodeName: {node}"),
        Headline::MarkedForDeletion => "marked for deletion".to_owned(),
        Headline::Field(Line { name, after: Some(after), .. }) => format!("{name}: {after}"),
        Headline::Field(Line { name, after: None, .. }) => format!("{name}: gone"),
        Headline::Created | Headline::Deleted | Headline::Rewritten => format!("revision {}", event.revision),
    };
    [format!("watch: {} {verb}", event.kind), news].map(|line| cut(&line, LETTERS_MAX))
}

/// The label, with a line to the middle of its arrow. It takes the place of the arrow's own words, or else the nearest
/// one that covers little. `discs` are the places of the numbers.
pub(super) fn draw<A>(
    picture: &Picture,
    event: &StepEvent,
    edge: Option<&Edge>,
    (x, y): Point,
    discs: &[Rect],
) -> Node<A> {
    let lines = words(event);
    let own = edge.and_then(|edge| edge.label).map(|(_, place)| place);
    let text_width = lines.iter().map(|line| width(line, TEXT_SIZE) + 18.0).fold(0.0, f32::max);
    let (wide, high) = (text_width.max(own.map_or(0.0, |own| own.w + 2.0)), 2.0 * LINE_HEIGHT + 6.0);

    let over_words = own.into_iter().flat_map(|own| {
        [own.x - 1.0, own.right() + 1.0 - wide].map(|left| Rect::new(left, own.center().1 - high / 2.0, wide, high))
    });
    let grid = (-24..=24_i8).flat_map(|column| (-12..=12_i8).map(move |row| (f32::from(column), f32::from(row))));
    let around = grid.map(|(column, row)| Rect::centered((x + 8.0 * column, y + 8.0 * row), wide, high));

    let mut best = (f32::MAX, Rect::centered((x, y), wide, high));
    for place in over_words.chain(around) {
        let gap = (place.x - x).max(x - place.right()).max(0.0).hypot((place.y - y).max(y - place.bottom()).max(0.0));
        // Beyond the API server, it would seem to belong to another arrow.
        let is_beyond = |hub: &Placed| hub.look == Look::Hub && crosses(&[(x, y), place.center()], hub.rect);
        let detour = if picture.placed.iter().any(is_beyond) { 30.0 } else { 0.0 };
        let cost = gap / 12.0 + detour + harm(picture, place, edge, discs);
        if cost < best.0 {
            best = (cost, place);
        }
    }

    let (place, (middle, center)) = (best.1, best.1.center());
    let text = |line: &str, class, offset: f32| {
        el("text", class).with("x", &tenths(middle)).with("y", &tenths(place.y + offset)).text(line)
    };
    let sizes = [("x", place.x), ("y", place.y), ("width", place.w), ("height", place.h), ("rx", 8.0)];
    el("g", "follow-event c-apiserver")
        .kid(el("path", "").with("d", &format!("M{} {}L{} {}", tenths(x), tenths(y), tenths(middle), tenths(center))))
        .kid(sizes.into_iter().fold(el("rect", ""), |rect, (name, size)| rect.with(name, &tenths(size))))
        .kid(text(&lines[0], "follow-source", LINE_HEIGHT))
        .kid(text(&lines[1], "", 2.0 * LINE_HEIGHT))
}

/// How bad it is to cover a place.
fn harm(picture: &Picture, place: Rect, edge: Option<&Edge>, discs: &[Rect]) -> f32 {
    if !Rect::new(0.0, 0.0, picture.width, picture.height).contains(place) || discs.iter().any(|it| it.overlaps(place))
    {
        return 1_000.0;
    }
    // The share of the label that lies on something.
    let share = |other: Rect| {
        let wide = place.right().min(other.right()) - place.x.max(other.x);
        let high = place.bottom().min(other.bottom()) - place.y.max(other.y);
        wide.max(0.0) * high.max(0.0) / (place.w * place.h)
    };

    let mut harm = 0.0;
    for placed in &picture.placed {
        harm += 30.0 * share(if let Look::Node(title) = placed.look { title } else { placed.rect });
    }
    harm += picture.rooms.iter().map(|room| 20.0 * share(room.pods)).sum::<f32>();
    harm += picture.margin.map_or(0.0, |margin| 20.0 * share(margin));
    for other in &picture.edges {
        let is_own = edge.is_some_and(|edge| std::ptr::eq(edge, other));
        if crosses(&other.points, place) {
            harm += if is_own { 10.0 } else { 1.0 };
        }
        // Words that are half covered are worse than none. Those of other arrows are rarely shown during a step.
        if other.label.is_some_and(|(_, words)| words.overlaps(place) && !place.contains(words)) {
            harm += if is_own { 10.0 } else { 2.0 };
        }
    }
    harm
}
