//! Checks values against `values.schema.json`, in the words of `github.com/santhosh-tekuri/jsonschema`.

use std::cell::Cell;

use json::Value;

use crate::chart::Chart;
use crate::values::with_whole_numbers;

/// Bounds for schemas whose references form a loop or multiply.
const DEEPEST: usize = 100;
const MOST_STEPS: usize = 200_000;
/// Keywords that are accepted with a notice.
const UNCHECKED: [&str; 6] =
    ["unevaluatedProperties", "unevaluatedItems", "minContains", "maxContains", "$dynamicRef", "$recursiveRef"];

/// Checks the values of a chart and of its subcharts. `notice` gets what is not checked.
///
/// # Errors
/// Helm's list of the faults.
pub fn check(chart: &Chart, values: &Value, notice: &dyn Fn(String)) -> Result<(), String> {
    match report(chart, &with_whole_numbers(values), notice) {
        text if text.is_empty() => Ok(()),
        text => {
            Err(format!("values don't meet the specifications of the schema(s) in the following chart(s):\n{text}"))
        }
    }
}

fn report(chart: &Chart, values: &Value, notice: &dyn Fn(String)) -> String {
    let own = chart.file("values.schema.json").map(|text| match json::from_str(&text) {
        Ok(root) => {
            let checker = Checker { root: &root, steps: Cell::new(0), notice };
            let faults = checker.faults(&root, values, "", 0);
            match checker.steps.get() > MOST_STEPS {
                true => "the schema refers to itself without end, or is too large\n".to_owned(),
                false => faults.concat(),
            }
        }
        Err(why) => why.to_string(),
    });
    let own = own.filter(|text| !text.is_empty()).map(|text| format!("{}:\n{text}", chart.name()));
    own.into_iter().chain(chart.charts.iter().map(|below| report(below, &values[below.name()], notice))).collect()
}

/// The JSON type of a value.
pub fn type_name(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Number(_) => "number",
        Value::String(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    }
}

fn quoted(text: &str) -> String {
    let double = go_compat::quote(text);
    format!("'{}'", double[1..double.len() - 1].replace("\\\"", "\"").replace('\'', "\\'"))
}

fn shown(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), quoted)
}

/// A line of the report, with its causes below it.
fn fault(place: &str, words: &str, causes: &[String]) -> String {
    let below: String =
        causes.iter().flat_map(|cause| cause.lines()).take(500).map(|line| format!("  {line}\n")).collect();
    format!("- at '{place}': {words}\n{below}")
}

/// `property 'a'` or `properties 'a', 'b'`; `None` without names.
fn properties<'a>(names: impl Iterator<Item = &'a str>, plural: bool) -> Option<String> {
    let all: Vec<String> = names.map(quoted).collect();
    let word = if plural || all.len() > 1 { "properties" } else { "property" };
    (!all.is_empty()).then(|| format!("{word} {}", all.join(", ")))
}

struct Checker<'a> {
    root: &'a Value,
    steps: Cell<usize>,
    notice: &'a dyn Fn(String),
}

impl Checker<'_> {
    fn skip(&self, what: &str) {
        (self.notice)(format!("Kubarium's Helm does not check {what} in values.schema.json: any value passes."));
    }

    fn matches(&self, pattern: &str, text: &str) -> bool {
        let compiled = crate::pattern::compile(pattern);
        compiled.map_err(|_| self.skip(&format!("the pattern {pattern}"))).map_or(true, |one| one.is_match(text))
    }

    /// The faults of a value, grouped into one.
    fn grouped(&self, schema: &Value, value: &Value, place: &str, depth: usize) -> Option<String> {
        let mut faults = self.faults(schema, value, place, depth + 1);
        if faults.len() > 1 { Some(fault(place, "validation failed", &faults)) } else { faults.pop() }
    }

    fn faults(&self, schema: &Value, value: &Value, place: &str, depth: usize) -> Vec<String> {
        self.steps.set(self.steps.get() + if depth > DEEPEST { MOST_STEPS } else { 1 });
        if self.steps.get() > MOST_STEPS {
            return Vec::new();
        }
        if let Some(words) = mismatch(schema, value) {
            return vec![fault(place, &words, &[])];
        }
        UNCHECKED.into_iter().filter(|word| schema.get(word).is_some()).for_each(|word| self.skip(word));
        let mut faults = Vec::new();
        if let Some(reference) = schema["$ref"].as_str() {
            match reference.strip_prefix('#').and_then(|pointer| self.root.pointer(pointer)) {
                Some(target) => faults.extend(self.grouped(target, value, place, depth)),
                None => self.skip(&format!("the reference {reference}")),
            }
        }
        faults.extend(self.limits(schema, value).iter().map(|words| fault(place, words, &[])));
        match value {
            Value::Object(_) => self.fields(schema, value, place, depth, &mut faults),
            Value::Array(items) => self.items(schema, items, place, depth, &mut faults),
            _ => {}
        }
        self.combinations(schema, value, place, depth, &mut faults);
        faults
    }

    fn limits(&self, schema: &Value, value: &Value) -> Vec<String> {
        let (size, [least, most]) = match value {
            Value::String(text) => (text.chars().count() as f64, ["minLength", "maxLength"]),
            Value::Array(items) => (items.len() as f64, ["minItems", "maxItems"]),
            Value::Object(fields) => (fields.len() as f64, ["minProperties", "maxProperties"]),
            Value::Number(_) => (value.as_f64().unwrap_or(0.0), ["minimum", "maximum"]),
            _ => return Vec::new(),
        };
        let mut all = Vec::new();
        let mut check = |word: &str, fails: &dyn Fn(f64) -> bool| {
            let limit = schema[word].as_f64().filter(|limit| fails(*limit));
            all.extend(limit.map(|limit| format!("{word}: got {}, want {}", with_commas(size), with_commas(limit))));
        };
        check(least, &|limit| size < limit);
        check(most, &|limit| size > limit);
        if value.is_number() {
            check("exclusiveMinimum", &|limit| size <= limit);
            check("exclusiveMaximum", &|limit| size >= limit);
            check("multipleOf", &|step| (size / step - (size / step).round()).abs() > 1e-9);
        }
        let (pattern, text) = (schema["pattern"].as_str(), value.as_str());
        if let Some((pattern, text)) = pattern.zip(text).filter(|(pattern, text)| !self.matches(pattern, text)) {
            all.push(format!("{} does not match pattern {}", quoted(text), quoted(pattern)));
        }
        // Later drafts take a format as a comment.
        let checks_formats = self.root["$schema"].as_str().is_some_and(|draft| draft.contains("draft-0"));
        if let Some(format) = schema["format"].as_str().filter(|_| checks_formats && text.is_some()) {
            self.skip(&format!("the format {format}"));
        }
        all
    }

    fn fields(&self, schema: &Value, value: &Value, place: &str, depth: usize, faults: &mut Vec<String>) {
        let missing =
            |names: &Value, plural| properties(names.texts().filter(|name| value.get(name).is_none()), plural);
        faults.extend(missing(&schema["required"], false).map(|names| fault(place, &format!("missing {names}"), &[])));
        let mut foreign = Vec::new();
        for (key, inner) in value.as_object().into_iter().flatten() {
            let (key, below) = (key.as_str(), format!("{place}/{}", key.replace('~', "~0").replace('/', "~1")));
            let patterns = schema["patternProperties"].as_object().into_iter().flatten();
            let fitting = patterns.filter(|(pattern, _)| self.matches(pattern, key)).map(|(_, rule)| rule);
            let mut rules: Vec<&Value> = schema["properties"].get(key).into_iter().chain(fitting).collect();
            match schema.get("additionalProperties").filter(|_| rules.is_empty()) {
                Some(Value::Bool(false)) => foreign.push(key),
                other => rules.extend(other),
            }
            faults.extend(rules.into_iter().filter_map(|rule| self.grouped(rule, inner, &below, depth)));
            if let Some(why) = schema.get("propertyNames").and_then(|rule| self.grouped(rule, &key.into(), "", depth)) {
                faults.push(fault(place, &format!("invalid propertyName {}", quoted(key)), &[why]));
            }
            for rule in
                ["dependencies", "dependentRequired", "dependentSchemas"].iter().flat_map(|word| schema[*word].get(key))
            {
                let needs = |names| fault(place, &format!("{names} required, if {} exists", quoted(key)), &[]);
                faults.extend(missing(rule, true).map(needs).or_else(|| self.grouped(rule, value, place, depth)));
            }
        }
        let names = properties(foreign.into_iter(), true);
        faults.extend(names.map(|names| fault(place, &format!("additional {names} not allowed"), &[])));
    }

    fn items(&self, schema: &Value, items: &[Value], place: &str, depth: usize, faults: &mut Vec<String>) {
        if schema["uniqueItems"] == true {
            let twin = |(at, one): (usize, &Value)| Some((items[..at].iter().position(|other| other == one)?, at));
            let words = |(one, other)| fault(place, &format!("items at {one} and {other} are equal"), &[]);
            faults.extend(items.iter().enumerate().take(5_000).find_map(twin).map(words));
        }
        let (first, rest) =
            if schema["items"].is_array() { ("items", "additionalItems") } else { ("prefixItems", "items") };
        for (at, item) in items.iter().enumerate() {
            let rule = schema[first].get(at).or(schema.get(rest));
            faults.extend(rule.and_then(|rule| self.grouped(rule, item, &format!("{place}/{at}"), depth)));
        }
        let lacks = |rule| items.iter().all(|item| self.grouped(rule, item, place, depth).is_some());
        if schema.get("contains").is_some_and(lacks) {
            faults.push(fault(place, "no items match contains schema", &[]));
        }
    }

    fn combinations(&self, schema: &Value, value: &Value, place: &str, depth: usize, faults: &mut Vec<String>) {
        let failure = |rule: &Value| self.grouped(rule, value, place, depth);
        if schema.get("not").is_some_and(|rule| failure(rule).is_none()) {
            faults.push(fault(place, "'not' failed", &[]));
        }
        for word in ["allOf", "anyOf", "oneOf"] {
            let results: Vec<Option<String>> = schema[word].items().iter().map(failure).collect();
            let passed: Vec<usize> = (0..results.len()).filter(|at| results[*at].is_none()).collect();
            let causes: Vec<String> = results.into_iter().flatten().collect();
            faults.push(match (word, &passed[..]) {
                ("oneOf", [one, other, ..]) => {
                    fault(place, &format!("'oneOf' failed, subschemas {one}, {other} matched"), &[])
                }
                _ if causes.is_empty() => continue,
                ("oneOf", []) => fault(place, "'oneOf' failed, none matched", &causes),
                ("allOf", _) | ("anyOf", []) => fault(place, &format!("'{word}' failed"), &causes),
                _ => continue,
            });
        }
        let branch = schema.get("if").map(|rule| if failure(rule).is_none() { "then" } else { "else" });
        faults.extend(branch.and_then(|word| schema.get(word)).and_then(failure));
    }
}

/// The fault after which no other keyword is checked: a wrong type or value.
fn mismatch(schema: &Value, value: &Value) -> Option<String> {
    if schema.as_bool() == Some(false) {
        return Some("false schema".to_owned());
    }
    let order = ["null", "boolean", "number", "integer", "string", "array", "object"];
    let is_wanted = |name: &&str| schema["type"] == *name || schema["type"].items().iter().any(|one| one == *name);
    let types: Vec<&str> = order.into_iter().filter(is_wanted).collect();
    let is_whole = value.as_f64().is_some_and(|number| number.fract() == 0.0);
    if !(types.is_empty() || types.contains(&type_name(value)) || is_whole && types.contains(&"integer")) {
        return Some(format!("got {}, want {}", type_name(value), types.join(" or ")));
    }
    let allowed = schema.get("const").map_or(schema["enum"].items(), std::slice::from_ref);
    match allowed {
        _ if allowed.iter().any(|one| with_whole_numbers(one) == *value) => None,
        [] => None,
        [one] => Some(format!("value must be {}", shown(one))),
        _ => Some(format!("value must be one of {}", allowed.iter().map(shown).collect::<Vec<_>>().join(", "))),
    }
}

/// `65,535`
fn with_commas(number: f64) -> String {
    let mut text = number.to_string();
    let (first, end) = (usize::from(number < 0.0), text.find('.').unwrap_or(text.len()));
    (first + 1..end).rev().filter(|at| (end - at) % 3 == 0).for_each(|at| text.insert(at, ','));
    text
}
