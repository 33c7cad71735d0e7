//! The manifests of the workspace, read by `cargo metadata`.

use anyhow::{Context, Result};
use serde_json::Value;

use crate::sh;

/// A crate of the workspace with its dependencies, including those of its tests.
#[derive(Debug, Default)]
pub struct Package {
    pub name: String,
    /// The folder of its manifest, and the source file of its first target.
    pub root_files: Vec<String>,
    pub ours: Vec<String>,
    /// Crates of this workspace that only its tests use.
    pub tested_with: Vec<String>,
    pub others: Vec<String>,
    /// External crates that only its tests and examples use.
    pub tested_with_others: Vec<String>,
    /// Its features, and the features that each of them enables.
    pub features: Vec<(String, Vec<String>)>,
    /// The features of its dependencies that it enables.
    pub asked_features: Vec<String>,
}

/// All crates of the workspace.
pub fn workspace() -> Result<Vec<Package>> {
    let text = sh::cargo().args(["metadata", "--format-version", "1", "--no-deps"]).read()?;
    let metadata: Value = serde_json::from_str(&text).context("cargo metadata")?;
    Ok(list(&metadata["packages"]).map(package).collect())
}

fn package(value: &Value) -> Package {
    let (mut ours, mut tested_with, mut others, mut tested_with_others, mut asked_features) =
        (vec![], vec![], vec![], vec![], vec![]);
    for dependency in list(&value["dependencies"]) {
        // Crates of this workspace have a path.
        let list = match (dependency["path"].is_string(), dependency["kind"].as_str()) {
            (true, Some("dev")) => &mut tested_with,
            (true, _) => &mut ours,
            (false, Some("dev")) => &mut tested_with_others,
            (false, _) => &mut others,
        };
        list.push(string(&dependency["name"]));
        asked_features.extend(self::list(&dependency["features"]).map(string));
    }
    let features = value["features"].as_object().into_iter().flatten();
    let features = features.map(|(name, turns_on)| (name.clone(), list(turns_on).map(string).collect())).collect();
    let library_or_program = |target: &&Value| {
        let kinds = ["lib", "rlib", "cdylib", "bin"];
        list(&target["kind"]).any(|kind| kind.as_str().is_some_and(|kind| kinds.contains(&kind)))
    };
    let targets = list(&value["targets"]).filter(library_or_program);
    let root_files = targets.map(|target| string(&target["src_path"])).collect();
    let name = string(&value["name"]);
    Package { name, root_files, ours, tested_with, others, tested_with_others, features, asked_features }
}

/// The elements of an array; empty for any other value.
pub fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

pub fn string(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_string()
}
