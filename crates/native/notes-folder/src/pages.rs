//! The prerendered page of each note, which shows its text before any wasm has loaded. It is the site's page **Your
//! notes** (`xtask/src/build/prerender.rs`) with the markup of `src/pages/own_notes` in it.

use crate::{Edition, Error};
use lesson::html::escape;
use lesson::site::YOUR_NOTES;
use static_server::replace_between;
use std::path::Path;
use tutorial::notes::hosted::{ALIAS, CONTENTS, ENTRANCE, Entrance, FOLDER, WRAPPED};
use tutorial::notes::{PICTURE, Page, navigation};

/// The most characters of the description that a preview of a link shows.
const DESCRIPTION_MAX: usize = 160;

/// The page of a built site into which notes are put.
pub(crate) fn template(site: &Path) -> Result<String, Error> {
    let file = site.join(format!("{}.html", YOUR_NOTES.path));
    std::fs::read_to_string(&file).map_err(Error::at(&file))
}

/// A page of the site, marked with this folder's entrance in place of any other.
pub(crate) fn marked(page: &str, entrance: &Entrance) -> String {
    let content = entrance.to_text();
    let page = replace_between(page, &format!("<meta name=\"{ENTRANCE}\" content=\""), "\"", &escape(&content))
        .unwrap_or_else(|| with_meta(page, ENTRANCE, &content));

    // The site's name follows its logo, which is the first picture of a page.
    let title = entrance.title.as_ref().filter(|_| page.contains("class=\"brand-mark\""));
    let title = title.map(|title| format!("<span class=\"site-title\" dir=\"auto\">{}</span>", escape(title)));
    match title.and_then(|title| replace_between(&page, "</svg>", "</a>", &title)) {
        Some(page) => with_own_header(&page),
        None => page,
    }
}

/// Makes the header lead to the folder's contents, as `src/pages/header.rs` does.
fn with_own_header(page: &str) -> String {
    const MENU: &str = "<button type=\"button\" class=\"header-button nav-button\"";
    if page.contains("class=\"brand with-title\"") {
        return page.to_owned();
    }

    let contents = format!("<a class=\"header-button to-contents\" href=\"{FOLDER}{CONTENTS}\">Contents</a>");
    let page = page.replacen("class=\"brand\"", "class=\"brand with-title\"", 1);
    page.replacen(MENU, &format!("{contents}{MENU}"), 1).replacen(">Menu</button>", ">Kubarium</button>", 1)
}

fn with_meta(page: &str, name: &str, content: &str) -> String {
    page.replacen("</head>", &format!("<meta name=\"{name}\" content=\"{}\"></head>", escape(content)), 1)
}

/// What differs from page to page.
struct Text {
    title: String,
    description: String,
    /// The HTML below the title.
    html: String,
}

/// The page of a note, a manifest or a folder. With an `alias`, it is for that address instead of its own.
pub(crate) fn page(edition: &Edition, template: &str, path: &str, alias: Option<&str>) -> Result<String, Error> {
    let Edition { hosted, library, .. } = edition;
    let own = library.href(path, "");
    let Text { title, description, html } = text(edition, path);
    let document_title = hosted.document_title(library, &title);

    let body = format!(
        "<div class=\"own-notes\" data-page=\"{own}\"><div class=\"own-bar\"><a class=\"notes-nav-toggle\" \
         href=\"{}\">Contents</a></div><div class=\"note\" dir=\"auto\" data-path=\"{}\"><h1>{}</h1>{html}</div></div>",
        library.href(&hosted.name, ""),
        escape(path),
        escape(&title),
    );

    // The styles of notes otherwise wait for the site's code.
    let mut page = template.replace(" media=\"not all\"", "");
    // Only the canonical address ends like this.
    page = page.replacen(&format!("/{}\">", YOUR_NOTES.path), &format!("/{own}\">"), 1);
    page = edition.mark(&page);
    if let Some(alias) = alias {
        page = with_meta(&page, ALIAS, &format!("{alias} {own}"));
    }
    if alias.unwrap_or(&own).contains('/') {
        // The addresses in a site for any path are relative.
        page = page.replacen("<base href=\"./\">", "<base href=\"../\">", 1);
    }

    // The note comes last, because it may contain any of these markers.
    for (from, to, words) in [
        ("name=\"description\" content=\"", "\"", escape(&description)),
        ("\"og:title\" content=\"", "\"", escape(&title)),
        ("\"og:description\" content=\"", "\"", escape(&description)),
        ("<title>", "</title>", escape(&document_title)),
        ("<div class=\"note-scroll\">", "</div></div></div></main>", body),
    ] {
        page = replace_between(&page, from, to, &words).ok_or(Error::OtherRelease)?;
    }
    Ok(page)
}

fn text(edition: &Edition, path: &str) -> Text {
    let Edition { hosted, library, .. } = edition;
    let titles = |path: &str| hosted.title_of(path);
    let Some(text) = hosted.texts.get(path) else {
        let html = navigation::contents(library, path, &titles);
        return Text { title: hosted.folder_title(path), description: hosted.title(library), html };
    };

    let page = Page::read_among(path, text, library, &|path| hosted.texts.get(path).map(String::as_str));
    let words: Vec<&str> = page.sections.iter().flat_map(|section| section.text.split_whitespace()).take(50).collect();
    let description = words.join(" ").chars().take(DESCRIPTION_MAX).collect();
    let prose = with_pictures(edition, &page.html).replace("<pre", "<pre translate=\"no\"");
    let html = format!("<div class=\"prose\">{prose}</div>{}", navigation::onward(library, path, &titles));
    Text { title: page.title, description, html }
}

/// Gives each picture its source, which the site's code does for itself.
fn with_pictures(edition: &Edition, html: &str) -> String {
    let mut html = html.to_owned();
    for (path, address) in &edition.hosted.pictures {
        let start = format!("<img {PICTURE}=\"{}\"", escape(path));
        if html.contains(&start) {
            let is_wrapped = address.ends_with(WRAPPED);
            let source = if is_wrapped { String::from_utf8_lossy(&edition.files[address]) } else { address.into() };
            html = html.replace(&start, &format!("{start} src=\"{source}\""));
        }
    }
    html
}
