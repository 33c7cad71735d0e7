//! Keeps flags on one line. Browsers break a line after a hyphen, and a reader would type a space there.

use crate::html::escape;

/// The most characters of a flag that stay together, because they have to fit a phone.
const FLAG_MAX: usize = 30;

/// Splits a text at its flags, and says of each piece whether it is one.
pub fn pieces(text: &str) -> Vec<(&str, bool)> {
    let mut all = Vec::new();
    let mut end = 0;
    for (start, _) in text.match_indices('-') {
        if start == 0 || text[..start].ends_with([' ', '`', '"', '\'']) {
            let name = text[start..].bytes().take_while(|byte| byte.is_ascii_alphanumeric() || *byte == b'-');
            all.push((&text[end..start], false));
            end = start + name.take(FLAG_MAX).count();
            all.push((&text[start..end], true));
        }
    }
    all.push((&text[end..], false));
    all
}

/// The content of a `<code>` within a sentence, with a `<span>` around each flag.
pub fn to_html(code: &str) -> String {
    let piece = |(text, is_flag)| if is_flag { format!("<span>{text}</span>") } else { escape(text) };
    pieces(code).into_iter().map(piece).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_name_of_a_flag_stays_together() {
        for (code, expected) in [
            ("--prefix", "<span>--prefix</span>"),
            ("scale web-1 --replicas=4", "scale web-1 <span>--replicas</span>=4"),
            ("with `--v=2` -é -<b>", "with `<span>--v</span>=2` <span>-</span>é <span>-</span>&lt;b&gt;"),
            ("--watch-progress-notify-interval", "<span>--watch-progress-notify-interv</span>al"),
        ] {
            assert_eq!(to_html(code), expected);
        }
    }
}
