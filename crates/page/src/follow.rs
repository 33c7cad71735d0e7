//! Following a command through the insides: which component decides at each step of its story, and when.

use protocol::decisions::{Focus, ObjectName};
use protocol::{Part, Story, StoryStep};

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
        let focus = match &step.write {
            Some(write) => Focus { at: write.at, object: write.object.clone(), revision: Some(write.revision) },
            None => Focus { at: end, object: service(step), revision: None },
        };
        Some(Hop { actor: actor(step)?, focus })
    };
    story.steps.iter().map(hop).collect()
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
