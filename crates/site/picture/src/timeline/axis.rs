//! Where a time is on the track. A pod returns within a second and an eviction takes minutes, so the room between two
//! marks grows with the logarithm of their distance.

use calendar::micros::SECOND;

/// The times that the track shows, each with its position in pixels. Both ascend, and there are at least two.
#[derive(Clone, Debug, PartialEq)]
pub struct Axis(Vec<(u64, f64)>);

/// The average room of a mark, in pixels.
const ROOM: f64 = 44.0;
/// A young world fills the track after this many microseconds.
const YOUNG: u64 = 60 * SECOND;

impl Axis {
    /// The axis for the marks at `times`. If they do not all fit, it has the stretch that contains `cursor`.
    pub fn new((since, now): (u64, u64), times: &[u64], cursor: Option<u64>, width: f64) -> Self {
        let mut all: Vec<u64> = [since].iter().chain(times).copied().collect();
        all.dedup();
        all.push(now.max(all[all.len() - 1] + 1));
        let fitting = ((width / ROOM) as usize).max(6);
        let mut end = all.len() - 1;
        while end > fitting && cursor.is_some_and(|cursor| cursor < all[end - fitting]) {
            end -= fitting;
        }
        let shown = &all[end.saturating_sub(fitting)..=end];
        let mut stops = vec![(shown[0], 0.0)];
        let mut total = 0.0;
        for pair in shown.windows(2) {
            total += 2.0 + ((pair[1] - pair[0]) as f64 / 1e6).min(600.0).ln_1p();
            stops.push((pair[1], total));
        }
        let filled = if times.is_empty() { (now.saturating_sub(since) as f64 / YOUNG as f64).min(1.0) } else { 1.0 };
        stops.iter_mut().for_each(|(_, x)| *x *= (width * filled).max(1.0) / total);
        Self(stops)
    }

    /// Its first and its last time.
    pub fn span(&self) -> (u64, u64) {
        (self.0[0].0, self.0[self.0.len() - 1].0)
    }

    /// The position of a time, or of the nearer end.
    pub fn x(&self, at: u64) -> f64 {
        let [(from, left), (to, right)] = self.around(self.0.partition_point(|(time, _)| *time <= at));
        left + (right - left) * (at.clamp(from, to) - from) as f64 / (to - from) as f64
    }

    /// The time at a position, or at the nearer end.
    pub fn time(&self, x: f64) -> u64 {
        let [(from, left), (to, right)] = self.around(self.0.partition_point(|(_, place)| *place <= x));
        from + ((to - from) as f64 * ((x - left) / (right - left)).clamp(0.0, 1.0)).round() as u64
    }

    /// Like [`Axis::time`], but a mark or an end attracts positions within `reach`.
    pub fn snapped(&self, x: f64, reach: f64) -> u64 {
        self.0.iter().find(|(_, place)| (place - x).abs() <= reach).map_or_else(|| self.time(x), |(at, _)| *at)
    }

    fn around(&self, next: usize) -> [(u64, f64); 2] {
        let next = next.clamp(1, self.0.len() - 1);
        [self.0[next - 1], self.0[next]]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_second_stays_visible_beside_five_minutes() {
        let axis = Axis::new((0, 310 * SECOND), &[9 * SECOND, 10 * SECOND], None, 600.0);
        assert!(axis.x(10 * SECOND) - axis.x(9 * SECOND) > 80.0);
        assert_eq!(axis.time(axis.x(100 * SECOND)), 100 * SECOND);
        assert_eq!(axis.snapped(axis.x(9 * SECOND) + 5.0, 8.0), 9 * SECOND);
        assert_eq!((axis.time(-50.0), axis.time(900.0)), axis.span());
    }

    #[test]
    fn the_stretch_follows_the_cursor() {
        let times: Vec<u64> = (1..100).collect();
        assert_eq!(Axis::new((0, 100), &times, None, 440.0).span(), (90, 100));
        assert_eq!(Axis::new((0, 100), &times, Some(85), 440.0).span(), (80, 90));
    }

    #[test]
    fn a_hidden_track_of_a_new_world_has_an_axis() {
        assert_eq!(Axis::new((5, 5), &[5], None, 0.0).time(0.0), 5);
    }
}
