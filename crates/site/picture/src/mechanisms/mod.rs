//! The drawings of mechanisms. Each is laid out for a width in pixels and grows downward, so its text never shrinks.

mod access;
mod axis;
mod canvas;
mod contents;
mod ensemble;
mod figure;
mod fold;
mod lives;
mod named;
mod reach;
mod room;
mod stages;
#[cfg(test)]
mod tests;
mod usage;

pub use axis::Period;
pub use figure::Figure;

use crate::element::Node;
use canvas::{Canvas, Style};
use lesson::scene::Emphasis;
use page::cluster::Known;
use page::mechanism::Film;
use page::shown::Selection;
use protocol::mechanisms::{Facts, Mechanism};

/// A moment of a film, with what a scene wants of it.
#[derive(Clone, Copy)]
pub(crate) struct Shot<'a> {
    pub film: &'a Film,
    pub known: &'a Known,
    pub period: &'a Period,
    pub emphasis: &'a Emphasis,
    pub meets_goal: bool,
    /// Only a scene says which outcome is desired.
    pub is_scene: bool,
}

/// Draws the moment of a film that the period shows.
pub(crate) fn draw_shot(shot: Shot, width: f32) -> Node<Selection> {
    paint(shot, Canvas::new(width)).finish(1.0)
}

fn paint(shot: Shot, mut canvas: Canvas) -> Canvas {
    let Shot { film, period, .. } = shot;

    match film.at(period.shown) {
        Some(Facts::Reach(reach)) => reach::draw(&mut canvas, reach, shot),
        Some(Facts::Access(all)) => access::draw(&mut canvas, all, shot),
        Some(Facts::Usage(containers)) => usage::draw(&mut canvas, containers, shot),
        Some(Facts::Room(rooms)) => room::draw(&mut canvas, rooms, shot),
        Some(Facts::Contents(contents)) => contents::draw(&mut canvas, contents, shot),
        Some(Facts::Lives(lives)) => lives::draw(&mut canvas, lives, shot),
        // Objects need to know the height of their pane, so only a `Figure` draws them.
        Some(Facts::Nothing | Facts::Ensemble(_)) | None => canvas.paragraph(Style::Soft, absence(film, period)),
    }
    canvas
}

fn absence(film: &Film, period: &Period) -> &'static str {
    if film.at(period.shown).is_none() {
        return if film.past.is_some() {
            "This drawing was not open at that time."
        } else {
            "Waiting for the cluster…"
        };
    }
    match film.query.mechanism {
        Mechanism::Reach => "There is no pod with an address of its own to connect to.",
        Mechanism::Access(_) => "The identity appears here once the API server knows it.",
        _ => "While the pod exists, it appears here.",
    }
}
