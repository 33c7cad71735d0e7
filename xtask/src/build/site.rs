//! Builds the site: `modules` creates the wasm modules, `page` the page that loads them, and `postbuild` everything
//! else.

use std::path::{Path, PathBuf};

use crate::build::minify::Minifier;
use crate::build::{modules, output, page, postbuild, worker};
use crate::release::package;
use crate::sh;
use anyhow::{Context, Result, anyhow};
use notes_folder::Edition;

/// The name of the site's own wasm module and its files. The names of its parts begin with it.
pub const MODULE: &str = "kubarium-site";

/// The base of a site that works under any path: its pages use relative addresses.
pub const ANYWHERE: &str = "./";

/// The options of a build.
pub struct Build {
    /// The output folder. An earlier build in it is replaced, and anything else is refused.
    pub out: PathBuf,
    /// The path of the site, which begins and ends with a slash, or [`ANYWHERE`].
    pub base: String,
    /// Whether to build quickly for local use, with larger and slower modules.
    pub dev: bool,
}

impl Build {
    /// Validates a `--base` from the command line.
    pub fn base(given: Option<String>) -> Result<String> {
        let base = given.unwrap_or_else(|| "/".to_string());
        let plain = |c: char| c.is_ascii_alphanumeric() || "/-_.~".contains(c);
        if base.starts_with('/') && base.ends_with('/') && base.chars().all(plain) {
            Ok(base)
        } else {
            Err(anyhow!(
                "--base must begin and end with a slash and hold letters, digits and -_.~ only; it is {base:?}"
            ))
        }
    }

    /// Builds the modules, and lays out the site with them.
    pub fn run(&self) -> Result<()> {
        self.run_with(None)
    }

    /// The same for a site that may open on a folder of notes.
    pub fn run_with(&self, notes: Option<&Edition>) -> Result<()> {
        output::check(&self.out)?;

        // The longest step comes first: until it has succeeded, the folder of the last build is unchanged.
        if self.dev { modules::build_quickly(&|_| {}) } else { modules::build_for_release() }?;
        self.lay_out(&modules::folders(self.dev), notes)
    }

    /// Writes the site with the modules in these folders. Without any, its pages have only their text.
    pub fn lay_out(&self, modules: &[PathBuf], notes: Option<&Edition>) -> Result<()> {
        let Build { out, base, dev } = self;

        output::replace(out, || {
            page::lay_out(out, base, Minifier::of_build(*dev))?;
            for folder in modules {
                files(folder)?.iter().try_for_each(|file| self.add(&folder.join(file), &out.join(file)))?;
            }
            postbuild::finish(out, base, *dev, !modules.is_empty(), notes)?;
            ["LICENSE", "NOTICE"].iter().try_for_each(|name| package::copy(&sh::root().join(name), &out.join(name)))
        })
    }

    /// The same for a folder that is being served, which stays as it is until the new site is complete.
    pub fn swap_in(&self, modules: &[PathBuf], notes: Option<&Edition>) -> Result<()> {
        output::check(&self.out)?;

        output::swap(&self.out, |next| {
            Build { out: next.to_owned(), base: self.base.clone(), ..*self }.lay_out(modules, notes)
        })
    }

    /// The modules of the local site are too large to copy after each change.
    fn add(&self, from: &Path, to: &Path) -> Result<()> {
        if !self.dev || std::fs::hard_link(from, to).is_err() {
            sh::files().copy_file(from, to)?;
        }
        Ok(())
    }
}

/// The folder that the tests and `dist` use.
pub fn dist_dir() -> PathBuf {
    sh::root().join("dist")
}

/// Whether a file belongs to the site's module.
pub fn owns(file: &Path) -> bool {
    let name = file.file_name().map(|name| name.to_string_lossy()).unwrap_or_default();
    name.strip_prefix(MODULE).is_some_and(|rest| rest.starts_with(['.', '_']))
}

/// Whether it is a part of that module, which loads after the first load.
pub fn is_part(file: &Path) -> bool {
    let [_, module] = worker::pair(MODULE);
    owns(file) && file.extension().is_some_and(|end| end == "wasm") && !file.ends_with(module)
}

/// All files under a folder, as paths relative to it, in order.
pub fn files(folder: &Path) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    let mut waiting = vec![folder.to_path_buf()];
    while let Some(next) = waiting.pop() {
        let entries = std::fs::read_dir(&next).with_context(|| next.display().to_string())?;
        for path in entries.flatten().map(|entry| entry.path()) {
            if path.is_dir() {
                waiting.push(path);
            } else if let Ok(relative) = path.strip_prefix(folder) {
                found.push(relative.to_path_buf());
            }
        }
    }
    found.sort();
    Ok(found)
}

/// The [`files`] of a folder of the project, without the hidden ones that file managers and editors leave there.
pub fn sources(folder: &Path) -> Result<Vec<PathBuf>> {
    let mut found = files(folder)?;
    found.retain(|file| !file.iter().any(|name| name.to_string_lossy().starts_with('.')));
    Ok(found)
}

/// A relative path with slashes, on any system.
pub fn address(file: &Path) -> String {
    file.iter().map(|name| name.to_string_lossy()).collect::<Vec<_>>().join("/")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hidden_files_are_not_sources() {
        let scratch = tempfile::tempdir().unwrap();
        for file in [".DS_Store", "notes/._pods.md", ".cache/pods.md", "notes/pods.md"] {
            postbuild::write(&scratch.path().join(file), "").unwrap();
        }

        assert_eq!(sources(scratch.path()).unwrap(), [Path::new("notes/pods.md")]);
    }
}
