//! The links between notes as HTML, which the site and the prerendered pages both show.

use super::Library;
use super::library::{is_within, top_of};
use super::order::Entry;
use lesson::html::escape;

/// The most notes of a table of contents whose sections are all unfolded.
const UNFOLDED_MAX: usize = 30;

/// Gives the title of the note with a path.
pub type Titles<'a> = &'a dyn Fn(&str) -> String;

/// The note that you are reading.
#[derive(Clone, Copy)]
pub struct Current<'a> {
    pub path: &'a str,
    /// The HTML that follows its link, such as the list of its headings.
    pub below: &'a str,
}

/// Writes a table of contents.
struct List<'a> {
    library: &'a Library,
    titles: Titles<'a>,
    /// Only the notes below this folder are listed.
    folder: &'a str,
    current: Option<Current<'a>>,
    is_short: bool,
}

/// The table of contents of a folder, with its landmark.
pub fn contents(library: &Library, folder: &str, titles: Titles) -> String {
    format!("<nav class=\"own-contents\" aria-label=\"Contents\">{}</nav>", list(library, folder, titles, None))
}

/// The nested lists of that table. Its sections fold, and in a long one, only those of the current note are open.
pub fn list(library: &Library, folder: &str, titles: Titles, current: Option<Current>) -> String {
    let is_short = library.notes_in(folder).len() <= UNFOLDED_MAX;
    let list = List { library, titles, folder, current, is_short };

    let top = top_of(folder);
    let mut entries = library.contents(top);
    // Inside a folder, the sections around it would only have to be unfolded.
    while let [only] = list.listed(entries)[..]
        && !only.children.is_empty()
        && !list.has_own_note(only)
    {
        entries = &only.children;
    }
    format!("<ul>{}</ul>", list.items(entries, 0))
}

impl List<'_> {
    fn has_own_note(&self, entry: &Entry) -> bool {
        entry.note.as_ref().is_some_and(|note| is_within(note, self.folder))
    }

    fn listed<'e>(&self, entries: &'e [Entry]) -> Vec<&'e Entry> {
        entries.iter().filter(|entry| entry.notes().iter().any(|note| is_within(note, self.folder))).collect()
    }

    fn items(&self, entries: &[Entry], depth: usize) -> String {
        self.listed(entries).into_iter().map(|entry| self.item(entry, depth)).collect()
    }

    fn item(&self, entry: &Entry, depth: usize) -> String {
        let title = entry.title.clone().or_else(|| entry.note.as_deref().map(self.titles)).unwrap_or_default();
        let below = self.items(&entry.children, depth + 1);
        let own = entry.note.as_deref().filter(|_| self.has_own_note(entry));
        if below.is_empty() {
            return own.map(|note| self.link(note, &title)).unwrap_or_default();
        }

        let is_open = match self.current {
            _ if self.is_short => true,
            Some(current) => entry.notes().contains(&current.path),
            None => depth == 0,
        };
        // A link in a summary would be a control within a control.
        let own = own.map(|note| self.link(note, "Overview")).unwrap_or_default();
        format!(
            "<li><details{}><summary dir=\"auto\">{}</summary><ul>{own}{below}</ul></details></li>",
            if is_open { " open" } else { "" },
            escape(&title),
        )
    }

    fn link(&self, note: &str, title: &str) -> String {
        let current = self.current.filter(|current| current.path == note);
        let mark = if current.is_some() { " aria-current=\"page\"" } else { "" };
        let below = current.map_or("", |current| current.below);
        format!("<li><a href=\"{}\" dir=\"auto\"{mark}>{}</a>{below}</li>", self.library.href(note, ""), escape(title))
    }
}

/// What follows a note: the links to its neighbors, or on the first page of a site, the contents. Empty if it is alone.
pub fn onward(library: &Library, path: &str, titles: Titles) -> String {
    let [before, after] = library.neighbors(path);
    let link = |note: Option<&str>, class: &str, direction: &str| {
        let (href, title) = (library.href(note?, ""), escape(&titles(note?)));
        Some(format!(
            "<a class=\"{class}\" href=\"{href}\"><span class=\"direction\">{direction}</span><span>{title}</span></a>"
        ))
    };
    if before.is_none() && after.is_some() && library.slugs().contains_key(path) {
        return format!("<h2 class=\"own-onward\">Contents</h2>{}", contents(library, top_of(path), titles));
    }

    let links: String =
        [link(before, "before", "Before"), link(after, "after", "Next")].into_iter().flatten().collect();
    if links.is_empty() {
        links
    } else {
        format!("<nav class=\"neighbours\" aria-label=\"Reading order\">{links}</nav>")
    }
}
