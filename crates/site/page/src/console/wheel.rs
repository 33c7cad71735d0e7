//! Turns the wheel into arrow keys for a full-screen program, like the alternate scroll mode of xterm.

const PIXELS_PER_LINE: f64 = 20.0;
/// The most keys for one event. Each is stored in the session.
const LINES_MAX: usize = 40;

/// The movement that is too small for a line yet, as from a touchpad.
#[derive(Default)]
pub struct Wheel(f64);

impl Wheel {
    /// The keys for a movement downward, in pixels.
    pub fn turn(&mut self, pixels: f64) -> String {
        self.0 += pixels;
        let lines = (self.0 / PIXELS_PER_LINE).trunc();
        self.0 -= lines * PIXELS_PER_LINE;

        let key = if lines < 0.0 { "\x1b[A" } else { "\x1b[B" };
        key.repeat(LINES_MAX.min(lines.abs() as usize))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn small_movements_add_up_and_large_ones_are_limited() {
        let mut wheel = Wheel::default();
        assert_eq!([wheel.turn(15.0), wheel.turn(15.0), wheel.turn(-50.0)], ["", "\x1b[B", "\x1b[A\x1b[A"]);
        assert_eq!(wheel.turn(1e9), "\x1b[B".repeat(LINES_MAX));
    }
}
