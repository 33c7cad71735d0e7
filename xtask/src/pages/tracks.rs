//! The pages of the tracks, their list, and Today. The page's script adds the learner's progress to their
//! islands (`src/pages/learning`).

use std::fmt::Write as _;
use std::path::Path;

use crate::sh;
use anyhow::Result;
use lesson::Index;
use lesson::data::Island;
use lesson::folder::Content;
use lesson::html::{Context, escape};
use lesson::site::{ESSAY, TODAY, TRACKS};
use lesson::track::{Outline, Page, Track, pace};
use picture::emblem::Emblem;

use super::{footer, head, index_head, opening, pictured_card, signpost, with_islands};

/// Writes `tracks/SLUG.html`, `lists/tracks.html`, `lists/today.html` and the outlines in `tracks.txt` to `folder`.
pub fn write(context: &Context<'_>, content: &Content, index: &Index, folder: &Path) -> Result<()> {
    sh::files().create_dir(folder.join("tracks"))?;
    let mut outlines = String::new();
    for (_, track) in &content.tracks {
        let file = folder.join(format!("tracks/{}.html", track.slug));
        sh::files().write_file(file, with_islands(context, |context| page(context, content, index, track)))?;
        outlines.push_str(&track.outline_text(index));
    }
    let list = with_islands(context, |page| {
        [opening(&(index_head(&TRACKS) + &resume(page)), &Emblem::Essay), list(page, content), footer(page.base)]
            .concat()
    });
    let today = with_islands(context, |page| {
        format!(
            "{}<div class=\"learning\"{}><p class=\"late\" role=\"status\">Loading your plan…</p></div>",
            index_head(&TODAY),
            page.island(Island::Today)
        )
    });
    for (name, text) in [("lists/tracks.html", list), ("lists/today.html", today), ("tracks.txt", outlines)] {
        sh::files().write_file(folder.join(name), text)?;
    }
    Ok(())
}

/// Where a newcomer begins. The page's script replaces it with where the learner was.
pub fn resume(context: &Context<'_>) -> String {
    let base = context.base;
    let essay = signpost(&format!("{base}{ESSAY}"), "New here? Start with this half hour", "How Kubernetes works");
    format!("<div class=\"resume-place\"{}>{essay}</div>", context.island(Island::Resume { offers_tour: true }))
}

/// The picture of a track. One that an author has added gets the map of the cluster.
fn emblem(track: &Track) -> Emblem {
    match track.slug.as_str() {
        "from-zero" => Emblem::FirstPod,
        "etcd" => Emblem::Etcd,
        "cka" => Emblem::Administration,
        "ckad" => Emblem::Application,
        "from-scratch" => Emblem::FromScratch,
        _ => Emblem::Architecture,
    }
}

/// The cards of the tracks and of Today.
pub fn list(context: &Context<'_>, content: &Content) -> String {
    let base = context.base;
    let track = |(_, track): &(String, Track)| {
        let facts = format!("<p class=\"lab-facts\">{}</p>", extent(content, track));
        let address = format!("{base}tracks/{}", track.slug);
        let island = context.island(Island::TrackCard(track.slug.clone()));
        pictured_card(&island, &emblem(track), &address, &track.title, &track.summary, &facts)
    };
    let tracks: String = content.tracks.iter().map(track).collect();
    let today =
        pictured_card(" class=\"to-today\"", &Emblem::Today, &format!("{base}today"), TODAY.title, TODAY.summary, "");
    format!("<h2 class=\"index-title\">Choose a track</h2><ul class=\"learning tiles pictured\">{tracks}{today}</ul>")
}

fn page(context: &Context<'_>, content: &Content, index: &Index, track: &Track) -> String {
    let base = context.base;
    let steps: Vec<_> = track.pages().map(|page| track.step(page, index)).collect();
    let (first_path, first_title) =
        steps.first().map(|step| (step.path.clone(), step.title.clone())).unwrap_or_default();
    let outline = Outline { slug: track.slug.clone(), title: track.title.clone(), steps };

    let words = format!(
        "{}<p class=\"lab-facts\">{}</p><div class=\"track-state\">{}</div>",
        head("Track", &track.title, &track.summary),
        extent(content, track) + &prerequisites(content, base, track),
        signpost(&format!("{base}{first_path}"), "Start the track", &first_title),
    );
    let mut out = format!(
        "<div class=\"track-page\"{}>{}<div class=\"learning stages\">",
        context.island(Island::Track(outline)),
        opening(&words, &emblem(track)),
    );
    for stage in &track.stages {
        let (title, about) = (escape(&stage.title), escape(&stage.about));
        let _ = write!(out, "<section><h2>{title}</h2><p>{about}</p><ol class=\"cards\">");
        for (_, page) in &stage.steps {
            let step = track.step(page, index);
            let (id, address) = (escape(&step.id), escape(&format!("{base}{}", step.path)));
            let kind = match page {
                Page::Note(_) => "Note",
                Page::Lab(_) => "Lab",
                Page::Link { .. } => "Practice",
            };
            let facts = pace::of_step(content, page).map_or(kind.to_owned(), |time| format!("{kind} · {time} minutes"));
            let _ = write!(
                out,
                "<li data-step=\"{id}\"><a href=\"{address}\">{}</a><p class=\"lab-facts\">{facts}</p></li>",
                escape(&step.title)
            );
        }
        out.push_str("</ol></section>");
    }
    out + "</div></div>"
}

/// Links to the tracks and notes that a track builds on.
fn prerequisites(content: &Content, base: &str, track: &Track) -> String {
    let tracks = content.tracks.iter().map(|(_, other)| ("tracks", &other.slug, &other.title));
    let notes = content.notes.iter().map(|(_, note)| ("notes", &note.slug, &note.title));
    let earlier = tracks.chain(notes).filter(|(_, slug, _)| track.after.contains(slug));
    let links: Vec<String> = earlier
        .map(|(folder, slug, title)| format!("<a href=\"{base}{folder}/{slug}\">{}</a>", escape(title)))
        .collect();
    if links.is_empty() { String::new() } else { format!(" · builds on {}", links.join(", ")) }
}

/// The number of steps, and their time.
fn extent(content: &Content, track: &Track) -> String {
    let time = match pace::of_track(content, track) {
        minutes @ ..90 => format!("{} minutes", (minutes + 2) / 5 * 5),
        minutes => format!("{} hours", (minutes + 30) / 60),
    };
    format!("{} steps · about {time}", track.pages().count())
}
