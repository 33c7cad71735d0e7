//! Finds an example for each command that a step asks for before its note has shown it.

use super::Example;
use super::usage::{PROGRAMS, terms};
use crate::block::{Block, Inline};
use crate::folder::Content;
use crate::step::Step;
use crate::{Note, inline_text};
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// A longer line is no example of one thing.
const COMMAND_MAX: usize = 100;

/// All that can serve as an example, with the note that it comes from. A drill has none.
pub(super) struct Examples<'a>(Vec<(Option<&'a str>, Example)>);

impl<'a> Examples<'a> {
    pub fn new(content: &'a Content) -> Self {
        let mut all = Vec::new();
        let mut add = |note, task: String, command: String| {
            let is_one_line = command.len() <= COMMAND_MAX && !command.contains('\n');
            if is_one_line && !task.contains("{{") && !command.contains("{{") {
                all.push((note, Example { terms: terms(&command), task, command }));
            }
        };

        for (_, drill) in content.drills.current() {
            let (task, command) = drill.sample();
            add(None, task, command);
        }
        // Of equal examples, the first is taken. A step that shows its command is written to introduce it.
        for is_asked in [false, true] {
            for (_, note) in &content.notes {
                for step in note.steps().into_iter().filter(|step| step.task.is_asked == is_asked) {
                    add(Some(note.slug.as_str()), inline_text(&step.title), script(step));
                }
            }
        }
        Self(all)
    }

    /// The examples of each step of a note.
    pub fn of_note(&self, note: &Note) -> Vec<Vec<Example>> {
        let solutions: String = note.steps().into_iter().map(script).collect();
        let programs = PROGRAMS.into_iter().filter(|program| solutions.contains(program)).collect();
        let mut shown = Shown { terms: BTreeSet::new(), programs };
        let mut of_steps = Vec::new();

        for block in &note.body {
            shown.read_block(block);
            let Block::Step(step) = block else { continue };

            let solution = script(step);
            of_steps.push(if step.task.is_asked { self.cover(note, &solution, &shown) } else { Vec::new() });
            shown.terms.extend(terms(&solution));
            shown.read_blocks(&step.result);
        }
        of_steps
    }

    /// Takes few examples with little else in them, and the answer itself only if no other has a term.
    fn cover(&self, note: &Note, solution: &str, shown: &Shown) -> Vec<Example> {
        let needed = terms(solution);
        let mut missing: Vec<&String> = needed.iter().filter(|term| !shown.terms.contains(*term)).collect();
        let mut chosen = Vec::new();

        while let Some(&first) = missing.first() {
            let rank = |(from, example): &&(Option<&str>, Example)| {
                let is_answer = solution.lines().any(|line| words(line) == words(&example.command));
                let covered = example.terms.iter().filter(|term| missing.contains(term)).count();
                let others = example.terms.iter().filter(|term| !needed.contains(term)).count();
                // The task of a drill needs no story around it.
                (is_answer, Reverse(covered), from.is_some(), others, example.command.contains('|'))
            };
            let elsewhere = self.0.iter().filter(|(from, _)| *from != Some(&note.slug));
            let Some((_, best)) = elsewhere.filter(|(_, it)| it.terms.contains(first)).min_by_key(rank) else {
                missing.remove(0);
                continue;
            };

            let terms = missing.extract_if(.., |term| best.terms.contains(term)).cloned().collect();
            chosen.push(Example { terms, ..best.clone() });
        }
        chosen
    }
}

/// The commands of a step, with its first values.
pub(super) fn script(step: &Step) -> String {
    step.task.drawn(0).scripts().map(str::trim).collect::<Vec<_>>().join("\n")
}

fn words(line: &str) -> BTreeSet<&str> {
    line.split([' ', '=']).collect()
}

/// What the code in a note has shown so far.
struct Shown {
    terms: BTreeSet<String>,
    /// Those of its steps.
    programs: Vec<&'static str>,
}

impl Shown {
    fn read_blocks(&mut self, blocks: &[Block]) {
        for block in blocks {
            self.read_block(block);
        }
    }

    /// Of a step, it reads only what you see before you have done it.
    fn read_block(&mut self, block: &Block) {
        match block {
            Block::Heading { text, .. } | Block::Paragraph(text) => self.read_spans(text),
            Block::List { items, .. } => items.iter().for_each(|item| self.read_blocks(item)),
            Block::Table { rows, .. } => rows.iter().flatten().for_each(|cell| self.read_spans(cell)),
            Block::Callout { body, .. } | Block::Quote(body) => self.read_blocks(body),
            Block::Code { text, .. } => self.terms.extend(terms(text)),
            Block::Step(step) => {
                self.read_spans(&step.title);
                self.read_blocks(&step.text);
            }
            _ => {}
        }
    }

    fn read_spans(&mut self, spans: &[Inline]) {
        for span in spans {
            match span {
                Inline::Code(code) => self.read_code(code),
                Inline::Emphasis(inner) | Inline::Strong(inner) | Inline::Link { text: inner, .. } => {
                    self.read_spans(inner);
                }
                Inline::Text(_) | Inline::LineBreak => {}
            }
        }
    }

    /// Prose names a subcommand or an option without its program.
    fn read_code(&mut self, code: &str) {
        self.terms.extend(terms(code));
        if !PROGRAMS.iter().any(|program| code.contains(program)) {
            for program in &self.programs {
                self.terms.extend(terms(&format!("{program} {code}")));
            }
        }
    }
}
