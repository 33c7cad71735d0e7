//! Following a command: what each step of its story shows, which component decides there, and when.

use crate::cluster::{Known, Scene};
use lesson::spotlight::Spotlight;
use protocol::decisions::{Focus, ObjectName};
use protocol::{Frame, Part, PodState, Program, Story, StoryStep, WireMessage};

/// A decision on the way of a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hop {
    pub actor: Part,
    pub focus: Focus,
}

/// The hop of each step; `None` for a step in which no component decides, such as the answer of a pod.
pub fn hops(story: &Story) -> Vec<Option<Hop>> {
    // The decision about a request is only complete with its answer.
    let end = story.steps.last().map_or(0, |step| step.at);

    let hop = |step: &StoryStep| {
        let actor = actor(step)?;
        let is_kubelet = actor.program() == Some(Program::Kubelet);
        let has_started = step.news.pods.iter().any(|pod| matches!(pod.state, PodState::Ready | PodState::NotReady));

        let focus = match &step.write {
            // A kubelet has nothing to show of a pod that it has removed, and first reports on a new one before it starts it.
            Some(write) if is_kubelet => {
                let at = if has_started { step.at } else { write.at };
                Focus { at, object: Some(write.object.clone()?), revision: None }
            }
            Some(write) => Focus { at: write.at, object: write.object.clone(), revision: Some(write.revision) },
            // The world keeps no moment for a key that is not an object, so a member needs the revision of its answer.
            None if actor.member().is_some() => {
                Focus { at: end, object: None, revision: story.steps.last().and_then(revision) }
            }
            None => Focus { at: end, object: service(step), revision: None },
        };
        Some(Hop { actor, focus })
    };
    story.steps.iter().map(hop).collect()
}

/// The moment of a step. Its picture has the result from the start, because its caption tells that result.
#[derive(Clone, Debug, PartialEq)]
pub struct Shot {
    pub caption: String,
    pub scene: Scene,
    pub spotlight: Spotlight,
    /// The messages that have led to it.
    pub wire: Vec<WireMessage>,
}

/// The shot of each step. `now` is the present state of the cluster.
pub fn shots(story: &Story, now: &Known) -> Vec<Shot> {
    // Stories do not include the state of component processes.
    let mut known = Known { components: now.components.clone(), ..Known::default() };
    known.take(story.before.clone());
    known.take_objects(story.objects.clone());

    let mut shots = Vec::new();
    for step in &story.steps {
        known.take(step.news.clone());
        known.take_objects(step.objects.clone());
        known.leg = step.leg.clone();

        let scene = Scene { members: step.members.clone(), known: known.clone() };
        shots.push(Shot { caption: step.caption.clone(), scene, spotlight: spotlight(step), wire: step.wire.clone() });
    }
    shots
}

/// The parts and objects of a step, with the ends of its messages, so that you see where they come from.
fn spotlight(step: &StoryStep) -> Spotlight {
    let objects = step.subjects.iter().map(Part::of);
    let leg = step.leg.iter().flat_map(|leg| [Some(leg.from.clone()), leg.to.clone()]).flatten();
    let ends = step.wire.iter().flat_map(|message| [message.from.clone(), message.to.clone()]);

    let mut parts = Vec::new();
    for part in step.about.iter().cloned().chain(actor(step)).chain(objects).chain(leg).chain(ends) {
        if !parts.contains(&part) {
            parts.push(part);
        }
    }
    Spotlight { acting: step.about.first().cloned(), ..Spotlight::on(parts) }
}

/// The revision that the store has at a step, on the most advanced member that the step is about.
pub fn revision(step: &StoryStep) -> Option<i64> {
    let concerned = step.members.iter().filter(|member| step.about.contains(&member.part()));
    concerned.map(|member| member.revision).max()
}

/// Where the command is at a step, for the small map. `scene` is the state after that step.
pub fn stop(step: &StoryStep, scene: &Scene) -> Part {
    let reached = || step.leg.as_ref().and_then(|leg| leg.to.clone());
    let part = actor(step).or_else(reached).or_else(|| step.about.first().cloned()).unwrap_or(Part::Learner);

    match &part {
        Part::Pod { namespace, name } => Part::Pods(scene.known.pod(namespace, name).map(|pod| pod.node.clone())),
        _ => part,
    }
}

fn actor(step: &StoryStep) -> Option<Part> {
    let process = step.about.iter().find(|part| matches!(part, Part::Process(..) | Part::Member(_)));
    let asks_for_name = step.about.contains(&Part::service("kube-system", "kube-dns"));
    process.cloned().or_else(|| asks_for_name.then(|| Part::Other("coredns".into())))
}

fn service(step: &StoryStep) -> Option<ObjectName> {
    step.about.iter().find_map(|part| match part {
        Part::Service { namespace, name } => Some(ObjectName::new(namespace, name)),
        _ => None,
    })
}

/// The number of earlier commands whose text is kept.
const GIVEN_MAX: usize = 8;

/// The latest commands, each with its number and its text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Commands {
    /// Oldest first, even if they did not reach the cluster.
    given: Vec<(u64, String)>,
    to_follow: Option<(u64, String)>,
    /// Whether that one has changed something.
    has_changed: bool,
}

impl Commands {
    /// The number of the latest command.
    pub fn last(&self) -> Option<u64> {
        self.given.last().map(|(id, _)| *id)
    }

    /// The latest command that has reached the cluster. Looking at the result of a change with `kubectl` does not
    /// replace that change, whose story is the better one.
    pub fn to_follow(&self) -> Option<(u64, String)> {
        self.to_follow.clone()
    }

    /// Takes a frame, and returns whether [`Self::last`] or [`Self::to_follow`] has changed.
    pub fn observe(&mut self, frame: &Frame) -> bool {
        let mut has_news = false;
        for command in &frame.commands {
            if self.last() < Some(command.id) {
                self.given.drain(..self.given.len().saturating_sub(GIVEN_MAX));
                self.given.push((command.id, command.text.trim().to_owned()));
                has_news = true;
            }
        }

        for message in frame.wire.iter().filter(|message| message.from == Part::Learner) {
            let known = self.to_follow.as_ref().map_or(0, |(id, _)| *id);
            let is_change = message.gist.is_change;
            if message.root == known {
                self.has_changed |= is_change;
            } else if message.root > known
                && let Some((id, text)) = self.given.iter().find(|(id, _)| *id == message.root)
                && (is_change || !self.has_changed || !only_reads_objects(text))
            {
                self.has_changed = is_change;
                self.to_follow = Some((*id, text.clone()));
                has_news = true;
            }
        }
        has_news
    }
}

/// Whether a command that has changed nothing only reads objects.
fn only_reads_objects(command: &str) -> bool {
    matches!(command.split_once(' '), Some(("kubectl" | "k", _))) && !command.contains(" exec ")
}
