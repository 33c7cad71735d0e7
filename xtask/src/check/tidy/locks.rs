//! Rules for packages from the npm registry: no version may resolve to "the newest".

use std::collections::BTreeMap;

use anyhow::{Context, Result};
use serde_json::Value;

use super::{read, short_path, sources};

/// A tag such as `latest` resolves to a different version after every release, and `npm ci` then rejects the lock file.
/// An override in the `package.json` beside it has to pin the version.
pub fn no_tags() -> Result<Vec<String>> {
    let mut offences = Vec::new();
    let locks = sources(&["json"])?.into_iter().filter(|path| path.ends_with("package-lock.json"));
    for path in locks {
        let parsed = |path: &std::path::Path| {
            serde_json::from_str::<Value>(&read(path)?).with_context(|| short_path(path).to_string())
        };
        let (lock, manifest) = (parsed(&path)?, parsed(&path.with_file_name("package.json"))?);
        offences.extend(tags(&lock, &manifest).into_iter().map(|(name, tag)| {
            format!("{}: {name} is asked for as `{tag}`; pin it in the overrides of package.json", short_path(&path))
        }));
    }
    Ok(offences)
}

/// Packages that are required by a tag in the lock file and not pinned in the manifest.
fn tags(lock: &Value, manifest: &Value) -> BTreeMap<String, String> {
    let packages = lock["packages"].as_object().into_iter().flatten().map(|(_, package)| package);
    let asked = packages.flat_map(|package| {
        let kinds = ["dependencies", "devDependencies", "optionalDependencies"];
        kinds.into_iter().filter_map(|kind| package[kind].as_object()).flatten()
    });
    let pinned = |name: &str| manifest["overrides"][name].as_str().is_some_and(is_exact);
    let tagged = asked.filter_map(|(name, wanted)| Some((name, wanted.as_str().filter(|wanted| is_tag(wanted))?)));
    tagged.filter(|(name, _)| !pinned(name)).map(|(name, tag)| (name.clone(), tag.to_string())).collect()
}

/// Ranges begin with a digit, an operator or a wildcard, and addresses contain a colon or a slash. Everything else is a
/// tag.
fn is_tag(wanted: &str) -> bool {
    let is_range = wanted.trim_start().starts_with(|c: char| c.is_ascii_digit() || "^~<>=*".contains(c));
    let is_version = wanted.strip_prefix('v').is_some_and(is_exact);
    !(wanted.trim().is_empty()
        || is_range
        || is_version
        || wanted.eq_ignore_ascii_case("x")
        || wanted.contains([':', '/']))
}

fn is_exact(version: &str) -> bool {
    version.starts_with(|c: char| c.is_ascii_digit()) && !version.contains([' ', 'x', '*'])
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{is_tag, tags};

    #[test]
    fn a_tag_is_reported_unless_it_is_overridden() {
        let lock = json!({ "packages": {
            "": { "devDependencies": { "a": "1.0.0" } },
            "node_modules/a": { "dependencies": { "b": "latest", "c": "next", "d": "^1" }, "peerDependencies": { "e": "*" } },
        }});
        let found = tags(&lock, &json!({ "overrides": { "c": "2.0.0", "b": "latest" } }));
        assert_eq!(found.into_iter().collect::<Vec<_>>(), [("b".to_string(), "latest".to_string())]);
    }

    #[test]
    fn ranges_and_addresses_are_not_tags() {
        for wanted in ["^1.2", "~1", ">=1 <2", "1.x", "*", "x", "", "v1.2.3", "npm:other@1", "file:../a", "user/repo"] {
            assert!(!is_tag(wanted), "{wanted}");
        }
        for tag in ["latest", "next", "beta", "canary-1"] {
            assert!(is_tag(tag), "{tag}");
        }
    }
}
