//! Other people's pages and labs in steps: what their blocks mean, and in which terminal they run.
//!
//! The Run buttons, the site's labs in steps, `kubarium check` and the proof of the notes all use these rules, which
//! `docs/embed.md` describes for authors. Nothing here reads a file or talks to a world.

#![forbid(unsafe_code)]

pub mod blocks;
mod boxes;
pub mod compare;
mod folder;
pub mod foreign;
mod killercoda;
mod markdown;
mod names;
pub mod notes;
pub mod play;
pub mod release;
mod render;
pub mod runner;
pub mod scenario;
pub mod scripts;
mod statement;
mod tags;
mod unmarked;

pub use folder::{FILE_MAX, Folder, Mistake};
pub use unmarked::unmarked_blocks;
