//! Lays out a page as lines of text, for a terminal.

use super::html::{Piece, is_in};

/// The elements that begin and end a line.
const BLOCKS: &str = "address article blockquote br center dd div dt footer form h1 h2 h3 h4 h5 h6 header hr li main nav p pre \
    section tr";

/// The lines of a page, with at most `columns` characters each, and without control characters.
pub fn lines(pieces: &[Piece], columns: usize) -> Vec<String> {
    let (mut text, mut preformatted) = (String::new(), 0_usize);
    for piece in pieces {
        match piece {
            Piece::Open(tag) | Piece::Close(tag) => {
                if tag == "pre" {
                    preformatted = preformatted.saturating_add_signed(if let Piece::Open(_) = piece { 1 } else { -1 });
                }
                if is_in(BLOCKS, tag) && !text.is_empty() && !text.ends_with('\n') {
                    text.push('\n');
                } else if is_in("td th", tag) && !text.ends_with([' ', '\n']) {
                    text.push(' ');
                }
            }
            Piece::Text(more) if preformatted > 0 => text.push_str(&more.replace('\t', "    ")),
            Piece::Text(more) => {
                for next in more.chars() {
                    if !next.is_ascii_whitespace() {
                        text.push(next);
                    } else if !text.is_empty() && !text.ends_with([' ', '\n']) {
                        text.push(' ');
                    }
                }
            }
            Piece::Attribute(..) | Piece::Style(_) => {}
        }
    }
    text.lines().flat_map(|line| wrapped(line.trim_end(), columns.max(1))).collect()
}

fn wrapped(line: &str, columns: usize) -> Vec<String> {
    let all: Vec<char> = line.chars().filter(|next| !next.is_control()).collect();
    let (mut lines, mut rest) = (Vec::new(), &all[..]);
    while rest.len() > columns {
        let blank = rest[..=columns].iter().rposition(|next| *next == ' ');
        lines.push(rest[..blank.unwrap_or(columns)].iter().collect());
        rest = &rest[blank.map_or(columns, |at| at + 1)..];
    }
    lines.push(rest.iter().collect());
    lines
}
