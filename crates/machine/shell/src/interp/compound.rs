//! Runs compound commands.

use super::io::Io;
use super::script::Step;
use super::shell::{MAX_NESTING, Shell};
use super::{Flow, Ran};
use crate::grammar::ast::{CaseArm, CaseEnd, Command, Kind, List, Word};
use crate::limits::Limit;
use crate::os::future::LocalBoxFuture;
use std::rc::Rc;

impl Shell {
    /// Runs a command of any type.
    pub(super) fn command<'a>(&'a self, command: &'a Rc<Command>, io: &'a Io) -> LocalBoxFuture<'a, Ran> {
        Box::pin(async move {
            self.line.set(command.line);
            self.charge().await;
            if let Kind::Simple(simple) = &command.kind {
                return self.simple(simple, &command.redirects, io, false).await;
            }
            if self.nesting.get() >= MAX_NESTING {
                Limit::Nesting.report();
                self.complain(io, &format!("maximum nesting level exceeded ({MAX_NESTING})"));
                return Err(Flow::Abort(1));
            }
            let inner;
            let io = if command.redirects.is_empty() {
                io
            } else {
                inner = match self.redirected(&command.redirects, io).await? {
                    Some(inner) => inner,
                    None => return Ok(1),
                };
                &inner
            };
            self.nesting.set(self.nesting.get() + 1);
            let ran = self.compound(command, io).await;
            self.nesting.set(self.nesting.get().saturating_sub(1));
            ran
        })
    }

    /// Runs the last command of this shell. A program can replace the shell's process.
    pub(super) async fn final_command(&self, command: &Rc<Command>, io: &Io) -> Ran {
        match &command.kind {
            Kind::Simple(simple) => {
                self.line.set(command.line);
                self.simple(simple, &command.redirects, io, true).await
            }
            _ => self.command(command, io).await,
        }
    }

    async fn compound(&self, command: &Rc<Command>, io: &Io) -> Ran {
        match &command.kind {
            Kind::Simple(_) => Ok(0),
            Kind::Group(list) => self.list(list, io).await,
            Kind::Subshell(_) => {
                let (whole, group) = (command.clone(), Some(self.process.record.group.get()));
                let start = || {
                    self.fork(io, group, move |shell, io| {
                        Box::pin(async move {
                            shell.loops.set(0);
                            match &whole.kind {
                                Kind::Subshell(list) => shell.list(list, &io).await,
                                _ => Ok(0),
                            }
                        })
                    })
                };
                match self.again(self.forks_ahead().first(), start) {
                    Ok(child) => {
                        let _step = self.under(Step::Forks(vec![child.clone()]));
                        Ok(child.wait().await.code)
                    }
                    Err(error) => Err(self.cannot_fork(error, io)),
                }
            }
            Kind::If { arms, otherwise } => {
                // The part numbers of conditions are even, those of bodies odd.
                let ahead = self.part_ahead().unwrap_or_default();
                for (i, (test, body)) in arms.iter().enumerate().skip(ahead / 2) {
                    let holds = ahead == 2 * i + 1 || {
                        let _step = self.under(Step::Part(2 * i));
                        self.test_list(test, io).await? == 0
                    };
                    if holds {
                        let _step = self.under(Step::Part(2 * i + 1));
                        return self.list(body, io).await;
                    }
                }
                let _step = self.under(Step::Part(2 * arms.len()));
                match otherwise {
                    Some(body) => self.list(body, io).await,
                    None => Ok(0),
                }
            }
            Kind::For { text, name, words, body } => self.for_words(text, name, words.as_deref(), body, io).await,
            Kind::Select { name, words, body } => self.select(name, words.as_deref(), body, io).await,
            Kind::Coproc { name, body } => self.coproc(name, body, io),
            Kind::ForArith { init, test, step, body } => {
                let mut in_body = self.part_ahead().is_some();
                if !in_body {
                    self.loop_arith(init, io).await?;
                }
                let mut code = 0;
                loop {
                    if !std::mem::take(&mut in_body) && self.loop_arith(test, io).await? == 0 {
                        return Ok(code);
                    }
                    let _step = self.under(Step::Part(0));
                    match self.turn(body, io).await? {
                        Turn::Done(last) => code = last,
                        Turn::Next => code = 0,
                        Turn::Leave => return Ok(0),
                    }
                    self.loop_arith(step, io).await?;
                    self.charge().await;
                }
            }
            Kind::While { until, test, body } => {
                let mut code = 0;
                let mut in_body = self.part_ahead() == Some(1);
                loop {
                    // The condition is part of the loop: `break` in it ends the loop, `continue` tests it again (bash:
                    // execute_cmd.c, `execute_while_or_until`; there, a condition with `continue` counts as true).
                    let tested = if std::mem::take(&mut in_body) {
                        Ok(Turn::Done(i32::from(*until)))
                    } else {
                        let _step = self.under(Step::Part(0));
                        self.tested.set(self.tested.get() + 1);
                        let tested = self.turn(test, io).await;
                        self.tested.set(self.tested.get().saturating_sub(1));
                        tested
                    };
                    match tested? {
                        Turn::Done(status) if (status == 0) == *until => return Ok(code),
                        Turn::Done(_) => {}
                        Turn::Next if *until => return Ok(code),
                        Turn::Next => continue,
                        Turn::Leave => return Ok(0),
                    }
                    let _step = self.under(Step::Part(1));
                    match self.turn(body, io).await? {
                        Turn::Done(last) => code = last,
                        Turn::Next => code = 0,
                        Turn::Leave => return Ok(0),
                    }
                }
            }
            Kind::Case { text, subject, arms } => {
                self.run_debug_trap(command.line, &|| format!("{text} ")).await?;
                self.trace_command(io, || text.to_string()).await;
                self.case(subject, arms, io).await
            }
            Kind::Function(function) => {
                let _ = function.file.set(self.source_file());
                self.session.borrow_mut().functions.insert(function.name.clone(), function.clone());
                Ok(0)
            }
            Kind::Arith(word) => match self.traced_arith(word, io).await {
                Ok(value) => Ok(i32::from(value == 0)),
                Err(Flow::Abort(_)) => Ok(1),
                Err(flow) => Err(flow),
            },
            Kind::Cond(cond) => self.cond(cond, io).await,
        }
    }

    /// Runs a list whose status is tested, so `set -e` does not apply.
    async fn test_list(&self, list: &List, io: &Io) -> Ran {
        self.tested.set(self.tested.get() + 1);
        let ran = self.list(list, io).await;
        self.tested.set(self.tested.get().saturating_sub(1));
        ran
    }

    /// Runs one iteration of a loop.
    pub(super) async fn turn(&self, body: &List, io: &Io) -> Result<Turn, Flow> {
        self.loops.set(self.loops.get() + 1);
        let ran = self.list(body, io).await;
        self.loops.set(self.loops.get().saturating_sub(1));
        match ran {
            Ok(code) => Ok(Turn::Done(code)),
            Err(Flow::Break(1)) => Ok(Turn::Leave),
            Err(Flow::Continue(1)) => Ok(Turn::Next),
            Err(Flow::Break(n)) => Err(Flow::Break(n - 1)),
            Err(Flow::Continue(n)) => Err(Flow::Continue(n - 1)),
            Err(other) => Err(other),
        }
    }

    async fn for_words(&self, text: &str, name: &str, words: Option<&[Word]>, body: &List, io: &Io) -> Ran {
        let (values, ahead): (Rc<[String]>, usize) = match (self.ahead(), words) {
            (Some(Step::Turn(values, turn)), _) => (values, turn),
            (_, Some(words)) => (self.words(words, io).await?.into(), 0),
            _ => (self.session.borrow().positional.as_slice().into(), 0),
        };
        let (mut code, line) = (0, self.line.get());
        for (turn, value) in values.iter().enumerate().skip(ahead) {
            let _step = self.under(Step::Turn(Rc::clone(&values), turn));
            self.run_debug_trap(line, &|| text.to_owned()).await?;
            self.trace_command(io, || text.to_owned()).await;
            let set = self.session.borrow_mut().assign(name, value, false);
            if let Err(refused) = set {
                self.complain(io, &refused.0);
                return Ok(1);
            }
            match self.turn(body, io).await? {
                Turn::Done(last) => code = last,
                Turn::Next => code = 0,
                Turn::Leave => return Ok(0),
            }
        }
        Ok(code)
    }

    async fn case(&self, subject: &Word, arms: &[CaseArm], io: &Io) -> Ran {
        let ahead = self.part_ahead();
        let text = self.word_text(subject, io).await?;
        let mut code = 0;
        let mut fall = ahead.is_some();
        for (part, arm) in arms.iter().enumerate().skip(ahead.unwrap_or_default()) {
            let mut hit = fall;
            for pattern in &arm.patterns {
                if hit {
                    break;
                }
                hit = self.matches(&self.word_pattern(pattern, io).await?, &text, false);
            }
            if !hit {
                continue;
            }
            let _step = self.under(Step::Part(part));
            code = self.list(&arm.body, io).await?;
            match arm.end {
                CaseEnd::Break => return Ok(code),
                CaseEnd::Fall => fall = true,
                CaseEnd::Resume => fall = false,
            }
        }
        Ok(code)
    }
}

pub(super) enum Turn {
    Done(i32),
    /// `continue` ended the iteration.
    Next,
    Leave,
}
