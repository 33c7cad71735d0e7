//! KYAML: a subset of YAML with braces and quoted strings, which avoids ambiguous types (`sigs.k8s.io/yaml/kyaml`).

use json::Value;

use go_compat::go_json::Order;

/// A document, beginning with a separator line.
pub fn write(value: &Value, order: Order) -> String {
    let mut out = "---\n".to_owned();
    node(value, order, 0, &mut out);
    out.push('\n');
    out
}

fn indent(depth: usize, out: &mut String) {
    out.extend(std::iter::repeat_n("  ", depth));
}

fn node(value: &Value, order: Order, depth: usize, out: &mut String) {
    match value {
        Value::Object(fields) if !fields.is_empty() => {
            let mut all: Vec<_> = fields.iter().collect();
            if order == Order::Sorted {
                all.sort_by_key(|(key, _)| *key);
            }
            out.push_str("{\n");
            for (key, item) in all {
                indent(depth + 1, out);
                match is_plain(key) {
                    true => out.push_str(key),
                    false => quoted(key, None, out),
                }
                out.push_str(": ");
                node(item, order, depth + 1, out);
                out.push_str(",\n");
            }
            indent(depth, out);
            out.push('}');
        }
        // The brackets of a list share the lines of its items' brackets.
        Value::Array(items) if !items.is_empty() && items.iter().all(|item| item.is_object() || item.is_array()) => {
            out.push('[');
            for (i, item) in items.iter().enumerate() {
                if i > 0 {
                    out.push_str(", ");
                }
                node(item, order, depth, out);
            }
            out.push(']');
        }
        Value::Array(items) if !items.is_empty() => {
            out.push_str("[\n");
            for item in items {
                indent(depth + 1, out);
                node(item, order, depth + 1, out);
                out.push_str(",\n");
            }
            indent(depth, out);
            out.push(']');
        }
        Value::String(text) => quoted(text, Some(depth + 1), out),
        other => out.push_str(&other.to_string()),
    }
}

/// Whether a key needs no quotes, because no YAML parser can mistake it for another type.
fn is_plain(key: &str) -> bool {
    const AMBIGUOUS: [&str; 14] =
        ["null", "true", "false", "t", "f", "y", "n", "yes", "no", "on", "off", "inf", "infinity", "nan"];
    let is_word = |c: char| c.is_alphanumeric() || c == '_';
    key.starts_with(is_word)
        && key.ends_with(is_word)
        && key.chars().all(|c| is_word(c) || matches!(c, '-' | '.' | '/'))
        && !AMBIGUOUS.contains(&key.to_lowercase().as_str())
        && !yaml::write(&key.into()).starts_with(['"', '\''])
}

/// A double-quoted string. A string with several lines is split at its line breaks if `depth` is given, with a
/// backslash at the end of each line.
fn quoted(text: &str, depth: Option<usize>, out: &mut String) {
    let depth = depth.filter(|_| text.contains('\n'));
    out.push('"');
    let mut begins = false;
    if depth.is_some() {
        out.push_str("\\\n");
        begins = true;
    }
    for c in text.chars() {
        if let Some(depth) = depth.filter(|_| std::mem::take(&mut begins)) {
            indent(depth, out);
            // Blanks at the start of a line must be escaped.
            out.push(if c.is_whitespace() && c != '\n' { '\\' } else { ' ' });
        }
        match c {
            '"' | '\\' => out.extend(['\\', c]),
            '\n' => {
                out.push_str("\\n");
                if depth.is_some() {
                    out.push_str("\\\n");
                    begins = true;
                }
            }
            '\t' => out.push(c),
            '\r' => out.push_str("\\r"),
            '\0' => out.push_str("\\0"),
            '\u{1b}' => out.push_str("\\e"),
            c if c.is_ascii_control() => out.push_str(&format!("\\x{:02x}", u32::from(c))),
            c if c.is_control() || (c.is_whitespace() && c != ' ') => {
                out.push_str(&format!("\\u{:04x}", u32::from(c)));
            }
            c => out.push(c),
        }
    }
    if let Some(depth) = depth {
        if !begins {
            out.push_str("\\\n");
        }
        indent(depth, out);
    }
    out.push('"');
}

#[cfg(test)]
mod tests {
    use json::json;

    use super::{Order, write};

    #[test]
    fn brackets_share_lines_and_ambiguous_keys_are_quoted() {
        let value = json!({"on": [{"a.b/c": 1}, {"v1.2": null}], "none": [], "1e3": ["x", true], "x y": {}});
        let expected = r#"---
{
  "1e3": [
    "x",
    true,
  ],
  none: [],
  "on": [{
    a.b/c: 1,
  }, {
    v1.2: null,
  }],
  "x y": {},
}
"#;
        assert_eq!(write(&value, Order::Sorted), expected);
        let back = yaml::documents(expected).unwrap();
        assert_eq!(back, [value]);
    }

    #[test]
    fn multi_line_text_is_written_on_several_lines() {
        let value = json!({"text": "one\n  \"two\"\nthree"});
        let expected = r#"---
{
  text: "\
     one\n\
    \  \"two\"\n\
     three\
    ",
}
"#;
        assert_eq!(write(&value, Order::Kept), expected);
    }
}
