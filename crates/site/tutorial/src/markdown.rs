//! Reads ordinary Markdown, with Killercoda's marks such as `{{exec}}` after code.

use crate::blocks::Item;
use crate::boxes::Boxes;
use crate::tags;
use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag, TagEnd, TextMergeWithOffset};
use std::ops::Range;

/// The info of a block of code without a fence.
pub(crate) const INDENTED: &str = "indented";

/// A part of a text.
pub(crate) enum Piece {
    Code(Code),
    /// A block of raw HTML, or a single tag.
    Html(String),
    Other(Event<'static>),
}

pub(crate) struct Code {
    /// What follows the opening fence; `None` for code in a sentence.
    pub info: Option<String>,
    pub text: String,
    /// The words between the braces after it.
    pub mark: Option<String>,
}

/// A text as CommonMark.
#[derive(Default)]
struct Source {
    text: String,
    /// Where each line of the file begins in it, and the mark that was removed from that line.
    lines: Vec<(usize, Option<String>)>,
}

/// Splits off the mark with which a text begins.
fn marked(text: &str) -> Option<(&str, &str)> {
    let (mark, rest) = text.trim_start_matches(' ').strip_prefix("{{")?.split_once("}}")?;
    let word = mark.split_whitespace().next().unwrap_or_default();
    ["", "exec", "execute", "copy", "open"].contains(&word).then_some((mark.trim(), rest))
}

impl Source {
    /// Removes the marks after fences, with which they would not close. Ends a block of HTML after each line of tags,
    /// because it would swallow the Markdown below.
    fn of(text: &str) -> Self {
        let (mut source, mut fence, mut is_raw) = (Self::default(), None::<String>, false);
        let mut boxes = Boxes::default();
        for line in text.lines() {
            let line = &boxes.unwrap(line, fence.is_some() || is_raw, &mut source.text)[..];
            let bare = line.trim_start_matches([' ', '\t', '>']).trim_end();
            let sign = if bare.starts_with('~') { '~' } else { '`' };
            let (signs, rest) = bare.split_at(bare.len() - bare.trim_start_matches(sign).len());
            let (mut kept, mut mark, mut gap) = (line, None, "");
            match &fence {
                Some(open) if !signs.starts_with(open) => {}
                _ if signs.len() >= 3 && marked(rest).is_some() => {
                    (kept, mark, fence) = (&line[..line.trim_end().len() - rest.len()], marked(rest), None);
                }
                Some(_) => fence = fence.filter(|_| !rest.is_empty()),
                None if signs.len() >= 3 && !rest.contains('`') => fence = Some(signs.to_owned()),
                None => {
                    is_raw |= bare.starts_with("<pre") || bare.starts_with("<!--");
                    is_raw &= !bare.contains("</pre>") && !bare.contains("-->");
                    gap = if !is_raw && line.trim_start().starts_with('<') && bare.ends_with('>') { "\n" } else { "" };
                }
            }
            source.lines.push((source.text.len(), mark.map(|(mark, _)| mark.to_owned())));
            source.text.extend([kept, "\n", gap]);
        }
        boxes.finish(&mut source.text);
        source
    }

    /// The index of the line with this byte.
    fn line(&self, offset: usize) -> usize {
        self.lines.partition_point(|(start, _)| *start <= offset).saturating_sub(1)
    }
}

/// The bytes of a text with Unix line endings that are code, in order.
pub(crate) fn code_ranges(text: &str) -> Vec<Range<usize>> {
    let source = Source::of(text);
    let line_end = |text: &str, start: usize| text[start..].find('\n').map_or(text.len(), |length| start + length);
    let source_ends: Vec<usize> = source.lines.iter().map(|(start, _)| line_end(&source.text, *start)).collect();
    let starts = std::iter::once(0).chain(text.match_indices('\n').map(|(at, _)| at + 1));
    let lines: Vec<Range<usize>> = starts.map(|start| start..line_end(text, start)).collect();

    // A box only changes the beginning of a line, so a place keeps its distance from the end.
    let original = |offset: usize| {
        let index = source.line(offset);
        let before_end = source_ends[index].saturating_sub(offset);
        lines[index].end.saturating_sub(before_end).max(lines[index].start)
    };

    let mut ranges = Vec::new();
    for (event, range) in Parser::new_ext(&source.text, Options::ENABLE_TABLES).into_offset_iter() {
        let is_code = match event {
            Event::Start(Tag::CodeBlock(CodeBlockKind::Indented)) => !tags::begins_html(&source.text[range.clone()]),
            Event::Start(Tag::CodeBlock(_)) | Event::Code(_) => true,
            _ => false,
        };
        if is_code {
            ranges.push(original(range.start)..original(range.end - 1));
        }
    }
    ranges
}

/// The pieces of a text that begins at this line, each with its line. That of a fenced block is the one after its fence.
pub(crate) fn pieces(text: &str, first_line: usize) -> Vec<(usize, Piece)> {
    pieces_with(text, first_line, Options::empty())
}

/// The same with further extensions of Markdown.
pub(crate) fn pieces_with(text: &str, first_line: usize, more: Options) -> Vec<(usize, Piece)> {
    let source = Source::of(text);
    let parser = Parser::new_ext(&source.text, Options::ENABLE_TABLES | Options::ENABLE_STRIKETHROUGH | more);
    let mut events = TextMergeWithOffset::new(parser.into_offset_iter());
    let mut pieces: Vec<(usize, Piece)> = Vec::new();
    while let Some((event, range)) = events.next() {
        let mut line = first_line + source.line(range.start);
        let mut content = || {
            let text = |(event, _)| {
                if let Event::Text(text) | Event::Html(text) = event { Some(text.to_string()) } else { None }
            };
            events.by_ref().map_while(text).collect::<String>()
        };
        let piece = match event {
            Event::Start(Tag::CodeBlock(kind)) => {
                line += usize::from(kind.is_fenced());
                let info = if let CodeBlockKind::Fenced(info) = kind { info.to_string() } else { INDENTED.to_owned() };
                let mark = source.lines[source.line(range.end.saturating_sub(1))].1.clone();
                Piece::Code(Code { info: Some(info), text: content(), mark })
            }
            Event::Start(Tag::HtmlBlock) => Piece::Html(content()),
            Event::InlineHtml(html) => Piece::Html(html.to_string()),
            Event::Code(text) => Piece::Code(Code { info: None, text: text.to_string(), mark: None }),
            Event::Text(text) => match (pieces.last_mut(), marked(&text)) {
                (Some((_, Piece::Code(code @ Code { info: None, .. }))), Some((mark, rest))) => {
                    code.mark = Some(mark.to_owned());
                    Piece::Other(Event::Text(rest.to_owned().into()))
                }
                _ => Piece::Other(Event::Text(text.to_string().into())),
            },
            other => Piece::Other(other.into_static()),
        };
        // Katacoda keeps the line breaks of a command between single backticks.
        let piece = match piece {
            Piece::Code(code) if code.info.is_none() && source.text[range.clone()].contains('\n') => {
                Piece::Code(Code { text: source.text[range].trim_matches('`').trim().to_owned(), ..code })
            }
            piece => piece,
        };
        pieces.push((line, piece));
    }
    pieces
}

/// The items for [`crate::blocks::roles`], each with the index of its piece.
pub(crate) fn items(pieces: &[(usize, Piece)]) -> (Vec<usize>, Vec<Item>) {
    let mut items: Vec<(usize, Item)> = Vec::new();
    for (at, (line, piece)) in pieces.iter().enumerate() {
        let item = match piece {
            Piece::Code(Code { info: Some(info), text, .. }) => {
                Item::Code { info: info.clone(), text: text.clone(), line: *line }
            }
            Piece::Code(code) => Item::Prose(code.text.clone()),
            Piece::Other(Event::Text(text)) => Item::Prose(text.to_string()),
            Piece::Other(Event::End(TagEnd::Heading(_))) => Item::Heading,
            Piece::Html(html) => match html.trim().strip_prefix("<!--").and_then(|rest| rest.split_once("-->")) {
                Some((comment, _)) => Item::Comment(comment.to_owned()),
                None => continue,
            },
            Piece::Other(_) => continue,
        };
        match (items.last_mut(), item) {
            (Some((_, Item::Prose(before))), Item::Prose(text)) => before.extend([" ", &text]),
            (_, item) => items.push((at, item)),
        }
    }
    items.into_iter().unzip()
}
