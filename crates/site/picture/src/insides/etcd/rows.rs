//! The rows of the table of writes.

use super::super::elements::{div, span};
use super::super::{Action, LAST_STAGE, Node, links};
use super::{CLOSED, UNFOLDED, fold_button, id, members, read_button, words};
use crate::element::{button, el};
use crate::follow::draw_line;
use crate::labels::cut;
use protocol::decisions::Revisions;
use protocol::writes::{Author, Common, Difference, Encoding, Headline, Line, Since, WriteRow, WrittenObject};

/// The most characters of a value in a row.
const VALUE_MAX: usize = 44;

pub(super) struct Rows<'a> {
    pub store: &'a Revisions,
    /// Whether each write of the chain is a stage of the player.
    pub has_stages: bool,
}

fn cell(class: &str, kids: Vec<Node>) -> Node {
    div(class, kids).with("role", "cell")
}

/// A row with one cell. Its class keeps its element, and the focus in it, while rows come before it.
pub(super) fn wide(class: &str, kids: Vec<Node>) -> Node {
    div("writes-wide", vec![cell(class, kids)]).with("role", "row").key(fnv1a::Fnv64::of(class.as_bytes()))
}

impl Rows<'_> {
    pub fn head(&self) -> Node {
        let names: &[&str] = match self.store.has_kubernetes {
            true => &["Revision", "Object", "Change", "Who asked the API server", "Acted next"],
            false => &["Revision", "Key", "Change", "Who asked"],
        };
        let headers = names.iter().map(|name| span("", name).with("role", "columnheader"));
        div("writes-row writes-head", headers.collect()).with("role", "row")
    }

    pub fn chain(&self, open: Option<&WriteRow>) -> Vec<Node> {
        let lines = |(index, row): (usize, &WriteRow)| {
            let is_open = open == Some(row);
            let action = match (self.has_stages, is_open) {
                (true, true) => Action::Step(LAST_STAGE, CLOSED.into()),
                (true, false) => Action::Step(index, id(row)),
                (false, _) => Action::Select(id(row)),
            };
            self.lines(row, is_open, action)
        };
        self.store.table.chain.iter().enumerate().flat_map(lines).collect()
    }

    /// The writes beside the chain, behind their button. A watch has a row for each event.
    pub fn others(&self, open: Option<&WriteRow>, is_unfolded: bool) -> Vec<Node> {
        let table = &self.store.table;
        let is_watch = matches!(table.since, Since::Watch(_));
        let has_button = !is_watch && table.other_count > 0;
        let mut lines =
            Vec::from_iter(has_button.then(|| wide("writes-more", vec![fold_button(self.store, is_unfolded)])));

        for row in table.others.iter().filter(|_| is_watch || is_unfolded) {
            let is_open = open == Some(row);
            lines.extend(self.lines(row, is_open, Action::Select(if is_open { UNFOLDED.into() } else { id(row) })));
        }
        let unlisted = table.other_count.saturating_sub(table.others.len() as u64);
        if has_button && is_unfolded && unlisted > 0 {
            lines.push(wide("writes-rest", vec![span("", &format!("and {unlisted} that are not listed"))]));
        }
        lines
    }

    /// The row of a write, and its details while it is open.
    fn lines(&self, row: &WriteRow, is_open: bool, action: Action) -> Vec<Node> {
        let revision = button("writes-revision", action.clone(), &row.revision.to_string())
            .with("aria-expanded", &is_open.to_string())
            .with("aria-label", &format!("Revision {}", row.revision));
        let mut cells = vec![
            cell("", vec![revision]),
            cell("writes-object", object(row, self.store)),
            cell("writes-change", shared_change(row)).kids_after(self.yaml_link(row)),
            author(row, self.store.has_kubernetes),
        ];
        cells.extend(self.store.has_kubernetes.then(|| cell("writes-next", links::next(row))));

        let key = fnv1a::Fnv64::of(id(row).as_bytes());
        let class = if is_open { "writes-row is-open" } else { "writes-row" };
        let line = div(class, cells).with("role", "row").key(key).on_press(action);
        let details = || div("writes-wide is-open", vec![self.details(row)]).with("role", "row").key(!key);
        [line].into_iter().chain(is_open.then(details)).collect()
    }

    /// The terminal only shows the bytes of a watch's events, so each of their rows leads to the object at once.
    fn yaml_link(&self, row: &WriteRow) -> Option<Node> {
        let is_offered = matches!(self.store.table.since, Since::Watch(_)) && row.difference.object.is_some();
        let label = format!("Show revision {} as YAML", row.revision);
        is_offered.then(|| {
            button("writes-link writes-yaml", Action::Decode(row.version()), "YAML").with("aria-label", &label)
        })
    }

    /// The key, the ways to read it, and the fields that differ.
    fn details(&self, row: &WriteRow) -> Node {
        let difference = &row.difference;
        let yaml =
            difference.object.as_ref().map(|_| button("button small", Action::Decode(row.version()), "Show as YAML"));
        let versions = button("button small", Action::OpenKey(difference.key.clone()), "Versions");
        let ways =
            div("writes-ways", [read_button(self.store, row)].into_iter().chain(yaml).chain([versions]).collect());

        let mut fields: Vec<Node> = difference.lines.iter().filter(|it| it.before != it.after).map(draw_line).collect();
        fields
            .extend((difference.omitted > 0).then(|| span("writes-note", &format!("and {} more", difference.omitted))));
        let fields = (!fields.is_empty() && self.store.has_kubernetes).then(|| div("writes-fields", fields));

        let remarks = [
            row.common.as_ref().map(|_| format!("This is one of the row's {} writes.", row.similar + 1)),
            (difference.encoding == Encoding::Encrypted).then(|| "The value is encrypted.".to_owned()),
            row.is_compacted.then(|| "etcd has compacted this revision, so the command reads the latest.".to_owned()),
            words::cause(row).filter(|_| self.store.has_kubernetes),
        ];
        let remarks = remarks.into_iter().flatten().collect::<Vec<_>>().join(" ");
        let remarks = (!remarks.is_empty()).then(|| el("p", "writes-note").text(&remarks));

        let parts = [Some(ways), fields, remarks, members::holders(self.store, row.revision)];
        cell("writes-details", parts.into_iter().flatten().collect())
    }
}

fn object(row: &WriteRow, store: &Revisions) -> Vec<Node> {
    let difference = &row.difference;
    let name = |name: &str| el("b", "in-clipped").with("title", name).path(&cut(name, 100));
    let similar = row.common.as_ref().map(|_| {
        let count = row.similar + 1;
        let words = match store.table.is_cut || store.table.is_partial {
            true => format!("at least {count}"),
            false => format!("×{count}"),
        };
        span("writes-similar", &words).with("title", "The number of similar writes in this row")
    });

    let is_one_object = row.common.as_ref().is_none_or(|common| common.is_one_object);
    let parts = match &difference.object {
        Some(WrittenObject { owner: Some(owner), .. }) if !is_one_object => {
            vec![span("", "Pods of"), name(&store.naming.subject(owner))]
        }
        Some(object) => vec![span("", &object.subject.kind), name(&store.naming.subject(&object.subject))],
        None => vec![name(difference.key.strip_prefix("/registry/").unwrap_or(&difference.key))],
    };
    parts.into_iter().chain(similar).collect()
}

/// The change that all the writes in a row have made.
fn shared_change(row: &WriteRow) -> Vec<Node> {
    match &row.common {
        Some(Common { headline: Headline::Field(line), value_count, .. }) => {
            let values = (*value_count > 1).then(|| span("", &format!(" {value_count} different values")));
            let removal =
                (*value_count == 1 && line.before.is_none() && line.after.is_none()).then(|| span("", " removed"));
            field(line).into_iter().chain(values).chain(removal).collect()
        }
        _ => change(&row.difference),
    }
}

pub fn change(difference: &Difference) -> Vec<Node> {
    match &difference.headline {
        Headline::Created => vec![el("ins", "").text("created")],
        Headline::CreatedWithoutNode => vec![el("ins", "").text("created"), span("", " without a node")],
        Headline::Bound(node) => field(&Line { name: "nodeName".into(), before: None, after: Some(node.clone()) }),
        Headline::MarkedForDeletion => vec![el("mark", "").text("marked for deletion")],
        Headline::Deleted => vec![el("mark", "").text("deleted")],
        Headline::Field(line) => field(line),
        Headline::Rewritten if difference.encoding == Encoding::Encrypted => vec![span("", "changed, encrypted")],
        Headline::Rewritten => vec![span("", "written")],
    }
}

fn field(Line { name, before, after }: &Line) -> Vec<Node> {
    // Green would make good news of these.
    let is_setback = matches!(name.as_str(), "status" | "taints")
        || after.as_deref().is_some_and(|it| matches!(it, "False" | "false" | "Unknown"));
    let value = |tag, value: &String| [span("", " "), el(tag, "").text(&cut(value, VALUE_MAX))];
    let mut parts = vec![span("", &format!("{name}:"))];
    parts.extend(before.iter().flat_map(|before| value("del", before)));
    parts.extend(after.iter().flat_map(|after| value(if is_setback { "mark" } else { "ins" }, after)));
    vec![el("code", "").kids(parts)]
}

fn author(row: &WriteRow, has_kubernetes: bool) -> Node {
    let is_bypass = has_kubernetes && row.is_direct && row.author != Author::Lease;
    let remark = is_bypass.then(|| span("writes-note", "bypassed it"));
    cell("writes-author", vec![links::author(row)]).kids_after(remark)
}
