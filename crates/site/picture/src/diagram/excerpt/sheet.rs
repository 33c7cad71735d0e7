//! The scale of an excerpt, and its rows: the control plane, the other nodes, and what is below them.

use super::roster::Roster;
use crate::diagram::Ground;
use crate::front::places::Below;
use crate::labels::{STRONG, first_fitting};
use crate::layout::{ABOVE, EDGE, Look, Picture, Rect, Room, TARGET, TWO_LINES, ZOOM_MIN};
use crate::pods::ONE_ROW;
use crate::{kubernetes, outline};
use protocol::{Part, Program};

/// The width of a picture with little in it, which limits its scale. With a Service, it has room for the list beside that.
const WIDTH_MIN: f32 = 520.0;
const WIDTH_WITH_SERVICE: f32 = 660.0;
/// The room for pods does not grow beyond this.
const TRAY_MAX: f32 = 136.0;
/// The space between the edge of a tray and its pods.
const TRAY_PADDING: f32 = 4.0;
/// The most rows of a list that is not unfolded.
const ROWS: usize = 4;

/// What depends on the cluster.
#[derive(Clone, Copy, PartialEq)]
pub struct Needs {
    /// The rows of the list, if you have unfolded it.
    pub rows: Option<usize>,
    /// Whether pods without a node have a place.
    pub has_queue: bool,
}

/// How an excerpt has the list of records.
#[derive(Clone, Copy, Default)]
pub struct Listing {
    /// 0 if it has none.
    pub rows: usize,
    pub is_in_etcd: bool,
}

#[derive(Clone, Copy)]
pub struct Spacing {
    /// The height of a component of the control plane.
    pub chip: f32,
    /// The lengths of an arrow within a row, and between rows.
    pub across: f32,
    pub down: f32,
    pub padding: f32,
    /// The least height of the room for pods.
    tray: f32,
}

const EASY: Spacing = Spacing { chip: 42.0, across: 72.0, down: 32.0, padding: 8.0, tray: 90.0 };
const TIGHT: Spacing = Spacing { chip: 36.0, across: 22.0, down: 18.0, padding: 4.0, tray: ONE_ROW + TRAY_PADDING };
const FLAT: Spacing = Spacing { chip: 26.0, down: 12.0, ..TIGHT };

/// A layout in the making.
#[derive(Clone)]
pub struct Sheet<'a> {
    pub roster: &'a Roster,
    pub needs: Needs,
    pub listing: Listing,
    pub spacing: Spacing,
    /// The height of the room for pods.
    pub tray: f32,
    pub picture: Picture,
}

impl<'a> Sheet<'a> {
    /// The layout for a pane. If even the flattest one is too high, the whole picture gets smaller.
    pub fn fitted(roster: &'a Roster, ground: &Ground, needs: Needs) -> Picture {
        let listing = Self::listing(roster, ground, needs);
        let (spacing, zoom) = Self::scale(roster, ground, needs, listing);
        let (width, height) = ((ground.size.0 / zoom).max(360.0), ground.size.1 / zoom);

        let mut sheet = Self::new(roster, needs, listing, spacing, zoom);
        let margin = if zoom > 1.0 { 2.0 * spacing.padding } else { 2.0 * EDGE };
        let used = (width - margin).min(1.2 * sheet.natural_width());
        let trays = if roster.has_own_pods && !roster.nodes.is_empty() { 2.0 } else { 1.0 };
        sheet.tray = (sheet.tray + (height - margin - sheet.height(used)) / trays).clamp(FLAT.tray, TRAY_MAX);

        let high = sheet.height(used);
        sheet.picture.width = width;
        sheet.picture.height = height.max(high + 2.0 * EDGE);
        sheet.place(Rect::centered((width / 2.0, sheet.picture.height / 2.0), used, high));

        let mut picture = sheet.picture;
        outline::apply(&mut picture, &|part| ground.has(part));
        if let Some(queue) = picture.rooms.iter().find(|room| room.node.is_empty() && room.pods.h > 0.0) {
            picture.frames.push(("queue", queue.pods.inset(-spacing.padding)));
        }
        picture.labelled()
    }

    fn new(roster: &'a Roster, needs: Needs, listing: Listing, spacing: Spacing, zoom: f32) -> Self {
        let picture = Picture { target: (TARGET / zoom).ceil().max(TARGET), is_excerpt: true, ..Picture::default() };
        Self { roster, needs, listing, spacing, tray: spacing.tray, picture }
    }

    /// As many rows as the pane can spare, whatever is stored, so that a new record moves nothing.
    fn listing(roster: &'a Roster, ground: &Ground, needs: Needs) -> Listing {
        if !roster.has_objects && !roster.has_store {
            return Listing::default();
        }
        let (width, height) = (ground.size.0 / ZOOM_MIN - 2.0 * EDGE, ground.size.1 / ZOOM_MIN - 2.0 * EDGE);
        let is_in_etcd =
            roster.has_store && Self::new(roster, needs, Listing::default(), TIGHT, ZOOM_MIN).can_hold_list(width);

        let attempts = [(ROWS, Spacing { tray: EASY.tray, ..TIGHT }), (3, TIGHT), (2, FLAT), (1, FLAT)];
        let fits = |(rows, spacing): &(usize, Spacing)| {
            Self::new(roster, needs, Listing { rows: *rows, is_in_etcd }, *spacing, ZOOM_MIN).height(width) <= height
        };
        let rows = attempts.iter().find(|it| fits(it)).map_or(usize::from(roster.has_objects), |(rows, _)| *rows);
        Listing { rows: rows.max(needs.rows.unwrap_or(0)), is_in_etcd: is_in_etcd && rows > 0 }
    }

    /// The most generous spacing that fits, and the pixels for each unit.
    fn scale(roster: &'a Roster, ground: &Ground, needs: Needs, listing: Listing) -> (Spacing, f32) {
        let (width, height) = ground.size;
        let low = Spacing { across: EASY.across, ..TIGHT };
        for spacing in [EASY, Spacing { tray: EASY.tray, ..low }, low] {
            let sheet = Self::new(roster, needs, listing, spacing, 1.0);
            let (natural, margin) = (sheet.natural_width(), 2.0 * spacing.padding);
            let zoom = (width / (natural + margin)).min(height / (sheet.height(natural) + margin));
            if zoom > 1.0 {
                return (spacing, zoom);
            }
        }

        let tight = Self::new(roster, needs, listing, TIGHT, ZOOM_MIN).height(width / ZOOM_MIN - 2.0 * EDGE);
        (if tight + 2.0 * EDGE <= height / ZOOM_MIN { TIGHT } else { FLAT }, ZOOM_MIN)
    }

    fn natural_width(&self) -> f32 {
        let least = if self.roster.has_service { WIDTH_WITH_SERVICE } else { WIDTH_MIN };
        least.max(self.width_of_control_plane()).max(self.width_of_nodes())
    }

    fn height(&self, width: f32) -> f32 {
        self.clone().place(Rect::new(0.0, 0.0, width, 0.0))
    }

    /// Places all rows from the top of an area, and returns where they end.
    fn place(&mut self, area: Rect) -> f32 {
        let mut bottom = self.place_control_plane(area);
        if self.roster.nodes.is_empty() && !self.needs.has_queue {
            self.put_queue(Rect::default());
        } else {
            let y = if bottom > area.y { bottom + self.spacing.down } else { bottom };
            bottom = self.place_nodes(Rect { y, ..area });
        }

        let rows = if self.listing.is_in_etcd { 0 } else { self.listing.rows };
        let service = if self.roster.has_service { TWO_LINES } else { 0.0 };
        let below =
            Below { rows, service, has_foot: self.roster.has_name_server, tools: 0.0, pitch: self.picture.target };
        if below.height(area.w) == 0.0 {
            // The pods' calls need a lane.
            self.picture.strip = Some(Rect { y: bottom + ABOVE, h: 0.0, ..area });
            return bottom;
        }
        below.place(&mut self.picture, Rect { y: bottom + ABOVE, ..area })
    }

    /// Places a component, with the longest name that fits.
    pub fn put(&mut self, part: &Part, rect: Rect) {
        let labels = match part.program() {
            None => return self.picture.put(part, "etcd", "", Look::Store, rect),
            Some(Program::Kubelet) => ["kubelet"; 2],
            Some(Program::KubeProxy) => ["kube-proxy", "proxy"],
            Some(Program::Runtime) => ["container runtime", "runtime"],
            Some(_) => return kubernetes::put_process(&mut self.picture, part, rect),
        };
        self.picture.put(part, first_fitting(&labels, STRONG, rect.w - 8.0), "", Look::Chip, rect);
    }

    /// Places the room for the pods of a node.
    pub fn put_tray(&mut self, node: &str, tray: Rect, trunk: Option<f32>) {
        // The lines of a Service end the room with their lane.
        let below = if trunk.is_some() { 0.0 } else { TRAY_PADDING };
        let pods = Rect { h: tray.h - TRAY_PADDING - below, ..tray.inset(TRAY_PADDING) };
        self.picture.frames.push(("tray", tray));
        self.picture.rooms.push(Room { node: node.to_owned(), pods, fold: Some(Rect::default()), trunk });
    }

    /// The pods without a node always have a room, if only an empty one, because the page keeps an element for each.
    pub fn put_queue(&mut self, pods: Rect) {
        self.picture.rooms.push(Room { node: String::new(), pods, fold: None, trunk: None });
    }

    /// Draws a straight arrow between two parts, if both are placed, and are beside or above each other.
    pub fn connect(&mut self, caller: &Part, callee: &Part) -> Option<()> {
        let (from, to) = (self.picture.find(caller)?.rect, self.picture.find(callee)?.rect);
        let (left, right) = (from.x.max(to.x), from.right().min(to.right()));
        let (top, bottom) = (from.y.max(to.y), from.bottom().min(to.bottom()));
        let (x, y) = (left.midpoint(right), top.midpoint(bottom));

        let way = match (left < right, top < bottom) {
            (true, false) if from.y < to.y => vec![(x, bottom), (x, top)],
            (true, false) => vec![(x, top), (x, bottom)],
            (false, true) if from.x < to.x => vec![(right, y), (left, y)],
            (false, true) => vec![(left, y), (right, y)],
            _ => return None,
        };
        self.picture.arrow(caller, callee, words(caller, callee), way);
        Some(())
    }
}

/// The label of an arrow.
pub fn words(caller: &Part, callee: &Part) -> &'static [&'static str] {
    match (caller, callee) {
        (_, Part::Node(_)) => &["type"],
        (_, Part::Process(Program::Runtime, _)) => &["directs"],
        (Part::Balancer, _) => &["forwards"],
        (Part::Member(_), _) => kubernetes::REPLICATES,
        (Part::Process(Program::ApiServer, _), _) => kubernetes::STORES,
        (Part::Process(Program::Scheduler, _), _) => kubernetes::SCHEDULES,
        (Part::Process(Program::ControllerManager, _), _) => kubernetes::CONTROLS,
        (Part::Process(Program::Kubelet, _), _) => crate::workers::REPORTS,
        (Part::Process(Program::KubeProxy, _), _) => crate::workers::WATCHES,
        _ => kubernetes::ASKS,
    }
}
