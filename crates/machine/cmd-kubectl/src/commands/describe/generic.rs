//! Objects of unknown kinds, with all of their fields (`printUnstructuredContent`).

use json::Value;

use super::marks;
use super::writer::{Writer, go_value, keys, string};

const HIDDEN: [&str; 5] =
    ["/metadata/managedFields", "/metadata/name", "/metadata/namespace", "/metadata/labels", "/metadata/annotations"];

pub fn object(w: &mut Writer, object: &Value) {
    w.field(0, "Name", string(&object["metadata"]["name"]));
    w.field(0, "Namespace", string(&object["metadata"]["namespace"]));
    marks(w, object);
    content(w, 0, object, "");
}

fn content(w: &mut Writer, level: usize, value: &Value, path: &str) {
    for key in keys(value) {
        let here = format!("{path}/{key}");
        if HIDDEN.contains(&here.as_str()) {
            continue;
        }
        let label = label(&key);
        match &value[&key] {
            inner @ Value::Object(_) => {
                w.line(level, format_args!("{label}:"));
                content(w, level + 1, inner, &here);
            }
            Value::Array(items) => {
                w.line(level, format_args!("{label}:"));
                for item in items {
                    match item {
                        Value::Object(_) => content(w, level + 1, item, &here),
                        item => w.line(level + 1, go_value(item)),
                    }
                }
            }
            inner => w.field(level, &label, go_value(inner)),
        }
    }
}

/// The label of a field: `Creation Timestamp` for `creationTimestamp`, `API Version` for `apiVersion`. Names with other
/// characters than letters are unchanged (`smartLabelFor`).
fn label(field: &str) -> String {
    if field.contains(|c: char| !c.is_alphabetic() && c != '-') {
        return field.to_owned();
    }
    let mut words: Vec<String> = Vec::new();
    for c in field.chars() {
        let last = words.last().and_then(|word| word.chars().last());
        match words.last_mut() {
            // In a sequence of capitals, the last one begins the next word.
            Some(word) if c.is_lowercase() && last.is_some_and(char::is_uppercase) && word.chars().count() > 1 => {
                let first = word.pop();
                words.push(first.into_iter().chain([c]).collect());
            }
            Some(word) if last.is_some_and(|last| last.is_uppercase() || last.is_lowercase() == c.is_lowercase()) => {
                word.push(c);
            }
            _ => words.push(c.to_string()),
        }
    }

    let mut parts = Vec::new();
    let mut words = words.into_iter().peekable();
    while let Some(mut word) = words.next() {
        // An acronym stays with the next word, which keeps `URLs` together.
        if word.len() > 1 && !word.contains(char::is_lowercase) {
            word.extend(words.next_if(|next| next.starts_with(char::is_uppercase)));
        }
        parts.push(match word.to_lowercase().as_str() {
            "api" | "url" | "uid" | "guid" => word.to_uppercase(),
            _ => word.chars().take(1).flat_map(char::to_uppercase).chain(word.chars().skip(1)).collect(),
        });
    }
    parts.join(" ")
}

#[cfg(test)]
mod tests {
    use super::label;

    #[test]
    fn field_names_are_printed_as_words() {
        for (field, expected) in [
            ("creationTimestamp", "Creation Timestamp"),
            ("apiVersion", "API Version"),
            ("uid", "UID"),
            ("size", "Size"),
            ("nonResourceURLs", "Non Resource URLs"),
            ("podIP", "Pod IP"),
            ("openAPIV3Schema", "openAPIV3Schema"),
        ] {
            assert_eq!(label(field), expected);
        }
    }
}
