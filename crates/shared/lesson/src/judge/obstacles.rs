//! Finds the changes of a learner after which the solution of a step cannot work.

use super::call::{self, Call, file_name, is_among, is_variable};
use super::fit::{Brief, Fit};
use super::{compare, work};
use crate::step::Task;
use protocol::record::{Effect, LineRecord};
use protocol::store::WriteVerb;

/// The subcommands that fail if what they make exists.
const CREATING_VERBS: &str = "autoscale create expose install run";

/// Whether a line has taken a name or a port that the solution needs, or has deleted more keys than the solution does.
pub fn is_in_the_way(line: &LineRecord, task: &Task) -> bool {
    let solution: Vec<Call> = task.scripts().flat_map(call::of_script).collect();
    let creations = || solution.iter().filter(|call| is_among(&call.verb, CREATING_VERBS) && !call.is_look());
    let deletions: Vec<&Call> = solution.iter().filter(|call| call.title() == "etcdctl del").collect();

    line.effects.iter().any(|effect| match effect {
        Effect::Object { key, verb: WriteVerb::Create } => creations().any(|model| takes_object(model, key, line)),
        Effect::NewContainer { name, ports } => creations().any(|model| takes_container(model, name, ports)),
        Effect::Key { key, is_deleted: true } => {
            !deletions.is_empty() && !deletions.iter().any(|model| may_delete(model, key))
        }
        _ => false,
    })
}

fn takes_object(model: &Call, key: &str, line: &LineRecord) -> bool {
    if !model.subject.is_empty() {
        return model.option("name").unwrap_or(&model.subject) == file_name(key);
    }

    // The names are in a file or a chart, so only the same file or release shows that they are the same.
    work::deeds(line).iter().any(|deed| match model.program.as_str() {
        "helm" => deed.call.program == "helm" && deed.call.operands.first() == model.operands.first(),
        _ => compare(deed, model, &Brief::new("", false)) == Fit::Same,
    })
}

fn takes_container(model: &Call, name: &str, ports: &[u16]) -> bool {
    let mappings = model.options.iter().filter(|(option, _)| option == "publish");
    let mut published = mappings.filter_map(|(_, mapping)| mapping.rsplit(':').nth(1)?.parse::<u16>().ok());
    model.program == "docker" && (model.option("name") == Some(name) || published.any(|port| ports.contains(&port)))
}

pub(super) fn may_delete(model: &Call, key: &str) -> bool {
    let first = model.subject.as_str();
    match model.operands.first() {
        _ if is_variable(first) => true,
        Some(end) => first <= key && key < end.as_str(),
        None if model.has("prefix") => key.starts_with(first),
        None if model.has("from-key") => first <= key,
        None => first == key,
    }
}
