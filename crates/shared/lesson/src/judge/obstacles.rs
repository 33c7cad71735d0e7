//! Finds the changes of a learner after which the solution of a step cannot work.

use super::call::{self, Call, file_name, is_among};
use super::fit::{Brief, Fit};
use super::{compare, work};
use crate::step::Task;
use protocol::record::{Effect, LineRecord};
use protocol::store::WriteVerb;

/// The subcommands that fail if what they make exists.
const CREATING_VERBS: &str = "autoscale create expose install run";

/// Whether a line has taken a name or a port that the solution needs.
pub fn is_in_the_way(line: &LineRecord, task: &Task) -> bool {
    let solution: Vec<Call> = task.scripts().flat_map(call::of_script).collect();
    let creations = || solution.iter().filter(|call| is_among(&call.verb, CREATING_VERBS) && !call.is_look());

    line.effects.iter().any(|effect| match effect {
        Effect::Object { key, verb: WriteVerb::Create } => creations().any(|model| takes_object(model, key, line)),
        Effect::NewContainer { name, ports } => creations().any(|model| takes_container(model, name, ports)),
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
