//! Kept content can come from an imported file, so its HTML is untrusted.

const ALLOWED_ELEMENTS: &str = "br code em li ol p pre strong table tbody td th thead tr ul";

/// The site's own HTML with the same text, whose markup may be newer, or else only that text and its structure.
pub(super) fn make_safe<'a>(kept: &str, trusted: impl IntoIterator<Item = &'a String>) -> String {
    let plain = sanitize(kept);
    trusted.into_iter().find(|own| sanitize(own) == plain).cloned().unwrap_or(plain)
}

/// Removes all attributes, and all tags that do more than structure text.
fn sanitize(html: &str) -> String {
    let mut pieces = html.split('<');
    let mut sanitized = pieces.next().unwrap_or_default().to_owned();

    for piece in pieces {
        let Some((tag, text)) = piece.split_once('>') else { continue };
        let name = tag.split_once(' ').map_or(tag, |(name, _)| name);
        if ALLOWED_ELEMENTS.split(' ').any(|allowed| allowed == name.strip_prefix('/').unwrap_or(name)) {
            sanitized.extend(["<", name, ">"]);
        }
        sanitized.push_str(text);
    }
    sanitized
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_keeps_its_links_when_the_markup_changes() {
        let own = "<a href=\"x\">Use</a> <code><span>-n</span></code>".to_owned();
        assert_eq!(make_safe("<a href=\"y\">Use</a> <code>-n</code>", [&own]), own);
        assert_eq!(make_safe("<a href=\"x\">Try</a> <code>-n</code>", [&own]), "Try <code>-n</code>");
    }

    #[test]
    fn only_text_and_its_structure_remain() {
        for (html, expected) in [
            ("<p>Run <code>a &lt; b</code></p>", "<p>Run <code>a &lt; b</code></p>"),
            ("<p id=\"goal\"><a href=\"x\">Pods</a></p>", "<p>Pods</p>"),
            ("<<b>img src=x>", "img src=x>"),
            ("a<p\nid=x>b<img src=x", "ab"),
        ] {
            assert_eq!(sanitize(html), expected);
        }
    }
}
