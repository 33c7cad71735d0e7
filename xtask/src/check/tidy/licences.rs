//! Compares the licenses and sources of all linked crates with the list in `deny.toml`. `cargo deny` checks more
//! (`cargo xtask test` runs it if it is installed), but this check works on every machine.

use anyhow::{Context, Result};
use serde_json::Value;

use super::manifests::{list, string};
use super::read;
use crate::sh;

pub fn allowed() -> Result<Vec<String>> {
    let deny = read(&sh::root().join("deny.toml"))?;
    let allowed = allow_list(&deny).context("deny.toml has no `allow = [...]` of licenses")?;
    let mut metadata = sh::cargo().args(["metadata", "--format-version", "1", "--locked"]);
    // Crates that are only linked on other systems are not downloaded here.
    for target in ["x86_64-unknown-linux-gnu", "wasm32-unknown-unknown"] {
        metadata = metadata.args(["--filter-platform", target]);
    }
    let metadata: Value = serde_json::from_str(&metadata.read()?)?;
    let mut offences = Vec::new();
    for package in list(&metadata["packages"]) {
        let name = format!("{} {}", string(&package["name"]), string(&package["version"]));
        let licence = string(&package["license"]);
        if !satisfied(&licence, &allowed) {
            offences.push(format!("{name}: the license {licence:?} is not in deny.toml"));
        }
        // The project's own crates have no source. All others must come from a registry, not from a git repository.
        if package["source"].as_str().is_some_and(|source| !source.starts_with("registry+")) {
            offences.push(format!("{name} comes from {}", string(&package["source"])));
        }
    }
    Ok(offences)
}

/// The strings in the first `allow = [...]`.
fn allow_list(toml: &str) -> Option<Vec<String>> {
    let (_, rest) = toml.split_once("\nallow = [")?;
    let (list, _) = rest.split_once(']')?;
    Some(list.split('"').skip(1).step_by(2).map(str::to_string).collect())
}

/// Whether an SPDX expression can be satisfied: one side of an OR, both sides of an AND. `/` is an older notation for
/// OR.
fn satisfied(expression: &str, allowed: &[String]) -> bool {
    let spaced = expression.replace('(', " ( ").replace(')', " ) ").replace('/', " OR ");
    let words: Vec<&str> = spaced.split_whitespace().collect();
    let mut parser = Parser { words: &words, allowed };
    let met = parser.any();
    met && parser.words.is_empty()
}

struct Parser<'a> {
    words: &'a [&'a str],
    allowed: &'a [String],
}

impl Parser<'_> {
    fn take(&mut self, word: &str) -> bool {
        let found = self.words.first() == Some(&word);
        if found {
            self.words = &self.words[1..];
        }
        found
    }

    fn any(&mut self) -> bool {
        let mut met = self.all();
        while self.take("OR") {
            met |= self.all();
        }
        met
    }

    fn all(&mut self) -> bool {
        let mut met = self.one();
        while self.take("AND") {
            met &= self.one();
        }
        met
    }

    fn one(&mut self) -> bool {
        if self.take("(") {
            let met = self.any();
            return self.take(")") && met;
        }
        let Some((licence, rest)) = self.words.split_first() else { return false };
        self.words = rest;
        let mut licence = (*licence).to_string();
        if self.take("WITH")
            && let Some((exception, rest)) = self.words.split_first()
        {
            licence = format!("{licence} WITH {exception}");
            self.words = rest;
        }
        self.allowed.contains(&licence)
    }
}

#[cfg(test)]
mod tests {
    use super::{allow_list, satisfied};

    #[test]
    fn licence_expressions_follow_spdx() {
        let allowed = ["MIT".to_string(), "Apache-2.0".to_string(), "Apache-2.0 WITH LLVM-exception".to_string()];
        for (expression, expected) in [
            ("MIT", true),
            ("GPL-3.0", false),
            ("GPL-3.0 OR MIT", true),
            ("MIT/Apache-2.0", true),
            ("MIT AND GPL-3.0", false),
            ("(GPL-3.0 OR MIT) AND Apache-2.0", true),
            ("Apache-2.0 WITH LLVM-exception", true),
            ("MIT WITH Something", false),
            ("", false),
        ] {
            assert_eq!(satisfied(expression, &allowed), expected, "{expression}");
        }
    }

    #[test]
    fn the_allowed_licences_are_read_from_deny_toml() {
        let toml = "[licenses]\n# words\nallow = [\n  \"MIT\",\n  \"ISC\", # why\n]\n";
        assert_eq!(allow_list(toml), Some(vec!["MIT".to_string(), "ISC".to_string()]));
    }
}
