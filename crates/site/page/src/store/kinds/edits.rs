//! The changes in the editor of the tab Files that are not saved to the machine. They are [`texts`], each with the id of
//! its session and its path before it.

use super::texts;

const BETWEEN: char = '\u{1f}';

fn in_session<'a>(item: &'a str, session: &str) -> Option<(&'a str, &'a str)> {
    item.strip_prefix(session)?.strip_prefix(BETWEEN)?.split_once(BETWEEN)
}

/// The paths and texts of a session, the latest first. A path has several if two tabs have edited it.
pub fn of(record: &str, session: &str) -> Vec<(String, String)> {
    let found = texts::all(record).filter_map(|item| in_session(item, session));
    found.map(|(path, text)| (path.to_owned(), text.to_owned())).collect()
}

/// Like [`texts::replace`], for a file. `None` stands for no changes.
pub fn replace(record: &str, session: &str, path: &str, before: Option<&str>, after: Option<&str>) -> String {
    let item =
        |text: Option<&str>| text.map_or(String::new(), |text| format!("{session}{BETWEEN}{path}{BETWEEN}{text}"));
    texts::replace(record, &item(before), &item(after))
}

/// The record without the changes in a session.
pub fn without(record: &str, session: &str) -> String {
    texts::join(texts::all(record).filter(|item| in_session(item, session).is_none()))
}
