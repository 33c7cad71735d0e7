//! What a fork without any undone change has shown.

use super::say;
use crate::case::{Link, Purpose};
use crate::inquest::Cause;
use protocol::Step;

impl Link for Cause {
    fn purpose(&self) -> Purpose {
        Purpose::Aside
    }

    fn step(&self) -> Step {
        say(match self {
            Self::EndsByItself => "In a copy of the cluster, the fault ends by itself within two minutes.",
            Self::EndsWithNewPods => "In a copy of the cluster, the fault ends once the failing pods are replaced.",
            Self::Lasts => "In a copy of the cluster, this has not ended after almost two minutes.",
        })
    }
}
