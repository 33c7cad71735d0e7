//! The programs with which tutorials begin. `minikube` and `kind` create no cluster: they prepare the simulated one by
//! running `kubectl`, `ssh` and `podman`, as you could. `xdg-open` is the browser.

#![forbid(unsafe_code)]

mod addons;
mod browser;
mod cluster;
mod kind;
mod minikube;

use program::Tool;

pub use kind::record::{NodeContainer, node_containers};

/// Kubarium's own transport for `podman push`, which gives the files of an image to the nodes without a registry.
pub const TO_NODES: &str = "nodes:";

/// The tools of this crate.
pub static TOOLS: &[Tool] = &[
    Tool::new(&["kind"], |process, _| Box::pin(async move { kind::run(&process).await })).on_learners_machine(),
    Tool::new(&["minikube"], |process, _| Box::pin(async move { minikube::run(&process).await })).on_learners_machine(),
    Tool::new(&["xdg-open"], |process, _| Box::pin(async move { browser::run(&process).await })).on_learners_machine(),
];
