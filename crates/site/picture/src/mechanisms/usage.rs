//! The memory and CPU of containers over time, against their requests and limits.

use super::Shot;
use super::axis::Axis;
use super::canvas::{Canvas, GAP, LINE, Style, Tone, pair};
use super::room::{amount, least_scale, resource_name};
use crate::layout::Rect;
use protocol::mechanisms::{Facts, Resource, Usage};

/// The room for the labels of the request and the limit.
const LABELS: f32 = 104.0;
/// In thousandths of a CPU, so that an idle program looks idle.
const CPU_SCALE_MIN: u64 = 100;
/// The heights of what surrounds a tight chart, and of the axis. The lowest chart has room for its two labels.
const SURROUNDINGS: f32 = 2.0 * (LINE + GAP);
const AXIS: f32 = LINE + GAP;
const CHART_MIN: f32 = 1.5 * LINE;

/// A container between two times.
type Sample<'a> = (u64, u64, &'a Usage);

pub(super) fn draw(canvas: &mut Canvas, shown: &[Usage], shot: Shot) {
    let Shot { film, period, emphasis, .. } = shot;
    let is_wanted = |usage: &&Usage| emphasis.scale.is_none_or(|(resource, _)| resource == usage.resource);
    let is_same = |one: &Usage, other: &Usage| {
        one.resource == other.resource && one.workload == other.workload && one.container == other.container
    };
    let mut histories: Vec<Vec<Sample>> = Vec::new();
    for (from, until, facts) in film.since(period.from) {
        let Facts::Usage(containers) = facts else { continue };
        for container in containers.iter().filter(is_wanted) {
            match histories.iter_mut().find(|history| is_same(history[0].2, container)) {
                Some(history) => history.push((from, until, container)),
                None => histories.push(vec![(from, until, container)]),
            }
        }
    }
    if histories.is_empty() {
        return canvas.paragraph(Style::Soft, super::absence(film, period));
    }

    let axis = Axis { period, left: 0.0, right: canvas.width - LABELS };
    let (charted, more) = canvas.fold.split(&histories);
    let height = if canvas.fold.is_tight {
        // One line is spare, for a long state or for the count of the other charts.
        ((canvas.height_max - AXIS - LINE) / charted.len() as f32 - SURROUNDINGS).max(CHART_MIN)
    } else if charted.len() == 1 {
        200.0
    } else {
        64.0
    };

    for (index, history) in charted.iter().enumerate() {
        let first = history[0].2;
        let current = shown.iter().find(|container| is_same(container, first));
        let is_alone = histories
            .iter()
            .map(|other| other[0].2)
            .all(|other| other.workload != first.workload || other.container == first.container);
        let name = if is_alone { first.workload.clone() } else { format!("{} in {}", first.container, first.workload) };

        canvas.bottom += if index > 0 { GAP } else { 0.0 };
        let top = canvas.bottom;
        heading(canvas, &format!("{} of {name}", resource_name(first.resource)), current);
        if let Some(pod) = shot.workload(None, &first.workload) {
            canvas.button(&pod.subject, Rect::new(0.0, top, canvas.width, canvas.bottom - top).inset(-1.0));
        }

        let most = highest(&histories, first.resource).max(least_scale(emphasis.scale, first.resource));
        let chart = Chart { axis: &axis, area: Rect::new(0.0, canvas.bottom + LINE + GAP, axis.right, height), most };
        chart.usage(canvas, history);
        chart.bounds(canvas, history);
        chart.endings(canvas, history);
        canvas.bottom = chart.area.bottom();
    }
    axis.draw(canvas);
    canvas.omit(&[(more, "chart")]);
}

fn heading(canvas: &mut Canvas, title: &str, container: Option<&Usage>) {
    let (style, state) = state(container);
    let (x, y) = (Style::Title.width(title) + GAP, canvas.bottom);

    if canvas.fold.is_tight && x + style.width(&state) <= canvas.width {
        canvas.text(Style::Title, (0.0, y), title);
        canvas.text(style, (x, y), &state);
    } else {
        canvas.paragraph(Style::Title, title);
        canvas.paragraph(style, &state);
    }
}

fn highest(histories: &[Vec<Sample>], resource: Resource) -> u64 {
    let samples = histories.iter().flatten().filter(|(.., usage)| usage.resource == resource);
    let values = samples.flat_map(|(.., usage)| [usage.used, usage.request, usage.limit]).flatten();
    values.fold(if resource == Resource::Cpu { CPU_SCALE_MIN } else { 1 }, u64::max)
}

fn state(container: Option<&Usage>) -> (Style, String) {
    match container {
        None => (Style::Soft, "no pod".to_owned()),
        Some(Usage { is_running: false, cause: Some(cause), .. }) => (Style::Toned(Tone::Bad), cause.words.clone()),
        Some(Usage { is_running: false, .. }) => (Style::Soft, "not running".to_owned()),
        Some(Usage { used: None, .. }) => (Style::Soft, "runs, and is being measured".to_owned()),
        // Work comes in lumps, so an average can stay a little below the limit.
        Some(Usage { resource: Resource::Cpu, used: Some(used), limit: Some(limit), .. })
            if *used >= limit - limit / 20 =>
        {
            (
                Style::Toned(Tone::Busy),
                format!("uses {}, and is slowed down at its limit", amount(Resource::Cpu, *used)),
            )
        }
        Some(Usage { resource, used: Some(used), .. }) => {
            (Style::Toned(Tone::Good), format!("runs, and uses {}", amount(*resource, *used)))
        }
    }
}

struct Chart<'a> {
    axis: &'a Axis<'a>,
    area: Rect,
    /// The amount at its top.
    most: u64,
}

impl Chart<'_> {
    fn y(&self, value: u64) -> f32 {
        self.area.bottom() - self.area.h * value as f32 / self.most as f32
    }

    fn point(&self, time: u64, value: u64) -> String {
        pair((self.axis.x(time), self.y(value)))
    }

    fn usage(&self, canvas: &mut Canvas, history: &[Sample]) {
        let mut measured = history.to_vec();
        measured.retain(|(.., it)| it.used.is_some() || !it.is_running);

        let mut way = String::new();
        for unbroken in measured.chunk_by(|one, next| one.1 == next.0) {
            way += &format!("M{}", self.point(unbroken[0].0, 0));
            for (from, until, container) in unbroken {
                way += &format!(
                    "L{}L{}",
                    self.point(*from, container.used.unwrap_or(0)),
                    self.point(*until, container.used.unwrap_or(0))
                );
            }
            way += &format!("L{}", self.point(unbroken[unbroken.len() - 1].1, 0));
        }
        canvas.path("usage", Tone::Plain, &way);
        self.axis.cursor(canvas, self.area.y, self.area.bottom());
    }

    /// The lines of the request and the limit, which end at the labels of their latest values.
    fn bounds(&self, canvas: &mut Canvas, history: &[Sample]) {
        let line = |value: fn(&Usage) -> Option<u64>| {
            let mut way = String::new();
            let mut changes = history.chunk_by(|one, next| value(one.2) == value(next.2)).map(|it| it[0]).peekable();
            while let Some((from, _, container)) = changes.next() {
                let until = changes.peek().map_or(self.axis.period.until, |next| next.0);
                if let Some(value) = value(container) {
                    way += &format!("M{}L{}", self.point(from, value), self.point(until, value));
                }
            }
            way
        };
        canvas.path("line", Tone::Bad, &line(|it| it.limit));
        canvas.path("line", Tone::Idle, &line(|it| it.request));

        let latest = history[history.len() - 1].2;
        let x = self.area.right() + 6.0;
        let y = (self.y(latest.request.unwrap_or(0)) - LINE / 2.0).min(self.area.bottom() - LINE);
        canvas.text(
            Style::Soft,
            (x, y),
            &latest.request.map_or("no request".into(), |it| format!("request {}", amount(latest.resource, it))),
        );
        if let Some(limit) = latest.limit {
            let y = (self.y(limit) - LINE / 2.0).min(y - LINE);
            canvas.text(Style::Toned(Tone::Bad), (x, y), &format!("limit {}", amount(latest.resource, limit)));
        }
    }

    /// A program reaches its limit between two samples, so a kill is drawn as a spike.
    fn endings(&self, canvas: &mut Canvas, history: &[Sample]) {
        let mut free_from = 0.0;
        for ((_, _, before), (at, _, after)) in history.iter().zip(&history[1..]) {
            let (words, value) = if after.is_evicted && !before.is_evicted {
                ("Evicted", history.iter().filter_map(|(.., it)| it.used).max().unwrap_or(0))
            } else if after.killed.is_some() && after.killed != before.killed {
                let limit = after.limit.or(before.used).unwrap_or(0);
                let spike = format!("M{}h-8L{}z", self.point(*at, 0), self.point(*at, limit));
                canvas.path("usage", Tone::Plain, &spike);
                ("OOMKilled", limit)
            } else {
                continue;
            };

            let (style, x, y) = (Style::Toned(Tone::Bad), self.axis.x(*at), self.y(value));
            let left = (x - style.width(words) / 2.0).clamp(0.0, self.area.right() - style.width(words));
            canvas.barrier(Tone::Bad, (x, y));
            if left >= free_from {
                canvas.text(style, (left, y - LINE - GAP), words);
                free_from = left + style.width(words) + GAP;
            }
        }
    }
}
