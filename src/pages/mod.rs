//! The pages, which decide what stands beside their text.

pub mod app;
mod author;
mod dialogs;
mod drills;
mod experiments;
mod header;
mod learning;
mod notes;
mod practice;
mod shelf;
mod workbench;
