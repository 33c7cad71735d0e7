//! The latest keys of etcd, with a dot for each revision in the color of its writer.

use super::elements::{client_name, count, div, field_change, heading, selector, span};
use super::{Picture, selected};
use crate::base::{
    component::Family,
    paint::{Node, button, el},
};
use crate::views::panel::quoted;
use protocol::decisions::{KeyWrite, Revisions};
use protocol::{MemberView, Part, Power, Role};

/// Where kubeadm puts the certificates of etcd.
const PKI: &str = "/etc/kubernetes/pki/etcd";
const CHANGES_MAX: usize = 2;

pub fn draw(store: &Revisions, selection: Option<&str>) -> Picture {
    if store.writes.is_empty() {
        return Picture::idle("No keys yet", "Each object that an API server stores becomes a key here.");
    }
    let pages: Vec<String> = store.writes.iter().map(|write| format!("{} {}", write.revision, write.key)).collect();
    let index = selected(&pages, selection).unwrap_or(pages.len() - 1);
    let shown = &store.writes[index];

    let mut keys: Vec<&str> = Vec::new();
    let mut legend: Vec<Node> = Vec::new();
    for write in &store.writes {
        if !keys.contains(&write.key.as_str()) {
            keys.push(&write.key);
        }
        let entry =
            span(&format!("in-swatch {}", color(write)), &write.writer.as_ref().map_or("other".into(), client_name));
        if !legend.contains(&entry) {
            legend.push(entry);
        }
    }
    legend.push(span("", "revisions →"));

    let lane = |key: &str| {
        let cell = |(at, write): (usize, &KeyWrite)| match write.key == key {
            // The pager reaches the same revisions with the keyboard, and with larger targets.
            true => span(
                &format!("in-write {} {}", color(write), if at == index { "in-shown" } else { "" }),
                if write.version == 0 { "✕" } else { "" },
            )
            .does(&format!("select {}", pages[at]))
            .with("title", &format!("Revision {}", write.revision)),
            false => span("", ""),
        };
        let newest = store.writes.iter().rposition(|write| write.key == key).unwrap_or(index);
        let name = selector("in-name", &pages[newest], key.strip_prefix("/registry/").unwrap_or(key), key == shown.key);
        div("in-lane", vec![name, div("in-track", store.writes.iter().enumerate().map(cell).collect())])
    };

    let title = format!("{} of {}; Leases and Events hidden", keys.len(), count(store.key_count as usize, "key"));
    let mut rows = vec![div("in-lane", vec![heading(&title), div("in-legend", legend)])];
    rows.extend(keys.into_iter().map(lane));
    rows.push(details(shown));
    rows.extend((store.members.len() > 1).then(|| replication(&store.members, shown.revision)));

    let voters = store.members.iter().filter(|member| member.role != Role::Learner);
    let reachable = voters.clone().filter(|member| member.power == Power::Running && !member.cut_off).count();
    let lacks_majority = reachable * 2 <= voters.count();
    let sentence = match lacks_majority {
        true => "No majority of the members is reachable, so etcd accepts no more writes.".into(),
        false => sentence(shown),
    };

    Picture {
        body: div("in-etcd", rows),
        sentence,
        is_trouble: lacks_majority,
        decided_at: None,
        shown: Some(pages[index].clone()),
        pages,
    }
}

fn color(write: &KeyWrite) -> &'static str {
    write.writer.as_ref().map_or(Family::Node, Family::of).class()
}

fn details(write: &KeyWrite) -> Node {
    let mut changes: Vec<String> =
        write.changes.iter().take(CHANGES_MAX).map(|change| field_change(change, 3)).collect();
    changes.extend((write.changes.len() > CHANGES_MAX).then(|| "…".to_owned()));
    let summary = match write.version {
        0 => "deleted".to_owned(),
        1 => "created".to_owned(),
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
    let command = format!(
        "{get} --endpoints=https://127.0.0.1:2379 --cacert={PKI}/ca.crt --cert={PKI}/server.crt --key={PKI}/server.key"
    );

    div(
        &format!("in-card in-revision {}", color(write)),
        vec![
            el("strong", "").text(&format!("Revision {}", write.revision)),
            el("code", "").text(&summary),
            button("in-command", &format!("read {command}"), &format!("▶ {get} …")).with("title", &command),
        ],
    )
}

fn replication(members: &[MemberView], revision: i64) -> Node {
    let member = |member: &MemberView| {
        let (tone, state) = match member.power {
            Power::Stopped => ("in-bad", "is stopped"),
            _ if member.revision < revision => ("in-bad", "lacks it"),
            _ if member.role == Role::Leader => ("in-good", "leads, has it"),
            _ => ("in-good", "has it"),
        };
        span(&format!("in-chip {tone}"), &format!("{} {state}", member.name))
    };

    let voters = members.iter().filter(|member| member.role != Role::Learner).count();
    let rule = heading(&format!("A write needs {} of {voters}", voters / 2 + 1));
    div("in-members", [rule].into_iter().chain(members.iter().map(member)).collect())
}

fn sentence(write: &KeyWrite) -> String {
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
    format!("{writer} {verb} {}. Each dot is one write.", write.key)
}
