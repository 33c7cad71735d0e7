//! A fault in short, for a tip.

use crate::blame::Proof;
use crate::case::Answer;
use crate::verdict::{State, Verdict};
use crate::wording;
use protocol::Why;

/// A fault as the rules see it, without experiments.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The whole chain of causes.
    pub why: Why,
    /// The deepest cause, in up to three sentences that can stand alone. It names no change.
    pub cause: String,
    pub origin: Origin,
}

/// Whose change is behind a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// The chain names only your own changes.
    Learner,
    /// It names a change by the setup of a lab or an incident.
    Setup,
    /// It names no change.
    Unknown,
}

impl Finding {
    /// `None` if the answer has no fault, or one that ends by itself. Its changes are worded as suspicions.
    pub(crate) fn of(answer: &Answer) -> Option<Self> {
        answer.blamed().for_each(|blamed| blamed.proof.set(Proof::Open));
        Self::of_record(answer)
    }

    /// Like [`Finding::of`], for an answer whose changes are on record.
    pub(crate) fn of_record(answer: &Answer) -> Option<Self> {
        if answer.verdict.is_fine() || matches!(answer.verdict, Verdict::Object(_, State::Replacement)) {
            return None;
        }

        let origin = match answer.blamed().next() {
            None => Origin::Unknown,
            Some(_) if answer.blamed().any(|blamed| blamed.author.is_setup()) => Origin::Setup,
            Some(_) => Origin::Learner,
        };
        Some(Self { cause: wording::cause(answer)?, why: wording::answer(answer), origin })
    }
}
