//! `cargo xtask size`: checks the size budgets. They apply to the transferred size, which is measured with the best
//! brotli compression.

use std::path::{Path, PathBuf};

use crate::args::Args;
use crate::{file_scripts, offline, postbuild, sh, site, styles, worker};

/// A limit for downloads that a visitor waits for.
struct Budget {
    name: &'static str,
    /// In kilobytes of 1,000 bytes.
    limit: u64,
    /// Whether it applies to a file of the finished folder.
    counts: fn(&Path) -> bool,
}

const BUDGETS: [Budget; 3] = [
    Budget { name: "first paint", limit: 200, counts: is_first_load },
    Budget { name: "until `kubectl get pods` has answered", limit: 2_000, counts: is_before_first_answer },
    // What a browser stores for a visit without a network.
    Budget { name: "total", limit: 5_600, counts: offline::is_kept },
];

/// The parts of the machine that `kubectl get pods` does not need. Any other part counts for the first answer.
const LATER_PARTS: [&str; 7] = ["containers", "editors", "etcd", "kubeadm", "linux", "utilities", "web"];

/// Whether a first visit downloads a file before its first command has answered. `tests/browser/specs/parts.spec.ts`
/// checks that the command needs no others.
fn is_before_first_answer(file: &Path) -> bool {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    let is_later = name.starts_with(worker::ETCD)
        || name == worker::rest(worker::KUBERNETES)
        || name == worker::CHECKPOINTS
        || ["views", "library", "author", "learning"]
            .iter()
            .any(|part| name == format!("{}_{part}.wasm", site::MODULE))
        || LATER_PARTS.iter().any(|part| name == format!("{}_{part}.wasm", worker::MACHINE));
    !is_later && (is_first_load(file) || styles::is_later(file) || site::is_part(file) || worker::owns(file))
}

pub fn main(words: Vec<String>) -> Result<(), String> {
    let mut args = Args::new(words);
    let dir = args.value("--dir")?.map_or_else(site::dist_dir, |dir| sh::root().join(dir));
    args.finish()?;
    check(&dir)
}

/// Prints the table, and fails if a budget is exceeded.
pub fn check(dir: &Path) -> Result<(), String> {
    let files = postbuild::plain_files(dir)
        .map_err(|error| format!("{error}. `cargo xtask dist` builds the folder that is measured"))?;
    // A file that is too small to benefit from compression has no compressed copy and is sent unchanged.
    let sent = |file: &PathBuf| length(&dir.join(file).with_added_extension("br")).or_else(|_| length(&dir.join(file)));
    println!("{:<64} {:>10}", "file", "brotli kB");
    for file in files.iter().filter(|file| file.extension().is_some_and(|end| end == "wasm")) {
        println!("{:<64} {:>10}", file.display(), kb(sent(file)?));
    }
    let mut exceeded = Vec::new();
    for Budget { name, limit, counts } in BUDGETS {
        let sum = files.iter().filter(|file| counts(file)).map(sent).sum::<Result<u64, String>>()?;
        println!("{:<64} {:>10}  of {limit}", format!("= {name}"), kb(sum));
        if sum == 0 {
            exceeded.push(format!("{name}: no such files in {}", dir.display()));
        } else if sum > limit * 1000 {
            exceeded.push(format!("{name} is {} kB, over its budget of {limit} kB", kb(sum)));
        }
    }
    if exceeded.is_empty() { Ok(()) } else { Err(exceeded.join("; ")) }
}

/// Whether a browser needs a file before the page is usable: the page, styles, scripts, the site's wasm and the index
/// of the notes.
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
    code || file == Path::new("index.html") || file == Path::new("content/index.json")
}

fn length(path: &Path) -> Result<u64, String> {
    std::fs::metadata(path).map(|data| data.len()).map_err(|error| format!("{}: {error}", path.display()))
}

fn kb(bytes: u64) -> String {
    format!("{}.{}", bytes / 1000, bytes % 1000 / 100)
}

#[cfg(test)]
mod tests {
    use super::BUDGETS;
    use std::path::Path;

    /// Checks which of the budgets count these files: the first paint, the first answer, the total.
    fn check(files: &[&str], expected: [bool; 3]) {
        for file in files {
            assert_eq!(BUDGETS.each_ref().map(|budget| (budget.counts)(Path::new(file))), expected, "{file}");
        }
    }

    #[test]
    fn each_budget_includes_the_earlier_ones() {
        check(&["index.html", "style-2.css", "content/index.json", "site-1/kubarium-site_bg.wasm"], [true; 3]);
        let first_answer = [
            "site-1/kubarium-site_picture.wasm",
            "style-later-3.css",
            "worker-1/start-worker.js",
            "worker-1/kubarium-cluster-kubernetes_bg.wasm",
            "worker-1/kubarium-machine_kubectl.wasm",
            "worker-1/kubarium-machine_unknown.wasm",
        ];
        check(&first_answer, [false, true, true]);
        let later = [
            "site-1/kubarium-site_views.wasm",
            "worker-1/kubarium-cluster-etcd_bg.wasm",
            "worker-1/kubarium-cluster-kubernetes_rest.wasm",
            "worker-1/kubarium-machine_linux.wasm",
            "content/search.txt",
            "site-files-1/transfer.js",
        ];
        check(&later, [false, false, true]);
        check(&["404.html", "notes/etcd.html"], [false; 3]);
    }
}
