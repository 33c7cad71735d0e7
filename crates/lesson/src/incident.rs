//! Incidents: an application with faults, of which you only get the symptoms.
//!
//! The files in `content/incidents` form a [`Stock`]. From it, a [`Ticket`] draws an [`Incident`], which runs like a lab.

mod draw;
#[cfg(not(target_family = "wasm"))]
pub(crate) mod files;
mod stock;

pub use draw::{CAUSES, Incident, LEVELS, Ticket};
pub use stock::{Application, Distraction, Fault, Stock, System};

/// What a fault can damage, from the front of the application to the foundation of the cluster. An incident has at
/// most one fault for each part, and applies them in this order, so that none hides the cause of a later one.
pub const PARTS: [&str; 8] = ["web", "worker", "api", "db", "namespace", "network", "node", "control-plane"];

/// The subjects of faults. `basics` has those that need no more than the track "From zero" teaches. The address
/// `incidents?area=basics` only offers the faults of that area.
pub const AREAS: [&str; 8] =
    ["basics", "workloads", "network", "storage", "permissions", "nodes", "control-plane", "etcd"];
