//! `cargo xtask package`: builds the npm package, with the site, the command that serves it, and the elements that
//! embed it in other pages. Its sources are in `npm/`.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail};
use lexopt::{Parser, prelude::*};
use serde_json::{Value, json};

use crate::build::output;
use crate::build::postbuild::{read, write};
use crate::build::site::{self, Build};
use crate::release::third_party;
use crate::{setup, sh};

/// The files in the package besides the site, by their paths in the project.
const SOURCES: [(&str, &str); 8] = [
    ("npm/bin/kubarium.js", "bin/kubarium.js"),
    ("npm/lib/copy.js", "lib/copy.js"),
    ("npm/lib/main.js", "lib/main.js"),
    ("npm/lib/server.js", "lib/server.js"),
    ("npm/README.md", "README.md"),
    ("docs/embed.md", "embed.md"),
    ("LICENSE", "LICENSE"),
    ("NOTICE", "NOTICE"),
];

pub fn main(words: Vec<String>) -> Result<()> {
    let mut out = sh::target_dir().join("package");
    let mut dev = false;

    let mut parser = Parser::from_args(words);
    while let Some(argument) = parser.next()? {
        match argument {
            Long("out") => out = sh::root().join(parser.value()?),
            Long("dev") => dev = true,
            _ => bail!(argument.unexpected()),
        }
    }

    if dev { setup::for_build() } else { setup::for_release() }?;
    let folder = out.join("kubarium");
    let file = output::replace(&folder, || {
        Build { out: folder.join("site"), base: site::ANYWHERE.to_string(), dev }.run()?;
        pack(&folder, &out)
    })?;
    println!("{} is ready: `npm install {0}`, then `npx kubarium`", file.display());
    Ok(())
}

/// Completes a folder that has the site in `site`, writes the package to `out`, and returns its path.
pub fn pack(folder: &Path, out: &Path) -> Result<PathBuf> {
    for (from, to) in SOURCES {
        copy(&sh::root().join(from), &folder.join(to))?;
    }
    write(&folder.join(third_party::FILE), &third_party::licenses()?)?;
    let manifest = manifest(&read(&sh::root().join("npm/package.json"))?)?;
    write(&folder.join("package.json"), &manifest)?;
    let npm = sh::command_in(folder, sh::node_tool("npm")).args(["pack", "--json", "--pack-destination"]).arg(out);
    let said = npm.read()?;
    let said: Value = serde_json::from_str(&said).with_context(|| format!("`npm pack` said {said:?}"))?;
    let name = said[0]["filename"].as_str().context("`npm pack` names no file")?;
    Ok(out.join(name))
}

/// An empty project outside this one, with the package installed. It is removed when this value is dropped.
pub struct Project {
    pub folder: PathBuf,
    /// The file of the package.
    pub file: PathBuf,
    parent: PathBuf,
}

impl Project {
    /// Packs a site that was built for any path, and installs the package from its file. The path contains spaces.
    pub fn with(built: &Path) -> Result<Project> {
        let parent = std::env::temp_dir().join(format!("kubarium package {}", std::process::id()));
        let mut project = Project { folder: parent.join("an empty project"), file: PathBuf::new(), parent };
        let package = project.parent.join("kubarium");
        for file in site::files(built)? {
            copy(&built.join(&file), &package.join("site").join(&file))?;
        }
        project.file = pack(&package, &project.parent)?;
        write_manifest(&project.folder)?;
        let npm = sh::command_in(&project.folder, sh::node_tool("npm"))
            .args(["install", "--offline", "--no-audit", "--no-fund"])
            .arg(&project.file);
        npm.run()?;
        Ok(project)
    }
}

impl Drop for Project {
    fn drop(&mut self) {
        // Files left in the system's temporary folder do no harm.
        let _ = std::fs::remove_dir_all(&self.parent);
    }
}

/// Writes a manifest. Without one, npm searches the parent folders for a project.
fn write_manifest(folder: &Path) -> Result<()> {
    sh::files().create_dir(folder)?;
    write(&folder.join("package.json"), "{\"private\": true}\n")
}

/// Copies a file, and creates its parent folders.
pub fn copy(from: &Path, to: &Path) -> Result<()> {
    sh::files().create_dir(to.parent().unwrap_or(to))?;
    Ok(sh::files().copy_file(from, to)?)
}

/// The manifest of the package, with the version of the workspace, which is only defined in `Cargo.toml`.
fn manifest(source: &str) -> Result<String> {
    let mut manifest: Value = serde_json::from_str(source).context("npm/package.json")?;
    manifest["version"] = json!(env!("CARGO_PKG_VERSION"));
    serde_json::to_string_pretty(&manifest).map_err(Into::into)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_npm_package_has_the_workspace_version_and_all_files() {
        let source = read(&sh::root().join("npm/package.json")).unwrap();
        assert!(!source.contains("\"version\""), "it would be written down twice");
        let manifest: Value = serde_json::from_str(&manifest(&source).unwrap()).unwrap();
        assert_eq!(manifest["version"], env!("CARGO_PKG_VERSION"));
        let command = manifest["bin"]["kubarium"].as_str();
        assert!(SOURCES.iter().any(|(_, to)| Some(*to) == command), "{command:?}");
        // npm packs the listed files, and the README and the license by itself.
        let listed = manifest["files"].as_array().unwrap();
        for (from, to) in SOURCES {
            assert!(sh::root().join(from).is_file(), "{from}");
            let top = to.split('/').next().unwrap();
            assert!(["README.md", "LICENSE"].contains(&top) || listed.contains(&json!(top)), "{to}");
        }
    }
}
