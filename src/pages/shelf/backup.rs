//! Everything that the browser has stored, as one file. It is text with a line for each thing:
//! `session ENTRY TEXT` or `value KEY TEXT`, where all but the key is in base64.

use crate::link::{
    library::{Draft, Entry, Origin},
    session,
};
use base64::{Engine, engine::general_purpose::STANDARD};

pub const FILE: &str = "kubarium-backup.txt";
const HEAD: &str = "kubarium-backup 1";
/// The largest file, in bytes.
pub const BYTES_MAX: usize = 256 << 20;
/// The keys of `localStorage` that belong to it.
pub const PROGRESS: &str = "kubarium.progress";
pub const VALUES: [&str; 7] = [
    PROGRESS,
    crate::link::progress::record::KEY,
    crate::pages::practice::incidents::KEY,
    "kubarium.exam",
    "kubarium.exams",
    "kubarium.labs",
    "kubarium.theme",
];

#[derive(Debug, Default, PartialEq, Eq)]
pub struct Backup {
    pub sessions: Vec<Draft>,
    pub values: Vec<(&'static str, String)>,
}

impl Backup {
    pub fn to_text(&self) -> String {
        let mut text = format!("{HEAD}\n");
        for draft in &self.sessions {
            let entry = STANDARD.encode(protocol::encode(&draft.entry).unwrap_or_default());
            let is_damaged = draft.entry.origin == Origin::Damaged;
            let session = if is_damaged { STANDARD.encode(&*draft.text) } else { draft.text.to_string() };
            text += &format!("session {entry} {session}\n");
        }
        for (key, value) in &self.values {
            text += &format!("value {key} {}\n", STANDARD.encode(value));
        }
        text
    }

    /// Reads a file, which is untrusted input; `None` if it is another kind of file.
    pub fn read(text: &str) -> Option<Result<Self, String>> {
        let mut lines = text.lines();
        lines.next().filter(|first| first.trim() == HEAD)?;
        let mut backup = Self::default();
        for (at, line) in lines.enumerate().filter(|(_, line)| !line.trim().is_empty()) {
            if backup.add(line).is_none() {
                return Some(Err(format!("line {} is damaged", at + 2)));
            }
        }
        Some(Ok(backup))
    }

    fn add(&mut self, line: &str) -> Option<()> {
        let decoded = |text: &str| String::from_utf8(STANDARD.decode(text).ok()?).ok();
        let (kind, rest) = line.split_once(' ')?;
        let (first, text) = rest.split_once(' ')?;
        if kind == "value" {
            // A later release may store more.
            self.values.extend(VALUES.into_iter().find(|key| *key == first).zip(Some(decoded(text)?)));
        } else if kind == "session" {
            let mut entry: Entry = protocol::decode(&STANDARD.decode(first).ok()?).ok()?;
            let text = if entry.origin == Origin::Damaged { decoded(text)? } else { text.to_owned() };
            if entry.origin != Origin::Damaged {
                let session = session::from_text(&text).ok()?;
                (entry.inputs, entry.digest) = (session.log.len() as u32, session.digest());
            }
            self.sessions.push(Draft {
                entry: Entry { size: text.len() as u64, ..entry },
                text: text.into(),
                base: None,
            });
        }
        Some(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::{Session, Setup};

    #[test]
    fn a_backup_is_read_again() {
        let session = Session::fresh(1, Setup::default());
        let draft = |origin, text: String| {
            let entry = Entry::new(Some("a b".into()), "two\nlines".into(), origin);
            let entry = Entry { digest: session.digest(), size: text.len() as u64, ..entry };
            Draft { entry, text: text.into(), base: None }
        };
        let text = session::to_text(&session).expect("plain data can be written");
        let sessions = vec![draft(Origin::Own, text), draft(Origin::Damaged, "no\nsession".into())];
        let backup = Backup { sessions, values: vec![(PROGRESS, "one\ntwo".into())] };
        let text = backup.to_text();
        assert_eq!(Backup::read(&text), Some(Ok(backup)));
        assert_eq!(Backup::read(&text.replacen(" Bg", " ", 1)), Some(Err("line 2 is damaged".into())));
        assert_eq!(Backup::read("kubarium-progress 1\n"), None);
    }

    #[test]
    fn a_backup_sets_only_known_keys() {
        assert_eq!(Backup::read("kubarium-backup 1\nvalue other YQ==\n"), Some(Ok(Backup::default())));
    }
}
