//! The power switch before the name of a node. A node that is too small for one has it in its panel.

use super::labels::{STRONG, width};
use super::layout::{Look, Picture, Rect};
use super::shapes::{path_at, rect};
use crate::{
    element::el,
    press::{Control, Node},
};
use page::cluster::Known;
use protocol::Part;

/// The room that a node's name needs besides its letters, for a short status.
const STATUS_MIN: f32 = 52.0;
const ICON: &str = "M0-6v5.5M3.3-3.6a5 5 0 1 1-6.6 0";

pub fn place(picture: &mut Picture) {
    for placed in &mut picture.placed {
        if let (Part::Node(name), Look::Node(title)) = (&placed.part, &mut placed.look)
            && title.w - title.h - STATUS_MIN >= width(&placed.label, STRONG)
        {
            picture.switches.push((name.clone(), Rect { w: title.h, ..*title }));
            title.x += title.h;
            title.w -= title.h;
        }
    }
}

pub fn draw((node, at): &(String, Rect), known: &Known) -> Node {
    let is_off = known.unpowered.contains(node);
    let label = format!("Switch {node} {}", if is_off { "on" } else { "off" });

    let button = rect("", *at, 7.0).with("role", "button").with("tabindex", "-1").with("aria-label", &label);
    el("g", if is_off { "power is-off" } else { "power" })
        .on_press(Control::Power(node.clone()))
        .kid(button.kid(el("title", "").text(&label)))
        .kid(path_at("", ICON, at.center()))
}
