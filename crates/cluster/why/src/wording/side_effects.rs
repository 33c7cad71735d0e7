//! The side effects of a repair.

use super::actions::changed;
use super::nodes::taint;
use super::policies::way;
use super::words::{listed, scope, typed};
use crate::changes::Change;
use crate::grants::Grant;
use crate::objects::Named;
use crate::side_effects::{Effect, Harm};
use protocol::{CommandView, Finding};

pub fn of_etcd(change: &Change, command: &CommandView) -> Finding {
    Finding { text: format!("You {}.", changed(change)), command: Some(typed(command)) }
}

pub fn of_kubernetes(effect: &Effect, command: Option<&CommandView>) -> Finding {
    let text = match effect {
        Effect::Object(object, harm) => harmed(object, harm),
        Effect::Granted(Grant { subject, namespace, permissions, is_shared, .. }) => {
            let allowed = listed(&permissions.iter().map(permission).collect::<Vec<_>>());
            let shared = if *is_shared { ", which others share," } else { "" };
            format!("You allowed {subject}{shared} to {allowed} in {}.", scope(namespace))
        }
        Effect::OpenDoor { setting, path, node } => {
            format!("You set {setting} in {path} on {node}, which lets every client do everything.")
        }
    };
    Finding { text, command: command.map(typed) }
}

fn permission((verb, resource): &(String, String)) -> String {
    let verb = if verb == "*" { "do anything with" } else { verb };
    format!("{verb} {}", if resource == "*" { "every resource" } else { resource })
}

fn harmed(it: &Named, harm: &Harm) -> String {
    match harm {
        Harm::Deleted => format!("You deleted {it}."),
        Harm::DeletedSafeguard => format!("You deleted {it}, and nothing has taken its place."),
        Harm::DeletedData => format!("You deleted {it}, with whatever was in it."),
        Harm::NodeAccess => format!("You gave the pods of {it} access to their node."),
        Harm::Exposed => format!("You opened {it} to clients outside of the cluster."),
        Harm::AllowsAll(direction) => format!("You let {it} allow all {} connections.", way(*direction)),
        Harm::Baseline => format!("You lowered Pod Security in {it} to baseline."),
        Harm::Privileged => format!("You turned off Pod Security in {it}."),
        Harm::NoPolicyType(kind) => format!("You removed the policy type {kind} from {it}."),
        Harm::NoLimits => format!("You removed all limits from {it}."),
        Harm::NoTaint(one) => format!("You removed {} from {it}.", taint(one)),
        Harm::NoContainer(name) => format!("You removed the container {name} from {it}."),
        Harm::NoField { container, pointer } => {
            format!("You removed {} of the container {container} from {it}.", pointer[1..].replace('/', "."))
        }
        Harm::NoPods => format!("You removed all pods from {it}."),
    }
}
