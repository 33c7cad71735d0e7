//! The beginning of a file that is too large for the picture beside a lesson.

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Excerpt {
    pub lines: Vec<String>,
    /// The number of lines after them.
    pub more: usize,
}

impl Excerpt {
    /// `None` if the editor shows the text without scrolling. In an excerpt, long lines wrap, and a button takes a row.
    pub fn of(text: &str, columns: usize, rows: usize) -> Option<Self> {
        let height = |line: &str| line.chars().count().div_ceil(columns.max(1)).max(1);
        if text.split('\n').count() <= rows && text.lines().all(|line| height(line) == 1) {
            return None;
        }

        let mut lines = Vec::new();
        let mut used = 1;
        for line in text.lines() {
            used += height(line);
            if used > rows {
                break;
            }
            lines.push(line.to_owned());
        }
        Some(Self { more: text.lines().count() - lines.len(), lines })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_folds_once_it_is_too_high_or_too_wide() {
        let counts = |text| Excerpt::of(text, 4, 4).map(|excerpt| (excerpt.lines.len(), excerpt.more));

        assert_eq!(counts("a\nb\ncccc\n"), None);
        assert_eq!(counts("a\nb\nc\nd\ne\n"), Some((3, 2)));
        assert_eq!(counts("aaaaa\nb\nc"), Some((2, 1)));
    }
}
