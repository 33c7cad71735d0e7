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
use lesson::track::{CHOICES, ESSENTIALS, EXAMS, ItemKind, Stage, Track, pace, write_outlines};
use page::track::{CHOOSE, Standing};
use page::words::count;
use picture::emblem::Emblem;
use picture::map::mastery;

use super::{card, footer, head, index_head, opening, pictured_card, signpost, with_islands};

const ESSAY_TITLE: &str = "How Kubernetes works";

/// Writes `tracks/SLUG.html`, `lists/tracks.html`, `lists/today.html` and the outlines in `tracks.txt` to `folder`.
pub fn write(context: &Context<'_>, content: &Content, folder: &Path) -> Result<()> {
    sh::files().create_dir(folder.join("tracks"))?;
    let mut outlines = Vec::new();
    for (_, track) in &content.tracks {
        let file = folder.join(format!("tracks/{}.html", track.slug));
        sh::files().write_file(file, with_islands(context, |context| page(context, content, track)))?;
        outlines.push(content.outline(track));
    }
    let list = with_islands(context, |page| overview(page, content, &index_head(&TRACKS)) + &footer(page.base));
    let today = with_islands(context, |page| {
        format!(
            "{}<div class=\"learning\"{}><p class=\"late\" role=\"status\">Loading your round…</p></div>",
            index_head(&TODAY),
            page.island(Island::Today)
        )
    });
    let outlines = write_outlines(&outlines);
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
        ESSENTIALS => Emblem::Essay,
        "from-zero" => Emblem::FirstPod,
        "etcd" => Emblem::Etcd,
        "cka" => Emblem::Administration,
        "applications" => Emblem::Application,
        "ckad" => Emblem::KubectlDrill,
        "from-scratch" => Emblem::FromScratch,
        _ => Emblem::Architecture,
    }
}

/// The learner's cluster beside the essentials, and then the other tracks. `head` is HTML.
pub fn overview(context: &Context<'_>, content: &Content, head: &str) -> String {
    let base = context.base;
    let standings = [Standing::New, Standing::Seen, Standing::Done];
    let legend = standings.map(|it| format!("<li class=\"standing {}\">{}</li>", it.class(), it.words())).concat();
    let resume = resume(context);
    let cluster = format!(
        "<figure class=\"mastery\"><div{}>{}</div><figcaption><ul \
         aria-label=\"Legend\">{legend}</ul></figcaption></figure>",
        context.island(Island::Mastery),
        mastery::markup(base, |_| Standing::New),
    );

    let address = |track: &Track| format!("{base}tracks/{}", track.slug);
    let island = |track: &Track| context.island(Island::TrackCard(track.slug.clone()));
    let choice = |track: &Track| {
        let facts = format!("<p class=\"lab-facts\">{}</p>", extent(content, track));
        pictured_card(&island(track), &emblem(track), &address(track), &track.title, &track.summary, &facts)
    };
    // Only the three choices have pictures, so that no other track looks like a fourth.
    let other = |track: &Track| {
        let facts = format!("<p class=\"lab-facts\">{}</p>{}", extent(content, track), foundation(content, track));
        card(&island(track), &address(track), &track.title, &track.summary, &facts)
    };
    let tracks = || content.tracks.iter().map(|(_, track)| track);
    let find = |slug: &str| tracks().find(|track| track.slug == slug);
    let is_side_road =
        |track: &&Track| [ESSENTIALS].iter().chain(&CHOICES).chain(&EXAMS).all(|slug| track.slug != *slug);

    let essentials = find(ESSENTIALS).map(|track| checklist(context, content, track)).unwrap_or_default();
    let choices: String = CHOICES.into_iter().filter_map(find).map(choice).collect();
    let exams: String = EXAMS.into_iter().filter_map(find).map(other).collect();
    let side_roads: String = tracks().filter(is_side_road).map(other).collect();
    let way_out = way_out(base);

    format!(
        "<div class=\"overview\"><div>{head}{resume}{cluster}</div><div>{essentials}<p class=\"shortcuts\"><span>Never \
         used a terminal? <a href=\"{base}tracks/from-zero\">Start with the shell</a></span> <span>Short of time? <a \
         href=\"{base}notes/cluster-architecture\">Read the overview</a></span> <span>Taking another course? <a \
         href=\"{base}your-notes\">Open your own notes</a></span></p></div></div><h2 class=\"index-title\" \
         id=\"{CHOOSE}\">Then choose</h2><ul class=\"tiles pictured\">{choices}</ul>{way_out}<div \
         class=\"other-tracks\"><section><h2 class=\"index-title\">Prepare for an exam</h2><ul \
         class=\"tiles\">{exams}</ul></section><section><h2 class=\"index-title\">Beside the path</h2><ul \
         class=\"tiles\">{side_roads}</ul></section></div>"
    )
}

/// All pages of a track in one card, to tick off.
fn checklist(context: &Context<'_>, content: &Content, track: &Track) -> String {
    let mut stages = String::new();
    for stage in &track.stages {
        let pages = page_list(content, context.base, track, stage, |_, minutes| format!("{minutes} min"));
        let _ = write!(stages, "<div><h3>{}</h3><ol>{pages}</ol></div>", escape(&stage.title));
    }

    format!(
        "<section class=\"checklist\"{}><h2>{} <span>about {}</span></h2><p>{}</p><div>{stages}</div></section>",
        context.island(Island::Track(track.slug.clone())),
        escape(&track.title),
        duration(pace::of_track(content, track)),
        escape(&track.summary),
    )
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
    format!(
        "<div class=\"track-page\"{}>{}{}{}<p class=\"shortcuts\">The times are estimates, for a reader to whom the \
         subject is new. A page that you have done in another track also counts here.</p></div>",
        context.island(Island::Track(track.slug.clone())),
        opening(&words, &emblem(track)),
        stages(content, base, track),
        way_out(base),
    )
}

/// The link with which every track ends.
fn way_out(base: &str) -> String {
    format!(
        "<p class=\"shortcuts\"><span>Ready for a real cluster? <a href=\"{base}notes/on-your-own-computer\">On your \
         own computer</a></span></p>"
    )
}

/// A card for each stage.
fn stages(content: &Content, base: &str, track: &Track) -> String {
    let card = |stage: &Stage| {
        let (title, about) = (escape(&stage.title), escape(&stage.about));
        let pages = page_list(content, base, track, stage, |kind, minutes| format!("{kind} · {minutes} minutes"));
        format!("<section><h2>{title}</h2><p>{about}</p><ol class=\"cards\">{pages}</ol></section>")
    };
    format!("<div class=\"learning stages\">{}</div>", String::from_iter(track.stages.iter().map(card)))
}

/// A list item for each page of a stage. `describe` gets its kind and its minutes.
fn page_list(
    content: &Content,
    base: &str,
    track: &Track,
    stage: &Stage,
    describe: fn(&str, usize) -> String,
) -> String {
    let mut out = String::new();
    for (item, (_, page)) in content.items(track, stage).iter().zip(&stage.pages) {
        let address = escape(&format!("{base}{}", item.path));
        let kind = item.kind().noun();
        let facts = pace::of_page(content, page).map_or(kind.to_owned(), |minutes| describe(kind, minutes));
        let _ = write!(
            out,
            "<li class=\"standing\"><a href=\"{address}\">{}</a><p class=\"lab-facts\">{facts}</p></li>",
            escape(&item.title)
        );
    }
    out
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

/// The tracks that a track builds on, for a card, which is a link as a whole.
fn foundation(content: &Content, track: &Track) -> String {
    let earlier = content.tracks.iter().filter(|(_, other)| track.after.contains(&other.slug));
    let titles: Vec<String> = earlier.map(|(_, other)| format!("“{}”", escape(&other.title))).collect();
    let list = match &titles[..] {
        [] => return String::new(),
        [only] => only.clone(),
        [others @ .., last] => format!("{} and {last}", others.join(", ")),
    };
    format!("<p class=\"lab-facts\"><strong>Builds on</strong> {list}</p>")
}

/// The number of pages, which is also the total of the learner's progress, and their time.
fn extent(content: &Content, track: &Track) -> String {
    let pages = count(track.pages().count() as u32, "page");
    format!("{pages} · about {}", duration(pace::of_track(content, track)))
}

/// Such as `45 minutes`. It adds up the times that the chapters show, each of which is rounded up.
pub fn essay_duration(content: &Content) -> String {
    let slug = ESSAY.trim_start_matches("notes/");
    let Some((_, note)) = content.notes.iter().find(|(_, note)| note.slug == slug) else { return String::new() };
    duration(note.chapters.iter().map(|chapter| pace::of_text(&note.body[chapter.blocks.clone()])).sum())
}

fn duration(minutes: usize) -> String {
    let half_hours = (minutes + 15) / 30;
    match minutes {
        ..90 => format!("{} minutes", (minutes + 2) / 5 * 5),
        90..600 if half_hours % 2 == 1 => format!("{}½ hours", half_hours / 2),
        _ => format!("{} hours", (minutes + 30) / 60),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_longer_time_is_rounded_more() {
        let times = [43, 100, 185, 200, 640].map(super::duration);
        assert_eq!(times, ["45 minutes", "1½ hours", "3 hours", "3½ hours", "11 hours"]);
    }
}
