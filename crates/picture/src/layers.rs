//! The layers of the diagram below its pods, as functions of a layout and a scene.

use super::{
    arrows,
    layout::{Look, Picture, tenths},
    outline,
    shapes::{self, rect, text},
    switches,
};
use crate::{element::el, press::Node};
use page::cluster::Scene;

/// Shown in place of the members on a machine without any.
pub const NOBODY: [&str; 2] = ["etcd is not running here yet.", "Start it in the console."];

/// Frames, nodes, arrows and processes, which rarely change.
pub fn structure(picture: &Picture, scene: &Scene) -> Vec<Node> {
    let frames = |are_trays: bool| {
        let frames = picture.frames.iter().filter(|(class, _)| (*class == "tray") == are_trays);
        frames.map(|(class, at)| rect(class, *at, if are_trays { 8.0 } else { 10.0 })).collect::<Vec<_>>()
    };
    let mut fixed = frames(true);
    fixed.extend(picture.captions.iter().map(|(class, at, words)| text(class, *at, words)));
    fixed.extend(picture.outlines.iter().map(outline::draw));
    if let Some((x, y)) = picture.empty {
        let line = |(line, words): (u8, &str)| {
            el("text", "nobody").with("x", &tenths(x)).with("y", &tenths(y + 18.0 * f32::from(line))).text(words)
        };
        fixed.extend((0..).zip(NOBODY).map(line));
    }
    vec![
        el("g", "backdrop").kids(frames(false)),
        el("g", if picture.outlines.is_empty() { "nodes" } else { "nodes among-outlines" }).kids(parts(
            picture,
            scene,
            |look| matches!(look, Look::Node(_) | Look::Tile),
        )),
        el("g", "backdrop").kids(fixed),
        el("g", "edges").kids(picture.edges.iter().map(|edge| arrows::draw(edge, scene)).collect()),
        el("g", "components").kids(parts(picture, scene, |look| matches!(look, Look::Chip | Look::Minor | Look::Hub))),
        el("g", "").kids(picture.switches.iter().map(|switch| switches::draw(switch, &scene.known)).collect()),
    ]
}

/// The etcd members.
pub fn members(picture: &Picture, scene: &Scene) -> Vec<Node> {
    parts(picture, scene, |look| matches!(look, Look::Store | Look::Member))
}

fn parts(picture: &Picture, scene: &Scene, is_wanted: fn(Look) -> bool) -> Vec<Node> {
    picture.placed.iter().filter(|placed| is_wanted(placed.look)).map(|placed| shapes::draw(placed, scene)).collect()
}
