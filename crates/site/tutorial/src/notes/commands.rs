//! Finds commands in blocks of code, in code within a sentence, and in bare text.

use super::programs::{self, is_flag, is_prose, is_technical};
use super::words::{Word, is_among, words};
use crate::blocks;
use crate::statement::{Statement, assigned};
use std::ops::Range;

/// What students put between a command and its explanation.
const SEPARATORS: &str = "// -> --> ---> => ==> <- <-- <= → ← ⇒ — – : :: = ---";
/// The words with which an explanation follows a command in the same line of code.
const EXPLAINING: &str = "gives lists shows to will";
/// The last characters of prompts.
const PROMPT_SIGNS: [char; 10] = ['$', '#', '>', '%', '❯', '➜', '→', '✖', '✗', 'λ'];
/// The most bytes of a prompt, and of a line with a command.
const PROMPT_MAX: usize = 100;
const LINE_MAX: usize = 4_000;
/// How many continued lines are joined to recognize a command.
const JOINED_MAX: usize = 8;
/// The most lines of a compound command.
const COMPOUND_LINES_MAX: usize = 100;
/// In bare text, more ordinary words in a row are a sentence.
const PLAIN_WORDS_MAX: usize = 5;
/// How many beginnings of commands are examined in vain in one line of bare text.
const TRIES_MAX: usize = 20;

/// A command in a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Found {
    /// Its bytes in the text.
    pub place: Range<usize>,
    /// What you would type.
    pub text: String,
}

/// How sure it is that some words are a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Evidence {
    None,
    /// They have the shape of one.
    Shape,
    /// They begin with a known program.
    Program,
    /// They begin with a tool and one of its subcommands.
    Subcommand,
}

impl Found {
    fn new(place: Range<usize>, text: &str) -> Self {
        let first = text.split(' ').next().unwrap_or(text);
        let program = if first.starts_with(char::is_uppercase) { programs::name(first) } else { first };
        Self { place, text: format!("{program}{}", &text[first.len()..]) }
    }
}

/// The words from the program on, without assignments and `sudo`.
pub(super) fn from_program<'a, 'b>(words: &'a [&'b str]) -> &'a [&'b str] {
    let is_prefix = |word: &&&str| assigned(word).is_some() || is_among(word, "sudo time");
    &words[words.iter().take_while(is_prefix).count()..]
}

fn evidence(all: &[&str]) -> Evidence {
    let [first, arguments @ ..] = from_program(all) else {
        let is_setting = all.first().and_then(|word| assigned(word)).is_some_and(|name| name == name.to_uppercase());
        return if is_setting { Evidence::Shape } else { Evidence::None };
    };
    let program = programs::name(first);
    let second = arguments.first().copied().unwrap_or_default();
    let is_sentence = program != "echo" && arguments.iter().filter(|word| is_prose(word)).count() > 1;

    if let Some(subcommands) = programs::subcommands(program) {
        return match arguments {
            [] => Evidence::None,
            [_, third, ..] if is_sentence && is_prose(third) => Evidence::None,
            _ if is_flag(second) || is_among(second, subcommands) => Evidence::Subcommand,
            _ if is_sentence || is_prose(second) || second.ends_with(':') => Evidence::None,
            _ if second.starts_with(['<', '[', '$']) => Evidence::Program,
            _ if second.starts_with(char::is_lowercase) && arguments.iter().any(|word| is_technical(word)) => {
                Evidence::Program
            }
            _ if second.starts_with(char::is_lowercase) => Evidence::Shape,
            _ => Evidence::None,
        };
    }

    let is_loop = is_among(first, "for while until") && all.contains(&"do");
    let is_known = programs::is_program(program) || all[0] == "sudo";
    let has_technical =
        arguments.iter().take(2).any(|word| is_technical(word) || programs::subcommands(word).is_some());
    let is_name = program.starts_with(|c: char| c.is_ascii_lowercase()) && !program.contains([':', '=', ',', '(']);
    let is_argument = second.starts_with(|c: char| c.is_ascii_lowercase() || c == '/') && !second.ends_with(':');
    match arguments {
        _ if is_loop => Evidence::Program,
        _ if is_sentence || is_prose(second) || !is_name && all[0] != "sudo" => Evidence::None,
        [] if is_known || first.starts_with("./") || is_among(program, "env exit hostname reboot route top") => {
            Evidence::Shape
        }
        [] => Evidence::None,
        _ if is_known || programs::is_ambiguous(program) && has_technical => Evidence::Program,
        [_, action] if program == "service" && is_among(action, "restart start status stop") => Evidence::Program,
        _ if first.starts_with("./") && is_flag(second) => Evidence::Program,
        _ if first.starts_with("./") || programs::is_ambiguous(program) => Evidence::Shape,
        _ if arguments.iter().any(|word| is_flag(word)) => Evidence::Shape,
        _ if program.contains(['-', '_']) && !program.contains(['.', '/']) && is_argument => Evidence::Shape,
        _ => Evidence::None,
    }
}

/// Whether a word begins a comment or an explanation. `before` is the previous one.
fn ends_command(word: &str, before: &str) -> bool {
    let is_dash = word == "-" && !is_flag(before) && before != "su";
    let is_remark = word.starts_with('(') && !is_among(before, "in notin && || |");
    word.starts_with('#')
        || word.starts_with("//")
        || is_among(word, SEPARATORS) && before != "["
        || is_dash
        || is_remark
}

/// The words of a line of code, without its explanation.
fn code_words(line: &str) -> Vec<Word<'_>> {
    let mut kept: Vec<Word> = Vec::new();
    let mut all = words(line).peekable();
    while let Some(word) = all.next() {
        let is_input = word.text == "-" && all.peek().is_none_or(|next| !next.text.starts_with(char::is_alphabetic));
        let is_of_tool = kept.len() > 2 && programs::subcommands(kept[0].text).is_some();
        let explains = is_of_tool && is_among(word.text, EXPLAINING) && kept.iter().all(|word| word.text != "--");
        if explains || !is_input && ends_command(word.text, kept.last().map_or("", |before| before.text)) {
            break;
        }
        kept.push(word);
    }
    kept
}

/// The places in a line at which a command may begin: its start, and the end of anything that looks like a prompt.
fn starts(line: &str) -> Vec<usize> {
    let start_of = |rest: &str| line.len() - rest.trim_start().len();
    let mut starts = vec![start_of(line)];
    starts.extend(blocks::prompted(line).map(|(_, rest)| start_of(rest)));

    for (at, sign) in line.match_indices(PROMPT_SIGNS).take_while(|(at, _)| *at < PROMPT_MAX) {
        let before = line[..at].trim();
        if before.split(' ').count() <= 2 || before.starts_with(['[', '(']) || before.starts_with("PS ") {
            starts.push(start_of(&line[at + sign.len()..]));
        }
    }

    // As in `List them: kubectl get pods`.
    starts.extend(line.split_once(": ").map(|(_, rest)| start_of(rest)));

    // A list that is indented too far becomes code.
    let item = line.trim_start().trim_start_matches(|c: char| c.is_ascii_digit());
    starts.extend(["- ", "* ", ". ", ") "].iter().find_map(|mark| item.strip_prefix(mark)).map(start_of));
    starts
}

/// The bytes of the command in a line of code.
fn in_line(line: &str, needed: Evidence) -> Option<Range<usize>> {
    if line.len() > LINE_MAX {
        return None;
    }
    // A fence at the end of a line does not close its block.
    let line = line.trim_end_matches("```");

    starts(line).into_iter().find_map(|start| {
        let before = line[..start].trim();
        let words = code_words(&line[start..]);
        let place = start..start + words.last()?.end;
        let texts: Vec<&str> = words.iter().map(|word| word.text).collect();

        let is_prompt = blocks::prompted(line).is_some_and(|(reader, rest)| {
            reader != blocks::Addressee::Program && rest.trim_start().len() == line.len() - start
        });
        let needed = match before {
            "" => needed,
            _ if is_prompt => Evidence::Shape,
            // A comment or an item is more often about a command than a command.
            _ if texts.iter().any(|word| is_prose(word)) => return None,
            ">" | "%" | "❯" | "$" => Evidence::Program,
            // In YAML, that is a value.
            _ if before.ends_with(':') && !before.contains(char::is_uppercase) => return None,
            "#" if texts.iter().any(|word| word.len() > 1 && is_technical(word)) => needed.max(Evidence::Program),
            _ => Evidence::Subcommand,
        };

        let evidence = evidence(&texts);
        let is_output = evidence < Evidence::Subcommand && !is_prompt && blocks::is_output(&line[place.clone()]);
        (evidence >= needed && !is_output).then_some(place)
    })
}

/// The bytes of the command in the first of some lines. Its subcommand, or even its program, may follow a backslash.
fn in_first_line(lines: &str, needed: Evidence) -> Option<Range<usize>> {
    let mut lines = lines.lines().map(str::trim_end);
    let first = lines.next()?;
    let Some(start) = first.strip_suffix('\\').map(str::trim_end) else { return in_line(first, needed) };

    let mut joined = start.to_owned();
    for line in lines.take(JOINED_MAX) {
        joined.extend([" ", line.trim_start_matches("> ").trim_end_matches('\\').trim()]);
        if !line.ends_with('\\') {
            break;
        }
    }

    let across = in_line(&joined, needed).filter(|place| place.start < start.len() && place.end > start.len());
    across.map(|place| place.start..first.len()).or_else(|| in_line(first, needed))
}

/// The command that code within a sentence is, if it is one.
pub(super) fn in_code(code: &str) -> Option<Found> {
    if is_without_kubectl(code) {
        return Some(Found { place: 0..code.len(), text: format!("kubectl {code}") });
    }
    if let Some(found) = compound(code, 0, Evidence::Program) {
        return Some(found);
    }
    let place = in_line(code, Evidence::Program).filter(|place| code[place.clone()].contains(' '))?;
    Some(Found::new(place.clone(), &code[place]))
}

/// Whether code is a command of kubectl without that word, such as `get pods`.
fn is_without_kubectl(code: &str) -> bool {
    let mut words = code.split(' ');
    match (words.next().unwrap_or_default(), words.next().unwrap_or_default()) {
        ("apply" | "create" | "delete" | "replace", "-f") => true,
        ("auth" | "config" | "rollout" | "set", second) => programs::is_object(second) && words.next().is_some(),
        (first, second) => {
            is_among(first, "create delete describe edit explain get scale") && programs::is_kind(second)
        }
    }
}

/// The commands in a block of code. `needed` depends on its language.
pub(super) fn in_block(block: &str, needed: Evidence) -> Vec<Found> {
    let mut all = Vec::new();
    let mut position = 0;
    // After one command has run into the end of the block, the others do not search as far again.
    let mut may_be_long = true;

    while let Some(line) = block[position..].split_inclusive('\n').next() {
        if let Some(found) = compound(block, position, needed) {
            position = next_line(block, found.place.end);
            all.push(found);
            continue;
        }
        let Some(place) = in_first_line(&block[position..], needed) else {
            position += line.len();
            continue;
        };

        let indent = &line[..line.len() - line.trim_start().len()];
        let mut found = Found::new(position + place.start..position + place.end, &line[place]);
        position += line.len();
        if let Some(whole) = continued(&found, block, position, indent, may_be_long) {
            found = whole;
        } else {
            may_be_long = false;
            found = continued(&found, block, position, indent, false).unwrap_or(found);
        }

        if found.place.end > position {
            position = next_line(block, found.place.end);
        }
        all.push(found);
    }
    all
}

fn next_line(block: &str, position: usize) -> usize {
    block[position..].find('\n').map_or(block.len(), |at| position + at + 1)
}

/// The compound command that begins in the line at `position`, such as a loop or a pipeline into one. It is only of use
/// whole, so no part of its lines counts as an explanation.
fn compound(block: &str, position: usize, needed: Evidence) -> Option<Found> {
    let mut lines = block[position..].split_inclusive('\n').take(COMPOUND_LINES_MAX);
    let first = lines.next()?;
    let indent = &first[..first.len() - first.trim_start().len()];
    let prompted = blocks::prompted(first).filter(|(reader, _)| *reader != blocks::Addressee::Program);
    let typed = prompted.map_or(first, |(_, rest)| rest).trim_start();

    let start = position + first.len() - typed.len();
    let mut found = Found { place: start..start + typed.trim_end().len(), text: typed.trim_end().to_owned() };
    let mut statement = Statement::of(&found.text);
    if statement.is_complete() && !statement.is_compound() {
        return None;
    }
    let opening = typed.split_whitespace().next()?;
    let is_shell = opening.starts_with('(')
        || opening.ends_with("()")
        || is_among(opening, "{ case for function if select until while")
        || in_first_line(&block[position..], needed).is_some_and(|place| position + place.start == start);
    if !is_shell || first.len() > LINE_MAX {
        return None;
    }

    let mut end = position + first.len();
    while !statement.is_complete() {
        if !statement.is_compound() && !found.text.ends_with(['\\', '|', '&']) {
            return None;
        }
        let line = lines.next()?;
        let typed = line.strip_prefix(indent).unwrap_or(line).trim_end();
        // After a prompt, the shell shows `>` before each further line.
        let typed = typed.strip_prefix("> ").filter(|_| prompted.is_some()).unwrap_or(typed);
        statement.push(typed);
        found.text.extend(["\n", typed]);
        found.place.end = end + line.trim_end().len();
        end += line.len();
    }

    // Parentheses and braces also occur in remarks and in settings, but `then` and `do` hardly do.
    let has_keywords = is_among(opening, "case for if select until while");
    let needed =
        if has_keywords && needed < Evidence::Subcommand { Evidence::None } else { needed.max(Evidence::Program) };
    let is_command = !statement.lacks_body() && statement.has_command(&|words| evidence(words) >= needed);
    (statement.is_compound() && is_command).then_some(found)
}

/// A command with its further lines, which begin at `position`. `None` if it has no end.
fn continued(first: &Found, block: &str, mut position: usize, indent: &str, may_be_long: bool) -> Option<Found> {
    let mut found = first.clone();
    let mut statement = Statement::of(&found.text);
    let has_body = found.text.contains("<<");
    let mut lines = block[position..].split_inclusive('\n');

    while !statement.is_complete() {
        let goes_on = found.text.ends_with(['\\', '|', '&']);
        if !goes_on && !may_be_long {
            break;
        }
        let Some(line) = lines.next() else { return goes_on.then_some(found) };
        // A quote that is not closed must not swallow the next command.
        if !goes_on && !has_body && in_line(line.trim_end(), Evidence::Subcommand).is_some() {
            return None;
        }

        let typed = line.strip_prefix(indent).unwrap_or(line).trim_end();
        let typed = typed.strip_prefix("> ").filter(|rest| !goes_on || rest.contains('-')).unwrap_or(typed);
        if goes_on && typed.is_empty() {
            break;
        }
        statement.push(typed);
        found.text.extend(["\n", typed]);
        found.place.end = position + line.trim_end().len();
        position += line.len();
    }
    Some(found)
}

/// The commands in bare text, which is a line or a part of one.
pub(super) fn in_prose(text: &str) -> Vec<Found> {
    let mut all: Vec<Found> = Vec::new();
    let mut before = ' ';
    let mut tries = 0;
    for (at, c) in text.char_indices() {
        let begins_word = (before.is_whitespace() || "($`".contains(before) || !before.is_ascii())
            && (c.is_ascii_alphabetic() || c == '.');
        before = c;
        if !begins_word || all.last().is_some_and(|found| at < found.place.end) {
            continue;
        }

        let lead = text[..at].trim_end();
        let is_announced =
            lead.is_empty() || lead.ends_with([':', '：', '`', '-', '–', '—']) || lead.ends_with(PROMPT_SIGNS);
        let rest = &text[at..text.floor_char_boundary(at + LINE_MAX)];
        let first = rest.split(' ').next().unwrap_or(rest);
        let is_tool = programs::subcommands(programs::name(first)).is_some();
        if !is_tool && !is_announced && first != "sudo" && !first.starts_with("ETCDCTL_API=") {
            continue;
        }

        match bare_length(rest, is_announced) {
            Some(length) => all.push(Found::new(at..at + length, &rest[..length])),
            None if tries == TRIES_MAX => break,
            None => tries += 1,
        }
    }
    all
}

/// The length of the command with which bare text begins.
fn bare_length(text: &str, is_announced: bool) -> Option<usize> {
    let (words, is_whole) = bare_words(text);
    let texts: Vec<&str> = words.iter().map(|word| word.text).collect();
    let arguments = from_program(&texts).get(1..)?;
    let has_technical = arguments.iter().any(|word| is_technical(word));
    let is_command = match evidence(&texts) {
        Evidence::Subcommand if is_among(texts[0], "ip kind") => is_announced && is_whole && arguments != ["address"],
        Evidence::Subcommand => {
            is_announced && is_whole || has_technical || arguments.get(1).is_some_and(|word| programs::is_object(word))
        }
        Evidence::Program => is_announced && has_technical && (is_whole || arguments.iter().any(|word| is_flag(word))),
        Evidence::Shape | Evidence::None => false,
    };
    words.last().filter(|_| is_command).map(|word| word.end)
}

/// The first words of bare text that can belong to a command, and whether no sentence goes on after them.
fn bare_words(text: &str) -> (Vec<Word<'_>>, bool) {
    let mut kept: Vec<Word> = Vec::new();
    let mut plain_words = 0;
    for word in words(text) {
        let before = kept.last().map_or("", |before| before.text);
        if ends_command(word.text, before) {
            return (kept, true);
        }

        let bare = without_punctuation(word.text);
        let is_plain = bare.chars().all(|c| c.is_alphabetic() || c == '\'');
        let is_capitalized = bare.starts_with(char::is_uppercase) && bare.ends_with(char::is_lowercase) && is_plain;
        let begins_sentence = is_capitalized && kept.len() > 2 && !is_flag(before);
        if bare.is_empty() || begins_sentence || is_prose(bare) {
            return (kept, begins_sentence || bare.is_empty());
        }

        plain_words = if is_plain { plain_words + 1 } else { 0 };
        if plain_words > PLAIN_WORDS_MAX {
            kept.truncate(kept.len() - PLAIN_WORDS_MAX);
            return (kept, false);
        }

        let cut = word.text.len() - bare.len();
        kept.push(Word { text: bare, end: word.end - cut });
        if cut > 0 {
            return (kept, !word.text.ends_with(','));
        }
    }
    (kept, true)
}

/// A word without the punctuation of its sentence, and without the text in another script that follows it.
fn without_punctuation(word: &str) -> &str {
    if word.ends_with(['"', '\'', '>']) || word.chars().all(|c| c == '.') {
        return word;
    }

    let dash = if is_flag(word) { word.len() - word.trim_start_matches(programs::DASHES).len() } else { 0 };
    let word = &word[..word[dash..].find(|c: char| !c.is_ascii()).map_or(word.len(), |end| dash + end)];
    let word = word.trim_end_matches(['.', ',', ':', '!', '?', '`']);
    if word.contains('(') { word } else { word.trim_end_matches(')') }
}
