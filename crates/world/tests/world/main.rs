//! Tests of whole worlds.

mod at_work;
mod bare_nodes;
mod basics;
mod checkpoints;
mod debrief;
mod decisions;
mod deployment;
mod drills;
mod etcd_program;
mod files;
mod high_availability;
mod inside;
mod kubernetes;
mod lab;
mod nodes;
mod notices;
mod objects;
mod outside;
mod programs;
mod remote_machine;
mod rewind;
mod sessions;
mod stored;
mod story;
mod trace_hash;
mod why;
