//! Tells the site's own files apart by their text.

use super::{backup, kinds::labs};
use crate::session;
use protocol::Session;

/// What a file is.
#[derive(Debug, PartialEq)]
pub enum Sort {
    Backup,
    Progress,
    Lab,
    Session(Box<Session>),
    /// With the reason why it is none of these.
    Other(String),
}

pub fn sort_of(text: &str) -> Sort {
    match text.trim_start().lines().next().unwrap_or_default().trim_end() {
        backup::HEAD => Sort::Backup,
        labs::HEAD => Sort::Progress,
        "---" if text.lines().any(|line| line.starts_with("title:")) => Sort::Lab,
        head if head.starts_with("kubarium-") => Sort::Other("it needs a later version of this site".to_owned()),
        _ => match session::from_text(text) {
            Ok(session) => Sort::Session(Box::new(session)),
            Err(reason) if reason == session::NO_SESSION => {
                Sort::Other("it is not a progress file, a backup or a lab, and not a stored cluster either".to_owned())
            }
            Err(reason) => Sort::Other(reason),
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_of_the_sites_files_is_recognized() {
        let session = Session::fresh(u64::MAX, protocol::Setup::default());
        let text = session::to_text(&session);
        assert_eq!(sort_of(&format!("{}\r\n{}\r\n", &text[..9], &text[9..])), Sort::Session(Box::new(session)));
        assert_eq!(sort_of("kubarium-backup 1\r\nvalue a b"), Sort::Backup);
        assert_eq!(sort_of("\nkubarium-progress 1\n"), Sort::Progress);
        assert_eq!(sort_of("---\ntitle: A lab\n---\n"), Sort::Lab);
        for (text, part) in [("kubarium-backup 2\n", "later version"), ("---\nkind: Pod\n", "not a stored cluster")] {
            assert!(matches!(sort_of(text), Sort::Other(reason) if reason.contains(part)), "{text}");
        }
    }
}
