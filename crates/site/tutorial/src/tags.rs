//! The HTML in the text of a step. Scenarios fold their solutions with `<details>`, so a few tags are written again from
//! their names, without attributes. Everything else stays text.

use lesson::html::escape;

const KEPT: &str =
    "b blockquote br code details em hr i kbd li ol p pre strong sub summary sup table tbody td th thead tr u ul";
/// These only carry styles or addresses, so their content is enough.
const DROPPED: &str = "a aside center div font span";

/// The colors of boxes. A tag keeps one of these as its only attribute.
pub(crate) const TONES: [&str; 4] = ["danger", "note", "tip", "warning"];

/// Replaces the character references that are usual in code.
pub(crate) fn unescape(html: &str) -> String {
    let references = [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&#39;", "'"), ("&nbsp;", " "), ("&amp;", "&")];
    references.iter().fold(html.to_owned(), |text, (from, to)| text.replace(from, to))
}

/// The value of an attribute in quotes.
pub(crate) fn attribute<'a>(tag: &'a str, name: &str) -> Option<&'a str> {
    let (_, rest) = tag.split_once(&format!(" {name}="))?;
    let quote = rest.chars().next().filter(|c| "\"'".contains(*c))?;
    rest[1..].split(quote).next()
}

/// A part of HTML.
pub(crate) enum Token<'a> {
    Text(&'a str),
    /// What is between the angle brackets.
    Tag(&'a str),
}

pub(crate) fn tokens(html: &str) -> Vec<Token<'_>> {
    let (mut tokens, mut rest) = (Vec::new(), html);
    while let Some((text, after)) = rest.split_once('<') {
        let Some((tag, after)) = after.split_once(if after.starts_with("!--") { "-->" } else { ">" }) else { break };
        tokens.extend([Token::Text(text), Token::Tag(tag)]);
        rest = after;
    }

    tokens.push(Token::Text(rest));
    tokens.retain(|token| !matches!(token, Token::Text("")));
    tokens
}

/// The name of an opening or a closing tag, in lower case.
pub(crate) fn name(tag: &str) -> String {
    tag.strip_prefix('/').unwrap_or(tag).split([' ', '\n', '/']).next().unwrap_or_default().to_ascii_lowercase()
}

/// What remains of a tag, which may be nothing; `None` if it has to be shown as text.
pub(crate) fn harmless(tag: &str) -> Option<String> {
    let (slash, name) = (if tag.starts_with('/') { "/" } else { "" }, name(tag));
    let is_in = |names: &str| names.split(' ').any(|known| known == name);

    if let Some(tone) = attribute(tag, "data-tone").filter(|tone| TONES.contains(tone) && is_in("blockquote details")) {
        Some(format!("<{slash}{name} data-tone=\"{tone}\">"))
    } else if is_in(KEPT) {
        Some(format!("<{slash}{name}>"))
    } else if is_in("h1 h2 h3 h4 h5 h6") {
        Some(format!("<{slash}h2>"))
    } else {
        (is_in(DROPPED) || tag.starts_with("!--")).then(String::new)
    }
}

/// Whether it is a known tag, in contrast to a placeholder such as `<pod>`.
pub(crate) fn is_html(tag: &str) -> bool {
    name(tag) == "img" || harmless(tag).is_some()
}

/// Whether a text begins with a known tag or a comment.
pub(crate) fn begins_html(text: &str) -> bool {
    matches!(tokens(text.trim_start()).first(), Some(Token::Tag(tag)) if is_html(tag))
}

/// Makes HTML harmless. `picture` renders an image from its address and its description.
pub(crate) fn rewrite(html: &str, picture: &mut dyn FnMut(&str, &str) -> String) -> String {
    let mut result = String::new();
    for token in tokens(html) {
        result += &match token {
            Token::Text(text) => escape(&unescape(text)),
            Token::Tag(tag) => match attribute(tag, "src").filter(|_| name(tag) == "img") {
                Some(address) => picture(address, attribute(tag, "alt").unwrap_or_default()),
                None => harmless(tag).unwrap_or_else(|| escape(&format!("<{tag}>"))),
            },
        };
    }
    result
}
