//! Extracts plain text from blocks: for search, heading ids and descriptions.

use crate::block::{Block, Inline};

/// The text of a file without a byte order mark, and with `\n` for each of the line ends `\r\n` and `\r`.
pub fn unix_text(text: &str) -> String {
    text.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n")
}

/// The text of spans without their styling.
pub fn inline_text(spans: &[Inline]) -> String {
    let mut out = String::new();
    push_inlines(&mut out, spans);
    out
}

/// The text of one block. Cells and items are separated by spaces; lines of code are kept.
pub fn block_text(block: &Block) -> String {
    let mut out = String::new();
    push_block(&mut out, block);
    out.trim_end().to_string()
}

/// The text of a page, one block per line.
pub fn plain_text(blocks: &[Block]) -> String {
    let mut out = String::new();
    push_blocks(&mut out, blocks);
    out.trim_end().to_string()
}

/// Lower-case letters and digits with single hyphens between them, for ids and addresses: "What breaks?" →
/// `what-breaks`.
pub fn slugify(text: &str) -> String {
    let mut out = String::new();
    for c in text.chars().flat_map(char::to_lowercase) {
        if c.is_alphanumeric() {
            out.push(c);
        } else if !out.is_empty() && !out.ends_with('-') {
            out.push('-');
        }
    }
    out.truncate(out.trim_end_matches('-').len());
    out
}

fn push_inlines(out: &mut String, spans: &[Inline]) {
    for span in spans {
        match span {
            Inline::Text(t) | Inline::Code(t) => out.push_str(t),
            Inline::Emphasis(s) | Inline::Strong(s) | Inline::Link { text: s, .. } => push_inlines(out, s),
            Inline::LineBreak => out.push(' '),
        }
    }
}

fn push_blocks(out: &mut String, blocks: &[Block]) {
    for block in blocks {
        push_block(out, block);
        if !out.ends_with('\n') {
            out.push('\n');
        }
    }
}

fn push_block(out: &mut String, block: &Block) {
    match block {
        Block::Heading { text, .. } | Block::Paragraph(text) => push_inlines(out, text),
        Block::List { items, .. } => items.iter().for_each(|item| push_blocks(out, item)),
        Block::Table { head, rows, .. } => {
            for row in std::iter::once(head).chain(rows) {
                for cell in row {
                    push_inlines(out, cell);
                    out.push(' ');
                }
                out.push('\n');
            }
        }
        Block::Code { text, .. } => out.push_str(text),
        Block::Run(run) => out.push_str(&run.script),
        // The answers are omitted, so that a search does not reveal them.
        Block::Quiz(quiz) => push_inlines(out, &quiz.question),
        Block::Callout { body, .. } | Block::Quote(body) => push_blocks(out, body),
        Block::Figure(figure) => {
            for caption in &figure.captions {
                push_inlines(out, caption);
                out.push('\n');
            }
        }
        Block::Live(live) => push_inlines(out, &live.caption),
        Block::Scene(block) => {
            for spans in [&block.task, &block.caption] {
                push_inlines(out, spans);
                out.push('\n');
            }
            out.extend(block.scene.scripts().flat_map(|script| [script, "\n"]));
            push_blocks(out, &block.result);
        }
        Block::Step(step) => {
            let mut text = inline_text(&step.title) + "\n";
            push_blocks(&mut text, &step.text);
            text.extend(step.task.scripts().flat_map(|script| [script, "\n"]));
            push_blocks(&mut text, &step.result);
            out.push_str(&step.task.values(0).map(|values| values.fill(&text)).unwrap_or(text));
        }
        Block::Rule | Block::Proof(_) | Block::Question { .. } => {}
    }
}
