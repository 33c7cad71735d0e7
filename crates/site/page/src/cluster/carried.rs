//! The file that goes on with you from one chapter to the next (`carry` in the header of a note).
//!
//! Each chapter in which you work keeps the file's latest content in its session. A chapter that you have not touched
//! reads that from the store before it begins, so the earlier cluster need not be open. [`super::fitting`] puts it in.

use super::keeper::Standing;
use super::worker::Worker;
use super::{Book, Cluster, Phase};
use crate::files::HOME;
use crate::provenance::Section;
use crate::store::{Browser, Store};
use protocol::files::{Bytes, FileAnswer, FileQuery, OwnFile};
use protocol::objects::Packed;
use protocol::{Session, ToWorld};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::sync::Arc;

/// No other question about files uses it.
pub(super) const QUERY_ID: u64 = u64::MAX - 1;
/// The most bytes of a file that goes on. It is part of a session's head, and of one line in the next log.
const BYTES_MAX: usize = 32 << 10;

/// The file as you have left it in a chapter.
#[derive(PartialEq, Eq, Serialize, Deserialize)]
struct LatestFile(Vec<u8>);

impl Section for LatestFile {
    const TAG: u32 = 40;
}

/// Whether the file has since grown beyond [`BYTES_MAX`], so that the [`LatestFile`] is outdated.
#[derive(Serialize, Deserialize)]
struct IsTooLarge(bool);

impl Section for IsTooLarge {
    const TAG: u32 = 42;
}

fn is_too_large(session: &Session) -> bool {
    matches!(IsTooLarge::read(session), Some(IsTooLarge(true)))
}

/// The file with which a chapter has begun.
#[derive(Serialize, Deserialize)]
pub(super) struct FirstFile {
    pub origin: Origin,
    /// The [digest](Offer::digest) of what the earlier chapters had then.
    pub offer: Option<[u8; 32]>,
}

impl Section for FirstFile {
    const TAG: u32 = 41;
}

/// Whose file that is, and why. It is stored: add variants at the end.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Origin {
    /// The story has no such file yet.
    Absent,
    Yours,
    /// The author's, because you have none.
    Authors,
    /// The author's, because yours lacks the steps that you have skipped.
    Skipped,
    /// The author's, because the chapter's solutions fail on yours.
    Unfit,
    /// The author's, because yours is too large to carry.
    TooLarge,
}

/// What the earlier chapters have for this one.
#[derive(Clone, Debug, Default)]
pub(super) enum Offer {
    #[default]
    Nothing,
    /// Your file from the end of the chapter before it.
    Sequel(Vec<u8>),
    /// Your file from any earlier moment.
    Skipped(Vec<u8>),
    /// Your latest file is too large to carry.
    TooLarge,
}

impl Offer {
    /// Tells one offer from another; `None` if it is no reason to begin a chapter again.
    pub fn digest(&self) -> Option<[u8; 32]> {
        match self {
            Self::Sequel(content) => Some(Sha256::digest(content).into()),
            Self::TooLarge => Some([0; 32]),
            Self::Nothing | Self::Skipped(_) => None,
        }
    }
}

/// A chapter that waits for its offer.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Heir {
    book: Arc<Book>,
    chapter: usize,
}

impl Heir {
    /// Finds the latest file in the earlier chapters.
    pub async fn read_offer(&self, store: &Store<impl Browser>) -> Offer {
        for earlier in (0..self.chapter).rev() {
            // A chapter that cannot be read has no file, and the card then says that you get the author's.
            if let Ok(Some(head)) = store.head(&self.book.stored_id(earlier)).await
                && let Some(offer) = self.offer_of(earlier, &head)
            {
                return offer;
            }
        }
        Offer::Nothing
    }

    /// The same without the database, which an embedded page does not use.
    pub fn posted_offer(&self, store: &Store<impl Browser>) -> Offer {
        let of_chapter = |earlier| self.offer_of(earlier, store.posted(&self.book.stored_id(earlier))?.session()?);
        (0..self.chapter).rev().find_map(of_chapter).unwrap_or_default()
    }

    fn offer_of(&self, earlier: usize, session: &Session) -> Option<Offer> {
        if is_too_large(session) {
            return Some(Offer::TooLarge);
        }
        let LatestFile(content) = LatestFile::read(session)?;
        let last_step = &self.book.tasks[self.book.chapters[earlier].steps.end - 1];
        let is_sequel = earlier + 1 == self.chapter && crate::moved::ticks(session, &last_step.id) > 0;
        Some(if is_sequel { Offer::Sequel(content) } else { Offer::Skipped(content) })
    }
}

impl<B: Browser> Cluster<'_, B> {
    /// The name of the file that the open chapter carries.
    pub(super) fn carried_file(&self) -> Option<String> {
        self.chapter()?.0.carried_file.clone()
    }

    /// What the card says if the open chapter has not begun with your file. It has code between backticks.
    pub(crate) fn remark_on_file(&self) -> Option<String> {
        let name = self.carried_file()?;
        let reason = match FirstFile::read(self.session())?.origin {
            Origin::Absent | Origin::Yours => return None,
            Origin::Authors => return Some(format!("This chapter begins with our `{name}`.")),
            Origin::TooLarge => {
                return Some(format!(
                    "This chapter begins with our `{name}`, because yours is larger than {} KiB. Yours stays in the \
                    chapter in which you wrote it.",
                    BYTES_MAX >> 10
                ));
            }
            Origin::Skipped => "you have not finished the one before it",
            Origin::Unfit => "its steps would not work with yours",
        };
        Some(format!("This chapter begins with our `{name}`, because {reason}. Yours is in `~/earlier`."))
    }

    /// The open chapter, if its world cannot start before the store has returned the offer.
    pub(super) fn heir(&self) -> Option<Heir> {
        let (book, chapter) = self.chapter()?;
        let may_inherit = book.carried_file.is_some() && chapter > 0 && !self.is_touched();
        (may_inherit && self.run.offer.is_none()).then_some(Heir { book, chapter })
    }

    /// Takes the offer for a chapter. One that you have only looked at begins again with a newer file.
    pub(super) fn take_offer(&mut self, heir: &Heir, offer: Offer) {
        let is_waiting = matches!(self.worker, Worker::Idle(_)) && self.keeper.standing != Standing::Awaited;
        if !is_waiting || self.heir().as_ref() != Some(heir) {
            return;
        }

        let is_newer =
            offer.digest().is_some_and(|new| FirstFile::read(self.session()).and_then(|it| it.offer) != Some(new));
        if is_newer && self.keeper.may_write() && self.entry().id == heir.book.stored_id(heir.chapter) {
            self.keeper.replace(heir.book.first_session(Some(heir.chapter)));
        }
        self.run.offer = Some(offer);
        self.start_session();
    }

    /// Your version of the file, for `~/earlier`, if the open chapter has begun with the author's.
    pub(super) fn unused_file(&self) -> Option<OwnFile> {
        let Some(Offer::Sequel(content) | Offer::Skipped(content)) = &self.run.offer else { return None };
        let is_unused = matches!(FirstFile::read(self.session())?.origin, Origin::Skipped | Origin::Unfit);

        let file = OwnFile { path: self.carried_file()?, mode: 0o644, content: Bytes(content.as_slice().into()) };
        (is_unused && self.keeper.may_write()).then_some(file)
    }

    /// Asks the world for the file, which may have changed.
    pub(super) fn follow_carried_file(&mut self) {
        if let Some(name) = self.carried_file().filter(|_| self.is_touched()) {
            let query = FileQuery::Read(format!("{HOME}/{name}"));
            self.send(ToWorld::Files { id: QUERY_ID, query: Packed::of(&query) });
        }
    }

    /// Takes the world's answer. A file that is gone keeps its last content.
    pub(super) fn receive_carried_file(&mut self, answer: &FileAnswer) {
        let FileAnswer::Content(Bytes(content)) = answer else { return };
        if self.state.phase != Phase::Ready {
            return;
        }

        let fits = content.len() <= BYTES_MAX;
        if fits == is_too_large(self.session()) {
            self.keeper.record.write_section(&IsTooLarge(!fits));
            self.store_soon();
        }
        if !fits {
            return;
        }

        let latest = LatestFile(content.to_vec());
        if LatestFile::read(self.session()).as_ref() != Some(&latest) {
            self.keeper.record.write_section(&latest);
            self.store_soon();
        }
    }
}
