//! The description of a stand-in, which runs in place of a program that Kubarium does not have.

use serde::{Deserialize, Serialize};

/// The start of the annotations with which a pod describes its application.
pub const STAND_IN: &str = "stand-in.kubarium/";

/// What the stand-in of a container does. Times are in microseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StandIn {
    pub ports: Vec<u16>,
    /// The time before it listens.
    pub startup: u64,
    /// The bytes that it allocates.
    pub memory: u64,
    /// The time after its start-up at which it ends, and its exit code; `None` if it runs until it is stopped.
    pub end: Option<(u64, i32)>,
    /// Its HTTP responses: path, status and body. Without any, it answers every path.
    pub responses: Vec<(String, u16, String)>,
    /// The hosts and ports that it connects to at its start.
    pub needs: Vec<(String, u16)>,
    /// The annotations whose values cannot be read, each with the form that it needs.
    pub mistakes: Vec<(String, String)>,
}
