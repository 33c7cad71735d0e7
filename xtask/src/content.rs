//! The shipped content: the Markdown files; `index.json`, their list for the first load; `search.txt`, their text for
//! the search; `exam.txt`, the tasks of the mock exam; and `pages`, the notes as HTML.

use std::path::Path;

use lesson::folder::Content;

use crate::{pages, sh, site};

/// Copies, indexes and renders `content/` into `out`, for a site under the path `base`, and returns the parsed content.
///
/// # Errors
/// All files that cannot be parsed, with the lines: an invalid note must not be shipped.
pub fn write(out: &Path, base: &str) -> Result<Content, String> {
    let source = sh::root().join("content");
    let say = |error: std::io::Error| format!("{}: {error}", out.display());
    let content = lesson::folder::read(&source).map_err(|problems| {
        let lines: Vec<String> = problems.iter().map(|problem| format!("content/{problem}")).collect();
        format!("the content has mistakes:\n{}", lines.join("\n"))
    })?;
    // The site only needs the tasks as one file, without their other solutions.
    for file in site::files(&source)?.into_iter().filter(|file| {
        !["exam", "incidents", "drills", "images", "sheets"].iter().any(|folder| file.starts_with(folder))
    }) {
        let to = out.join(&file);
        if let Some(folder) = to.parent() {
            std::fs::create_dir_all(folder).map_err(say)?;
        }
        std::fs::copy(source.join(&file), to).map_err(say)?;
    }
    pages::write(&content, base, &out.join("pages"))?;
    let index = serde_json::to_string(&content.index()).map_err(|error| error.to_string())?;
    std::fs::write(out.join("index.json"), index).map_err(say)?;
    std::fs::write(out.join("search.txt"), lesson::search::write(&content.passages())).map_err(say)?;
    std::fs::write(out.join("exam.txt"), content.pool.to_text()).map_err(say)?;
    std::fs::write(out.join("incidents.txt"), content.incidents.to_text()).map_err(say)?;
    std::fs::write(out.join("drills.txt"), content.drills.to_text()).map_err(say)?;
    std::fs::write(out.join("today.txt"), content.syllabus().to_text()).map_err(say)?;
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
