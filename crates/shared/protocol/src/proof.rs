//! What the proof of a lab, a task, an incident or a drill does to a world of its own. None of this is an input.

use crate::trial::{Outcome, Trial};
use crate::{Fault, LabSetup};
use serde::{Deserialize, Serialize};

/// One step of a proof. No time passes between two of them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Action {
    /// Prepares a world in place of the current one.
    Open { seed: u64, setup: LabSetup },
    /// Lets this many microseconds pass.
    Pass(u64),
    /// Types commands, and waits for the prompt. The outcome has their output.
    Type(String),
    /// Presses a button of the diagram.
    Press { component: String, fault: Fault },
    /// Runs a check in a fork. The outcome has its verdict.
    Check(String),
    /// Tries a line in a fork.
    Try(Trial),
    /// Asks what the judge has to know. The outcome has the response.
    Compare(crate::comparison::Request),
}

/// Why an action or a claim has failed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failure {
    pub reason: String,
    /// What the commands have printed.
    pub output: String,
}

impl From<String> for Failure {
    fn from(reason: String) -> Self {
        Self { reason, output: String::new() }
    }
}

/// The result of an [`Action`].
pub type Report = Result<Outcome, Failure>;
