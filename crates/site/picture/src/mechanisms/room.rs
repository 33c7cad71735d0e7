//! Requests against what the nodes have, all to one scale.

use super::Shot;
use super::canvas::{Canvas, GAP, LINE, Style, Tone};
use super::named::{Named, pods_of};
use crate::layout::Rect;
use page::cluster::Known;
use protocol::PodPhase;
use protocol::mechanisms::{NodeRoom, Reservation, Resource, Room};

const BAR: f32 = 40.0;
const THIN_BAR: f32 = LINE + 6.0;

pub(super) fn amount(resource: Resource, value: u64) -> String {
    match resource {
        Resource::Cpu => format!("{value}m"),
        Resource::Memory if value > 0 && value.is_multiple_of(1 << 30) => format!("{}Gi", value >> 30),
        Resource::Memory => format!("{}Mi", value.div_ceil(1 << 20)),
    }
}

pub(super) fn resource_name(resource: Resource) -> &'static str {
    if resource == Resource::Cpu { "CPU" } else { "Memory" }
}

/// The amount for which a scene wants room. It is never zero.
pub(super) fn least_scale(wanted: Option<(Resource, u64)>, resource: Resource) -> u64 {
    wanted.filter(|(scaled, _)| *scaled == resource).map_or(1, |(_, amount)| amount.max(1))
}

pub(super) fn draw(canvas: &mut Canvas, rooms: &[Room], Shot { known, emphasis, .. }: Shot) {
    let wanted = emphasis.scale;
    let fold = canvas.fold;
    let (bar, gap) = if fold.is_tight { (THIN_BAR, 2.0) } else { (BAR, GAP) };

    // The resource that a pod waits for is folded last.
    let mut rooms: Vec<&Room> = rooms.iter().collect();
    if rooms.len() > fold.most {
        rooms.sort_by_key(|room| !is_short(room));
    }
    let (rooms, more_rooms) = fold.split(&rooms);
    let (mut more_nodes, mut more_pods) = (0, 0);

    for room in rooms {
        let name = resource_name(room.resource);
        canvas.paragraph(Style::Title, &format!("{name} that pods have requested"));

        let nodes = room.nodes.iter().map(|node| node.allocatable.max(taken(node)));
        let most =
            nodes.chain(room.waiting.iter().map(|pod| pod.amount)).fold(least_scale(wanted, room.resource), u64::max);
        let names = room.nodes.iter().filter(|_| fold.is_brief).map(|node| Style::Name.width(&node.name) + GAP);
        let left = names.fold(0.0, f32::max);
        let scale = Scale { resource: room.resource, pixels: (canvas.width - left) / most as f32, left, bar, gap };

        // One node alone would not show why a pod fits nowhere.
        let nodes = &room.nodes[..room.nodes.len().min(fold.most.max(2))];
        let (waiting, more) = fold.split(&room.waiting);
        more_nodes = room.nodes.len() - nodes.len();
        more_pods = more.max(more_pods);

        for node in nodes {
            let bars = scale.node(canvas, node);
            add_buttons(canvas, known, &node.name, &node.pods, &bars);
        }
        let mut bars = Vec::new();
        for alike in waiting.chunk_by(|one, other| one == other) {
            bars.extend(scale.waiting(canvas, alike));
        }
        add_buttons(canvas, known, "", waiting, &bars);
        canvas.bottom += gap;
    }
    canvas.omit(&[(more_rooms, "other resource"), (more_nodes, "node"), (more_pods, "pending pod")]);
}

/// A request only names its workload, so the pods of that workload on the node take its bars in turn.
fn add_buttons(canvas: &mut Canvas, known: &Known, node: &str, requests: &[Reservation], bars: &[Rect]) {
    for (index, (request, bar)) in requests.iter().zip(bars).enumerate() {
        let mut pods = pods_of(known, &request.workload);
        pods.retain(|pod| pod.node == node && !matches!(pod.phase, PodPhase::Succeeded | PodPhase::Failed));

        let turn = requests[..index].iter().filter(|other| other.workload == request.workload).count();
        if let Some(pod) = pods.get(turn) {
            canvas.button(&Named::of_pod(pod).subject, *bar);
        }
    }
}

fn is_short(room: &Room) -> bool {
    room.waiting
        .iter()
        .any(|pod| room.nodes.iter().all(|node| node.allocatable.saturating_sub(taken(node)) < pod.amount))
}

fn taken(node: &NodeRoom) -> u64 {
    node.pods.iter().map(|pod| pod.amount).fold(node.others, u64::saturating_add)
}

struct Scale {
    resource: Resource,
    /// For one unit.
    pixels: f32,
    /// Where the bars begin, their height, and the space between them.
    left: f32,
    bar: f32,
    gap: f32,
}

impl Scale {
    fn bar(&self, x: f32, y: f32, value: u64) -> Rect {
        Rect::new(x, y, value as f32 * self.pixels, self.bar)
    }

    /// Returns the bars of its pods.
    fn node(&self, canvas: &mut Canvas, node: &NodeRoom) -> Vec<Rect> {
        let free = node.allocatable.saturating_sub(taken(node));
        let [whole, left, others] = [node.allocatable, free, node.others].map(|value| amount(self.resource, value));
        canvas.bottom += self.gap;
        let top = canvas.bottom;
        if !canvas.fold.is_brief {
            canvas.paragraph(Style::Name, &format!("{}: {left} of {whole} free", node.name));
        }

        let y = canvas.bottom + 2.0;
        let mut title = Rect::new(0.0, top, canvas.width, canvas.bottom - top);
        let mut rest = "free".to_owned();
        if canvas.fold.is_brief {
            canvas.text(Style::Name, (0.0, y + (self.bar - LINE) / 2.0), &node.name);
            rest = format!("{left} free");
            title = Rect::new(0.0, y, self.left - 4.0, self.bar);
        }
        canvas.button(&Named::new("Node", "", &node.name).subject, title.inset(-1.0));

        canvas.rect("card", Tone::Plain, self.bar(self.left, y, node.allocatable), 6.0);
        let mut area = self.bar(self.left, y, node.others);
        canvas.rect("band", Tone::Idle, area.inset(2.0), 4.0);
        canvas.label(Style::Soft, area, &[&format!("other pods, {others}"), "others"]);

        let mut bars = Vec::new();
        for pod in &node.pods {
            area = self.bar(area.right(), y, pod.amount);
            canvas.rect("band", Tone::Good, area.inset(2.0), 4.0);
            self.name(canvas, pod, area);
            bars.push(area);
        }
        canvas.label(Style::Soft, self.bar(area.right(), y, free), &[&rest, "free"]);
        bars
    }

    fn waiting(&self, canvas: &mut Canvas, alike: &[Reservation]) -> Vec<Rect> {
        let cause = alike[0].cause.as_ref().map(|cause| format!(": {}", cause.words)).unwrap_or_default();
        canvas.bottom += self.gap;
        canvas.paragraph(Style::Toned(Tone::Bad), &format!("Pending{cause}"));

        // Four still have to fit a laptop.
        let h = if alike.len() > 2 { THIN_BAR } else { self.bar };
        let mut bars = Vec::new();
        for pod in alike {
            let area = Rect { h, ..self.bar(self.left, canvas.bottom + 4.0, pod.amount) };
            canvas.rect("card", Tone::Bad, area, 6.0);
            self.name(canvas, pod, area);
            bars.push(area);
        }
        bars
    }

    fn name(&self, canvas: &mut Canvas, pod: &Reservation, area: Rect) {
        let first = Rect { y: area.center().1 - LINE, h: LINE, ..area };
        let second = Rect { y: first.bottom(), ..first };
        let (amount, priority) = (amount(self.resource, pod.amount), format!("priority {}", pod.priority));

        if area.h < BAR {
            let plain = format!("{} requests {amount}", pod.workload);
            let full = if pod.priority == 0 { plain.clone() } else { format!("{}, {priority}", pod.workload) };
            canvas.label(Style::Soft, area, &[&full, &plain, &format!("{} {amount}", pod.workload), &amount]);
            return;
        }

        canvas.label(Style::Name, first, &[&pod.workload]);
        match pod.priority {
            0 => canvas.label(Style::Soft, second, &[&format!("requests {amount}"), &amount]),
            _ => canvas.label(Style::Soft, second, &[&format!("{amount}, {priority}"), &priority, &amount]),
        };
    }
}
