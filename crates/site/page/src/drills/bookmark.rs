//! Your place in an unfinished round, which a tab keeps across a reload. The grades are stored without it.

use super::{Grade, Mode, Purpose, Recap, Turn};
use base64::{Engine, engine::general_purpose::STANDARD};
use lesson::drill::Drills;
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize)]
pub(super) struct Bookmark {
    /// The local day since 1970. On another one, other drills are due.
    pub day: u32,
    pub mode: Mode,
    pub position: usize,
    pub turns: Vec<KeptTurn>,
}

impl Bookmark {
    pub fn to_text(&self) -> String {
        STANDARD.encode(protocol::encode(self).unwrap_or_default())
    }

    pub fn from_text(text: &str) -> Option<Self> {
        protocol::decode(&STANDARD.decode(text).ok()?).ok()
    }
}

#[derive(Serialize, Deserialize)]
pub(super) struct KeptTurn {
    drill: String,
    purpose: Purpose,
    grade: Option<Grade>,
    recap: Option<Recap>,
}

impl KeptTurn {
    pub fn of(turn: &Turn) -> Self {
        Self { drill: turn.drill.id.clone(), purpose: turn.purpose, grade: turn.grade, recap: turn.recap() }
    }

    /// `None` if a deployment has removed its drill.
    pub fn restore(self, drills: &Drills) -> Option<Turn> {
        let entry = drills.for_round(&self.drill).into_iter().find(|(_, drill)| drill.id == self.drill)?;
        Some(Turn { grade: self.grade, kept_recap: self.recap, ..Turn::new((entry, self.purpose)) })
    }
}
