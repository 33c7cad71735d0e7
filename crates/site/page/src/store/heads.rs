//! What a page needs while it starts, in `localStorage`.
//!
//! A *head* is a session without its inputs. With it, the page is built for the right world before the database answers.

use super::draft::Unreadable;
use super::{Browser, Draft, Entry, Origin, Store, outbox};
use crate::{route::Route, session};
use protocol::Session;
use protocol::revision::Revision;

/// A place for one head.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Slot {
    /// The session that the tab shows.
    Current,
    /// The one that it returns to after an exercise.
    Own,
    // The others are those that each kind of page returns to.
    Etcd,
    Kubernetes,
    Lab,
    Incident,
    ExamTask,
    TrialTask,
    OwnNotes,
}

impl Slot {
    /// Whether a session can be your etcd, your Kubernetes or the one beside your notes; `None` if it belongs to one page.
    pub fn of_own(entry: &Entry, session: &Session) -> Option<Self> {
        if session.lab.is_some() || entry.id.starts_with(OF_PAGE) {
            return None;
        }
        if session.has_add_ons() {
            return Some(Self::OwnNotes);
        }
        Some(if session.setup.nodes().is_some() { Self::Kubernetes } else { Self::Etcd })
    }
}

/// What the id of a page's dedicated cluster has before the page's path.
pub const OF_PAGE: &str = "page/";

/// The key of each slot, in the order of the enum.
const KEYS: [(Slot, &str); 9] = [
    (Slot::Current, "kubarium.current"),
    (Slot::Own, "kubarium.own"),
    (Slot::Etcd, "kubarium.head.etcd"),
    (Slot::Kubernetes, "kubarium.head.kubernetes"),
    (Slot::Lab, "kubarium.head.lab"),
    (Slot::Incident, "kubarium.head.incident"),
    (Slot::ExamTask, "kubarium.head.exam"),
    (Slot::TrialTask, "kubarium.head.trial"),
    (Slot::OwnNotes, "kubarium.head.notes"),
];

/// What a page has written to each slot, which it must find again even if the browser has refused it.
pub(super) type Values = [Option<String>; KEYS.len()];

/// The key for the id of the current session and the path of the page on which the learner has chosen it.
const CHOICE: &str = "kubarium.chosen";
/// The key for the number of unfinished replays, followed by the ID of their session.
const REPLAY: &str = "kubarium.replaying";
/// The key that is set once the page has said that your notes no longer share your Kubernetes.
const TOLD_OF_NOTES: &str = "kubarium.told-of-notes";
/// Where the releases 899eb4f and 0d361efc stored sessions, and whether they were open: the learner's own, the lab's, the
/// one that was put aside, and one that could not be opened.
const OLD: [(&str, bool); 4] = [
    ("kubarium.session", true),
    ("kubarium.session.lab", true),
    ("kubarium.session.damaged", false),
    ("kubarium.session.unread", false),
];

/// Where the releases up to e58ecbd3 had further clusters with Kubernetes, for other pages than the Playground.
const OLD_KUBERNETES: [&str; 3] = ["kubarium.head.website", "kubarium.head.architecture", "kubarium.head.ha"];

/// The head in a slot, with its entry.
pub fn read(store: &Store<impl Browser>, slot: Slot) -> Option<(Entry, Session)> {
    let written = store.heads.borrow()[slot as usize].clone();
    let value = written.or_else(|| store.browser.get_for_tab(KEYS[slot as usize].1))?;
    parse(&value)
}

fn parse(value: &str) -> Option<(Entry, Session)> {
    let (header, text) = outbox::from_value(value)?;
    Some((header.entry, session::from_text(text).ok()?))
}

/// Puts the head of a session into a slot, or empties that.
pub fn write(store: &Store<impl Browser>, slot: Slot, head: Option<(&Entry, &Session)>) {
    let value = head.map(|(entry, session)| {
        let header = outbox::Header { entry: entry.clone(), base: None, unacknowledged: None };
        outbox::to_value(&header, &session::to_text(&session::head(session)))
    });

    store.browser.set_for_tab(KEYS[slot as usize].1, value.as_deref());
    store.heads.borrow_mut()[slot as usize] = value;
}

/// Makes a session the current one, and your etcd or Kubernetes if it belongs to no page.
pub fn write_current(store: &Store<impl Browser>, entry: &Entry, session: &Session) {
    write(store, Slot::Current, Some((entry, session)));
    if let Some(slot) = Slot::of_own(entry, session) {
        write(store, slot, Some((entry, session)));
        write(store, Slot::Own, Some((entry, session)));
    }
}

/// Whether release 0.12 or an earlier one may have had your Kubernetes beside your notes. It is only true once.
pub(crate) fn take_news_of_notes(store: &Store<impl Browser>) -> bool {
    let is_old = |(entry, head): (Entry, Session)| entry.inputs > 0 && head.revision() <= Revision::FOURTH;
    let is_news = read(store, Slot::Kubernetes).is_some_and(is_old) && store.browser.get(TOLD_OF_NOTES).is_none();
    if is_news {
        store.browser.set(TOLD_OF_NOTES, "yes");
    }
    is_news
}

/// Empties the slots that have the session with this id.
pub fn forget(store: &Store<impl Browser>, id: &str) {
    for (slot, _) in KEYS {
        if read(store, slot).is_some_and(|(entry, _)| entry.id == id) {
            write(store, slot, None);
        }
    }
}

/// Notes that a replay of the session with this ID begins. Returns how many before it have never ended: a browser that
/// lacks memory can end a tab without any event, so only this mark tells the next page.
pub(crate) fn begin_replay(store: &Store<impl Browser>, id: &str) -> u32 {
    let mark = store.browser.get(REPLAY).unwrap_or_default();
    let unfinished: u32 = match mark.split_once(' ') {
        Some((count, marked_id)) if marked_id == id => count.parse().unwrap_or(0),
        _ => 0,
    };

    // Without the mark, the next page simply replays again.
    store.browser.set(REPLAY, &format!("{} {id}", unfinished.saturating_add(1)));
    unfinished
}

/// Notes that the page has seen a replay finish or fail, or that you are leaving it.
pub(crate) fn end_replay(store: &Store<impl Browser>) {
    store.browser.remove(REPLAY);
}

/// The page on which the learner has chosen a session, if that is the current one.
pub fn read_choice(store: &Store<impl Browser>, id: &str) -> Option<Route> {
    let value = store.browser.get_for_tab(CHOICE)?;
    let route = Route::parse(value.strip_prefix(id)?.strip_prefix('\n')?);
    Some(crate::moved::new_address(&route, "").map_or(route, |(new, _)| new))
}

pub fn write_choice(store: &Store<impl Browser>, id: &str, page: Option<&Route>) {
    store.browser.set_for_tab(CHOICE, page.map(|page| format!("{id}\n{}", page.path())).as_deref());
}

/// Chooses your etcd and your Kubernetes among the clusters of an earlier release: the one that was open last, and
/// otherwise that of the Playground, the front page or Architecture. The others only lose their heads.
pub fn unite(store: &Store<impl Browser>) {
    let mut had_several = false;
    for key in OLD_KUBERNETES {
        let Some(value) = store.browser.get_for_tab(key) else { continue };
        store.browser.set_for_tab(key, None);
        had_several = true;

        if let (None, Some((entry, head))) = (read(store, Slot::Kubernetes), parse(&value)) {
            write(store, Slot::Kubernetes, Some((&entry, &head)));
        }
    }

    if let Some((entry, head)) = read(store, Slot::Own)
        && let Some(slot) = Slot::of_own(&entry, &head)
        && (had_several || read(store, slot).is_none())
    {
        write(store, slot, Some((&entry, &head)));
    }
}

/// Takes the sessions of the first two releases into the outbox; those that were open become the current ones. Returns
/// such a one if it is damaged.
pub fn move_in(store: &Store<impl Browser>) -> Option<Unreadable> {
    let mut damaged = None;
    for (key, was_open) in OLD {
        let Some(text) = store.browser.get(key) else { continue };
        let entry = store.new_entry("A cluster that cannot be read".to_owned(), Origin::Own);
        let mut draft = Draft::of_text(entry, &text, None);
        match &draft.course {
            Err(unreadable) if was_open => damaged = Some(unreadable.clone()),
            Err(_) => {}
            Ok(course) => {
                let (entry, session) = (&mut draft.entry, course.session());
                entry.name = session::name(session);
                (entry.id, entry.origin) = match &session.lab {
                    Some(lab) if was_open => (format!("lab/{}", lab.name), Origin::Lab),
                    // Two tabs may move it at the same time.
                    _ => (format!("{:x}", entry.digest.0), Origin::Own),
                };
                if was_open {
                    write_current(store, entry, session);
                }
            }
        }
        store.adopt(draft, key.to_owned());
    }
    damaged
}
