//! Reduces Markdown and the HTML in it to one list of parts, in which the text of a line is in one piece.

use super::commands::{self, Evidence, Found};
use super::{intake, paths, programs};
use crate::blocks::{self, Role};
use crate::markdown::{self, Code, INDENTED, Piece};
use crate::tags::{self, Token};
use pulldown_cmark::{Event, Options, Tag, TagEnd};

/// A part of a page.
pub(super) enum Span {
    Text(String),
    /// Code within a sentence.
    Code(String),
    Block(Block),
    Picture {
        address: String,
        words: String,
        size: Size,
    },
    /// The start of a link, with its address.
    Link(String),
    LinkEnd,
    /// A harmless tag.
    Html(String),
    Other(Event<'static>),
}

/// The size that an author has given a picture, as the values of HTML's attributes.
#[derive(Clone, Debug, Default)]
pub(super) struct Size {
    pub width: Option<String>,
    pub height: Option<String>,
}

impl Size {
    /// Reads the attributes of a tag, or those between braces that MkDocs allows after a picture.
    fn of(attributes: &str) -> Self {
        let length = |name: &str| {
            let (before, rest) = attributes.split_once(name)?;
            let value = rest.strip_prefix(['=', ':']).filter(|_| !before.ends_with('-'))?;
            Self::length(value.trim_start_matches([' ', '"', '\'']))
        };
        Self { width: length("width"), height: length("height") }
    }

    /// The pixels or the percentage with which a text begins.
    pub fn length(text: &str) -> Option<String> {
        let (digits, unit) = text.split_at(text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len()));
        match unit.chars().next() {
            _ if digits.is_empty() => None,
            Some('%') => Some(format!("{digits}%")),
            // `x` follows Obsidian's width.
            Some(letter) if letter.is_alphabetic() && !unit.starts_with("px") && letter != 'x' => None,
            _ => Some(digits.to_owned()),
        }
    }
}

/// A block of code.
#[derive(Default)]
pub(super) struct Block {
    pub text: String,
    pub commands: Vec<Found>,
    pub manifests: Vec<Manifest>,
}

/// YAML that can be saved.
pub(super) struct Manifest {
    pub name: String,
    pub text: String,
}

impl Block {
    fn new(info: &str, text: &str) -> Self {
        let text = dedented(&text.replace('\u{a0}', " "));
        let needed = match blocks::language(info).as_str() {
            _ if blocks::is_shell(info) => Evidence::Shape,
            "" | INDENTED | "text" | "txt" | "plain" | "plaintext" | "cmd" | "powershell" | "terminal" => {
                Evidence::Program
            }
            _ => Evidence::Subcommand,
        };

        let mut commands = commands::in_block(&text, needed);
        if has_key(&text, "apiVersion:") {
            // The indented ones belong to a container.
            commands.retain(|found| {
                !text[..found.place.start].ends_with("  ") && !text[..found.place.start].ends_with("- ")
            });
        }
        Self { manifests: between_commands(&text, &commands), text, commands }
    }

    /// Makes the whole block a file with this name.
    fn save_as(&mut self, name: String) {
        self.manifests = vec![Manifest { name, text: self.text.clone() }];
    }
}

/// Whether YAML describes an object that the cluster could store.
pub(super) fn is_object(yaml: &str) -> bool {
    ["apiVersion:", "kind:", "metadata:"].iter().all(|key| has_key(yaml, key))
}

/// The manifests in a copied session, each below a command with its name, such as `cat pod.yaml`.
fn between_commands(block: &str, commands: &[Found]) -> Vec<Manifest> {
    let mut all = Vec::new();
    for (index, found) in commands.iter().enumerate() {
        let next_line = commands.get(index + 1).and_then(|next| block[..next.place.start].rfind('\n'));
        let below = block.get(found.place.end..next_line.unwrap_or(block.len())).unwrap_or_default();
        let text = dedented(below.split_once('\n').map_or("", |(_, lines)| lines));

        if is_object(&text)
            && let Some(file) = paths::mentions(&found.text).into_iter().rfind(|file| intake::is_manifest(&file.path))
            && file.is_relative()
        {
            all.push(Manifest { name: file.path, text });
        }
    }
    all
}

fn has_key(yaml: &str, key: &str) -> bool {
    yaml.lines().any(|line| line.starts_with(key))
}

/// Removes the indentation that all lines share.
fn dedented(text: &str) -> String {
    let indent = |line: &str| line.len() - line.trim_start_matches([' ', '\t']).len();
    let shared = text.lines().filter(|line| !line.trim().is_empty()).map(indent).min().unwrap_or(0);
    let lines: Vec<&str> = text.lines().map(|line| &line[shared.min(indent(line))..]).collect();
    lines.join("\n").trim_end().to_owned()
}

/// The parts of a file's text, which begins at this line, each with its line. Only `with_commands` do its blocks
/// have their commands and manifests.
pub(super) fn of_file(path: &str, text: &str, first_line: usize, with_commands: bool) -> Vec<(usize, Span)> {
    if intake::is_manifest(path) {
        let mut block = Block { text: text.trim_end().to_owned(), ..Block::default() };
        block.save_as(super::library::name_of(path).to_owned());
        return vec![(1, Span::Block(block))];
    }

    let mut spans = of_markdown(text, first_line, with_commands);
    if intake::is_plain_text(path) {
        for (_, span) in &mut spans {
            if let Span::Other(event @ Event::SoftBreak) = span {
                *event = Event::HardBreak;
            }
        }
    }
    spans
}

pub(super) fn of_markdown(text: &str, first_line: usize, with_commands: bool) -> Vec<(usize, Span)> {
    let mut pieces = markdown::pieces_with(text, first_line, Options::ENABLE_TASKLISTS | Options::ENABLE_FOOTNOTES);
    let mut blocks = read_blocks(&mut pieces, with_commands);

    let mut spans = Spans::default();
    let mut pieces = pieces.into_iter().enumerate();
    while let Some((index, (line, piece))) = pieces.next() {
        spans.line = line;
        match piece {
            Piece::Code(Code { info: None, text, .. }) => spans.push(Span::Code(text.replace('\u{a0}', " "))),
            Piece::Code(_) => spans.push(Span::Block(std::mem::take(&mut blocks[index]))),
            Piece::Html(html) => spans.html(&html),
            Piece::Other(Event::Text(text)) => spans.text(&text),
            Piece::Other(Event::Start(Tag::Link { dest_url, .. })) => spans.push(Span::Link(dest_url.to_string())),
            Piece::Other(Event::End(TagEnd::Link)) => spans.push(Span::LinkEnd),
            Piece::Other(Event::Start(Tag::Image { dest_url, .. })) => {
                let mut words = String::new();
                for (_, (_, piece)) in pieces.by_ref() {
                    match piece {
                        Piece::Other(Event::End(TagEnd::Image)) => break,
                        Piece::Other(Event::Text(text)) => words += &text,
                        _ => {}
                    }
                }
                spans.push(Span::Picture { address: dest_url.to_string(), words, size: Size::default() });
            }
            Piece::Other(Event::End(TagEnd::Image)) => {}
            Piece::Other(event) => spans.push(Span::Other(event)),
        }
    }
    spans.all
}

/// A block for each piece, which is empty unless that is one. A manifest gets its name as on an author's page.
fn read_blocks(pieces: &mut [(usize, Piece)], with_commands: bool) -> Vec<Block> {
    let mut all = Vec::new();
    for (_, piece) in pieces.iter_mut() {
        // The reader ends a block of HTML after each line, so an indented tag seems to be code.
        if let Piece::Code(Code { info: Some(info), text, .. }) = piece
            && info == INDENTED
            && tags::begins_html(text)
        {
            *piece = Piece::Html(std::mem::take(text));
        }

        let Piece::Code(Code { info: Some(info), text, .. }) = piece else {
            all.push(Block::default());
            continue;
        };
        if !with_commands {
            all.push(Block { text: dedented(text), ..Block::default() });
            continue;
        }
        let block = Block::new(info, text);
        if !block.commands.is_empty() {
            // It may name the file of a manifest, but no manifest is its output.
            "sh no-run".clone_into(info);
        } else if is_object(&block.text) && !info.starts_with('y') {
            "yaml".clone_into(info);
        }
        text.clone_from(&block.text);
        all.push(block);
    }

    if !with_commands {
        return all;
    }
    let (places, items) = markdown::items(pieces);
    for (place, role) in places.into_iter().zip(blocks::roles(&items)) {
        if let Role::Save(name, _) = role {
            all[place].save_as(name);
        }
    }
    all
}

/// Removes the icons of Material for MkDocs, such as `:octicons-x-16:`, which only decorate.
fn without_icons(text: &str) -> String {
    let is_icon = |name: &str| {
        ["fontawesome-", "material-", "octicons-", "simple-"].iter().any(|set| name.starts_with(set))
            && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '-')
    };

    let mut kept = String::new();
    let mut rest = text;
    while let Some((before, after)) = rest.split_once(':') {
        kept += before;
        rest = match after.split_once(':').filter(|(name, _)| is_icon(name)) {
            Some((_, after_icon)) => after_icon,
            None => {
                kept.push(':');
                after
            }
        };
    }
    kept + rest
}

fn ends_with_tool(text: &str) -> bool {
    text.split_whitespace().next_back().and_then(programs::subcommands).is_some()
}

#[derive(Default)]
struct Spans {
    all: Vec<(usize, Span)>,
    line: usize,
}

impl Spans {
    fn push(&mut self, span: Span) {
        self.all.push((self.line, span));
    }

    fn text(&mut self, text: &str) {
        let text = without_icons(&text.replace('\u{a0}', " "));
        let attributes =
            text.strip_prefix('{').and_then(|rest| rest.split_once('}')).filter(|(list, _)| list.contains('='));
        match &mut self.all[..] {
            [.., (_, Span::Picture { size, .. })] if let Some((list, rest)) = attributes => {
                *size = Size::of(list);
                self.push(Span::Text(rest.to_owned()));
            }
            [.., (_, Span::Text(before))] => *before += &text,
            // Markdown takes the backslash with which a command goes on for a line break.
            [.., (_, Span::Text(before)), (_, Span::Other(Event::HardBreak))]
                if before.ends_with(' ') && (text.starts_with("--") || ends_with_tool(before)) =>
            {
                before.extend(["\\\n", &text]);
                self.all.pop();
            }
            _ => self.push(Span::Text(text)),
        }
    }

    fn html(&mut self, html: &str) {
        let tokens = tags::tokens(html);
        if html.trim_start().starts_with("<pre") && html.contains("</pre>") {
            let text = |token: &Token| match token {
                Token::Text(text) => tags::unescape(text),
                Token::Tag(tag) if tags::is_html(tag) => String::new(),
                Token::Tag(tag) => format!("<{tag}>"),
            };
            let code: String = tokens.iter().map(text).collect();
            return self.push(Span::Block(Block::new("", code.trim_start_matches('\n'))));
        }

        for token in tokens {
            match token {
                Token::Tag(tag) => self.tag(tag),
                Token::Text(text) => {
                    for line in tags::unescape(text).split_inclusive('\n') {
                        self.text(line.trim_end_matches('\n'));
                        if line.ends_with('\n') {
                            self.push(Span::Other(Event::SoftBreak));
                            self.line += 1;
                        }
                    }
                }
            }
        }
    }

    fn tag(&mut self, tag: &str) {
        let attribute = |name| tags::attribute(tag, name).map(tags::unescape);
        let is_end = tag.starts_with('/');

        match (tags::name(tag).as_str(), &mut self.all[..]) {
            ("img", _) => {
                let address = attribute("src").unwrap_or_default();
                self.push(Span::Picture { address, words: attribute("alt").unwrap_or_default(), size: Size::of(tag) });
            }
            ("a", _) if is_end => self.push(Span::LinkEnd),
            ("a", _) => self.push(Span::Link(attribute("href").unwrap_or_default())),
            ("code", [.., (_, Span::Html(start)), (_, Span::Text(text))]) if is_end && start == "<code>" => {
                let code = std::mem::take(text);
                self.all.truncate(self.all.len() - 2);
                self.push(Span::Code(code));
            }
            _ => match tags::harmless(tag) {
                Some(html) => self.push(Span::Html(html)),
                None => self.text(&format!("<{tag}>")),
            },
        }
    }
}
