//! Names what an accepted answer has done beyond its solution: objects, permissions, other changes, and lost customers.

use super::blame::{Blame, Origin, is_within, title};
use super::call::{file_name, is_among};
use super::fit::code;
use super::losses::{is_at_home, lost_facts};
use super::outages;
use protocol::comparison::{Difference, Fate, Sort, Thing};
use protocol::record::Effect;

const PERMISSION_KINDS: &str = "ClusterRole ClusterRoleBinding Role RoleBinding";
/// The most things in the sentence. It counts the others.
const NAMED_MAX: usize = 3;

/// One thing that an answer has done, as the end of a sentence that begins with "you".
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Deed {
    pub verb: &'static str,
    /// With code between backticks.
    pub object: String,
}

/// At most two sentences; empty if the answer has done no more than a solution. They begin with what it has `tidied` up.
pub(super) fn sentence(blame: &Blame<'_>, tidied: &[Deed]) -> String {
    let mut deeds: Vec<Deed> = blame.differences().filter_map(|it| deed(blame, it)).collect();
    for effect in blame.lines(Origin::Answer).flat_map(|line| &line.effects) {
        if let Effect::Power(node) = effect
            && !blame.solution_lines().any(|line| line.effects.contains(effect))
        {
            deeds.push(Deed { verb: "rebooted or switched off", object: format!("the node {}", code(node)) });
        }
    }
    // A file that is overwritten is also edited.
    deeds.retain(|deed| tidied.iter().all(|other| other.object != deed.object));
    deeds.sort_by_key(|deed| deed.verb);

    let beyond = listing(&[tidied, &deeds].concat());
    Vec::from_iter(beyond.into_iter().chain(outages::remark(blame))).join(" ")
}

/// The sentence that lists deeds; `None` without any.
pub(super) fn listing(deeds: &[Deed]) -> Option<String> {
    let mut deeds = deeds.to_vec();
    deeds.dedup();

    let mut parts = Vec::new();
    for (index, Deed { verb, object }) in deeds.iter().take(NAMED_MAX).enumerate() {
        let has_same_verb = index > 0 && deeds[index - 1].verb == *verb;
        parts.push(if has_same_verb { object.clone() } else { format!("{verb} {object}") });
    }
    if deeds.len() > NAMED_MAX {
        parts.push(format!("{} more", deeds.len() - NAMED_MAX));
    }

    match &parts[..] {
        [] => None,
        [only] => Some(format!("Unlike the solution, you {only}.")),
        [earlier @ .., last] => Some(format!("Unlike the solution, you {} and {last}.", earlier.join(", "))),
    }
}

/// The deed behind a difference; `None` if a solution does as much.
fn deed(blame: &Blame<'_>, difference: &Difference) -> Option<Deed> {
    let thing = &difference.thing;
    let title = title(difference);
    let is_left_alone = blame.in_solutions(thing).is_empty();

    let verb = match (thing.sort, difference.fate) {
        (Sort::History | Sort::DataFile | Sort::Service, _) | (_, Fate::Removed) => return None,
        (Sort::File, Fate::Added) if !is_setting(thing) => return None,
        (_, Fate::Added) if is_left_alone && is_one_too_many(blame, difference) => "added",
        _ if grants_more(blame, difference) => "granted further permissions with",
        (_, Fate::Added) | (Sort::Key, _) => return None,
        // Programs keep their settings in hidden files.
        (Sort::File, _) if is_at_home(thing) && (!is_left_alone || thing.name.contains("/.")) => return None,
        (Sort::File, _) if is_left_alone => "edited",
        (Sort::File, _) if lost_facts(blame, difference).is_empty() => return None,
        (Sort::File, _) => "changed other lines of",
        _ => {
            let fact = lost_facts(blame, difference).pop().or(difference.gained.first().filter(|_| is_left_alone))?;
            let (field, _) = fact.split_once('=')?;
            return Some(Deed { verb: "changed", object: format!("{} in {title}", code(field.rsplit('.').next()?)) });
        }
    };
    Some(Deed { verb, object: title })
}

/// Whether a thing is a file under `/etc`, where programs read whatever they find.
fn is_setting(thing: &Thing) -> bool {
    thing.sort == Sort::File && is_within(&thing.name, "/etc")
}

/// A task can leave a name to you, so only the number of new things of a kind counts.
fn is_one_too_many(blame: &Blame<'_>, added: &Difference) -> bool {
    let is_alike = |it: &&Difference| {
        let is_same_sort = it.thing.sort == added.thing.sort && is_setting(&it.thing) == is_setting(&added.thing);
        it.fate == Fate::Added && is_same_sort && it.kind == added.kind
    };
    let own = blame.differences().filter(is_alike).count();
    blame.solved.iter().all(|solved| solved.changes.differences.iter().filter(is_alike).count() < own)
}

/// Whether a role or a binding has got a rule, a subject or a role that it has in no solution.
fn grants_more(blame: &Blame<'_>, difference: &Difference) -> bool {
    let is_permission =
        |it: &Difference| matches!(it.thing.sort, Sort::User | Sort::Role) || is_among(&it.kind, PERMISSION_KINDS);
    let is_in_solution = |fact: &String| {
        let mut all = blame.solved.iter().flat_map(|solved| &solved.changes.differences);
        all.any(|other| is_permission(other) && other.gained.contains(fact))
    };
    let names_new_thing = |fact: &String| {
        let mut added = blame.changes.differences.iter().filter(|it| it.fate == Fate::Added);
        added.any(|it| fact.split_once('=').is_some_and(|(_, value)| value == file_name(&it.thing.name)))
    };

    let is_further = |fact: &String| !fact.starts_with("metadata.") && !is_in_solution(fact) && !names_new_thing(fact);
    is_permission(difference) && difference.gained.iter().any(is_further)
}
