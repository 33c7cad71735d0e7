//! Keeps the boxes where they were before your latest change, as long as the pane has room for that.

use super::RING;
use super::blocks::Blocks;
use super::layout::Layout;
use crate::layout::{Point, Rect};
use protocol::Subject;
use std::collections::BTreeMap;

pub type Places = BTreeMap<Subject, Rect>;

/// The place of each block in a `room`. Whatever has to move goes to the middle.
pub fn arrange(layout: &Layout, room: Point, before: &Places) -> Vec<Rect> {
    let blocks = layout.blocks;
    let earlier: Vec<Option<Rect>> = blocks.all.iter().map(|block| before.get(&block.item.subject).copied()).collect();
    let pairs = earlier.iter().zip(layout.places((0.0, 0.0)));
    let (across, down): (Vec<f32>, Vec<f32>) =
        pairs.filter_map(|(old, new)| old.map(|old| (old.x - new.x, old.y - new.y))).unzip();

    let (width, height) = layout.size();
    let corner = (offset(&across, room.0 - width), offset(&down, room.1 - height));
    let mut places = layout.places(corner);

    // A single card, such as a Service, need not follow the middle of a list that grows.
    let whole = Rect::new(corner.0, corner.1, width, height).inset(-RING);
    for column in &blocks.columns {
        if let [only] = column.blocks[..]
            && !blocks.all[only].is_frame()
            && let Some(old) = earlier[only].filter(|old| is_near(old.x, places[only].x))
            && whole.contains(Rect { y: old.y, ..places[only] })
        {
            places[only].y = old.y;
        }
    }
    places
}

pub fn by_subject(blocks: &Blocks, places: &[Rect]) -> Places {
    blocks.all.iter().map(|block| block.item.subject.clone()).zip(places.iter().copied()).collect()
}

/// Of the offsets that would each keep one block in its place, the one that keeps the most.
fn offset(wishes: &[f32], spare: f32) -> f32 {
    let support = |wish: &f32| wishes.iter().filter(|other| is_near(**other, *wish)).count();
    let best = wishes.iter().copied().rev().max_by_key(support);
    best.filter(|wish| (RING..=spare - RING).contains(wish)).unwrap_or(spare / 2.0)
}

fn is_near(one: f32, other: f32) -> bool {
    (one - other).abs() < 0.5
}
