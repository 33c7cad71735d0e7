//! A figure of a scene over time, as columns.

use super::Node;
use crate::element::el;
use crate::layout::tenths;
use calendar::micros::SECOND;
use lesson::scene::Chart;
use page::scene::{COLUMNS, Column, Run, Series};
use page::words::count;

/// The size of a chart in its own units, which the page stretches.
const PITCH: f32 = 6.0;
const BAR: f32 = 4.4;
const HEIGHT: f32 = 32.0;
/// The least height of a column that is not empty.
const LEAST: f32 = 2.0;

pub(super) fn draw(chart: &Chart, series: &Series, run: &Run) -> Node {
    let limit = if let Chart::Number { limit, .. } = chart { *limit } else { None };
    let split =
        |(value, bad): Column| limit.map_or((value, bad), |limit| (value.min(limit), value.saturating_sub(limit)));
    let columns: Vec<(u64, Column)> = series.columns(run.now).into_iter().map(|(at, it)| (at, split(it))).collect();

    let highest = columns.iter().map(|(_, (fine, bad))| fine.saturating_add(*bad)).fold(series.peak, u32::max);
    let top = highest.max(limit.map_or(1, |limit| limit.saturating_mul(2)).max(1));
    let height = |value: u32| if value == 0 { 0.0 } else { (HEIGHT * value as f32 / top as f32).max(LEAST) };

    let (mut lower, mut upper, mut marks) = (String::new(), String::new(), String::new());
    for (index, (start, (fine, bad))) in columns.iter().enumerate() {
        let x = PITCH * index as f32;
        lower += &bar(x, HEIGHT, height(*fine));
        upper += &bar(x, HEIGHT - height(*fine), height(*bad));

        if run.acted.iter().any(|at| (*start..start + series.seconds).contains(&(at / SECOND))) {
            marks += &bar(x, HEIGHT + 5.0, 3.0);
        }
    }

    let width = PITCH * COLUMNS as f32;
    let line = |y: f32| format!("M0 {}H{}", tenths(y), tenths(width));
    let drawing = el("svg", "")
        .with("viewBox", &format!("0 -2 {} {}", tenths(width), tenths(HEIGHT + 7.0)))
        .with("preserveAspectRatio", "none")
        .with("aria-hidden", "true")
        .kid(el("path", "scene-axis").with("d", &line(HEIGHT + 0.5)))
        .kid(el("path", "scene-fine").with("d", &lower))
        .kid(el("path", "scene-trouble").with("d", &upper))
        .kid(el("path", "scene-acted").with("d", &marks))
        .kids_after(limit.map(|limit| el("path", "scene-limit").with("d", &line(HEIGHT - height(limit)))));

    let (class, label, fine, bad) = words(chart, &series.columns(run.now));
    let head = el("p", "")
        .kid(el("span", "").text(&format!("{label}, over {}", span(series))))
        .kid(el("b", "").text(&fine))
        .kid(el("b", "scene-trouble").text(&bad));
    el("div", &format!("scene-chart {class}")).kid(head).kid(drawing)
}

fn bar(x: f32, base: f32, height: f32) -> String {
    if height == 0.0 {
        return String::new();
    }
    let [x, base, height, width] = [x, base, height, BAR].map(tenths);
    format!("M{x} {base}v-{height}h{width}v{height}z")
}

fn span(series: &Series) -> String {
    let seconds = (series.seconds * COLUMNS) as u32;
    if seconds == 60 { "a minute".to_owned() } else { count(seconds / 60, "minute") }
}

/// The class of a chart, its name, and its values: what is fine, and what is not.
fn words<'a>(chart: &'a Chart, columns: &[(u64, Column)]) -> (&'static str, &'a str, String, String) {
    let unless_zero = |number: u32, words: &str| if number == 0 { String::new() } else { format!("{number} {words}") };
    let latest = columns.last().map(|(_, value)| *value);

    match chart {
        Chart::Requests => {
            let failed = columns.iter().map(|(_, (_, failed))| failed).sum();
            let fine = if failed == 0 { "none failed" } else { "" };
            ("of-requests", "Requests", fine.to_owned(), unless_zero(failed, "failed"))
        }
        Chart::Pods => {
            let (ready, unready) = latest.unwrap_or_default();
            ("of-pods", "Pods", format!("{ready} ready"), unless_zero(unready, "not ready"))
        }
        Chart::Number { label, limit, .. } => {
            let value = latest.map(|(value, _)| value.to_string()).unwrap_or_else(|| "no value yet".to_owned());
            match latest.zip(*limit) {
                Some(((number, _), limit)) if number > limit => {
                    ("of-number", label, String::new(), format!("{value}, above {limit}"))
                }
                _ => ("of-number", label, value, String::new()),
            }
        }
    }
}
