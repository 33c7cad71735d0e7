//! Gives the page's voice what `page::speech::console` has to say about the terminals.

use crate::base::{dom, voice::Voice};
use crate::link::world_link::ConsoleFacet;
use leptos::prelude::*;
use page::speech::console::Speaker;
use protocol::{CommandView, ConsoleChunk, PromptState, TerminalId};

/// For how many milliseconds the output of a running program is collected. Most commands end sooner.
const GATHERING: i32 = 1_000;

/// The console for screen readers; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Speech {
    world: ConsoleFacet,
    voice: Voice,
    speaker: StoredValue<Speaker>,
    is_gathering: StoredValue<bool>,
}

impl Speech {
    /// Follows your inputs and the prompt until the current owner ends.
    pub fn new(world: ConsoleFacet) -> Self {
        let speaker = StoredValue::new(Speaker::default());
        let speech = Self { world, voice: Voice::from_context(), speaker, is_gathering: StoredValue::new(false) };

        let await_answer = move |input: &Option<u32>, _: Option<&Option<u32>>, _| match input {
            Some(_) => speaker.write_value().await_answer(world.terminals.active.get_untracked(), dom::now()),
            None => speaker.write_value().fall_silent(),
        };
        Effect::watch(move || world.awaited_input.get(), await_answer, false);

        let turn = move |terminal: &TerminalId, _: Option<&TerminalId>, _| {
            speaker.write_value().turn_to(*terminal);
            speech.speak_when_due();
        };
        Effect::watch(move || world.terminals.active.get(), turn, false);

        Effect::watch(move || world.prompt.track(), move |(), _, _| speech.speak_when_due(), false);
        world.on_reset(move || speaker.set_value(Speaker::default()));
        speech
    }

    /// Takes the part of a frame that belongs to a terminal.
    pub fn hear(self, terminal: TerminalId, chunks: &[ConsoleChunk], commands: &[CommandView]) {
        let terminals = self.world.terminals;
        if terminals.active.get_untracked() == terminal || terminals.beside.get_untracked() == Some(terminal) {
            self.voice.wait_for_lines(chunks.iter().map(|chunk| chunk.text.lines().count()).sum());
            self.speaker.write_value().hear(terminal, chunks, commands, dom::now());
            self.speak_when_due();
        }
    }

    /// Says a message of the page, after the output so far.
    pub fn say(self, words: impl Into<String>) {
        self.speak();
        self.voice.say(words);
    }

    /// The same for a remark on a command, which is left out if you have not entered that command.
    pub fn remark(self, words: impl Into<String>) {
        if self.speaker.read_value().has_had_input() {
            self.say(words);
        }
    }

    fn speak_when_due(self) {
        let state = self.world.prompt.with_untracked(|prompt| prompt.as_ref().map(|prompt| prompt.state));
        if state != Some(PromptState::Running) {
            // At once, so that the output comes before the verdict on it.
            self.speak();
        } else if !self.is_gathering.get_value() {
            self.is_gathering.set_value(true);
            dom::after(GATHERING, move || {
                self.is_gathering.set_value(false);
                self.speak();
            });
        }
    }

    fn speak(self) {
        if let Some(prompt) = self.world.prompt.get_untracked() {
            self.voice.say(self.speaker.write_value().take_words(&prompt, dom::now()));
        }
    }
}
