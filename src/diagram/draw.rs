//! Builds the diagram once, and keeps references to everything that changes, so that a frame only updates a few
//! attributes.

use super::{
    layout::{Edge, Look, Picture, Placed, Point, Rect, tenths},
    rooms::Rooms,
    watches,
};
use crate::{
    component::{self, title},
    dom,
    paint::Painter,
    world_link::Known,
};
use protocol::{ComponentView, MemberView, NodeView, Power, Role, WatchView};
use std::{cell::RefCell, fmt::Write as _, sync::Arc};
use web_sys::Element;

/// The number of log entries shown for each member.
const CELLS: u64 = 12;
/// A member's card below this width uses the small layout.
const SMALL: f32 = 130.0;
/// The width reserved for the term beside the name, and the width of a letter.
const TERM: f32 = 52.0;
const LETTER: f32 = 7.9;

/// Shown in place of the members on a machine without any.
pub const NOBODY: [&str; 2] = ["etcd is not running here yet.", "Start it in the console."];

/// The diagram in the document.
pub struct Drawing {
    pub picture: Picture,
    /// The layer for packets.
    pub packets: Element,
    watches: Element,
    painter: Painter,
    rooms: Rooms,
    parts: Vec<Part>,
    /// The displayed state, so that unchanged parts are skipped.
    shown: RefCell<Shown>,
}

/// The displayed state of nodes and Kubernetes components.
#[derive(Default)]
struct Shown {
    nodes: Vec<Arc<NodeView>>,
    components: Vec<Arc<ComponentView>>,
    /// The component with an open panel, and the highlighted ones; `None` before anything was marked.
    marks: Option<(Option<String>, Vec<String>)>,
}

/// The elements of a component.
struct Part {
    name: String,
    group: Element,
    description: Element,
    member: Option<MemberParts>,
    /// For a node or a Kubernetes component: its name and its state.
    label: Option<[Element; 2]>,
}

struct MemberParts {
    role: Element,
    /// The term, and the last log index.
    numbers: Option<[Element; 2]>,
    cells: Vec<Element>,
}

impl Drawing {
    /// Draws into an empty `<svg>`.
    pub fn build(root: &Element, picture: Picture) -> Option<Self> {
        root.set_text_content(None);
        let _ = root.class_list().toggle_with_force("long", picture.is_long);
        // Its units are at least a pixel.
        let _ = root.class_list().toggle_with_force("exact", !picture.rooms.is_empty());
        dom::set(root, "viewBox", &format!("0 0 {} {}", tenths(picture.width), tenths(picture.height)));
        let boxes = dom::svg(root, "g", &[])?;
        let routes = dom::svg(root, "g", &[("class", "routes c-proxy"), ("aria-hidden", "true")])?;
        let edges = dom::svg(root, "g", &[("class", "edges"), ("aria-hidden", "true")])?;
        let watches = dom::svg(root, "g", &[("class", "watches"), ("aria-hidden", "true")])?;
        let packets = dom::svg(root, "g", &[("class", "packets"), ("aria-hidden", "true")])?;
        let inside = dom::svg(root, "g", &[])?;
        let pods = dom::svg(root, "g", &[("class", "pods")])?;
        for edge in &picture.edges {
            draw_edge(&edges, edge)?;
        }
        let tools = if picture.rooms.is_empty() { "etcdctl" } else { "etcdctl · kubectl" };
        let mut parts = Vec::new();
        if let Some((x, y)) = picture.empty {
            for (line, words) in (0_u8..).zip(NOBODY) {
                text(&inside, (x, y + 18.0 * f32::from(line)), "nobody", words)?;
            }
        }
        for placed in &picture.placed {
            parts.push(Part::draw(if placed.look == Look::Node { &boxes } else { &inside }, placed, tools)?);
        }
        let rooms = Rooms::build(&picture, routes, pods)?;
        let (painter, shown) = Default::default();
        Some(Self { picture, packets, watches, painter, rooms, parts, shown })
    }

    /// Updates components, nodes and pods; `false` if some pods have to wait for the next frame.
    pub fn show_kubernetes(&self, known: &Known, selected: Option<&str>, unfolded: &[String]) -> bool {
        let mut shown = self.shown.borrow_mut();
        if shown.nodes != known.nodes || shown.components != known.components {
            self.parts.iter().for_each(|part| part.show(known));
            (shown.nodes, shown.components) = (known.nodes.clone(), known.components.clone());
        }
        self.picture.rooms.is_empty() || self.rooms.show(&self.picture, known, selected, unfolded)
    }

    /// Updates the members.
    pub fn show(&self, members: &[MemberView]) {
        let last = members.iter().map(|member| member.last_index).max().unwrap_or(0);
        for part in &self.parts {
            if let Some(parts) = &part.member
                && let Some(member) = members.iter().find(|member| member.name == part.name)
            {
                parts.show(part, member, last);
            }
        }
    }

    /// Updates the open watches: each is a line beside the one for messages. The panels list them as text.
    pub fn show_watches(&self, watches: &[WatchView]) {
        self.painter.paint(&self.watches, watches::lines(&self.picture, watches));
    }

    /// Marks the component with an open panel, and the highlighted ones.
    pub fn mark(&self, selected: Option<&str>, highlighted: &[String]) {
        let marks = Some((selected.map(str::to_owned), highlighted.to_vec()));
        if self.shown.borrow().marks == marks {
            return;
        }
        self.shown.borrow_mut().marks = marks;
        for part in &self.parts {
            let is = selected.is_some_and(|selected| selected == part.name);
            dom::set_if_changed(&part.group, "aria-pressed", if is { "true" } else { "false" });
            let forward = highlighted.iter().any(|id| component::is_meant(id, &part.name));
            let _ = part.group.class_list().toggle_with_force("forward", forward);
        }
    }
}

fn draw_edge(parent: &Element, edge: &Edge) -> Option<()> {
    let class = format!("edge {}", edge.family.class());
    dom::svg(parent, "path", &[("class", &class), ("d", &line(&edge.points))])?;
    Some(())
}

fn line(points: &[Point]) -> String {
    let mut d = String::new();
    for (index, (x, y)) in points.iter().enumerate() {
        let _ = write!(d, "{}{} {}", if index == 0 { 'M' } else { 'L' }, tenths(*x), tenths(*y));
    }
    d
}

/// Truncates a text to `letters` characters, including an ellipsis.
pub fn cut(text: &str, letters: usize) -> String {
    let mut shown: String = text.chars().take(letters).collect();
    if shown.len() < text.len() {
        shown.pop();
        shown.push('…');
    }
    shown
}

/// The number of letters that fit. The accessible name is never truncated.
pub fn letters(room: f32) -> usize {
    // A card has room for a few dozen letters.
    (room / LETTER) as usize
}

fn rect(parent: &Element, rect: Rect, radius: &str, class: &str) -> Option<Element> {
    let Rect { x, y, w, h } = rect;
    let [x, y, w, h] = [x, y, w, h].map(tenths);
    let attributes = [("class", class), ("x", &*x), ("y", &*y), ("width", &*w), ("height", &*h), ("rx", radius)];
    dom::svg(parent, "rect", &attributes)
}

fn text(parent: &Element, (x, y): Point, class: &str, words: &str) -> Option<Element> {
    let element = dom::svg(parent, "text", &[("class", class), ("x", &tenths(x)), ("y", &tenths(y))])?;
    element.set_text_content(Some(words));
    Some(element)
}

impl Part {
    /// `tools` lists the clients on the learner's machine.
    fn draw(parent: &Element, placed: &Placed, tools: &str) -> Option<Self> {
        let id = format!("about-{}", placed.name.replace(' ', "-"));
        let (look, words) = match placed.look {
            Look::Node => ("node", "node; described here, not simulated yet"),
            Look::Tile => ("node small", "node"),
            Look::Chip => ("chip", "described here, not simulated yet"),
            Look::Member => ("member", "starting"),
            Look::Learner => ("machine", "where kubectl and etcdctl run"),
        };
        let group = dom::svg(
            parent,
            "g",
            &[
                ("class", &format!("part {look} {}", placed.family.class())),
                ("role", "button"),
                ("tabindex", "0"),
                ("aria-label", &title(&placed.name)),
                ("aria-describedby", &id),
                ("aria-pressed", "false"),
                ("data-component", &placed.name),
            ],
        )?;
        let description = dom::svg(&group, "desc", &[("id", &id)])?;
        description.set_text_content(Some(words));
        let Rect { x, y, w, .. } = placed.rect;
        let (cx, cy) = placed.rect.center();
        rect(&group, placed.rect, if placed.look == Look::Node { "14" } else { "8" }, "body")?;
        let (mut member, mut label) = (None, None);
        match placed.look {
            Look::Node => {
                let name = text(&group, (x + 12.0, y + 17.0), "title", &placed.label)?;
                label = Some([name, text(&group, (x + w - 12.0, y + 17.0), "word end", "")?]);
            }
            Look::Tile => {
                let name = text(&group, (x + 6.0, cy + 4.0), "title", &placed.label)?;
                label = Some([name, text(&group, (x + w - 4.0, cy + 4.0), "word end", "")?]);
            }
            Look::Chip => {
                let name = text(&group, (cx, cy + 4.5), "label", &placed.label)?;
                label = Some([name, text(&group, (cx, cy + 12.5), "word", "")?]);
            }
            Look::Learner => {
                text(&group, (cx, cy - 6.0), "label", &placed.label)?;
                text(&group, (cx, cy + 13.0), "sub", tools)?;
            }
            Look::Member => {
                // A small card only shows name and role; the panel has the numbers.
                let small = w < SMALL;
                let is_low = placed.rect.h < 50.0;
                let lines = if is_low { [y + 15.5, y + 29.5] } else { [y + 20.0, y + 38.0] };
                let edge = if small { 6.0 } else { 12.0 };
                let room = if small { w - 2.0 * edge } else { w - 2.0 * edge - TERM };
                text(&group, (x + edge, lines[0]), "name", &cut(&placed.label, letters(room)))?;
                let role = text(&group, (x + edge, lines[1]), "role", "…")?;
                let numbers = if small {
                    None
                } else {
                    let term = text(&group, (x + w - edge, lines[0]), "state end", "")?;
                    Some([term, text(&group, (x + w - edge, lines[1]), "state end", "")?])
                };
                let cells = if small || is_low { Vec::new() } else { MemberParts::cells(&group, placed.rect)? };
                member = Some(MemberParts { role, numbers, cells });
            }
        }
        Some(Self { name: placed.name.clone(), group, description, member, label })
    }

    /// Updates the state of a node or a Kubernetes component.
    fn show(&self, known: &Known) {
        if let Some(node) = known.node(&self.name) {
            let is_tile = self.group.class_list().contains("small");
            let word = match node.status.as_str() {
                "Ready" if is_tile => "",
                _ if is_tile => "✕",
                status => status,
            };
            let class = if is_tile { "part node small c-node" } else { "part node c-node" };
            self.say(class, word, &format!("node, {}", node.status));
        } else if let Some(component) = known.component(&self.name) {
            let state = state_word(component);
            let family = component::Family::of(&self.name).class();
            // A normal state is not mentioned.
            self.say(&format!("part chip live {family}"), if state == "running" { "" } else { state }, state);
        }
    }

    /// Shows the state as a short label, with a longer accessible description.
    fn say(&self, class: &str, word: &str, about: &str) {
        if let Some([name, shown]) = &self.label
            && shown.text_content().as_deref() != Some(word)
        {
            shown.set_text_content(Some(word));
            // The name moves up to make room for the label below it.
            let _ = name.class_list().toggle_with_force("above", !word.is_empty());
        }
        dom::text_if_changed(&self.description, about);
        self.be(class, about.rsplit(", ").next().unwrap_or(about));
    }

    /// Sets the CSS class for a state.
    fn be(&self, class: &str, state: &str) {
        // The class for highlighting is managed elsewhere.
        let forward = if self.group.class_list().contains("forward") { " forward" } else { "" };
        let class = format!("{class} is-{}{forward}", state.replace(' ', "-"));
        dom::set_if_changed(&self.group, "class", &class);
    }
}

impl MemberParts {
    fn cells(group: &Element, card: Rect) -> Option<Vec<Element>> {
        let room = card.w - 24.0;
        (0..CELLS)
            .map(|index| {
                // A dozen is exact in an f32.
                let step = room / CELLS as f32;
                let cell = Rect { x: card.x + 12.0 + step * index as f32, y: card.y + 48.0, w: step - 2.0, h: 9.0 };
                rect(group, cell, "1.5", "cell none")
            })
            .collect()
    }

    fn show(&self, part: &Part, member: &MemberView, last: u64) {
        let role = role_word(member);
        dom::text_if_changed(&self.role, role);
        // A stopped process has no term. The content of its disk is shown when it starts again.
        let there = member.power != Power::Stopped;
        if let Some([term, log]) = &self.numbers {
            dom::text_if_changed(term, &if there { format!("term {}", member.term) } else { String::new() });
            dom::text_if_changed(log, &if there { format!("log {}", member.last_index) } else { String::new() });
        }
        let mut about = if there {
            format!("{role}, term {}, log {}, committed {}", member.term, member.last_index, member.commit)
        } else {
            role.to_owned()
        };
        if member.power == Power::Running && member.cut_off {
            about.push_str(", cut off from the network");
        }
        dom::text_if_changed(&part.description, &about);
        part.be("part member c-etcd", role);
        let first = (last + 1).saturating_sub(CELLS).max(1);
        for (index, cell) in (first..).zip(&self.cells) {
            let class = if index <= member.commit.min(member.last_index) {
                "cell committed"
            } else if index <= member.last_index {
                "cell stored"
            } else {
                "cell none"
            };
            dom::set_if_changed(cell, "class", class);
        }
    }
}

/// The label for a member's role.
pub fn role_word(member: &MemberView) -> &'static str {
    match (member.power, member.cut_off, member.role) {
        (Power::Stopped, ..) => "stopped",
        (Power::Paused, ..) => "paused",
        (Power::Running, true, Role::Leader) => "leader, cut off",
        (Power::Running, true, _) => "cut off",
        (Power::Running, false, Role::Follower) => "follower",
        (Power::Running, false, Role::PreCandidate) => "pre-candidate",
        (Power::Running, false, Role::Candidate) => "candidate",
        (Power::Running, false, Role::Leader) => "leader",
        (Power::Running, false, Role::Learner) => "learner",
    }
}

/// The label for the state of a Kubernetes component.
fn state_word(component: &ComponentView) -> &'static str {
    match component.power {
        Power::Stopped => "stopped",
        Power::Paused => "paused",
        Power::Running if component.cut_off => "cut off",
        Power::Running => "running",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(power: Power, cut_off: bool, role: Role, expected: &str) {
        let member = MemberView {
            name: "etcd-0".into(),
            power,
            cut_off,
            role,
            term: 1,
            leader: None,
            vote: None,
            commit: 0,
            applied: 0,
            last_index: 0,
            revision: 1,
            db_size: 0,
            cut_outgoing: cut_off,
            cut_incoming: cut_off,
            slow_disk: false,
            clock_stopped: false,
        };
        assert_eq!(role_word(&member), expected);
    }

    #[test]
    fn a_stopped_leader_is_not_labelled_as_leader() {
        check(Power::Running, false, Role::Leader, "leader");
        check(Power::Stopped, false, Role::Leader, "stopped");
        check(Power::Paused, true, Role::Leader, "paused");
        check(Power::Running, true, Role::Follower, "cut off");
        check(Power::Running, true, Role::Leader, "leader, cut off");
    }

    #[test]
    fn long_names_are_truncated() {
        assert_eq!(cut("etcd-0", letters(60.0)), "etcd-0");
        assert_eq!(cut("controlplane", letters(60.0)), "contro…");
        assert_eq!(cut("etcd controlplane", letters(136.0)), "etcd controlplane");
    }

    #[test]
    fn lines_become_svg_paths() {
        assert_eq!(line(&[(1.0, 2.0), (3.0, 4.5)]), "M1.0 2.0L3.0 4.5");
    }
}
