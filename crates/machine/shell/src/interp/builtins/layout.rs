//! Prints functions as `declare -f` and `type` do (bash: print_cmd.c).

use crate::grammar::Parser;
use crate::grammar::ast::{
    AssignValue, Assignment, CaseEnd, Command, Cond, Function, Kind, Link, List, Part, Pipeline, Redirect, Simple,
    Target, Word,
};
use std::rc::Rc;

/// The definition of a function, with a line break at its end.
pub fn function(function: &Function) -> String {
    let parsed = Parser::verbatim(&function.source).next_command();
    let mut page = Page::default();
    page.put(&format!("{} () \n", function.name));
    match parsed.ok().flatten().as_ref().and_then(|list| list.items.first()) {
        Some(item) => page.command(&item.first.commands[0]),
        None => page.put(&function.source),
    }
    page.text + "\n"
}

/// The usual notation for each command of a pipeline.
pub fn commands(text: &str) -> Vec<String> {
    let Ok(Some(list)) = Parser::verbatim(text).next_command() else { return vec![text.to_owned()] };
    let shown = |command: &Rc<Command>| {
        let mut page = Page::default();
        page.command(command);
        page.text
    };
    list.items.iter().flat_map(|item| &item.first.commands).map(shown).collect()
}

#[derive(Default)]
struct Page {
    text: String,
    indent: usize,
    /// The bodies of here-documents that follow after this line.
    documents: String,
}

/// The source text of a word.
fn word(word: &Word) -> String {
    let part = |part: &Part| match part {
        Part::Text(text) | Part::Quoted(text) => text.clone(),
        Part::Array(items) => array(items),
        _ => String::new(),
    };
    word.parts.iter().map(part).collect()
}

fn words(all: &[Word]) -> String {
    all.iter().map(word).collect::<Vec<_>>().join(" ")
}

fn array(items: &[(Option<Word>, Word)]) -> String {
    let item = |(key, value): &(Option<Word>, Word)| match key {
        Some(key) => format!("[{}]={}", word(key), word(value)),
        None => word(value),
    };
    format!("({})", items.iter().map(item).collect::<Vec<_>>().join(" "))
}

fn assignment(one: &Assignment) -> String {
    let index = one.index.as_ref().map(|index| format!("[{}]", word(index))).unwrap_or_default();
    let value = match &one.value {
        AssignValue::Word(value) => word(value),
        AssignValue::Array(items) => array(items),
    };
    format!("{}{index}{}{value}", one.name, if one.append { "+=" } else { "=" })
}

fn condition(cond: &Cond) -> String {
    let inner = |cond: &Cond| match cond {
        Cond::Or(..) => format!("( {} )", condition(cond)),
        _ => condition(cond),
    };
    match cond {
        Cond::Not(one) => format!("! {}", inner(one)),
        Cond::And(left, right) => format!("{} && {}", inner(left), inner(right)),
        Cond::Or(left, right) => format!("{} || {}", condition(left), condition(right)),
        Cond::Unary(operator, operand) => format!("{operator} {}", word(operand)),
        Cond::Binary(left, operator, right) => format!("{} {operator} {}", word(left), word(right)),
        Cond::Word(one) => format!("-n {}", word(one)),
    }
}

impl Page {
    fn put(&mut self, text: &str) {
        self.text.push_str(text);
    }

    fn line(&mut self) {
        // An empty line has no indentation.
        let end = self.text.trim_end_matches(' ').len();
        if self.text[..end].ends_with('\n') {
            self.text.truncate(end);
        }
        self.text.push('\n');
        if !self.documents.is_empty() {
            let documents = std::mem::take(&mut self.documents);
            self.put(&(documents + "\n"));
        }
        self.put(&" ".repeat(self.indent));
    }

    /// Prints commands one below the other. Inside of `do` and similar words, the last one ends with a semicolon, too.
    fn list(&mut self, list: &List, closed: bool) {
        let count = list.items.len();
        for (at, item) in list.items.iter().enumerate() {
            self.pipeline(&item.first);
            for (link, pipeline) in &item.rest {
                self.put(if *link == Link::And { " && " } else { " || " });
                self.pipeline(pipeline);
            }
            let last = at + 1 == count;
            if item.background {
                self.put(if last { " &" } else { " & " });
                continue;
            }
            // A here-document already ends the line.
            if self.documents.is_empty() && (!last || closed) {
                self.text.push(';');
            }
            if !last {
                self.line();
            }
        }
    }

    fn pipeline(&mut self, pipeline: &Pipeline) {
        if pipeline.timed.is_some() {
            self.put("time ");
        }
        if pipeline.negated {
            self.put("! ");
        }
        for (at, command) in pipeline.commands.iter().enumerate() {
            if at > 0 {
                self.put(" | ");
            }
            self.command(command);
        }
    }

    /// Prints an indented list between two words.
    fn block(&mut self, list: &List, end: &str) {
        self.indent += 4;
        self.line();
        self.list(list, true);
        self.indent -= 4;
        self.line();
        self.put(end);
    }

    fn command(&mut self, command: &Command) {
        match &command.kind {
            Kind::Simple(simple) => self.simple(simple),
            Kind::Group(list) => {
                self.put("{ ");
                self.indent += 4;
                self.line();
                self.list(list, false);
                self.indent -= 4;
                self.line();
                self.put("}");
            }
            Kind::Subshell(list) => {
                self.put("( ");
                self.list(list, false);
                self.put(" )");
            }
            Kind::If { arms, otherwise } => self.branches(arms, otherwise.as_ref()),
            Kind::For { name, words: all, body, .. } | Kind::Select { name, words: all, body } => {
                let keyword = if matches!(command.kind, Kind::For { .. }) { "for" } else { "select" };
                let all = all.as_ref().map_or("\"$@\"".to_owned(), |all| words(all));
                self.put(&format!("{keyword} {name} in {all};"));
                self.line();
                self.put("do");
                self.block(body, "done");
            }
            Kind::ForArith { init, test, step, body } => {
                self.put(&format!("for (({}; {}; {}))", word(init).trim(), word(test).trim(), word(step).trim()));
                self.line();
                self.put("do");
                self.block(body, "done");
            }
            Kind::While { until, test, body } => {
                self.put(if *until { "until " } else { "while " });
                self.list(test, false);
                self.put("; do");
                self.block(body, "done");
            }
            Kind::Case { subject, arms, .. } => {
                self.put(&format!("case {} in ", word(subject)));
                self.indent += 4;
                for arm in arms {
                    self.line();
                    let patterns: Vec<String> = arm.patterns.iter().map(word).collect();
                    self.put(&format!("{})", patterns.join(" | ")));
                    self.indent += 4;
                    self.line();
                    self.list(&arm.body, false);
                    self.indent -= 4;
                    self.line();
                    self.put(match arm.end {
                        CaseEnd::Break => ";;",
                        CaseEnd::Fall => ";&",
                        CaseEnd::Resume => ";;&",
                    });
                }
                self.indent -= 4;
                self.line();
                self.put("esac");
            }
            Kind::Function(function) => {
                self.put(&format!("function {} () ", function.name));
                self.line();
                self.command(&function.body);
            }
            Kind::Coproc { name, body } => {
                self.put(&format!("coproc {name} "));
                self.command(body);
            }
            Kind::Arith(text) => self.put(&format!("(({}))", word(text))),
            Kind::Cond(cond) => self.put(&format!("[[ {} ]]", condition(cond))),
        }
        for redirect in &command.redirects {
            self.redirect(redirect);
        }
    }

    fn simple(&mut self, simple: &Simple) {
        let all: Vec<String> = simple.assignments.iter().map(assignment).chain(simple.words.iter().map(word)).collect();
        self.put(&all.join(" "));
    }

    /// Prints `elif` as bash does: as another `if` after `else`.
    fn branches(&mut self, arms: &[(List, List)], otherwise: Option<&List>) {
        let [(test, body), rest @ ..] = arms else { return };
        self.put("if ");
        self.list(test, false);
        self.put("; then");
        if rest.is_empty() && otherwise.is_none() {
            return self.block(body, "fi");
        }
        self.block(body, "else");
        if rest.is_empty() {
            return otherwise.into_iter().for_each(|otherwise| self.block(otherwise, "fi"));
        }
        self.indent += 4;
        self.line();
        self.branches(rest, otherwise);
        self.put(";");
        self.indent -= 4;
        self.line();
        self.put("fi");
    }

    fn redirect(&mut self, redirect: &Redirect) {
        let fd = |default: u32| match &redirect.variable {
            Some(name) => format!("{{{name}}}"),
            None if redirect.fd == default => String::new(),
            None => redirect.fd.to_string(),
        };
        let text = match &redirect.target {
            Target::Read(file) => format!("{}< {}", fd(0), word(file)),
            Target::Write(file) => format!("{}> {}", fd(1), word(file)),
            Target::Clobber(file) => format!("{}>| {}", fd(1), word(file)),
            Target::Append(file) => format!("{}>> {}", fd(1), word(file)),
            Target::ReadWrite(file) => format!("{}<> {}", fd(0), word(file)),
            Target::Dup(source) if redirect.fd == 0 => format!("0<&{}", word(source)),
            Target::Dup(source) => format!("{}>&{}", redirect.fd, word(source)),
            Target::Both(file) => format!("&> {}", word(file)),
            Target::BothAppend(file) => format!("&>> {}", word(file)),
            Target::HereString(text) => format!("{}<<< {}", fd(0), word(text)),
            Target::HereDoc(body, mark) => {
                let end = mark.trim_start_matches(['<', '-']).trim_matches('\'');
                let body = body.get().map(word).unwrap_or_default();
                self.documents.push_str(&format!("{body}{end}\n"));
                format!("{}{mark}", fd(0))
            }
        };
        self.put(&format!(" {text}"));
    }
}
