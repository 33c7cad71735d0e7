//! The places in which the site draws drills (`src/pages/drills`).

use lesson::data::Island;
use lesson::drill::{Deck, Drill, Drills};
use lesson::html::{Context, escape};
use lesson::site::DRILLS;

/// The page `/drills`, until its code has loaded.
pub fn page(context: &Context<'_>, drills: &Drills) -> String {
    let subject = |deck: &Deck| {
        let commands: Vec<&str> = deck.drills.iter().map(|drill| drill.command.as_str()).collect();
        format!("<li><b>{}: {}</b><p>{}</p></li>", deck.tool, escape(&deck.title), escape(&commands.join(", ")))
    };

    format!(
        "<div class=\"drills\"{}><div class=\"drills-stand-in\">{}<p class=\"late\" role=\"status\">Loading the \
         drills…</p><ul class=\"tiles\">{}</ul></div></div>",
        context.island(Island::Drills(Vec::new())),
        super::index_head(&DRILLS),
        drills.decks.iter().map(subject).collect::<String>(),
    )
}

/// The end of a note with these drills. The link starts them in its own place.
pub fn of_note(context: &Context<'_>, drills: &[&Drill]) -> String {
    let count = match drills.len() {
        0 => return String::new(),
        1 => "Try a drill".to_owned(),
        count => format!("Try {count} drills"),
    };
    let ids: Vec<String> = drills.iter().map(|drill| drill.id.clone()).collect();
    let island = context.island(Island::Drills(ids.clone()));
    let (base, ids) = (context.base, escape(&ids.join(",")));
    format!(
        "<h2 class=\"index-title\">Type it from memory</h2><div class=\"drills\"{island}><a class=\"signpost \
         drills-stand-in\" href=\"{base}drills#{ids}\"><span class=\"direction\">One task, one command</span>\
         <span>{count} on this subject</span></a></div>"
    )
}
