//! Go's parser accepts some forms that YAML 1.2 forbids. They are rewritten where the parser used here stops.

/// The text without the problem that the parser reports at a line, from one, and a column, from zero. `None` if Go
/// refuses it, too.
pub(crate) fn repaired(text: &str, problem: &str, line: usize, column: usize) -> Option<String> {
    let start: usize = text.split_inclusive('\n').take(line.checked_sub(1)?).map(str::len).sum();
    let (before, rest) = text.split_at(start);
    let (own, after) = rest.split_at(rest.find('\n').unwrap_or(rest.len()));
    let fixed = if problem == "invalid indentation in quoted scalar" {
        // The position is that of the opening quote.
        let (at, quote) = own.char_indices().nth(column)?;
        let end = start + at + 1 + closing(rest.get(at + 1..)?, quote)?;
        let indented = text[start + at..end].replace('\n', &format!("\n{:1$}", "", column + 1));
        return Some([&text[..start + at], &indented, &text[end..]].concat());
    } else if problem.starts_with("invalid indentation") {
        // Inside of brackets, indentation has no meaning.
        let depth = before.lines().map(|line| line.len() - line.trim_start_matches([' ', '-']).len()).max()?;
        format!("{:1$}{own}", "", depth.min(256) + 1)
    } else if problem.starts_with("comments must be separated") {
        let (at, _) = own.char_indices().skip(column).find(|(_, letter)| *letter == '#')?;
        [&own[..at], " ", &own[at..]].concat()
    } else {
        return None;
    };
    (fixed != own).then(|| [before, &fixed, after].concat())
}

/// Where a quoted text ends.
fn closing(text: &str, quote: char) -> Option<usize> {
    let mut letters = text.char_indices();
    while let Some((at, letter)) = letters.next() {
        let is_escape =
            if quote == '"' { letter == '\\' } else { letter == quote && text[at + 1..].starts_with(quote) };
        if is_escape {
            letters.next();
        } else if letter == quote {
            return Some(at);
        }
    }
    None
}
