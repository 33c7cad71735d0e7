//! A drawing that has a pane to itself: whole, and as large as suits that pane.

use super::canvas::{Canvas, LINE, MARGIN, Style, Tone};
use super::fold::Fold;
use super::{Period, Shot, absence, ensemble, paint};
use crate::element::Node;
use crate::layout::{Point, Rect};
use lesson::scene::Emphasis;
use lesson::spotlight::Spotlight;
use page::cluster::Known;
use page::mechanism::Film;
use page::shown::Selection;
use protocol::mechanisms::{Facts, Query};
use std::collections::BTreeSet;

/// At this scale, the text has 12 pixels.
pub(super) const LEGIBLE: f32 = 0.93;
/// With only a few scales, most changes of the cluster leave a drawing's size alone.
const SCALES: [f32; 6] = [1.8, 1.55, 1.35, 1.15, 1.0, LEGIBLE];
/// A drawing is only enlarged as long as its pane stays this wide in its own units, which most subjects never outgrow.
const WIDTH_MIN: f32 = 660.0;
/// The height of the button in the corner of a wide pane.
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

    pub fn up_to(self, scale: f32) -> Self {
        Self { ceiling: self.ceiling.min(scale), ..self }
    }

    pub fn full_scale(self) -> f32 {
        self.scales().fold(LEGIBLE, f32::max)
    }

    /// Its size in the units of a drawing.
    pub fn room(self, scale: f32) -> Point {
        (self.size.0 / scale - 2.0 * MARGIN, self.size.1 / scale - 2.0 * MARGIN)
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
    objects: ensemble::Stage,
    /// The space above the latest drawing of a mechanism.
    headroom: Option<f32>,
}

impl Figure {
    /// `size` is that of the pane in pixels.
    pub fn draw(&mut self, film: &Film, known: &Known, spotlight: &Spotlight, size: Point) -> Node<Selection> {
        if self.query != film.query || self.pane.size != size {
            *self = Self { query: film.query.clone(), pane: Pane::new(size), ..Self::default() };
        }

        let period = &Period::latest(film);
        let (canvas, scale) = match shown(film) {
            Some(Facts::Ensemble(objects)) if objects.items.is_empty() => self.placeholder(&nothing_of(&film.query)),
            Some(Facts::Ensemble(objects)) => {
                self.objects.draw(objects, known, &film.query, &spotlight.targets, self.pane)
            }
            Some(Facts::Nothing) | None => self.placeholder(absence(film, period)),
            Some(_) => {
                let shot =
                    Shot { film, known, period, emphasis: &Emphasis::default(), meets_goal: false, is_scene: false };
                let (mut canvas, scale) = self.fit(shot, spotlight.cast.is_some());
                self.hold(&mut canvas, scale);
                (canvas, scale)
            }
        };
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

    /// These drawings fill any width and grow downward. One that you have opened yourself scrolls rather than omit.
    fn fit(&self, shot: Shot, may_omit: bool) -> (Canvas, f32) {
        let at = |(scale, fold): (f32, Fold)| {
            let mut canvas = Canvas::new(self.pane.size.0 / scale);
            let button = if canvas.is_wide() { BUTTON / scale } else { 0.0 };
            canvas.height_max = self.pane.room(scale).1 - button;
            canvas.fold = fold;
            (paint(shot, canvas), scale)
        };

        let whole = self.pane.scales().flat_map(|scale| [(scale, Fold::NONE), (scale, Fold::TIGHT)]);
        let folded = Fold::lossy().into_iter().filter(|_| may_omit).map(|fold| (LEGIBLE, fold));
        let fitting = whole.chain(folded).map(at).find(|(canvas, _)| canvas.bottom <= canvas.height_max);
        fitting.unwrap_or_else(|| at((LEGIBLE, Fold::TIGHT)))
    }

    /// A drawing begins in the middle, and only moves up when it reaches the bottom.
    fn hold(&mut self, canvas: &mut Canvas, scale: f32) {
        let spare = (canvas.height_max - canvas.bottom).max(0.0);
        canvas.headroom = self.headroom.filter(|held| *held <= spare).unwrap_or(spare / 2.0);
        canvas.bottom = canvas.bottom.max(self.pane.room(scale).1 - canvas.headroom);

        self.headroom = Some(canvas.headroom);
        self.pane = self.pane.up_to(scale);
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

/// It only has the kinds, because a name can be what a step lets you discover.
fn nothing_of(query: &Query) -> String {
    let kinds = query.objects.iter().map(|objects| objects.kind.as_str()).chain(query.nodes.iter().map(|_| "Node"));
    let names: Vec<String> = kinds.collect::<BTreeSet<_>>().into_iter().map(ensemble::plural).collect();

    format!("This is where {} will appear.", crate::store::words::list(&names))
}
