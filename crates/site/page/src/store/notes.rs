//! The learner's own notes. They are in [`Table::Files`], under keys that no session has, so the database keeps its
//! version.

use super::tables::{Table, Tables, Transaction, Trouble};
use super::{Browser, Store};
use crate::session::encode;
use base64::{Engine, engine::general_purpose::STANDARD};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The first byte of a stored [`Bundle`]. Another layout needs another number, and this one has to stay readable.
const FORMAT: u8 = 1;
/// The range of the keys of all bundles.
const BUNDLES: [&str; 2] = ["notes text ", "notes text!"];
/// The value that changes with the notes, and so tells other tabs.
const REVISION: &str = "kubarium.notes-revision";

/// A file or a folder as it was dropped, which is replaced and removed as a whole. The path of each file in it is what
/// follows its name, so it is empty or begins with a slash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bundle {
    pub name: String,
    pub texts: BTreeMap<String, String>,
    /// With their sizes in bytes.
    pub pictures: BTreeMap<String, u64>,
}

/// What a file of the notes contains.
pub enum Content {
    Text(String),
    Picture(Vec<u8>),
}

impl Bundle {
    /// The whole paths of its files.
    pub fn paths(&self) -> impl Iterator<Item = String> {
        self.texts.keys().chain(self.pictures.keys()).map(|rest| format!("{}{rest}", self.name))
    }

    /// The text with this whole path.
    pub fn text(&self, path: &str) -> Option<&str> {
        self.texts.get(path.strip_prefix(&self.name)?).map(String::as_str)
    }

    fn to_bytes(&self) -> Vec<u8> {
        [&[FORMAT][..], &encode(self)].concat()
    }

    /// `None` if it is damaged, or from a later release.
    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let bundle: Self = postcard::from_bytes(bytes.strip_prefix(&[FORMAT])?).ok()?;
        let are_inside = bundle.paths().all(|path| split(&path).0 == bundle.name);
        (are_inside && !bundle.name.is_empty()).then_some(bundle)
    }
}

/// Splits a path after the name of its bundle.
fn split(path: &str) -> (&str, &str) {
    path.split_at(path.find('/').unwrap_or(path.len()))
}

fn bundle_key(name: &str) -> String {
    format!("{}{name}", BUNDLES[0])
}

fn picture_key(name: &str, rest: &str) -> String {
    format!("notes picture {name}/{rest}")
}

/// A name that no bundle has: this one, or this one with a number before its ending.
pub fn free_name(name: &str, bundles: &[Bundle]) -> String {
    let (stem, ending) = name.split_at(name.rfind('.').unwrap_or(name.len()));
    let mut free = name.to_owned();
    let mut number = 1;
    while bundles.iter().any(|bundle| bundle.name == free) {
        number += 1;
        free = format!("{stem} ({number}){ending}");
    }
    free
}

impl<T: Transaction> Tables<T> {
    async fn delete_bundle(&self, name: &str) -> Result<(), Trouble> {
        // `0` is the character after the slash.
        self.0.delete(Table::Files, [&picture_key(name, ""), &format!("notes picture {name}0")]).await?;
        self.0.delete(Table::Files, [&bundle_key(name), &bundle_key(name)]).await
    }
}

impl<B: Browser> Store<B> {
    /// A text that changes whenever the notes do.
    pub fn notes_revision(&self) -> String {
        format!("{} {}", self.changes_of_notes.get(), self.browser.get(REVISION).unwrap_or_default())
    }

    /// Whether notes have ever been stored, which needs no look into the database.
    pub fn may_have_notes(&self) -> bool {
        self.changes_of_notes.get() > 0 || self.browser.get(REVISION).is_some()
    }

    /// If the browser refuses the value, other tabs see the change after a reload.
    fn revise_notes(&self) {
        self.changes_of_notes.update(|count| count + 1);
        self.browser.set(REVISION, &self.browser.new_id());
    }

    /// All notes, by name.
    ///
    /// # Errors
    /// If the database cannot be read.
    pub async fn notes(&self) -> Result<Vec<Bundle>, Trouble> {
        let rows = self.browser.begin(false).await?.values(Table::Files, Some(BUNDLES)).await?;
        Ok(rows.iter().filter_map(|row| Bundle::from_bytes(row)).collect())
    }

    /// The picture with this whole path.
    ///
    /// # Errors
    /// If the database cannot be read, or lacks it.
    pub async fn picture(&self, path: &str) -> Result<Vec<u8>, Trouble> {
        let (name, rest) = split(path);
        Tables(self.browser.begin(false).await?)
            .get(Table::Files, &picture_key(name, rest))
            .await?
            .ok_or(Trouble::Damaged)
    }

    /// Stores files by their whole paths. Returns the names of the bundles that they have replaced.
    ///
    /// # Errors
    /// If the browser refuses any of them, in which case nothing has changed.
    pub async fn add_notes(&self, files: impl Iterator<Item = (String, Content)>) -> Result<Vec<String>, Trouble> {
        self.write_notes(Tables(self.browser.begin(true).await?), BTreeMap::new(), files).await
    }

    /// Replaces some files of the bundle with this name, and keeps its others.
    ///
    /// # Errors
    /// If the bundle is gone, or the browser refuses, in which case nothing has changed.
    pub async fn update_notes(
        &self,
        name: &str,
        files: impl Iterator<Item = (String, Content)>,
    ) -> Result<(), Trouble> {
        let tables = Tables(self.browser.begin(true).await?);
        let stored = tables.get(Table::Files, &bundle_key(name)).await?;
        let bundle = stored.and_then(|bytes| Bundle::from_bytes(&bytes)).ok_or(Trouble::Damaged)?;
        self.write_notes(tables, BTreeMap::from([(name.to_owned(), bundle)]), files).await.map(drop)
    }

    /// Adds files to these bundles. A file of any other bundle replaces that whole, and the result names those.
    async fn write_notes(
        &self,
        tables: Tables<impl Transaction>,
        mut bundles: BTreeMap<String, Bundle>,
        files: impl Iterator<Item = (String, Content)>,
    ) -> Result<Vec<String>, Trouble> {
        let mut replaced = Vec::new();

        for (path, content) in files {
            let (name, rest) = split(&path);
            if !bundles.contains_key(name) && tables.get(Table::Files, &bundle_key(name)).await?.is_some() {
                tables.delete_bundle(name).await?;
                replaced.push(name.to_owned());
            }

            let bundle =
                bundles.entry(name.to_owned()).or_insert(Bundle { name: name.to_owned(), ..Bundle::default() });
            match content {
                Content::Text(text) => _ = bundle.texts.insert(rest.to_owned(), text),
                Content::Picture(bytes) => {
                    bundle.pictures.insert(rest.to_owned(), bytes.len() as u64);
                    tables.0.put(Table::Files, &picture_key(name, rest), &bytes).await?;
                }
            }
        }

        for (name, bundle) in &bundles {
            tables.0.put(Table::Files, &bundle_key(name), &bundle.to_bytes()).await?;
        }
        tables.0.commit().await?;

        self.revise_notes();
        self.browser.persist();
        Ok(replaced)
    }

    /// Removes the bundle with this name.
    ///
    /// # Errors
    /// If the browser refuses.
    pub async fn remove_notes(&self, name: &str) -> Result<(), Trouble> {
        let tables = Tables(self.browser.begin(true).await?);
        tables.delete_bundle(name).await?;
        tables.0.commit().await?;

        self.revise_notes();
        Ok(())
    }

    /// Gives the lines of a backup to `put`, and returns whether there are any notes.
    pub(super) async fn export_notes(&self, put: &mut dyn FnMut(&str)) -> Result<bool, Trouble> {
        let bundles = self.notes().await?;
        for bundle in &bundles {
            for rest in bundle.pictures.keys() {
                // A lost picture must not cost the export the texts. Its page shows its description.
                if let Ok(bytes) = self.picture(&format!("{}{rest}", bundle.name)).await {
                    put(&format!("picture {} {}\n", STANDARD.encode(rest), STANDARD.encode(bytes)));
                }
            }
            put(&format!("notes {FORMAT} {}\n", STANDARD.encode(encode(bundle))));
        }
        Ok(!bundles.is_empty())
    }

    /// Stores a bundle from a backup unless the store has it, under another name if its own is taken. Returns whether
    /// it is new.
    pub(super) async fn import_notes(&self, bundle: Bundle, pictures: Vec<(String, Vec<u8>)>) -> Result<bool, Trouble> {
        let known = self.notes().await?;
        let pictures: Vec<_> = pictures.into_iter().filter(|(rest, _)| bundle.pictures.contains_key(rest)).collect();
        let sizes: BTreeMap<_, _> = pictures.iter().map(|(rest, bytes)| (rest.clone(), bytes.len() as u64)).collect();
        for other in known.iter().filter(|other| other.texts == bundle.texts && other.pictures == sizes) {
            if self.has_pictures(&other.name, &pictures).await {
                return Ok(false);
            }
        }

        let name = free_name(&bundle.name, &known);
        let texts = bundle.texts.into_iter().map(|(rest, text)| (rest, Content::Text(text)));
        let pictures = pictures.into_iter().map(|(rest, bytes)| (rest, Content::Picture(bytes)));
        self.add_notes(texts.chain(pictures).map(|(rest, content)| (format!("{name}{rest}"), content))).await?;
        Ok(true)
    }

    /// Whether the bundle with this name has these pictures, byte for byte.
    async fn has_pictures(&self, name: &str, pictures: &[(String, Vec<u8>)]) -> bool {
        for (rest, bytes) in pictures {
            if !self.picture(&format!("{name}{rest}")).await.is_ok_and(|stored| stored == *bytes) {
                return false;
            }
        }
        true
    }
}

/// The bundle in the two words after `notes` in a backup; `None` if they are damaged.
pub(super) fn bundle_in(format: &str, text: &str) -> Option<Bundle> {
    Bundle::from_bytes(&[vec![format.parse().ok()?], STANDARD.decode(text).ok()?].concat())
}
