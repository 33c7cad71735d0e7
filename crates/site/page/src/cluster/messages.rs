//! Handles the messages from the worker.

use super::disks::Event;
use super::handover::is_automatic;
use super::keeper::Standing;
use super::{Cluster, Phase, wording};
use crate::console::continued::Continued;
use crate::provenance::Provenance;
use crate::session;
use crate::store::Browser;
use protocol::objects::Packed;
use protocol::{CommandState, Frame, FromWorld, Input, Logged, PromptState};

impl<B: Browser> Cluster<'_, B> {
    /// Takes a message. Returns `false` if it is outdated, so that the views must not see it.
    pub fn receive(&mut self, message: &FromWorld) -> bool {
        if let FromWorld::Files(news) = message {
            self.receive_files(news);
        }
        if let Some(mut rehearsal) = self.run.rehearsal.take() {
            let answers = rehearsal.receive(message);
            self.follow_rehearsal(rehearsal, answers);
            return false;
        }

        match message {
            FromWorld::Loaded => self.start_session(),
            FromWorld::Replaying { at, until } => {
                self.run.now = *at;
                self.state.phase = Phase::Replaying((at * 100).checked_div(*until).unwrap_or(100).min(100));
            }
            FromWorld::Retold { session, differ } => self.retold(session, differ),
            FromWorld::SessionRefused { reason } => self.session_refused(reason),
            FromWorld::Ready => self.ready(),
            FromWorld::Capture(report) => _ = self.tell_disks(Event::Reported(report)),

            // A world first reports that it is ready; earlier messages are from the previous world.
            _ if self.state.phase != Phase::Ready => return false,
            FromWorld::Verdict { id, verdict } => return *id == self.latest_check && self.receive_verdict(verdict),
            FromWorld::Compared { id, response } => self.receive_comparison(*id, response),
            FromWorld::MadeUp(name) => self.keeper.record.name(name.clone()),
            FromWorld::Logged(logged) => self.confirm_input(logged),
            FromWorld::Frame(frame) => self.advance(frame),
            FromWorld::Fetching(is_fetching) => self.state.is_fetching = *is_fetching,
            FromWorld::Kubernetes(news) => {
                self.run.starting.iter_mut().for_each(|known| known.take(news.clone()));
                self.run_queued();
            }
            _ => {}
        }
        true
    }

    fn ready(&mut self) {
        self.state.phase = Phase::Ready;
        if self.keeper.standing == Standing::OnTrial {
            self.keeper.standing = Standing::Current;
            self.write_heads();
            self.store_soon();
        }
        self.tell_disks(Event::Opened);
        self.show_caveat();
        self.prepare_next_chapter();
        self.offer_files();
        self.follow_carried_file();
        self.release_held();
    }

    /// Adds an input that has taken effect to the session.
    fn confirm_input(&mut self, logged: &Logged) {
        self.run.unconfirmed.pop_front();
        if let Some(index) = self.run.moves.iter().position(|input| *input == logged.input) {
            self.run.moves.remove(index);
            self.keeper.record.attribute_to_page(logged);
        }
        self.run.confirmed += 1;
        self.note_continuation(logged);
        self.add_to_log(logged);

        // It was under way when another tab took over.
        let is_late = !self.keeper.may_write() && !is_automatic(&logged.input) && !self.is_watching();
        if is_late && let Some(draft) = self.draft() {
            self.store.post(draft);
        }

        // A new tab opens the session with the latest input.
        self.write_heads();
        self.store_soon();
    }

    /// Records whether the next input of the log continues a command.
    fn note_continuation(&mut self, logged: &Logged) {
        let Input::Submit { terminal, .. } = logged.input else { return };
        let prompt = self.state.terminals.prompts.iter().find(|prompt| prompt.terminal == terminal);

        if prompt.is_some_and(|prompt| prompt.state == PromptState::Continuation) {
            let mut continued = Continued::of(self.session());
            continued.add(self.session().log.len(), logged.at);
            self.keeper.record.write_section(&continued);
        }
    }

    pub(super) fn add_to_log(&mut self, logged: &Logged) {
        if self.session().log.is_empty() {
            self.keeper.record.write_section(&Provenance::current(self.store.browser().build()));
        }
        if let Some(record) = &mut self.keeper.before_recovery {
            record.add(logged.clone());
        }
        if self.keeper.record.add(logged.clone()) {
            self.state.notice = Some(wording::limit_reached());
        }
    }

    fn advance(&mut self, frame: &Frame) {
        self.run.now = frame.now;
        self.keeper.advance(frame);
        self.note_changes(frame);
        self.follow_screens(frame);
        self.confirm_recovery();
        let has_ended = frame.commands.iter().any(|command| matches!(command.state, CommandState::Ended { .. }));
        // An editor saves without ending, and a watch can follow an edit on the same line.
        if has_ended || !frame.console.is_empty() || frame.lines != Packed::default() {
            self.follow_carried_file();
        }
        if has_ended {
            self.store_soon();
        }

        self.state.terminals.update(&frame.prompts);
        self.run_queued();
    }

    /// Explains why the simulation does not accept a session, and continues with another one.
    fn session_refused(&mut self, reason: &str) {
        if self.tell_disks(Event::Failed) {
            return;
        }

        let file = session::to_text(self.session());
        if self.lab().is_some() {
            self.leave_lab();
            self.state.notice = Some(wording::lab_refused(reason, &file));
        } else {
            self.give_up_session();
            self.state.notice = Some(wording::session_refused(reason, &file, self.keeper.is_unused()));
        }
    }
}
