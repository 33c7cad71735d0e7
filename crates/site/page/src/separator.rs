//! How keys move the separator between two panes.

use crate::room::SHARES;

/// The minimum share of a pane in percent.
pub const LEAST: i32 = *SHARES.start();
pub const MOST: i32 = *SHARES.end();
const STEP: i32 = 2;
const LEAP: i32 = 10;

/// The axis along which a separator moves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Axis {
    Across,
    Down,
}

/// The new share after a key, given the current one in percent; `None` for other keys.
pub fn moved(axis: Axis, key: &str, now: i32) -> Option<i32> {
    let (less, more) = match axis {
        Axis::Across => ("ArrowLeft", "ArrowRight"),
        Axis::Down => ("ArrowUp", "ArrowDown"),
    };
    let next = match key {
        key if key == less => now - STEP,
        key if key == more => now + STEP,
        "PageUp" => now - LEAP,
        "PageDown" => now + LEAP,
        "Home" => LEAST,
        "End" => MOST,
        _ => return None,
    };
    Some(next.clamp(LEAST, MOST))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(axis: Axis, key: &str, expected: Option<i32>) {
        assert_eq!(moved(axis, key, 50), expected, "{axis:?} {key}");
    }

    #[test]
    fn only_arrow_keys_along_the_axis_move_the_separator() {
        check(Axis::Across, "ArrowRight", Some(52));
        check(Axis::Across, "ArrowLeft", Some(48));
        check(Axis::Across, "ArrowUp", None);
        check(Axis::Down, "ArrowDown", Some(52));
        check(Axis::Down, "ArrowLeft", None);
        check(Axis::Down, "Home", Some(LEAST));
        check(Axis::Across, "PageDown", Some(60));
        check(Axis::Across, "x", None);
    }

    #[test]
    fn every_pane_keeps_a_minimum_size() {
        assert_eq!(moved(Axis::Across, "ArrowLeft", LEAST), Some(LEAST));
        assert_eq!(moved(Axis::Down, "PageDown", MOST - 1), Some(MOST));
    }
}
