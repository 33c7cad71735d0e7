//! The layout of the workers. Up to three have arrows of their own; a crowd is in a frame, with one arrow for all
//! kubelets and one for all kube-proxies.

use super::{
    labels::{SMALL, STRONG, first_fitting},
    layout::{Density, Look, Picture, Point, Rect, Room, TWO_LINES, Wants},
    pods::pitch,
    shapes::STACKED,
};
use protocol::{Nodes, Part, Program};

/// The labels of [`Program::ON_EVERY_NODE`].
pub const LABELS: [&str; 3] = ["kubelet", "kube-proxy", "runtime"];
/// The height of a room in which pods are small squares.
pub const DOTS: f32 = 6.0;

const GAP: f32 = 6.0;
/// The distance between two workers, through which the traffic runs.
const GUTTER: f32 = 16.0;
/// The minimum width of a worker with its components, and of one with room for their whole names.
const SNUG: f32 = 168.0;
const BROAD: f32 = 250.0;
/// The minimum width of a worker in a crowd.
const TILE: f32 = 40.0;
/// The space between the edge of a tray and its pods.
const TRAY: f32 = 4.0;

pub const REPORTS: &[&str] = &[
    "watches its pods,\nreports status",
    "watches its pods, reports",
    "watches pods, reports",
    "watches,\nreports",
    "reports",
];
pub const WATCHES: &[&str] = &["watches Services", "watches\nServices", "watches"];
const ALL_REPORT: &[&str] = &["each kubelet watches\nits pods, reports status", "kubelets\nreport", "kubelets report"];
const ALL_WATCH: &[&str] = &["each kube-proxy\nwatches Services", "proxies\nwatch", "proxies watch"];

/// The heights within a worker, from its top.
#[derive(Clone, Copy)]
struct Heights {
    margin: f32,
    /// Those of its components, and of the arrow from the runtime to the pods.
    chip: f32,
    reach: f32,
    pods: f32,
    title: f32,
}

impl Heights {
    fn of(picture: &Picture, wants: &Wants) -> Self {
        let title = picture.target;
        let (margin, chip, reach) = match wants.density {
            // A narrow component has its icon above its name, if there is height for that.
            Density::Tight if !picture.is_wide() => (3.0, if picture.height >= 395.0 { STACKED } else { title }, 7.0),
            Density::Easy if !picture.is_wide() => (5.0, STACKED + 4.0, 14.0),
            Density::Tight if picture.is_flat() => (3.0, title, 8.0),
            Density::Tight => (4.0, title.max(26.0), 11.0),
            Density::Easy if picture.is_roomy(wants) => (8.0, TWO_LINES, 20.0),
            Density::Easy => (6.0, 30.0, 17.0),
        };
        // In a narrow picture, the pods are below each other.
        let pods = pitch(picture) * if picture.is_wide() { 1.0 } else { 2.0 };
        Self { margin, chip, reach, pods, title }
    }

    fn sum(self) -> f32 {
        self.margin + self.chip + self.reach + TRAY + self.pods + self.title + 2.0
    }
}

/// Places the workers, with arrows to the hub. Returns where they end, which can be below `within`.
pub fn place(picture: &mut Picture, nodes: Nodes, wants: &Wants, within: Rect, (name, hub): (&Part, Rect)) -> f32 {
    let heights = Heights::of(picture, wants);
    let count = usize::from(nodes.workers);
    if count == 0 {
        return within.y;
    }
    let node = |index: usize| nodes.name(u32::from(nodes.control_planes) + index as u32);
    let width = (within.w + GUTTER) / count as f32 - GUTTER;
    if count <= 2 || (count == 3 && width >= BROAD) {
        let height = within.h.max(heights.sum());
        for index in 0..count {
            let rect = Rect::new(within.x + (width + GUTTER) * index as f32, within.y, width, height);
            // The last one is mirrored, so that its arrows are below the hub.
            let is_mirrored = index > 0 && index + 1 == count;
            let trunk = if is_mirrored {
                rect.x - GUTTER / 2.0
            } else {
                (rect.right() + GUTTER / 2.0).min(within.right() - 2.0)
            };
            let callers = worker(picture, &node(index), rect, heights, is_mirrored, Some(trunk));
            for ((part, from), words) in Program::ON_EVERY_NODE.iter().zip(callers).zip([REPORTS, WATCHES]) {
                let (x, lane) = (from.center().0, within.y - 8.0);
                let end = x.clamp(hub.x + 12.0, hub.right() - 12.0);
                let bend = if end == x { vec![] } else { vec![(x, lane), (end, lane)] };
                let way = [vec![(x, from.y)], bend, vec![(end, hub.bottom())]].concat();
                picture.arrow(&part.on(&node(index)), name, words, way);
            }
        }
        return within.y + height;
    }
    let inner = within.inset(4.0);
    let (columns, size, gap) = cells(count, inner, heights);
    for index in 0..count {
        // At most a hundred.
        let (column, row) = ((index % columns) as f32, (index / columns) as f32);
        let rect = Rect::new(inner.x + column * (size.0 + gap), inner.y + row * (size.1 + gap), size.0, size.1);
        if size.0 >= SNUG && size.1 >= heights.sum() {
            worker(picture, &node(index), rect, heights, false, None);
        } else {
            small(picture, &node(index), rect);
        }
    }
    let height = count.div_ceil(columns) as f32 * (size.1 + gap) - gap + 8.0;
    picture.frames.push(("crowd", Rect { h: height, ..within }));
    for ((part, share), words) in Program::ON_EVERY_NODE.iter().zip([0.42, 0.58]).zip([ALL_REPORT, ALL_WATCH]) {
        let x = hub.x + hub.w * share;
        picture.arrow(&part.all(), name, words, vec![(x, within.y), (x, hub.bottom())]);
    }
    within.y + height
}

/// Places a worker: its components at the top, its pods below them, and its name at the bottom, where no arrow passes.
/// Returns the places of the kubelet and of kube-proxy.
fn worker(
    picture: &mut Picture,
    node: &str,
    rect: Rect,
    heights: Heights,
    is_mirrored: bool,
    trunk: Option<f32>,
) -> [Rect; 2] {
    let inner = rect.inset(if rect.w < BROAD { heights.margin.min(4.0) } else { heights.margin });
    let line = Rect::new(rect.x + 3.0, rect.bottom() - heights.title - 1.0, rect.w - 6.0, heights.title);
    let wide = match rect.w {
        340.0.. => 118.0,
        BROAD.. => 76.0,
        _ => 36.0,
    };
    let title = Rect { w: line.w - wide - 3.0, ..line };
    let fold = Rect { x: line.right() - 3.0 - wide, w: wide, ..line };
    picture.put(&Part::Node(node.into()), node, "", Look::Node(title), rect);

    let top = inner.y + heights.chip + heights.reach;
    let tray = Rect { y: top, h: line.y - top - 1.0, ..inner };
    let pods = Rect { h: tray.h - TRAY, ..tray.inset(TRAY) };
    picture.frames.push(("tray", tray));
    picture.rooms.push(Room { node: node.to_owned(), pods, fold: Some(fold), trunk });

    let at = |x: f32, w: f32| {
        Rect::new(if is_mirrored { inner.right() - x - w } else { inner.x + x }, inner.y, w, heights.chip)
    };
    let (look, rects) = if rect.w >= BROAD {
        let arrow = if inner.w >= 390.0 { 54.0 } else { 16.0 };
        let unit = ((inner.w - arrow - GAP) / 3.2).min(170.0);
        (Look::Chip, [at(unit + arrow, unit), at(2.0 * unit + arrow + GAP, 1.2 * unit), at(0.0, unit)])
    } else {
        let unit = (inner.w - 14.0) / 2.85;
        (Look::Minor, [at(unit + 11.0, unit), at(2.0 * unit + 14.0, 0.85 * unit), at(0.0, unit)])
    };
    let names = chips(picture, node, look, rects);
    let [kubelet, proxy, runtime] = rects;

    let way = vec![kubelet.exit(runtime.center()), runtime.exit(kubelet.center())];
    picture.arrow(&names[0], &names[2], &["directs"], way);
    let way = vec![(runtime.center().0, runtime.bottom()), (runtime.center().0, top)];
    picture.arrow(&names[2], &Part::Pods(Some(node.into())), &["runs the pods' containers", "runs pods", "runs"], way);
    [kubelet, proxy]
}

/// Places the components of [`Program::ON_EVERY_NODE`], and returns their names.
fn chips(picture: &mut Picture, node: &str, look: Look, rects: [Rect; 3]) -> [Part; 3] {
    let names = Program::ON_EVERY_NODE.map(|part| part.on(node));
    for (((name, part), label), rect) in names.iter().zip(Program::ON_EVERY_NODE).zip(LABELS).zip(rects) {
        // The longest name leaves room for the icon.
        let whole = first_fitting(&[part.name(), label], STRONG, rect.w - 48.0);
        let label = first_fitting(
            &[whole, label.trim_start_matches("kube-")],
            STRONG,
            rect.w - if rect.h < STACKED { 25.0 } else { 4.0 },
        );
        picture.put(name, label, "", look, rect);
    }
    names
}

/// Places these components without arrows: in a row, or one below the other if it is too short. Returns where they end.
pub fn own(picture: &mut Picture, node: &str, row: Rect) -> f32 {
    let rects = if row.w >= 180.0 {
        let unit = (row.w - 8.0) / 3.3;
        let at = |x: f32, w: f32| Rect { x: row.x + x, w, ..row };
        [at(0.0, unit), at(2.0 * unit + 8.0, 1.3 * unit), at(unit + 4.0, unit)]
    } else {
        [0.0, 2.0, 1.0].map(|line| Rect { y: row.y + line * (row.h + 3.0), ..row })
    };
    chips(picture, node, Look::Minor, rects);
    rects[1].bottom()
}

/// Places a worker without its components, which its panel lists.
fn small(picture: &mut Picture, node: &str, rect: Rect) {
    let pods = if rect.h < picture.target + 24.0 || rect.w < 84.0 {
        let short = node.replace("worker", "w");
        picture.put(
            &Part::Node(node.into()),
            first_fitting(&[node, &short], SMALL, rect.w - 18.0),
            "",
            Look::Tile,
            rect,
        );
        Rect::new(rect.x + 4.0, rect.bottom() - DOTS - 2.0, rect.w - 7.0, DOTS)
    } else {
        let title = Rect::new(rect.x + 1.0, rect.y + 2.0, rect.w - 2.0, picture.target);
        picture.put(&Part::Node(node.into()), node, "", Look::Node(title), rect);
        Rect::new(rect.x + 5.0, title.bottom(), rect.w - 10.0, rect.h - title.h - 6.0)
    };
    picture.rooms.push(Room { node: node.to_owned(), pods, fold: None, trunk: None });
}

/// The number of workers per row, their size and their distance: as large as possible, and never too small to read.
fn cells(count: usize, within: Rect, heights: Heights) -> (usize, Point, f32) {
    let gap = if count > 24 { 2.0 } else { 4.0 };
    // The counts are small.
    let size = |columns: usize| {
        let rows = count.div_ceil(columns) as f32;
        ((within.w + gap) / columns as f32 - gap, (within.h.max(0.0) + gap) / rows - gap)
    };
    let most = |width: f32| (((within.w + gap) / (width + gap)) as usize).clamp(1, count);
    if count <= 4 {
        let (width, height) = size(most(SNUG));
        return (most(SNUG), (width, height.max(heights.sum())), gap);
    }
    // The size closest to that of a name with some space below it.
    let fit = |columns: &usize| {
        let (width, height) = size(*columns);
        ((width / 1.7).min(height) * 10.0) as i32
    };
    let columns = (1..=most(TILE)).max_by_key(fit).unwrap_or(1);
    let (width, height) = size(columns);
    (columns, (width, height.max(heights.title)), gap)
}
