//! The arrows between components, with their labels. An arrow is gray, unless its caller acts.

use super::{
    labels::LINE,
    layout::{Edge, Point, Rect, distance, legs, towards},
    shapes::{sign, text},
    state::State,
};
use crate::{
    component::Family,
    element::el,
    press::{Arrow, Control, Node},
};
use geometry::pair;
use lesson::spotlight::Spotlight;
use page::cluster::Scene;
use protocol::{Election, Nodes, Part, Power, Role};

pub use geometry::{HEAD, arrowhead, head};

/// The radius of a bend.
const BEND: f32 = 6.0;

/// Draws the arrows in their current state.
pub fn draw_all(edges: &[Edge], scene: &Scene, spotlight: &Spotlight) -> Vec<Node> {
    let mut drawn = Vec::new();
    for (index, edge) in edges.iter().enumerate() {
        let is_said = edges[..index].iter().any(|earlier| earlier.label.is_some() && earlier.words == edge.words);
        drawn.push(draw(edge, is_said && !edge.is_between_members(), scene, spotlight));
    }
    drawn
}

/// An arrow that `repeats` the label of another one only shows it when it matters.
fn draw(edge: &Edge, repeats: bool, scene: &Scene, spotlight: &Spotlight) -> Node {
    let states = [&edge.a, &edge.b].map(|name| State::of(name, scene));
    let broken = states.into_iter().skip(usize::from(edge.is_shared())).find(|state| state.is_broken());
    let mut points = edge.points.clone();
    let mut words = edge.label.map_or("", |(words, _)| words);
    let (mut mood, mut has_head) = ("", true);
    if edge.is_between_members() {
        // Members only talk to the leader, or to one that wants to lead.
        let rank = |part: &Part| match scene.members.iter().find(|member| part.member() == Some(&member.name)) {
            Some(member) if member.power != Power::Running => 0,
            Some(member) if matches!(member.role, Role::Candidate | Role::PreCandidate) => 2,
            Some(member) => u8::from(member.role == Role::Leader),
            None => 0,
        };
        let cluster_of = |part: &Part| scene.members.iter().find(|it| part.member() == Some(&it.name))?.cluster_id;
        if rank(&edge.b) > rank(&edge.a) {
            points.reverse();
        }
        match rank(&edge.a).max(rank(&edge.b)) {
            _ if cluster_of(&edge.a).zip(cluster_of(&edge.b)).is_some_and(|(one, other)| one != other) => {
                // The group stays, because the page finds the arrows by their order.
                return el("g", "edge");
            }
            0 => (mood, has_head, words) = (" idle", false, ""),
            2 => (mood, words) = (" votes", if words.contains('\n') { "asks for\nvotes" } else { "vote?" }),
            _ => {}
        }
    }
    // A process that has never run in this cluster calls nobody.
    if edge.a.program().is_some() && !edge.is_shared() && states[0] == State::Absent && states[1] != State::Absent {
        return el("g", "edge");
    }

    let stands_by = scene.known.component(&edge.a).is_some_and(|caller| caller.election == Some(Election::Waits));
    let is_bypass = edge.a == Part::Learner && edge.b.member() == Some(Nodes::FIRST);
    match broken {
        Some(_) if scene.known.is_off(&edge.b) => (mood, words) = (" absent", ""),
        Some(_) => mood = " broken",
        None if states[1] == State::Absent && !matches!(edge.b, Part::Pods(_) | Part::Node(_)) => mood = " absent",
        None if stands_by => (mood, words) = (" idle", ""),
        None if is_bypass && spotlight.is_acting(&edge.b) => mood = " acts to-etcd",
        None if mood.is_empty() && spotlight.is_acting(&edge.a) && !edge.is_between_members() => mood = " acts",
        None if repeats => mood = " repeats",
        None => {}
    }
    let mut group = el("g", &format!("edge {}{mood}", Family::of(&edge.a).class()));
    group = group.on_press(Control::Arrow(Arrow::Call { from: edge.a.clone(), to: edge.b.clone() }));
    group = group.kid(el("path", "reach").with("d", &line(&points)));
    let mut head = None;
    if let ([.., before, tip], true) = (&mut points[..], has_head) {
        let base = towards(*tip, *before, HEAD);
        head = Some(el("path", "head").with("d", &arrowhead(base, *tip)));
        *tip = base;
    }
    group = group.kid(el("path", "line").with("d", &line(&points))).kids_after(head);
    if let Some((_, at)) = edge.label {
        group = group.kid(label(words, at, &edge.points));
    }
    // A short arrow has no room for a sign, which its component has anyway.
    let place = legs(&points).next().filter(|(from, to)| has_head && distance(*from, *to) > 60.0);
    let is_free = |at: &Point| edge.label.is_none_or(|(_, label)| !label.overlaps(Rect::centered(*at, 14.0, 14.0)));
    let place = place.map(|(from, to)| towards(from, to, 24.0)).filter(is_free);
    group.kids_after(broken.zip(place).map(|(state, at)| sign(state, at)))
}

/// Draws the lines of a label, aligned to the side of the arrow.
fn label(words: &str, at: Rect, way: &[Point]) -> Node {
    let is_beside = |(from, to): &(Point, Point)| {
        (from.1 - to.1).abs() > 1.0 && from.1.min(to.1) < at.bottom() && from.1.max(to.1) > at.y
    };
    let (class, x) = match legs(way).find(is_beside).map(|(from, to)| (from.0 + to.0) / 2.0) {
        Some(x) if x > at.right() && x < at.right() + 20.0 => ("says end", at.right()),
        Some(x) if x < at.x && x > at.x - 20.0 => ("says", at.x),
        _ => ("says middle", at.center().0),
    };
    let line = |(index, words): (u8, &str)| text(class, (x, at.y + 11.0 + LINE * f32::from(index)), words);
    el("g", "").kids((0..).zip(words.lines()).map(line).collect())
}

/// The SVG path through these points, with round bends.
pub fn line(points: &[Point]) -> String {
    let mut d = String::new();
    for (index, point) in points.iter().enumerate() {
        let neighbours = index.checked_sub(1).map(|before| points[before]).zip(points.get(index + 1).copied());
        d += &match neighbours {
            Some((before, after)) => {
                let radius = BEND.min(distance(*point, before) / 2.0).min(distance(*point, after) / 2.0);
                let [enters, leaves] = [before, after].map(|to| pair(towards(*point, to, radius)));
                format!("L{enters}Q{} {leaves}", pair(*point))
            }
            None => format!("{}{}", if index == 0 { 'M' } else { 'L' }, pair(*point)),
        };
    }
    d
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bends_are_round() {
        assert_eq!(line(&[(1.0, 2.0), (3.0, 4.5)]), "M1.0 2.0L3.0 4.5");
        assert_eq!(line(&[(0.0, 0.0), (0.0, 20.0), (20.0, 20.0)]), "M0.0 0.0L0.0 14.0Q0.0 20.0 6.0 20.0L20.0 20.0");
    }
}
