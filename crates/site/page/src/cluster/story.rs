//! A story plays in a copy of your cluster that is not stored. Your first input makes that copy your cluster.
//!
//! The running world becomes the copy, so a story begins at once. Leaving it opens your session again.

use super::input::ClockMode;
use super::{Cluster, is_automatic};
use crate::session::Record;
use crate::store::{Browser, Remark};
use protocol::record::Author;
use protocol::timeline::TimelineRequest;
use protocol::{Input, PromptState, PromptView, TerminalId, ToWorld};

/// The story that is told in a world.
#[derive(Default)]
pub(super) struct Story {
    /// The length of the log when it began; `None` while no story is told.
    first_input: Option<usize>,
    /// Whether its first caption is on the screen.
    is_shown: bool,
    /// The terminal whose latest line is the story's.
    terminal: Option<TerminalId>,
    /// Whether the world before this one was a copy.
    has_replaced_copy: bool,
}

impl<B: Browser> Cluster<'_, B> {
    /// Goes on in a copy. Returns `false`, and does nothing, until all that you have entered is in your session.
    pub fn begin_story(&mut self) -> bool {
        let is_entered = self.queue.is_empty() && self.held.is_empty() && self.run.unconfirmed.iter().all(is_automatic);
        if !is_entered || self.is_catching_up() || self.keeper.before_recovery.is_some() {
            return false;
        }

        self.keeper.before_story.get_or_insert_with(|| Record::continuing(self.keeper.record.course()));
        self.run.story = Story { first_input: Some(self.session().log.len()), ..Story::default() };
        true
    }

    /// Notes that the story has a caption on the screen. Your later lines run in the story's copy of the cluster.
    pub fn note_story_shown(&mut self) {
        self.run.story.is_shown = true;
    }

    /// Whether the open world is the copy of a story that you have not seen yet.
    pub(super) fn is_story_unseen(&self) -> bool {
        self.is_watching() && !self.run.story.is_shown
    }

    /// Ends the story. If you have only watched it, your cluster opens again as it was before.
    pub fn leave_story(&mut self) {
        self.run.story.first_input = None;

        if self.discard_copy() {
            self.restart();
            self.run.story.has_replaced_copy = true;
        }
    }

    /// Makes the story's copy your cluster, as an input of yours would.
    pub fn keep_story(&mut self) {
        self.keep_copy();
        if !self.keeper.may_write() {
            self.take_over();
        }
    }

    /// Whether this world only brings your cluster back after a story, so that no other cluster has started.
    pub fn is_back_from_story(&self) -> bool {
        self.run.story.has_replaced_copy
    }

    /// Whether the open world is the copy of a story.
    pub fn is_watching(&self) -> bool {
        self.keeper.before_story.is_some()
    }

    /// Whether a story is told, and its copy has become your cluster.
    pub fn is_story_kept(&self) -> bool {
        self.run.story.first_input.is_some() && !self.is_watching()
    }

    /// Whether you have changed the cluster during the story, whose captions would then give wrong causes.
    pub fn is_story_disturbed(&self) -> bool {
        let Some(first) = self.run.story.first_input else { return false };
        let session = self.session();

        session.log.iter().enumerate().skip(first).any(|(index, logged)| {
            let is_switch = matches!(logged.input, Input::Fault { .. } | Input::Link { .. });
            (is_switch || self.changes_of(index).next().is_some()) && session.author_of(logged) == Author::Learner
        })
    }

    /// Whether your cluster has any line, which may have changed the kubeconfig or the permissions that a story uses.
    pub fn has_typed(&self) -> bool {
        self.keeper.own_record().session().log.iter().any(|logged| matches!(logged.input, Input::Submit { .. }))
    }

    /// Whether a story can enter its next line at the visible terminal: it is idle, and you have not changed its shell.
    pub fn is_terminal_free_for_story(&self) -> bool {
        let terminals = &self.state.terminals;
        let is_idle = terminals.prompt.as_ref().is_some_and(PromptView::is_home) && self.queue.is_empty();
        is_idle && self.shell_changes(terminals.active).is_empty()
    }

    /// Turns to another such terminal, or opens one.
    pub fn open_terminal_for_story(&mut self) {
        match self.idle_terminal(|terminal| self.shell_changes(terminal).is_empty()) {
            Some(free) => self.turn_to_terminal(free),
            None => self.open_terminal_with(Self::give_for_story),
        }
    }

    /// Enters a line for a story at the visible terminal.
    pub fn submit_for_story(&mut self, text: String) {
        let terminal = self.state.terminals.active;
        self.run.story.terminal = Some(terminal);
        self.state.awaited_input = None;
        self.give_for_story(Input::Submit { terminal, text });
    }

    /// Gives an input that is not yours, and so leaves the copy unstored.
    pub fn give_for_story(&mut self, input: Input) {
        // A story that holds the clock lets its input take effect in small steps.
        if self.run.clock != ClockMode::Held {
            self.make_room_for(&input);
        }
        self.run.moves.push(input.clone());
        self.send_or_hold(input);
    }

    /// Makes a request of a story, which goes on behind a command that you follow.
    pub fn request_for_story(&mut self, request: TimelineRequest) {
        self.send(ToWorld::Timeline(request));
    }

    /// You are about to give an input.
    pub(super) fn join_story(&mut self, input: &Input) {
        if is_automatic(input) {
            return;
        }
        self.keep_copy();

        if let Input::Submit { terminal, .. } = input {
            self.run.story.terminal.take_if(|of_story| of_story == terminal);
        }
    }

    /// Makes the copy your cluster, if one is open. The cluster from before the story stays in Your clusters.
    pub(super) fn keep_copy(&mut self) {
        if self.is_watching() {
            self.put_copy_aside(Remark::BeforeStory);
            self.keeper.before_story = None;
            self.write_heads();
            self.store_soon();
        }
    }

    /// Returns to your session, which the caller has to start or leave. Returns whether a copy was open.
    pub(super) fn discard_copy(&mut self) -> bool {
        let Some(yours) = self.keeper.before_story.take() else { return false };
        self.keeper.record = yours;
        self.keeper.before_recovery = None;
        self.run.unconfirmed.clear();
        self.held.clear();

        // Nothing but idle time would be replayed.
        if self.keeper.is_unused() {
            let mut start = self.session().clone();
            start.cut(0, 0);
            self.keeper.replace(start);
        }
        true
    }

    /// A story can hold the clock halfway through its command, which would swallow your line.
    pub(super) fn runs_story_command(&self) -> bool {
        let terminals = &self.state.terminals;
        let is_running = terminals.prompt.as_ref().is_some_and(|prompt| prompt.state == PromptState::Running);
        self.run.story.terminal == Some(terminals.active) && (is_running || self.is_submitting(terminals.active))
    }
}
