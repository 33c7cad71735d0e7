//! When the diagram shows a change: not before the messages that caused it have arrived on the diagram.
//!
//! Times of the page are milliseconds since it was opened, and world times are microseconds.

use crate::schedule::has_words;
use crate::state::State;
use page::cluster::Scene;
use protocol::{Frame, Part, Power, WireFate, WireKind, WireMessage};
use std::collections::VecDeque;

/// The most waiting scenes; older ones are skipped.
const WAITING_MAX: usize = 60;
/// With more pods than this, a single message of a component explains nothing.
const CROWD: usize = 60;
/// For how long after a change a command may read without counting as a look at the result.
const SAME_BREATH: u64 = 250_000;
/// The most world time by which the diagram trails the cluster. A skip exceeds it.
const DELAY_MAX: u64 = 10_000_000;
/// For how long a request of `etcdctl` starts again when the layout changes.
const ETCD_REQUEST_FRESH: f64 = 3_000.0;

/// The scenes and the request that the diagram has yet to show.
#[derive(Default)]
pub struct Backlog {
    waiting: VecDeque<Waiting>,
    /// The command of the learner's latest change, and its world time.
    change: (u64, u64),
    /// The latest command that has had words on the diagram.
    labelled: Option<u64>,
    etcd_request: Option<EtcdRequest>,
}

/// A scene whose messages are still on their way.
struct Waiting {
    due: f64,
    world_time: u64,
    scene: Scene,
}

/// The first request of your latest command for etcd. It is only shown once its arrow is drawn.
struct EtcdRequest {
    message: WireMessage,
    first_shown_at: Option<f64>,
    is_due: bool,
}

impl Backlog {
    /// Adds the scene of a world time, whose messages arrive at the page's time `due`.
    pub fn add(&mut self, scene: Scene, world_time: u64, due: f64) {
        if self.waiting.len() == WAITING_MAX {
            self.waiting.pop_front();
        }
        self.waiting.push_back(Waiting { due, world_time, scene });
    }

    /// Removes the scenes that are due, and returns the last of them.
    pub fn take_due(&mut self, now: f64) -> Option<Scene> {
        let mut latest = None;
        while let Some(next) = self.waiting.pop_front_if(|next| next.due <= now) {
            latest = Some(next.scene);
        }
        latest
    }

    /// When the next scene is due.
    pub fn next_due(&self) -> Option<f64> {
        self.waiting.front().map(|next| next.due)
    }

    /// The world time of the oldest change that is held back.
    pub fn undrawn_since(&self) -> Option<u64> {
        self.waiting.front().map(|next| next.world_time)
    }

    /// Drops all waiting scenes.
    pub fn clear(&mut self) {
        self.waiting.clear();
    }

    /// Takes a frame, and returns whether the diagram has to jump to the present. Once the console may have printed the
    /// result of a change, the diagram must not show the time before it.
    pub fn is_overtaken_by(&mut self, frame: &Frame) -> bool {
        if let Some(change) = requests(frame).rfind(|request| request.gist.is_change) {
            self.change = (change.root, change.sent_at);
        }

        let (command, at) = self.change;
        let is_late = frame.now > at + SAME_BREATH;
        let has_told =
            frame.console.iter().any(|chunk| chunk.stream.is_output() && (is_late || chunk.command != command));
        self.undrawn_since().is_some_and(|since| has_told || frame.now > since + DELAY_MAX)
    }

    /// Leaves words only on the main requests of a command: its changes, or else its first read.
    pub fn label_main_requests(&mut self, messages: &mut [WireMessage]) {
        let is_yours = |message: &WireMessage| message.from == Part::Learner && has_words(message);
        let changing: Vec<u64> =
            messages.iter().filter(|it| is_yours(it) && it.gist.is_change).map(|it| it.root).collect();

        for message in messages.iter_mut().filter(|it| is_yours(it)) {
            let is_first = self.labelled.replace(message.root) != Some(message.root);
            if !message.gist.is_change && (!is_first || changing.contains(&message.root)) {
                message.gist.words.clear();
            }
        }
    }

    /// Looks for a new request of `etcdctl` in a frame, and returns whether there is one.
    pub fn note_etcd_request(&mut self, frame: &Frame) -> bool {
        let known = self.etcd_request.as_ref().map(|request| request.message.root);
        let is_new = |message: &&WireMessage| {
            let is_for_etcd = message.from == Part::Learner && message.to.member().is_some();
            is_for_etcd && !message.gist.words.is_empty() && Some(message.root) != known
        };

        let Some(message) = frame.wire.iter().find(is_new).cloned() else { return false };
        self.etcd_request = Some(EtcdRequest { message, first_shown_at: None, is_due: true });
        true
    }

    /// A new layout has removed that request from the screen.
    pub fn repeat_etcd_request(&mut self) {
        if let Some(request) = &mut self.etcd_request {
            request.is_due = true;
        }
    }

    /// That request, if it has to start now.
    pub fn take_etcd_request(&mut self, now: f64) -> Option<WireMessage> {
        let request = self.etcd_request.as_mut()?;
        let is_due = std::mem::take(&mut request.is_due);
        let is_fresh = is_due && now < *request.first_shown_at.get_or_insert(now) + ETCD_REQUEST_FRESH;
        is_fresh.then(|| request.message.clone())
    }
}

/// Whether a scene has so many pods that the diagram rests between two drawings.
pub fn is_crowded(scene: &Scene) -> bool {
    scene.known.pods.len() > CROWD
}

/// Whether the messages of a frame explain anything in a busy cluster. The routine would distract from the way of
/// `etcdctl` while the diagram `shows_etcd_call`.
pub fn is_worth_playing(frame: &Frame, shown: &Scene, shows_etcd_call: bool) -> bool {
    let is_distracting = shows_etcd_call && frame.wire.iter().all(|message| message.root == 0);
    requests(frame).next().is_some() || !(is_crowded(shown) || is_distracting)
}

/// Whether a component asks for a change while etcd is stopped. In a story, its words would look like a result of the
/// outage, although it only retries earlier work.
pub fn is_in_vain(message: &WireMessage, shown: &Scene) -> bool {
    let is_etcd_stopped = shown.members.iter().all(|member| member.power == Power::Stopped);
    is_etcd_stopped && message.from != Part::Learner && has_words(message)
}

/// The messages as they are drawn: none reaches a stopped process. A frame only knows the fate of those that end in it.
pub fn with_losses(messages: &[WireMessage], shown: &Scene) -> Vec<WireMessage> {
    let mut messages = messages.to_vec();
    for message in &mut messages {
        if message.fate == WireFate::Carried && State::of(&message.to, shown) == State::Stopped {
            message.fate = WireFate::Lost;
        }
    }
    messages
}

/// The requests of the learner's commands.
fn requests(frame: &Frame) -> impl DoubleEndedIterator<Item = &WireMessage> {
    frame.wire.iter().filter(|message| message.from == Part::Learner && message.kind == WireKind::Request)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::poster::first_scene;
    use protocol::{ConsoleChunk, Gist, Stream, TerminalId};

    fn put(command: u64, sent_at: u64) -> WireMessage {
        WireMessage {
            id: command,
            from: Part::Learner,
            to: Part::Member("etcd-0".into()),
            kind: WireKind::Request,
            label: String::new(),
            sent_at,
            arrives_at: sent_at,
            fate: WireFate::Carried,
            root: command,
            gist: Gist { words: "put".into(), is_change: true },
        }
    }

    fn printing(command: u64, now: u64) -> Frame {
        let chunk = ConsoleChunk { terminal: TerminalId(0), stream: Stream::Out, text: "OK\n".into(), command };
        Frame { now, console: vec![chunk], ..Frame::default() }
    }

    #[test]
    fn only_the_main_request_of_a_command_has_words() {
        let read = |command| WireMessage { gist: Gist { words: "get".into(), is_change: false }, ..put(command, 0) };
        let mut messages = [read(1), put(1, 0), read(1), read(2), read(2)];
        Backlog::default().label_main_requests(&mut messages);
        assert_eq!(messages.map(|message| message.gist.words), ["", "put", "", "get", ""]);
    }

    #[test]
    fn no_message_reaches_a_stopped_process() {
        let (mut scene, _) = first_scene();
        let sent = [WireMessage { to: scene.members[0].part(), ..put(1, 0) }];
        assert_eq!(with_losses(&sent, &scene)[0].fate, WireFate::Carried);

        scene.members[0].power = Power::Stopped;
        assert_eq!(with_losses(&sent, &scene)[0].fate, WireFate::Lost);
    }

    #[test]
    fn only_the_change_of_a_component_without_etcd_is_in_vain() {
        let own = WireMessage { to: "kube-apiserver".into(), ..put(1, 0) };
        let retry = WireMessage { from: "kubelet worker1".into(), ..own.clone() };
        let (mut scene, _) = first_scene();
        assert!(!is_in_vain(&retry, &scene));

        scene.members[0].power = Power::Stopped;
        assert_eq!([retry, own].map(|message| is_in_vain(&message, &scene)), [true, false]);
    }

    #[test]
    fn a_scene_waits_for_its_messages_and_for_those_of_earlier_scenes() {
        let mut backlog = Backlog::default();
        backlog.add(Scene::default(), 1, 500.0);
        backlog.add(first_scene().0, 2, 100.0);

        assert_eq!(backlog.take_due(499.0), None);
        assert_eq!((backlog.undrawn_since(), backlog.next_due()), (Some(1), Some(500.0)));
        assert_eq!(backlog.take_due(500.0), Some(first_scene().0));
        assert_eq!(backlog.undrawn_since(), None);
    }

    #[test]
    fn the_diagram_catches_up_when_you_look_at_the_result_or_skip() {
        let mut backlog = Backlog::default();
        backlog.add(Scene::default(), 1_000, 500.0);

        let own_answer = Frame { wire: vec![put(7, 1_000)], ..printing(7, 2_000) };
        assert!(!backlog.is_overtaken_by(&own_answer));
        assert!(backlog.is_overtaken_by(&printing(8, 3_000)));
        assert!(backlog.is_overtaken_by(&printing(7, 1_001 + SAME_BREATH)));
        assert!(backlog.is_overtaken_by(&Frame { now: 1_001 + DELAY_MAX, ..Frame::default() }));

        backlog.clear();
        assert!(!backlog.is_overtaken_by(&printing(8, 3_000)));
    }

    #[test]
    fn a_request_of_etcdctl_starts_again_in_a_new_layout_while_it_is_fresh() {
        let mut backlog = Backlog::default();
        let frame = Frame { wire: vec![put(1, 0)], ..Frame::default() };
        assert!(backlog.note_etcd_request(&frame));
        assert!(!backlog.note_etcd_request(&frame));
        assert_eq!([10.0, 20.0].map(|now| backlog.take_etcd_request(now).is_some()), [true, false]);

        for (now, is_played) in [(30.0, true), (10.0 + ETCD_REQUEST_FRESH, false)] {
            backlog.repeat_etcd_request();
            assert_eq!(backlog.take_etcd_request(now).is_some(), is_played);
        }
    }
}
