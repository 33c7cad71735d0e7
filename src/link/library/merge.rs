//! Decides what a write does if another tab has written the same session.

use super::{Draft, Entry};
use crate::link::session;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Merge {
    Replace,
    /// The draft has no inputs of its own.
    Skip,
    /// Each has inputs that the other lacks.
    KeepBoth,
}

pub fn of(draft: &Draft, stored: &Entry) -> Merge {
    let continues = || {
        let session = session::from_text(&draft.text);
        session.is_ok_and(|session| session.digest_at(stored.inputs as usize) == Some(stored.digest))
    };
    match draft.base {
        _ if draft.entry.digest == stored.digest => Merge::Replace,
        Some(base) if base == stored.digest => Merge::Replace,
        Some(base) if base == draft.entry.digest => Merge::Skip,
        _ if continues() => Merge::Replace,
        _ => Merge::KeepBoth,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::link::library::Origin;
    use protocol::{Input, Logged, Session, Setup, TerminalId};

    /// A draft with one input for each letter.
    fn draft(letters: &str) -> Draft {
        let submit = |letter: char| Input::Submit { terminal: TerminalId(0), text: letter.into() };
        let log = letters.chars().map(|letter| Logged { at: 0, input: submit(letter) }).collect();
        let session = Session { log, ..Session::fresh(1, Setup::default()) };
        let entry = Entry::new(Some("id".into()), String::new(), Origin::Own);
        let entry = Entry { inputs: letters.len() as u32, digest: session.digest(), ..entry };
        Draft { entry, text: session::to_text(&session).expect("plain data can be written").into(), base: None }
    }

    #[test]
    fn no_tab_replaces_the_inputs_of_another() {
        for (base, own, stored, expected) in [
            ("a", "ab", "a", Merge::Replace),
            // This tab has gone back.
            ("ab", "a", "ab", Merge::Replace),
            // A write of this tab has arrived after the page was closed.
            ("a", "abc", "ab", Merge::Replace),
            // The other tab has typed, or has gone back.
            ("a", "a", "ab", Merge::Skip),
            ("ab", "ab", "a", Merge::Skip),
            ("a", "ac", "ab", Merge::KeepBoth),
            ("ab", "a", "abc", Merge::KeepBoth),
        ] {
            let own_draft = Draft { base: Some(draft(base).entry.digest), ..draft(own) };
            assert_eq!(of(&own_draft, &draft(stored).entry), expected, "{base} {own} {stored}");
        }
    }
}
