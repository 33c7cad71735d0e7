//! Reads the drawn elements, as a browser gets them.

use picture::camera::scrolled_to;
use picture::diagram::{Plan, Planner, Sight};
use picture::layout::{Picture, Point, Rect};
use picture::press::{Control, Node};
use picture::records::List;
use picture::routes::Route;
use picture::still::ground;
use picture::subject::Lighting;
use protocol::Part;

/// How far from a shape a line may end, in pixels.
const TOUCH: f32 = 4.0;

/// The diagram in a pane.
pub struct Drawing {
    /// All elements with their descendants, in the order of the document.
    pub elements: Vec<Node>,
    /// The lines of the traffic, which are drawn as a few joint paths.
    pub routes: Vec<Route>,
    pub list: List,
    picture: Picture,
}

/// The group of a part.
pub struct Shape<'a> {
    /// As in `data-part`: `pod default/web`, `Deployment web`.
    pub name: &'a str,
    group: &'a Node,
}

fn flatten(node: &Node) -> Vec<Node> {
    [node.clone()].into_iter().chain(node.kids.iter().flat_map(flatten)).collect()
}

pub fn attribute<'a>(node: &'a Node, name: &str) -> &'a str {
    node.attributes.iter().find(|(known, _)| *known == name).map_or("", |(_, value)| value)
}

impl Drawing {
    pub fn of(sight: &Sight, size: Point) -> Self {
        Self::of_plan(Planner::new(ground(size)).plan(sight), sight)
    }

    pub fn of_plan(plan: Plan, sight: &Sight) -> Self {
        Self {
            elements: plan.draw(sight).iter().flat_map(flatten).collect(),
            routes: plan.routes.all,
            list: plan.list,
            picture: plan.picture,
        }
    }

    /// What you see of a step's subject without scrolling.
    pub fn subject_in_view(&self, sight: &Sight) -> Vec<&Part> {
        let parts = self.shapes().filter_map(|shape| shape.group.action.as_ref().and_then(Control::part));
        parts
            .filter(|part| !self.picture.is_long && (sight.spotlight.contains(part) || sight.spotlight.is_acting(part)))
            .collect()
    }

    /// The records of a step, other than Services, that the camera leaves outside a low window, in which the diagram scrolls.
    pub fn objects_out_of_view(&self, sight: &Sight, window: Point) -> Vec<Part> {
        let mut drawn = Vec::new();
        for shape in self.shapes() {
            if let Some(part) = shape.group.action.as_ref().and_then(Control::part) {
                let [left, top, right, bottom] = shape.bounds();
                drawn.push((part.clone(), Rect::new(left, top, right - left, bottom - top)));
            }
        }
        let (lighting, width) = (Lighting::new(sight.spotlight, &drawn, &sight.scene.known), self.picture.width);
        let visible = scrolled_to(&lighting.boxes, Rect::new(0.0, 0.0, width, window.1 * width / window.0));

        let is_seen =
            |part: &Part| drawn.iter().any(|(other, area)| other == part && visible.contains(area.inset(1.0)));
        let objects = drawn.iter().map(|(part, _)| part).filter(|part| matches!(part, Part::Object(_)));
        objects.filter(|part| sight.spotlight.contains(part) && !is_seen(part)).cloned().collect()
    }

    pub fn shapes(&self) -> impl Iterator<Item = Shape<'_>> {
        let shapes = self.elements.iter().map(|group| Shape { name: attribute(group, "data-part"), group });
        shapes.filter(|shape| !shape.name.is_empty())
    }

    pub fn shape(&self, name: &str) -> Option<Shape<'_>> {
        self.shapes().find(|shape| shape.name == name)
    }

    /// Only what you see.
    pub fn visible_words(&self) -> String {
        let texts = self.elements.iter().filter(|node| node.tag == "text");
        texts.map(Node::words).collect::<Vec<_>>().join(" ")
    }

    /// What you see, and what a screen reader says.
    pub fn words(&self) -> String {
        self.elements.iter().filter(|node| !node.text.is_empty()).map(|node| format!("{}\n", node.text)).collect()
    }
}

impl Shape<'_> {
    pub fn has_class(&self, class: &str) -> bool {
        attribute(self.group, "class").split(' ').any(|own| own == class)
    }

    /// Its description, which has everything that its texts say if they have room.
    pub fn description(&self) -> &str {
        let mut descriptions = self.group.kids.iter().flat_map(|kid| &kid.kids).filter(|node| node.tag == "desc");
        descriptions.next().map_or("", |node| &node.text)
    }

    /// The left, top, right and bottom of its outline.
    pub fn bounds(&self) -> [f32; 4] {
        let is_outline = |kid: &&Node| kid.tag == "rect" && attribute(kid, "class") != "lift";
        let outline = self.group.kids.iter().find(is_outline).expect("a part has an outline");
        let [x, y, width, height] =
            ["x", "y", "width", "height"].map(|name| attribute(outline, name).parse::<f32>().expect("a number"));
        [x, y, x + width, y + height]
    }

    /// The namespace and the name of its object, as in its key.
    pub fn place(&self) -> String {
        let subject = self.group.action.as_ref().and_then(Control::part).and_then(Part::subject);
        subject.map(|subject| format!("{}/{}", subject.namespace, subject.name)).unwrap_or_default()
    }

    /// The classes of the marks in it.
    pub fn marks(&self) -> Vec<&str> {
        self.group.kids.iter().filter_map(|kid| attribute(kid, "class").strip_prefix("mark ")).collect()
    }

    pub fn center(&self) -> Point {
        let [left, top, right, bottom] = self.bounds();
        (left.midpoint(right), top.midpoint(bottom))
    }

    pub fn touches(&self, (x, y): Point) -> bool {
        let [left, top, right, bottom] = self.bounds();
        (left - TOUCH..=right + TOUCH).contains(&x) && (top - TOUCH..=bottom + TOUCH).contains(&y)
    }
}
