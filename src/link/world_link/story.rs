//! The story of a command: which commands have one, and the step that the diagram shows.

use super::{Notice, Phase, Scene, WorldLink};
use crate::base::router::Parameter;
use leptos::prelude::*;
use protocol::{Frame, Part, Story, ToWorld, WireMessage};

/// A step on the diagram: its initial state, the moving messages, and the resulting state.
#[derive(Clone, Debug, PartialEq)]
pub struct Shot {
    pub before: Scene,
    pub wire: Vec<WireMessage>,
    pub after: Scene,
}

/// The replay of a command's story on the diagram; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Playback {
    /// The latest command that is worth a replay, with its text.
    pub latest: RwSignal<Option<(u64, String)>>,
    pub story: RwSignal<Option<Story>>,
    /// The visible step.
    pub at: RwSignal<usize>,
    /// The command and the step in a link.
    pub linked: RwSignal<Option<(u64, usize)>>,
    /// Whether the story fills the page, for presentations.
    pub is_presented: RwSignal<bool>,
    /// The step that the diagram shows instead of the current state.
    pub shot: RwSignal<Option<Shot>>,
    /// The command whose trace is shown if it has no story.
    fallback: RwSignal<Option<(u64, String)>>,
    /// Whether that command has changed something.
    has_changed: RwSignal<bool>,
    /// The latest commands, even if they did not reach the cluster.
    given: RwSignal<Vec<(u64, String)>>,
}

impl Playback {
    pub fn new() -> Self {
        Self {
            latest: RwSignal::new(None),
            story: RwSignal::new(None),
            at: RwSignal::new(0),
            linked: RwSignal::new(None),
            is_presented: RwSignal::new(false),
            shot: RwSignal::new(None),
            fallback: RwSignal::new(None),
            has_changed: RwSignal::new(false),
            given: RwSignal::default(),
        }
    }

    /// Returns to the current state.
    pub fn end(self) {
        self.shot.set(None);
        self.story.set(None);
        self.is_presented.set(false);
    }

    pub(super) fn forget(self) {
        self.end();
        self.latest.set(None);
        self.has_changed.set(false);
        self.given.set(Vec::new());
    }

    /// Records the latest command that has reached the cluster. Looking at the result of a change with `kubectl` does
    /// not replace that change, whose story is the better one.
    pub(super) fn observe(self, frame: &Frame) {
        for command in &frame.commands {
            self.given.update(|given| {
                if given.last().is_none_or(|(id, _)| *id < command.id) {
                    given.drain(..given.len().saturating_sub(COMMANDS));
                    given.push((command.id, command.text.trim().to_owned()));
                }
            });
        }
        for message in frame.wire.iter().filter(|message| message.from == Part::Learner) {
            let known = self.latest.with_untracked(|latest| latest.as_ref().map_or(0, |(id, _)| *id));
            let is_change = message.gist.is_change;
            if message.root == known && is_change {
                self.has_changed.set(true);
            } else if message.root > known
                && let Some((id, text)) = self.given.get_untracked().into_iter().find(|(id, _)| *id == message.root)
                && (is_change || !self.has_changed.get_untracked() || !only_looks(&text))
            {
                self.has_changed.set(is_change);
                self.latest.set(Some((id, text)));
            }
        }
    }
}

/// The number of earlier commands whose text is kept.
const COMMANDS: usize = 8;

/// Whether a command that has changed nothing only reads objects.
fn only_looks(command: &str) -> bool {
    matches!(command.split_once(' '), Some(("kubectl" | "k", _))) && !command.contains(" exec ")
}

impl WorldLink {
    /// Requests the story of a command.
    pub fn replay(self, command: u64) {
        self.playback.linked.set(None);
        self.send(&ToWorld::Replay(command));
    }

    /// Requests the story of a command or, if it has none, the list of its messages.
    pub fn replay_or_trace(self, command: u64, text: String) {
        self.playback.fallback.set(Some((command, text)));
        self.replay(command);
    }

    /// Ends the story that is shown, if there is one.
    pub fn end_story(self) {
        if self.playback.story.with_untracked(Option::is_some) {
            self.highlighted.set(Vec::new());
            self.playback.end();
        }
    }

    /// Shows the step in the page's link as soon as the cluster is ready.
    pub fn follow_link(self, moment: &str) {
        let moment = moment.split_once('.').and_then(|(id, step)| Some((id.parse().ok()?, step.parse().ok()?)));
        self.playback.linked.set(moment);
        Effect::new(move |_| {
            if self.phase.get() == Phase::Ready
                && let Some((command, _)) = self.playback.linked.get_untracked()
            {
                self.send(&ToWorld::Replay(command));
            }
        });
    }

    /// The part of an address that leads to the visible step.
    pub fn moment(self) -> String {
        let at = self.playback.at.get_untracked();
        self.playback.story.with_untracked(|story| {
            let moment = story.as_ref().map(|story| format!("{}.{at}", story.command));
            moment.map_or_else(String::new, |moment| format!("?{}", Parameter::Replay.replace_in("", Some(&moment))))
        })
    }

    pub(super) fn show_story(self, story: Option<Story>) {
        let fallback = self.playback.fallback.get_untracked();
        self.playback.fallback.set(None);
        if let Some((command, text)) = fallback.filter(|_| story.is_none()) {
            self.follow(command, text);
        } else if story.is_none() {
            let text = "Only the latest commands that reached the cluster can be followed. Run the command again to follow it.";
            self.notify(Some(Notice::plain(text)));
        }
        let linked = self.playback.linked.get_untracked().filter(|_| story.is_some());
        self.playback.linked.set(None);
        self.playback.at.set(linked.map_or(0, |(_, step)| step));
        self.playback.is_presented.set(linked.is_some());
        self.playback.story.set(story);
    }
}
