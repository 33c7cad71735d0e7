//! Go templates for `-o go-template` (Go: text/template): fields, variables, pipelines, `if`, `with`, `range`, and the
//! functions that make sense for JSON. Helm needs more, and has its own engine.

mod eval;
mod parse;

use json::Value;

use crate::go_json;

/// A part of a template.
#[derive(Clone, Debug, PartialEq)]
enum Node {
    Text(String),
    /// `{{ pipeline }}`
    Print(Pipeline),
    /// `{{ $x := pipeline }}`, or `{{ $x = pipeline }}` for an existing variable.
    Assign(String, Pipeline, bool),
    If(Pipeline, Vec<Node>, Vec<Node>),
    With(Pipeline, Vec<Node>, Vec<Node>),
    /// The variables for key and value, the pipeline, the body, and the `else` branch.
    Range(Vec<String>, Pipeline, Vec<Node>, Vec<Node>),
    /// `{{ template "name" }}`, which fails: there are no named templates.
    Template(String),
    Break,
    Continue,
}

/// The commands of a pipeline. The result of each is the last argument of the next one.
type Pipeline = Vec<Vec<Term>>;

/// An operand in a command.
#[derive(Clone, Debug, PartialEq)]
enum Term {
    /// A path of fields in the current object; empty for the object itself.
    Field(Vec<String>),
    /// A path of fields in a variable. The variable `$` is the root object.
    Variable(String, Vec<String>),
    Literal(Value),
    Function(String),
    Group(Pipeline, Vec<String>),
}

/// A template.
pub struct Template {
    source: String,
    nodes: Vec<Node>,
}

impl Template {
    /// # Errors
    /// A syntax error, with Go's message for the common ones.
    pub fn parse(source: &str) -> Result<Self, String> {
        let nodes = parse::template(source)
            .map_err(|why| format!("error parsing template {source}, template: output:1: {why}"))?;
        Ok(Self { source: source.to_owned(), nodes })
    }

    /// Evaluates the template. With `is_strict`, all fields must exist.
    ///
    /// # Errors
    /// A function has invalid arguments, or a string is used as an object. Further information is printed to standard
    /// output.
    pub fn print(&self, object: &Value, is_strict: bool, out: &dyn Fn(&str)) -> Result<String, String> {
        eval::run(&self.nodes, object, is_strict).map_err(|why| {
            let (source, raw) = (&self.source, go_json::compact_kept(object));
            let why = format!("template: output:1{}: {why}", self.column(&why));
            out(&format!(
                "Error executing template: {why}. Printing more information for debugging the template:\n\ttemplate \
                 was:\n\t\t{source}\n\traw data was:\n\t\t{raw}\n\tobject given to template engine was:\n\t\t{}\n\n",
                eval::shown(object)
            ));
            format!("error executing template {}: {why}", crate::quote(source))
        })
    }

    /// The position of a failed field access, as Go's parser records it.
    fn column(&self, why: &str) -> String {
        let field = why.split_once('<').and_then(|(_, rest)| rest.split_once('>')).map_or("", |(field, _)| field);
        let Some(at) = self.source.find(field).filter(|_| !field.is_empty()) else { return String::new() };
        let second = field[1..].find('.').map_or(0, |at| at + 1);
        format!(":{}", at + second)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[track_caller]
    fn check(template: &str, expected: &str) {
        let object =
            json!({"items": [{"name": "a", "n": 1, "labels": {"x": "1"}}, {"name": "b", "n": 2}], "kind": "List"});
        let printed = Template::parse(template).and_then(|template| template.print(&object, false, &|_| {}));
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
        check("{{printf \"%z\" 1}}", "%!z(1)");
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
    fn missing_field_is_reported_with_its_position() {
        let object = json!({"a": {"b": "x"}});
        let said = |source: &str| Template::parse(source).and_then(|template| template.print(&object, true, &|_| {}));
        let words = "error executing template \"{{.a.b.c}}\": template: output:1:4: executing \"output\" at <.a.b.c>: \
                     can't evaluate field c in type interface {}";
        assert_eq!(said("{{.a.b.c}}"), Err(words.to_owned()));
        let words = "error executing template \"{{.b}}\": template: output:1:2: executing \"output\" at <.b>: map has no \
                     entry for key \"b\"";
        assert_eq!(said("{{.b}}"), Err(words.to_owned()));
    }

    #[test]
    fn invalid_templates_are_rejected() {
        assert!(Template::parse("{{.a").is_err());
        assert!(Template::parse("{{range .items}}").is_err());
        assert!(Template::parse("{{nosuch .a}}").is_err());
    }
}
