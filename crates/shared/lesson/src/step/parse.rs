//! Parses the fence `step`, and the starting state of a note that has steps.

use calendar::micros::SECOND;
use protocol::LabSetup;

use super::{Edit, OtherCase, Step, Task};
use crate::block::{Block, Quiz};
use crate::error::ParseError;
use crate::exam::Values;
use crate::front::{self, Front};
use crate::lab::{self, Move};
use crate::markdown::only_paragraph;
use crate::spotlight::{Framing, Spotlight, focus, framing};
use crate::{fence, goals, inline_text, judge, note, plain_text, slugify};

/// The keys of a note's header that describe its cluster.
pub(crate) const CLUSTER_KEYS: [&str; 7] = ["world", "machines", "members", "tls", "mirror", "flags", "etcd"];

/// The section of a check that begins with the effects of the step's commands.
const EFFECTS: &str = "check effects";

const CHECK_TIMEOUT: u64 = 60 * SECOND;
/// A program in the background may print after the prompt is back.
const OUTPUT_TIMEOUT: u64 = 2 * SECOND;

/// How many sets of values a step gets. The prover tries each of them.
const DRAWS_MAX: u64 = 3;

/// Parses Markdown that begins at a line of the file.
pub(crate) type Markdown<'a> = dyn FnMut(&str, u32) -> Result<Vec<Block>, ParseError> + 'a;

/// The lines from one `--- name` to the next.
pub(crate) struct Section<'a> {
    pub name: &'a str,
    /// The line of the name.
    pub line: u32,
    pub text: String,
}

impl Section<'_> {
    /// The rest of its first line, if that begins with `start`. Fails if more lines follow.
    fn one_line(&self, start: &str) -> Result<Option<&str>, ParseError> {
        match self.name.strip_prefix(start) {
            Some(_) if !self.text.trim().is_empty() => {
                Err(ParseError::new(self.line, format!("write all of `--- {start}…` in one line")))
            }
            rest => Ok(rest),
        }
    }

    /// The declarations of a section `again`, which may be empty; `None` for any other section.
    fn again_values(&self) -> Option<&str> {
        self.name.strip_prefix("again").filter(|rest| rest.is_empty() || rest.starts_with(' '))
    }
}

/// Parses the text of a `step` fence, which begins at `line`.
pub(crate) fn step(id: &str, text: &str, line: u32, markdown: &mut Markdown<'_>) -> Result<Step, ParseError> {
    if slugify(id) != id {
        return Err(ParseError::new(line, "the ID of a step consists of words-with-hyphens"));
    }

    let (title, rest) = text.split_once('\n').unwrap_or((text, ""));
    let mut step = Step {
        line,
        title: only_paragraph(markdown(title, line)?, line)?,
        text: Vec::new(),
        prediction: None,
        again: None,
        hint: Vec::new(),
        result: Vec::new(),
        focus: Vec::new(),
        framing: Framing::default(),
        spotlight: Spotlight::default(),
        later_spotlights: Vec::new(),
        edits: Vec::new(),
        task: Task { id: id.to_owned(), ..Task::default() },
    };

    let (mut timeout, mut derived_check) = (None, None);
    for section in sections(rest, line) {
        if let Some(seconds) = section.name.strip_prefix("within ") {
            let seconds = seconds.parse::<u16>().ok().filter(|_| section.text.trim().is_empty());
            let seconds = seconds.ok_or_else(|| ParseError::new(section.line, "write only `--- within SECONDS`"))?;
            timeout = Some(u64::from(seconds) * SECOND);
        } else if section.name == EFFECTS && derived_check.is_none() {
            derived_check = Some(section);
        } else if let Some(words) = section.name.strip_prefix("edit ") {
            let edit =
                Edit::parse(words, section.text.trim_end()).map_err(|what| ParseError::new(section.line, what))?;
            step.task.solution.push(Move::Commands(edit.script()));
            step.edits.push(edit);
        } else if let Some(words) = section.one_line("focus ")? {
            step.focus = front::list(words);
        } else if let Some(declared) = section.one_line("values ")? {
            step.task.draws = draws(declared, text).map_err(|what| ParseError::new(section.line, what))?;
        } else if let Some(declared) = section.again_values() {
            if step.prediction.is_none() || step.again.is_some() {
                return Err(ParseError::new(section.line, "a section `again` comes once, after a section `predict`"));
            }
            step.again = Some(other_case(declared, &section, markdown)?);
        } else if let Some(name) = section.one_line("view ")? {
            step.framing.view = Some(focus::view(name, section.line)?);
        } else if let Some(words) = section.one_line("show ")? {
            step.framing.show = front::list(words);
        } else if let Some(words) = section.one_line("details ")? {
            step.framing.details = framing::details(words, section.line)?;
        } else {
            add_section(&mut step, &section, markdown)?;
        }
    }

    if let Some(section) = derived_check {
        let script = step.task.scripts().collect::<Vec<_>>().join("\n");
        let effects = judge::check_of(&script).map_err(|what| ParseError::new(section.line, what))?;
        add_section(
            &mut step,
            &Section { name: "check", line: section.line, text: effects + &section.text },
            markdown,
        )?;
    }

    let task = &mut step.task;
    task.wording = format!("{}\n{}", inline_text(&step.title), plain_text(&step.text));
    if !task.is_asked && task.wrong.len() + task.also_right.len() > 0 {
        return Err(ParseError::new(line, "the sections `wrong` and `also right` need a section `solution`"));
    }

    task.timeout = timeout.unwrap_or(if task.check.is_some() { CHECK_TIMEOUT } else { OUTPUT_TIMEOUT });
    match (&task.check, task.solution.len()) {
        (None, 0) => Err(ParseError::new(line, "a step needs something to do, or a check")),
        (None, moves) if moves > task.scripts().count() => {
            Err(ParseError::new(line, "a step that presses a button needs a check"))
        }
        _ => Ok(step),
    }
}

/// The values for a step with these declarations and this text.
fn draws(declared: &str, text: &str) -> Result<Vec<Values>, String> {
    let draws = Values::series(declared, DRAWS_MAX)?;

    // A section `again` has its own values.
    for section in sections(text, 0).iter().filter(|section| section.again_values().is_none()) {
        // Today can ask a prediction again without its step.
        if section.name == "predict" && section.text.contains("{{") {
            return Err("a prediction cannot have placeholders".to_owned());
        }
        draws.iter().try_for_each(|values| values.check_text(section.name).and(values.check_text(&section.text)))?;
    }
    Ok(draws)
}

fn other_case(declared: &str, section: &Section<'_>, markdown: &mut Markdown<'_>) -> Result<OtherCase, ParseError> {
    let error = |what: String| ParseError::new(section.line, what);
    let draws = Values::series(declared, DRAWS_MAX).map_err(error)?;
    draws.iter().try_for_each(|values| values.check_text(&section.text)).map_err(error)?;

    let paragraph = |text: &str, line| only_paragraph(markdown(text, line)?, line);
    let quiz = fence::question(&section.text, section.line + 1, paragraph)?;
    Ok(OtherCase { quiz, draws })
}

/// Takes a section `again` off the end of a text, which begins at `line`.
pub(crate) fn split_other_case<'a>(
    text: &'a str,
    line: u32,
    markdown: &mut Markdown<'_>,
) -> Result<(&'a str, Option<OtherCase>), ParseError> {
    let sections = sections(text, line - 1);
    let mut from_case = sections.iter().skip_while(|section| section.again_values().is_none());
    let Some((declared, section)) = from_case.next().and_then(|it| Some((it.again_values()?, it))) else {
        return Ok((text, None));
    };
    if let Some(later) = from_case.next() {
        return Err(ParseError::new(later.line, "the section `again` of a run block comes last"));
    }

    let lines_before = text.split_inclusive('\n').take((section.line - line) as usize);
    let end = lines_before.map(str::len).sum();
    Ok((&text[..end], Some(other_case(declared, section, markdown)?)))
}

/// The first section is the text below the title, and has no name.
pub(crate) fn sections(text: &str, title_line: u32) -> Vec<Section<'_>> {
    let mut finished = Vec::new();
    let mut open = Section { name: "", line: title_line, text: String::new() };

    for (line, content) in (title_line + 1..).zip(text.lines()) {
        match content.trim_end().strip_prefix("--- ") {
            Some(name) => finished.push(std::mem::replace(&mut open, Section { name, line, text: String::new() })),
            None => open.text.extend([content, "\n"]),
        }
    }

    finished.push(open);
    finished
}

fn add_section(step: &mut Step, section: &Section<'_>, markdown: &mut Markdown<'_>) -> Result<(), ParseError> {
    let error = |what: String| ParseError::new(section.line, what);
    let text = section.text.trim_end();
    let first_line = section.line + 1;

    match section.name {
        "" => step.text = markdown(text, first_line)?,
        "no outage" if text.is_empty() => step.task.forbids_outage = true,
        "no outage" => return Err(error("write only `--- no outage`".to_owned())),
        name if text.is_empty() => return Err(error(format!("the section `{name}` is empty"))),
        "hint" => step.hint.extend(markdown(text, first_line)?),
        "result" => step.result.extend(markdown(text, first_line)?),
        "predict" if step.prediction.is_none() => step.prediction = Some(prediction(text, first_line, markdown)?),
        "check" if step.task.check.is_none() => step.task.check = Some(goals::script(text).0),
        "predict" | "check" => return Err(error(format!("the step already has a section `{}`", section.name))),
        "press" => step.task.solution.extend(lab::moves([("press", text)].into_iter()).map_err(error)?),
        "do" | "solution" => {
            step.task.is_asked |= section.name == "solution";
            step.task.solution.push(Move::Commands(text.to_owned()));
        }
        "wrong" => step.task.wrong.push(text.to_owned()),
        "also right" => step.task.also_right.push(text.to_owned()),
        "output" | "output in order" => {
            step.task.is_ordered |= section.name != "output";
            for piece in text.lines().filter(|piece| !piece.trim().is_empty()) {
                match piece.strip_prefix("! ") {
                    Some(piece) => step.task.forbidden.push(piece.to_owned()),
                    None => step.task.expected.push(piece.to_owned()),
                }
            }
        }
        "other output" if step.task.expected.is_empty() => {
            return Err(error("a section `other output` comes after a section `output`".to_owned()));
        }
        "other output" => {
            let pieces = text.lines().filter(|piece| !piece.trim().is_empty());
            step.task.other_outputs.push(pieces.map(str::to_owned).collect());
        }
        name => {
            let names = "do, solution, edit, press, check, output, other output, no outage, wrong, also right, predict, \
                         again, hint, result, values, focus, view or within";
            return Err(error(format!("a step has no section `{name}`; use {names}")));
        }
    }
    Ok(())
}

fn prediction(text: &str, line: u32, markdown: &mut Markdown<'_>) -> Result<Quiz, ParseError> {
    let quiz = fence::question(text, line, |text, line| only_paragraph(markdown(text, line)?, line))?;

    if quiz.choices.iter().filter(|choice| choice.right).count() > 1 || !quiz.explanation.is_empty() {
        return Err(ParseError::new(line, "a prediction has one right choice, and its explanation is the `result`"));
    }
    Ok(quiz)
}

/// The cluster in which the steps of a note begin; `None` without steps. Takes the `setup` blocks out of the body.
pub(crate) fn setup(slug: &str, front: &Front, body: &mut Vec<Block>) -> Result<Option<LabSetup>, ParseError> {
    if !body.iter().any(|block| matches!(block, Block::Step(_))) {
        return match CLUSTER_KEYS.into_iter().find(|key| *key != "etcd" && front.get(key).is_some()) {
            Some(key) => Err(ParseError::new(front.line(key), format!("`{key}` is for notes with steps"))),
            None => Ok(None),
        };
    }
    if let Some(run) = note::runs(body).first() {
        return Err(ParseError::new(run.line, "a note with steps has no run blocks: use a step, or an `sh` block"));
    }

    let mut setup = lab::lab_setup(&[LabSetup::NOTE_PREFIX, slug].concat(), front)?;
    body.retain(|block| {
        let Block::Code { language, text } = block else { return true };
        match language.as_str() {
            "setup" => setup.steps.push(protocol::Preparation::Script(crate::functions::before(text))),
            "setup servers" => setup.steps.extend(lab::server_instructions(text)),
            _ => return true,
        }
        false
    });
    setup.check().map_err(|what| ParseError::new(1, what))?;

    let has_kubeadm = setup.kubernetes.is_some_and(|nodes| !nodes.is_plain());
    let has_cash_register = setup.steps.iter().any(
        |step| matches!(step, protocol::Preparation::Servers(line) if line.split(' ').next() == Some("cash-register")),
    );
    let mut ids = Vec::new();
    let mut line_with_values = None;
    for block in body {
        let Block::Step(step) = block else { continue };
        if let Some(line) = line_with_values {
            return Err(ParseError::new(line, "only the last step can have `values`, because no other builds on it"));
        }
        line_with_values = step.task.values(0).map(|_| step.line);

        if ids.contains(&step.task.id) {
            return Err(ParseError::new(step.line, "another step has the same ID"));
        }
        ids.push(step.task.id.clone());

        if step.task.forbids_outage && !has_cash_register && setup.kubernetes.is_none() {
            let what = "`no outage` needs Kubernetes, or `cash-register` in a block `setup servers`";
            return Err(ParseError::new(step.line, what));
        }

        if let Some(check) = step.task.check.as_mut().filter(|_| has_kubeadm) {
            check.insert_str(0, lab::AS_ADMINISTRATOR);
        }
    }
    Ok(Some(setup))
}
