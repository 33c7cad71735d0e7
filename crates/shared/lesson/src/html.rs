//! Renders blocks as static HTML for the prerendered pages. Every string is escaped; all tags come from this file
//! and from the renderer of figures.

use std::cell::RefCell;
use std::ops::Range;

use crate::block::{Align, Block, Choice, Inline, Prediction, Quiz, Run, Target};
use crate::data::{Answer, Html, ISLAND, Island, PageData, Question, QuizData, RunBlock, RunWorld, SectionData};
use crate::figure;
use crate::glossary::Glossary;
use crate::lab::Move;
use crate::note::Note;
use crate::overview::Section;
use crate::{step, wrapping};

/// The parts of the site's configuration that the renderer needs.
pub struct Context<'a> {
    /// The base path of the site, which begins and ends with a slash.
    pub base: &'a str,
    pub glossary: &'a Glossary,
    opens_new_tabs: bool,
    /// Those rendered so far; `None` unless it renders a whole page.
    islands: Option<RefCell<Vec<Island>>>,
}

impl<'a> Context<'a> {
    /// Renders pieces of text, which have no islands.
    pub fn new(base: &'a str, glossary: &'a Glossary) -> Self {
        Self { base, glossary, opens_new_tabs: false, islands: None }
    }

    /// Makes links to other sites open a new tab.
    pub fn with_new_tabs(self) -> Self {
        Self { opens_new_tabs: true, ..self }
    }

    /// Renders one page, and collects its islands for [`Self::finish`].
    pub fn for_page(&self) -> Self {
        Self { islands: Some(RefCell::default()), ..*self }
    }

    /// Adds an island to the page. Returns the attribute for its element, with a space before it.
    pub fn island(&self, island: Island) -> String {
        let Some(mut islands) = self.islands.as_ref().map(RefCell::borrow_mut) else { return String::new() };
        islands.push(island);
        format!(" {ISLAND}=\"{}\"", islands.len() - 1)
    }

    /// Renders a piece of text that the site shows on its own. It only ends with data if it has islands.
    pub(crate) fn piece(&self, render: impl FnOnce(&Self) -> Html) -> Html {
        let context = self.for_page();
        let html = render(&context);
        let has_islands = context.islands.as_ref().is_some_and(|islands| !islands.borrow().is_empty());
        if has_islands { context.finish(html, PageData::default()) } else { html }
    }

    /// Ends the page with its data, to which it adds the islands.
    pub fn finish(self, html: Html, data: PageData) -> Html {
        let islands = self.islands.unwrap_or_default().into_inner();
        html + &PageData { islands, ..data }.to_block()
    }
}

/// Renders blocks.
pub fn blocks(context: &Context<'_>, blocks: &[Block]) -> String {
    let mut out = String::new();
    for block in blocks {
        write_block(context, &mut out, block);
    }
    out
}

/// Renders the body of a note. An empty element stands where each of its former ids leads.
pub fn body(context: &Context<'_>, note: &Note) -> String {
    passage(context, note, 0..note.body.len())
}

/// The same for the blocks at these positions.
pub fn passage(context: &Context<'_>, note: &Note, positions: Range<usize>) -> String {
    let former = |heading: Option<&String>| -> String {
        let ids = note.former_ids.iter().filter(|former| former.heading.as_ref() == heading);
        ids.map(|former| format!("<span id=\"{}\"></span>", escape(&former.id))).collect()
    };
    let mut out = if positions.start == 0 { former(None) } else { String::new() };
    out.push_str("<div class=\"prose\">");
    for block in &note.body[positions] {
        match block {
            Block::Heading { level, id, text } => {
                let section = note.sections.iter().find(|section| section.heading == *id);
                let attributes = section.map(|section| section_attributes(context, section)).unwrap_or_default();
                write_heading(&mut out, *level, id, &attributes, &(former(Some(id)) + &inlines(context, text)));
            }
            block => write_block(context, &mut out, block),
        }
    }
    out + "</div>"
}

/// The parts are in the markup too, for clicks on the poster before the site's code has loaded.
fn section_attributes(context: &Context<'_>, section: &Section) -> String {
    let data = SectionData { spotlight: section.spotlight(), parts: section.parts.clone() };
    format!("{} data-parts=\"{}\"", context.island(Island::Section(data)), escape(&section.parts.join(" ")))
}

/// Renders the solution of a lab: the commands, and the buttons on the diagram.
pub fn solution(moves: &[Move]) -> String {
    let step = |step: &Move| match step {
        Move::Commands(text) => format!("<figure class=\"typed\"><pre><code>{}</code></pre></figure>", escape(text)),
        Move::Press { component, fault } => {
            let words = Move::press_words(component, *fault);
            format!("<p class=\"pressed\">In the diagram: <strong>{}</strong></p>", escape(&words))
        }
    };
    moves.iter().map(step).collect()
}

/// Renders spans.
pub fn inlines(context: &Context<'_>, spans: &[Inline]) -> String {
    let mut out = String::new();
    write_inlines(context, &mut out, spans);
    out
}

/// Escapes text for use in HTML text and attribute values.
pub fn escape(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '&' => out.push_str("&amp;"),
            '<' => out.push_str("&lt;"),
            '>' => out.push_str("&gt;"),
            '"' => out.push_str("&quot;"),
            '\'' => out.push_str("&#39;"),
            c => out.push(c),
        }
    }
    out
}

/// The address of a link's target, under the site's base path.
pub fn href(base: &str, target: &Target) -> String {
    match target {
        Target::Term(id) => format!("{base}glossary#{id}"),
        Target::Component(id) => format!("{base}cluster#{id}"),
        Target::Note { slug, heading: None } => format!("{base}notes/{slug}"),
        Target::Note { slug, heading: Some(heading) } => format!("{base}notes/{slug}#{heading}"),
        Target::Lab(slug) => format!("{base}labs/{slug}"),
        Target::Heading(id) => format!("#{id}"),
        Target::External(url) => url.clone(),
    }
}

fn write_block(context: &Context<'_>, out: &mut String, block: &Block) {
    match block {
        Block::Heading { level, id, text } => write_heading(out, *level, id, "", &inlines(context, text)),
        Block::Paragraph(spans) => wrap(out, "p", |out| write_inlines(context, out, spans)),
        Block::List { start, items } => write_list(context, out, *start, items),
        Block::Table { align, head, rows } => write_table(context, out, align, head, rows),
        Block::Code { language, text } if language == "sh" => {
            out.push_str(&format!("<div class=\"commands\">{}</div>\n", commands(text)));
        }
        Block::Code { language, text } => {
            out.push_str(&format!("<pre class=\"code\" data-language=\"{}\"><code>", escape(language)));
            out.push_str(&escape(text));
            out.push_str("</code></pre>\n");
        }
        Block::Run(run) => write_run(context, out, run),
        Block::Step(step) => out.push_str(&step::html::render(context, step)),
        Block::Proof(_) => {}
        Block::Quiz(quiz) => write_quiz(context, out, quiz),
        Block::Callout { kind, body } => {
            let label = kind.label();
            out.push_str(&format!("<aside class=\"callout {}\"><p class=\"label\">{label}</p>", label.to_lowercase()));
            out.push_str(&blocks(context, body));
            out.push_str("</aside>\n");
        }
        Block::Quote(body) => wrap(out, "blockquote", |out| out.push_str(&blocks(context, body))),
        Block::Rule => out.push_str("<hr>\n"),
        Block::Figure(drawing) => {
            let captions: Vec<String> = drawing.captions.iter().map(|caption| inlines(context, caption)).collect();
            figure::write(out, drawing, &captions);
        }
        Block::Question { name, .. } => out.push_str(&format!(
            "<div class=\"question-place\"{}><a class=\"signpost\" href=\"{}questions#{}\">\
             <span class=\"direction\">Test yourself</span><span>Answer a question with the picture</span></a></div>\n",
            context.island(Island::Question(name.clone())),
            context.base,
            escape(name)
        )),
        Block::Scene(block) => crate::scene::html::write(context, out, block),
        Block::Live(crate::Live { inside: Some(target), caption, .. }) => out.push_str(&format!(
            "<figure class=\"live live-inside\"><div{}></div>\
             <figcaption><b>Live.</b> {}</figcaption></figure>\n",
            context.island(Island::Inside(target.clone())),
            inlines(context, caption)
        )),
        Block::Live(live) => {
            let objects: Vec<String> = live.objects.iter().map(|one| format!("{}/{}", one.kind, one.name)).collect();
            out.push_str(&format!(
                "<figure class=\"live\"><div class=\"object-pane\"{}></div>\
                 <figcaption><b>Live.</b> {}</figcaption></figure>\n",
                context.island(Island::Objects(objects)),
                inlines(context, &live.caption)
            ));
        }
    }
}

fn write_heading(out: &mut String, level: u8, id: &str, attributes: &str, html: &str) {
    let level = level.clamp(1, 6);
    out.push_str(&format!("<h{level} id=\"{}\"{attributes}>{html}</h{level}>\n", escape(id)));
}

/// Each line is an element, so that a long one can wrap with an indent.
pub(crate) fn commands(script: &str) -> String {
    // Browsers break a line after a hyphen, and a reader would type a space there.
    let word = |piece: &str| match piece.split_at(piece.trim_end().len()) {
        (word, space) if word.len() > 1 && word.contains('-') => format!("<span>{}</span>{space}", escape(word)),
        _ => escape(piece),
    };
    let line = |line: &str| format!("<span>{}</span>", line.split_inclusive(' ').map(word).collect::<String>());
    let lines: String = script.split_inclusive('\n').map(line).collect();
    format!("<pre class=\"script\"><code>{lines}</code></pre>")
}

fn write_list(context: &Context<'_>, out: &mut String, start: Option<u64>, items: &[Vec<Block>]) {
    let tag = if start.is_some() { "ol" } else { "ul" };
    match start {
        Some(n) if n != 1 => out.push_str(&format!("<ol start=\"{n}\">")),
        _ => out.push_str(&format!("<{tag}>")),
    }
    for item in items {
        out.push_str("<li>");
        match item.as_slice() {
            [Block::Paragraph(spans)] => write_inlines(context, out, spans),
            item => out.push_str(&blocks(context, item)),
        }
        out.push_str("</li>");
    }
    out.push_str(&format!("</{tag}>\n"));
}

fn write_table(
    context: &Context<'_>,
    out: &mut String,
    align: &[Align],
    head: &[Vec<Inline>],
    rows: &[Vec<Vec<Inline>>],
) {
    let row = |out: &mut String, tag: &str, cells: &[Vec<Inline>]| {
        out.push_str("<tr>");
        for (i, cell) in cells.iter().enumerate() {
            let class = match align.get(i) {
                Some(Align::Left) => " class=\"left\"",
                Some(Align::Center) => " class=\"center\"",
                Some(Align::Right) => " class=\"right\"",
                _ => "",
            };
            // An empty header cell is not a header, such as the corner of a table whose rows have names.
            let tag = if cell.is_empty() { "td" } else { tag };
            out.push_str(&format!("<{tag}{class}>"));
            write_inlines(context, out, cell);
            out.push_str(&format!("</{tag}>"));
        }
        out.push_str("</tr>");
    };
    out.push_str("<div class=\"table\"><table><thead>");
    row(out, "th", head);
    out.push_str("</thead><tbody>");
    for cells in rows {
        row(out, "td", cells);
    }
    out.push_str("</tbody></table></div>\n");
}

fn write_run(context: &Context<'_>, out: &mut String, run: &Run) {
    let island = context.island(Island::Run(run_block(run)));
    out.push_str(&format!("<figure class=\"run\"{island}>{}", commands(&run.script)));
    if let (Some(prediction), Some(expect)) = (&run.prediction, &run.expect) {
        let choice = |(text, _): &(String, bool)| format!("<li>{}</li>", escape(text));
        out.push_str(&format!(
            "<div class=\"predict\"><p>{}</p><ul>{}</ul></div><details class=\"outcome\"><summary>It prints</summary><pre \
             class=\"expect\"><samp>{}</samp></pre></details>",
            escape(&prediction.question),
            prediction.choices.iter().map(choice).collect::<String>(),
            escape(expect)
        ));
    } else if let Some(expect) = &run.expect {
        out.push_str("<figcaption>It prints</figcaption><pre class=\"expect\"><samp>");
        out.push_str(&escape(expect));
        out.push_str("</samp></pre>");
    }
    if let Some(clean_up) = &run.clean_up {
        out.push_str(&format!("<div class=\"clean-up\">{}</div>", commands(clean_up)));
    }
    out.push_str("</figure>\n");
}

pub(crate) fn run_block(run: &Run) -> RunBlock {
    let world = match run.kubernetes {
        None => RunWorld::Etcd,
        Some(_) if run.with_pods => RunWorld::Web,
        Some(nodes) if nodes.is_highly_available() => RunWorld::HighlyAvailable,
        Some(_) => RunWorld::Kubernetes,
    };
    let answer =
        |(text, is_right): &(String, bool)| Answer { text: escape(text), is_right: *is_right, feedback: Html::new() };
    let question = |prediction: &Prediction| Question {
        text: escape(&prediction.question),
        choices: prediction.choices.iter().map(answer).collect(),
    };

    RunBlock {
        script: run.script.clone(),
        expected: run.expect.clone(),
        clean_up: run.clean_up.clone(),
        world,
        prediction: run.prediction.as_ref().filter(|_| run.expect.is_some()).map(question),
    }
}

/// The question of a quiz, as the site asks it.
pub(crate) fn question_data(context: &Context<'_>, quiz: &Quiz) -> Question {
    let answer = |choice: &Choice| Answer {
        text: inlines(context, &choice.text),
        is_right: choice.right,
        feedback: inlines(context, &choice.feedback),
    };
    Question { text: inlines(context, &quiz.question), choices: quiz.choices.iter().map(answer).collect() }
}

fn write_quiz(context: &Context<'_>, out: &mut String, quiz: &Quiz) {
    let explanation = inlines(context, &quiz.explanation);
    let data = QuizData { id: quiz.id, question: question_data(context, quiz), explanation };
    out.push_str(&format!("<section class=\"quiz\"{}>", context.island(Island::Quiz(data))));
    wrap(out, "p", |out| write_inlines(context, out, &quiz.question));
    out.push_str("<ul>");
    for Choice { text, .. } in &quiz.choices {
        wrap(out, "li", |out| write_inlines(context, out, text));
    }
    out.push_str("</ul><details><summary>Answer</summary><ul>");
    for Choice { text, .. } in quiz.choices.iter().filter(|c| c.right) {
        wrap(out, "li", |out| write_inlines(context, out, text));
    }
    out.push_str("</ul>");
    wrap(out, "p", |out| write_inlines(context, out, &quiz.explanation));
    out.push_str("</details></section>\n");
}

fn write_inlines(context: &Context<'_>, out: &mut String, spans: &[Inline]) {
    for span in spans {
        match span {
            Inline::Text(text) => out.push_str(&escape(text)),
            Inline::Code(text) => out.push_str(&format!("<code>{}</code>", wrapping::to_html(text))),
            Inline::Emphasis(inner) => out.push_str(&format!("<em>{}</em>", inlines(context, inner))),
            Inline::Strong(inner) => out.push_str(&format!("<strong>{}</strong>", inlines(context, inner))),
            Inline::Link { target, text } => write_link(context, out, target, &inlines(context, text)),
            Inline::LineBreak => out.push_str("<br>"),
        }
    }
}

fn write_link(context: &Context<'_>, out: &mut String, target: &Target, text: &str) {
    let address = escape(&href(context.base, target));
    match target {
        // Without the page's script, the term cannot be opened: the sentence is the tooltip.
        Target::Term(id) => {
            let sentence = context.glossary.terms.get(id).map_or("", |t| t.sentence.as_str());
            out.push_str(&format!("<dfn class=\"term\" title=\"{}\">{text}</dfn>", escape(sentence)));
        }
        Target::Component(id) => {
            let id = escape(id);
            out.push_str(&format!("<a class=\"component\" data-component=\"{id}\" href=\"{address}\">{text}</a>"));
        }
        Target::External(_) => {
            let tab = if context.opens_new_tabs { " target=\"_blank\"" } else { "" };
            out.push_str(&format!("<a{tab} href=\"{address}\" rel=\"noopener\">{text}</a>"));
        }
        _ => out.push_str(&format!("<a href=\"{address}\">{text}</a>")),
    }
}

fn wrap(out: &mut String, tag: &str, inner: impl FnOnce(&mut String)) {
    out.push_str(&format!("<{tag}>"));
    inner(out);
    out.push_str(&format!("</{tag}>\n"));
}
