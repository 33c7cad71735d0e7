//! The pictures of a cluster as values, with their sentences and what a press on them asks for: the diagram, the insides
//! of its components, and the timeline.
//!
//! The site paints them into the document. The build writes them as markup, for what a visitor sees before that.

#![forbid(unsafe_code)]

#[cfg(test)]
mod answers;
pub mod arrows;
mod beats;
pub mod camera;
pub mod cash_register;
pub mod component;
pub mod diagram;
pub mod element;
pub mod emblem;
pub mod explanation;
pub mod follow;
pub mod front;
pub mod icon;
pub mod insides;
pub mod introduction;
pub mod kinds;
pub mod kubernetes;
pub mod labels;
pub mod layers;
pub mod layout;
pub mod machines;
pub mod map;
pub mod mechanisms;
pub mod objects;
pub mod outline;
pub mod panel;
pub mod pods;
pub mod poster;
pub mod press;
pub mod question;
pub mod raft;
pub mod records;
#[cfg(test)]
mod reference;
pub mod restore;
pub mod routes;
pub mod scaler;
pub mod scene;
pub mod schedule;
pub mod seating;
pub mod selecting;
pub mod shapes;
pub mod state;
pub mod still;
pub mod store;
pub mod subject;
pub mod switches;
pub mod timeline;
pub mod waterfall;
pub mod way_back;
mod workers;
