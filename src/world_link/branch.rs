//! Replaces the current session with another one: a shared session, a saved one, or an earlier state of the same one.
//! The current session is saved before that, and can be restored.

use super::{Keeper, Notice, Phase, WorldLink};
use crate::{dom, session, storage};
use leptos::prelude::{UpdateValue, WithValue};
use protocol::{ClockControl, CommandView, Logged, Session, ToWorld};

/// How long an opened session may take to become ready, in milliseconds.
const PATIENCE: i32 = 120_000;

impl Keeper {
    /// Replaces this session. Returns whether this one was saved for that. If the new one is for a lab, the learner's
    /// own session stays stored, as when a lab is started.
    ///
    /// # Errors
    /// While the learner works on a lab, because there would be two sessions to save.
    fn take_over(&mut self, session: Session) -> Result<bool, String> {
        if let Some(here) = self.lab()
            && session.lab.as_ref().is_none_or(|lab| lab.name != here)
        {
            return Err("you are working on a lab; leave the lab first".to_owned());
        }
        self.store();
        let aside = session.lab.is_none() == self.lab().is_none() && self.put_aside_present();
        self.replace(session);
        Ok(aside)
    }

    /// Saves this session, unless it is unchanged or the saved one is a continuation of it.
    fn put_aside_present(&self) -> bool {
        let worth = self.is_touched() && aside().is_none_or(|aside| !begins(&self.session(), &aside));
        worth && session::to_text(&self.session()).is_ok_and(|text| storage::write(session::KEY_ASIDE, &text))
    }

    /// Goes back to the time before an input, by its index in the log.
    fn rewind(&mut self, input: usize) {
        let whole = self.session();
        let Some(first) = whole.log.get(input) else { return };
        let (mut earlier, at) = (whole.clone(), first.at);
        earlier.cut(input, at);
        self.put_aside_present();
        self.replace(earlier);
    }
}

/// The saved session, if it is valid.
pub fn aside() -> Option<Session> {
    storage::read(session::KEY_ASIDE).and_then(|text| session::from_text(&text).ok())
}

/// Whether `whole` is a continuation of `session`.
fn begins(session: &Session, whole: &Session) -> bool {
    let same = session.seed == whole.seed && session.setup == whole.setup && session.lab == whole.lab;
    same && whole.log.starts_with(&session.log)
}

impl WorldLink {
    /// The inputs of the session, oldest first.
    pub fn inputs(self) -> Vec<Logged> {
        self.session().log
    }

    /// The current session.
    pub fn session(self) -> Session {
        self.inner.with_value(|inner| inner.keeper.session())
    }

    /// The address at which this session can be continued on a page of its own; without the session if it is too long
    /// for a link.
    pub fn address(self) -> String {
        self.router.with_fragment("", &session::to_link(&self.session()).unwrap_or_default())
    }

    /// Continues with the replayed session if it differs from the stored one, which was written by another release.
    /// Names the first command with a different result.
    pub(super) fn retold(self, session: Session, differ: &[CommandView]) {
        self.inner.update_value(|inner| inner.keeper.replace(session));
        let Some(first) = differ.first() else { return };
        let more = match differ.len() {
            1 => String::new(),
            2 => " Another command also differs.".to_owned(),
            count => format!(" {} other commands also differ.", count - 1),
        };
        let text = format!("In this version of the site, the command \"{}\" has a different result.{more}", first.text);
        self.notice.update(|notice| match notice {
            Some(notice) => notice.text = format!("{} {text}", notice.text),
            None => *notice = Some(Notice { text, kept: None }),
        });
    }

    /// Goes back to the time before an input, and pauses there. The later inputs are saved.
    pub fn rewind(self, input: usize) {
        self.inner.update_value(|inner| inner.keeper.rewind(input));
        let text =
            "The cluster is back at this moment, and its clock is paused. Your later inputs were put aside.".to_owned();
        self.notice.set(Some(Notice { text, kept: Some(session::KEY_ASIDE) }));
        self.begin_here();
        // Sent after the session, whose replay continues although the clock is paused.
        self.send(&ToWorld::Clock(ClockControl::Pause));
    }

    /// Opens a session from a link or a file.
    ///
    /// # Errors
    /// If it cannot replace the current one, which is then kept.
    pub fn open_session(self, session: Session) -> Result<(), String> {
        let before = self.session();
        let aside = self
            .inner
            .try_update_value(|inner| inner.keeper.take_over(session))
            .unwrap_or_else(|| Err("the page is closing".to_owned()))?;
        let text = match aside {
            true => "Another session was opened. Your previous one was put aside.",
            false => "Another session was opened.",
        };
        // The first session of an embedded page was chosen by its author, and needs no notice.
        let told = aside || !self.router.embedded;
        self.notice.set(told.then(|| Notice { text: text.to_owned(), kept: aside.then_some(session::KEY_ASIDE) }));
        self.begin_here();
        let begun = self.inner.with_value(|inner| inner.begun);
        dom::after(PATIENCE, move || self.give_up(begun, before));
        Ok(())
    }

    /// Returns to the previous session if the opened one is still not ready.
    fn give_up(self, begun: u64, before: Session) {
        let is_there = self.phase.with_untracked(|phase| !matches!(phase, Phase::Replaying(_)));
        if is_there || self.inner.with_value(|inner| inner.begun != begun) {
            return;
        }
        let unread = session::to_text(&self.session()).unwrap_or_default();
        self.inner.update_value(|inner| {
            storage::remove(inner.keeper.key());
            inner.keeper.replace(before);
        });
        self.refuse(&unread, "its replay takes longer than two minutes");
        self.load();
    }

    /// Explains why a session was not opened, and keeps it for download.
    fn refuse(self, unread: &str, reason: &str) {
        let kept = storage::write(session::KEY_UNREAD, unread).then_some(session::KEY_UNREAD);
        self.notice.set(Some(Notice { text: format!("The session was not opened: {reason}."), kept }));
    }

    /// Opens the session in a link, given the part of the address after `#`; `false` if that contains no session.
    pub fn open_link(self, fragment: &str) -> bool {
        let Some(text) = fragment.strip_prefix(session::LINK) else { return false };
        if let Err(reason) = session::from_link(text).and_then(|session| self.open_session(session)) {
            self.refuse(text, &reason);
        }
        true
    }

    /// Restores the saved session.
    ///
    /// # Errors
    /// If it is invalid or cannot replace the current one.
    pub fn bring_back(self) -> Result<(), String> {
        let text = storage::read(session::KEY_ASIDE).unwrap_or_default();
        self.open_session(session::from_text(&text)?)
    }

    /// Starts the keeper's session as soon as there is a worker for it.
    fn begin_here(self) {
        self.selected.set(None);
        match self.phase.get_untracked() {
            // The worker has not been requested yet, and will get this session.
            Phase::Waiting => self.forget_world(),
            Phase::Ready => self.begin(),
            // A worker that is busy with the old world would continue to report on it.
            _ => self.load(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::begins;
    use protocol::{Input, Logged, Session, Setup, TerminalId};

    fn story(seed: u64, lines: &[&str]) -> Session {
        let mut session = Session::fresh(seed, Setup::default());
        for (at, line) in lines.iter().enumerate() {
            let input = Input::Submit { terminal: TerminalId(0), text: (*line).to_owned() };
            session.log.push(Logged { at: at as u64, input });
        }
        session
    }

    #[test]
    fn a_continuation_begins_with_the_whole_session() {
        let whole = story(1, &["etcdctl put a b", "etcdctl del a"]);
        for (other, expected) in [
            (story(1, &[]), true),
            (story(1, &["etcdctl put a b"]), true),
            (whole.clone(), true),
            (story(1, &["etcdctl put a c"]), false),
            (story(1, &["etcdctl put a b", "etcdctl del a", "etcdctl get a"]), false),
            (story(2, &["etcdctl put a b"]), false),
        ] {
            assert_eq!(begins(&other, &whole), expected, "{other:?}");
        }
    }
}
