//! Incidents: an application with faults, of which you only get the symptoms.
//!
//! The files in `content/incidents` form a [`Stock`]. From it, a [`Ticket`] draws an [`Incident`], which runs like a lab.

mod choose;
mod draw;
#[cfg(not(target_family = "wasm"))]
pub(crate) mod files;
mod hints;
mod stock;
mod ticket;

pub use draw::Incident;
pub use stock::{Application, Distraction, Fault, PartCheck, Stock, System};
pub use ticket::{LEVELS, Ticket};

/// The [`System::parts`] of a system that names none, from the front of the application to the foundation of the cluster.
pub const PARTS: [&str; 8] = ["web", "worker", "api", "db", "namespace", "network", "node", "control-plane"];

/// The subjects of faults. `basics` has those that need no more than the track "Run an application" teaches. The address
/// `incidents?area=basics` only offers the faults of that area.
pub const AREAS: [&str; 10] = [
    "basics",
    "workloads",
    "network",
    "storage",
    "permissions",
    "releases",
    "scaling",
    "nodes",
    "control-plane",
    "etcd",
];
