//! `cargo xtask size`: catches a jump in the size of the site. It measures the transferred size, with the best
//! brotli compression, and leaves out the content, so that a site with more notes than ours passes too.

use std::path::{Path, PathBuf};

use crate::build::{file_scripts, offline, postbuild, site, styles, worker};
use crate::sh;
use anyhow::{Context, Result, anyhow, bail};
use lexopt::{Parser, prelude::*};

/// A limit for downloads that a visitor waits for.
struct Budget {
    name: &'static str,
    /// The size when somebody last accepted it, in kilobytes of 1,000 bytes. The limit is a tenth more.
    recorded: u64,
    /// Whether it applies to a file of the finished folder.
    counts: fn(&Path) -> bool,
}

const BUDGETS: [Budget; 2] = [
    Budget { name: "first paint", recorded: 527, counts: is_first_load },
    Budget { name: "total", recorded: 9_672, counts: is_stored_code },
];

/// Measures the first visits in a browser behind a slow line. A sum of files would miss those that a page fetches
/// without needing them, or needs only if they arrive in a certain order.
pub fn first_answer() -> Result<()> {
    Ok(crate::check::test::browser_script("first-visits.mjs")?.run()?)
}

pub fn main(words: Vec<String>) -> Result<()> {
    let mut dir = site::dist_dir();

    let mut parser = Parser::from_args(words);
    while let Some(argument) = parser.next()? {
        match argument {
            Long("dir") => dir = sh::root().join(parser.value()?),
            _ => bail!(argument.unexpected()),
        }
    }

    check(&dir)?;
    if dir != site::dist_dir() {
        println!("The first visits are only measured for the site in dist/.");
        return Ok(());
    }
    crate::setup::for_browsers()?;
    first_answer()
}

/// Prints the table, and fails if a budget is exceeded.
pub fn check(dir: &Path) -> Result<()> {
    let exceeded = measure(dir)?;
    anyhow::ensure!(exceeded.is_empty(), exceeded.join("; "));
    Ok(())
}

/// Prints the table, and returns a sentence for each budget that is exceeded.
pub fn measure(dir: &Path) -> Result<Vec<String>> {
    let files = postbuild::plain_files(dir)
        .map_err(|error| anyhow!("{error:#}. `cargo xtask dist` builds the folder that is measured"))?;
    // A file that is too small to benefit from compression has no compressed copy and is sent unchanged.
    let sent = |file: &PathBuf| length(&dir.join(file).with_added_extension("br")).or_else(|_| length(&dir.join(file)));
    println!("{:<64} {:>10}", "file", "brotli kB");
    for file in files.iter().filter(|file| file.extension().is_some_and(|end| end == "wasm")) {
        println!("{:<64} {:>10}", file.display(), kb(sent(file)?));
    }
    let mut exceeded = Vec::new();
    for Budget { name, recorded, counts } in BUDGETS {
        let sum = files.iter().filter(|file| counts(file)).map(sent).sum::<Result<u64>>()?;
        println!("{:<64} {:>10}  recorded: {recorded}", format!("= {name}"), kb(sum));
        if sum == 0 {
            exceeded.push(format!("{name}: no such files in {}", dir.display()));
        } else if has_jumped(sum, recorded) {
            exceeded.push(format!(
                "{name} has grown from {recorded} to {} kB. If you intend that, record it in {}",
                kb(sum),
                file!()
            ));
        }
    }
    Ok(exceeded)
}

fn has_jumped(bytes: u64, recorded_kilobytes: u64) -> bool {
    let recorded = recorded_kilobytes * 1000;
    bytes > recorded + recorded / 10
}

/// Whether a browser stores a file for a visit without a network.
fn is_stored_code(file: &Path) -> bool {
    offline::is_kept(file) && !file.starts_with("content")
}

/// Whether a browser needs a file before the page is usable: the page, styles, scripts and the site's wasm.
fn is_first_load(file: &Path) -> bool {
    // The service worker loads after everything else, and only other sites load the elements.
    if worker::owns(file)
        || site::is_part(file)
        || file_scripts::owns(file)
        || styles::is_later(file)
        || file == Path::new(offline::SCRIPT)
        || file == Path::new(static_server::ELEMENTS)
    {
        return false;
    }
    let extension = file.extension().map(|name| name.to_string_lossy().into_owned()).unwrap_or_default();
    let code = matches!(extension.as_str(), "css" | "js" | "wasm") && !file.starts_with("content");
    // A visit begins with one page; the front page is the largest of the common ones.
    code || file == Path::new("index.html")
}

fn length(path: &Path) -> Result<u64> {
    std::fs::metadata(path).map(|data| data.len()).with_context(|| path.display().to_string())
}

fn kb(bytes: u64) -> String {
    format!("{}.{}", bytes / 1000, bytes % 1000 / 100)
}

#[cfg(test)]
mod tests {
    use super::{BUDGETS, has_jumped};
    use std::path::Path;

    /// Checks which of the budgets count these files: the first paint, and the total.
    fn check(files: &[&str], expected: [bool; 2]) {
        for file in files {
            assert_eq!(BUDGETS.each_ref().map(|budget| (budget.counts)(Path::new(file))), expected, "{file}");
        }
    }

    #[test]
    fn only_more_than_a_tenth_is_a_jump() {
        assert!(!has_jumped(495_000, 450));
        assert!(has_jumped(495_001, 450));
    }

    #[test]
    fn each_budget_includes_the_earlier_ones() {
        check(&["index.html", "style-2.css", "site-1/kubarium-site_bg.wasm"], [true; 2]);
        let later = [
            "style-later-3.css",
            "style-4/instrument-sans.woff2",
            "site-1/kubarium-site_views.wasm",
            "worker-1/kubarium-cluster-etcd_bg.wasm",
            "worker-1/kubarium-cluster-kubernetes_rest.wasm",
            "worker-1/kubarium-machine_linux.wasm",
            "site-files-1/transfer.js",
        ];
        check(&later, [false, true]);
        check(&["404.html", "notes/etcd.html", "content/index.json", "content/search.txt"], [false; 2]);
    }
}
