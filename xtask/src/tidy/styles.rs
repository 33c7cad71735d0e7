//! Rules for the stylesheets.

use super::{read, short_path, sources};
use anyhow::Result;

/// With `:has()` in a stylesheet, Chromium restyles much of the page after every inserted or removed element.
pub fn no_parent_selector() -> Result<Vec<String>> {
    let mut offences = Vec::new();
    for path in sources(&["css"])? {
        let offence = |line| format!("{}:{line}: set a class on the ancestor, or select a sibling", short_path(&path));
        offences.extend(lines_with_has(&read(&path)?).map(offence));
    }
    Ok(offences)
}

/// A comment can name the selector with empty parentheses.
fn lines_with_has(css: &str) -> impl Iterator<Item = usize> {
    (1..).zip(css.lines()).filter(|(_, line)| line.replace(":has()", "").contains(":has(")).map(|(number, _)| number)
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_rule_is_found_and_a_comment_is_not() {
        let found: Vec<_> = super::lines_with_has("/* No `:has()`. */\nli:has(> a) { margin: 0; }").collect();
        assert_eq!(found, [2]);
    }
}
