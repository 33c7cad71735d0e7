//! What a card says on a seat of a given size. Its trouble goes before its other lines.

use super::draw::{FOOT, LINE, PADDING, SPACE, end_width, height, icon_width, spaced, trouble_lines};
use super::summary::{Line, Summary};
use crate::labels::{SMALL, STRONG, width};
use crate::layout::Rect;
use protocol::objects::Health;

/// The card without what does not fit. In a single row, its only line is beside its name.
pub fn fitted(summary: &Summary, at: Rect, target: f32) -> Summary {
    let mut card = summary.clone();
    let room = at.w - 2.0 * PADDING;
    let mut beside = room - icon_width(&card) - width(&card.name, STRONG) - SPACE;
    let rows = rows(at, target);

    if rows == 0 {
        card.lines = headline(summary, beside).filter(|_| beside > 60.0).into_iter().collect();
        card.trouble.clear();
        if let Some(line) = card.lines.first_mut() {
            shorten(line, beside);
            beside -= line_width(line);
        }
        for words in [&mut card.kind, &mut card.aside] {
            beside -= width(words, SMALL) + SPACE;
            if beside < 0.0 {
                words.clear();
            }
        }
        return card;
    }

    if height(&card, at.w, target) > at.h {
        // In a rollout, the ReplicaSets keep their rows, and the cause moves up beside the name.
        let inner = card.lines.iter().filter(|line| line.inner.is_some()).count();
        if inner > 1 && inner >= rows {
            card.lines.drain(..inner - rows);
            if !card.trouble.is_empty() {
                (card.kind, card.aside) = (String::new(), std::mem::take(&mut card.trouble));
            }
        }
        card.lines.truncate(rows.saturating_sub(trouble_lines(&card, at.w, rows).len()));
    }

    // What a line would lose gets a row of its own, if one is left.
    if card.lines.len() + trouble_lines(&card, at.w, rows).len() < rows
        && let Some(line) = card.lines.first_mut().filter(|line| line_width(line) > room && !line.brief.is_empty())
        && let Some(start) = line.words.strip_suffix(&format!(" {}", line.brief))
    {
        let start = Line::new(start.to_owned(), line.health);
        line.words = line.brief.clone();
        card.lines.insert(0, start);
    }

    if width(&card.kind, SMALL) > beside {
        card.kind.clear();
    }
    if width(&card.kind, SMALL) + width(&card.aside, SMALL).min(100.0) > beside {
        card.aside.clear();
    }
    card.lines.iter_mut().for_each(|line| shorten(line, room));
    card
}

/// The number of lines that fit below the title.
pub fn rows(at: Rect, target: f32) -> usize {
    ((at.h - target + FOOT - 1.0) / LINE) as usize
}

/// The one line that says the most: the trouble, what is changing, or the first.
fn headline(summary: &Summary, room: f32) -> Option<Line> {
    let line = summary.lines.iter().rfind(|line| line.health != Health::Plain).or(summary.lines.first());
    let is_changing = line.is_some_and(|line| line.health != Health::Plain);
    if summary.trouble.is_empty() || (is_changing && width(&summary.trouble, STRONG) > room) {
        return line.cloned();
    }
    let health = if summary.health == Health::Busy { Health::Busy } else { Health::Bad };
    Some(Line { inner: line.and_then(|line| line.inner.clone()), ..Line::new(summary.trouble.clone(), health) })
}

fn line_width(line: &Line) -> f32 {
    let label = line.inner.as_ref().map_or(0.0, |(_, label)| spaced(label, SMALL, SPACE) + 3.0);
    label + width(&line.words, STRONG) + end_width(line)
}

/// Gives up the kind in its label, its long wording, the image, its marks and the revision, until it fits.
fn shorten(line: &mut Line, room: f32) {
    let keep_of_label = |line: &mut Line, first: usize, count: usize| {
        if line_width(line) > room
            && let Some((_, label)) = &mut line.inner
        {
            *label = label.split(' ').skip(first).take(count).collect::<Vec<_>>().join(" ");
        }
    };

    keep_of_label(line, 1, usize::MAX);
    if line_width(line) > room && !line.brief.is_empty() {
        line.words = line.brief.clone();
    }
    keep_of_label(line, 0, 1);
    if line_width(line) > room {
        line.marks.clear();
    }
    keep_of_label(line, 0, 0);
}
