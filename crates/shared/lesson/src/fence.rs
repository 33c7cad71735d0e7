//! The fenced blocks `run`, `live` and `quiz`.

use crate::block::{Choice, Inline, Live, Prediction, Quiz, Run};
use crate::error::ParseError;
use crate::step::parse::{Markdown, split_other_case};
use fnv1a::Fnv32;
use protocol::{Nodes, Subject};

/// Parses the text of a `run` fence, which begins at line `line` of the file: commands, then a line `---` and their
/// expected output, then a line `--- clean up` and more commands. A line `predict:` can come first, and its section
/// `again` last.
pub(crate) fn run(
    text: &str,
    line: u32,
    kubernetes: Option<Nodes>,
    markdown: &mut Markdown<'_>,
) -> Result<Run, ParseError> {
    let (prediction, text, line) = match text.strip_prefix("predict:").and_then(|rest| rest.split_once('\n')) {
        Some((words, text)) => {
            let (text, again) = split_other_case(text, line + 1, markdown)?;
            (Some(Prediction { again, ..prediction(words, line)? }), text, line + 1)
        }
        None => (None, text, line),
    };
    let (text, clean_up) = match text.split_once("\n--- clean up\n") {
        Some((text, commands)) => (text, Some(commands.trim().to_owned())),
        None => (text, None),
    };
    if clean_up.as_deref() == Some("") {
        return Err(ParseError::new(line, "nothing follows `--- clean up`: leave the line out, or add commands"));
    }
    let mut script = String::new();
    let mut expect: Option<String> = None;
    for l in text.lines() {
        match &mut expect {
            None if l.trim_end() == "---" => expect = Some(String::new()),
            None => push_line(&mut script, l),
            Some(out) => push_line(out, l),
        }
    }
    let script = script.trim_end().to_string();
    if script.trim().is_empty() {
        return Err(ParseError::new(line, "a `run` block needs at least one command"));
    }
    let expect = expect.map(|e| e.trim_end().to_string());
    if expect.as_deref() == Some("") {
        return Err(ParseError::new(line, "nothing follows `---`: leave the line out, or say what is printed"));
    }
    if prediction.is_some() && expect.is_none() {
        return Err(ParseError::new(line, "a block with `predict:` needs its output after `---`"));
    }
    Ok(Run { line, script, expect, kubernetes, with_pods: false, clean_up, prediction })
}

/// Parses `Question? [x] right [ ] wrong`.
fn prediction(words: &str, line: u32) -> Result<Prediction, ParseError> {
    let mut marks: Vec<(usize, &str)> = words.match_indices("[x]").chain(words.match_indices("[ ]")).collect();
    marks.sort_unstable();
    let ends = marks.iter().skip(1).map(|(start, _)| *start).chain([words.len()]);
    let choice = |(&(start, mark), end): (&(usize, &str), usize)| {
        (words[start + mark.len()..end].trim().to_owned(), mark == "[x]")
    };
    let choices: Vec<(String, bool)> = marks.iter().zip(ends).map(choice).collect();
    let question = words[..marks.first().map_or(0, |(start, _)| *start)].trim().to_owned();
    let has_one_answer = choices.iter().filter(|(_, is_right)| *is_right).count() == 1;
    if question.is_empty() || choices.len() < 2 || !has_one_answer || choices.iter().any(|(text, _)| text.is_empty()) {
        return Err(ParseError::new(line, "write `predict: A question? [x] the right choice [ ] another one`"));
    }
    Ok(Prediction { question, choices, again: None })
}

/// Parses the text of a `live` fence: a line of objects such as `Deployment/web`, then the caption. `inlines` parses a
/// piece of Markdown that begins at the given line.
pub(crate) fn live(
    text: &str,
    line: u32,
    inlines: impl FnOnce(&str, u32) -> Result<Vec<Inline>, ParseError>,
) -> Result<Live, ParseError> {
    let (names, caption) = text.split_once('\n').unwrap_or((text, ""));
    if let Some(address) = names.strip_prefix("inside ").filter(|_| !caption.trim().is_empty()) {
        let inside = protocol::decisions::Target::parse(address.trim()).ok_or_else(|| {
            let names = protocol::decisions::COMPONENTS.map(|(_, name)| name).join(", ");
            ParseError::new(line, format!("`{address}` has no inside: choose one of {names}"))
        })?;
        return Ok(Live { objects: Vec::new(), inside: Some(inside), caption: inlines(caption.trim(), line + 1)? });
    }

    let object = |word: &str| match word.split_once('/') {
        Some((kind, name)) if kind.starts_with(|first: char| first.is_ascii_uppercase()) && !name.is_empty() => {
            Ok(Subject { kind: kind.to_owned(), namespace: String::new(), name: name.to_owned() })
        }
        _ => Err(ParseError::new(line, format!("`{word}` is not an object: write it like `Deployment/web`"))),
    };
    let objects = names.split_whitespace().map(object).collect::<Result<Vec<_>, _>>()?;
    if objects.is_empty() || caption.trim().is_empty() {
        return Err(ParseError::new(line, "a `live` block needs a line of objects, and a caption below it"));
    }
    Ok(Live { objects, inside: None, caption: inlines(caption.trim(), line + 1)? })
}

/// Parses the text of a `quiz` fence: the question, choices as `- [ ]` and `- [x]`, then the explanation. `inlines`
/// parses a piece of Markdown that begins at the given line.
pub(crate) fn quiz(
    text: &str,
    line: u32,
    inlines: impl FnMut(&str, u32) -> Result<Vec<Inline>, ParseError>,
) -> Result<Quiz, ParseError> {
    let first_line = text.strip_prefix("id: ").and_then(|rest| rest.split_once('\n'));
    let quiz = match first_line.filter(|(id, _)| crate::slugify(id) == *id) {
        Some((id, text)) => {
            let id = id.parse().unwrap_or_else(|_| Fnv32::of(id.as_bytes()));
            Quiz { id, ..question(text, line + 1, inlines)? }
        }
        None => question(text, line, inlines)?,
    };

    if quiz.explanation.is_empty() {
        return Err(ParseError::new(line, "a quiz needs an explanation after its choices"));
    }
    Ok(quiz)
}

/// Like [`quiz`], without a line `id:`, and where the explanation is optional.
pub(crate) fn question(
    text: &str,
    line: u32,
    mut inlines: impl FnMut(&str, u32) -> Result<Vec<Inline>, ParseError>,
) -> Result<Quiz, ParseError> {
    let mut question = (line, String::new());
    let mut choices: Vec<(u32, bool, String, String)> = Vec::new();
    let mut explanation = (line, String::new());
    for (no, l) in (line..).zip(text.lines()) {
        let l = l.trim();
        if l.is_empty() {
            continue;
        }
        if let Some((more, (.., feedback))) = l.strip_prefix("> ").zip(choices.last_mut()) {
            push_line(feedback, more);
            continue;
        }
        let marked = [("- [x]", true), ("- [X]", true), ("- [ ]", false)];
        let choice = marked.iter().find_map(|(mark, right)| Some((*right, l.strip_prefix(mark)?.trim())));
        match choice {
            Some(_) if !explanation.1.is_empty() => {
                return Err(ParseError::new(no, "a choice after the explanation: put the choices together"));
            }
            Some((_, "")) => return Err(ParseError::new(no, "an empty choice")),
            Some((right, words)) => choices.push((no, right, words.to_string(), String::new())),
            None => {
                let part = if choices.is_empty() { &mut question } else { &mut explanation };
                if part.1.is_empty() {
                    part.0 = no;
                }
                push_line(&mut part.1, l);
            }
        }
    }
    if question.1.is_empty() {
        return Err(ParseError::new(line, "a quiz needs a question before its choices"));
    }
    if choices.len() < 2 {
        return Err(ParseError::new(line, "a quiz needs at least two choices (`- [ ]` and `- [x]`)"));
    }
    if !choices.iter().any(|(_, right, ..)| *right) {
        return Err(ParseError::new(line, "no choice is right: mark one with `- [x]`"));
    }
    let mut inlines = |text: &str, line| if text.is_empty() { Ok(Vec::new()) } else { inlines(text, line) };
    let mut out = Vec::new();
    let question = inlines(&question.1, question.0)?;
    for (no, right, words, feedback) in choices {
        out.push(Choice { text: inlines(&words, no)?, right, feedback: inlines(&feedback, no + 1)? });
    }
    let id = Fnv32::of(crate::inline_text(&question).as_bytes());
    Ok(Quiz { id, question, choices: out, explanation: inlines(&explanation.1, explanation.0)? })
}

fn push_line(out: &mut String, line: &str) {
    out.push_str(line);
    out.push('\n');
}
