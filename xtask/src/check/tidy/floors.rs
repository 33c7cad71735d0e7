//! The floors: which crates can depend on which others. See ARCHITECTURE.md.

use super::manifests::{Package, workspace};
use anyhow::Result;

/// The crates on lower floors that a crate can use, by their folder's name. A name that ends with `-` is a family.
enum May {
    /// All of them.
    Any,
    /// Only these.
    Only(&'static [&'static str]),
    /// All but these.
    Except(&'static [&'static str]),
}

/// The crates in `lib/`, which know nothing of Kubarium.
const LIBRARIES: May =
    May::Only(&["calendar", "editor", "fnv1a", "getopt", "json", "protowire", "shared-bytes", "sorted", "tar"]);
/// The cluster reaches the machines through `machine-api` and `container-api`, because they are in another wasm module.
const CLUSTER: May =
    May::Except(&["cmd-", "gloss", "images", "internet", "kube-client", "machine", "program", "shell", "tips"]);
/// Programs are clients of the cluster.
const PROGRAMS: May =
    May::Except(&["kube-apiserver", "kube-controllers", "kube-node", "kube-runtime", "kube-scheduler"]);

/// The floors from the bottom, each with its crates and what they can use.
const FLOORS: &[&[(&[&str], May)]] = &[
    &[(&["same-features", "sample"], May::Only(&[]))],
    &[
        (
            &["calendar", "editor", "getopt", "json", "shared-bytes", "sorted", "static-server", "tar", "wasm-alloc"],
            LIBRARIES,
        ),
        (&["cidr", "fnv1a", "protowire", "uncut"], LIBRARIES),
    ],
    &[(&["certificate", "go-compat", "protocol", "raft", "sim", "yaml"], LIBRARIES)],
    &[
        (&["etcd-api"], May::Any),
        (&["go-template"], May::Only(&["go-compat", "json", "sorted"])),
        (&["kube-types"], May::Only(&["json"])),
    ],
    &[(&["net"], May::Only(&["etcd-api", "shared-bytes", "sim"]))],
    &[(&["etcd", "kube-api", "lesson"], May::Any), (&["shell"], LIBRARIES), (&["cobra"], May::Only(&["go-compat"]))],
    &[(&["container-api", "machine-api"], CLUSTER), (&["tutorial"], May::Only(&["calendar", "lesson", "protocol"]))],
    &[(&["kube-runtime"], CLUSTER), (&["program"], PROGRAMS)],
    &[
        (&["kube-apiserver", "kube-controllers", "kube-node", "kube-scheduler", "ledger", "why"], CLUSTER),
        (&["cmd-etcd", "cmd-linux", "cmd-openssl", "images", "kube-client"], PROGRAMS),
    ],
    &[(&["cmd-helm", "cmd-kubeadm", "cmd-kubectl", "cmd-minikube", "gloss", "tips"], PROGRAMS)],
    &[(&["internet"], PROGRAMS)],
    &[(&["machine"], PROGRAMS)],
    &[(&["kube-cluster"], CLUSTER)],
    // Only the native program uses `kube-wire`: on this floor, no crate of a wasm module can.
    &[(&["world"], CLUSTER), (&["kube-wire"], May::Only(&["calendar", "json", "kube-api", "protowire"]))],
    &[(&["invariants", "up"], May::Any), (&["page"], May::Only(&["calendar", "fnv1a", "lesson", "protocol", "tar"]))],
    &[(&["picture"], May::Only(&["calendar", "fnv1a", "lesson", "page", "protocol"]))],
    &[
        (&["wasm-cluster"], May::Only(&["machine-api", "protocol", "wasm-alloc", "world"])),
        (&["wasm-machine"], May::Only(&["cmd-", "internet", "machine", "machine-api", "program", "shell", "uncut"])),
        (&["bench", "chaos", "cli", "fuzz", "mutants", "storm"], May::Any),
    ],
    &[
        (&["conformance"], May::Any),
        (&["site"], May::Only(&["calendar", "fnv1a", "lesson", "page", "picture", "protocol", "tutorial", "uncut"])),
        (
            &["xtask"],
            May::Only(&[
                "fnv1a",
                "lesson",
                "page",
                "picture",
                "protocol",
                "same-features",
                "sample",
                "static-server",
                "tar",
            ]),
        ),
    ],
    &[(&["xtask-bindgen", "xtask-ship"], May::Only(&["calendar", "lesson", "page", "picture", "protocol", "xtask"]))],
];

/// Crates that are only useful in a browser, and the crates that can depend on them. Tests and examples of any crate
/// can use them.
const BROWSER: [&str; 8] = [
    "console_error_panic_hook",
    "gloo-timers",
    "idb",
    "js-sys",
    "leptos",
    "wasm-bindgen",
    "wasm-bindgen-futures",
    "web-sys",
];
const IN_BROWSER: [&str; 4] = ["kubarium-site", "kubarium-wasm-cluster", "kubarium-wasm-machine", "kubarium-bench"];

pub fn lower_floors_only() -> Result<Vec<String>> {
    Ok(workspace()?.iter().flat_map(broken_floors).collect())
}

pub fn browser_only_on_top() -> Result<Vec<String>> {
    Ok(workspace()?.iter().flat_map(browser_below).collect())
}

fn broken_floors(package: &Package) -> Vec<String> {
    let name = &package.name;
    let Some((floor, may)) = floor(name) else {
        return vec![format!("{name} has no floor: give it one in xtask/src/check/tidy/floors.rs and ARCHITECTURE.md")];
    };
    let is_below = |used: &str| super::floors::floor(used).is_some_and(|(lower, _)| lower < floor);
    let is_allowed = |used: &str| {
        let used = short(used);
        let is_one_of =
            |names: &[&str]| names.iter().any(|it| *it == used || it.ends_with('-') && used.starts_with(it));
        match may {
            May::Any => true,
            May::Only(these) => is_one_of(these),
            May::Except(these) => !is_one_of(these),
        }
    };
    let shipped = package.ours.iter().filter(|used| !is_below(used) || !is_allowed(used));
    // Tests can use all crates on lower floors.
    let tested = package.tested_with.iter().filter(|used| !is_below(used));
    shipped.chain(tested).map(|used| format!("{name} (floor {floor}) must not use {used}")).collect()
}

fn browser_below(package: &Package) -> Vec<String> {
    if IN_BROWSER.contains(&package.name.as_str()) {
        return Vec::new();
    }
    let used = package.others.iter().filter(|used| BROWSER.contains(&used.as_str()));
    used.map(|used| format!("{} must not use {used}: it has to run natively too", package.name)).collect()
}

fn floor(package: &str) -> Option<(usize, &'static May)> {
    let mut groups = FLOORS.iter().enumerate().flat_map(|(floor, groups)| groups.iter().map(move |it| (floor, it)));
    groups.find(|(_, (names, _))| names.contains(&short(package))).map(|(floor, (_, may))| (floor, may))
}

/// The name of a package without the project's prefix.
fn short(package: &str) -> &str {
    package.strip_prefix("kubarium-").unwrap_or(package)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(name: &str, ours: &[&str], others: &[&str], expected: usize) {
        let owned = |names: &[&str]| names.iter().map(|name| (*name).to_string()).collect();
        let (ours, others) = (owned(ours), owned(others));
        let package = Package { name: name.to_string(), ours, others, ..Package::default() };
        let offences = [broken_floors(&package), browser_below(&package)].concat();
        assert_eq!(offences.len(), expected, "{package:?}: {offences:?}");
    }

    #[test]
    fn only_dependencies_on_lower_floors_are_allowed() {
        check("kubarium-etcd", &["kubarium-sim", "kubarium-raft"], &["serde"], 0);
        check("kubarium-sim", &["kubarium-etcd"], &[], 1);
        check("kubarium-raft", &["kubarium-sim"], &[], 1);
        check("kubarium-shell", &["kubarium-sim"], &[], 1);
        check("kubarium-site", &["kubarium-protocol", "kubarium-world"], &["leptos"], 1);
        check("kubarium-world", &["kubarium-etcd"], &["web-sys"], 1);
        check("kubarium-world", &["kubarium-machine"], &[], 1);
        check("kubarium-kube-cluster", &["kubarium-cmd-kubectl"], &[], 1);
        check("kubarium-cmd-helm", &["kubarium-kube-api", "kubarium-kube-runtime"], &[], 1);
        check("kubarium-cmd-helm", &["kubarium-kube-client", "kubarium-cmd-kubectl"], &[], 1);
        check("kubarium-world", &["kubarium-kube-client"], &[], 1);
        check("kubarium-cli", &["kubarium-kube-wire"], &[], 0);
        check("kubarium-world", &["kubarium-kube-wire"], &[], 1);
        check("kubarium-new", &[], &[], 1);
    }

    #[test]
    fn tests_can_use_any_crate_on_a_lower_floor() {
        let check = |name: &str, tested_with: &str, expected: usize| {
            let tested_with = vec![tested_with.to_string()];
            let package = Package { name: name.to_string(), tested_with, ..Package::default() };
            assert_eq!(broken_floors(&package).len(), expected, "{package:?}");
        };
        check("kubarium-world", "kubarium-machine", 0);
        check("kubarium-machine", "kubarium-world", 1);
    }
}
