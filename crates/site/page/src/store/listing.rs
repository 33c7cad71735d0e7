//! What a list says about the stored sessions beyond their entries, without reading them whole.

use super::attempts::{Ticks, current_id};
use super::tables::{Tables, Trouble};
use super::{Browser, Entry, Store};
use crate::beginning::Beginning;
use crate::provenance::Section;
use protocol::Session;

/// A stored session in a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listed {
    pub entry: Entry,
    /// Only for a cluster of a note.
    pub ticks: Option<Ticks>,
    /// Only for a cluster of a note in chapters.
    pub beginning: Option<Beginning>,
    /// Whether it is an attempt at a note or a lab, but not the current one.
    pub is_put_aside: bool,
}

impl<B: Browser> Store<B> {
    /// Like [`Self::list`]. A session whose beginning cannot be read is listed without ticks.
    pub async fn list_with_ticks(&self) -> (Vec<Listed>, Option<Trouble>) {
        let (entries, mut trouble) = self.list().await;
        let mut all = Vec::new();

        for entry in entries {
            let head = self.head(&entry.id).await.unwrap_or_else(|found| {
                trouble = trouble.or(Some(found).filter(|found| *found != Trouble::Damaged));
                None
            });
            let ticks = head.as_ref().and_then(|head| Ticks::of(&entry, head));
            let beginning = head.as_ref().and_then(Beginning::read);
            let is_put_aside = head.and_then(|head| current_id(&entry, &head)).is_some_and(|id| id != entry.id);
            all.push(Listed { entry, ticks, beginning, is_put_aside });
        }
        (all, trouble)
    }

    /// The world, the ticks and the clock of a session, without its inputs.
    pub(crate) async fn head(&self, id: &str) -> Result<Option<Session>, Trouble> {
        if let Some(draft) = self.unwritten().iter().rfind(|draft| draft.entry.id == id) {
            return Ok(draft.session().map(|session| Session { now: session.now, ..crate::session::head(session) }));
        }
        Tables(self.browser.begin(false).await?).head(id).await
    }

    /// The bytes of a session with its disks.
    pub async fn size(&self, entry: &Entry) -> Result<u64, Trouble> {
        Ok(entry.size + Tables(self.browser.begin(false).await?).disks_size(&entry.id).await?)
    }
}
