//! Request bodies in Protobuf.

use base64::Engine;
use json::{Value, json};
use kube_wire::protobuf_to_json;
use protowire::write;
use sim::Random;

use crate::pick;

/// The recorded cases: where each comes from, its body, and the JSON that Go wrote for the same object.
fn recorded() -> Vec<(&'static str, Vec<u8>, Value)> {
    let lines: Vec<&str> = include_str!("recorded.txt").lines().filter(|line| !line.starts_with('#')).collect();
    let case = |lines: &[&'static str]| {
        let body = base64::engine::general_purpose::STANDARD.decode(lines[1]).expect("base64");
        (lines[0], body, json::from_str(lines[2]).expect("JSON"))
    };
    lines.chunks(3).map(case).collect()
}

fn convert(body: &[u8]) -> Result<Value, String> {
    let mut object = json::from_slice(&protobuf_to_json(body)?).expect("the result is JSON");
    object.sort_all_objects();
    Ok(object)
}

fn number(field: u64, value: i64) -> Vec<u8> {
    let mut out = Vec::new();
    write::integer(field, value, &mut out);
    out
}

/// Bytes in a field of a message in a field of a message, and so on.
fn nested(fields: &[u64], bytes: &[u8]) -> Vec<u8> {
    let wrap = |inner: Vec<u8>, field: &u64| {
        let mut out = Vec::new();
        write::delimited(*field, &inner, &mut out);
        out
    };
    fields.iter().rev().fold(bytes.to_vec(), wrap)
}

fn body(api_version: &str, kind: &str, object: &[Vec<u8>]) -> Vec<u8> {
    let meta = [nested(&[1], api_version.as_bytes()), nested(&[2], kind.as_bytes())].concat();
    [b"k8s\0".to_vec(), nested(&[1], &meta), nested(&[2], &object.concat())].concat()
}

#[track_caller]
fn check(api_version: &str, kind: &str, object: &[Vec<u8>], pointer: &str, expected: Value) {
    let found = convert(&body(api_version, kind, object)).expect("it is valid");
    assert_eq!(found.pointer(pointer), Some(&expected), "{found}");
}

#[track_caller]
fn refuse(body: &[u8], reason: &str) {
    let error = protobuf_to_json(body).map(|json| json.len()).expect_err(reason);
    assert!(error.contains(reason), "{error}");
}

#[test]
fn recorded_bodies_become_the_json_of_go() {
    let cases = recorded();
    assert!(cases.len() > 20);
    for (origin, body, mut expected) in cases {
        expected.sort_all_objects();
        assert_eq!(convert(&body).map(|found| found.to_text()), Ok(expected.to_text()), "{origin}");
    }
}

#[test]
fn subresources_have_bodies_of_other_kinds() {
    check("autoscaling/v1", "Scale", &[nested(&[2], &number(1, 3))], "/spec", json!({ "replicas": 3 }));
    check("autoscaling/v1", "Scale", &[nested(&[2], &number(1, 0))], "/spec", json!({}));
    check("v1", "Binding", &[nested(&[2, 3], b"node-1")], "/target", json!({ "name": "node-1" }));
    let at_once = json!({ "gracePeriodSeconds": 0 });
    check("policy/v1", "Eviction", &[nested(&[2], &number(1, 0))], "/deleteOptions", at_once);
    check("apps/v1", "DeleteOptions", &[nested(&[4], b"Orphan")], "/propagationPolicy", json!("Orphan"));
}

#[test]
fn other_encoders_can_pack_split_and_repeat_fields() {
    let groups = [nested(&[2, 14, 4], &[1, 2]), nested(&[2, 14], &number(4, 3))];
    check("v1", "Pod", &groups, "/spec/securityContext/supplementalGroups", json!([1, 2, 3]));
    let names = [nested(&[1, 1], b"old"), nested(&[1, 3], b"sea"), nested(&[1, 1], b"new")];
    check("v1", "Pod", &names, "/metadata", json!({ "name": "new", "namespace": "sea" }));
    check("v1", "ConfigMap", &[nested(&[2, 1], b"key")], "/data", json!({ "key": "" }));
    check("scheduling.k8s.io/v1", "PriorityClass", &[number(2, -5)], "/value", json!(-5));
}

#[test]
fn fields_of_later_releases_are_dropped() {
    let expected = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": {} });
    check("v1", "ConfigMap", &[nested(&[900], b"later"), number(901, 1)], "", expected);
}

#[test]
fn text_cannot_escape_from_its_field() {
    check("v1", "Pod", &[nested(&[1, 1], b"\",\n\xff")], "/metadata/name", json!("\",\n\u{fffd}"));
    refuse(&body("apps/v1", "ControllerRevision", &[nested(&[2, 1], b"1,\"kind\":\"Pod\"")]), "not JSON");
}

#[test]
fn bad_bodies_are_refused_with_a_reason() {
    refuse(b"{}", "does not appear to be a protobuf message");
    refuse(&body("apps.example.com/v1", "Deployment", &[]), "no kind \"Deployment\" is registered");
    refuse(&body("v1", "PodSpec", &[]), "no kind");
    refuse(&body("v1", "Pod", &[vec![0x0a], vec![0xff; 9], vec![1]]), "unexpected EOF");
    refuse(&body("v1", "Pod", &[vec![0xff; 11]]), "overflow");
    refuse(&body("v1", "Pod", &[number(1, 1)]), "wrong wireType");
    refuse(&body("coordination.k8s.io/v1", "Lease", &[nested(&[2, 3], &number(1, i64::MAX))]), "years");
}

#[test]
fn depth_and_size_are_limited() {
    let definition = |levels: usize| {
        // The schema of a version, which negates a schema, which negates a schema.
        let fields = [vec![2, 7, 4, 1], vec![28; levels]].concat();
        body("apiextensions.k8s.io/v1", "CustomResourceDefinition", &[nested(&fields, &[])])
    };
    assert!(convert(&definition(90)).is_ok());
    refuse(&definition(5000), "nests too deeply");
    refuse(&body("v1", "Pod", &[nested(&[1, 1], &vec![b'a'; 16 << 20])]), "too large");
}

#[test]
fn damaged_bodies_give_json_or_an_error() {
    let (cases, mut random) = (recorded(), Random::new(sample::seed()));
    let mut accepted = 0;
    for _ in 0..3000 {
        let mut body = cases[pick(&mut random, cases.len())].1.clone();
        for _ in 0..=random.below(2) {
            let at = pick(&mut random, body.len());
            match random.below(8) {
                0 => body.truncate(at + 1),
                1 => body.insert(at, random.bits() as u8),
                2 | 3 => body[at] = random.bits() as u8,
                _ => body[at] ^= 1 << random.below(8),
            }
        }
        accepted += usize::from(convert(&body).is_ok());
    }
    assert!((300..2700).contains(&accepted), "{accepted}");
}
