//! A write on its way into etcd, and the latest keys with a dot for each revision in the color of its writer.

use super::elements::{client_name, count, div, field_change, pressable, selector, span};
use super::stages::{Sign, Stage, Station, Verdict, track};
use super::{Action, Node, Picture, icons, selected};
use crate::{
    component::Family,
    element::{button, el},
    labels::cut,
};
use page::words::quoted;
use protocol::decisions::{KeyWrite, PendingWrite, Revisions};
use protocol::{MemberView, Part, Power, Role};

/// Where kubeadm puts the certificates of etcd.
const PKI: &str = "/etc/kubernetes/pki/etcd";
const CHANGES_MAX: usize = 2;

const ASK: Sign = ["Ask", "Who writes?", icons::SEND];
const STORE: Sign = ["Store", "What changes?", icons::DATABASE];

pub fn draw(store: &Revisions, selection: Option<&str>, stage: usize) -> Picture {
    if store.writes.is_empty() {
        let (lead_in, way) = unfinished(store, store.pending.as_ref(), stage);
        let body = div("in-etcd", vec![way, el("p", "in-note").text("No keys yet")]);
        let sentence = trouble(store).unwrap_or("etcd has no keys yet. Each write gets the next revision.".into());
        return Picture { body, lead_in, sentence, is_trouble: trouble(store).is_some(), ..Picture::default() };
    }
    let pages: Vec<String> = store.writes.iter().map(id).collect();
    let own = store.writes.iter().position(|write| Some(write.revision) == store.own_revision);
    let index = selected(&pages, selection).or(own).unwrap_or(pages.len() - 1);
    let shown = &store.writes[index];
    // The picture is about one write: the one that you select, else the one on its way, else yours, else the latest.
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
    legend.push(span("in-wide", "revisions →"));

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
            if marked.is_some() && key == shown.key { "in-name in-shown" } else { "in-name" },
            Action::OpenKey(key.to_owned(), Some(pages[newest].clone())),
            key.strip_prefix("/registry/").unwrap_or(key),
        );
        div("in-lane", vec![name, div("in-revisions", store.writes.iter().enumerate().map(cell).collect())])
    };

    let folded = if is_object(shown) { "; no Leases or Events" } else { "" };
    let title = format!("{} of {}{folded}", keys.len(), count((store.key_count as usize).max(keys.len()), "key"));
    let title = div("in-foot", vec![span("in-heading in-wide", &title), div("in-legend", legend)]);
    // The key of that write stays in view, even if the others have to scroll.
    if selection.is_none() {
        keys.sort_by_key(|key| *key != shown.key);
    }
    let lanes = div("in-more", keys.iter().copied().map(lane).collect());

    let (lead_in, way) = match pending {
        Some(_) => unfinished(store, pending, stage),
        None => finished(store, shown, stage),
    };
    let command = pending.is_none().then(|| read_button(store, shown));
    let rows = [way].into_iter().chain(command).chain([div("in-history", vec![title, lanes])]).collect();

    let sentence = match pending {
        Some(_) => "A write is on its way. It only gets a revision if a majority of the members stores it.".into(),
        None => sentence(store, shown),
    };

    Picture {
        body: div("in-etcd", rows),
        lead_in,
        sentence: trouble(store).unwrap_or(sentence),
        is_trouble: trouble(store).is_some(),
        decided_at: None,
        shown: Some(pages[index].clone()),
        pages,
    }
}

pub fn id(write: &KeyWrite) -> String {
    format!("{} {}", write.revision, write.key)
}

/// The write that waits for a majority. Unless it is stuck, it displaces none of yours, and a Lease does not count.
fn pending_write(store: &Revisions) -> Option<&PendingWrite> {
    let pending = store.pending.as_ref().filter(|_| store.voters > 1)?;
    let is_news = store.own_revision.is_none() && !pending.description.contains("leases/");
    (is_news || !has_majority(store)).then_some(pending)
}

fn color(write: &KeyWrite) -> &'static str {
    write.writer.as_ref().map_or(Family::Etcd, Family::of).class()
}

/// The first sentences and the track of a write that has its revision.
fn finished(store: &Revisions, write: &KeyWrite, stage: usize) -> (Vec<String>, Node) {
    let mut changes: Vec<String> =
        write.changes.iter().take(CHANGES_MAX).map(|change| field_change(change, 3)).collect();
    changes.extend((write.changes.len() > CHANGES_MAX).then(|| "…".to_owned()));
    let summary = match write.version {
        0 => "deleted".to_owned(),
        1 if changes.is_empty() => "created".to_owned(),
        version if changes.is_empty() => format!("version {version}"),
        _ => changes.join(", "),
    };

    let operation = if write.version == 0 { "delete" } else { "put" };
    let client = if is_object(write) { "The API server" } else { "A client" };
    let lead_in = vec![
        format!("{client} asks etcd to {operation} the key {}.{}", cut(&write.key, 100), gloss(write)),
        match store.voters {
            0 | 1 => "etcd first adds the write to its log on disk, so that a crash cannot lose it.".into(),
            voters => format!(
                "The leader sends the write to the others. It counts once {} of {voters} have it.",
                quorum(store)
            ),
        },
    ];

    let writer =
        span(&format!("in-swatch {}", color(write)), &write.writer.as_ref().map_or("a client".into(), client_name));
    let writer = pressable(writer, write.writer.clone().map(Action::Open));
    let way = is_object(write).then(|| span("in-note", "through the API server"));
    let revision = el("b", "").text(&format!("Revision {}", write.revision));
    let stations = vec![
        Station::new(ASK, Verdict::Passed, [writer].into_iter().chain(way).collect()),
        replication(store, None, Some(write.revision)),
        Station::new(STORE, Verdict::Passed, vec![revision, span("in-summary", &summary).with("title", &summary)]),
    ];

    let name = write.key.rsplit('/').next().unwrap_or_default();
    let open = Action::OpenKey(write.key.clone(), None);
    let way = track("", stations, Stage::new(stage, &lead_in), &format!("{operation} {name}"), Some(&open));
    (lead_in, way)
}

/// The same for a write that waits for a majority, or for none at all.
fn unfinished(store: &Revisions, pending: Option<&PendingWrite>, stage: usize) -> (Vec<String>, Node) {
    let lead_in = Vec::from_iter(pending.map(|it| format!("etcd receives a write: {}.", cut(&it.description, 100))));
    let stations = vec![
        match pending {
            Some(pending) => Station::new(ASK, Verdict::Passed, vec![span("in-summary", &pending.description)]),
            None => Station::saying(ASK, Verdict::Skipped, "nobody yet"),
        },
        replication(store, pending, None),
        Station::saying(STORE, Verdict::Skipped, "no revision yet"),
    ];

    let way = track("", stations, Stage::new(stage, &lead_in), "next write", None);
    (lead_in, way)
}

/// Explains a key that does not name its kind, as a sentence after a space.
fn gloss(write: &KeyWrite) -> &'static str {
    if write.key.starts_with("/registry/minions/") { " Nodes were once called minions." } else { "" }
}

fn read_button(store: &Revisions, write: &KeyWrite) -> Node {
    // A deleted key can only be read at the revision before.
    let revision = if write.is_compacted {
        String::new()
    } else {
        format!(" --rev={}", write.revision - i64::from(write.version == 0))
    };
    let get = format!("etcdctl get {}{revision}", quoted(&write.key));
    let filter = if is_object(write) { " | strings | head -n 6  # most objects are stored as Protobuf" } else { "" };
    let command = format!("{get}{}{filter}", connection_flags(store));

    button("in-command", Action::Run(command.clone()), &format!("▶ {get} …")).with("title", &command)
}

pub fn is_object(write: &KeyWrite) -> bool {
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
pub fn trouble(store: &Revisions) -> Option<String> {
    if !has_majority(store) {
        return Some("No majority of the members is reachable, so etcd commits no more writes.".into());
    }
    let alarm = store.alarms.first()?;
    Some(format!("The alarm {alarm} is raised, so etcd refuses new values until you remove its cause and disarm it."))
}

/// The members that have the write that is pending or, without one, a revision.
fn replication(store: &Revisions, pending: Option<&PendingWrite>, revision: Option<i64>) -> Station {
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
        // Even an empty store is at revision 1.
        let is_unknown = revision.is_some() && member.revision == 0 && member.last_index > 0;
        let (tone, sign, holding) = match has_write(member) {
            true => ("in-good", "✓", "has the write"),
            false if is_unknown => ("", "?", "may have it on disk"),
            false if is_reachable(member) => ("in-missing", "", "does not have it"),
            false => ("in-bad", "✕", "cannot get it"),
        };
        let tick = span(&format!("in-tick {tone}"), sign).with("role", "img").with("aria-label", holding);
        let name = pressable(span("in-clipped", &member.name), Action::Open(member.part()));
        div("in-member", vec![tick, name, span("in-note", state)])
    };

    let (verdict, result) = match (pending, revision) {
        (Some(_), _) => (if has_majority(store) { Verdict::Open } else { Verdict::Failed }, "Not committed"),
        (None, Some(_)) => (Verdict::Passed, "Committed"),
        (None, None) => (Verdict::Skipped, "A write"),
    };
    let rule = format!("{result}: needs {} of {}", quorum(store), store.voters);

    let findings = store.members.iter().map(member_card).chain((store.voters > 1).then(|| span("", &rule)));
    let name = if store.voters > 1 { "Agree" } else { "Log" };
    Station::new([name, "Who has it?", icons::PAGE], verdict, findings.collect())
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
    let lesson = if store.voters > 1 {
        "etcd committed the write once a majority had it."
    } else {
        "Each write gets the next revision."
    };
    format!("{writer} {verb} {}.{} {lesson}", cut(&write.key, 100), gloss(write))
}
