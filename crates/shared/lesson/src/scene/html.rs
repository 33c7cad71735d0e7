//! A scene as it shows before its code has loaded, in print and without scripts.

use protocol::objects::Packed;

use super::{Control, ControlKind, Scene, SceneBlock};
use crate::data::Island;
use crate::html::{Context, blocks, escape, inlines};

/// What the markers for pictures begin with.
pub const STILL: &str = "<!--still ";

/// The comment that a release build replaces with the picture of a scene. Scenes that look the same share it.
pub fn still_marker(scene: &Scene) -> String {
    format!("{STILL}{:x}-->", fnv1a::Fnv64::of(&protocol::encode(scene).unwrap_or_default()))
}

pub(crate) fn write(context: &Context<'_>, out: &mut String, block: &SceneBlock) {
    let scene = &block.scene;
    let island = context.island(Island::Scene(Packed::of(scene)));
    let controls: String = scene.controls.iter().map(control).collect();

    out.push_str(&format!("<figure class=\"scene-box\" id=\"scene-{}\"{island}>", scene.id));
    if !block.task.is_empty() {
        out.push_str(&format!("<p class=\"scene-task\"><b>Goal:</b> {}</p>", inlines(context, &block.task)));
    }
    out.push_str(&format!("<fieldset class=\"scene-controls scene-poster\" disabled>{controls}</fieldset>"));
    out.push_str(&format!("<div class=\"scene-still\" translate=\"no\">{}</div>", still_marker(scene)));
    if !block.result.is_empty() {
        out.push_str(&format!("<div class=\"scene-result\">{}</div>", blocks(context, &block.result)));
    }
    out.push_str(&format!("<figcaption>{}</figcaption></figure>\n", inlines(context, &block.caption)));
}

/// It has the markup of the live one in `src/pages/scenes/controls.rs`.
fn control(control: &Control) -> String {
    let (label, start) = (escape(&control.label), control.start);
    match control.kind {
        ControlKind::Button => format!("<button type=\"button\" class=\"button\">{label}</button>"),
        ControlKind::Switch => format!(
            "<button type=\"button\" class=\"button scene-switch\" role=\"switch\" aria-checked=\"{}\">{label}</button>",
            start == 1
        ),
        ControlKind::Slider if control.has_names() => {
            let mut buttons = String::new();
            for (index, position) in control.positions.iter().enumerate() {
                let (is_chosen, name) = (index == start, escape(&position.value));
                buttons += &format!("<button type=\"button\" aria-pressed=\"{is_chosen}\">{name}</button>");
            }
            format!("<div class=\"scene-slider scene-names\"><span>{label}</span>{buttons}</div>")
        }
        ControlKind::Slider => format!(
            "<label class=\"scene-slider\"><span>{label}</span><input type=\"range\" max=\"{}\" value=\"{start}\">\
             <b>{}</b></label>",
            control.positions.len() - 1,
            escape(&control.positions[start].value)
        ),
    }
}
