//! The sentences of the table of writes.

use super::super::elements::count;
use crate::labels::cut;
use crate::store::words::{list, short_span};
use crate::timeline::words::sentence;
use protocol::decisions::Revisions;
use protocol::naming::Naming;
use protocol::store::WriteVerb;
use protocol::writes::{Author, Headline, Line, Reaction, Since, WriteCause, WriteRow};
use protocol::{Part, Program};

pub const ANNOTATION: &str = "All components watch the API server, which alone talks to etcd. \
    etcd stores whole values: the changes and the authors are our annotation.";

/// The heading of the table, with code between backticks.
pub fn beginning(store: &Revisions) -> String {
    let table = &store.table;
    let since = match &table.since {
        Since::Start if !store.has_kubernetes => return "The latest writes".into(),
        Since::Start => "Since the cluster has been ready".into(),
        Since::Command(text) => {
            format!("Since `{}`", cut(text.lines().next().unwrap_or_default(), 100).replace('`', "'"))
        }
        Since::Fault(event) => format!("Since {}", sentence(event)),
        Since::Restore(revision) => format!("Since etcd was restored, at revision {revision}"),
        Since::Creation(subject) => format!("Since the {} {} was created", subject.kind, store.naming.subject(subject)),
        Since::Watch(span) => {
            let (listed, all) = (table.others.len(), usize::try_from(table.other_count).unwrap_or(usize::MAX));
            let latest = if listed < all { format!("the last {listed} of ") } else { String::new() };
            format!("Your watch on {}: {latest}{}", short_span(span), count(all, "event"))
        }
    };
    if table.is_cut { format!("{since}, without the first writes, which are gone") } else { since }
}

/// Why the table has no write, and how to cause one.
pub fn emptiness(store: &Revisions) -> String {
    let reason = match &store.table {
        _ if !super::has_majority(store) => {
            return "Nothing is written until a majority of the members runs again.".into();
        }
        _ if !store.has_kubernetes => return "No writes yet. Store a key, as with `etcdctl put color red`.".into(),
        table if matches!(table.since, Since::Watch(_)) => {
            return "None of these keys has changed yet. Change an object with `kubectl` in a second terminal.".into();
        }
        table if table.other_count == 0 => "Nothing has been written since then.".to_owned(),
        _ => format!("No object has changed, apart from {}.", kinds_of_others(store)),
    };
    format!("{reason} To cause a write, try `kubectl create configmap hello`.")
}

/// What the writes beside the chain are: `status, Events and heartbeats`.
pub fn kinds_of_others(store: &Revisions) -> String {
    let kind = |row: &WriteRow| match row.difference.key.split('/').nth(2) {
        Some("events") => "Events",
        Some("leases" | "masterleases" | "peerserverleases") | None => "heartbeats",
        Some(_) => "status",
    };
    let table = &store.table;
    let mut kinds = Vec::from_iter(table.chain.iter().any(|row| row.similar > 0).then(|| "similar ones".to_owned()));
    kinds.extend(table.is_partial.then(|| "later changes".to_owned()));
    let is_partial = table.other_count > table.others.len() as u64;
    for name in ["status", "Events", "heartbeats"] {
        if table.others.iter().any(|row| kind(row) == name) || is_partial && name == "heartbeats" {
            kinds.push(name.to_owned());
        }
    }
    list(&kinds)
}

/// An author in a row.
pub fn name(author: &Author) -> String {
    match author {
        Author::You => "You".into(),
        Author::Setup => "Kubarium's setup".into(),
        Author::Process(Part::Process(program, Some(node))) if Program::ON_EVERY_NODE.contains(program) => {
            format!("{} on {node}", program.name())
        }
        Author::Process(Part::Process(Program::ControllerManager, _)) => "controller manager".into(),
        Author::Process(part) => crate::component::short_title(part),
        Author::Controller { title, .. } => title.clone(),
        Author::Client(agent) => agent.clone(),
        Author::Lease => "an expired lease".into(),
        Author::Unknown => "a client".into(),
    }
}

/// The authors of the writes in a row.
pub fn authors(row: &WriteRow) -> String {
    match (program(&row.author), row.common.as_ref().map(|common| common.author_count)) {
        (Some(program), Some(count @ 2..)) if Program::ON_EVERY_NODE.contains(&program) => {
            format!("{} on {count} nodes", program.name())
        }
        _ => name(&row.author),
    }
}

/// An author at the beginning of a sentence.
fn subject(author: &Author) -> String {
    match author {
        Author::Process(_) | Author::Controller { .. } => format!("The {}", name(author)),
        Author::Client(agent) => format!("The client {agent}"),
        Author::Unknown => "A client".into(),
        Author::You | Author::Setup | Author::Lease => name(author),
    }
}

fn program(author: &Author) -> Option<Program> {
    author.part()?.program()
}

/// Those who have acted next, by name. The processes of one program on several nodes are counted, and the first stands for
/// all.
pub fn next(row: &WriteRow) -> Vec<(String, &Reaction)> {
    let mut actors: Vec<(String, &Reaction)> = Vec::new();
    for reaction in &row.next {
        let on_nodes = program(&reaction.author).filter(|program| Program::ON_EVERY_NODE.contains(program));
        let nodes = row.next.iter().filter(|other| program(&other.author) == on_nodes).count();
        let name = match on_nodes {
            Some(program) if nodes > 1 => format!("{} on {nodes} nodes", program.name()),
            _ => name(&reaction.author),
        };
        if actors.iter().all(|(known, _)| *known != name) {
            actors.push((name, reaction));
        }
    }
    actors
}

/// What to say if nobody has acted next.
pub fn nobody(row: &WriteRow) -> &'static str {
    match row.difference.headline {
        Headline::CreatedWithoutNode | Headline::Bound(_) | Headline::MarkedForDeletion => "nobody yet",
        _ => "nobody",
    }
}

/// What has made the author write, as a sentence.
pub fn cause(row: &WriteRow) -> Option<String> {
    Some(match row.cause {
        WriteCause::Write(revision) => format!("Caused by revision {revision}."),
        WriteCause::Timer => "Caused by a timer.".into(),
        WriteCause::Node => "Caused by something on the node.".into(),
        WriteCause::Command | WriteCause::Unknown => return None,
    })
}

/// What the author has done, as a sentence.
pub fn deed(row: &WriteRow, naming: Naming) -> String {
    let difference = &row.difference;
    let object = match &difference.object {
        Some(object) => format!("the {} {}", noun(&object.subject.kind), naming.subject(&object.subject)),
        None => cut(&difference.key, 100),
    };
    let verb = match difference.verb {
        WriteVerb::Create => "create",
        WriteVerb::Change if difference.headline == Headline::MarkedForDeletion => "delete",
        WriteVerb::Change => "change",
        WriteVerb::Delete => "delete",
    };

    let author = subject(&row.author);
    match (&row.author, &difference.headline, &row.cause) {
        (Author::Lease, ..) => format!("etcd deleted {object}, because its lease had expired."),
        _ if row.is_direct => format!("{author} {verb}d {object} in etcd, without the API server."),
        (_, Headline::Bound(node), _) => format!("{author} chose {node} for the pod."),
        (_, Headline::Field(line), _) if program(&row.author) == Some(Program::Kubelet) => {
            format!("{author} reported {}: {}.", line.name, line.after.as_deref().unwrap_or("none"))
        }
        (.., WriteCause::Timer) => {
            format!("After a timer ran out, {} {verb}d {object}.", author.replacen("The", "the", 1))
        }
        _ => format!("{author} asked the API server to {verb} {object}."),
    }
}

/// A write, and how the next component has found out.
pub fn of_write(row: &WriteRow, naming: Naming) -> String {
    let object = row.difference.object.as_ref();
    let is_pod = object.is_some_and(|object| object.subject.kind == "Pod");
    let node = object.and_then(|object| object.node.as_deref()).unwrap_or("its node");
    let is_next = |wanted| row.next.iter().any(|next| program(&next.author) == Some(wanted));

    let reaction = match (&row.difference.headline, row.next.first()) {
        (Headline::Bound(_), _) if is_next(Program::Kubelet) => {
            format!(
                "Nobody called the kubelet. It watches the pods of {node}, and this write made the pod one of them."
            )
        }
        (Headline::CreatedWithoutNode, _) if is_next(Program::Scheduler) => {
            "Nobody called the scheduler. It watches all pods, and saw one without a node.".into()
        }
        (Headline::CreatedWithoutNode, _) => "Nobody has picked a node for it, so it stays Pending.".into(),
        _ if is_pod && is_next(Program::Kubelet) => {
            format!("The kubelet saw it, because it watches the pods of {node}.")
        }
        _ if is_next(Program::KubeProxy) => {
            "kube-proxy watches for that on every node, and changed its rules, which are not in etcd.".into()
        }
        (Headline::Field(Line { after: Some(taints), .. }), _) if taints.contains(":NoExecute") => {
            "The node's pods are evicted once their toleration for this taint runs out.".into()
        }
        (_, Some(next)) => {
            format!("{} watches such objects, so the API server sent it the change.", subject(&next.author))
        }
        (Headline::Bound(_) | Headline::MarkedForDeletion, None) => "No component has acted on it yet.".into(),
        (_, None) => "No component acted on it right away.".into(),
    };
    let example = if row.common.is_some() { "One of these writes: " } else { "" };
    format!("{example}{} {reaction}", deed(row, naming))
}

/// A write to a store without Kubernetes.
pub fn of_plain_write(store: &Revisions, row: &WriteRow) -> String {
    let key = cut(&row.difference.key, 100);
    let deed = match (&row.author, row.difference.verb) {
        (Author::Lease, _) => format!("etcd deleted {key}, because its lease had expired."),
        (author, WriteVerb::Create) => format!("{} created {key}.", subject(author)),
        (author, WriteVerb::Change) => format!("{} changed {key}.", subject(author)),
        (author, WriteVerb::Delete) => format!("{} deleted {key}.", subject(author)),
    };
    match store.voters {
        0 | 1 => format!("{deed} Each write gets the next revision."),
        _ => format!("{deed} etcd committed the write once a majority had it."),
    }
}

/// Common kinds are plain words.
fn noun(kind: &str) -> String {
    if matches!(kind, "Pod" | "Node" | "Namespace") { kind.to_lowercase() } else { kind.to_owned() }
}
