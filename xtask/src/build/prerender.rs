//! Prerenders the routes as separate pages. The text is in the HTML, so it is visible before the wasm has loaded, and
//! readers without JavaScript can read the notes.
//!
//! Each page is the `index.html` of `page.rs` with a different title and the same notes pane that the site draws. The
//! site takes the text from there instead of fetching it (`src/base/layout/prerendered.rs`).

use std::path::Path;

use crate::sh;
use anyhow::{Context, Result};
use lesson::Index;
use lesson::folder::Content;
use lesson::html::escape;
use lesson::site::{DOORS, PAGES, Page, TODAY};
use page::arrangement::{Arrangement, Kind};
use static_server::EMBED;

use crate::build::postbuild::{read, write};
use crate::build::site;
use crate::build::sitemap::Sitemap;

/// The page below [`EMBED`] that shows any page, depending on its address (`crates/site/page/src/route.rs`).
const FRAME: &str = "embed.htm";
/// The page without the text of any route.
pub const BLANK_PAGE: &str = "404.html";
/// The comment in `index.html` that follows the text of a route.
pub const SHELL_END: &str = "<!-- end of the shell -->";

/// The summary of the front page only makes sense below its heading.
const SITE_DESCRIPTION: &str = "Learn Kubernetes and etcd on a simulated cluster in your browser. Practice kubectl and \
    etcdctl with labs, drills and mock CKA and CKAD exams. No account needed.";

/// The keyboard's way to the poster's + and to its introductions. Each only shows while it has the focus.
const POSTER_BUTTONS: &str = "<button type=\"button\" class=\"skip-link\" data-scale=\"1\">Add a pod to web</button>\
    <button type=\"button\" class=\"skip-link\" data-intro>Introduce each part</button>";

/// A route as a file.
struct Route {
    /// The path relative to the site's folder. Static hosts answer `/notes/etcd` with `notes/etcd.html`.
    file: String,
    /// The name of its fragment in `content/pages`; `None` if the page's script draws the content.
    fragment: Option<String>,
    title: String,
    summary: String,
}

/// Writes a page for every route to `out`, which already contains the finished `index.html` and `content/pages`.
pub fn write_all(content: &Content, page: &str, out: &Path, base: &str) -> Result<()> {
    let index = content.index();
    let poster = format!("<div class=\"poster\">{}</div>", poster_content());
    // Hosts answer unknown addresses with this page, and the router shows that there is nothing.
    write(&out.join(BLANK_PAGE), page)?;
    let mut sitemap = Sitemap::new(crate::build::page::public_address(base));
    for route in routes(content, &index) {
        let body = match &route.fragment {
            Some(name) => {
                let fragment = with_literal_code(&read(&out.join("content/pages").join(format!("{name}.html")))?);
                let class = match name.as_str() {
                    "front" | "lists/etcd" => "front-part",
                    name if name.starts_with("labs/") => "note lab-page",
                    _ => "note",
                };
                format!("<div class=\"{class}\" data-page=\"{name}\">{fragment}</div>")
            }
            None => crate::build::pages::introduction(content, route.file.trim_end_matches(".html"))?,
        };
        let shell = header(base) + &main(base, &route, &body, &poster);
        write_page(out, &route.file, base, &sitemap.add(&route.file, fill(page, &route, &shell)?))?;
        // Among the embeddable pages, an address without a name shows the cluster.
        let embedded = match route.file.as_str() {
            "cluster.html" => format!("{EMBED}.html"),
            file if file.contains('/') => format!("{EMBED}/{file}"),
            _ => continue,
        };
        write_page(
            out,
            &embedded,
            base,
            &embedding(&fill(page, &route, &embedded_shell(if route.fragment.is_some() { &body } else { COMING }))?),
        )?;
        if route.file == "cluster.html" {
            write_page(out, FRAME, base, &embedding(&fill(page, &route, &embedded_shell(COMING))?))?;
        }
    }
    write_former_notes(content, out)?;
    write_design_page(page, out, base)?;
    sitemap.write(out)
}

/// A static host cannot redirect, so the address of a note that has moved gets a copy of its successor's page.
fn write_former_notes(content: &Content, out: &Path) -> Result<()> {
    for folder in [out.join("notes"), out.join(EMBED).join("notes")] {
        let file = |slug: &str| folder.join(format!("{slug}.html"));
        for (_, note) in &content.notes {
            for former in &note.former_slugs {
                sh::files().copy_file(file(&note.slug), file(former))?;
            }
        }
    }
    Ok(())
}

/// Writes the development page, which only the site's code draws.
fn write_design_page(page: &str, out: &Path, base: &str) -> Result<()> {
    let Page { path, title, summary, .. } = crate::build::pages::DESIGN;
    let route = Route { file: format!("{path}.html"), fragment: None, title: title.into(), summary: summary.into() };

    let shell = header(base) + &main(base, &route, COMING, "");
    write_page(out, &route.file, base, &unlisted(&fill(page, &route, &shell)?))
}

/// Keeps a browser's translator away from commands, output and the page's data, because it can start before the site's code.
fn with_literal_code(html: &str) -> String {
    let html = html.replace("<pre", "<pre translate=\"no\"").replace("<code", "<code translate=\"no\"");
    html.replace("<script", "<span hidden translate=\"no\"><script").replace("</script>", "</script></span>")
}

/// Shown until the page's script knows the requested content.
const COMING: &str = "<div class=\"note note-loading\"><div class=\"bone bone-title\"></div><div \
    class=\"bone\"></div><div class=\"bone\"></div><div class=\"bone bone-short\"></div></div>";

fn embedded_shell(body: &str) -> String {
    format!(
        "<main class=\"workbench\" data-arrangement=\"split\"><div class=\"tabs shell-tabs\"></div><div class=\"pane pane-notes\"><div \
         class=\"notes\"><div class=\"note-scroll\">{body}</div></div></div></main>"
    )
}

/// The page for embedding: without the margins of a separate page, and excluded from search engines.
fn embedding(page: &str) -> String {
    unlisted(page).replacen("<body>", "<body class=\"embedded\">", 1)
}

/// The page with a request to search engines to leave it out.
fn unlisted(page: &str) -> String {
    page.replacen("</head>", "<meta name=\"robots\" content=\"noindex\"></head>", 1)
}

/// Writes a page to its file below `out`.
fn write_page(out: &Path, file: &str, base: &str, page: &str) -> Result<()> {
    let page = crate::build::stills::with_styles(at_its_depth(page, file, base));
    let file = out.join(file);
    if let Some(folder) = file.parent() {
        sh::files().create_dir(folder)?;
    }
    write(&file, &page)
}

/// Adjusts the page's base to its folder, for sites under any path. All other addresses in the page are relative to
/// that base.
fn at_its_depth(page: &str, file: &str, base: &str) -> String {
    let up = "../".repeat(file.matches('/').count());
    if base != site::ANYWHERE || up.is_empty() {
        return page.to_owned();
    }
    page.replacen(&format!("<base href=\"{base}\">"), &format!("<base href=\"{up}\">"), 1)
}

fn routes(content: &Content, index: &Index) -> Vec<Route> {
    let route = |file: &str, fragment: Option<&str>, title: &str, summary: &str| Route {
        file: file.to_owned(),
        fragment: fragment.map(str::to_owned),
        title: title.to_owned(),
        summary: summary.to_owned(),
    };
    let tour = &content.tour;
    let mut routes = vec![route("tour.html", Some("tour"), "Tour", &tour.summary)];
    routes.push(route("review.html", Some("lists/today"), TODAY.title, TODAY.summary));
    routes.extend(PAGES.iter().map(|page| {
        let fragment = match page.path {
            "" => Some("front".to_owned()),
            "learn" | "practice" | "tracks" | "today" | "notes" | "drills" | "labs" | "etcd" => {
                Some(format!("lists/{}", page.path))
            }
            path => path.starts_with("docs/").then(|| path.to_owned()),
        };
        let name = if page.path.is_empty() { "index" } else { page.path };
        let description = if page.path.is_empty() { SITE_DESCRIPTION } else { page.summary };
        route(&format!("{name}.html"), fragment.as_deref(), page.document_title, description)
    }));
    routes.extend(index.notes.iter().map(|note| {
        route(&format!("notes/{}.html", note.slug), Some(&note.slug), &note.document_title(), &note.summary)
    }));
    routes.extend(index.labs.iter().map(|lab| {
        let name = format!("labs/{}", lab.slug);
        route(&format!("{name}.html"), Some(&name), &lab.document_title(), &lab.summary)
    }));
    routes.extend(index.tracks.iter().map(|track| {
        let name = format!("tracks/{}", track.slug);
        route(&format!("{name}.html"), Some(&name), &track.title, &track.summary)
    }));
    routes.extend(content.trials.iter().map(|trial| {
        route(&format!("{}{}.html", lesson::trial::FOLDER, trial.track), None, &trial.title(), &trial.summary)
    }));
    routes
}

/// Replaces the texts of index.html with those of the route.
fn fill(page: &str, route: &Route, shell: &str) -> Result<String> {
    let title = match route.file.as_str() {
        "index.html" => "Kubarium: a Kubernetes cluster in your browser".to_owned(),
        _ => format!("{} · Kubarium", route.title),
    };
    let page = replace_between(page, "<title>", "</title>", &escape(&title))?;
    let page = replace_between(&page, "name=\"description\" content=\"", "\"", &escape(&route.summary))?;
    let page = replace_between(&page, "\"og:title\" content=\"", "\"", &escape(&route.title))?;
    let page = replace_between(&page, "\"og:description\" content=\"", "\"", &escape(&route.summary))?;
    replace_between(&page, "<div id=\"shell\">", SHELL_END, shell)
}

fn replace_between(page: &str, from: &str, to: &str, words: &str) -> Result<String> {
    static_server::replace_between(page, from, to, words).with_context(|| format!("index.html has no {from}…{to}"))
}

/// The diagram before the cluster runs.
pub fn poster_content() -> String {
    picture::poster::markup() + POSTER_BUTTONS
}

/// The site's header, as far as it works without a script.
fn header(base: &str) -> String {
    let links = DOORS.map(|(path, label)| format!("<a href=\"{base}{path}\">{label}</a>")).concat();
    format!(
        "<header class=\"site-header\"><a class=\"brand\" href=\"{base}\">{MARK}Kubarium</a><button type=\"button\" \
         class=\"header-button nav-button\" popovertarget=\"shell-nav\">Menu</button><nav class=\"site-nav\" id=\"shell-nav\" \
         popover aria-label=\"Site\">{links}</nav></header>"
    )
}

/// The page itself with the site's classes, so that the layout does not shift when the site takes over.
fn main(base: &str, route: &Route, body: &str, poster: &str) -> String {
    let path = route.file.trim_end_matches(".html");
    let address = page::route::Route::parse(path);
    let kind = Kind::of(&address, false);
    let class = kind.classes();
    if matches!(kind, Kind::Front | Kind::Etcd) {
        let picture = match kind {
            Kind::Etcd => "<div class=\"starting\"><p>Starting the cluster…</p></div>".to_owned(),
            _ => poster.replacen("class=\"poster", "class=\"poster has-scaler", 1),
        };
        return format!(
            "<main class=\"{class}\" data-arrangement=\"front\">{body}<div class=\"pane pane-cluster\"><div class=\"cluster\"><div \
             class=\"stage\">{picture}</div><div class=\"timeline-place\"></div></div></div><div \
             class=\"pane pane-console\"></div></main>"
        );
    }
    let has_text_beside = matches!(kind, Kind::Note | Kind::Architecture | Kind::Essay | Kind::Lab);
    let arrangement = if has_text_beside { Arrangement::Split } else { Arrangement::Page }.areas().name;
    let nav = if has_text_beside && kind != Kind::Essay && path != lesson::site::YOUR_NOTES.path {
        let list = if kind == Kind::Lab { "labs" } else { "notes" };
        format!(
            "<nav class=\"notes-nav\" aria-label=\"Notes\"><p class=\"notes-nav-toggle\"><a \
             href=\"{base}{list}\">Contents</a></p></nav>"
        )
    } else {
        String::new()
    };
    let column = match path {
        lesson::site::ARCHITECTURE => format!(
            "<div class=\"column\"><div class=\"pane pane-cluster\"><div class=\"cluster\"><div \
             class=\"pane-bar\"></div><div class=\"stage\">{poster}</div></div></div><div \
             class=\"pane pane-console\"></div></div>"
        ),
        _ => String::new(),
    };
    format!(
        "<main class=\"{class}\" data-arrangement=\"{arrangement}\"><div class=\"tabs shell-tabs\"></div><div class=\"pane pane-notes\"><div \
         class=\"notes\">{nav}<div class=\"note-scroll\">{body}</div></div></div>{column}</main>"
    )
}

/// The logo, as in the site's header (`src/pages/header.rs`).
const MARK: &str = "<svg class=\"brand-mark\" viewBox=\"0 0 24 24\" width=\"24\" height=\"24\" aria-hidden=\"true\">\
    <rect x=\"1.5\" y=\"1.5\" width=\"21\" height=\"21\" rx=\"6\" fill=\"none\" stroke=\"currentColor\" stroke-width=\"1.6\"/>\
    <path d=\"M12 8 8 15h8z\" fill=\"none\" stroke=\"currentColor\" stroke-width=\"1.4\"/>\
    <circle class=\"leader\" cx=\"12\" cy=\"7.6\" r=\"2.6\"/><circle cx=\"7.6\" cy=\"15.4\" r=\"2.1\"/>\
    <circle cx=\"16.4\" cy=\"15.4\" r=\"2.1\"/></svg>";

#[cfg(test)]
mod tests {
    use super::*;

    const PAGE: &str = "<title>t</title><meta\n name=\"description\" content=\"d\"><meta property=\"og:title\" content=\"t\">\
         <meta property=\"og:description\" content=\"d\"><div id=\"shell\">s<!-- end of the shell --></div>";

    #[test]
    fn each_route_has_its_own_title_description_and_text() {
        let route = Route {
            file: "notes/a.html".into(),
            fragment: Some("a".into()),
            title: "A & B".into(),
            summary: "Why \"it\" is.".into(),
        };
        let page = fill(PAGE, &route, "<p>text</p>").unwrap();
        assert!(page.contains("<title>A &amp; B · Kubarium</title>"), "{page}");
        assert!(page.contains("content=\"Why &quot;it&quot; is.\""), "{page}");
        assert!(page.contains("\"og:title\" content=\"A &amp; B\""), "{page}");
        assert!(page.contains("<div id=\"shell\"><p>text</p><!-- end"), "{page}");
    }

    #[test]
    fn relative_base_paths_depend_on_the_depth_of_the_page() {
        for (file, base, expected) in [
            ("index.html", "./", "./"),
            ("notes/a.html", "./", "../"),
            ("embed/labs/a.html", "./", "../../"),
            ("notes/a.html", "/x/", "/x/"),
        ] {
            let page = format!("<base href=\"{base}\"><a href=\"{base}notes\">");
            let expected = format!("<base href=\"{expected}\"><a href=\"{base}notes\">");
            assert_eq!(at_its_depth(&page, file, base), expected, "{file} under {base}");
        }
    }

    #[test]
    fn a_template_without_the_placeholder_is_an_error() {
        let route = Route { file: "x.html".into(), fragment: None, title: String::new(), summary: String::new() };
        assert!(fill("<title></title>", &route, "").unwrap_err().to_string().contains("has no"));
    }

    #[test]
    fn index_html_has_all_placeholders() {
        let page = read(&crate::sh::root().join("index.html")).unwrap();
        let route = Route { file: "index.html".into(), fragment: None, title: "t".into(), summary: String::new() };
        fill(&page, &route, "").unwrap();
    }
}
