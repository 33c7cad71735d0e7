//! The pages that list all notes and all labs.

use std::fmt::Write as _;
use std::path::Path;

use crate::sh;
use anyhow::Result;
use lesson::data::Island;
use lesson::exam::DOMAINS;
use lesson::folder::Content;
use lesson::html::{Context, escape};
use lesson::lab_list::{self, ListedLab, Subject, UNFOLDED};
use lesson::site::{LABS, LEARN, NOTES};
use lesson::{Index, IndexEntry, Lab};
use picture::emblem::Emblem;

use super::{card, footer, index_head, opening, signpost, tracks, with_islands};

/// The notes that most people come to look up.
const MAIN_NOTES: [&str; 5] = ["cluster-architecture", "pods", "deployments", "services", "key-value-store"];

/// Writes `learn.html`, `notes.html`, `drills.html` and `labs.html` to `folder`.
pub fn write(context: &Context<'_>, content: &Content, index: &Index, folder: &Path) -> Result<()> {
    let base = context.base;
    let learn = with_islands(context, |page| {
        format!(
            "{}<h2 class=\"index-title\">Look up a subject <a href=\"{base}notes\">All notes with \
             summaries</a></h2>{}{}",
            tracks::overview(page, content, &index_head(&LEARN)),
            main_notes(index, base),
            subjects(index, base) + &footer(base)
        )
    });
    let notes = with_islands(context, |page| {
        let opening = opening(&(index_head(&NOTES) + &tracks::resume(page)), &Emblem::Architecture);
        [opening, notes(index, base), footer(base)].concat()
    });
    let drills = with_islands(context, |page| super::drills::page(page, &content.drills));

    sh::files().create_dir(folder)?;
    sh::files().write_file(folder.join("learn.html"), learn)?;
    sh::files().write_file(folder.join("notes.html"), notes)?;
    sh::files().write_file(folder.join("drills.html"), drills)?;
    Ok(sh::files().write_file(folder.join("labs.html"), with_islands(context, |page| labs(page, content, index)))?)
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

/// The site replaces the list with one that has the learner's progress, and whose filters work.
fn labs(context: &Context<'_>, content: &Content, index: &Index) -> String {
    let base = context.base;
    let subjects = lab_list::subjects(index, &content.labs);
    let next = index.labs.first().map(|lab| signpost(&format!("{base}labs/{}", lab.slug), "Next for you", &lab.title));
    let next = format!("<div class=\"next-for-you\">{}</div>", next.unwrap_or_default());
    let sections: String = subjects.iter().map(|subject| labs_about(subject, base)).collect();
    let filters = ["Exam", "Level", "Time", "State"]
        .map(|name| format!("<label>{name} <select><option value=\"\">Any</option></select></label>"));
    let list = format!(
        "<div{}>{}<div class=\"lab-list\"><div class=\"filters\" role=\"group\" aria-label=\"Choose labs\">{}\
         <p class=\"solved-count\"></p></div><div class=\"all-labs\">{sections}</div></div></div>",
        context.island(Island::Labs(subjects)),
        opening(&(index_head(&LABS) + &next), &Emblem::Lab),
        filters.concat(),
    );

    let after = [
        ("incident", "incidents", "Take an incident", "Find faults without being told the subject."),
        ("mock-exam", "exam", "Take a mock exam", "Solve tasks that you have not seen, against the clock."),
        ("your-lab", "write", "Write your own lab", "Write it in Markdown, prove it, and share or embed it."),
    ];
    let after = after
        .map(|(id, path, title, about)| card(&format!(" id=\"{id}\""), &format!("{base}{path}"), title, about, ""));
    let after = after.concat();
    format!(
        "{list}<h2 class=\"index-title\">After the labs</h2><ul class=\"tiles after-labs\">{after}</ul>{}",
        footer(base)
    )
}

fn labs_about(Subject { title, labs }: &Subject, base: &str) -> String {
    let row = |lab: &ListedLab| {
        format!(
            "<li><a href=\"{base}labs/{}\" title=\"{}\">{}</a><span class=\"lab-state\"></span><span>{}</span></li>",
            lab.slug,
            escape(&lab.summary),
            escape(&lab.title),
            lab.duration(),
        )
    };
    let rows: Vec<String> = labs.iter().map(row).collect();
    let count = rows.len();
    let (first, others) = rows.split_at(UNFOLDED.min(count));

    let mut out = format!(
        "<section><h2>{}</h2><p class=\"track-progress\"><progress max=\"{count}\" value=\"0\" \
         aria-hidden=\"true\"></progress><span>0 of {count}</span></p><ul>{}</ul>",
        escape(title),
        first.concat()
    );
    if !others.is_empty() {
        let _ = write!(out, "<details><summary>{} more</summary><ul>{}</ul></details>", others.len(), others.concat());
    }
    out + "</section>"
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_list_of_labs_has_the_data_for_its_filters() {
        let text = "---\ntitle: T\nsummary: S.\nexam: cka-storage, ckad-build\nminutes: 5\nlevel: easy\n---\n## Situation\n\ns\n\n\
                    ## Goal\n\ng\n\n## Hints\n\n- one\n\n## Check\n\n```sh\ntrue\n```\n\n## Solution\n\n```sh\nls\n```\n";
        let lab = lesson::parse_lab("labs/03-first.md", text).unwrap();
        assert_eq!(facts(&lab), "5 minutes · easy · CKA: Storage · CKAD: Application Design and Build");

        let labs = [("labs/03-first.md".to_owned(), lab)];
        let [subject] = &lab_list::subjects(&Index::new(&[], &labs), &labs)[..] else { panic!("not one subject") };
        let ListedLab { exam, level, minutes, .. } = &subject.labs[0];
        assert_eq!((exam.join(" ").as_str(), level.as_str(), *minutes), ("cka-storage ckad-build", "easy", 5));
        assert!(labs_about(subject, "/x/").contains("<a href=\"/x/labs/first\" title=\"S.\">T</a>"));
    }
}
