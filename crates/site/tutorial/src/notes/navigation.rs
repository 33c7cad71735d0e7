//! The links between notes as HTML, which the site and the prerendered pages both show.

use super::library::{name_of, top_of};
use super::{Contents, Library};
use lesson::html::escape;

/// Gives the title of the note with a path.
pub type Titles<'a> = &'a dyn Fn(&str) -> String;

/// The name of a group among the contents of a folder; empty for the notes of that folder itself.
pub fn group_name(group: &Contents, folder: &str) -> String {
    group.folder[folder.len()..].trim_start_matches('/').replace('/', " / ")
}

/// The table of contents of a folder.
pub fn contents(library: &Library, folder: &str, titles: Titles) -> String {
    let mut html = String::from("<nav class=\"own-contents\" aria-label=\"Contents\">");
    for group in library.contents(folder) {
        let name = group_name(&group, folder);
        if !name.is_empty() {
            html += &format!("<h2 dir=\"auto\">{}</h2>", escape(&name));
        }

        html += "<ul>";
        for note in group.notes {
            let (title, file) = (titles(note), name_of(note));
            html += &format!("<li><a href=\"{}\" dir=\"auto\">{}</a>", library.href(note, ""), escape(&title));
            if !file.starts_with(&title) {
                html += &format!("<span>{}</span>", escape(file));
            }
            html += "</li>";
        }
        html += "</ul>";
    }
    html + "</nav>"
}

/// What follows a note: the links to its neighbors, or on the first page of a site, the contents. Empty if it is alone.
pub fn onward(library: &Library, path: &str, titles: Titles) -> String {
    let [before, after] = library.neighbors(path);
    if before.is_none() && after.is_some() && library.slugs().contains_key(path) {
        return format!("<h2 class=\"own-onward\">Contents</h2>{}", contents(library, top_of(path), titles));
    }

    let link = |note: Option<&str>, class: &str, direction: &str| {
        let (href, title) = (library.href(note?, ""), escape(&titles(note?)));
        Some(format!(
            "<a class=\"{class}\" href=\"{href}\"><span class=\"direction\">{direction}</span><span>{title}</span></a>"
        ))
    };

    let links: String =
        [link(before, "before", "Before"), link(after, "after", "Next")].into_iter().flatten().collect();
    if links.is_empty() {
        links
    } else {
        format!("<nav class=\"neighbours\" aria-label=\"Reading order\">{links}</nav>")
    }
}
