//! The picture of the objects that a lesson names. To fit its pane, it first gets smaller and denser, then folds
//! long lists, and only then leaves out details. With more columns than a phone has room for, it scrolls.

mod blocks;
mod caption;
mod layout;
mod lines;
#[cfg(test)]
mod tests;
mod text;

pub(super) use caption::{caption, plural};

use super::canvas::{Canvas, Style, Tone};
use super::figure::{LEGIBLE, Pane};
use crate::layout::Rect;
use blocks::{Block, Blocks, Limits};
use layout::{Grid, Layout};
use lesson::spotlight::Target;
use protocol::mechanisms::{Ensemble, Query};
use protocol::objects::Health;
use text::{Format, Text};

/// Each shows less than the one before it.
const LIMITS: [Limits; 12] = [
    Limits { replicas: 12, others: 16, has_details: true },
    Limits { replicas: 8, others: 12, has_details: true },
    Limits { replicas: 6, others: 8, has_details: true },
    Limits { replicas: 4, others: 8, has_details: true },
    Limits { replicas: 3, others: 6, has_details: true },
    Limits { replicas: 2, others: 6, has_details: true },
    Limits { replicas: 1, others: 4, has_details: true },
    Limits { replicas: 4, others: 8, has_details: false },
    Limits { replicas: 2, others: 6, has_details: false },
    Limits { replicas: 1, others: 4, has_details: false },
    Limits { replicas: 1, others: 3, has_details: false },
    Limits { replicas: 1, others: 2, has_details: false },
];
/// The room for the ring of a highlighted part, and for a line around a column.
const RING: f32 = 3.0;

/// One way to draw the objects.
#[derive(Clone, Copy)]
struct Plan {
    limits: Limits,
    format: Format,
    grid: Grid,
    scale: f32,
}

/// Returns the drawing with its scale.
pub(super) fn draw(ensemble: &Ensemble, query: &Query, focus: &[Target], pane: Pane) -> (Canvas, f32) {
    let plan = plan(ensemble, query, pane);
    let blocks = Blocks::of(ensemble, query, plan.limits);
    let texts = text::of(&blocks, plan.format);
    let layout = Layout { blocks: &blocks, texts: &texts, grid: plan.grid, format: plan.format };

    let (width, height) = layout.size();
    let mut canvas = Canvas::sized(width + 2.0 * RING, height + 2.0 * RING);
    let places = layout.places((RING, RING));
    let highlighted = blocks.highlighted(focus);

    for (index, text) in texts.iter().enumerate() {
        draw_block(&mut canvas, &blocks.all[index], text, places[index], highlighted.contains(&index));
    }
    lines::draw(&mut canvas, &blocks, &places);
    (canvas, plan.scale.max(LEGIBLE))
}

/// The largest drawing with the first limits, and the first arrangement of frames, that leave it legible.
fn plan(ensemble: &Ensemble, query: &Query, pane: Pane) -> Plan {
    let mut best = Plan { limits: LIMITS[0], format: Format::ALL[0], grid: Grid { cards: 1, frames: 1 }, scale: 0.0 };

    for limits in LIMITS {
        let blocks = Blocks::of(ensemble, query, limits);
        let settings = Format::ALL.map(|format| (format, text::of(&blocks, format)));

        for frames in Grid::FRAMES {
            for (format, texts) in &settings {
                // Dense cards are a way to fit, and not a way to grow.
                let is_needless = format.is_dense && !best.format.is_dense && best.scale >= 1.0;
                if is_needless || format.is_cramped() && best.scale >= LEGIBLE {
                    break;
                }
                if format.is_cramped() && frames > 1 {
                    break;
                }
                for grid in Grid::CARDS.map(|cards| Grid { cards, frames }) {
                    let (width, height) = Layout { blocks: &blocks, texts, grid, format: *format }.size();
                    let scale = pane.scale_for((width + 2.0 * RING, height + 2.0 * RING));
                    if scale > best.scale {
                        best = Plan { limits, format: *format, grid, scale };
                    }
                }
            }
            if best.scale >= LEGIBLE {
                return best;
            }
        }
    }
    best
}

fn draw_block(canvas: &mut Canvas, block: &Block, text: &Text, place: Rect, is_highlighted: bool) {
    let tone = match block.item.health {
        _ if block.is_match == Some(false) => Tone::Idle,
        Health::Good | Health::Idle => Tone::Plain,
        health => text::tone(health),
    };

    let shape = match block.item.subject.kind.as_str() {
        _ if block.is_fold() => "pile",
        "Node" | "Namespace" => "ground",
        _ if blocks::is_workload(block.item) => "frame",
        "Service" | "EndpointSlice" | "Ingress" | "Gateway" | "HTTPRoute" | "GRPCRoute" if tone == Tone::Plain => {
            "door"
        }
        _ => "card",
    };
    canvas.rect(shape, tone, place, 10.0);
    if is_highlighted {
        canvas.rect("ring", tone, place, 10.0);
    }

    for ((x, y), style, words) in &text.pieces {
        let at = (place.x + x, place.y + y);
        if let Style::Tag(tone) = style {
            canvas.tag(*tone, at, words);
        } else {
            canvas.text(*style, at, words);
        }
    }
}
