//! The story of a command: which commands have one, and the step that the diagram shows.

use super::{Notice, WorldLink};
use crate::base::shown::ShownEvent;
use leptos::prelude::*;
use page::follow::{Commands, Shot, is_among_members};
use page::shown::ClusterView;
use protocol::{Frame, Program, Story, ToWorld};

/// The replay of a command's story on the diagram; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Playback {
    /// The latest command that is worth a replay, with its text.
    pub latest: Memo<Option<(u64, String)>>,
    /// The index of the visible step.
    pub at: RwSignal<usize>,
    /// Whether the picture and the player fill the page.
    pub is_presented: RwSignal<bool>,
    /// The step that the diagram shows instead of the current state.
    pub shot: RwSignal<Option<Shot>>,
    /// The world times at which a story of `page::breakage` has begun, and at which it holds the views.
    pub told_since: RwSignal<Option<u64>>,
    pub held_at: RwSignal<Option<u64>>,
    /// Whether that story's copy has become your cluster, so that no link may tell it again.
    pub is_kept: RwSignal<bool>,
    /// Fires when an input has been added to the session.
    pub logged: RwSignal<()>,
    /// The command whose trace is shown if it has no story.
    fallback: RwSignal<Option<u64>>,
    commands: RwSignal<Commands>,
}

impl Playback {
    pub fn new() -> Self {
        let commands = RwSignal::<Commands>::default();
        Self {
            latest: Memo::new(move |_| commands.read().to_follow()),
            at: RwSignal::new(0),
            is_presented: RwSignal::new(false),
            shot: RwSignal::new(None),
            told_since: RwSignal::new(None),
            held_at: RwSignal::new(None),
            is_kept: RwSignal::new(false),
            logged: RwSignal::new(()),
            fallback: RwSignal::new(None),
            commands,
        }
    }

    /// The number of the latest command. Reactive.
    pub fn last_command(self) -> Option<u64> {
        self.commands.read().last()
    }

    pub(super) fn forget(self) {
        self.shot.set(None);
        self.commands.set(Commands::default());
    }

    pub(super) fn observe(self, frame: &Frame) {
        self.commands.maybe_update(|commands| commands.observe(frame));
    }
}

impl WorldLink {
    /// Requests the story of a command.
    pub fn replay(self, command: u64) {
        self.send(&ToWorld::Replay(command));
    }

    /// The same for the command that a link names.
    pub fn replay_linked(self, command: page::viewpoint::Followed) {
        self.send(&command.request());
    }

    /// Requests the story of a command or, if it has none, the list of its messages.
    pub fn replay_or_trace(self, command: u64) {
        self.playback.fallback.set(Some(command));
        self.replay(command);
    }

    /// Ends the story that is shown, if there is one.
    pub fn end_story(self) {
        self.shown.send(ShownEvent::FollowEnded);
    }

    /// Whether an API server has ever been started. Not reactive.
    pub fn has_api_server(self) -> bool {
        self.kubernetes.read_untracked().components.iter().any(|it| it.part.program() == Some(Program::ApiServer))
    }

    pub(super) fn show_story(self, story: Option<Story>) {
        let fallback = self.playback.fallback.get_untracked();
        self.playback.fallback.set(None);
        if let Some(story) = story {
            let has_kubernetes = !is_among_members(&story);
            self.shown.send(ShownEvent::FollowBegun { story: story.into(), has_kubernetes });

            // The diagram of machines with nothing but etcd would only have empty places.
            let is_bare = !has_kubernetes && self.nodes().is_some() && !self.has_api_server();
            if is_bare && self.shown.view.get_untracked() == ClusterView::Diagram {
                self.shown.send(ShownEvent::ViewChosen(ClusterView::Raft));
            }
        } else if let Some(command) = fallback {
            self.follow(command);
        } else {
            let text = "The details of this command are gone. Only the latest commands that reached the cluster can be followed, so run it again.";
            self.notify(Some(Notice::plain(text)));
        }
    }
}
