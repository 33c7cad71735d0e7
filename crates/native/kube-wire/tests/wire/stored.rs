//! Stored objects have the bytes that a real API server writes.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use kube_api::{protobuf, stored};

#[test]
fn recorded_values_are_written_byte_for_byte() {
    let mut different = Vec::new();
    for (key, value) in include_str!("stored.txt").lines().skip(1).map(|line| line.split_once(' ').unwrap()) {
        let real = STANDARD.decode(value).unwrap();
        let as_go_writes_it = json::from_slice(&kube_wire::protobuf_to_json(&real).unwrap()).unwrap();
        for object in [as_go_writes_it, stored::read(&real).unwrap()] {
            let ours = stored::encoded(&stored::write(key, &object)).unwrap();
            if ours != real {
                different.push(format!("{key}\n{}\n{}", real.escape_ascii(), ours.escape_ascii()));
            }
        }
        assert_eq!(protobuf::read(&real[..real.len() - 7]), None, "{key}");
    }
    assert!(different.is_empty(), "{}", different.join("\n"));
}

#[test]
fn only_two_groups_of_the_built_in_kinds_stay_json() {
    for resource in kube_api::served("v1.999.0") {
        let object = json::json!({ "apiVersion": resource.api_version(), "kind": &*resource.kind });
        let value = stored::write(&format!("{}/a", resource.prefix), &object);
        let start: &[u8] = if stored::JSON_GROUPS.contains(&&*resource.group) { b"{" } else { b"k8s\0" };
        assert!(stored::encoded(&value).unwrap_or(value).starts_with(start), "{}", resource.prefix);
    }
}
