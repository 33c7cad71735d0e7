//! The console: a log and an input line, as accessible as a page and as familiar as a terminal.

pub mod anywhere;
mod evidence;
pub mod field;
mod full_screen;
mod help;
mod input;
mod key_row;
mod keys;
mod log;
mod next_words;
mod pins;
mod preview;
pub mod selection;
mod speech;
mod split;
mod status;
mod tabs;
mod to_stories;
mod waiting;
pub mod waterfall;

use crate::base::{
    dom,
    layout::{Layout, PageKind, Piece},
    lazy::{InBackground, Lazy},
    screen_output::ScreenOutput,
};
use crate::link::world_link::ConsoleFacet;
use crate::views::hooks::closest;
pub(crate) use help::{Explanations, lazy_explanation};
pub use input::ID as PROMPT;
use page::console::screen::{Document, way_out};
pub(crate) use waterfall::lazy_messages;

use input::InputLine;
use key_row::KeyRow;
use keys::Keys;
use leptos::{ev, html, prelude::*};
use leptos_use_resize_observer::use_resize_observer;
use log::Log;
use page::console::alias;
use page::room;
use protocol::{ConsoleChunk, Frame, PromptState, TerminalId};
use speech::Speech;
use status::Status;
use tabs::{TerminalTabs, log_id};
use web_sys::{Element, KeyboardEvent, MouseEvent};

/// The accessible names of whichever console is in the console's pane. Every release keeps them.
pub const INPUT_NAME: &str = "Console input";
pub const OUTPUT_NAME: &str = "Console output";

/// The logs of the terminals, which are created when their elements are in the document.
#[derive(Clone, Copy)]
pub struct Output {
    logs: StoredValue<Vec<(TerminalId, Log)>, LocalStorage>,
    /// The screen output of full-screen programs.
    drawn: StoredValue<Vec<ScreenOutput>>,
    /// Frames that arrived before the log of their terminal existed.
    early: StoredValue<Vec<(TerminalId, Frame)>, LocalStorage>,
    is_covered: RwSignal<bool>,
    speech: Speech,
    world: ConsoleFacet,
}

impl Output {
    fn new(world: ConsoleFacet) -> Self {
        Self {
            logs: StoredValue::new_local(Vec::new()),
            drawn: StoredValue::new(Vec::new()),
            early: StoredValue::new_local(Vec::new()),
            is_covered: RwSignal::new(false),
            speech: Speech::new(world),
            world,
        }
    }

    /// The screen output of a terminal.
    fn drawn(self, terminal: TerminalId) -> ScreenOutput {
        let find = |all: &mut Vec<ScreenOutput>| match all.iter().find(|drawn| drawn.terminal == terminal) {
            Some(drawn) => *drawn,
            None => {
                all.push(ScreenOutput::new(terminal));
                all[all.len() - 1]
            }
        };
        self.drawn.try_update_value(find).unwrap_or_else(|| ScreenOutput::new(terminal))
    }

    /// The incomplete line of the visible terminal, after which typed text appears.
    pub fn begun(self) -> String {
        let log = self.of(self.world.terminals.active.get());
        log.map_or_else(String::new, |log| log.begun().get())
    }

    /// Whether a full-screen program covers the visible terminal. Reactive.
    fn has_screen(self) -> bool {
        self.is_covered.get()
    }

    fn of(self, terminal: TerminalId) -> Option<Log> {
        let found =
            |logs: &Vec<(TerminalId, Log)>| logs.iter().find(|(of, _)| *of == terminal).map(|(_, log)| log.clone());
        self.logs.with_value(found)
    }

    /// Calls a function with the log of the visible terminal.
    fn with(self, call: impl FnOnce(&Log)) {
        if let Some(log) = self.of(self.world.terminals.active.get_untracked()) {
            call(&log);
        }
    }

    /// Registers a terminal's element once it is in the document.
    fn stands(self, terminal: TerminalId, root: Element) {
        let log = Log::new(root);
        self.early.update_value(|early| {
            early.retain(|(of, frame)| {
                if *of == terminal {
                    log.take(&frame.console, &frame.commands);
                }
                *of != terminal
            });
        });
        self.logs.update_value(|logs| {
            logs.retain(|(of, _)| *of != terminal);
            logs.push((terminal, log));
        });
    }

    /// Distributes a frame to the terminals.
    fn take(self, frame: &Frame) {
        for terminal in self.world.terminals.open.get_untracked() {
            let drawn = self.drawn(terminal);
            let chunks = frame.console.iter().filter(|chunk| chunk.terminal == terminal);
            let printed = chunks.map(|chunk| match chunk.stream {
                protocol::Stream::Notice => chunk.clone(),
                _ => ConsoleChunk { text: drawn.take(&chunk.text), ..chunk.clone() },
            });
            let console: Vec<_> = printed.filter(|chunk| !chunk.text.is_empty()).collect();
            let commands: Vec<_> =
                frame.commands.iter().filter(|command| command.terminal == terminal).cloned().collect();
            if console.is_empty() && commands.is_empty() {
                continue;
            }
            self.speech.hear(terminal, &console, &commands);
            match self.of(terminal) {
                Some(log) => log.take(&console, &commands),
                None => {
                    let part = Frame { console, commands, ..Frame::default() };
                    self.early.update_value(|early| early.push((terminal, part)));
                }
            }
        }
    }

    /// Empties the logs of all terminals.
    fn forget(self) {
        self.early.update_value(Vec::clear);
        self.logs.with_value(|logs| logs.iter().for_each(|(_, log)| log.reset()));
    }

    fn closed(self, open: &[TerminalId]) {
        self.logs.update_value(|logs| logs.retain(|(of, _)| open.contains(of)));
        self.drawn.update_value(|all| all.retain(|drawn| open.contains(&drawn.terminal)));
    }

    /// Adds a message of the page itself.
    pub fn say(self, words: &str) {
        self.with(|log| log.say(words));
        self.speech.say(words);
    }

    /// Says that something is not simulated.
    fn notice(self, text: &str) {
        let terminal = self.world.terminals.active.get_untracked();
        let chunk = ConsoleChunk { terminal, stream: protocol::Stream::Notice, text: text.to_owned(), command: 0 };
        self.with(|log| log.take(&[chunk], &[]));
        self.speech.say(text);
    }

    /// Whether an editor in a terminal has unsaved text.
    fn has_unsaved_text(self, terminal: TerminalId) -> bool {
        self.drawn(terminal).document.get_untracked() == Some(Document::Modified)
    }

    /// Scrolls to the end of the output.
    pub fn to_end(self) {
        self.with(Log::to_end);
    }

    /// Ctrl-L.
    pub fn clear(self) {
        self.with(Log::clear);
    }
}

#[component]
pub fn Console(
    /// Messages above the log.
    children: Children,
) -> impl IntoView {
    let world = ConsoleFacet::from_context();
    let output = Output::new(world);
    provide_context(output);
    let layout: Layout = expect_context();
    let keys = Keys::new(world, output, layout);
    provide_context(keys);
    anywhere::listen(keys, layout);
    ask_before_closing(world, output);
    world.on_frame(move |frame: &Frame| {
        if !frame.console.is_empty() || !frame.commands.is_empty() {
            output.take(frame);
        }
    });
    world.on_reset(move || {
        output.drawn.get_value().into_iter().for_each(ScreenOutput::reset);
        output.forget();
    });
    Effect::watch(move || world.clears.get(), move |_, _, _| output.forget(), false);
    Effect::new(move |_| output.closed(&world.terminals.open.get()));

    Effect::new(move || {
        let followed = world.shown.followed.get().map(|story| story.command);
        for (_, log) in output.logs.get_value() {
            log.mark_followed(followed);
        }
    });

    mention_alias(world, output);
    evidence::follow_task(output);

    let click = move |event: MouseEvent| {
        let log = output.of(world.terminals.active.get_untracked());
        match log.and_then(|log| log.command_to_follow(&event_target(&event))) {
            Some(command) if layout.kind.get_untracked() == PageKind::Console => {
                world.follow(command.id);
            }
            Some(command) => world.replay_or_trace(command.id),
            // The space below the output has nothing to read, so a tap there asks for the keyboard.
            None if event_target::<web_sys::Element>(&event).matches(".flow, .below-input") == Ok(true) => {
                keys.open_early();
                dom::focus(PROMPT);
            }
            // A key has pressed a button, which keeps the focus.
            None if event.detail() == 0 => {}
            None => type_on(),
        }
    };

    let running = Memo::new(move |_| {
        world.prompt.with(|prompt| prompt.as_ref().is_some_and(|prompt| prompt.state == PromptState::Running))
    });

    let open = world.terminals.open;
    let flows = NodeRef::<html::Div>::new();
    use_resize_observer(flows, move |_, _| output.with(Log::keep_beginning));

    view! {
        <section
            class="console"
            class:has-screen=move || output.has_screen()
            aria-label="Console"
            on:keydown=move |event: KeyboardEvent| keys.down_beside_prompt(&event)
            on:dblclick=|event: MouseEvent| _ = selection::extend_to_name(&event)
            on:mousedown=hold_still
        >
            <h2 class="visually-hidden">"Console"</h2>
            <to_stories::ToStories />
            <Piece><TerminalTabs /></Piece>
            {children()}
            <div class="console-body">
                <div class="flows" node_ref=flows on:click=click>
                    <InBackground view=split::lazy_split />
                    <div class="flow">
                        <div class="flow-text" class:asked=move || running.get() && !output.begun().is_empty()>
                            <Piece>
                                <For each=move || open.get() key=|terminal| terminal.0 let:terminal>
                                    <TerminalLog terminal />
                                </For>
                            </Piece>
                            <Piece><InputLine /></Piece>
                        </div>
                    </div>
                </div>
                <Piece>
                    <For each=move || open.get() key=|terminal| terminal.0 let:terminal>
                        // A terminal beside the active one borrows its screen from here.
                        <div><Screen terminal /></div>
                    </For>
                </Piece>
                <Status running />
                <InBackground view=help::lazy_help />
            </div>
            <Piece><KeyRow /></Piece>
        </section>
    }
}

/// The row of keys comes with the focus, and would move a button away from the finger that taps it.
fn hold_still(event: MouseEvent) {
    if closest(&event, "button").is_some() && dom::matches_media("(pointer: coarse)") {
        event.prevent_default();
    }
}

/// Says once, above the first command that uses it, that `etcdctl` is an alias.
fn mention_alias(world: ConsoleFacet, output: Output) {
    let is_said = StoredValue::new(false);
    world.on_reset(move || is_said.set_value(false));
    world.on_frame(move |frame: &Frame| {
        if !is_said.get_value()
            && let Some(command) = frame.commands.iter().find(|command| alias::is_used_by(&command.text))
            && world.has_alias_etcdctl()
            && let Some(log) = output.of(command.terminal)
        {
            is_said.set_value(true);
            log.remark_on(command.id, alias::REMARK);
            output.speech.remark(alias::REMARK);
        }
    });
}

/// Ctrl-W deletes a word in an editor, but closes the page in a browser.
fn ask_before_closing(world: ConsoleFacet, output: Output) {
    dom::listen(window(), ev::beforeunload, move |event| {
        if world.terminals.open.get_untracked().into_iter().any(|terminal| output.has_unsaved_text(terminal)) {
            event.prevent_default();
        }
    });
}

/// Moves the focus to the prompt after a click into the console, unless text was selected. Not on touch screens, where
/// this would open the keyboard.
pub fn type_on() {
    let marks = window().get_selection().ok().flatten();
    if marks.is_none_or(|marks| marks.is_collapsed()) && dom::matches_media("(pointer: fine)") {
        // The focus scrolls to the prompt, so the second half of a double click would land on another line.
        let flow = document().query_selector(".flows > .flow").ok().flatten();
        let scrolled = flow.map(|flow| (flow.scroll_top(), flow));
        dom::focus(PROMPT);
        if let Some((top, flow)) = scrolled {
            flow.set_scroll_top(top);
        }
    }
}

/// Moves the focus to the prompt after a button that starts another world, unless it was pressed with a key.
pub fn type_on_after_click() {
    request_animation_frame(|| {
        let focused = document().active_element();
        if focused.is_none_or(|focused| !focused.matches(":focus-visible").unwrap_or(true)) {
            type_on();
        }
    });
}

/// The log of a terminal. Only the visible terminal's log is available to screen readers, and [`Speech`] announces it.
#[component]
fn TerminalLog(terminal: TerminalId) -> impl IntoView {
    let output: Output = expect_context();
    let world = ConsoleFacet::from_context();
    let root = NodeRef::<html::Div>::new();
    Effect::new(move |_| {
        if let Some(root) = root.get() {
            output.stands(terminal, root.into());
        }
    });
    view! {
        <div
            class="console-log"
            id=log_id(terminal)
            role="log"
            aria-live="off"
            aria-label=OUTPUT_NAME
            aria-description="Up and Down reach its buttons and tables."
            tabindex="0"
            inert=move || output.has_screen()
            hidden=move || world.terminals.active.get() != terminal
        >
            <div class="lines" node_ref=root></div>
        </div>
    }
}

fn screen_id(terminal: TerminalId) -> String {
    format!("screen-{}", terminal.0)
}

fn screen_hint_id(terminal: TerminalId) -> String {
    format!("screen-hint-{}", terminal.0)
}

/// The display for full-screen programs, which covers everything else in the terminal. Created for the first one.
#[component]
fn Screen(terminal: TerminalId) -> impl IntoView {
    let output: Output = expect_context();
    let world = ConsoleFacet::from_context();
    let drawn = output.drawn(terminal);
    let layout: Layout = expect_context();
    let keys: Keys = expect_context();
    let has_document = Memo::new(move |_| drawn.document.get().is_some());
    Effect::new(move |_| {
        if world.terminals.active.get() == terminal {
            layout.report(room::Event::Document(has_document.get()));
        }
    });
    Effect::new(move |_| {
        if world.terminals.active.get() == terminal {
            output.is_covered.set(drawn.is_on.get());
        }
    });

    let is_made = Memo::new(move |was_made: Option<&bool>| drawn.is_on.get() || was_made == Some(&true));
    let is_beside = move || world.terminals.beside.get() == Some(terminal);
    let name =
        move || if is_beside() { format!("Screen of terminal {}", terminal.0 + 1) } else { "Console screen".into() };

    view! {
        <div
            class="full"
            id=screen_id(terminal)
            role="region"
            aria-label=name
            tabindex="-1"
            hidden=move || !drawn.is_on.get() || world.terminals.active.get() != terminal && !is_beside()
            on:click=move |_: MouseEvent| {
                // The screen covers the prompt, so a tap is the only way to open a phone's keyboard.
                if selection::in_page().is_none() {
                    dom::focus(PROMPT);
                }
            }
        >
            <Show when=move || is_made.get()>
                <Lazy view=move || full_screen::lazy_full_screen(drawn) />
            </Show>
            <p class="composition" translate="no" hidden=move || keys.composition.with(String::is_empty)>
                {move || keys.composition.get()}
            </p>
            <p class="full-hint">
                <span id=screen_hint_id(terminal)>
                    {move || way_out(drawn.program.get())}
                    <span class="with-keyboard">
                        " Shift-Tab leaves the console. Ctrl-Shift-V pastes. For Ctrl-W, Ctrl-N and Ctrl-T, also hold Alt."
                    </span>
                </span>
            </p>
        </div>
    }
}
