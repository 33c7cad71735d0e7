//! Shows authors what they have saved: renders the content of a quick build again, and tells its open pages
//! (`js/live-reload.js`).

use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use anyhow::Result;
use serde_json::json;

use crate::postbuild::{read, write};
use crate::{content, package, prerender, sh, site};

const SCRIPT: &str = "live-reload.js";
const STATUS: &str = "live-reload.json";
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The folders whose Markdown becomes pages.
const TEXTS: [&str; 2] = ["content", "docs"];

/// Writes the script and its status to the folder of a build, and returns the page with that script.
pub fn install(out: &Path, page: &str) -> Result<String> {
    package::copy(&sh::root().join("js").join(SCRIPT), &out.join(SCRIPT))?;
    announce(out, None)?;
    Ok(page.replacen("</head>", &format!("<script type=\"module\" src=\"{SCRIPT}\"></script></head>"), 1))
}

/// Refreshes the site in `out` after each change of a text, until the process ends.
pub fn watch(out: &Path, base: &str) -> ! {
    let mut rendered = modification_times(&TEXTS);
    loop {
        std::thread::sleep(POLL_INTERVAL);

        let saved = modification_times(&TEXTS);
        if saved != rendered {
            rendered = saved;
            refresh(out, base).unwrap_or_else(|error| eprintln!("error: {error:#}"));
        }
    }
}

/// Renders the content again. If it has mistakes, the pages stay as they are, and show the mistakes.
///
/// # Errors
/// If the folder cannot be written.
pub fn refresh(out: &Path, base: &str) -> Result<()> {
    let problem = render(out, base).err().map(|error| format!("{error:#}"));
    println!("{}", problem.as_deref().unwrap_or("The content is up to date."));
    announce(out, problem)
}

fn render(out: &Path, base: &str) -> Result<()> {
    let content = content::write(&out.join("content"), base)?;
    let blank_page = read(&out.join(prerender::BLANK_PAGE))?;
    prerender::write_all(&content, &blank_page, out, base)
}

fn announce(out: &Path, problem: Option<String>) -> Result<()> {
    let status = json!({ "build": format!("{:?}", SystemTime::now()), "problem": problem });
    write(&out.join(STATUS), &status.to_string())
}

/// The files at or below these paths of the project, each with the time of its last change. Hidden files are left out,
/// because editors write them while you type.
pub fn modification_times(paths: &[&str]) -> Vec<(PathBuf, SystemTime)> {
    let files = paths.iter().map(|path| sh::root().join(path)).flat_map(|path| match site::files(&path) {
        Ok(files) => files.iter().map(|file| path.join(file)).collect(),
        Err(_) => vec![path],
    });

    let is_hidden = |file: &Path| file.file_name().is_some_and(|name| name.as_encoded_bytes().starts_with(b"."));
    let with_time = |file: PathBuf| file.metadata().and_then(|data| data.modified()).ok().map(|time| (file, time));
    files.filter(|file| !is_hidden(file)).filter_map(with_time).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::*;

    #[test]
    fn open_pages_hear_of_a_failure_and_then_get_the_new_text() {
        let scratch = tempfile::tempdir().unwrap();
        let out = scratch.path();
        let problem = || serde_json::from_str::<Value>(&read(&out.join(STATUS)).unwrap()).unwrap()["problem"].clone();
        let page = install(out, &read(&sh::root().join("index.html")).unwrap()).unwrap();

        refresh(out, "/").unwrap();
        assert!(problem().as_str().unwrap().contains(prerender::BLANK_PAGE));

        write(&out.join(prerender::BLANK_PAGE), &page).unwrap();
        refresh(out, "/").unwrap();
        assert_eq!(problem(), Value::Null);

        let note = read(&out.join("notes/pods.html")).unwrap();
        assert!(note.contains(SCRIPT) && note.contains("data-page=\"pods\""));
    }
}
