//! Renders a lab as HTML: text, hints and solution. The page replaces [`CONTROLS`] with the controls (start, check, undo),
//! and reads the world and the check from the goal's attributes.

use std::fmt::Write as _;
use std::path::Path;

use crate::sh;
use anyhow::{Error, Result};
use base64::{Engine, engine::general_purpose::STANDARD};
use lesson::data::Island;
use lesson::folder::Content;
use lesson::html::{Context, blocks, escape, hints, href, solution};
use lesson::{Index, IndexEntry, Lab, Note, Target};

use super::{CONTROLS, head, lists, neighbours};

/// Writes `SLUG.html` for each lab to `folder`.
pub fn write(context: &Context<'_>, content: &Content, index: &Index, folder: &Path) -> Result<()> {
    sh::files().create_dir(folder)?;
    for (_, lab) in &content.labs {
        let note = content.notes.iter().map(|(_, note)| note).find(|note| Some(&note.slug) == lab.note.as_ref());
        sh::files().write_file(folder.join(format!("{}.html", lab.slug)), page(context, lab, note, index)?)?;
    }
    Ok(())
}

fn page(context: &Context<'_>, lab: &Lab, note: Option<&Note>, index: &Index) -> Result<String> {
    let context = context.for_page();
    let mut page = head(&lab.section, &lab.title, &lab.summary);
    let facts = lists::facts(lab);
    if !facts.is_empty() {
        let drawn =
            if lab.placeholders.is_empty() { "" } else { "<span data-drawn> · new values at each start</span>" };
        let _ = write!(page, "<p class=\"lab-facts\">{facts}{drawn}</p>");
    }
    let _ = write!(page, "<div class=\"prose\">{}</div>", blocks(&context, &lab.situation));
    let world = STANDARD.encode(lab.encoded_setup().map_err(Error::msg)?);
    let _ = write!(
        page,
        "<section class=\"goal\" aria-labelledby=\"goal\" data-world=\"{world}\" data-check=\"{}\"><h2 \
         id=\"goal\">Goal</h2><div class=\"prose\">{}</div></section>{CONTROLS}",
        escape(&lab.check),
        blocks(&context, &lab.goal)
    );
    page.push_str(&hints(&context, &lab.hints));
    page.push_str("<details class=\"solution\"><summary>Solution</summary>");
    page.push_str(&solution(&lab.solution));
    page.push_str(&explanation(&context, lab, note));
    let _ = write!(page, "</details><footer class=\"note-footer\"{}>", context.island(Island::Footer));
    let address = |entry: &IndexEntry| Target::Lab(entry.slug.clone());
    page.push_str(&neighbours(context.base, index.lab_neighbours(&lab.slug), address));
    page.extend([super::REPORT, "</footer>"]);
    Ok(context.finish(lab.with_marked_values(&page), lab.data()))
}

/// The explanation of the solution, and what to read next. The page shows it again once the lab is solved.
fn explanation(context: &Context<'_>, lab: &Lab, note: Option<&Note>) -> String {
    let mut out = String::from("<div class=\"explanation\"><div class=\"prose\">");
    out.push_str(&blocks(context, &lab.explanation));
    out.push_str("</div>");
    if let Some(note) = note {
        let address = href(context.base, &Target::Note { slug: note.slug.clone(), heading: None });
        let _ = write!(out, "<p>Read more: <a href=\"{}\">{}</a></p>", escape(&address), escape(&note.title));
    }
    out.push_str("</div>");
    out
}

#[cfg(test)]
mod tests {
    use super::*;
    use lesson::Glossary;

    #[test]
    fn a_lab_page_contains_its_world_and_check() {
        let text = "---\ntitle: T\nsummary: S.\n---\n## Situation\n\ns\n\n## Goal\n\ng\n\n## Hints\n\n- one\n- two\n\n\
                    ## Check\n\n```sh\ntest \"a\" && b\n```\n\n## Solution\n\n```sh\nls\n```\n\n```press\nCut off \
                    etcd-1\n```\n";
        let lab = lesson::parse_lab("labs/03-first.md", text).unwrap();
        let glossary = Glossary::default();
        let context = Context::new("/x/", &glossary);
        let labs = [("labs/03-first.md".to_owned(), lab.clone())];
        let page = page(&context, &lab, None, &Index::new(&[], &labs)).unwrap();
        for part in [
            "data-check=\"test &quot;a&quot; &amp;&amp; b\"",
            "</section><!--controls--><section class=\"hints\"",
            "<code>ls</code>",
            "<strong>Cut off etcd-1</strong>",
        ] {
            assert!(page.contains(part), "{part} is not in {page}");
        }
        assert_eq!(page.matches("<li>").count(), 2, "{page}");
    }
}
