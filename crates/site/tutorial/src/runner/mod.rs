//! Types the blocks of a page into the terminals of a world, as a reader would, and follows what becomes of them.
//!
//! The runner sees frames and answers with [`Effect`]s, so the site and the program drive the same code.

mod terminals;

use crate::blocks::{Block, Command};
use crate::names::Names;
use crate::statement::Statement;
use calendar::micros::SECOND;
use protocol::{CommandState, Frame, Input, PromptState, PromptView, Stream, TerminalId};
use terminals::{Choice, Terminals, Waits};

/// How long a watch gets to start before the next command is typed.
const HEAD_START: u64 = SECOND;
/// How long later blocks wait for any other command, and for hidden setup.
const PATIENCE: (u64, u64) = (10 * SECOND, 300 * SECOND);
/// What to say about hidden setup that stays.
pub const ENDLESS: &str = "The setup has not ended after 300 seconds of cluster time.";
/// A frame with this much output may be followed by more, even if the command has ended (`driver::CONSOLE_MAX`).
const FULL_FRAME: usize = 60 << 10;
/// The most output of a block in which generated names are looked for, in bytes.
const PRINTED_MAX: usize = 32 << 10;

/// Something to run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Order {
    /// One command after the other, each in the terminal that suits it.
    Block(Block),
    /// All lines at once in the visible terminal, as soon as its prompt is free.
    Script(String),
    /// All lines at once in a terminal that the reader does not see.
    Hidden(String),
}

/// Identifies an order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Ticket(u64);

/// The present state of the console.
pub struct Desk {
    pub now: u64,
    pub prompts: Vec<PromptView>,
    /// The terminals that have a tab, and the visible one.
    pub open: Vec<TerminalId>,
    pub active: TerminalId,
    /// The terminals with a line that the world has not taken yet.
    pub submitting: Vec<TerminalId>,
    /// Whether code can be fetched. A prompt looks free meanwhile, although a line is waiting. No time passes during a
    /// fetch, so a prompt then only counts once it has lasted.
    pub fetches_code: bool,
}

/// What the owner of a runner has to do.
#[derive(Debug, PartialEq, Eq)]
pub enum Effect {
    Send(Input),
    /// Make this terminal visible, and give it a tab if it has none.
    Show(TerminalId),
    Tell(Ticket, News),
}

/// What happens to an order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum News {
    /// It waits for this command of an earlier block.
    Behind(String),
    /// The command with this index was typed. The following news are about it.
    Typed(usize, TerminalId),
    Output(String),
    Notice(String),
    /// The shell has finished a command line, with this exit code.
    Exited(String, i32),
    /// A program shows its prompt, which is the last line of the output.
    Prompted,
    /// The command goes on, and no longer holds up later blocks.
    Stays(Stay, TerminalId),
    Ended(End),
}

/// Why a command has not ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stay {
    /// It is meant to run until Ctrl-C.
    Lasting,
    /// It is an editor, or has asked a question.
    NeedsReader,
    Slow,
}

/// How an order has ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum End {
    /// The exit code of its last command; for a block, that of the last one that has failed.
    Code(i32),
    /// A program waits for the next block in this terminal.
    Open(TerminalId),
    /// A later block has taken over its terminal.
    Replaced,
    /// With a sentence that says why it could not run.
    Refused(String),
}

impl News {
    /// The state of the order in words, if this changes it.
    pub fn status(&self) -> Option<String> {
        let name = |terminal: &TerminalId| format!("terminal {}", terminal.0 + 1);
        Some(match self {
            Self::Behind(command) => format!("Waiting for “{command}”…"),
            Self::Typed(..) => "Running…".to_owned(),
            Self::Stays(Stay::Lasting, terminal) => format!("Keeps running in {}. You can go on.", name(terminal)),
            Self::Stays(Stay::NeedsReader, terminal) => format!("Waiting for your input in {}", name(terminal)),
            Self::Stays(Stay::Slow, terminal) => format!("Still running in {}…", name(terminal)),
            Self::Ended(End::Code(0)) => "Done".to_owned(),
            Self::Ended(End::Code(code)) => format!("Ended with exit code {code}"),
            Self::Ended(End::Open(terminal)) => format!("Done. The program stays open in {}.", name(terminal)),
            Self::Ended(End::Replaced) => "Stopped for a later block".to_owned(),
            Self::Ended(End::Refused(reason)) => reason.clone(),
            Self::Output(_) | Self::Notice(_) | Self::Exited(..) | Self::Prompted => return None,
        })
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Block,
    Script,
    Hidden,
}

struct Job {
    ticket: Ticket,
    kind: Kind,
    block: Block,
    /// The index of the next command.
    next: usize,
    typed: Option<Typed>,
    code: i32,
    printed: String,
    /// Whether later jobs no longer wait for it.
    is_aside: bool,
    is_stopped: bool,
}

/// A command that is running.
struct Typed {
    terminal: TerminalId,
    at: u64,
    lasts: bool,
    stay: Option<Stay>,
    /// Whether the shell has run something, and whether there was an error message. A syntax error only has the latter.
    has_run: bool,
    has_complained: bool,
}

/// The orders for one world.
#[derive(Default)]
pub struct Runner {
    jobs: Vec<Job>,
    last: Ticket,
    terminals: Terminals,
    names: Names,
    effects: Vec<Effect>,
}

impl Runner {
    /// Adds an order after the others. [`Self::advance`] starts it.
    pub fn order(&mut self, order: Order) -> Ticket {
        self.last.0 += 1;
        let ticket = self.last;
        let (kind, block) = match order {
            Order::Block(block) => (Kind::Block, block),
            Order::Script(text) => (Kind::Script, Block::of_own(text, 0)),
            Order::Hidden(text) => (Kind::Hidden, Block::of_own(text, 0)),
        };
        let ahead = self.jobs.iter().find(|job| !job.is_aside).filter(|job| job.kind != Kind::Hidden);
        if let Some(line) = ahead.and_then(|job| job.command()?.text.lines().next()) {
            self.effects.push(Effect::Tell(ticket, News::Behind(line.chars().take(60).collect())));
        }
        let printed = String::new();
        self.jobs.push(Job {
            ticket,
            kind,
            block,
            next: 0,
            typed: None,
            code: 0,
            printed,
            is_aside: false,
            is_stopped: false,
        });
        ticket
    }

    /// Presses Ctrl-C for an order, and leaves out its remaining commands.
    pub fn stop(&mut self, ticket: Ticket) {
        if let Some(job) = self.jobs.iter_mut().find(|job| job.ticket == ticket) {
            job.is_stopped = true;
            self.effects
                .extend(job.typed.iter().map(|typed| Effect::Send(Input::Interrupt { terminal: typed.terminal })));
        }
    }

    /// Whether an order is unfinished, but no longer holds up later ones.
    pub fn is_aside(&self, ticket: Ticket) -> bool {
        self.jobs.iter().any(|job| job.ticket == ticket && job.is_aside)
    }

    /// Whether there is no order to follow, and no effect to take.
    pub fn is_idle(&self) -> bool {
        self.jobs.is_empty() && self.effects.is_empty()
    }

    /// Whether everything else waits for hidden setup.
    pub fn is_preparing(&self) -> bool {
        self.jobs.iter().find(|job| !job.is_aside).is_some_and(|job| job.kind == Kind::Hidden)
    }

    /// Takes a frame, and ends the commands that are done.
    pub fn observe(&mut self, frame: &Frame, desk: &Desk) {
        self.terminals.observe(frame, desk);
        let is_full = frame.console.iter().map(|chunk| chunk.text.len()).sum::<usize>() >= FULL_FRAME;
        for mut job in std::mem::take(&mut self.jobs) {
            let mut end = None;
            if let Some(mut typed) = job.typed.take_if(|typed| !desk.submitting.contains(&typed.terminal)) {
                self.pass_on(&mut job, &mut typed, frame, desk);
                // A paused world sends no later frame.
                let is_certain = !desk.fetches_code
                    || !is_full && (self.terminals.has_lasted(typed.terminal, desk) || !frame.playing && typed.has_run);
                end = self.follow(&mut job, typed, desk, is_certain);
            }
            self.keep(job, end);
        }
    }

    /// Types what can be typed now, and returns all effects since the last call.
    pub fn advance(&mut self, desk: &Desk) -> Vec<Effect> {
        let mut is_held = false;
        for mut job in std::mem::take(&mut self.jobs) {
            let is_due = job.typed.is_none() && (!is_held || job.next > 0 || job.is_stopped);
            let end = if is_due { self.type_next(&mut job, desk) } else { None };
            is_held |= end.is_none() && !job.is_aside;
            self.keep(job, end);
        }
        std::mem::take(&mut self.effects)
    }

    fn tell(&mut self, job: &Job, news: News) {
        self.effects.push(Effect::Tell(job.ticket, news));
    }

    fn keep(&mut self, job: Job, end: Option<End>) {
        let Some(end) = end else { return self.jobs.push(job) };
        job.block.shown.iter().for_each(|shown| self.names.learn(&shown.text, &job.printed));
        self.tell(&job, News::Ended(end));
    }

    /// Reports what a frame says about a running command.
    fn pass_on(&mut self, job: &mut Job, typed: &mut Typed, frame: &Frame, desk: &Desk) {
        let terminal = typed.terminal;
        let is_drawing = job.kind == Kind::Block && desk.prompt(terminal).is_some_and(|prompt| prompt.takes_keys);
        for chunk in frame.console.iter().filter(|chunk| chunk.terminal == terminal) {
            typed.has_complained |= chunk.stream == Stream::Err;
            if chunk.stream == Stream::Notice {
                self.tell(job, News::Notice(chunk.text.clone()));
            } else if chunk.stream.is_output() && !is_drawing {
                if job.printed.len() < PRINTED_MAX {
                    job.printed += &chunk.text;
                }
                self.tell(job, News::Output(chunk.text.clone()));
            }
        }
        for command in frame.commands.iter().filter(|command| command.terminal == terminal) {
            typed.has_run = true;
            if let CommandState::Ended { code, .. } = command.state {
                self.exited(job, command.text.clone(), code);
            }
        }
    }

    fn exited(&mut self, job: &mut Job, text: String, code: i32) {
        if code != 0 || job.kind != Kind::Block {
            job.code = code;
        }
        self.tell(job, News::Exited(text, code));
    }

    /// Gives the command back to its job unless it is done. Returns the end of the job, if this is it.
    fn follow(&mut self, job: &mut Job, mut typed: Typed, desk: &Desk, is_certain: bool) -> Option<End> {
        let (terminal, is_last) = (typed.terminal, job.is_stopped || job.next == job.block.commands.len());
        let waits = self.terminals.waits(terminal, desk).filter(|_| job.kind == Kind::Block);
        let is_read = desk.prompt(terminal).is_some_and(|prompt| prompt.is_read);
        let text = job.command().map(|command| command.text.clone()).unwrap_or_default();
        let end = match desk.prompt(terminal).filter(|_| is_certain).map_or(PromptState::Running, |prompt| prompt.state)
        {
            _ if job.kind != Kind::Hidden && !desk.open.contains(&terminal) => {
                Some(End::Refused("The terminal was closed while the command ran.".to_owned()))
            }
            _ if self.terminals.is_ending(terminal) => Some(End::Replaced),
            PromptState::Continuation if is_last => {
                self.effects.push(Effect::Send(Input::Interrupt { terminal }));
                Some(End::Refused("The command is incomplete. Check its quotes and here-documents.".to_owned()))
            }
            PromptState::Continuation => {
                self.submit(job, terminal, job.block.commands[job.next].text.clone(), desk);
                return None;
            }
            PromptState::Ready if waits == Some(Waits::Shell) => is_last.then(|| job.left_open(terminal)),
            PromptState::Ready | PromptState::Closed => {
                if typed.has_complained && !typed.has_run {
                    self.exited(job, text.clone(), 2);
                }
                is_last.then_some(End::Code(job.code))
            }
            PromptState::Running if is_read && matches!(waits, Some(Waits::Shell | Waits::Program)) => {
                self.tell(job, News::Prompted);
                is_last.then(|| job.left_open(terminal))
            }
            PromptState::Running => {
                let stay = typed.stay_at(desk.now, job.kind, waits.filter(|waits| *waits == Waits::ForReader));
                if let Some(stay) = stay.filter(|_| stay != typed.stay) {
                    typed.stay = Some(stay);
                    self.tell(job, News::Stays(stay, terminal));
                }
                if is_last || stay != Some(Stay::Lasting) {
                    (job.is_aside, job.typed) = (typed.stay.is_some(), Some(typed));
                    return None;
                }
                None
            }
        };
        if let Some(shown) = job.command().and_then(|command| command.shown.clone()) {
            self.names.learn(&shown.text, &std::mem::take(&mut job.printed));
        }
        self.terminals.release(terminal);
        if job.kind == Kind::Hidden {
            self.terminals.close_hidden(terminal, &text, &mut self.effects);
        }
        end
    }

    fn type_next(&mut self, job: &mut Job, desk: &Desk) -> Option<End> {
        let Some(command) = job.block.commands.get(job.next).filter(|_| !job.is_stopped) else {
            return Some(End::Code(if job.is_stopped { 130 } else { job.code }));
        };
        if job.kind != Kind::Block {
            let is_hidden = job.kind == Kind::Hidden;
            let choice = if is_hidden {
                self.terminals.for_hidden(desk, &mut self.effects)
            } else {
                self.terminals.for_script(command, desk, &mut self.effects)
            };
            job.is_aside = !is_hidden;
            return self.obey(job, choice, command.text.clone(), desk);
        }
        let (text, notices) = self.names.apply(&command.text);
        let mut command = Command { text, ..command.clone() };
        if let Some(placeholder) = Statement::of(&command.text).placeholder {
            return Some(End::Refused(format!("Type this command yourself, with your own value for {placeholder}.")));
        }
        if std::mem::take(&mut job.block.interrupts) {
            self.terminals.interrupt(job.block.terminal.unwrap_or(desk.active), desk, &mut self.effects);
        }
        let choice = self.terminals.for_command(&mut command, job.block.terminal, desk, &mut self.effects);
        let end = self.obey(job, choice, command.text, desk);
        notices.into_iter().filter(|_| job.typed.is_some()).for_each(|text| self.tell(job, News::Notice(text)));
        end
    }

    fn obey(&mut self, job: &mut Job, choice: Choice, text: String, desk: &Desk) -> Option<End> {
        match choice {
            Choice::Type(terminal) => self.submit(job, terminal, text, desk),
            Choice::Wait => {}
            Choice::Skip => job.next += 1,
            Choice::Refuse(reason) => return Some(End::Refused(reason.to_owned())),
        }
        None
    }

    fn submit(&mut self, job: &mut Job, terminal: TerminalId, text: String, desk: &Desk) {
        if job.kind != Kind::Hidden {
            self.effects
                .extend((!desk.open.contains(&terminal)).then_some(Effect::Send(Input::OpenTerminal { terminal })));
            self.effects.push(Effect::Show(terminal));
        }
        let lasts = job.kind == Kind::Block && Statement::of(&text).lasts();
        self.terminals.take(terminal);
        self.effects.push(Effect::Send(Input::Submit { terminal, text }));
        self.tell(job, News::Typed(job.next, terminal));
        job.typed = Some(Typed { terminal, at: desk.now, lasts, stay: None, has_run: false, has_complained: false });
        (job.next, job.is_aside) = (job.next + 1, false);
    }
}

impl Job {
    /// Its end if a shell or a program waits for more.
    fn left_open(&self, terminal: TerminalId) -> End {
        if self.code == 0 { End::Open(terminal) } else { End::Code(self.code) }
    }

    /// The command that was typed last.
    fn command(&self) -> Option<&Command> {
        self.block.commands.get(self.next.checked_sub(1)?)
    }
}

impl Typed {
    fn stay_at(&self, now: u64, kind: Kind, waits: Option<Waits>) -> Option<Stay> {
        let age = now.saturating_sub(self.at);
        match waits {
            _ if self.lasts => (age >= HEAD_START).then_some(Stay::Lasting),
            Some(_) => Some(Stay::NeedsReader),
            None => (age >= if kind == Kind::Hidden { PATIENCE.1 } else { PATIENCE.0 }).then_some(Stay::Slow),
        }
    }
}

impl Desk {
    fn prompt(&self, terminal: TerminalId) -> Option<&PromptView> {
        self.prompts.iter().find(|prompt| prompt.terminal == terminal)
    }
}
