//! Reads the stored objects of Kubernetes for the other reports.

pub(crate) mod causes;
pub mod completion;
pub(crate) mod naming;
pub(crate) mod objects;
pub(crate) mod registry;
pub(crate) mod routing;
pub(crate) mod services;
