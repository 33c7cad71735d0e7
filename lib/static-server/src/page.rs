//! Reads and changes a built page. The response headers repeat some of its settings.

/// The path of the pages that other sites can embed.
pub const EMBED: &str = "embed";

/// The script that embeds the site in other pages (docs/embed.md). Other sites load it as a module, which browsers only
/// allow with a suitable header.
pub const ELEMENTS: &str = "elements.js";

/// The `frame-ancestors` for a page, by its path below the base: any site can embed the pages under `embed`, and no
/// other site the rest.
pub fn ancestors(path: &str) -> &'static str {
    let first = path.split(['/', '.', '?']).next().unwrap_or_default();
    if first == EMBED { "frame-ancestors *" } else { "frame-ancestors 'self'" }
}

/// The policy in the page's meta element, which is the only place where it is defined (index.html).
pub fn policy(page: &str) -> Option<&str> {
    let (_, rest) = page.split_once("http-equiv=\"Content-Security-Policy\"")?;
    let (_, rest) = rest.split_once("content=\"")?;
    Some(rest.split_once('"')?.0)
}

/// The path for which the page was built, from its `<base>`.
pub fn base(page: &str) -> Option<&str> {
    let (_, rest) = page.split_once("<base ")?;
    let (element, _) = rest.split_once('>')?;
    let (_, rest) = element.split_once("href=\"")?;
    let (path, _) = rest.split_once('"')?;
    (path.starts_with('/') && path.ends_with('/')).then_some(path)
}

/// The page with other text between two markers; `None` if it lacks one of them.
pub fn replace_between(page: &str, from: &str, to: &str, text: &str) -> Option<String> {
    let (before, rest) = page.split_once(from)?;
    let (_, after) = rest.split_once(to)?;
    Some(format!("{before}{from}{text}{to}{after}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_sites_may_show_what_is_there_to_be_embedded_and_nothing_else() {
        for (path, expected) in [
            ("embed", "*"),
            ("embed/labs/watch", "*"),
            ("", "'self'"),
            ("notes/embed", "'self'"),
            ("embedded", "'self'"),
        ] {
            assert_eq!(ancestors(path), format!("frame-ancestors {expected}"), "{path:?}");
        }
    }

    #[test]
    fn a_page_names_the_path_it_was_built_for() {
        for (page, expected) in [
            ("<head><base href=\"/x/\"/></head>", Some("/x/")),
            ("<base data-trunk-public-url href=\"/\">", Some("/")),
            ("<base target=\"_top\"><a href=\"/y/\">", None),
            ("<base href=\"https://host/\">", None),
            ("", None),
        ] {
            assert_eq!(base(page), expected, "{page}");
        }
    }
}
