//! The label of the watch event from which the component of a step has found out.

use super::space::{Space, closest_point};
use crate::element::{Node, el};
use crate::labels::{LINE, STRONG, cut, width};
use crate::layout::{Point, Rect, tenths};
use protocol::StepEvent;
use protocol::store::WriteVerb;
use protocol::writes::{Headline, Line};

/// The most characters of a line.
const LETTERS_MAX: usize = 34;
/// The space around the text, in width and in height.
const PADDING: Point = (12.0, 2.0);
/// The longest distance between the label and its arrow, which leaves room for three numbers.
const REACH: f32 = 70.0;

/// The label of a watch event in its place.
pub struct Label {
    pub place: Rect,
    /// The middle of its arrow.
    anchor: Point,
    /// The wording that fits.
    lines: Vec<String>,
    /// The complete wording, for a tooltip.
    whole: String,
}

/// The wordings of an event, each as its lines, from the complete one to the shortest.
fn wordings(event: &StepEvent) -> [Vec<String>; 7] {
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
    let news = cut(&news, LETTERS_MAX);
    let source = cut(&format!("watch: {}", event.kind), LETTERS_MAX);
    let deed = format!("{source} {verb}");
    let line = format!("{deed}, {news}");
    [
        vec![deed.clone(), news.clone()],
        vec![line],
        vec![source.clone(), news],
        vec![deed],
        vec![source],
        vec!["watch:".to_owned(), cut(&event.kind, LETTERS_MAX)],
        vec!["watch".to_owned()],
    ]
}

impl Label {
    /// The longest wording that has a free place beside the middle of its arrow; `None` if none has.
    pub fn place(space: &Space, event: &StepEvent, anchor: Point) -> Option<Self> {
        let wordings = wordings(event);
        let whole = wordings[0].join(", ");

        wordings.into_iter().find_map(|lines| {
            let text_width = lines.iter().map(|line| width(line, STRONG)).fold(0.0, f32::max);
            let size = (text_width + PADDING.0, LINE * lines.len() as f32 + PADDING.1);
            let place = space.nearest(anchor, size, REACH)?;
            Some(Self { place, anchor, lines, whole: whole.clone() })
        })
    }

    /// Draws the label, with a line to its arrow.
    pub fn draw<A>(&self) -> Node<A> {
        let Self { place, anchor, .. } = *self;
        let end = closest_point(place, anchor);
        let leader = format!("M{} {}L{} {}", tenths(anchor.0), tenths(anchor.1), tenths(end.0), tenths(end.1));
        let sizes = [("x", place.x), ("y", place.y), ("width", place.w), ("height", place.h), ("rx", 7.0)];
        let frame = sizes.into_iter().fold(el("rect", ""), |rect, (name, size)| rect.with(name, &tenths(size)));

        let mut label = el("g", "follow-event c-apiserver").kid(el("path", "").with("d", &leader)).kid(frame);
        for (index, line) in (0_u8..).zip(&self.lines) {
            let baseline = place.y + 12.0 + LINE * f32::from(index);
            let text = el("text", if index == 0 { "follow-source" } else { "" }).text(line);
            label = label.kid(text.with("x", &tenths(place.center().0)).with("y", &tenths(baseline)));
        }
        label.kid(el("title", "").text(&self.whole))
    }
}
