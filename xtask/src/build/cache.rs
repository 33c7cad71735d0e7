//! Folders of files that are only made again when their inputs have changed.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

use crate::build::{output, postbuild};
use crate::sh;

const STAMP: &str = "made-from";

/// The finished files of a cache.
pub fn files(cache: &Path) -> PathBuf {
    cache.join("files")
}

/// Brings a cache up to date. Unless it was made from the same input files, `make` gets two empty folders: one for
/// scratch, and one for the finished files. The earlier files stay until it has succeeded.
///
/// # Errors
/// Those of `make`, and if an input is missing.
pub fn update(cache: &Path, inputs: &[PathBuf], make: impl FnOnce(&Path, &Path) -> Result<()>) -> Result<()> {
    let made_from = fingerprint(inputs)?;
    if postbuild::read(&cache.join(STAMP)).is_ok_and(|earlier| earlier == made_from) {
        return Ok(());
    }

    output::swap(cache, |next| {
        sh::files().create_dir(files(next))?;
        make(next, &files(next))?;
        postbuild::write(&next.join(STAMP), &made_from)
    })
}

/// A text that changes when one of the files does, without reading them.
///
/// # Errors
/// If a file is missing.
pub fn fingerprint(files: &[PathBuf]) -> Result<String> {
    let describe = |file: &PathBuf| {
        let data = file.metadata().with_context(|| file.display().to_string())?;
        Ok(format!("{} {:?}\n", data.len(), data.modified()?))
    };
    files.iter().map(describe).collect()
}

#[cfg(test)]
mod tests {
    use anyhow::bail;

    use super::*;
    use crate::build::postbuild::{read, write};

    #[test]
    fn files_are_made_once_for_each_input_and_survive_a_failure() {
        let scratch = tempfile::tempdir().unwrap();
        let cache = scratch.path().join("cache");
        let inputs = [scratch.path().join("input")];
        let make = |text: &str| update(&cache, &inputs, |_, files| write(&files.join("output"), text));
        let output = || read(&files(&cache).join("output")).unwrap();

        write(&inputs[0], "1").unwrap();
        make("first").unwrap();
        make("again").unwrap();
        assert_eq!(output(), "first");

        write(&inputs[0], "22").unwrap();
        update(&cache, &inputs, |_, _| bail!("broken")).unwrap_err();
        assert_eq!(output(), "first");

        make("second").unwrap();
        assert_eq!(output(), "second");
    }
}
