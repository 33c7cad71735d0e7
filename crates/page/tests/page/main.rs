//! Tests of the core.

mod console;
mod readline;
mod room;
mod worker;
