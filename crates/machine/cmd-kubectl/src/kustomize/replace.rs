//! Copies values between objects: `replacements`, and the older `vars` (`api/filters/replacement`,
//! `api/filters/refvar`).

use json::{Map, Value};

use super::fields::Field;
use super::{Directory, Item};
use crate::failure::Failure;

/// A step in the path to a field.
enum Step {
    /// A field, or an index in a list.
    Name(String),
    /// The items of a list that have a field with this value: `[name=web]`.
    Where(String, String),
    /// All items: `*`.
    Every,
}

/// Parses a path such as `spec.containers.[name=web].image`. An escaped dot is part of a name.
fn steps(path: &str) -> Vec<Step> {
    let (mut parts, mut inside, mut escaped) = (vec![String::new()], false, false);
    for c in path.chars() {
        let part = parts.last_mut().expect("there is always a last part");
        match c {
            '\\' if !escaped => {
                escaped = true;
                continue;
            }
            '.' if !inside && !escaped => parts.push(String::new()),
            _ => {
                inside = c == '[' || inside && c != ']';
                part.push(c);
            }
        }
        escaped = false;
    }
    let step = |part: String| match part.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')) {
        Some(inner) => match inner.split_once('=') {
            Some((field, value)) => Step::Where(field.to_owned(), value.to_owned()),
            None => Step::Name(inner.to_owned()),
        },
        None if part == "*" => Step::Every,
        None => Step::Name(part),
    };
    parts.into_iter().filter(|part| !part.is_empty()).map(step).collect()
}

/// Changes all fields that match a path, and returns their number. With `create`, missing fields are created.
fn each(value: &mut Value, path: &[Step], create: bool, change: &mut dyn FnMut(&mut Value)) -> usize {
    let Some((step, rest)) = path.split_first() else {
        change(value);
        return 1;
    };
    if create && value.is_null() {
        let is_list = matches!(step, Step::Where(..)) || matches!(step, Step::Name(name) if name == "0");
        *value = if is_list { Value::Array(Vec::new()) } else { Value::Object(Map::new()) };
    }
    match (step, value) {
        (Step::Name(name), Value::Object(fields)) => {
            if create && !fields.contains_key(name) {
                fields.insert(name.clone(), Value::Null);
            }
            fields.get_mut(name).map_or(0, |inner| each(inner, rest, create, change))
        }
        (Step::Name(name), Value::Array(all)) => {
            if create && name.parse::<usize>() == Ok(all.len()) {
                all.push(Value::Null);
            }
            let inner = name.parse::<usize>().ok().and_then(|at| all.get_mut(at));
            inner.map_or(0, |inner| each(inner, rest, create, change))
        }
        (Step::Where(field, wanted), Value::Array(all)) => {
            let fits = |one: &Value| {
                let own = scalar(if field.is_empty() { one } else { &one[field.as_str()] });
                own.is_some_and(|own| super::patch::fits(wanted, &own))
            };
            if create && !all.iter().any(fits) {
                all.push(Value::Object([(field, wanted.as_str().into())].into_iter().collect()));
            }
            all.iter_mut().filter(|one| fits(one)).map(|inner| each(inner, rest, create, change)).sum()
        }
        (Step::Every, Value::Array(all)) => all.iter_mut().map(|inner| each(inner, rest, create, change)).sum(),
        (Step::Every, Value::Object(fields)) => {
            fields.values_mut().map(|inner| each(inner, rest, create, change)).sum()
        }
        _ => 0,
    }
}

/// A scalar value as text.
pub(super) fn scalar(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.to_string()),
        Value::Number(_) | Value::Bool(_) => Some(value.to_string()),
        _ => None,
    }
}

/// Whether a selector matches an object, by its current or original name.
fn is_selected(item: &Item, selector: &Value) -> bool {
    item.is_selected(selector, |wanted, own| wanted == own)
}

/// Formats a selector as `Deployment.v1.apps/web.dev`, with placeholders for missing parts.
fn shown(selector: &Value) -> String {
    let part = |field: &str, missing: &str| match selector[field].text() {
        "" => missing.to_owned(),
        value => value.to_owned(),
    };
    let (kind, version, group) = (part("kind", "[noKind]"), part("version", "[noVer]"), part("group", "[noGrp]"));
    format!("{kind}.{version}.{group}/{}.{}", part("name", "[noName]"), part("namespace", "[noNs]"))
}

/// Applies the replacements of a kustomization.
pub(super) fn all(directory: &Directory<'_>, kustomization: &Value, items: &mut [Item]) -> Result<(), Failure> {
    for entry in kustomization["replacements"].items() {
        let path = entry["path"].text();
        if path.is_empty() {
            one(entry, items)?;
            continue;
        }
        let content = directory.read(path).map_err(Failure::plain)?;
        for document in yaml::documents(&content).map_err(Failure::plain)? {
            match &document {
                Value::Array(entries) => entries.iter().try_for_each(|entry| one(entry, items))?,
                entry => one(entry, items)?,
            }
        }
    }
    Ok(())
}

fn one(entry: &Value, items: &mut [Item]) -> Result<(), Failure> {
    let value = match &entry["sourceValue"] {
        Value::Null => source(&entry["source"], items)?,
        value => value.clone(),
    };
    for target in entry["targets"].items() {
        let options = &target["options"];
        let create = options["create"] == true;
        let is_rejected = |item: &Item| target["reject"].items().iter().any(|selector| is_selected(item, selector));
        for item in items.iter_mut().filter(|item| is_selected(item, &target["select"]) && !is_rejected(item)) {
            let paths = target["fieldPaths"].texts();
            for path in paths.chain(target["fieldPaths"].is_null().then_some("metadata.name")) {
                let found = each(&mut item.object, &steps(path), create, &mut |field| put(field, &value, options));
                if found == 0 {
                    let path = go_compat::quote(path);
                    return Err(Failure::plain(format!("unable to find field {path} in replacement target")));
                }
            }
        }
    }
    Ok(())
}

/// The value to copy.
fn source(source: &Value, items: &mut [Item]) -> Result<Value, Failure> {
    let path = if source["fieldPath"].text().is_empty() { "metadata.name" } else { source["fieldPath"].text() };
    let mut found = items.iter_mut().filter(|item| is_selected(item, source));
    let item = match (found.next(), found.next()) {
        (None, _) => return Err(Failure::plain(format!("nothing selected by {}", shown(source)))),
        (Some(_), Some(_)) => {
            return Err(Failure::plain(format!("multiple matches for selector {}:{path}", shown(source))));
        }
        (Some(item), None) => item,
    };
    let mut value = None;
    each(&mut item.object, &steps(path), false, &mut |field| value = Some(field.clone()));
    let missing = || format!("fieldPath `{path}` is missing for replacement source {}", shown(source));
    let value = value.ok_or_else(|| Failure::plain(missing()))?;
    let delimiter = source["options"]["delimiter"].text();
    if delimiter.is_empty() {
        return Ok(value);
    }
    let (whole, index) = (scalar(&value).unwrap_or_default(), source["options"]["index"].as_u64().unwrap_or(0));
    let part = whole.split(delimiter).nth(index as usize).map(Value::from);
    part.ok_or_else(|| Failure::plain(format!("options.index {index} is out of bounds for value {whole}")))
}

/// Replaces the value of a field, or the part of its text that the options select. The type of the field is kept.
fn put(field: &mut Value, value: &Value, options: &Value) {
    let delimiter = options["delimiter"].text();
    let (old, new) = (scalar(field), scalar(value));
    *field = match (old, new) {
        (Some(old), Some(new)) if !delimiter.is_empty() => {
            let mut parts: Vec<&str> = old.split(delimiter).collect();
            let index = options["index"].as_i64().unwrap_or(0);
            match usize::try_from(index) {
                Err(_) => parts.insert(0, &new),
                Ok(index) if index >= parts.len() => parts.push(&new),
                Ok(index) => parts[index] = &new,
            }
            parts.join(delimiter).into()
        }
        (Some(_), Some(new)) if field.is_string() => new.into(),
        (Some(_), Some(new)) => json::from_str(&new).unwrap_or_else(|_| new.into()),
        _ => value.clone(),
    };
}

/// Replaces `$(NAME)` with the values of variables.
pub(super) fn variables(variables: &[Value], fields: &[Field], items: &mut [Item]) -> Result<(), Failure> {
    let mut values = Vec::new();
    for variable in variables {
        let (name, object) = (variable["name"].text(), &variable["objref"]);
        // Go's decoder ignores the case of names.
        let reference = variable.get("fieldref").unwrap_or(&variable["fieldRef"]);
        let path = reference["fieldPath"].as_str().unwrap_or(reference["fieldpath"].text());
        let path = if path.is_empty() { "metadata.name".to_owned() } else { path.replace('[', ".").replace(']', "") };
        let fits = |item: &&mut Item| {
            let version = object["apiVersion"].text();
            is_selected(item, object) && (version.is_empty() || version == item.object["apiVersion"].text())
        };
        let mut value = None;
        if let Some(item) = items.iter_mut().find(fits) {
            each(&mut item.object, &steps(&path), false, &mut |field| value = Some(field.clone()));
        }
        let Some(value) = value else {
            let (group, version) =
                object["apiVersion"].text().split_once('/').unwrap_or(("[noGrp]", object["apiVersion"].text()));
            let words = "cannot be mapped to a field in the set of known resources";
            let kind = object["kind"].text();
            return Err(Failure::plain(format!("var '{{{name} {kind}.{version}.{group} {{{path}}}}}' {words}")));
        };
        values.push((format!("$({name})"), value));
    }
    for field in fields.iter().filter(|field| field.section == "varReference" && !values.is_empty()) {
        let field = Field { creates: false, ..field.clone() };
        items.iter_mut().for_each(|item| field.change(&mut item.object, &mut |value| fill_in(value, &values)));
    }
    Ok(())
}

fn fill_in(value: &mut Value, values: &[(String, Value)]) {
    match value {
        Value::String(text) => {
            // A variable that stands alone keeps its type, and `$$` is one dollar sign.
            let alone = values.iter().find(|(name, _)| name == text.as_str()).map(|(_, value)| value.clone());
            let replaced = |part: &str| {
                values
                    .iter()
                    .fold(part.to_owned(), |part, (name, one)| part.replace(name, &scalar(one).unwrap_or_default()))
            };
            *value = alone.unwrap_or_else(|| text.split("$$").map(replaced).collect::<Vec<_>>().join("$").into());
        }
        Value::Array(all) => all.iter_mut().for_each(|one| fill_in(one, values)),
        Value::Object(fields) => fields.values_mut().for_each(|one| fill_in(one, values)),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[track_caller]
    fn check(path: &str, create: bool, expected: (usize, Value)) {
        let mut object = json!({"a": {"b.c": [{"name": "x", "v": 1}, {"name": "y", "v": "1"}]}});
        let found = each(&mut object, &steps(path), create, &mut |field| put(field, &json!("7"), &json!({})));
        assert_eq!((found, object["a"].clone()), expected, "{path}");
    }

    #[test]
    fn replacement_path_selects_fields_and_list_items() {
        let of = |x: Value, y: Value| json!({"b.c": [{"name": "x", "v": x}, {"name": "y", "v": y}]});
        check("a.b\\.c.[name=y].v", false, (1, of(json!(1), json!("7"))));
        check("a.b\\.c.0.v", false, (1, of(json!(7), json!("1"))));
        check("a.b\\.c.*.v", false, (2, of(json!(7), json!("7"))));
        check("a.d", false, (0, of(json!(1), json!("1"))));
        let mut made = of(json!(1), json!("1"));
        made["d"] = json!({"e": "7"});
        check("a.d.e", true, (1, made));
    }

    #[test]
    fn replacement_can_change_one_part_of_a_delimited_value() {
        let changed = |index: i64| {
            let mut field = json!("a/b/c");
            put(&mut field, &json!("x"), &json!({"delimiter": "/", "index": index}));
            field
        };
        assert_eq!([-1, 0, 1, 3].map(changed), [json!("x/a/b/c"), json!("x/b/c"), json!("a/x/c"), json!("a/b/c/x")]);
    }
}
