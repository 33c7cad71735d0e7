//! Names what an accepted answer has done beyond its solution: objects, permissions, other changes, and lost customers.

use super::blame::{Blame, Origin, title};
use super::call::{file_name, is_among};
use super::fit::code;
use super::losses::{is_at_home, lost_facts};
use super::outages;
use protocol::comparison::{Difference, Fate, Sort};
use protocol::record::Effect;

const PERMISSION_KINDS: &str = "ClusterRole ClusterRoleBinding Role RoleBinding";
/// The most things in the sentence. It counts the others.
const NAMED_MAX: usize = 3;

/// At most two sentences; empty if the answer has done no more than a solution.
pub(super) fn sentence(blame: &Blame<'_>) -> String {
    let mut deeds: Vec<(&str, String)> = blame.differences().filter_map(|it| deed(blame, it)).collect();
    for effect in blame.lines(Origin::Answer).flat_map(|line| &line.effects) {
        if let Effect::Power(node) = effect
            && !blame.solution_lines().any(|line| line.effects.contains(effect))
        {
            deeds.push(("rebooted or switched off", format!("the node {}", code(node))));
        }
    }
    deeds.sort_by_key(|(verb, _)| *verb);
    deeds.dedup();

    let mut parts = Vec::new();
    for (index, (verb, thing)) in deeds.iter().take(NAMED_MAX).enumerate() {
        let has_same_verb = index > 0 && deeds[index - 1].0 == *verb;
        parts.push(if has_same_verb { thing.clone() } else { format!("{verb} {thing}") });
    }
    if deeds.len() > NAMED_MAX {
        parts.push(format!("{} more", deeds.len() - NAMED_MAX));
    }

    let beyond = match &parts[..] {
        [] => None,
        [only] => Some(format!("Unlike the solution, you {only}.")),
        [earlier @ .., last] => Some(format!("Unlike the solution, you {} and {last}.", earlier.join(", "))),
    };
    Vec::from_iter(beyond.into_iter().chain(outages::remark(blame))).join(" ")
}

/// The verb and the object of a clause on a difference; `None` if a solution does as much.
fn deed(blame: &Blame<'_>, difference: &Difference) -> Option<(&'static str, String)> {
    let thing = &difference.thing;
    let title = title(difference);
    let is_left_alone = blame.in_solutions(thing).is_empty();

    match (thing.sort, difference.fate) {
        (Sort::History | Sort::DataFile | Sort::Service, _) | (Sort::File, Fate::Added) | (_, Fate::Removed) => None,
        (_, Fate::Added) if is_left_alone && is_one_too_many(blame, difference) => Some(("added", title)),
        _ if grants_more(blame, difference) => Some(("granted further permissions with", title)),
        (_, Fate::Added) | (Sort::Key, _) => None,
        // Programs keep their settings in hidden files.
        (Sort::File, _) if is_at_home(thing) => {
            (is_left_alone && !thing.name.contains("/.")).then_some(("edited", title))
        }
        (Sort::File, _) => (is_left_alone || !lost_facts(blame, difference).is_empty()).then_some(("edited", title)),
        _ => {
            let fact = lost_facts(blame, difference).pop().or(difference.gained.first().filter(|_| is_left_alone))?;
            let (field, _) = fact.split_once('=')?;
            Some(("changed", format!("{} in {title}", code(field.rsplit('.').next()?))))
        }
    }
}

/// A task can leave a name to you, so only the number of new things of a kind counts.
fn is_one_too_many(blame: &Blame<'_>, added: &Difference) -> bool {
    let is_alike =
        |it: &&Difference| it.fate == Fate::Added && it.thing.sort == added.thing.sort && it.kind == added.kind;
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
