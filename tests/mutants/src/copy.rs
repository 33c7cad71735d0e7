//! The copy of the project that contains the mutants. Unchanged files are not written again, so Cargo reuses its work.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::listing::Listing;
use crate::rewrite::{MODULE, Rewritten};
use crate::{Result, parts, process};

/// The folders of the project and of its copy.
pub struct Workspace {
    /// The project's root.
    pub root: PathBuf,
    /// The folder for the copy, its build and the results.
    pub out: PathBuf,
    /// The project's files, by their paths from its root. Includes new files, unless Git ignores them.
    pub files: Vec<String>,
}

impl Workspace {
    /// Lists the project's files, and creates the folder `out`.
    ///
    /// # Errors
    /// If `root` is not a Git repository, or `out` cannot be created.
    pub fn new(root: PathBuf, out: PathBuf) -> Result<Workspace> {
        let mut git = Command::new("git");
        git.current_dir(&root).args(["ls-files", "-z", "--cached", "--others", "--exclude-standard"]);
        let files = process::output(&mut git)?;
        let files = files.split('\0').filter(|file| root.join(file).is_file()).map(str::to_owned).collect();
        fs::create_dir_all(&out)?;
        Ok(Workspace { root, out, files })
    }

    pub(crate) fn copy(&self) -> PathBuf {
        self.out.join("copy")
    }

    /// Updates the copy, and returns the files with switches.
    pub(crate) fn update(&self, listing: &Listing) -> Result<BTreeMap<String, Rewritten>> {
        let rewritten: BTreeMap<String, Rewritten> =
            listing.sources.iter().map(|(file, source)| (file.clone(), Rewritten::new(source))).collect();
        let crate_roots: BTreeSet<String> = rewritten.keys().map(|file| parts::crate_root(file)).collect();
        let mut wanted = BTreeSet::new();
        for file in &self.files {
            let mut content = match rewritten.get(file) {
                Some(rewritten) => rewritten.text.clone().into_bytes(),
                None => fs::read(self.root.join(file))?,
            };
            if crate_roots.contains(file) {
                content.extend(format!("\nmod {MODULE} {{\n{}}}\n", include_str!("switch.rs")).bytes());
            }
            let path = self.copy().join(file);
            if fs::read(&path).ok().as_ref() != Some(&content) {
                fs::create_dir_all(path.parent().unwrap_or(&path))?;
                fs::write(&path, content)?;
            }
            wanted.insert(path);
        }
        remove_others(&self.copy(), &wanted)?;
        Ok(rewritten)
    }
}

fn remove_others(folder: &Path, wanted: &BTreeSet<PathBuf>) -> Result<()> {
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            remove_others(&path, wanted)?;
        } else if !wanted.contains(&path) {
            fs::remove_file(&path)?;
        }
    }
    Ok(())
}
