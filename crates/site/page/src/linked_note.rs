//! A note that a shared link takes along, after its session.

use crate::session::LINK_BYTES;
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};

/// What comes between the session and the note. Earlier releases ignore it, and open the session alone.
const SEPARATOR: &str = "&note=";
/// The most bytes of a file's name, and of its text as in a drop.
const NAME_MAX: usize = 255;
const TEXT_MAX: usize = 2 << 20;

/// A file of notes, without its folder and its pictures.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LinkedNote {
    pub name: String,
    pub text: String,
}

/// The encoded note in the part of a link after `#`, if it has one.
pub fn in_fragment(fragment: &str) -> Option<&str> {
    let (_, rest) = fragment.split_once(SEPARATOR)?;
    // Mail and chat programs take the punctuation after a link for a part of it.
    rest.split(|letter: char| !letter.is_ascii_alphanumeric() && !matches!(letter, '-' | '_')).next()
}

impl LinkedNote {
    /// The text to append to a session's link; `None` if the note is too long for that.
    pub fn to_suffix(&self) -> Option<String> {
        let encoded = URL_SAFE_NO_PAD.encode(gzip::gzip(format!("{}/{}", self.name, self.text).as_bytes()));
        (encoded.len() <= LINK_BYTES).then(|| format!("{SEPARATOR}{encoded}"))
    }

    /// Reads the result of [`in_fragment`], which is untrusted input; `None` if it is damaged or too large.
    pub fn decode(encoded: &str) -> Option<Self> {
        let packed = URL_SAFE_NO_PAD.decode(Some(encoded).filter(|encoded| encoded.len() <= LINK_BYTES)?).ok()?;
        let plain = String::from_utf8(gzip::gunzip(&packed)?).ok()?;
        let (name, text) = plain.split_once('/')?;
        let is_valid = (1..=NAME_MAX).contains(&name.len()) && text.len() <= TEXT_MAX;
        is_valid.then(|| Self { name: name.to_owned(), text: text.to_owned() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn through_link(name: &str, text: &str) -> Option<LinkedNote> {
        let suffix = LinkedNote { name: name.to_owned(), text: text.to_owned() }.to_suffix().unwrap();
        LinkedNote::decode(in_fragment(&format!("s=abc{suffix}).")).unwrap())
    }

    #[test]
    fn a_note_survives_a_link_in_a_sentence() {
        let note = through_link("Über.md", "# a/b").unwrap();
        assert_eq!((note.name.as_str(), note.text.as_str()), ("Über.md", "# a/b"));
    }

    #[test]
    fn a_damaged_or_oversized_note_is_refused() {
        assert_eq!(through_link("a.md", &"x".repeat(TEXT_MAX + 1)), None);
        assert_eq!(through_link("", "text"), None);
        assert_eq!(LinkedNote::decode("H4sIAAAA"), None);
    }
}
