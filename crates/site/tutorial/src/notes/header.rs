//! The header in YAML or TOML with which site generators let a note begin.

/// The keys and values with which Hugo, Docusaurus, Eleventy, Jekyll and Obsidian Publish leave a note out.
const DRAFT_MARKS: [(&str, bool); 3] = [("draft", true), ("published", false), ("publish", false)];

/// The lines between two marks at the beginning of a text.
#[derive(Clone, Copy, Debug, Default)]
pub struct Header<'a>(&'a str);

impl<'a> Header<'a> {
    /// Splits a text with Unix line endings into what may be its header, and the rest.
    pub fn split(text: &'a str) -> Option<(Self, &'a str)> {
        let (first, rest) = text.trim_start().split_once('\n')?;
        let mark = first.trim_end();
        if !["---", "+++"].contains(&mark) {
            return None;
        }
        let (lines, body) = rest.split_once(&format!("\n{mark}"))?;
        Some((Self(lines), body.split_once('\n').map_or("", |(_, body)| body)))
    }

    /// The header of a text, which is empty if it has none.
    pub fn of(text: &'a str) -> Self {
        Self::split(text).map(|(header, _)| header).unwrap_or_default()
    }

    /// Whether it begins with a key. Text between two rules does not, and a manifest is no header either.
    pub(super) fn has_keys(self) -> bool {
        let first = self.0.lines().map(str::trim).find(|line| !line.is_empty() && !line.starts_with('#'));
        let key = first.and_then(|line| line.split_once([':', '='])).map(|(key, _)| key.trim_end());
        key.is_some_and(|key| key.split(' ').count() <= 2 && key != "apiVersion")
    }

    /// The text after a key at the top level, without its quotes.
    pub fn value(self, key: &str) -> Option<&'a str> {
        const QUOTES: [char; 2] = ['"', '\''];
        let mut pairs = self.0.lines().filter_map(|line| line.split_once([':', '=']));
        let (_, value) = pairs.find(|(name, _)| name.trim_end().trim_matches(QUOTES).eq_ignore_ascii_case(key))?;
        Some(value.trim().trim_matches(QUOTES))
    }

    /// The value of a key as a boolean of YAML 1.1, which also has those of TOML.
    pub fn switch(self, key: &str) -> Option<bool> {
        let word = self.value(key)?.split(|c: char| !c.is_ascii_alphabetic()).next()?;
        match word.to_ascii_lowercase().as_str() {
            "true" | "yes" | "on" => Some(true),
            "false" | "no" | "off" => Some(false),
            _ => None,
        }
    }

    /// Whether it marks its note as unpublished.
    pub fn is_of_draft(self) -> bool {
        DRAFT_MARKS.iter().any(|(key, value)| self.switch(key) == Some(*value))
    }
}

#[cfg(test)]
mod tests {
    use super::Header;

    #[test]
    fn a_draft_is_marked_in_any_spelling_of_its_generator() {
        for text in [
            "---\ndraft: true\n---\n",
            "+++\ntitle = \"a\"\ndraft = true\n+++",
            "---\ndate created: 1\nPublish: \"false\"\n---\n",
            "\n--- \n# later\npublished: no # not yet\n---\n",
        ] {
            assert!(Header::of(text).is_of_draft(), "{text}");
        }
        for text in ["---\ndraft: false\n---\n", "draft: true\n", "---\npublished: 2024-01-01\n---\ndraft: true"] {
            assert!(!Header::of(text).is_of_draft(), "{text}");
        }
    }
}
