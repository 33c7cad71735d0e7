//! Pieces of sentences and command lines.

/// `1 pod`, `2 pods`.
pub fn count(number: u32, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

/// A word for the shell. The name of a role can contain almost anything.
pub fn quoted(word: &str) -> String {
    let is_plain = word.chars().all(|letter| letter.is_ascii_alphanumeric() || "-_.:/".contains(letter));
    if is_plain { word.to_owned() } else { format!("'{}'", word.replace('\'', "'\\''")) }
}

/// Takes the place of the day on which a drill or a question comes back.
pub const NOT_STORED: &str = "Your progress could not be saved, because this browser’s storage is full or turned off. It lasts until you close this tab.";
