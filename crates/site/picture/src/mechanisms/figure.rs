//! A drawing that has a pane to itself: whole, and as large as suits that pane.

use super::canvas::{Canvas, LINE, MARGIN, Style, Tone};
use super::{Period, Shot, absence, ensemble, paint};
use crate::element::Node;
use crate::layout::{Point, Rect};
use lesson::scene::Emphasis;
use lesson::spotlight::{Objects, Target};
use page::mechanism::Film;
use protocol::mechanisms::{Facts, Query};

/// At this scale, the text has 12 pixels.
pub(super) const LEGIBLE: f32 = 0.93;
/// With only a few scales, most changes of the cluster leave a drawing's size alone.
const SCALES: [f32; 6] = [1.8, 1.55, 1.35, 1.15, 1.0, LEGIBLE];
/// A drawing is only enlarged as long as its pane stays this wide in its own units.
const WIDTH_MIN: f32 = 560.0;
/// The height of the button in the corner of the pane, which a drawing avoids if it can.
const BUTTON: f32 = 24.0;

/// The room for a drawing in pixels, and its greatest scale there.
#[derive(Clone, Copy, Default)]
pub(super) struct Pane {
    size: Point,
    ceiling: f32,
}

impl Pane {
    pub fn new(size: Point) -> Self {
        Self { size, ceiling: (size.0 / WIDTH_MIN).max(1.0) }
    }

    fn scales(self) -> impl Iterator<Item = f32> {
        SCALES.into_iter().filter(move |scale| *scale <= self.ceiling)
    }

    /// The greatest scale at which a drawing fits.
    pub fn scale_for(self, (width, height): Point) -> f32 {
        let exact = (self.size.0 / (width + 2.0 * MARGIN)).min(self.size.1 / (height + 2.0 * MARGIN));
        self.scales().find(|scale| *scale <= exact).unwrap_or(exact)
    }
}

/// Draws a film. Once a subject has needed a smaller scale, it keeps that, so that it does not swell and shrink.
#[derive(Default)]
pub struct Figure {
    query: Query,
    pane: Pane,
}

impl Figure {
    /// `focus` stands out. `size` is that of the pane in pixels.
    pub fn draw<A>(&mut self, film: &Film, focus: &[Target], size: Point) -> Node<A> {
        if self.query != film.query || self.pane.size != size {
            *self = Self { query: film.query.clone(), pane: Pane::new(size) };
        }

        let period = &Period::latest(film);
        let (canvas, scale) = match shown(film) {
            Some(Facts::Ensemble(objects)) if objects.items.is_empty() => self.placeholder(&nothing_of(&film.query)),
            Some(Facts::Ensemble(objects)) => ensemble::draw(objects, &film.query, focus, self.pane),
            Some(Facts::Nothing) | None => self.placeholder(absence(film, period)),
            Some(_) => {
                self.fit(Shot { film, period, emphasis: &Emphasis::default(), meets_goal: false, is_scene: false })
            }
        };
        self.pane.ceiling = scale.max(1.0);
        canvas.finish(scale)
    }

    /// The sentence below the drawing. Objects always have one, if only an empty one, so that it moves nothing.
    pub fn caption(film: &Film) -> Option<String> {
        if let Facts::Ensemble(objects) = shown(film)? {
            Some(ensemble::caption(objects).unwrap_or_default())
        } else {
            None
        }
    }

    /// These drawings fill any width and grow downward. One that is too high even at the smallest scale scrolls.
    fn fit(&self, shot: Shot) -> (Canvas, f32) {
        let (width, height) = self.pane.size;
        let at = |scale: f32| {
            let mut canvas = paint(shot, width * 0.97 / scale);
            canvas.bottom += BUTTON / scale;
            (canvas, scale)
        };
        let fits = |(canvas, scale): &(Canvas, f32)| (canvas.bottom + 2.0 * MARGIN) * scale <= height;

        self.pane.scales().map(at).find(fits).unwrap_or_else(|| (paint(shot, width / LEGIBLE), LEGIBLE))
    }

    /// The outline of a card, where the subject is going to be.
    fn placeholder(&self, words: &str) -> (Canvas, f32) {
        let lines = Style::Soft.wrap(words, 230.0);
        let area = Rect::new(0.0, 0.0, 270.0, (lines.len() as f32 + 3.0) * LINE);
        let mut canvas = Canvas::sized(area.w, area.h);

        canvas.rect("gap", Tone::Idle, area, 10.0);
        for (index, line) in lines.iter().enumerate() {
            canvas.label(Style::Soft, Rect { y: (index as f32 + 1.5) * LINE, h: LINE, ..area }, &[line]);
        }
        (canvas, self.pane.scale_for((area.w, area.h)))
    }
}

/// The world reports the objects of an earlier time again, so their latest sample is always the right one.
fn shown(film: &Film) -> Option<&Facts> {
    film.at(film.now)
        .filter(|facts| matches!(facts, Facts::Ensemble(_)))
        .or_else(|| film.at(Period::latest(film).shown))
}

fn nothing_of(query: &Query) -> String {
    let words = |objects: &Objects| match objects.name.as_deref() {
        None | Some("*") => ensemble::plural(&objects.kind),
        Some(name) => format!("the {} {name}", objects.kind),
    };
    let nodes = query.nodes.iter().map(|node| format!("the node {node}"));
    let names: Vec<String> = query.objects.iter().map(words).chain(nodes).collect();

    format!("This is where {} will appear.", crate::store::words::list(&names))
}
