//! The pages that list all notes and all labs.

use std::fmt::Write as _;
use std::path::Path;

use lesson::exam::{DOMAINS, LEVELS};
use lesson::folder::Content;
use lesson::html::escape;
use lesson::{Index, IndexEntry, IndexSection, Lab};

use super::CONTROLS;

/// The introduction to the list of notes, which is also its description.
pub const NOTES: &str = "How a Kubernetes cluster works, one component at a time.";
pub const LABS: &str = "Each lab gives you a cluster and a goal. How you reach the goal is up to you.";

/// The choices for the maximum duration of a lab, in minutes.
const MINUTES: [u32; 3] = [5, 10, 20];

/// Writes `notes.html` and `labs.html` to `folder`.
pub fn write(content: &Content, index: &Index, base: &str, folder: &Path) -> Result<(), String> {
    let say = |error: std::io::Error| format!("{}: {error}", folder.display());
    std::fs::create_dir_all(folder).map_err(say)?;
    let note = |entry: &IndexEntry| link(&format!("{base}notes/{}", entry.slug), entry, "", "");
    let notes = list("Notes", NOTES, "all-notes", "", index.sections(), note);
    std::fs::write(folder.join("notes.html"), notes).map_err(say)?;
    let lab = |entry: &IndexEntry| {
        let lab = content.labs.iter().map(|(_, lab)| lab).find(|lab| lab.slug == entry.slug);
        let facts = lab.map(facts).unwrap_or_default();
        let words = if facts.is_empty() { facts } else { format!("<p class=\"lab-facts\">{facts}</p>") };
        link(&format!("{base}labs/{}", entry.slug), entry, &lab.map(marks).unwrap_or_default(), &words)
    };
    let before = format!(
        "<p class=\"prose\">To find faults without being told the subject, take an <a href=\"{base}incidents\">incident</a>.</p>{CONTROLS}{}",
        filters(&content.labs)
    );
    let labs = list("Labs", LABS, "all-notes all-labs", &before, index.lab_sections(), lab);
    std::fs::write(folder.join("labs.html"), labs).map_err(say)
}

fn list(
    title: &str,
    summary: &str,
    class: &str,
    before: &str,
    sections: Vec<IndexSection<'_>>,
    item: impl Fn(&IndexEntry) -> String,
) -> String {
    let mut out = format!("<h1>{title}</h1><p class=\"summary\">{summary}</p>{before}<div class=\"{class}\">");
    for section in sections {
        let _ = write!(out, "<section><h2>{}</h2><ul class=\"cards\">", escape(section.title));
        section.pages.into_iter().for_each(|entry| out.push_str(&item(entry)));
        out.push_str("</ul></section>");
    }
    out.push_str("</div>");
    out
}

fn link(address: &str, entry: &IndexEntry, marks: &str, more: &str) -> String {
    let (address, title, summary) = (escape(address), escape(&entry.title), escape(&entry.summary));
    format!("<li{marks}><a href=\"{address}\">{title}</a><p>{summary}</p>{more}</li>")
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
        "<div class=\"filters\" role=\"group\" aria-label=\"Choose labs\" hidden>{}{}{}</div>",
        choice("Exam", exams),
        choice("Level", levels),
        choice("Time", minutes)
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
