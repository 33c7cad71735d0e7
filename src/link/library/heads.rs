//! The library's values in `localStorage`, which a page can read while it starts and write while it closes.
//!
//! A *head* is a session without its inputs. With it, the page is built for the right world before the database answers.

use super::{Draft, Entry, Origin};
use crate::base::storage;
use crate::link::session;
use base64::{Engine, engine::general_purpose::STANDARD};
use protocol::{Digest, Session};

/// The head of the session that the tab shows, and of the one that it returns to after a lab.
pub const CURRENT: &str = "kubarium.current";
pub const OWN: &str = "kubarium.own";
/// The prefix of drafts that a page could not write any more.
const UNSAVED: &str = "kubarium.unsaved.";
/// Where the releases 899eb4f and 0d361efc stored sessions: the learner's own, the lab's, the one that was put aside, and
/// one that could not be opened.
const OLD: [&str; 4] =
    ["kubarium.session", "kubarium.session.lab", "kubarium.session.damaged", "kubarium.session.unread"];

/// A draft in `localStorage`, with the key to remove once it is written.
pub type Left = (Draft, String);

fn to_text(draft: &Draft) -> String {
    format!("{}\n{}", STANDARD.encode(protocol::encode(&(&draft.entry, draft.base)).unwrap_or_default()), draft.text)
}

fn from_text(text: &str) -> Option<Draft> {
    let (first, text) = text.split_once('\n')?;
    let (entry, base): (Entry, Option<Digest>) = protocol::decode(&STANDARD.decode(first).ok()?).ok()?;
    Some(Draft { entry, text: text.into(), base })
}

/// The session without what happened in it.
fn head_of(session: &Session) -> Session {
    Session { lab: session.lab.clone(), ..Session::fresh(session.seed, session.setup) }
}

pub fn read(key: &str) -> Option<(Entry, Session)> {
    let draft = from_text(&storage::read_for_tab(key)?)?;
    Some((draft.entry, session::from_text(&draft.text).ok()?))
}

/// Makes a session the current one, and the one to return to if it is no lab. `None` stands for the first world.
pub fn write(head: Option<(&Entry, &Session)>) {
    let text = head.and_then(|(entry, session)| {
        let text = session::to_text(&head_of(session)).ok()?.into();
        Some(to_text(&Draft { entry: entry.clone(), text, base: None }))
    });
    storage::set_for_tab(CURRENT, text.as_deref());
    if head.is_none_or(|(_, session)| session.lab.is_none()) {
        storage::set_for_tab(OWN, text.as_deref());
    }
}

/// Leaves a draft for the next page. Returns its key, unless the storage is too small for it.
pub fn leave(draft: &Draft) -> Option<String> {
    let key = format!("{UNSAVED}{}", super::new_id());
    storage::write(&key, &to_text(draft)).then_some(key)
}

/// The drafts that closed pages have left, oldest first.
pub fn left() -> Vec<Left> {
    let mut found: Vec<Left> = Vec::new();
    for key in storage::keys(UNSAVED) {
        let Some(draft) = storage::read(&key).and_then(|text| from_text(&text)) else { continue };
        let at = found.partition_point(|(other, _)| other.entry.changed_at <= draft.entry.changed_at);
        found.insert(at, (draft, key));
    }
    found
}

/// The sessions of earlier releases, whose own and lab's sessions become the current ones. With a damaged one of those
/// comes the reason.
pub fn old() -> Vec<(Left, Option<String>)> {
    let moved = |(at, key): (usize, &str)| {
        let (text, is_current) = (storage::read(key)?, at < 2);
        let session = match session::from_text(&text) {
            Ok(session) => session,
            Err(reason) => {
                let entry = Entry::new(None, "A session that cannot be read".to_owned(), Origin::Damaged);
                return Some(((Draft::of_text(entry, &text), key.to_owned()), is_current.then_some(reason)));
            }
        };
        let entry = match &session.lab {
            Some(lab) if is_current => Entry::new(Some(format!("lab/{}", lab.name)), lab.name.clone(), Origin::Lab),
            // Two tabs may move it at the same time.
            _ => Entry::new(Some(format!("{:x}", session.digest().0)), session::name(&session), Origin::Own),
        };
        let draft = Draft::of(&entry, &session, None).ok()?;
        if is_current {
            write(Some((&draft.entry, &session)));
        }
        Some(((draft, key.to_owned()), None))
    };
    OLD.into_iter().enumerate().filter_map(moved).collect()
}
