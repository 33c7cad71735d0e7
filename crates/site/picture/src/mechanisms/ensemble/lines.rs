//! The arrows between the boxes, and the way of the latest requests on top of them.

use super::blocks::Blocks;
use super::layout::ENTRANCE;
use crate::labels::crosses;
use crate::layout::{Point, Rect};
use crate::mechanisms::canvas::{Canvas, Tone, left_of, pair, right_of};
use geometry::{HEAD, arrowhead};
use protocol::mechanisms::Trip;
use protocol::objects::LinkState;

/// How near a line passes a box that it has nothing to do with: if there is room, and otherwise.
const CLEARANCES: [f32; 2] = [14.0, 2.5];

pub fn draw(canvas: &mut Canvas, blocks: &Blocks, places: &[Rect]) {
    for tie in &blocks.ties {
        let (shape, tone) = match tie.state {
            LinkState::Carries => ("tie", Tone::Idle),
            LinkState::Refers => ("tie", Tone::Rule),
            LinkState::Waits | LinkState::Unruled => ("gap", Tone::Busy),
            LinkState::Broken | LinkState::Blocked => ("gap", Tone::Bad),
        };
        arrow(canvas, shape, tone, &course(blocks, places, tie.from, tie.to));
    }
    if let Some(trip) = &blocks.ensemble.trip {
        draw_trip(canvas, blocks, places, trip);
    }
}

fn draw_trip(canvas: &mut Canvas, blocks: &Blocks, places: &[Rect], trip: &Trip) {
    // A node's frame holds pods, so a line from it would seem to come from them.
    let client = blocks.ensemble.items.iter().position(|it| it.subject == trip.client && it.subject.kind == "Pod");

    for way in &trip.ways {
        let tone = if trip.is_client_deleted { Tone::Idle } else { Tone::of(way.answer.is_success()) };
        let stops = with_steps_between(blocks, way.stops.iter().map(|stop| blocks.homes[*stop]));
        let Some(&first) = stops.first() else { continue };

        draw_arrival(canvas, blocks, places, (client.map(|it| blocks.homes[it]), first), tone);
        for leg in stops.windows(2) {
            arrow(canvas, "way", tone, &course(blocks, places, leg[0], leg[1]));
        }
    }
}

/// The way to the first stop of a request, from its client or else from a dot.
fn draw_arrival(canvas: &mut Canvas, blocks: &Blocks, places: &[Rect], ends: (Option<usize>, usize), tone: Tone) {
    let (client, first) = ends;
    let is_clear = |way: &[Point]| {
        let is_end = |block: usize| client.iter().chain([&first]).any(|end| blocks.lineage(*end).any(|it| it == block));
        !way.is_empty() && (0..places.len()).all(|block| is_end(block) || !crosses(way, places[block].inset(1.0)))
    };

    let from_client = client.map(|client| course(blocks, places, client, first)).unwrap_or_default();
    if is_clear(&from_client) {
        return arrow(canvas, "way", tone, &from_client);
    }

    let tip = left_of(places[first]);
    let dot = (tip.0 - ENTRANCE + 2.0, tip.1);
    if places.iter().all(|other| !other.has(dot) || other.contains(places[first])) {
        canvas.rect("solid", tone, Rect::centered(dot, 8.0, 8.0), 4.0);
        arrow(canvas, "way", tone, &[dot, tip]);
    } else {
        // An arrow would seem to come from the neighbor.
        canvas.rect("way", tone, places[first], 10.0);
    }
}

/// Adds the EndpointSlice between a Service and its pod, so that a request follows the lines that are there.
fn with_steps_between(blocks: &Blocks, stops: impl Iterator<Item = usize>) -> Vec<usize> {
    let leads = |from: usize, to: usize| blocks.ties.iter().any(|tie| (tie.from, tie.to) == (from, to));
    let mut all: Vec<usize> = Vec::new();
    for stop in stops {
        if let Some(&last) = all.last() {
            all.extend((0..blocks.all.len()).find(|between| leads(last, *between) && leads(*between, stop)));
        }
        all.push(stop);
    }
    all
}

/// The points of a line from one block to another, around those between them. There are none within one column.
pub fn course(blocks: &Blocks, places: &[Rect], from: usize, to: usize) -> Vec<Point> {
    if places[to].x < places[from].x {
        return course(blocks, places, to, from).into_iter().rev().collect();
    }

    // A line is straight within the frames that it leaves or enters.
    let holds = |frame: usize, block: usize| blocks.lineage(block).any(|it| it == frame);
    let outermost = |own: usize, other: usize| {
        let is_passed = |it: &usize| !holds(*it, other) && blocks.all[*it].columns.len() < 2;
        places[blocks.lineage(own).take_while(is_passed).last().unwrap_or(own)]
    };
    let (start, end) = (right_of(places[from]), left_of(places[to]));
    let (left, right) = (outermost(from, to).right(), outermost(to, from).x);
    if left + HEAD >= right {
        return Vec::new();
    }

    let mut between: Vec<Rect> = places.iter().copied().filter(|it| it.x > left && it.right() < right).collect();
    between.sort_by_key(|it| it.x as i32);

    let bottom = places.iter().map(|it| it.bottom()).fold(0.0, f32::max) + super::RING;
    let mut points = vec![start, (left, start.1)];
    while let Some(&first) = between.first() {
        let column: Vec<Rect> = between.extract_if(.., |it| it.x < first.right()).collect();
        let level = free_level(&column, end.1, bottom);
        points.extend([(first.x, level), (column.iter().map(|it| it.right()).fold(0.0, f32::max), level)]);
    }
    points.extend([(right, end.1), end]);
    points
}

/// The height nearest to the wanted one at which no box of a column is in the way.
fn free_level(column: &[Rect], wanted: f32, bottom: f32) -> f32 {
    let nearest = |clearance: f32| {
        let is_free = |level: &f32| column.iter().all(|it| (it.y - level).max(level - it.bottom()) > clearance - 1.0);
        let edges = column.iter().flat_map(|it| [it.y - clearance, it.bottom() + clearance]);
        let levels = edges.chain([wanted]).filter(|level| (0.0..=bottom).contains(level));
        levels.filter(is_free).min_by_key(|level| (level - wanted).abs() as u32)
    };
    CLEARANCES.into_iter().find_map(nearest).unwrap_or(wanted)
}

/// Each piece leaves and arrives level.
fn arrow(canvas: &mut Canvas, shape: &str, tone: Tone, points: &[Point]) {
    let [start, .., tip] = *points else { return };
    let base = (tip.0 - HEAD.copysign(tip.0 - start.0), tip.1);

    let mut way = format!("M{}", pair(start));
    let mut from = start;
    for to in points[1..].iter().copied().filter(|point| (point.0 - tip.0).abs() > HEAD).chain([base]) {
        let middle = (from.0 + to.0) / 2.0;
        way += &format!("C{} {} {}", pair((middle, from.1)), pair((middle, to.1)), pair(to));
        from = to;
    }
    canvas.path(shape, tone, &way);
    canvas.path("solid", tone, &arrowhead(base, tip));
}
