//! The pages of the tracks, their list, and Today. The page's script adds the learner's progress to their
//! islands (`src/pages/learning`).

use std::fmt::Write as _;
use std::path::Path;

use crate::sh;
use anyhow::Result;
use lesson::data::Island;
use lesson::folder::Content;
use lesson::html::{Context, escape};
use lesson::site::{ESSAY, TODAY, TRACKS};
use lesson::track::{ItemKind, PATH, Page, Track, pace};
use page::track::Standing;
use page::words::count;
use picture::emblem::Emblem;
use picture::map::mastery;
use protocol::decisions::{COMPONENTS, Component};

use super::{footer, head, index_head, opening, pictured_card, signpost, with_islands};

const ESSAY_TITLE: &str = "How Kubernetes works";

/// Writes `tracks/SLUG.html`, `lists/tracks.html`, `lists/today.html` and the outlines in `tracks.txt` to `folder`.
pub fn write(context: &Context<'_>, content: &Content, folder: &Path) -> Result<()> {
    sh::files().create_dir(folder.join("tracks"))?;
    let mut outlines = String::new();
    for (_, track) in &content.tracks {
        let file = folder.join(format!("tracks/{}.html", track.slug));
        sh::files().write_file(file, with_islands(context, |context| page(context, content, track)))?;
        outlines.push_str(&content.outline(track).to_text());
    }
    let list = with_islands(context, |page| overview(page, content, &index_head(&TRACKS)) + &footer(page.base));
    let today = with_islands(context, |page| {
        format!(
            "{}<div class=\"learning\"{}><p class=\"late\" role=\"status\">Loading your round…</p></div>",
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
    let essay = signpost(&format!("{base}{ESSAY}"), "New here? Start with this note", ESSAY_TITLE);
    format!("<div class=\"resume-place\"{}>{essay}</div>", context.island(Island::Resume))
}

/// The picture of a track. One that an author has added gets the map of the cluster.
fn emblem(track: &Track) -> Emblem {
    match track.slug.as_str() {
        "from-zero" => Emblem::FirstPod,
        "etcd" => Emblem::Etcd,
        "cka" => Emblem::Administration,
        "applications" | "ckad" => Emblem::Application,
        "from-scratch" => Emblem::FromScratch,
        _ => Emblem::Architecture,
    }
}

/// The learner's cluster beside the path, and then the side roads. `head` is HTML.
pub fn overview(context: &Context<'_>, content: &Content, head: &str) -> String {
    let base = context.base;
    let standings = [Standing::Alone, Standing::Helped, Standing::Seen, Standing::New];
    let legend = standings.map(|it| format!("<li class=\"standing {}\">{}</li>", it.class(), it.words())).concat();
    let resume = resume(context);
    let cluster = format!(
        "<figure class=\"mastery\"><div{}>{}</div><figcaption><ul \
         aria-label=\"Legend\">{legend}</ul></figcaption></figure>",
        context.island(Island::Mastery),
        mastery::markup(base, |_| Standing::New),
    );

    let side_road = |(_, track): &(String, Track)| {
        let facts = format!("<p class=\"lab-facts\">{}</p>", extent(content, track));
        let address = format!("{base}tracks/{}", track.slug);
        let island = context.island(Island::TrackCard(track.slug.clone()));
        pictured_card(&island, &emblem(track), &address, &track.title, &track.summary, &facts)
    };
    let others = content.tracks.iter().filter(|(_, track)| !PATH.contains(&track.slug.as_str()));
    let side_roads: String = others.map(side_road).collect();

    format!(
        "<div class=\"overview\"><div>{head}{resume}{cluster}</div><div><ol class=\"tiles path\" aria-label=\"The \
         path\">{}</ol><p class=\"shortcuts\"><span>Never used a terminal? <a href=\"{base}tracks/from-zero\">Start \
         with the shell</a></span> <span>Only want a look around? <a href=\"{base}tour\">Take the tour</a>\
         </span></p></div></div><h2 class=\"index-title\">Beside the path</h2><ul \
         class=\"tiles pictured side-roads\">{side_roads}</ul>",
        path(context, content),
    )
}

/// The cards of the essay and of the tracks that follow it.
fn path(context: &Context<'_>, content: &Content) -> String {
    let card = |island: Island, picture: String, path: &str, title: &str, about: &str, facts: String| {
        format!(
            "<li{}>{picture}<a href=\"{}{path}\">{}</a><p>{}</p><p class=\"lab-facts\">{facts}</p></li>",
            context.island(island),
            context.base,
            escape(title),
            escape(about)
        )
    };

    let note = Page::Note(ESSAY.trim_start_matches("notes/").to_owned());
    let essay = card(
        Island::EssayCard,
        mastery::thumbnail(&COMPONENTS.map(|(component, _)| component), Standing::Helped),
        ESSAY,
        ESSAY_TITLE,
        "Do the job of each component by hand, and then start the real one. Everybody starts here.",
        pace::of_page(content, &note)
            .map(|minutes| format!("One note · about {}", duration(minutes)))
            .unwrap_or_default(),
    );

    let tracks = PATH.iter().filter_map(|slug| content.tracks.iter().find(|(_, track)| track.slug == *slug));
    let tracks = tracks.map(|(_, track)| {
        let parts: Vec<Component> = track.stages.iter().filter_map(|stage| stage.part).collect();
        let picture = mastery::thumbnail(&parts, Standing::Alone);
        let path = format!("tracks/{}", track.slug);
        card(
            Island::TrackCard(track.slug.clone()),
            picture,
            &path,
            &track.title,
            &track.summary,
            extent(content, track),
        )
    });
    std::iter::once(essay).chain(tracks).collect()
}

fn page(context: &Context<'_>, content: &Content, track: &Track) -> String {
    let base = context.base;
    let items = content.outline(track).items;
    let start = items.first().map(|first| signpost(&format!("{base}{}", first.path), "Start the track", &first.title));
    let trial = items.iter().find(|item| item.kind() == ItemKind::Trial).map(|trial| {
        format!(
            "<p class=\"shortcuts\"><span>Know this already? <a href=\"{base}{}\">Take the trial first</a></span></p>",
            trial.path
        )
    });

    let words = format!(
        "{}<p class=\"lab-facts\">{}</p><div class=\"track-state\">{}</div>{}",
        head("Track", &track.title, &track.summary),
        extent(content, track) + &prerequisites(content, base, track),
        start.unwrap_or_default(),
        trial.unwrap_or_default(),
    );
    let mut out = format!(
        "<div class=\"track-page\"{}>{}<div class=\"learning stages\">",
        context.island(Island::Track(track.slug.clone())),
        opening(&words, &emblem(track)),
    );

    for stage in &track.stages {
        let (title, about) = (escape(&stage.title), escape(&stage.about));
        let _ = write!(out, "<section><h2>{title}</h2><p>{about}</p><ol class=\"cards\">");
        for (item, (_, page)) in content.items(track, stage).iter().zip(&stage.pages) {
            let address = escape(&format!("{base}{}", item.path));
            let kind = item.kind().noun();
            let facts = pace::of_page(content, page).map_or(kind.to_owned(), |time| format!("{kind} · {time} minutes"));
            let _ = write!(
                out,
                "<li class=\"standing\"><a href=\"{address}\">{}</a><p class=\"lab-facts\">{facts}</p></li>",
                escape(&item.title)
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

/// The numbers of notes and labs, and the time for all pages.
fn extent(content: &Content, track: &Track) -> String {
    let notes = track.pages().filter(|page| matches!(page, Page::Note(_))).count();
    let labs = track.pages().filter(|page| matches!(page, Page::Lab(_))).count();
    let [notes, labs] = [(notes, "note"), (labs, "lab")].map(|(number, noun)| count(number as u32, noun));

    format!("{notes}, {labs} · about {}", duration(pace::of_track(content, track)))
}

fn duration(minutes: usize) -> String {
    match minutes {
        ..90 => format!("{} minutes", (minutes + 2) / 5 * 5),
        _ => format!("{} hours", (minutes + 30) / 60),
    }
}
