//! When the page takes a cluster back or starts it again, the files that you wrote in its home directory go to `~/earlier`.
//!
//! The old world hands them over just before it ends. The new one packs those that it lacks, and gets them as an input.

use super::worker::Worker;
use super::{Cluster, Phase, wording};
use crate::beginning::Beginning;
use crate::files::HOME;
use crate::store::Browser;
use protocol::files::{FileAnswer, FileNews, FileQuery, OwnFiles, Parcel};
use protocol::objects::Packed;
use protocol::record::Author;
use protocol::{Input, ToWorld};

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

impl<B: Browser> Cluster<'_, B> {
    /// Asks the world for the files that your inputs have written, from the one with the index `first` on. The cluster
    /// with the ID `to` gets them when it is next ready.
    pub(super) fn collect_files(&mut self, first: usize, to: String) {
        let from = self.entry().id.clone();
        if let Some(undelivered) = self.transfer.as_mut().filter(|transfer| transfer.to == from) {
            undelivered.to = to;
            return;
        }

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

        if self.state.phase == Phase::Ready && !(submissions.is_empty() && paths.is_empty()) {
            self.ask_about_files(&FileQuery::Own { submissions, paths });
            self.transfer = Some(Transfer { from, to, files: None });
        }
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
        let Some(transfer) = &mut self.transfer else { return };
        let Some(FileNews::Answer { id: QUERY_ID, answer }) = news.open() else { return };

        match answer {
            FileAnswer::Own(files) if files != OwnFiles::default() => transfer.files = Some(files),
            // That world is already being replaced, so the next one is asked again.
            FileAnswer::Earlier { .. } if self.state.phase != Phase::Ready => {}
            FileAnswer::Earlier { parcel, left_out } => self.deliver_files(parcel, &left_out),
            _ => self.transfer = None,
        }

        if matches!(self.worker, Worker::Idle(_)) {
            self.start_session();
        }
    }

    fn deliver_files(&mut self, parcel: Parcel, left_out: &[String]) {
        let Some(Transfer { from, to, files: Some(own) }) = self.transfer.take() else { return };

        // It is no news that a file stays in `~/earlier` from one chapter to the next.
        let mut paths: Vec<String> = parcel.files.iter().map(|file| file.path.clone()).collect();
        paths.retain(|path| from == to || !own.files.iter().any(|(file, _)| file.path == *path));
        if !paths.is_empty() || !left_out.is_empty() {
            self.state.notice = Some(wording::kept_files(self.state.notice.take(), &paths, left_out));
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
