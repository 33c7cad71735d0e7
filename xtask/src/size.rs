//! `cargo xtask size`: checks the size budgets. They apply to the transferred size, which is measured with the best
//! brotli compression.

use std::path::{Path, PathBuf};

use crate::args::Args;
use crate::{offline, postbuild, sh, site, styles, worker};

/// A budget: the files in the finished folder to which it applies, and their maximum size in kilobytes (of 1000 bytes).
struct Budget {
    name: &'static str,
    /// The limit, above which the build fails. It leaves room for differences between builds of similar
    /// code. The commit that raises one says what visitors get for it.
    kilobytes: u64,
    /// The target for the future, if it is lower.
    goal: u64,
    counts: fn(&Path) -> bool,
}

const BUDGETS: [Budget; 15] = [
    Budget { name: "first load", kilobytes: 186, goal: 180, counts: is_first_load },
    // Loaded before the cluster, while people read; including the code shared with other views.
    Budget { name: "page: the diagram", kilobytes: 37, goal: 30, counts: is_diagram },
    // The views that load when they are opened, or when the page is idle.
    Budget { name: "page: what opens later", kilobytes: 108, goal: 80, counts: opens_later },
    Budget { name: "worker: the cluster", kilobytes: 123, goal: 123, counts: is_cluster },
    // A machine with files, processes, terminals and its side of the network.
    Budget { name: "worker: the console", kilobytes: 112, goal: 80, counts: is_console },
    // Everything that is needed before anyone can type.
    Budget { name: "worker, both", kilobytes: 234, goal: 210, counts: is_at_start },
    // Loaded directly after that: what a cluster does not need before the first command, such as transactions and leases.
    Budget { name: "worker: the rest of the cluster", kilobytes: 248, goal: 200, counts: is_rest },
    // At the same time: the shell's language, with the code that all parts share, and etcdctl.
    Budget { name: "worker: the first commands", kilobytes: 345, goal: 225, counts: is_of_first_commands },
    // Loaded on the first call, or when the page is idle: first vi, nano, less, top and watch.
    Budget { name: "worker: editors and pagers", kilobytes: 65, goal: 50, counts: is_screens },
    Budget { name: "worker: other parts of the console", kilobytes: 633, goal: 450, counts: is_other_part },
    // Replaces the cluster's module in worlds with Kubernetes; and the parts of the console that are used there.
    Budget { name: "Kubernetes: the cluster", kilobytes: 608, goal: 600, counts: is_cluster_of_kubernetes },
    Budget { name: "Kubernetes: the rest of the cluster", kilobytes: 680, goal: 450, counts: is_rest_of_kubernetes },
    Budget { name: "Kubernetes: kubectl", kilobytes: 251, goal: 210, counts: is_kubectl },
    // The less common commands of kubectl, and kubeadm with the code for certificates.
    Budget { name: "Kubernetes: kubeadm and rarer commands", kilobytes: 322, goal: 250, counts: is_admin },
    // Helm, and the manifests and charts that are installed from the web.
    Budget { name: "Kubernetes: helm and the web", kilobytes: 115, goal: 70, counts: is_web },
];

/// Whether a file is code that draws the cluster.
fn is_diagram(file: &Path) -> bool {
    site::is_part(file) && !file.ends_with(format!("{}_views.wasm", site::MODULE))
}

/// Whether a file is code or styles of views that load when they are opened.
fn opens_later(file: &Path) -> bool {
    site::is_part(file) && !is_diagram(file) || styles::is_later(file)
}

/// Whether a file is needed to run an etcd cluster: the worker's start and its first module. All files without another
/// budget count here.
fn is_cluster(file: &Path) -> bool {
    is_at_start(file) && !worker::is_console(file)
}

/// Whether a file belongs to the learner's machine, which loads after that.
fn is_console(file: &Path) -> bool {
    is_at_start(file) && worker::is_console(file)
}

/// Whether the worker needs a file before a learner can type.
fn is_at_start(file: &Path) -> bool {
    let loads_later = worker::is_part(file) || is_rest(file) || is_rest_of_kubernetes(file);
    worker::owns(file) && !loads_later && !is_cluster_of_kubernetes(file)
}

fn is_rest(file: &Path) -> bool {
    worker::owns(file) && file.ends_with(worker::rest(worker::CLUSTER))
}

fn is_rest_of_kubernetes(file: &Path) -> bool {
    worker::owns(file) && file.ends_with(worker::rest(worker::KUBERNETES))
}

/// Whether the worker needs a file to run the first commands.
fn is_of_first_commands(file: &Path) -> bool {
    is_part(file, "shell") || is_part(file, "etcdctl")
}

fn is_other_part(file: &Path) -> bool {
    let has_own = is_of_first_commands(file) || is_of_kubernetes(file) || is_screens(file);
    worker::owns(file) && worker::is_part(file) && !has_own
}

fn is_screens(file: &Path) -> bool {
    is_part(file, "screens")
}

fn is_cluster_of_kubernetes(file: &Path) -> bool {
    worker::owns(file) && worker::pair(worker::KUBERNETES).iter().any(|name| file.ends_with(name))
}

fn is_kubectl(file: &Path) -> bool {
    is_part(file, "kubectl")
}

fn is_admin(file: &Path) -> bool {
    is_part(file, "admin")
}

fn is_web(file: &Path) -> bool {
    is_part(file, "web")
}

/// Whether only worlds with Kubernetes need a file.
pub fn is_of_kubernetes(file: &Path) -> bool {
    is_cluster_of_kubernetes(file) || is_rest_of_kubernetes(file) || is_kubectl(file) || is_admin(file) || is_web(file)
}

/// Whether a file is the console's part with this name.
fn is_part(file: &Path, name: &str) -> bool {
    worker::owns(file) && file.ends_with(format!("{}_{name}.wasm", worker::CONSOLE))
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
    let mut exceeded = Vec::new();
    println!("{:<52} {:>10} {:>10}", "file", "plain kB", "brotli kB");
    for Budget { name, kilobytes, goal, counts } in BUDGETS {
        let mut sum = 0;
        for file in files.iter().filter(|file| counts(file)) {
            let plain = length(&dir.join(file))?;
            let mut twin = dir.join(file).into_os_string();
            twin.push(".br");
            // A file that is too small to benefit from compression has no compressed copy and is sent unchanged.
            let brotli = length(&PathBuf::from(twin)).unwrap_or(plain);
            sum += brotli;
            println!("{:<52} {:>10} {:>10}", file.display(), kb(plain), kb(brotli));
        }
        let aim = if goal < kilobytes { format!(", goal {goal}") } else { String::new() };
        println!("{:<52} {:>10} {:>10}  of {kilobytes}{aim}", format!("= {name}"), "", kb(sum));
        if sum == 0 {
            exceeded.push(format!("{name}: no such files in {}", dir.display()));
        } else if sum > kilobytes * 1000 {
            exceeded.push(format!("{name} is {} kB, over its budget of {kilobytes} kB", kb(sum)));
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

    /// The names of the budgets that count a file.
    fn counted_by(file: &str) -> Vec<&'static str> {
        BUDGETS.iter().filter(|budget| (budget.counts)(Path::new(file))).map(|budget| budget.name).collect()
    }

    #[test]
    fn the_first_load_excludes_the_worker() {
        let site = ["site-1/kubarium-site.js", "site-1/kubarium-site_bg.wasm", "site-1/kubarium-site_parts.js"];
        for file in ["index.html", "main-2.css", "content/index.json"].iter().chain(&site) {
            assert_eq!(counted_by(file), ["first load"], "{file}");
        }
        for file in ["site-1/kubarium-site_views.wasm", "style-later-3.css"] {
            assert_eq!(counted_by(file), ["page: what opens later"], "{file}");
        }
        for file in ["site-1/kubarium-site_picture.wasm", "site-1/kubarium-site_chunk_3.wasm"] {
            assert_eq!(counted_by(file), ["page: the diagram"], "{file}");
        }
        for file in [
            "404.html",
            "notes/etcd.html",
            "content/notes/etcd.md",
            "content/tour.md",
            "favicon.svg",
            "service-worker.js",
        ] {
            assert_eq!(counted_by(file), [""; 0], "{file}");
        }
    }

    #[test]
    fn every_file_of_the_worker_has_a_budget() {
        for file in ["start-worker.js", "kubarium-worker.js", "kubarium-worker_bg.wasm", "another_bg.wasm"] {
            assert_eq!(counted_by(&format!("worker-1/{file}")), ["worker: the cluster", "worker, both"], "{file}");
        }
        for file in ["kubarium-console.js", "kubarium-console_bg.wasm", "kubarium-console_parts.js"] {
            assert_eq!(counted_by(&format!("worker-1/{file}")), ["worker: the console", "worker, both"], "{file}");
        }
        for file in ["kubarium-console_shell.wasm", "kubarium-console_etcdctl.wasm"] {
            assert_eq!(counted_by(&format!("worker-1/{file}")), ["worker: the first commands"], "{file}");
        }
        for file in ["kubarium-console_tools.wasm", "kubarium-console_chunk_3.wasm"] {
            assert_eq!(counted_by(&format!("worker-1/{file}")), ["worker: other parts of the console"], "{file}");
        }
        for file in ["kubarium-worker-kubernetes.js", "kubarium-worker-kubernetes_bg.wasm"] {
            assert_eq!(counted_by(&format!("worker-1/{file}")), ["Kubernetes: the cluster"], "{file}");
        }
        for (file, budget) in [
            ("kubarium-worker_rest.wasm", "worker: the rest of the cluster"),
            ("kubarium-worker-kubernetes_rest.wasm", "Kubernetes: the rest of the cluster"),
        ] {
            assert_eq!(counted_by(&format!("worker-1/{file}")), [budget], "{file}");
        }
        assert_eq!(counted_by("worker-1/kubarium-console_kubectl.wasm"), ["Kubernetes: kubectl"]);
        let admin = "worker-1/kubarium-console_admin.wasm";
        assert_eq!(counted_by(admin), ["Kubernetes: kubeadm and rarer commands"]);
    }
}
