//! Joins the stylesheets. They are separate files in `style/`, but the page cannot be painted before the last
//! stylesheet has loaded, so the browser gets only one. Those for views that are opened later have `media="not all"`
//! and form a second one, which does not block the page (`src/base/lazy.rs`). Nor does the one for printing.

use anyhow::{Context, Result};
use fnv1a::Fnv64;
use std::path::Path;

use crate::build::fonts;
use crate::build::minify::Minifier;
use crate::build::postbuild::{read, write};

/// The beginning of the names of those that do not block the page.
const LATER: &str = "style-later-";

/// Joins the stylesheets that the page links to, in their order, into one file for each `media` in the folder `out`,
/// and returns the page with links to these files. The sources are in the folder `root`.
pub fn join(root: &Path, out: &Path, page: &str, minifier: Minifier) -> Result<String> {
    let mut joined: Vec<(Option<&str>, String)> = Vec::new();
    let mut rest = page;
    let mut heads = Vec::new();
    while let Some((before, link, after)) = next_link(rest) {
        let href = attribute(link, "href").with_context(|| format!("no href in {link}"))?;
        let media = attribute(link, "media");
        let css = read(&root.join(href))?;
        match joined.iter_mut().find(|(of, _)| *of == media) {
            Some((_, sheet)) => sheet.push_str(&css),
            None => joined.push((media, css)),
        }
        heads.push(before);
        rest = after;
    }
    let Some((first, others)) = heads.split_first() else { return Ok(page.to_string()) };
    let mut links = String::new();
    for (media, css) in joined {
        let css = with_light_fallback(css);
        let css = minifier.stylesheet(fonts::publish(css, out)?)?;
        let begin = if media.is_some() { LATER } else { "style-" };
        let name = format!("{begin}{:016x}.css", Fnv64::of(css.as_bytes()));
        write(&out.join(&name), &css)?;
        let media = media.map(|media| format!(" media=\"{media}\"")).unwrap_or_default();
        links.push_str(&format!("<link rel=\"stylesheet\" href=\"{name}\"{media}>"));
    }
    let others: String = others.iter().map(|between| between.trim_start()).collect();
    Ok(format!("{first}{links}{others}{rest}"))
}

/// Repeats the light value of each color token for browsers without `light-dark()`, whose pictures would be black.
fn with_light_fallback(css: String) -> String {
    let light_token = |line: &str| {
        let (name, colors) = line.trim().strip_prefix("--")?.split_once(": light-dark(")?;
        Some(format!("--{name}: {};", colors.split_once(',')?.0))
    };

    let tokens: String = css.lines().filter_map(light_token).collect();
    if tokens.is_empty() {
        return css;
    }
    format!(
        "{css}@supports not (color: light-dark(red, red)) {{ :root:root:root {{ color-scheme: light; {tokens} }} }}"
    )
}

/// Whether a file is the stylesheet for views that are opened later.
pub fn is_later(file: &Path) -> bool {
    file.to_string_lossy().starts_with(LATER)
}

/// Splits the page into the text before the first stylesheet link, the link, and the text after it.
fn next_link(page: &str) -> Option<(&str, &str, &str)> {
    let mut from = 0;
    loop {
        let start = from + page[from..].find("<link ")?;
        let end = start + page[start..].find('>')? + 1;
        let link = &page[start..end];
        if attribute(link, "rel") == Some("stylesheet") {
            return Some((&page[..start], link, &page[end..]));
        }
        from = end;
    }
}

fn attribute<'a>(tag: &'a str, name: &str) -> Option<&'a str> {
    let (_, rest) = tag.split_once(&format!(" {name}=\""))?;
    Some(rest.split_once('"')?.0)
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::{Minifier, is_later, join, with_light_fallback};

    #[test]
    fn an_old_browser_gets_the_light_value_of_every_color_token() {
        let tokens = include_str!("../../../style/tokens.css");
        let whole = with_light_fallback(tokens.to_owned());
        let fallback = whole.strip_prefix(tokens).unwrap();

        assert!(fallback.contains("--surface: #ffffff;"), "{fallback}");
        assert_eq!(fallback.matches(": #").count(), tokens.matches(": light-dark(").count());
    }

    #[test]
    fn stylesheets_are_joined_in_order_and_split_by_loading_time() {
        let dir = std::env::temp_dir().join(format!("kubarium-styles-{}", std::process::id()));
        std::fs::create_dir_all(dir.join("style")).unwrap();
        for name in ["a", "b", "c"] {
            std::fs::write(dir.join(format!("style/{name}.css")), format!("{name}{{}}")).unwrap();
        }
        let page = "<head><link rel=\"icon\" href=\"i\"><link rel=\"stylesheet\" href=\"style/a.css\">
                    <link rel=\"stylesheet\" href=\"style/b.css\"/>
                    <link rel=\"stylesheet\" href=\"style/c.css\" media=\"not all\"></head>";
        let joined = join(&dir, &dir, page, Minifier::Off).unwrap();
        let names: Vec<&str> = joined.split("href=\"").skip(2).filter_map(|rest| rest.split('"').next()).collect();
        let css = |name: &str| std::fs::read_to_string(dir.join(name)).unwrap();
        let [now, later] = names[..] else { panic!("two stylesheets: {joined}") };
        assert_eq!((css(now), css(later)), ("a{}b{}".to_owned(), "c{}".to_owned()));
        std::fs::remove_dir_all(&dir).unwrap();
        assert_eq!([now, later].map(|name| is_later(Path::new(name))), [false, true]);
        let links = format!(
            "<link rel=\"stylesheet\" href=\"{now}\"><link rel=\"stylesheet\" href=\"{later}\" media=\"not all\">"
        );
        assert_eq!(joined, format!("<head><link rel=\"icon\" href=\"i\">{links}</head>"));
    }
}
