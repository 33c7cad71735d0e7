//! When a drop replaces a file of yours, or a command of the page changes or removes one, as for **Do it for me**, your
//! version goes to `~/earlier`.
//!
//! The world hands your files over before the command begins. Its effects then tell which of them need a copy.

use super::Cluster;
use super::wording::{self, Elsewhere};
use crate::files::dropped::PresentFile;
use crate::files::{HOME, absolute};
use crate::store::Browser;
use lesson::spotlight::is_within;
use lesson::step::EDIT_PROGRAM;
use protocol::files::{FileAnswer, FileQuery, OwnFiles};
use protocol::objects::Packed;
use protocol::record::{Author, Effect, LineRecord};
use protocol::{Input, ToWorld};
use std::collections::BTreeSet;

/// Neither the views nor a transfer between two worlds use it.
pub(super) const QUERY_ID: u64 = u64::MAX;

impl<B: Browser> Cluster<'_, B> {
    /// Asks the world for your files, before the page gives it a command.
    pub(super) fn guard_files(&mut self) {
        let (submissions, mut paths) = self.your_writes(0);

        // The world only searches the home directory by itself.
        for change in self.run.changes.iter().filter(|change| !self.is_pages(change.input)) {
            let elsewhere = changed_files(&change.line).filter(|path| !is_within(path, HOME));
            paths.extend(elsewhere.map(str::to_owned));
        }

        if !(submissions.is_empty() && paths.is_empty()) {
            self.send(ToWorld::Files { id: QUERY_ID, query: Packed::of(&FileQuery::Own { submissions, paths }) });
        }
    }

    /// Takes the world's answer to a question of this module.
    pub(super) fn receive_guarded(&mut self, answer: FileAnswer) {
        match answer {
            FileAnswer::Own(mut own) => {
                own.files.retain(|file| !self.is_pages_version(&absolute(&file.path)));
                self.run.guarded = own;
            }
            FileAnswer::Earlier { parcel, left_out } => {
                let paths: Vec<String> = parcel.files.iter().map(|file| file.path.clone()).collect();
                if !paths.is_empty() || !left_out.is_empty() {
                    let shown = self.state.notice.take();
                    self.state.notice = Some(wording::kept_files(shown, &paths, &left_out, Elsewhere::Timeline));
                }
                if !paths.is_empty() {
                    self.make_move(Input::Files(parcel));
                }
            }
            _ => {}
        }
    }

    /// Has the world pack the guarded files that the page's latest command has changed.
    pub(super) fn keep_overwritten(&mut self, input: usize, line: &LineRecord) {
        // An edit by path keeps your version, and shows what it has changed.
        if !self.is_pages(input) || is_edit(line) {
            return;
        }

        let may_change = |path: &str| line.effects.contains(&Effect::More) || changes(line, &absolute(path));
        let guarded = &mut self.run.guarded;
        let overwritten = OwnFiles {
            files: guarded.files.extract_if(.., |file| may_change(&file.path)).collect(),
            left_out: guarded.left_out.extract_if(.., |path| may_change(path)).collect(),
        };

        self.keep_versions(overwritten);
    }

    /// Puts earlier versions of files into `~/earlier`, unless the files are unchanged.
    pub fn keep_versions(&mut self, versions: OwnFiles) {
        if versions != OwnFiles::default() {
            self.send(ToWorld::Files { id: QUERY_ID, query: Packed::of(&FileQuery::Earlier(versions)) });
        }
    }

    /// The paths of those of the files that you may have written, as opposed to a lesson or a drop. The paths are
    /// relative to the home directory.
    pub fn written_by_you(&self, files: &[PresentFile]) -> Vec<String> {
        let (submissions, _) = self.your_writes(0);
        let mut edited: BTreeSet<String> = self.files_edited_for_you(0).into_iter().collect();
        edited.extend(self.carried_file().as_deref().map(absolute));
        edited.extend(self.saved_files(0).filter(|path| !self.is_pages_version(path)).map(str::to_owned));

        // Disks do not say who has written a file.
        let is_from_disks = self.session().first_disks().is_some();
        let is_yours = |file: &&PresentFile| {
            is_from_disks
                || file.writer.is_some_and(|writer| submissions.binary_search(&writer).is_ok())
                || edited.contains(&absolute(&file.path))
        };
        files.iter().filter(is_yours).map(|file| file.path.clone()).collect()
    }

    /// The absolute paths of the files that you have written from the input with the index `first` on, and in which the
    /// page has then made an edit by path. They are still yours, although the world names the page as their writer.
    pub(super) fn files_edited_for_you(&self, first: usize) -> Vec<String> {
        let later = || self.run.changes.iter().filter(|change| change.input >= first);
        let has_written = |path: &str| {
            later().any(|change| !self.is_pages(change.input) && changes(&change.line, path))
                || self.saved_files(first).any(|saved| saved == path)
        };

        let edited = later().filter(|change| is_edit(&change.line)).flat_map(|change| changed_files(&change.line));
        edited.filter(|path| has_written(path) && !self.is_pages_version(path)).map(str::to_owned).collect()
    }

    /// The absolute paths of the files that you have saved in the tab Files, from the input with the index `first` on.
    fn saved_files(&self, first: usize) -> impl Iterator<Item = &str> {
        let files = self.session().log.iter().skip(first).flat_map(|logged| match &logged.input {
            Input::Files(parcel) => &parcel.files[..],
            _ => &[],
        });
        files.filter(|file| file.is_from_editor()).map(|file| file.path.as_str())
    }

    /// Whether the page has replaced a file since you wrote it. The world cannot tell for a file that you have saved or
    /// dropped.
    fn is_pages_version(&self, path: &str) -> bool {
        let writes = self.run.changes.iter().filter(|change| changes(&change.line, path) && !is_edit(&change.line));
        let Some(latest) = writes.map(|change| change.input).max() else { return false };

        let is_saved_later = self.session().log.iter().skip(latest).any(|logged| match &logged.input {
            Input::Files(parcel) => parcel.files.iter().any(|file| absolute(&file.path) == path),
            _ => false,
        });
        self.is_pages(latest) && !is_saved_later
    }

    /// Whether the page has given the input with this index in the log.
    fn is_pages(&self, input: usize) -> bool {
        self.session().log.get(input).is_some_and(|logged| self.session().author_of(logged) == Author::Page)
    }
}

/// Whether a line has made an edit by path, which keeps the rest of a file.
fn is_edit(line: &LineRecord) -> bool {
    line.effects.iter().any(|effect| matches!(effect, Effect::File { program, .. } if program == EDIT_PROGRAM))
}

fn changed_files(line: &LineRecord) -> impl Iterator<Item = &str> {
    line.effects.iter().filter_map(|effect| match effect {
        Effect::File { path, .. } => Some(path.as_str()),
        _ => None,
    })
}

/// Whether a line has changed a file, or a folder above it.
fn changes(line: &LineRecord, path: &str) -> bool {
    changed_files(line).any(|changed| is_within(path, changed))
}
