//! Makes the commands of a page run where their files are. A dropped folder has the same path in the home directory as
//! in the [`Library`].

use super::library::{folder_of, is_within, top_of};
use super::paths::{Mention, Use, mentions};
use super::{Library, intake};
use crate::scripts::quoted;
use std::collections::BTreeSet;

/// Follows the commands of a page in reading order.
pub(super) struct Workplace<'a> {
    library: &'a Library,
    note: &'a str,
    /// The folder in which the page works: its own, or that of its latest `cd`. `None` if that is not a dropped one.
    here: Option<String>,
    /// The paths that the page saves or creates itself.
    own: BTreeSet<String>,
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
    pub fn new(library: &'a Library, note: &'a str, saved: BTreeSet<String>) -> Self {
        let here = library.on_machine(folder_of(note), ".");
        Self { library, note, here, own: saved }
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
                Use::Applied if beside.is_none() && !self.own.contains(&mention.path) => self.search(mention),
                Use::Applied if is_for_windows => beside.clone(),
                Use::Applied | Use::Created | Use::Other => None,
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
        let mention = Mention { path: name.to_owned(), place: 0..0, usage: Use::Applied };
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

        let found = relative().find_map(|mention| self.folder_with(&mention.path));
        found.or_else(|| self.here.clone().filter(|_| relative().any(is_new)))
    }

    /// The nearest folder from which a relative path leads to something that was dropped.
    fn folder_with(&self, path: &str) -> Option<String> {
        if self.here.as_ref().is_some_and(|here| self.library.on_machine(here, path).is_some()) {
            return self.here.clone();
        }

        let found = self.library.best_match(self.note, path)?;
        let folder = found.strip_suffix(path.trim_end_matches('/'))?.trim_end_matches('/');
        self.library.on_machine(folder, path)?;

        // Another lesson's `pod.yaml` is not the one that this page writes.
        let is_of_page = is_within(folder, folder_of(self.note)) || is_within(self.note, folder);
        (is_of_page || !self.own.contains(path)).then(|| folder.to_owned())
    }

    /// The dropped file for a path on its author's machine.
    fn search(&self, mention: &Mention) -> Option<String> {
        self.library.best_match(self.note, &mention.path).map(str::to_owned)
    }

    /// Follows a `cd`, and returns its target if that is a dropped folder.
    fn enter(&mut self, mention: &Mention) -> Option<String> {
        let below = self.here.as_ref().and_then(|here| self.library.on_machine(here, &mention.path));
        let may_be_dropped = !mention.path.starts_with('/') && !self.own.contains(&mention.path);

        self.here = below.or_else(|| self.search(mention).filter(|_| may_be_dropped));
        self.here.clone()
    }
}
