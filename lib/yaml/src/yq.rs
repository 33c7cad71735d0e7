//! Reads and writes YAML like `mikefarah/yq`: keys keep their order, and as in YAML 1.2, words such as `y` and `on` are
//! strings.

use json::Value;
use std::collections::BTreeSet;

/// Those of these words that a text has in quotes. They have to keep their quotes, and the others have to stay without,
/// because kubectl reads an unquoted `yes` as `true`.
#[derive(Default)]
pub struct Quoted(BTreeSet<(Option<String>, String)>);

/// Where a word is in a document.
#[derive(Clone, Copy)]
pub(crate) enum Place<'a> {
    Key,
    /// In the value of the key with this name.
    Under(&'a str),
}

impl Place<'_> {
    fn key(self) -> Option<String> {
        if let Self::Under(key) = self { Some(key.to_owned()) } else { None }
    }
}

impl Quoted {
    pub(crate) fn insert(&mut self, place: Place, word: &str) {
        self.0.insert((place.key(), word.to_owned()));
    }

    pub(crate) fn contains(&self, place: Place, word: &str) -> bool {
        self.0.contains(&(place.key(), word.to_owned()))
    }
}

/// Whether a word is a boolean in YAML 1.1, but a string in YAML 1.2.
pub(crate) fn is_old_boolean(word: &str) -> bool {
    word.len() <= 3 && matches!(crate::scalar::resolve(word), Value::Bool(_))
}

/// Parses the documents of a stream.
///
/// # Errors
/// As for [`documents`](crate::documents).
pub fn documents(text: &str) -> Result<(Vec<Value>, Quoted), String> {
    let mut quoted = Quoted::default();
    match crate::read::read_stream(text, Some(&mut quoted)) {
        (found, None) => Ok((found, quoted)),
        (_, Some(why)) => Err(why),
    }
}

/// Formats a document, which ends with a line break.
pub fn write(value: &Value, quoted: &Quoted) -> String {
    crate::write::write_with(value, Some(quoted))
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[test]
    fn keys_keep_their_order_and_words_their_quotes() {
        let text = "z: yes\ny: 1\non:\n- no\n\"n\": true\nvalue: \"yes\"\n";
        let (found, quoted) = documents(text).unwrap();

        assert_eq!(found, [json!({ "z": "yes", "y": 1, "on": ["no"], "n": true, "value": "yes" })]);
        assert_eq!(write(&found[0], &quoted), text);
    }
}
