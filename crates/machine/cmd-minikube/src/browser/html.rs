//! Reads HTML as a balanced list of pieces. It is as forgiving as simple pages need, and far from the standard's parser.

/// A piece of a page. Each `Open` has a `Close`, and its attributes follow it directly.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Piece {
    Open(String),
    Attribute(String, String),
    Close(String),
    Text(String),
    /// The content of a `<style>`.
    Style(String),
}

/// The deepest nesting of elements.
const DEPTH: usize = 100;
const VOID: &str = "area base br col embed hr img input link meta source track wbr";
/// The elements whose content is not shown as markup.
const RAW: &str = "script style title template iframe svg";
/// The elements that end at the next one of their kind.
const SIBLINGS: &str = "p li dt dd tr td th option";
const ENTITIES: [(&str, char); 14] = [
    ("amp", '&'),
    ("lt", '<'),
    ("gt", '>'),
    ("quot", '"'),
    ("apos", '\''),
    ("nbsp", '\u{a0}'),
    ("copy", '©'),
    ("middot", '·'),
    ("ndash", '–'),
    ("mdash", '—'),
    ("hellip", '…'),
    ("laquo", '«'),
    ("raquo", '»'),
    ("rsaquo", '›'),
];

pub fn is_in(tags: &str, tag: &str) -> bool {
    tags.split(' ').any(|known| known == tag)
}

/// An element with a text.
pub fn element(tag: &str, text: &str) -> Vec<Piece> {
    vec![Piece::Open(tag.to_owned()), Piece::Text(text.to_owned()), Piece::Close(tag.to_owned())]
}

pub fn parse(page: &str) -> Vec<Piece> {
    let (mut pieces, mut open, mut rest) = (Vec::new(), Vec::<String>::new(), page);
    while !rest.is_empty() {
        let is_tag = |(at, _): &(usize, &str)| {
            rest[at + 1..].starts_with(|c: char| c.is_ascii_alphabetic() || "/!?".contains(c))
        };
        let (text, tag) = rest.split_at(rest.match_indices('<').find(is_tag).map_or(rest.len(), |(at, _)| at));
        if !text.is_empty() {
            pieces.push(Piece::Text(decoded(text)));
        }
        let Some(tag) = tag.strip_prefix('<') else { break };
        if tag.starts_with(['!', '?']) {
            rest = tag.split_once(if tag.starts_with("!--") { "-->" } else { ">" }).map_or("", |(_, rest)| rest);
            continue;
        }
        let (is_end, tag) = tag.strip_prefix('/').map_or((false, tag), |tag| (true, tag));
        let (name, after) = word(tag, "/>");
        let name = name.to_ascii_lowercase();
        let attributes;
        (attributes, rest) = read_attributes(after);
        let ended = match is_end {
            true => open.iter().rposition(|other| *other == name),
            false => open.len().checked_sub(1).filter(|last| open[*last] == name && is_in(SIBLINGS, &name)),
        };
        pieces.extend(open.drain(ended.unwrap_or(open.len())..).rev().map(Piece::Close));
        if is_end {
            continue;
        }
        if is_in(RAW, &name) {
            let is_its_end = |(at, _): &(usize, &str)| word(&rest[at + 2..], "<>").0.eq_ignore_ascii_case(&name);
            let content;
            (content, rest) = rest.split_at(rest.match_indices("</").find(is_its_end).map_or(rest.len(), |(at, _)| at));
            pieces.extend((name == "style").then(|| Piece::Style(content.to_owned())));
        } else if open.len() < DEPTH {
            pieces.push(Piece::Open(name.clone()));
            pieces.extend(attributes);
            if is_in(VOID, &name) { pieces.push(Piece::Close(name)) } else { open.push(name) }
        }
    }
    pieces.extend(open.into_iter().rev().map(Piece::Close));
    pieces
}

/// Splits a text at the first blank, or at one of these characters.
fn word<'a>(text: &'a str, ends: &str) -> (&'a str, &'a str) {
    text.split_at(text.find(|c: char| c.is_whitespace() || ends.contains(c)).unwrap_or(text.len()))
}

/// The attributes of a tag, and the text after the tag.
fn read_attributes(mut rest: &str) -> (Vec<Piece>, &str) {
    let mut found = Vec::new();
    loop {
        rest = rest.trim_start_matches(|c: char| c.is_whitespace() || c == '/' || c == '=');
        if rest.is_empty() || rest.starts_with('>') {
            return (found, rest.get(1..).unwrap_or_default());
        }
        let (name, after) = word(rest, "/>=");
        let value;
        (value, rest) = match after.trim_start().strip_prefix('=').map(str::trim_start) {
            None => ("", after),
            Some(text) if text.starts_with(['"', '\'']) => text[1..].split_once(&text[..1]).unwrap_or_default(),
            Some(text) => word(text, ">"),
        };
        found.push(Piece::Attribute(name.to_ascii_lowercase(), decoded(value)));
    }
}

/// Replaces the character references in a text.
fn decoded(text: &str) -> String {
    let character = |name: &str| match name.strip_prefix('#') {
        Some(number) => match number.strip_prefix(['x', 'X']) {
            Some(digits) => char::from_u32(u32::from_str_radix(digits, 16).ok()?),
            None => char::from_u32(number.parse().ok()?),
        },
        None => ENTITIES.iter().find(|(known, _)| *known == name).map(|(_, character)| *character),
    };
    let mut parts = text.split('&');
    let mut done = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (first, rest) =
            part.split_once(';').and_then(|(name, rest)| Some((character(name)?, rest))).unwrap_or(('&', part));
        done.push(first);
        done.push_str(rest);
    }
    done
}
