//! What has recently been entered in the console, with its output, whether a button or the reader has typed it.

use crate::cluster::{Cluster, is_automatic};
use crate::store::Browser;
use calendar::micros::SECOND;
use lesson::judge::add_line;
use protocol::record::LineRecord;
use protocol::{CommandState, Frame, Input, PromptState, Stream, TerminalId};

const ENTRIES_MAX: usize = 16;
/// How much of the input and of the output of an entry is kept, in bytes.
const TEXT_MAX: usize = 64 << 10;

/// A reader who waits this long before Ctrl-C has given up on the command.
const PATIENCE: u64 = 5 * SECOND;

/// Everything from one free prompt to the next.
pub(super) struct Entry {
    terminal: TerminalId,
    /// The text that began it.
    pub script: String,
    /// The lines that followed, such as those of a here-document.
    more_input: String,
    pub started_at: u64,
    pub output: String,
    /// What other terminals have printed meanwhile.
    pub other_output: String,
    /// What its lines have run.
    pub lines: Vec<LineRecord>,
    /// The latest command that has failed.
    pub failure: Option<String>,
    exit_code: i32,
    pub is_interrupted: bool,
    /// Since when the prompt has been free again.
    pub ended_at: Option<u64>,
}

impl Entry {
    /// All its lines of input.
    pub fn input(&self) -> String {
        format!("{}\n{}", self.script, self.more_input)
    }

    /// Its last command, if that has failed.
    pub fn last_failure(&self) -> Option<&str> {
        self.failure.as_deref().filter(|_| self.exit_code != 0)
    }

    /// Whether the reader has interrupted it because it did not end.
    pub fn has_hung(&self) -> bool {
        self.is_interrupted && self.ended_at.is_some_and(|ended_at| ended_at > self.started_at + PATIENCE)
    }

    /// A prompt also looks free while the code of a program loads, but no time passes then.
    pub fn has_ended(&self, now: u64) -> bool {
        self.ended_at.is_some_and(|ended_at| now > ended_at)
    }
}

/// What a frame has brought.
#[derive(Clone, Copy, Default)]
pub(super) struct News {
    /// There was an input, or a command has ended, so the cluster may have changed.
    pub has_activity: bool,
    /// A button of the diagram was pressed, or a file was saved.
    pub has_button: bool,
    pub has_output: bool,
    /// A line has come further.
    pub has_lines: bool,
}

/// The entries of one world, oldest first.
#[derive(Default)]
pub(super) struct Transcript {
    /// See [`Cluster::ready_world`].
    pub world: Option<u64>,
    pub entries: Vec<Entry>,
    /// The last lines of the session that has been replayed. They have no entries.
    pub replayed_lines: Vec<LineRecord>,
    began_at: u64,
    pub now: u64,
    /// How much of the session's log it has read.
    pub inputs_seen: usize,
    /// Scripts that were submitted in the same instant as the one before them, as happens while the code of a program
    /// loads. Each begins when the shell echoes it.
    typed_ahead: Vec<(TerminalId, String)>,
}

impl Transcript {
    /// One that begins at the present.
    pub fn new(cluster: &Cluster<impl Browser>) -> Self {
        let session = cluster.session();
        let (world, now) = (cluster.ready_world(), session.now);
        Self { world, began_at: now, now, inputs_seen: session.log.len(), ..Self::default() }
    }

    pub fn observe(&mut self, cluster: &Cluster<impl Browser>, frame: &Frame) -> News {
        let mut news = News::default();

        for logged in cluster.session().log.iter().skip(self.inputs_seen) {
            self.inputs_seen += 1;
            if crate::beginning::brings_earlier_files(cluster.session(), logged) {
                continue;
            }
            self.take_input(&logged.input, logged.at);
            news.has_button |= matches!(logged.input, Input::Fault { .. } | Input::Link { .. } | Input::Files(_));
            news.has_activity |= !is_automatic(&logged.input) && !matches!(logged.input, Input::Keys { .. });
        }

        for chunk in frame.console.iter().filter(|chunk| chunk.stream != Stream::Notice) {
            if chunk.stream == Stream::Echo {
                self.take_echo(chunk.terminal, &chunk.text, frame.now);
            } else if let Some(entry) = self.latest_at(chunk.terminal) {
                news.has_output |= append(&mut entry.output, &chunk.text);
            } else if let Some(entry) = self.entries.last_mut() {
                news.has_output |= append(&mut entry.other_output, &chunk.text);
            }
        }

        for line in frame.lines.open().unwrap_or_default() {
            self.take_line(line);
            news.has_lines = true;
        }

        for command in &frame.commands {
            if let (CommandState::Ended { code, .. }, Some(entry)) = (command.state, self.latest_at(command.terminal)) {
                entry.exit_code = code;
                if code != 0 {
                    entry.failure = Some(command.text.clone());
                }
            }
        }

        for prompt in &frame.prompts {
            if let Some(entry) = self.latest_at(prompt.terminal) {
                entry.ended_at = is_free(prompt.state).then_some(frame.now);
            }
        }

        news.has_activity |= self.entries.iter().any(|entry| entry.has_ended(frame.now) && !entry.has_ended(self.now));
        self.now = frame.now;
        news
    }

    fn take_input(&mut self, input: &Input, at: u64) {
        let (Input::Submit { terminal, .. } | Input::Interrupt { terminal } | Input::CloseTerminal { terminal }) =
            input
        else {
            return;
        };

        let is_same_instant = self.latest_at(*terminal).is_some_and(|entry| entry.started_at == at);
        match input {
            Input::Submit { text, .. } if is_same_instant => return self.typed_ahead.push((*terminal, text.clone())),
            _ => self.typed_ahead.retain(|(other, _)| other != terminal),
        }

        match (input, self.latest_at(*terminal).filter(|entry| entry.ended_at.is_none())) {
            (Input::Submit { text, .. }, Some(running)) => _ = append(&mut running.more_input, &format!("{text}\n")),
            (Input::Submit { text, .. }, None) => self.begin_entry(*terminal, text.clone(), at),
            (_, Some(running)) => {
                running.is_interrupted = true;
                running.ended_at = matches!(input, Input::CloseTerminal { .. }).then_some(at);
            }
            (_, None) => {}
        }
    }

    fn take_line(&mut self, line: LineRecord) {
        let is_its_entry = |entry: &&mut Entry| entry.terminal == line.terminal && entry.started_at <= line.started_at;
        match self.entries.iter_mut().rfind(is_its_entry) {
            Some(entry) => add_line(&mut entry.lines, line),
            None if line.started_at <= self.began_at => add_line(&mut self.replayed_lines, line),
            None => {}
        }
    }

    fn take_echo(&mut self, terminal: TerminalId, echo: &str, now: u64) {
        let is_echoed = |script: &str| {
            // Without a prompt, the shell has yet to read it.
            echo.trim() != script.trim() && script.lines().next().is_some_and(|line| echo.contains(line))
        };
        let next = self.typed_ahead.iter().position(|(other, _)| *other == terminal);
        let Some(position) = next.filter(|position| is_echoed(&self.typed_ahead[*position].1)) else { return };

        if let Some(previous) = self.latest_at(terminal) {
            previous.ended_at = Some(now);
        }
        let (_, script) = self.typed_ahead.remove(position);
        self.begin_entry(terminal, script, now);
    }

    fn begin_entry(&mut self, terminal: TerminalId, script: String, started_at: u64) {
        if self.entries.len() == ENTRIES_MAX {
            self.entries.remove(0);
        }

        self.entries.push(Entry {
            terminal,
            script,
            more_input: String::new(),
            started_at,
            output: String::new(),
            other_output: String::new(),
            lines: Vec::new(),
            failure: None,
            exit_code: 0,
            is_interrupted: false,
            ended_at: None,
        });
    }

    fn latest_at(&mut self, terminal: TerminalId) -> Option<&mut Entry> {
        self.entries.iter_mut().rfind(|entry| entry.terminal == terminal)
    }
}

/// Returns whether there was room.
fn append(text: &mut String, more: &str) -> bool {
    let has_room = text.len() < TEXT_MAX;
    if has_room {
        text.push_str(more);
    }
    has_room
}

fn is_free(state: PromptState) -> bool {
    matches!(state, PromptState::Ready | PromptState::Closed)
}

/// Whether the visible terminal takes a command of the note, which is meant for the console's own machine.
pub(super) fn is_prompt_free(cluster: &Cluster<impl Browser>) -> bool {
    let terminals = &cluster.state().terminals;
    terminals.prompt.as_ref().is_some_and(protocol::PromptView::is_home) && !cluster.is_submitting(terminals.active)
}
