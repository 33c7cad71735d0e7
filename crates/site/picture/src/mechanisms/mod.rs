//! The drawings of mechanisms. Each is laid out for a width in pixels and grows downward, so its text never shrinks.

mod access;
mod axis;
mod canvas;
mod contents;
mod lives;
mod reach;
mod room;
mod stages;
mod usage;

pub use axis::Period;

use crate::element::Node;
use canvas::{Canvas, Style};
use lesson::scene::Emphasis;
use page::mechanism::Film;
use protocol::mechanisms::{Facts, Mechanism};

/// A moment of a film, with what a scene wants of it.
#[derive(Clone, Copy)]
pub(crate) struct Shot<'a> {
    pub film: &'a Film,
    pub period: &'a Period,
    pub emphasis: &'a Emphasis,
    pub meets_goal: bool,
}

/// Draws the moment of a film that the period shows.
pub fn draw<A>(film: &Film, period: &Period, width: f32) -> Node<A> {
    draw_shot(Shot { film, period, emphasis: &Emphasis::default(), meets_goal: false }, width)
}

pub(crate) fn draw_shot<A>(shot: Shot, width: f32) -> Node<A> {
    let Shot { film, period, emphasis, .. } = shot;
    let mut canvas = Canvas::new(width);

    match film.at(period.shown) {
        Some(Facts::Reach(reach)) => reach::draw(&mut canvas, reach, &emphasis.refusals),
        Some(Facts::Access(all)) => access::draw(&mut canvas, all, shot),
        Some(Facts::Usage(containers)) => usage::draw(&mut canvas, containers, shot),
        Some(Facts::Room(rooms)) => room::draw(&mut canvas, rooms, emphasis.scale),
        Some(Facts::Contents(contents)) => contents::draw(&mut canvas, contents, film),
        Some(Facts::Lives(lives)) => lives::draw(&mut canvas, lives, shot),
        Some(Facts::Nothing) => canvas.paragraph(Style::Soft, absence(&film.query.mechanism)),
        None if film.past.is_some() => canvas.paragraph(Style::Soft, "This drawing was not open at that time."),
        None => canvas.paragraph(Style::Soft, "Waiting for the cluster…"),
    }
    canvas.finish()
}

fn absence(mechanism: &Mechanism) -> &'static str {
    match mechanism {
        Mechanism::Reach => "There is no pod with an address of its own to connect to.",
        Mechanism::Access(_) => "There is no such identity, or no API server to ask about it.",
        _ => "There is no such pod now.",
    }
}
