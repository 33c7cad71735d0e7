//! A terminal of the console: the shell's terminal with the commands that the page shows.

use protocol::{
    Candidate, CommandState, CommandView, ConsoleChunk, Elsewhere, PromptState, PromptView, Quirk, Revision, Stream,
    TerminalId,
};
use shell::{Os, Running, Session, Signal, State, Terminal};
use std::collections::VecDeque;

/// The maximum number of commands in the list.
const COMMANDS_MAX: usize = 200;
/// The maximum length of a command in the list, in characters.
const TEXT_MAX: usize = 200;
/// The maximum number of completion candidates.
const CANDIDATES_MAX: usize = 200;
/// The exit code of `ssh` without a connection.
const NO_CONNECTION: i32 = 255;

/// A terminal and its recent commands.
pub(crate) struct ConsoleTerminal {
    id: TerminalId,
    terminal: Terminal,
    login: Box<dyn Fn() -> Session>,
    output: VecDeque<ConsoleChunk>,
    commands: VecDeque<CommandView>,
}

impl ConsoleTerminal {
    pub fn open(os: &Os, id: TerminalId, login: impl Fn() -> Session + 'static) -> Self {
        let terminal = Terminal::new(os, login());
        Self { id, terminal, login: Box::new(login), output: VecDeque::new(), commands: VecDeque::new() }
    }

    pub fn set_up(mut self, aliases: shell::Aliases, revision: Revision) -> Self {
        self.terminal.set_passes_keys(!revision.keeps(Quirk::KeysEndExec));
        self.terminal.set_indenting_nano(revision.keeps(Quirk::IndentingNano));
        self.terminal.set_aliases(aliases);
        self
    }

    /// Types a line. If the shell has ended, this starts a new one.
    pub fn submit(&mut self, text: &str) {
        self.ensure_shell();
        if !self.terminal.submit(text) {
            self.terminal.announce("kubarium: too much typed ahead; this input was not taken\n");
        }
    }

    /// Starts a new shell if the last one has ended.
    fn ensure_shell(&mut self) {
        if self.terminal.state() == State::Closed {
            self.terminal.start_again((self.login)());
        }
    }

    /// Reports that the shell has ended with the power of its machine.
    pub fn disconnect(&mut self, node: &str) {
        let message = format!("Connection to {node} closed.\n{}", power_hint(node));
        self.terminal.abort(&message, NO_CONNECTION);
    }

    /// Starts a shell on a machine whose power has returned.
    pub fn reconnect(&mut self, node: &str) {
        self.terminal
            .announce(&format!("kubarium: {node} is booting. Its services can take half a minute to start.\n"));
        self.ensure_shell();
    }

    /// Answers a line that is typed while the machine has no power.
    pub fn refuse(&mut self, text: &str, node: &str) {
        self.terminal.refuse(text, &power_hint(node), NO_CONNECTION);
    }

    pub fn press(&mut self, keys: &str) {
        // The input queue is only full if no program has read from it for a long time, so the keys can be dropped.
        self.terminal.press(keys);
    }

    pub fn resize(&mut self, rows: u16, columns: u16) {
        self.terminal.resize(rows, columns);
    }

    pub fn has_read(&self, line: &shell::record::Line) -> bool {
        self.terminal.has_read(line)
    }

    pub fn interrupt(&mut self) {
        self.terminal.signal(Signal::Int);
    }

    pub fn end_of_input(&mut self) {
        self.terminal.eof();
    }

    /// Takes output up to `left` bytes, and reduces `left` accordingly.
    pub fn take_output(&mut self, left: &mut usize) -> Vec<ConsoleChunk> {
        self.collect();
        let mut out = Vec::new();
        while *left > 0
            && let Some(chunk) = self.output.pop_front()
        {
            *left = left.saturating_sub(chunk.text.len());
            out.push(chunk);
        }
        out
    }

    /// Takes what the shell has printed and finished.
    fn collect(&mut self) {
        let command = self.terminal.command_id();
        for (stream, bytes) in self.terminal.take_output() {
            let stream = match stream {
                shell::Stream::Stderr => Stream::Err,
                shell::Stream::Stdout => Stream::Out,
                shell::Stream::Echo => Stream::Echo,
            };
            let text = String::from_utf8_lossy(&bytes).into_owned();
            self.output.push_back(ConsoleChunk { terminal: self.id, stream, text, command });
        }
        self.list_finished();
    }

    /// Updates the list of commands from the shell.
    pub fn list_finished(&mut self) {
        for ended in self.terminal.take_finished() {
            let digest = ended.digest.unwrap_or(protocol::Ended::UNKNOWN_OUTPUT);
            let state = CommandState::Ended { code: ended.code, at: ended.ended, digest };
            self.commands.push_back(self.describe(ended.run, state));
            if self.commands.len() > COMMANDS_MAX {
                self.commands.pop_front();
            }
        }
    }

    pub fn prompt(&self) -> PromptView {
        let nested = self.terminal.nested_prompt();
        let is_nested = nested.is_some();
        let elsewhere = match self.terminal.other_host() {
            Some(host) if host.is_container => Some(Elsewhere::Container(host.name)),
            Some(host) => Some(Elsewhere::Machine(host.name)),
            None => None,
        };
        let (state, text) = match nested.unwrap_or_else(|| (self.terminal.state(), self.terminal.prompt())) {
            (State::Prompt, text) => (PromptState::Ready, text),
            (State::Continuation, text) => (PromptState::Continuation, text),
            (State::Running, _) => (PromptState::Running, String::new()),
            (State::Closed, _) => (PromptState::Closed, String::new()),
        };

        let (ended, ended_at) = self.terminal.ended();
        let stored_ends = self.terminal.ended_outermost();
        let is_read = state == PromptState::Running && self.terminal.wants_input();
        let takes_keys = self.terminal.takes_keys();
        PromptView {
            terminal: self.id,
            state,
            text,
            is_nested,
            elsewhere,
            ended,
            ended_at,
            stored_ends,
            takes_keys,
            is_read,
            has_unread_line: self.terminal.has_unread_line(),
        }
    }

    /// The latest commands, in the order in which they started.
    pub fn commands(&self) -> Vec<CommandView> {
        let running = self.terminal.running().into_iter().map(|run| self.describe(run, CommandState::Running));
        let mut all: Vec<CommandView> = Vec::new();
        for command in self.commands.iter().cloned().chain(running) {
            all.insert(all.partition_point(|earlier| earlier.id < command.id), command);
        }
        all
    }

    fn describe(&self, run: Running, state: CommandState) -> CommandView {
        CommandView {
            id: run.command,
            number: run.number,
            terminal: self.id,
            text: short(&run.text),
            state,
            started_at: run.started,
            has_messages: run.container.is_some(),
            container: run.container,
        }
    }

    pub fn complete(&self, line: &str, cursor: u32) -> Option<(u32, Vec<Candidate>)> {
        let at = (cursor as usize).min(line.len());
        let at = (0..=at).rev().find(|at| line.is_char_boundary(*at)).unwrap_or(0);
        let (start, candidates) = self.terminal.complete(line, at)?;
        let shown = candidates.into_iter().take(CANDIDATES_MAX).map(|candidate| Candidate {
            text: if candidate.complete { candidate.text + " " } else { candidate.text },
            hint: candidate.help,
        });
        Some((u32::try_from(start).unwrap_or(cursor), shown.collect()))
    }
}

fn power_hint(node: &str) -> String {
    format!("kubarium: this console runs on {node}, which has no power. Switch it on in the diagram.\n")
}

/// Shortens a command for the list.
fn short(text: &str) -> String {
    let text = text.trim_end();
    match text.char_indices().nth(TEXT_MAX) {
        Some((cut, _)) => format!("{}…", &text[..cut]),
        None => text.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::ConsoleTerminal;
    use protocol::{PromptState, TerminalId};
    use shell::{Os, Progress, Vfs};

    fn run(os: &Os) {
        let until = os.now() + 3_000_000;
        while let Some(next) = os.next_timer().or(Some(os.now())).filter(|next| *next <= until) {
            if os.run(next, 1_000) == Progress::Idle && os.next_timer().is_none_or(|next| next > until) {
                break;
            }
        }
        os.run(until, 1_000);
    }

    #[test]
    fn an_inner_shell_awaits_a_command_only_at_its_prompt() {
        let os = Os::new(Vfs::new(1 << 20), 1);
        let mut terminal = ConsoleTerminal::open(&os, TerminalId(0), crate::provision::login_session);

        for (line, expected) in [("bash", true), ("echo 'a", false), ("b'", true), ("read name", false), ("", true)] {
            terminal.submit(line);
            run(&os);
            let prompt = terminal.prompt();
            assert_eq!((prompt.outermost_state(), prompt.awaits_command()), (PromptState::Running, expected), "{line}");
        }
    }

    #[test]
    fn enter_starts_a_new_shell_after_exit() {
        let os = Os::new(Vfs::new(1 << 20), 1);
        let mut terminal = ConsoleTerminal::open(&os, TerminalId(0), crate::provision::login_session);
        terminal.submit("(sleep 5; echo still there) & exit\necho never read");
        run(&os);
        assert_eq!(terminal.prompt().state, PromptState::Closed);
        terminal.submit("");
        run(&os);
        assert_eq!(terminal.prompt().state, PromptState::Ready);
        terminal.submit("history | wc -l");
        run(&os);
        let output: String = terminal.take_output(&mut 100_000).into_iter().map(|chunk| chunk.text).collect();
        assert!(output.contains("\nstill there\n") && output.ends_with("history | wc -l\n2\n"), "{output}");
        assert!(!output.contains("never read"), "{output}");
        assert_eq!(terminal.prompt().ended, 2, "a stored session counts the commands of a terminal, not of a shell");
    }
}
