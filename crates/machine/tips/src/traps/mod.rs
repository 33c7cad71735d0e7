//! Traps: commands that succeed, but do not do what you probably expect. Each tip names the note that teaches it.
//!
//! A trap that is hardly ever intended is explained at once. A step that is right in itself, such as `cordon`, only gets
//! a tip when you look for an effect that it does not have.

mod access;
mod change;
mod cluster;
mod commands;
pub mod consequences;
mod containers;
mod controllers;
mod etcd;
mod history;
mod lines;
mod network;
mod nodes;
mod placement;
mod reading;
mod settings;

pub use history::read;

use crate::case::Case;
use crate::declared::Call;
use crate::finding::{Finding, is_among};
use change::Change;
use cluster::Cluster;
use json::Value;
use kube_client::facts::Writes;
use shell::record::Line;

/// The rules that only need the object that a command has written.
const OF_OBJECT: &[fn(&Value) -> Option<Finding>] =
    &[containers::explain, settings::of_object, network::of_object, controllers::of_object, access::of_object];

/// A rule about a change, and what its tips tell.
type Rule = (fn(&Cluster<'_>, &Change) -> Option<Finding>, Tells);

#[derive(PartialEq)]
enum Tells {
    /// What your change does, or does not do.
    Effect,
    /// What is wrong with the changed object. If the setup of an exercise has created it, that may be the fault to find.
    State,
}

/// The rules that compare a change with the state of the cluster.
const OF_CHANGE: &[Rule] = &[
    (controllers::of_change, Tells::State),
    (settings::of_change, Tells::Effect),
    (network::of_change, Tells::State),
    (access::of_change, Tells::State),
    (placement::of_change, Tells::State),
];

/// The rules for a command that looks at the cluster, with one of the changes before it.
const OF_LOOK: &[Rule] = &[
    (controllers::of_look, Tells::State),
    (settings::of_look, Tells::Effect),
    (placement::of_look, Tells::Effect),
    (network::of_look, Tells::State),
    (commands::of_look, Tells::Effect),
];

/// The programs that a trap can be about, although they succeed without recording a fact.
const WATCHED: &str = "[ apt apt-get bash cp install mv nano read sed sh ssh sysctl systemctl test vi vim wc";

/// False if a line certainly has no trap. This does not need the code of the rules.
pub fn may_apply(line: &Line) -> bool {
    let is_watched = |line: &Line| {
        line.text.contains("<<")
            || line.text.contains("\\n")
            || line.text.contains('>')
            || line.runs().iter().any(|run| {
                run.fact::<Writes>().is_some() || run.words()[0].ends_with(".sh") || is_among(&run.words()[0], WATCHED)
            })
    };
    is_watched(line) || line.earlier().iter().rev().take(history::LOOK_LINES).any(|earlier| is_watched(earlier))
}

pub fn explain(case: &Case<'_>) -> Option<Finding> {
    let of_tool =
        Call::new(case).filter(|call| call.is_valid && !call.flags.wants_help()).and_then(|call| match call.tool {
            "kubectl" => kubectl(&call),
            "etcdctl" => etcd::explain(&call),
            _ => None,
        });
    of_tool.or_else(|| nodes::explain(case)).or_else(|| lines::explain(case))
}

fn kubectl(call: &Call<'_>) -> Option<Finding> {
    // What is in a published manifest is not your mistake.
    if call.flags.changed("filename") && call.flags.list("filename").iter().any(|name| name.contains("://")) {
        return None;
    }

    let changes = change::of_run(call, &call.run);
    let in_line = commands::explain(call, &changes).or_else(|| changes.iter().find_map(introduced));
    if in_line.is_some() {
        return in_line;
    }

    let cluster = Cluster::new(call);
    let apply = |rules: &[Rule], change: &Change| {
        let is_own = call.may_mention(&change.after) && !change.repeats_exercise;
        rules.iter().filter(|(_, tells)| is_own || *tells == Tells::Effect).find_map(|(rule, _)| rule(&cluster, change))
    };
    let of_change = |change: &Change| apply(OF_CHANGE, change);
    let of_look = |change: &Change| apply(OF_LOOK, change);

    if is_among(call.verb(), "get describe exec logs") {
        return history::changes(call).iter().find_map(of_look).or_else(|| still_there(&cluster));
    }
    changes.iter().find_map(of_change)
}

/// A trap in an object that the object did not have before this change.
fn introduced(change: &Change) -> Option<Finding> {
    if change.is_deletion() || !change.is_new && change.before.is_null() || change.repeats_exercise {
        return None;
    }

    OF_OBJECT.iter().find_map(|rule| {
        let finding = rule(&change.after)?;
        rule(&change.before).is_none_or(|old| old.text != finding.text).then_some(finding)
    })
}

/// You look at the values of a Secret, or into a container, soon after you have put a trap there.
fn still_there(cluster: &Cluster<'_>) -> Option<Finding> {
    let changes = history::changes(cluster);
    let operands = cluster.operands();
    let is_named =
        |name: &str| operands.iter().any(|word| word.rsplit('/').next().is_some_and(|it| it.starts_with(name)));
    let is_inside = matches!(cluster.verb(), "exec" | "logs");

    changes.iter().enumerate().find_map(|(position, change)| {
        let is_shown = match change.resource.as_str() {
            "secrets" => {
                let mentions = |pod: &Value| {
                    is_named(change::name(pod)) && pod["spec"].to_text().contains(&format!("\"{}\"", change.name))
                };
                settings::of_object(&change.after)?;
                is_named(&change.name) && cluster.lists("secrets")
                    || is_inside && cluster.pods(&change.namespace)?.iter().any(mentions)
            }
            _ => is_inside && is_named(&change.name) && !change::containers(&change.after).is_empty(),
        };
        let is_latest =
            changes[..position].iter().all(|later| (&later.resource, &later.name) != (&change.resource, &change.name));

        introduced(change).filter(|_| is_shown && is_latest && !change.is_on_previous_line && change.distance <= 2)
    })
}
