//! The way through a track: where the end of a note or a lab leads, and what following a link records.

use crate::store::kinds::learning::Record;
use crate::today::{History, TrackProgress};
use lesson::track::{Outline, Step};

/// What following a link changes in the learner's record.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Following {
    /// The track that the learner follows from then on.
    track: Option<String>,
    /// The ids of the steps that count as finished.
    finished: Vec<String>,
}

impl Following {
    /// A link to a step chooses its track. A page that is no note or lab counts as done when it is opened.
    pub fn step(track: &Outline, step: &Step) -> Self {
        let finished = Vec::from_iter((step.id != step.path).then(|| step.id.clone()));
        Self { track: Some(track.slug.clone()), finished }
    }

    pub fn apply(&self, record: &mut Record) {
        if let Some(track) = &self.track {
            record.track.clone_from(track);
        }
        self.finished.iter().for_each(|step| record.finish(step));
    }
}

/// Where the end of a note or a lab leads.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Onward {
    /// The page is a step of the followed track.
    InTrack(Position),
    /// The learner follows this track, and has left it.
    BackTo(Outline),
    /// The learner follows no track, and these contain the page.
    Offers(Vec<Outline>),
}

/// The open page in the followed track.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Position {
    pub track: Outline,
    /// Counted from 1.
    pub number: usize,
    /// `None` if no other step is open.
    pub next: Option<Step>,
    /// What going on records.
    pub following: Following,
}

impl Onward {
    /// `path` is the address of the page below the site's base.
    pub fn from_page(path: &str, tracks: &[Outline], history: &History) -> Self {
        let Some(mut progress) = history.followed(tracks) else {
            let has_page = |track: &&Outline| track.steps.iter().any(|step| step.path == path);
            return Self::Offers(tracks.iter().filter(has_page).cloned().collect());
        };
        let TrackProgress { track, .. } = progress;
        let Some(index) = progress.position(path) else { return Self::BackTo(track.clone()) };

        progress.done[index] = true;
        let next = progress.open_from(index);
        let mut following = next.map(|step| Following::step(track, step)).unwrap_or_default();
        // A lab is only finished by solving it.
        following.finished.extend(Some(track.steps[index].id.clone()).filter(|id| id.starts_with("notes/")));

        Self::InTrack(Position { track: track.clone(), number: index + 1, next: next.cloned(), following })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tracks() -> Vec<Outline> {
        let step = |(id, path): (&str, &str)| Step { id: id.to_owned(), path: path.to_owned(), title: String::new() };
        let steps = [("notes/pods", "notes/pods"), ("labs/scale", "labs/scale"), ("cka/exam", "exam")].map(step);
        vec![Outline { slug: "cka".to_owned(), title: "CKA".to_owned(), steps: steps.to_vec() }]
    }

    fn history(track: &str, done: &[&str]) -> History {
        let done = done.iter().map(|step| (*step).to_owned()).collect();
        History { learning: Record { track: track.to_owned(), done, ..Record::default() }, solved_labs: Vec::new() }
    }

    /// The path of the next step, and the steps that are done after going there.
    fn go_on(path: &str, mut history: History) -> (String, Vec<String>) {
        let Onward::InTrack(position) = Onward::from_page(path, &tracks(), &history) else {
            panic!("not in the track")
        };
        position.following.apply(&mut history.learning);
        (position.next.unwrap().path, history.learning.done)
    }

    #[test]
    fn going_on_finishes_a_note_and_a_plain_page_but_no_lab() {
        assert_eq!(go_on("notes/pods", history("cka", &[])), ("labs/scale".into(), vec!["notes/pods".into()]));
        assert_eq!(go_on("labs/scale", history("cka", &[])), ("exam".into(), vec!["cka/exam".into()]));
    }

    #[test]
    fn after_the_last_open_step_comes_one_that_was_skipped() {
        assert_eq!(go_on("labs/scale", history("cka", &["cka/exam"])).0, "notes/pods");
    }

    #[test]
    fn a_page_outside_the_followed_track_leads_back_and_a_newcomer_is_offered_tracks() {
        let onward = |path, track| Onward::from_page(path, &tracks(), &history(track, &[]));

        assert_eq!(onward("notes/raft", "cka"), Onward::BackTo(tracks().remove(0)));
        assert_eq!(onward("notes/pods", ""), Onward::Offers(tracks()));
        assert_eq!(onward("notes/raft", ""), Onward::Offers(Vec::new()));
    }
}
