//! The files of a folder at one moment, as a site has them.

use crate::commands::Lack;
use crate::private::Reason;
use crate::{Error, KEY_ADVICE, KeyPlace, Role, pages};
use fnv1a::Fnv64;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;
use tutorial::notes::Library;
use tutorial::notes::checks::Warning;
use tutorial::notes::hosted::{FOLDER, Hosted, TEXTS};

/// All that is served or published.
pub struct Edition {
    pub(crate) hosted: Hosted,
    pub(crate) library: Library,
    /// The pictures and the file with the texts, by their addresses below the site's base.
    pub(crate) files: BTreeMap<String, Arc<[u8]>>,
    pub(crate) omissions: Omissions,
}

/// What an author should know about an edition. All paths are whole ones.
#[derive(Default)]
pub(crate) struct Omissions {
    pub drafts: BTreeSet<String>,
    /// The files that a note names in vain.
    pub left_out: BTreeMap<String, Reason>,
    pub lacks: Vec<Lack>,
    pub flaws: Vec<Warning>,
    /// The files whose names are not Unicode.
    pub unnamed: Vec<String>,
    /// The private keys that keep it from being published.
    pub keys: Vec<KeyPlace>,
}

impl Edition {
    pub(crate) fn new(mut hosted: Hosted, mut files: BTreeMap<String, Arc<[u8]>>, omissions: Omissions) -> Self {
        let pieces = hosted.texts.iter().chain(&hosted.pictures).flat_map(|(path, content)| [path, content]);
        let contents = Fnv64::EMPTY.bytes(&serde_json::to_vec(&hosted.contents).expect("it has no map"));
        let hash = pieces.fold(contents, |hash, piece| hash.bytes(piece.as_bytes()).word(piece.len() as u64));
        hosted.revision = format!("{:016x}", hash.0);

        files.insert(TEXTS.to_owned(), serde_json::to_vec(&hosted).expect("all its keys are strings").into());
        Self { library: hosted.library(), hosted, files, omissions }
    }

    /// The whole paths of its files, which begin with the folder's name.
    pub fn paths(&self) -> Vec<&str> {
        let mut paths: Vec<&str> =
            self.hosted.texts.keys().chain(self.hosted.pictures.keys()).map(String::as_str).collect();
        paths.sort_unstable();
        paths
    }

    /// A sentence for each draft, for all that a note needs and does not get, and for each flaw in a note.
    pub fn warnings(&self) -> Vec<String> {
        let Omissions { drafts, left_out, lacks, flaws, unnamed, keys } = &self.omissions;
        let mut warnings = Vec::new();
        for draft in drafts.iter().filter(|draft| !left_out.contains_key(*draft)) {
            warnings.push(format!("Left out the draft {draft:?}."));
        }
        for (path, reason) in left_out {
            warnings.push(format!("Left out {path:?} ({reason}), although a note uses it."));
        }
        warnings.extend(lacks.iter().map(Lack::to_string));
        warnings.extend(flaws.iter().map(Warning::to_string));
        warnings.extend(unnamed.iter().map(|path| format!("Left out {path:?}, because its name is not UTF-8.")));
        for place in keys {
            warnings.push(format!("The private key at {place} keeps the folder from being published: {KEY_ADVICE}."));
        }
        warnings
    }

    /// The addresses of its pages, below the site's base.
    pub fn addresses(&self) -> Vec<String> {
        self.library.slugs().keys().map(|path| self.library.href(path, "")).collect()
    }

    /// Gives any page of the site the folder's title, and the way to its notes.
    pub fn mark(&self, page: &str) -> String {
        pages::marked(page, &self.hosted.entrance(&self.library))
    }

    /// Writes its files and pages into a built site. Unless its notes are beside the lessons, it also replaces the
    /// front page.
    ///
    /// # Errors
    /// If the site cannot be read or written.
    pub fn publish(&self, site: &Path) -> Result<(), Error> {
        let template = pages::template(site)?;
        for (address, bytes) in &self.files {
            write(&site.join(address), bytes)?;
        }
        for (path, slug) in self.library.slugs() {
            write(&site.join(format!("{FOLDER}{slug}.html")), pages::page(self, &template, path, None)?.as_bytes())?;
        }

        match self.library.notes().first().filter(|_| self.hosted.role != Role::BesideLessons) {
            Some(first) => self.publish_at(site, first, ""),
            None => Ok(()),
        }
    }

    /// Writes the page of a note under a further address, which is empty for the front page.
    ///
    /// # Errors
    /// If the site cannot be read or written.
    pub fn publish_at(&self, site: &Path, path: &str, address: &str) -> Result<(), Error> {
        let page = pages::page(self, &pages::template(site)?, path, Some(address))?;
        write(&site.join(format!("{}.html", if address.is_empty() { "index" } else { address })), page.as_bytes())
    }
}

fn write(file: &Path, bytes: &[u8]) -> Result<(), Error> {
    let folder = file.parent().unwrap_or(file);
    std::fs::create_dir_all(folder).and_then(|()| std::fs::write(file, bytes)).map_err(Error::at(file))
}
