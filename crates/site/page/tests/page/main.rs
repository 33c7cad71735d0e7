//! Tests of the core.

mod advice;
mod attempts;
mod breakage;
mod console;
mod disks;
mod drills;
mod flows;
mod follow;
mod inputs;
mod limits;
mod moved;
mod navigation;
mod questions;
mod reading;
mod readline;
mod recovery;
mod room;
mod sessions;
mod stored;
mod stories;
mod tab;
mod today;
mod track;
mod visitor;
mod window;
mod worker;
