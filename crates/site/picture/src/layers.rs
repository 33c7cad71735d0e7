//! The layers of the diagram below its pods, as functions of a layout and a scene.

use super::{
    arrows,
    layout::{Look, Picture},
    outline,
    shapes::{self, rect, text},
    switches,
};
use crate::{element::el, press::Node};
use lesson::spotlight::Spotlight;
use page::cluster::Scene;

/// Frames, nodes, arrows and processes, which rarely change.
pub fn structure(picture: &Picture, scene: &Scene, spotlight: &Spotlight) -> Vec<Node> {
    let frames = |are_trays: bool| {
        let frames = picture.frames.iter().filter(|(class, _)| (*class == "tray") == are_trays);
        frames.map(|(class, at)| rect(class, *at, if are_trays { 9.0 } else { 14.0 })).collect::<Vec<_>>()
    };
    let mut fixed = frames(true);
    fixed.extend(picture.captions.iter().map(|(class, at, words)| text(class, *at, words)));
    fixed.extend(picture.outlines.iter().map(outline::draw));

    let parts = |is_wanted| parts(picture, scene, spotlight, is_wanted);
    let buttons: Vec<Node> = picture.switches.iter().map(|switch| switches::draw(switch, &scene.known)).collect();
    vec![
        el("g", "backdrop").kids(frames(false)),
        el("g", "nodes").kids(parts(|look| matches!(look, Look::Node(_) | Look::Tile))),
        el("g", "backdrop").kids(fixed),
        el("g", "edges").kids(arrows::draw_all(&picture.edges, scene, spotlight)),
        el("g", "components").kids(parts(|look| matches!(look, Look::Chip | Look::Minor | Look::Hub))),
        el("g", "").kids(buttons),
    ]
}

/// The etcd members.
pub fn members(picture: &Picture, scene: &Scene, spotlight: &Spotlight) -> Vec<Node> {
    parts(picture, scene, spotlight, |look| matches!(look, Look::Store | Look::Holder(_)))
}

fn parts(picture: &Picture, scene: &Scene, spotlight: &Spotlight, is_wanted: fn(Look) -> bool) -> Vec<Node> {
    let wanted = picture.placed.iter().filter(|placed| is_wanted(placed.look));
    wanted.map(|placed| shapes::draw(placed, scene, spotlight.is_acting(&placed.part))).collect()
}
