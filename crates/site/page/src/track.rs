//! The way through the course: the one thing that comes after each page, and what following a link records.

mod advice;
mod continuation;
pub mod etcd_way;
mod history;

pub use advice::Gap;
pub(crate) use advice::missed_tasks;
pub use continuation::{Position, Vantage};
pub use history::{Course, History, Standing, TrackProgress};

use crate::store::kinds::learning::{Level, Record};
use lesson::track::{Item, Outline};

/// The ID of the heading on Learn below which you choose a track.
pub const CHOOSE: &str = "choose";
/// The IDs of any mock exam and of any incident in the learner's [work](Record::worked).
pub(crate) const MOCK_EXAM: &str = "exam/mock";
pub(crate) const INCIDENT: &str = "incidents/latest";

/// What following a link changes in the learner's record.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Following {
    /// The track that the learner follows from then on, with the ID and the title of the item that they open.
    opens: Option<(String, (String, String))>,
    /// The ID of the page that they leave. Going on proves no more than that they have seen it.
    seen: Option<String>,
}

impl Following {
    /// A link to an item chooses its track.
    pub fn item(track: &Outline, item: &Item) -> Self {
        let page = page_of(&item.id).to_owned();
        Self { opens: Some((track.slug.clone(), (page, item.title.clone()))), seen: None }
    }

    /// The slug of the track that it chooses.
    pub fn track(&self) -> Option<&String> {
        self.opens.as_ref().map(|(track, _)| track)
    }

    pub fn apply(&self, record: &mut Record) {
        if let Some((track, item)) = &self.opens {
            record.track.clone_from(track);
            record.last = Some(item.clone());
            record.work_on(&item.0);
        }
        if let Some(id) = &self.seen {
            record.levels.reach(id, Level::Seen);
        }
    }
}

/// A link to the next thing to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lead {
    /// Below the site's base.
    pub address: String,
    /// The small line above the title.
    pub reason: String,
    pub title: String,
    pub following: Following,
}

impl Lead {
    /// A link that records nothing.
    pub fn new(address: &str, reason: &str, title: &str) -> Self {
        Self { address: address.into(), reason: reason.into(), title: title.into(), following: Following::default() }
    }
}

/// An address without its query and its part after `#`.
pub(crate) fn page_of(address: &str) -> &str {
    address.split_once(['?', '#']).map_or(address, |(page, _)| page)
}

/// Whether a track has the page with this ID, or a chapter of it.
fn has_page(track: &Outline, id: &str) -> bool {
    track.items.iter().any(|item| page_of(&item.id) == id)
}

/// The address of a track's own page.
pub fn address_of(track: &Outline) -> String {
    if etcd_way::is(track) { lesson::site::ETCD.path.to_owned() } else { format!("tracks/{}", track.slug) }
}
