//! Highlights the subject of the diagram, and scrolls a long one to it. [`picture::subject`] and [`picture::camera`]
//! decide how.

use super::draw::Drawing;
use crate::base::dom;
use crate::link::world_link::{DiagramFacet, Known, Narrator};
use leptos::prelude::*;
use lesson::spotlight::{CONTAINERS, Spotlight, named};
use picture::camera::scrolled_to;
use picture::layout::{Point, Rect};
use picture::subject::{Emphasis, Lighting, describe};
use protocol::Part;
use web_sys::Element;

/// The padding of the diagram on each side in the stylesheet, in pixels.
pub const PADDING: f32 = 4.0;

/// Points the camera of one diagram; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Operator {
    world: DiagramFacet,
    /// The piece of a long diagram to which it has scrolled last.
    shot: StoredValue<Option<Rect>>,
    /// What the diagram shows of the subject; `None` if it has drawn none of it.
    pub description: RwSignal<Option<String>>,
}

/// Where the origin of the picture is on the screen, and its pixels for each unit.
#[derive(Clone, Copy)]
struct Placement {
    origin: Point,
    scale: f32,
}

impl Operator {
    pub fn new(world: DiagramFacet) -> Self {
        Self { world, shot: StoredValue::new(None), description: RwSignal::new(None) }
    }

    /// Has the next drawing scroll to its subject again.
    pub fn forget(self) {
        self.shot.set_value(None);
    }

    /// The member that your latest command has called, while the diagram draws that call.
    pub fn called_member(self) -> Option<Part> {
        let call = self.world.inside.direct_call.get()?;
        self.world.shown.draws_call.get().then_some(Part::Member(call.member))
    }

    /// The subject of the diagram. Not reactive.
    pub fn spotlight(self) -> Spotlight {
        match untrack(|| self.called_member()) {
            Some(member) => {
                let cast = self.world.shown.cast.get_untracked();
                Spotlight { acting: Some(member), cast, ..Spotlight::on([Part::Learner]) }
            }
            _ => self.world.shown.subject.get_untracked(),
        }
    }

    /// Whether the diagram shows a step of a story. Not reactive.
    pub fn is_step(self) -> bool {
        self.world.shown.narrator.get_untracked() == Some(Narrator::Player)
    }

    /// Marks the parts of a drawing that has changed, and keeps its subject in view.
    pub fn follow(self, drawing: &Drawing, known: &Known) -> Option<()> {
        let spotlight = self.spotlight();
        let window = drawing.root.parent_element()?.parent_element()?;
        if spotlight.is_whole_cluster() && !is_framed(&window) {
            return None;
        }

        let at = placement(drawing)?;
        let lighting = light(drawing, &spotlight, known, at, self.world.shown.narrator.get_untracked());
        let description = (!lighting.found.is_empty()).then(|| describe(&lighting.found));
        if self.description.get_untracked() != description {
            self.description.set(description);
        }

        let _ = window.toggle_attribute_with_force("data-framed", !lighting.boxes.is_empty());
        if drawing.picture.is_long {
            self.scroll(drawing, &window, &lighting.boxes, at.scale);
        }
        Some(())
    }

    /// Only scrolls when the subject asks for another place, so that you can scroll away from it.
    fn scroll(self, drawing: &Drawing, window: &Element, boxes: &[Rect], scale: f32) {
        let height = (window.client_height() as f32 - 2.0 * PADDING) / scale;
        let last = self.shot.get_value();
        let shot = scrolled_to(boxes, Rect::new(0.0, last.map_or(0.0, |it| it.y), drawing.picture.width, height));

        if last != Some(shot) && !boxes.is_empty() {
            self.shot.set_value(Some(shot));
            window.set_scroll_top((shot.y * scale).round() as i32);
            self.keep_own_choice_in_sight(drawing);
        }
    }

    /// The part with the keyboard's focus, or with an open panel, goes before the subject.
    fn keep_own_choice_in_sight(self, drawing: &Drawing) {
        let chosen = [":focus-visible", "[aria-pressed=true]"].into_iter().find_map(|it| dom::query(&drawing.root, it));
        chosen.iter().for_each(dom::keep_in_sight);
    }
}

fn is_framed(window: &Element) -> bool {
    // A subject that is not drawn fades nothing, so a diagram without a frame has no marks either.
    window.has_attribute("data-framed")
}

/// Sets `data-emphasis` on the parts and the arrows.
fn light(drawing: &Drawing, spotlight: &Spotlight, known: &Known, at: Placement, by: Option<Narrator>) -> Lighting {
    let controls = drawing.controls().into_iter().filter_map(|(control, group)| Some((control.part()?.clone(), group)));
    // The wires of a Service span the picture.
    let controls = controls.filter(|(_, group)| !group.class_list().contains("route"));
    let containers = dom::all(&drawing.root, ".container").into_iter().map(|group| (named(CONTAINERS), group));
    let (parts, groups): (Vec<Part>, Vec<Element>) = controls.chain(containers).unzip();

    let in_picture = |group: &Element| {
        let area = dom::area(group);
        let (x, y) = (area.x - at.origin.0, area.y - at.origin.1);
        Rect::new(x / at.scale, y / at.scale, area.w / at.scale, area.h / at.scale)
    };
    let drawn: Vec<(Part, Rect)> = parts.into_iter().zip(groups.iter().map(in_picture)).collect();
    let lighting = Lighting::new(spotlight, &drawn, known);

    // An overview is about the whole cluster, whichever section you read, and an excerpt has nothing to spare.
    let is_excerpt = drawing.picture.is_excerpt;
    let least = if is_excerpt || by == Some(Narrator::Section) { Emphasis::Plain } else { Emphasis::Faded };
    for (group, (_, emphasis)) in groups.iter().zip(&lighting.parts) {
        emphasize(group, least.max(*emphasis));
    }
    for (group, edge) in dom::all(&drawing.root, ".edge").iter().zip(&drawing.picture.edges) {
        emphasize(group, if is_excerpt { Emphasis::Plain } else { lighting.of_arrow(&edge.a, &edge.b) });
    }
    lighting
}

/// Tells the stylesheet how much an element stands out.
pub fn emphasize(element: &Element, emphasis: Emphasis) {
    match emphasis.name() {
        Some(name) => dom::set_if_changed(element, "data-emphasis", name),
        None => _ = element.remove_attribute("data-emphasis"),
    }
}

/// `None` if the diagram is hidden.
fn placement(drawing: &Drawing) -> Option<Placement> {
    let (area, padding) = (dom::area(&drawing.root), 2.0 * PADDING);
    let (width, height) = (drawing.picture.width, drawing.picture.height);
    let scale = ((area.w - padding) / width).min((area.h - padding) / height);
    let (x, y) = area.center();
    (scale > 0.0).then_some(Placement { origin: (x - width * scale / 2.0, y - height * scale / 2.0), scale })
}
