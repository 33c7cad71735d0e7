//! Finds the blocks of a page that may be meant as commands, but do not run because they have no language.

use crate::blocks::{self, Item, Role};
use crate::markdown::{self, INDENTED, Piece};

/// The first lines of such blocks: all indented ones, and the fenced ones that begin with a tool of Kubernetes or etcd.
pub fn unmarked_blocks(text: &str) -> Vec<usize> {
    let pieces = markdown::pieces(&lesson::unix_text(text), 1);
    let (places, items) = markdown::items(&pieces);

    let mut lines = Vec::new();
    let mut is_skipped = false;
    for ((item, role), place) in items.iter().zip(blocks::roles(&items)).zip(places) {
        match item {
            Item::Comment(comment) => {
                is_skipped |= blocks::instruction(comment).is_some_and(|(word, _)| word == "skip")
            }
            Item::Code { info, text, line } => {
                let has_mark = matches!(&pieces[place].1, Piece::Code(code) if code.mark.is_some());
                let is_ignored = !std::mem::take(&mut is_skipped) && role == Role::Nothing && !has_mark;
                if is_ignored && (info == INDENTED || info.is_empty() && blocks::begins_with_command(text)) {
                    lines.push(*line);
                }
            }
            Item::Heading | Item::Prose(_) => {}
        }
    }
    lines
}
