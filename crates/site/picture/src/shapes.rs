//! The shapes of nodes and components in their current state.
//!
//! Each is a group with `data-part`. Its button is the shape alone, so that the accessible name does not have to repeat
//! the changing texts on it.

use super::{
    labels::{LARGE, SMALL, STRONG, first_fitting, fit, width},
    layout::{Look, Placed, Point, Rect, TWO_LINES, tenths},
    state::{State, hindrance, role_word},
};
use crate::{
    component::{Family, title},
    element::el,
    press::{Control, Fold, Node},
};
use fnv1a::Fnv64;
use page::cluster::Scene;
use protocol::{Election, MemberView, Nodes, Part, Power, Program};

/// The room that a swatch needs beside a name.
const SWATCH: f32 = 26.0;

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
    let name = &part.to_string();
    let id = format!("about-{:x}", key(part));
    shape
        .with("role", "button")
        .with("tabindex", "-1")
        .with("aria-label", label)
        .with("aria-describedby", &id)
        .with("data-component", name)
        .kid(el("desc", "").with("id", &id).text(about))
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
        Part::Process(Program::Scheduler, _) => &["picks a node for each pod", "picks nodes"],
        Part::Process(Program::ControllerManager, _) => &["creates what is missing"],
        Part::Process(Program::Kubelet, _) => &["keeps its node's pods going"],
        Part::Process(Program::KubeProxy, _) => &["writes the rules for Services"],
        Part::Process(Program::Runtime, _) => &["starts and stops containers"],
        Part::Member(_) => &["holds the state"],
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
        Look::Store => member(placed, scene, acts),
    }
}

/// A filled copy of a component, which covers it while its message is on its way. You cannot press it.
pub fn sender(placed: &Placed) -> Option<Node> {
    let job = if placed.job.is_empty() { fitting_job(&placed.part, placed.rect.w - 10.0) } else { placed.job };
    let second = if placed.rect.h < TWO_LINES { "" } else { job };
    let group = el("g", &format!("sender {}", Family::of(&placed.part).class())).kid(rect("", placed.rect, 9.0));
    matches!(placed.look, Look::Chip | Look::Minor).then(|| lines(group, placed, ("job", second)))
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
    if !placed.job.is_empty() && room > 260.0 {
        used += width(placed.job, SMALL) + 7.0;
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

/// Adds the swatch of a small box, its name, and below that a second line if there is one.
fn lines(mut group: Node, Placed { label, rect: at, look, .. }: &Placed, (class, second): (&str, &str)) -> Node {
    let (mut x, y) = at.center();
    let is_large = at.h > TWO_LINES && width(label, LARGE) + SWATCH <= at.w && *look != Look::Minor;
    let spare = at.w - width(label, if is_large { LARGE } else { STRONG });
    let label_class = if is_large { "label large" } else { "label" };

    // The swatch and the name are centered together.
    if spare >= SWATCH - 4.0 {
        let place = (at.x + spare / 2.0 - 2.5, if second.is_empty() { y } else { y - 7.0 });
        group = group.kid(rect("swatch", Rect::centered(place, 8.0, 8.0), 2.5));
        x += 6.5;
    }

    if second.is_empty() {
        return group.kid(text(label_class, (x, y + 4.5), label));
    }
    group.kid(text(label_class, (x, y - 2.5), label)).kid(text(class, (at.center().0, y + 12.0), second))
}

fn chip(placed: &Placed, scene: &Scene, acts: &str) -> Node {
    let Placed { part: name, rect: at, .. } = placed;
    let state = State::of(name, scene);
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
            ("running, waits for the Lease", first_fitting(&["waits for its Lease", "waits"], SMALL, at.w - 10.0))
        }
        None if *name == Part::Learner => ("where kubectl and etcdctl run", placed.job),
        None => (state.word(), fitting_job(name, at.w - 10.0)),
    };
    let hindrance = hindrance(name, scene);
    let about = &hindrance.map_or_else(|| about.to_owned(), |[reason, _]| format!("{about}, {reason}"));
    let second = match state.is_broken() {
        _ if at.h < TWO_LINES => ("", ""),
        true if scene.known.is_off(name) => ("", ""),
        true => ("word", state.word()),
        false => match hindrance {
            Some(wordings) => ("word", first_fitting(&wordings, STRONG, at.w - 6.0)),
            None => ("job", first_fitting(&[job, ""], SMALL, at.w - 6.0)),
        },
    };
    // A node without power has one sign of trouble for everything on it.
    let is_off = scene.known.is_off(name);
    let class = if is_off { State::Absent.class() } else { hindrance.map_or(state.class(), |_| "is-stalled") };
    let group = part(&format!("{look} {} {class}{acts}", Family::of(name).class()), name);
    let group = group.kid(button(rect("body", *at, 9.0), name, &spoken(name), about));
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
    let body = rect("body", *at, 9.0);
    let group = part(&format!("chip c-etcd {}{mood}{acts}", state.class()), name);
    let mut group = group.kid(button(body, name, &spoken(name), &about));
    let class = if state.is_broken() { "word" } else { "role" };
    let shortest = if state == State::Absent { "absent" } else { state.word() };
    let role = first_fitting(&[role, role.trim_start_matches("pre-"), shortest], STRONG, at.w - 14.0);
    let second = match state {
        _ if at.h < TWO_LINES => ("", ""),
        State::Missing => (class, state.word()),
        State::Running | State::Absent if is_alone => ("job", fitting_job(name, at.w - 10.0)),
        _ => (class, role),
    };
    group = lines(group, &Placed { label: fit(&placed.label, STRONG, at.w - 8.0), ..placed.clone() }, second);
    group.kids_after(state.is_broken().then(|| sign(state, (at.right() - 3.0, at.y + 2.0))))
}

/// Says what is drawn. The log of a control plane grows every second, and is not.
fn describe(member: &MemberView, role: &str) -> String {
    let cut_off = if member.power == Power::Running && member.cut_off { ", cut off from the network" } else { "" };
    match member.power {
        Power::Stopped => role.to_owned(),
        _ => format!("{role}, term {}{cut_off}", member.term),
    }
}
