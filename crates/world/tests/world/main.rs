//! Tests of whole worlds.

mod at_work;
mod bare_nodes;
mod border;
mod decisions;
mod deployment;
mod drills;
mod etcd_program;
mod exercise;
mod high_availability;
mod inside;
mod kubernetes;
mod nodes;
mod programs;
mod rewind;
mod sessions;
mod stored;
mod story;
mod trace_hash;
mod world;
