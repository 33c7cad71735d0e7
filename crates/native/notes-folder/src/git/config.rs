//! Finds the files of rules that git's settings name, by git-config(1).

use super::read_rules;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// The most files of settings that are read from one beginning.
const FILES_MAX: usize = 100;

/// The places of a user's settings for git.
#[derive(Clone, Debug, Default)]
pub(crate) struct UserFiles {
    pub home: PathBuf,
    /// `git` in `$XDG_CONFIG_HOME`.
    pub folder: PathBuf,
    /// The system's settings, and those that variables name.
    pub others: Vec<PathBuf>,
}

/// One line of settings.
struct Setting {
    /// In lower case, and without its subsection.
    section: String,
    /// In lower case.
    key: String,
    value: String,
}

impl UserFiles {
    pub fn from_environment() -> Self {
        let variable = |name| std::env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from);
        let home = variable("HOME").or_else(std::env::home_dir).unwrap_or_default();
        let folder = variable("XDG_CONFIG_HOME").unwrap_or_else(|| home.join(".config")).join("git");

        let mut others = vec![PathBuf::from("/etc/gitconfig")];
        others.extend(["GIT_CONFIG_SYSTEM", "GIT_CONFIG_GLOBAL"].into_iter().filter_map(variable));
        Self { home, folder, others }
    }

    /// The files of rules for all repositories.
    pub(super) fn excludes(&self) -> Vec<PathBuf> {
        let mut settings = self.others.clone();
        settings.extend([self.folder.join("config"), self.home.join(".gitconfig")]);

        let mut files = vec![self.folder.join("ignore")];
        files.extend(self.named_by(settings, &self.home));
        files
    }

    /// The files of rules that the repository in a folder has outside of its work tree; none if it is no repository.
    pub(super) fn excludes_of_repository(&self, folder: &Path) -> Vec<PathBuf> {
        let mut own = folder.join(".git");
        if !own.exists() {
            return Vec::new();
        }
        // In a submodule or a further work tree, that is a file, which names the folder.
        if let Some(elsewhere) = read_rules(&own).strip_prefix("gitdir:") {
            own = folder.join(elsewhere.trim());
        }
        let common = own.join(read_rules(&own.join("commondir")).trim());

        let mut files = self.named_by(vec![common.join("config"), own.join("config.worktree")], folder);
        files.push(common.join("info/exclude"));
        files
    }

    /// Every `core.excludesFile` in these files of settings, and in those that they include under any condition. A
    /// relative one counts from the folder `base`.
    fn named_by(&self, mut waiting: Vec<PathBuf>, base: &Path) -> Vec<PathBuf> {
        let mut read = BTreeSet::new();
        let mut excludes = Vec::new();
        while let Some(file) = waiting.pop() {
            if read.len() == FILES_MAX || !read.insert(file.clone()) {
                continue;
            }
            for Setting { section, key, value } in settings(&read_rules(&file)) {
                let path = value.strip_prefix("~/").map_or_else(|| PathBuf::from(&value), |rest| self.home.join(rest));
                match (section.as_str(), key.as_str()) {
                    ("core", "excludesfile") => excludes.push(base.join(path)),
                    ("include" | "includeif", "path") => waiting.push(file.parent().unwrap_or(base).join(path)),
                    _ => {}
                }
            }
        }
        excludes
    }
}

fn settings(text: &str) -> Vec<Setting> {
    let mut all = Vec::new();
    let mut section = String::new();
    for line in text.replace("\\\n", "").lines() {
        let mut line = line.trim();
        if let Some(header) = line.strip_prefix('[') {
            section = header.split([' ', ']', '"']).next().unwrap_or_default().to_ascii_lowercase();
            // A setting can follow in the same line.
            line = header.split_once(']').map_or("", |(_, rest)| rest);
        }
        if let Some((key, value)) = line.split_once('=') {
            all.push(Setting {
                section: section.clone(),
                key: key.trim().to_ascii_lowercase(),
                value: unquoted(value),
            });
        }
    }
    all
}

/// A value without its quotes, its backslashes and the comment after it.
fn unquoted(written: &str) -> String {
    let mut value = String::new();
    let mut is_quoted = false;
    let mut letters = written.chars();
    while let Some(letter) = letters.next() {
        match letter {
            '"' => is_quoted = !is_quoted,
            '#' | ';' if !is_quoted => break,
            '\\' => value.extend(letters.next()),
            _ => value.push(letter),
        }
    }
    value.trim().to_owned()
}
