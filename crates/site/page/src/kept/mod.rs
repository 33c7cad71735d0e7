//! What a running lab, incident or exam keeps of the content, so that a deployment does not change the exercise.

pub mod exam;
pub mod incident;
pub mod lab;
mod markup;

use protocol::{Preparation, Session};

/// The session without the content that it keeps, for which a link has no room.
pub fn without_content(mut session: Session) -> Session {
    if let Some(lab) = &mut session.lab {
        lab.steps.retain(|step| !matches!(step, Preparation::Goal { .. } | Preparation::Stock(_)));
    }
    session
}
