//! Programs that supervise others: `systemctl` with its journal, and the kubelet with static pods. A supervised program
//! is a process without a terminal. Its state is stored in files under `/run` and `/var/log`, as far as the tools
//! display it.

pub(crate) mod crictl;
pub(crate) mod ctr;
pub(crate) mod dmesg;
pub(crate) mod executor;
pub(crate) mod journalctl;
pub(crate) mod kubelet;
mod node;
pub(crate) mod systemctl;
mod unit;

pub(crate) use node::Node;
