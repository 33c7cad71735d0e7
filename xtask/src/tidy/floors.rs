//! The floors: which crates can depend on which others. See ARCHITECTURE.md.

use super::manifests::{Package, workspace};

/// The crates of this workspace on which a crate can depend.
enum May {
    /// All crates on lower floors.
    Below,
    /// Only these crates.
    Only(&'static [&'static str]),
}

/// Every crate of the workspace, with its floor and its allowed dependencies.
const FLOORS: [(&str, u8, May); 33] = [
    ("kubarium-sorted", 0, May::Below),
    (JSON, 0, May::Below),
    ("kubarium-calendar", 0, May::Below),
    ("kubarium-certificate", 0, May::Below),
    ("kubarium-wasm-alloc", 0, May::Below),
    ("kubarium-yaml", 0, May::Below),
    ("kubarium-tar", 0, May::Below),
    ("kubarium-static-server", 0, May::Below),
    ("kubarium-editor", 0, May::Below),
    ("kubarium-sim", 0, May::Only(&["kubarium-sorted"])),
    ("kubarium-raft", 0, May::Only(&["kubarium-sorted"])),
    ("kubarium-protocol", 0, May::Below),
    ("kubarium-lesson", 1, May::Below),
    ("kubarium-etcd", 1, May::Below),
    ("kubarium-kube-api", 1, May::Only(&["kubarium-calendar", "kubarium-sim"])),
    ("kubarium-container-api", 2, May::Below),
    ("kubarium-kube", 5, May::Only(&KUBE)),
    ("kubarium-machine-api", 2, May::Below),
    ("kubarium-shell", 2, May::Only(&["kubarium-calendar", "kubarium-editor", "kubarium-sorted", "kubarium-tar"])),
    ("kubarium-programs", 3, May::Below),
    ("kubarium-machine", 4, May::Below),
    // The worker's first module only depends on the interface of the machine, which is in a separate module.
    ("kubarium-world", 6, May::Only(&LAB)),
    (
        "kubarium-wasm-cluster",
        7,
        May::Only(&["kubarium-machine-api", "kubarium-wasm-alloc", "kubarium-world", "kubarium-protocol"]),
    ),
    ("kubarium-wasm-machine", 7, May::Only(&["kubarium-machine-api", "kubarium-machine", "kubarium-programs"])),
    ("kubarium-conformance", 8, May::Below),
    ("kubarium-cli", 7, May::Below),
    ("kubarium-chaos", 7, May::Below),
    ("kubarium-fuzz", 7, May::Below),
    ("kubarium-storm", 7, May::Below),
    ("kubarium-bench", 7, May::Below),
    ("kubarium-mutants", 7, May::Only(&[])),
    ("kubarium-site", 8, May::Only(&["kubarium-protocol", "kubarium-lesson"])),
    ("xtask", 8, May::Only(&["kubarium-static-server", "kubarium-lesson", "kubarium-protocol", "kubarium-tar"])),
];

/// Like a library from outside, this crate is available on every floor.
const JSON: &str = "kubarium-json";

/// The tests also run the programs in containers.
const KUBE: [&str; 10] = [
    "kubarium-kube-api",
    "kubarium-calendar",
    "kubarium-certificate",
    "kubarium-container-api",
    "kubarium-etcd",
    "kubarium-protocol",
    "kubarium-sim",
    "kubarium-sorted",
    "kubarium-tar",
    "kubarium-yaml",
];

const LAB: [&str; 8] = [
    "kubarium-kube-api",
    "kubarium-machine-api",
    "kubarium-etcd",
    "kubarium-kube",
    "kubarium-protocol",
    "kubarium-raft",
    "kubarium-sim",
    "kubarium-sorted",
];

/// Crates that are only useful in a browser, and the crates that can depend on them. Tests and examples of any crate
/// can use them.
const BROWSER: [&str; 8] = [
    "console_error_panic_hook",
    "gloo-timers",
    "js-sys",
    "leptos",
    "leptos_router",
    "wasm-bindgen",
    "wasm-bindgen-futures",
    "web-sys",
];
const IN_BROWSER: [&str; 4] = ["kubarium-site", "kubarium-wasm-cluster", "kubarium-wasm-machine", "kubarium-bench"];

pub fn lower_floors_only() -> Result<Vec<String>, String> {
    Ok(workspace()?.iter().flat_map(broken_floors).collect())
}

pub fn browser_only_on_top() -> Result<Vec<String>, String> {
    Ok(workspace()?.iter().flat_map(browser_below).collect())
}

/// The bugs planted for the storm tests must not be in any shipped program: only the allowed crates can enable them,
/// and no default feature does. (They do not compile for the browser either; see `lib/raft/src/planted.rs`.)
pub fn planted_bugs_in_storms_only() -> Result<Vec<String>, String> {
    Ok(workspace()?.iter().flat_map(planted_bugs).collect())
}

const PLANTED: &str = "planted-bugs";
/// The crates that can have a feature with that name, and refer to it in other features.
const MAY_PLANT: [&str; 3] = ["kubarium-storm", "kubarium-etcd", "kubarium-raft"];

fn planted_bugs(package: &Package) -> Vec<String> {
    let name = &package.name;
    let plants = |(feature, turns_on): &&(String, Vec<String>)| {
        let named = turns_on.iter().any(|on| on.contains(PLANTED));
        named && (feature != PLANTED || !MAY_PLANT.contains(&name.as_str()))
    };
    let features = package.features.iter().filter(plants);
    let features = features.map(|(feature, _)| format!("{name}: its feature {feature} plants bugs"));
    let asked = package.asked_features.iter().filter(|asked| asked.contains(PLANTED));
    features.chain(asked.map(|_| format!("{name} asks a dependency for planted bugs"))).collect()
}

fn broken_floors(package: &Package) -> Vec<String> {
    let name = &package.name;
    let Some((floor, may)) = floor(name) else {
        return vec![format!("{name} has no floor: give it one in xtask/src/tidy/floors.rs and ARCHITECTURE.md")];
    };
    let is_below = |used: &str| super::floors::floor(used).is_some_and(|(lower, _)| lower < floor);
    let shipped = package.ours.iter().filter(|used| *used != JSON).filter(|used| match may {
        May::Below => !is_below(used),
        May::Only(these) => !these.contains(&used.as_str()),
    });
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

fn floor(name: &str) -> Option<(u8, &'static May)> {
    FLOORS.iter().find(|(known, _, _)| *known == name).map(|(_, floor, may)| (*floor, may))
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
    fn only_the_storm_tests_can_enable_planted_bugs() {
        let owned = |words: &[&str]| words.iter().map(|word| (*word).to_string()).collect::<Vec<_>>();
        let check = |name: &str, feature: &str, turns_on: &[&str], asked: &[&str], expected: usize| {
            let features = vec![(feature.to_string(), owned(turns_on))];
            let package =
                Package { name: name.to_string(), features, asked_features: owned(asked), ..Package::default() };
            assert_eq!(planted_bugs(&package).len(), expected, "{package:?}");
        };
        check("kubarium-storm", PLANTED, &["etcd/planted-bugs"], &[], 0);
        check("kubarium-storm", "default", &[PLANTED], &[], 1);
        check("kubarium-wasm-cluster", "default", &["lab/planted-bugs"], &[], 1);
        check("kubarium-world", PLANTED, &["etcd/planted-bugs"], &[], 1);
        check("kubarium-world", "default", &[], &["planted-bugs"], 1);
        check("kubarium-world", "default", &[], &["extras"], 0);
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
