//! Mistakes in the text of a line: quotes, placeholders, and what comes along when you copy from a web page.

use crate::case::Case;
use crate::finding::{Finding, is_among, say};
use crate::search::Search;
use crate::source::{commands, quote, replaced};
use shell::record::{Line, Stage};
use shell::{Awaits, TokenKind};

const DASHES: [char; 5] = ['–', '—', '−', '‐', '‑'];
const CURLY_QUOTES: [char; 5] = ['“', '”', '„', '‘', '’'];
const NO_BREAK_SPACE: char = '\u{a0}';
const WIDE_SPACE: char = '\u{3000}';
const ZERO_WIDTH_SPACE: char = '\u{200b}';

pub fn explain(search: &Search<'_>, line: &Line) -> Option<Finding> {
    let text = line.text.as_str();
    if let Some(finding) = typography(search, text, line.stage() == Stage::Ended(0)) {
        return Some(finding);
    }
    if matches!(line.stage(), Stage::Ended(0) | Stage::Running) {
        return redirection_for_pipe(search, text);
    }
    copied_prompt(search, text)
        .or_else(|| placeholder(text))
        .or_else(|| syntax_error(search, line))
        .or_else(|| redirection_for_pipe(search, text))
}

/// What came along when you copied a command into a script or a function.
pub fn in_caller(case: &Case<'_>) -> Option<Finding> {
    if case.is_in_line() {
        return None;
    }

    let prompt = || copied_prompt(case.search, &case.text).filter(|_| case.has_failed());
    typography(case.search, &case.text, case.has_succeeded()).or_else(prompt)
}

fn copied_prompt(search: &Search<'_>, text: &str) -> Option<Finding> {
    let end = ["$ ", "# ", "% ", "> ", "❯ "].iter().filter_map(|sign| Some(text.find(sign)? + sign.len() - 1)).min()?;
    let prompt = text[..end].trim_start();
    let first = prompt.split([' ', ':']).next()?;
    let is_host = first.contains('@') || search.evidence.nodes.iter().any(|node| node == first);
    if prompt.chars().count() > 1 && !is_host || prompt == "#" {
        return None;
    }

    let finding =
        say!("`{prompt}` is the prompt from the page that you copied, not a part of the command. Leave it out.");
    Some(search.offer(finding.at_span(0..end), text[end..].trim_start().to_owned()))
}

fn placeholder(text: &str) -> Option<Finding> {
    shell::tokens(text).iter().filter(|token| token.kind == TokenKind::Operator("<")).find_map(|token| {
        let (name, _) = text[token.span.end..].split_once('>')?;
        let is_name = name.starts_with(char::is_alphabetic)
            && name.ends_with(char::is_alphabetic)
            && name.chars().all(|c| c.is_alphanumeric() || "-_ ".contains(c));
        let finding = say!(
            "`<{name}>` is a placeholder: replace it with your own value, without the angle brackets. The shell reads \
             `<` and `>` as redirections."
        );
        is_name.then(|| finding.at_span(token.span.start..token.span.end + name.len() + 1))
    })
}

fn typography(search: &Search<'_>, text: &str, has_succeeded: bool) -> Option<Finding> {
    let words = commands(text).concat();
    let unquoted = || {
        words.iter().map(|word| (word.span.clone(), &text[word.span.clone()])).filter(|(_, word)| {
            let special = word.find(|c: char| !c.is_ascii());
            special.is_some_and(|index| !word[..index].contains(['\'', '"']))
        })
    };

    let opens_quote = |word: &str| word.split('=').any(|part| part.starts_with(CURLY_QUOTES));
    if let Some((span, _)) = unquoted().find(|(_, word)| opens_quote(word)) {
        let finding = say!(
            "These are curly quotes, which the shell treats like letters. Only the straight quotes `'` and `\"` hold \
             words together."
        );
        return Some(search.offer(finding.at_span(span), text.replace(['“', '”', '„'], "\"").replace(['‘', '’'], "'")));
    }
    if let Some((span, _)) = unquoted().find(|(_, word)| word.contains(NO_BREAK_SPACE)) {
        let finding = say!(
            "This line has a non-breaking space, probably from a web page. It looks like a space, but does not \
             separate words."
        );
        return Some(search.offer(finding.at_span(span), text.replace(NO_BREAK_SPACE, " ")));
    }
    // Between two Japanese words, it is a part of the text.
    let is_separator = |word: &str| {
        let is_letter = |c: char| !c.is_ascii();
        word.match_indices(WIDE_SPACE)
            .any(|(at, space)| !word[..at].ends_with(is_letter) || !word[at + space.len()..].starts_with(is_letter))
    };
    if let Some((span, _)) = unquoted().find(|(_, word)| is_separator(word)) {
        let finding = say!(
            "This line has a wide space, as an input method for Japanese or Chinese types it. Only an ordinary space \
             separates words."
        );
        return Some(search.offer(finding.at_span(span), text.replace(WIDE_SPACE, " ")));
    }
    if let Some((span, _)) = unquoted().find(|(_, word)| word.contains(ZERO_WIDTH_SPACE)) {
        let finding = say!(
            "This line has a zero-width space, probably from a web page. You cannot see it, but it is a part of its word."
        );
        return Some(search.offer(finding.at_span(span), text.replace(ZERO_WIDTH_SPACE, "")));
    }

    let mut corrected = text.to_owned();
    let mut first = None;
    for (span, word) in unquoted().rev().filter(|(_, word)| word.trim_start_matches('-').starts_with(DASHES)) {
        let word = word.replace(DASHES, "-");
        let option = word.trim_start_matches('-');
        if option.is_empty() && has_succeeded {
            continue;
        }
        let is_short = matches!(option.split('=').next()?.len(), 1 | 2) && option != "rm" && !option.starts_with("as");
        corrected.replace_range(span.clone(), &format!("{}{option}", if is_short { "-" } else { "--" }));
        first = Some(span);
    }
    let span = first?;
    let finding = say!(
        "`{}` begins with a typographic dash, so it is not a flag. Flags begin with plain hyphens: `-` or `--`.",
        &text[span.clone()]
    );
    Some(search.offer(finding.at_span(span), corrected))
}

fn syntax_error(search: &Search<'_>, line: &Line) -> Option<Finding> {
    let text = line.text.as_str();
    let error = shell::syntax_error(text)?;
    let is_waiting = line.stage() == Stage::Incomplete;
    let way_out = if is_waiting { " The shell waits for the rest: press Ctrl-C to start over." } else { "" };

    match error.awaits {
        Some(Awaits::Delimiter(delimiter, _)) => text.lines().any(|line| line.trim() == delimiter).then(|| {
            say!(
                "`{delimiter}` only ends the here-document if it is alone on its line, without spaces around it. Type \
                 it again that way."
            )
        }),
        // You are writing several lines on purpose.
        _ if is_waiting
            && (text.contains('\n')
                || text.ends_with(['\\', '{', '('])
                || text.ends_with(" '")
                || text.ends_with(" \"")) =>
        {
            None
        }
        Some(Awaits::Char(mark)) => Some(open_quote(search, text, mark, way_out)),
        None if error.incomplete && text.trim_end().ends_with(['|', '&', '\\']) => {
            Some(say!("The line ends with `{}`, so something has to follow.{way_out}", text.split_whitespace().last()?))
        }
        None => keywords(search, text, is_waiting, way_out).or_else(|| parentheses(search, text, way_out)),
    }
}

fn open_quote(search: &Search<'_>, text: &str, mark: char, way_out: &str) -> Finding {
    let end_of_tokens = shell::tokens(text).last().map_or(0, |token| token.span.end);
    let rest = text[end_of_tokens..].trim_start();
    let span = text.len() - rest.len()..text.len();
    let is_apostrophe = mark == '\''
        && text
            .split('\'')
            .zip(text.split('\'').skip(1))
            .any(|(before, after)| before.ends_with(char::is_alphabetic) && after.starts_with(char::is_alphabetic));

    if is_apostrophe {
        let finding = say!(
            "The shell reads the apostrophe as a quote, so one quote is never closed; put such a text in double \
             quotes.{way_out}"
        )
        .at_span(span.clone());
        return if rest.ends_with('\'') {
            finding
        } else {
            search.offer(finding, replaced(text, span, &format!("\"{rest}\"")))
        };
    }

    let name = if mark == '`' { "backtick".to_owned() } else { format!("quote `{mark}`") };
    let finding = say!("The {name} is opened, but never closed.{way_out}").at_span(span.clone());
    if rest.ends_with(mark) {
        return finding;
    }
    let end = span.start + [" -", " |", " >"].iter().filter_map(|next| rest.find(next)).min().unwrap_or(rest.len());
    // The other kind of quote may have been meant to close it.
    let other = if mark == '"' { '\'' } else { '"' };
    let is_mismatched = text[..end].ends_with(other) && rest.matches(other).count() % 2 == 1;
    search.offer(finding, replaced(text, end - usize::from(is_mismatched)..end, &mark.to_string()))
}

fn keywords(search: &Search<'_>, text: &str, is_waiting: bool, way_out: &str) -> Option<Finding> {
    let words = commands(text).concat();
    let find = |keyword: &str| words.iter().find(|word| &text[word.span.clone()] == keyword);
    let (first, middle, last) =
        [("for", "do", "done"), ("while", "do", "done"), ("until", "do", "done"), ("if", "then", "fi")]
            .into_iter()
            .find(|(first, ..)| find(first).is_some())?;
    if is_waiting && find(last).is_none() {
        return None;
    }

    let form = format!("The form is `{first} …; {middle} …; {last}`.{way_out}");
    let mut corrected = text.to_owned();
    let mut problem = None;
    for keyword in [last, middle] {
        match find(keyword).map(|word| text[..word.span.start].trim_end_matches(' ')) {
            None if keyword == last => {
                corrected = format!("{}; {last}", text.trim_end_matches([';', ' ']));
                problem = Some(say!("`{last}` is missing. {form}"));
            }
            None => return Some(say!("`{middle}` is missing. {form}")),
            Some(before) if !before.ends_with([';', '\n', '&']) && corrected.is_char_boundary(before.len()) => {
                corrected.insert(before.len(), ';');
                problem = Some(say!("A semicolon is missing before `{keyword}`. {form}"));
            }
            Some(_) => {}
        }
    }
    Some(search.offer(problem?, corrected))
}

fn parentheses(search: &Search<'_>, text: &str, way_out: &str) -> Option<Finding> {
    if text.matches('(').count() > text.matches(')').count() {
        return Some(say!("A parenthesis is opened, but never closed.{way_out}"));
    }

    let open = shell::tokens(text).into_iter().find(|token| token.kind == TokenKind::Operator("("))?.span.start;
    let close = open + text[open..].find(')')?;
    // A label selector such as `env in (a,b)` begins two words earlier.
    let before =
        [" in ", " notin "].iter().find_map(|operator| text[..open].strip_suffix(operator)).unwrap_or(&text[..open]);
    let span = before.rfind(' ')? + 1..text[close..].find(' ').map_or(text.len(), |index| close + index);

    let finding = say!(
        "Parentheses have a meaning of their own in the shell. Put an argument that contains them in single quotes."
    );
    Some(search.offer(finding.at_span(span.clone()), replaced(text, span.clone(), &quote(&text[span]))))
}

/// The programs that usually follow a pipe.
const FILTERS: &str = "awk base64 grep head jq less sort tail wc yq";

fn redirection_for_pipe(search: &Search<'_>, text: &str) -> Option<Finding> {
    let tokens = shell::tokens(text);
    let pair = tokens
        .windows(2)
        .find(|pair| pair[0].kind == TokenKind::Operator(">") && is_among(&text[pair[1].span.clone()], FILTERS))?;
    let finding = say!(
        "`>` writes the output to a file called `{}`. To pass it to that program, use the pipe `|`.",
        &text[pair[1].span.clone()]
    );
    search.confirm(finding.at_span(pair[0].span.clone()), replaced(text, pair[0].span.clone(), "|"))
}

pub fn missing_pipe(case: &Case<'_>) -> Option<Finding> {
    if !case.has_failed()
        || !is_among(case.program(), "kubectl etcdctl helm cat ps crictl journalctl")
        || case.args.has("exec")
        || case.args.has("--")
    {
        return None;
    }

    let text = &case.text;
    let word = case.source.words.iter().skip(2).find(|word| is_among(&text[word.span.clone()], FILTERS))?;
    let filter = &text[word.span.clone()];
    let finding = say!(
        "`{filter}` is a program of its own. Put the pipe `|` before it, or `{}` reads it as an argument.",
        case.program()
    );
    case.search.confirm(finding.at(filter), replaced(text, word.span.clone(), &format!("| {filter}")))
}

pub fn broken_continuation(case: &Case<'_>) -> Option<Finding> {
    let text = &case.text;
    let word = case.source.words.iter().find(|word| text[word.span.clone()].starts_with("\\ "))?;
    let finding = say!(
        "A backslash only continues a command if it is the last character of its line. Before a space, it makes that \
         space a part of an argument."
    );
    Some(case.search.offer(finding.at_span(word.span.clone()), text.replace(" \\ ", " ")))
}
