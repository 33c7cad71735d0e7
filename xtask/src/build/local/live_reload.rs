//! Tells the open pages of the local site what the build is doing, and when to reload (`js/live-reload.js`).

use std::path::Path;
use std::time::{SystemTime, UNIX_EPOCH};

use anyhow::Result;
use serde::Serialize;

use crate::build::postbuild::{read, write};
use crate::build::progress::Progress;
use crate::sh;

const SCRIPT: &str = "live-reload.js";
const STYLES: &str = "live-reload.css";
const STATUS: &str = "live-reload.json";
/// The file with the name of the build in a folder, which its pages also carry.
const BUILD: &str = "live-reload.txt";

#[derive(Serialize)]
struct Status<'a> {
    build: &'a str,
    progress: Option<&'a Progress>,
    problem: Option<&'a str>,
}

/// Writes the script and its status to the folder of a build, and returns the page with that script.
pub fn install(out: &Path, page: &str) -> Result<String> {
    sh::copy_content(&sh::root().join("js").join(SCRIPT), &out.join(SCRIPT))?;
    sh::copy_content(&sh::root().join("style").join(STYLES), &out.join(STYLES))?;

    let build = SystemTime::now().duration_since(UNIX_EPOCH)?.as_micros().to_string();
    write(&out.join(BUILD), &build)?;
    announce(out, None, None)?;

    let script = format!("<script type=\"module\" src=\"{SCRIPT}?build={build}\"></script>");
    Ok(page.replacen("</head>", &format!("<link rel=\"stylesheet\" href=\"{STYLES}\">{script}</head>"), 1))
}

/// Tells the pages of the site in `out` what is being built, and why the last build has failed.
pub fn announce(out: &Path, progress: Option<&Progress>, problem: Option<&str>) -> Result<()> {
    let status = Status { build: &read(&out.join(BUILD))?, progress, problem };
    write(&out.join(STATUS), &serde_json::to_string(&status)?)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    #[test]
    fn the_status_names_the_build_of_the_pages() {
        let scratch = tempfile::tempdir().unwrap();
        let out = scratch.path();
        let page = install(out, "<head></head>").unwrap();

        announce(out, Some(&Progress::Binding), Some("broken")).unwrap();

        let status: Value = serde_json::from_str(&read(&out.join(STATUS)).unwrap()).unwrap();
        assert!(page.contains(&format!("?build={}\"", status["build"].as_str().unwrap())), "{page}");
        assert_eq!(status["progress"], json!({ "step": "binding" }));
        assert_eq!(status["problem"], "broken");
    }
}
