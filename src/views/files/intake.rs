//! Transfers between the visitor's computer and the learner's machine.

use super::hub::{Hub, Report};
use super::scripts::{self, Packed, PackedFile};
use js_sys::Uint8Array;
use leptos::prelude::*;
use page::files::{size, split, suggestion};
use protocol::Input;
use protocol::files::{FileAnswer, FileQuery, Parcel, ParcelFile};
use std::pin::Pin;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::spawn_local;

/// A transfer, which ends with a report or with the reason for its failure.
pub type Work = Pin<Box<dyn Future<Output = Result<Option<Report>, String>>>>;

impl Hub {
    /// Runs a transfer, unless another one is running. `failure` begins the sentence if it fails.
    pub fn transfer(self, failure: String, work: Work) {
        if self.report.get_untracked() == Some(Report::Busy) {
            return;
        }
        self.progress.set(String::new());
        self.report.set(Some(Report::Busy));
        spawn_local(async move {
            let failed = |reason: String| Some(Report::Failed(format!("{failure}: {}.", reason.trim_end_matches('.'))));
            self.report.set(work.await.unwrap_or_else(failed));
        });
    }

    /// The function with which a script reports its progress.
    pub fn reporter(self) -> JsValue {
        scripts::listener(move |words| self.progress.set(words.as_string().unwrap_or_default()))
    }

    /// Opens the browser's dialog for files or for a folder. With an address, the file is its download.
    pub fn choose(self, is_folder: bool, address: Option<String>) {
        spawn_local(async move {
            let chosen = async { scripts::result::<JsValue>(scripts::transfer().await?.choose(is_folder)).await };
            match chosen.await {
                Ok(sources) if sources.is_undefined() => {}
                Ok(sources) => self.receive(sources, address),
                Err(reason) => self.report.set(Some(Report::Failed(format!("Nothing was added: {reason}.")))),
            }
        });
    }

    /// Adds what was dropped or chosen to the home directory, or makes it the download of an address.
    pub fn receive(self, sources: JsValue, address: Option<String>) {
        let work: Work = match address {
            Some(address) => Box::pin(self.supply(sources, address)),
            None => Box::pin(self.add(sources)),
        };
        self.transfer("Nothing was added".to_owned(), work);
    }

    async fn add(self, sources: JsValue) -> Result<Option<Report>, String> {
        let packed: Packed = scripts::result(scripts::transfer().await?.pack(&sources, &self.reporter())).await?;
        // It was a scenario, which the script has opened.
        if packed.is_undefined() {
            return Ok(None);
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
        self.store(Input::Files(Parcel { files, gzip: scripts::bytes_of(&packed.gzip()) })).await?;
        Ok(Some(Report::Done(format!("{what} in your home directory. {}", packed.remark()), Some(command))))
    }

    /// Offers a file, or a folder as an archive, as a download.
    pub fn download(self, path: String, is_folder: bool) {
        let failure = format!("{path} was not downloaded");
        let work = async move {
            self.progress.set(format!("Reading {path}…"));
            let name = split(&path).1.to_owned() + if is_folder { ".tar.gz" } else { "" };
            let query = if is_folder { FileQuery::Archive(path) } else { FileQuery::Read(path) };
            let FileAnswer::Content(content) = self.ask(query).await else {
                return Err("it does not exist, or is too large".to_owned());
            };
            scripts::transfer().await?.save(&name, &Uint8Array::from(&*content.0));
            Ok(None)
        };
        self.transfer(failure, Box::pin(work));
    }
}
