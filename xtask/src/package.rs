//! `cargo xtask package`: builds the npm package, with the site, the command that serves it, and the elements that
//! embed it in other pages. Its sources are in `npm/`.

use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use crate::args::Args;
use crate::postbuild::{read, write};
use crate::site::{self, Build};
use crate::{output, setup, sh, third_party};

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

pub fn main(words: Vec<String>) -> Result<(), String> {
    let mut args = Args::new(words);
    let out = args.value("--out")?.map_or_else(|| sh::target_dir().join("package"), |out| sh::root().join(out));
    let dev = args.switch("--dev");
    args.finish()?;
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
pub fn pack(folder: &Path, out: &Path) -> Result<PathBuf, String> {
    for (from, to) in SOURCES {
        copy(&sh::root().join(from), &folder.join(to))?;
    }
    write(&folder.join(third_party::FILE), &third_party::licenses()?)?;
    let manifest = manifest(&read(&sh::root().join("npm/package.json"))?)?;
    write(&folder.join("package.json"), &manifest)?;
    let mut npm = sh::command("npm");
    npm.args(["pack", "--json", "--pack-destination"]).arg(out).current_dir(folder);
    let said = sh::output(&mut npm)?;
    let said: Value = serde_json::from_str(&said).map_err(|error| format!("`npm pack` said {said:?}: {error}"))?;
    let name = said[0]["filename"].as_str().ok_or("`npm pack` names no file")?;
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
    pub fn with(built: &Path) -> Result<Project, String> {
        let parent = std::env::temp_dir().join(format!("kubarium package {}", std::process::id()));
        let mut project = Project { folder: parent.join("an empty project"), file: PathBuf::new(), parent };
        let package = project.parent.join("kubarium");
        for file in site::files(built)? {
            copy(&built.join(&file), &package.join("site").join(&file))?;
        }
        project.file = pack(&package, &project.parent)?;
        write_manifest(&project.folder)?;
        let mut npm = sh::command("npm");
        npm.args(["install", "--offline", "--no-audit", "--no-fund"]).arg(&project.file).current_dir(&project.folder);
        sh::run(&mut npm)?;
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
fn write_manifest(folder: &Path) -> Result<(), String> {
    std::fs::create_dir_all(folder).map_err(|error| format!("{}: {error}", folder.display()))?;
    write(&folder.join("package.json"), "{\"private\": true}\n")
}

/// Copies a file, and creates its parent folders.
pub fn copy(from: &Path, to: &Path) -> Result<(), String> {
    let parent = to.parent().unwrap_or(to);
    let done = std::fs::create_dir_all(parent).and_then(|()| std::fs::copy(from, to));
    done.map(|_| ()).map_err(|error| format!("{}: {error}", from.display()))
}

/// The manifest of the package, with the version of the workspace, which is only defined in `Cargo.toml`.
fn manifest(source: &str) -> Result<String, String> {
    let mut manifest: Value = serde_json::from_str(source).map_err(|error| format!("npm/package.json: {error}"))?;
    manifest["version"] = json!(env!("CARGO_PKG_VERSION"));
    serde_json::to_string_pretty(&manifest).map_err(|error| error.to_string())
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
