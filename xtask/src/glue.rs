//! Optimizes scripts and modules after wasm-bindgen: runs wasm-opt, shortens names, and removes unused code.

use std::path::{Path, PathBuf};

use crate::modules::{For, parts_script};
use crate::{sh, site, worker};
use anyhow::Result;

/// Optimizes the files of a module in their folder. If it has parts, they are all other wasm files in the folder.
pub fn shrink(folder: &Path, module: &str, runs: For) -> Result<()> {
    let pair = worker::pair(module);
    let mut tool = sh::command("node")
        .arg("xtask/glue.mjs")
        .args(matches!(runs, For::BrowserWithNames).then_some("--names"))
        .args(pair.iter().map(|name| folder.join(name)));
    if matches!(runs, For::BrowserWithParts) {
        // The console's parts refer to the names of their module, which are therefore kept. The script that loads the
        // site's parts gets the new names.
        if module == site::MODULE {
            tool = tool.arg(folder.join(parts_script(module)));
        }
        let is_part = |file: &&PathBuf| file.extension().is_some_and(|end| end == "wasm") && !file.ends_with(&pair[1]);
        tool = tool.args(site::files(folder)?.iter().filter(is_part).map(|file| folder.join(file)));
    }
    Ok(tool.run()?)
}
