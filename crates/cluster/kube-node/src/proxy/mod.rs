//! kube-proxy, which converts Services and EndpointSlices to packet filter rules of its node (`pkg/proxy/iptables`).
//!
//! It runs in a container of the DaemonSet's pod, so it only works while the node's host reports the container as
//! running. The rules belong to the kernel and stay when kube-proxy ends.

mod actor;
mod build;
pub(crate) mod metrics;
mod names;

pub use actor::{Config, Proxy};
pub use build::build;
pub use metrics::asks_for_metrics;
