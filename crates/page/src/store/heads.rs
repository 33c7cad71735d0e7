//! What a page needs while it starts, in `localStorage`.
//!
//! A *head* is a session without its inputs. With it, the page is built for the right world before the database answers.

use super::draft::Unreadable;
use super::kinds::lab_exam;
use super::{Browser, Draft, Entry, Kind, Origin, Records, Store, outbox};
use crate::session;
use protocol::Session;

/// The head of the session that the tab shows, and of the one that it returns to after a lab.
pub const CURRENT: &str = "kubarium.current";
pub const OWN: &str = "kubarium.own";
/// Where the releases 899eb4f and 0d361efc stored sessions, and whether they were open: the learner's own, the lab's, the
/// one that was put aside, and one that could not be opened.
const OLD: [(&str, bool); 4] = [
    ("kubarium.session", true),
    ("kubarium.session.lab", true),
    ("kubarium.session.damaged", false),
    ("kubarium.session.unread", false),
];

/// The head under a key, with its entry.
pub fn read(store: &Store<impl Browser>, key: &str) -> Option<(Entry, Session)> {
    let value = store.browser.get_for_tab(key)?;
    let (entry, _, text) = outbox::from_value(&value)?;
    Some((entry, session::from_text(text).ok()?))
}

/// Makes a session the current one, and the one to return to if it is no lab. `None` stands for the first world.
pub fn write(store: &Store<impl Browser>, head: Option<(&Entry, &Session)>) {
    let value = head.map(|(entry, session)| {
        let head = Session { lab: session.lab.clone(), ..Session::fresh(session.seed, session.setup) };
        outbox::to_value(entry, None, &session::to_text(&head))
    });
    store.browser.set_for_tab(CURRENT, value.as_deref());
    if head.is_none_or(|(_, session)| session.lab.is_none()) {
        store.browser.set_for_tab(OWN, value.as_deref());
    }
}

/// Takes the sessions of the first two releases into the outbox; those that were open become the current ones. Returns
/// such a one if it is damaged.
pub fn move_in(store: &Store<impl Browser>) -> Option<Unreadable> {
    let mut damaged = None;
    for (key, was_open) in OLD {
        let Some(text) = store.browser.get(key) else { continue };
        let entry = store.new_entry("A session that cannot be read".to_owned(), Origin::Own);
        let mut draft = Draft::of_text(entry, &text, None);
        match &draft.course {
            Err(unreadable) if was_open => damaged = Some(unreadable.clone()),
            Err(_) => {}
            Ok(course) => {
                let (entry, session) = (&mut draft.entry, course.session());
                entry.name = session::name(session);
                (entry.id, entry.origin) = match &session.lab {
                    Some(lab) if was_open => place_of_lab(store, &lab.name, entry.changed_at),
                    // Two tabs may move it at the same time.
                    _ => (format!("{:x}", entry.digest.0), Origin::Own),
                };
                if was_open {
                    write(store, Some((entry, session)));
                }
            }
        }
        store.adopt(draft, key.to_owned());
    }
    damaged
}

/// The open lab may be a task of a running exam.
fn place_of_lab(store: &dyn Records, lab: &str, now: u64) -> (String, Origin) {
    match lab_exam::parse(&store.record(Kind::LabExam)) {
        Some(exam) if exam.ends_at > now && exam.tasks.iter().any(|task| task.lab == lab) => {
            (exam.session(lab), Origin::Exam)
        }
        _ => (format!("lab/{lab}"), Origin::Lab),
    }
}
