//! `cargo xtask licenses`: the licenses of the crates and fonts in the program and the site, which every release has
//! to carry.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::path::Path;

use anyhow::{Context, Result};
use serde_json::Value;

use crate::build::fonts;
use crate::check::tidy::manifests::{list, string};
use crate::release::archive;
use crate::sh;

/// The name of the file in archives and in the npm package.
pub const FILE: &str = "THIRD-PARTY-LICENSES";

const SHIPPED: [&str; 4] = ["kubarium-cli", "kubarium-site", "kubarium-wasm-cluster", "kubarium-wasm-machine"];
/// How the names of license files begin, in capitals.
const PREFIXES: [&str; 5] = ["LICEN", "UNLICENSE", "COPYING", "COPYRIGHT", "NOTICE"];

pub fn main() -> Result<()> {
    print!("{}", licenses()?);
    Ok(())
}

/// Lists the crates for this system and for the browser, and then each distinct license text once.
pub fn licenses() -> Result<String> {
    let cargo = sh::cargo().args(["metadata", "--format-version", "1", "--locked"]).args([
        "--filter-platform",
        &archive::host()?,
        "--filter-platform",
        "wasm32-unknown-unknown",
    ]);
    let metadata: Value = serde_json::from_str(&cargo.read()?)?;
    let shipped = shipped_ids(&metadata)?;

    let mut report =
        String::from("Kubarium is built with Rust's standard library (MIT OR Apache-2.0) and these crates.\n\n");
    let mut crates_by_text: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for package in list(&metadata["packages"]) {
        // The project's own crates have no source.
        if package["source"].is_null() || !shipped.contains(&string(&package["id"])) {
            continue;
        }

        let name = format!("{} {}", string(&package["name"]), string(&package["version"]));
        let _ = writeln!(report, "{name}: {} {}", string(&package["license"]), string(&package["repository"]));
        let texts = license_texts(&Path::new(&string(&package["manifest_path"])).with_file_name(""))?;
        if texts.is_empty() {
            report.push_str("  Its package has no license file.\n");
            for author in list(&package["authors"]) {
                let _ = writeln!(report, "  Author: {}", string(author));
            }
        }
        for text in texts {
            crates_by_text.entry(text).or_default().push(name.clone());
        }
    }

    for (text, crates) in crates_by_text {
        let _ = writeln!(report, "\n{}\n{}\n\n{text}", "=".repeat(80), crates.join(", "));
    }
    Ok(report + &fonts::licenses()?)
}

/// The ids of the shipped packages and of their dependencies, except for those of tests and build scripts.
fn shipped_ids(metadata: &Value) -> Result<BTreeSet<String>> {
    let mut pending = Vec::new();
    for name in SHIPPED {
        let package = list(&metadata["packages"]).find(|package| package["name"] == name);
        pending.push(string(&package.with_context(|| format!("the workspace has no package {name}"))?["id"]));
    }

    let mut ids = BTreeSet::new();
    while let Some(id) = pending.pop() {
        if ids.insert(id.clone()) {
            let node = list(&metadata["resolve"]["nodes"]).filter(|node| node["id"] == id);
            let is_normal = |dependency: &&Value| list(&dependency["dep_kinds"]).any(|usage| usage["kind"].is_null());
            let dependencies = node.flat_map(|node| list(&node["deps"])).filter(is_normal);
            pending.extend(dependencies.map(|dependency| string(&dependency["pkg"])));
        }
    }
    Ok(ids)
}

fn license_texts(folder: &Path) -> Result<BTreeSet<String>> {
    let place = || folder.display().to_string();
    let mut texts = BTreeSet::new();

    for entry in std::fs::read_dir(folder).with_context(place)? {
        let entry = entry.with_context(place)?;
        let name = entry.file_name().to_string_lossy().to_uppercase();
        if entry.path().is_file() && PREFIXES.iter().any(|prefix| name.starts_with(prefix)) {
            texts.insert(String::from_utf8_lossy(&archive::read(&entry.path())?).trim_end().to_owned());
        }
    }
    Ok(texts)
}

#[cfg(test)]
mod tests {
    #[test]
    fn shipped_crates_are_listed_and_those_of_tests_are_not() {
        let report = super::licenses().unwrap();
        for expected in ["\nleptos ", "\nrustls ", "\ntalc ", "Permission is hereby granted", "SIL OPEN FONT"] {
            assert!(report.contains(expected), "{expected}");
        }
        assert!(!report.contains("\nrexpect "));
    }
}
