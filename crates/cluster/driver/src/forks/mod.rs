//! What runs in a fork, and so changes nothing: checks, trials, comparisons and questions about files.

pub(crate) mod bench;
pub(crate) mod check;
pub(crate) mod comparison;
pub(crate) mod files;
mod own_files;
pub(crate) mod trial;
