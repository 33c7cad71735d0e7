//! The site's copy of the table of moved content. It is in the code, because addresses and records are read before any
//! file has arrived.

use crate::route::Route;
use lesson::moved::{Moved, Spot};
use std::sync::LazyLock;

pub(crate) static MOVED: LazyLock<Moved<'static>> =
    LazyLock::new(|| Moved::parse(include_str!("../../../../content/moved.txt")));

/// The route and the fragment to which an address has moved; `None` if it has not.
pub fn new_address(route: &Route, fragment: &str) -> Option<(Route, String)> {
    let Route::Note(note) = route else { return None };
    let new = MOVED.address(note, fragment);
    (new != Spot { note, id: fragment }).then(|| (Route::Note(new.note.to_owned()), new.id.to_owned()))
}

/// How often a session has ticked a step, under its current ID or an earlier one.
pub(crate) fn ticks(session: &protocol::Session, step: &str) -> usize {
    let note = session.lab.as_ref().and_then(|lab| lab.note()).unwrap_or_default();
    session.finished_steps().filter(|(_, id)| MOVED.step(note, id) == Spot { note, id: step }).count()
}
