//! Output folders. A build replaces its folder, so it refuses one that holds anything that it did not write.

use crate::sh;
use anyhow::{Context, Result, anyhow};
use std::fs;
use std::io::{self, ErrorKind};
use std::path::Path;
use std::time::Duration;

/// Lists the top level of a folder that a build has written, one name on each line. It is empty during the build.
const INVENTORY: &str = ".kubarium-build";
/// File managers add the first three to any folder that you open, and Trunk leaves the last in its output.
const DISPOSABLE: [&str; 4] = [".DS_Store", "Thumbs.db", "desktop.ini", ".trunk-lock"];

/// Checks that a build may replace this folder.
///
/// # Errors
/// If it cannot be read, or holds something that no build has written.
pub fn check(folder: &Path) -> Result<()> {
    match foreign_entry(folder).with_context(|| folder.display().to_string())? {
        None => Ok(()),
        Some(name) => Err(anyhow!(
            "{} holds {name}, which no build has written, and a build replaces its whole folder; \
             name a new or empty folder, or move your files away",
            folder.display()
        )),
    }
}

/// Empties or creates a folder, and lets `fill` write its new content.
///
/// # Errors
/// Those of [`check`], of `fill` and of the file system.
pub fn replace<T>(folder: &Path, fill: impl FnOnce() -> Result<T>) -> Result<T> {
    check(folder)?;

    if folder.exists() {
        sh::files().remove_path(folder)?;
    }
    sh::files().create_dir(folder)?;
    sh::files().write_file(folder.join(INVENTORY), "")?;

    let result = fill();
    let written = entries(folder)?;
    sh::files().write_file(folder.join(INVENTORY), written.join("\n"))?;
    result
}

/// Lets `fill` write a new folder beside this one, and puts it in its place if that succeeds.
///
/// # Errors
/// Those of `fill` and of the file system.
pub fn swap(folder: &Path, fill: impl FnOnce(&Path) -> Result<()>) -> Result<()> {
    let files = sh::files();
    let next = folder.with_added_extension("next");
    let last = folder.with_added_extension("last");

    files.remove_path(&next)?;
    files.remove_path(&last)?;
    files.create_dir(&next)?;
    fill(&next)?;

    if folder.exists() {
        rename(folder, &last).with_context(|| folder.display().to_string())?;
    }
    rename(&next, folder).with_context(|| folder.display().to_string())?;
    Ok(files.remove_path(&last)?)
}

/// Tries for ten seconds, because Windows refuses while a virus scanner or the server reads a file in the folder.
fn rename(from: &Path, to: &Path) -> io::Result<()> {
    for _ in 0..100 {
        match fs::rename(from, to) {
            Err(_) if cfg!(windows) => std::thread::sleep(Duration::from_millis(100)),
            result => return result,
        }
    }
    fs::rename(from, to)
}

fn foreign_entry(folder: &Path) -> io::Result<Option<String>> {
    let inventory = fs::read_to_string(folder.join(INVENTORY)).ok();
    let is_unfinished_build = inventory.as_ref().is_some_and(String::is_empty);

    let is_own = |name: &str| {
        let is_listed = inventory.iter().flat_map(|inventory| inventory.lines()).any(|line| line == name);
        is_listed || DISPOSABLE.contains(&name) || is_unfinished_build && name != ".git"
    };
    Ok(entries(folder)?.into_iter().find(|name| !is_own(name)))
}

/// The sorted names in a folder; none if it does not exist.
fn entries(folder: &Path) -> io::Result<Vec<String>> {
    let listing = match fs::read_dir(folder) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        listing => listing?,
    };

    let mut names = Vec::new();
    for entry in listing {
        names.push(entry?.file_name().to_string_lossy().into_owned());
    }
    names.sort();
    Ok(names)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::build::postbuild::write;
    use crate::sh;

    fn build(folder: &Path, file: &str) -> Result<()> {
        replace(folder, || write(&folder.join(file), "built"))
    }

    #[test]
    fn the_folders_of_the_project_are_refused() {
        for folder in [".", "docs", "content", "README.md"] {
            assert!(check(&sh::root().join(folder)).is_err(), "{folder}");
        }
    }

    #[test]
    fn a_build_replaces_only_what_a_build_wrote() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path().join("new/site");

        build(&folder, "first.html").unwrap();
        write(&folder.join(".DS_Store"), "").unwrap();
        write(&folder.join(".trunk-lock"), "").unwrap();
        build(&folder, "second.html").unwrap();
        assert_eq!(entries(&folder).unwrap(), [INVENTORY, "second.html"]);

        write(&folder.join("CNAME"), "mine").unwrap();
        assert!(build(&folder, "third.html").unwrap_err().to_string().contains("holds CNAME"));
        assert_eq!(entries(&folder).unwrap(), [INVENTORY, "CNAME", "second.html"]);
    }

    #[test]
    fn an_interrupted_build_can_be_repeated() {
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path();

        let half_way = replace(folder, || write(&folder.join("half.html"), "").and_then(|()| check(folder)));
        half_way.unwrap();
    }
}
