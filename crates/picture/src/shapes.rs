//! The shapes of nodes and components in their current state.
//!
//! Each is a group with `data-part`. Its button is the shape alone, so that the accessible name does not have to repeat
//! the changing texts on it.

use super::{
    labels::{BOLD, SMALL, first_fitting, fit, width},
    layout::{Look, Placed, Point, Rect, TWO_LINES, tenths},
    state::{State, hindrance, role_word},
};
use crate::{
    component::{Family, title},
    element::el,
    press::{Control, Node},
};
use fnv1a::Fnv64;
use page::cluster::Scene;
use protocol::{Election, MemberView, Part, Power, Program};

/// The number of log entries shown for each member.
const CELLS: u64 = 12;

const LENS: &str = "M-3 0a3 3 0 1 0 6 0a3 3 0 1 0-6 0M2.2 2.2 5 5";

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
    let id = format!("about-{}", name.replace([' ', '/'], "-"));
    shape
        .with("role", "button")
        .with("tabindex", "-1")
        .with("aria-label", label)
        .with("aria-describedby", &id)
        .with("data-component", name)
        .kid(el("desc", "").with("id", &id).text(about))
}

/// The group of a part. A key from its name lets it keep its element and its focus.
pub fn part(class: &str, part: &Part) -> Node {
    let name = &part.to_string();
    el("g", &format!("part {class}"))
        .key(Fnv64::of(name.as_bytes()))
        .with("data-part", name)
        .on_press(Control::Part(part.clone()))
}

/// The sign for something that does not work: a cross, or two bars for a pause.
pub fn sign(state: State, at: Point) -> Node {
    let (class, d) = match state {
        State::Paused => ("sign paused", "M-2-3v6M2-3v6"),
        _ => ("sign", "M-2.8-2.8 2.8 2.8M2.8-2.8-2.8 2.8"),
    };
    el("g", class).kid(rect("disc", Rect::centered(at, 14.0, 14.0), 7.0)).kid(path_at("strokes", d, at))
}

/// Draws a node or a component.
pub fn draw(placed: &Placed, scene: &Scene) -> Node {
    match placed.look {
        Look::Node(_) | Look::Tile => node(placed, scene),
        Look::Chip | Look::Minor | Look::Hub => chip(placed, scene),
        Look::Store | Look::Member => member(placed, scene),
    }
}

fn node(placed: &Placed, scene: &Scene) -> Node {
    let Placed { part: name, label, rect: at, .. } = placed;
    let view = name.node().and_then(|node| scene.known.node(node));
    let is_off = scene.known.is_off(name);
    // For a while, the API server still takes a node without power for ready.
    let status = view.map(|view| match (is_off, view.is_ready()) {
        (true, true) => format!("no power, still {}", view.status()),
        (true, false) => format!("no power, {}", view.status()),
        (false, _) => view.status(),
    });
    let status = status.as_deref().or(is_off.then_some("no power"));
    let about = format!("node, {}", status.unwrap_or("not part of a cluster"));
    let health = match view {
        _ if is_off => "is-not-ready",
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
            .kid(text("title", (at.x + 4.0, at.y + 12.0), label))
            .kids_after(is_troubled.then(|| path_at("cross", "M-3-3 3 3M3-3-3 3", (at.right() - 6.0, at.y + 7.0))));
    };
    let room = line.w - 12.0;
    let shown = fit(label, 12.0 * BOLD, room + 4.0);
    let mut used = width(&shown, 12.0 * BOLD);
    let span = |class: &str, words: &str| el("tspan", class).with("dx", "7").text(words);
    let mut words = text("title", (line.x + 6.0, line.y + 14.5), "").kid(el("tspan", "").text(&shown));
    if !placed.job.is_empty() && room > 260.0 {
        used += width(placed.job, SMALL) + 7.0;
        words = words.kid(span("soft", placed.job));
    }
    if let Some(status) = status {
        let short: [&str; 2] = match health {
            "is-ready" => ["✓", ""],
            "is-cordoned" => ["cordoned", "⊘"],
            _ if view.is_none_or(|view| view.is_ready()) => ["no power", "off"],
            _ => ["NotReady", "✕"],
        };
        let status = first_fitting(&[status, short[0], short[1], ""], SMALL * BOLD, room - used + 3.0);
        words = words.kid(span("status", status));
    }
    let troubled = if at.h < 100.0 && is_broken() { " troubled" } else { "" };
    part(&format!("node c-node {health}{troubled}"), name)
        .kid(rect("frame", *at, 10.0))
        .kid(button(rect("body", line, 8.0), name, &own, &about))
        .kid(words)
}

/// The lines of a small box: its name, and below it a second line if there is one.
fn lines(group: Node, (x, y): Point, label: &str, second: (&str, &str)) -> Node {
    if second.1.is_empty() {
        return group.kid(text("label", (x, y + 4.0), label));
    }
    group.kid(text("label", (x, y - 2.0), label)).kid(text(second.0, (x, y + 11.0), second.1))
}

/// The magnifying glass that invites you to look inside a component, if there is room beside its name.
fn lens(Placed { label, rect, look, .. }: &Placed, state: State) -> Option<Node> {
    let has_room = *look != Look::Minor && rect.w - width(label, SMALL * BOLD) >= 30.0;
    let y = if rect.h > TWO_LINES { 12.0 } else { 7.0 };
    (has_room && state == State::Running).then(|| path_at("lens", LENS, (rect.right() - 9.0, rect.y + y)))
}

fn chip(placed: &Placed, scene: &Scene) -> Node {
    let Placed { part: name, rect: at, .. } = placed;
    let state = State::of(name, scene);
    let election = scene.known.component(name).and_then(|of| of.election).filter(|_| !state.is_broken());
    let look = match placed.look {
        _ if election == Some(Election::Waits) => "chip standby",
        Look::Hub => "hub",
        Look::Minor => "chip minor",
        _ => "chip",
    };
    let size = if at.h > TWO_LINES { " large" } else { "" };
    let (about, job) = match election {
        Some(Election::Active) => ("running, active", "active"),
        Some(Election::Waits) => ("running, waits for the Lease", "waits"),
        None if *name == Part::Learner => ("where kubectl and etcdctl run", placed.job),
        None => (state.word(), placed.job),
    };
    let hindrance = hindrance(name, scene);
    let about = &hindrance.map_or_else(|| about.to_owned(), |[reason, _]| format!("{about}, {reason}"));
    let second = match state.is_broken() {
        _ if at.h < TWO_LINES => ("", ""),
        true if scene.known.is_off(name) => ("", ""),
        true => ("word", state.word()),
        false => match hindrance {
            Some(wordings) => ("word", first_fitting(&wordings, SMALL * BOLD, at.w - 6.0)),
            None => ("job", first_fitting(&[job, ""], SMALL, at.w - 6.0)),
        },
    };
    // A node without power has one sign of trouble for everything on it.
    let is_off = scene.known.is_off(name);
    let class = if is_off { State::Absent.class() } else { hindrance.map_or(state.class(), |_| "is-stalled") };
    let group = part(&format!("{look}{size} {} {class}", Family::of(name).class()), name);
    let group = group.kid(button(rect("body", *at, 7.0), name, &title(name), about));
    let group = group.kids_after(lens(placed, state).filter(|_| name.program().is_some()));
    lines(group, at.center(), &placed.label, second)
        .kids_after((state.is_broken() && !is_off).then(|| sign(state, (at.right() - 3.0, at.y + 1.0))))
}

fn member(placed: &Placed, scene: &Scene) -> Node {
    let Placed { part: name, rect: at, .. } = placed;
    let state = State::of(name, scene);
    let member = scene.members.iter().find(|member| name.member() == Some(&member.name));
    let role = member.map_or("", role_word);
    let is_store = placed.look == Look::Store;
    let about = member.map_or_else(|| state.word().to_owned(), |member| describe(member, role, is_store));
    // A role only matters among several members.
    let is_alone = is_store && scene.members.len() <= 1;
    let mood = match role {
        "leader" if !is_alone => " is-leader",
        "candidate" | "pre-candidate" => " is-candidate",
        _ => "",
    };
    let look = if is_store { "store large" } else { "member" };
    let body = if is_store { el("path", "body").with("d", &cylinder(*at)) } else { rect("body", *at, 8.0) };
    let group = part(&format!("{look} c-etcd {}{mood}", state.class()), name);
    let mut group = group.kid(button(body, name, &title(name), &about));
    let class = if state.is_broken() { "word" } else { "role" };
    let role = first_fitting(&[role, role.trim_start_matches("pre-"), state.word()], SMALL * BOLD, at.w - 14.0);
    if is_store {
        let second = match state {
            _ if at.h < TWO_LINES + 4.0 => ("", ""),
            State::Missing => (class, state.word()),
            State::Running | State::Absent if is_alone => ("job", first_fitting(&[placed.job, ""], SMALL, at.w - 6.0)),
            _ => (class, role),
        };
        let (x, y) = at.center();
        let [radius, wide] = [at.w / 2.0, at.w].map(tenths);
        group = group.kid(path_at("lid", &format!("M0 0a{radius} 3 0 0 0 {wide} 0"), (at.x, at.y + 3.0)));
        group = group.kids_after(lens(placed, state).filter(|_| is_alone));
        group = lines(group, (x, y + 2.0), &fit(&placed.label, 12.0 * BOLD, at.w - 8.0), second);
    } else {
        let is_full = at.w >= 130.0 && at.h >= 60.0;
        let (left, right) = (at.x + if is_full { 10.0 } else { 7.0 }, at.right() - 10.0);
        let room = if is_full { at.w - 70.0 } else { at.w - 12.0 };
        group = group.kid(text("name", (left, at.y + 19.0), &fit(&placed.label, 13.0 * BOLD, room)));
        group = group.kid(text(class, (left, at.y + 36.0), role));
        if let Some(member) = member.filter(|_| is_full) {
            // A stopped process has no term. The content of its disk is shown when it starts again.
            if member.power != Power::Stopped {
                let log = format!("log {}", member.last_index);
                let log = first_fitting(&[&log, ""], SMALL, right - left - width(role, SMALL * BOLD) - 4.0);
                group = group.kid(text("number", (right, at.y + 19.0), &format!("term {}", member.term)));
                group = group.kid(text("number", (right, at.y + 36.0), log));
            }
            let last = scene.members.iter().map(|member| member.last_index).max().unwrap_or(0);
            group = group.kid(log(member, last, Rect::new(left, at.y + 46.0, right - left, 9.0)));
        }
    }
    group.kids_after(state.is_broken().then(|| sign(state, (at.right() - 3.0, at.y + 2.0))))
}

/// Says what is drawn. The log of a control plane grows every second, and is not.
fn describe(member: &MemberView, role: &str, is_store: bool) -> String {
    let MemberView { term, last_index, commit, .. } = member;
    let cut_off = if member.power == Power::Running && member.cut_off { ", cut off from the network" } else { "" };
    match member.power {
        Power::Stopped => role.to_owned(),
        _ if is_store => format!("{role}, term {term}{cut_off}"),
        _ => format!("{role}, term {term}, log {last_index}, committed {commit}{cut_off}"),
    }
}

/// The usual outline of a database.
fn cylinder(at: Rect) -> String {
    let [x, y, radius, wide, high] = [at.x, at.y + 3.0, at.w / 2.0, at.w, at.h - 6.0].map(tenths);
    format!("M{x} {y}a{radius} 3 0 0 1 {wide} 0v{high}a{radius} 3 0 0 1-{wide} 0z")
}

/// The latest entries of a member's log, up to the last index of any member.
fn log(member: &MemberView, last: u64, at: Rect) -> Node {
    // A dozen is exact in an f32.
    let step = (at.w + 2.0) / CELLS as f32;
    let first = (last + 1).saturating_sub(CELLS).max(1);
    let cell = |offset: u64| {
        let class = match first + offset {
            index if index <= member.commit.min(member.last_index) => "cell committed",
            index if index <= member.last_index => "cell stored",
            _ => "cell none",
        };
        rect(class, Rect { x: at.x + step * offset as f32, w: step - 2.0, ..at }, 1.5)
    };
    el("g", "").kids((0..CELLS).map(cell).collect())
}
