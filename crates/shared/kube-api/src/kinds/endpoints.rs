//! Endpoints, the predecessor of EndpointSlices.

use super::prelude::*;

pub static STRATEGY: Strategy = Strategy {
    short_names: &["ep"],
    directory: "services/endpoints",
    defaults,
    columns: &[NAME, shown("Endpoints", endpoints), AGE],
    ..PLAIN
};

fn defaults(value: &mut Value) {
    for subset in items(value, "subsets") {
        items(subset, "ports").for_each(protocol);
    }
}

fn endpoints(object: &Object, _: i64) -> Value {
    let subsets = object.list("/subsets");
    if subsets.is_empty() {
        return "<none>".into();
    }
    let list = |subset: &Value, field: &str| subset[field].as_array().cloned().unwrap_or_default();
    let mut all = Vec::new();
    for subset in subsets {
        for port in list(subset, "ports") {
            all.extend(texts(&list(subset, "addresses"), "ip").iter().map(|ip| format!("{ip}:{}", port["port"])));
        }
        if list(subset, "ports").is_empty() {
            all.extend(texts(&list(subset, "addresses"), "ip"));
        }
    }
    match all.len() {
        0..=3 => all.join(",").into(),
        more => format!("{} + {} more...", all[..3].join(","), more - 3).into(),
    }
}
