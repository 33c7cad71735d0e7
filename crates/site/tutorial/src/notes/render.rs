//! Turns the parts of a page into HTML. All text is escaped, and all tags come from here, from `tags` and from the
//! Markdown renderer.

use super::address::{anchor, decoded, heading_id};
use super::commands::{self, Found};
use super::references::{Placed, Reference};
use super::spans::{Block, Manifest, Size, Span, is_object};
use super::workplace::{Located, Workplace};
use super::{Action, Command, Library, Outdated, PICTURE, Page, Section, components, examples, intake};
use crate::render::is_on_the_web;
use crate::scenario::ACTION;
use crate::scripts;
use lesson::{html::escape, wrapping};
use pulldown_cmark::{Event, Tag, TagEnd};
use std::collections::BTreeMap;

/// The most bytes between `[[` and `]]`.
const WIKI_LINK_MAX: usize = 300;
/// The deepest nesting of quotes and lists. A browser takes minutes to lay out thousands of levels.
const NESTING_MAX: usize = 30;
/// The most characters of a template that a warning quotes.
const TEMPLATE_MAX: usize = 60;

struct Renderer<'a> {
    path: &'a str,
    library: &'a Library,
    workplace: Workplace<'a>,
    page: Page,
    events: Vec<Event<'static>>,
    line: usize,
    /// The tag that ends the open link. Its text has no buttons and no further links.
    link_end: Option<&'static str>,
    is_in_heading: bool,
    /// The index of the present section among those of the page.
    section: usize,
    /// The components that the present paragraph has named. Only the first mention is a link.
    named: Vec<&'static str>,
    /// The remarks on outdated commands, which wait for the end of their line.
    remarks: Vec<String>,
    /// The number of each footnote by its label.
    footnotes: BTreeMap<String, usize>,
    /// The number of open quotes and lists.
    nesting: usize,
}

/// Completes a page that has its title and its sections.
pub(super) fn page<'a>(
    path: &'a str,
    spans: &[(usize, Span)],
    page: Page,
    library: &'a Library,
    workplace: Workplace<'a>,
) -> Page {
    let mut renderer = Renderer {
        path,
        library,
        workplace,
        page,
        events: Vec::new(),
        line: 1,
        link_end: None,
        is_in_heading: false,
        section: 0,
        named: Vec::new(),
        remarks: Vec::new(),
        footnotes: BTreeMap::new(),
        nesting: 0,
    };

    renderer.push(panel_offer(&renderer.page.sections[0]));
    for (index, (line, span)) in spans.iter().enumerate() {
        renderer.line = *line;
        let html = match span {
            // Some editors put a table of contents there.
            Span::Text(text) if text.eq_ignore_ascii_case("[toc]") => continue,
            Span::Text(text) => renderer.text(text),
            Span::Code(code) => renderer.code(code),
            Span::Block(block) => renderer.end_paragraph() + &renderer.block(block),
            Span::Picture { address, words, size } => renderer.picture(address, words, size),
            Span::Link(address) => renderer.end_link() + &renderer.start_link(address),
            Span::LinkEnd => renderer.end_link(),
            Span::Html(tag) if ["</td>", "</li>", "</p>"].contains(&tag.as_str()) => renderer.end_paragraph() + tag,
            Span::Html(tag) => tag.clone(),
            Span::Other(Event::SoftBreak) if !renderer.page.is_plain && is_beside_command(spans, index) => {
                renderer.end_line()
            }
            Span::Other(event) => {
                renderer.other(event.clone());
                continue;
            }
        };
        renderer.push(html);
    }

    let end = renderer.end_paragraph();
    renderer.push(end);
    pulldown_cmark::html::push_html(&mut renderer.page.html, renderer.events.into_iter());
    Page { saved: renderer.workplace.into_own(), ..renderer.page }
}

/// Whether a line before or after a line break is nothing but a command, which Markdown would run into its neighbors.
fn is_beside_command(spans: &[(usize, Span)], index: usize) -> bool {
    let span = |index: Option<usize>| spans.get(index?).map(|(_, span)| span);
    let is_edge = |span: Option<&Span>| matches!(span, None | Some(Span::Other(_)));
    let is_command = |span: Option<&Span>| match span {
        Some(Span::Code(code)) => commands::in_code(code).is_some(),
        Some(Span::Text(text)) => commands::in_prose(text).first().is_some_and(|found| found.place.start <= "$ ".len()),
        _ => false,
    };

    is_command(span(index.checked_sub(1))) && is_edge(span(index.checked_sub(2)))
        || is_command(span(Some(index + 1))) && is_edge(span(Some(index + 2)))
}

/// Sentences with code between backticks.
fn sentences(text: &str) -> String {
    let part = |(index, part): (usize, &str)| match index % 2 {
        0 => escape(part),
        _ => format!("<code>{}</code>", escape(part)),
    };
    text.split('`').enumerate().map(part).collect()
}

fn web_link(address: &str) -> String {
    format!("<a href=\"{}\" target=\"_blank\" rel=\"noopener noreferrer\">", escape(address))
}

fn component_link(id: &str, html: &str) -> String {
    format!("<a class=\"component\" data-component=\"{id}\" href=\"cluster#{id}\">{html}</a>")
}

/// What takes the place of the text below a heading that only names a component.
fn panel_offer(section: &Section) -> String {
    match section.named.filter(|_| section.is_empty) {
        Some(id) => format!("<p class=\"own-offer\">{}</p>", component_link(id, &format!("Open the panel of {id}"))),
        None => String::new(),
    }
}

impl Renderer<'_> {
    fn push(&mut self, html: String) {
        self.events.push(Event::InlineHtml(html.into()));
    }

    fn other(&mut self, event: Event<'static>) {
        let is_inline = matches!(
            event,
            Event::SoftBreak
                | Event::HardBreak
                | Event::FootnoteReference(_)
                | Event::Start(Tag::Emphasis | Tag::Strong | Tag::Strikethrough)
                | Event::End(TagEnd::Emphasis | TagEnd::Strong | TagEnd::Strikethrough)
        );
        if !is_inline {
            let end = self.end_paragraph();
            self.push(end);
        }

        let html = match event {
            Event::HardBreak => self.end_line(),
            Event::Start(Tag::Heading { .. }) => self.start_heading(),
            Event::End(TagEnd::Heading(_)) => self.end_heading(),
            Event::TaskListMarker(is_done) => (if is_done { "☑ " } else { "☐ " }).to_owned(),
            Event::FootnoteReference(label) => {
                let number = self.footnote(&label);
                let href = self.library.href(self.path, &format!("footnote{number}"));
                format!("<sup><a href=\"{href}\" aria-label=\"Footnote {number}\">{number}</a></sup>")
            }
            Event::Start(Tag::FootnoteDefinition(label)) => {
                let number = self.footnote(&label);
                let id = heading_id(&format!("footnote{number}"));
                format!("<div class=\"own-footnote\" id=\"{id}\" tabindex=\"-1\"><sup>{number}</sup>")
            }
            Event::End(TagEnd::FootnoteDefinition) => "</div>".to_owned(),
            _ if self.is_too_deep(&event) => return,
            // Alignments would become inline styles.
            Event::Start(Tag::Table(_)) => {
                self.push("<div class=\"table\">".to_owned());
                return self.events.push(Event::Start(Tag::Table(Vec::new())));
            }
            Event::End(TagEnd::Table) => {
                self.events.push(event);
                "</div>".to_owned()
            }
            event => return self.events.push(event),
        };
        self.push(html);
    }

    fn footnote(&mut self, label: &str) -> usize {
        let next = self.footnotes.len() + 1;
        *self.footnotes.entry(label.to_lowercase()).or_insert(next)
    }

    /// Follows the nesting, and says whether an event begins or ends a level that is left out.
    fn is_too_deep(&mut self, event: &Event) -> bool {
        match event {
            Event::Start(Tag::BlockQuote(_) | Tag::List(_)) => self.nesting += 1,
            Event::End(TagEnd::BlockQuote(_) | TagEnd::List(_)) => {
                self.nesting -= 1;
                return self.nesting >= NESTING_MAX;
            }
            Event::Start(Tag::Item) | Event::End(TagEnd::Item) => {}
            _ => return false,
        }
        self.nesting > NESTING_MAX
    }

    fn refer(&mut self, target: Reference) {
        self.page.references.push(Placed { target, line: self.line });
    }

    /// Records the templates in prose, which begin with `{{` or `{%`.
    fn note_templates(&mut self, text: &str) {
        for (at, _) in text.match_indices('{') {
            let rest = &text[at..text.floor_char_boundary(at + TEMPLATE_MAX)];
            let close = if rest.starts_with("{{") { "}}" } else { "%}" };
            if (rest.starts_with("{{") || rest.starts_with("{%")) && !text[..at].ends_with('{') {
                let template = rest.find(close).map_or(rest, |end| &rest[..end + close.len()]);
                self.page.templates.push(Placed { target: template.to_owned(), line: self.line });
            }
        }
    }

    fn start_heading(&mut self) -> String {
        self.is_in_heading = true;
        self.section += 1;
        let section = &self.page.sections[self.section];
        format!("<h{} id=\"{}\" tabindex=\"-1\">", section.heading_level(), heading_id(&section.anchor))
    }

    fn end_heading(&mut self) -> String {
        self.is_in_heading = false;
        let section = &self.page.sections[self.section];
        format!("</h{}>{}", section.heading_level(), panel_offer(section))
    }

    fn end_line(&mut self) -> String {
        if self.remarks.is_empty() { "<br>".to_owned() } else { std::mem::take(&mut self.remarks).concat() }
    }

    fn end_paragraph(&mut self) -> String {
        self.named.clear();
        self.end_link() + &std::mem::take(&mut self.remarks).concat()
    }

    /// The attribute of the button for an action.
    fn action(&mut self, action: Action) -> String {
        self.page.actions.push(action);
        format!("{ACTION}=\"{}\"", self.page.actions.len() - 1)
    }

    /// The same for a command that may need files.
    fn located_action(&mut self, located: Located, action: fn(String) -> Action) -> String {
        if !located.needs.is_empty() {
            self.page.needs.insert(self.page.actions.len(), located.needs);
        }
        self.action(action(located.command))
    }

    /// Unlike a `<button>`, this element wraps with the text around it.
    fn put_button(&mut self, command: &str, shown: &str, class: &str) -> String {
        let action = match examples::arguments_for(command) {
            Some(arguments) => self.action(Action::PutExample { command: command.to_owned(), arguments }),
            None => {
                let located = self.workplace.locate(command);
                self.located_action(located, Action::Put)
            }
        };
        format!("<code class=\"{class}\" role=\"button\" tabindex=\"0\" {action}>{}</code>", wrapping::to_html(shown))
    }

    fn command(&mut self, found: &Found, shown: &str, line: usize) -> String {
        let outdated = Outdated::of(&found.text);
        let class = if outdated.is_some() { "own-command outdated" } else { "own-command" };
        let button = self.put_button(&found.text, shown, class);

        if let Some(outdated) = &outdated {
            let remark = self.remark(outdated);
            self.remarks.push(remark);
        }
        self.page.commands.push(Command { text: found.text.clone(), line, outdated });
        button
    }

    fn remark(&mut self, outdated: &Outdated) -> String {
        let mut html = format!("<strong>Outdated.</strong> {}", sentences(&outdated.reason));
        if let Some(today) = &outdated.today {
            html += &format!(" Today: {}", self.put_button(today, today, "own-command"));
        }
        if let Some((release, command)) = &outdated.works_on {
            let action = self.action(Action::PutOn(*release, command.clone()));
            html += &format!(" <button type=\"button\" {action}>Try the old form on etcd {}</button>", release.name());
        }
        format!("<span class=\"own-remark\" role=\"note\">{html}</span>")
    }

    fn code(&mut self, code: &str) -> String {
        let plain = format!("<code>{}</code>", wrapping::to_html(code));
        if self.link_end.is_some() || self.page.is_plain {
            return plain;
        }

        // Code between single backticks may have several lines.
        if code.contains('\n') {
            let found = commands::in_block(code, commands::Evidence::Program);
            if !found.is_empty() {
                return format!("<span class=\"own-lines\">{}</span>", self.with_buttons(code, &found));
            }
        }

        match (commands::in_code(code), &components::named_in(code)[..]) {
            (Some(found), _) if !self.is_only_topic(&found) => self.command(&found, code, self.line),
            (_, [(place, id)]) if place.len() == code.len() => self.component(id, plain),
            _ => plain,
        }
    }

    /// A heading such as "kubectl apply" names a topic.
    fn is_only_topic(&self, found: &Found) -> bool {
        self.is_in_heading && found.text.split(' ').count() < 3
    }

    /// Code in which each command is a button.
    fn with_buttons(&mut self, code: &str, commands: &[Found]) -> String {
        let (mut html, mut position, mut line) = (String::new(), 0, self.line);
        for found in commands {
            let (before, shown) = (&code[position..found.place.start], &code[found.place.clone()]);
            line += before.matches('\n').count();
            html += &escape(before);
            html += &self.command(found, shown, line);
            line += shown.matches('\n').count();
            position = found.place.end;
        }
        html + &escape(&code[position..])
    }

    fn block(&mut self, block: &Block) -> String {
        let code = self.with_buttons(&block.text, &block.commands);
        let remarks = std::mem::take(&mut self.remarks).concat();
        if block.manifests.is_empty() {
            return format!("<pre>{code}</pre>{remarks}");
        }

        let buttons: String = block.manifests.iter().map(|manifest| self.save_buttons(manifest)).collect();
        format!("<div class=\"step-block\"><pre>{code}</pre>{buttons}</div>{remarks}")
    }

    fn save_buttons(&mut self, Manifest { name, text }: &Manifest) -> String {
        let mut button = |script: String, words: &str| {
            let located = self.workplace.locate_saving(name, script);
            let action = self.located_action(located, Action::Run);
            format!("<button type=\"button\" class=\"button small\" {action}>{}</button>", escape(words))
        };
        // The notes share their cluster with the playground, so the file may be your own work.
        let file = scripts::quoted(name);
        let copying = format!("if [ -f {file} ]; then cp -v {file} {file}.$RANDOM.bak; fi");
        let saving = format!("{copying}\n{}", scripts::writing(name, text));
        let mut buttons = button(saving.clone(), &format!("Save as {name}"));
        if is_object(text) {
            buttons += &button(format!("{saving}\nkubectl apply -f {file}"), "Save and apply");
        }
        buttons
    }

    fn text(&mut self, text: &str) -> String {
        self.note_templates(text);
        if self.link_end.is_some() {
            return escape(text);
        }
        if self.page.is_plain {
            return self.prose(text);
        }

        let (mut html, mut position) = (String::new(), 0);
        for found in commands::in_prose(text) {
            if !self.is_only_topic(&found) {
                html += &self.prose(&text[position..found.place.start]);
                html += &self.command(&found, &text[found.place.clone()], self.line);
                position = found.place.end;
            }
        }
        html + &self.prose(&text[position..])
    }

    /// Text without commands, in which `[[links]]` become links.
    fn prose(&mut self, text: &str) -> String {
        let mut parts = text.split("[[");
        let mut before = parts.next().unwrap_or_default().to_owned();
        let mut html = String::new();
        for part in parts {
            let Some((inside, after)) = part.split_once("]]").filter(|(inside, _)| inside.len() <= WIKI_LINK_MAX)
            else {
                before.extend(["[[", part]);
                continue;
            };
            html += &self.with_addresses(before.strip_suffix('!').unwrap_or(&before));
            html += &self.wiki_link(inside);
            after.clone_into(&mut before);
        }
        html + &self.with_addresses(&before)
    }

    fn wiki_link(&mut self, inside: &str) -> String {
        let (target, label) = inside.split_once('|').unwrap_or((inside, inside));
        let (name, heading) = target.split_once('#').unwrap_or((target, ""));
        if intake::is_picture(name) {
            // After the bar comes a width or a description.
            let size = Size { width: Size::length(label).filter(|_| label != name), height: None };
            return self.picture(name, if size.width.is_some() { name } else { label }, &size);
        }

        self.refer(Reference::Name(name.trim().to_owned()));
        let path = if name.is_empty() { Some(self.path) } else { self.library.named(self.path, name.trim()) };
        let Some(path) = path else { return escape(label) };
        format!("<a href=\"{}\">{}</a>", self.library.href(path, &anchor(heading)), escape(label))
    }

    /// Text in which bare addresses become links.
    fn with_addresses(&mut self, text: &str) -> String {
        let (mut html, mut position) = (String::new(), 0);
        for (start, _) in text.match_indices("http") {
            if start < position || !is_on_the_web(&text[start..]) {
                continue;
            }
            let address = text[start..].split(|c: char| !c.is_ascii_graphic() || "<>\"".contains(c)).next();
            let address = address.unwrap_or_default().trim_end_matches(['.', ',', ';', ':', ')', '!', '?']);

            html += &self.with_components(&text[position..start]);
            html += &format!("{}{}</a>", web_link(address), escape(address));
            position = start + address.len();
        }
        html + &self.with_components(&text[position..])
    }

    fn with_components(&mut self, text: &str) -> String {
        let (mut html, mut position) = (String::new(), 0);
        for (place, id) in components::named_in(text) {
            html += &escape(&text[position..place.start]);
            position = place.end;
            html += &self.component(id, escape(&text[place]));
        }
        html + &escape(&text[position..])
    }

    fn component(&mut self, id: &'static str, html: String) -> String {
        if self.is_in_heading || self.named.contains(&id) {
            return html;
        }
        self.named.push(id);
        component_link(id, &html)
    }

    /// A link that leads nowhere is only its text.
    fn start_link(&mut self, address: &str) -> String {
        let (file, heading) = address.split_once('#').unwrap_or((address, ""));
        self.refer(Reference::Link(file.to_owned()));
        let path = if file.is_empty() { Some(self.path) } else { self.library.linked(self.path, file) };

        let start = match path {
            _ if is_on_the_web(address) => web_link(address),
            Some(path) if !address.is_empty() => {
                format!("<a href=\"{}\">", self.library.href(path, &anchor(&decoded(heading))))
            }
            _ => return String::new(),
        };
        self.link_end = Some("</a>");
        start
    }

    fn end_link(&mut self) -> String {
        self.link_end.take().unwrap_or_default().to_owned()
    }

    fn picture(&mut self, address: &str, words: &str, size: &Size) -> String {
        if address.starts_with("//") {
            return self.picture(&format!("https:{address}"), words, size);
        }

        let attribute =
            |name: &str, length: &Option<String>| length.as_ref().map(|length| format!(" {name}=\"{length}\""));
        // With both, a narrow column would distort it.
        let size = attribute("width", &size.width).or(attribute("height", &size.height)).unwrap_or_default();
        let name = decoded(address.rsplit(['/', '\\']).next().unwrap_or(address));
        let description = escape(if words.is_empty() { &name } else { words });

        if address.starts_with("data:image/") {
            format!("<img src=\"{}\" alt=\"{}\"{size}>", escape(address), escape(words))
        } else if is_on_the_web(address) && self.link_end.is_some() {
            description
        } else if is_on_the_web(address) {
            // The page requests nothing from another host by itself.
            format!("<span class=\"own-lost\">Picture on another site: {}{description}</a></span>", web_link(address))
        } else {
            self.refer(Reference::Picture(address.to_owned()));
            match self.library.picture(self.path, address) {
                Some(path) => format!("<img {PICTURE}=\"{}\" alt=\"{description}\"{size}>", escape(path)),
                None => format!("<span class=\"own-lost\">Missing picture: {description}</span>"),
            }
        }
    }
}
