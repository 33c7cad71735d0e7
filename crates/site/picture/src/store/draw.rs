//! The elements of a [`Scene`].

use super::words::{count, shown};
use super::{Cell, Line, LineKind, Mark, Meter, Panel, PanelRow, Press, Scene, Station, Tone};
use super::{VersionChip, VersionState};
use crate::element::el;
use crate::labels::cut;
use fnv1a::Fnv64;
use page::help::{Span, spans};
use page::shown::Selection;

/// The most bytes of a key or a value that stays on one line.
const UNBROKEN_MAX: usize = 24;
/// The most letters of a key in its row.
const KEY_LETTERS_MAX: usize = 120;
/// The attribute of a value of which you may only see the beginning.
const SHORTENED: &str = "data-shortened";

pub(super) type Node = crate::element::Node<Press>;

/// The title and the details.
pub fn sentences(scene: &Scene) -> Vec<Node> {
    [title("p", scene)].into_iter().chain(details(scene)).collect()
}

pub fn title(tag: &'static str, scene: &Scene) -> Node {
    with_tone(sentence(tag, "store-title", &scene.title), scene.tone)
}

pub fn details(scene: &Scene) -> Option<Node> {
    (!scene.details.is_empty()).then(|| sentence("p", "store-details", &scene.details.join(" ")))
}

/// The tables. Folders only unfold if the store `is_live`, because a world has to send their keys.
pub fn tables(scene: &Scene, is_live: bool) -> Vec<Node> {
    let mut nodes: Vec<Node> = scene.subjects.iter().filter_map(|panel| draw_panel(panel, scene.tone)).collect();
    if !scene.lines.is_empty() {
        nodes.push(keys(scene, is_live));
    }

    nodes.extend(scene.others.iter().filter_map(|panel| draw_panel(panel, scene.tone)));
    nodes.extend((!scene.notes.is_empty()).then(|| sentence("p", "store-notes", &scene.notes.join(" "))));
    nodes
}

/// An element with a text that has code between backticks.
pub(crate) fn sentence<A>(tag: &'static str, class: &str, text: &str) -> crate::element::Node<A> {
    let piece = |span| match span {
        Span::Prose(words) => el("span", "").text(words),
        Span::Code(code) if code.ends_with('…') => {
            el("code", "").with("translate", "no").with(SHORTENED, "").path(code)
        }
        Span::Code(code) => el("code", "").with("translate", "no").path(code),
    };
    el(tag, class).kids(spans(text).into_iter().filter(|span| *span != Span::Prose("")).map(piece).collect())
}

fn with_tone(node: Node, tone: Tone) -> Node {
    let name = match tone {
        Tone::Plain => return node,
        Tone::Read => "read",
        Tone::Write => "write",
        Tone::Delete => "delete",
        Tone::Compare => "compare",
        Tone::Watch => "watch",
        Tone::Failure => "failure",
    };
    node.with("data-mark", name)
}

fn marks<'a>(marks: impl IntoIterator<Item = &'a Mark>) -> Node {
    let pill = |mark: &Mark| with_tone(sentence("span", "store-mark", &mark.text), mark.tone);
    el("td", "store-marks").kids(marks.into_iter().map(pill).collect())
}

fn head(columns: &[&str]) -> Node {
    let column = |name: &&str| el("th", "").with("scope", "col").text(name);
    let last = el("th", "").with("scope", "col").kid(el("span", "visually-hidden").text("Marks"));
    el("thead", "").kid(el("tr", "").kids(columns.iter().map(column).collect()).kid(last))
}

fn cell(cell: &Cell) -> Node {
    let Meter { value, max, text, name, is_urgent } = match cell {
        Cell::Text(text) => return sentence("td", "", text),
        Cell::File(file) => return super::databases::draw(file),
        Cell::Meter(meter) => meter,
    };
    let bar =
        el("progress", "").with("max", &max.to_string()).with("value", &value.to_string()).with("aria-label", name);
    el("td", if *is_urgent { "store-meter is-urgent" } else { "store-meter" }).kid(bar).kid(el("span", "").text(text))
}

/// Puts a button around the content of an element. It has the action of its row.
fn with_button(node: &mut Node) {
    let content = std::mem::take(&mut node.kids);
    node.kids.push(el("button", "store-name").with("type", "button").kids(content));
}

fn draw_panel(panel: &Panel, tone: Tone) -> Option<Node> {
    let row = |row: &PanelRow| {
        let mut node =
            el("tr", if row.is_absent { "is-absent" } else { "" }).kids(row.cells.iter().map(cell).collect());
        if let Some((selection, column)) = &row.named {
            node.action = Some(Press::Select(selection.clone()));
            with_button(&mut node.kids[*column]);
        }
        with_tone(node.kid(marks(&row.mark)), row.mark.as_ref().map_or(Tone::Plain, |mark| mark.tone))
    };
    let station = |Station { kind, name, content, named }: &Station| {
        let mut name = sentence("b", "", name);
        if named.is_some() {
            with_button(&mut name);
        }
        let item = el("li", "").kids(vec![el("small", "").text(kind), name, el("span", "").text(content)]);
        Node { action: named.clone().map(Press::Select), ..item }
    };

    match panel {
        Panel::Table { rows, .. } if rows.is_empty() => None,
        Panel::Table { name, columns, rows } => {
            let has_files = rows.iter().flat_map(|row| &row.cells).any(|cell| matches!(cell, Cell::File(_)));
            let class = if has_files { "store-table store-files" } else { "store-table" };
            let table = el("table", class).with("aria-label", name).key(Fnv64::of(name.as_bytes()));
            let table = table.kids_after((!columns.is_empty()).then(|| head(columns)));
            Some(table.kid(el("tbody", "").kids(rows.iter().map(row).collect())))
        }
        Panel::Chain(stations) => {
            Some(with_tone(el("ol", "store-chain"), tone).kids(stations.iter().map(station).collect()))
        }
    }
}

fn keys(scene: &Scene, is_live: bool) -> Node {
    let has_leases = scene.lines.iter().any(|line| matches!(&line.kind, LineKind::Key(key) if key.lease.is_some()));
    // Below a file, the keys could be taken for its content.
    let has_file = scene.subjects.iter().any(|panel| matches!(panel, Panel::Chain(_)));
    let columns = &[if has_file { "Key in the running store" } else { "Key" }, "Value", "Revision", "Time left"]
        [..3 + usize::from(has_leases)];
    let table = Keys { lines: &scene.lines, is_live, columns: columns.len() };

    let rows = scene.lines.iter().flat_map(|line| table.rows(line)).collect();
    el("table", if scene.omits_values { "store-table store-keys omits-values" } else { "store-table store-keys" })
        .with("aria-label", "Keys")
        .key(1)
        .kid(head(columns))
        .kid(el("tbody", "").kids(rows))
}

struct Keys<'a> {
    lines: &'a [Line],
    is_live: bool,
    /// Without that of the marks.
    columns: usize,
}

impl Keys<'_> {
    fn rows(&self, line: &Line) -> Vec<Node> {
        let (class, cells, versions) = self.cells(line);
        let row = |class: &str| {
            let row = with_tone(el("tr", class), line.tone).with("data-depth", &line.depth.min(4).to_string());
            if line.is_watched { row.with("data-watched", "") } else { row }
        };

        // A row keeps its elements, and so the focus, while others come and go.
        let (kind, press) = match line.kind {
            LineKind::Key(_) | LineKind::Absent { .. } => {
                ("key", Some(Press::Select(Selection::Key(line.key.clone()))))
            }
            LineKind::Folder { is_open, .. } => {
                ("folder", Some(Press::Folder { prefix: line.key.clone(), open: !is_open }))
            }
            LineKind::Omitted { .. } => ("more", Some(Press::MoreKeys)),
            LineKind::Bound(_) | LineKind::Vacancy(_) => ("", None),
        };
        let id = if press.is_some() { Fnv64::of(&[kind.as_bytes(), &line.key].concat()) } else { 0 };
        // The whole row answers the pointer.
        let own = Node { action: press.filter(|press| self.is_live || press.selection().is_some()), ..row(class) };
        let mut rows = vec![own.key(id).kids(cells).kid(marks(&line.marks))];

        let wide = |content: Vec<Node>| el("td", "").with("colspan", &(self.columns + 1).to_string()).kids(content);
        if !versions.is_empty() {
            let list = el("ol", "").with("aria-label", "Versions").kids(versions.iter().map(chip).collect());
            rows.push(row("store-versions").kid(wide(vec![list])));
        }
        rows
    }

    /// The class of a line's row, its cells, and the versions below it.
    fn cells<'a>(&self, line: &'a Line) -> (&'static str, Vec<Node>, &'a [VersionChip]) {
        let rest = |node: Node, used: usize| node.with("colspan", &(self.columns - used).to_string());

        match &line.kind {
            LineKind::Key(key) => {
                let replaced = key.replaced.as_ref().map(|value| el("del", "").text(&shown(value.as_bytes())));
                let length = key.value.len() + key.replaced.as_ref().map_or(0, String::len);
                let value = data_cell("td", "store-value", length).kids_after(replaced);
                let value = value.kid(el("span", "").text(&shown(key.value.as_bytes())));

                let mut cells =
                    vec![self.name(line), value, el("td", "store-revision").text(&key.revision.to_string())];
                cells.extend(
                    (self.columns > cells.len()).then(|| key.lease.as_ref().map_or_else(|| el("td", ""), cell)),
                );
                ("is-key", cells, &key.versions)
            }
            LineKind::Absent { value, versions } => {
                let value = match value {
                    Some(value) => data_cell("td", "store-value", value.len()).text(&shown(value.as_bytes())),
                    None => el("td", "store-quiet").text("does not exist"),
                };
                ("is-absent", vec![self.name(line), rest(value, 1)], versions)
            }
            LineKind::Folder { keys, is_open } => {
                let name = self.name(line);
                let class = if *is_open { "is-folder is-open" } else { "is-folder" };
                // Nodes were once called minions.
                let noun = if line.key == b"/registry/minions/" { "node" } else { "key" };
                (class, vec![name, rest(el("td", "store-quiet").text(&count(*keys, noun)), 1)], &[])
            }
            LineKind::Omitted { keys } => {
                let more = self.button(&count(*keys, "more key"));
                ("is-omitted", vec![rest(el("td", "").kid(more), 0)], &[])
            }
            LineKind::Vacancy(text) => ("is-vacant", vec![rest(el("td", "store-quiet").text(text), 0)], &[]),
            LineKind::Bound(text) => ("is-bound", vec![rest(sentence("td", "", text), 0)], &[]),
        }
    }

    /// It has the action of its row.
    fn button(&self, text: &str) -> Node {
        if self.is_live { el("button", "").with("type", "button") } else { el("span", "") }.path(text)
    }

    /// The cell with a key, without the prefix of the folder around it.
    fn name(&self, line: &Line) -> Node {
        let is_around = |other: &&Line| {
            matches!(other.kind, LineKind::Folder { .. })
                && other.key.len() < line.key.len()
                && line.key.starts_with(&other.key)
        };
        let skipped = self.lines.iter().rfind(is_around).map_or(0, |folder| folder.key.len());
        let text = cut(&shown(&line.key[skipped..]), KEY_LETTERS_MAX);

        let name = match line.kind {
            LineKind::Folder { is_open, .. } if self.is_live => {
                self.button(&text).with("aria-expanded", &is_open.to_string())
            }
            LineKind::Folder { .. } => self.button(&text),
            _ => el("button", "").with("type", "button").path(&text),
        };
        data_cell("th", "", text.len()).with("scope", "row").kid(name)
    }
}

/// A cell for a key or a value with this many bytes. A table would break even a short one to make room for marks.
fn data_cell(tag: &'static str, class: &str, length: usize) -> Node {
    let cell = el(tag, class).with("translate", "no");
    if length > UNBROKEN_MAX { cell.with("data-long", "").with(SHORTENED, "") } else { cell }
}

fn chip(chip: &VersionChip) -> Node {
    let (class, state) = match chip.state {
        VersionState::Kept => ("", ""),
        VersionState::Read => ("is-read", ", read"),
        VersionState::Dropped => ("is-dropped", ", dropped"),
    };
    let value = match &chip.value {
        Some(value) => el("code", "").with("translate", "no").with(SHORTENED, "").text(&shown(value.as_bytes())),
        None => el("i", "").text("deleted"),
    };
    el("li", class).kid(el("small", "").text(&format!("revision {}{state}", chip.revision))).kid(value)
}
