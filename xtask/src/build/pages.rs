//! Renders the notes as HTML fragments. Parsing Markdown in the browser would require every visitor to download a
//! parser of about 45 kB. A page without its script uses the same fragments.

mod chapters;
mod cheat_sheet;
mod components;
mod design;
mod docs;
mod drills;
mod etcd;
mod front;
mod introductions;
mod lab;
mod lists;
mod overview;
mod practice;
mod tracks;

pub use design::PAGE as DESIGN;
pub use introductions::introduction;

use std::fmt::Write as _;
use std::path::Path;

use crate::sh;
use anyhow::Result;
use lesson::data::{Island, PageData};
use lesson::drill::Drill;
use lesson::folder::Content;
use lesson::html::{Context, blocks, escape, href};
use lesson::spotlight::{Spotlight, View};
use lesson::{Index, IndexEntry, Note, Target, Tour};
use picture::emblem::Emblem;

/// The placeholder for the parts of a page that need its script (`src/pages/practice`).
const CONTROLS: &str = "<!--controls-->";
/// The path of the note that says how far you can trust the simulation.
const WHAT_IS_SIMULATED: &str = "notes/what-is-simulated";
/// Opens the dialog of `src/views/report.rs`.
const REPORT: &str = "<button type=\"button\" class=\"report\" data-report>Report a mistake</button>";
/// Pages with fewer headings have no table of contents.
const CONTENTS_FROM: usize = 3;

/// Writes `SLUG.html` for each note, `tour.html`, `components.html` and the lists of all pages to `folder`, for a site
/// under the path `base`.
pub fn write(content: &Content, base: &str, folder: &Path) -> Result<()> {
    sh::files().create_dir(folder)?;
    let context = Context::new(base, &content.glossary);
    let index = content.index();
    for (_, note) in &content.notes {
        let drills = content.drills.of_note(&note.slug, &lesson::plain_text(&note.body));
        let page = self::note(&context, note, &drills, &index, &chapters::course(content, note));
        sh::files().write_file(folder.join(format!("{}.html", note.slug)), page)?;
    }
    lab::write(&context, content, &index, &folder.join("labs"))?;
    lists::write(&context, content, &index, &folder.join("lists"))?;
    tracks::write(&context, content, folder)?;
    sh::files().write_file(folder.join("tour.html"), tour(&context, &content.tour))?;
    sh::files().write_file(folder.join("front.html"), with_islands(&context, |page| front::page(page, content)))?;
    sh::files().create_dir(folder.join("docs"))?;
    sh::files().write_file(folder.join("lists/etcd.html"), with_islands(&context, |page| etcd::page(page, content)))?;
    sh::files()
        .write_file(folder.join("lists/practice.html"), with_islands(&context, |page| practice::page(page, content)))?;
    sh::files().write_file(folder.join("lists/design.html"), design::fragment(&context)?)?;
    cheat_sheet::write(&content.drills, base, folder)?;
    for page in docs::all() {
        sh::files().write_file(folder.join(format!("{}.html", page.path)), docs::page(base, page)?)?;
    }
    sh::files().write_file(folder.join("lists/stills.html"), super::prerender::poster_content())?;
    sh::files().write_file(folder.join("lists/poster.html"), components::for_poster(base, &content.components)?)?;
    Ok(sh::files().write_file(folder.join("components.html"), components::for_panels(base, &content.components))?)
}

fn note(context: &Context<'_>, note: &Note, drills: &[&Drill], index: &Index, course: &[&Note]) -> String {
    let context = context.for_page();
    let mut page = if note.is_overview() {
        overview::text(&context, note)
    } else if note.chapters.is_empty() {
        note_text(&context, note)
    } else {
        chapters::text(&context, note, course)
    };
    let _ = write!(
        page,
        "{}<footer class=\"note-footer\"{}>",
        drills::of_note(&context, drills),
        context.island(Island::Footer)
    );
    if !note.since.is_empty() {
        let _ = write!(page, "<p class=\"since\">Checked against {}</p>", escape(&note.since));
    }
    let address = |entry: &IndexEntry| Target::Note { slug: entry.slug.clone(), heading: None };
    page.push_str(&neighbours(context.base, index.neighbours(&note.slug), address));
    page.extend([REPORT, "</footer>"]);
    context.finish(page, note.data())
}

/// The head of a note, its table of contents and its body.
fn note_text(context: &Context<'_>, note: &Note) -> String {
    let mut page = head(&note.section, &note.title, &note.summary);
    let headings = note.headings();
    if headings.len() >= CONTENTS_FROM {
        page.push_str("<details class=\"contents\"><summary>On this page</summary><ul>");
        for (id, words) in headings {
            let _ = write!(page, "<li><a href=\"#{}\">{}</a></li>", escape(&id), escape(&words));
        }
        page.push_str("</ul></details>");
    }
    page + &lesson::html::body(context, note)
}

/// Links to the previous and the next page.
fn neighbours(
    base: &str,
    (before, after): (Option<&IndexEntry>, Option<&IndexEntry>),
    target: impl Fn(&IndexEntry) -> Target,
) -> String {
    let link = |entry: Option<&IndexEntry>, class: &str, direction: &str| {
        entry.map(|entry| neighbour(base, &target(entry), &entry.title, class, direction)).unwrap_or_default()
    };
    let links = link(before, "before", "Before") + &link(after, "after", "Next");
    format!("<nav class=\"neighbours\" aria-label=\"Reading order\">{links}</nav>")
}

/// Renders a page that has no data besides its islands.
fn with_islands(context: &Context<'_>, render: impl FnOnce(&Context<'_>) -> String) -> String {
    let context = context.for_page();
    let html = render(&context);
    context.finish(html, PageData::default())
}

/// The head of a page.
fn head(section: &str, title: &str, summary: &str) -> String {
    format!(
        "<header><p class=\"eyebrow\">{}</p><h1>{}</h1><p class=\"summary\">{}</p></header>",
        escape(section),
        escape(title),
        escape(summary)
    )
}

/// The title and the introduction of an index.
fn index_head(page: &lesson::site::Page) -> String {
    format!("<h1>{}</h1><p class=\"summary\">{}</p>", page.title, page.summary)
}

/// An item of a list with the class `tiles`. `attributes` and `more` are HTML.
fn card(attributes: &str, address: &str, title: &str, about: &str, more: &str) -> String {
    format!("<li{attributes}><a href=\"{}\">{}</a><p>{}</p>{more}</li>", escape(address), escape(title), escape(about))
}

/// An item of a list with the classes `tiles pictured`.
fn pictured_card(attributes: &str, emblem: &Emblem, address: &str, title: &str, about: &str, more: &str) -> String {
    card(attributes, address, title, about, more).replacen("<a ", &(emblem.markup() + "<a "), 1)
}

/// The top of an index: its title and its first step as HTML, beside its picture.
fn opening(words: &str, emblem: &Emblem) -> String {
    format!("<div class=\"opening\"><div>{words}</div>{}</div>", emblem.markup())
}

/// The large link that says what to do next, until the page's script knows the learner's progress.
fn signpost(address: &str, above: &str, title: &str) -> String {
    let (address, title) = (escape(address), escape(title));
    format!("<a class=\"signpost\" href=\"{address}\"><span class=\"direction\">{above}</span><span>{title}</span></a>")
}

/// The links below the front page and the indexes.
fn footer(base: &str) -> String {
    let links = [
        ("docs/manual", "Manual"),
        (WHAT_IS_SIMULATED, "What is simulated"),
        ("docs/kubectl-cheat-sheet", "kubectl cheat sheet"),
        ("docs/etcdctl-cheat-sheet", "etcdctl cheat sheet"),
        ("docs/embed", "Embed it in your page"),
        ("cluster?layout=teach", "Teach with it"),
        ("docs/manual#teach-with-it", "Advice for instructors"),
        ("write", "Write a lab"),
        ("docs/program", "The program for your terminal"),
    ];
    let mut links = links.map(|(path, title)| format!("<a href=\"{base}{path}\">{title}</a>")).concat();
    if let Some(address) = crate::build::page::repository() {
        let _ = write!(links, "<a href=\"{}\">Source code</a>", escape(&address));
    }
    format!("<nav class=\"site-footer\" aria-label=\"About Kubarium\">{links}{REPORT}</nav>")
}

fn neighbour(base: &str, target: &Target, title: &str, class: &str, direction: &str) -> String {
    format!(
        "<a class=\"{class}\" href=\"{}\"><span class=\"direction\">{direction}</span><span>{}</span></a>",
        escape(&href(base, target)),
        escape(title)
    )
}

fn tour(context: &Context<'_>, tour: &Tour) -> String {
    let context = context.for_page();
    let mut page = head("Tour", &tour.title, &tour.summary);
    let _ = write!(page, "<div class=\"prose\">{}</div>", blocks(&context, &tour.intro));
    for (number, step) in (1..).zip(&tour.steps) {
        let _ = write!(
            page,
            "<section class=\"step\" aria-labelledby=\"step-{number}\"><h2 id=\"step-{number}\"><span class=\"number\" \
             aria-hidden=\"true\">{number}</span> {}</h2><div class=\"prose\">{}</div></section>",
            escape(&step.title),
            blocks(&context, &step.body)
        );
    }
    let _ = write!(
        page,
        "<footer class=\"note-footer\"><nav class=\"neighbours\" aria-label=\"Reading order\"><a class=\"after\" \
         href=\"{}{}\"><span class=\"direction\">Next</span><span>How Kubernetes works</span></a></nav></footer>",
        escape(context.base),
        lesson::site::ESSAY
    );
    let spotlight = Spotlight { view: Some(View::Diagram), ..Spotlight::default() };
    context.finish(page, PageData { title: tour.title.clone(), spotlight, ..PageData::default() })
}

#[cfg(test)]
mod tests {
    use super::*;
    use lesson::Glossary;

    fn context(glossary: &Glossary) -> Context<'_> {
        Context::new("/x/", glossary)
    }

    #[test]
    fn a_note_page_has_a_title_contents_and_links_to_its_neighbours() {
        let parse = |path: &str, body: &str| {
            let text = format!("---\ntitle: A & B\nsummary: Why.\nsection: etcd\n---\n{body}");
            lesson::parse_note(path, &text).unwrap()
        };
        let first = parse("notes/10-first.md", "## One\n\n## Two\n\n## Three\n");
        let second = parse("notes/20-second.md", "Words.\n");
        let notes = [("notes/10-first.md".to_owned(), first.clone()), ("notes/20-second.md".to_owned(), second)];
        let glossary = Glossary::default();
        let page = note(&context(&glossary), &first, &[], &Index::new(&notes, &[]), &[]);
        assert!(page.contains("<h1>A &amp; B</h1>"), "{page}");
        assert!(page.contains("<a href=\"#two\">Two</a>"), "{page}");
        assert!(page.contains("<a class=\"after\" href=\"/x/notes/second\">"), "{page}");
        assert!(!page.contains("Before"), "{page}");
    }
}
