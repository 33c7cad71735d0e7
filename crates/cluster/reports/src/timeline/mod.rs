//! What the timeline shows of Kubernetes.

pub mod survey;
pub mod witness;
