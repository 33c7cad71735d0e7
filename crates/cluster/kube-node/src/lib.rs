//! What runs on every node: the kubelet, kube-proxy, systemd, containerd, and the host with its kernel and network.

#![forbid(unsafe_code)]

mod containerd;
pub mod host;
pub mod kubelet;
mod listeners;
pub mod proxy;
mod systemd;
mod toml;

pub use containerd::{Containerd, containerd_config};
pub use systemd::Systemd;
