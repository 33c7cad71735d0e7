//! ConfigMaps.

use super::prelude::*;

pub static STRATEGY: Strategy =
    Strategy { short_names: &["cm"], check, check_change, columns: &[NAME, shown("Data", config_size), AGE], ..PLAIN };

fn check(value: &Value, faults: &mut Faults) {
    names::keys(&value["data"], "data", faults);
    names::keys(&value["binaryData"], "binaryData", faults);
    for (key, _) in value["data"].as_object().into_iter().flatten() {
        if !value["binaryData"][key].is_null() {
            faults.invalid(&format!("data[{key}]"), json!(key), "duplicate of key present in binaryData");
        }
    }
}

/// Rejects changes to the data of an immutable ConfigMap or Secret.
pub(super) fn check_change(_: &str, new: &Value, old: &Object, faults: &mut Faults) {
    if !old.flag("/immutable") {
        return;
    }
    let why = "field is immutable when `immutable` is set";
    if new["immutable"] != true {
        faults.forbidden("immutable", why);
    }
    for field in ["data", "binaryData"] {
        if new.get(field) != old.get(field) {
            faults.forbidden(field, why);
        }
    }
}

fn config_size(object: &Object, _: i64) -> Value {
    let count = |field: &str| object.map(field).map_or(0, json::Map::len);
    (count("/data") + count("/binaryData")).into()
}
