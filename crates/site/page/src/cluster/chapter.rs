//! Gives each chapter of a note its own cluster. A spare worker rehearses the next one, and takes the place of the
//! page's worker when you get there.

use super::fitting::{Fitting, Next};
use super::keeper::{Keeper, Standing};
use super::rehearsal::{Progress, Rehearsal};
use super::worker::Worker;
use super::{Cluster, Effect, Module, Need, NoteCluster, Phase};
use crate::beginning::{self, Beginning};
use crate::provenance::{Provenance, Section};
use crate::session::{Course, Record};
use crate::store::{Browser, Draft, Entry, Origin, Store, Trouble};
use lesson::chapter::{Chapter, ONE_PAGE};
use lesson::step::Task;
use protocol::{FromWorld, Session, ToWorld};
use std::sync::Arc;

/// A note in chapters. Its methods name a chapter by its index, and the note as one page by `None`.
#[derive(Debug, PartialEq, Eq)]
pub struct Book {
    pub note: NoteCluster,
    pub chapters: Vec<Chapter>,
    /// Those of all its steps.
    pub tasks: Vec<Task>,
    /// See [`lesson::Note::carried_file`].
    pub carried_file: Option<String>,
}

/// What the page has to do with the spare worker.
#[derive(Debug)]
pub enum Spare {
    /// Start one in place of the present one. Its messages go to [`Cluster::receive_from_spare`].
    Spawn(Module),
    Send(Box<ToWorld>),
    /// End the page's worker, and go on with this one.
    Promote,
    End,
}

/// The note in chapters that the page has shown last.
#[derive(Default)]
pub(super) struct Chapters {
    book: Option<Arc<Book>>,
    open: Option<usize>,
    /// What the spare worker does, with the index of its chapter.
    ahead: Option<(usize, Rehearsal)>,
}

impl Book {
    /// The chapter to which a session belongs.
    pub fn chapter_of(&self, session: &Session) -> Option<usize> {
        let id = beginning::chapter_of(session).filter(|_| self.note.owns(session))?;
        self.chapters.iter().position(|chapter| chapter.id == id)
    }

    /// The chapter with the step of this index. After the last step, you are still in the last chapter.
    pub fn chapter_at(&self, step: usize) -> Option<usize> {
        self.chapters.iter().rposition(|chapter| chapter.steps.start <= step)
    }

    /// The ID in the store of the current attempt at a chapter.
    pub(super) fn stored_id(&self, chapter: usize) -> String {
        beginning::attempt_id(&self.note.setup, &self.first_session(Some(chapter)))
    }

    pub(super) fn first_session(&self, chapter: Option<usize>) -> Session {
        let beginning = match chapter.map(|index| &self.chapters[index]) {
            Some(chapter) => Beginning::unprepared(&chapter.id, chapter.steps.start),
            None => Beginning::unprepared(ONE_PAGE, 0),
        };
        beginning.session(self.note.setup.clone())
    }

    fn keeper(&self, chapter: Option<usize>) -> Keeper {
        let session = self.first_session(chapter);
        let entry = Entry::new(beginning::attempt_id(&self.note.setup, &session), self.note.title.clone(), Origin::Own);
        Keeper::new(entry, Record::of(session), Standing::Awaited)
    }

    fn rehearsal(&self, chapter: usize) -> Rehearsal {
        Rehearsal::new(self.first_session(Some(chapter)), self.tasks[..self.chapters[chapter].steps.start].to_vec())
    }

    /// Up to release 0.7, a note had one cluster. The chapter in which that stands continues with a copy of it.
    pub(super) async fn inherit(&self, chapter: usize, store: &Store<impl Browser>) -> Result<Option<Draft>, Trouble> {
        let Some(head) = store.head(&self.note.setup.name).await? else { return Ok(None) };
        let last_done = self.tasks.iter().rposition(|task| crate::moved::ticks(&head, &task.id) > 0);
        let stands_in = self.chapter_at(last_done.map_or(0, |step| step + 1));
        if Beginning::read(&head).is_some() || stands_in != Some(chapter) {
            return Ok(None);
        }

        let Some(whole) = store.open(&self.note.setup.name).await? else { return Ok(None) };
        let Some(mut session) = whole.session().cloned() else { return Ok(None) };
        Beginning::unprepared(&self.chapters[chapter].id, 0).write(&mut session);

        let entry = Entry { id: beginning::attempt_id(&self.note.setup, &session), ..whole.entry };
        Ok(Some(Draft { disks: whole.disks, ..Draft::of(entry, Course::of(session), None) }))
    }
}

impl<B: Browser> Cluster<'_, B> {
    /// The page shows the chapter of a note with this index, or with `None`, the note as one page.
    pub fn open_chapter(&mut self, book: &Arc<Book>, chapter: Option<usize>) {
        let is_same_book = self.chapters.book.as_ref() == Some(book);
        let has_turned = is_same_book && self.chapters.open != chapter;
        if !is_same_book {
            self.end_spare();
        }
        self.chapters.book = Some(Arc::clone(book));
        self.chapters.open = chapter;
        self.require(Need::Note(book.note.clone()));

        // A cluster that you or an embedding page have chosen stays until you turn to another chapter.
        let is_outdated = match book.note.owns(self.session()) {
            true => book.chapter_of(self.session()) != chapter,
            false => has_turned && !self.keeper.is_in_exam,
        };
        if is_outdated {
            let next = book.keeper(chapter);
            if book.note.owns(self.session()) {
                self.collect_files(0, next.entry.id.clone());
            }
            self.switch(next);
        }
    }

    /// The stored session of a note or of its open chapter, or a new one if the store has none.
    pub(super) fn keeper_of_note(&self, note: &NoteCluster) -> Keeper {
        match self.chapters.book.as_ref().filter(|book| book.note == *note) {
            Some(book) => book.keeper(self.chapters.open),
            None => note.keeper(self.store),
        }
    }

    /// The chapter to which the open cluster belongs, if the page has its note.
    pub(super) fn chapter(&self) -> Option<(Arc<Book>, usize)> {
        let book = self.chapters.book.clone()?;
        let chapter = book.chapter_of(self.session())?;
        Some((book, chapter))
    }

    /// Whether the open cluster is that of a chapter, and cannot take a line yet.
    pub(super) fn is_preparing_chapter(&self) -> bool {
        self.state.phase != Phase::Ready && self.chapter().is_some()
    }

    /// Whether the open session is that of a chapter whose earlier steps have yet to run.
    pub(super) fn needs_rehearsal(&self) -> bool {
        let earlier_steps = match self.chapter() {
            Some((book, chapter)) => book.chapters[chapter].steps.start,
            None => Beginning::of(self.session()).steps,
        };
        earlier_steps > 0 && self.session().log.is_empty()
    }

    /// Brings a worker to the beginning of the open chapter: the spare one, if that is on its way there.
    pub(super) fn rehearse(&mut self) {
        let Some((book, chapter)) = self.chapter() else {
            // Only the note has the steps, and you have done nothing in this cluster.
            self.worker = Worker::Idle(self.module());
            return self.switch(self.own_cluster());
        };
        self.worker = Worker::Rehearsing;

        if let Some((_, rehearsal)) = self.chapters.ahead.take_if(|(ahead, _)| *ahead == chapter) {
            self.emit(Effect::Spare(Spare::Promote));
            self.follow_rehearsal(rehearsal, Vec::new());
        } else {
            self.end_spare();
            let rehearsal = book.rehearsal(chapter);
            let messages = rehearsal.start();
            self.follow_rehearsal(rehearsal, messages);
        }
    }

    /// Sends the messages of the open chapter's rehearsal, and opens its session once it is finished.
    pub(super) fn follow_rehearsal(&mut self, mut rehearsal: Rehearsal, messages: Vec<ToWorld>) {
        for message in messages {
            self.emit(Effect::Send(Box::new(message)));
        }

        let next = match (&rehearsal.progress, &mut self.run.fitting) {
            (Progress::Starting | Progress::Skipping | Progress::Checking | Progress::Asking, _) => {
                self.state.phase = Phase::Replaying(rehearsal.percent());
                self.run.rehearsal = Some(rehearsal);
                return;
            }
            (_, Some(fitting)) => fitting.go_on(&mut rehearsal),
            (Progress::Failed(reason), None) => return self.fail(reason),
            (Progress::Finished | Progress::Answered(_), None) => self.start_fitting(&mut rehearsal),
        };

        match next {
            Next::Send(messages) => self.follow_rehearsal(rehearsal, messages),
            Next::Open { session, is_reached } => {
                self.keeper.replace(*session);
                self.keeper.record.write_section(&Provenance::current(self.store.browser().build()));
                if !is_reached {
                    self.worker = Worker::Idle(self.module());
                }
                self.start_session();
            }
        }
    }

    /// Goes on with a rehearsal that has reached the open chapter, if its note carries a file.
    fn start_fitting(&mut self, rehearsal: &mut Rehearsal) -> Next {
        let Some(((book, chapter), name)) = self.chapter().zip(self.carried_file()) else {
            return Next::Open { session: Box::new(rehearsal.beginning()), is_reached: true };
        };

        let tasks = book.tasks[book.chapters[chapter].steps.clone()].iter().map(|task| task.drawn(0)).collect();
        let offer = self.run.offer.get_or_insert_default().clone();
        let (fitting, messages) = Fitting::start(&name, offer, tasks, rehearsal);
        self.run.fitting = Some(fitting);
        Next::Send(messages)
    }

    /// Has the spare worker rehearse the chapter after the open one, or ends it if there is none.
    pub(super) fn prepare_next_chapter(&mut self) {
        let next = self.chapter().map(|(book, chapter)| (book, chapter + 1));
        // The first step of a visit has the network to itself.
        let has_begun = self.session().finished_steps().next().is_some();
        let Some((book, next)) = next.filter(|(book, next)| has_begun && *next < book.chapters.len()) else {
            return self.end_spare();
        };

        if self.chapters.ahead.as_ref().is_none_or(|(ahead, _)| *ahead != next) {
            self.chapters.ahead = Some((next, book.rehearsal(next)));
            self.emit(Effect::Spare(Spare::Spawn(self.module())));
        }
    }

    /// Takes a message of the spare worker.
    pub fn receive_from_spare(&mut self, message: &FromWorld) {
        let Some((_, rehearsal)) = &mut self.chapters.ahead else { return };
        for answer in rehearsal.receive(message) {
            self.emit(Effect::Spare(Spare::Send(Box::new(answer))));
        }
    }

    /// Gives the spare worker up. The next chapter is then rehearsed when you open it.
    pub fn end_spare(&mut self) {
        if self.chapters.ahead.take().is_some() {
            self.emit(Effect::Spare(Spare::End));
        }
    }
}
