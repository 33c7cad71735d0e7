//! The HTML in the text of a step. Scenarios fold their solutions with `<details>`, so a few tags are written again from
//! their names, without attributes. Everything else stays text.

use lesson::html::escape;

const KEPT: &str =
    "b blockquote br code details em hr i kbd li ol p pre strong sub summary sup table tbody td th thead tr u ul";
/// These only carry styles or addresses, so their content is enough.
const DROPPED: &str = "a center div font span";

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

/// Makes HTML harmless. `picture` renders an image from its address and its description.
pub(crate) fn rewrite(html: &str, picture: &mut dyn FnMut(&str, &str) -> String) -> String {
    let (mut result, mut rest) = (String::new(), html);
    while let Some((text, after)) = rest.split_once('<') {
        let Some((tag, after)) = after.split_once(if after.starts_with("!--") { "-->" } else { ">" }) else { break };
        result += &escape(&unescape(text));
        let (slash, bare) = tag.strip_prefix('/').map_or(("", tag), |bare| ("/", bare));
        let name = bare.split([' ', '\n', '/']).next().unwrap_or_default().to_ascii_lowercase();
        let is_in = |names: &str| names.split(' ').any(|known| known == name);
        match attribute(tag, "src").filter(|_| name == "img") {
            Some(address) => result += &picture(address, attribute(tag, "alt").unwrap_or_default()),
            None if is_in(KEPT) => result += &format!("<{slash}{name}>"),
            None if is_in("h1 h2 h3 h4 h5 h6") => result += &format!("<{slash}h2>"),
            None if is_in(DROPPED) || tag.starts_with("!--") => {}
            None => result += &escape(&format!("<{tag}>")),
        }
        rest = after;
    }
    result + &escape(&unescape(rest))
}
