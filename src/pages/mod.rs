//! The pages, which decide what stands beside their text.

mod app;
mod author;
mod banner;
mod design;
mod dialogs;
mod drills;
mod header;
mod learning;
mod notes;
mod own_notes;
mod practice;
mod questions;
mod routes;
mod scenes;
mod shelf;
mod startup;
mod workbench;

pub use app::App;
