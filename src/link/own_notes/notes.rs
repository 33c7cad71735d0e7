//! One set of notes, from the store or from the site's folder.

use crate::base::{dom, fetch};
use crate::link::store::{self, notes::Bundle};
use gloo_timers::future::TimeoutFuture;
use std::sync::OnceLock;
use tutorial::notes::hosted::{Hosted, WRAPPED};
use tutorial::notes::references::References;
use tutorial::notes::{Library, Page, Section, checks, intake, outline};

/// How long the page may read notes before it lets the browser paint, in milliseconds.
const TASK_MAX_MS: f64 = 30.0;

/// Divides long work into tasks.
pub(super) struct Pacer {
    task_began: f64,
}

impl Pacer {
    pub fn start() -> Self {
        Self { task_began: dom::now() }
    }

    /// Lets the browser paint if it is time for that.
    pub async fn breathe(&mut self) {
        if dom::now() - self.task_began > TASK_MAX_MS {
            TimeoutFuture::new(0).await;
            self.task_began = dom::now();
        }
    }
}

/// Notes that can link to each other.
pub struct Notes {
    pub bundles: Vec<Bundle>,
    pub library: Library,
    /// `None` for the stored notes.
    pub hosted: Option<Hosted>,
    pub(super) revision: String,
    outlines: OnceLock<Vec<Outline>>,
}

/// The sections of one note.
pub struct Outline {
    pub path: String,
    pub sections: Vec<Section>,
}

impl Notes {
    pub(super) fn stored(bundles: Vec<Bundle>, revision: String) -> Self {
        let texts = |path: &str| bundles.iter().find_map(|bundle| bundle.text(path));
        let library = Library::new(bundles.iter().flat_map(Bundle::paths)).in_authors_order(&texts);
        Self { bundles, library, hosted: None, revision, outlines: OnceLock::new() }
    }

    pub(super) fn hosted(hosted: Hosted) -> Self {
        let text = |(path, text): (&String, &String)| Some((path.strip_prefix(&hosted.name)?.to_owned(), text.clone()));
        let texts = hosted.texts.iter().filter_map(text).collect();
        Self {
            bundles: vec![Bundle { name: hosted.name.clone(), texts, ..Bundle::default() }],
            library: hosted.library(),
            revision: hosted.revision.clone(),
            hosted: Some(hosted),
            outlines: OnceLock::new(),
        }
    }

    pub fn text(&self, path: &str) -> Option<&str> {
        self.bundles.iter().find_map(|bundle| bundle.text(path))
    }

    /// The page of a note or a manifest; `None` if there is no such file.
    pub fn page(&self, path: &str) -> Option<Page> {
        Some(Page::read_among(path, self.text(path)?, &self.library, &|path| self.text(path)))
    }

    /// The sentences about the flaws of the notes at or below a path. It reads them in several tasks.
    pub async fn warnings(&self, path: &str) -> Vec<String> {
        let mut warnings = Vec::new();
        let mut pacer = Pacer::start();
        for note in self.library.notes_in(path) {
            let text = self.text(note).unwrap_or_default();
            let found = checks::of_note(note, text, &References::of_note(note, text), &self.library);
            warnings.extend(found.iter().map(ToString::to_string));
            pacer.breathe().await;
        }
        warnings
    }

    pub fn title(&self, path: &str) -> String {
        tutorial::notes::title(path, self.text(path).unwrap_or_default())
    }

    /// The address with which an `<img>` shows a picture; `None` if it is lost.
    pub async fn picture_source(&self, path: &str) -> Option<String> {
        let Some(hosted) = &self.hosted else {
            return intake::picture_address(path, &store::get().picture(path).await.ok()?);
        };
        let address = hosted.pictures.get(path)?;
        if address.ends_with(WRAPPED) { fetch::text(address).await.ok() } else { Some(address.clone()) }
    }

    /// The outlines of all notes, in reading order. The first call reads them, in several tasks.
    pub async fn outlines(&self) -> &[Outline] {
        if let Some(outlines) = self.outlines.get() {
            return outlines;
        }

        let mut outlines = Vec::new();
        let mut pacer = Pacer::start();
        for path in self.library.notes() {
            outlines.push(Outline { path: path.clone(), sections: outline(path, self.text(path).unwrap_or_default()) });
            pacer.breathe().await;
        }
        self.outlines.get_or_init(|| outlines)
    }
}
