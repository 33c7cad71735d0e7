//! Rules for the stylesheets.

use super::{read, short_path, sources};
use anyhow::Result;

/// The values that a size of text may have: a token of `style/tokens.css`, or that of the parent.
const SIZES: [&str; 6] =
    ["var(--text-xs)", "var(--text-s)", "var(--text-m)", "var(--text-l)", "var(--text-xl)", "inherit"];

/// With `:has()` in a stylesheet, Chromium restyles much of the page after every inserted or removed element.
pub fn no_parent_selector() -> Result<Vec<String>> {
    offences(has_parent_selector, "set a class on the ancestor, or select a sibling")
}

pub fn five_sizes() -> Result<Vec<String>> {
    offences(has_own_size, "use one of the sizes from --text-xs to --text-xl")
}

/// The lines of all stylesheets that break a rule, each with the advice.
fn offences(is_broken_by: fn(&str) -> bool, advice: &str) -> Result<Vec<String>> {
    let mut offences = Vec::new();
    for path in sources(&["css"])? {
        let css = read(&path)?;
        let lines = (1..).zip(css.lines()).filter(|(_, line)| is_broken_by(line));
        offences.extend(lines.map(|(number, _)| format!("{}:{number}: {advice}", short_path(&path))));
    }
    Ok(offences)
}

/// A comment can name the selector with empty parentheses.
fn has_parent_selector(line: &str) -> bool {
    line.replace(":has()", "").contains(":has(")
}

fn has_own_size(line: &str) -> bool {
    let mut declarations = line.split(['{', ';', '}']).filter_map(|declaration| declaration.split_once(':'));
    declarations.any(|(property, value)| match property.trim() {
        "font-size" => !SIZES.contains(&value.trim_end_matches("!important").trim()),
        "font" => !value.split([' ', '/']).any(|word| SIZES.contains(&word)),
        _ => false,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_parent_selector_is_found_and_a_comment_is_not() {
        assert!(has_parent_selector("li:has(> a) { margin: 0; }"));
        assert!(!has_parent_selector("/* No `:has()`. */"));
    }

    #[test]
    fn only_the_tokens_are_sizes() {
        for own in ["font-size: 14px", "font-size: calc(2 * var(--text-s))", "font: 600 0.8em/1.5 var(--mono)"] {
            assert!(has_own_size(&format!("a:hover {{ margin: 0; {own}; }}")), "{own}");
        }
        for token in ["font-size: var(--text-s)", "font: inherit", "font: 600 var(--text-xs)/1.5 var(--mono)"] {
            assert!(!has_own_size(&format!("a:hover {{ margin: 0; {token}; }}")), "{token}");
        }
    }
}
