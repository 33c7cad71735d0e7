//! Stores dropped or chosen notes, and opens them.

use super::hub::{Hub, Report};
use super::scripts::{self, DroppedNote, DroppedNotes};
use crate::base::route::Route;
use crate::link::store::{self, notes::Content};
use js_sys::Array;
use leptos::prelude::*;
use tutorial::notes::Address;
use tutorial::notes::intake::{self, File, Kind, Place};
use wasm_bindgen::{JsCast, JsValue};

/// The `SelectNotes` of `js/files/notes.js`.
pub fn selector(place: Place) -> JsValue {
    scripts::callback(move |listing| {
        let listing: Array = listing.unchecked_into();
        let file = |file: JsValue| {
            let file: DroppedNote = file.unchecked_into();
            File { path: file.path(), size: file.size() as u64 }
        };
        let files: Vec<File> = listing.get(0).unchecked_into::<Array>().iter().map(file).collect();
        if !intake::are_notes(&files, &listing.get(1).as_string().unwrap_or_default(), place) {
            return JsValue::UNDEFINED;
        }

        match intake::select(&files) {
            Ok(indexes) => indexes.into_iter().map(|index| JsValue::from(index as u32)).collect::<Array>().into(),
            Err(refusal) => refusal.to_string().into(),
        }
    })
}

impl Hub {
    /// # Errors
    /// Why the browser has not stored them, as the end of a sentence.
    pub(super) async fn keep_notes(self, dropped: DroppedNotes) -> Result<Option<Report>, String> {
        let files: Vec<DroppedNote> = dropped.notes().iter().map(JsCast::unchecked_into).collect();
        let mut receipt = intake::Receipt::new(dropped.left_out());

        self.progress.set("Storing your notes…".to_owned());
        // Only one picture at a time is copied into the module's memory.
        let contents = files.iter().map(|file| {
            let (path, bytes) = (file.path(), file.content().to_vec());
            let content = match Kind::of(&path) {
                Some(Kind::Picture) => Content::Picture(bytes),
                _ => Content::Text(intake::decode(&bytes)),
            };
            receipt.add(&path, if let Content::Text(text) = &content { text } else { "" });
            (path, content)
        });
        let replaced = store::get().add_notes(contents).await?;

        store::announce();
        self.router
            .go_to_fragment(&Route::YourNotes, &receipt.first_page().map(Address::of).unwrap_or_default().fragment());
        Ok(receipt.words(&replaced).map(|words| Report::Done(words, None)))
    }
}
