//! The diagram of the front page's cluster as plain markup, without buttons.

use crate::{
    diagram::{Ground, Planner, Sight},
    element::el,
    layout::Point,
    press::{Control, Node},
};
use lesson::spotlight::Spotlight;
use page::cluster::Scene;
use protocol::{Flow, Nodes};

/// The class and the size of a pane, in pixels.
pub type Shape = (&'static str, Point);

/// A layout follows from the shape of its pane. `style/picture.css` chooses the closest of these, and stretches it.
pub const SHAPES: [Shape; 4] = [
    ("for-phone", (360.0, 372.0)),
    ("for-low", (812.0, 420.0)),
    ("for-wide", (1_220.0, 740.0)),
    ("for-high", (1_220.0, 832.0)),
];
/// The attributes that a picture without buttons needs.
const KEPT: [&str; 14] = [
    "class",
    "viewBox",
    "preserveAspectRatio",
    "x",
    "y",
    "dx",
    "width",
    "height",
    "rx",
    "d",
    "transform",
    "data-intro",
    "data-most",
    "data-scale",
];

/// A moment in a cluster with [`Nodes::FEW`].
pub struct Still<'a> {
    pub scene: &'a Scene,
    /// The traffic whose ways are drawn.
    pub flow: Option<&'a Flow>,
    pub spotlight: &'a Spotlight,
}

/// The ground of that cluster.
pub fn ground(size: Point) -> Ground {
    Ground {
        size,
        nodes: Nodes::FEW,
        members: vec![Nodes::FIRST.into()],
        started: Vec::new(),
        assembled: None,
        cast: None,
    }
}

impl Still<'_> {
    /// An `<svg>` element for one shape.
    pub fn markup(&self, shape: Shape) -> String {
        self.write(&self.draw(shape, None))
    }

    /// The same for a step of a story, whose pods stay where the `planner` has had them before.
    pub fn markup_after(&self, planner: &mut Planner, class: &str) -> String {
        self.write(&self.draw_after(planner, class, None))
    }

    /// With `replicas`, it has the buttons that change them.
    pub(crate) fn draw(&self, (class, size): Shape, replicas: Option<u32>) -> Node {
        self.draw_after(&mut Planner::new(ground(size)), class, replicas)
    }

    fn draw_after(&self, planner: &mut Planner, class: &str, replicas: Option<u32>) -> Node {
        let objects = self.scene.known.objects.open().unwrap_or_default();
        let mut sight = Sight::new(self.scene, &objects, self.flow, self.spotlight, &[]);
        sight.is_brief = true;
        sight.replicas = replicas;
        sight.is_step = !self.spotlight.is_whole_cluster();
        let plan = planner.plan(&sight);
        let svg = el("svg", &format!("scene {class}")).with("viewBox", &plan.picture.view_box());

        svg.with("preserveAspectRatio", "none").kids(plan.draw(&sight))
    }

    /// The markup of what is visible of an element.
    pub(crate) fn write(&self, node: &Node) -> String {
        let attribute = |(name, value): &(&str, String)| match *name {
            "data-part"
                if node.action.as_ref().and_then(Control::part).is_some_and(|part| self.spotlight.contains(part)) =>
            {
                " data-forward".to_owned()
            }
            // Coordinates have one decimal.
            _ if KEPT.contains(name) => format!(" {name}=\"{}\"", escaped(value).replace(".0", "")),
            _ => String::new(),
        };
        let attributes: String = node.attributes.iter().map(attribute).collect();

        let visible = node.kids.iter().filter(|kid| !matches!(kid.tag, "desc" | "title"));
        let kids: String = visible.map(|kid| self.write(kid)).collect();
        format!("<{0}{attributes}>{1}{kids}</{0}>", node.tag, escaped(&node.text))
    }
}

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('"', "&quot;")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::poster::first_scene;
    use protocol::Program;
    use std::sync::Arc;

    #[test]
    fn a_still_marks_the_named_parts_and_keeps_names_as_text() {
        let (mut scene, flow) = first_scene();
        Arc::make_mut(&mut scene.known.services[0]).name = "<b>".into();

        let still = Still { scene: &scene, flow: Some(&flow), spotlight: &Spotlight::on([Program::Scheduler.all()]) };
        let markup = still.markup(SHAPES[2]);
        assert_eq!(markup.matches("data-forward").count(), 1);
        assert!(markup.contains("&lt;b>") && !markup.contains("<b>"), "{markup}");
    }
}
