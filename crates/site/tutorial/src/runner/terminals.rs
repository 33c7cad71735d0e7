//! Knows what occupies each terminal, and chooses the one for a command.

use super::{Desk, Effect};
use crate::blocks::{Addressee, Command};
use crate::compare::plain;
use crate::statement::{Statement, assigned};
use calendar::micros::SECOND;
use protocol::{Frame, Input, PromptView, Stream, TERMINALS_MAX, TerminalId};

/// With this many tabs, an old watch ends before another terminal opens.
const TABS: usize = 4;
/// How long a program is silent before its last line counts as a prompt.
const SILENCE: u64 = SECOND / 3;
/// How long a program gets to end. `kubectl run --rm` waits for the deletion of its pod.
const ENDING: u64 = 40 * SECOND;
/// How much of the latest output is kept, in bytes.
const TAIL: usize = 200;
const ALL_IN_USE: &str = "All terminals are in use. Close one of them.";

pub(super) enum Choice {
    Type(TerminalId),
    /// Ask again after the next frame.
    Wait,
    Skip,
    Refuse(&'static str),
}

/// What waits for input in a busy terminal.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Waits {
    Shell,
    Program,
    /// An editor, or a question.
    ForReader,
}

#[derive(Default)]
struct Terminal {
    /// Its prompt, and since when it has been like this.
    prompt: Option<(PromptView, u64)>,
    tail: String,
    printed_at: u64,
    /// Whether a job follows a command in it.
    is_taken: bool,
    is_hidden: bool,
    /// Whether a hidden script may have left programs in the background, which would end with the terminal.
    has_jobs: bool,
    /// The command of a block that its shell is running, and since when.
    holder: Option<(String, u64)>,
    /// When its program was told to end.
    ending: Option<u64>,
    /// The indexes of the settings that its shell has.
    settings: Vec<usize>,
}

#[derive(Default)]
pub(super) struct Terminals {
    all: [Terminal; TERMINALS_MAX as usize],
    /// The terminal of the latest ordinary command.
    home: Option<TerminalId>,
    /// The commands of the page that have changed the state of a shell.
    settings: Vec<String>,
}

fn ids() -> impl DoubleEndedIterator<Item = TerminalId> {
    (0..TERMINALS_MAX).map(TerminalId)
}

impl Terminals {
    fn at(&self, id: TerminalId) -> &Terminal {
        &self.all[id.0 as usize]
    }

    fn at_mut(&mut self, id: TerminalId) -> &mut Terminal {
        &mut self.all[id.0 as usize]
    }

    pub fn observe(&mut self, frame: &Frame, desk: &Desk) {
        for id in ids().filter(|id| !desk.submitting.contains(id)) {
            let terminal = self.at_mut(id);
            if !desk.open.contains(&id) && !terminal.is_hidden {
                *terminal = Terminal::default();
                continue;
            }
            if terminal.prompt.as_ref().map(|(prompt, _)| prompt) != desk.prompt(id) {
                terminal.prompt = desk.prompt(id).map(|prompt| (prompt.clone(), desk.now));
            }
            for chunk in frame.console.iter().filter(|chunk| chunk.terminal == id && chunk.stream != Stream::Notice) {
                terminal.tail += &chunk.text;
                terminal.tail.drain(..terminal.tail.ceil_char_boundary(terminal.tail.len().saturating_sub(TAIL)));
                terminal.printed_at = desk.now;
            }
            terminal.ending.take_if(|since| desk.now > *since + ENDING);
            if self.is_free(id, desk) {
                let terminal = self.at_mut(id);
                (terminal.holder, terminal.ending) = (None, None);
            } else if self.waits(id, desk).is_some_and(|waits| waits != Waits::ForReader) && !self.at(id).is_taken {
                self.at_mut(id).ending = None;
            }
        }
    }

    /// Whether time has passed since the prompt has changed.
    pub fn has_lasted(&self, id: TerminalId, desk: &Desk) -> bool {
        self.at(id).prompt.as_ref().is_some_and(|(_, since)| desk.now > *since)
    }

    pub fn is_ending(&self, id: TerminalId) -> bool {
        self.at(id).ending.is_some()
    }

    pub fn waits(&self, id: TerminalId, desk: &Desk) -> Option<Waits> {
        let (prompt, terminal) = (desk.prompt(id)?, self.at(id));
        if prompt.takes_keys {
            return Some(Waits::ForReader);
        }
        if prompt.is_nested {
            return Some(Waits::Shell);
        }
        if !prompt.is_read || desk.now < terminal.printed_at + SILENCE {
            return None;
        }
        let tail = plain(&terminal.tail);
        match tail.trim_end_matches(' ').chars().last()? {
            '#' if tail.ends_with("=# ") => Some(Waits::Program),
            // A shell has not told `kubectl attach` about its prompt before the first line.
            '#' | '$' => Some(Waits::Shell),
            '>' if tail.ends_with(' ') => Some(Waits::Program),
            ':' | '?' | ']' | ')' => Some(Waits::ForReader),
            // The shell has printed its first prompt before `kubectl run` was attached to it.
            _ => tail.ends_with("try pressing enter.\n").then_some(Waits::Shell),
        }
    }

    fn is_free(&self, id: TerminalId, desk: &Desk) -> bool {
        !self.at(id).is_taken && !desk.submitting.contains(&id) && desk.prompt(id).is_some_and(PromptView::is_home)
    }

    fn is_unused(&self, id: TerminalId, desk: &Desk) -> bool {
        !desk.open.contains(&id) && !self.at(id).is_hidden && !self.at(id).is_taken
    }

    /// Notes that a job types into a terminal.
    pub fn take(&mut self, id: TerminalId) {
        let terminal = self.at_mut(id);
        (terminal.is_taken, terminal.prompt, terminal.tail) = (true, None, String::new());
    }

    pub fn release(&mut self, id: TerminalId) {
        self.at_mut(id).is_taken = false;
    }

    /// Presses Ctrl-C if a program runs. The next command waits for the result.
    pub fn interrupt(&mut self, id: TerminalId, desk: &Desk, effects: &mut Vec<Effect>) {
        if desk.open.contains(&id) && !self.is_free(id, desk) {
            self.end(id, Input::Interrupt { terminal: id }, desk, effects);
        }
    }

    fn end(&mut self, id: TerminalId, input: Input, desk: &Desk, effects: &mut Vec<Effect>) {
        let terminal = self.at_mut(id);
        (terminal.ending, terminal.holder, terminal.tail) = (Some(desk.now), None, String::new());
        effects.push(Effect::Send(input));
    }

    /// Ends the program of an earlier block.
    fn vacate(&mut self, terminal: TerminalId, desk: &Desk, effects: &mut Vec<Effect>) -> Choice {
        let input = match self.waits(terminal, desk) {
            Some(Waits::Shell | Waits::Program) => Input::Submit { terminal, text: "exit".to_owned() },
            _ => Input::Interrupt { terminal },
        };
        self.end(terminal, input, desk, effects);
        Choice::Wait
    }

    pub fn for_hidden(&mut self, desk: &Desk, effects: &mut Vec<Effect>) -> Choice {
        let is_kept = |id: TerminalId| self.at(id).is_hidden && !desk.open.contains(&id) && self.is_free(id, desk);
        let Some(terminal) = ids().rfind(|id| is_kept(*id) || self.is_unused(*id, desk)) else {
            return Choice::Refuse(ALL_IN_USE);
        };
        if !std::mem::replace(&mut self.at_mut(terminal).is_hidden, true) {
            effects.push(Effect::Send(Input::OpenTerminal { terminal }));
        }
        Choice::Type(terminal)
    }

    /// Closes a hidden terminal after a script, unless that would end programs in the background.
    pub fn close_hidden(&mut self, id: TerminalId, script: &str, effects: &mut Vec<Effect>) {
        let terminal = self.at_mut(id);
        terminal.has_jobs |= script.split("&&").any(|part| ["&\n", "& ", "&)"].iter().any(|end| part.contains(end)));
        if !terminal.has_jobs {
            *terminal = Terminal::default();
            effects.push(Effect::Send(Input::CloseTerminal { terminal: id }));
        }
    }

    /// A script waits for the one before it, but not for what the reader or a button has left running.
    pub fn for_script(&mut self, command: &Command, desk: &Desk, effects: &mut Vec<Effect>) -> Choice {
        match desk.active {
            active if self.is_free(active, desk) => Choice::Type(active),
            active if self.at(active).holder.is_some() => self.shell(&command.text, None, desk, effects),
            active if self.at(active).is_taken || desk.prompt(active).is_none() => Choice::Wait,
            _ => self.shell(&command.text, None, desk, effects),
        }
    }

    /// Chooses for a command of a block. If that shell lacks settings of the page, they are put before the command.
    pub fn for_command(
        &mut self,
        command: &mut Command,
        wanted: Option<TerminalId>,
        desk: &Desk,
        effects: &mut Vec<Effect>,
    ) -> Choice {
        if ids().any(|id| self.is_ending(id)) {
            return Choice::Wait;
        }
        let statement = Statement::of(&command.text);
        if let Some(choice) = self.open_program(command.addressee, &statement, wanted.unwrap_or(desk.active), desk) {
            return choice;
        }
        // The shell with the page's variables stays free, unless the watch needs them.
        let spared = (statement.lasts() && !command.text.contains('$')).then(|| self.home.unwrap_or(desk.active));
        let choice = match wanted.filter(|id| self.is_unused(*id, desk) || self.is_free(*id, desk)) {
            Some(terminal) => Choice::Type(terminal),
            None => self.shell(&command.text, spared, desk, effects),
        };
        if let Choice::Type(id) = choice {
            self.home = spared.or(Some(id));
            self.at_mut(id).holder = Some((command.text.clone(), desk.now));
            command.text = self.catch_up(id, &command.text) + &command.text;
            for setting in statement.settings() {
                self.all[id.0 as usize].settings.push(self.settings.len());
                self.settings.push(setting);
            }
        }
        choice
    }

    /// `None` if the command is for a shell of the reader's machine.
    fn open_program(
        &self,
        addressee: Addressee,
        statement: &Statement,
        visible: TerminalId,
        desk: &Desk,
    ) -> Option<Choice> {
        let suits = |id: &TerminalId| match (self.waits(*id, desk).filter(|_| !self.at(*id).is_taken), addressee) {
            (Some(Waits::Program), Addressee::Program) => true,
            (Some(Waits::Program), Addressee::Anyone) => !statement.uses_client(),
            (Some(Waits::Shell), Addressee::Anyone | Addressee::AnyShell | Addressee::OpenShell) => {
                // After `sudo -i` or `bash`, the reader is still on the same machine.
                let is_local =
                    |(text, _): &(String, u64)| Statement::of(text).starts(&["-i", "-s", "su", "bash", "sh"]);
                !statement.uses_client() || self.at(*id).holder.as_ref().is_some_and(is_local)
            }
            _ => false,
        };
        let leaves = statement.starts(&["exit", "quit", "logout"]);
        let looks_further = leaves || matches!(addressee, Addressee::OpenShell | Addressee::Program);
        let latest = desk.open.iter().copied().filter(suits).max_by_key(|id| self.at(*id).printed_at);
        match Some(visible).filter(suits).or(latest.filter(|_| looks_further)) {
            Some(terminal) => Some(Choice::Type(terminal)),
            None if leaves => Some(Choice::Skip),
            None => (addressee == Addressee::Program)
                .then_some(Choice::Refuse("No program is open for this input. Run the block that starts it first.")),
        }
    }

    /// A terminal with a free shell, other than `spared` if possible.
    fn shell(&mut self, text: &str, spared: Option<TerminalId>, desk: &Desk, effects: &mut Vec<Effect>) -> Choice {
        let busy = desk.open.iter().filter(|id| !self.is_free(**id, desk));
        let mut held: Vec<_> =
            busy.filter_map(|id| self.at(*id).holder.clone().map(|(text, at)| (at, *id, text))).collect();
        held.sort();
        let oldest = |is_it: &dyn Fn(&str) -> bool| held.iter().find(|(.., text)| is_it(text)).map(|(_, id, _)| *id);
        // Its port or its pod would be in the way.
        if let Some(twin) = oldest(&|other| other == text) {
            return self.vacate(twin, desk, effects);
        }
        let mut shown = self.home.into_iter().chain([desk.active]).chain(ids()).filter(|id| desk.open.contains(id));
        if let Some(free) = shown.find(|id| Some(*id) != spared && self.is_free(*id, desk)) {
            return Choice::Type(free);
        }
        let watch = oldest(&|text| Statement::of(text).lasts() && !Statement::of(text).serves());
        // The last terminal is for hidden setup.
        let unused = ids().find(|id| self.is_unused(*id, desk) && id.0 + 1 < TERMINALS_MAX);
        match (watch.filter(|_| desk.open.len() >= TABS), unused.or(spared.filter(|id| self.is_free(*id, desk)))) {
            (Some(watch), _) => self.vacate(watch, desk, effects),
            (None, Some(terminal)) => Choice::Type(terminal),
            (None, None) => oldest(&|_| true).map_or(Choice::Refuse(ALL_IN_USE), |id| self.vacate(id, desk, effects)),
        }
    }

    /// The settings that a shell lacks. One that runs a command is only repeated if its variable is needed.
    fn catch_up(&mut self, id: TerminalId, command: &str) -> String {
        let (known, mut lines) = (&mut self.all[id.0 as usize].settings, String::new());
        for (at, setting) in self.settings.iter().enumerate().rev() {
            let is_needed = |name: &str| command.contains(name) || lines.contains(name);
            let is_plain = !setting.contains("$(") && !setting.contains('`');
            if !known.contains(&at) && (is_plain || setting.split(' ').find_map(assigned).is_some_and(is_needed)) {
                known.push(at);
                lines = format!("{setting}\n{lines}");
            }
        }
        lines
    }
}
