//! Merges lines of YAML into one object of a manifest. The text keeps its order, its indentation and its comments.
//!
//! The rules are close to those of a strategic merge patch: mappings merge by key, the items of a list merge by `name`
//! or else by position, and `null` removes a field.

use std::fmt;
use std::ops::Range;

use json::Value;

use super::lenient;
use super::outline::{self, Field, Node, Shape};

/// The most bytes of a manifest and of the new lines. Each change parses the manifest again.
const TEXT_MAX: usize = 256 << 10;
const LINES_MAX: usize = 4 << 10;

/// Lines for a place in a manifest.
#[derive(Clone, Copy, Debug)]
pub struct Edit<'a> {
    pub kind: &'a str,
    pub name: &'a str,
    /// Keys with dots between them. In a list, a number or a `name` chooses the item. With an empty path, the lines of
    /// an object that the manifest lacks become its last document.
    pub path: &'a str,
    pub lines: &'a str,
}

/// Why an edit is not possible.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EditError {
    TooLong,
    InvalidFile,
    InvalidLines,
    NoObject,
    NoPath,
    /// The place gets its value from the anchor with this name, which other places may share.
    Anchor(String),
    /// The place has another form into which no lines can be merged.
    UnusualForm,
}

impl fmt::Display for EditError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::TooLong => "the file or the change is too long",
            Self::InvalidFile => "the file is not valid YAML",
            Self::InvalidLines => "the new lines are not a YAML mapping",
            Self::NoObject => "the file does not have this object",
            Self::NoPath => "the object has no fields at this path",
            Self::Anchor(name) => {
                return write!(formatter, "the value comes from the anchor &{name}, so change it in an editor");
            }
            Self::UnusualForm => "the lines cannot be merged here, so use an editor",
        })
    }
}

/// A replacement in the manifest.
struct Change {
    range: Range<usize>,
    text: String,
}

impl Edit<'_> {
    /// The manifest with these lines. Applying an edit a second time changes nothing.
    ///
    /// # Errors
    /// If a text is invalid, or the manifest lacks the place.
    pub fn apply(&self, manifest: &str) -> Result<String, EditError> {
        if manifest.len() > TEXT_MAX || self.lines.len() > LINES_MAX {
            return Err(EditError::TooLong);
        }

        let text = lenient::strict(manifest.replace("\r\n", "\n")).ok_or(EditError::InvalidFile)?;
        let edited = self.apply_to_unix_text(text)?;
        Ok(if manifest.contains("\r\n") { edited.replace('\n', "\r\n") } else { edited })
    }

    fn apply_to_unix_text(&self, mut text: String) -> Result<String, EditError> {
        let patch = outline::documents(self.lines).and_then(|mut documents| documents.pop());
        let patch = patch.filter(|it| matches!(it.shape, Shape::Mapping(_))).ok_or(EditError::InvalidLines)?;
        let documents = outline::documents(&text).ok_or(EditError::InvalidFile)?;

        let Some(document) = documents.iter().rposition(|root| self.is_object(root)) else {
            return if self.path.is_empty() { Ok(with_document(text, self.lines)) } else { Err(EditError::NoObject) };
        };
        // Positions still lead to the place after a change of its name.
        let positions = self.positions(&documents[document])?;

        // Each change needs at least one character of the lines.
        for _ in 0..=self.lines.len() {
            let documents = outline::documents(&text).ok_or(EditError::UnusualForm)?;
            let root = documents.get(document);
            let place = root.and_then(|root| positions.iter().try_fold(root, |node, position| node.child(*position)));

            let merge = Merge { manifest: &text, lines: self.lines };
            match merge.within(place.ok_or(EditError::UnusualForm)?, &patch)? {
                Some(change) => text.replace_range(change.range, &change.text),
                None => return Ok(text),
            }
        }
        Err(EditError::UnusualForm)
    }

    fn is_object(&self, root: &Node) -> bool {
        root.get("kind").and_then(Node::text) == Some(self.kind)
            && root.get("metadata").and_then(Node::name) == Some(self.name)
    }

    /// The position of each part of the path within the part before it.
    fn positions(&self, mut node: &Node) -> Result<Vec<usize>, EditError> {
        let dead_end = |node: &Node| node.anchor().map_or(EditError::NoPath, |name| EditError::Anchor(name.to_owned()));

        let mut positions = Vec::new();
        for part in self.path.split_terminator('.') {
            let position = match &node.shape {
                Shape::List(items) => part.parse().ok().or_else(|| items.iter().position(|it| it.name() == Some(part))),
                _ => node.position_of(part),
            };
            node = position.and_then(|position| node.child(position)).ok_or_else(|| dead_end(node))?;
            positions.extend(position);
        }
        if can_merge(node) { Ok(positions) } else { Err(dead_end(node)) }
    }
}

fn with_document(mut text: String, lines: &str) -> String {
    if !text.is_empty() && !text.ends_with('\n') {
        text.push('\n');
    }
    if !text.trim().is_empty() && !text.trim_end().ends_with("\n---") {
        text.push_str("---\n");
    }
    text + lines.trim_end() + "\n"
}

/// Whether a node has entries, beside which others can go.
fn can_merge(node: &Node) -> bool {
    node.child(0).is_some()
}

/// Finds the first change that a manifest still needs.
struct Merge<'a> {
    manifest: &'a str,
    lines: &'a str,
}

impl Merge<'_> {
    /// For two collections, of which the old one has entries.
    fn within(&self, old: &Node, new: &Node) -> Result<Option<Change>, EditError> {
        match (&old.shape, &new.shape) {
            (Shape::Mapping(fields), Shape::Mapping(new_fields)) => self.in_mapping(old, fields, new_fields),
            (Shape::List(items), Shape::List(new_items)) => self.in_list(old, items, new_items),
            _ => Err(EditError::UnusualForm),
        }
    }

    fn in_mapping(&self, old: &Node, fields: &[Field], new_fields: &[Field]) -> Result<Option<Change>, EditError> {
        for new in new_fields {
            let is_removal = matches!(&new.value.shape, Shape::Scalar { text, is_plain: true } if text == "null");
            let change = match old.position_of(new.key.text().ok_or(EditError::InvalidLines)?) {
                Some(position) if is_removal => Some(self.remove(old, fields, position)),
                Some(position) => self.in_value(old, &fields[position].value, &new.value)?,
                None if is_removal => None,
                None if old.is_flow => {
                    fields.last().map(|last| insertion(last.value.end, format!(", {}", self.flow_field(new))))
                }
                None => {
                    let lines = self.moved(new.key.start..new.value.end, column(self.manifest, old.start));
                    Some(insertion(line_end(self.manifest, old.end), lines))
                }
            };
            if change.is_some() {
                return Ok(change);
            }
        }
        Ok(None)
    }

    fn in_list(&self, old: &Node, items: &[Node], new_items: &[Node]) -> Result<Option<Change>, EditError> {
        for (position, new) in new_items.iter().enumerate() {
            let item = match new.name() {
                Some(name) => items.iter().find(|item| item.name() == Some(name)),
                None => items.get(position),
            };
            let change = match item {
                Some(item) => self.in_value(old, item, new)?,
                None if old.is_flow => items.last().map(|last| insertion(last.end, format!(", {}", self.flow(new)))),
                None => {
                    let indent = column(self.manifest, dash_before(self.manifest, old.start));
                    let lines = self.moved(new.start..new.end, indent + 2);
                    Some(insertion(
                        line_end(self.manifest, old.end),
                        format!("\n{:indent$}- {}", "", lines.trim_start()),
                    ))
                }
            };
            if change.is_some() {
                return Ok(change);
            }
        }
        Ok(None)
    }

    fn in_value(&self, parent: &Node, old: &Node, new: &Node) -> Result<Option<Change>, EditError> {
        if can_merge(old) {
            return self.within(old, new);
        }
        let is_same = match (&old.shape, &new.shape) {
            (Shape::Scalar { .. }, Shape::Scalar { .. }) => scalar(old) == scalar(new),
            (Shape::Alias(name), _) | (_, Shape::Alias(name)) => return Err(EditError::Anchor(name.clone())),
            (Shape::Mapping(_), Shape::Mapping(_)) | (Shape::List(_), Shape::List(_)) => !can_merge(new),
            _ => false,
        };
        if is_same {
            return Ok(None);
        }

        let start = self.manifest[..old.start].trim_end_matches(' ').len();
        if new.is_block() && parent.is_block() && matches!(parent.shape, Shape::Mapping(_)) {
            // A comment stays on the line of the key. As in kubectl's output, the items of a list are not indented.
            let end = line_end(self.manifest, old.end);
            let indent = column(self.manifest, parent.start);
            let lines = match new.shape {
                Shape::List(_) => self.moved(dash_before(self.lines, new.start)..new.end, indent),
                _ => self.moved(new.start..new.end, indent + 2),
            };
            return Ok(Some(Change { range: start..end, text: self.manifest[old.end..end].to_owned() + &lines }));
        }

        let needs_one_line = parent.is_flow || new.is_block() || self.is_scalar_of_several_lines(new);
        let value = if needs_one_line { self.flow(new) } else { self.lines[new.start..new.end].to_owned() };
        let space = if old.start == old.end { " " } else { "" };
        Ok(Some(Change { range: old.start..old.end, text: space.to_owned() + &value }))
    }

    fn remove(&self, mapping: &Node, fields: &[Field], position: usize) -> Change {
        let (start, end) = (fields[position].key.start, fields[position].value.end);
        let after = &self.manifest[end..];
        let line_start = line_start(self.manifest, start);

        let range = match (position.checked_sub(1), fields.get(position + 1)) {
            (_, Some(next)) if mapping.is_flow => start..next.key.start,
            (Some(previous), None) if mapping.is_flow => fields[previous].value.end..end,
            _ if mapping.is_flow => start..end,
            // What follows on its line is a comment. After a dash, the next line moves up.
            _ if !self.manifest[end..line_end(self.manifest, end)].trim().is_empty()
                || !self.manifest[line_start..start].trim().is_empty() =>
            {
                start..self.manifest.len() - after.trim_start().len()
            }
            _ => line_start.saturating_sub(1)..line_end(self.manifest, end),
        };
        Change { range, text: String::new() }
    }

    /// A part of the new lines that begins in another column. Each line has a line break before it.
    fn moved(&self, range: Range<usize>, indent: usize) -> String {
        let old_indent = column(self.lines, range.start);
        let mut moved = String::new();
        for line in format!("{:old_indent$}{}", "", &self.lines[range]).lines() {
            let content = line.trim_start_matches(' ');
            let depth = indent + (line.len() - content.len()).saturating_sub(old_indent);
            moved += &format!("\n{:depth$}{content}", "");
        }
        moved
    }

    /// A new node on one line.
    fn flow(&self, node: &Node) -> String {
        match &node.shape {
            Shape::Mapping(fields) => {
                format!("{{{}}}", fields.iter().map(|field| self.flow_field(field)).collect::<Vec<_>>().join(", "))
            }
            Shape::List(items) => {
                format!("[{}]", items.iter().map(|item| self.flow(item)).collect::<Vec<_>>().join(", "))
            }
            Shape::Scalar { text, .. }
                if text.contains([',', '[', ']', '{', '}', '\n']) || self.is_scalar_of_several_lines(node) =>
            {
                Value::from(text.as_str()).to_string()
            }
            Shape::Scalar { .. } | Shape::Alias(_) => self.lines[node.start..node.end].to_owned(),
        }
    }

    /// Whether a new node is a scalar such as `|`, whose meaning depends on the indentation of its lines.
    fn is_scalar_of_several_lines(&self, node: &Node) -> bool {
        node.text().is_some() && self.lines[node.start..node.end].contains('\n')
    }

    fn flow_field(&self, field: &Field) -> String {
        format!("{}: {}", self.flow(&field.key), self.flow(&field.value))
    }
}

/// The value of a scalar, for which `2` is not `"2"`.
fn scalar(node: &Node) -> Option<Value> {
    let Shape::Scalar { text, is_plain } = &node.shape else { return None };
    Some(if *is_plain { super::scalar::resolve(text) } else { Value::from(text.as_str()) })
}

fn insertion(at: usize, text: String) -> Change {
    Change { range: at..at, text }
}

fn line_start(text: &str, at: usize) -> usize {
    text[..at].rfind('\n').map_or(0, |at| at + 1)
}

fn line_end(text: &str, at: usize) -> usize {
    text[at..].find('\n').map_or(text.len(), |length| at + length)
}

fn column(text: &str, at: usize) -> usize {
    text[line_start(text, at)..at].chars().count()
}

/// The offset of the dash of the item that begins at an offset.
fn dash_before(text: &str, item: usize) -> usize {
    let mut end = item;
    for line in text[..item].rsplit('\n') {
        if line.trim_start().starts_with('-') {
            return end - line.trim_start().len();
        }
        end = end.saturating_sub(line.len() + 1);
    }
    item
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEAD: &str = "kind: Pod # mine\nmetadata: {name: web}\n";

    fn edit(manifest: &str, path: &str, lines: &str) -> Result<String, EditError> {
        Edit { kind: "Pod", name: "web", path, lines }.apply(manifest)
    }

    #[test]
    fn only_the_changed_lines_differ() {
        for (before, path, lines, after) in [
            ("spec:\n    a:   1  # é\n    b: 2\n", "spec", "a: 3", "spec:\n    a:   3  # é\n    b: 2\n"),
            ("spec:\n  é: \"x\" # c\n", "spec", "é: y", "spec:\n  é: y # c\n"),
            ("spec:\n  a: '1'\n  b: 'x'\n", "spec", "a: 1\nb: x", "spec:\n  a: 1\n  b: 'x'\n"),
            (
                "spec:\n  a: 'x' # c\n\n# next\nz: 1",
                "spec",
                "b:\n  c: 2",
                "spec:\n  a: 'x' # c\n  b:\n    c: 2\n\n# next\nz: 1",
            ),
            ("spec:\n  a: |\n    text\n\nz: 1\n", "spec", "b: 2", "spec:\n  a: |\n    text\n  b: 2\n\nz: 1\n"),
            (
                "spec:\n  a: {} # c\n  b:\nz: 1\n",
                "spec",
                "a:\n  c: 1\nb: 2",
                "spec:\n  a: # c\n    c: 1\n  b: 2\nz: 1\n",
            ),
            ("spec:\n  a: |\n    text\n  b: 1\n", "spec", "a: x", "spec:\n  a: x\n  b: 1\n"),
            ("spec:\n  a: x # c\n", "spec", "a: |\n  one\n  two\n", "spec:\n  a: \"one\\ntwo\\n\" # c\n"),
            ("env: []\n", "", "env:\n  - name: A\n    value: b", "env:\n- name: A\n  value: b\n"),
            (
                "env:\n    -   name: A # c\n",
                "",
                "env:\n- name: B\n  value: b",
                "env:\n    -   name: A # c\n    - name: B\n      value: b\n",
            ),
            ("env:\n- name: A\n- name: B\n", "env.B", "name: C", "env:\n- name: A\n- name: C\n"),
            ("ports:\n- name: a\n  port: 1", "", "ports:\n- port: 2\n  b: 3", "ports:\n- name: a\n  port: 2\n  b: 3"),
            (
                "env: [{name: A}, ] # c\n",
                "",
                "env:\n- name: B\n  value: a,b",
                "env: [{name: A}, {name: B, value: \"a,b\"}, ] # c\n",
            ),
            ("a: &x old # c\nb: *x\n", "", "a: new", "a: &x new # c\nb: *x\n"),
            ("a: &x 'old'\nb: &y\n  c: 1\n", "", "a: new\nb: {c: 2, d: 3}", "a: &x new\nb: &y\n  c: 2\n  d: 3\n"),
            ("a: [cat, -]\nb: 1\n", "", "b: 2", "a: [cat, '-']\nb: 2\n"),
            ("a: {b: 1, c: 2} # c\n", "a", "c: null\nd:\n  e: 3", "a: {b: 1, d: {e: 3}} # c\n"),
            ("a:\n- b: 1\n  c: 2\n  d: 3 # c\n  e: 4\n", "a.0", "b: null\nd: null\ne: null", "a:\n- c: 2\n  # c\n"),
        ] {
            for (prefix, suffix) in [("", ""), ("---\nkind: Pod\nmetadata:\n  name: other\n---\n", "\n---\n# end\n")] {
                let whole = |body: &str| [prefix, HEAD, body, suffix].concat();
                assert_eq!(edit(&whole(before), path, lines), Ok(whole(after)));
            }
        }
    }

    #[test]
    fn a_missing_object_becomes_the_last_document_once() {
        for before in ["a: 1", "a: 1\n", "a: 1\n---\n"] {
            let once = edit(before, "", HEAD).unwrap();
            assert_eq!(once, format!("a: 1\n---\n{HEAD}"));
            assert_eq!(edit(&once, "", HEAD), Ok(once));
        }
        assert_eq!(edit("a: 1\r\n", "", "b: 2").unwrap(), "a: 1\r\n---\r\nb: 2\r\n");
    }

    #[test]
    fn a_place_that_cannot_be_edited_is_an_error() {
        let manifest = format!("{HEAD}a: &x {{b: 1}}\nc: *x\n");
        assert_eq!(edit(&manifest, "d", "b: 2"), Err(EditError::NoPath));
        assert_eq!(edit(&manifest, "", "c: {b: 2}"), Err(EditError::Anchor("x".to_owned())));
        assert_eq!(edit(&manifest, "c", "b: 2"), Err(EditError::Anchor("x".to_owned())));
        assert_eq!(edit(&manifest, "", "text"), Err(EditError::InvalidLines));
        assert_eq!(edit("a: 1", "a", "b: 2"), Err(EditError::NoObject));
        assert_eq!(edit("a: {", "", "b: 2"), Err(EditError::InvalidFile));
    }

    #[test]
    fn a_damaged_manifest_is_edited_or_refused() {
        let manifest = format!("{HEAD}a:\n- name: é # c\n  b: {{c: [1, '2'], d: }}\n  e: |\n    f\n  g:\n-\n- ? h\n");
        let lines = "a:\n- name: é\n  b: {c: [3], d: 4}\n  e: null\n  g:\n    i: 5\n- j: 6\n- name: k";
        assert!(edit(&manifest, "", lines).is_ok());

        for (at, _) in manifest.char_indices() {
            for damage in ["", "\n", "\r", ":", "- ", "#", "{", "]", "\"", "é", "&a ", "!t "] {
                let mut damaged = manifest.clone();
                damaged.remove(at);
                damaged.insert_str(at, damage);
                if let Ok(edited) = edit(&damaged, "a.0", "g: {i: 5}\ne: null\nb:\n  c: [3]") {
                    assert!(outline::documents(&edited).is_some(), "{edited}");
                }
            }
        }
    }
}
