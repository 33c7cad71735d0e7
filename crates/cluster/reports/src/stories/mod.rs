//! The story of a command: its effects in a few steps with captions, derived from the causes in the trace.

mod etcd;
pub mod kubernetes;
mod members;

use crate::messages::wire;
use kube_runtime::{Msg, Note};
use protocol::objects::{ObjectsView, Packed};
use protocol::{
    CommandView, Leg, StepChange, StepEvent, StepWrite, Story, StoryStep, Subject, WRITE_STEPS_MAX, WireKind,
    WireMessage,
};
use sim::Record;
use world::World;
use world::cluster::{Cluster, LEARNER_NAME};

/// The most messages in a step; more at once cannot be followed.
const WIRE_MAX: usize = 16;

/// A step before its views are created.
#[derive(Clone, Debug, Default)]
pub(crate) struct Step {
    pub caption: String,
    pub about: Vec<String>,
    pub wire: Vec<WireMessage>,
    /// The time up to which the members' logs are shown, in microseconds.
    pub until: u64,
    pub write: Option<StepWrite>,
    pub change: Option<StepChange>,
    pub event: Option<StepEvent>,
    pub subjects: Vec<Subject>,
    pub objects: Packed<ObjectsView>,
    pub leg: Option<Leg>,
}

impl Step {
    /// Adds a message, unless there is a similar one.
    pub fn add_message(&mut self, cluster: &Cluster, record: &Record<Msg, Note>) {
        let Some(message) = wire::message(cluster, record) else { return };
        let like = |other: &WireMessage| {
            (&other.from, &other.to, other.kind) == (&message.from, &message.to, message.kind)
                && (other.id == message.id || !matches!(message.kind, WireKind::Append | WireKind::AppendAnswer))
        };
        if self.wire.len() < WIRE_MAX && !self.wire.iter().any(like) {
            self.wire.push(message);
        }
    }

    /// Adds a component that the step is about.
    pub fn add_component(&mut self, name: &str) {
        if self.about.iter().all(|other| other != name) {
            self.about.push(name.to_owned());
        }
    }
}

/// The story of a command in an etcd cluster; `None` if it reached no member, or the trace no longer contains it.
pub fn of(world: &World, command: &CommandView) -> Option<Story> {
    let cluster = world.cluster();
    let mut steps = etcd::steps(cluster, command);
    add_changes(world, command, &mut steps);

    let news = steps.iter().map(|_| protocol::KubernetesNews::default()).collect();
    finish(cluster, command, steps, protocol::KubernetesNews::default(), news)
}

/// Gives each write of a command to the step in which a member first applies it.
fn add_changes(world: &World, command: &CommandView, steps: &mut [Step]) {
    // A story has lost the first requests of a long command.
    let began_at = steps.first().and_then(|step| step.wire.first()).map_or(0, |message| message.sent_at);
    let own = world.write_log().all().filter(|write| write.is_yours() && write.command() == command.id);

    for write in own.filter(|write| write.at >= began_at) {
        let Some(step) = steps.iter_mut().find(|step| step.until >= write.at) else { continue };
        match &mut step.change {
            Some(change) => change.has_others = true,
            None => {
                let (revision, difference) = (write.revision, write.description().difference.clone());
                step.change = Some(StepChange {
                    first_revision: revision,
                    last_revision: revision,
                    difference,
                    has_others: false,
                });
            }
        }
    }
}

/// Combines steps and views; `None` if there are no steps.
pub(crate) fn finish(
    cluster: &Cluster,
    command: &CommandView,
    mut steps: Vec<Step>,
    before: protocol::KubernetesNews,
    news: Vec<protocol::KubernetesNews>,
) -> Option<Story> {
    debug_assert!(steps.len() == news.len() && steps.len() <= WRITE_STEPS_MAX, "each step has its picture");
    let mut last = 0;
    for step in &mut steps {
        step.wire.sort_by_key(|message| message.id);
        // A member's log grows from step to step.
        step.until = step.until.max(last);
        last = step.until;
    }
    let members = members::at(cluster, &steps.iter().map(|step| step.until).collect::<Vec<_>>());
    let story_steps = steps.into_iter().zip(news).zip(members).map(|((step, news), members)| StoryStep {
        caption: step.caption,
        at: step.until,
        write: step.write,
        change: step.change,
        event: step.event,
        about: step.about.iter().map(|actor| actor.as_str().into()).collect(),
        wire: step.wire,
        news,
        members,
        subjects: step.subjects,
        objects: step.objects,
        leg: step.leg,
    });
    let story = Story {
        number: command.number,
        command: command.id,
        text: command.text.trim_end().into(),
        before,
        objects: Packed::default(),
        steps: story_steps.collect(),
        awaits: None,
        summary: None,
        is_final: true,
    };
    (!story.steps.is_empty()).then_some(story)
}

/// The program in a command line that communicates with the cluster, as far as the line shows it.
pub(crate) fn program(text: &str) -> &str {
    let mut words = text.split([' ', '\n', ';', '|', '(', '&']);
    words
        .find(|word| ["etcdctl", "kubectl", "curl", "kubeadm", "k"].contains(word))
        .map_or("your command", |word| if word == "k" { "kubectl" } else { word })
}

/// Whether a record is a message sent or received by the learner's machine.
pub(crate) fn is_learner(cluster: &Cluster, node: sim::NodeId) -> bool {
    cluster.name_of(node) == LEARNER_NAME
}
