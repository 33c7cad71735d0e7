//! Pieces of sentences and command lines.

use std::borrow::Cow;

/// `1 pod`, `2 pods`.
pub fn count(number: u32, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

/// A word for the shell. The name of a role can contain almost anything.
pub fn quoted(word: &str) -> String {
    let is_plain = word.chars().all(|letter| letter.is_ascii_alphanumeric() || "-_.:/".contains(letter));
    if is_plain { word.to_owned() } else { format!("'{}'", word.replace('\'', "'\\''")) }
}

/// A text with escapes such as `\u{202e}` in place of Unicode's explicit directional controls. In a name, one of those
/// would also reverse the page's own words after it, and could disguise the name.
pub fn escape_direction(text: &str) -> Cow<'_, str> {
    let is_control = |letter: char| matches!(letter, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    if !text.contains(is_control) {
        return Cow::Borrowed(text);
    }

    let mut escaped = String::new();
    for letter in text.chars() {
        if is_control(letter) {
            escaped.extend(letter.escape_unicode());
        } else {
            escaped.push(letter);
        }
    }
    Cow::Owned(escaped)
}

/// Takes the place of the day on which a drill or a question comes back.
pub const NOT_STORED: &str = "Your progress could not be saved, because this browser’s storage is full or turned off. It lasts until you close this tab.";
