//! The exams that labs prepare for, their domains, and the tasks of the mock exam.

mod draw;
mod pool;
mod task;
mod values;

pub use draw::{Drawn, draw};
#[cfg(not(target_family = "wasm"))]
pub(crate) use pool::MEMBERS;
pub use pool::{Pool, SETTLE};
pub(crate) use task::misses;
pub use task::{Task, World, parse_task};
#[cfg(not(target_family = "wasm"))]
pub(crate) use task::{check, with_body};
pub use values::{Values, mix};
pub(crate) use values::{is_plain, placeholders};

/// A domain of an exam.
pub struct Domain {
    /// The id in a lab's header: the exam, a hyphen and a word.
    pub id: &'static str,
    pub exam: &'static str,
    /// The name in the curriculum.
    pub name: &'static str,
    /// The share of the exam in percent, according to the curriculum.
    pub weight: u32,
}

const fn domain(id: &'static str, exam: &'static str, name: &'static str, weight: u32) -> Domain {
    Domain { id, exam, name, weight }
}

/// The domains of the curricula, sorted by weight within each exam.
pub const DOMAINS: [Domain; 10] = [
    domain("cka-troubleshooting", "CKA", "Troubleshooting", 30),
    domain("cka-cluster", "CKA", "Cluster Architecture, Installation and Configuration", 25),
    domain("cka-networking", "CKA", "Services and Networking", 20),
    domain("cka-workloads", "CKA", "Workloads and Scheduling", 15),
    domain("cka-storage", "CKA", "Storage", 10),
    domain("ckad-environment", "CKAD", "Application Environment, Configuration and Security", 25),
    domain("ckad-build", "CKAD", "Application Design and Build", 20),
    domain("ckad-deployment", "CKAD", "Application Deployment", 20),
    domain("ckad-networking", "CKAD", "Services and Networking", 20),
    domain("ckad-observability", "CKAD", "Application Observability and Maintenance", 15),
];

/// The difficulty levels of labs.
pub const LEVELS: [&str; 3] = ["easy", "medium", "hard"];
