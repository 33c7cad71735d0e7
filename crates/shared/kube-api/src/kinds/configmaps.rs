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
    let texts = value["data"].as_object().into_iter().flatten().filter_map(|(_, text)| text.as_str());
    check_size(texts.map(str::len).sum::<usize>() + decoded_size(&value["binaryData"]), "[]", faults);
}

/// The number of bytes in the values of a map, which are in base64.
pub(super) fn decoded_size(data: &Value) -> usize {
    let texts = data.as_object().into_iter().flatten().filter_map(|(_, text)| text.as_str());
    texts.map(|text| text.trim_end_matches('=').len() * 3 / 4).sum()
}

/// A ConfigMap or Secret holds at most one mebibyte (`MaxSecretSize`).
pub(super) fn check_size(bytes: usize, field: &str, faults: &mut Faults) {
    const MOST: u64 = 1 << 20;
    if bytes as u64 > MOST {
        faults.too_long(field, MOST);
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
