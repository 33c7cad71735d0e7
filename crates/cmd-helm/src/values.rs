//! Values from files and flags (`pkg/cli/values`, `pkg/strvals`).

use json::{Value, json};

use kube_client::cli::Cli;
use kube_client::cmdline::Flag;
use kube_client::encoding::yaml_text;
use kube_client::failure::Failure;

pub static FLAGS: [Flag; 6] = [
    Flag::list("values", "files with values; the last one wins").short('f'),
    Flag::array("set", "values as KEY1=VALUE1,KEY2=VALUE2"),
    Flag::array("set-file", "values from files, as KEY=FILE"),
    Flag::array("set-json", "values as JSON, as KEY=JSON or as one object"),
    Flag::array("set-literal", "one value that stays as it is typed, as KEY=VALUE"),
    Flag::array("set-string", "values that stay texts, as KEY1=VALUE1,KEY2=VALUE2"),
];

/// The maximum index in a list.
const MAX_INDEX: usize = 65_536;
/// The most steps in a path.
const DEEPEST: usize = 30;

/// The values of a command line.
///
/// # Errors
/// A file does not exist, or a value is invalid.
pub async fn given(cli: &Cli) -> Result<Value, Failure> {
    let mut values = json!({});
    for name in cli.flags.list("values") {
        let text = if name == "-" {
            Ok(cli.stdin().await)
        } else if name.contains("://") {
            yaml_text(&super::repository::get(cli, &name).await?)
        } else {
            yaml_text(&cli.read(&name).map_err(|why| Failure::plain(format!("open {name}: {why}")))?)
        };
        let parsed = text
            .and_then(|text| yaml::documents(&text))
            .map_err(|why| Failure::plain(format!("failed to parse {name}: error converting YAML to JSON: {why}")))?;
        for one in parsed.into_iter().map(with_floats) {
            if !one.is_object() {
                return Err(Failure::plain(format!("failed to parse {name}: it is no map of values")));
            }
            values = merged(&values, &one);
        }
    }
    for text in cli.flags.list("set-json") {
        let wrong = |why: json::Error| Failure::plain(format!("failed parsing --set-json data {text}: {why}"));
        match text.split_once('=').filter(|_| !text.trim_start().starts_with('{')) {
            Some((key, value)) => {
                let value: Value = json::from_str(value).map_err(wrong)?;
                put(&mut values, &keys(key), with_floats(value)).map_err(Failure::plain)?;
            }
            None => values = merged(&values, &with_floats(json::from_str(&text).map_err(wrong)?)),
        }
    }
    for (flag, is_text) in [("set", false), ("set-string", true)] {
        for text in cli.flags.list(flag) {
            set(&mut values, &text, is_text)
                .map_err(|why| Failure::plain(format!("failed parsing --{flag} data: {why}")))?;
        }
    }
    for text in cli.flags.list("set-file") {
        let (key, name) = text.split_once('=').unwrap_or((&text, ""));
        let bytes = cli
            .read(name)
            .map_err(|why| Failure::plain(format!("failed parsing --set-file data: open {name}: {why}")))?;
        put(&mut values, &keys(key), String::from_utf8_lossy(&bytes).into_owned().into()).map_err(Failure::plain)?;
    }
    for text in cli.flags.list("set-literal") {
        let missing = || format!("failed parsing --set-literal data: key {} has no value", go_compat::quote(&text));
        let (key, value) = text.split_once('=').ok_or_else(|| Failure::plain(missing()))?;
        put(&mut values, &keys(key), value.into()).map_err(Failure::plain)?;
    }
    Ok(values)
}

/// The first document of a YAML text.
///
/// # Errors
/// The message of `sigs.k8s.io/yaml`.
pub fn parse(text: &str) -> Result<Value, String> {
    let documents = yaml::documents(text).map_err(|why| format!("error converting YAML to JSON: {why}"))?;
    Ok(documents.into_iter().next().map(with_floats).unwrap_or_default())
}

fn with_numbers(mut value: Value, convert: fn(&Value) -> Value) -> Value {
    match &mut value {
        Value::Number(_) => return convert(&value),
        Value::Array(items) => items.iter_mut().for_each(|one| *one = with_numbers(one.take(), convert)),
        Value::Object(fields) => fields.values_mut().for_each(|one| *one = with_numbers(one.take(), convert)),
        _ => {}
    }
    value
}

/// Go reads every number of a file as a `float64`. Only `--set` makes integers.
pub fn with_floats(value: Value) -> Value {
    with_numbers(value, |number| number.as_f64().into())
}

/// Go writes a whole `float64` without a fraction.
pub fn with_whole_numbers(value: &Value) -> Value {
    with_numbers(value.clone(), |number| go_template::value::Value::from(number).to_json())
}

/// Formats a value as YAML, without a line break at the end.
pub fn to_yaml(value: &Value) -> String {
    let mut text = yaml::write(value);
    text.pop();
    text
}

/// Merges two values. `other` takes precedence, for each field of a map.
pub fn merged(one: &Value, other: &Value) -> Value {
    let mut all = other.clone();
    crate::subcharts::fill_in(&mut all, one, true);
    all
}

/// Splits a text at separators that are neither escaped nor inside braces.
fn parts(text: &str, separator: char) -> Vec<String> {
    let (mut all, mut escaped, mut depth) = (vec![String::new()], false, 0);
    for letter in text.chars() {
        // The list is never empty.
        let Some(last) = all.last_mut() else { break };
        match letter {
            _ if escaped => {
                escaped = false;
                last.extend(['\\', letter]);
            }
            '\\' => escaped = true,
            letter if letter == separator && depth == 0 => all.push(String::new()),
            letter => {
                depth += i32::from(letter == '{') - i32::from(letter == '}');
                last.push(letter);
            }
        }
    }
    all
}

fn plain(text: &str) -> String {
    let mut escaped = false;
    let is_kept = |letter: &char| {
        let drops = *letter == '\\' && !escaped;
        escaped = drops;
        !drops
    };
    text.chars().filter(is_kept).collect()
}

fn set(values: &mut Value, text: &str, is_text: bool) -> Result<(), String> {
    for one in parts(text, ',') {
        let mut sides = parts(&one, '=');
        if sides.len() < 2 {
            return Err(format!("key {} has no value", go_compat::quote(&plain(&one))));
        }
        let key = sides.remove(0);
        let value = sides.join("=");
        let value = match value.strip_prefix('{').and_then(|rest| rest.strip_suffix('}')) {
            Some("") => json!([]),
            Some(list) => parts(list, ',').iter().map(|one| typed(&plain(one), is_text)).collect(),
            None => typed(&plain(&value), is_text),
        };
        put(values, &keys(&key), value)?;
    }
    Ok(())
}

fn typed(text: &str, is_text: bool) -> Value {
    match text.to_lowercase().as_str() {
        _ if is_text => text.into(),
        "true" => true.into(),
        "false" => false.into(),
        "null" => Value::Null,
        // A number with a leading zero is a string, for example a postcode.
        _ if text.len() > 1 && text.starts_with('0') => text.into(),
        _ => text.parse::<i64>().map_or_else(|_| text.into(), Value::from),
    }
}

enum Step {
    Key(String),
    Index(usize),
}

/// Parses a path such as `a.b[0].c`.
fn keys(text: &str) -> Vec<Step> {
    let mut steps = Vec::new();
    for part in parts(text, '.') {
        let (key, indexes) = part.split_once('[').map_or((part.as_str(), ""), |(key, rest)| (key, rest));
        if !key.is_empty() {
            steps.push(Step::Key(plain(key)));
        }
        steps.extend(
            indexes.split('[').filter_map(|index| Some(Step::Index(index.trim_end_matches(']').parse().ok()?))),
        );
    }
    steps
}

fn put(values: &mut Value, steps: &[Step], value: Value) -> Result<(), String> {
    if steps.len() > DEEPEST {
        return Err(format!("value name nested level is greater than maximum supported nested level of {DEEPEST}"));
    }
    let mut here = values;
    for step in steps {
        here = match step {
            Step::Key(key) => {
                if !here.is_object() {
                    *here = json!({});
                }
                &mut here[key.as_str()]
            }
            Step::Index(index) if *index > MAX_INDEX => {
                return Err(format!("index of {index} is greater than maximum supported index of {MAX_INDEX}"));
            }
            Step::Index(index) => {
                if !here.is_array() {
                    *here = json!([]);
                }
                let Some(items) = here.as_array_mut() else { return Ok(()) };
                if items.len() <= *index {
                    items.resize(index + 1, Value::Null);
                }
                &mut items[*index]
            }
        };
    }
    *here = value;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn set_flag_parses_paths_lists_and_types() {
        for (text, expected) in [
            ("a=1,b.c=x", json!({"a": 1, "b": {"c": "x"}})),
            ("a[1].b=true", json!({"a": [null, {"b": true}]})),
            ("a={x,2}", json!({"a": ["x", 2]})),
            (r"a=x\,y,b\.c=z=z", json!({"a": "x,y", "b.c": "z=z"})),
            ("zip=01234,none=null", json!({"zip": "01234", "none": null})),
            ("a=", json!({"a": ""})),
        ] {
            let mut values = json!({});
            assert_eq!(set(&mut values, text, false).map(|()| values), Ok(expected), "{text}");
        }
        assert!(set(&mut json!({}), "a", false).is_err());
        assert!(set(&mut json!({}), "a[99999999]=1", false).is_err());
    }
}
