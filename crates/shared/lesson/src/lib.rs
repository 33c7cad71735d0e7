//! The content format: notes, run blocks, figures, quizzes, labs, the glossary and the component descriptions.
//!
//! Authors write Markdown. This crate parses each file into plain values ([`Note`], [`Lab`], [`Glossary`],
//! [`Components`], [`Tour`]), which the site displays, the prerenderer converts to HTML, and the tests check. It uses
//! no browser types. Raw HTML in a file is never passed through: it is displayed as text and reported as a warning.
//!
//! The build reads and checks the whole folder ([`folder::read`]) and writes each page as HTML, which the browser
//! fetches when the page is opened. The first load only contains the [`Index`].

#![forbid(unsafe_code)]

mod attempt;
mod block;
pub mod chapter;
mod component;
pub mod data;
pub mod drill;
mod error;
pub mod exam;
mod fence;
mod figure;
#[cfg(not(target_family = "wasm"))]
pub mod folder;
mod front;
mod functions;
mod glossary;
pub mod goals;
mod hints;
pub mod html;
pub mod incident;
mod index;
pub mod judge;
mod lab;
pub mod lab_list;
pub mod lab_page;
mod markdown;
pub mod moved;
mod note;
pub mod outdated;
pub mod output;
pub mod overview;
pub mod proof;
pub mod question;
pub mod releases;
pub mod scene;
pub mod search;
mod sections;
pub mod shared;
pub mod site;
pub mod spotlight;
pub mod step;
pub mod syllabus;
mod text;
mod tools;
mod tour;
pub mod track;
pub mod trial;
mod variant;
pub mod wrapping;

pub use attempt::Attempt;
pub use block::{Align, Block, Callout, Choice, Inline, Live, Prediction, Quiz, Reference, Run, Target};
pub use component::{Component, Components, parse_components};
pub use error::ParseError;
pub use figure::Figure;
pub use glossary::{Glossary, Term, parse_glossary};
pub use hints::{HintGroup, HintLadder};
pub use index::{Index, IndexEntry, IndexSection};
pub use lab::{Lab, Move, parse_lab};
pub use note::{FormerId, Note, is_lesson, parse_note, slug_from_path};
pub use text::{block_text, inline_text, plain_text, slugify, unix_text};
pub use tools::Tools;
pub use tour::{Step, Tour, parse_tour};

/// The maximum size of a file in bytes. A note has a few kilobytes, so anything near this limit is a mistake.
pub const MAX_FILE_BYTES: usize = 256 * 1024;
