//! Watches the project's sources, and tells which half of the build each change needs.

use std::path::Path;
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use anyhow::{Context, Result};
use notify::{Event, RecommendedWatcher, RecursiveMode, Watcher};

use crate::sh;

/// What the modules and xtask are compiled from. `Trunk.toml` has the same paths.
pub const CODE: [&str; 7] = ["src", "crates", "lib", "xtask/src", "content/images", "Cargo.toml", "Cargo.lock"];
/// What the pages are made from.
pub const PAGES: [&str; 6] = ["content", "docs", "style", "js", "npm", "index.html"];

/// An editor saves a file in several steps, which come within this time.
const SETTLING_TIME: Duration = Duration::from_millis(30);

/// The changes at or below some paths of the project.
pub struct Changes {
    events: Receiver<()>,
    _watcher: RecommendedWatcher,
}

impl Changes {
    /// Starts watching.
    ///
    /// # Errors
    /// If the system refuses, for example because too many folders are watched.
    pub fn of(paths: &'static [&'static str]) -> Result<Self> {
        let root = sh::root();
        let (sender, events) = channel();

        let mut watcher = notify::recommended_watcher(move |event: notify::Result<Event>| {
            // After an error, changes may have been missed.
            let is_change = event
                .map_or(true, |event| !event.kind.is_access() && event.paths.iter().any(|path| is_source(path, paths)));
            if is_change {
                // Nobody waits for changes while the program ends.
                let _ = sender.send(());
            }
        })?;

        // Editors replace a file when they save it, so the single files are watched through their folder.
        watcher.watch(&root, RecursiveMode::NonRecursive).context("watching the project")?;
        for folder in paths.iter().map(|path| root.join(path)).filter(|path| path.is_dir()) {
            watcher
                .watch(&folder, RecursiveMode::Recursive)
                .with_context(|| format!("watching {}", folder.display()))?;
        }
        Ok(Self { events, _watcher: watcher })
    }

    /// Returns once something has changed since the last call.
    pub fn wait(&self) {
        self.events.recv().expect("the watcher lives as long as its changes");
        while self.events.recv_timeout(SETTLING_TIME).is_ok() {}
    }
}

/// Whether a file is below one of the paths, and is neither installed nor an editor's copy.
fn is_source(file: &Path, paths: &[&str]) -> bool {
    let Ok(relative) = file.strip_prefix(sh::root()) else { return false };
    let is_foreign = |name: &str| name == "node_modules" || name.starts_with(['.', '#']) || name.ends_with('~');

    paths.iter().any(|path| relative.starts_with(path))
        && !relative.iter().any(|name| is_foreign(&name.to_string_lossy()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_sources_count_as_changes() {
        let counts = |file: &str| is_source(&sh::root().join(file), &PAGES);

        assert!(counts("index.html") && counts("content/notes/01-pods.md"));
        for file in ["src/main.rs", "content/notes/.01-pods.md.swp", "style/base.css~", "js/bundles/node_modules/a.js"]
        {
            assert!(!counts(file), "{file}");
        }
    }

    #[test]
    fn trunk_watches_the_same_paths() {
        let configuration = include_str!("../../../../Trunk.toml");
        let watched = |path: &str| configuration.contains(&format!("\"{path}\""));

        for path in CODE.iter().chain(&PAGES) {
            assert!(watched(path) || path.split_once('/').is_some_and(|(parent, _)| watched(parent)), "{path}");
        }
    }
}
