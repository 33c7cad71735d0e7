//! Finds in an output what the text of a step quotes from it.

use super::text::cells;
use std::ops::Range;

/// The bytes of a line that have a quote, unless it is only a part of a longer word or number there.
pub fn place_of(quote: &str, line: &str) -> Option<Range<usize>> {
    if quote.trim().is_empty() {
        return None;
    }

    let is_joined =
        |left: &str, right: &str| left.ends_with(char::is_alphanumeric) && right.starts_with(char::is_alphanumeric);
    let mut places = line.match_indices(quote).map(|(start, _)| start..start + quote.len());
    places.find(|place| !is_joined(&line[..place.start], quote) && !is_joined(quote, &line[place.end..]))
}

/// The bytes of the first column in the row of a table, which says whose row it is.
pub fn first_column(row: &str) -> Option<Range<usize>> {
    let border = match row.chars().next()? {
        border @ ('|' | '+') => border,
        _ => return Some(0..cells(row)?.first()?.len()),
    };
    let (end, _) = row.match_indices(border).nth(1)?;
    Some(0..end + 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quote_is_not_the_middle_of_a_word() {
        assert_eq!(place_of("2379", "32379 2379"), Some(6..10));
        assert_eq!(place_of("size_in_bytes", "db_size_in_bytes 2"), Some(3..16));
        assert_eq!(place_of("true", "untrue"), None);
        assert_eq!(place_of("", "anything"), None);
    }

    #[test]
    fn the_first_column_is_equally_wide_in_all_rows() {
        for row in ["+-----+--+", "| a+b | c |", "NAME   READY  AGE", "web    1/1    3s"] {
            assert_eq!(first_column(row), Some(0..7), "{row}");
        }
    }
}
