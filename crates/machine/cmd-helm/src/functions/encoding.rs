//! YAML, JSON, TOML, base64 and base32.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use go_compat::go_json::{self, Order};
use json::{Value as Json, json};

use super::{Call, Function, Outcome, function, ok};
use crate::values::{parse, to_yaml, with_floats};
use go_template::value::Value;

const BASE32: &[u8; 32] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

pub static ALL: &[Function] = &[
    function("toYaml", "d", |c| ok(to_yaml(&c.any(0).to_json()))),
    function("toYamlPretty", "d", |c| ok(indented_yaml(&c.any(0).to_json()))),
    function("toJson mustToJson", "d", |c| ok(go_json::compact_kept(&c.any(0).to_json()))),
    function("toRawJson mustToRawJson", "d", |c| ok(c.any(0).to_json().to_string())),
    function("toPrettyJson mustToPrettyJson", "d", |c| ok(go_json::pretty(&c.any(0).to_json(), Order::Kept, 2))),
    function("toToml", "d", |c| {
        let mut out = String::new();
        match for_toml(&c.any(0)) {
            table @ Json::Object(_) => toml_table(&table, "", 0, &mut out),
            other => out = toml_value(&other),
        }
        ok(out)
    }),
    function("fromYaml fromYamlArray", "s", |c| decoded(c, parse(&c.text(0)))),
    function("fromJson fromJsonArray", "s", |c| decoded(c, from_json(c))),
    function("mustFromJson", "s", |c| ok(&from_json(c)?)),
    function("fromToml", "s", super::unsupported),
    function("b64enc", "s", |c| ok(STANDARD.encode(c.bytes(0)))),
    function("b64dec", "s", |c| {
        let text = c.text(0).replace(['\r', '\n'], "");
        let foreign = text.find(|c: char| !c.is_ascii_alphanumeric() && !"+/=".contains(c));
        let why = || format!("illegal base64 data at input byte {}", foreign.unwrap_or(text.len() / 4 * 4));
        Ok(STANDARD.decode(&text).map_or_else(|_| why().into(), |bytes| Value::string(&bytes)))
    }),
    function("b32enc", "s", |c| {
        let mut out = String::new();
        for group in c.bytes(0).chunks(5) {
            let bits = (0..5).fold(0_u64, |bits, at| bits << 8 | u64::from(*group.get(at).unwrap_or(&0)));
            let letter = |at: usize| char::from(BASE32[(bits >> (35 - 5 * at)) as usize & 31]);
            out.extend((0..8).map(|at| if 5 * at < 8 * group.len() { letter(at) } else { '=' }));
        }
        ok(out)
    }),
    function("b32dec", "s", |c| {
        let (mut out, mut bits, mut count) = (Vec::new(), 0_usize, 0);
        for (at, letter) in c.text(0).trim_end_matches('=').bytes().enumerate() {
            let Some(digit) = BASE32.iter().position(|one| *one == letter) else {
                return ok(format!("illegal base32 data at input byte {at}"));
            };
            (bits, count) = ((bits & 0xff) << 5 | digit, count + 5);
            if count >= 8 {
                count -= 8;
                out.push((bits >> count) as u8);
            }
        }
        Ok(Value::string(&out))
    }),
];

fn from_json(call: &Call) -> Result<Json, String> {
    let why = |why: json::Error| match why.to_string() {
        text if text.contains("EOF") => "unexpected end of JSON input".to_owned(),
        text => text,
    };
    json::from_slice(call.bytes(0)).map(with_floats).map_err(why)
}

/// Helm's decoders never fail: they return the error in the map or the list.
fn decoded(call: &Call, parsed: Result<Json, String>) -> Outcome {
    let is_list = call.name.ends_with("Array");
    let checked = parsed.and_then(|value| match &value {
        Json::Null => Ok(if is_list { json!([]) } else { json!({}) }),
        Json::Array(_) if is_list => Ok(value),
        Json::Object(_) if !is_list => Ok(value),
        _ => {
            let context =
                if call.name.contains("Yaml") { "error unmarshaling JSON: while decoding JSON: " } else { "" };
            let wanted = if is_list { "[]interface {}" } else { "map[string]interface {}" };
            let found = crate::schema::type_name(&value).replace("boolean", "bool");
            Err(format!("{context}json: cannot unmarshal {found} into Go value of type {wanted}"))
        }
    });
    let value = Value::from(&checked.unwrap_or_else(|why| if is_list { json!([why]) } else { json!({"Error": why}) }));
    call.engine.budget.walk(&value)?;
    Ok(value)
}

/// YAML in which lists are indented below their key.
fn indented_yaml(value: &Json) -> String {
    let below = |value: &Json| indented_yaml(value).replace('\n', "\n  ");
    let is_block = |value: &Json| match value {
        Json::Array(items) => !items.is_empty(),
        other => other.as_object().is_some_and(|fields| !fields.is_empty()),
    };
    let lines: Vec<String> = match value {
        Json::Array(items) if !items.is_empty() => items
            .iter()
            .map(|one| if is_block(one) { format!("- {}", below(one)) } else { to_yaml(&json!([one])) })
            .collect(),
        Json::Object(fields) if !fields.is_empty() => {
            let entry = |(key, one): (&json::Key, &Json)| match is_block(one) {
                true => format!("{}:\n  {}", to_yaml(&key.as_str().into()), below(one)),
                false => to_yaml(&Json::Object([(key, one.clone())].into_iter().collect())),
            };
            fields.iter().map(entry).collect()
        }
        _ => return to_yaml(value),
    };
    lines.join("\n")
}

/// Unlike JSON, TOML tells `1.0` from `1`.
fn for_toml(value: &Value) -> Json {
    match (value, value.dict()) {
        (Value::Float(number), _) => (*number).into(),
        (Value::List(items, _), _) => items.0.iter().map(for_toml).collect(),
        (_, Some(map)) => Json::Object(map.entries().into_iter().map(|(key, one)| (key, for_toml(&one))).collect()),
        _ => value.to_json(),
    }
}

fn toml_key(key: &str) -> String {
    let is_bare = !key.is_empty() && key.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '-' | '_'));
    if is_bare { key.to_owned() } else { Json::from(key).to_string() }
}

fn toml_value(value: &Json) -> String {
    match value {
        Json::Array(items) => format!("[{}]", items.iter().map(toml_value).collect::<Vec<_>>().join(", ")),
        Json::Object(fields) => {
            let all = fields.iter().map(|(key, one)| format!("{} = {}", toml_key(key), toml_value(one)));
            format!("{{{}}}", all.collect::<Vec<_>>().join(", "))
        }
        other => other.to_string(),
    }
}

/// Writes the plain entries of a table, and then its tables (`github.com/BurntSushi/toml`).
fn toml_table(table: &Json, path: &str, depth: usize, out: &mut String) {
    let is_tables =
        |value: &Json| value.as_array().is_some_and(|all| !all.is_empty() && all.iter().all(Json::is_object));
    let entries = table.as_object().into_iter().flatten().filter(|(_, value)| !value.is_null());
    let (tables, plain): (Vec<_>, Vec<_>) = entries.partition(|(_, value)| value.is_object() || is_tables(value));
    let indent = "  ".repeat(depth);
    out.extend(plain.into_iter().map(|(key, value)| format!("{indent}{} = {}\n", toml_key(key), toml_value(value))));
    for (key, value) in tables {
        let name = format!("{path}{}", toml_key(key));
        let head = if value.is_array() { format!("[[{name}]]") } else { format!("[{name}]") };
        for one in value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice) {
            if out.len() > go_template::LONGEST {
                return;
            }
            let gap = if !out.is_empty() && (depth == 0 || value.is_array()) { "\n" } else { "" };
            out.push_str(&format!("{gap}{indent}{head}\n"));
            toml_table(one, &format!("{name}."), depth + 1, out);
        }
    }
}
