//! Starting and stopping processes: by a button, by an operation of a lab, or by a program of the learner.

pub(crate) mod hosted;
pub(crate) mod operations;
pub(crate) mod supervised;
