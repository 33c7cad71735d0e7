//! The drawings of mechanisms. Each is laid out for a width in pixels and grows downward, so its text never shrinks.

mod access;
mod axis;
mod canvas;
mod contents;
mod lives;
mod memory;
mod reach;
mod room;

pub use axis::Period;

use crate::element::Node;
use canvas::{Canvas, Style};
use page::mechanism::Film;
use protocol::mechanisms::{Facts, Mechanism};

/// Draws the moment of a film that the period shows.
pub fn draw<A>(film: &Film, period: &Period, width: f32) -> Node<A> {
    let mut canvas = Canvas::new(width);
    match film.at(period.shown) {
        Some(Facts::Reach(reach)) => reach::draw(&mut canvas, reach),
        Some(Facts::Access(all)) => access::draw(&mut canvas, all),
        Some(Facts::Memory(containers)) => memory::draw(&mut canvas, containers, film, period),
        Some(Facts::Room(rooms)) => room::draw(&mut canvas, rooms),
        Some(Facts::Contents(contents)) => contents::draw(&mut canvas, contents),
        Some(Facts::Lives(lives)) => lives::draw(&mut canvas, lives, film, period),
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
