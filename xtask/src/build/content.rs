//! The shipped content: the Markdown files; `index.json`, their list for the first load; `search.txt`, their text for
//! the search; `exam.txt`, the tasks of the mock exam; `trials`, one file for each track; and `pages`, the notes as HTML.

use std::path::Path;

use anyhow::Result;
use lesson::folder::Content;

use crate::build::{pages, site};
use crate::sh;

/// Copies, indexes and renders `content/` into `out`, for a site under the path `base`, and returns the parsed content.
///
/// # Errors
/// All files that cannot be parsed, with the lines: an invalid note must not be shipped.
pub fn write(out: &Path, base: &str) -> Result<Content> {
    let source = sh::root().join("content");
    let content = lesson::folder::read(&source).map_err(|problems| {
        let lines: Vec<String> = problems.iter().map(|problem| format!("content/{problem}")).collect();
        anyhow::anyhow!("the content has mistakes:\n{}", lines.join("\n"))
    })?;
    // `own_notes` decides which other files in `notes` are published.
    let lessons = lesson::folder::lessons(&source);
    let is_foreign = |file: &Path| file.starts_with("notes") && !lessons.contains(&site::address(file));
    // The site only needs the tasks as one file, without their other solutions.
    for file in site::sources(&source)?.into_iter().filter(|file| {
        !["exam", "incidents", "drills", "questions", "trials", "images", "sheets"]
            .iter()
            .any(|folder| file.starts_with(folder))
            && !is_foreign(file)
    }) {
        sh::copy_content(&source.join(&file), &out.join(&file))?;
    }
    pages::write(&content, base, &out.join("pages"))?;
    let index = serde_json::to_string(&content.index())?;
    sh::files().write_file(out.join("index.json"), index)?;
    sh::files().write_file(out.join("search.txt"), lesson::search::write(&content.passages()))?;
    sh::files().write_file(out.join("exam.txt"), content.pool.to_text())?;
    sh::files().write_file(out.join("incidents.txt"), content.incidents.to_text())?;
    sh::files().write_file(out.join("drills.txt"), content.drills.to_text())?;
    sh::files().write_file(out.join("questions.txt"), content.questions.to_text())?;
    sh::files().write_file(out.join("today.txt"), content.syllabus().to_text())?;
    let predictions = lesson::syllabus::predictions::to_text(&content.predictions(base));
    sh::files().write_file(out.join("predictions.txt"), predictions)?;
    for trial in &content.trials {
        sh::files().write_file(out.join(format!("{}{}.txt", lesson::trial::FOLDER, trial.track)), trial.to_text())?;
    }
    Ok(content)
}

#[cfg(test)]
mod tests {
    use crate::sh;

    #[test]
    fn the_content_parses_and_its_links_have_targets() {
        let problems = match lesson::folder::read(&sh::root().join("content")) {
            Ok(content) => content.check(),
            Err(problems) => problems,
        };
        let lines: Vec<String> = problems.iter().map(ToString::to_string).collect();
        assert!(lines.is_empty(), "{}", lines.join("\n"));
    }
}
