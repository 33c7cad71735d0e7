//! When a drop replaces a file of yours, or a command of the page changes or removes one, as for **Do it for me**, your
//! version goes to `~/earlier`.
//!
//! The world hands your files over before the command begins. Its effects then tell which of them need a copy.

use super::{Cluster, wording};
use crate::files::{HOME, absolute};
use crate::store::Browser;
use lesson::spotlight::is_within;
use lesson::step::EDIT_PROGRAM;
use protocol::files::{FileAnswer, FileQuery, OwnFiles};
use protocol::objects::Packed;
use protocol::record::{Author, Effect, LineRecord};
use protocol::{Input, ToWorld};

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
                    self.state.notice = Some(wording::kept_files(self.state.notice.take(), &paths, &left_out));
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
        let is_edit = |effect: &Effect| matches!(effect, Effect::File { program, .. } if program == EDIT_PROGRAM);
        if !self.is_pages(input) || line.effects.iter().any(is_edit) {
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

    /// Whether the page has written a file since you did. The world cannot tell for a file that you have saved or
    /// dropped, and a copy of it would replace that of your version.
    fn is_pages_version(&self, path: &str) -> bool {
        let writes = self.run.changes.iter().filter(|change| changes(&change.line, path));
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
