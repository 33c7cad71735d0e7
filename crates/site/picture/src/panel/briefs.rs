//! The panels of what Kubernetes knows by name, but does not store as objects.

use super::commands::place;
use page::shown::Brief;
use page::words::quoted;
use protocol::{Subject, mechanisms::Source, mechanisms::Supply};

pub fn user(name: &str, groups: &[String]) -> Brief {
    let flags: String = groups.iter().map(|group| format!(" --as-group={}", quoted(group))).collect();
    let facts = match groups {
        [] => "It may do what the bindings for its name and for its groups allow.".to_owned(),
        _ => format!("It may do what the bindings for its name and for the group {} allow.", groups.join(" and ")),
    };
    Brief {
        title: format!("User {name}"),
        lead: "A user is a name in a certificate or a token. Kubernetes stores no object for it.",
        facts,
        command: Some(format!("kubectl auth can-i --list --as={}{flags}", quoted(name))),
    }
}

pub fn group(name: &str) -> Brief {
    Brief {
        title: format!("Group {name}"),
        lead: "A group is a name that the credentials of several users share. Kubernetes keeps no list of its members.",
        facts: "A binding for this group applies to all of them.".into(),
        command: Some(format!("kubectl auth can-i --list --as=anyone --as-group={}", quoted(name))),
    }
}

/// `None` for a source that is an object.
pub fn volume(supply: &Supply, pod: &Subject) -> Option<Brief> {
    let (name, kind, lead) = match &supply.source {
        Source::Own { name, kind } => {
            (name, kind, "This volume is part of its pod. Its files survive a container's restart, but not the pod.")
        }
        Source::Outside { name, kind } => {
            (name, kind, "This volume gives the pod files that are kept elsewhere, so they outlive the pod.")
        }
        Source::Object { .. } => return None,
    };

    let mount = |(container, path): &(String, Option<String>)| {
        Some(format!("The container {container} mounts it at `{}`.", path.as_ref()?))
    };
    Some(Brief {
        title: format!("{kind} {name}"),
        lead,
        facts: supply.users.iter().filter_map(mount).collect::<Vec<_>>().join(" "),
        command: Some(format!("kubectl describe pod {}{}", pod.name, place(&pod.namespace))),
    })
}
