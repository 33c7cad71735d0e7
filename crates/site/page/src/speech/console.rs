//! What the console says: the answer to your input, and of all other output only the notices.

use super::{output::Output, text::plain};
use protocol::{CommandState, CommandView, ConsoleChunk, PromptState, PromptView, Stream, TerminalId};

/// For how many milliseconds after a command's end output still counts as its effect, such as the event of a watch.
const AFTERMATH: f64 = 1_000.0;

/// Follows the terminals, and collects the words for a screen reader.
#[derive(Default)]
pub struct Speaker {
    answer: Option<Answer>,
    /// The terminals that have printed by themselves since the latest answer, as a loop in the background does.
    restless: Vec<TerminalId>,
    spoken_prompt: String,
    has_had_input: bool,
    /// The notices that have come outside of an answer, and wait to be spoken.
    late_notices: Vec<String>,
    /// The latest of them, which a loop may repeat.
    latest_notice: String,
}

/// What follows an input.
struct Answer {
    terminal: TerminalId,
    progress: Progress,
    output: Output,
    /// The exit code of a command that has failed, until it has been spoken.
    failure: Option<i32>,
    has_spoken: bool,
}

#[derive(Clone, Copy, PartialEq)]
enum Progress {
    /// The terminal has not reacted yet, so its prompt is still the old one.
    Sent,
    Running,
    /// The prompt came back at this time, in milliseconds.
    Ended(f64),
}

impl Speaker {
    /// You have given a terminal an input.
    pub fn await_answer(&mut self, terminal: TerminalId, now: f64) {
        self.end_aftermath(now);
        self.has_had_input = true;

        // Lines that you enter in quick succession must not swallow each other's output.
        let earlier = self.answer.take().filter(|answer| answer.terminal == terminal);
        let output = earlier.map(|answer| answer.output.into_unspoken()).unwrap_or_default();
        self.answer = Some(Answer { terminal, progress: Progress::Sent, output, failure: None, has_spoken: false });
    }

    /// Another terminal has become the visible one. Its prompt, or its running program, is the answer.
    pub fn turn_to(&mut self, terminal: TerminalId) {
        if !self.has_had_input || self.answer.as_ref().is_some_and(|answer| answer.terminal == terminal) {
            return;
        }
        let output = Output::default();
        self.answer = Some(Answer { terminal, progress: Progress::Running, output, failure: None, has_spoken: false });
    }

    /// The page enters commands by itself from now on, or replays a session.
    pub fn fall_silent(&mut self) {
        self.answer = None;
        self.has_had_input = false;
    }

    /// Whether the latest command is yours, so that a tip on it is worth hearing.
    pub fn has_had_input(&self) -> bool {
        self.has_had_input
    }

    /// Takes what a terminal in sight has printed, and its commands that have begun or ended.
    pub fn hear(&mut self, terminal: TerminalId, chunks: &[ConsoleChunk], commands: &[CommandView], now: f64) {
        self.end_aftermath(now);
        let is_restless = self.restless.contains(&terminal);
        let Some(answer) = &mut self.answer else {
            if !is_restless && !chunks.is_empty() {
                self.restless.push(terminal);
            }
            return self.keep_notices(chunks);
        };

        let is_asked = answer.terminal == terminal;
        if is_asked {
            answer.follow(chunks, commands);
        }
        if !is_restless || is_asked && answer.progress == Progress::Running {
            chunks.iter().for_each(|chunk| answer.output.add(chunk));
        } else {
            self.keep_notices(chunks);
        }
    }

    /// Takes the words that are due. `prompt` is that of the visible terminal.
    pub fn take_words(&mut self, prompt: &PromptView, now: f64) -> String {
        let mut words = std::mem::take(&mut self.late_notices);
        words.extend(self.take_answer(prompt, now));
        words.join("\n")
    }

    /// A component can come upon a gap in the simulation long after your command, and you have to know about it.
    fn keep_notices(&mut self, chunks: &[ConsoleChunk]) {
        for chunk in chunks {
            if self.has_had_input && chunk.stream == Stream::Notice && chunk.text != self.latest_notice {
                self.latest_notice.clone_from(&chunk.text);
                self.late_notices.push(plain(&chunk.text));
            }
        }
    }

    /// Takes the output, an exit code, and the prompt, as far as they are due.
    fn take_answer(&mut self, prompt: &PromptView, now: f64) -> Vec<String> {
        let Some(answer) = self.answer.as_mut().filter(|answer| answer.terminal == prompt.terminal) else {
            return Vec::new();
        };
        let is_back = prompt.state != PromptState::Running && answer.progress != Progress::Sent;
        let mut words = answer.output.take_words(is_back);
        answer.has_spoken |= !words.is_empty();

        if is_back && answer.progress == Progress::Running {
            answer.progress = Progress::Ended(now);
            words.extend(answer.failure.take().map(|code| format!("Exit code {code}.")));

            // After a command without output, only the prompt says that it has ended.
            let described = describe_prompt(prompt);
            if described != self.spoken_prompt || !answer.has_spoken {
                words.push(described.clone());
            }
            self.spoken_prompt = described;
        }
        words
    }

    fn end_aftermath(&mut self, now: f64) {
        let progress = self.answer.as_ref().map(|answer| answer.progress);
        if matches!(progress, Some(Progress::Ended(at)) if now > at + AFTERMATH) {
            self.answer = None;
            self.restless.clear();
        }
    }
}

impl Answer {
    /// Notes that the terminal has read a line, and how its commands end.
    fn follow(&mut self, chunks: &[ConsoleChunk], commands: &[CommandView]) {
        // A password has no echo.
        let is_first_reaction = self.progress == Progress::Sent && !chunks.is_empty();
        let has_echo = chunks.iter().any(|chunk| chunk.stream == Stream::Echo);
        if is_first_reaction || has_echo || !commands.is_empty() {
            self.progress = Progress::Running;
        }
        for command in commands {
            if let CommandState::Ended { code, .. } = command.state {
                self.failure = (code != 0).then_some(code);
            }
        }
    }
}

fn describe_prompt(prompt: &PromptView) -> String {
    let text = prompt.text.trim();
    match prompt.state {
        PromptState::Closed => "The shell has ended.".to_owned(),
        PromptState::Continuation => format!("The command continues: {text}"),
        PromptState::Ready | PromptState::Running => format!("Prompt: {text}"),
    }
}

#[cfg(test)]
mod tests;
