//! Which crates can depend on which others. A crate's folder is its layer; see ARCHITECTURE.md.

use super::manifests::{Package, workspace};
use anyhow::{Result, bail};

#[derive(Clone, Copy, Debug, PartialEq)]
enum Layer {
    Lib,
    Shared,
    Cluster,
    Machine,
    Site,
    Native,
    /// The build and the test programs.
    Tools,
}

impl Layer {
    fn of(manifest: &str) -> Result<Self> {
        Ok(match manifest.split(['/', '\\']).collect::<Vec<_>>()[..] {
            ["lib", ..] => Self::Lib,
            ["crates", "shared", ..] => Self::Shared,
            ["crates", "cluster", ..] => Self::Cluster,
            ["crates", "machine", ..] => Self::Machine,
            ["crates", "site", ..] | ["Cargo.toml"] => Self::Site,
            ["crates", "native" | "kubarium-cli", ..] => Self::Native,
            ["xtask" | "tests", ..] => Self::Tools,
            _ => bail!("{manifest} is in no layer: move it into one of the folders in ARCHITECTURE.md"),
        })
    }

    fn may_use(self, other: Self) -> bool {
        match self {
            Self::Lib => other == Self::Lib,
            Self::Shared | Self::Cluster | Self::Machine | Self::Site => {
                [self, Self::Shared, Self::Lib].contains(&other)
            }
            Self::Native => other != Self::Tools,
            Self::Tools => true,
        }
    }
}

/// These only reach each other over the simulated network.
const COMPONENTS: [&str; 4] =
    ["kubarium-kube-apiserver", "kubarium-kube-controllers", "kubarium-kube-node", "kubarium-kube-scheduler"];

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

/// Cargo itself refuses cycles within a layer. Tests can use any crate.
pub fn one_way() -> Result<Vec<String>> {
    forbidden_uses(&workspace()?)
}

pub fn browser_only_on_top() -> Result<Vec<String>> {
    Ok(workspace()?.iter().flat_map(browser_below).collect())
}

fn forbidden_uses(packages: &[Package]) -> Result<Vec<String>> {
    let mut found = Vec::new();
    for user in packages {
        let layer = Layer::of(&user.manifest)?;
        for used in packages.iter().filter(|package| user.ours.contains(&package.name)) {
            let are_components = [user, used].iter().all(|package| COMPONENTS.contains(&package.name.as_str()));
            if are_components || !layer.may_use(Layer::of(&used.manifest)?) {
                found.push(format!("{} must not use {}: move what both need down", user.manifest, used.name));
            }
        }
    }
    Ok(found)
}

fn browser_below(package: &Package) -> Vec<String> {
    if IN_BROWSER.contains(&package.name.as_str()) {
        return Vec::new();
    }
    let used = package.others.iter().filter(|used| BROWSER.contains(&used.as_str()));
    used.map(|used| format!("{} must not use {used}: it has to run natively too", package.name)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn package(folder: &str) -> Package {
        let name = format!("kubarium-{}", folder.rsplit('/').next().unwrap());
        Package { name, manifest: format!("{folder}/Cargo.toml"), ..Package::default() }
    }

    #[test]
    fn a_crate_uses_its_own_layer_and_those_below_it() {
        for (user, used, is_allowed) in [
            ("crates/shared/etcd", "lib/raft", true),
            ("crates/cluster/world", "crates/cluster/kube-node", true),
            ("crates/kubarium-cli", "crates/native/kube-wire", true),
            ("lib/sim", "crates/shared/etcd", false),
            ("crates/shared/lesson", "crates/site/page", false),
            ("crates/site/page", "crates/cluster/world", false),
            ("crates/cluster/world", "crates/machine/machine", false),
            ("crates/cluster/world", "crates/native/kube-wire", false),
            ("crates/machine/cmd-helm", "crates/cluster/kube-runtime", false),
            ("crates/cluster/kube-node", "crates/cluster/kube-apiserver", false),
        ] {
            let packages = [Package { ours: vec![package(used).name], ..package(user) }, package(used)];
            assert_eq!(forbidden_uses(&packages).unwrap().is_empty(), is_allowed, "{user} uses {used}");
        }
        assert!(forbidden_uses(&[package("crates/new")]).is_err());
    }

    #[test]
    fn the_simulator_cannot_use_the_browser() {
        let world = Package { others: vec!["serde".into(), "web-sys".into()], ..package("crates/cluster/world") };
        assert_eq!(browser_below(&world).len(), 1);
    }
}
