//! The pods and the objects that a scene names. Nodes only get frames if it names them too.

use crate::diagram::{Ground, Plan, Planner, Sight, list_of};
use crate::element::el;
use crate::front::{self, Front, name_server_part, places::Below};
use crate::layout::{ABOVE, EDGE, Look, Picture, Rect, Room, TARGET, TWO_LINES};
use crate::pods::{Census, Contents, Filling, Kind, ONE_ROW, Occupant};
use crate::press::Node;
use crate::records::{self, Memory, Scope};
use crate::routes::Routes;
use lesson::scene::Scene;
use lesson::spotlight::{Spotlight, Target};
use page::scene::Run;
use protocol::{Nodes, Part};
use std::sync::Arc;

/// The width of a picture in its own units, and of one that stands beside another. A phone shows both nearly as large.
const WIDTH: f32 = 384.0;
const HALF: f32 = 184.0;
/// The pane for which the whole diagram is laid out, in pixels.
const DIAGRAM: (f32, f32) = (420.0, 480.0);
/// The lane for the traffic beside the pods, and the space inside the frame of a node.
const LANE: f32 = 14.0;
const PADDING: f32 = 6.0;
/// The most height of a room. More pods get less detail.
const ROOM_MAX: f32 = 240.0;
/// The most rows of its list.
const ROWS_MAX: usize = 8;
/// The name of the room that has the pods of all nodes.
const ANYWHERE: &str = "*";

/// The greatest heights so far, and the tints.
#[derive(Default)]
pub(super) struct Heights {
    pods: f32,
    waiting: f32,
    whole: f32,
    memory: Memory,
}

/// `None` if nothing of the subject exists.
pub(super) fn draw(scene: &Scene, run: &Run, heights: &mut Heights) -> Option<Node> {
    let nodes = scene.sides[0].world.kubernetes?;
    let objects = run.cluster.known.objects.open().unwrap_or_default();
    let mut sight = Sight::new(&run.cluster, &objects, run.flow.as_ref(), &scene.spotlight, &[]);
    sight.tells_labels = scene.shows_labels;

    let mut plan = if names_component(&scene.spotlight) {
        let members = run.cluster.members.iter().map(|member| member.name.clone()).collect();
        Planner::new(Ground { size: DIAGRAM, nodes, members, started: Vec::new(), assembled: None, cast: None })
            .plan(&sight)
    } else {
        let width = if scene.sides.len() == 1 { WIDTH } else { HALF };
        Layout { sight: &sight, run, nodes, width }.plan(heights)
    };
    heights.whole = heights.whole.max(plan.picture.height);
    plan.picture.height = heights.whole;
    plan.picture.switches.clear();

    let drawn = el("svg", "scene").with("viewBox", &plan.picture.view_box()).kids(plan.draw(&sight));
    let mut sentences = Vec::new();
    describe(&drawn, &mut sentences);

    let has_content = heights.whole > 2.0 * EDGE;
    has_content.then(|| drawn.with("role", "group").with("aria-label", &sentences.join(". ")))
}

fn names_component(spotlight: &Spotlight) -> bool {
    let is_component =
        |target: &Target| matches!(target, Target::Part(Part::Process(..) | Part::Member(_) | Part::Balancer));
    spotlight.targets.iter().any(is_component)
}

/// Collects what a screen reader would hear of each part in the diagram.
fn describe(node: &Node, sentences: &mut Vec<String>) {
    let label = node.attributes.iter().find(|(name, _)| *name == "aria-label").map(|(_, label)| label);
    let description = node.kids.iter().find(|kid| kid.tag == "desc");
    let is_fold = node.attributes.iter().any(|(name, _)| *name == "aria-expanded");

    if let Some(label) = label.filter(|_| !is_fold) {
        sentences.push(description.map_or_else(|| label.clone(), |more| format!("{label}: {}", more.text)));
    }
    node.kids.iter().for_each(|kid| describe(kid, sentences));
}

struct Layout<'a> {
    sight: &'a Sight<'a>,
    run: &'a Run,
    nodes: Nodes,
    width: f32,
}

impl Layout<'_> {
    fn plan(&self, heights: &mut Heights) -> Plan {
        let sight = self.sight;
        let (mut records, tints) = heights.memory.read(sight, Scope::Named);
        let lead = front::lead(sight).filter(|service| sight.names(&service.part()) || sight.is_visited(service));
        let census = Census::of(sight, lead, &tints);
        let mut picture = Picture { width: self.width, target: TARGET, ..Picture::default() };

        let named: Vec<String> = self.node_names().filter(|name| sight.names(&Part::Node(name.clone()))).collect();
        let (contents, bottom) = if named.is_empty() {
            self.place_together(&mut picture, &census, heights)
        } else {
            self.place_nodes(&mut picture, &census, &named, heights)
        };

        // Beside another picture, there is only room for the pods.
        let is_whole = self.width == WIDTH;
        if !is_whole && !picture.rooms.is_empty() {
            records.clear();
        }
        let has_name_server = is_whole && sight.names(&name_server_part());
        let lead = lead.filter(|_| is_whole);

        let area =
            Rect::new(EDGE, if picture.rooms.is_empty() { EDGE } else { bottom + ABOVE }, self.width - 2.0 * EDGE, 0.0);
        let rows = records::rows_for(&records, 0, area.w).min(ROWS_MAX);
        let service = if lead.is_some() { TWO_LINES } else { 0.0 };
        let below = Below { rows, service, has_foot: has_name_server, tools: 0.0, pitch: TARGET };
        let end = below.place(&mut picture, area);
        picture.height = if end > area.y { end } else { bottom } + EDGE;

        let mut front = Front::new(sight, &picture, lead, has_name_server);
        let list = list_of(&records, 0, &picture, &front, sight);
        if let Some(notice) = front.unsaid.clone().filter(|notice| !list.says(&notice.words)) {
            front.add_notice(notice, &picture, false);
        }

        let rooms = picture.rooms.iter().zip(contents);
        let mut rooms: Vec<Filling> = rooms.map(|(room, contents)| Filling::of(&picture, room, contents)).collect();

        // The lines to a single row need no lane beside it.
        let is_one_row = |room: &Filling| room.slots.iter().all(|slot| slot.rect.y == room.area.y);
        if let ([room], Some(stop)) = (&mut rooms[..], lead.and_then(|service| front.find(&service.part())))
            && room.room.node == ANYWHERE
            && is_one_row(room)
        {
            room.room.trunk = Some(stop.rect.center().0);
        }

        let routes = Routes::of(sight, &picture, &rooms, &front, lead);
        Plan { picture, rooms, list, front, routes }
    }

    fn node_names(&self) -> impl Iterator<Item = String> {
        (0..self.nodes.count()).map(|index| self.nodes.name(index))
    }

    /// The subject's pods on a node, or those without one for an empty name.
    fn occupants(&self, census: &Census<'_>, node: &str) -> Vec<Occupant> {
        let pods = self.sight.scene.known.pods.iter().filter(|pod| pod.node == node && self.run.shows(pod));
        let room = room(node, Rect::new(0.0, 0.0, self.width, ONE_ROW), None);

        let mut occupants = census.contents(&room, pods.cloned().collect()).occupants;
        occupants.retain(|it| it.kind != Kind::Container && self.run.shows(&it.pod));

        // The author has chosen the image, and described what matters of it.
        occupants.iter_mut().for_each(|it| Arc::make_mut(&mut it.pod).is_stand_in = false);
        occupants
    }

    /// Puts all pods into one room. Returns its contents, and where it ends.
    fn place_together(
        &self,
        picture: &mut Picture,
        census: &Census<'_>,
        heights: &mut Heights,
    ) -> (Vec<Contents>, f32) {
        let nodes = self.node_names().chain([String::new()]);
        let mut occupants: Vec<Occupant> = nodes.flat_map(|node| self.occupants(census, &node)).collect();
        occupants.sort_by_cached_key(|it| (it.pod.workload.clone(), it.pod.revision, it.pod.name.clone()));
        if occupants.is_empty() && heights.pods == 0.0 {
            return (Vec::new(), EDGE);
        }

        let has_lines = self.width == WIDTH
            && self
                .sight
                .scene
                .known
                .services
                .iter()
                .any(|it| self.sight.names(&it.part()) || self.sight.is_visited(it));
        let left = if has_lines { LANE } else { 2.0 * EDGE };
        let area = Rect::new(left, 2.0 * EDGE, self.width - 2.0 * EDGE - left, 0.0);
        let mut room = room(ANYWHERE, area, has_lines.then_some(LANE / 3.0));

        let contents = Contents { occupants, ..Contents::default() };
        heights.pods = heights.pods.max(Filling::ease(picture, &room, &contents).clamp(ONE_ROW - 10.0, ROOM_MAX));
        room.pods.h = heights.pods;

        let bottom = room.pods.bottom();
        picture.rooms.push(room);
        (vec![contents], bottom)
    }

    /// Gives each node a frame, two to a row, below the pods that have no node.
    fn place_nodes(
        &self,
        picture: &mut Picture,
        census: &Census<'_>,
        names: &[String],
        heights: &mut Heights,
    ) -> (Vec<Contents>, f32) {
        let contents = |node: &str| Contents { occupants: self.occupants(census, node), ..Contents::default() };
        let whole = self.width - 2.0 * EDGE;
        let mut all = Vec::new();

        let waiting = contents("");
        if !waiting.occupants.is_empty() {
            // Its caption takes some of the width, or a line.
            let narrow = room(ANYWHERE, Rect::new(0.0, 0.0, whole - 90.0, 0.0), None);
            heights.waiting = heights.waiting.max(Filling::ease(picture, &narrow, &waiting).min(ROOM_MAX) + 4.0);
            picture.rooms.push(room("", Rect::new(EDGE, EDGE, whole, heights.waiting), None));
            all.push(waiting);
        }

        let columns = if self.width == WIDTH { names.len().min(2) } else { 1 };
        let width = if columns == 2 { (whole - LANE) / 2.0 } else { whole - LANE / 2.0 };
        let trunk = EDGE + width + if columns == 2 { LANE / 2.0 } else { LANE / 3.0 };
        let probe = room(ANYWHERE, Rect::new(0.0, 0.0, width - 2.0 * PADDING, 0.0), Some(trunk));

        let placed: Vec<Contents> = names.iter().map(|node| contents(node)).collect();
        let needed = placed.iter().map(|contents| Filling::ease(picture, &probe, contents)).fold(ONE_ROW, f32::max);
        heights.pods = heights.pods.max(needed.min(ROOM_MAX));

        let top = EDGE + if heights.waiting > 0.0 { heights.waiting + PADDING } else { 0.0 };
        let height = PADDING + heights.pods + TARGET;
        let mut bottom = top;
        for (index, node) in names.iter().enumerate() {
            let (column, row) = ((index % columns) as f32, (index / columns) as f32);
            let frame = Rect::new(EDGE + column * (width + LANE), top + row * (height + PADDING), width, height);
            let title = Rect::new(frame.x + 3.0, frame.bottom() - TARGET - 1.0, width - 6.0, TARGET);

            picture.put(&Part::Node(node.clone()), node, "", Look::Node(title), frame);
            picture.rooms.push(room(node, Rect { h: heights.pods, ..frame.inset(PADDING) }, Some(trunk)));
            bottom = frame.bottom();
        }

        all.extend(placed);
        (all, bottom)
    }
}

fn room(node: &str, pods: Rect, trunk: Option<f32>) -> Room {
    Room { node: node.to_owned(), pods, fold: Some(Rect::default()), trunk }
}
