//! When the page takes a cluster back or starts it again, the files that you wrote in its home directory go to `~/earlier`.
//!
//! The old world hands them over just before it ends. The new one packs those that it lacks, and gets them as an input.

use super::queue::namespace;
use super::wording::{self, Elsewhere};
use super::worker::Worker;
use super::{Cluster, Phase, carried, overwritten};
use crate::beginning::Beginning;
use crate::files::HOME;
use crate::session::encode;
use crate::store::Browser;
use base64::{Engine, engine::general_purpose::STANDARD};
use protocol::files::{EARLIER, FileAnswer, FileNews, FileQuery, OwnFiles, Parcel};
use protocol::objects::Packed;
use protocol::record::Author;
use protocol::{Input, ToWorld};
use serde::{Deserialize, Serialize};

/// The views count their questions from 1.
const QUERY_ID: u64 = 0;
/// The key in `localStorage` for files that have not arrived yet, and their most bytes there.
const STORED_KEY: &str = "kubarium.earlier";
const STORED_MAX: usize = 1 << 20;

/// Your files between two worlds.
#[derive(Serialize, Deserialize)]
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
            return self.store_transfer();
        }

        let (submissions, mut paths) = self.your_writes(first);
        // It is yours even if the page has made its latest change.
        paths.extend(self.carried_file().filter(|_| first == 0 && self.is_touched()));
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
        paths.extend(self.files_edited_for_you(first));
        (submissions, paths)
    }

    /// Whether the worker has yet to hand the files over.
    pub(super) fn is_collecting_files(&self) -> bool {
        self.transfer.as_ref().is_some_and(|transfer| transfer.files.is_none())
    }

    /// Shows a world that has become ready the files for its `~/earlier`. They go in one question, because the answer
    /// to a second one would not know the copies of the first.
    pub(super) fn offer_files(&mut self) {
        if self.transfer.is_none() {
            self.transfer = self.stored_transfer();
        }
        let id = self.entry().id.clone();

        // A chapter in which you have worked continues as you left it.
        let is_from_other_chapter = |transfer: &Transfer| transfer.to == id && transfer.from != id;
        if self.transfer.as_ref().is_some_and(is_from_other_chapter) && (self.is_touched() || !self.keeper.may_write())
        {
            self.end_transfer();
        }

        let unused = self.unused_file();
        let transfer = self.transfer.as_ref().filter(|transfer| transfer.to == id);
        let Some(mut own) = transfer.and_then(|transfer| transfer.files.clone()) else {
            return self.keep_versions(OwnFiles { files: Vec::from_iter(unused), left_out: Vec::new() });
        };
        if let Some(unused) = unused {
            own.files.insert(0, unused);
        }
        self.ask_about_files(&FileQuery::Earlier(own));
    }

    /// Takes the answer of the old world or of the new one.
    pub(super) fn receive_files(&mut self, news: &Packed<FileNews>) {
        let (id, answer) = match news.open() {
            Some(FileNews::Answer { id, answer }) => (id, answer),
            Some(FileNews::Stored { .. }) => return self.follow_carried_file(),
            Some(FileNews::Wanted(_)) | None => return,
        };
        if id == namespace::QUERY_ID {
            return self.receive_namespace(&answer);
        }
        if id == carried::QUERY_ID {
            return self.receive_carried_file(&answer);
        }
        if id == overwritten::QUERY_ID && self.state.phase == Phase::Ready {
            return self.receive_guarded(answer);
        }
        let Some(transfer) = self.transfer.as_mut().filter(|_| id == QUERY_ID) else { return };

        match answer {
            FileAnswer::Own(files) if files != OwnFiles::default() => {
                transfer.files = Some(files);
                self.store_transfer();
            }
            // That world is already being replaced, so the next one is asked again.
            FileAnswer::Earlier { .. } if self.state.phase != Phase::Ready => {}
            FileAnswer::Earlier { parcel, left_out } => self.deliver_files(parcel, &left_out),
            _ => _ = self.end_transfer(),
        }

        if matches!(self.worker, Worker::Idle(_)) {
            self.start_session();
        }
    }

    /// Gives the world the files that it has packed.
    fn deliver_files(&mut self, parcel: Parcel, left_out: &[String]) {
        let Some(Transfer { from, to, files: Some(own) }) = self.end_transfer() else { return };

        // It is no news that a file stays in `~/earlier` from one chapter to the next.
        let mut paths: Vec<String> = parcel.files.iter().map(|file| file.path.clone()).collect();
        let has_brought = |path: &str| own.files.iter().any(|file| file.path == path);
        paths.retain(|path| from == to || !has_brought(path) || path.strip_prefix(EARLIER).is_some_and(has_brought));
        if !paths.is_empty() || !left_out.is_empty() {
            let mut shown = self.state.notice.take();
            if from != to && shown.is_none() {
                shown = Some(wording::began_with_solutions());
            }
            let elsewhere = if from == to { Elsewhere::ClusterPutAside } else { Elsewhere::PreviousChapter };
            self.state.notice = Some(wording::kept_files(shown, &paths, left_out, elsewhere));
        }

        if !parcel.files.is_empty() {
            self.pin();
            self.make_move(Input::Files(parcel));
        }
    }

    /// A chapter takes seconds to open, in which you may close the browser.
    fn store_transfer(&self) {
        let bytes = self.transfer.as_ref().map(encode).filter(|bytes| bytes.len() <= STORED_MAX);
        match bytes {
            Some(bytes) => _ = self.store.browser().set(STORED_KEY, &STANDARD.encode(bytes)),
            None => self.store.browser().remove(STORED_KEY),
        }
    }

    fn stored_transfer(&self) -> Option<Transfer> {
        let bytes = STANDARD.decode(self.store.browser().get(STORED_KEY)?).ok()?;
        protocol::decode::<Transfer>(&bytes).ok().filter(|transfer| transfer.files.is_some())
    }

    fn end_transfer(&mut self) -> Option<Transfer> {
        self.store.browser().remove(STORED_KEY);
        self.transfer.take()
    }

    fn ask_about_files(&mut self, query: &FileQuery) {
        self.send(ToWorld::Files { id: QUERY_ID, query: Packed::of(query) });
    }
}
