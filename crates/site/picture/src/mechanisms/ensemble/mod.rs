//! The picture of the objects that a lesson names.

mod blocks;
mod caption;
mod layout;
mod lines;
mod places;
mod plan;
#[cfg(test)]
mod tests;
mod text;

pub(crate) use caption::{caption, plural};

use super::canvas::{Canvas, Style, Tone};
use super::figure::Pane;
use super::named::Named;
use crate::layout::Rect;
use crate::objects::look::Mark;
use blocks::{Block, Blocks};
use layout::Layout;
use lesson::spotlight::Target;
use page::cluster::Known;
use places::Places;
use plan::Plan;
use protocol::mechanisms::{Ensemble, Item, Query};
use protocol::objects::Health;
use text::Text;

/// The room for the ring of a highlighted part, and for a line around a column.
const RING: f32 = 3.0;

/// How the objects were drawn at one time.
#[derive(Clone, Default)]
struct Arrangement {
    plan: Option<Plan>,
    places: Places,
}

/// Draws one subject again and again, and moves as little of it as it can.
#[derive(Default)]
pub(super) struct Stage {
    latest: Arrangement,
    /// The arrangement before your latest change, and the time of that change.
    before: Arrangement,
    changed_at: Option<u64>,
}

impl Stage {
    /// Returns the drawing with its scale.
    pub fn draw(
        &mut self,
        ensemble: &Ensemble,
        known: &Known,
        query: &Query,
        focus: &[Target],
        pane: Pane,
    ) -> (Canvas, f32) {
        if self.changed_at != ensemble.changed_at {
            self.changed_at = ensemble.changed_at;
            self.before = self.latest.clone();
        }

        // A rollout needs more room for a while. It keeps that until it is over, so that the picture does not pulse.
        let is_busy = ensemble.items.iter().any(|item| item.health == Health::Busy);
        let held = if is_busy && self.before.plan.is_some() { self.latest.plan } else { self.before.plan };

        // Deleted objects only get room that is left over. The caption names them in any case.
        let mut existing = ensemble.clone();
        existing.items.retain(|item| !item.is_deleted);
        let needed = if existing.items.is_empty() { ensemble } else { &existing };
        let plan = Plan::choose(needed, query, pane, held);
        let shown = if plan.shows_all() && plan.fits(ensemble, query, pane) { ensemble } else { needed };

        let blocks = Blocks::of(shown, query, plan.limits);
        let texts = text::of(&blocks, plan.format);
        let layout = Layout { blocks: &blocks, texts: &texts, grid: plan.grid, format: plan.format };
        let (size, room) = (layout.size(), pane.room(plan.scale));
        let room = (room.0.max(size.0 + 2.0 * RING), room.1.max(size.1 + 2.0 * RING));

        let nowhere = Places::new();
        let before = if self.before.plan == Some(plan) { &self.before.places } else { &nowhere };
        let places = places::arrange(&layout, room, before);
        self.latest = Arrangement { plan: Some(plan), places: places::by_subject(&blocks, &places) };

        let mut canvas = Canvas::sized(room.0, room.1);
        let highlighted = blocks.highlighted(focus);
        for (index, text) in texts.iter().enumerate() {
            draw_block(&mut canvas, &blocks.all[index], text, places[index], highlighted.contains(&index));
            if let Some((x, y)) = text.sign {
                canvas.sign(&named(blocks.all[index].item, known), (places[index].x + x, places[index].y + y));
            }
        }
        lines::draw(&mut canvas, &blocks, &places);
        (canvas, plan.scale)
    }
}

fn named(item: &Item, known: &Known) -> Named {
    let mark = match known.pod(&item.subject.namespace, &item.subject.name) {
        _ if item.is_deleted => Mark::Missing,
        Some(pod) => Mark::of_pod(pod),
        None => Mark::of_health(item.health),
    };
    Named { mark: (item.subject.kind == "Pod").then_some(mark), ..Named::of(&item.subject) }
}

fn draw_block(canvas: &mut Canvas, block: &Block, text: &Text, place: Rect, is_highlighted: bool) {
    let tone = match block.item.health {
        _ if block.is_match == Some(false) || block.item.is_deleted => Tone::Idle,
        Health::Good | Health::Idle => Tone::Plain,
        health => text::tone(health),
    };

    let shape = match block.item.subject.kind.as_str() {
        _ if block.is_fold() => "pile",
        _ if block.item.is_deleted => "gap",
        "Node" | "Namespace" => "ground",
        _ if blocks::is_workload(block.item) => "frame",
        "Service" | "EndpointSlice" | "Ingress" | "Gateway" | "HTTPRoute" | "GRPCRoute" if tone == Tone::Plain => {
            "door"
        }
        _ => "card",
    };
    canvas.rect(shape, tone, place, 10.0);
    if is_highlighted && !block.item.is_deleted {
        canvas.rect("ring", tone, place, 10.0);
    }

    // The rest of a frame belongs to what it holds.
    canvas.button(&block.item.subject, if block.is_frame() { Rect { h: text.size.1 - 2.0, ..place } } else { place });

    for ((x, y), style, words) in &text.pieces {
        let at = (place.x + x, place.y + y);
        if let Style::Tag(tone) = style {
            canvas.tag(*tone, at, words);
        } else {
            canvas.text(*style, at, words);
        }
    }
}
