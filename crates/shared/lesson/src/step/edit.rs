//! The section `edit` of a step: lines of YAML for a place in a manifest. The reader sees the lines. To play the
//! solution, the page and the prover run a command that merges them into the reader's file.

use serde::{Deserialize, Serialize};

use crate::html::escape;

/// The program of the machine that carries out an edit.
pub const EDIT_PROGRAM: &str = "kubarium-edit";
/// The end of its here-document.
const END: &str = "YAML";

/// A change to one object of a manifest.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Edit {
    pub file: String,
    /// Such as `Deployment/web`.
    pub object: String,
    /// Such as `spec.ports.0`; empty for the whole object.
    pub path: String,
    pub lines: String,
}

impl Edit {
    /// Parses the words after `--- edit`, and the lines below them.
    pub(super) fn parse(words: &str, lines: &str) -> Result<Self, String> {
        let is_plain = words.chars().all(|c| c.is_ascii_alphanumeric() || " ~/._-{}".contains(c));
        let (file, object, path) = match words.split_whitespace().collect::<Vec<_>>()[..] {
            [file, object] if is_plain => (file, object, ""),
            [file, object, path] if is_plain => (file, object, path),
            _ => return Err("write `--- edit FILE KIND/NAME`, and optionally a path such as `spec.ports.0`".to_owned()),
        };
        if lines.is_empty() || lines.lines().any(|line| line == END) {
            return Err("a section `edit` needs lines of YAML".to_owned());
        }
        Ok(Self { file: file.to_owned(), object: object.to_owned(), path: path.to_owned(), lines: lines.to_owned() })
    }

    /// The command that makes the change.
    pub fn script(&self) -> String {
        let command = format!("{EDIT_PROGRAM} {} {} {}", self.file, self.object, self.path);
        format!("{} <<'{END}'\n{}\n{END}", command.trim_end(), self.lines)
    }

    /// The lines below the keys of their path, indented as kubectl would write them. `shown` can hide their values.
    pub(super) fn html(&self, shown: impl Fn(&str) -> String) -> String {
        let mut rows = Vec::new();
        let mut indent = 0;
        for part in self.path.split_terminator('.') {
            if part.parse::<usize>().is_ok() && indent > 0 {
                rows.push(format!("{}- …", " ".repeat(indent - 2)));
            } else {
                rows.push(format!("{:indent$}{}:", "", escape(part)));
                indent += 2;
            }
        }

        let is_document = self.path.is_empty() && self.lines.starts_with("apiVersion:");
        if is_document {
            rows.push("<ins>---</ins>".to_owned());
        }
        for line in self.lines.lines() {
            let content = line.trim_start();
            let depth = indent + line.len() - content.len();
            rows.push(match content.strip_suffix(": null") {
                Some(key) => format!("{:depth$}<del>{}: …</del> # remove this line", "", escape(key)),
                None => format!("{:depth$}<ins>{}</ins>", "", escape(&shown(content))),
            });
        }

        let file = format!("<code>{}</code>", escape(&self.file));
        let place = match is_document {
            true => format!("At the end of {file}:"),
            false => format!("In <code>{}</code> in {file}:", escape(&self.object)),
        };
        format!(
            "<div class=\"step-edit\"><p>{place}</p><pre tabindex=\"0\"><code>{}</code></pre></div>",
            rows.join("\n")
        )
    }
}

#[cfg(test)]
mod tests {
    use super::Edit;

    #[test]
    fn the_reader_sees_the_lines_in_their_columns() {
        let edit = Edit::parse("a.yaml Service/web spec.ports.0", "name: null\nport: <80>").unwrap();

        let rows = "spec:\n  ports:\n  - …\n    <del>name: …</del> # remove this line\n    <ins>port: &lt;80&gt;</ins>";
        assert!(edit.html(str::to_owned).contains(rows), "{}", edit.html(str::to_owned));
        assert_eq!(
            edit.script(),
            "kubarium-edit a.yaml Service/web spec.ports.0 <<'YAML'\nname: null\nport: <80>\nYAML"
        );
    }

    #[test]
    fn an_edit_needs_a_file_an_object_and_lines() {
        for (words, lines) in [("a.yaml", "a: 1"), ("a.yaml Pod/a;ls", "a: 1"), ("a.yaml Pod/a", "")] {
            assert!(Edit::parse(words, lines).is_err(), "{words}");
        }
    }
}
