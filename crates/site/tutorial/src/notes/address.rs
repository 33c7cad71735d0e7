//! The place in the notes that the part of an address after `#` names.

use lesson::site::YOUR_NOTES;

const EXAMPLE: &str = "example";
const LINKED: &str = "shared";
/// The beginning of the ID of each heading.
const HEADING: &str = "section-";

/// A page among the learner's notes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Address {
    /// The list of all notes.
    #[default]
    Start,
    Example,
    /// The note that has come with a shared link.
    Linked,
    /// A file or a folder. The anchor of a heading may be empty.
    Path {
        path: String,
        anchor: String,
    },
}

impl Address {
    /// The top of a file or a folder.
    pub fn of(path: &str) -> Self {
        Self::Path { path: path.to_owned(), anchor: String::new() }
    }

    /// Reads the part after `#`; `None` if that is about something else, such as a link that skips to the console.
    pub fn parse(fragment: &str) -> Option<Self> {
        match fragment {
            "" => Some(Self::Start),
            EXAMPLE => Some(Self::Example),
            LINKED => Some(Self::Linked),
            _ => {
                let place = fragment.strip_prefix('/')?;
                let (path, anchor) = place.split_once(':').unwrap_or((place, ""));
                Some(Self::Path { path: decoded(path), anchor: decoded(anchor) })
            }
        }
    }

    /// The part after `#`.
    pub fn fragment(&self) -> String {
        match self {
            Self::Start => String::new(),
            Self::Example => EXAMPLE.to_owned(),
            Self::Linked => LINKED.to_owned(),
            Self::Path { path, anchor } if anchor.is_empty() => format!("/{}", encoded(path)),
            Self::Path { path, anchor } => format!("/{}:{}", encoded(path), encoded(anchor)),
        }
    }

    /// The address below the site's base. It needs no escaping in HTML.
    pub fn href(&self) -> String {
        format!("{}#{}", YOUR_NOTES.path, self.fragment()).trim_end_matches('#').to_owned()
    }
}

/// The anchor for the words of a heading, or for a link to it. Editors differ in how they join the words.
pub(super) fn anchor(words: &str) -> String {
    words.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

/// The ID of a heading's element, which cannot be that of another element of the site.
pub fn heading_id(anchor: &str) -> String {
    format!("{HEADING}{anchor}")
}

/// The anchor that the part after `#` names in the address of a [hosted](super::hosted) note.
pub fn anchor_in(fragment: &str) -> String {
    anchor(&decoded(fragment.strip_prefix(HEADING).unwrap_or(fragment)))
}

pub(super) fn encoded(text: &str) -> String {
    let mut result = String::new();
    for byte in text.bytes() {
        if byte.is_ascii_alphanumeric() || b"-._/".contains(&byte) {
            result.push(byte.into());
        } else {
            result += &format!("%{byte:02X}");
        }
    }
    result
}

/// Replaces percent escapes. A `%` that begins none stays.
pub(super) fn decoded(text: &str) -> String {
    let mut parts = text.split('%');
    let mut bytes = parts.next().unwrap_or_default().as_bytes().to_vec();
    for part in parts {
        match part.get(..2).and_then(|digits| u8::from_str_radix(digits, 16).ok()) {
            Some(byte) => bytes.extend([byte].iter().chain(&part.as_bytes()[2..])),
            None => bytes.extend(b"%".iter().chain(part.as_bytes())),
        }
    }
    String::from_utf8_lossy(&bytes).into_owned()
}
