//! A note in chapters. It is one page, of which `src/pages/learning/reading/chapters.rs` hides all but one chapter.

use std::fmt::Write as _;

use lesson::Note;
use lesson::chapter::ONE_PAGE;
use lesson::data::Island;
use lesson::html::{Context, escape, passage};
use lesson::track::pace;
use page::words::count;
use protocol::objects::Packed;

use super::signpost;

/// The title, the links to all chapters, and the chapters.
pub fn text(context: &Context<'_>, note: &Note) -> String {
    let address = |id: &str| format!("{}notes/{}#{id}", context.base, note.slug);

    let mut links = String::new();
    let mut sections = String::new();
    for (number, chapter) in (1..).zip(&note.chapters) {
        let _ = write!(
            links,
            "<li><a href=\"{}\" title=\"{title}\">{number}<span class=\"visually-hidden\"> {title}</span></a><span \
             class=\"chapter-tick\" role=\"img\" aria-label=\"done\" hidden></span></li>",
            escape(&address(&chapter.id)),
            title = escape(&chapter.title),
        );

        let end = note.chapters.get(number).map(|next| {
            let minutes = count(pace::of_text(&note.body[next.blocks.clone()]) as u32, "minute");
            let above = format!("Chapter {} of this note, about {minutes}", number + 1);
            let link = signpost(&address(&next.id), &above, &next.title);
            format!("<div class=\"chapter-end\"><div class=\"chapter-lead\"></div>{link}</div>")
        });
        let _ = write!(
            sections,
            "<section class=\"chapter\" id=\"{}\"{}>{}{}</section>",
            escape(&chapter.id),
            context.island(Island::Chapter(Packed::of(chapter))),
            passage(context, note, chapter.blocks.clone()),
            end.unwrap_or_default(),
        );
    }

    format!(
        "<header class=\"chapters-head\" id=\"{ONE_PAGE}\"><h1>{}</h1><nav class=\"chapters\" \
         aria-label=\"Chapters\"><ol>{links}</ol><a href=\"{}\">One page</a></nav></header>{sections}",
        escape(&note.title),
        escape(&address(ONE_PAGE)),
    )
}
