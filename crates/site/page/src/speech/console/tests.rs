//! A console by ear.

use super::Speaker;
use protocol::{CommandState, CommandView, ConsoleChunk, PromptState, PromptView, Stream, TerminalId};

const VISIBLE: TerminalId = TerminalId(0);
const BESIDE: TerminalId = TerminalId(1);

/// A speaker with its clock, and the prompt of the visible terminal.
struct Console {
    speaker: Speaker,
    now: f64,
    prompt: PromptView,
}

impl Console {
    /// A console whose prompt you have heard.
    fn new() -> Self {
        let prompt = PromptView {
            terminal: VISIBLE,
            state: PromptState::Ready,
            text: "home$ ".to_owned(),
            is_nested: false,
            elsewhere: None,
            ended: 0,
            ended_at: 0,
            stored_ends: (0, 0),
            takes_keys: false,
            is_read: false,
            has_unread_line: false,
        };
        let mut console = Self { speaker: Speaker::default(), now: 0.0, prompt };
        assert_eq!(console.run("", 0), "Prompt: home$");
        console.pause();
        console
    }

    fn pause(&mut self) {
        self.now += 5_000.0;
    }

    fn enter(&mut self) {
        self.speaker.await_answer(VISIBLE, self.now);
        assert_eq!(self.words(), "", "the old prompt is no answer");
        self.prompt.state = PromptState::Running;
        self.print(VISIBLE, Stream::Echo, "home$ a command\n");
    }

    fn print(&mut self, terminal: TerminalId, stream: Stream, text: &str) {
        let chunk = ConsoleChunk { terminal, stream, text: text.to_owned(), command: 1 };
        self.speaker.hear(terminal, &[chunk], &[], self.now);
    }

    fn end(&mut self, code: i32) -> String {
        let command = CommandView {
            id: 1,
            number: None,
            terminal: VISIBLE,
            text: "a command".to_owned(),
            state: CommandState::Ended { code, at: 0, digest: 0 },
            started_at: 0,
            has_messages: false,
            container: None,
        };
        self.speaker.hear(VISIBLE, &[], &[command], self.now);
        self.prompt.state = PromptState::Ready;
        self.words()
    }

    fn run(&mut self, output: &str, code: i32) -> String {
        self.enter();
        self.print(VISIBLE, Stream::Out, output);
        self.end(code)
    }

    fn words(&mut self) -> String {
        self.speaker.take_words(&self.prompt, self.now)
    }
}

fn numbers(count: usize) -> String {
    (1..=count).map(|number| format!("{number}\n\n")).collect()
}

#[test]
fn output_is_spoken_once_and_without_the_command() {
    let mut console = Console::new();
    assert_eq!(console.run("greeting\nhello\n", 0), "greeting\nhello");
    assert_eq!(console.words(), "");
}

#[test]
fn the_exit_code_and_a_changed_prompt_follow_the_output() {
    let mut console = Console::new();
    console.prompt.text = "worker1# ".to_owned();
    assert_eq!(console.run("Welcome\n", 2), "Welcome\nExit code 2.\nPrompt: worker1#");
    assert_eq!(console.run("OK\n", 0), "OK");
}

#[test]
fn a_command_without_output_is_answered_by_the_prompt() {
    assert_eq!(Console::new().run("", 0), "Prompt: home$");
}

#[test]
fn an_open_quote_is_heard() {
    let mut console = Console::new();
    console.enter();
    (console.prompt.state, console.prompt.text) = (PromptState::Continuation, "> ".to_owned());
    assert_eq!(console.words(), "The command continues: >");
}

#[test]
fn a_question_is_spoken_before_its_line_ends() {
    let mut console = Console::new();
    console.enter();
    console.print(VISIBLE, Stream::Out, "10%\r100%\nPassword: ");
    assert_eq!(console.words(), "100%\nPassword:");
}

#[test]
fn long_output_is_announced_by_its_size_and_keeps_its_notice() {
    let mut console = Console::new();
    console.enter();
    console.print(VISIBLE, Stream::Out, &numbers(300));
    console.print(VISIBLE, Stream::Notice, "`--rare` is not simulated.");

    let expected = "Long output: 300 lines, under the heading of the command. It begins: 1\n--rare is not simulated.";
    assert_eq!(console.end(0), expected);
}

#[test]
fn one_huge_line_is_long_output() {
    let words = Console::new().run(&"x".repeat(100_000), 0);
    assert!(words.starts_with("Long output: 1 line,") && words.len() < 200, "{words}");
}

#[test]
fn an_endless_command_falls_silent_until_it_ends() {
    let mut console = Console::new();
    console.enter();

    let mut spoken = Vec::new();
    for _ in 0..50 {
        console.print(VISIBLE, Stream::Out, "tick\n");
        spoken.push(console.words());
        console.pause();
    }
    assert_eq!(spoken[..20], ["tick"; 20]);
    assert_eq!(spoken[20..].concat(), "The output goes on, and is no longer spoken.");
    assert!(console.end(130).starts_with("Long output: 30 more lines,"));
}

#[test]
fn a_replay_is_silent() {
    let mut console = Console::new();
    console.enter();
    console.speaker.fall_silent();
    console.speaker.turn_to(VISIBLE);
    console.print(VISIBLE, Stream::Notice, "An old notice.");
    console.print(VISIBLE, Stream::Echo, "home$ an old command\n");
    console.print(VISIBLE, Stream::Out, "old output\n");
    assert_eq!(console.end(1), "");
    assert!(!console.speaker.has_had_input());
}

#[test]
fn a_watch_is_heard_when_your_command_wakes_it() {
    for terminal in [VISIBLE, BESIDE] {
        let mut console = Console::new();
        assert_eq!(console.run("OK\n", 0), "OK");
        console.print(terminal, Stream::Out, "PUT\n");
        assert_eq!(console.words(), "PUT");
    }
}

#[test]
fn a_loop_in_the_background_is_silent() {
    for terminal in [VISIBLE, BESIDE] {
        let mut console = Console::new();
        console.print(terminal, Stream::Out, "tick\n");
        assert_eq!(console.words(), "");

        assert_eq!(console.run("OK\n", 0), "OK");
        console.print(terminal, Stream::Out, "tick\n");
        assert_eq!(console.words(), "");
    }
}

#[test]
fn a_late_notice_is_spoken_once() {
    let mut console = Console::new();
    for expected in ["hostUsers is not simulated.", ""] {
        console.print(VISIBLE, Stream::Notice, "`hostUsers` is not simulated.");
        assert_eq!(console.words(), expected);
    }
}

#[test]
fn a_quick_second_line_keeps_the_output_of_the_first() {
    let mut console = Console::new();
    console.enter();
    console.print(VISIBLE, Stream::Out, "first\n");
    console.speaker.await_answer(VISIBLE, console.now);
    console.print(VISIBLE, Stream::Out, "second\n");
    assert_eq!(console.end(0), "first\nsecond");
}

#[test]
fn another_terminal_says_its_prompt() {
    let mut console = Console::new();
    console.speaker.turn_to(BESIDE);
    (console.prompt.terminal, console.prompt.text) = (BESIDE, "worker1# ".to_owned());
    assert_eq!(console.words(), "Prompt: worker1#");
}
