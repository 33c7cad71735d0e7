//! The pages that list all notes and all labs.

use std::fmt::Write as _;
use std::path::Path;

use crate::sh;
use anyhow::Result;
use lesson::exam::{DOMAINS, LEVELS};
use lesson::folder::Content;
use lesson::html::{Context, escape};
use lesson::site::{LABS, LEARN, NOTES};
use lesson::{Index, IndexEntry, Lab};

use super::{CONTROLS, card, footer, index_head, signpost, tracks, with_islands};

/// How many labs of a subject are visible before you unfold it.
const UNFOLDED: usize = 4;
/// The choices for the maximum duration of a lab, in minutes.
const MINUTES: [u32; 3] = [5, 10, 20];

/// The notes that most people come to look up.
const MAIN_NOTES: [&str; 5] = ["cluster-architecture", "pods", "deployments", "services", "key-value-store"];

/// Writes `learn.html`, `notes.html`, `drills.html` and `labs.html` to `folder`.
pub fn write(context: &Context<'_>, content: &Content, index: &Index, folder: &Path) -> Result<()> {
    let base = context.base;
    let learn = with_islands(context, |page| {
        format!(
            "{}{}{}<h2 class=\"index-title\">Or look up a subject <a href=\"{base}notes\">All notes with summaries</a></h2>{}",
            index_head(&LEARN) + &main_notes(index, base),
            tracks::resume(page),
            tracks::list(page, content),
            subjects(index, base) + &footer(base)
        )
    });
    let notes = with_islands(context, |page| {
        [index_head(&NOTES), tracks::resume(page), notes(index, base), footer(base)].concat()
    });
    let drills = with_islands(context, |page| super::drills::page(page, &content.drills));

    sh::files().create_dir(folder)?;
    sh::files().write_file(folder.join("learn.html"), learn)?;
    sh::files().write_file(folder.join("notes.html"), notes)?;
    sh::files().write_file(folder.join("drills.html"), drills)?;
    Ok(sh::files().write_file(folder.join("labs.html"), labs(content, index, base))?)
}

fn main_notes(index: &Index, base: &str) -> String {
    let folder = format!("{base}notes");
    let links: String = MAIN_NOTES.iter().filter_map(|slug| Some(link(&folder, index.note(slug)?))).collect();
    let all = format!("<a href=\"{folder}\">All {} notes</a>", index.notes.len());
    format!("<nav class=\"main-notes\" aria-label=\"Main subjects\">{links}{all}</nav>")
}

/// A link that shows the summary of its page to the pointer.
fn link(folder: &str, entry: &IndexEntry) -> String {
    format!("<a href=\"{folder}/{}\" title=\"{}\">{}</a>", entry.slug, escape(&entry.summary), escape(&entry.title))
}

/// The titles of all notes.
fn subjects(index: &Index, base: &str) -> String {
    let mut out = String::from("<div class=\"subjects\">");
    for section in index.sections() {
        let _ = write!(out, "<section><h3>{}</h3><ul>", escape(section.title));
        for note in section.pages {
            let _ = write!(out, "<li>{}</li>", link(&format!("{base}notes"), note));
        }
        out.push_str("</ul></section>");
    }
    out + "</div>"
}

/// All notes with their summaries.
fn notes(index: &Index, base: &str) -> String {
    let mut out = String::new();
    for section in index.sections() {
        let note = |note: &IndexEntry| card("", &format!("{base}notes/{}", note.slug), &note.title, &note.summary, "");
        let cards: String = section.pages.into_iter().map(note).collect();
        let _ = write!(out, "<h2 class=\"index-title\">{}</h2><ul class=\"tiles\">{cards}</ul>", escape(section.title));
    }
    out
}

fn labs(content: &Content, index: &Index, base: &str) -> String {
    let mut out = index_head(&LABS);
    if let Some(first) = index.labs.first() {
        let next = signpost(&format!("{base}labs/{}", first.slug), "Next for you", &first.title);
        let _ = write!(out, "<div class=\"next-for-you\">{next}</div>");
    }
    let _ = write!(out, "{}<div class=\"all-labs\">", filters(&content.labs));
    let row = |entry: &IndexEntry| {
        let (_, lab) = content.labs.iter().find(|(_, lab)| lab.slug == entry.slug)?;
        let minutes = if lab.minutes > 0 { format!("{} min", lab.minutes) } else { String::new() };
        let link = link(&format!("{base}labs"), entry);
        Some(format!("<li{}>{link}<span class=\"lab-state\"></span><span>{minutes}</span></li>", marks(lab)))
    };
    for labs in index.labs.chunk_by(|one, next| one.subject() == next.subject()) {
        let rows: Vec<String> = labs.iter().filter_map(row).collect();
        let (count, (first, others)) = (rows.len(), rows.split_at(UNFOLDED.min(rows.len())));
        let _ = write!(
            out,
            "<section><h2>{}</h2><p class=\"track-progress\"><progress max=\"{count}\" value=\"0\" \
             aria-hidden=\"true\"></progress><span>0 of {count}</span></p><ul>{}</ul>",
            escape(labs[0].subject()),
            first.concat()
        );
        if !others.is_empty() {
            let _ =
                write!(out, "<details><summary>{} more</summary><ul>{}</ul></details>", others.len(), others.concat());
        }
        out.push_str("</section>");
    }
    let after = [
        ("incident", "incidents", "Take an incident", "Find faults without being told the subject."),
        ("mock-exam", "exam", "Take a mock exam", "Solve tasks that you have not seen, against the clock."),
        ("your-lab", "write", "Write your own lab", "Write it in Markdown, prove it, and share or embed it."),
    ];
    let after = after
        .map(|(id, path, title, about)| card(&format!(" id=\"{id}\""), &format!("{base}{path}"), title, about, ""));
    let after = after.concat();
    format!(
        "{out}</div><h2 class=\"index-title\">After the labs</h2><ul class=\"tiles\">{after}</ul>{CONTROLS}{}",
        footer(base)
    )
}

/// The attributes that the page's filters compare: keywords for the choices, and the minutes.
fn marks(lab: &Lab) -> String {
    let exams = lab.exam.iter().filter_map(|id| id.split_once('-')).map(|(exam, _)| exam);
    let mut words: Vec<&str> = exams.chain(lab.exam.iter().map(String::as_str)).chain([lab.level.as_str()]).collect();
    words.dedup();
    format!(" data-marks=\"{}\" data-minutes=\"{}\"", escape(&words.join(" ")), lab.minutes)
}

/// The level, minutes and domains of a lab, if its file contains them.
pub fn facts(lab: &Lab) -> String {
    let minutes = (lab.minutes > 0).then(|| format!("{} minutes", lab.minutes));
    let level = (!lab.level.is_empty()).then(|| lab.level.clone());
    let domain = |id: &String| {
        let domain = DOMAINS.iter().find(|domain| domain.id == id)?;
        Some(format!("{}: {}", domain.exam, domain.name))
    };
    let facts: Vec<String> = minutes.into_iter().chain(level).chain(lab.exam.iter().filter_map(domain)).collect();
    escape(&facts.join(" · "))
}

/// The filter controls, which the page's script activates.
fn filters(labs: &[(String, Lab)]) -> String {
    let choice = |name: &str, options: String| {
        format!("<label>{name} <select><option value=\"\">Any</option>{options}</select></label>")
    };
    let option = |value: &str, words: &str| format!("<option value=\"{value}\">{}</option>", escape(words));
    let mut exams = String::new();
    for exam in ["CKA", "CKAD"] {
        let _ = write!(exams, "<optgroup label=\"{exam}\">{}", option(&exam.to_lowercase(), &format!("All of {exam}")));
        for domain in DOMAINS.iter().filter(|domain| domain.exam == exam) {
            if labs.iter().any(|(_, lab)| lab.exam.iter().any(|id| id == domain.id)) {
                exams.push_str(&option(domain.id, domain.name));
            }
        }
        exams.push_str("</optgroup>");
    }
    let levels = LEVELS.map(|level| option(level, level)).concat();
    let minutes = MINUTES.map(|most| option(&most.to_string(), &format!("up to {most} minutes"))).concat();
    format!(
        "<div class=\"filters\" role=\"group\" aria-label=\"Choose labs\">{}{}{}{}<p class=\"solved-count\" \
         aria-live=\"polite\"></p></div>",
        choice("Exam", exams),
        choice("Level", levels),
        choice("Time", minutes),
        choice("State", option("unsolved", "not solved"))
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_list_of_labs_has_the_attributes_for_its_filters() {
        let text = "---\ntitle: T\nsummary: S.\nexam: cka-storage, ckad-build\nminutes: 5\nlevel: easy\n---\n## Situation\n\ns\n\n\
                    ## Goal\n\ng\n\n## Hints\n\n- one\n\n## Check\n\n```sh\ntrue\n```\n\n## Solution\n\n```sh\nls\n```\n";
        let lab = lesson::parse_lab("labs/03-first.md", text).unwrap();
        assert_eq!(facts(&lab), "5 minutes · easy · CKA: Storage · CKAD: Application Design and Build");
        assert_eq!(marks(&lab), " data-marks=\"cka ckad cka-storage ckad-build easy\" data-minutes=\"5\"");
        let filters = filters(&[("labs/03-first.md".to_owned(), lab)]);
        assert!(filters.contains("<option value=\"cka-storage\">Storage</option>"), "{filters}");
        assert!(!filters.contains("cka-cluster"), "a domain without a lab is no choice: {filters}");
    }
}
