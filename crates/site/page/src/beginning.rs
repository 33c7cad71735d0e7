//! Where a chapter begins in its session. The log first has the author's solutions of the earlier chapters, so a link, a
//! replay and an earlier release need to know nothing of chapters.

use crate::provenance::Section;
use lesson::chapter::ONE_PAGE;
use protocol::{Input, LabSetup, Logged, Session, record::Author};
use serde::{Deserialize, Serialize};

/// All chapters have this seed, so that pods keep their names from one to the next.
const SEED: u64 = 1;

/// What a session of a note in chapters has before your work. It is stored, so its encoding cannot change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Beginning {
    /// The ID of the chapter, or [`ONE_PAGE`].
    pub chapter: String,
    /// How many of the session's first ticks and inputs are the author's.
    pub steps: usize,
    pub inputs: usize,
    /// The world time in microseconds.
    pub at: u64,
}

impl Section for Beginning {
    const TAG: u32 = 22;
}

impl Beginning {
    /// That of a chapter whose earlier steps have not run yet.
    pub fn unprepared(chapter: &str, steps: usize) -> Self {
        Self { chapter: chapter.to_owned(), steps, inputs: 0, at: 0 }
    }

    /// That of any session, within its log and its time. Outside a chapter, nothing comes before your work.
    pub fn of(session: &Session) -> Self {
        let stored = Self::read(session).unwrap_or_default();
        // A start from disks begins a new log.
        let logged = if session.first_disks().is_some() { 0 } else { session.log.len() };
        Self { inputs: stored.inputs.min(logged), at: stored.at.min(session.now), ..stored }
    }

    /// A session without inputs that has this beginning.
    pub fn session(&self, setup: LabSetup) -> Session {
        let mut session = Session::of_lab(SEED, setup).with_alias_k();
        self.write(&mut session);
        session
    }
}

/// The inputs since the beginning.
pub fn own_inputs(session: &Session) -> &[Logged] {
    &session.log[Beginning::of(session).inputs..]
}

/// Whether the page has filled `~/earlier` with this input, which is therefore no work of yours.
pub fn brings_earlier_files(session: &Session, logged: &Logged) -> bool {
    matches!(logged.input, Input::Files(_)) && session.author_of(logged) == Author::Page
}

/// The ID of the chapter to which a session belongs; `None` for a whole note, and for any other cluster.
pub fn chapter_of(session: &Session) -> Option<String> {
    Beginning::read(session).map(|beginning| beginning.chapter).filter(|chapter| chapter != ONE_PAGE)
}

/// The ID in the store of the current attempt at a note, or at its chapter.
pub fn attempt_id(note: &LabSetup, session: &Session) -> String {
    match chapter_of(session) {
        Some(chapter) => format!("{}#{chapter}", note.name),
        None => note.name.clone(),
    }
}

/// A new attempt at the lab, note or chapter of an earlier one. A chapter does not use the seed.
pub fn next_attempt(earlier: &Session, setup: LabSetup, seed: u64) -> Session {
    match Beginning::read(earlier) {
        Some(Beginning { chapter, steps, .. }) => Beginning::unprepared(&chapter, steps).session(setup),
        None => Session::of_lab(seed, setup).with_alias_k(),
    }
}
