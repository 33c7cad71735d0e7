//! Expands words.

use super::Flow;
use super::fields::{Field, Fields};
use super::io::{Fd, Io};
use super::pattern::{self, Pattern};
use super::shell::{ProcessFile, Shell};
use super::{brace, glob};
use crate::grammar::ast::{Kind, List, Part, Redirect, Target, Word};
use crate::grammar::{Parser, arith};
use crate::io::{Capture, Reader, pipe};
use crate::limits::Limit;
use crate::os::future::LocalBoxFuture;
use std::rc::Rc;

/// The maximum output of `$( )`, in bytes.
const SUBSTITUTION_LIMIT: usize = 16 << 20;
/// The maximum size of a command's words, in bytes, similar to the kernel's limit for `exec`.
const ARGUMENTS_LIMIT: usize = 8 << 20;

/// The treatment of expansions inside a word.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Mode {
    /// Unquoted: values are split, and can match file names.
    Split,
    /// The same in the operand of `${x:-a b}`, whose own text is split, too.
    Operand,
    /// Unquoted, but without splitting: in assignments, `case` and `[[ ]]`.
    Whole,
    /// Inside double quotes.
    Quoted,
}

impl Shell {
    fn separators(&self) -> String {
        self.session.borrow().get("IFS").unwrap_or(" \t\n").to_owned()
    }

    /// Expands the words of a command.
    pub(super) async fn words(&self, words: &[Word], io: &Io) -> Result<Vec<String>, Flow> {
        let mut out = Vec::new();
        let mut size = 0;
        for word in words {
            let Some(expanded) = brace::expand(word) else {
                Limit::Words.report();
                self.complain(io, &format!("brace expansion: more than {} words", brace::MAX_WORDS));
                return Err(Flow::Abort(1));
            };
            for word in expanded {
                let start = out.len();
                self.word_fields(&word, io, &mut out).await?;
                size += out[start..].iter().map(|w| w.len() + 1).sum::<usize>();
                if size > ARGUMENTS_LIMIT {
                    Limit::Words.report();
                    self.complain(io, "Argument list too long");
                    return Err(Flow::Abort(1));
                }
            }
        }
        Ok(out)
    }

    async fn word_fields(&self, word: &Word, io: &Io, out: &mut Vec<String>) -> Result<(), Flow> {
        if let [Part::Text(text)] = word.parts.as_slice()
            && !text.starts_with('~')
            && !pattern::is_pattern(text)
        {
            out.push(text.clone());
            return Ok(());
        }
        let mut fields = Fields::new(&self.separators());
        self.parts(&word.parts, io, Mode::Split, true, &mut fields).await?;
        for field in fields.finish() {
            self.glob_field(&field, io, out)?;
        }
        Ok(())
    }

    fn glob_field(&self, field: &Field, io: &Io, out: &mut Vec<String>) -> Result<(), Flow> {
        let session = self.session.borrow();
        let options = session.options;
        if field.globs() && !options.no_glob {
            let how = glob::Options {
                hidden: options.shopt("dotglob"),
                deep: options.shopt("globstar"),
                ignores_case: options.shopt("nocaseglob"),
                groups: options.has_extended_patterns(),
            };
            let matches = self.process.fs().with(|vfs| glob::expand(vfs, session.cwd(), field.pattern(), how));
            if matches.is_empty() && options.shopt("failglob") {
                drop(session);
                self.complain(io, &format!("no match: {}", field.text()));
                return Err(Flow::Abort(1));
            }
            if !matches.is_empty() || options.shopt("nullglob") {
                out.extend(matches);
                return Ok(());
            }
        }
        out.push(field.text());
        Ok(())
    }

    /// Compiles a pattern for `case`, `[[ ]]` and `${ }`.
    pub(super) fn pattern(&self, text: &str) -> Pattern {
        Pattern::with_groups(text, self.session.borrow().options.has_extended_patterns())
    }

    /// Whether a text matches a pattern of `case` or `[[ ]]`.
    pub(super) fn matches(&self, pattern: &str, text: &str, groups: bool) -> bool {
        let options = self.session.borrow().options;
        let case = |text: &str| if options.shopt("nocasematch") { text.to_lowercase() } else { text.to_owned() };
        Pattern::with_groups(&case(pattern), groups || options.has_extended_patterns()).matches(&case(text))
    }

    /// Expands a word to a single text, without splitting or matching file names.
    pub(super) async fn word_text(&self, word: &Word, io: &Io) -> Result<String, Flow> {
        Ok(pattern::unescape(&self.word_pattern(word, io).await?))
    }

    /// Expands a word to a pattern, in which quoted characters are escaped.
    pub(super) async fn word_pattern(&self, word: &Word, io: &Io) -> Result<String, Flow> {
        let mut fields = Fields::new("");
        self.parts(&word.parts, io, Mode::Whole, true, &mut fields).await?;
        let fields: Vec<_> = fields.finish().iter().map(|field| field.pattern().to_owned()).collect();
        Ok(fields.join(" "))
    }

    /// Expands the value of an assignment: like [`Shell::word_text`], but also expands tildes after colons.
    pub(super) async fn assigned_text(&self, word: &Word, io: &Io) -> Result<String, Flow> {
        if let [Part::Text(text)] = word.parts.as_slice()
            && text.contains('~')
        {
            let pieces: Vec<_> = text.split(':').map(|piece| self.tilde(piece)).collect();
            return Ok(pieces.join(":"));
        }
        self.word_text(word, io).await
    }

    pub(super) fn parts<'a>(
        &'a self,
        parts: &'a [Part],
        io: &'a Io,
        mode: Mode,
        at_start: bool,
        out: &'a mut Fields,
    ) -> LocalBoxFuture<'a, Result<(), Flow>> {
        Box::pin(async move {
            for (i, part) in parts.iter().enumerate() {
                match part {
                    Part::Text(text) if i == 0 && at_start && text.starts_with('~') => {
                        let expanded = self.tilde(text);
                        let end = text.find('/').map_or("", |at| &text[at..]);
                        if expanded != *text && mode != Mode::Quoted {
                            out.quoted(expanded.strip_suffix(end).unwrap_or(&expanded));
                            literal(out, end, mode);
                        } else {
                            literal(out, text, mode);
                        }
                    }
                    Part::Text(text) if mode == Mode::Quoted => out.quoted(text),
                    Part::Text(text) => literal(out, text, mode),
                    Part::Quoted(text) => out.quoted(text),
                    Part::Double(inner) => {
                        // `"$@"` without parameters expands to no word, all other quotes to at least one.
                        let only_list =
                            matches!(inner.as_slice(), [Part::Param(param)] if super::param::is_list(param));
                        if !only_list {
                            out.quoted("");
                        }
                        self.parts(inner, io, Mode::Quoted, false, out).await?;
                    }
                    Part::Param(param) => self.param(param, io, mode, out).await?,
                    Part::Command(list) => {
                        let text = self.substitute(list.clone(), io).await?;
                        emit(out, &text, mode);
                    }
                    Part::Arith(word) => {
                        let value = self.arith(word, io).await?;
                        emit(out, &value.to_string(), mode);
                    }
                    Part::Process(list, reads) => {
                        let path = self.process_file(list.clone(), *reads, io).await?;
                        out.quoted(&path);
                    }
                    Part::Bad(text) => {
                        self.complain(io, &format!("{text}: bad substitution"));
                        return Err(Flow::Abort(1));
                    }
                    Part::Array(_) => {}
                }
            }
            Ok(())
        })
    }

    /// `~`, `~/x`, `~+`, `~root`.
    pub(super) fn tilde(&self, text: &str) -> String {
        if !text.starts_with('~') {
            return text.to_owned();
        }
        let end = text.find('/').unwrap_or(text.len());
        let session = self.session.borrow();
        let home = match &text[1..end] {
            "" => Some(session.get("HOME").unwrap_or("/root").to_owned()),
            "+" => Some(session.cwd().to_owned()),
            "-" => session.get("OLDPWD").map(str::to_owned),
            "root" => Some("/root".to_owned()),
            _ => None,
        };
        match home {
            Some(home) => format!("{home}{}", &text[end..]),
            None => text.to_owned(),
        }
    }

    /// Runs commands, and returns their output without trailing newlines.
    pub(super) async fn substitute(&self, list: Rc<List>, io: &Io) -> Result<String, Flow> {
        let mut bytes = self.output(list, io).await?;
        bytes.retain(|b| *b != 0);
        while bytes.last() == Some(&b'\n') {
            bytes.pop();
        }
        Ok(crate::limits::text_of(bytes))
    }

    /// The content of a redirected file.
    fn content<'a>(&'a self, redirects: &'a [Redirect], io: &'a Io) -> LocalBoxFuture<'a, Result<Vec<u8>, Flow>> {
        Box::pin(async move {
            let opened = self.redirected(redirects, io).await?;
            self.substituted.set(i32::from(opened.is_none()));
            let Some(opened) = opened else { return Ok(Vec::new()) };
            Ok(opened.stdin().read_to_end(SUBSTITUTION_LIMIT).await.unwrap_or_default())
        })
    }

    /// Runs a command list and returns its output.
    async fn output(&self, list: Rc<List>, io: &Io) -> Result<Vec<u8>, Flow> {
        // `$(< file)` is the content of the file.
        if let Some(redirects) = only_reads(&list) {
            return self.content(redirects, io).await;
        }
        let (writer, capture) = Capture::new(SUBSTITUTION_LIMIT);
        let inner = io.clone();
        inner.set(1, Fd::Write(writer));
        let group = Some(self.process.record.group.get());
        let (nested, trace_level) = (self.nesting.get(), self.trace_level.get());
        let child = self.fork(&inner, group, move |shell, io| {
            shell.nesting.set(nested + 1);
            shell.trace_level.set(trace_level + 1);
            Box::pin(async move { shell.list(&list, &io).await })
        });
        drop(inner);
        let child = match child {
            Ok(child) => child,
            Err(error) => {
                self.complain(io, &format!("fork: retry: {error}"));
                return Err(Flow::Abort(error.code()));
            }
        };
        let status = child.wait().await;
        self.substituted.set(status.code);
        Ok(capture.take())
    }

    /// `< <( )` and `> >( )`: a pipe from or to the command, which runs at the same time.
    pub(super) fn process_stream(&self, list: Rc<List>, reads: bool, io: &Io) -> Result<Fd, Flow> {
        let (inner, (reader, writer)) = (io.clone(), pipe());
        let (fd, inner_end, own_end) =
            if reads { (1, Fd::Write(writer), Fd::Read(reader)) } else { (0, Fd::Read(reader), Fd::Write(writer)) };
        inner.set(fd, inner_end);
        let group = Some(self.process.record.group.get());
        let child = self.fork(&inner, group, move |shell, io| Box::pin(async move { shell.list(&list, &io).await }));
        let child = child.map_err(|error| self.cannot_fork(error, io))?;
        if !reads {
            let mut readers = self.readers.borrow_mut();
            readers.retain(|reader| reader.status().is_none());
            readers.push(child);
        }
        Ok(own_end)
    }

    /// Removes the files of `<( )` and `>( )` after a command, except for the first ones, which belong to a caller. The
    /// commands of `>( )` run with what was written to theirs.
    pub(super) fn close_process_files<'a>(&'a self, first: usize, io: &'a Io) -> LocalBoxFuture<'a, Result<(), Flow>> {
        Box::pin(async move {
            let files = self.process_files.borrow_mut().split_off(first);
            for ProcessFile { path, reader } in files {
                let data = self.process.fs().read(&path).unwrap_or_default();
                let _ = self.process.fs().remove_file(&path);
                let Some(list) = reader else { continue };
                let inner = io.clone();
                inner.set(0, Fd::Read(Reader::bytes(data.to_vec())));
                let group = Some(self.process.record.group.get());
                let child =
                    self.fork(&inner, group, move |shell, io| Box::pin(async move { shell.list(&list, &io).await }));
                child.map_err(|error| self.cannot_fork(error, io))?.wait().await;
            }
            Ok(())
        })
    }

    /// `<( )` is a file with the output of the command; `>( )` is a file that the command reads afterwards.
    async fn process_file(&self, list: Rc<List>, reads: bool, io: &Io) -> Result<String, Flow> {
        let path = format!("/tmp/.fd{}", self.kernel().sequence());
        let (content, reader) = if reads { (self.output(list, io).await?, None) } else { (Vec::new(), Some(list)) };
        self.process_files.borrow_mut().push(ProcessFile { path: path.clone(), reader });
        let written = self.process.fs().write(&path, content);
        if let Err(error) = written {
            self.complain(io, &format!("{path}: {error}"));
        }
        Ok(path)
    }

    pub(super) async fn arith(&self, word: &Word, io: &Io) -> Result<i64, Flow> {
        let text = self.word_text(word, io).await?;
        match self.evaluate(&text) {
            Ok(value) => Ok(value),
            Err(message) => {
                self.complain(io, &message);
                Err(Flow::Abort(1))
            }
        }
    }

    /// Expands the variables and commands of a prompt, which does not change `$?`.
    pub(crate) async fn expand_prompt(&self, text: &str) -> String {
        let Ok(word) = Parser::template(text) else { return text.to_owned() };
        let status = self.session.borrow().status;
        let shown = self.word_text(&word, &self.io).await;
        self.session.borrow_mut().status = status;
        shown.unwrap_or_default()
    }

    /// Evaluates `(( ))`.
    pub(super) async fn traced_arith(&self, word: &Word, io: &Io) -> Result<i64, Flow> {
        let text = self.word_text(word, io).await?;
        self.traced_evaluate(&text, io).await
    }

    /// Evaluates an expression of `for (( ; ; ))`, which is 1 if it is missing.
    pub(super) async fn loop_arith(&self, word: &Word, io: &Io) -> Result<i64, Flow> {
        let text = self.word_text(word, io).await?;
        let text = if text.trim().is_empty() { "1" } else { &text };
        self.run_debug_trap(self.line.get(), &|| format!("(({}))", text.trim())).await?;
        self.traced_evaluate(text, io).await
    }

    async fn traced_evaluate(&self, text: &str, io: &Io) -> Result<i64, Flow> {
        self.trace_command(io, || format!("(( {} ))", text.trim())).await;
        self.evaluate(text).map_err(|message| {
            self.complain(io, &format!("((: {message}"));
            Flow::Abort(1)
        })
    }

    /// Evaluates an arithmetic expression.
    ///
    /// # Errors
    /// The message that bash prints after the expression.
    pub(super) fn evaluate(&self, text: &str) -> Result<i64, String> {
        arith::evaluate(text, &mut &*self)
    }
}

/// The redirection of a list that consists of a single `< file`.
fn only_reads(list: &List) -> Option<&[Redirect]> {
    let [item] = list.items.as_slice() else { return None };
    let [command] = item.first.commands.as_slice() else { return None };
    let Kind::Simple(simple) = &command.kind else { return None };
    let reads = matches!(command.redirects.as_slice(), [Redirect { fd: 0, target: Target::Read(_), .. }]);
    (reads && item.rest.is_empty() && simple.words.is_empty() && simple.assignments.is_empty())
        .then_some(&command.redirects)
}

/// The variables of a shell, including the dynamic ones (`SECONDS`, `RANDOM`).
impl arith::Variables for &Shell {
    fn is_map(&self, name: &str) -> bool {
        self.session.borrow().is_map(name)
    }

    fn read(&self, name: &str, index: Option<&str>) -> Option<String> {
        let known = self.session.borrow().read(name, index);
        if known.is_some() && name != "SECONDS" || index.is_some() { known } else { self.scalar(name) }
    }

    fn write(&mut self, name: &str, index: Option<&str>, value: i64) -> Result<(), String> {
        self.session.borrow_mut().write(name, index, value)
    }
}

/// Adds unquoted text from the script.
fn literal(out: &mut Fields, text: &str, mode: Mode) {
    if mode == Mode::Operand { out.split(text) } else { out.text(text) }
}

/// Adds the value of an expansion.
pub(super) fn emit(out: &mut Fields, text: &str, mode: Mode) {
    match mode {
        Mode::Split | Mode::Operand => out.split(text),
        Mode::Whole if text.is_empty() => {}
        // In `case` and `[[ ]]`, an unquoted value can contain pattern characters.
        Mode::Whole => out.text(text),
        Mode::Quoted => out.quoted(text),
    }
}
