//! `-o go-template` (`k8s.io/cli-runtime/pkg/printers/template.go`).

use base64::engine::general_purpose::STANDARD;
use base64::{DecodeError, Engine};
use go_compat::{go_json, quote};
use go_template::format::shown;
use go_template::value::Value;
use go_template::{Call, Function, MissingKey, Outcome, Template, function, ok};

use crate::cli::Cli;
use crate::failure::Failure;

static FUNCTIONS: &[Function] = &[
    function("exists", "aa*", |c| ok(c.from(1).iter().try_fold(c.any(0), item).is_some())),
    function("base64decode", "s", decode),
];

/// Parses a template with kubectl's functions.
pub fn parse(text: &str) -> Result<Template, Failure> {
    Template::parse("output", text, &[FUNCTIONS])
        .map_err(|why| Failure::plain(format!("error parsing template {text}, {why}")))
}

/// The output for an object. With `is_strict`, all fields must exist. After an error, details go to standard output.
pub fn execute(cli: &Cli, template: &Template, object: &json::Value, is_strict: bool) -> Result<String, Failure> {
    let dot = Value::from(object);
    template.execute(&dot, if is_strict { MissingKey::Error } else { MissingKey::Invalid }).map_err(|failure| {
        if failure.is_over_budget {
            cli.process.notice("Kubarium limits the time, memory and nesting of templates more than kubectl does: this one fails.");
        }
        let (output, why, text, raw) = (failure.output, failure.why, template.text(), go_json::compact_kept(object));
        cli.print(format!(
            "{output}Error executing template: {why}. Printing more information for debugging the template:\n\ttemplate \
             was:\n\t\t{text}\n\traw data was:\n\t\t{raw}\n\tobject given to template engine was:\n\t\t{}\n\n",
            shown(&dot)
        ));
        Failure::plain(format!("error executing template {}: {why}", quote(text)))
    })
}

/// The item of a map, a list or a string, unless it is nil.
fn item(of: Value, key: &Value) -> Option<Value> {
    let at = || usize::try_from(key.integer()?).ok();
    let found = match (&of, key) {
        (Value::Map(map, _), Value::Text(key)) => map.get(key)?,
        (Value::List(items, _), _) => items.0.get(at()?)?.clone(),
        _ => Value::Int((*of.bytes()?.get(at()?)?).into()),
    };
    (!found.is_nil()).then_some(found)
}

fn decode(call: &Call) -> Outcome {
    let text = call.bytes(0);
    let at = match STANDARD.decode(text) {
        Ok(bytes) => return Ok(Value::string(&bytes)),
        Err(DecodeError::InvalidByte(at, _)) => at,
        Err(_) => text.len() / 4 * 4,
    };
    Err(format!("base64 decode failed: illegal base64 data at input byte {at}").into())
}
