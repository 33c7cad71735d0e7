//! The structure of a YAML text with the place of each node, so that a change can leave the rest of the text alone.

use saphyr_parser::{Event, Marker, Parser, ScalarStyle, Span, StrInput};

use super::read::MAX_DEPTH;

/// A key or a value.
pub(crate) struct Node {
    /// The byte offsets of its first character, and after its last one. A block list begins with its first item.
    pub start: usize,
    pub end: usize,
    pub shape: Shape,
    /// Whether it is a collection in braces or brackets.
    pub is_flow: bool,
}

pub(crate) enum Shape {
    Scalar {
        text: String,
        is_plain: bool,
    },
    Mapping(Vec<Field>),
    List(Vec<Node>),
    /// With the name of its anchor.
    Alias(String),
}

pub(crate) struct Field {
    pub key: Node,
    pub value: Node,
}

impl Node {
    pub fn text(&self) -> Option<&str> {
        if let Shape::Scalar { text, .. } = &self.shape { Some(text) } else { None }
    }

    /// The position of a key among the fields. If it occurs twice, the last one counts.
    pub fn position_of(&self, key: &str) -> Option<usize> {
        let Shape::Mapping(fields) = &self.shape else { return None };
        fields.iter().rposition(|field| field.key.text() == Some(key))
    }

    /// The item, or the value of the field, at a position.
    pub fn child(&self, position: usize) -> Option<&Self> {
        match &self.shape {
            Shape::Mapping(fields) => Some(&fields.get(position)?.value),
            Shape::List(items) => items.get(position),
            Shape::Scalar { .. } | Shape::Alias(_) => None,
        }
    }

    pub fn get(&self, key: &str) -> Option<&Self> {
        self.child(self.position_of(key)?)
    }

    pub fn name(&self) -> Option<&str> {
        self.get("name")?.text()
    }

    /// The name of the anchor from which it has its value, or with `<<`, some of its fields.
    pub fn anchor(&self) -> Option<&str> {
        let source = self.get("<<").unwrap_or(self);
        let alias = if matches!(source.shape, Shape::List(_)) { source.child(0)? } else { source };
        if let Shape::Alias(name) = &alias.shape { Some(name) } else { None }
    }

    /// Whether it is a collection with a line for each of its entries.
    pub fn is_block(&self) -> bool {
        !self.is_flow && matches!(self.shape, Shape::Mapping(_) | Shape::List(_))
    }
}

/// The root of each document; `None` if the text is not valid YAML.
pub(crate) fn documents(text: &str) -> Option<Vec<Node>> {
    let line_starts = [0].into_iter().chain(text.match_indices('\n').map(|(at, _)| at + 1)).collect();
    let mut reader = Reader { text, line_starts, parser: Parser::new_from_str(text) };
    let mut found = Vec::new();

    loop {
        match reader.next()? {
            (Event::StreamEnd, _) => return Some(found),
            (Event::DocumentStart(_), _) => {
                let (event, span) = reader.next()?;
                found.push(reader.node(event, span, 0)?);
            }
            _ => {}
        }
    }
}

/// The source of a node after its anchor, which stays in place when the value changes.
fn without_anchor(source: &str) -> &str {
    if !source.starts_with('&') {
        return source;
    }
    source.trim_start_matches(|letter: char| !letter.is_whitespace()).trim_start()
}

struct Reader<'a> {
    text: &'a str,
    line_starts: Vec<usize>,
    parser: Parser<'a, StrInput<'a>>,
}

impl<'a> Reader<'a> {
    fn next(&mut self) -> Option<(Event<'a>, Span)> {
        self.parser.next_event()?.ok()
    }

    fn offset(&self, marker: Marker) -> usize {
        let Some(&start) = self.line_starts.get(marker.line().saturating_sub(1)) else { return self.text.len() };
        self.text[start..].char_indices().nth(marker.col()).map_or(self.text.len(), |(at, _)| start + at)
    }

    fn node(&mut self, event: Event<'a>, span: Span, depth: usize) -> Option<Node> {
        let end = self.offset(span.end);
        let source = without_anchor(self.text.get(self.offset(span.start)..end)?);
        let start = end - source.len();

        let (shape, length) = match event {
            Event::MappingStart(..) | Event::SequenceStart(..) if depth < MAX_DEPTH => {
                let is_flow = source.starts_with(['{', '[']);
                return self.collection(matches!(event, Event::MappingStart(..)), start, is_flow, depth);
            }
            Event::Scalar(text, style, ..) => {
                let is_plain = style == ScalarStyle::Plain;
                let length = match style {
                    // The parser reports a missing value with the place of a neighbor.
                    ScalarStyle::Plain if !source.starts_with(|c| text.starts_with(c)) => 0,
                    _ => source.trim_end().len(),
                };
                let text = if length == 0 { String::new() } else { text.into_owned() };
                (Shape::Scalar { text, is_plain }, length)
            }
            Event::Alias(_) => (Shape::Alias(source.trim_start_matches('*').to_owned()), source.len()),
            _ => return None,
        };
        Some(Node { start, end: start + length, shape, is_flow: false })
    }

    fn collection(&mut self, is_mapping: bool, start: usize, is_flow: bool, depth: usize) -> Option<Node> {
        let (mut fields, mut items) = (Vec::new(), Vec::new());
        let (mut first, mut end) = (None, start);

        loop {
            let (event, span) = self.next()?;
            if matches!(event, Event::MappingEnd | Event::SequenceEnd) {
                let shape = if is_mapping { Shape::Mapping(fields) } else { Shape::List(items) };
                if is_flow {
                    let closing = self.offset(span.start);
                    let end = closing + self.text[closing..].find(['}', ']'])? + 1;
                    return Some(Node { start, end, shape, is_flow });
                }
                return Some(Node { start: first?, end, shape, is_flow });
            }

            let node = self.node(event, span, depth + 1)?;
            first.get_or_insert(node.start);
            if is_mapping {
                let (event, span) = self.next()?;
                let mut value = self.node(event, span, depth + 1)?;
                if value.start == value.end {
                    let rest = &self.text[node.end..];
                    value.end = self.text.len() - rest.trim_start().strip_prefix(':').unwrap_or(rest).len();
                    value.start = value.end;
                }
                end = value.end;
                fields.push(Field { key: node, value });
            } else {
                end = node.end;
                items.push(node);
            }
        }
    }
}
