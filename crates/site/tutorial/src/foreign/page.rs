//! The page of a foreign lab or note. Its text is escaped like that of the site's own.

use lesson::html::{Context, escape};
use lesson::{Lab, Note, lab_page::Frame};

/// Renders a lab, without the parts that place it among the site's own labs.
pub fn lab_page(context: &Context<'_>, lab: &Lab) -> String {
    let minutes = (lab.minutes > 0).then(|| format!("{} minutes", lab.minutes));
    let facts: Vec<String> = minutes.into_iter().chain((!lab.level.is_empty()).then(|| lab.level.clone())).collect();
    let head = format!(
        "<header><h1>{}</h1><p class=\"summary\">{}</p></header><p class=\"lab-facts\">{}</p>",
        escape(&lab.title),
        escape(&lab.summary),
        escape(&facts.join(" · ")),
    );
    lab.to_page(page_context(context), &Frame { head, ..Frame::default() })
}

/// Renders a note with steps or scenes.
pub fn note_page(context: &Context<'_>, note: &Note) -> String {
    let context = page_context(context);
    let title = escape(&note.title);
    let head = match note.summary.as_str() {
        "" => format!("<h1 class=\"visually-hidden\">{title}</h1>"),
        summary => format!("<header><h1>{title}</h1><p class=\"summary\">{}</p></header>", escape(summary)),
    };

    let html = head + &lesson::html::body(&context, note);
    context.finish(html, note.data())
}

/// Another site in this tab would replace the cluster, which is not stored.
fn page_context<'a>(context: &Context<'a>) -> Context<'a> {
    context.for_page().with_new_tabs()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::foreign::{EXAMPLE, read};
    use lesson::Glossary;

    #[test]
    fn markup_in_any_part_of_a_lab_stays_text() {
        let text = EXAMPLE.replace("shop", "<img src=x>\"<p data-island=0>").replace("term:pod", "https://a.example");
        let html = lab_page(&Context::new("/", &Glossary::default()), &read(&text).unwrap());
        assert!(!html.contains("<img") && html.contains("&lt;img src=x&gt;&quot;"), "{html}");
        assert!(!html.contains("<p data-island"), "{html}");
        assert!(html.contains("<a target=\"_blank\" href=\"https://a.example\" rel=\"noopener\">"), "{html}");
    }
}
