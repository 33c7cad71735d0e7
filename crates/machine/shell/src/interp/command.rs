//! Simple commands: assignments, functions, builtins, programs.

use super::builtins::{self, Builtin};
use super::io::Io;
use super::script::Step;
use super::session::Var;
use super::shell::{Called, Dialect, MAX_NESTING, Shell};
use super::{Flow, Ran};
use crate::grammar::ast::{AssignValue, Assignment, Function, Part, Redirect, Simple, Word};
use crate::grammar::{Parser, is_name};
use crate::limits::Limit;
use crate::os::future::LocalBoxFuture;
use crate::os::loader;
use crate::os::process::{Process, Signal, SpawnError, Spec, Stdio, start};
use crate::record::{FailedRedirection, Run};
use sorted::SortedMap;
use std::rc::Rc;

impl Shell {
    /// Runs a simple command. `last` means that this shell has no further commands.
    pub(super) async fn simple(&self, simple: &Simple, redirects: &[Redirect], io: &Io, last: bool) -> Ran {
        let outer = self.process_files.borrow().len();
        let mut run = None;
        let ran = match self.alias(simple, redirects) {
            Some(list) => self.run_alias(&list, io, last).await,
            None => self.expanded_simple(simple, redirects, io, last, &mut run).await,
        };
        if let Some(run) = run {
            let code = match ran {
                Ok(code) | Err(Flow::Exit(code) | Flow::Abort(code) | Flow::Return(code)) => code,
                Err(_) => 0,
            };
            self.process.end_run(&run, code);
        }
        if self.process_files.borrow().len() > outer {
            self.close_process_files(outer, io).await?;
        }
        ran
    }

    /// Sets `run` to the record of the command, once its words are known.
    async fn expanded_simple(
        &self,
        simple: &Simple,
        redirects: &[Redirect],
        io: &Io,
        last: bool,
        run: &mut Option<Rc<Run>>,
    ) -> Ran {
        self.substituted.set(0);
        let declares = simple.words.first().and_then(Word::plain).is_some_and(builtins::declares);
        let known = match self.ahead.borrow().first() {
            Some(Step::Program(words, _)) => Some(words.clone()),
            Some(Step::Call(name, ..)) => Some(vec![name.clone()]),
            _ => None,
        };
        let argv = match known {
            Some(words) => words,
            None if declares => self.declaration_words(&simple.words, io).await?,
            None => self.words(&simple.words, io).await?,
        };
        *run = self.process.begin_command(&argv, self.session.borrow().cwd(), self.source_file());
        if argv.first().is_some_and(|name| self.builtin(name).is_none()) {
            self.catch_up_for(argv.iter().map(String::as_str)).await;
        }
        let inner;
        let io = if redirects.is_empty() {
            io
        } else {
            match self.redirected(redirects, io).await? {
                Some(redirected) => {
                    if argv.first().is_some_and(|name| name == "exec") && argv.len() == 1 {
                        io.replace(redirected);
                        return Ok(0);
                    }
                    inner = redirected;
                    &inner
                }
                None => {
                    self.process.record_fact_of(&argv, || FailedRedirection);
                    return Ok(1);
                }
            }
        };
        if let Some(run) = run {
            run.may_fail.set(self.tested.get() > 0 || io.stderr().is_null());
        }
        argv.last().map_or("", String::as_str).clone_into(&mut self.session.borrow_mut().last_word);
        let Some(name) = argv.first() else {
            for assignment in &simple.assignments {
                self.assign(assignment, io).await?;
            }
            return Ok(self.substituted.get());
        };
        let function = self.session.borrow().functions.get(name).cloned();
        let builtin = self.builtin(name);
        if function.is_none() && builtin.is_none() {
            let env = self.command_env(&simple.assignments, io).await?;
            self.trace_words(&argv, io).await;
            return self.external(argv, env, io, last).await;
        }
        let saved = self.assign_for_command(&simple.assignments, io).await?;
        self.trace_words(&argv, io).await;
        let ran = match (function, builtin) {
            (Some(function), _) => {
                let last_word = argv.last().cloned().unwrap_or_default();
                let ran = self.call(&function, argv, io).await;
                self.session.borrow_mut().last_word = last_word;
                ran
            }
            (None, Some(Builtin::Shell(body))) => {
                let _step = self.under(Step::Whole);
                let ran = builtins::run(body, self, argv, io).await;
                io.stdout().flush().await;
                ran
            }
            (None, Some(Builtin::Tool(body))) => Ok(body(self.as_process(argv, io)).await),
            (None, None) => Ok(127),
        };
        self.session.borrow_mut().restore(saved);
        ran
    }

    /// Expands the words of `export` and similar builtins. Words that look like assignments are expanded like those.
    async fn declaration_words(&self, words: &[Word], io: &Io) -> Result<Vec<String>, Flow> {
        let mut out = Vec::new();
        for word in words {
            let head = match word.parts.first() {
                Some(Part::Text(text)) => text.as_str(),
                _ => "",
            };
            let equals = head.find('=').filter(|at| is_name(head[..*at].trim_end_matches('+')));
            match (equals, word.parts.last()) {
                (Some(_), Some(Part::Array(elements))) => {
                    let mut text = head.to_owned();
                    text.push('(');
                    for (key, value) in elements.iter() {
                        if let Some(key) = key {
                            text.push_str(&format!("[{}]=", self.word_text(key, io).await?));
                        }
                        for value in self.words(std::slice::from_ref(value), io).await? {
                            text.push_str(&format!("{} ", super::slice::shell_quote(&value)));
                        }
                    }
                    text.push(')');
                    out.push(text);
                }
                (Some(at), _) => {
                    let mut value = word.clone();
                    value.parts[0] = Part::Text(head[at + 1..].to_owned());
                    if at + 1 == head.len() {
                        value.parts.remove(0);
                    }
                    out.push(format!("{}{}", &head[..=at], self.assigned_text(&value, io).await?));
                }
                (None, _) => out.extend(self.words(std::slice::from_ref(word), io).await?),
            }
        }
        Ok(out)
    }

    /// Prints a command, if `set -x` is on, after `PS4`. Its first character is repeated for each level.
    pub(super) fn trace_command<'a>(&'a self, io: &'a Io, text: impl FnOnce() -> String) -> LocalBoxFuture<'a, ()> {
        match self.session.borrow().options.trace {
            true => Box::pin(self.print_trace(io, text())),
            false => Box::pin(std::future::ready(())),
        }
    }

    async fn trace_words(&self, words: &[String], io: &Io) {
        self.trace_command(io, || words.iter().map(|word| trace_word(word)).collect::<Vec<_>>().join(" ")).await;
    }

    async fn trace_assignment(&self, assignment: &Assignment, value: &str, io: &Io) {
        let operator = if assignment.append { "+=" } else { "=" };
        self.trace_command(io, || format!("{}{operator}{}", assignment.name, trace_word(value))).await;
    }

    async fn print_trace(&self, io: &Io, text: String) {
        let mut head = self.session.borrow().get("PS4").unwrap_or("+ ").to_owned();
        if let Ok(word) = Parser::template(&head) {
            self.session.borrow_mut().options.trace = false;
            head = self.word_text(&word, io).await.unwrap_or_default();
            self.session.borrow_mut().options.trace = true;
        }
        let first = head.chars().next().map(String::from).unwrap_or_default();
        let levels = first.repeat(self.trace_level.get() as usize);
        io.stderr().put(format!("{levels}{head}{text}\n"));
    }

    /// Runs an assignment in this shell.
    pub(super) async fn assign(&self, assignment: &Assignment, io: &Io) -> Result<(), Flow> {
        let name = &assignment.name;
        let result = match (&assignment.value, &assignment.index) {
            (AssignValue::Word(word), None) => {
                let text = self.assigned_text(word, io).await?;
                self.trace_assignment(assignment, &text, io).await;
                self.session.borrow_mut().assign(name, &text, assignment.append)
            }
            (AssignValue::Word(word), Some(index)) => {
                let text = self.assigned_text(word, io).await?;
                let key = self.word_text(index, io).await?;
                self.session.borrow_mut().assign_element(name, &key, &text, assignment.append)
            }
            (AssignValue::Array(elements), _) => {
                let mut items = Vec::new();
                for (key, word) in elements {
                    match key {
                        Some(key) => {
                            let key = self.word_text(key, io).await?;
                            items.push((Some(key), self.word_text(word, io).await?));
                        }
                        None => {
                            let words = self.words(std::slice::from_ref(word), io).await?;
                            items.extend(words.into_iter().map(|word| (None, word)));
                        }
                    }
                }
                self.session.borrow_mut().assign_array(name, items, assignment.append)
            }
        };
        match result {
            Ok(()) => Ok(()),
            Err(refused) => {
                self.complain(io, &refused.0);
                Err(Flow::Abort(1))
            }
        }
    }

    /// `VAR=x cmd` for functions and builtins: assigns the variables, and returns the previous values, which are
    /// restored afterwards.
    async fn assign_for_command(
        &self,
        assignments: &[Assignment],
        io: &Io,
    ) -> Result<SortedMap<String, Option<Var>>, Flow> {
        let mut saved = SortedMap::new();
        for assignment in assignments {
            let old = self.session.borrow().vars.get(&assignment.name).cloned();
            saved.entry(assignment.name.clone()).or_insert(old);
            self.assign(assignment, io).await?;
            if let Some(var) = self.session.borrow_mut().vars.get_mut(&assignment.name) {
                var.exported = true;
            }
        }
        Ok(saved)
    }

    /// The environment of a program: exported variables, and the assignments before its name.
    async fn command_env(&self, assignments: &[Assignment], io: &Io) -> Result<SortedMap<String, String>, Flow> {
        let mut env = self.session.borrow().env();
        for assignment in assignments {
            if let AssignValue::Word(word) = &assignment.value {
                let text = self.assigned_text(word, io).await?;
                self.trace_assignment(assignment, &text, io).await;
                let old =
                    if assignment.append { env.remove(&assignment.name).unwrap_or_default() } else { String::new() };
                env.insert(assignment.name.clone(), old + &text);
            }
        }
        Ok(env)
    }

    /// Calls a function.
    pub(super) fn call<'a>(
        &'a self,
        function: &'a Rc<Function>,
        argv: Vec<String>,
        io: &'a Io,
    ) -> LocalBoxFuture<'a, Ran> {
        Box::pin(async move {
            if self.nesting.get() >= MAX_NESTING {
                let name = &function.name;
                Limit::Nesting.report();
                self.complain(io, &format!("{name}: maximum function nesting level exceeded ({MAX_NESTING})"));
                return Err(Flow::Abort(1));
            }
            let (outer, traps) = match self.ahead() {
                Some(Step::Call(_, outer, traps)) => (outer, traps),
                _ => {
                    let mut session = self.session.borrow_mut();
                    session.push_frame();
                    let outer = std::mem::replace(&mut session.positional, argv.into_iter().skip(1).collect());
                    (outer, self.script.suspend_traps(session.options))
                }
            };
            let _step = self.under(Step::Call(function.name.clone(), outer.clone(), traps.clone()));
            let source = function.file.get().cloned().unwrap_or_default();
            let line = self.line.get();
            self.call_stack.borrow_mut().push(Called { function: function.name.clone(), source, line });
            self.nesting.set(self.nesting.get() + 1);
            self.calls.set(self.calls.get() + 1);
            let loops = self.loops.replace(0);
            let ran = match self.run_trap("DEBUG", function.body.line).await {
                Ok(_) => self.command(&function.body, io).await,
                ended => ended,
            };
            self.run_return_trap(ran, line).await?;
            self.script.resume_traps(traps);
            self.call_stack.borrow_mut().pop();
            self.line.set(line);
            self.loops.set(loops);
            self.calls.set(self.calls.get().saturating_sub(1));
            self.nesting.set(self.nesting.get().saturating_sub(1));
            let mut session = self.session.borrow_mut();
            session.pop_frame();
            session.positional = outer;
            match ran {
                Err(Flow::Return(code)) => Ok(code),
                other => other,
            }
        })
    }

    /// Runs a program and waits for it.
    pub(super) async fn external(&self, argv: Vec<String>, env: SortedMap<String, String>, io: &Io, last: bool) -> Ran {
        let now = self.kernel().now.get();
        let started = match self.ahead() {
            Some(Step::Program(_, started)) => started,
            _ => now,
        };
        let _step = self.under(Step::Program(argv.clone(), started));
        let cwd = self.session.borrow().cwd().to_owned();
        let search = env.get("PATH").map_or("", String::as_str);
        let files = self.process.fs();
        let found = loader::which(&files, &argv[0], search, &cwd)
            .and_then(|_| loader::find(self.kernel(), &files, &argv, &env, &cwd));
        let program = match found {
            Ok(program) => program,
            Err(error) => {
                self.process.record_fact_of(&argv, || error.clone());
                return Ok(self.not_started(&argv, &env, error, io));
            }
        };
        if last && self.script.exit_trap.borrow().is_none() {
            let cost = program.start_cost().unwrap_or(self.kernel().costs.get().program);
            self.process.work(cost).await;
            self.process.record.reset_signals();
            self.process.record.elapsed.set(now - started);
            self.process.record.line.replace(argv.join(" "));
            self.process.record.is_shell.set(false);
            let process = Process { env, cwd, prefix: String::new(), ..self.as_process(argv, io) };
            return Ok(program.run(process).await);
        }
        let shown = argv.join(" ");
        let spec = Spec {
            args: argv,
            env,
            cwd,
            stdio: Stdio { stdin: io.stdin(), stdout: io.stdout(), stderr: io.stderr() },
            group: Some(self.process.record.group.get()),
            command: self.process.command_id(),
            parent: self.process.pid(),
        };
        let child = match start(self.kernel(), program, spec) {
            Ok(child) => child,
            Err(error) => return Err(self.cannot_fork(error, io)),
        };
        child.record.elapsed.set(now - started);
        let status = child.wait().await;
        if let Some(signal) = status.signal
            && !self.interactive()
            && matches!(signal, Signal::Int)
            && self.process.record.catches(Signal::Int)
        {
            // If Ctrl-C ends a program, the script ends, too.
            return Err(Flow::Exit(status.code));
        }
        if status.signal == Some(Signal::Kill) || status.signal == Some(Signal::Term) {
            self.report_death(status.signal, child.pid(), &shown, io);
        }
        Ok(status.code)
    }

    fn report_death(&self, signal: Option<Signal>, pid: u32, shown: &str, io: &Io) {
        let word = if signal == Some(Signal::Kill) { "Killed" } else { "Terminated" };
        if self.interactive() {
            io.stderr().put(format!("{word}\n"));
        } else {
            self.complain(io, &format!("{pid:>5} {word:<23} {shown}"));
        }
    }

    /// Whether an assignment before a command looks like the beginning of a longer one, as in `name= blue` or
    /// `name=light blue`. Variables that are meant for programs are in capitals, except for those of proxies.
    fn has_split_assignment(&self, env: &SortedMap<String, String>) -> bool {
        let exported = self.session.borrow().env();
        let mut assigned = env.iter().filter(|(name, value)| exported.get(name.as_str()) != Some(*value));
        assigned.any(|(name, value)| {
            value.is_empty() || name.starts_with(|c: char| c.is_ascii_lowercase()) && !name.ends_with("_proxy")
        })
    }

    fn not_started(&self, argv: &[String], env: &SortedMap<String, String>, error: SpawnError, io: &Io) -> i32 {
        let name = argv[0].as_str();
        // A file in the working directory lacks `./`, and a variable lacks `$` or has spaces around `=`.
        let file = crate::path::resolve(self.session.borrow().cwd(), name);
        let is_own = self.kernel().files.borrow().metadata(&file).is_ok() || self.session.borrow().get(name).is_some();
        let is_assignment = argv.get(1).is_some_and(|next| next.starts_with('=')) || self.has_split_assignment(env);
        let is_sentence = crate::spelling::is_sentence(&argv.iter().map(String::as_str).collect::<Vec<_>>());
        if error != SpawnError::NotFound || !is_own && !is_assignment && !is_sentence {
            crate::os::loader::explain(self.kernel(), self.process.command_id(), name, &error);
        }
        let is_known = self.dialect() == Dialect::Bash || error != SpawnError::NotFound;
        // bash makes control characters visible, such as the carriage return of a line from Windows.
        let is_quoted = self.dialect() == Dialect::Bash && name.contains(char::is_control);
        let name = if is_quoted { super::slice::protect(name) } else { name.to_owned() };
        self.complain(io, &if is_known { format!("{name}: {error}") } else { format!("{name}: not found") });
        error.code()
    }
}

/// A word in the output of `set -x`.
pub(super) fn trace_word(word: &str) -> String {
    let plain = |c: char| c.is_alphanumeric() || "_-./:=@%+,~^".contains(c);
    if !word.is_empty() && word.chars().all(plain) { word.to_owned() } else { super::slice::shell_quote(word) }
}
