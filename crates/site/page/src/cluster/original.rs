//! When a session opens differently than it was stored, a copy keeps its log, and a caveat stays with it.

use super::keeper::Standing;
use super::state::Topic;
use super::{Cluster, wording};
use crate::provenance::{Caveat, Section};
use crate::session::{Course, encode};
use crate::sharing::LacksFiles;
use crate::store::{Browser, Draft, Entry, Remark};
use fnv1a::Fnv64;
use protocol::{CommandView, Ended, SESSION_VERSION, Session, TERMINALS_MAX};
use std::sync::Arc;

/// Whether a replay has all inputs and results of the stored session.
fn preserves(replayed: &Course, stored: &Course) -> bool {
    let results = |course: &Course, terminal| -> Vec<Ended> {
        course.session().ended.iter().filter(|ended| ended.terminal.0 == terminal).copied().collect()
    };

    replayed.digest() == stored.digest()
        && (0..TERMINALS_MAX).all(|terminal| results(replayed, terminal).starts_with(&results(stored, terminal)))
}

impl<B: Browser> Cluster<'_, B> {
    /// Continues with the replayed session, which differs from the stored one because another release wrote that.
    pub(super) fn retold(&mut self, session: &Session, differ: &[CommandView]) {
        let stored = self.record().course();
        // A link is its own original, a recovery keeps one itself, and `kubarium up` answers with an unrelated session.
        let is_only_copy = self.keeper.standing == Standing::Current
            && self.keeper.before_recovery.is_none()
            && stored.session().seed == session.seed
            && self.is_touched();

        let mut session = session.clone();
        if let [first, others @ ..] = differ {
            // The trial of a recovery is meant to differ.
            if self.recovery.is_none() {
                let (first_command, others) = (first.text.clone(), others.len());
                match LacksFiles::read(&session) {
                    Some(LacksFiles) => Caveat::MissingFiles { first_command, others }.write(&mut session),
                    None => Caveat::OtherResults { first_command, others }.write(&mut session),
                }
            }
        } else if stored.session().version != SESSION_VERSION {
            Caveat::NoResults.write(&mut session);
        }
        self.keeper.replace(session);

        if is_only_copy && !preserves(&self.record().course(), &stored) {
            self.keep_original(stored, Remark::BeforeUpdate);
        }
        self.store_soon();
    }

    /// Stores a copy with its disks, and the open session only after that.
    pub(super) fn keep_original(&mut self, course: Arc<Course>, remark: Remark) {
        // Another tab, or this one after a reload, makes the same copy.
        let content =
            Fnv64(course.digest().0).bytes(self.entry().id.as_bytes()).bytes(&encode(&course.session().ended));
        let entry = Entry {
            id: format!("{:x}", content.0),
            name: remark.add_to(&self.entry().name),
            ..self.entry().touched(self.store.browser().now())
        };
        self.store.post(Draft { disks: self.keeper.disks.clone(), ..Draft::of(entry, course, None) });

        self.post();
        self.store.write_last(&self.entry().id);
        self.store_soon();
    }

    pub(super) fn show_caveat(&mut self) {
        // The replay has recorded the results without the missing files, so a later difference has another cause.
        self.keeper.record.remove_section::<LacksFiles>();

        if let Some(caveat) = Caveat::read(self.session()).filter(|_| self.recovery.is_none()) {
            self.state.notice = Some(wording::caveat(self.state.notice.take(), &caveat).about(Topic::Caveat));
        }
    }

    /// The learner has dismissed the notice.
    pub(super) fn dismiss_caveat(&mut self) {
        if self.state.notice.as_ref().is_some_and(|notice| notice.topic == Topic::Caveat) {
            self.keeper.record.remove_section::<Caveat>();
            self.store_soon();
        }
    }
}
