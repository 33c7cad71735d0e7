//! Transfers between the visitor's computer and the learner's machine.

use super::hub::{Hub, Report};
use super::notes;
use super::scripts::{self, Packed, PackedFile};
use crate::base::route::Route;
use crate::link::world_link::Phase;
use js_sys::Uint8Array;
use leptos::prelude::*;
use page::files::{size, split, suggestion};
use protocol::Input;
use protocol::files::{FileAnswer, FileQuery, Parcel, ParcelFile};
use std::cell::RefCell;
use std::collections::VecDeque;
use std::pin::Pin;
use tutorial::notes::intake::Place;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::spawn_local;

/// A transfer, which ends with a report or with the reason for its failure.
pub type Work = Pin<Box<dyn Future<Output = Result<Option<Report>, String>>>>;

thread_local! {
    /// The transfers that wait for the running one, each with the beginning of its sentence for a failure.
    static WAITING: RefCell<VecDeque<(String, Work)>> = const { RefCell::new(VecDeque::new()) };
}

impl Hub {
    /// Runs a transfer, after any that is running. `failure` begins the sentence if it fails.
    pub fn transfer(self, failure: String, work: Work) {
        WAITING.with_borrow_mut(|waiting| waiting.push_back((failure, work)));
        if self.report.get_untracked() == Some(Report::Busy) {
            return;
        }

        self.report.set(Some(Report::Busy));
        spawn_local(async move {
            let mut report = None;
            while let Some((failure, work)) = WAITING.with_borrow_mut(VecDeque::pop_front) {
                self.progress.set(String::new());
                let failed =
                    |reason: String| Some(Report::Failed(format!("{failure}: {}.", reason.trim_end_matches('.'))));
                let latest = work.await.unwrap_or_else(failed);

                // A later success must not hide a failure or a question.
                if !matches!(report, Some(Report::Failed(_) | Report::WouldRemoveNotes(_))) {
                    report = latest;
                }
            }
            self.report.set(report);
        });
    }

    /// The function with which a script reports its progress.
    pub fn reporter(self) -> JsValue {
        scripts::listener(move |words| self.progress.set(words.as_string().unwrap_or_default()))
    }

    /// Opens the browser's dialog for files or for a folder. With an address, the file is its download.
    pub fn choose(self, is_folder: bool, address: Option<String>) {
        self.choose_for(is_folder, move |sources| self.receive(sources, address, None));
    }

    /// The same for the learner's notes.
    pub fn choose_notes(self, is_folder: bool) {
        self.choose_for(is_folder, move |sources| self.receive(sources, None, Some(Place::Notes)));
    }

    fn choose_for(self, is_folder: bool, receive: impl FnOnce(JsValue) + 'static) {
        spawn_local(async move {
            let chosen = async { scripts::result::<JsValue>(scripts::transfer().await?.choose(is_folder)).await };
            match chosen.await {
                Ok(sources) if sources.is_undefined() => {}
                Ok(sources) => receive(sources),
                Err(reason) => self.report.set(Some(Report::Failed(format!("Nothing was added: {reason}.")))),
            }
        });
    }

    /// Takes what was dropped. An embedded page has no store for notes.
    pub fn receive_drop(self, sources: JsValue, address: Option<String>) {
        let place = if self.router.route.get_untracked() == Route::YourNotes { Place::Notes } else { Place::Elsewhere };
        self.receive(sources, address, Some(place).filter(|_| !self.router.embedded));
    }

    /// Adds files to the home directory, or makes one the download of an address. With a place, they may be notes.
    fn receive(self, sources: JsValue, address: Option<String>, place: Option<Place>) {
        let work: Work = match address {
            Some(address) => Box::pin(self.supply(sources, address)),
            None => Box::pin(self.add(sources, place)),
        };
        self.transfer("Nothing was added".to_owned(), work);
    }

    async fn add(self, sources: JsValue, place: Option<Place>) -> Result<Option<Report>, String> {
        let select_notes = place.map(|place| notes::selector(self, place)).unwrap_or_default();
        let packing = scripts::transfer().await?.pack(&sources, &self.reporter(), &select_notes);
        let packed: Packed = scripts::result(packing).await?;
        // It was a scenario, which the script has opened.
        if packed.is_undefined() {
            return Ok(None);
        }
        if let Some(dropped) = packed.dropped() {
            return self.receive_notes(dropped).await;
        }
        if self.world.phase.get_untracked() != Phase::Ready {
            self.progress.set("Waiting for the cluster…".to_owned());
            self.world.taken_over().await;
        }

        let file = |file: JsValue| {
            let file: PackedFile = file.unchecked_into();
            ParcelFile { path: file.path(), size: file.size(), is_executable: file.is_executable() }
        };
        let files: Vec<ParcelFile> = packed.files().iter().map(file).collect();
        let paths: Vec<&str> = files.iter().map(|file| file.path.as_str()).collect();
        let command = suggestion::after(&paths, self.world.has_kubernetes());
        let bytes = size(files.iter().map(|file| u64::from(file.size)).sum());
        let what = match paths.as_slice() {
            [path] => format!("{path} ({bytes}) is"),
            _ => format!("{} files ({bytes}) are", paths.len()),
        };

        let replaced = self.your_versions(paths.into_iter().collect()).await?;
        self.store(Input::Files(Parcel { files, gzip: scripts::bytes_of(&packed.gzip()) })).await?;
        self.world.keep_versions(replaced);

        let lack = if place == Some(Place::Notes) { "Found no notes. " } else { "" };
        Ok(Some(Report::Done(format!("{lack}{what} in your home directory. {}", packed.remark()), Some(command))))
    }

    /// Offers a file, or a folder as an archive, as a download.
    pub fn download(self, path: String, is_folder: bool) {
        let failure = format!("{path} was not downloaded");
        let work = async move {
            self.progress.set(format!("Reading {path}…"));
            let name = split(&path).1.to_owned() + if is_folder { ".tar.gz" } else { "" };
            let query = if is_folder { FileQuery::Archive(path) } else { FileQuery::Read(path) };
            let answer = self.ask_for_download(query).await.ok_or("you canceled it")?;
            let FileAnswer::Content(content) = answer else {
                return Err("it does not exist, or is too large".to_owned());
            };
            scripts::transfer().await?.save(&name, &Uint8Array::from(&*content.0));
            Ok(None)
        };
        self.transfer(failure, Box::pin(work));
    }
}
