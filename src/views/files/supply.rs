//! Copies the files of the learner's notes to the home directory, and leaves alone what the learner has changed there.

use super::hub::{Hub, Report};
use super::scripts;
use crate::link::store::notes::Bundle;
use gloo_timers::future::TimeoutFuture;
use js_sys::Uint8Array;
use leptos::prelude::*;
use page::files::dropped::PresentFile;
use page::files::{HOME, split};
use protocol::Input;
use protocol::files::{FileAnswer, FileQuery, OwnFiles, Parcel, ParcelFile};
use std::collections::{BTreeMap, BTreeSet};

/// How often a starting machine is asked for its files, and the pause in between in milliseconds.
const TRIES: usize = 600;
const PAUSE: u32 = 200;
const NOT_READY: &str = "the cluster is not ready";

/// A path below the home directory, and the content of that file.
pub type Supplied = (String, Vec<u8>);

impl Hub {
    /// Gives the open cluster the current files of stored notes. If that fails, it says why and returns `false`.
    pub async fn supply_stored(self, bundles: &[&Bundle]) -> bool {
        let mut files = Vec::new();
        for bundle in bundles {
            let file = |(rest, text): (&String, &String)| (format!("{}{rest}", bundle.name), text.clone().into_bytes());
            files.extend(bundle.texts.iter().map(file));
        }

        match self.supply_files(files).await {
            Ok(edited) if edited.is_empty() => {}
            Ok(edited) => self.report.set(Some(Report::Done(kept_versions(&edited), None))),
            Err(reason) => {
                self.report.set(Some(Report::Failed(format!("The files of your notes were not copied: {reason}."))));
                return false;
            }
        }
        true
    }

    /// Writes the files that are missing or outdated, unless you have edited them. Returns the paths of those whose
    /// new versions it has held back.
    ///
    /// # Errors
    /// Why nothing was written, as the end of a sentence.
    pub(super) async fn supply_files(self, files: Vec<Supplied>) -> Result<Vec<String>, String> {
        let present = self.present(files.iter().map(|(path, _)| path.as_str()).collect()).await?;
        let yours: BTreeSet<String> = self.world.written_by_you(&present).into_iter().collect();
        let present: BTreeSet<String> = present.into_iter().map(|file| file.path).collect();
        let dropped = self.world.dropped(|path| present.contains(path));
        let (mut written, mut contents, mut edited) = (Vec::new(), Vec::new(), Vec::new());

        for (path, content) in files {
            if present.contains(&path) {
                if dropped.has(&path, &content) {
                    continue;
                }
                match self.ask(FileQuery::Read(format!("{HOME}/{path}"))).await {
                    FileAnswer::Content(now) if now.0[..] == content[..] => continue,
                    FileAnswer::Content(now) if !yours.contains(&path) || dropped.has(&path, &now.0) => {}
                    _ => {
                        edited.push(path);
                        continue;
                    }
                }
            }
            written.push(ParcelFile { path, size: content.len() as u32, is_executable: content.starts_with(b"#!") });
            contents.extend(content);
        }

        if !written.is_empty() {
            let gzip = scripts::bytes(scripts::transfer().await?.pack_bytes(&Uint8Array::from(&contents[..]))).await?;
            self.store(Input::Files(Parcel { files: written, gzip })).await?;
        }
        Ok(edited)
    }

    /// Your versions of the files with these paths below the home directory, which a drop is about to replace.
    ///
    /// # Errors
    /// If the cluster does not start.
    pub(super) async fn your_versions(self, paths: BTreeSet<&str>) -> Result<OwnFiles, String> {
        let paths = self.world.written_by_you(&self.present(paths).await?);
        let dropped = self.world.dropped(|path| paths.iter().any(|yours| yours == path));

        let FileAnswer::Own(mut own) = self.ask(FileQuery::Own { submissions: Vec::new(), paths }).await else {
            return Err(NOT_READY.to_owned());
        };
        own.files.retain(|file| !dropped.has(&file.path, &file.content.0));
        Ok(own)
    }

    /// Those of the files with these paths below the home directory that the machine has, once it runs.
    async fn present(self, paths: BTreeSet<&str>) -> Result<Vec<PresentFile>, String> {
        let by_whole_path: BTreeMap<String, &str> =
            paths.iter().map(|path| (format!("{HOME}/{path}"), *path)).collect();
        let folders: BTreeSet<String> = by_whole_path.keys().map(|whole| split(whole).0.to_owned()).collect();

        self.world.taken_over().await;
        for _ in 0..TRIES {
            if let FileAnswer::Folders(lists) = self.ask(FileQuery::List(folders.iter().cloned().collect())).await {
                let mut present = Vec::new();
                for (folder, entries) in folders.iter().zip(lists) {
                    for entry in entries {
                        if let Some(path) = by_whole_path.get(&format!("{folder}/{}", entry.name)) {
                            present.push(PresentFile { path: (*path).to_owned(), writer: entry.writer });
                        }
                    }
                }
                return Ok(present);
            }
            TimeoutFuture::new(PAUSE).await;
        }
        Err(NOT_READY.to_owned())
    }
}

/// The sentence about the files whose new versions were held back.
fn kept_versions(edited: &[String]) -> String {
    let others = edited.len() - 1;
    let names = if others == 0 { edited[0].clone() } else { format!("{} and {others} more", edited[0]) };
    format!("Kept your version of {names}. To get a file as it is in your notes, delete yours.")
}
