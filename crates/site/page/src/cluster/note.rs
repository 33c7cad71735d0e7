//! What notes need of the cluster: one of their own for steps, the steps that are done in it, and the blocks that have run.

use super::handover::Held;
use super::keeper::{Keeper, Standing};
use super::queue::Source;
use super::{Cluster, Phase, wording};
use crate::session::Record;
use crate::store::kinds::learning;
use crate::store::{Browser, Entry, Origin, Store};
use protocol::{Input, LabSetup, Session};

/// The cluster of a note with steps. It is prepared like that of a lab, but is no exercise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NoteCluster {
    /// The title of the note.
    pub title: String,
    pub setup: LabSetup,
}

impl NoteCluster {
    /// Whether a session has begun for this note, even in a release with another setup.
    pub fn owns(&self, session: &Session) -> bool {
        session.lab.as_ref().is_some_and(|lab| lab.name == self.setup.name)
    }

    /// The stored session of the note, or a new one if the store has none.
    pub(super) fn keeper(&self, store: &Store<impl Browser>) -> Keeper {
        let entry = Entry::new(self.setup.name.clone(), self.title.clone(), Origin::Own);
        let session = Session::of_lab(store.browser().random(), self.setup.clone()).with_alias_k();
        Keeper::new(entry, Record::of(session), Standing::Awaited)
    }
}

impl<B: Browser> Cluster<'_, B> {
    /// The slug of the note to which the cluster belongs.
    pub fn note(&self) -> Option<&str> {
        self.session().lab.as_ref()?.note()
    }

    /// The record of learning. Each call parses it.
    pub fn learning(&self) -> learning::Record {
        learning::Record::read(self.store)
    }

    /// Changes the record of learning.
    pub fn learn(&mut self, change: impl FnOnce(&mut learning::Record)) {
        // The next round tries again.
        if !learning::Record::change(self.store, change) {
            self.store_soon();
        }
    }

    /// A number that differs for each world on this page; `None` unless it is ready.
    pub(crate) fn ready_world(&self) -> Option<u64> {
        (self.state.phase == Phase::Ready).then_some(self.runs)
    }

    /// Turns to the cluster of a note, unless an exam is running.
    pub(crate) fn open_note(&mut self, note: &NoteCluster) {
        if self.keeper.is_in_exam {
            self.state.notice = Some(wording::in_exam());
            return;
        }

        self.switch(self.keeper_of_note(note));
        self.wake();
    }

    /// Returns the open cluster of a note or a lab to its starting state, and keeps a copy of the work in it.
    pub(crate) fn restart_steps(&mut self, setup: LabSetup) {
        if !self.can_replace_session() {
            return self.hold(Held::RestartSteps(setup));
        }

        let has_work = self.is_touched();
        self.start_over(setup);
        self.state.notice = has_work.then(wording::started_fresh);
    }

    /// Gives an input with which the page does a step. An outdated tab catches up instead, because the step may be done.
    pub(crate) fn make_move(&mut self, input: Input) {
        if !self.keeper.may_write() {
            return self.hold(Held::Move(input));
        }

        self.run.moves.push(input.clone());
        match input {
            Input::Submit { text, .. } => {
                self.guard_files();
                self.admit(self.line(text));
            }
            _ => self.admit(input),
        }
    }

    /// Stores with the session that a step is done.
    pub(crate) fn finish_step(&mut self, id: &str) {
        self.keeper.record.finish_step(id);
        self.begin_comparison();
        self.prepare_next_chapter();
        self.store_soon();
    }

    /// Stores with the session what help its steps have had.
    pub(crate) fn store_tries(&mut self, tries: &impl crate::provenance::Section) {
        self.keeper.record.write_section(tries);
        self.store_soon();
    }

    /// Has the console hide its output so far.
    pub(crate) fn clear_console(&mut self) {
        self.state.clears += 1;
    }

    /// See [`Browser::today`].
    pub(crate) fn today(&self) -> u32 {
        self.store.browser().today()
    }

    /// Runs the script of a block. If an earlier run has not been cleaned up, its objects would be in the way.
    pub fn run_block(&mut self, script: String, clean_up: Option<String>) {
        self.state.notice.take_if(|notice| notice.is_news());
        if let Some(clean_up) = clean_up.filter(|clean_up| self.has_leftovers(&script, clean_up)) {
            self.add_to_queue(clean_up, Source::Block);
        }
        self.add_to_queue(script, Source::Block);
    }

    /// Whether a script waits for the prompt.
    pub(crate) fn is_queued(&self, script: &str) -> bool {
        self.queue.iter().any(|queued| queued.text == script)
    }

    fn has_leftovers(&self, script: &str, clean_up: &str) -> bool {
        let inputs = self.session().log.iter().map(|logged| &logged.input).chain(&self.run.unconfirmed);
        let typed = inputs.filter_map(|input| if let Input::Submit { text, .. } = input { Some(text) } else { None });

        // Earlier releases have submitted a clean-up together with the script.
        let queued = self.queue.iter().map(|queued| &queued.text);
        let latest = typed.chain(queued).rfind(|text| text.ends_with(script) || *text == clean_up);
        latest.is_some_and(|text| text != clean_up)
    }
}
