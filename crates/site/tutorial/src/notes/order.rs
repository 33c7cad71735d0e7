//! The order in which the author of some notes wants them read. Contents, Next and the first page all follow it.

use super::header::Header;
use super::library::{folder_of, is_within, name_of};
use super::{Library, Texts, title};
use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The names of the file in which MkDocs has its `nav`.
pub const MKDOCS: [&str; 2] = ["mkdocs.yml", "mkdocs.yaml"];
/// The keys with which Hugo, Docusaurus, Jekyll and Eleventy give a note its place among its siblings.
const POSITION_KEYS: [&str; 6] = ["weight", "sidebar_position", "position", "nav_order", "order", "index"];
/// The most bytes in which a header is looked for.
const HEADER_MAX: usize = 4_000;
/// The deepest nesting of a table of contents.
const DEPTH_MAX: usize = 12;

/// An entry of a table of contents: a note, a section, or a section that begins with a note.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// What the author calls it there; `None` if it has the title of its note.
    pub title: Option<String>,
    pub note: Option<String>,
    pub children: Vec<Entry>,
}

/// The settings of MkDocs, which are read but never published.
pub struct MkDocs<'a> {
    pub text: &'a str,
    /// The whole path of their folder; empty if that is the one around the notes.
    pub folder: &'a str,
}

/// A line of a list that an author has written.
struct Row {
    indent: usize,
    title: Option<String>,
    note: Option<String>,
}

impl Entry {
    /// The paths of its notes, in reading order.
    pub fn notes(&self) -> Vec<&str> {
        let below = self.children.iter().flat_map(Self::notes);
        self.note.as_deref().into_iter().chain(below).collect()
    }
}

/// Whether a note introduces its folder.
pub(super) fn is_index(path: &str) -> bool {
    let name = name_of(path).to_lowercase();
    ["readme.", "index.", "_index."].iter().any(|start| name.starts_with(start))
}

/// The table of contents of the notes in the folder `top`. Notes that the author's list leaves out follow it.
pub fn of(library: &Library, top: &str, texts: Texts, mkdocs: Option<MkDocs>) -> Vec<Entry> {
    let notes = library.notes_in(top);
    let summaries = notes.iter().filter(|path| name_of(path) == "SUMMARY.md");
    let summary = summaries.min_by_key(|path| path.matches('/').count());

    let mut rows = summary.map(|path| summary_rows(library, path, texts(path).unwrap_or_default())).unwrap_or_default();
    if rows.iter().all(|row| row.note.is_none()) {
        rows = mkdocs.map(|settings| nav_rows(library, &settings)).unwrap_or_default();
    }
    let mut listed = BTreeSet::new();
    for row in &mut rows {
        row.note.take_if(|note| !is_within(note, top) || !listed.insert(note.clone()));
    }

    let others: Vec<&str> = notes.into_iter().filter(|path| !listed.contains(*path)).collect();
    let mut entries = nested(&mut rows.into_iter().peekable(), None, 0);
    entries.extend(Folders { library, texts }.entries(top, &others, &[]));
    entries
}

/// The rows of the list with which mdBook and GitBook order their notes. A heading begins a part.
fn summary_rows(library: &Library, path: &str, text: &str) -> Vec<Row> {
    let mut rows: Vec<Row> = Vec::new();
    let (mut depth, mut is_in_title) = (1, false);
    for event in Parser::new(text) {
        match event {
            Event::Start(Tag::List(_)) => depth += 1,
            Event::End(TagEnd::List(_)) => depth -= 1,
            // The first heading only names the file.
            Event::Start(Tag::Heading { .. }) if !rows.is_empty() => {
                rows.push(Row { indent: 0, title: None, note: None });
                is_in_title = true;
            }
            Event::Start(Tag::Link { dest_url, .. }) => {
                // A chapter outside of the list belongs to no part, and is no parent of the list below it.
                let indent = if depth == 1 && !rows.iter().any(|row| row.indent == 0) { 2 } else { depth.max(2) };
                rows.push(Row { indent, title: None, note: library.linked_note(path, &dest_url).map(str::to_owned) });
                is_in_title = true;
            }
            Event::End(TagEnd::Heading(_) | TagEnd::Link) => is_in_title = false,
            Event::Text(words) | Event::Code(words) if is_in_title => {
                rows.last_mut().into_iter().for_each(|row| row.title.get_or_insert_default().push_str(&words));
            }
            _ => {}
        }
    }
    rows
}

/// The rows of `nav`. The rest of that file has tags for Python, which no other reader of YAML takes.
fn nav_rows(library: &Library, settings: &MkDocs) -> Vec<Row> {
    let unquoted = |text: &str| text.split(" #").next().unwrap_or(text).trim().trim_matches(['"', '\'']).to_owned();
    let text = lesson::unix_text(settings.text);
    let docs = text.lines().find_map(|line| line.strip_prefix("docs_dir:")).map_or("docs".to_owned(), unquoted);
    let from = format!("{}/{docs}/", settings.folder);

    let below = text.lines().skip_while(|line| !line.starts_with("nav:")).skip(1);
    let mut rows = Vec::new();
    for line in below.take_while(|line| !line.starts_with(char::is_alphabetic)) {
        let Some(item) = line.trim_start().strip_prefix("- ") else { continue };
        let item = unquoted(item);
        let (title, target) = match item.strip_suffix(':') {
            Some(title) => (Some(title), ""),
            None => item.rsplit_once(": ").map_or((None, item.as_str()), |(title, target)| (Some(title), target)),
        };
        let note = library.linked_note(from.trim_start_matches('/'), &unquoted(target)).map(str::to_owned);
        rows.push(Row { indent: line.len() - line.trim_start().len(), title: title.map(unquoted), note });
    }
    rows
}

/// The entries for the next rows that are indented further than their parent. One without any note is left out.
fn nested(
    rows: &mut std::iter::Peekable<impl Iterator<Item = Row>>,
    parent: Option<usize>,
    depth: usize,
) -> Vec<Entry> {
    let mut entries = Vec::new();
    while let Some(Row { indent, title, note }) = rows.next_if(|row| Some(row.indent) > parent) {
        let children = if depth < DEPTH_MAX { nested(rows, Some(indent), depth + 1) } else { Vec::new() };
        let mut entry = Entry { title, note, children };
        // The first note of a section introduces it if it has no title of its own there.
        if let Some(Entry { title: None, note: Some(first), .. }) = entry.children.first()
            && entry.note.is_none()
            && is_index(first)
        {
            entry.note = entry.children.remove(0).note;
        }
        if entry.note.is_some() || !entry.children.is_empty() {
            entries.push(entry);
        }
    }
    entries
}

/// Orders notes by their folders.
struct Folders<'l, 't> {
    library: &'l Library,
    texts: Texts<'t>,
}

impl Folders<'_, '_> {
    /// The entries for some notes below a folder, which are sorted by their paths. `linked` has the paths that the
    /// indexes of the folders around it link to, in one list for each.
    fn entries(&self, folder: &str, notes: &[&str], linked: &[&[String]]) -> Vec<Entry> {
        // Each note and subfolder, with the notes in it.
        let mut items: Vec<(&str, Vec<&str>)> = Vec::new();
        let mut indexes = Vec::new();
        for &note in notes {
            let item = item_in(folder, note);
            match items.last_mut() {
                _ if item == note && is_index(note) => indexes.push(note),
                Some((last, inside)) if *last == item => inside.push(note),
                _ => items.push((item, vec![note])),
            }
        }

        let own: Vec<String> = indexes.iter().flat_map(|index| self.links_of(index)).collect();
        let linked = [&[own.as_slice()], linked].concat();
        let places = linked.iter().find_map(|links| places_by_links(folder, &items, links)).unwrap_or_default();

        let mut placed = Vec::new();
        for (item, inside) in &items {
            let entry = self.entry(item, inside, &linked);
            let position = entry.note.as_deref().and_then(|note| self.position(note)).unwrap_or(f64::INFINITY);
            placed.push((position, places.get(item).copied().unwrap_or(usize::MAX), entry));
        }
        placed.sort_by(|one, other| one.0.total_cmp(&other.0).then(one.1.cmp(&other.1)));

        let first = indexes.into_iter().map(|index| Entry { note: Some(index.to_owned()), ..Entry::default() });
        first.chain(placed.into_iter().map(|(.., entry)| entry)).collect()
    }

    /// The entry for a note, or for a folder with these notes.
    fn entry(&self, item: &str, notes: &[&str], linked: &[&[String]]) -> Entry {
        if notes == [item] || item.matches('/').count() == DEPTH_MAX {
            let mut entries = notes.iter().map(|note| Entry { note: Some((*note).to_owned()), ..Entry::default() });
            let first = entries.next().unwrap_or_default();
            return Entry { children: entries.collect(), ..first };
        }

        let mut children = self.entries(item, notes, linked);
        let index = children[0].note.clone().filter(|note| folder_of(note) == item && is_index(note));
        let name = Some(name_of(item).to_owned());
        match index {
            Some(index) => {
                children.remove(0);
                let has_title = title::declared(&index, (self.texts)(&index).unwrap_or_default()).is_some();
                Entry { title: if has_title { None } else { name }, note: Some(index), children }
            }
            // A folder that only leads to another one adds nothing.
            None if children.len() == 1 && !children[0].children.is_empty() => children.remove(0),
            None => Entry { title: name, note: None, children },
        }
    }

    fn position(&self, note: &str) -> Option<f64> {
        let text = (self.texts)(note)?;
        let text = lesson::unix_text(&text[..text.floor_char_boundary(HEADER_MAX)]);
        let header = Header::of(&text);
        POSITION_KEYS.iter().find_map(|key| header.value(key)?.parse().ok())
    }

    /// The notes and folders to which a note links, in order.
    fn links_of(&self, note: &str) -> Vec<String> {
        let mut paths = Vec::new();
        for event in Parser::new_ext((self.texts)(note).unwrap_or_default(), Options::ENABLE_WIKILINKS) {
            if let Event::Start(Tag::Link { dest_url, .. }) = event {
                let file = dest_url.split('#').next().unwrap_or_default();
                paths.extend(self.library.named(note, file).filter(|_| !file.is_empty()).map(str::to_owned));
            }
        }
        paths
    }
}

/// The entry of a folder that is a path below it, or that has this path in it.
fn item_in<'a>(folder: &str, path: &'a str) -> &'a str {
    let start = (folder.len() + 1).min(path.len());
    &path[..path[start..].find('/').map_or(path.len(), |length| start + length)]
}

/// The place of each item of a folder among some links; `None` unless these name most of the items.
fn places_by_links<'a>(
    folder: &str,
    items: &[(&str, Vec<&str>)],
    links: &'a [String],
) -> Option<BTreeMap<&'a str, usize>> {
    let mut places = BTreeMap::new();
    for (place, link) in links.iter().enumerate().filter(|(_, link)| is_within(link, folder)) {
        places.entry(item_in(folder, link)).or_insert(place);
    }
    let named = items.iter().filter(|(item, _)| places.contains_key(item)).count();
    (2 * named > items.len()).then_some(places)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The table of contents of a folder `c` with these files, with the children of each entry in parentheses.
    fn contents(files: &[(&str, &str)]) -> String {
        let texts: BTreeMap<String, &str> = files.iter().map(|(path, text)| (format!("c/{path}"), *text)).collect();
        let library = Library::new(texts.keys().cloned()).in_authors_order(&|path| texts.get(path).copied());
        assert_eq!(library.notes().len(), texts.keys().filter(|path| path.ends_with(".md")).count());
        written(library.contents("c"))
    }

    fn written(entries: &[Entry]) -> String {
        let write = |Entry { title, note, children }: &Entry| {
            let names = [title.as_deref(), note.as_deref().map(|path| &path[2..])];
            let name = names.into_iter().flatten().collect::<Vec<_>>().join("=");
            if children.is_empty() { name } else { format!("{name}({})", written(children)) }
        };
        entries.iter().map(write).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn an_index_comes_first_and_numbers_count() {
        let files = ["about.md", "index.md", "10/a.md", "2/a.md", "2/index.md", "x/y/a.md", "x/y/b.md"];
        assert_eq!(
            contents(&files.map(|path| (path, ""))),
            "index.md about.md 2=2/index.md(2/a.md) 10(10/a.md) y(x/y/a.md x/y/b.md)"
        );
    }

    #[test]
    fn a_summary_has_chapters_and_parts() {
        let summary = "# Summary\n\n[Hi](z.md)\n\n- [One](b.md)\n  - [Two](a.md)\n- [Draft]()\n\n# Part\n\n- [`3`](d/)\n- [Again](a.md)";
        let files = [
            ("src/SUMMARY.md", summary),
            ("src/a.md", ""),
            ("src/b.md", ""),
            ("src/z.md", ""),
            ("src/d/README.md", ""),
        ];
        assert_eq!(
            contents(&files),
            "Hi=src/z.md One=src/b.md(Two=src/a.md) Part(3=src/d/README.md) src(src/SUMMARY.md)"
        );
    }

    #[test]
    fn the_nav_of_mkdocs_has_sections() {
        let settings = "docs_dir: 'web'\r\nnav:\r\n- Home: index.md\r\n- 'Day: one':\r\n  - z/index.md # first\r\n\r\n  - B: \"b.md\"\r\n\
            - Site: https://a.example\r\nplugins:\r\n- a.md\r\n";
        let notes = ["README.md", "web/a.md", "web/b.md", "web/index.md", "web/z/index.md"].map(|path| (path, ""));
        assert_eq!(
            contents(&[&notes[..], &[("mkdocs.yml", settings)]].concat()),
            "Home=web/index.md Day: one=web/z/index.md(B=web/b.md) README.md web(web/a.md)"
        );
    }

    #[test]
    fn a_header_gives_a_note_or_its_folder_a_position() {
        let files = [
            ("apple.md", ""),
            ("b/_index.md", "+++\ntitle = 'B'\nweight = 2.5\n+++\n"),
            ("c.md", "---\nweight: 10\n---\n"),
            ("zebra.md", "---\nsidebar_position: 1\n---\n"),
        ];
        assert_eq!(contents(&files), "zebra.md b/_index.md c.md apple.md");
    }

    #[test]
    fn the_links_of_an_index_count_if_they_name_most_notes() {
        let order = |readme| {
            contents(&[
                ("README.md", readme),
                ("a.md", ""),
                ("b.md", ""),
                ("l/x/README.md", "# X"),
                ("l/y/README.md", "# Y"),
            ])
        };
        assert_eq!(order("[y](l/y/) [x](l/x/README.md) [[b]]"), "README.md l(l/y/README.md l/x/README.md) b.md a.md");
        assert_eq!(order("See [b](b.md#top)."), "README.md a.md b.md l(l/x/README.md l/y/README.md)");
    }
}
