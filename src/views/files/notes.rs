//! Stores dropped or chosen notes, opens them, and copies their files to the home directory.

use super::hub::{Hub, Report};
use super::scripts::{self, DroppedNote, DroppedNotes};
use crate::base::route::Route;
use crate::link::store::notes::{Bundle, Content};
use crate::link::{own_notes, store};
use gloo_timers::future::TimeoutFuture;
use js_sys::Array;
use leptos::prelude::*;
use page::words::count;
use std::collections::BTreeSet;
use tutorial::notes::Address;
use tutorial::notes::intake::{self, File, Kind, Place};
use wasm_bindgen::{JsCast, JsValue};

fn listed(files: &Array) -> Vec<File> {
    let files = files.iter().map(JsCast::unchecked_into::<DroppedNote>);
    files.map(|file| File { path: file.path(), size: file.size() as u64 }).collect()
}

/// The `SelectNotes` of `js/files/notes.js`.
pub fn selector(hub: Hub, place: Place) -> JsValue {
    scripts::callback(move |listing| {
        let listing: Array = listing.unchecked_into();
        let files = listed(&listing.get(0).unchecked_into());
        let has_notes = intake::has_notes(&files, &listing.get(1).as_string().unwrap_or_default(), place);
        if !has_notes && hub.updated_by(&files).is_none() {
            return JsValue::UNDEFINED;
        }

        match intake::select(&files) {
            Ok(indexes) => indexes.into_iter().map(|index| JsValue::from(index as u32)).collect::<Array>().into(),
            Err(refusal) => refusal.to_string().into(),
        }
    })
}

/// The question before a drop with these paths replaces stored folders; `None` if it has all of their notes.
fn question_about_removal(stored: &[Bundle], paths: &BTreeSet<String>) -> Option<String> {
    let names: BTreeSet<&str> = paths.iter().filter_map(|path| path.split('/').next()).collect();
    let replaced = stored.iter().filter(|bundle| names.contains(bundle.name.as_str())).flat_map(Bundle::paths);
    let removed: Vec<_> = replaced.filter(|path| Kind::of(path) == Some(Kind::Note) && !paths.contains(path)).collect();

    let (first, others) = removed.split_first()?;
    let notes = match others.len() {
        0 => first.clone(),
        others => format!("{first} and {}", count(others as u32, "other note")),
    };
    Some(format!("You already have a folder of this name. Replacing it removes {notes} from this browser."))
}

/// The paths of the dropped pictures that no note among the same files shows. Without the code that reads notes, all
/// count as used.
async fn unused_pictures(files: &[DroppedNote]) -> BTreeSet<String> {
    let paths: Vec<String> = files.iter().map(DroppedNote::path).collect();
    let mut pictures: BTreeSet<String> =
        paths.iter().filter(|path| Kind::of(path) == Some(Kind::Picture)).cloned().collect();
    if pictures.is_empty() {
        return pictures;
    }

    let notes = files.iter().filter(|file| Kind::of(&file.path()) == Some(Kind::Note));
    let notes = notes.map(|file| (file.path(), intake::decode(&file.content().to_vec()))).collect();
    let Ok(finding) = own_notes::find_used(notes, paths).await else { return BTreeSet::new() };
    let used = finding.await;
    pictures.retain(|path| !used.contains(path));
    pictures
}

impl Hub {
    /// The stored files of the open folder that these loose ones replace; `None` if they are something new.
    fn updated_by(self, files: &[File]) -> Option<Vec<String>> {
        let (notes, open) = self.own_notes.opened()?;
        intake::updated_by(files, &open, &Vec::from_iter(notes.bundles.iter().flat_map(Bundle::paths)))
    }

    /// Stores dropped notes. If that would remove others, it asks first.
    ///
    /// # Errors
    /// Why the browser has not stored them, as the end of a sentence.
    pub(super) async fn receive_notes(self, dropped: DroppedNotes) -> Result<Option<Report>, String> {
        let paths = listed(&dropped.notes()).into_iter().map(|file| file.path).collect();
        let Some(question) = question_about_removal(&store::get().notes().await?, &paths) else {
            return self.keep_notes(dropped).await;
        };
        self.unconfirmed_notes.set_value(Some(dropped));
        Ok(Some(Report::WouldRemoveNotes(question)))
    }

    /// Takes your answer to [`Report::WouldRemoveNotes`].
    pub(super) fn answer_about_notes(self, may_replace: bool) {
        let dropped = self.unconfirmed_notes.write_value().take();
        match dropped.filter(|_| may_replace) {
            Some(dropped) => self.transfer("Nothing was added".to_owned(), Box::pin(self.keep_notes(dropped))),
            None => self.report.set(None),
        }
    }

    async fn keep_notes(self, dropped: DroppedNotes) -> Result<Option<Report>, String> {
        let files: Vec<DroppedNote> = dropped.notes().iter().map(JsCast::unchecked_into).collect();
        let mut receipt = intake::Receipt::new(listed(&dropped.left_out()));

        let updated = self.updated_by(&listed(&dropped.notes()));
        let paths: Vec<String> = updated.clone().unwrap_or_else(|| files.iter().map(DroppedNote::path).collect());
        // An updated note is copied if the rest of its folder is.
        let mut of_folder = paths.clone();
        if let Some((stored, _)) = self.own_notes.opened().filter(|_| updated.is_some()) {
            of_folder.extend(stored.bundles.iter().flat_map(Bundle::paths));
        }
        let copied = intake::copied(&of_folder);
        let mut supplied = Vec::new();
        receipt.updated = updated.clone().unwrap_or_default();

        self.progress.set("Storing your notes…".to_owned());
        let unused = if updated.is_some() { BTreeSet::new() } else { unused_pictures(&files).await };
        // Only one picture at a time is copied into the module's memory.
        let contents =
            files.iter().zip(&paths).filter(|(_, path)| !unused.contains(*path)).filter_map(|(file, path)| {
                let (path, bytes) = (path.clone(), file.content().to_vec());
                let bytes = match Kind::of(&path) {
                    Some(Kind::Picture) => {
                        receipt.add(&path, "");
                        return Some((path, Content::Picture(bytes)));
                    }
                    Some(Kind::Note | Kind::Manifest) => intake::decode(&bytes).into_bytes(),
                    None => bytes,
                };
                if copied.contains(path.as_str()) {
                    supplied.push((path.clone(), bytes.clone()));
                }

                let Ok(text) = String::from_utf8(bytes) else {
                    receipt.binaries.push(path);
                    return None;
                };
                receipt.add(&path, &text);
                Some((path, Content::Text(text)))
            });
        let replaced = match updated.as_ref().and_then(|paths| paths.first()?.split('/').next()) {
            Some(folder) => store::get().update_notes(folder, contents).await.map(|()| Vec::new())?,
            None => store::get().add_notes(contents).await?,
        };
        store::announce();

        // Files that you drop on an exercise are meant for its cluster.
        let route = self.router.route.get_untracked();
        let is_exercise =
            matches!(route, Route::Note(_) | Route::Lab(_) | Route::Incidents | Route::Exam | Route::Trial(_));
        let is_open_again = self.own_notes.open_path.get_untracked().is_some_and(|open| {
            updated.is_some() || paths.iter().any(|path| *path == open || path.starts_with(&format!("{open}/")))
        });
        if !is_open_again && (supplied.is_empty() || !is_exercise) {
            let address = receipt.first_page().map(Address::of).unwrap_or_default();
            self.router.go_to_fragment(&Route::YourNotes, &address.fragment());
            // The page opens its own cluster in an effect.
            TimeoutFuture::new(0).await;
        }

        if !supplied.is_empty() {
            self.progress.set("Copying the files to your home directory…".to_owned());
            receipt.copied = supplied.len();
            match self.supply_files(supplied).await {
                Ok(edited) => receipt.edited = edited,
                Err(reason) => {
                    let words = format!("Your notes are stored, but their files were not copied: {reason}.");
                    return Ok(Some(Report::Failed(words)));
                }
            }
        }
        Ok(receipt.words(&replaced).map(|words| Report::Done(words, None)))
    }
}
