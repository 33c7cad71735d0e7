//! Runs lists, `&&` and `||`, pipelines and background jobs.

use super::builtins::layout;
use super::io::{Fd, Io};
use super::script::Step;
use super::shell::Shell;
use super::{Flow, Ran};
use crate::effects::{self, ChangedProcess};
use crate::grammar::ast::{Command, Item, Kind, Link, List, Pipeline, TimeFormat};
use crate::io::pipe;
use crate::limits::Limit;
use crate::os::future::LocalBoxFuture;
use crate::os::process::{Child, Signal, SpawnError};
use crate::vfs::PipelineStage;
use std::rc::Rc;

/// The maximum number of commands in a pipeline.
const MAX_PIPELINE: usize = 100;

impl Shell {
    /// Runs a list of commands.
    pub(super) fn list<'a>(&'a self, list: &'a List, io: &'a Io) -> LocalBoxFuture<'a, Ran> {
        Box::pin(async move {
            let mut code = 0;
            for (part, item) in list.items.iter().enumerate().skip(self.part_ahead().unwrap_or_default()) {
                let _step = self.under(Step::Part(part));
                code = if item.background { self.background(item, io).await? } else { self.chain(item, io).await? };
            }
            Ok(code)
        })
    }

    async fn chain(&self, item: &Item, io: &Io) -> Ran {
        let ahead = self.part_ahead().unwrap_or_default();
        let rest = item.rest.iter().map(|(link, pipeline)| (Some(*link), pipeline));
        let mut code = 0;
        for (part, (link, pipeline)) in std::iter::once((None, &item.first)).chain(rest).enumerate().skip(ahead) {
            let wanted = match link.filter(|_| part > ahead) {
                Some(Link::And) => code == 0,
                Some(Link::Or) => code != 0,
                None => true,
            };
            if wanted {
                let _step = self.under(Step::Part(part));
                code = self.pipeline(pipeline, io, part < item.rest.len()).await?;
            }
        }
        Ok(code)
    }

    fn set_status(&self, code: i32, all: Vec<i32>) {
        self.session.borrow_mut().started.get_or_insert(self.kernel().now.get());
        let mut session = self.session.borrow_mut();
        session.status = code;
        session.pipe_status = all;
    }

    /// Runs a pipeline. If its status is `tested`, `set -e` does not apply.
    async fn pipeline(&self, pipeline: &Pipeline, io: &Io, tested: bool) -> Ran {
        if self.trap("DEBUG").is_some() {
            self.debug(pipeline).await?;
        }
        let tested = tested || pipeline.negated;
        self.tested.set(self.tested.get() + u32::from(tested));
        let started = self.kernel().now.get();
        let ran = match pipeline.commands.as_slice() {
            [] => Ok((0, vec![0])),
            [command] => self.command(command, io).await.map(|code| (code, vec![code])),
            commands => self.concurrent(commands, io).await,
        };
        self.tested.set(self.tested.get().saturating_sub(u32::from(tested)));
        let (mut code, all) = ran?;
        if !self.script.signal_traps.borrow().is_empty() {
            self.run_signal_traps().await?;
        }
        if let Some(format) = pipeline.timed {
            self.print_time(started, format, io);
        }
        if pipeline.negated {
            code = i32::from(code == 0);
        }
        self.set_status(code, all);
        let failed = code != 0 && !tested && self.tested.get() == 0;
        // Except for subshells, compound commands have already applied `set -e` to their own commands.
        let counts = pipeline.commands.len() != 1
            || matches!(
                pipeline.commands[0].kind,
                Kind::Simple(_) | Kind::Subshell(_) | Kind::Arith(_) | Kind::Cond(_)
            );
        if failed && counts {
            let trap = self.script.other_traps.borrow().get("ERR").cloned();
            if let Some(trap) = trap {
                let text = layout::commands(&pipeline.text).pop().unwrap_or_default();
                self.session.borrow_mut().set("BASH_COMMAND", &text);
                let line = pipeline.commands.last().map_or(1, |command| command.line);
                self.run_hook(&trap, line).await?;
            }
            if self.session.borrow().options.exit_on_error {
                return Err(Flow::Exit(code));
            }
        }
        Ok(code)
    }

    /// Runs the DEBUG trap before the simple commands of a pipeline.
    fn debug<'a>(&'a self, pipeline: &'a Pipeline) -> LocalBoxFuture<'a, Ran> {
        Box::pin(async move {
            for (command, text) in pipeline.commands.iter().zip(layout::commands(&pipeline.text)) {
                if matches!(command.kind, Kind::Simple(_) | Kind::Arith(_) | Kind::Cond(_)) {
                    self.run_debug_trap(command.line, &|| text.clone()).await?;
                }
            }
            Ok(0)
        })
    }

    fn print_time(&self, started: u64, format: TimeFormat, io: &Io) {
        let spent = self.kernel().now.get().saturating_sub(started);
        let (minutes, millis) = (spent / 60_000_000, spent / 1000 % 60_000);
        let text = match format {
            TimeFormat::Posix => {
                format!("real {}.{:02}\nuser 0.00\nsys 0.00\n", spent / 1_000_000, spent / 10_000 % 100)
            }
            TimeFormat::Bash => {
                format!("\nreal\t{minutes}m{}.{:03}s\nuser\t0m0.000s\nsys\t0m0.000s\n", millis / 1000, millis % 1000)
            }
        };
        io.stderr().put(text);
    }

    /// Runs the commands of a pipeline concurrently, connected by pipes: each in a subshell, except for the last one
    /// with `shopt -s lastpipe`.
    async fn concurrent(&self, commands: &[Rc<Command>], io: &Io) -> Result<(i32, Vec<i32>), Flow> {
        if commands.len() > MAX_PIPELINE {
            Limit::Pipeline.report();
            return Err(self.cannot_fork(SpawnError::TooMany, io));
        }
        let group = Some(self.process.record.group.get());
        let past = self.forks_ahead();
        let mut children: Vec<Child> = Vec::new();
        let options = self.session.borrow().options;
        let keeps_last = options.shopt("lastpipe") && (!options.interactive || self.is_subshell);
        let (mut input, mut kept) = (None, None);
        let stages: Vec<Rc<PipelineStage>> = commands.iter().map(|_| Rc::default()).collect();
        for (i, command) in commands.iter().enumerate() {
            let own = io.clone();
            if let Some(reader) = input.take() {
                own.set(0, Fd::Read(reader));
            }
            if i + 1 < commands.len() {
                let (reader, writer) = pipe();
                own.set(1, Fd::Write(writer));
                input = Some(reader);
            } else if keeps_last {
                kept = Some((command, own));
                break;
            }
            let start = || {
                let child = self.fork_command(command.clone(), &own, group)?;
                child.record.activity.borrow_mut().stage = Some(stages[i].clone());
                Ok(child)
            };
            match self.again(past.get(i), start) {
                Ok(child) => children.push(child),
                Err(error) => {
                    drop((own, input));
                    for child in children {
                        child.kill_tree(Signal::Term);
                    }
                    return Err(self.cannot_fork(error, io));
                }
            }
        }
        let _step = self.under(Step::Forks(children.clone()));
        let kept = match kept {
            Some((command, own)) => Some(self.command(command, &own).await?),
            None => None,
        };
        let mut codes = Vec::with_capacity(commands.len());
        for child in children {
            codes.push(child.wait().await.code);
        }
        codes.extend(kept);
        PipelineStage::finish(&stages, &self.process.record, &self.kernel().files);
        let last = codes.last().copied().unwrap_or(0);
        let failed = codes.iter().rev().copied().find(|code| *code != 0);
        Ok((if options.pipefail { failed.unwrap_or(0) } else { last }, codes))
    }

    /// Starts a subshell for a single command. A program can replace its process.
    fn fork_command(&self, command: Rc<Command>, io: &Io, group: Option<u32>) -> Result<Child, SpawnError> {
        self.fork(io, group, move |shell, io| {
            Box::pin(async move {
                // Only this table and the process hold the pipe's ends, so the pipe closes when the command ends.
                shell.final_command(&command, &io).await
            })
        })
    }

    pub(super) fn cannot_fork(&self, error: SpawnError, io: &Io) -> Flow {
        let retry = if error == SpawnError::NoMemory { "" } else { "retry: " };
        self.complain(io, &format!("fork: {retry}{error}"));
        Flow::Abort(error.code())
    }

    /// Starts `… &`.
    async fn background(&self, item: &Item, io: &Io) -> Ran {
        let Item { first, rest, text, .. } = item;
        let item = Item { first: first.clone(), rest: rest.clone(), background: false, text: text.clone() };
        let item = Rc::new(item);
        let child = match self.fork_item(&item, io) {
            Ok(child) => child,
            Err(error) => return Err(self.cannot_fork(error, io)),
        };
        let pid = child.pid();
        let number = self.jobs.borrow_mut().add(child, item);
        if self.interactive() && !self.is_subshell {
            io.stderr().put(format!("[{number}] {pid}\n"));
        }
        self.session.borrow_mut().last_background = Some(pid);
        self.set_status(0, vec![0]);
        Ok(0)
    }

    /// Starts `coproc`: a background command whose input and output are pipes of this shell.
    pub(super) fn coproc(&self, name: &str, body: &Rc<Command>, io: &Io) -> Ran {
        let ((answers, stdout), (stdin, requests)) = (pipe(), pipe());
        let own = io.clone();
        own.set(0, Fd::Read(stdin));
        own.set(1, Fd::Write(stdout));
        let child = self.fork_command(body.clone(), &own, Some(self.process.record.group.get()));
        let child = child.map_err(|error| self.cannot_fork(error, io))?;
        // The descriptors that bash uses for its first one.
        io.set(63, Fd::Read(answers));
        io.set(60, Fd::Write(requests));
        let text = format!("coproc {name}");
        let first = Pipeline { text: text.as_str().into(), negated: false, timed: None, commands: vec![body.clone()] };
        let pid = child.pid();
        self.jobs.borrow_mut().add(child, Rc::new(Item { first, rest: Vec::new(), background: false, text }));
        let mut session = self.session.borrow_mut();
        session.set_array(name, ["63".to_owned(), "60".to_owned()]);
        session.set(&format!("{name}_PID"), &pid.to_string());
        session.last_background = Some(pid);
        Ok(0)
    }

    /// Starts a subshell for a background command.
    pub(super) fn fork_item(&self, item: &Rc<Item>, io: &Io) -> Result<Child, SpawnError> {
        let own = io.clone();
        // Without job control, a background command must not read the script's input.
        own.set(0, Fd::Read(super::shell::no_input()));
        let interactive = self.interactive() && !self.is_subshell;
        let group = if interactive { None } else { Some(self.process.record.group.get()) };
        let item = Rc::clone(item);
        let single = item.rest.is_empty() && item.first.commands.len() == 1 && !item.first.negated;
        let child = self.fork(&own, group, move |shell, io| {
            Box::pin(async move {
                if !interactive {
                    shell.process.record.ignore(Signal::Int);
                }
                match item.first.commands.first() {
                    Some(command) if single => shell.final_command(command, &io).await,
                    _ => shell.chain(&item, &io).await,
                }
            })
        })?;
        child.record.is_background.set(true);
        effects::note(ChangedProcess);
        Ok(child)
    }
}
