//! Values as upstream's messages show them: as the structures that the API server works with, and their differences.

use json::{Map, Value, json};

use crate::schema::{Field, types};

/// The value as the internal structure of this type.
pub(crate) fn shown(kind: &str, value: &Value) -> Value {
    if let (Some(items), Some(inner)) = (value.as_array(), kind.strip_prefix('[')) {
        return items.iter().map(|item| shown(inner, item)).collect();
    }
    if kind == "PodTemplateSpec" {
        // The Go type embeds its metadata, so their fields are on the same level.
        let mut fields = value["metadata"].as_object().cloned().unwrap_or_default();
        fields.insert("Spec", shown("PodSpec", &value["spec"]));
        return fields.into();
    }
    if kind == "LabelSelector" && value.is_object() {
        return selector(value);
    }
    let table = include_str!("internal.txt").lines().skip(2);
    let Some((_, names)) = table.filter_map(|line| line.split_once(' ')).find(|(name, _)| *name == kind) else {
        let mut value = value.clone();
        value.sort_all_objects();
        return value;
    };
    let known = types().get(kind);
    let mut fields = Map::new();
    for word in names.split(' ') {
        let name = word.trim_end_matches(['"', '0', '-', '{']);
        let given = value.as_object().into_iter().flatten().find(|(field, _)| field.eq_ignore_ascii_case(name));
        let mut inner = given.map_or(Value::Null, |(_, given)| given.clone());
        if let ("PodSpec", "SecurityContext", Value::Object(context)) = (kind, name, &mut inner) {
            for field in ["hostNetwork", "hostPID", "hostIPC", "shareProcessNamespace", "hostUsers"] {
                context.insert(field, value[field].clone());
            }
        }
        let field = known.and_then(|known| known.fields.iter().find(|field| field.name().eq_ignore_ascii_case(name)));
        let inner = match (inner, word.as_bytes().last()) {
            (Value::Null, Some(b'"')) => json!(""),
            (Value::Null, Some(b'0')) if name == "Divisor" => json!("0"),
            (Value::Null, Some(b'0')) => json!(0),
            (Value::Null, Some(b'-')) => json!(false),
            (Value::Null, last) if last != Some(&b'{') => Value::Null,
            (inner, _) => shown(field.map_or("", Field::kind), &inner),
        };
        fields.insert(name, inner);
    }
    fields.into()
}

/// A label selector has no internal type, so it appears as in JSON.
fn selector(selector: &Value) -> Value {
    let present = |name: &'static str, value: Value| {
        let is_empty = value.as_array().map_or(value.as_object().is_none_or(Map::is_empty), Vec::is_empty);
        (!is_empty).then_some((name, value))
    };
    let expression = |one: &Value| {
        let text = |name: &'static str| Some((name, one[name].text().into()));
        Value::from(Map::of_present([text("key"), text("operator"), present("values", one["values"].clone())]))
    };
    let expressions = selector["matchExpressions"].items().iter().map(expression).collect();
    let labels = shown("", &selector["matchLabels"]);
    Map::of_present([present("matchLabels", labels), present("matchExpressions", expressions)]).into()
}

/// A decoded value with the lists and maps that are empty in what the client has `given`. A patch empties a map by
/// setting its keys to null.
pub(super) fn with_empty_parts(value: &Value, given: &Value) -> Value {
    match (value, given) {
        (Value::Null, Value::Array(items)) if items.is_empty() => json!([]),
        (Value::Null, Value::Object(fields)) if fields.values().all(Value::is_null) => json!({}),
        (Value::Array(items), Value::Array(_)) => {
            items.iter().enumerate().map(|(at, item)| with_empty_parts(item, &given[at])).collect()
        }
        (Value::Object(fields), Value::Object(more)) => {
            let mut fields = fields.clone();
            let parts = more.iter().map(|(name, given)| (name, with_empty_parts(&value[name], given)));
            fields.extend(parts.filter(|(_, part)| !part.is_null()));
            fields.into()
        }
        _ => value.clone(),
    }
}

/// The difference between two values of this type, in the unified format (`k8s.io/apimachinery/pkg/util/diff`).
pub(crate) fn difference(kind: &str, old: &Value, new: &Value) -> String {
    const CONTEXT: usize = 3;
    let [old, new] = [old, new].map(|value| lines(&shown(kind, value)));
    let changes = compare(&old, &new);
    let mut text = String::new();
    let is_changed = |at: &usize| changes[*at].0 != ' ';
    let mut at = 0;
    while let Some(first) = (at..changes.len()).find(is_changed) {
        let start = first.saturating_sub(CONTEXT).max(at);
        let mut last = first;
        while let Some(next) = (last + 1..changes.len().min(last + 2 * CONTEXT + 2)).find(is_changed) {
            last = next;
        }
        at = (last + CONTEXT + 1).min(changes.len());
        let count = |part: &[(char, &str)], without: char| part.iter().filter(|(mark, _)| *mark != without).count();
        let range = |without: char| {
            let (before, length) = (count(&changes[..start], without), count(&changes[start..at], without));
            if length == 1 {
                (before + 1).to_string()
            } else {
                format!("{},{length}", before + usize::from(length > 0))
            }
        };
        text += &format!("@@ -{} +{} @@\n", range('+'), range('-'));
        changes[start..at].iter().for_each(|(mark, line)| text += &format!("{mark}{line}\n"));
    }
    text
}

/// The lines of a value as JSON, indented by one space.
fn lines(value: &Value) -> Vec<String> {
    let mut lines = Vec::new();
    write(value, String::new(), 0, "", &mut lines);
    lines
}

/// Adds the lines of a value after `name`, and followed by `end`.
fn write(value: &Value, name: String, depth: usize, end: &str, lines: &mut Vec<String>) {
    let (open, close, inner): (_, _, Vec<(String, &Value)>) = match value {
        Value::Object(fields) if !fields.is_empty() => {
            ('{', '}', fields.iter().map(|(name, value)| (format!("{name:?}: "), value)).collect())
        }
        Value::Array(items) if !items.is_empty() => {
            ('[', ']', items.iter().map(|item| (String::new(), item)).collect())
        }
        _ => return lines.push(format!("{:depth$}{name}{value}{end}", "")),
    };
    lines.push(format!("{:depth$}{name}{open}", ""));
    let last = inner.len() - 1;
    for (at, (name, value)) in inner.into_iter().enumerate() {
        write(value, name, depth + 1, if at < last { "," } else { "" }, lines);
    }
    lines.push(format!("{:depth$}{close}{end}", ""));
}

/// All lines, each with `-`, `+` or a space if both texts have it.
fn compare<'a>(old: &'a [String], new: &'a [String]) -> Vec<(char, &'a str)> {
    // The search below would take too long for long texts. Their lines count as changed from the first change to
    // the last one.
    const MOST: usize = 4_000_000;
    let marked = |mark: char, lines: &'a [String]| lines.iter().map(move |line| (mark, line.as_str()));
    if old.len().saturating_mul(new.len()) > MOST {
        let start = old.iter().zip(new).take_while(|(a, b)| a == b).count();
        let rest = old[start..].iter().rev().zip(new[start..].iter().rev());
        let end = rest.take_while(|(a, b)| a == b).count();
        let (old_end, new_end) = (old.len() - end, new.len() - end);
        let changed = marked('-', &old[start..old_end]).chain(marked('+', &new[start..new_end]));
        return marked(' ', &old[..start]).chain(changed).chain(marked(' ', &old[old_end..])).collect();
    }
    // Like `difflib`, it keeps the longest common run, and goes on before and after it. In a long text, a frequent line
    // cannot begin a run.
    let mut places: Vec<(&str, usize)> = new.iter().map(String::as_str).zip(0..).collect();
    places.sort_unstable();
    let places_of = |line: &str| {
        let found =
            &places[places.partition_point(|(own, _)| *own < line)..places.partition_point(|(own, _)| *own <= line)];
        if new.len() >= 200 && found.len() > new.len() / 100 + 1 { &[][..] } else { found }
    };
    let (mut waiting, mut runs) = (vec![(0..old.len(), 0..new.len())], vec![(old.len(), new.len(), 0)]);
    while let Some((left, right)) = waiting.pop() {
        let (mut i, mut j, mut length) = (left.start, right.start, 0);
        // For each line of `new`, the last line of `old` that matched it, and the length of the run that ends there.
        let mut ends = vec![(usize::MAX, 0); new.len() + 1];
        for at in left.clone() {
            let matches = places_of(&old[at]).iter().map(|(_, other)| *other).filter(|other| right.contains(other));
            let found: Vec<(usize, usize)> =
                matches.map(|other| (other, if ends[other].0 == at { ends[other].1 + 1 } else { 1 })).collect();
            for (other, run) in found {
                ends[other + 1] = (at + 1, run);
                if run > length {
                    (i, j, length) = (at + 1 - run, other + 1 - run, run);
                }
            }
        }
        while i > left.start && j > right.start && old[i - 1] == new[j - 1] {
            (i, j, length) = (i - 1, j - 1, length + 1);
        }
        while i + length < left.end && j + length < right.end && old[i + length] == new[j + length] {
            length += 1;
        }
        if length > 0 {
            runs.push((i, j, length));
            waiting.extend([(left.start..i, right.start..j), (i + length..left.end, j + length..right.end)]);
        }
    }
    runs.sort_unstable();
    let (mut all, mut done) = (Vec::new(), (0, 0));
    for (i, j, length) in runs {
        all.extend(
            marked('-', &old[done.0..i]).chain(marked('+', &new[done.1..j])).chain(marked(' ', &old[i..i + length])),
        );
        done = (i + length, j + length);
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_difference_has_the_lines_around_a_change() {
        let pod = |node: &str| json!({ "containers": [], "nodeName": node, "securityContext": {} });
        let expected = "@@ -10,7 +10,7 @@
  \"NodeSelector\": null,
  \"ServiceAccountName\": \"\",
  \"AutomountServiceAccountToken\": null,
- \"NodeName\": \"a\",
+ \"NodeName\": \"b\",
  \"SecurityContext\": {
   \"HostNetwork\": false,
   \"HostPID\": false,
";
        assert_eq!(difference("PodSpec", &pod("a"), &pod("b")), expected);
        assert_eq!(difference("PodSpec", &pod("a"), &pod("a")), "");
    }

    #[test]
    fn long_texts_are_compared_without_a_table() {
        let text = |middle: &str| [vec!["a".to_owned(); 3_000], vec![middle.to_owned()], vec!["a".to_owned()]].concat();
        let (old, new) = (text("b"), text("c"));
        let changes = compare(&old, &new);
        assert_eq!(changes[2_999..], [(' ', "a"), ('-', "b"), ('+', "c"), (' ', "a")]);
    }
}
