//! The power switch before the name of a node. A node that is too small for one has it in its panel.

use super::layout::{Look, Picture, Rect};
use super::shapes::{path_at, rect};
use crate::{
    element::el,
    press::{Control, Node},
};
use page::cluster::Known;
use protocol::Part;

const WIDTH: f32 = 24.0;
/// The width of the shortest line that has room for a switch, a name and a status.
const TITLE_MIN: f32 = 150.0;
/// On a phone, a short name and a short status are enough.
const STATUS_MIN: f32 = 48.0;
const ICON: &str = "M0-6v5.5M3.3-3.6a5 5 0 1 1-6.6 0";

pub fn place(picture: &mut Picture) {
    for placed in &mut picture.placed {
        if let (Part::Node(name), Look::Node(title)) = (&placed.part, &mut placed.look)
            && (title.w >= TITLE_MIN || super::labels::letters(title.w - WIDTH - STATUS_MIN) >= placed.label.len())
        {
            picture.switches.push((name.clone(), Rect { w: WIDTH, ..*title }));
            title.x += WIDTH;
            title.w -= WIDTH;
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
