//! The timeline: its axis, its track, the list of its events, and their words.

pub mod axis;
pub mod events;
pub mod speed;
pub mod track;
pub mod words;
