//! Values from files and flags (`pkg/cli/values`).

use json::{Value, json};

use crate::strvals::{self, Syntax};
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
        if text.trim_start().starts_with('{') {
            let object = json::from_str(&text)
                .map_err(|_| Failure::plain(format!("failed parsing --set-json data JSON: {text}")))?;
            values = merged(&values, &with_floats(object));
        } else {
            strvals::parse_into(values.make_object(), &text, Syntax::Json)
                .map_err(|_| Failure::plain(format!("failed parsing --set-json data {text}")))?;
        }
    }
    let file = |name: &str| match cli.read(name) {
        Ok(bytes) => Ok(String::from_utf8_lossy(&bytes).into_owned().into()),
        Err(why) => Err(format!("open {name}: {why}")),
    };
    for (flag, syntax) in [
        ("set", Syntax::Words(&|text| Ok(strvals::typed(text)))),
        ("set-string", Syntax::Words(&|text| Ok(text.into()))),
        ("set-file", Syntax::Words(&file)),
        ("set-literal", Syntax::Literal),
    ] {
        for text in cli.flags.list(flag) {
            strvals::parse_into(values.make_object(), &text, syntax)
                .map_err(|why| Failure::plain(format!("failed parsing --{flag} data: {why}")))?;
        }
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
