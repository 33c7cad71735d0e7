//! Makes the commands of a page run where their files are. A dropped folder has the same path in the home directory as
//! in the [`Library`].

use super::library::{folder_of, name_of, top_of};
use super::paths::{Mention, Use, mentions};
use super::{Library, Page, Texts, intake};
use crate::scripts::quoted;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

/// The most other notes that are read to find out whether one of them saves a file.
const OTHERS_MAX: usize = 20;

/// Follows the commands of a page in reading order.
pub(super) struct Workplace<'a> {
    library: &'a Library,
    texts: Texts<'a>,
    note: &'a str,
    /// The folder in which the page works: its own, or that of its latest `cd`. `None` if that is not a dropped one.
    here: Option<String>,
    /// The paths that the page saves or creates itself.
    own: BTreeSet<String>,
    /// For each name that has been asked about, whether another note saves such a file.
    saved_elsewhere: RefCell<BTreeMap<String, bool>>,
}

/// A command that works in any directory.
pub(super) struct Located {
    pub command: String,
    /// The names of the dropped files and folders that it needs.
    pub needs: BTreeSet<String>,
}

fn in_home(path: &str) -> String {
    if path.is_empty() { "~".to_owned() } else { quoted(&format!("~/{path}")) }
}

impl<'a> Workplace<'a> {
    /// `saved` are the names of the page's manifests.
    pub fn new(library: &'a Library, texts: Texts<'a>, note: &'a str, saved: BTreeSet<String>) -> Self {
        let here = library.on_machine(folder_of(note), ".");
        Self { library, texts, note, here, own: saved, saved_elsewhere: RefCell::default() }
    }

    /// The paths that the page has saved or created.
    pub fn into_own(self) -> BTreeSet<String> {
        self.own
    }

    /// Takes the next command of the page.
    pub fn locate(&mut self, command: &str) -> Located {
        let mut mentions = mentions(command);
        let created = mentions.iter().filter(|mention| mention.usage == Use::Created);
        self.own.extend(created.map(|mention| mention.path.clone()));

        // What follows a `cd` is relative to it.
        if let Some(at) = mentions.iter().position(|mention| mention.usage == Use::Entered) {
            mentions.truncate(at + 1);
        }
        let folder = self.folder_for(&mentions);
        let mut needs = Vec::from_iter(folder.clone().filter(|folder| !folder.is_empty()));

        let mut text = command.to_owned();
        for mention in mentions.iter().rev() {
            let beside = folder.as_ref().and_then(|folder| self.library.on_machine(folder, &mention.path));
            let is_for_windows = command[mention.place.clone()].contains('\\');

            let whole = match mention.usage {
                Use::Entered => self.enter(mention),
                Use::Applied if beside.is_none() => self.namesake(mention),
                Use::Applied if is_for_windows => beside.clone(),
                Use::Applied | Use::Created | Use::Changed | Use::Other => None,
            };
            if let Some(path) = &whole {
                text.replace_range(mention.place.clone(), &in_home(path));
            }
            needs.extend(whole.or(beside));
        }

        if let Some(folder) = folder {
            text = format!("cd {} && {text}", in_home(&folder));
        }
        Located { command: text, needs: needs.iter().map(|path| top_of(path).to_owned()).collect() }
    }

    /// A script that saves a manifest, where the page's commands look for it.
    pub fn locate_saving(&self, name: &str, script: String) -> Located {
        let mention = Mention { path: name.to_owned(), place: 0..0, usage: Use::Created };
        match self.folder_for(&[mention]) {
            Some(folder) => {
                let needs = [top_of(&folder).to_owned()].into();
                Located { command: format!("cd {}\n{script}", in_home(&folder)), needs }
            }
            None => Located { command: script, needs: BTreeSet::new() },
        }
    }

    /// The folder in which a command has to run; `None` if any will do.
    fn folder_for(&self, mentions: &[Mention]) -> Option<String> {
        let relative = || mentions.iter().filter(|mention| mention.is_relative() && mention.usage != Use::Entered);
        let is_new = |mention: &Mention| self.own.contains(&mention.path) || intake::is_manifest(&mention.path);

        let found = relative().find_map(|mention| self.folder_with(mention));
        found.or_else(|| self.here.clone().filter(|_| relative().any(is_new)))
    }

    /// The folder from which a relative path leads to something that was dropped: the page's, the top one, or that of a
    /// namesake.
    fn folder_with(&self, mention: &Mention) -> Option<String> {
        let path = mention.path.trim_end_matches('/');
        let has_it = |folder: &&str| self.library.on_machine(folder, path).is_some();
        let top = Some(top_of(self.note)).filter(|_| path != "." && !path.contains('*'));
        if let Some(folder) = self.here.as_deref().into_iter().chain(top).find(has_it) {
            return Some(folder.to_owned());
        }

        let found = self.namesake(mention)?;
        Some(found.strip_suffix(path)?.trim_end_matches('/')).filter(has_it).map(str::to_owned)
    }

    /// The dropped file that a path means although it does not lead there. It has to be the only one of its name, the
    /// command must only read it, and no note may save such a file: otherwise, it could be an exercise's solution.
    fn namesake(&self, mention: &Mention) -> Option<String> {
        if matches!(mention.usage, Use::Created | Use::Changed) || self.own.contains(&mention.path) {
            return None;
        }
        let found = self.library.only_namesake(self.note, &mention.path)?;
        (!self.is_saved_elsewhere(name_of(found))).then(|| found.to_owned())
    }

    fn is_saved_elsewhere(&self, name: &str) -> bool {
        let search = || {
            let others = self.library.notes_in(top_of(self.note)).into_iter().filter(|note| *note != self.note);
            let naming = others.filter_map(|note| Some((note, (self.texts)(note).filter(|text| text.contains(name))?)));
            let mut pages = naming.take(OTHERS_MAX).map(|(note, text)| Page::read(note, text, self.library));
            pages.any(|page| page.saved.iter().any(|path| name_of(path) == name))
        };
        *self.saved_elsewhere.borrow_mut().entry(name.to_owned()).or_insert_with(search)
    }

    /// Follows a `cd`, and returns its target if that is a dropped folder.
    fn enter(&mut self, mention: &Mention) -> Option<String> {
        let below = self.here.as_ref().and_then(|here| self.library.on_machine(here, &mention.path));
        self.here = below.or_else(|| self.namesake(mention).filter(|_| !mention.path.starts_with('/')));
        self.here.clone()
    }
}
