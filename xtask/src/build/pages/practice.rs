//! The page behind the door Practice.

use lesson::data::Island;
use lesson::folder::Content;
use lesson::html::Context;
use lesson::site::{DRILLS, LABS, PRACTICE, QUESTIONS, TODAY};
use lesson::track::{EXAMS, ROUND};
use page::track::etcd_way;
use picture::emblem::Emblem;

use super::{card, footer, index_head, pictured_card, signpost};

pub fn page(context: &Context<'_>, content: &Content) -> String {
    let base = context.base;
    // The page's script replaces it with what is due.
    let start = signpost(
        &format!("{base}{ROUND}{}", etcd_way::TOOL),
        "New here? Start with five minutes",
        "Drill the everyday etcdctl commands",
    );

    let drills: usize = content.drills.decks.iter().map(|deck| deck.drills.len()).sum();
    let exercises = [
        (
            DRILLS.path,
            Emblem::KubectlDrill,
            DRILLS.title,
            "One task, one command, until you type etcdctl and kubectl from memory.",
            format!("{drills} drills, five minutes a day"),
        ),
        (
            LABS.path,
            Emblem::Lab,
            LABS.title,
            "You get a cluster and a goal, and reach it in your own way.",
            format!("{} labs, with hints", content.labs.len()),
        ),
        (
            "incidents",
            Emblem::typical_incident(),
            "Incidents",
            "You are on call. You get a symptom, and have to find the cause.",
            "A new one every day".to_owned(),
        ),
        (
            "exam",
            Emblem::real_exam(),
            "Exam",
            "A mock CKA or CKAD against the clock, with a score for each domain.",
            format!("Drawn from {} tasks", content.pool.tasks.len()),
        ),
    ];
    let exercises = exercises.map(|(path, emblem, title, about, facts)| {
        pictured_card(
            "",
            &emblem,
            &format!("{base}{path}"),
            title,
            about,
            &format!("<p class=\"lab-facts\">{facts}</p>"),
        )
    });
    let reviews =
        [TODAY, QUESTIONS].map(|page| card("", &format!("{base}{}", page.path), page.title, page.summary, ""));

    let mut tracks = String::new();
    for (_, track) in content.tracks.iter().filter(|(_, track)| EXAMS.contains(&track.slug.as_str())) {
        let title = format!("The {} track", track.title);
        tracks += &card("", &format!("{base}tracks/{}", track.slug), &title, &track.summary, "");
    }

    format!(
        "<div class=\"opening\"><div>{}</div><div class=\"due-place\"{}>{start}</div></div><ul class=\"tiles pictured exercises\">{}</ul><h2 class=\"index-title\">Check what you remember</h2><ul \
         class=\"tiles\">{}</ul><h2 class=\"index-title\">Prepare for an exam</h2><ul class=\"tiles\">{tracks}</ul>{}",
        index_head(&PRACTICE),
        context.island(Island::Due),
        exercises.concat(),
        reviews.concat(),
        footer(base),
    )
}
