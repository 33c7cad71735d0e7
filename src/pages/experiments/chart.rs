//! Charts of the recent past, with a column for each sample.

use super::application::{Application, COLORS, color};
use super::figure::{Node, label, path};
use crate::base::paint::el;
use protocol::PodState;
use std::collections::VecDeque;

pub const COLUMNS: usize = 32;
/// The distance between two columns, and between two pods in a column.
pub const PITCH: usize = 10;
/// Where the labels beside a chart begin.
const MARGIN: usize = COLUMNS * PITCH + 6;

/// The color of each pod and whether it is ready, from the bottom of a column to its top.
pub type Stack = Vec<(&'static str, bool)>;

pub fn stack(application: &Application) -> Stack {
    let all = || application.replicas().map(|pod| (color(pod), pod.state == PodState::Ready));
    all().filter(|(_, is_ready)| *is_ready).chain(all().filter(|(_, is_ready)| !is_ready)).collect()
}

/// The latest samples, each with the number of its interval.
pub struct Series<T>(VecDeque<(u64, T)>);

impl<T: Clone> Series<T> {
    pub fn new() -> Self {
        Self(VecDeque::new())
    }

    /// Sets the sample of an interval. An interval without a report repeats the one before it.
    pub fn record(&mut self, interval: u64, sample: T) {
        while let Some((last, held)) = self.0.back().filter(|(last, _)| *last < interval).cloned() {
            self.0.push_back((last + 1, held));
        }
        self.0.pop_back();
        self.0.push_back((interval, sample));
        self.0.drain(..self.0.len().saturating_sub(COLUMNS));
    }

    /// A value for each column.
    pub fn map<V>(&self, value: impl Fn(u64, &T) -> V) -> Vec<V> {
        self.0.iter().map(|(interval, sample)| value(*interval, sample)).collect()
    }
}

/// A chart, by the position of its base line and its height.
#[derive(Clone, Copy)]
pub struct Chart {
    pub base: usize,
    pub height: usize,
}

impl Chart {
    fn y(self, height: usize) -> usize {
        self.base - height.min(self.height)
    }

    /// The title and the background, to which the marks are added.
    pub fn frame(self, title: &str) -> Node {
        let ground = format!("M0 {}h{}v-{}H0z", self.base, COLUMNS * PITCH, self.height);
        el("g", "").kid(label("", 0, self.base - self.height - 10, title)).kid(path("x-ground", &ground))
    }

    /// A label beside the chart.
    pub fn note(self, class: &str, height: usize, text: &str) -> Node {
        label(class, MARGIN, self.y(height), text)
    }

    pub fn bars(self, class: &str, heights: &[usize]) -> Node {
        let bar =
            |(at, height): (usize, &usize)| format!("M{} {}h8V{}h-8z", at * PITCH + 1, self.base, self.y(*height));
        path(&format!("x-bars {class}"), &heights.iter().enumerate().map(bar).collect::<String>())
    }

    /// A dashed line at the heights that a limit had, and from there on at the one that it has.
    pub fn limit(self, past: &[usize], now: usize) -> Node {
        let steps: String = past.iter().map(|height| format!("V{}h{PITCH}", self.y(*height))).collect();
        path("x-limit", &format!("M0 {}{steps}V{}H{}", self.y(*past.first().unwrap_or(&now)), self.y(now), MARGIN - 3))
    }

    /// A square for each pod, which is filled if the pod is ready.
    pub fn pods(self, stacks: &[Stack]) -> Node {
        let squares = |kind: (&str, bool)| {
            let mut outline = String::new();
            for (at, stack) in stacks.iter().enumerate() {
                for (row, _) in stack.iter().enumerate().filter(|(_, pod)| **pod == kind) {
                    outline += &format!("M{}.5 {}.5h7v7h-7z", at * PITCH + 1, self.y((row + 1) * PITCH) + 1);
                }
            }
            path(&format!("x-squares {}{}", kind.0, if kind.1 { "" } else { " x-hollow" }), &outline)
        };
        el("g", "").kids(COLORS.into_iter().flat_map(|color| [(color, true), (color, false)]).map(squares).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_series_fills_its_gaps_and_forgets_its_beginning() {
        let mut series = Series::new();
        for (interval, sample) in [(5, 'a'), (5, 'b'), (7, 'c')] {
            series.record(interval, sample);
        }
        assert_eq!(series.map(|interval, sample| (interval, *sample)), [(5, 'b'), (6, 'b'), (7, 'c')]);
        series.record(100, 'd');
        assert_eq!(series.map(|interval, _| interval), Vec::from_iter(69..=100));
    }
}
