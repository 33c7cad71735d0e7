//! The service worker, which caches files in the browser, so that the site works without a network.

use anyhow::Result;
use sha2::{Digest, Sha256};
use std::collections::BTreeMap;
use std::path::Path;

use crate::build::minify::Minifier;
use crate::build::postbuild::{plain_files, write};
use crate::build::{file_scripts, site, worker};
use crate::sh;

/// The script, in the root of the site: a service worker only controls the paths below it.
pub const SCRIPT: &str = "service-worker.js";

/// Writes the script for the finished folder.
pub fn write_script(out: &Path) -> Result<()> {
    let code = Minifier::Esbuild.script(&sh::root().join("js/service-worker/main.js"))?;
    write(&out.join(SCRIPT), &format!("const currentBuild = {};\n{code}", describe(out)?))
}

/// Whether to cache a file for every visitor. The pages of routes are cached when they are visited: the front page can
/// show any route, and their text is in `content`.
pub fn is_kept(file: &Path) -> bool {
    let shown = ["index.html", "favicon.svg", "manifest.webmanifest"].iter().any(|name| file == Path::new(name));
    let hashed = ["site-", "style-", "start-"].iter().any(|begin| file.to_string_lossy().starts_with(begin));
    // The site reads the rendered pages, never their Markdown.
    let is_source = ["content/notes", "content/labs", "content/tracks"].iter().any(|folder| file.starts_with(folder));
    // The pictures of a published folder can have hundreds of megabytes.
    let is_text_of_notes = file == Path::new(notes_folder::TEXTS);
    shown
        || is_text_of_notes
        || hashed && !file_scripts::is_editor(file)
        || file.starts_with("content") && !is_source
        || worker::owns(file)
}

/// The `Build` of `js/service-worker/build.d.ts`.
fn describe(out: &Path) -> Result<serde_json::Value> {
    let mut files = BTreeMap::new();
    for file in plain_files(out)?.into_iter().filter(|file| is_kept(file)) {
        // The front page is cached under the address that visitors open.
        let path = if file == Path::new("index.html") { "./".to_owned() } else { site::address(&file) };
        files.insert(path, digest(&sh::files().read_binary_file(out.join(file))?));
    }

    let name = digest(&serde_json::to_vec(&files)?);
    Ok(serde_json::json!({ "name": name, "files": files }))
}

/// The beginning of the SHA-256, which a browser can compute too.
fn digest(content: &[u8]) -> String {
    Sha256::digest(content).iter().take(8).map(|byte| format!("{byte:02x}")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(file: &str, expected: bool) {
        assert_eq!(is_kept(Path::new(file)), expected, "{file}");
    }

    #[test]
    fn the_service_worker_keeps_the_files_of_a_visit() {
        for file in [
            "index.html",
            "site-1/kubarium-site_views.wasm",
            "style-1.css",
            "start-1.js",
            "content/index.json",
            "content/pages/quorum.html",
            "worker-1/kubarium-cluster-etcd_bg.wasm",
            "worker-1/kubarium-machine_utilities.wasm",
            "worker-1/kubarium-cluster-kubernetes_bg.wasm",
            "worker-1/kubarium-cluster-kubernetes_rest.wasm",
        ] {
            check(file, true);
        }
        for file in ["notes/quorum.html", "404.html", "_headers", "content/labs/10-a.md", "site-files-1/codemirror.js"]
        {
            check(file, false);
        }
    }

    #[test]
    fn a_changed_file_changes_its_own_digest_and_the_name_of_the_build() {
        let scratch = tempfile::tempdir().unwrap();
        let out = scratch.path();
        for file in ["index.html", "404.html", "content/index.json"] {
            write(&out.join(file), "abc").unwrap();
        }

        let before = describe(out).unwrap();
        write(&out.join("content/index.json"), "").unwrap();
        let after = describe(out).unwrap();

        let files = |index: &str| serde_json::json!({ "./": "ba7816bf8f01cfea", "content/index.json": index });
        assert_eq!(before["files"], files("ba7816bf8f01cfea"));
        assert_eq!(after["files"], files("e3b0c44298fc1c14"));
        assert_ne!(before["name"], after["name"]);
    }
}
