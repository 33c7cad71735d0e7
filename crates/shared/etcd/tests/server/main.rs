//! Tests of clusters of members, through their messages.

mod common;
mod compaction;
mod core;
mod details;
mod faults;
mod members;
mod storm;
mod streams;
