//! The latest keys of etcd, with a dot for each revision in the color of its writer.

use super::elements::{arrow, card, client_name, count, div, field_change, heading, selector, span};
use super::{Action, Node, Picture, selected};
use crate::{
    component::Family,
    element::{button, el},
};
use page::words::quoted;
use protocol::decisions::{KeyWrite, PendingWrite, Revisions};
use protocol::{MemberView, Part, Power, Role};

/// Where kubeadm puts the certificates of etcd.
const PKI: &str = "/etc/kubernetes/pki/etcd";
const CHANGES_MAX: usize = 2;
/// The keys that are left above a row of members, or in a low pane.
const MAIN_KEYS: usize = 3;

pub fn draw(store: &Revisions, selection: Option<&str>) -> Picture {
    if store.writes.is_empty() {
        let body = div("in-etcd", vec![el("p", "in-empty").text("No keys yet")]).kids_after(replication(
            store,
            store.pending.as_ref(),
            None,
        ));
        let sentence = trouble(store).unwrap_or("Each write gets the next revision, and appears here as a dot.".into());
        return Picture { body, sentence, is_trouble: trouble(store).is_some(), ..Picture::default() };
    }
    let pages: Vec<String> = store.writes.iter().map(|write| format!("{} {}", write.revision, write.key)).collect();
    let index = selected(&pages, selection).unwrap_or(pages.len() - 1);
    let shown = &store.writes[index];
    // The picture is about one write: the one that you select, else the one on its way, else the latest.
    let pending = pending_write(store).filter(|_| selection.is_none());
    let marked = pending.is_none().then_some(index);

    let mut keys: Vec<&str> = Vec::new();
    let mut legend: Vec<Node> = Vec::new();
    for write in &store.writes {
        if !keys.contains(&write.key.as_str()) {
            keys.push(&write.key);
        }
        let entry =
            span(&format!("in-swatch {}", color(write)), &write.writer.as_ref().map_or("a client".into(), client_name));
        if !legend.contains(&entry) {
            legend.push(entry);
        }
    }
    legend.push(span("", "revisions →"));

    let position = keys.iter().position(|key| *key == shown.key).unwrap_or(0);
    let first_main = position.min(keys.len().saturating_sub(MAIN_KEYS));
    let main_keys = &keys[first_main..keys.len().min(first_main + MAIN_KEYS)];
    let keys = if store.voters > 1 { main_keys } else { &keys[..] };

    let lane = |key: &str| {
        let cell = |(at, write): (usize, &KeyWrite)| match write.key == key {
            // The pager reaches the same revisions with the keyboard, and with larger targets.
            true => span(
                &format!("in-write {} {}", color(write), if Some(at) == marked { "in-shown" } else { "" }),
                if write.version == 0 { "✕" } else { "" },
            )
            .on_press(Action::Select(pages[at].clone()))
            .with("title", &format!("Revision {}", write.revision)),
            false => span("", ""),
        };
        let newest = store.writes.iter().rposition(|write| write.key == key).unwrap_or(index);
        let name = selector(
            "in-name",
            &pages[newest],
            key.strip_prefix("/registry/").unwrap_or(key),
            marked.is_some() && key == shown.key,
        );
        let class = if main_keys.contains(&key) { "in-lane" } else { "in-lane in-minor" };
        div(class, vec![name, div("in-track", store.writes.iter().enumerate().map(cell).collect())])
    };

    let folded = if is_object(shown) { "; Leases and Events hidden" } else { "" };
    let title = format!("Latest of {}{folded}", count(store.key_count as usize, "key"));
    let mut rows = vec![div("in-foot", vec![heading(&title), div("in-legend", legend)])];
    rows.extend(keys.iter().copied().map(lane));
    rows.push(match pending {
        Some(pending) => card("in-off in-pending", "Next write, no revision yet", &pending.description),
        None => details(store, shown),
    });
    rows.extend(replication(store, pending, Some(shown.revision)));

    let sentence = match pending {
        Some(_) => "A write is on its way. It gets a revision once a majority of the members has it.".into(),
        None => sentence(store, shown),
    };

    Picture {
        body: div("in-etcd", rows),
        sentence: trouble(store).unwrap_or(sentence),
        is_trouble: trouble(store).is_some(),
        decided_at: None,
        shown: Some(pages[index].clone()),
        pages,
    }
}

/// The write that waits for a majority. The renewal of a Lease only counts if it is stuck.
fn pending_write(store: &Revisions) -> Option<&PendingWrite> {
    let pending = store.pending.as_ref().filter(|_| store.voters > 1)?;
    (!pending.description.contains("leases/") || !has_majority(store)).then_some(pending)
}

fn color(write: &KeyWrite) -> &'static str {
    write.writer.as_ref().map_or(Family::Etcd, Family::of).class()
}

fn details(store: &Revisions, write: &KeyWrite) -> Node {
    let mut changes: Vec<String> =
        write.changes.iter().take(CHANGES_MAX).map(|change| field_change(change, 3)).collect();
    changes.extend((write.changes.len() > CHANGES_MAX).then(|| "…".to_owned()));
    let summary = match write.version {
        0 => "deleted".to_owned(),
        1 if changes.is_empty() => "created".to_owned(),
        version if changes.is_empty() => format!("version {version}"),
        _ => changes.join(", "),
    };

    // A deleted key can only be read at the revision before.
    let revision = if write.is_compacted {
        String::new()
    } else {
        format!(" --rev={}", write.revision - i64::from(write.version == 0))
    };
    let get = format!("etcdctl get {}{revision}", quoted(&write.key));
    let filter = if is_object(write) { " | strings | head -n 6  # most objects are stored as Protobuf" } else { "" };
    let command = format!("{get}{}{filter}", connection_flags(store));

    div(
        &format!("in-card in-revision {}", color(write)),
        vec![
            el("strong", "").text(&format!("Revision {}", write.revision)),
            el("code", "").text(&summary).with("title", &summary),
            button("in-command", Action::Run(command.clone()), &format!("▶ {get} …")).with("title", &command),
        ],
    )
}

fn is_object(write: &KeyWrite) -> bool {
    write.key.starts_with("/registry/")
}

/// The flags with which `etcdctl` reaches the member, each after a space.
pub fn connection_flags(store: &Revisions) -> String {
    let endpoint = format!(" --endpoints={}", quoted(&store.endpoint));
    match store.has_kubeadm_certificates {
        true => format!("{endpoint} --cacert={PKI}/ca.crt --cert={PKI}/server.crt --key={PKI}/server.key"),
        false => endpoint,
    }
}

fn quorum(store: &Revisions) -> usize {
    store.voters / 2 + 1
}

fn is_reachable(member: &MemberView) -> bool {
    member.power == Power::Running && !member.cut_incoming && !member.cut_outgoing
}

pub fn has_majority(store: &Revisions) -> bool {
    store.members.iter().filter(|member| member.role != Role::Learner && is_reachable(member)).count() >= quorum(store)
}

/// Why etcd accepts no writes.
fn trouble(store: &Revisions) -> Option<String> {
    if !has_majority(store) {
        return Some("No majority of the members is reachable, so etcd commits no more writes.".into());
    }
    let alarm = store.alarms.first()?;
    Some(format!("The alarm {alarm} is raised, so etcd refuses new values until you remove its cause and disarm it."))
}

/// The way to a majority of the write that is pending or, without one, of a revision; `None` for a single member.
fn replication(store: &Revisions, pending: Option<&PendingWrite>, revision: Option<i64>) -> Option<Node> {
    if store.voters < 2 {
        return None;
    }

    let has_write = |member: &MemberView| match pending {
        Some(pending) => pending.holders.contains(&member.name),
        None => revision.is_some_and(|revision| member.revision >= revision),
    };
    let member_card = |member: &MemberView| {
        let state = match (member.power, member.role) {
            (Power::Stopped, _) => "stopped",
            (Power::Paused, _) => "paused",
            _ if !is_reachable(member) => "cut off",
            (_, Role::Leader) => "leader",
            (_, Role::Follower) => "follower",
            (_, Role::Learner) => "learner",
            (_, Role::Candidate | Role::PreCandidate) => "seeks votes",
        };
        match has_write(member) {
            true => card("in-good", &format!("✓ {}", member.name), state),
            false => card(if is_reachable(member) { "in-off" } else { "in-bad" }, &member.name, state),
        }
    };

    let rule = format!("needs {} of {}", quorum(store), store.voters);
    let (subject, result) = match (pending, revision) {
        (Some(_), _) => {
            let tone = if has_majority(store) { "in-off" } else { "in-bad" };
            ("Who has the next write".into(), card(tone, "Not committed", &rule))
        }
        (None, Some(revision)) => (format!("Who serves revision {revision}"), card("in-solid", "Committed", &rule)),
        (None, None) => ("Members".into(), card("in-off", "A write", &rule)),
    };

    let members = store.members.iter().map(member_card).chain([arrow(), result]).collect();
    Some(div("in-majority", vec![span("in-heading in-clipped", &subject), div("in-members", members)]))
}

fn sentence(store: &Revisions, write: &KeyWrite) -> String {
    let writer = match &write.writer {
        Some(Part::Learner) => "Through the API server, you".to_owned(),
        Some(writer @ Part::Process(..)) => format!("Through the API server, the {}", client_name(writer)),
        Some(writer) => writer.to_string(),
        None => "A client".to_owned(),
    };
    let verb = match write.version {
        0 => "deleted",
        1 => "created",
        _ => "changed",
    };
    let lesson =
        if store.voters > 1 { "etcd committed the write once a majority had it." } else { "Each dot is one write." };
    format!("{writer} {verb} {}. {lesson}", crate::labels::cut(&write.key, 100))
}
