//! Rewrites the boxes and tabs of MkDocs, Docusaurus, MDX, GitHub and Obsidian as CommonMark, which would take their indented
//! content for code.

use crate::tags;
use pulldown_cmark::{Event, Parser, Tag, TagEnd};

/// The deepest nesting. Further marks stay text.
const DEPTH_MAX: usize = 16;
/// How far MkDocs indents the content of a box, and the width of a tab character.
const INDENT: usize = 4;

/// The boxes around the current line, from the outside in.
#[derive(Default)]
pub(crate) struct Boxes {
    open: Vec<OpenBox>,
    /// Whether the attributes of a `<Tabs>` go on in the next line.
    is_in_tag: bool,
}

struct OpenBox {
    syntax: Syntax,
    look: Look,
    tone: Option<&'static str>,
    /// The column of its mark, to which its content moves.
    column: usize,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Syntax {
    /// The content is indented below `!!!`, `???` or `===`.
    Indented,
    /// The content is the quote that begins with `[!NOTE]`.
    Quoted,
    /// The content ends with a line of this many colons.
    Fenced { colons: usize },
    /// The content ends with this tag. It is indented like its first line, once that is known.
    Tagged { end: &'static str, indent: Option<usize> },
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Look {
    Callout,
    Folded,
    /// Tabs stand one below the other, each under its title.
    Plain,
}

/// The line with which a box begins.
struct Mark<'a> {
    syntax: Syntax,
    look: Look,
    /// One of [`tags::TONES`], if its kind has a color.
    tone: Option<&'static str>,
    title: String,
    /// Content in the same line.
    rest: &'a str,
}

impl Boxes {
    /// Returns a line without the syntax of its boxes, and adds the lines that end or begin a box before it to `out`.
    /// In code, no box begins or ends.
    pub fn unwrap(&mut self, line: &str, is_code: bool, out: &mut String) -> String {
        let mut line = line.to_owned();
        for depth in 0..self.open.len() {
            match self.open[depth].content(&line, is_code) {
                Some(content) => line = content,
                None if is_code => {}
                None => {
                    line = self.close(depth, &line, out);
                    break;
                }
            }
        }

        let (column, bare) = split_indent(&line);
        if is_code {
            return line;
        }
        if self.is_in_tag || is_theme_import(bare) {
            self.is_in_tag &= !bare.is_empty() && !bare.trim_end().ends_with('>');
            return String::new();
        }
        let Some(mark) = Mark::of(bare.trim_end()).filter(|_| self.open.len() < DEPTH_MAX) else { return line };

        self.is_in_tag = bare.starts_with('<') && !bare.contains('>');
        let opened = OpenBox { syntax: mark.syntax, look: mark.look, tone: mark.tone, column };
        opened.write_start(&mark.title, out);
        self.open.push(opened);
        self.unwrap_rest(column, mark.rest, out)
    }

    /// Ends the boxes that are open at the end of the text.
    pub fn finish(mut self, out: &mut String) {
        if !self.open.is_empty() {
            self.close(0, "", out);
        }
    }

    /// The content of a box that begins in the line of its tag, and may end there.
    fn unwrap_rest(&mut self, column: usize, rest: &str, out: &mut String) -> String {
        let depth = self.open.len() - 1;
        let margin = " ".repeat(column);
        match self.open[depth].syntax {
            Syntax::Tagged { end, .. } if rest.ends_with(end) => self.close(depth, &format!("{margin}{rest}"), out),
            _ => format!("{margin}{rest}"),
        }
    }

    /// Ends the box at this depth and those in it. Returns what remains of the line that ends it.
    fn close(&mut self, depth: usize, line: &str, out: &mut String) -> String {
        let rest = match self.open[depth].syntax {
            Syntax::Tagged { end, .. } => {
                let words = line.trim().trim_end_matches(end);
                format!("{}{words}", " ".repeat(self.open[depth].column))
            }
            Syntax::Fenced { .. } => String::new(),
            Syntax::Indented | Syntax::Quoted => line.to_owned(),
        };

        for closed in self.open.drain(depth..).rev() {
            closed.write_end(out);
        }
        rest
    }
}

impl OpenBox {
    /// A line as the content of this box; `None` if the box ends with it.
    fn content(&mut self, line: &str, is_code: bool) -> Option<String> {
        let (column, bare) = split_indent(line);
        let margin = " ".repeat(self.column);

        match &mut self.syntax {
            Syntax::Quoted => {
                let quoted = bare.strip_prefix('>')?;
                Some(margin + quoted.strip_prefix(' ').unwrap_or(quoted))
            }
            _ if bare.is_empty() => Some(String::new()),
            Syntax::Fenced { colons } if !is_code && bare.trim_end() == ":".repeat(*colons) => None,
            Syntax::Fenced { .. } => Some(line.to_owned()),
            Syntax::Indented if column < self.column + INDENT => None,
            Syntax::Indented => Some(margin + without_indent(line, self.column + INDENT)),
            Syntax::Tagged { end, .. } if !is_code && bare.trim_end().ends_with(*end) && !bare.starts_with("<Tab") => {
                None
            }
            Syntax::Tagged { indent, .. } => Some(margin + without_indent(line, *indent.get_or_insert(column))),
        }
    }

    fn write_start(&self, title: &str, out: &mut String) {
        let tone = self.tone.map(|tone| format!(" data-tone=\"{tone}\"")).unwrap_or_default();
        match self.look {
            Look::Folded => {
                self.write(&format!("<details{tone}>"), out);
                return self.write(&format!("<summary>{}</summary>", inline_html(title)), out);
            }
            Look::Callout => self.write(&format!("<blockquote{tone}>"), out),
            Look::Plain => {}
        }

        if !title.is_empty() {
            self.write(&format!("**{}**", title.trim_matches('*')), out);
        }
    }

    fn write_end(&self, out: &mut String) {
        match self.look {
            Look::Folded => self.write("</details>", out),
            Look::Callout => self.write("</blockquote>", out),
            Look::Plain => out.push('\n'),
        }
    }

    /// Adds a block of one line.
    fn write(&self, block: &str, out: &mut String) {
        out.extend(["\n", &" ".repeat(self.column), block, "\n\n"]);
    }
}

impl<'a> Mark<'a> {
    /// Reads a line without its indentation.
    fn of(line: &'a str) -> Option<Self> {
        Self::of_mkdocs(line)
            .or_else(|| Self::of_callout(line))
            .or_else(|| Self::of_fence(line))
            .or_else(|| Self::of_mdx(line))
    }

    /// `!!! tip "Title"`, `??? tip`, `???+ tip` and `=== "Title"`.
    fn of_mkdocs(line: &str) -> Option<Self> {
        let (signs, rest) = line.split_at_checked(3)?;
        let look = match signs {
            "???" if !rest.starts_with('+') => Look::Folded,
            "???" | "!!!" => Look::Callout,
            "===" => Look::Plain,
            _ => return None,
        };

        let rest = rest.trim_start_matches(['+', '!']).trim_start();
        let (kind, title) = match rest.split_once('"') {
            Some((kind, quoted)) => (kind, Some(quoted.strip_suffix('"')?)),
            None => (rest, None),
        };
        let is_kind = kind.chars().all(|c| c.is_ascii_alphanumeric() || " -_".contains(c));
        let title = match (title, kind.split_whitespace().collect::<Vec<_>>().as_slice()) {
            _ if !is_kind => return None,
            (Some(title), _) => title.trim().to_owned(),
            // Further words choose its position. Any others make the line a sentence.
            (None, [kind] | [kind, "inline"] | [kind, "inline", "end"]) if look != Look::Plain => capitalized(kind),
            (None, _) => return None,
        };
        Some(Self { syntax: Syntax::Indented, look, tone: tone_of(kind).or(Some("note")), title, rest: "" })
    }

    /// `> [!NOTE]`, and Obsidian's `> [!tip] Title`, which a `-` after the bracket folds.
    fn of_callout(line: &str) -> Option<Self> {
        let (kind, rest) = line.strip_prefix('>')?.trim_start().strip_prefix("[!")?.split_once(']')?;
        if kind.is_empty() || !kind.chars().all(|c| c.is_ascii_alphabetic()) {
            return None;
        }

        let look = if rest.starts_with('-') { Look::Folded } else { Look::Callout };
        let title = match rest.trim_start_matches(['+', '-']).trim() {
            "" => capitalized(kind),
            title => title.to_owned(),
        };
        Some(Self { syntax: Syntax::Quoted, look, tone: tone_of(kind), title, rest: "" })
    }

    /// `:::tip`, `::: tip Title`, `:::tip[Title]`, and VitePress's `::: details`.
    fn of_fence(line: &str) -> Option<Self> {
        let rest = line.strip_prefix(":::")?.trim_start_matches(':');
        let colons = line.len() - rest.len();
        let rest = rest.trim_start().trim_start_matches('{');
        let (kind, title) = rest.split_at(rest.find(|c: char| !c.is_ascii_alphabetic()).unwrap_or(rest.len()));

        let tone = Some(tone_of(kind)?);
        let look = if kind == "details" { Look::Folded } else { Look::Callout };
        let title = match title.trim_matches([' ', '[', ']', '}']) {
            "" => capitalized(kind),
            title => title.to_owned(),
        };
        Some(Self { syntax: Syntax::Fenced { colons }, look, tone, title, rest: "" })
    }

    /// `<Tabs>` and `<TabItem label="Title">`.
    fn of_mdx(line: &'a str) -> Option<Self> {
        let inside = line.strip_prefix('<')?;
        let (tag, rest) = inside.split_once('>').unwrap_or((inside, ""));
        let end = match tag.split(' ').next()? {
            "Tabs" => "</Tabs>",
            "TabItem" => "</TabItem>",
            _ => return None,
        };

        let title = tags::attribute(tag, "label").or_else(|| tags::attribute(tag, "value")).unwrap_or_default();
        Some(Self {
            syntax: Syntax::Tagged { end, indent: None },
            look: Look::Plain,
            tone: None,
            title: title.to_owned(),
            rest,
        })
    }
}

/// The color for a kind of box, as Material for MkDocs and GitHub group them.
fn tone_of(kind: &str) -> Option<&'static str> {
    Some(match kind.split_whitespace().next()?.to_ascii_lowercase().as_str() {
        "abstract" | "details" | "example" | "faq" | "important" | "info" | "note" | "question" | "summary"
        | "todo" => "note",
        "check" | "done" | "hint" | "success" | "tip" => "tip",
        "attention" | "caution" | "warning" => "warning",
        "bug" | "danger" | "error" | "fail" | "failure" => "danger",
        _ => return None,
    })
}

/// Whether it is the line with which a page of Docusaurus gets its tabs.
fn is_theme_import(line: &str) -> bool {
    line.starts_with("import Tab") && line.contains("@theme/")
}

/// The column at which the text of a line begins, and that text.
fn split_indent(line: &str) -> (usize, &str) {
    let bare = line.trim_start_matches([' ', '\t']);
    (line[..line.len() - bare.len()].chars().map(width).sum(), bare)
}

/// Removes at most this many columns of indentation.
fn without_indent(line: &str, columns: usize) -> &str {
    let mut removed = 0;
    line.trim_start_matches(|c| {
        let is_indent = removed < columns && matches!(c, ' ' | '\t');
        removed += width(c);
        is_indent
    })
}

fn width(space: char) -> usize {
    if space == '\t' { INDENT } else { 1 }
}

fn capitalized(word: &str) -> String {
    let (first, rest) = word.split_at(1);
    first.to_ascii_uppercase() + &rest.to_ascii_lowercase()
}

/// The HTML for one line of Markdown. As a heading, the line cannot begin a list or a quote.
fn inline_html(text: &str) -> String {
    let heading = format!("# {text}");
    let is_inline =
        |event: &Event| !matches!(event, Event::Start(Tag::Heading { .. }) | Event::End(TagEnd::Heading(_)));

    let mut html = String::new();
    pulldown_cmark::html::push_html(&mut html, Parser::new(&heading).filter(is_inline));
    html
}
