//! Pods on the diagram, as tiles in the colour of their workload, and Services with lines to their pods. The system
//! pods of a node are collapsed to a single line.

use super::{
    draw::cut,
    kubernetes::{DOTS, FOLD},
    layout::{Picture, Point, Rect, tenths},
};
use crate::{
    component::named,
    paint::{Node, el},
    world_link::Known,
};
use protocol::{PodPhase, PodView, ServiceView};
use std::sync::Arc;

/// The minimum size of a tile with a name and a state.
const TILE: Point = (112.0, 32.0);
/// The minimum width of a tile with a full name, as in `kubectl`.
const WIDE: f32 = 170.0;
/// The height of a line with a name.
const LINE: f32 = 18.0;
/// The size of a pod that is drawn as a mark only.
const CELL: f32 = 15.0;
const GAP: f32 = 4.0;
/// The width of a letter, and of the mark before a name.
const LETTER: f32 = 7.3;
/// The width of a letter in a caption.
const SMALL_LETTER: f32 = 6.2;
const MARK: f32 = 19.0;
/// The most lines from a Service to its pods.
const ROUTES: usize = 40;

const DISC: &str = "M-4.5 0a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0-9 0z";
const RING_AND_DOT: &str = "M-4.5 0a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0-9 0zM-1 0a1 1 0 1 0 2 0a1 1 0 1 0-2 0z";
const TICK: &str = "M-4.5 0-1 3.5 4.5-3.5";
const CROSS: &str = "M-4-4 4 4M4-4-4 4";
const BAR: &str = "M-4.5 0h9";
const DIAMOND: &str = "M0-5 5 0 0 5-5 0z";

/// The drawn pods, each with the end point for lines that lead to it: the middle of its right edge.
#[derive(Default)]
pub struct Drawn {
    pub nodes: Vec<Node>,
    places: Vec<(Arc<PodView>, Point)>,
}

impl Drawn {
    /// The end point for a pod, if it was drawn.
    pub fn place(&self, pod: &PodView) -> Option<Point> {
        self.places.iter().find(|(own, _)| std::ptr::eq(&**own, pod)).map(|(_, place)| *place)
    }
}

struct Canvas<'a> {
    known: &'a Known,
    selected: Option<&'a str>,
    drawn: Drawn,
}

/// Whether a pod belongs to the cluster itself.
pub fn is_own(pod: &PodView) -> bool {
    pod.namespace.starts_with("kube-")
}

/// Assigns the pods of each node to a space on the diagram.
pub struct Homes {
    /// By node name, in order; `None` if a node is too small for its pods.
    nodes: Vec<(String, Option<usize>)>,
    /// For pods without a node, and of nodes that are not on the diagram.
    elsewhere: Option<usize>,
}

impl Homes {
    pub fn of(picture: &Picture) -> Self {
        let room = |name: &str| picture.rooms.iter().position(|(node, _)| node == name);
        let mut homes = Self { nodes: Vec::new(), elsewhere: room("") };
        for name in picture.placed.iter().filter_map(|placed| placed.name.strip_prefix("node ")) {
            if let Err(at) = homes.find(name) {
                homes.nodes.insert(at, (name.to_owned(), room(name)));
            }
        }
        homes
    }

    fn find(&self, node: &str) -> Result<usize, usize> {
        self.nodes.binary_search_by(|(name, _)| name.as_str().cmp(node))
    }

    /// Groups the pods by space, in the order of the diagram's spaces.
    pub fn sort(&self, rooms: usize, pods: &[Arc<PodView>]) -> Vec<Vec<Arc<PodView>>> {
        let mut sorted = vec![Vec::new(); rooms];
        for pod in pods {
            let room = self.find(&pod.node).map_or(self.elsewhere, |at| self.nodes[at].1);
            if let Some(room) = room.and_then(|room| sorted.get_mut(room)) {
                room.push(pod.clone());
            }
        }
        sorted
    }
}

/// Draws the pods in one space, which belongs to `node`.
pub fn draw(
    (node, room): &(String, Rect),
    pods: &[Arc<PodView>],
    known: &Known,
    selected: Option<&str>,
    is_unfolded: bool,
) -> Drawn {
    let mut canvas = Canvas { known, selected, drawn: Drawn::default() };
    let (own, pods): (Vec<_>, Vec<_>) = pods.iter().partition(|pod| is_own(pod));
    if room.h <= DOTS {
        canvas.dots(*room, &pods);
    } else if node.is_empty() {
        canvas.elsewhere(*room, &[pods, own].concat());
    } else {
        canvas.node(*room, node, pods, &own, is_unfolded);
    }
    canvas.drawn
}

/// Draws the Services, with lines to their pods.
pub fn services(picture: &Picture, known: &Known, selected: Option<&str>, place: Place) -> [Vec<Node>; 2] {
    let mut canvas = Canvas { known, selected, drawn: Drawn::default() };
    let mut routes = Vec::new();
    if let Some(strip) = picture.strip {
        canvas.services(picture, strip, place, &mut routes);
    }
    [canvas.drawn.nodes, routes]
}

/// Returns the end point for lines to a pod.
type Place<'a> = &'a dyn Fn(&PodView) -> Option<Point>;

impl Canvas<'_> {
    /// Draws the pods without a node, and the number of omitted ones.
    fn elsewhere(&mut self, room: Rect, pods: &[&Arc<PodView>]) {
        if !pods.is_empty() || self.known.more > 0 {
            let words =
                if self.known.more > 0 { format!("+ {} more pods", self.known.more) } else { "no node yet".into() };
            self.drawn.nodes.push(text("caption", room.x, room.y + 11.0, &words));
            self.fill(Rect { y: room.y + LINE, h: room.h - LINE, ..room }, pods);
        }
    }

    /// Draws a dot for each pod, as far as there is room.
    fn dots(&mut self, room: Rect, pods: &[&Arc<PodView>]) {
        let Some(first) = pods.first() else { return };
        let length = (3.0 * pods.len() as f32).min(room.w);
        let class = format!("dots w{}", self.known.colour(&first.workload));
        let d = format!("M{} {}h{}", tenths(room.x), tenths(room.y), tenths(length));
        self.drawn.nodes.push(el("path", &class).with("d", &d));
    }

    /// Draws the pods of a node: first the learner's, then a line for those of the system.
    fn node<'a>(
        &mut self,
        room: Rect,
        node: &str,
        mut pods: Vec<&'a Arc<PodView>>,
        own: &[&'a Arc<PodView>],
        is_unfolded: bool,
    ) {
        if own.is_empty() {
            return self.fill(room, &pods);
        }
        let y = room.y + room.h - FOLD;
        let count = own.len();
        let words =
            format!("{} {count} system pod{}", if is_unfolded { "▾" } else { "▸" }, if count == 1 { "" } else { "s" });
        let width = SMALL_LETTER * words.chars().count() as f32;
        let at = Rect::new(room.x, y, width, FOLD);
        let fold = el("g", "part fold")
            .with("role", "button")
            .with("tabindex", "0")
            .with("aria-label", &format!("{} on {node}", &words[4..]))
            .with("aria-expanded", if is_unfolded { "true" } else { "false" })
            .with("data-fold", node)
            .does(&format!("fold {node}"));
        self.drawn.nodes.push(fold.kid(body(at)).kid(text("caption", room.x + 2.0, y + 14.0, &words)));
        if is_unfolded {
            pods.extend(own);
        } else {
            let (x, fit) = (room.x + width + 8.0, ((room.w - width - 8.0) / CELL) as usize);
            for (index, pod) in own.iter().take(fit).enumerate() {
                self.pod(pod, Rect::new(x + CELL * index as f32, y + 2.0, CELL - 1.0, CELL), Look::Mark);
            }
        }
        self.fill(Rect { h: room.h - FOLD - 2.0, ..room }, &pods);
    }

    /// Draws the pods as tiles if all of them fit, otherwise as lines, and otherwise as marks.
    fn fill(&mut self, room: Rect, pods: &[&Arc<PodView>]) {
        // There is room for a few dozen.
        let fit = |length: f32, step: f32| ((length + GAP) / (step + GAP)).max(0.0) as usize;
        let [few, columns] = [WIDE, TILE.0].map(|width| fit(room.w, width).max(1));
        let looks = [(few, TILE.1, Look::Tile), (columns, TILE.1, Look::Tile), (columns, LINE - GAP, Look::Line)];
        for (columns, height, look) in looks {
            let columns = columns.min(pods.len().max(1));
            if pods.len() <= columns * fit(room.h, height) {
                // A few pods are not stretched over the whole width.
                let width = ((room.w + GAP) / columns as f32 - GAP).min(190.0);
                for (index, pod) in pods.iter().enumerate() {
                    let x = room.x + (width + GAP) * (index % columns) as f32;
                    let y = room.y + (height + GAP) * (index / columns) as f32;
                    self.pod(pod, Rect::new(x, y, width, height), look);
                }
                return;
            }
        }
        let (across, down) = ((room.w / CELL) as usize, (room.h / CELL) as usize);
        // The last line shows the number of omitted pods.
        let shown = if pods.len() > across * down { across * down.saturating_sub(1) } else { pods.len() };
        for (index, pod) in pods.iter().take(shown).enumerate() {
            let (x, y) = (room.x + CELL * (index % across) as f32, room.y + CELL * (index / across) as f32);
            self.pod(pod, Rect::new(x, y, CELL - 1.0, CELL - 1.0), Look::Mark);
        }
        if shown < pods.len() {
            let y = room.y + CELL * down.saturating_sub(1) as f32 + 11.0;
            self.drawn.nodes.push(text("caption", room.x, y, &format!("+ {} more pods", pods.len() - shown)));
        }
    }

    /// Draws the button of a pod.
    fn pod(&mut self, pod: &Arc<PodView>, at: Rect, look: Look) {
        let name = pod.part();
        let (ready, count) = pod.ready;
        let place = if pod.node.is_empty() { "on no node yet".into() } else { format!("on {}", pod.node) };
        let stand_in = if pod.is_stand_in { ", a stand-in" } else { "" };
        let about = format!("{}, {ready} of {count} ready, {place}{stand_in}", pod.status);
        let (class, shape) = mark(pod);
        let y = if look == Look::Tile { at.y + 11.0 } else { at.y + at.h / 2.0 };
        let at_mark =
            format!("translate({} {})", tenths(at.x + if look == Look::Mark { 7.0 } else { 10.0 }), tenths(y));
        let colour = if is_own(pod) { "c-node".into() } else { format!("w{}", self.known.colour(&pod.workload)) };
        let tile = if look == Look::Tile { " tile" } else { "" };
        let mut part = self.part(
            &format!("part pod{tile} {colour} {class}"),
            &name,
            &format!("{name}, {}", pod.phase.word()),
            &about,
        );
        part = part.kid(body(at)).kid(el("path", "mark").with("d", shape).with("transform", &at_mark));
        // A tile has room for at least a dozen letters.
        let letters = ((at.w - MARK - 4.0) / LETTER).max(0.0) as usize;
        if look != Look::Mark {
            part = part.kid(text("pod-name", at.x + MARK, y + 4.0, &shortened(&pod.name, &pod.workload, letters)));
        }
        if look == Look::Tile {
            part = part.kid(text("pod-word", at.x + MARK, y + 17.0, &cut(&state(pod), letters)));
        }
        self.drawn.places.push((pod.clone(), (at.x + at.w, at.y + at.h / 2.0)));
        self.drawn.nodes.push(part);
    }

    /// Creates a button that opens a panel.
    fn part(&self, class: &str, name: &str, label: &str, about: &str) -> Node {
        let id = format!("about-{}", name.replace([' ', '/'], "-"));
        el("g", class)
            .key(number(name))
            .with("role", "button")
            .with("tabindex", "0")
            .with("aria-label", label)
            .with("aria-describedby", &id)
            .with("aria-pressed", if self.selected == Some(name) { "true" } else { "false" })
            .with("data-component", name)
            .does(name)
            .kid(el("desc", "").with("id", &id).text(about))
    }

    /// Draws the Services side by side, each with its lines.
    fn services(&mut self, picture: &Picture, strip: Rect, place: Place, routes: &mut Vec<Node>) {
        let known = self.known;
        let mut x = strip.x + 12.0;
        for (index, service) in known.services.iter().enumerate() {
            let words = format!("{} {}", service.name, service.ports);
            let trouble = if service.trouble.is_empty() { String::new() } else { format!("✕ {}", service.trouble) };
            let letters = |text: &str| LETTER * text.chars().count() as f32;
            let width = letters(&words) + letters(&trouble) + if trouble.is_empty() { 24.0 } else { 34.0 };
            if x + width > strip.x + strip.w && index > 0 {
                let more = known.services.len() - index;
                self.drawn.nodes.push(text("caption", x, strip.y + 18.0, &format!("+ {more} more")));
                break;
            }
            let at = Rect::new(x, strip.y, width, strip.h - 4.0);
            let part = service.part();
            let class = if trouble.is_empty() { "part service c-proxy" } else { "part service broken c-proxy" };
            let about = if trouble.is_empty() {
                format!("leads to {} pods", service.pods.len())
            } else {
                service.trouble.clone()
            };
            let y = at.y + at.h / 2.0 + 4.0;
            let mut drawn = self.part(class, &part, &part, &about).kid(body(at).with("rx", "12"));
            drawn = drawn.kid(text("label", x + 12.0, y, &words));
            if !trouble.is_empty() {
                drawn = drawn.kid(text("word", x + 20.0 + letters(&words), y, &trouble));
            }
            self.drawn.nodes.push(drawn);
            self.routes(picture, service, (x + 16.0, at.y + at.h), place, routes);
            x += width + 10.0;
        }
    }

    /// Draws lines from a Service to the pods that get its traffic, or to nowhere.
    fn routes(&self, picture: &Picture, service: &ServiceView, (x, y): Point, place: Place, routes: &mut Vec<Node>) {
        if !service.trouble.is_empty() {
            return routes.push(el("path", "route broken").with("d", &format!("M{} {}v11", tenths(x), tenths(y))));
        }
        let mut line = |(to_x, to_y): Point| {
            // The line goes down in the gap beside the pod, so that it is clear to which pod it leads.
            let [x, y, low, beside, to_x, to_y] = [x, y, y + 4.0, to_x + 2.5, to_x, to_y].map(tenths);
            routes.push(el("path", "route").with("d", &format!("M{x} {y}V{low}H{beside}V{to_y}H{to_x}")));
        };
        for name in service.pods.iter().take(ROUTES) {
            let is_it = |pod: &&Arc<PodView>| pod.name == *name && pod.namespace == service.namespace;
            let Some(pod) = self.known.pods.iter().find(is_it) else { continue };
            // The node may be drawn without its pods.
            let on_node = || {
                let placed = picture.find(&named(&pod.node))?;
                Some((placed.rect.x + placed.rect.w, placed.rect.center().1))
            };
            if let Some(place) = place(pod).or_else(on_node) {
                line(place);
            }
        }
    }
}

/// How much of a pod is drawn.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Look {
    Tile,
    Line,
    Mark,
}

fn body(at: Rect) -> Node {
    let [x, y, w, h] = [at.x, at.y, at.w, at.h].map(tenths);
    el("rect", "body").with("x", &x).with("y", &y).with("width", &w).with("height", &h).with("rx", "6")
}

fn text(class: &str, x: f32, y: f32, words: &str) -> Node {
    el("text", class).with("x", &tenths(x)).with("y", &tenths(y)).text(words)
}

/// The length of the suffix that distinguishes the pods of one owner: a dash and five letters.
const ENDING: usize = 6;

/// Shortens a pod's name to `letters` characters. Omits the hash of the template first, then the text before the
/// suffix.
fn shortened(name: &str, workload: &str, letters: usize) -> String {
    let count = name.chars().count();
    let middle = name.strip_prefix(workload).map_or(0, |rest| rest.chars().count());
    if count > letters && middle > ENDING {
        let ending: String = name.chars().skip(count - ENDING).collect();
        let short = format!("{workload}…{ending}");
        if short.chars().count() <= letters {
            return short;
        }
    }
    if count <= letters || letters < 2 * ENDING {
        return cut(name, letters);
    }
    let ending: String = name.chars().skip(count - ENDING).collect();
    cut(name, letters - ENDING) + &ending
}

/// The label for a pod's state: the status from `kubectl`, and whether the pod is running but not ready.
fn state(pod: &PodView) -> String {
    match pod.ready {
        (ready, count) if pod.status == "Running" && ready < count => format!("{ready}/{count} ready"),
        _ if pod.status == "Running" && pod.is_stand_in => "Stand-in".into(),
        _ => pod.status.clone(),
    }
}

/// The shape and the class for a pod, which show its phase and whether it is healthy.
fn mark(pod: &PodView) -> (&'static str, &'static str) {
    match pod.phase {
        _ if pod.status == "Terminating" => ("leaves", BAR),
        // The container runtime is retrying.
        _ if pod.status.contains("BackOff") || pod.status.contains("Err") => ("fails", CROSS),
        PodPhase::Pending => ("waits", DISC),
        PodPhase::Running if pod.ready.0 < pod.ready.1 => ("waits", RING_AND_DOT),
        PodPhase::Running => ("runs", DISC),
        PodPhase::Succeeded => ("leaves", TICK),
        PodPhase::Failed => ("fails", CROSS),
        PodPhase::Unknown => ("waits", DIAMOND),
    }
}

/// Hashes a name to a key (FNV-1a), so that a pod keeps its element and its focus.
fn number(name: &str) -> u64 {
    name.bytes().fold(0xcbf2_9ce4_8422_2325, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3))
}

#[cfg(test)]
mod tests {
    use super::{super::kubernetes::Wants, *};

    fn pod(namespace: &str, name: &str, node: &str) -> Arc<PodView> {
        Arc::new(PodView {
            namespace: namespace.into(),
            name: name.into(),
            node: node.into(),
            phase: PodPhase::Running,
            status: "Running".into(),
            ready: (1, 1),
            workload: "web".into(),
            is_stand_in: false,
        })
    }

    /// Returns the drawn pods and Services, and the lines between them.
    fn drawn(known: &Known, unfolded: &[String]) -> (Vec<Node>, Vec<Node>) {
        let wants = Wants { size: (690.0, 370.0), services: true, open: unfolded.to_vec() };
        let picture = super::super::kubernetes::picture(&["controlplane".into()], protocol::Nodes::FEW, &wants);
        let sorted = Homes::of(&picture).sort(picture.rooms.len(), &known.pods);
        let rooms = picture.rooms.iter().zip(&sorted);
        let rooms: Vec<Drawn> =
            rooms.map(|(room, pods)| draw(room, pods, known, None, unfolded.contains(&room.0))).collect();
        let place = |pod: &PodView| rooms.iter().find_map(|room| room.place(pod));
        let [services, routes] = services(&picture, known, None, &place);
        (rooms.into_iter().flat_map(|room| room.nodes).chain(services).collect(), routes)
    }

    /// The texts on a node with this many pods.
    fn words(node: &str, count: usize) -> Vec<String> {
        let pods = (0..count).map(|number| pod("default", &format!("web-{number:03}"), node)).collect();
        drawn(&Known { pods, ..Known::default() }, &[]).0.iter().map(Node::words).collect()
    }

    #[test]
    fn a_shortened_pod_name_keeps_its_unique_suffix() {
        assert_eq!(shortened("web-85d558b9c4-2cxyz", "web", 14), "web…-2cxyz");
        assert_eq!(shortened("a-long-name-85d558b9c4-2cxyz", "a-long-name", 14), "a-long-…-2cxyz");
        assert_eq!(shortened("etcd-controlplane", "etcd-controlplane", 17), "etcd-controlplane");
        assert_eq!(shortened("web-85d558b9c4-2cxyz", "web", 8), "web-85d…");
    }

    #[test]
    fn few_pods_are_tiles_and_many_are_summarized() {
        let about = "Running, 1 of 1 ready, on worker1";
        assert_eq!(words("worker1", 1), [format!("{about} web-000 Running")]);
        assert_eq!(words("worker1", 40), vec![about; 40]);
        assert!(words("worker1", 300).last().is_some_and(|last| last.ends_with("more pods")));
        assert_eq!(words("", 1)[0], "no node yet");
        assert_eq!(words("worker9", 1)[0], "no node yet", "the picture has no such node");
    }

    #[test]
    fn system_pods_are_collapsed_to_a_line() {
        let pods = vec![pod("kube-system", "coredns-1", "worker1"), pod("kube-system", "kube-proxy-1", "worker1")];
        let known = Known { pods, ..Known::default() };
        assert_eq!(drawn(&known, &[]).0[0].words(), "▸ 2 system pods");
        let unfolded = drawn(&known, &["worker1".into()]);
        assert!(unfolded.0.iter().any(|drawn| drawn.words().ends_with("coredns-1 Running")));
    }

    #[test]
    fn a_service_has_lines_to_its_pods_or_a_reason() {
        let service = |pods: &[&str], trouble: &str| {
            Arc::new(ServiceView {
                namespace: "default".into(),
                name: "web".into(),
                ports: "80/TCP".into(),
                pods: pods.iter().map(|name| (*name).to_owned()).collect(),
                trouble: trouble.into(),
            })
        };
        let mut known =
            Known { pods: vec![pod("default", "a", "worker1"), pod("default", "b", "worker2")], ..Known::default() };
        known.services = vec![service(&["a", "b"], "")];
        assert_eq!(drawn(&known, &[]).1.len(), 2);
        known.services = vec![service(&[], "no pod matches the selector")];
        let (services, routes) = drawn(&known, &[]);
        assert_eq!(routes.len(), 1);
        assert!(services.iter().any(|drawn| drawn.words().ends_with("web 80/TCP ✕ no pod matches the selector")));
    }
}
