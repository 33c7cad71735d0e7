//! What the charts of a scene record.

use calendar::micros::SECOND;
use lesson::scene::{Chart, Scene};
use std::collections::BTreeMap;

/// The number of columns of a chart.
pub const COLUMNS: u64 = 60;

/// The values of a column: how much is fine, and how much is in trouble.
pub type Column = (u32, u32);

/// The values of one chart.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Series {
    /// The world time that a column covers, in whole seconds.
    pub seconds: u64,
    /// Whether its values are counts of events, which add up. Otherwise, a value holds until the next one.
    is_sum: bool,
    /// The highest value so far, so that the scale stays when it has scrolled away.
    pub peak: u32,
    /// By the second of the world.
    values: BTreeMap<u64, Column>,
}

impl Series {
    /// A chart has room for twice the time in which a control takes effect.
    pub(super) fn new(scene: &Scene, chart: &Chart) -> Self {
        let seconds = (2 * scene.within / SECOND).div_ceil(COLUMNS);
        Self { seconds, is_sum: *chart == Chart::Requests, peak: 0, values: BTreeMap::new() }
    }

    pub(super) fn record(&mut self, second: u64, value: Column) {
        self.values.insert(second, value);
        self.peak = self.peak.max(value.0.saturating_add(value.1));

        // The first column needs the value from before it.
        let oldest = second.saturating_sub((COLUMNS + 1) * self.seconds);
        while self.values.keys().nth(1).is_some_and(|second| *second < oldest) {
            self.values.pop_first();
        }
    }

    /// The columns up to the world time `now`, each with its first second. They begin with the first value.
    pub fn columns(&self, now: u64) -> Vec<(u64, Column)> {
        let Some(earliest) = self.values.keys().next() else { return Vec::new() };
        let last = now / SECOND / self.seconds;
        let first = (earliest / self.seconds).max((last + 1).saturating_sub(COLUMNS));

        let column = |start: u64| {
            let end = start + self.seconds;
            let value = if self.is_sum {
                self.values.range(start..end).fold((0, 0), |sum, (_, value)| (sum.0 + value.0, sum.1 + value.1))
            } else {
                self.values.range(..end).next_back().map_or((0, 0), |(_, value)| *value)
            };
            (start, value)
        };
        (first..=last).map(|number| column(number * self.seconds)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn series(chart: &Chart) -> Series {
        let mut series = Series::new(&Scene { within: 60 * SECOND, ..Scene::default() }, chart);
        [(10, (1, 0)), (11, (2, 1)), (16, (3, 0))].into_iter().for_each(|(second, value)| series.record(second, value));
        series
    }

    #[test]
    fn requests_add_up_and_a_level_holds_through_a_skip() {
        let values =
            |chart| series(&chart).columns(17 * SECOND).into_iter().map(|(_, value)| value).collect::<Vec<_>>();

        assert_eq!(values(Chart::Requests), [(3, 1), (0, 0), (0, 0), (3, 0)]);
        assert_eq!(values(Chart::Pods), [(2, 1), (2, 1), (2, 1), (3, 0)]);
    }

    #[test]
    fn a_full_chart_scrolls_and_keeps_the_level_at_its_left_edge() {
        let mut series = series(&Chart::Pods);
        series.record(1_000, (5, 0));

        let columns = series.columns(1_000 * SECOND);
        assert_eq!((columns.len(), columns[0].1, series.values.len()), (COLUMNS as usize, (3, 0), 2));
    }
}
