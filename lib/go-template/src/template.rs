//! A template from an option, which a program applies to each of its results.

use std::rc::Rc;

use crate::function::{self, Function};
use crate::tree::{Source, Tree};
use crate::value::Value;
use crate::{Engine, Error, MissingKey, SyntaxError, parse};

/// A parsed text with its definitions.
pub struct Template {
    source: Rc<Source>,
    trees: Vec<Rc<Tree>>,
}

/// An execution that has stopped.
#[derive(Debug, PartialEq, Eq)]
pub struct Failure {
    /// The output up to there.
    pub output: String,
    /// Go's message.
    pub why: String,
    /// Whether the cause is a limit of the [`crate::Budget`], which Go does not have.
    pub is_over_budget: bool,
}

impl Template {
    /// Parses a text that can call `functions` and those of the language. Messages use `name`.
    ///
    /// # Errors
    /// The first mistake in the text.
    pub fn parse(name: &str, text: &str, functions: &[&'static [Function]]) -> Result<Self, SyntaxError> {
        let source = Rc::new(Source { name: name.to_owned(), text: text.to_owned() });
        Ok(Self { trees: parse::file(&source, &function::by_name(functions))?, source })
    }

    /// The text that was parsed.
    pub fn text(&self) -> &str {
        &self.source.text
    }

    /// The output for a value. Each call has a new budget.
    ///
    /// # Errors
    /// An action fails.
    pub fn execute(&self, dot: &Value, missing_key: MissingKey) -> Result<String, Failure> {
        let (engine, mut output) = (Engine::new(&[], missing_key, &()), String::new());
        engine.add(&self.trees);
        match engine.execute(&self.source.name, dot, &mut output) {
            Ok(()) => Ok(output),
            Err(Error::Failed(why) | Error::Refused(_, why)) => {
                Err(Failure { output, why, is_over_budget: engine.budget.is_exceeded() })
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    fn execute(text: &str, object: &json::Value, missing_key: MissingKey) -> Result<String, Failure> {
        Template::parse("t", text, &[]).unwrap_or_else(|why| panic!("{why}")).execute(&object.into(), missing_key)
    }

    #[track_caller]
    fn check(template: &str, expected: &str) {
        let object =
            json!({"items": [{"name": "a", "n": 1, "labels": {"x": "1"}}, {"name": "b", "n": 2}], "kind": "List"});
        let printed = execute(template, &object, MissingKey::Invalid);
        assert_eq!(printed, Ok(expected.to_owned()), "{template}");
    }

    #[test]
    fn fields_and_functions_are_printed() {
        check("{{len .items}}", "2");
        check("{{.kind}} {{.nope}}", "List <no value>");
        check("{{(index .items 0).name}}", "a");
        check("{{printf \"%s-%d\" .kind 3}}", "List-3");
        check("{{.kind | printf \"%q\"}}", "\"List\"");
    }

    #[test]
    fn printf_formats_as_in_go() {
        check("{{printf \"%d|%3d|%-3d|%03d|%+d|%03d\" 7 7 7 7 7 -7}}", "7|  7|7  |007|+7|-07");
        check("{{printf \"%f|%.2f|%7.1f|%07.1f|%x\" 1.5 1.239 2.31 -2.31 255}}", "1.500000|1.24|    2.3|-0002.3|ff");
        check(
            "{{printf \"%s|%6s|%-6s|%.2s|%v|%t|%%\" .kind .kind .kind .kind 1 true}}",
            "List|  List|List  |Li|1|true|%",
        );
        check("{{printf \"%s %d\" .kind}}", "List %!d(MISSING)");
        check("{{printf \"%z\" 1}}", "%!z(int=1)");
        check("{{print 1 2 \"a\" 3 true}} {{println \"a\" 1}}", "1 2a3 true a 1\n");
    }

    #[test]
    fn ranges_conditions_and_variables_are_evaluated() {
        check("{{range .items}}{{.name}}{{\"\\n\"}}{{end}}", "a\nb\n");
        check("{{range $i, $e := .items}}{{$i}}={{$e.name}};{{end}}", "0=a;1=b;");
        check("{{range .items}}{{if eq .name \"a\"}}x{{else}}y{{end}}{{end}}", "xy");
        check(
            "{{range .items -}}\n  {{if .labels}}{{range $k, $v := .labels}}{{$k}}:{{$v}}{{end}}{{end}}\n{{- end}}",
            "x:1",
        );
        check("{{with .nope}}x{{else}}none{{end}}", "none");
        check("{{$k := .kind}}{{range .items}}{{$k}}{{end}}", "ListList");
        check("{{if and (gt (len .items) 1) (ne .kind \"Pod\")}}yes{{end}}", "yes");
    }

    #[test]
    fn actions_can_trim_spaces_and_contain_comments_and_strings() {
        check("a  {{- /* {{ \" */ -}}  b", "ab");
        check("a {{/* nothing */}} b", "a  b");
        check("a {{- \" }} \" -}} b", "a }} b");
        check("{{`}}`}}{{\"\\\"}}\"}}", "}}\"}}");
        check("{{-1}} {{- 1}}", "-11");
        check("{{range.items}}{{.name}}{{end}}", "ab");
    }

    #[test]
    fn values_are_compared_and_fields_followed() {
        check("{{range .items}}{{if lt .n 2}}{{.name}}{{end}}{{if ge .n 2}}!{{end}}{{end}}", "a!");
        check("{{eq .kind \"List\"}} {{lt \"a\" \"b\"}} {{gt 2 2}} {{le 3 3}}", "true true false true");
        check("{{eq (eq 1 1) (eq 2 2)}} {{eq (eq 1 1) (eq 1 2)}}", "true false");
        check("{{eq \"a\" \"b\" \"a\"}}", "true");
        check("{{with index .items 0}}{{.labels.x}}{{$.kind}}{{end}}", "1List");
        check("{{$first := index .items 0}}{{$first.labels.x}}", "1");
        check("{{(index (index .items 0).labels \"x\")}}", "1");
        check("{{not .kind}} {{or .nope .kind}} {{and .kind .items | len}}", "false List 2");
    }

    #[test]
    fn the_program_chooses_what_a_missing_key_is() {
        let run = |missing_key| execute("{{.a.b}}", &json!({}), missing_key).map_err(|failure| failure.why);
        let error = |why: &str| Err(format!("template: t:1:4: executing \"t\" at <.a.b>: {why}"));
        assert_eq!(run(MissingKey::Invalid), Ok("<no value>".to_owned()));
        assert_eq!(run(MissingKey::Zero), error("nil pointer evaluating interface {}.b"));
        assert_eq!(run(MissingKey::Error), error("map has no entry for key \"a\""));
    }

    #[test]
    fn an_endless_recursion_exceeds_the_budget() {
        let result = execute(r#"a{{block "n" .}}{{template "n"}}{{end}}"#, &json!({}), MissingKey::Invalid);
        assert!(result.is_err_and(|failure| failure.is_over_budget && failure.output == "a"));
    }
}
