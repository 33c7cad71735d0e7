//! Makes a module smaller after wasm-bindgen.

use std::path::Path;

use anyhow::Result;

use crate::build::minify::Minifier;
use crate::build::postbuild::{read, write};
use crate::build::{site, worker};
use crate::sh;

/// Optimizes the files of a module in their folder. If it has parts, they are all other wasm files in the folder.
///
/// # Errors
/// If wasm-opt or esbuild fails.
pub fn shrink(folder: &Path, module: &str) -> Result<()> {
    let files = site::files(folder)?;
    let wasm_files = files.iter().filter(|file| file.extension().is_some_and(|extension| extension == "wasm"));

    sh::command("node").arg("xtask/optimize.mjs").args(wasm_files.map(|file| folder.join(file))).run()?;

    // The worker's scripts are small, and get more lines when its code is divided.
    if module == site::MODULE {
        let [script, _] = worker::pair(module).map(|name| folder.join(name));
        write(&script, &Minifier::Esbuild.module(read(&script)?)?)?;
    }
    Ok(())
}
