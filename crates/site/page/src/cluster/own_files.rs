//! When the page takes a cluster back or starts it again, the files that you wrote in its home directory go to `~/earlier`.
//!
//! The old world hands them over just before it ends. The new one packs those that it lacks, and gets them as an input.

use super::handover::is_automatic;
use super::worker::Worker;
use super::{Cluster, Phase, overwritten, wording};
use crate::beginning::Beginning;
use crate::files::HOME;
use crate::store::Browser;
use protocol::files::{EARLIER, FileAnswer, FileNews, FileQuery, OwnFiles, Parcel};
use protocol::objects::Packed;
use protocol::record::Author;
use protocol::{Input, Session, ToWorld};

/// The views count their questions from 1.
const QUERY_ID: u64 = 0;

/// Your files between two worlds.
pub(super) struct Transfer {
    /// The IDs of the clusters. They only differ if you turn to another chapter.
    from: String,
    to: String,
    /// `None` until the old world has answered.
    files: Option<OwnFiles>,
}

/// Those of your files that the new world lacks.
pub(super) struct Arrived {
    parcel: Parcel,
    left_out: Vec<String>,
}

/// Whether a session stores copies in `~/earlier`, which its link and its file then have too.
pub fn has_earlier_files(session: &Session) -> bool {
    session.log.iter().any(|logged| match &logged.input {
        Input::Files(parcel) => parcel.files.iter().any(|file| file.path.starts_with(EARLIER)),
        _ => false,
    })
}

impl<B: Browser> Cluster<'_, B> {
    /// Asks the world for the files that your inputs have written, from the one with the index `first` on. The cluster
    /// with the ID `to` gets them when it is next ready.
    pub(super) fn collect_files(&mut self, first: usize, to: String) {
        let from = self.entry().id.clone();
        if let Some(undelivered) = self.transfer.as_mut().filter(|transfer| transfer.to == from) {
            undelivered.to = to;
            return;
        }

        let (submissions, paths) = self.your_writes(first);
        if self.state.phase == Phase::Ready && !(submissions.is_empty() && paths.is_empty()) {
            self.ask_about_files(&FileQuery::Own { submissions, paths });
            self.transfer = Some(Transfer { from, to, files: None });
        }
    }

    /// The arguments of [`FileQuery::Own`] for your inputs from the one with the index `first` on.
    pub(super) fn your_writes(&self, first: usize) -> (Vec<usize>, Vec<String>) {
        let session = self.session();
        let first = first.max(Beginning::of(session).inputs);
        let mut submissions = Vec::new();
        let mut paths = Vec::new();
        let mut submission = 0;

        for (index, logged) in session.log.iter().enumerate() {
            submission += usize::from(matches!(logged.input, Input::Submit { .. }));
            match &logged.input {
                _ if index < first => {}
                Input::Submit { .. } if session.author_of(logged) == Author::Learner => submissions.push(submission),
                Input::Files(parcel) => paths.extend(parcel.files.iter().map(|file| file.path.clone())),
                // Disks do not say who has written a file.
                Input::Disks(_) => paths.push(HOME.to_owned()),
                _ => {}
            }
        }
        (submissions, paths)
    }

    /// Whether the worker has yet to hand the files over.
    pub(super) fn is_collecting_files(&self) -> bool {
        self.transfer.as_ref().is_some_and(|transfer| transfer.files.is_none())
    }

    /// Shows the files to a world that has become ready, if they are for it.
    pub(super) fn offer_files(&mut self) {
        let Some(Transfer { from, to, files: Some(files) }) = &self.transfer else { return };
        if *to != self.entry().id {
            return;
        }

        // A chapter in which you have worked continues as you left it.
        if from != to && (self.is_touched() || !self.keeper.may_write()) {
            self.transfer = None;
        } else {
            self.ask_about_files(&FileQuery::Earlier(files.clone()));
        }
    }

    /// Takes the answer of the old world or of the new one.
    pub(super) fn receive_files(&mut self, news: &Packed<FileNews>) {
        let Some(FileNews::Answer { id, answer }) = news.open() else { return };
        if id == overwritten::QUERY_ID && self.state.phase == Phase::Ready {
            return self.receive_guarded(answer);
        }
        let Some(transfer) = self.transfer.as_mut().filter(|_| id == QUERY_ID) else { return };

        match answer {
            FileAnswer::Own(files) if files != OwnFiles::default() => transfer.files = Some(files),
            // That world is already being replaced, so the next one is asked again.
            FileAnswer::Earlier { .. } if self.state.phase != Phase::Ready => {}
            FileAnswer::Earlier { parcel, left_out } => {
                // A chapter that you only look at stores no copy of them.
                let is_other_chapter = transfer.from != transfer.to;
                self.run.arrived = Some(Arrived { parcel, left_out });
                if !is_other_chapter || self.is_touched() || !self.run.unconfirmed.iter().all(is_automatic) {
                    self.deliver_arrived_files();
                }
            }
            _ => self.transfer = None,
        }

        if matches!(self.worker, Worker::Idle(_)) {
            self.start_session();
        }
    }

    /// Gives the world the files that it has packed, if it has.
    pub(super) fn deliver_arrived_files(&mut self) {
        let Some(Arrived { parcel, left_out }) = self.run.arrived.take() else { return };
        let Some(Transfer { from, to, files: Some(own) }) = self.transfer.take() else { return };

        // It is no news that a file stays in `~/earlier` from one chapter to the next.
        let mut paths: Vec<String> = parcel.files.iter().map(|file| file.path.clone()).collect();
        paths.retain(|path| from == to || !own.files.iter().any(|file| file.path == *path));
        if !paths.is_empty() || !left_out.is_empty() {
            let mut shown = self.state.notice.take();
            if from != to && shown.is_none() {
                shown = Some(wording::began_with_solutions());
            }
            self.state.notice = Some(wording::kept_files(shown, &paths, &left_out));
        }

        if !parcel.files.is_empty() {
            self.pin();
            self.make_move(Input::Files(parcel));
        }
    }

    fn ask_about_files(&mut self, query: &FileQuery) {
        self.send(ToWorld::Files { id: QUERY_ID, query: Packed::of(query) });
    }
}
