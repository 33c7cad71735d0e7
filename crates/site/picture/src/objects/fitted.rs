//! What a card says on a seat of a given size. Its trouble goes before its other lines.

use super::draw::{FOOT, LINE, PADDING, SPACE, end_width, height, icon_width, trouble_lines};
use super::summary::{Line, Summary};
use crate::labels::{SMALL, STRONG, width};
use crate::layout::Rect;
use protocol::objects::Health;

/// The card without what does not fit. In a single row, its only line is beside its name.
pub fn fitted(summary: &Summary, at: Rect, target: f32) -> Summary {
    let mut card = summary.clone();
    let mut room = at.w - 2.0 * PADDING;
    let beside = room - icon_width(&card) - width(&card.name, STRONG) - SPACE;
    let rows = rows(at, target);

    if rows == 0 {
        card.lines = headline(summary, beside).filter(|_| beside > 60.0).into_iter().collect();
        (card.aside, card.trouble) = Default::default();
        room = beside;
    } else if height(&card, at.w, target) > at.h {
        // In a rollout, the ReplicaSets say more than the cause, which the failing pod has, too.
        let inner = card.lines.iter().filter(|line| line.inner.is_some()).count();
        if inner > 1 && inner >= rows {
            card.lines.drain(..inner - rows);
            card.trouble.clear();
        }
        card.lines.truncate(rows.saturating_sub(trouble_lines(&card, at.w, rows).len()));
    }

    if width(&card.kind, SMALL) > beside || (rows == 0 && !card.lines.is_empty()) {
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

fn shorten(line: &mut Line, room: f32) {
    let label = line.inner.as_ref().map_or(0.0, |(_, label)| width(label, SMALL) + SPACE + 3.0);
    let spare = |line: &Line| room - width(&line.words, STRONG) - end_width(line);
    if spare(line) < label && !line.brief.is_empty() {
        line.words = line.brief.clone();
    }
    if spare(line) < label.min(3.0) {
        line.marks.clear();
    }

    // Of a label, the kind goes first, then the image, and then the revision.
    let spare = spare(line);
    if let Some((_, words)) = line.inner.as_mut().filter(|_| spare < label) {
        let kept = [20.0, 80.0].into_iter().filter(|least| spare > *least).count();
        *words = words.splitn(3, ' ').skip(1).take(kept).collect::<Vec<_>>().join(" ");
    }
}
