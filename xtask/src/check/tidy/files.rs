//! Rules for files: their length, and the beginning of each crate.

use std::path::Path;

use super::manifests::workspace;
use super::{read, short_path, sources};
use anyhow::Result;

/// A longer file covers several subjects.
const MAX_LINES: usize = 600;

pub fn short() -> Result<Vec<String>> {
    let mut offences = Vec::new();
    for path in sources(&["rs", "css", "ts", "js", "mjs"])? {
        let lines = read(&path)?.lines().count();
        if lines > MAX_LINES {
            offences.push(format!("{} has {lines} lines: split it along its subjects", short_path(&path)));
        }
    }
    Ok(offences)
}

pub fn crate_headers() -> Result<Vec<String>> {
    let mut offences = Vec::new();
    for file in workspace()?.iter().flat_map(|package| &package.root_files) {
        let path = Path::new(file);
        let text = read(path)?;
        if !text.starts_with("//!") {
            offences.push(format!("{} does not begin with `//!` and what the crate is for", short_path(path)));
        }
        if !text.contains("#![forbid(unsafe_code)]") {
            offences.push(format!("{} lacks `#![forbid(unsafe_code)]`", short_path(path)));
        }
    }
    Ok(offences)
}
