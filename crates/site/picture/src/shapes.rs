//! The shapes of nodes and components in their current state.
//!
//! Each is a group with `data-part`. Its button is the shape alone, so that the accessible name does not have to repeat
//! the changing texts on it.

use super::{
    labels::{REGULAR, SMALL, STRONG, first_fitting, fit, width},
    layout::{Look, Placed, Point, Rect, TWO_LINES, tenths},
    state::{State, hindrance, role_word},
};
use crate::{
    component::{Family, title},
    element::el,
    icon::Icon,
    press::{Control, Fold, Node},
};
use fnv1a::Fnv64;
use page::cluster::Scene;
use protocol::{Election, MemberView, Nodes, Part, Power, Program};

/// What a tile needs besides its name if its icon is beside that.
pub const ICON_ROOM: f32 = 32.0;
/// The least heights of a tile with its icon above its name, and of one that also has its job below that.
pub const STACKED: f32 = 40.0;
pub const TALL: f32 = 66.0;

pub fn rect(class: &str, at: Rect, radius: f32) -> Node {
    let [x, y, w, h, radius] = [at.x, at.y, at.w.max(0.0), at.h.max(0.0), radius].map(tenths);
    el("rect", class).with("x", &x).with("y", &y).with("width", &w).with("height", &h).with("rx", &radius)
}

pub fn text(class: &str, (x, y): Point, words: &str) -> Node {
    el("text", class).with("x", &tenths(x)).with("y", &tenths(y)).with("aria-hidden", "true").text(words)
}

/// Draws a shape that is defined around the origin.
pub fn path_at(class: &str, d: &str, (x, y): Point) -> Node {
    el("path", class).with("d", d).with("transform", &format!("translate({} {})", tenths(x), tenths(y)))
}

/// Makes a shape the button that opens the panel of a part. Arrow keys move between these buttons (`keys.rs`).
pub fn button(shape: Node, part: &Part, label: &str, about: &str) -> Node {
    described(shape, key(part), label, about).with("data-component", &part.to_string())
}

/// Makes a shape a button with a name and a description. `key` has to be unique in the picture.
pub fn described(shape: Node, key: u64, label: &str, about: &str) -> Node {
    let id = format!("about-{key:x}");
    shape
        .with("role", "button")
        .with("tabindex", "-1")
        .with("aria-label", label)
        .with("aria-describedby", &id)
        .kid(el("desc", "").with("id", &id).text(about))
}

/// The accessible name of an object, as `kubectl` and the diagram's pods have it.
pub fn spoken_object(part: &Part) -> String {
    match part.subject() {
        Some(subject) if subject.namespace.is_empty() => format!("{} {}", subject.kind.to_lowercase(), subject.name),
        Some(subject) => format!("{} {}/{}", subject.kind.to_lowercase(), subject.namespace, subject.name),
        None => title(part),
    }
}

/// The edge that raises the tile of a program. A shadow would need a filter, which is slow without a GPU.
pub fn lift(at: Rect) -> Node {
    rect("lift", Rect { y: at.y + 2.0, ..at }, 9.0)
}

/// Differs between parts, even if they have the same name in two namespaces.
fn key(part: &Part) -> u64 {
    let namespace = if let Part::Object(subject) = part { subject.namespace.as_str() } else { "" };
    Fnv64::of(format!("{part} {namespace}").as_bytes())
}

/// The group of a part. Its key lets it keep its element and its focus.
pub fn part(class: &str, part: &Part) -> Node {
    el("g", &format!("part {class}"))
        .key(key(part))
        .with("data-part", &part.to_string())
        .on_press(Control::Part(part.clone()))
}

/// The width of a [`fold`] with these words.
pub fn fold_width(words: &str) -> f32 {
    width(words, SMALL) + 18.0
}

/// A button that shows or hides something. `label` is its accessible name.
pub fn fold(at: Rect, fold: Fold, label: &str, words: &str, is_open: bool) -> Node {
    let y = at.center().1;
    let body = rect("body", at, 6.0)
        .with("role", "button")
        .with("tabindex", "-1")
        .with("aria-label", label)
        .with("aria-expanded", if is_open { "true" } else { "false" });

    el("g", "part fold")
        .on_press(Control::Fold(fold))
        .kid(body)
        .kid(path_at("chevron", if is_open { "M-3-1.5 0 1.5 3-1.5" } else { "M-1.5-3 1.5 0-1.5 3" }, (at.x + 7.0, y)))
        .kid(text("caption", (at.x + 14.0, y + 4.5), words))
}

/// What a component is for, the longest wording first.
fn jobs(part: &Part) -> &'static [&'static str] {
    match part {
        Part::Process(Program::ApiServer, _) => &["checks every request; stores objects in etcd", "checks requests"],
        Part::Process(Program::Scheduler, _) => &["picks a node for each pod", "picks a node"],
        Part::Process(Program::ControllerManager, _) => &["creates what is missing"],
        Part::Process(Program::Kubelet, _) => &["keeps its node's pods going"],
        Part::Process(Program::KubeProxy, _) => &["writes the rules for Services"],
        Part::Process(Program::Runtime, _) => &["starts and stops containers"],
        Part::Member(_) => &["holds every object"],
        Part::Balancer => &["picks an API server"],
        _ => &[],
    }
}

/// The longest job that fits, or nothing.
fn fitting_job(part: &Part, room: f32) -> &'static str {
    jobs(part).iter().find(|job| width(job, SMALL) <= room).copied().unwrap_or_default()
}

/// The accessible name of a component, with its job.
fn spoken(part: &Part) -> String {
    jobs(part).first().map_or_else(|| title(part), |job| format!("{}, {job}", title(part)))
}

/// The sign for something that does not work: a cross, or two bars for a pause.
pub fn sign(state: State, at: Point) -> Node {
    let (class, d) = match state {
        State::Paused => ("sign paused", "M-2-3v6M2-3v6"),
        _ => ("sign", "M-2.8-2.8 2.8 2.8M2.8-2.8-2.8 2.8"),
    };
    el("g", class).kid(rect("disc", Rect::centered(at, 14.0, 14.0), 7.0)).kid(path_at("strokes", d, at))
}

/// Draws a node or a component. Only one that acts is filled with its color.
pub fn draw(placed: &Placed, scene: &Scene, is_acting: bool) -> Node {
    let acts = if is_acting && !State::of(&placed.part, scene).is_broken() { " acts" } else { "" };
    match placed.look {
        Look::Node(_) | Look::Tile => node(placed, scene),
        Look::Chip | Look::Minor | Look::Hub => chip(placed, scene, acts),
        Look::Store | Look::Holder(_) => member(placed, scene, acts),
    }
}

/// A filled copy of a component, which covers it while its message is on its way. You cannot press it.
pub fn sender(placed: &Placed) -> Option<Node> {
    let job = if placed.job.is_empty() { fitting_job(&placed.part, second_room(placed)) } else { placed.job };
    let group = el("g", &format!("sender {}", Family::of(&placed.part).class())).kid(rect("", placed.rect, 9.0));
    matches!(placed.look, Look::Chip | Look::Minor).then(|| lines(group, placed, ("job", job)))
}

fn node(placed: &Placed, scene: &Scene) -> Node {
    let Placed { part: name, label, rect: at, .. } = placed;
    // The essay's etcd has nodes before there is an API server that could report on them.
    let has_api = scene.known.components.iter().any(|it| it.part.program() == Some(Program::ApiServer));
    let view = name.node().and_then(|node| scene.known.node(node));
    let is_off = scene.known.is_off(name);
    let boots = scene.known.is_booting(name);
    let outage = if boots { Some("booting") } else { is_off.then_some("no power") };
    // For a while, the API server still takes a node without power for ready.
    let status = view.map(|view| match (outage, view.is_ready()) {
        (Some(outage), true) => format!("{outage}, still {}", view.status()),
        (Some(outage), false) => format!("{outage}, {}", view.status()),
        (None, _) => view.status(),
    });
    let status = status.as_deref().or(outage);
    let about = format!("node, {}", status.unwrap_or("not part of a cluster"));
    let health = match view {
        _ if outage.is_some() => "is-not-ready",
        None => "absent",
        Some(view) if !view.is_ready() => "is-not-ready",
        Some(view) if view.is_cordoned => "is-cordoned",
        Some(_) => "is-ready",
    };
    let own = title(name);
    // A small node has no room for its components, so it shows their trouble itself.
    let is_broken = || Program::ON_EVERY_NODE.iter().any(|program| State::of(&program.on(&own), scene).is_broken());
    let Look::Node(line) = placed.look else {
        let is_troubled = health == "is-not-ready" || is_broken();
        return part(&format!("node small c-node {health}{}", if is_troubled { " troubled" } else { "" }), name)
            .kid(button(rect("body", *at, 4.0), name, &own, &about))
            .kid(text("title", (at.x + 4.0, at.y + 13.0), label))
            .kids_after(is_troubled.then(|| path_at("cross", "M-3-3 3 3M3-3-3 3", (at.right() - 6.0, at.y + 7.0))));
    };
    // In the essay, a component that has never run is no fault.
    let has_failed = || {
        let mut agents = Program::ON_EVERY_NODE.iter().map(|program| State::of(&program.on(&own), scene));
        agents.any(|state| state.is_broken() && state != State::Missing)
    };
    let room = line.w - 12.0;
    let shown = fit(label, STRONG, room + 4.0);
    let mut used = width(&shown, STRONG);
    let span = |class: &str, words: &str| el("tspan", class).with("dx", "7").text(words);
    let mut words = text("title", (line.x + 6.0, line.center().1 + 4.5), "").kid(el("tspan", "").text(&shown));
    let all = used + width(placed.job, REGULAR) + 7.0 + width(status.unwrap_or_default(), STRONG);
    if !placed.job.is_empty() && all <= room + 3.0 {
        used += width(placed.job, REGULAR) + 7.0;
        words = words.kid(span("soft", placed.job));
    }
    if let Some(status) = status.filter(|_| has_api || is_off) {
        let short: [&str; 2] = match health {
            "is-ready" => ["", ""],
            "is-cordoned" => ["cordoned", "⊘"],
            _ if boots => ["booting", "✕"],
            _ if view.is_none_or(|view| view.is_ready()) => ["no power", "off"],
            _ => ["NotReady", "✕"],
        };
        let status = first_fitting(&[status, short[0], short[1], ""], STRONG, room - used + 3.0);
        words = words.kid(span("status", status));
    } else if has_api && !scene.known.nodes.is_empty() && Nodes::is_name(&own) {
        words = words.kid(span("soft", first_fitting(&["not joined", ""], SMALL, room - used)));
    }
    let troubled = if at.h < 100.0 && has_failed() { " troubled" } else { "" };
    part(&format!("node c-node {health}{troubled}"), name)
        .kid(rect("frame", *at, 14.0))
        .kid(button(rect("body", line, 8.0), name, &own, &about))
        .kid(words)
}

/// The side of the icon beside a name.
fn icon_side(at: Rect) -> f32 {
    let side: f32 = match at.h {
        TWO_LINES.. if at.w > 100.0 => 25.6,
        28.0.. => 22.4,
        _ => 19.2,
    };
    side.min(at.h - 4.0)
}

/// Whether the words after a name are in its line.
fn is_one_line(placed: &Placed) -> bool {
    matches!(placed.look, Look::Hub | Look::Holder(_)) && (placed.rect.h < TWO_LINES || placed.rect.w > 440.0)
}

/// The width that a tile has for the words after its name; 0 if it has no place for any.
fn second_room(placed @ Placed { label, rect: at, .. }: &Placed) -> f32 {
    let beside_icon = at.w - icon_side(*at) - 14.0;
    match at.h {
        _ if is_one_line(placed) => beside_icon - width(label, STRONG) - 10.0,
        TALL.. => at.w - 10.0,
        TWO_LINES.. if width(label, STRONG) <= beside_icon => beside_icon,
        TWO_LINES..STACKED => at.w - 6.0,
        _ => 0.0,
    }
}

/// Adds the icon of a program, its name, and after that a few more words.
fn lines(mut group: Node, placed: &Placed, (class, second): (&str, &str)) -> Node {
    let Placed { part, label, rect: at, look, .. } = placed;
    let ((x, y), name) = (at.center(), width(label, STRONG));
    let icon = |at: Point, side: f32| Icon::of(part).map(|icon| icon.draw(at, side));
    let more = if second.is_empty() { 0.0 } else { width(second, if class == "job" { REGULAR } else { STRONG }) };
    let words = if is_one_line(placed) && more > 0.0 { name + 6.0 + more } else { name.max(more) };
    let side = if name + icon_side(*at) + 12.0 <= at.w { icon_side(*at) } else { 16.0 };
    let is_beside = at.h < TALL && words + side + 9.0 <= at.w;

    // The places of the name and of the words after it.
    let (anchor, first, next) = if is_beside {
        let left = if matches!(look, Look::Holder(_)) { at.x + 5.0 } else { x - (side + 5.0 + words) / 2.0 };
        group.kids.extend(icon((left + side / 2.0, y), side));

        let start = left + side + 6.0;
        if is_one_line(placed) || second.is_empty() {
            ("start", (start, y + 4.5), (start + name + 6.0, y + 4.5))
        } else {
            ("start", (start, y - 2.5), (start, y + 12.0))
        }
    } else if at.h >= STACKED {
        let words = if second.is_empty() && at.h < TALL { 16.0 } else { 36.0 };
        let side = (at.h - words - 10.0).clamp(16.0, 38.4).min(0.42 * at.h);
        let top = y - (side + words) / 2.0;
        group.kids.extend(icon((x, top + side / 2.0), side));

        let line = top + side + if at.h < TALL { 13.5 } else { 17.0 };
        ("middle", (x, line), (x, line + 16.0))
    } else {
        ("middle", (x, y + if second.is_empty() { 4.5 } else { -2.5 }), (x, y + 12.0))
    };

    group.kids.push(text(&format!("label {anchor}"), first, label));
    if !second.is_empty() {
        group.kids.push(text(&format!("{class} {anchor}"), next, second));
    }
    group
}

fn chip(placed: &Placed, scene: &Scene, acts: &str) -> Node {
    let Placed { part: name, rect: at, .. } = placed;
    let (state, room) = (State::of(name, scene), second_room(placed));
    let election = scene.known.component(name).and_then(|of| of.election).filter(|_| !state.is_broken());
    let look = match placed.look {
        _ if election == Some(Election::Waits) => "chip standby",
        Look::Hub => "hub",
        Look::Minor => "chip minor",
        _ => "chip",
    };
    let (about, job) = match election {
        Some(Election::Active) => ("running, active", "active"),
        Some(Election::Waits) => {
            ("running, waits for the Lease", first_fitting(&["waits for its Lease", "waits"], SMALL, room))
        }
        None if *name == Part::Learner => ("where kubectl and etcdctl run", placed.job),
        None => (state.word(), fitting_job(name, room)),
    };
    let hindrance = hindrance(name, scene);
    let about = &hindrance.map_or_else(|| about.to_owned(), |[reason, _]| format!("{about}, {reason}"));
    let second = match state.is_broken() {
        _ if room < 40.0 => ("", ""),
        true if scene.known.is_off(name) => ("", ""),
        true => ("word", state.word()),
        false => match hindrance {
            Some(wordings) => ("word", first_fitting(&wordings, STRONG, room)),
            None => ("job", first_fitting(&[job, ""], REGULAR, room)),
        },
    };
    // A node without power has one sign of trouble for everything on it.
    let is_off = scene.known.is_off(name);
    let class = if is_off { State::Absent.class() } else { hindrance.map_or(state.class(), |_| "is-stalled") };
    let group = part(&format!("{look} {} {class}{acts}", Family::of(name).class()), name);
    let group = group.kid(lift(*at)).kid(button(rect("body", *at, 9.0), name, &spoken(name), about));
    lines(group, placed, second)
        .kids_after((state.is_broken() && !is_off).then(|| sign(state, (at.right() - 3.0, at.y + 1.0))))
}

fn member(placed: &Placed, scene: &Scene, acts: &str) -> Node {
    let Placed { part: name, rect: at, .. } = placed;
    let state = State::of(name, scene);
    let member = scene.members.iter().find(|member| name.member() == Some(&member.name));
    let role = member.map_or("", role_word);
    let about = member.map_or_else(|| state.word().to_owned(), |member| describe(member, role));
    // A role only matters among several members.
    let is_alone = scene.members.len() <= 1;
    let mood = match role {
        "leader" if !is_alone => " is-leader",
        "candidate" | "pre-candidate" => " is-candidate",
        _ => "",
    };
    // The name of one that holds the list is a tile on its frame.
    let (look, tile, ground) = match placed.look {
        Look::Holder(head) => ("holder", head, shell(*at, head)),
        _ => ("chip", *at, lift(*at)),
    };
    let group = part(&format!("{look} c-etcd {}{mood}{acts}", state.class()), name).kid(ground);
    let group = group.kid(button(rect("body", tile, 9.0), name, &spoken(name), &about));

    let named = Placed { label: fit(&placed.label, STRONG, tile.w - 8.0), rect: tile, ..placed.clone() };
    let room = second_room(&named);
    let class = if state.is_broken() { "word" } else { "role" };
    let shortest = if state == State::Absent { "absent" } else { state.word() };
    let outage = format!("{}: nothing can be stored", state.word());
    let second = match state {
        _ if room < 40.0 => ("", ""),
        State::Running | State::Absent if is_alone => ("job", fitting_job(name, room)),
        _ if is_alone => (class, first_fitting(&[&outage, state.word()], STRONG, room)),
        State::Missing => (class, state.word()),
        _ => (class, first_fitting(&[role, role.trim_start_matches("pre-"), shortest], STRONG, room)),
    };
    lines(group, &named, second).kids_after(state.is_broken().then(|| sign(state, (at.right() - 3.0, tile.y + 2.0))))
}

/// The outline of etcd around its list, with a tab if its `head` stands on top of that.
fn shell(at: Rect, head: Rect) -> Node {
    if head.y >= at.y {
        return rect("shell", at, 10.0);
    }
    let (left, right, bottom) = (at.x, at.right(), at.bottom());
    let start = (at.center().0, bottom);
    let corners = [
        start,
        (left, bottom),
        (left, at.y),
        (head.x, at.y),
        (head.x, head.y),
        (right, head.y),
        (right, bottom),
        start,
    ];
    el("path", "shell").with("d", &crate::arrows::line(&corners))
}

/// Says what is drawn. The log of a control plane grows every second, and is not.
fn describe(member: &MemberView, role: &str) -> String {
    let cut_off = if member.power == Power::Running && member.cut_off { ", cut off from the network" } else { "" };
    match member.power {
        Power::Stopped => role.to_owned(),
        _ => format!("{role}, term {}{cut_off}", member.term),
    }
}
