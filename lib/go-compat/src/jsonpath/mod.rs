//! The JSONPath templates of kubectl (`k8s.io/client-go/util/jsonpath`).

mod eval;
mod parse;

use json::Value;

use crate::go_json;
use eval::Root;

/// A part of a template.
#[derive(Clone, Debug, PartialEq)]
enum Node {
    Text(String),
    /// A path, or a quoted text in braces.
    Path(Vec<Step>),
    Range(Vec<Step>, Vec<Node>),
}

/// A step of a path.
#[derive(Clone, Debug, PartialEq)]
enum Step {
    /// The root object.
    Root,
    /// The current object.
    Current,
    Field(String),
    /// All fields or items.
    All,
    /// Start, end and step.
    Slice(Option<i64>, Option<i64>, i64),
    Index(i64),
    Union(Vec<Vec<Step>>),
    /// All descendants.
    Descend,
    Filter(Vec<Step>, Comparison, Operand),
    Literal(Value),
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Comparison {
    Exists,
    Equal,
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
}

#[derive(Clone, Debug, PartialEq)]
enum Operand {
    Nothing,
    Value(Value),
    Path(Vec<Step>),
}

/// A template.
pub struct JsonPath {
    source: String,
    nodes: Vec<Node>,
}

impl JsonPath {
    /// # Errors
    /// The error message of upstream.
    pub fn parse(source: &str) -> Result<Self, String> {
        let nodes = parse::template(source).map_err(|why| format!("error parsing jsonpath {source}, {why}"))?;
        Ok(Self { source: source.to_owned(), nodes })
    }

    /// Evaluates the template. With `is_strict`, all fields must exist.
    ///
    /// # Errors
    /// A field does not exist. The message contains the object in Go's syntax.
    pub fn print(&self, object: &Value, is_strict: bool) -> Result<String, String> {
        let mut out = String::new();
        match eval::print(&self.nodes, Root { object, is_strict }, object, &mut out) {
            Ok(()) => Ok(out),
            Err(why) => Err(self.failed(&why, object)),
        }
    }

    /// The values at all paths of the template.
    ///
    /// # Errors
    /// See [`JsonPath::print`].
    pub fn find(&self, object: &Value) -> Result<Vec<Value>, String> {
        let mut found = Vec::new();
        for node in &self.nodes {
            if let Node::Path(steps) = node {
                let values = eval::path(steps, Root { object, is_strict: false }, object)
                    .map_err(|why| self.failed(&why, object))?;
                found.extend(values.into_iter().cloned());
            }
        }
        Ok(found)
    }

    fn failed(&self, why: &str, object: &Value) -> String {
        let source = &self.source;
        format!(
            "error executing jsonpath {}: Error executing template: {why}. Printing more information for debugging \
             the template:\n\ttemplate was:\n\t\t{source}\n\tobject given to jsonpath engine was:\n\t\t{}\n\n\n",
            crate::quote(source),
            go_json::go_syntax(object)
        )
    }
}

/// Completes a path without braces or a dot: `metadata.name`, `.metadata.name`, `{.metadata.name}`
/// (`get.RelaxedJSONPathExpression`).
///
/// # Errors
/// The braces do not match.
pub fn relaxed(path: &str) -> Result<String, String> {
    if path.is_empty() {
        return Ok(String::new());
    }
    let inner = match (path.starts_with('{'), path.ends_with('}')) {
        (true, true) => &path[1..path.len() - 1],
        (false, false) => path,
        _ => {
            let words = "unexpected path string, expected a 'name1.name2' or '.name1.name2' or '{name1.name2}' or \
                         '{.name1.name2}'";
            return Err(words.to_owned());
        }
    };
    let inner = inner.strip_prefix('.').unwrap_or(inner);
    Ok(format!("{{.{inner}}}"))
}

/// A string without quotes, any other value as JSON.
pub fn text(value: &Value) -> String {
    match value {
        Value::String(text) => text.to_string(),
        Value::Null => String::new(),
        other => go_json::compact(other),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[track_caller]
    fn check(template: &str, expected: &str) {
        let object = json!({
            "kind": "List",
            "items": [
                {"name": "a", "n": 1, "labels": {"app.kubernetes.io/x": "v"}, "conditions": [{"type": "Ready", "status": "True"}]},
                {"name": "b", "n": 20, "conditions": [{"type": "Old"}, {"type": "Ready", "status": "False"}]},
            ],
        });
        assert_eq!(
            JsonPath::parse(template).and_then(|path| path.print(&object, false)),
            Ok(expected.to_owned()),
            "{template}"
        );
    }

    #[test]
    fn paths_select_values() {
        check("{.kind}", "List");
        check("{.items[*].name}", "a b");
        check("{.items[0].labels}", "{\"app.kubernetes.io/x\":\"v\"}");
        check("{.items[0].labels.app\\.kubernetes\\.io/x}", "v");
        check("{.items[0]['name','n']}", "a 1");
        check("{.items[-1].name}", "b");
        check("{.items[0:1].name}", "a");
        check("{..status}", "True False");
        check("{.nope}", "");
        check("{$.kind}{\"\\t\"}{@.kind}", "List\tList");
        check("kind={.kind}\n", "kind=List\n");
    }

    #[test]
    fn filters_select_list_items() {
        check("{.items[?(@.name==\"b\")].n}", "20");
        check("{.items[?(@.n>5)].name}", "b");
        check("{.items[*].conditions[?(@.type=='Ready')].status}", "True False");
        check("{.items[?(@.labels)].name}", "a");
    }

    #[test]
    fn range_is_repeated_for_each_item() {
        check("{range .items[*]}{.name}={.n}{\"\\n\"}{end}", "a=1\nb=20\n");
        check("{range .items[*]}{.name};", "a;b;;");
    }

    #[test]
    fn deeply_nested_templates_are_rejected() {
        let nested = |open: &str, close: &str, depth: usize| {
            let source = format!("{}{}", open.repeat(depth), close.repeat(depth));
            JsonPath::parse(&source).is_ok()
        };
        assert!(nested("{range .a}", "{end}", 50) && !nested("{range .a}", "{end}", 1_000));
        assert!(nested("{range .a}", "", 4) && !nested("{range .a}", "", 30));
        let filter = |depth: usize| format!("{{.a{}{}}}", "[?(@.a".repeat(depth), ")]".repeat(depth));
        assert!(JsonPath::parse(&filter(3)).is_ok() && JsonPath::parse(&filter(1_000)).is_err());
    }

    #[test]
    fn missing_field_is_an_error_only_if_requested() {
        let path = JsonPath::parse("{.a.b}").expect("a path");
        assert_eq!(path.print(&json!({"a": {}}), false), Ok(String::new()));
        let failure = path.print(&json!({"a": {}}), true).expect_err("there is no b");
        assert!(failure.contains("Error executing template: b is not found."), "{}", failure);
    }

    #[test]
    fn an_index_out_of_bounds_is_an_error() {
        let object = json!({"items": []});
        let failure =
            JsonPath::parse("{.items[0].x}").and_then(|path| path.print(&object, false)).expect_err("out of bounds");
        let words = "array index out of bounds: index 0, length 0. Printing more information";
        assert!(failure.contains(words), "{}", failure);
        assert!(failure.contains("map[string]interface {}{\"items\":[]interface {}{}}"));
    }
}
