//! The documents for users, as pages below `/docs`.

use std::fmt::Write as _;

use anyhow::Result;
use lesson::html::escape;
use lesson::site::{CHEAT_SHEETS, LEARN, PAGES, Page};
use pulldown_cmark::{Event, HeadingLevel, Options, Parser, Tag, TagEnd};

use super::signpost;
use crate::build::postbuild::read;
use crate::sh;

/// The only document for learners, which therefore leads back to the path.
const MANUAL: &str = "docs/manual";

/// The pages that show a document.
pub fn all() -> impl Iterator<Item = &'static Page> {
    PAGES
        .iter()
        .filter(|page| page.path.starts_with("docs/") && CHEAT_SHEETS.iter().all(|sheet| sheet.path != page.path))
}

/// The file of a page in the project.
fn source(page: &Page) -> String {
    if page.path == "docs/format" { "content/README.md".to_owned() } else { format!("{}.md", page.path) }
}

/// A document beside the list of all of them.
pub fn page(base: &str, shown: &Page) -> Result<String> {
    let file = source(shown);
    let (text, contents) = render(base, &file, &read(&sh::root().join(&file))?);
    let mut list = String::new();
    for page in all() {
        let current = if page.path == shown.path { " aria-current=\"page\"" } else { "" };
        let _ = write!(list, "<li><a href=\"{base}{}\"{current}>{}</a></li>", page.path, page.title);
    }

    let next = all().skip_while(|page| page.path != shown.path).nth(1);
    let next = match next.filter(|_| shown.path != MANUAL) {
        Some(page) => signpost(&format!("{base}{}", page.path), "Next guide", page.title),
        None => signpost(&format!("{base}{}", LEARN.path), "Next", LEARN.document_title),
    };
    Ok(format!(
        "<div class=\"guide\"><div class=\"prose\">{text}<div class=\"track-nav\">{next}</div></div><nav aria-label=\"Documentation\"><p \
         class=\"nav-section\">Documentation</p><ul>{list}</ul><p class=\"nav-section\">On this page</p><ul>{contents}</ul></nav></div>"
    ))
}

/// Returns the HTML of a file, and the items of its table of contents.
pub fn render(base: &str, file: &str, markdown: &str) -> (String, String) {
    let events: Vec<Event> = Parser::new_ext(markdown, Options::ENABLE_TABLES).collect();
    let (mut html, mut contents, mut is_linked) = (String::new(), String::new(), false);
    let changed = events.iter().cloned().enumerate().flat_map(|(at, event)| match event {
        Event::Html(text) | Event::InlineHtml(text) => vec![Event::Text(text)],
        Event::Start(Tag::Heading { level, .. }) => {
            let words = heading(&events[at..]);
            let id = lesson::slugify(&words);
            if level == HeadingLevel::H2 {
                let _ = write!(contents, "<li><a href=\"#{id}\">{}</a></li>", escape(&words));
            }
            vec![Event::Html(format!("<{level} id=\"{id}\">").into())]
        }
        Event::Start(Tag::Link { dest_url, .. }) => {
            let address = address(base, file, &dest_url);
            is_linked = address.is_some();
            address.iter().map(|address| Event::Html(format!("<a href=\"{}\">", escape(address)).into())).collect()
        }
        Event::Start(Tag::Image { link_type, dest_url, title, id }) => {
            vec![Event::Start(Tag::Image { link_type, dest_url: format!("{base}docs/{dest_url}").into(), title, id })]
        }
        Event::End(TagEnd::Link) if !is_linked => Vec::new(),
        Event::Start(Tag::Table(_)) => vec![Event::Html("<div class=\"table\">".into()), event],
        Event::End(TagEnd::Table) => vec![event, Event::Html("</div>".into())],
        event => vec![event],
    });
    pulldown_cmark::html::push_html(&mut html, changed);
    (html, contents)
}

/// The text of the heading with which these events begin.
fn heading(events: &[Event]) -> String {
    let inside = events.iter().take_while(|event| !matches!(event, Event::End(TagEnd::Heading(_))));
    inside
        .filter_map(|event| if let Event::Text(text) | Event::Code(text) = event { Some(&**text) } else { None })
        .collect()
}

/// Where a link in a file leads on the site; `None` for a file of the project that has no page.
fn address(base: &str, file: &str, link: &str) -> Option<String> {
    if link.starts_with('#') || link.starts_with("https://") {
        return Some(link.to_owned());
    }
    let (path, anchor) = link.split_at(link.find('#').unwrap_or(link.len()));
    let folder = file.split_once('/')?.0;
    let target = path.strip_prefix("../").map_or_else(|| format!("{folder}/{path}"), str::to_owned);
    let page = match ["notes", "labs"].into_iter().find(|kind| target.starts_with(&format!("content/{kind}/"))) {
        Some(kind) if target.ends_with(".md") => format!("{kind}/{}", lesson::slug_from_path(&target)),
        _ => all().find(|page| source(page) == target)?.path.to_owned(),
    };
    Some(format!("{base}{page}{anchor}"))
}

#[cfg(test)]
mod tests {
    #[test]
    fn links_lead_to_pages_and_html_stays_text() {
        let text = "## Use `it`\n\n[a](up.md#x) [b](../content/notes/20-pods.md) [c](../NOTICE) <b>";
        let (html, contents) = super::render("/x/", "docs/manual.md", text);
        assert!(html.contains("<a href=\"/x/docs/up#x\">a</a> <a href=\"/x/notes/pods\">b</a> c &lt;b&gt;"), "{html}");
        assert_eq!(contents, "<li><a href=\"#use-it\">Use it</a></li>");
    }
}
