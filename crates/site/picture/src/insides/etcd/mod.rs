//! The writes to etcd as a table: who has asked for each, what it has changed, and who has acted next.

mod members;
mod rows;
pub(super) mod words;

pub use members::{has_majority, trouble};
pub(super) use rows::change;

use super::elements::{count, div, span};
use super::{Action, Node, Picture, Reading, names};
use crate::element::{button, el};
use page::words::quoted;
use protocol::decisions::Revisions;
use protocol::writes::{Since, WriteRow};
use rows::Rows;

/// Where kubeadm puts the certificates of etcd.
const PKI: &str = "/etc/kubernetes/pki/etcd";

/// The selections that list the other writes without opening one, and that close a list or a row. The id of one of
/// those writes lists them too.
const UNFOLDED: &str = "all";
const CLOSED: &str = "none";

/// A stage for each write of the chain, and a last one for the whole table. `focus` is the revision of a story's step.
pub fn draw(store: &Revisions, selection: Option<&str>, focus: Option<i64>, stage: usize) -> Picture {
    let table = &store.table;
    let focused = table.chain.iter().chain(&table.others).find(|row| Some(row.revision) == focus);
    let selection = selection.map(str::to_owned).or(focused.map(id));
    let is_selected = |row: &&WriteRow| Some(id(row)) == selection;
    let (in_chain, other) = (table.chain.iter().find(is_selected), table.others.iter().find(is_selected));

    // Without Kubernetes, no write leads to another, so there is no chain to step through.
    let open = match store.has_kubernetes {
        true => table.chain.get(stage).or(in_chain),
        false => in_chain.or(table.chain.last().filter(|_| members::stuck(store).is_none())),
    };
    let rows = Rows { store, has_stages: store.has_kubernetes };
    let mut lines = rows.chain(open);
    lines.extend(members::stuck(store).map(|pending| rows::wide("writes-pending", members::pending(store, pending))));
    lines.extend(rows.others(other, other.is_some() || selection.as_deref() == Some(UNFOLDED)));

    let is_watch = matches!(table.since, Since::Watch(_));
    let is_empty = if is_watch { table.others.is_empty() } else { table.chain.is_empty() };
    if is_empty {
        lines.insert(0, rows::wide("writes-empty", code_in(&words::emptiness(store))));
    }
    let grid = el("div", "writes-table").with("role", "table").with("aria-label", "Writes").kid(rows.head());
    let heading = el("p", "writes-since").kids(code_in(&words::beginning(store)));
    let class = if store.has_kubernetes { "writes" } else { "writes is-plain" };

    let (lead_in, sentence) = match (store.has_kubernetes, open) {
        (true, _) => {
            (table.chain.iter().map(|row| words::of_write(row, store.naming)).collect(), words::ANNOTATION.to_owned())
        }
        (false, Some(row)) => (Vec::new(), words::of_plain_write(store, row)),
        (false, None) => (Vec::new(), "Each write gets the next revision.".to_owned()),
    };
    Picture {
        body: div(class, vec![heading, lines.into_iter().fold(grid, Node::kid)]),
        lead_in,
        sentence: trouble(store).unwrap_or(sentence),
        is_trouble: trouble(store).is_some(),
        undone: None,
        decided_at: None,
        shown: Some(format!("since {}", table.began_at)),
        pages: Vec::new(),
    }
}

/// The events of your running watch, for the panel of the store.
pub fn watch(store: &Revisions, selection: Option<&str>) -> Node {
    let mut picture = draw(store, selection, None, super::LAST_STAGE);
    names::shorten(&mut picture);
    picture.body.kid(el("p", "writes-note").text(&picture.sentence))
}

/// What etcd has last stored, in a sentence for its panel.
pub fn latest(store: &Revisions) -> Option<String> {
    let row = store.table.chain.last().filter(|_| store.has_kubernetes && trouble(store).is_none())?;
    Some(format!("Revision {}: {}", row.revision, words::deed(row, store.naming)))
}

fn id(row: &WriteRow) -> String {
    format!("{} {}", row.revision, row.difference.key)
}

/// A text with code between backticks.
fn code_in(text: &str) -> Vec<Node> {
    let piece = |(index, piece): (usize, &str)| el(if index % 2 == 0 { "span" } else { "code" }, "").text(piece);
    text.split('`').enumerate().map(piece).collect()
}

/// The button that lists the other writes, or hides them again.
fn fold_button(store: &Revisions, is_unfolded: bool) -> Node {
    let more = count(usize::try_from(store.table.other_count).unwrap_or(usize::MAX), "more write");
    let (label, selection) = match is_unfolded {
        true => (format!("Hide {more}"), CLOSED),
        false => (format!("Show {more}: {}", words::kinds_of_others(store)), UNFOLDED),
    };
    button("writes-link", Action::Select(selection.into()), &label).with("aria-expanded", &is_unfolded.to_string())
}

/// The button that reads a write with `etcdctl`.
fn read_button(store: &Revisions, row: &WriteRow) -> Node {
    let revision = if row.is_compacted { String::new() } else { format!(" --rev={}", row.version().revision) };
    let key = quoted(&row.difference.key);
    let command = format!("etcdctl get {key}{revision}{}", connection_flags(store));
    let title = format!("Run {command}");
    let reading = Reading { command, version: row.version(), is_object: row.difference.object.is_some() };

    let words =
        vec![span("", "etcdctl get "), el("span", "").path(&key), span("", " "), span("in-word", revision.trim())];
    button("writes-link writes-command", Action::Read(reading), "").kids(words).with("title", &title)
}

/// The flags with which `etcdctl` reaches the member, each after a space.
pub fn connection_flags(store: &Revisions) -> String {
    let endpoint = format!(" --endpoints={}", quoted(&store.endpoint));
    match store.has_kubeadm_certificates {
        true => format!("{endpoint} --cacert={PKI}/ca.crt --cert={PKI}/server.crt --key={PKI}/server.key"),
        false => endpoint,
    }
}
