//! The defaults of a LimitRange.

use super::words::{describe, title};
use super::{notes, say, show};
use crate::case::{Link, Purpose};
use crate::defaults::Defaulted;
use protocol::Step;

impl Link for Defaulted {
    fn purpose(&self) -> Purpose {
        Purpose::Detail
    }

    fn note(&self) -> Option<&'static str> {
        Some(notes::LIMITS)
    }

    fn step(&self) -> Step {
        let amount = self.amount.name();
        match &self.range {
            Some(range) => show(
                format!("That {amount} is the default of {}, for containers without their own.", title(range)),
                describe(range),
            ),
            None => say(format!("That {amount} was the default of a LimitRange, and stays until the pod is replaced.")),
        }
    }
}
