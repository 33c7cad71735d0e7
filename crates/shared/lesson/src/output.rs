//! Compares the output that a page shows with the one that its commands print.

use calendar::micros::SECOND;

/// How long a block may run before a reader would think that it hangs.
pub const BLOCK_LIMIT: u64 = 60 * SECOND;
/// How long to collect output after the prompt has returned, because background programs may still print.
pub const AFTERMATH: u64 = SECOND;

/// Compares line by line with `same`. A line with only `…` stands for any number of lines. Trailing spaces are ignored.
pub fn fits(shown: &str, printed: &str, same: &dyn Fn(&str, &str) -> bool) -> bool {
    let [shown, printed] = [shown, printed].map(|text| text.trim_end().lines().map(str::trim_end).collect::<Vec<_>>());
    wildcard(&shown, &printed, |line| *line == "…", |shown, printed| same(shown, printed))
}

/// Whether two lines are the same, where `…` in the first stands for any characters.
pub fn line_fits(shown: &str, printed: &str) -> bool {
    let [shown, printed] = [shown, printed].map(|line| line.chars().collect::<Vec<_>>());
    wildcard(&shown, &printed, |c| *c == '…', |a, b| a == b)
}

/// Matches a pattern in which some elements stand for any number of elements. Backtracking to the last such element is
/// sufficient, so the time is bounded by the product of the lengths.
fn wildcard<T>(pattern: &[T], text: &[T], any: impl Fn(&T) -> bool, same: impl Fn(&T, &T) -> bool) -> bool {
    let (mut p, mut t) = (0, 0);
    let mut retry: Option<(usize, usize)> = None;
    while t < text.len() {
        if pattern.get(p).is_some_and(&any) {
            retry = Some((p, t));
            p += 1;
        } else if pattern.get(p).is_some_and(|x| same(x, &text[t])) {
            p += 1;
            t += 1;
        } else if let Some((star, from)) = retry {
            retry = Some((star, from + 1));
            p = star + 1;
            t = from + 1;
        } else {
            return false;
        }
    }
    pattern[p..].iter().all(any)
}
