//! Which files git ignores, by gitignore(5).
//!
//! It does not run git, whose settings in a foreign repository can start programs. Where a setting decides, it ignores
//! the file: it also compares names without their case, and takes every file of rules that any setting names.

mod config;

pub(crate) use config::UserFiles;

use ignore::gitignore::{Gitignore, GitignoreBuilder};
use std::path::{Path, PathBuf};
use std::rc::Rc;
use tutorial::notes::folded;
use tutorial::notes::intake::{self, NOTE_MAX};

/// The rules that apply in one folder. Those of a later file take precedence.
#[derive(Clone, Default)]
pub(crate) struct Rules(Vec<Rc<RuleFile>>);

struct RuleFile {
    /// The folder from which its patterns count.
    folder: PathBuf,
    exact: Gitignore,
    /// The same for [`folded`] paths, as git compares them on macOS and Windows.
    folded: Gitignore,
}

/// The text of a file with rules or settings, which is empty if there is none. Like git, it skips what it cannot read.
pub(crate) fn read_rules(file: &Path) -> String {
    // A setting can name a device or a pipe.
    let is_ordinary = file.metadata().is_ok_and(|metadata| metadata.is_file() && metadata.len() <= NOTE_MAX);
    let bytes = if is_ordinary { std::fs::read(file).unwrap_or_default() } else { Vec::new() };
    lesson::unix_text(&intake::decode(&bytes))
}

/// Matches relative paths against lines in the syntax of `.gitignore`.
pub(crate) fn matcher(lines: impl Iterator<Item = String>) -> Gitignore {
    let mut builder = GitignoreBuilder::new(".");
    for line in lines {
        // In git, too, an invalid pattern matches nothing.
        _ = builder.add_line(None, &line);
    }
    // That only fails if the patterns are too many to compile, and then nothing may get out.
    builder.build().unwrap_or_else(|_| matcher(std::iter::once("*".to_owned())))
}

impl Rules {
    /// The rules in a folder, given its canonical path. Outside of a repository, all folders above it count, because it
    /// may be a part of one that was downloaded without `.git`.
    pub fn of(folder: &Path, user: &UserFiles) -> Self {
        let repository = folder.ancestors().find(|above| above.join(".git").exists());
        let mut folders: Vec<&Path> = folder.ancestors().collect();
        folders.retain(|above| repository.is_none_or(|repository| above.starts_with(repository)));

        let mut rules = Self::default();
        for file in user.excludes() {
            rules.add(repository.unwrap_or(folder), &file);
        }
        folders.iter().rev().fold(rules, |rules, folder| rules.entering(folder, user))
    }

    /// The rules in one of its subfolders.
    pub fn entering(&self, folder: &Path, user: &UserFiles) -> Self {
        let mut rules = self.clone();
        for file in user.excludes_of_repository(folder) {
            rules.add(folder, &file);
        }
        rules.add(folder, &folder.join(".gitignore"));
        rules
    }

    fn add(&mut self, folder: &Path, file: &Path) {
        let text = read_rules(file);
        if !text.is_empty() {
            let (exact, folded) = (matcher(text.lines().map(str::to_owned)), matcher(text.lines().map(folded)));
            self.0.push(Rc::new(RuleFile { folder: folder.to_owned(), exact, folded }));
        }
    }

    /// Whether they ignore an entry of their folder, given its whole path on the disk.
    pub fn ignore(&self, entry: &Path, is_folder: bool) -> bool {
        // Each way of comparing has its own verdict, because an exception may only match in one of them.
        let (mut is_ignored, mut is_ignored_folded) = (false, false);
        for file in &self.0 {
            let Ok(inside) = entry.strip_prefix(&file.folder) else { continue };
            let exact = file.exact.matched(inside, is_folder);
            let folded = file.folded.matched(folded(&inside.to_string_lossy()), is_folder);
            if !exact.is_none() {
                is_ignored = exact.is_ignore();
            }
            if !folded.is_none() {
                is_ignored_folded = folded.is_ignore();
            }
        }
        is_ignored || is_ignored_folded
    }
}
