//! Estimates the width of text. The estimate is for DejaVu Sans, which is wider than the site's typeface and
//! than the fonts that stand in for it.

/// The widths of the printable ASCII characters, in hundredths of the font size.
const WIDTHS: [u8; 95] = [
    32, 40, 46, 84, 64, 95, 78, 27, 39, 39, 50, 84, 32, 36, 32, 34, 64, 64, 64, 64, 64, 64, 64, 64, 64, 64, 34, 34, 84,
    84, 84, 53, 100, 68, 69, 70, 77, 63, 58, 77, 75, 29, 29, 66, 56, 86, 75, 79, 60, 79, 69, 63, 61, 73, 68, 99, 69,
    61, 69, 39, 34, 39, 84, 50, 50, 61, 63, 55, 63, 62, 35, 63, 63, 28, 28, 58, 28, 97, 63, 61, 63, 63, 41, 52, 39, 63,
    59, 82, 59, 59, 52, 64, 34, 64, 84,
];
/// The width of a character of code.
const CODE: i32 = 61;
/// The width of all other characters.
const OTHER: i32 = 100;

/// The font sizes of a box's first line and of all other text, in tenths of a pixel, as in `style/figure.css`.
const TITLE_SIZE: i32 = 125;
const SIZE: i32 = 115;

/// The text of a line that is code, which is written between backticks.
pub(super) fn code(line: &str) -> Option<&str> {
    line.strip_prefix('`')?.strip_suffix('`')
}

/// The width of a line in pixels.
pub(super) fn width(line: &str, is_title: bool) -> i32 {
    let of = |c: char| (c as usize).checked_sub(32).and_then(|at| WIDTHS.get(at)).map_or(OTHER, |w| i32::from(*w));
    match code(line) {
        Some(code) => code.chars().map(|_| CODE).sum::<i32>() * SIZE / 1000,
        None => line.chars().map(of).sum::<i32>() * if is_title { TITLE_SIZE } else { SIZE } / 1000,
    }
}
