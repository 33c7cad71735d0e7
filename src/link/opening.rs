//! Opens the site's own files. Every button that opens a file takes all of them: a session, a backup, progress or a lab.

use crate::link::session::{self, Course};
use crate::link::store::kinds::{labs, learning};
use crate::link::store::{self, Draft, Kind, Origin, compression};
use crate::link::world_link::WorldLink;
use leptos::prelude::*;
use lesson::MAX_FILE_BYTES;
use page::store::file::{Sort, sort_of};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;
use web_sys::{Blob, Event, HtmlInputElement};

/// The `accept` of such a button.
pub const ACCEPT: &str = ".txt,.md,.gz,text/plain,text/markdown,application/gzip";
/// How much of a file is read at a time, in bytes. Only a backup can be larger.
const STRETCH: f64 = (256 << 20) as f64;

async fn stretch(file: &Blob, from: f64) -> Result<String, String> {
    let read = async { JsFuture::from(file.slice_with_f64_and_f64(from, from + STRETCH).ok()?.text()).await.ok() };
    read.await.and_then(|text| text.as_string()).ok_or_else(|| "the browser cannot read the file".to_owned())
}

/// A file that the learner has chosen. Errors are the end of a sentence.
pub struct Chosen {
    /// Its content, which is expanded if it was compressed.
    file: Blob,
    /// Its first stretch.
    text: String,
    sort: Sort,
}

impl Chosen {
    /// Reads the file of an input that has changed.
    pub fn of(event: &Event) -> impl Future<Output = Result<Self, String>> + use<> {
        let input = event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok());
        let file = input.as_ref().and_then(|input| input.files()?.get(0));
        // Allows the same file to be selected again.
        input.iter().for_each(|input| input.set_value(""));
        async move {
            let file = compression::expand(file.ok_or("no file was chosen")?.into()).await?;
            let text = stretch(&file, 0.0).await?;
            Ok(Self { file, sort: sort_of(&text), text })
        }
    }

    /// Whether it is a lab, or could become one.
    pub fn may_be_lab(&self) -> bool {
        matches!(self.sort, Sort::Lab | Sort::Other(_))
    }

    /// Its text for the editor of labs.
    pub fn lab(&self) -> Result<String, String> {
        match &self.text {
            text if text.len() > MAX_FILE_BYTES => Err(format!("it is larger than {} KiB", MAX_FILE_BYTES >> 10)),
            text if text.contains('\0') => Err("it is not text in UTF-8".to_owned()),
            text => Ok(text.replace("\r\n", "\n")),
        }
    }

    /// Opens a session in a world, and then returns `None`. Any other file is [imported](Self::import).
    pub async fn open(self, world: WorldLink) -> Result<Option<String>, String> {
        if let Sort::Session(session) = self.sort {
            world.open_session(*session);
            return Ok(None);
        }
        world.saved().await;
        let said = self.import().await?;
        // A backup may continue the session that is open.
        if !world.is_elsewhere.get_untracked() {
            world.take_over();
        }
        Ok(Some(said))
    }

    /// Merges it into the store, and says what has changed.
    pub async fn import(self) -> Result<String, String> {
        let (mut import, mut remark) = (store::get().import(), String::new());
        match self.sort {
            Sort::Other(reason) => return Err(reason),
            _ if !store::is_lasting() => return Err("an embedded page only opens stored clusters".to_owned()),
            Sort::Backup => {
                import.feed(&self.text).await;
                for at in 1..(self.file.size() / STRETCH).ceil() as u32 {
                    import.feed(&stretch(&self.file, f64::from(at) * STRETCH).await?).await;
                }
            }
            Sort::Progress => {
                let (of_labs, of_tracks) = self.text.split_once(learning::HEAD).unwrap_or((&self.text, ""));
                remark = format!(" Labs imported: {}.", labs::parse(of_labs)?.len());
                import.add_record(Kind::Labs, of_labs)?;
                if !of_tracks.trim().is_empty() {
                    import.add_record(Kind::Learning, of_tracks)?;
                    import.add_record(Kind::Levels, of_tracks)?;
                }
            }
            Sort::Lab => {
                import.add_record(Kind::LabDrafts, &self.lab()?)?;
                remark += " The lab is on the page Write a lab.";
            }
            Sort::Session(session) => {
                let entry = store::get().new_entry(session::name(&session), Origin::Opened);
                import.add_session(&Draft::of(entry, Course::of(*session), None)).await;
            }
        }
        let report = import.finish().await;
        store::announce();
        if report.sessions > 0 {
            remark += " To continue with an imported cluster, choose it in Your clusters.";
        }
        Ok(report.words("Imported", "This browser already has everything in the file.") + &remark)
    }
}
