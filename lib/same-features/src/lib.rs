//! A crate without code, whose manifest gives shared dependencies the same features in every native build.
//!
//! Cargo only unifies the features of the packages that a command selects. Without this crate, `cargo test -p A` and
//! `cargo test -p B` would get different builds of `serde`, and so each would compile the whole simulator. Libraries
//! name it as a development dependency, which keeps it out of the wasm modules.

#![forbid(unsafe_code)]
