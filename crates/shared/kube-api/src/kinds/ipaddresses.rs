//! IPAddresses.

use super::prelude::*;

pub static STRATEGY: Strategy =
    Strategy { short_names: &["ip"], name: names::any, columns: &[NAME, shown("ParentRef", parent)], ..PLAIN };

fn parent(object: &Object, _: i64) -> Value {
    let part = |field: &str| object.text(&format!("/spec/parentRef/{field}")).to_owned();
    let (group, resource, namespace, name) = (part("group"), part("resource"), part("namespace"), part("name"));
    let parts = [group, resource, namespace, name].into_iter().filter(|part| !part.is_empty());
    parts.collect::<Vec<_>>().join("/").into()
}
