//! Rules for the documentation.

use std::collections::BTreeSet;
use std::path::Path;

use super::manifests::workspace;
use super::native_tests::SAME_FEATURES;
use super::{read, short_path, sources};
use crate::sh;
use anyhow::Result;

/// Every dependency must have a documented reason; otherwise, it should be removed.
pub fn dependencies_explained() -> Result<Vec<String>> {
    let text = read(&sh::root().join("ARCHITECTURE.md"))?;
    // That crate only repeats what other dependencies need.
    let packages = workspace()?.into_iter().filter(|package| package.name != SAME_FEATURES);
    let all: BTreeSet<String> =
        packages.flat_map(|package| [package.others, package.tested_with_others].concat()).collect();
    let missing = all.into_iter().filter(|name| !text.contains(&format!("`{name}`")));
    Ok(missing.map(|name| format!("ARCHITECTURE.md does not say what `{name}` is for")).collect())
}

/// The numbers with which the README describes the content must be those of `content/`.
pub fn counts_are_true() -> Result<Vec<String>> {
    let content = match lesson::folder::read(&sh::root().join("content")) {
        Ok(content) => content,
        Err(problems) => return Ok(problems.iter().map(ToString::to_string).collect()),
    };
    let counts = [
        (content.notes.len(), "notes"),
        (content.drills.all().count(), "drills"),
        (content.labs.len(), "labs"),
        (content.incidents.faults.len(), "faults"),
        (content.pool.tasks.len(), "exam tasks"),
    ];
    let text = read(&sh::root().join("README.md"))?;
    let claims = counts.into_iter().map(|(count, things)| format!("**{count} {things}**"));
    Ok(claims.filter(|claim| !text.contains(claim)).map(|claim| format!("README.md should say {claim}")).collect())
}

/// Folders whose files must be named with their full paths in documents.
const NAMED: [&str; 7] = ["crates/", "js/", "lib/", "npm/", "src/", "tests/", "xtask/"];

/// Every file that a document names or links to must exist.
pub fn files_exist() -> Result<Vec<String>> {
    let root = sh::root();
    let mut missing = Vec::new();
    for path in sources(&["md"])? {
        let name = short_path(&path);
        if !name.contains('/') || name.starts_with("docs/") {
            let text = read(&path)?;
            let beside = path.parent().unwrap_or(&root);
            let named = names(&text).filter(|file| !root.join(file).exists());
            let linked = links(&text).filter(|file| !beside.join(file).exists());
            missing.extend(named.chain(linked).map(|file| format!("{name} names {file}, which does not exist")));
        }
    }
    Ok(missing)
}

/// The paths between backticks, without patterns that stand for several files.
fn names(text: &str) -> impl Iterator<Item = &str> {
    let code = text.split('`').skip(1).step_by(2);
    let exact =
        |file: &&str| !file.contains(|c: char| c.is_whitespace() || c.is_ascii_uppercase() || "*{<".contains(c));
    code.filter(|file| NAMED.iter().any(|folder| file.starts_with(folder))).filter(exact)
}

/// The targets of links within the repository.
fn links(text: &str) -> impl Iterator<Item = &str> {
    let targets = text.split("](").skip(1).filter_map(|rest| rest.split([')', '#']).next());
    targets.filter(|target| !target.is_empty() && !target.contains(':') && Path::new(target).is_relative())
}

#[cfg(test)]
mod tests {
    use super::{links, names};

    #[test]
    fn file_names_are_found_in_code_and_links() {
        let text =
            "See `lib/sim`, `src/NAME.rs`, `sim.rs` and [b](docs/b.md#c), [here](#here), [etcd](https://etcd.io).";
        assert_eq!(names(text).collect::<Vec<_>>(), ["lib/sim"]);
        assert_eq!(links(text).collect::<Vec<_>>(), ["docs/b.md"]);
    }
}
