//! Pods on the diagram, as tiles in the color of their workload. The system pods of a node are collapsed to a single
//! line.

use super::{
    labels::{BOLD, SMALL, first_fitting, fit, width},
    layout::{Picture, Point, Rect, Room},
    shapes::{button, part, path_at, rect, sign, text},
    state::State,
    workers::DOTS,
};
use crate::{
    element::el,
    press::{Control, Node},
};
use page::cluster::Known;
use protocol::{Part, PodState, PodView};
use std::sync::Arc;

/// The minimum size of a tile with a name and a state.
const TILE: Point = (98.0, 30.0);
/// The minimum width of a tile with room for a long state.
const WIDE: f32 = 126.0;
/// The height of a line with a name.
const LINE: f32 = 15.0;
/// The size of a pod that is drawn as a mark only.
const CELL: f32 = 14.0;
const GAP: f32 = 3.0;
/// The space below a row of tiles, through which the traffic reaches them.
pub const RAIL: f32 = 10.0;
/// The width of the mark before a name.
const MARK: f32 = 19.0;

const DISC: &str = "M-4.5 0a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0-9 0z";
const RING_AND_DOT: &str = "M-4.5 0a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0-9 0zM-1 0a1 1 0 1 0 2 0a1 1 0 1 0-2 0z";
const TICK: &str = "M-4.5 0-1 3.5 4.5-3.5";
const CROSS: &str = "M-4-4 4 4M4-4-4 4";
const BAR: &str = "M-4.5 0h9";
const DIAMOND: &str = "M0-5 5 0 0 5-5 0z";

struct Canvas<'a> {
    known: &'a Known,
    latest: &'a Latest<'a>,
    drawn: Vec<Node>,
}

/// The pod with the highest revision in each workload that has had a rollout.
pub struct Latest<'a>(Vec<&'a PodView>);

impl<'a> Latest<'a> {
    pub fn of(known: &'a Known) -> Self {
        let mut latest: Vec<&PodView> = Vec::new();
        for pod in known.pods.iter().filter(|pod| pod.revision > 1) {
            match latest.iter_mut().find(|other| are_siblings(other, pod)) {
                Some(other) if other.revision < pod.revision => *other = pod,
                Some(_) => {}
                None => latest.push(pod),
            }
        }
        Self(latest)
    }

    /// The highest revision in the workload of a pod.
    pub fn revision(&self, pod: &PodView) -> u32 {
        self.0.iter().find(|other| are_siblings(other, pod)).map_or(pod.revision, |latest| latest.revision)
    }
}

fn are_siblings(one: &PodView, other: &PodView) -> bool {
    one.workload == other.workload && one.namespace == other.namespace
}

/// Whether a pod belongs to the cluster itself.
pub fn is_own(pod: &PodView) -> bool {
    // Every tutorial's cluster has these two add-ons.
    pod.namespace.starts_with("kube-") || matches!(pod.namespace.as_str(), "metallb-system" | "local-path-storage")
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
        let room = |name: &str| picture.rooms.iter().position(|room| room.node == name);
        let mut homes = Self { nodes: Vec::new(), elsewhere: room("") };
        for placed in &picture.placed {
            if let Part::Node(name) = &placed.part
                && let Err(at) = homes.find(name)
            {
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

/// The pods in a space, without those in its collapsed line.
pub fn shown<'a>(room: &Room, pods: &'a [Arc<PodView>], is_unfolded: bool) -> Vec<&'a PodView> {
    let (own, mut shown): (Vec<&PodView>, Vec<_>) = pods.iter().map(|pod| &**pod).partition(|pod| is_own(pod));
    if room.node.is_empty() || is_unfolded && room.fold.is_some() {
        shown.extend(own);
    }
    shown
}

/// The places of pods with names, as large as they can be; `None` if there are too many.
fn grid(room: Rect, count: usize) -> Option<(Look, Vec<Rect>)> {
    let [few, many] = [WIDE, TILE.0].map(|width| ((room.w + GAP) / (width + GAP)) as usize);
    let looks =
        [(few, TILE.1, Look::Tile), (many, TILE.1, Look::Tile), (many, 17.0, Look::Slim), (many, LINE, Look::Line)];
    looks.into_iter().filter(|(columns, ..)| *columns > 0).find_map(|(columns, least, look)| {
        let gap = if columns == 1 || look == Look::Line { GAP } else { RAIL };
        let width = (room.w + GAP) / columns as f32 - GAP;
        let height = ((room.h + GAP.max(gap / 2.0)) / count.div_ceil(columns).max(1) as f32 - gap).min(least + 8.0);
        let place = |index: usize| {
            let (column, row) = ((index % columns) as f32, (index / columns) as f32);
            Rect::new(room.x + (width + GAP) * column, room.y + (height + gap) * row, width, height)
        };
        (height >= least).then(|| (look, (0..count).map(place).collect()))
    })
}

/// The places of the pods, if a line can reach each of them.
pub fn reachable_tiles(room: Rect, count: usize) -> Vec<Rect> {
    grid(room, count).filter(|(look, _)| *look != Look::Line).map_or_else(Vec::new, |(_, places)| places)
}

/// Draws the pods in one space.
pub fn draw(room: &Room, pods: &[Arc<PodView>], known: &Known, latest: &Latest, is_unfolded: bool) -> Vec<Node> {
    let mut canvas = Canvas { known, latest, drawn: Vec::new() };
    let own: Vec<&PodView> = pods.iter().map(|pod| &**pod).filter(|pod| is_own(pod)).collect();
    let pods = shown(room, pods, is_unfolded);
    if room.node.is_empty() {
        canvas.elsewhere(room.pods, &pods);
        return canvas.drawn;
    }
    if let Some(line) = room.fold.filter(|_| !own.is_empty()) {
        canvas.fold(line, &room.node, &own, is_unfolded);
    }
    let containers = known.containers_on(&room.node);
    if room.pods.h <= DOTS {
        canvas.dots(room.pods, &pods);
    } else if !containers.is_empty()
        && let Some((look, places)) = grid(room.pods, pods.len() + containers.len())
    {
        let (for_pods, for_containers) = places.split_at(pods.len());
        pods.iter().zip(for_pods).for_each(|(pod, at)| canvas.pod(pod, *at, look));
        containers.iter().zip(for_containers).for_each(|(container, at)| canvas.container(container, *at, look));
    } else if pods.is_empty() && room.fold.is_some() {
        let (x, y) = room.pods.center();
        canvas.drawn.push(text("caption middle", (x, y + 4.0), "none of your pods"));
    } else {
        canvas.fill(room.pods, &pods);
    }
    canvas.drawn
}

impl Canvas<'_> {
    /// Draws the pods without a node, and the number of omitted ones. Without any, the place explains the diagram.
    fn elsewhere(&mut self, room: Rect, pods: &[&PodView]) {
        if !pods.is_empty() || self.known.more > 0 {
            let words =
                if self.known.more > 0 { format!("+ {} more pods", self.known.more) } else { "no node yet".into() };
            self.drawn.push(text("caption", (room.x + 2.0, room.y + 11.0), &words));
            let beside = width(&words, SMALL) + 8.0;
            let below = Rect { y: room.y + LINE + 1.0, h: room.h - LINE - 1.0, ..room };
            self.fill(
                if below.h < LINE { Rect { x: room.x + beside, w: room.w - beside, ..room } } else { below },
                pods,
            );
        } else if room.h > 60.0 {
            for (y, words) in [(16.0, "Each arrow starts"), (29.0, "at the caller.")] {
                self.drawn.push(text("caption", (room.x + 2.0, room.y + y), words));
            }
            for (y, words) in [(47.0, "Click any part"), (60.0, "or arrow.")] {
                self.drawn.push(text("click-hint", (room.x + 2.0, room.y + y), words));
            }
        } else if room.w > 190.0 {
            self.drawn.push(text(
                "click-hint end",
                (room.right() - 2.0, room.y + 16.0),
                "Select a part to look inside",
            ));
        }
    }

    /// Draws a square for each pod, or a bar if there are too many. A sign marks a node with a failing pod.
    fn dots(&mut self, room: Rect, pods: &[&PodView]) {
        if room.h < DOTS {
            return;
        }
        if pods.len() as f32 * (DOTS + 1.0) > room.w {
            self.bar(room, pods);
        } else {
            for (index, pod) in (0_u8..).zip(pods) {
                self.dot(pod, Rect { x: room.x + (DOTS + 1.0) * f32::from(index), w: DOTS, ..room });
            }
        }
        if pods.iter().any(|pod| pod.state == PodState::Failing) {
            self.drawn.push(sign(State::Stopped, (room.right() - 3.0, room.y + 1.0)));
        }
    }

    fn dot(&mut self, pod: &PodView, at: Rect) {
        self.drawn.push(rect(&format!("dot w{} {}", self.known.colour_of(pod), mark(pod).0), at, 1.5));
    }

    /// Draws the shares of the ready pods, the failing ones and the others. Returns their numbers.
    fn bar(&mut self, room: Rect, pods: &[&PodView]) -> [usize; 3] {
        let mut x = room.x;
        let share = |pod: &PodView| [PodState::Ready, PodState::Failing].iter().position(|state| pod.state == *state);
        [Some(0), Some(1), None].map(|wanted| {
            let alike = || pods.iter().filter(|pod| share(pod) == wanted);
            let count = alike().count();
            if let Some(pod) = alike().next() {
                let w = room.w * count as f32 / pods.len() as f32;
                self.dot(pod, Rect { x, w, ..room });
                x += w;
            }
            count
        })
    }

    /// Draws more pods than have room: their numbers, a bar, and marks for the failing ones.
    fn summary(&mut self, room: Rect, pods: &[&PodView]) {
        let bar = Rect::new(room.x + 2.0, room.y + LINE, room.w - 4.0, (room.h - LINE).min(DOTS));
        let (all, [ready, failing, _]) = (pods.len(), self.bar(bar, pods));
        let (class, wordings) = match failing {
            0 => ("caption", [format!("{all} pods: {ready} ready"), format!("{all} pods")]),
            _ => {
                ("alarm", [format!("{all} pods: {ready} ready, {failing} failing"), format!("{failing} of {all} fail")])
            }
        };
        let words = first_fitting(&[&wordings[0], &wordings[1]], SMALL, bar.w);
        self.drawn.push(text(class, (bar.x, room.y + 11.0), words));
        let places = if bar.bottom() + 2.0 + CELL <= room.bottom() { (room.w / CELL) as u8 } else { 0 };
        for (index, pod) in (0..places).zip(pods.iter().filter(|pod| pod.state == PodState::Failing)) {
            self.pod(pod, Rect::new(room.x + CELL * f32::from(index), bar.bottom() + 2.0, CELL, CELL), Look::Mark);
        }
    }

    /// Draws the line for the system pods of a node, which ends at the right.
    fn fold(&mut self, line: Rect, node: &str, own: &[&PodView], is_unfolded: bool) {
        let (count, arrow) = (own.len(), if is_unfolded { "▾" } else { "▸" });
        let pods = if count == 1 { "pod" } else { "pods" };
        let (long, short) = (format!("{arrow} {count} system {pods}"), format!("{arrow} {count} system"));
        let least = format!("{arrow} +{count}");
        let words = first_fitting(&[&long, &short, &least], SMALL, line.w - 4.0);
        let wide = width(words, SMALL) + 4.0;
        let marks = if is_unfolded || line.w < WIDE { 0 } else { count.min(((line.w - wide) / CELL) as usize) };
        let at = Rect { x: line.right() - wide - CELL * marks as f32, w: wide, ..line };
        let body = rect("body", at, 5.0)
            .with("role", "button")
            .with("tabindex", "-1")
            .with("aria-label", &format!("{count} system {pods} on {node}"))
            .with("aria-expanded", if is_unfolded { "true" } else { "false" });
        let caption = text("caption end", (at.right() - 2.0, at.y + 14.5), words);
        self.drawn.push(el("g", "part fold").on_press(Control::Fold(node.to_owned())).kid(body).kid(caption));
        for (index, pod) in own.iter().take(marks).enumerate() {
            self.pod(pod, Rect::new(at.right() + CELL * index as f32, at.y + 3.5, CELL, CELL), Look::Folded);
        }
    }

    /// Draws the pods with their names if all of them fit, otherwise as marks, and otherwise as a summary.
    fn fill(&mut self, room: Rect, pods: &[&PodView]) {
        let (across, down) = ((room.w / CELL) as usize, (room.h / CELL) as usize);
        if let Some((look, places)) = grid(room, pods.len()) {
            pods.iter().zip(places).for_each(|(pod, at)| self.pod(pod, at, look));
        } else if pods.len() > across * down {
            self.summary(room, pods);
        } else {
            for (index, pod) in pods.iter().enumerate() {
                let (x, y) = (room.x + CELL * (index % across) as f32, room.y + CELL * (index / across) as f32);
                self.pod(pod, Rect::new(x, y, CELL, CELL), Look::Mark);
            }
        }
    }

    /// Draws a container of Podman. Kubernetes does not know it, so it has no panel.
    fn container(&mut self, container: &protocol::ContainerView, at: Rect, look: Look) {
        let (class, shape, state) =
            if container.is_running { ("runs", DISC, "container, up") } else { ("fails", CROSS, "container, down") };
        let y = at.center().1 - if look == Look::Tile { 6.5 } else { 0.0 };
        let name = fit(&container.name, SMALL * BOLD, at.w - MARK - 4.0);

        let mut group = el("g", &format!("pod tile container w0 {class}"))
            .kid(rect("body", at, 0.0))
            .kid(path_at("mark", shape, (at.x + 10.0, y)))
            .kid(text("pod-name", (at.x + MARK, y + 4.0), &name));
        if look == Look::Tile {
            group = group.kid(text("caption", (at.x + 6.0, y + 17.5), state));
        }
        self.drawn.push(group);
    }

    /// Draws the button of a pod.
    fn pod(&mut self, pod: &PodView, at: Rect, look: Look) {
        let name = pod.part();
        let is_off = self.known.unpowered.contains(&pod.node);
        let (class, shape) = if is_off { ("waits unready", DISC) } else { mark(pod) };
        let colour = if is_own(pod) { "c-node".into() } else { format!("w{}", self.known.colour_of(pod)) };
        let age = if pod.revision < self.latest.revision(pod) { " old" } else { "" };
        let size = match look {
            Look::Tile | Look::Slim => " tile",
            Look::Folded => " folded",
            Look::Line | Look::Mark => "",
        };
        let has_name = matches!(look, Look::Tile | Look::Slim | Look::Line);
        let (x, y) = at.center();
        let y = if look == Look::Tile { y - 6.5 } else { y };
        let body = button(rect("body", at, 6.0), &name, &format!("{name}, {}", pod.phase.word()), &describe(pod));
        let mut group = part(&format!("pod{size} {colour} {class}{age}"), &name).kid(body).kid(path_at(
            "mark",
            shape,
            (if has_name { at.x + 10.0 } else { x }, y),
        ));
        let mut room = at.w - MARK - 4.0;
        if look == Look::Tile && pod.revision > 0 && at.w >= WIDE {
            let words = format!("v{}", pod.revision);
            let wide = width(&words, SMALL * BOLD) + 7.0;
            let badge = Rect::new(at.right() - wide - 3.0, y - 6.5, wide, 13.0);
            group = group.kid(rect("badge", badge, 4.0)).kid(text("revision", (badge.center().0, y + 4.0), &words));
            room -= wide;
        }
        if has_name {
            let name = shortened(pod, shares_prefix(pod, self.known), room);
            group = group.kid(text("pod-name", (at.x + MARK, y + 4.0), &name));
        }
        if look == Look::Tile {
            let x = if at.w >= WIDE { MARK } else { 6.0 };
            let is_unnoticed = is_off && pod.state == PodState::Ready;
            let words = if is_unnoticed { "no answer".into() } else { state(pod, at.w < WIDE, at.w - x - 3.0) };
            group = group.kid(text("pod-word", (at.x + x, y + 17.5), &words));
        }
        self.drawn.push(group);
    }
}

/// How much of a pod is drawn.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Look {
    Tile,
    /// A tile with only a name.
    Slim,
    Line,
    Mark,
    /// A mark in the line of the system pods.
    Folded,
}

/// The state of a pod for screen readers.
fn describe(pod: &PodView) -> String {
    let (ready, count) = pod.ready;
    let place = if pod.node.is_empty() { "no node yet" } else { &pod.node };
    let mut about = format!("{}, {ready} of {count} ready, on {place}", pod.status);
    if pod.revision > 0 {
        about += &format!(", revision {}", pod.revision);
    }
    if pod.state == PodState::NotReady {
        about += ", not ready for traffic";
    }
    if pod.restarts > 0 {
        about += &format!(", restarts: {}", pod.restarts);
    }
    about + if pod.is_stand_in { ", a stand-in" } else { "" }
}

/// The length of the suffix that distinguishes the pods of one owner: a dash and five letters.
const ENDING: usize = 6;

/// Whether the name of another workload begins with the same word, as those of one chart do.
fn shares_prefix(pod: &PodView, known: &Known) -> bool {
    let mut others =
        known.workloads.iter().filter(|(namespace, name, _)| *namespace == pod.namespace && *name != pod.workload);
    others.any(|(_, name, _)| name.split('-').next() == pod.workload.split('-').next())
}

/// A pod's name for a width. Omits the hash of the template first, then the namespace, then the first words if it
/// [`shares_prefix`], or else the text before the suffix.
fn shortened(pod: &PodView, shares_prefix: bool, room: f32) -> String {
    let PodView { name, workload, namespace, .. } = pod;
    let size = SMALL * BOLD;
    let at = if namespace == "default" || is_own(pod) { String::new() } else { format!("{namespace}/") };
    let (start, ending) = name.split_at_checked(name.len().saturating_sub(ENDING)).unwrap_or((name, ""));
    let has_hash = start.len() > workload.len() && start.starts_with(workload.as_str());
    let short = if has_hash { format!("{workload}…{}", ending.trim_start_matches('-')) } else { name.clone() };
    let telling = if has_hash { workload } else { name };
    let tails = telling
        .match_indices('-')
        .map(|(at, _)| &telling[at + 1..])
        .filter(|tail| shares_prefix && (has_hash || tail.len() >= ENDING));
    let cut = if let Some(tail) = tails.map(|tail| format!("…{tail}")).find(|tail| width(tail, size) <= room) {
        let with_suffix = format!("{tail}{}", if has_hash { ending } else { "" });
        first_fitting(&[telling, &with_suffix, &tail], size, room).to_owned()
    } else if let Some(suffix) = ending.strip_prefix('-') {
        fit(&format!("{start}-"), size, room - width(suffix, size)) + suffix
    } else {
        fit(name, size, room)
    };
    // By the number of letters, so that the pods of one workload look alike.
    let full = if (at.len() + name.len()) as f32 * size * 0.64 <= room { name } else { &short };
    first_fitting(&[&format!("{at}{full}"), &format!("{at}{short}"), &short, &cut], size, room).to_owned()
}

/// The second line of a tile: the columns READY, STATUS and RESTARTS of `kubectl get pods`, as far as they fit.
fn state(pod: &PodView, with_revision: bool, room: f32) -> String {
    let (ready, count) = pod.ready;
    if pod.state == PodState::NotReady && ready == count {
        // Its containers were fine when its kubelet last reported, and `kubectl` still prints that.
        return first_fitting(&["not ready, no traffic", "not ready"], SMALL, room).to_owned();
    }
    let status = if pod.state == PodState::Ready && pod.is_stand_in { "Stand-in" } else { &pod.status };
    let revision = if with_revision && pod.revision > 0 { format!("v{} ", pod.revision) } else { String::new() };
    let restarts = if pod.restarts > 0 { format!(" ↻{}", pod.restarts) } else { String::new() };
    let full = format!("{revision}{ready}/{count} {status}{restarts}");
    let word = if pod.state == PodState::NotReady { format!("{ready}/{count} ready") } else { status.to_owned() };
    let short = fit(&word, SMALL, room - width(&restarts, SMALL)) + &restarts;
    first_fitting(&[&full, &format!("{revision}{word}{restarts}"), &short], SMALL, room).to_owned()
}

/// The shape and the class for a pod, which show its phase and whether it is healthy.
fn mark(pod: &PodView) -> (&'static str, &'static str) {
    match pod.state {
        PodState::Starting => ("waits", DISC),
        PodState::Unschedulable => ("waits", DIAMOND),
        PodState::NotReady => ("waits unready", RING_AND_DOT),
        PodState::Ready => ("runs", DISC),
        PodState::Failing => ("fails", CROSS),
        PodState::Terminating => ("leaves", BAR),
        PodState::Completed => ("leaves", TICK),
    }
}

#[cfg(test)]
mod tests {
    use super::{super::kubernetes::Wants, *};

    fn pod(namespace: &str, name: &str, node: &str) -> PodView {
        PodView {
            namespace: namespace.into(),
            name: name.into(),
            node: node.into(),
            phase: protocol::PodPhase::Running,
            state: PodState::Ready,
            status: "Running".into(),
            ready: (1, 1),
            workload: "web".into(),
            ..PodView::default()
        }
    }

    /// The texts in the space of a node, or in that for pods without one.
    fn words(node: &str, pods: Vec<PodView>, is_unfolded: bool) -> Vec<String> {
        let known = Known { pods: pods.into_iter().map(Arc::new).collect(), ..Known::default() };
        let wants = Wants { size: (680.0, 364.0), open: Vec::new() };
        let picture = super::super::kubernetes::picture(&["controlplane".into()], protocol::Nodes::FEW, &wants);
        let sorted = Homes::of(&picture).sort(picture.rooms.len(), &known.pods);
        let rooms = picture.rooms.iter().zip(&sorted).filter(|(room, _)| room.node == node);
        let drawn = rooms.flat_map(|(room, pods)| draw(room, pods, &known, &Latest::of(&known), is_unfolded));
        drawn.map(|node| node.words()).collect()
    }

    fn several(node: &str, count: usize) -> Vec<PodView> {
        (0..count).map(|number| pod("default", &format!("web-{number:03}"), node)).collect()
    }

    #[test]
    fn a_shortened_pod_name_keeps_its_unique_suffix() {
        let name = |namespace, room| shortened(&pod(namespace, "web-85d558b9c4-2cxyz", ""), false, room);
        assert_eq!(name("default", 200.0), "web-85d558b9c4-2cxyz");
        assert_eq!(name("shop", 120.0), "shop/web…2cxyz");
        assert_eq!(name("shop", 80.0), "web…2cxyz");
        assert_eq!(name("shop", 62.0), "w…2cxyz");
        let of_chart = |name: &str, workload: &str| {
            shortened(&PodView { workload: workload.into(), ..pod("default", name, "") }, true, 100.0)
        };
        assert_eq!(of_chart("argo-argocd-repo-server-85d558b9c4-989dx", "argo-argocd-repo-server"), "…repo-server");
        assert_eq!(of_chart("argo-argocd-redis-85d558b9c4-989dx", "argo-argocd-redis"), "…argocd-redis");
        assert_eq!(
            of_chart("argo-argocd-application-controller-0", "argo-argocd-application-controller"),
            "…controller-0"
        );
    }

    #[test]
    fn few_pods_are_tiles_and_many_are_summarized() {
        let about = "Running, 1 of 1 ready, on worker1";
        assert_eq!(words("worker1", several("worker1", 1), false), [format!("{about} web-000 1/1 Running")]);
        assert_eq!(words("worker1", several("worker1", 40), false), vec![about; 40]);
        let mut many = several("worker1", 300);
        many[299].state = PodState::Failing;
        assert!(words("worker1", many, false).contains(&"300 pods: 299 ready, 1 failing".to_owned()));
        assert_eq!(words("", several("", 1), false)[0], "no node yet");
        assert_eq!(words("", several("worker9", 1), false)[0], "no node yet", "the picture has no such node");
    }

    #[test]
    fn a_tile_shows_revision_readiness_and_restarts() {
        let restarted = PodView { revision: 2, restarts: 3, ready: (0, 1), ..pod("default", "web-0", "worker1") };
        assert!(words("worker1", vec![restarted], false)[0].ends_with("v2 web-0 0/1 Running ↻3"));
    }

    #[test]
    fn a_pod_of_a_lost_node_says_that_it_is_not_ready() {
        let lost = PodView { state: PodState::NotReady, ..pod("default", "web-0", "worker1") };
        assert_eq!(state(&lost, false, 140.0), "not ready, no traffic");
    }

    #[test]
    fn system_pods_are_collapsed_to_a_line() {
        let pods = vec![pod("kube-system", "coredns-1", "worker1"), pod("kube-system", "kube-proxy-1", "worker1")];
        assert_eq!(words("worker1", pods.clone(), false)[0], "▸ 2 system pods");
        assert!(words("worker1", pods, true).iter().any(|words| words.ends_with("coredns-1 1/1 Running")));
    }
}
