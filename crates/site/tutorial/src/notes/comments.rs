//! Removes what the author of a note has written for nobody else: its comments outside of code.

use super::header::Header;
use crate::{blocks, markdown};
use std::ops::Range;

/// How often a text is read again. A comment with half a fence changes what is code below it.
const PASSES_MAX: usize = 4;

/// The marks around a comment.
struct Syntax {
    open: &'static str,
    close: &'static str,
}

/// Those of HTML, Obsidian, MDX and Jekyll.
const SYNTAXES: [Syntax; 4] = [
    Syntax { open: "<!--", close: "-->" },
    Syntax { open: "%%", close: "%%" },
    Syntax { open: "{/*", close: "*/}" },
    Syntax { open: "{% comment %}", close: "{% endcomment %}" },
];

/// A note with Unix line endings, without its comments. Instructions for Kubarium stay, because its buttons follow them.
pub fn without_comments(text: &str) -> String {
    let body = Header::split(text).filter(|(header, _)| header.has_keys()).map_or(text, |(_, body)| body);
    let header = &text[..text.len() - body.len()];
    let lines = header.split_inclusive('\n');
    let header: String = lines.map(|line| if line.trim_start().starts_with('#') { "\n" } else { line }).collect();

    let mut body = body.to_owned();
    for _ in 0..PASSES_MAX {
        let comments = find(&body);
        if comments.is_empty() {
            break;
        }
        body = without(&body, &comments);
    }
    header + &body
}

fn without(text: &str, ranges: &[Range<usize>]) -> String {
    let mut kept = String::new();
    let mut position = 0;
    for range in ranges {
        kept += &text[position..range.start];
        position = range.end;
        // Where it leaves an empty line anyway, more of them keep the numbers of the lines below it for the warnings.
        if (kept.is_empty() || kept.ends_with('\n')) && text[position..].starts_with('\n') {
            kept.extend(text[range.clone()].matches('\n'));
        }
    }
    kept + &text[position..]
}

/// The bytes of the comments, in order.
fn find(text: &str) -> Vec<Range<usize>> {
    let mut candidates = link_comments(text);
    for syntax in &SYNTAXES {
        candidates.extend(syntax.candidates(text));
    }
    if candidates.is_empty() {
        return candidates;
    }
    candidates.sort_by_key(|candidate| candidate.start);

    let code = markdown::code_ranges(text);
    let mut comments = Vec::new();
    let mut position = 0;
    for candidate in candidates {
        let next_code = code.get(code.partition_point(|range| range.end <= candidate.start));
        if candidate.start < position || next_code.is_some_and(|range| range.start <= candidate.start) {
            continue;
        }
        position = candidate.end;
        if text[candidate.clone()].strip_prefix("<!--").and_then(blocks::instruction).is_none() {
            comments.push(candidate);
        }
    }
    comments
}

/// The definitions of links that lead nowhere, such as `[//]: # (text)`, which are the comments of plain Markdown.
fn link_comments(text: &str) -> Vec<Range<usize>> {
    let mut comments = Vec::new();
    let mut start = 0;
    for line in text.split('\n') {
        let definition = line.strip_prefix('[').and_then(|rest| rest.split_once("]:"));
        let target = definition.and_then(|(_, rest)| rest.split_whitespace().next());
        if matches!(target, Some("#" | "<>")) {
            comments.push(start..start + line.len());
        }
        start += line.len() + 1;
    }
    comments
}

impl Syntax {
    /// The comment that each of its opening marks would begin, unless that mark is in code or in another comment.
    fn candidates(&self, text: &str) -> Vec<Range<usize>> {
        let places = |mark: &str| text.match_indices(mark).map(|(at, _)| at).collect::<Vec<usize>>();
        let opens = places(self.open);
        if opens.is_empty() {
            return Vec::new();
        }
        let (closes, line_ends) = (places(self.close), places("\n"));

        let mut candidates = Vec::new();
        for start in opens {
            let before = &text[..start];
            let close = closes.get(closes.partition_point(|close| *close < start + self.open.len()));
            let line_end = line_ends.get(line_ends.partition_point(|end| *end < start)).unwrap_or(&usize::MAX);
            let begins_line = before.trim_end_matches([' ', '\t']).chars().next_back().is_none_or(|last| last == '\n');
            let is_in_expansion = before.trim_end_matches(|c: char| c.is_alphanumeric() || c == '_').ends_with("${");
            // In `100%%`, the signs belong to a word.
            let is_in_word = self.open == self.close && !begins_line && !before.ends_with(char::is_whitespace);

            match close {
                _ if before.ends_with('\\') || is_in_expansion => {}
                Some(close) if is_in_word && close > line_end => {}
                Some(close) => candidates.push(start..close + self.close.len()),
                None if begins_line => candidates.push(start..text.len()),
                None => {}
            }
        }
        candidates
    }
}

#[cfg(test)]
mod tests {
    use super::without_comments;

    #[test]
    fn comments_go() {
        for (text, expected) in [
            ("a <!-- b --> c %% d %% e {/* f */} g%%h%%", "a  c  e  g"),
            ("a\n\n%%\nb\n\n```sh\nc\n```\n%%\nd", "a\n\n\n\n\n\n\n\n\nd"),
            ("%%\n```\n%%\n\na <!-- b -->", "\n\n\n\na "),
            ("!!! note\n\n    `ü` <!-- b --> `%%`\n", "!!! note\n\n    `ü`  `%%`\n"),
            ("<div>\n    <!-- b -->\n</div>", "<div>\n    \n</div>"),
            ("- a ` <!-- b -->\n- c `", "- a ` \n- c `"),
            ("a\n\n[//]: # (b)\n{% comment %}c{% endcomment %}", "a\n\n\n"),
            ("---\n# b\ntitle: a\n---\n# c", "---\n\ntitle: a\n---\n# c"),
            ("a\n\n<!-- b\n\nc", "a\n\n"),
        ] {
            assert_eq!(without_comments(text), expected);
        }
    }

    #[test]
    fn code_and_instructions_stay() {
        for text in [
            "`<!-- a -->` and ``%% b %%``",
            "```html\n<!-- a -->\n%% b %%\n```",
            "> [!NOTE]\n> ```\n> {/* a */}\n> ```",
            "a\n\n    printf '%% %%'",
            "Use ${a%%.*} here,\nand ${b%%/*} there. \\<!-- a --> 5 %% 2",
            "<!-- kubarium: file a.yaml -->",
        ] {
            assert_eq!(without_comments(text), text);
        }
    }
}
