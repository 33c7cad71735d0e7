//! Replays a stored session. In the release that wrote it, every input takes effect at its original time. In another
//! release, commands may take a different time, and the world may generate different names. Inputs then wait for the
//! events that preceded them, and typed names are replaced with those of this world.

pub(crate) mod checkpoint;
mod generated_words;
pub(crate) mod names;
pub(crate) mod scrollback;

use crate::KubernetesSupport;
use calendar::micros::SECOND;
use generated_words::Translator;
use protocol::{
    CommandView, Ended, Input, Logged, PromptState, PromptView, SESSION_VERSION, Session, TERMINALS_MAX, TerminalId,
};
use scrollback::Scrollback;
use world::World;
use world::network::message_faults::{message, redirect};
use world::preparation::Preparation;
use world::records::history::Witness;

/// How often to check whether an input has waited long enough.
const STRIDE: u64 = SECOND / 100;
/// An input waits for this multiple of its original delay after the preceding event, and a little longer.
const STRETCH: u64 = 3;
const SLACK: u64 = SECOND;
/// How often to check whether a message is in flight.
const BLINK: u64 = 100;
/// How long to wait for a command that had ended according to the session.
const PATIENCE: u64 = 600 * SECOND;
/// A Kubernetes cluster is considered busy until nothing was written for this long.
const REST: u64 = SECOND;
/// How long an input that affects a message waits for one.
const CATCH: u64 = SECOND / 2;
/// Before this version, typing a line did not start a new shell after the old one had ended.
const NEW_SHELLS: u32 = 6;
/// A terminal only reports its latest commands, so they are read after this many.
const COMMANDS_ASKED: u32 = 100;

/// A session that is being replayed.
pub(crate) struct Replay {
    /// The preparation of the world before the log begins, in a lab or with Kubernetes.
    pub preparation: Option<Preparation>,
    /// Whether the machine starts a member itself. The cluster must not be ahead of the machine then.
    pub has_kubelet: bool,
    /// The stored session. Its log contains the remaining inputs, latest first.
    stored: Session,
    /// The session as it takes place here.
    pub recorded: Session,
    /// How much later than in the stored session events happen.
    delay: u64,
    /// When to check again whether the next input is due.
    check_at: u64,
    /// Whether this world deviates from the one of the stored session.
    has_diverged: bool,
    /// Whether a command has taken longer here.
    is_slow: bool,
    terminals: [TerminalState; TERMINALS_MAX as usize],
    /// The time of the last input, in the stored session and here.
    last: (u64, u64),
    /// Whether the last input was a button on the diagram.
    is_pressed: bool,
    translator: Option<Translator>,
    /// The time of the last write to the cluster since a record of its trace.
    last_write: Option<fn(&World, &mut u64) -> Option<u64>>,
    witness: Option<fn() -> Box<dyn Witness>>,
    record: u64,
    last_write_at: u64,
    /// Whether it continues from a checkpoint, which this build has stored.
    is_exact: bool,
    /// The stored ends of the commands in each terminal, since it was last opened.
    ends: [Vec<Ended>; TERMINALS_MAX as usize],
    /// The stored ends that equal an earlier one, and that the replay has not passed yet.
    repeats: Vec<Ended>,
    pub printed: Scrollback,
}

/// The replay state of a terminal.
#[derive(Clone, Copy, Default)]
struct TerminalState {
    /// When its last command was typed, in the stored session and here.
    at: (u64, u64),
    /// Whether that command does not end, or no input waits for its end.
    endless: bool,
    /// Whether an input waits for its end.
    awaited: bool,
    /// How many of its commands are in the new session.
    ended: u32,
    /// How many had ended when they were last read, with those of nested shells.
    read: u32,
}

impl Replay {
    pub fn new(
        stored: Session,
        preparation: Option<Preparation>,
        has_kubelet: bool,
        of: Option<KubernetesSupport>,
    ) -> Self {
        let mut recorded = Session { version: SESSION_VERSION, log: Vec::new(), ended: Vec::new(), ..stored.clone() };
        recorded.log.reserve(stored.log.len());
        let mut stored = stored;
        stored.log.reverse();

        let mut printed = Scrollback::default();
        if let Some(boot) = preparation.as_ref().and_then(|preparation| preparation.boot.as_ref()) {
            // The preparation carries out the first input. The commands of the old text do not exist in this world.
            recorded.log.extend(stored.log.pop());
            printed.extend(boot.console().iter().map(|chunk| protocol::ConsoleChunk { command: 0, ..chunk.clone() }));
        }

        let ends_in = |at| stored.ended.iter().filter(|ended| ended.terminal.0 as usize == at).copied().collect();
        Self {
            is_exact: false,
            ends: std::array::from_fn(ends_in),
            repeats: repeats(&stored.ended),
            preparation,
            has_kubelet,
            has_diverged: stored.version < SESSION_VERSION,
            stored,
            recorded,
            delay: 0,
            check_at: 0,
            is_slow: false,
            terminals: [TerminalState::default(); TERMINALS_MAX as usize],
            last: (0, 0),
            is_pressed: false,
            translator: None,
            last_write: of.map(|of| of.simulation.last_write),
            witness: of.map(|of| of.witness),
            record: 0,
            last_write_at: 0,
            printed,
        }
    }

    /// Replays the rest of a session in a world that has had its first inputs, and has printed this.
    pub fn resumed(mut stored: Session, inputs: usize, printed: Scrollback) -> Self {
        let done = stored.log.drain(..inputs).collect();
        let mut replay = Self { is_exact: true, printed, ..Self::new(stored, None, true, None) };
        replay.recorded.log = done;
        replay
    }

    /// Whether a remaining input requires the learner's machine to be loaded.
    pub fn needs_machine(&self) -> bool {
        self.preparation.as_ref().is_some_and(Preparation::needs_machine)
            || self.has_kubelet
            || !self.stored.log.is_empty()
    }

    /// The world time at which the replay ends.
    pub fn until(&self) -> u64 {
        self.stored.now + self.delay
    }

    /// The number of inputs that it has not begun to apply.
    pub fn inputs_left(&self) -> usize {
        self.stored.log.len()
    }

    /// Takes the output so far. Until the first input, the terminals belong to the preparation.
    pub fn take_output(&mut self, world: &mut World) -> Vec<protocol::ConsoleChunk> {
        if self.preparation.is_none() && !self.recorded.log.is_empty() {
            self.collect_output(world);
        }
        std::iter::from_fn(|| self.printed.pop()).collect()
    }

    /// Continues as long as `in_time` returns true. Returns whether the replay is finished. Its result does not depend
    /// on where it is interrupted. `may_continue` can interrupt too. It sees the world before each input, with the number
    /// of earlier inputs, and at the end.
    pub fn advance(
        &mut self,
        world: &mut World,
        in_time: &mut dyn FnMut() -> bool,
        may_continue: &mut dyn FnMut(&World, Option<usize>) -> bool,
    ) -> bool {
        if let Some(steps) = &mut self.preparation {
            if !steps.advance(world, in_time) {
                return false;
            }
            self.preparation = None;
        }
        world.begin_history(self.witness, reports::members::raft::still_raft, self.stored.exercise().is_some());
        loop {
            let Some(next) = self.stored.log.last() else {
                if !world.advance(self.check_at.max(self.until()), in_time) || !may_continue(world, None) {
                    return false;
                }
                self.drop_repeats(world, world.now() + 1);
                if !self.is_exact && self.lacks_end(world) {
                    self.has_diverged = true;
                    self.check_at = world.now() + STRIDE;
                    continue;
                }
                if !self.recorded.log.is_empty() {
                    self.collect_output(world);
                }
                return true;
            };
            let at = next.at;
            let inputs = Some(self.recorded.log.len());
            if !world.advance(self.check_at.max(at + self.delay), in_time) || !may_continue(world, inputs) {
                return false;
            }
            self.drop_repeats(world, world.now());
            if self.has_diverged && self.misses_message(world) {
                self.check_at = world.now() + BLINK;
                continue;
            }
            if !self.is_exact && self.is_early(world) {
                self.check_at = world.now() + STRIDE;
                continue;
            }
            self.delay = world.now() - at;
            if let Some(next) = self.stored.log.pop() {
                self.apply_input(world, next);
            }
        }
    }

    /// Removes the second copies of the ends before a time. Release 0.11 and earlier stored the end of a command again when its
    /// background job first sent a message. Two commands can also end alike, and only this world tells those apart.
    fn drop_repeats(&mut self, world: &World, before: u64) {
        let passed: Vec<Ended> = self.repeats.extract_if(.., |repeat| repeat.at < before).collect();
        if passed.is_empty() || self.is_exact {
            return;
        }

        let commands = world.commands();
        for repeat in passed {
            let is_alike =
                |end: Ended| (end.terminal, end.at) == (repeat.terminal, repeat.at) && end.has_result_of(&repeat);
            let here = commands.iter().filter(|command| command.stored_end().is_some_and(is_alike)).count();
            let stored = self.stored.ended.iter().filter(|end| is_alike(**end)).count();

            if 0 < here && here < stored {
                remove_last(&mut self.stored.ended, repeat);
                remove_last(&mut self.ends[repeat.terminal.0 as usize], repeat);
            }
        }
    }

    /// Whether a command that ended after the last input of the stored session still runs here, and may yet end.
    fn lacks_end(&self, world: &World) -> bool {
        world.prompts().iter().filter(|prompt| prompt.outermost_state() == PromptState::Running).any(|prompt| {
            let index = prompt.terminal.0 as usize;
            let Some(typed) = self.terminals.get(index) else { return false };

            let has_ended =
                self.ends[index].get(prompt.stored_ends.0 as usize).is_some_and(|end| end.at <= self.stored.now);
            has_ended && !typed.endless && world.now() < typed.at.1 + PATIENCE
        })
    }

    /// Whether an event that preceded the next input has not happened here yet.
    fn is_early(&mut self, world: &World) -> bool {
        let Some(next) = self.stored.log.last() else { return false };
        let (at, now) = (next.at, world.now());
        let mut is_early = false;
        for prompt in world.prompts() {
            let Some(typed) = self.terminals.get_mut(prompt.terminal.0 as usize) else { continue };
            let patience = if self.stored.version < SESSION_VERSION {
                // It is unknown whether the command had ended. Ctrl-C usually interrupts a running command. But in a
                // world in which other commands took longer, this one may have ended, and Ctrl-C was meant for a partly
                // typed line.
                let is_over = prompt.outermost_state() != PromptState::Running;
                typed.endless &= !is_over;
                self.is_slow |= is_over && std::mem::take(&mut typed.awaited);
                let is_interrupt = matches!(next.input, Input::Interrupt { terminal } if terminal == prompt.terminal);
                if is_over || !(is_interrupt && self.is_slow) && is_interrupted(&self.stored.log, prompt.terminal) {
                    continue;
                }
                typed.awaited = true;
                let gap = at - typed.at.0;
                if is_interrupt { 2 * gap } else { STRETCH * gap + SLACK }
            } else {
                let ends = &self.ends[prompt.terminal.0 as usize];
                let last = (prompt.stored_ends.0 as usize).checked_sub(1).and_then(|last| ends.get(last));
                let missing = ends.get(prompt.stored_ends.0 as usize).is_some_and(|next| next.at < at);
                self.has_diverged |= missing || last.is_some_and(|last| last.at != prompt.stored_ends.1);
                typed.endless &= missing;
                if !missing {
                    continue;
                }
                PATIENCE
            };
            typed.endless |= now >= typed.at.1 + patience;
            typed.awaited &= !typed.endless;
            is_early |= !typed.endless;
        }
        is_early || self.has_diverged && self.is_at_work(world, at)
    }

    /// Whether the cluster is still busy with the effects of the last input, although it was idle when the next one
    /// came. Waits for at most twice the original time. After a button on the diagram, this cannot be determined: the
    /// effects of a silent node, for example, begin with silence.
    fn is_at_work(&mut self, world: &World, at: u64) -> bool {
        let now = world.now();
        let written = self.last_write.and_then(|last_write| last_write(world, &mut self.record));
        self.last_write_at = written.unwrap_or(self.last_write_at);
        let is_busy = now < self.last_write_at + REST || self.is_pressed;
        self.last_write.is_some() && is_busy && now < self.last.1 + 2 * (at - self.last.0)
    }

    /// Whether the next input affects a message, and none is in flight.
    fn misses_message(&self, world: &World) -> bool {
        let Some(next) = self.stored.log.last() else { return false };
        matches!(next.input, Input::Drop { .. } | Input::Delay { .. })
            && world.now() < next.at + self.delay + CATCH
            && redirect(world.cluster(), &next.input, &self.stored.names).is_none()
    }

    fn apply_input(&mut self, world: &mut World, Logged { at, mut input }: Logged) {
        let now = world.now();
        self.collect_output(world);
        if self.stored.version < NEW_SHELLS && is_for_closed_shell(world, &input) {
            return;
        }
        match &mut input {
            Input::Submit { terminal, text } => {
                if let Some(translator) = self.translator.as_mut().filter(|_| self.has_diverged) {
                    *text = translator.translate(text);
                }
                if let Some(typed) = self.terminals.get_mut(terminal.0 as usize).filter(|typed| !typed.endless) {
                    typed.at = (at, now);
                }
            }
            Input::CloseTerminal { terminal } => {
                self.record_ended(world);
                if let Some(typed) = self.terminals.get_mut(terminal.0 as usize) {
                    self.ends[terminal.0 as usize].retain(|ended| ended.at >= at);
                    *typed = TerminalState::default();
                }
            }
            Input::Drop { .. } | Input::Delay { .. } if self.has_diverged => {
                if let Some(aimed) = redirect(world.cluster(), &input, &self.stored.names) {
                    input = aimed;
                }
                self.recorded.names.extend(message(world.cluster(), &input));
            }
            _ => {}
        }
        self.last = (at, now);
        self.is_pressed = matches!(input, Input::Fault { .. });
        world.apply(&input);
        self.recorded.log.push(Logged { at: now, input });
    }

    /// Collects output for the page to show later.
    fn collect_output(&mut self, world: &mut World) {
        let members =
            || world.cluster().members().iter().filter_map(|member| world.cluster().server(member.node)?.member_id());
        let translator = self.translator.get_or_insert_with(|| Translator::of(members().map(|id| format!("{id:x}"))));
        let chunks = world.take_console(usize::MAX);
        translator.read(&chunks);
        self.printed.extend(chunks);
        let is_behind = |prompt: &PromptView| {
            let typed = self.terminals.get(prompt.terminal.0 as usize);
            typed.is_some_and(|typed| prompt.ended >= typed.read + COMMANDS_ASKED)
        };
        if world.prompts().iter().any(is_behind) {
            self.record_ended(world);
        }
    }

    /// Records the commands that have ended since the last call.
    fn record_ended(&mut self, world: &World) {
        let commands = world.commands();
        for prompt in world.prompts() {
            let Some(typed) = self.terminals.get_mut(prompt.terminal.0 as usize) else { continue };
            let fresh = (prompt.stored_ends.0 - typed.ended) as usize;
            let ended: Vec<Ended> = commands.iter().filter_map(|command| end_of(command, prompt.terminal)).collect();
            self.recorded.ended.extend(&ended[ended.len().saturating_sub(fresh)..]);
            (typed.ended, typed.read) = (prompt.stored_ends.0, prompt.ended);
        }
    }

    /// The session as it took place here, and the commands with different results; `None` if it equals the stored one.
    pub fn recorded_session(&mut self, world: &World) -> Option<(Session, Vec<CommandView>)> {
        if self.is_exact {
            return None;
        }
        self.record_ended(world);
        self.recorded.now = world.now();
        // The new session exceeds the limits for storing it. The stored one is still valid.
        self.recorded.check().ok()?;
        let commands = world.commands();
        let mut differ = Vec::new();
        for prompt in world.prompts() {
            let of = |ended: &&Ended| ended.terminal == prompt.terminal;
            let pairs = self.stored.ended.iter().filter(of).zip(self.recorded.ended.iter().filter(of));
            for (then, here) in pairs.filter(|(then, here)| !then.has_result_of(here)) {
                let same = |command: &&CommandView| end_of(command, prompt.terminal) == Some(*here);
                // `why` only comments on the world, so a better explanation is not another result.
                let is_result = |command: &&CommandView| !is_plain_why(&command.text) || then.code != here.code;
                differ.extend(commands.iter().find(same).filter(is_result).cloned());
            }
        }
        (self.has_diverged || !differ.is_empty()).then(|| (self.recorded.clone(), differ))
    }
}

/// The ends that equal an earlier one.
fn repeats(ends: &[Ended]) -> Vec<Ended> {
    let mut in_order = ends.to_vec();
    in_order.sort_by_key(|end| (end.at, end.terminal.0, end.code, end.digest));
    in_order.array_windows().filter(|[earlier, later]| earlier == later).map(|[_, later]| *later).collect()
}

fn remove_last(ends: &mut Vec<Ended>, unwanted: Ended) {
    if let Some(position) = ends.iter().rposition(|end| *end == unwanted) {
        ends.remove(position);
    }
}

/// Whether a line runs `why`, and does nothing with its output.
fn is_plain_why(line: &str) -> bool {
    line.split_whitespace().next() == Some("why") && !line.trim().contains(['|', ';', '&', '>', '$', '`', '\n'])
}

/// Whether a line is for a shell that has ended.
fn is_for_closed_shell(world: &World, input: &Input) -> bool {
    let Input::Submit { terminal, .. } = input else { return false };
    world.prompts().iter().any(|prompt| prompt.terminal == *terminal && prompt.state == PromptState::Closed)
}

/// Whether the next input at a terminal ended the running command. The log is read from its end.
fn is_interrupted(left: &[Logged], of: TerminalId) -> bool {
    let next = left.iter().rev().find_map(|logged| match logged.input {
        Input::Interrupt { terminal } | Input::EndOfInput { terminal } | Input::CloseTerminal { terminal } => {
            (terminal == of).then_some(true)
        }
        Input::Submit { terminal, .. } => (terminal == of).then_some(false),
        _ => None,
    });
    next.unwrap_or(false)
}

fn end_of(command: &CommandView, terminal: TerminalId) -> Option<Ended> {
    command.stored_end().filter(|ended| ended.terminal == terminal)
}
