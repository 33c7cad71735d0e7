//! Presses the buttons of a page in a world of this program, for `check` and `runs`.

use crate::false_tips::FalseTips;
use calendar::micros::SECOND;
use protocol::help::Tip;
use protocol::{CommandView, ConsoleChunk, Frame, TerminalId};
use tutorial::runner::{Desk, Effect, End, News, Order, Runner, Stay, Ticket};
use world::World;

/// The time between two looks at the console.
const STRIDE: u64 = SECOND / 10;
/// The most output of a command that is kept, in bytes.
const OUTPUT_MAX: usize = 1 << 20;

/// What has become of one command.
#[derive(Default)]
pub struct Typed {
    /// Its position in the block.
    pub index: usize,
    pub output: String,
    /// The first command line that has failed, with its exit code.
    pub failure: Option<(String, i32)>,
    pub stay: Option<Stay>,
    /// The tips for its lines, if the reader wants them.
    pub tips: Vec<Tip>,
}

/// What has become of an order.
#[derive(Default)]
pub struct Outcome {
    pub ticket: Ticket,
    pub commands: Vec<Typed>,
    pub notices: Vec<String>,
    /// `None` if it is still running.
    pub end: Option<End>,
}

impl Outcome {
    pub fn output(&self) -> String {
        self.commands.iter().map(|command| command.output.as_str()).collect()
    }

    /// Why its latest command has not ended.
    pub fn stay(&self) -> Option<Stay> {
        self.commands.last()?.stay
    }

    fn take(&mut self, news: News) {
        match (news, self.commands.last_mut()) {
            (News::Typed(index, _), _) => self.commands.push(Typed { index, ..Typed::default() }),
            (News::Notice(text), _) => self.notices.push(text),
            (News::Ended(end), _) => self.end = Some(end),
            (News::Output(text), Some(last)) if last.output.len() < OUTPUT_MAX => last.output += &text,
            (News::Exited(text, code), Some(last)) if code != 0 => _ = last.failure.get_or_insert((text, code)),
            (News::Prompted, Some(last)) => last.output.truncate(last.output.rfind('\n').map_or(0, |at| at + 1)),
            (News::Stays(stay, _), Some(last)) => last.stay = Some(stay),
            _ => {}
        }
    }
}

/// A world with its console.
pub struct Reader {
    pub world: World,
    pub false_tips: Option<FalseTips>,
    pub wants_tips: bool,
    runner: Runner,
    desk: Desk,
    commands: Vec<CommandView>,
}

impl Reader {
    pub fn new(mut world: World) -> Self {
        let active = TerminalId(0);
        world.open_terminal(active);
        let (now, prompts) = (world.now(), world.prompts());
        let desk = Desk { now, prompts, open: vec![active], active, submitting: Vec::new(), fetches_code: false };
        let false_tips = FalseTips::watch(&world, world::Tact::Open);
        Self { world, false_tips, wants_tips: false, runner: Runner::default(), desk, commands: Vec::new() }
    }

    /// Runs an order until it ends, is left running on purpose, or has taken this long.
    pub fn run(&mut self, order: Order, limit: u64) -> Outcome {
        let mut outcome = Outcome { ticket: self.runner.order(order), ..Outcome::default() };
        let limit = self.world.now().saturating_add(limit);
        self.act(&mut outcome);
        // After a watch in the middle of a block, the next command may have to wait for a terminal.
        let is_left = |outcome: &Outcome, runner: &Runner| {
            runner.is_aside(outcome.ticket) && matches!(outcome.stay(), Some(Stay::Lasting | Stay::NeedsReader))
        };
        while outcome.end.is_none() && !is_left(&outcome, &self.runner) && self.world.now() < limit {
            self.pass(STRIDE);
            self.act(&mut outcome);
        }
        outcome
    }

    /// Presses Ctrl-C for an order.
    pub fn stop(&mut self, ticket: Ticket) {
        self.runner.stop(ticket);
        self.act(&mut Outcome::default());
        self.pass(SECOND);
    }

    /// Lets time pass, and returns what the console has shown meanwhile.
    pub fn pass(&mut self, time: u64) -> Vec<ConsoleChunk> {
        self.world.run_until(self.world.now() + time);
        self.false_tips.iter_mut().for_each(|tips| tips.examine(&self.world));
        let console = self.world.take_console(usize::MAX);
        let before = std::mem::replace(&mut self.commands, self.world.commands());
        let is_new =
            |command: &&CommandView| !before.iter().any(|old| (old.id, old.state) == (command.id, command.state));
        let commands = self.commands.iter().filter(is_new).cloned().collect();
        (self.desk.now, self.desk.prompts) = (self.world.now(), self.world.prompts());
        let frame = Frame { console, commands, ..Frame::default() };
        self.runner.observe(&frame, &self.desk);
        frame.console
    }

    /// The tips for the line that was typed last.
    pub fn latest_tips(&self) -> Vec<Tip> {
        self.tips(|_| true)
    }

    fn tips(&self, is_wanted: impl Fn(&str) -> bool) -> Vec<Tip> {
        let lines = if self.wants_tips { self.world.typed_lines(0) } else { Vec::new() };
        let line = lines.iter().rfind(|line| line.terminal.is_some() && is_wanted(&line.text));
        line.and_then(|line| self.world.tips(line.id, world::Tact::Open)).unwrap_or_default()
    }

    fn act(&mut self, outcome: &mut Outcome) {
        for effect in self.runner.advance(&self.desk) {
            match effect {
                Effect::Send(input) => self.world.apply(&input),
                Effect::Show(terminal) => {
                    self.desk.open.retain(|other| *other != terminal);
                    self.desk.open.push(terminal);
                    self.desk.active = terminal;
                }
                Effect::Tell(ticket, news) if ticket == outcome.ticket => {
                    // The next command may change what a tip depends on.
                    if let (News::Exited(text, _), Some(typed)) = (&news, outcome.commands.last_mut()) {
                        typed.tips.extend(self.tips(|line| line.trim() == text.trim()));
                    }
                    outcome.take(news);
                }
                Effect::Tell(..) => {}
            }
        }
    }
}
