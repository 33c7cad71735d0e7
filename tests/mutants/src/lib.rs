//! Mutation testing: makes one small mistake at a time, and checks that a test fails.
//!
//! `cargo-mutants` lists the mistakes. It would compile each of them separately, which takes minutes here. Instead, a
//! copy of the project contains a sample behind switches (R. Untch, "Mutation analysis using mutant schemata",
//! 1993). The copy is compiled once. A first run of the tests records which switches each test reaches, and a mutant
//! then runs only those tests.

#![forbid(unsafe_code)]

pub mod changes;
pub mod compile;
pub mod copy;
mod lister;
pub mod listing;
pub mod parts;
mod process;
pub mod report;
mod rewrite;
mod sites;
pub mod switch;
pub mod trial;

/// A result whose error says what failed, in words for the person who runs the command.
pub type Result<T> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;
