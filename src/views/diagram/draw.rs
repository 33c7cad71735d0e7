//! The diagram in the document. It has layers, and a layer is only painted again when its own state changes.

use super::{layers, layout::Picture, rooms::Rooms, state::role_word};
use crate::base::{
    dom,
    paint::{Painter, el},
};
use crate::link::world_link::Scene;
use leptos::prelude::document;
use page::follow::{Shot, Stretch};
use picture::diagram::{Plan, Sight};
use picture::follow::numbers::Way;
use picture::press::{Control, Node};
use protocol::{ComponentView, NodeView, Part};
use std::{cell::RefCell, sync::Arc};
use web_sys::Element;

/// Everything that determines nodes, components and arrows.
type Shown = (Vec<Arc<NodeView>>, Vec<Arc<ComponentView>>, Vec<String>, Vec<&'static str>, Option<Part>);

pub struct Drawing {
    pub picture: Picture,
    pub root: Element,
    /// The `<svg>` above the diagram for what moves, so that the browser does not paint the rest again.
    pub packets: Element,
    pub rooms: Rooms,
    structure: Layer,
    members: Layer,
    numbers: Layer,
    shown: RefCell<Option<Shown>>,
    /// The way of a followed command, and the stretches for which it was planned.
    pub way: RefCell<Way>,
    stretches: RefCell<Option<Vec<Stretch>>>,
}

/// A group with a painter of its own.
pub struct Layer(Element, Painter<Control>);

impl Layer {
    /// Replaces the contents of an element with a layer for each class.
    pub fn stack(parent: &Element, classes: &[&str]) -> impl Iterator<Item = Self> + use<> {
        parent.set_text_content(None);
        <Painter>::default().paint(parent, classes.iter().map(|class| el("g", class)).collect());
        dom::all(parent, "g").into_iter().map(|group| Self(group, Painter::default()))
    }

    pub fn paint(&self, nodes: Vec<Node>) {
        self.1.paint(&self.0, nodes);
    }
}

impl Drawing {
    /// Replaces the contents of an `<svg>`.
    pub fn build(root: &Element, packets: &Element, picture: Picture) -> Option<Self> {
        let mut layers = Layer::stack(root, &["", "members", "pods", "follow-numbers"]);
        let (structure, members) = (layers.next()?, layers.next()?);
        let rooms = Rooms::build(&picture, &layers.next()?.0)?;
        let numbers = layers.next()?;
        let (root, packets, shown) = (root.clone(), packets.clone(), RefCell::default());
        let (way, stretches) = Default::default();
        let drawing = Self { picture, root, packets, rooms, structure, members, numbers, shown, way, stretches };
        drawing.fit_box()?;
        Some(drawing)
    }

    /// Takes another layout with the same rooms. The elements stay, and move with the next [`Self::show`].
    pub fn rearrange(&mut self, picture: Picture) {
        self.picture = picture;
        self.shown.take();
        self.stretches.take();
        self.fit_box();
    }

    fn fit_box(&self) -> Option<()> {
        let holder: web_sys::HtmlElement = wasm_bindgen::JsCast::dyn_into(self.root.parent_element()?).ok()?;
        let _ = holder.class_list().toggle_with_force("long", self.picture.is_long);
        for svg in [&self.root, &self.packets] {
            dom::set_if_changed(svg, "viewBox", &self.picture.view_box());
        }
        Some(())
    }

    /// Shows a plan; `false` if some pods have to wait for the next frame.
    pub fn show(&self, plan: &Plan, sight: &Sight) -> bool {
        let (scene, spotlight) = (sight.scene, sight.spotlight);
        let Scene { members, known } = scene;
        let now = Some((
            known.nodes.clone(),
            known.components.clone(),
            known.unpowered.clone(),
            members.iter().map(role_word).collect(),
            spotlight.acting.clone(),
        ));
        if *self.shown.borrow() != now {
            self.shown.replace(now);
            self.structure.paint(layers::structure(&self.picture, scene, spotlight));
        }
        self.members.paint(layers::members(&self.picture, scene, spotlight));

        // A pod that was bound to a node moves to another space.
        let focused = self.focused();
        let is_complete = self.rooms.show(plan, spotlight);
        focused.inspect(|control| self.focus_again(control));
        is_complete
    }

    /// Numbers the arrows that a followed command has used up to a step.
    pub fn show_way(&self, shot: Option<&Shot>) {
        let stretches = shot.map_or(&[][..], |shot| &shot.way);
        if self.stretches.borrow().as_deref() == Some(stretches) {
            return;
        }
        let way = Way::plan(&self.picture, stretches);
        self.numbers.paint(shot.map(|_| way.draw()).unwrap_or_default());
        self.way.replace(way);
        self.stretches.replace(Some(stretches.to_vec()));
    }

    /// The layers with controls, from the bottom to the top.
    fn layers(&self) -> impl Iterator<Item = &Painter<Control>> {
        [&self.structure, &self.members].into_iter().chain(self.rooms.layers()).map(|layer| &layer.1)
    }

    /// The control that an element belongs to.
    pub fn control_of(&self, element: &Element) -> Option<Control> {
        self.layers().find_map(|layer| layer.action_of(element))
    }

    /// All controls with their elements, in the order of the document.
    pub fn controls(&self) -> Vec<(Control, Element)> {
        self.layers().flat_map(Painter::controls).collect()
    }

    /// The control that has the focus.
    pub fn focused(&self) -> Option<Control> {
        self.control_of(&document().active_element()?)
    }

    /// Gives the focus back to a control, if it was lost.
    pub fn focus_again(&self, control: &Control) {
        if dom::nobody_has_focus() {
            self.layers().any(|layer| layer.focus(control));
        }
    }
}
