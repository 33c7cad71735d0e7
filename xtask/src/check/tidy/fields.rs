//! The paths that the scheduler and the controllers spell as literals exist in the Kubernetes API. The compiler checks
//! what they read, but the views of `kube-types` cannot write.

#[expect(dead_code, reason = "only the names and types of fields matter here")]
#[path = "../../../../crates/shared/kube-api/src/schema/notation.rs"]
mod notation;

use anyhow::Result;
use notation::Types;

const FACTS: &str = include_str!("../../../../crates/shared/kube-api/src/facts.txt");
const CRATES: [&str; 2] = ["crates/cluster/kube-controllers", "crates/cluster/kube-scheduler"];
/// These also handle the scheduler's configuration, PodMetrics, certificates and JSON web tokens.
const OTHER_FORMATS: [&str; 4] = ["profiles.rs", "replica_calculator.rs", "signing.rs", "tokens.rs"];

pub fn exist() -> Result<Vec<String>> {
    let (types, crates) = (Types::read(FACTS), CRATES.map(|folder| crate::sh::root().join(folder)));
    let mut offences = Vec::new();
    for file in super::sources(&["rs"])? {
        let is_skipped = file.ends_with("tests.rs") || OTHER_FORMATS.iter().any(|name| file.ends_with(name));
        if !is_skipped && crates.iter().any(|folder| file.starts_with(folder)) {
            let offence = |path| format!("{}: no type of the API has the field {path}", super::short_path(&file));
            offences.extend(unknown(&types, &super::read(&file)?).into_iter().map(offence));
        }
    }
    Ok(offences)
}

fn unknown(types: &Types, source: &str) -> Vec<String> {
    let code = source.split_once("#[cfg(test)]\nmod tests {").map_or(source, |(code, _)| code);
    let code: String = code.lines().map(str::trim).filter(|line| !line.starts_with("//")).collect();
    // After this, each quotation mark begins or ends a string.
    let code = code.replace(r"\\", "").replace("\\\"", "").replace("'\"'", "");
    let is_unknown = |path: &Vec<&str>| !types.iter().any(|(name, _)| has(types, name, path));
    paths(&code).into_iter().filter(is_unknown).map(|path| path.join(".")).collect()
}

/// Whether a type has a path. Keys such as `ca.crt` and `$patch` are not fields.
fn has(types: &Types, kind: &str, path: &[&str]) -> bool {
    let [name, rest @ ..] = path else { return true };
    let field = types.get(kind.trim_start_matches('[')).and_then(|known| known.field(name));
    kind.starts_with('{') || name.contains(['.', '$']) || field.is_some_and(|field| has(types, field.kind(), rest))
}

/// The paths in `a["b"]["c"]`, `{ "b": { "c": 1 } }`, `("/b/c")`, `.remove("b")` and `("inCamelCase", 1)`.
fn paths(code: &str) -> Vec<Vec<&str>> {
    let parts: Vec<&str> = code.split('"').collect();
    // The latest key at each level of braces.
    let mut keys: Vec<Option<&str>> = Vec::new();
    let mut found: Vec<Vec<&str>> = Vec::new();
    for window in parts.windows(3).step_by(2) {
        let (before, text, after) = (window[0], window[1], window[2]);
        for brace in before.matches(['{', '}']) {
            keys.resize(if brace == "{" { keys.len() + 1 } else { keys.len().saturating_sub(1) }, None);
        }
        let is_index = before.strip_suffix('[').is_some_and(|value| value.ends_with(char::is_alphanumeric));
        let is_camel_case = text.starts_with(char::is_lowercase)
            && text.contains(char::is_uppercase)
            && text.chars().all(char::is_alphanumeric);
        if let Some(key) = keys.last_mut().filter(|_| after.starts_with(':')) {
            *key = Some(text);
            found.push(keys.iter().flatten().copied().collect());
        } else if let Some(path) = found.last_mut().filter(|_| before == "][") {
            path.push(text);
        } else if is_index || before.ends_with(".remove(") || before.ends_with('(') && is_camel_case {
            found.push(vec![text]);
        } else if let Some(pointer) = text.strip_prefix('/').filter(|_| !text.contains('{')) {
            found.push(pointer.split('/').collect());
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn misspelled_and_misplaced_fields_are_found() {
        let types = Types::read(FACTS);
        let check = |code: &str, expected: &[&str]| assert_eq!(unknown(&types, code), expected, "{code}");
        check(r#"pod["spec"]["nodeName"] = f(["x"], '"', "\"y\": {"); pod["metadata"]["labels"]["z"]"#, &[]);
        check(r#"pod["spec"]["nodename"]; pod["metadata"]["phase"]"#, &["spec.nodename", "metadata.phase"]);
        check(r#"json!({ "spec": { "taints": [{ "key": 1, "uid": 2 }] }, "status": 3 })"#, &["spec.taints.uid"]);
        check(r#"a.pointer_mut("/spec/taint"); a.remove("activ")"#, &["spec.taint", "activ"]);
        check(r#"[("readyReplicas", 1), ("readyReplica", 2)]"#, &["readyReplica"]);
    }
}
