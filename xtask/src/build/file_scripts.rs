//! The scripts of the tab Files: those in `js/files` as they are, and those in `js/bundles` with their npm packages.

use anyhow::Result;
use fnv1a::Fnv64;
use std::path::{Path, PathBuf};

use crate::build::postbuild::{read, write};
use crate::build::{cache, site};
use crate::{setup, sh};

/// The beginning of their folder's name. With `site-`, hosts and the service worker treat it as immutable.
const FOLDER: &str = "site-files-";
/// The folder's name in `index.html`.
const PLACEHOLDER: &str = "content=\"files/\"";
const SOURCES_OF_BUNDLES: &str = "js/bundles";
const EDITOR: &str = "codemirror.js";
/// The bundles. The source of each has the same name, with the extension `ts`.
const BUNDLES: [&str; 2] = [EDITOR, "gunzip.js"];

/// Writes the scripts to a folder with a hash in its name, and returns the page with that name. During development,
/// the site can do without the bundles, which need Node.
pub fn write_all(out: &Path, page: &str, dev: bool) -> Result<String> {
    let sources = sh::root().join("js/files");
    let mut scripts = Vec::new();
    for name in site::sources(&sources)? {
        scripts.push((read(&sources.join(&name))?, name));
    }
    match bundle() {
        Ok(folder) => {
            for name in BUNDLES {
                scripts.push((read(&folder.join(name))?, name.into()));
            }
        }
        Err(reason) if dev => {
            println!("The tab Files gets a plain text field as its editor, and cannot unpack gzip: {reason:#}");
        }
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

/// Brings the bundles up to date, and returns their folder.
fn bundle() -> Result<PathBuf> {
    let cache = sh::target_dir().join("bundles");
    let folder = sh::root().join(SOURCES_OF_BUNDLES);
    let source_of = |bundle: &str| folder.join(bundle).with_extension("ts");
    let mut inputs = vec![folder.join("bundle.mjs"), folder.join("package-lock.json")];
    inputs.extend(BUNDLES.map(source_of));

    cache::update(&cache, &inputs, |_, files| {
        setup::for_bundles()?;
        for name in BUNDLES {
            let script = sh::command_in(&folder, "node").arg("bundle.mjs").arg(source_of(name)).read()?;
            write(&files.join(name), &script)?;
        }
        Ok(())
    })?;
    Ok(cache::files(&cache))
}

/// Whether a file in the finished folder is one of these scripts.
pub fn owns(file: &Path) -> bool {
    file.to_string_lossy().starts_with(FOLDER)
}

/// Whether it is CodeMirror, which only those visitors download who open a file.
pub fn is_editor(file: &Path) -> bool {
    owns(file) && file.ends_with(EDITOR)
}
