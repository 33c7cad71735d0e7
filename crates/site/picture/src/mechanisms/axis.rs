//! Time from left to right.

use super::canvas::{Canvas, LINE, Style, Tone, pair};
use calendar::micros::SECOND;
use page::mechanism::Film;

/// The seconds between two labels, and the least room for one.
const STEPS: [u64; 7] = [5, 10, 20, 30, 60, 300, 3_600];
const LABEL: f32 = 64.0;

/// The world times that a drawing covers.
#[derive(Clone, Copy, Debug)]
pub struct Period {
    pub from: u64,
    pub until: u64,
    /// The moment that its cards and words describe.
    pub shown: u64,
    /// When you have last used a control.
    pub acted_at: Option<u64>,
}

impl Period {
    /// The last minute of a film.
    pub fn latest(film: &Film) -> Self {
        let shown = film.past.unwrap_or(film.now);
        let from = film.now.saturating_sub(60 * SECOND).min(shown).max(film.began_at().unwrap_or(0));
        Self { from, until: film.now.max(from + 60 * SECOND), shown, acted_at: None }
    }
}

pub(super) struct Axis<'a> {
    pub period: &'a Period,
    pub left: f32,
    pub right: f32,
}

impl Axis<'_> {
    pub fn x(&self, time: u64) -> f32 {
        let Period { from, until, .. } = *self.period;
        let share = time.saturating_sub(from) as f32 / until.saturating_sub(from).max(1) as f32;
        self.left + share.min(1.0) * (self.right - self.left)
    }

    /// Draws the scale below everything else. It counts from your latest control.
    pub fn draw(&self, canvas: &mut Canvas) {
        let Period { from, until, acted_at, .. } = *self.period;
        let has_room = |step: &u64| self.x(from + step * SECOND) - self.left >= LABEL;
        let step = STEPS.into_iter().find(has_room).unwrap_or(STEPS[STEPS.len() - 1]) * SECOND;
        let origin = acted_at.unwrap_or(from);
        let y = canvas.bottom + 3.0;

        let mut scale = format!("M{}L{}", pair((self.left, y)), pair((self.right, y)));
        for index in from.saturating_sub(origin).div_ceil(step)..=until.saturating_sub(origin) / step {
            let x = self.x(origin + index * step);
            let (style, words) = match (index, acted_at) {
                (0, Some(_)) => (Style::Name, "you acted".to_owned()),
                _ => (Style::Soft, format!("{} s", index * step / SECOND)),
            };
            let width = style.width(&words);

            scale += &format!("M{}v4", pair((x, y)));
            canvas.text(style, ((x - width / 2.0).clamp(0.0, canvas.width - width), y + 5.0), &words);
        }
        canvas.path("scale", Tone::Idle, &scale);
        canvas.bottom = y + 5.0 + LINE;
    }

    /// Marks the moment that is shown, between two heights.
    pub fn cursor(&self, canvas: &mut Canvas, top: f32, bottom: f32) {
        let x = self.x(self.period.shown);
        canvas.path("line", Tone::Plain, &format!("M{}L{}", pair((x, top)), pair((x, bottom))));
    }
}
