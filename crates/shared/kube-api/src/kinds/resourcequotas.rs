//! ResourceQuotas.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["quota"],
    check_change: |_, new, old, faults| immutable(&["scopes"], new, old, faults),
    columns: &[
        NAME,
        shown("Request", |object, _| used_of_hard(object, false)),
        shown("Limit", |object, _| used_of_hard(object, true)),
        AGE,
    ],
    ..PLAIN
};

/// `pods: 1/5, requests.cpu: 100m/1`
fn used_of_hard(object: &Object, limits: bool) -> Value {
    let hard = object.map("/status/hard").or_else(|| object.map("/spec/hard"));
    let mut parts: Vec<String> = hard
        .into_iter()
        .flatten()
        .filter(|(name, _)| name.starts_with("limits") == limits)
        .map(|(name, hard)| {
            let used = object["status"]["used"][name].as_str().unwrap_or("0");
            format!("{name}: {used}/{}", hard.text())
        })
        .collect();
    parts.sort();
    parts.join(", ").into()
}
