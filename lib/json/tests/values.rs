//! Maps behave like a list of fields at every size, copies are independent, and text survives a round trip.

use json::{Map, Value, json};

/// A seeded sequence of numbers below a bound.
fn numbers(mut state: u64) -> impl FnMut(usize) -> usize {
    move |bound| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (state >> 33) as usize % bound
    }
}

fn fields(map: &Map) -> Vec<(String, Value)> {
    map.iter().map(|(name, value)| (name.to_string(), value.clone())).collect()
}

#[test]
fn a_map_behaves_like_a_list_of_fields_and_leaves_its_copies_alone() {
    for (seed, names) in sample::seeds(4).zip([6, 30, 45, 120].into_iter().cycle()) {
        let mut below = numbers(seed);
        // Short and long names, many of them with the same length and the same ends.
        let name = |at: usize| format!("{}{at:03}-the-same-", "x".repeat([0, 12, 24, 0, 12, 130][at % 6]));
        let names: Vec<String> = (0..names).map(name).collect();
        let (mut map, mut model) = (Map::new(), Vec::<(String, Value)>::new());
        for step in 0..1_000 {
            let (copy, model_of_copy) = (map.clone(), model.clone());
            let (name, value) = (&names[below(names.len())], json!(step));
            let at = model.iter().position(|(known, _)| known == name);
            match (below(40), at) {
                (0, _) => {
                    map.sort_keys();
                    model.sort_by(|one, other| one.0.cmp(&other.0));
                }
                (1, _) => {
                    let keep = |value: &Value| value.as_i64().is_some_and(|number| number % 7 > 0);
                    map.retain(|_, value| keep(value));
                    model.retain(|(_, value)| keep(value));
                }
                (2..6, _) => {
                    map.insert_at(2, name, value.clone());
                    model.retain(|(known, _)| known != name);
                    model.insert(model.len().min(2), (name.clone(), value));
                }
                (16, _) => map.reserve(below(3)),
                (6..16, _) => assert_eq!(map.remove(name), at.map(|at| model.remove(at).1)),
                (_, Some(at)) => {
                    assert_eq!(map.insert(name, value.clone()), Some(std::mem::replace(&mut model[at].1, value)));
                }
                (_, None) => {
                    assert_eq!(map.insert(name, value.clone()), None);
                    model.push((name.clone(), value));
                }
            }
            assert_eq!(fields(&map), model, "seed {seed}, step {step}");
            assert_eq!(fields(&copy), model_of_copy, "seed {seed}, step {step}");
            for name in &names {
                let expected = model.iter().find(|(known, _)| known == name).map(|(_, value)| value);
                assert_eq!(map.get(name), expected, "seed {seed}, step {step}");
                assert_eq!(map.position(name).and_then(|at| map.at(at)), expected, "seed {seed}, step {step}");
            }
            assert_eq!(map.at(model.len()), None);
        }
    }
}

#[test]
fn objects_keep_their_fields_when_there_are_more_shapes_than_the_cache_holds() {
    let object =
        |number: usize| json!({ "kind": "Pod", (format!("the-same-{}-the-same", number % 5_000)): number, "last": 1 });
    let objects: Vec<Value> = (0..10_000).map(object).collect();
    for (number, old) in objects.iter().enumerate() {
        assert_eq!(
            old.to_text(),
            format!(r#"{{"kind":"Pod","the-same-{}-the-same":{number},"last":1}}"#, number % 5_000)
        );
        assert!(*old == object(number) && object(number).share(old));
    }
}

#[test]
fn equality_ignores_the_order_of_fields_but_not_of_items() {
    assert_eq!(json!({ "a": 1, "b": { "c": [], "d": null } }), json!({ "b": { "d": null, "c": [] }, "a": 1 }));
    for other in [json!({ "a": 1 }), json!({ "a": 1, "c": 2 }), json!({ "b": 1, "a": 2 }), json!({ "a": 1, "b": 3 })] {
        assert_ne!(json!({ "a": 1, "b": 2 }), other);
    }
    assert_ne!(json!([1, 2]), json!([2, 1]));
}

fn is_shared(one: &Value, other: &Value) -> bool {
    one.as_object().zip(other.as_object()).is_some_and(|(one, other)| one.is(other))
}

#[test]
fn a_change_only_copies_the_path_to_the_field() {
    let old = json!({ "spec": { "replicas": 1 }, "status": { "ready": 0, "more": { "a": 1 } } });
    let mut new = old.clone();
    new["status"]["ready"] = 1.into();
    assert!(new.pointer_mut("/spec/missing").is_none());
    assert!(is_shared(&new["spec"], &old["spec"]) && is_shared(&new["status"]["more"], &old["status"]["more"]));
    assert_eq!((&old["status"]["ready"], &new["status"]["ready"]), (&json!(0), &json!(1)));
}

#[test]
fn sharing_keeps_the_text_and_joins_what_is_written_alike() {
    let old = json!({ "list": [{ "a": 1 }, { "b": 1 }], "order": { "x": 1, "y": 2 }, "less": { "x": 1, "y": 2 } });
    let mut new = json!({ "order": { "y": 2, "x": 1 }, "list": [{ "a": 1 }, { "b": 2 }], "less": { "x": 1 } });
    let text = new.to_text();
    assert!(!new.share(&old));
    assert_eq!(new.to_text(), text);
    assert!(is_shared(&new["list"][0], &old["list"][0]));
    let mut same = json::from_str(&old.to_text()).unwrap();
    assert!(same.share(&old) && is_shared(&same, &old));
    assert!(
        !json!({ "a": 1 }).share(&json!({ "a": 1, "b": 2 })) && !json!({ "a": 1, "b": 2 }).share(&json!({ "a": 1 }))
    );
    assert!(!json!([1]).share(&json!([1, 2])) && !json!([1, 2]).share(&json!([1])));
}

#[test]
fn pointers_follow_rfc_6901() {
    let mut value = json!({ "a/b": { "~": [10, 20] }, "": { "": 1 }, "0": 2 });
    for (pointer, expected) in [
        ("/a~1b/~0/1", Some(json!(20))),
        ("//", Some(json!(1))),
        ("/0", Some(json!(2))),
        ("", Some(value.clone())),
        ("/a~1b/~0/01", None),
        ("/a~1b/~0/+1", None),
        ("/a~1b/~0/2", None),
        ("/0/x", None),
        ("0", None),
    ] {
        assert_eq!(value.pointer(pointer).cloned(), expected, "{pointer}");
        assert_eq!(value.pointer_mut(pointer).cloned(), expected, "{pointer}");
    }
}

#[test]
fn assigning_a_field_of_any_value_makes_it_an_object() {
    let mut value = json!({ "spec": "a mistake" });
    value["spec"]["replicas"] = 2.into();
    assert_eq!(value, json!({ "spec": { "replicas": 2 } }));
}

#[test]
fn text_keeps_order_numbers_and_escapes() {
    let text = r#"{"z":[1,-2,0.5,18446744073709551615,true,null,{}],"a\"\\":"line\nbreak \u0001 é","m":[]}"#;
    let value = json::from_str(text).unwrap();
    assert_eq!(value.to_text(), text);
    assert_eq!(json::from_str(&value.to_pretty_text()).unwrap().to_text(), text);
    assert_eq!(json::from_str("{\"a\":").unwrap_err().to_string(), "EOF while parsing a value at line 1 column 5");
    assert_eq!(json::sequence(b"1 {} x").map(Result::ok).collect::<Vec<_>>(), [Some(json!(1)), Some(json!({})), None]);
}

#[test]
fn names_that_differ_in_any_single_byte_are_different_fields() {
    for length in 1..=26 {
        let name = "a".repeat(length);
        let object = json!({ (name): 1 });
        assert_eq!(object[&name], 1);
        for at in 0..length {
            let other = format!("{}b{}", &name[..at], &name[at + 1..]);
            assert_eq!(object.get(&other), None, "{other}");
            assert_ne!(object, json!({ (other): 1 }));
        }
    }
}
