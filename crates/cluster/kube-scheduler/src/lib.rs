//! kube-scheduler, which assigns a node to each pod and explains its decisions.

#![forbid(unsafe_code)]

mod actor;
mod allocator;
mod cycle;
mod decisions;
mod devices;
mod filters;
mod nodes;
mod preempt;
mod profiles;
mod queue;
mod resources;
mod scores;
mod terms;
#[cfg(test)]
mod tests;
mod words;

pub use actor::{Config, Scheduler};
