//! Renders the site's labs, each with its facts, its note and its neighbors.

use std::path::Path;

use crate::sh;
use anyhow::Result;
use lesson::data::Island;
use lesson::folder::Content;
use lesson::html::{Context, escape, href};
use lesson::lab_page::Frame;
use lesson::{Index, IndexEntry, Lab, Note, Target};

use super::{REPORT, head, lists, neighbours};

/// Writes `SLUG.html` for each lab to `folder`.
pub fn write(context: &Context<'_>, content: &Content, index: &Index, folder: &Path) -> Result<()> {
    sh::files().create_dir(folder)?;
    for (_, lab) in &content.labs {
        let note = content.notes.iter().map(|(_, note)| note).find(|note| Some(&note.slug) == lab.note.as_ref());
        sh::files().write_file(folder.join(format!("{}.html", lab.slug)), page(context, lab, note, index))?;
    }
    Ok(())
}

fn page(context: &Context<'_>, lab: &Lab, note: Option<&Note>, index: &Index) -> String {
    let context = context.for_page();
    let read_more = |note: &Note| {
        let address = href(context.base, &Target::Note { slug: note.slug.clone(), heading: None });
        format!("<p>Read more: <a href=\"{}\">{}</a></p>", escape(&address), escape(&note.title))
    };
    let address = |entry: &IndexEntry| Target::Lab(entry.slug.clone());
    let links = neighbours(context.base, index.lab_neighbours(&lab.slug), address);

    let frame = Frame {
        head: head(&lab.section, &lab.title, &lab.summary) + &facts_line(lab),
        read_more: note.map(read_more).unwrap_or_default(),
        footer: format!("<footer class=\"note-footer\"{}>{links}{REPORT}</footer>", context.island(Island::Footer)),
    };
    lab.to_page(context, &frame)
}

fn facts_line(lab: &Lab) -> String {
    let facts = lists::facts(lab);
    let drawn =
        if lab.placeholders.is_empty() { "" } else { "<span data-drawn> · new values when you start over</span>" };
    if facts.is_empty() { facts } else { format!("<p class=\"lab-facts\">{facts}{drawn}</p>") }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lesson::{Glossary, data::PageData};

    #[test]
    fn a_lab_page_contains_its_world_and_check() {
        let text = "---\ntitle: T\nsummary: S.\n---\n## Situation\n\ns\n\n## Goal\n\ng\n\n## Hints\n\n- one\n- two\n\n\
                    ## Check\n\n```sh\ntest \"a\" && b\n```\n\n## Solution\n\n```sh\nls\n```\n\n```press\nCut off \
                    etcd-1\n```\n";
        let lab = lesson::parse_lab("labs/03-first.md", text).unwrap();
        let glossary = Glossary::default();
        let context = Context::new("/x/", &glossary);
        let labs = [("labs/03-first.md".to_owned(), lab.clone())];
        let page = page(&context, &lab, None, &Index::new(&[], &labs));

        let data = PageData::of(&page).lab.unwrap();
        assert_eq!((data.setup, data.check), (lab.lab_setup, "test \"a\" && b".to_owned()));
        for part in ["</section><section class=\"hints\"", "<code>ls</code>", "<strong>Cut off etcd-1</strong>"] {
            assert!(page.contains(part), "{part} is not in {page}");
        }
        assert_eq!(page.matches("<li>").count(), 2, "{page}");
    }
}
