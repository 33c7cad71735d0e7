//! The scripts of the tab Files: those in `js/files` as they are, and CodeMirror (`js/editor`) as one bundle.

use anyhow::Result;
use fnv1a::Fnv64;
use std::path::Path;

use crate::build::postbuild::{read, write};
use crate::build::{cache, site};
use crate::{setup, sh};

/// The beginning of their folder's name. With `site-`, hosts and the service worker treat it as immutable.
const FOLDER: &str = "site-files-";
/// The folder's name in `index.html`.
const PLACEHOLDER: &str = "content=\"files/\"";
const EDITOR: &str = "js/editor";
const BUNDLE: &str = "codemirror.js";

/// Writes the scripts to a folder with a hash in its name, and returns the page with that name. During development,
/// the site can do without the bundle, which needs Node: its editor is then a plain text field.
pub fn write_all(out: &Path, page: &str, dev: bool) -> Result<String> {
    let sources = sh::root().join("js/files");
    let mut scripts = Vec::new();
    for name in site::sources(&sources)? {
        scripts.push((read(&sources.join(&name))?, name));
    }
    match bundle() {
        Ok(script) => scripts.push((script, BUNDLE.into())),
        Err(reason) if dev => println!("The tab Files gets a plain text field as its editor: {reason:#}"),
        Err(reason) => return Err(reason),
    }
    let hash = scripts.iter().fold(Fnv64::EMPTY, |hash, (script, _)| hash.bytes(script.as_bytes()));
    let folder = format!("{FOLDER}{:016x}", hash.0);
    sh::files().create_dir(out.join(&folder))?;
    scripts.iter().try_for_each(|(script, name)| write(&out.join(&folder).join(name), script))?;
    Ok(page.replace(PLACEHOLDER, &format!("content=\"{folder}/\"")))
}

/// Writes the only script that works without the modules, for the time in which they are being compiled.
pub fn write_poster(out: &Path) -> Result<()> {
    sh::copy_content(&sh::root().join("js/files/poster.js"), &out.join("files/poster.js"))
}

fn bundle() -> Result<String> {
    let cache = sh::target_dir().join("editor");
    let sources = ["bundle.mjs", "codemirror.ts", "package-lock.json"].map(|name| sh::root().join(EDITOR).join(name));

    cache::update(&cache, &sources, |_, files| {
        setup::for_editor()?;
        write(&files.join(BUNDLE), &sh::command_in(EDITOR, "node").arg("bundle.mjs").read()?)
    })?;
    read(&cache::files(&cache).join(BUNDLE))
}

/// Whether a file in the finished folder is one of these scripts.
pub fn owns(file: &Path) -> bool {
    file.to_string_lossy().starts_with(FOLDER)
}

/// Whether it is CodeMirror, which only those visitors download who open a file.
pub fn is_bundle(file: &Path) -> bool {
    owns(file) && file.ends_with(BUNDLE)
}
