//! The templates of `--format` (`containers/common`, `pkg/report`).

use go_template::format::shown;
use go_template::value::{Of, Value};
use go_template::{Function, ITEM, LETTER_CASE, MissingKey, Template, function, ok};

use super::Failure;

static FUNCTIONS: &[Function] = &[
    function("json", "d", |c| ok(c.any(0).to_json().to_string())),
    function("join", "ds", |c| match c.any(0) {
        Value::List(items, _) => {
            c.allow(items.0.len().saturating_mul(c.bytes(1).len()))?;
            ok(items.0.iter().map(shown).collect::<Vec<_>>().join(&c.text(1)))
        }
        Value::Nil => ok(""),
        other => Err(format!("wrong type for value; expected []string; got {}", other.type_name()).into()),
    }),
    function("split", "ss", |c| {
        let (text, separator) = (c.text(0), c.text(1));
        c.engine.budget.spend(text.len().saturating_mul(ITEM))?;
        Ok(Value::list_of(Of::Texts, text.split(&*separator).filter(|part| !separator.is_empty() || !part.is_empty())))
    }),
    function("pad", "sii", |c| {
        c.allow(c.size(1).saturating_add(c.size(2)))?;
        let blanks = |at| " ".repeat(if c.bytes(0).is_empty() { 0 } else { c.size(at) });
        ok(format!("{}{}{}", blanks(1), c.text(0), blanks(2)))
    }),
    function("truncate", "si", |c| Ok(Value::string(c.bytes(0).get(..c.size(1)).unwrap_or(c.bytes(0))))),
];

/// A line for each object of a command. `\t` and `\n` are replaced.
pub(super) fn formatted(command: &str, format: &str, objects: &[json::Value]) -> Result<String, Failure> {
    let template =
        Template::parse(command, format, &[FUNCTIONS, LETTER_CASE]).map_err(|why| Failure(125, why.to_string()))?;
    let line = |object: &json::Value| match template.execute(&object.into(), MissingKey::Invalid) {
        Ok(text) => Ok(text.replace("\\t", "\t").replace("\\n", "\n") + "\n"),
        Err(failure) => Err(Failure(125, failure.why)),
    };
    objects.iter().map(line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_format_is_a_go_template() {
        let objects = [json::json!({ "Name": "web", "Cmd": ["sh", "-c"] })];
        for (format, expected) in [
            (r"{{.Name}}\t{{.Cmd}} {{json .Cmd}}", "web\t[sh -c] [\"sh\",\"-c\"]\n"),
            ("{{range .Cmd}}{{upper .}}{{end}}", "SH-C\n"),
            (r#"{{join (split .Name "e") "+"}}{{pad (truncate .Name 2) 1 2}}"#, "w+b we  \n"),
            ("{{.Name", "template: ps:1: unclosed action"),
        ] {
            assert_eq!(formatted("ps", format, &objects).unwrap_or_else(|Failure(_, why)| why), expected);
        }
    }
}
