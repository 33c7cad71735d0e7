//! Minifies the scripts and styles of a release with esbuild. A build for development keeps them, and needs no Node.

use std::path::Path;

use crate::postbuild::write;
use crate::sh;

#[derive(Clone, Copy)]
pub enum Minifier {
    Off,
    Esbuild,
}

impl Minifier {
    /// Minifies a script or a stylesheet, as the extension of `name` says. It is written to the folder `scratch` meanwhile.
    pub fn apply(self, text: String, name: &str, scratch: &Path) -> Result<String, String> {
        if matches!(self, Self::Off) {
            return Ok(text);
        }

        let file = scratch.join(name);
        write(&file, &text)?;

        let mut esbuild = sh::command(sh::root().join("js/editor/node_modules/.bin/esbuild"));
        esbuild.arg(&file).args(["--minify", "--format=esm", "--target=es2022", "--charset=utf8"]);
        let minified = sh::output(&mut esbuild);

        std::fs::remove_file(&file).map_err(|error| format!("{}: {error}", file.display()))?;
        minified
    }
}
