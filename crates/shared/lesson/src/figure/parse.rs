//! Parses the text of a `figure` fence.

use super::{Area, COLUMNS, Figure, MAX_STEPS, Part, ROWS, SQUARE, Shape, State, Style};
use crate::block::Inline;
use crate::error::ParseError;

/// More parts are more than one idea. The limit also bounds the time of the checks, which compare all pairs.
const MAX_PARTS: usize = 60;
/// The longest text of a part, in bytes.
const MAX_TEXT: usize = 300;

/// What a step can do to a part.
const CHANGES: [&str; 7] = ["show", "hide", "flash", "highlight", "fail", "fix", "set"];

/// The words for colors, with their classes. Components have the colors of the diagram.
const COLORS: [(&str, &str); 14] = [
    ("etcd", "c-etcd"),
    ("apiserver", "c-apiserver"),
    ("scheduler", "c-scheduler"),
    ("controller", "c-kcm"),
    ("kubelet", "c-kubelet"),
    ("proxy", "c-proxy"),
    ("runtime", "c-runtime"),
    ("balancer", "c-balancer"),
    ("client", "c-learner"),
    ("pod", "c-pod"),
    ("service", "c-proxy"),
    ("workload", "c-kcm"),
    ("object", "c-apiserver"),
    ("new", "c-scheduler"),
];

/// A line of the fence, with the indented lines that continue it.
struct Statement {
    line: u32,
    /// The words before the colon.
    head: String,
    text: String,
}

/// Parses a fence that begins at line `line` of the file. `inlines` parses the Markdown of a caption.
pub(crate) fn parse(
    text: &str,
    line: u32,
    mut inlines: impl FnMut(&str, u32) -> Result<Vec<Inline>, ParseError>,
) -> Result<Figure, ParseError> {
    let mut figure = Figure { line, alt: String::new(), captions: Vec::new(), parts: Vec::new() };
    let mut steps = Steps::default();
    for Statement { line, head, text } in statements(text, line) {
        let words: Vec<&str> = head.split_whitespace().collect();
        let has_steps = !figure.captions.is_empty();
        let outcome = match words.as_slice() {
            ["alt" | "step" | "caption"] if text.is_empty() => Err(format!("write the text after `{head}:`")),
            ["alt"] => {
                figure.alt = text;
                Ok(())
            }
            ["step" | "caption"] if figure.captions.len() == MAX_STEPS => {
                Err(format!("a figure has at most {MAX_STEPS} steps: split it into two"))
            }
            ["step" | "caption"] => {
                if has_steps {
                    steps.next(&mut figure.parts);
                }
                figure.captions.push(inlines(&text, line)?);
                Ok(())
            }
            ["box" | "group" | "text" | "arrow", ..] if has_steps => Err("put all parts before the first step".into()),
            [kind @ ("box" | "group" | "text" | "arrow"), rest @ ..] => {
                part(&figure.parts, line, kind, rest, &text).map(|part| figure.parts.push(part))
            }
            [verb, names @ ..] if CHANGES.contains(verb) => {
                if !has_steps || names.is_empty() {
                    Err(format!("`{verb}` belongs below a `step:`, and needs the names of parts"))
                } else if (*verb == "set") == text.is_empty() {
                    Err("only `set` has a text, and needs one: `set NAME: text`".into())
                } else {
                    names.iter().try_for_each(|name| steps.apply(&mut figure.parts, verb, name, &text))
                }
            }
            _ => Err(format!(
                "`{head}` is unknown: a line begins with alt, box, group, text, arrow, caption or step; in a step, with \
                 show, hide, flash, highlight, fail, fix or set"
            )),
        };
        outcome.map_err(|what| ParseError::new(line, what))?;
    }
    if figure.alt.is_empty() {
        return Err(ParseError::new(line, "a figure needs `alt:`, a description for readers who do not see it"));
    }
    if figure.captions.is_empty() || figure.parts.is_empty() {
        return Err(ParseError::new(line, "a figure needs a part, and a `caption:` or a `step:`"));
    }
    hide_loose_arrows(&mut figure);
    Ok(figure)
}

fn statements(text: &str, first_line: u32) -> Vec<Statement> {
    let mut out: Vec<Statement> = Vec::new();
    for (line, words) in (first_line..).zip(text.lines()).filter(|(_, words)| !words.trim().is_empty()) {
        let is_change = words.split_whitespace().next().is_some_and(|word| CHANGES.contains(&word));
        match out.last_mut() {
            Some(last) if words.starts_with(' ') && !is_change && !last.text.is_empty() => {
                last.text.push(' ');
                last.text.push_str(words.trim());
            }
            _ => {
                let (head, text) = words.split_once(':').unwrap_or((words, ""));
                out.push(Statement { line, head: head.trim().to_owned(), text: text.trim().to_owned() });
            }
        }
    }
    out
}

fn part(parts: &[Part], line: u32, kind: &str, words: &[&str], text: &str) -> Result<Part, String> {
    let (name, shape, options) = match (kind, words) {
        ("arrow", [name, options @ ..]) => (name, arrow(parts, name)?, options),
        ("arrow", _) => return Err("write `arrow FROM>TO: label`".into()),
        ("box", [name, corner, size, options @ ..]) => (name, Shape::Box(area(corner, size)?), options),
        ("group", [name, corner, size, options @ ..]) => (name, Shape::Group(area(corner, size)?), options),
        (_, [name, corner, size, options @ ..]) => (name, Shape::Text(area(corner, size)?), options),
        _ => return Err(format!("write `{kind} NAME COLUMN,ROW WIDTHxHEIGHT: text`")),
    };
    if find(parts, name).is_ok() {
        return Err(format!("there is already a part `{name}`"));
    }
    if parts.len() == MAX_PARTS {
        return Err(format!("a figure has at most {MAX_PARTS} parts: split it into two"));
    }
    let states = vec![State { lines: lines(text)?, ..State::default() }];
    Ok(Part { line, name: (*name).to_owned(), shape, style: style(options)?, states })
}

fn arrow(parts: &[Part], name: &str) -> Result<Shape, String> {
    let (from, to) = name.split_once('>').ok_or("write `arrow FROM>TO: label`, without spaces around `>`")?;
    let (from, to) = (find(parts, from)?, find(parts, to)?);
    match (parts[from].area(), parts[to].area()) {
        (Some(a), Some(b)) if !a.inset(-SQUARE).overlaps(b) => Ok(Shape::Arrow { from, to }),
        _ => Err(format!("`{name}` needs two boxes, groups or texts with at least one square between them")),
    }
}

fn find(parts: &[Part], name: &str) -> Result<usize, String> {
    parts.iter().position(|part| part.name == name).ok_or_else(|| {
        let names: Vec<&str> = parts.iter().map(|part| part.name.as_str()).collect();
        format!("there is no part `{name}` above this line; there are: {}", names.join(", "))
    })
}

fn area(corner: &str, size: &str) -> Result<Area, String> {
    let pair = |text: &str, between: char| {
        let (a, b) = text.split_once(between)?;
        Some((i32::from(a.parse::<u8>().ok()?), i32::from(b.parse::<u8>().ok()?)))
    };
    let (Some((x, y)), Some((width @ 1.., height @ 1..))) = (pair(corner, ','), pair(size, 'x')) else {
        return Err(format!("`{corner} {size}` is not a position and a size such as `12,0 10x4`"));
    };
    if x + width > COLUMNS || y + height > ROWS {
        return Err(format!("`{corner} {size}` leaves the grid, which has {COLUMNS} columns and {ROWS} rows"));
    }
    Ok(Area::new(x * SQUARE, y * SQUARE, width * SQUARE, height * SQUARE))
}

fn style(options: &[&str]) -> Result<Style, String> {
    let mut style = Style::default();
    for option in options {
        match *option {
            "dashed" => style.dashed = true,
            "left" | "below" => style.left = true,
            "both" => style.both = true,
            "plain" => style.plain = true,
            "sideways" => style.sideways = true,
            _ => {
                if let Some(at) = option.strip_prefix("at=").and_then(|at| at.parse::<u8>().ok()) {
                    style.at = Some(i32::from(at) * SQUARE);
                } else if let Some((_, class)) = COLORS.iter().find(|(word, _)| word == option) {
                    style.color = Some((*class).to_owned());
                } else {
                    let colors = COLORS.map(|(word, _)| word).join(", ");
                    return Err(format!(
                        "`{option}` is unknown: use dashed, left, below, both, plain, sideways, at=NUMBER or a color \
                         ({colors})"
                    ));
                }
            }
        }
    }
    Ok(style)
}

fn lines(text: &str) -> Result<Vec<String>, String> {
    if text.len() > MAX_TEXT {
        return Err("this text is too long for a drawing: move it to the caption".into());
    }
    Ok(text.split('|').map(str::trim).filter(|line| !line.is_empty()).map(str::to_owned).collect())
}

/// What is needed to derive each step from the one before. The last state of each part is that of the current step.
#[derive(Default)]
struct Steps {
    /// The parts that a step has shown or hidden.
    mentioned: Vec<usize>,
    /// The parts that are shown only in the current step.
    flashed: Vec<usize>,
}

impl Steps {
    fn next(&mut self, parts: &mut [Part]) {
        for (at, part) in parts.iter_mut().enumerate() {
            let last = part.states.last().cloned().unwrap_or_default();
            part.states.push(State { hidden: last.hidden || self.flashed.contains(&at), highlighted: false, ..last });
        }
        self.flashed.clear();
    }

    fn apply(&mut self, parts: &mut [Part], verb: &str, name: &str, text: &str) -> Result<(), String> {
        let at = find(parts, name)?;
        let Some((state, earlier)) = parts[at].states.split_last_mut() else { return Ok(()) };
        match verb {
            "show" | "flash" | "hide" => {
                state.hidden = verb == "hide";
                if !self.mentioned.contains(&at) {
                    self.mentioned.push(at);
                    earlier.iter_mut().for_each(|earlier| earlier.hidden = !state.hidden);
                }
                if verb == "flash" {
                    state.highlighted = true;
                    self.flashed.push(at);
                }
            }
            "highlight" => state.highlighted = true,
            "fail" | "fix" => state.failed = verb == "fail",
            _ => state.lines = lines(text)?,
        }
        Ok(())
    }
}

/// An arrow is visible only together with both of its ends.
fn hide_loose_arrows(figure: &mut Figure) {
    for at in 0..figure.parts.len() {
        let Shape::Arrow { from, to } = figure.parts[at].shape else { continue };
        for step in 0..figure.captions.len() {
            let is_loose = [from, to].iter().any(|end| figure.parts[*end].states[step].hidden);
            figure.parts[at].states[step].hidden |= is_loose;
        }
    }
}
