//! Following a command: what each step of its story shows, which component decides there, and when.

use crate::cluster::{Known, Scene};
use lesson::spotlight::Spotlight;
use protocol::decisions::{Focus, ObjectName};
use protocol::{Frame, LegKind, Part, PodState, Program, StepEvent, Story, StoryStep, WireMessage};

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
    /// The way of the command up to this step.
    pub way: Vec<Stretch>,
    /// Whether the command goes to etcd itself.
    pub calls_etcd: bool,
}

/// An arrow that has the number of a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stretch {
    pub number: usize,
    pub from: Part,
    /// `None` for a step that happens in one place.
    pub to: Option<Part>,
    pub is_current: bool,
    /// The watch event that has come down this arrow in the current step.
    pub event: Option<StepEvent>,
}

/// Whether a story is only about you and etcd's members.
pub fn is_among_members(story: &Story) -> bool {
    let is_of_etcd = |part: &Part| matches!(part, Part::Learner | Part::Member(_));
    story.steps.iter().all(|step| step.leg.is_none() && step.about.iter().all(is_of_etcd))
}

/// The shot of each step. `now` is the present state of the cluster.
pub fn shots(story: &Story, now: &Known) -> Vec<Shot> {
    // Stories do not include the state of component processes, and those of etcd nothing of Kubernetes.
    let calls_etcd = is_among_members(story);
    let mut known = now.clone();
    if !calls_etcd {
        known = Known { components: now.components.clone(), ..Known::default() };
        known.take(story.before.clone());
        known.take_objects(story.objects.clone());
    }

    let mut shots = Vec::new();
    let mut way: Vec<Stretch> = Vec::new();
    for (number, step) in (1..).zip(&story.steps) {
        if !calls_etcd {
            known.take(step.news.clone());
            known.take_objects(step.objects.clone());
            known.leg = step.leg.clone();
        }

        for stretch in &mut way {
            (stretch.is_current, stretch.event) = (false, None);
        }
        for (from, to) in if calls_etcd { ends_among_members(step) } else { ends(step, &known) } {
            let event = step.event.clone().filter(|event| event.watcher == from);
            let stretch = Stretch { number, from, to, is_current: true, event };
            if !way.contains(&stretch) {
                way.push(stretch);
            }
        }

        shots.push(Shot {
            caption: step.caption.clone(),
            scene: Scene { members: step.members.clone(), known: known.clone() },
            spotlight: spotlight(step, &[]),
            wire: step.wire.clone(),
            way: way.clone(),
            calls_etcd,
        });
    }

    // The last step is a figure of the whole way.
    if let Some((shot, step)) = shots.last_mut().zip(story.steps.last()) {
        shot.spotlight = spotlight(step, &way);
    }
    shots
}

/// The ends of the messages with which a step begins.
fn ends_among_members(step: &StoryStep) -> Vec<(Part, Option<Part>)> {
    let Some(first) = step.wire.first() else {
        return step.about.iter().take(1).map(|it| (it.clone(), None)).collect();
    };
    let alike = step.wire.iter().filter(|message| message.kind == first.kind);
    alike.map(|message| (message.from.clone(), Some(message.to.clone()))).collect()
}

/// Who acts in a step, and with whom.
fn ends(step: &StoryStep, known: &Known) -> Vec<(Part, Option<Part>)> {
    if let Some(leg) = &step.leg {
        let place = match (&leg.kind, &leg.from) {
            (LegKind::Pick { node, .. }, _) => Program::KubeProxy.on(node),
            (LegKind::Cross { to_node, .. }, _) => Part::Node(to_node.clone()),
            (_, Part::Pod { namespace, name }) => {
                known.pod(namespace, name).map_or(leg.from.clone(), |pod| Part::Node(pod.node.clone()))
            }
            (_, from) => from.clone(),
        };
        return vec![(place, None)];
    }
    if step.write.is_none() && step.event.is_none() {
        return step.about.iter().take(1).map(|from| (from.clone(), step.about.get(1).cloned())).collect();
    }

    // Every write and every watch passes an API server.
    let others = step.about.iter().filter(|part| part.program() != Some(Program::ApiServer));
    others.map(|part| (part.clone(), Some(Program::ApiServer.all()))).collect()
}

/// The parts and objects of a step, with the ends of its messages, so that you see where they come from.
fn spotlight(step: &StoryStep, way: &[Stretch]) -> Spotlight {
    let objects = step.subjects.iter().map(Part::of);
    let leg = step.leg.iter().flat_map(|leg| [Some(leg.from.clone()), leg.to.clone()]).flatten();
    let ends = step.wire.iter().flat_map(|message| [message.from.clone(), message.to.clone()]);
    let passed = way.iter().filter(|stretch| stretch.to.is_some()).map(|stretch| stretch.from.clone());

    let mut parts = Vec::new();
    for part in step.about.iter().cloned().chain(actor(step)).chain(objects).chain(leg).chain(ends).chain(passed) {
        if !parts.contains(&part) {
            parts.push(part);
        }
    }

    // An API server that acts lights its arrow to etcd, which an answer does not use.
    let is_answer = matches!(step.about[..], [Part::Process(..), Part::Learner]);
    Spotlight { acting: step.about.first().filter(|_| !is_answer).cloned(), ..Spotlight::on(parts) }
}

/// The revision that the store has at a step, on the most advanced member that the step is about.
pub fn revision(step: &StoryStep) -> Option<i64> {
    let concerned = step.members.iter().filter(|member| step.about.contains(&member.part()));
    concerned.map(|member| member.revision).max()
}

fn actor(step: &StoryStep) -> Option<Part> {
    let process = step.about.iter().find(|part| matches!(part, Part::Process(..) | Part::Member(_)));
    let asks_for_name = step.about.contains(&Part::service("kube-system", "kube-dns"));
    process.cloned().or_else(|| asks_for_name.then(|| Part::Other("coredns".into())))
}

fn service(step: &StoryStep) -> Option<ObjectName> {
    step.about.iter().cloned().chain(step.subjects.iter().map(Part::of)).find_map(|part| match part {
        Part::Service { namespace, name } => Some(ObjectName { namespace, name }),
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
