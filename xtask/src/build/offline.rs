//! The service worker, which caches files in the browser, so that the site works without a network.

use anyhow::Result;
use fnv1a::Fnv64;
use std::path::{Path, PathBuf};

use crate::build::postbuild::{plain_files, read, write};
use crate::build::{file_scripts, worker};
use crate::sh;

/// The script, in the root of the site: a service worker only controls the paths below it.
pub const SCRIPT: &str = "service-worker.js";

/// Writes the script for the finished folder.
pub fn write_script(out: &Path) -> Result<()> {
    let files: Vec<PathBuf> = plain_files(out)?.into_iter().filter(|file| is_kept(file)).collect();
    // The name of the build, which changes with the cached files.
    let mut hash = Fnv64::EMPTY;
    for file in &files {
        hash = hash.bytes(file.to_string_lossy().as_bytes());
        hash = hash.bytes(&sh::files().read_binary_file(out.join(file))?);
    }
    let text = read(&sh::root().join("js").join(SCRIPT))?;
    write(&out.join(SCRIPT), &script(&text, hash.0, &files))
}

/// Whether to cache a file for every visitor. The pages of routes are cached when they are visited: the front page can
/// show any route, and their text is in `content`.
pub fn is_kept(file: &Path) -> bool {
    let shown = ["index.html", "favicon.svg", "manifest.webmanifest"].iter().any(|name| file == Path::new(name));
    let hashed = ["site-", "style-", "start-"].iter().any(|begin| file.to_string_lossy().starts_with(begin));
    // The site reads the rendered pages, never their Markdown.
    let is_source = ["content/notes", "content/labs", "content/tracks"].iter().any(|folder| file.starts_with(folder));
    shown || hashed && !file_scripts::is_bundle(file) || file.starts_with("content") && !is_source || worker::owns(file)
}

fn script(text: &str, build: u64, files: &[PathBuf]) -> String {
    let mut script = format!("const build = '{build:016x}';\nconst files = [\n");
    for file in files {
        // The front page is cached under the address that visitors open.
        let address = if file == Path::new("index.html") { "./".to_owned() } else { file.display().to_string() };
        script.push_str(&format!("  '{address}',\n"));
    }
    script.push_str("];\n");
    script + text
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
    fn the_service_worker_starts_with_the_build_and_its_files() {
        let files = ["content/index.json", "index.html"].map(PathBuf::from);
        let expected =
            "const build = '000000000000002a';\nconst files = [\n  'content/index.json',\n  './',\n];\n// text\n";
        assert_eq!(script("// text\n", 42, &files), expected);
    }
}
