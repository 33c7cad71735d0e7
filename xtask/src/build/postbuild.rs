//! Completes the site after the modules are built: a folder with a hash in its name for scripts and modules, the
//! content, a page for each route, response headers, and precompressed copies of all files.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use fnv1a::Fnv64;
use notes_folder::Edition;
use static_server::{ELEMENTS, ancestors, policy};

use crate::build::local::live_reload;
use crate::build::minify::Minifier;
use crate::build::{cache, content, file_scripts, offline, own_notes, page, prerender, site, worker};
use crate::sh;

/// Finishes the folder with the page and the modules, for a site under the path `base`. During development, browsers do
/// not keep a copy for offline use.
pub fn finish(out: &Path, base: &str, dev: bool, has_modules: bool, notes: Option<&Edition>) -> Result<()> {
    let content = content::write(&out.join("content"), base)?;
    if !dev {
        crate::build::stills::insert(&out.join("content/pages"))?;
    }
    let index = out.join("index.html");
    let mut page = read(&index)?;
    // A site for any path may be a folder of another one, whose visitors did not ask for it to be cached.
    let keeps = !dev && base != site::ANYWHERE;
    if !keeps {
        page = page::without(&page, "name=\"kubarium-offline\"");
    }
    if has_modules {
        for (kind, is_of) in [("worker", worker::is_built as fn(&Path) -> bool), ("site", site::owns)] {
            page = move_into_folder(out, kind, is_of, &page, dev)?;
        }
        page = file_scripts::write_all(out, &page, dev)?;
    } else {
        page = page::without_code(&page);
        file_scripts::write_poster(out)?;
    }
    if dev {
        page = live_reload::install(out, &page)?;
    }
    let policy = headers(&page, base)?;
    prerender::write_all(&content, &page, out, base)?;
    own_notes::add(notes, &content, out, base)?;
    // GitHub Pages would convert the Markdown files otherwise.
    write(&out.join(".nojekyll"), "")?;
    write(&out.join("_headers"), &policy)?;
    write(&out.join(ELEMENTS), &Minifier::of_build(dev).script(&sh::root().join("npm").join(ELEMENTS))?)?;
    if keeps {
        offline::write_script(out)?;
    }
    if dev { Ok(()) } else { compress(out) }
}

/// Moves files to a folder named after their content, and returns the page with the new names. The files have no hashes
/// of their own, and a browser could otherwise mix those of two releases.
fn move_into_folder(out: &Path, kind: &str, is_of: fn(&Path) -> bool, page: &str, dev: bool) -> Result<String> {
    let names: Vec<PathBuf> =
        site::files(out)?.into_iter().filter(|file| file.iter().count() == 1 && is_of(file)).collect();
    let mut hash = Fnv64::EMPTY;
    for name in &names {
        let path = out.join(name);
        // Reading the modules of the local site would take a second.
        let is_large = dev && name.extension().is_some_and(|extension| extension == "wasm");
        let content =
            if is_large { cache::fingerprint(&[path])?.into() } else { sh::files().read_binary_file(&path)? };
        hash = hash.bytes(&content);
    }
    let folder = format!("{kind}-{:016x}", hash.0);
    let place = || folder.clone();
    sh::files().create_dir(out.join(&folder))?;
    let mut page = page.to_string();
    for name in &names {
        std::fs::rename(out.join(name), out.join(&folder).join(name)).with_context(place)?;
        page = page.replace(&format!("\"{}\"", name.display()), &format!("\"{folder}/{}\"", name.display()));
    }
    Ok(page)
}

/// The headers that a host should send, in the format of several static hosts (`_headers`).
fn headers(page: &str, base: &str) -> Result<String> {
    let policy = policy(page).context("index.html has no Content-Security-Policy")?;
    // Hosts only read the headers in their root folder; elsewhere, the file has no effect.
    let base = if base == site::ANYWHERE { "/" } else { base };
    let mut text = format!(
        "{base}*\n  Content-Security-Policy: {policy}\n  X-Content-Type-Options: nosniff\n  Referrer-Policy: \
         no-referrer\n  Cross-Origin-Opener-Policy: same-origin\n"
    );
    // Hosts combine the headers of all rules that match an address, so a rule for every address could not be relaxed
    // for one of them. Therefore, each route has its own rule for embedding.
    let mut folders: Vec<&str> = lesson::site::PAGES.iter().filter_map(|page| page.path.split('/').next()).collect();
    folders.sort_unstable();
    folders.dedup();
    for folder in folders.into_iter().chain(["read", "tour", "review", "design", "index", "404"]) {
        let route = if folder.is_empty() { String::new() } else { format!("{folder}*") };
        let ancestors = ancestors(&route);
        text.push_str(&format!("{base}{route}\n  Content-Security-Policy: {policy}; {ancestors}\n"));
    }
    for hashed in ["site-*", "start-*", "style-*", "worker-*"] {
        text.push_str(&format!("{base}{hashed}\n  Cache-Control: public, max-age=31536000, immutable\n"));
    }
    text.push_str(&format!("{base}{ELEMENTS}\n  Access-Control-Allow-Origin: *\n"));
    Ok(text)
}

/// Writes a `.br` and a `.gz` beside every file that is worth compressing. Node has fast versions of both compressors.
pub fn compress(out: &Path) -> Result<()> {
    let script: PathBuf = sh::root().join("xtask/compress.mjs");
    Ok(sh::command("node").arg(script).arg(out).run()?)
}

/// All files in the finished folder except for precompressed copies.
pub fn plain_files(out: &Path) -> Result<Vec<PathBuf>> {
    let twin = |file: &PathBuf| file.extension().is_some_and(|name| name == "br" || name == "gz");
    Ok(site::files(out)?.into_iter().filter(|file| !twin(file)).collect())
}

pub fn read(path: &Path) -> Result<String> {
    Ok(sh::files().read_file(path)?)
}

pub fn write(path: &Path, text: &str) -> Result<()> {
    Ok(sh::files().write_file(path, text)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_content_security_policy_forbids_inline_code_and_eval() {
        let page = read(&sh::root().join("index.html")).unwrap();
        let policy = policy(&page).unwrap();
        assert!(policy.contains("default-src 'none'"), "{policy}");
        assert!(!policy.contains("'unsafe-inline'") && !policy.contains("'unsafe-eval'"), "{policy}");
        let sources = "connect-src 'self' https://raw.githubusercontent.com https://*.github.io;";
        assert!(!policy.replace(sources, "").contains("http"), "no other third party: {policy}");
    }

    #[test]
    fn headers_apply_below_the_base_path() {
        let page = "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'\">";
        let text = headers(page, "/x/").unwrap();
        assert!(text.starts_with("/x/*\n  Content-Security-Policy: default-src 'none'\n"), "{text}");
        assert!(
            text.contains("/x/notes*\n  Content-Security-Policy: default-src 'none'; frame-ancestors 'self'\n"),
            "{text}"
        );
        assert!(!text.contains("embed"), "who embeds nothing is asked by no rule: {text}");
        assert!(text.contains("/x/worker-*\n  Cache-Control: public"), "{text}");
    }
}
