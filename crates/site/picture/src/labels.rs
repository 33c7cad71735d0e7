//! The size of texts, and free places for the labels of arrows.

use super::layout::{Look, Picture, Point, Rect, distance, legs, towards};

/// The size of the smallest text, and the height of the lines of an arrow's label.
pub const SMALL: f32 = 13.0;
pub const LINE: f32 = 14.0;
/// How much wider bold text is.
pub const BOLD: f32 = 1.03;
/// The sizes with which to measure bold text: the usual one, and that of a name in a large box.
pub const STRONG: f32 = SMALL * BOLD;
pub const LARGE: f32 = 15.0 * BOLD;
/// The same for regular text where room is scarce.
pub const REGULAR: f32 = SMALL * 0.97;
/// The distance between a label and its arrow.
const ASIDE: f32 = 7.0;

/// The widths of the printable ASCII characters in Instrument Sans, in hundredths of the text's size. They are those of
/// the weight 600, which leaves a margin for the fallback fonts.
const ADVANCES: [u8; 95] = [
    21, 30, 45, 73, 64, 79, 77, 26, 44, 44, 43, 54, 28, 49, 28, 44, 68, 39, 56, 58, 61, 58, 62, 56, 60, 62, 28, 28, 54,
    54, 54, 58, 87, 73, 64, 75, 75, 63, 59, 76, 73, 25, 43, 71, 59, 90, 73, 79, 67, 81, 66, 64, 66, 70, 73, 109, 71,
    70, 63, 44, 44, 44, 54, 47, 35, 56, 62, 55, 62, 57, 37, 62, 61, 26, 26, 56, 26, 94, 61, 60, 62, 62, 39, 49, 41, 60,
    54, 80, 59, 54, 51, 44, 23, 44, 54,
];

/// The width of a text. Measuring it in the document would force a layout.
pub fn width(text: &str, size: f32) -> f32 {
    let advance = |letter: char| match letter {
        ' '..='~' => ADVANCES[letter as usize - 32],
        '·' => 33,
        '▸' | '▾' => 60,
        _ => 95,
    };
    text.chars().map(|letter| f32::from(advance(letter))).sum::<f32>() * size / 100.0
}

/// Breaks a text into at most `most` lines, of which the last one is truncated.
pub fn wrap(text: &str, size: f32, room: f32, most: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        let is_last = lines.len() >= most;
        match lines.last_mut() {
            Some(line) if is_last || width(&format!("{line} {word}"), size) <= room => *line = format!("{line} {word}"),
            _ => lines.push(word.to_owned()),
        }
    }
    lines.iter().map(|line| fit(line, size, room)).collect()
}

/// Truncates a text to a width, including an ellipsis.
pub fn fit(text: &str, size: f32, room: f32) -> String {
    let mut shown = text.to_owned();
    if width(text, size) > room + 0.01 {
        while width(&shown, size) + size > room && shown.pop().is_some() {}
        shown.push('…');
    }
    shown
}

/// The first of several wordings that fits.
pub fn first_fitting<'a>(wordings: &[&'a str], size: f32, room: f32) -> &'a str {
    wordings.iter().find(|words| width(words, size) <= room).or(wordings.last()).copied().unwrap_or_default()
}

/// Whether a path passes through a rectangle.
pub fn crosses(way: &[Point], rect: Rect) -> bool {
    legs(way).any(|(from, to)| {
        // Clips the line to the rectangle, one axis after the other.
        let (mut enters, mut leaves) = (0.0_f32, 1.0_f32);
        for (start, end, low, high) in [(from.0, to.0, rect.x, rect.right()), (from.1, to.1, rect.y, rect.bottom())] {
            let step = if (end - start).abs() < 0.001 { 0.001 } else { end - start };
            let (one, other) = ((low - start) / step, (high - start) / step);
            (enters, leaves) = (enters.max(one.min(other)), leaves.min(one.max(other)));
        }
        enters < leaves
    })
}

/// Gives each arrow the best wording for which there is a free place beside it.
pub fn place(picture: &mut Picture) {
    for index in 0..picture.edges.len() {
        let edge = &picture.edges[index];
        let found = edge.words.iter().find_map(|words| {
            let wide = words.lines().map(|line| width(line, SMALL)).fold(0.0, f32::max);
            let size = (wide, LINE * words.lines().count() as f32);
            let mut places = legs(&edge.points).flat_map(|leg| beside(leg, size, picture.width / 2.0));
            places.find(|rect| is_free(picture, *rect)).map(|rect| (*words, rect))
        });
        picture.edges[index].label = found;
    }
}

/// Places for a label beside a line: near its middle first, and first on the side that faces away from `middle`.
fn beside((from, to): (Point, Point), (w, h): Point, middle: f32) -> Vec<Rect> {
    let length = distance(from, to).max(1.0);
    let mut normal = ((to.1 - from.1) / length, (from.0 - to.0) / length);
    let is_level = normal.0.abs() < 0.1;
    if if is_level { normal.1 > 0.0 } else { (normal.0 > 0.0) != (from.0 > middle) } {
        normal = (-normal.0, -normal.1);
    }
    let away = normal.0.abs() * w / 2.0 + normal.1.abs() * h / 2.0 + if is_level { 3.0 } else { ASIDE };
    let mut places = Vec::new();
    for side in [away, -away] {
        // A line is at most a few hundred steps long.
        for step in 0..=(length / 2.0) as u16 {
            let shift = f32::from(step.div_ceil(2)) * if step % 2 == 0 { 2.0 } else { -2.0 };
            let (x, y) = towards(from, to, length / 2.0 + shift);
            places.push(Rect::centered((x + normal.0 * side, y + normal.1 * side), w, h));
        }
    }
    places
}

fn is_free(picture: &Picture, rect: Rect) -> bool {
    let wider = Rect { x: rect.x - 3.0, w: rect.w + 6.0, ..rect };
    let cuts = |frame: Rect| frame.overlaps(wider) && !frame.contains(wider);
    let hits_component = picture.placed.iter().any(|placed| match placed.look {
        Look::Node(title) => cuts(placed.rect) || title.overlaps(rect),
        Look::Holder(head) => placed.rect.overlaps(wider) || head.overlaps(wider),
        Look::Minor => placed.rect.inset(-5.0).overlaps(wider),
        _ => placed.rect.overlaps(wider),
    });
    let hits_arrow = || {
        // Two labels that nearly touch read as one.
        let hits_label =
            |(_, label): (_, Rect)| label.overlaps(Rect { y: rect.y - ASIDE, h: rect.h + 2.0 * ASIDE, ..wider });
        picture.edges.iter().any(|edge| crosses(&edge.points, wider) || edge.label.is_some_and(hits_label))
    };
    let hits_caption =
        |(_, (x, y), words): &(&str, Point, &str)| Rect::new(*x, y - SMALL, width(words, STRONG), LINE).overlaps(wider);
    Rect::new(0.0, 0.0, picture.width, picture.height).contains(rect)
        && !hits_component
        && !picture.frames.iter().any(|(_, frame)| cuts(*frame))
        && !picture.rooms.iter().any(|room| room.pods.h > 0.0 && room.pods.overlaps(wider))
        && !picture.margin.is_some_and(|margin| margin.overlaps(wider))
        && !picture.captions.iter().any(hits_caption)
        && !hits_arrow()
}

/// The width of a letter in the name of a member.
const LETTER: f32 = 7.9;

/// Truncates a text to `letters` characters, including an ellipsis.
pub fn cut(text: &str, letters: usize) -> String {
    let mut shown: String = text.chars().take(letters).collect();
    if shown.len() < text.len() {
        shown.pop();
        shown.push('…');
    }
    shown
}

/// The number of letters that fit. The accessible name is never truncated.
pub fn letters(room: f32) -> usize {
    // A card has room for a few dozen letters.
    (room / LETTER) as usize
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_label_avoids_components_and_gets_shorter_if_it_has_to() {
        let label = |walls: &[f32]| {
            let mut picture = Picture { width: 400.0, height: 100.0, ..Picture::default() };
            walls.iter().for_each(|x| picture.put(&"wall".into(), "", "", Look::Chip, Rect::new(*x, 0.0, 10.0, 100.0)));
            picture.arrow(
                &"a".into(),
                &"b".into(),
                &["stores all objects", "stores"],
                vec![(150.0, 10.0), (150.0, 90.0)],
            );
            place(&mut picture);
            picture.edges[0].label.map(|(words, rect)| (words, rect.x > 150.0))
        };
        assert_eq!(label(&[]), Some(("stores all objects", false)));
        assert_eq!(label(&[120.0]), Some(("stores all objects", true)));
        assert_eq!(label(&[120.0, 200.0]), Some(("stores", true)));
        assert_eq!(label(&[120.0, 170.0]), None);
    }

    #[test]
    fn a_text_is_truncated_to_its_room() {
        assert_eq!(fit("Running", SMALL, 60.0), "Running");
        assert_eq!(fit("CrashLoopBackOff", SMALL, 60.0), "CrashL…");
    }

    #[test]
    fn a_text_breaks_between_words() {
        let cause = "no node has 64 CPUs free";
        assert_eq!(wrap(cause, SMALL, 100.0, 2), ["no node has 64", "CPUs free"]);
        assert_eq!(wrap(cause, SMALL, 200.0, 2), [cause]);
        assert!(wrap(cause, SMALL, 100.0, 1)[0].ends_with('…'));
    }

    #[test]
    fn long_names_are_truncated() {
        assert_eq!(cut("etcd-0", letters(60.0)), "etcd-0");
        assert_eq!(cut("controlplane", letters(60.0)), "contro…");
        assert_eq!(cut("etcd controlplane", letters(136.0)), "etcd controlplane");
    }
}
