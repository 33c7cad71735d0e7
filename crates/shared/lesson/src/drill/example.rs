//! A drill as a line of a cheat sheet.

use serde::{Deserialize, Serialize};

/// The file under `content/` with the examples, one JSON object in each line. `kubarium drills --examples` prints it,
/// so that building the site does not have to compile and run the simulator.
pub const EXAMPLES_FILE: &str = "drills/examples.jsonl";

/// A drill with fixed values, and what its model answer prints.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Example {
    /// The id of the drill.
    pub id: String,
    /// Plain text, with code between backticks.
    pub task: String,
    pub command: String,
    /// The first lines of both streams.
    pub output: Vec<String>,
    pub omitted_lines: usize,
    /// What Kubarium has said about its own gaps.
    pub notices: Vec<String>,
    /// Whether the command runs until you interrupt it.
    pub keeps_running: bool,
}
