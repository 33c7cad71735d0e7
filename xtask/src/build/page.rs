//! Builds the common `index.html` of all pages: with the site's base path, a single stylesheet, and the files it refers
//! to.

use anyhow::{Result, anyhow, bail};
use fnv1a::Fnv64;
use std::path::Path;

use crate::build::minify::Minifier;
use crate::build::postbuild::{read, write};
use crate::build::prerender::SHELL_END;
use crate::build::{fonts, styles};
use crate::sh;

/// The page's first script. Its name in the finished folder contains a hash, so that browsers can cache it.
const START: &str = "start.js";

/// The variable with the scheme and host of the site. Previews and search engines need absolute addresses.
const ORIGIN: &str = "KUBARIUM_ORIGIN";

/// The variable with the address of the repository that has the source, and whose issues take reports of mistakes.
const REPOSITORY: &str = "KUBARIUM_REPOSITORY";

/// Files that keep their names, by their paths in the project.
const COPIED: [&str; 3] = ["style/favicon.svg", "style/manifest.webmanifest", "js/checkpoints.js"];
/// It has the same path in the project and in the site.
const NOTES_PICTURE: &str = "docs/own-notes.png";
/// The scripts in `js` that start a worker.
const WORKERS: [&str; 2] = ["start-worker.js", "download.js"];

/// Writes the page for a site under the path `base` to `out`.
pub fn lay_out(out: &Path, base: &str, minifier: Minifier) -> Result<()> {
    let root = sh::root();
    for file in COPIED {
        let from = root.join(file);
        let name = from.file_name().unwrap_or_default();
        sh::copy_content(&from, &out.join(name))?;
    }
    sh::copy_content(&root.join(NOTES_PICTURE), &out.join(NOTES_PICTURE))?;
    fonts::publish_licenses(out)?;
    let script = |name: &str| minifier.script(&root.join("js").join(name));
    for name in WORKERS {
        write(&out.join(name), &script(name)?)?;
    }
    // This link only prevents Trunk from building anything itself.
    let page = without(&read(&root.join("index.html"))?, "data-trunk-skip");
    let page = without_html_comments(&page);
    let page = replace(&page, "<base href=\"/\">", &format!("<base href=\"{base}\">"))?;
    let page = match public_address(base) {
        Some(address) => with_image(&page, out, &address)?,
        None => page,
    };
    let page = match repository() {
        Some(address) if address.starts_with("https://") => {
            let meta = format!("<meta name=\"kubarium-repository\" content=\"{}\">", lesson::html::escape(&address));
            replace(&page, "</head>", &(meta + "</head>"))?
        }
        Some(_) => bail!("{REPOSITORY} has to begin with https://"),
        None => page,
    };
    let start = script(START)?;
    let name = format!("start-{:016x}.js", Fnv64::of(start.as_bytes()));
    write(&out.join(&name), &start)?;
    let page = replace(&page, &format!("src=\"{START}\""), &format!("src=\"{name}\""))?;
    write(&out.join("index.html"), &styles::join(&root, out, &page, minifier)?)
}

/// The absolute address of a site under the path `base`, with a slash at its end; `None` if it is not known.
pub fn public_address(base: &str) -> Option<String> {
    let origin = std::env::var(ORIGIN).ok().filter(|origin| !origin.is_empty() && base.starts_with('/'))?;
    Some(format!("{}{base}", origin.trim_end_matches('/')))
}

/// The address of the site's source; `None` if it is not known. [`lay_out`] refuses an invalid one.
pub fn repository() -> Option<String> {
    std::env::var(REPOSITORY).ok().filter(|address| !address.is_empty())
}

/// Adds the README's screenshot as the preview of links to a site with this address.
fn with_image(page: &str, out: &Path, address: &str) -> Result<String> {
    let from = sh::root().join("docs/screenshot.png");
    sh::copy_content(&from, &out.join("preview.png"))?;
    let first = "<meta property=\"og:site_name\"";
    let image = format!("<meta property=\"og:image\" content=\"{address}preview.png\">");
    replace(page, first, &format!("{image}<meta name=\"twitter:card\" content=\"summary_large_image\">{first}"))
}

/// The page without the lines that contain this text.
pub fn without(page: &str, words: &str) -> String {
    page.lines().filter(|line| !line.contains(words)).flat_map(|line| [line, "\n"]).collect()
}

/// The page without the scripts that start the site, for the time in which it is being compiled.
pub fn without_code(page: &str) -> String {
    without(&without(page, "rel=\"modulepreload\""), "src=\"start-")
}

/// The page without its comments, for which the first paint would wait. The end of the shell stays marked.
fn without_html_comments(page: &str) -> String {
    let mut markup = String::new();
    let mut rest = page;
    while let Some((before, comment)) = rest.split_once("<!--") {
        let (words, after) = comment.split_once("-->").unwrap_or((comment, ""));
        markup.push_str(before.trim_end());
        if SHELL_END.contains(words) {
            markup.push_str(SHELL_END);
        }
        rest = after;
    }
    markup + rest
}

fn replace(page: &str, from: &str, to: &str) -> Result<String> {
    if page.contains(from) { Ok(page.replacen(from, to, 1)) } else { Err(anyhow!("index.html has no {from}")) }
}
