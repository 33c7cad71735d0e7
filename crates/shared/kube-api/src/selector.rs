//! Label and field selectors (`staging/src/k8s.io/apimachinery/pkg/labels`, `pkg/fields`).

use json::{Map, Value, json};

use super::validate::check_requirement;
use crate::{Object, Reason, Status};

/// A label selector and a field selector, which an object must match both.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Selector {
    labels: Vec<Requirement>,
    fields: Vec<Field>,
}

#[derive(Clone, Debug, PartialEq)]
struct Requirement {
    key: String,
    operator: Operator,
    values: Vec<String>,
}

/// The operator of a requirement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Operator {
    Equals,
    NotEquals,
    In,
    NotIn,
    Exists,
    DoesNotExist,
    GreaterThan,
    LessThan,
}

/// The operators in objects. Only selectors for nodes have the last two.
const IN_OBJECTS: [(&str, Operator); 6] = [
    ("In", Operator::In),
    ("NotIn", Operator::NotIn),
    ("Exists", Operator::Exists),
    ("DoesNotExist", Operator::DoesNotExist),
    ("Gt", Operator::GreaterThan),
    ("Lt", Operator::LessThan),
];

impl Operator {
    /// Parses the spelling in objects.
    fn read(text: &str) -> Option<Self> {
        IN_OBJECTS.iter().find(|(name, _)| *name == text).map(|(_, operator)| *operator)
    }

    fn fits<'a>(self, label: Option<&str>, mut values: impl Iterator<Item = &'a str>) -> bool {
        let number = |text: &str| text.parse::<i64>().ok();
        match self {
            Self::Equals | Self::In => label.is_some_and(|label| values.any(|value| value == label)),
            Self::NotEquals | Self::NotIn => !label.is_some_and(|label| values.any(|value| value == label)),
            Self::Exists => label.is_some(),
            Self::DoesNotExist => label.is_none(),
            Self::GreaterThan | Self::LessThan => {
                let both = label.and_then(number).zip(values.next().and_then(number));
                both.is_some_and(|(label, bound)| if self == Self::LessThan { label < bound } else { label > bound })
            }
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
struct Field {
    path: String,
    pointer: String,
    equal: bool,
    value: String,
}

impl Selector {
    /// Parses both selectors of a request.
    ///
    /// # Errors
    /// `BadRequest` with the parser's message.
    pub fn parse(labels: &str, fields: &str) -> Result<Self, Status> {
        let bad = |message: String| Status::new(Reason::BadRequest, message);
        let labels = parse_labels(labels).map_err(bad)?;
        Ok(Self { labels, fields: parse_fields(fields).map_err(bad)? })
    }

    /// Whether an object matches.
    pub fn matches(&self, object: &Object) -> bool {
        self.labels.iter().all(|requirement| requirement.matches(object.label(&requirement.key)))
            && self.fields.iter().all(|field| field.matches(object))
    }

    /// The value that the selector requires for a field, if any.
    pub fn required(&self, path: &str) -> Option<&str> {
        self.fields.iter().find(|field| field.equal && field.path == path).map(|field| field.value.as_str())
    }

    /// The fields in the selector.
    pub fn field_paths(&self) -> impl Iterator<Item = &str> {
        self.fields.iter().map(|field| field.path.as_str())
    }
}

impl Requirement {
    fn matches(&self, label: Option<&str>) -> bool {
        self.operator.fits(label, self.values.iter().map(String::as_str))
    }
}

impl Field {
    fn matches(&self, object: &Object) -> bool {
        let found = match object.pointer(&self.pointer) {
            Some(json::Value::String(text)) => text == &self.value,
            Some(json::Value::Null) | None => self.value.is_empty() || self.absent_is(&self.value),
            Some(other) => other.to_string().as_str() == self.value,
        };
        found == self.equal
    }

    /// Whether an absent field counts as `value`, for fields whose zero value in Go is not the empty string.
    fn absent_is(&self, value: &str) -> bool {
        match self.path.as_str() {
            "spec.unschedulable" | "spec.hostNetwork" => value == "false",
            "status.replicas" | "status.successful" => value == "0",
            _ => false,
        }
    }
}

/// The labels of an object, or the pairs of a selector.
type Labels = Map;

/// Whether labels match a selector with `matchLabels` and `matchExpressions`. A missing selector matches nothing, an
/// empty one everything.
pub fn selects(selector: &Value, labels: Option<&Labels>) -> bool {
    let Some(selector) = selector.as_object() else { return false };
    let pairs = selector.get("matchLabels").unwrap_or(&Value::Null);
    let list = selector.get("matchExpressions").and_then(Value::as_array);
    matches(pairs, labels) && list.is_none_or(|list| list.iter().all(|one| expression(one, labels)))
}

/// Whether labels contain every pair of a plain selector such as a Service's. A missing selector matches everything.
pub fn matches(pairs: &Value, labels: Option<&Labels>) -> bool {
    let has = |(key, value): (&json::Key, &Value)| labels.and_then(|labels| labels.get(key)) == Some(value);
    pairs.as_object().is_none_or(|pairs| pairs.iter().all(has))
}

/// Whether labels match a requirement of `matchExpressions`, in a label selector or a node selector.
pub fn expression(expression: &Value, labels: Option<&Labels>) -> bool {
    let text = |field: &str| expression[field].text();
    let value = labels.and_then(|labels| labels.get(text("key"))).and_then(Value::as_str);
    set_based(text("operator"), value, expression["values"].items())
}

/// Whether a value matches an operator and its values.
pub fn set_based(operator: &str, value: Option<&str>, values: &[Value]) -> bool {
    Operator::read(operator).is_some_and(|operator| operator.fits(value, values.iter().filter_map(Value::as_str)))
}

/// Converts a label selector such as `app=web,tier in (front)` to `matchLabels` and `matchExpressions`
/// (`metav1.ParseToWorldelSelector`).
///
/// # Errors
/// The parser's message, or an operator that label selectors in objects do not have.
pub fn to_object(text: &str) -> Result<Value, String> {
    let mut all = parse_labels(text).map_err(|why| format!("couldn't parse the selector string \"{text}\": {why}"))?;
    all.sort_by(|one, other| one.key.cmp(&other.key));
    let (mut labels, mut expressions) = (Map::new(), Vec::new());
    for Requirement { key, operator, mut values } in all {
        match operator {
            Operator::Equals => drop(labels.insert(key, values.concat().into())),
            Operator::NotEquals => return Err("\"!=\" is not a valid label selector operator".into()),
            Operator::GreaterThan => return Err("\"gt\" isn't supported in label selectors".into()),
            Operator::LessThan => return Err("\"lt\" isn't supported in label selectors".into()),
            _ => {
                values.sort_unstable();
                values.dedup();
                let operator = IN_OBJECTS.iter().find(|(_, known)| *known == operator).map(|(name, _)| *name);
                expressions.push(json!({ "key": key, "operator": operator, "values": values }));
            }
        }
    }
    Ok(json!({ "matchLabels": labels, "matchExpressions": expressions }))
}

/// Formats labels on one line: `a=b,c=d`, or `<none>`.
pub fn show_labels(labels: &Value) -> String {
    listed(pairs(labels).collect())
}

/// Formats a label selector on one line (`metav1.FormatLabelSelector`).
pub fn show(selector: &Value) -> String {
    let expression = |one: &Value| {
        let key = one["key"].text();
        let mut values: Vec<&str> = one["values"].texts().collect();
        values.sort_unstable();
        let values = values.join(",");
        let text = match one["operator"].text() {
            "In" => format!("{key} in ({values})"),
            "NotIn" => format!("{key} notin ({values})"),
            "Exists" => key.to_owned(),
            _ => format!("!{key}"),
        };
        (key.to_owned(), text)
    };
    let expressions = selector["matchExpressions"].items().iter().map(expression);
    listed(pairs(&selector["matchLabels"]).chain(expressions).collect())
}

fn pairs(labels: &Value) -> impl Iterator<Item = (String, String)> {
    let pair = |(key, value): (&json::Key, &Value)| {
        (key.to_string(), format!("{key}={}", value.as_str().map_or_else(|| value.to_string(), str::to_owned)))
    };
    labels.as_object().into_iter().flatten().map(pair)
}

fn listed(mut parts: Vec<(String, String)>) -> String {
    parts.sort();
    let parts: Vec<String> = parts.into_iter().map(|(_, part)| part).collect();
    if parts.is_empty() { "<none>".into() } else { parts.join(",") }
}

fn parse_fields(text: &str) -> Result<Vec<Field>, String> {
    let term = |term: &str| {
        let (path, equal, value) = if let Some((path, value)) = term.split_once("!=") {
            (path, false, value)
        } else if let Some((path, value)) = term.split_once("==") {
            (path, true, value)
        } else if let Some((path, value)) = term.split_once('=') {
            (path, true, value)
        } else {
            return Err(format!("invalid selector: '{text}'; can't understand '{term}'"));
        };
        let (path, value) = (path.trim(), value.trim());
        let pointer = match path {
            // Fields with a different name in selectors.
            "status.successful" => "/status/succeeded".to_owned(),
            "source" => "/source/component".to_owned(),
            "reportingController" => "/reportingComponent".to_owned(),
            _ => match path.strip_prefix("regarding.") {
                Some(field) => format!("/involvedObject/{field}"),
                None => format!("/{}", path.replace('.', "/")),
            },
        };
        Ok(Field { path: path.to_owned(), pointer, equal, value: value.to_owned() })
    };
    text.split(',').map(str::trim).filter(|part| !part.is_empty()).map(term).collect()
}

/// The tokens of a label selector (`Lexer.Lex`), with an empty one at the end.
fn tokens(text: &str) -> Vec<&str> {
    let (mut found, mut rest) = (Vec::new(), text.trim_start());
    while let Some(first) = rest.chars().next() {
        let special = |c: char| "=!(),<>".contains(c);
        let length = match first {
            '=' | '!' if rest[1..].starts_with('=') => 2,
            first if special(first) => 1,
            _ => rest.find(|c: char| special(c) || c.is_whitespace()).unwrap_or(rest.len()),
        };
        found.push(&rest[..length]);
        rest = rest[length..].trim_start();
    }
    found.push("");
    found
}

fn parse_labels(text: &str) -> Result<Vec<Requirement>, String> {
    let (mut tokens, mut found) = (tokens(text).into_iter(), Vec::new());
    let mut first = tokens.next().unwrap_or_default();
    while !first.is_empty() {
        if first != "!" && !is_word(first) {
            return unexpected(first, "!, identifier, or 'end of string'");
        }
        let (requirement, end) =
            parse_requirement(first, &mut tokens).map_err(|why| format!("unable to parse requirement: {why}"))?;
        found.push(requirement);
        first = match end {
            "" => break,
            "," => tokens.next().unwrap_or_default(),
            other => return unexpected(other, "',' or 'end of string'"),
        };
        if first != "!" && !is_word(first) {
            return unexpected(first, "identifier after ','");
        }
    }
    Ok(found)
}

fn is_word(token: &str) -> bool {
    !token.starts_with(|c| "=!(),<>".contains(c)) && !token.is_empty()
}

fn unexpected<T>(token: &str, expected: &str) -> Result<T, String> {
    Err(format!("found '{token}', expected: {expected}"))
}

/// Parses a requirement. Returns it with the token after it.
fn parse_requirement<'a>(
    first: &'a str,
    tokens: &mut std::vec::IntoIter<&'a str>,
) -> Result<(Requirement, &'a str), String> {
    let mut next = || tokens.next().unwrap_or_default();
    let key = if first == "!" { next() } else { first };
    if !is_word(key) {
        return unexpected(key, "identifier");
    }
    let sign = next();
    let operator = match sign {
        _ if first == "!" => Operator::DoesNotExist,
        "" | "," => Operator::Exists,
        "=" | "==" => Operator::Equals,
        "!=" => Operator::NotEquals,
        "in" => Operator::In,
        "notin" => Operator::NotIn,
        ">" => Operator::GreaterThan,
        "<" => Operator::LessThan,
        other => return unexpected(other, "in, notin, =, ==, !=, gt, lt"),
    };
    let (mut values, mut end) = (Vec::new(), sign);
    if matches!(sign, "in" | "notin") {
        let open = next();
        if open != "(" {
            return Err(format!("found '{open}' expected: '('"));
        }
        let mut last = ",";
        while last != ")" {
            let token = next();
            match (last, token) {
                (",", ")" | ",") => values.push(String::new()),
                (_, ")" | ",") => {}
                (",", word) if is_word(word) => values.push(word.to_owned()),
                _ => return unexpected(token, "',' or ')'"),
            }
            last = token;
        }
        end = next();
    } else if !matches!(operator, Operator::Exists | Operator::DoesNotExist) {
        end = next();
        let value = if is_word(end) { std::mem::replace(&mut end, next()) } else { "" };
        if !matches!(end, "" | ",") && value.is_empty() {
            return unexpected(end, "identifier");
        }
        values.push(value.to_owned());
    }
    check_requirement(key, matches!(sign, "<" | ">"), &values)?;
    Ok((Requirement { key: key.to_owned(), operator, values }, end))
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    fn check(labels: &str, fields: &str, expected: bool) {
        let object = json!({
            "metadata": { "name": "web", "labels": { "app": "web", "tier": "front", "n": "5" } },
            "spec": { "nodeName": "worker1" },
            "status": { "phase": "Running" },
        });
        let selector = Selector::parse(labels, fields).expect("a selector");
        assert_eq!(selector.matches(&object.into()), expected, "{labels} {fields}");
    }

    #[test]
    fn labels_are_selected_by_every_operator() {
        for yes in ["", "app=web", "app==web,tier", "app in (a, web)", "tier notin (back)", "!gone", "gone!=x", "n>4"] {
            check(yes, "", true);
        }
        for no in ["app=db", "gone", "!app", "app notin (web)", "n<5", "app=web,tier=back"] {
            check(no, "", false);
        }
    }

    #[test]
    fn selectors_of_objects_ask_for_all_they_name() {
        let labels = json!({ "app": "web", "size": "3" });
        let check = |selector: Value, expected: bool, text: &str| {
            assert_eq!(selects(&selector, labels.as_object()), expected, "{selector}");
            assert_eq!(show(&selector), text);
        };
        check(json!({}), true, "<none>");
        check(Value::Null, false, "<none>");
        check(json!({ "matchLabels": { "app": "web" } }), true, "app=web");
        check(json!({ "matchLabels": { "tier": "x", "app": "web" } }), false, "app=web,tier=x");
        let one = |operator: &str, values: Value| json!({ "matchExpressions": [{ "key": "size", "operator": operator, "values": values }] });
        check(one("In", json!(["3", "2"])), true, "size in (2,3)");
        check(one("NotIn", json!(["3"])), false, "size notin (3)");
        check(one("Exists", json!([])), true, "size");
        check(one("DoesNotExist", json!([])), false, "!size");
        assert!(set_based("Gt", Some("3"), &[json!("2")]) && !set_based("Lt", Some("3"), &[json!("2")]));
        assert!(!set_based("Near", Some("3"), &[json!("3")]), "an operator that does not exist");
    }

    #[test]
    fn selectors_on_command_lines_can_be_converted_to_those_of_objects() {
        let expression =
            |key: &str, operator: &str, values: Value| json!({ "key": key, "operator": operator, "values": values });
        let expected = json!({
            "matchLabels": { "app": "web", "b": "" },
            "matchExpressions": [expression("a", "NotIn", json!(["1", "2"])), expression("c", "Exists", json!([]))],
        });
        assert_eq!(to_object("c,app==web,a notin (2,1),b="), Ok(expected));
        for (text, why) in [
            ("a!=b", "\"!=\" is not a valid label selector operator"),
            ("a>1", "\"gt\" isn't supported in label selectors"),
            (
                "a b",
                "couldn't parse the selector string \"a b\": unable to parse requirement: found 'b', expected: in, notin, =, ==, !=, gt, lt",
            ),
        ] {
            assert_eq!(to_object(text), Err(why.to_owned()));
        }
    }

    #[test]
    fn invalid_selectors_are_rejected_with_the_message_of_the_real_parser() {
        let said = |labels: &str| Selector::parse(labels, "").expect_err(labels).message;
        for (labels, expected) in [
            ("a=b,", "found '', expected: identifier after ','"),
            ("a=b c", "found 'c', expected: ',' or 'end of string'"),
            ("=a", "found '=', expected: !, identifier, or 'end of string'"),
            ("a b", "unable to parse requirement: found 'b', expected: in, notin, =, ==, !=, gt, lt"),
            ("a in b", "unable to parse requirement: found 'b' expected: '('"),
            ("a in (b", "unable to parse requirement: found '', expected: ',' or ')'"),
        ] {
            assert_eq!(said(labels), expected, "{labels}");
        }
    }

    #[test]
    fn fields_are_selected_by_equality() {
        for yes in ["metadata.name=web", "spec.nodeName=worker1,status.phase!=Failed", "spec.gone="] {
            check("", yes, true);
        }
        for no in ["metadata.name=db", "spec.nodeName=", "status.phase!=Running"] {
            check("", no, false);
        }
    }
}
