//! Turns the Markdown of a step into HTML, and its code into actions. All text is escaped, and all tags come from here,
//! from `tags` and from the Markdown renderer.

use crate::blocks::{self, Block, Role};
use crate::folder::{Files, Mistake, resolve};
use crate::markdown::{self, Code, Piece};
use crate::scenario::{ACTION, Action, Script, Step};
use crate::{scripts, tags};
use base64::{Engine, engine::general_purpose::STANDARD};
use lesson::html::escape;
use protocol::{Nodes, TerminalId};
use pulldown_cmark::{Event, Tag, TagEnd};
use std::collections::BTreeSet;

/// The endings of pictures, with their media types.
const PICTURES: [(&str, &str); 6] =
    [(".png", "png"), (".jpg", "jpeg"), (".jpeg", "jpeg"), (".gif", "gif"), (".webp", "webp"), (".svg", "svg+xml")];
/// The deepest nesting of lists, quotes and styles.
const DEPTH_MAX: usize = 40;

struct Renderer<'a, 'b> {
    step: &'a mut Step,
    files: &'a mut Files<'b>,
    line: usize,
    /// The number of open `<details>`.
    folds: usize,
    /// The commands that the author has marked to run. Another block with them only shows their output.
    marked: BTreeSet<String>,
    /// The levels of the headings above the present place, as the author has written them.
    headings: Vec<usize>,
}

/// Adds a text that begins at this line of the step's file.
pub(crate) fn render(step: &mut Step, text: &str, line: usize, files: &mut Files) -> Result<(), Mistake> {
    let pieces = markdown::pieces(text, line);
    let (places, items) = markdown::items(&pieces);
    let mut roles = places.into_iter().zip(blocks::roles(&items)).peekable();
    let marked = |(_, piece): &(usize, Piece)| match piece {
        Piece::Code(code) if code.mark.as_ref()?.starts_with("exec") => Some(code.text.trim().to_owned()),
        _ => None,
    };
    let marked = pieces.iter().filter_map(marked).collect();
    let mut renderer = Renderer { step, files, line, folds: 0, marked, headings: Vec::new() };
    let (mut events, mut link_ends, mut depth) = (Vec::new(), Vec::new(), 0);
    // The address and the description of the picture that is being read.
    let mut picture: Option<(String, String)> = None;
    for (at, (line, piece)) in pieces.into_iter().enumerate() {
        renderer.line = line;
        let role = roles.next_if(|(place, _)| *place == at).map_or(Role::Nothing, |(_, role)| role);
        let html = match (piece, role) {
            (_, Role::Mistake(what)) => return Err(renderer.mistake(what)),
            (_, Role::Setup(text)) => {
                renderer.step.setup.push(Script { file: renderer.step.file.clone(), line, text });
                continue;
            }
            (Piece::Other(Event::End(TagEnd::Image)), _) => {
                picture.take().map(|(address, words)| renderer.picture(&address, &words)).unwrap_or_default()
            }
            (piece, _) if picture.is_some() => {
                if let (Piece::Other(Event::Text(text)), Some((_, words))) = (piece, &mut picture) {
                    words.push_str(&text);
                }
                continue;
            }
            (Piece::Code(code), role) => renderer.code(&code, role)?,
            (Piece::Html(html), _) => renderer.html(&html),
            (Piece::Other(Event::Start(Tag::Image { dest_url, .. })), _) => {
                picture = Some((dest_url.to_string(), String::new()));
                continue;
            }
            (Piece::Other(Event::Start(Tag::Link { dest_url, .. })), _) => {
                let (start, end) = renderer.link(&dest_url);
                link_ends.push(end);
                start
            }
            (Piece::Other(Event::End(TagEnd::Link)), _) => link_ends.pop().unwrap_or_default().to_owned(),
            (Piece::Other(event), _) => {
                depth += usize::from(matches!(event, Event::Start(_)));
                depth = depth.saturating_sub(usize::from(matches!(event, Event::End(_))));
                if depth > DEPTH_MAX {
                    return Err(renderer.mistake(format!("this is nested more than {DEPTH_MAX} deep")));
                }
                renderer.other(event, &mut events);
                continue;
            }
        };
        events.push(Event::InlineHtml(html.into()));
    }
    pulldown_cmark::html::push_html(&mut step.html, events.into_iter());
    Ok(())
}

/// The block for code with a mark such as `exec interrupt`, `execute T2` or `execute HOST2`.
fn executed(text: &str, mark: &str, line: usize) -> Block {
    let has = |word: &str| mark.split(' ').any(|other| other == word);
    let block = match text.trim() {
        "^C" => Block { interrupts: true, ..Block::of_script(":", line) },
        text if has("HOST2") => Block::of_own(format!("ssh node01 {}", scripts::quoted(text)), line),
        _ => Block { interrupts: has("interrupt"), ..Block::of_script(text, line) },
    };
    Block { terminal: (0..6).find(|at| has(&format!("T{}", at + 1))).map(TerminalId), ..block }
}

impl Renderer<'_, '_> {
    fn mistake(&self, what: String) -> Mistake {
        Mistake::new(&self.step.file, self.line, what)
    }

    fn other(&mut self, event: Event<'static>, events: &mut Vec<Event<'static>>) {
        let html = |html: String| Event::InlineHtml(html.into());
        match event {
            // The title of the step is the first level, and no level is left out.
            Event::Start(Tag::Heading { level, .. }) => {
                self.headings.retain(|above| *above < level as usize);
                self.headings.push(level as usize);
                events.push(html(format!("<h{}>", self.headings.len().min(5) + 1)));
            }
            Event::End(TagEnd::Heading(_)) => events.push(html(format!("</h{}>", self.headings.len().min(5) + 1))),
            // Alignments would become inline styles.
            Event::Start(Tag::Table(_)) => {
                events.extend([html("<div class=\"table\">".into()), Event::Start(Tag::Table(Vec::new()))]);
            }
            Event::End(TagEnd::Table) => events.extend([event, html("</div>".into())]),
            Event::Text(text) if text.contains("{{TRAFFIC_HOST") => {
                let word = |word: &str| node_address(word).unwrap_or_else(|| word.to_owned());
                events.push(Event::Text(text.split_inclusive(' ').map(word).collect::<String>().into()));
            }
            event => events.push(event),
        }
    }

    /// The opening tag of the button for an action.
    fn button(&mut self, action: Action) -> String {
        let class = if action.is_inline { "step-inline" } else { "button small primary" };
        self.step.actions.push(action);
        format!("<button type=\"button\" class=\"{class}\" {ACTION}=\"{}\">", self.step.actions.len() - 1)
    }

    fn code(&mut self, code: &Code, role: Role) -> Result<String, Mistake> {
        let (mark, line, label) = (code.mark.as_deref(), self.line, role.label());
        let action = match (mark, role) {
            (Some(mark), _) if mark.starts_with("exec") => Some(("Run".to_owned(), executed(&code.text, mark, line))),
            (Some("open"), _) => {
                Some(("Open".to_owned(), Block::of_own(format!("nano {}", scripts::quoted(&code.text)), line)))
            }
            (Some(_), _) => None,
            (None, Role::Run(block)) if block.commands.iter().all(|it| self.marked.contains(it.text.trim())) => None,
            (None, Role::Run(block) | Role::Save(_, block)) => label.zip(Some(block)),
            (None, _) => None,
        };
        let html = format!("<code>{}</code>", escape(&code.text));
        Ok(match (code.info.as_deref(), action) {
            (Some("figure"), _) => lesson::shared::figure(&code.text, line as u32 - 1)
                .map_err(|error| Mistake::new(&self.step.file, error.line as usize, error.what))?,
            (Some(_), action) => self.block(&code.text, action, mark == Some("copy")),
            (None, Some((verb, block))) => {
                let button = self.button(Action { block, is_link: mark == Some("open"), is_inline: true });
                format!("{button}<span class=\"visually-hidden\">{verb} </span>{html}</button>")
            }
            (None, None) if mark == Some("copy") => format!("<span class=\"step-copy\">{html}{COPY}</span>"),
            (None, None) => html,
        })
    }

    fn block(&mut self, text: &str, action: Option<(String, Block)>, is_copied: bool) -> String {
        // A folded block has no width, so it is unknown whether it will scroll.
        let focus = if self.folds > 0 { " tabindex=\"0\"" } else { "" };
        let code = format!("<pre{focus}><code>{}</code></pre>", escape(text.trim_end()));
        let button = match action {
            Some((words, block)) => {
                let button = self.button(Action { block, is_link: false, is_inline: false });
                format!("{button}{}</button><span role=\"status\"></span>", escape(&words))
            }
            None if is_copied => String::new(),
            None => return code,
        };
        format!("<div class=\"step-block\">{code}{button}{COPY}</div>")
    }

    fn html(&mut self, html: &str) -> String {
        // Katacoda's block for its editor.
        if let Some((tag, rest)) = html.trim().strip_prefix("<pre").and_then(|rest| rest.split_once('>'))
            && let Some((text, target)) = rest.strip_suffix("</pre>").zip(tags::attribute(tag, "data-target"))
        {
            let text = tags::unescape(text.trim_start_matches('\n'));
            let saving = |name| (format!("Save as {name}"), Block::of_own(scripts::writing(name, &text), self.line));
            let action = tags::attribute(tag, "data-filename").filter(|_| target == "replace").map(saving);
            return self.block(&text, action, true);
        }
        let html = tags::rewrite(html, &mut |address, words| self.picture(address, words));
        self.folds =
            (self.folds + html.matches("<details>").count()).saturating_sub(html.matches("</details>").count());
        html
    }

    /// The tags around the text of a link.
    fn link(&mut self, address: &str) -> (String, &'static str) {
        if let Some(address) = node_address(address) {
            let block = Block::of_own(format!("xdg-open {}", scripts::quoted(&address)), self.line);
            (self.button(Action { block, is_link: true, is_inline: true }), "</button>")
        } else if is_on_the_web(address) {
            (format!("<a href=\"{}\" target=\"_blank\" rel=\"noopener noreferrer\">", escape(address)), "</a>")
        } else {
            (String::new(), "")
        }
    }

    fn picture(&mut self, address: &str, words: &str) -> String {
        let words = escape(words);
        // The page requests nothing from another host by itself.
        if is_on_the_web(address) {
            let (start, end) = self.link(address);
            return format!("{start}Picture on another site{}{words}{end}", if words.is_empty() { "" } else { ": " });
        }
        match self.picture_data(address) {
            Ok(data) => format!("<img src=\"{data}\" alt=\"{words}\">"),
            Err(what) => {
                let html = format!("<span class=\"step-lost\">A picture is missing: {}. {words}</span>", escape(&what));
                self.files.warnings.push(self.mistake(what));
                html
            }
        }
    }

    fn picture_data(&mut self, address: &str) -> Result<String, String> {
        if address.starts_with("data:image/") {
            return Ok(escape(address));
        }
        let path = resolve(&self.step.file, &address.split(['?', '#']).next().unwrap_or(address).replace("%20", " "))?;
        let kind = picture_type(&path).ok_or_else(|| format!("`{path}` is not a PNG, JPEG, GIF, WebP or SVG file"))?;
        Ok(data_address(kind, &self.files.bytes(&path)?))
    }
}

/// The media type of a picture, without `image/`; `None` for any other file.
pub(crate) fn picture_type(path: &str) -> Option<&'static str> {
    let path = path.to_ascii_lowercase();
    PICTURES.iter().find(|(ending, _)| path.ends_with(ending)).map(|(_, kind)| *kind)
}

pub(crate) fn data_address(picture_type: &str, bytes: &[u8]) -> String {
    format!("data:image/{picture_type};base64,{}", STANDARD.encode(bytes))
}

const COPY: &str = "<button type=\"button\" class=\"button small copy-button\">Copy</button>";

pub(crate) fn is_on_the_web(address: &str) -> bool {
    address.starts_with("https://") || address.starts_with("http://")
}

/// The address for Killercoda's `{{TRAFFIC_HOST1_80}}/path`.
fn node_address(text: &str) -> Option<String> {
    let (place, path) = text.strip_prefix("{{TRAFFIC_HOST")?.split_once("}}")?;
    let (host, port) = place.split_once('_')?;
    Some(format!("http://{}:{}{path}", Nodes::address(u32::from(host == "2")), port.parse::<u16>().ok()?))
}
