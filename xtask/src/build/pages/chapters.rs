//! A note in chapters. It is one page, of which `src/pages/learning/reading/chapters.rs` hides all but one chapter.

use std::fmt::Write as _;

use lesson::Note;
use lesson::chapter::ONE_PAGE;
use lesson::data::Island;
use lesson::folder::Content;
use lesson::html::{Context, escape, passage};
use lesson::track::{ESSENTIALS, Page, pace};
use page::words::count;
use protocol::objects::Packed;

use super::signpost;

/// The notes whose chapters share one numbering with this one: those of its stage in the essentials, or else only
/// itself. A stage can have several notes, because a note has one kind of cluster.
pub fn course<'a>(content: &'a Content, note: &'a Note) -> Vec<&'a Note> {
    let essentials = content.tracks.iter().filter(|(_, track)| track.slug == ESSENTIALS);

    for stage in essentials.flat_map(|(_, track)| &track.stages) {
        let mut notes = Vec::new();
        for (_, page) in &stage.pages {
            if let Page::Chapter { note: slug, .. } = page {
                notes.extend(content.notes.iter().map(|(_, note)| note).find(|note| note.slug == *slug));
            }
        }
        notes.dedup_by(|one, other| one.slug == other.slug);

        if notes.iter().any(|part| part.slug == note.slug) {
            return notes;
        }
    }
    vec![note]
}

/// The title, the links to all chapters, and the chapters. The note is a part of the `course`.
pub fn text(context: &Context<'_>, note: &Note, course: &[&Note]) -> String {
    let address = |id: &str| format!("{}notes/{}#{id}", context.base, note.slug);
    let earlier: usize = course.iter().take_while(|part| part.slug != note.slug).map(|part| part.chapters.len()).sum();
    let links = links(context.base, note, course);

    let mut sections = String::new();
    for (number, chapter) in (1..).zip(&note.chapters) {
        let end = note.chapters.get(number).map(|next| {
            let minutes = count(pace::of_text(&note.body[next.blocks.clone()]) as u32, "minute");
            let above = format!("Chapter {}, about {minutes}", earlier + number + 1);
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

/// A list item for each chapter of the note, and one for each other note of its course.
fn links(base: &str, note: &Note, course: &[&Note]) -> String {
    let link = |address: &str, numbers: String, title: &str| {
        format!(
            "<a href=\"{}\" title=\"{title}\">{numbers}<span class=\"visually-hidden\"> {title}</span></a>",
            escape(address),
            title = escape(title),
        )
    };

    let tick = "<span class=\"chapter-tick\" role=\"img\" aria-label=\"done\" hidden></span>";

    let mut items = String::new();
    let mut first = 1;
    for part in course {
        let page = format!("{base}notes/{}", part.slug);
        let last = first + part.chapters.len() - 1;

        if part.slug == note.slug {
            for (number, chapter) in (first..).zip(&part.chapters) {
                let link = link(&format!("{page}#{}", chapter.id), number.to_string(), &chapter.title);
                let _ = write!(items, "<li>{link}{tick}</li>");
            }
        } else {
            let link = link(&page, format!("{first}–{last}"), &part.title);
            let _ = write!(items, "<li class=\"other-note\" data-note=\"{}\">{link}{tick}</li>", escape(&part.slug));
        }
        first = last + 1;
    }
    items
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_notes_of_a_course_share_one_numbering() {
        let [first, second, outside] = ["first", "second", "outside"].map(|slug| {
            let body = ["a", "b"].map(|id| format!("## {id}\n```step {id}\nLook\n--- do\nls\n```\n")).concat();
            let file = format!("---\ntitle: {slug}\nsummary: S.\nsection: S\nlayout: chapters\n---\n{body}");
            lesson::parse_note(&format!("notes/1-{slug}.md"), &file).unwrap()
        });
        let glossary = lesson::Glossary::default();
        let page = |note: &Note, course: &[&Note]| text(&Context::new("/", &glossary).for_page(), note, course);

        for piece in ["\"/notes/first\" title=\"first\">1–2<", "title=\"a\">3<", "Chapter 4, about"] {
            assert!(page(&second, &[&first, &second]).contains(piece), "{piece}");
        }
        let alone = page(&outside, &[&outside]);
        assert!(alone.contains("Chapter 2, about") && !alone.contains("other-note"));
    }

    #[test]
    fn the_chapters_on_etcd_count_from_one() {
        let content = lesson::folder::read(&crate::sh::root().join("content")).unwrap();
        let course_of = |slug: &str| {
            let (_, note) = content.notes.iter().find(|(_, note)| note.slug == slug).unwrap();
            Vec::from_iter(course(&content, note).into_iter().map(|part| part.slug.as_str()))
        };

        assert_eq!(course_of("how-kubernetes-works"), ["how-kubernetes-works"]);
        assert_eq!(course_of("how-etcd-works"), ["how-etcd-works", "etcd-in-kubernetes"]);
        assert_eq!(course_of("etcdctl"), ["etcdctl"]);
    }
}
