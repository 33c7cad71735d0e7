//! Runs the commands that the page around an embedded one sends, one at a time, and returns their output.
//!
//! Each request brings a port for its answers. `npm/elements.js` is the other side.

use super::{message, prompt::Watched, property};
use crate::base::{
    dom,
    reactive::{Effect, RwSignal, live_text},
    router::Router,
};
use crate::link::{
    embed::{self, Event},
    world_link::{Phase, WorldLink},
};
use leptos::prelude::*;
use protocol::{CommandState, Frame, Input, PromptState, Stream, TERMINALS_MAX, TerminalId, ToWorld};
use std::{cell::RefCell, collections::VecDeque, rc::Rc};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{MessageEvent, MessagePort};

/// The most requests that can wait.
const WAITING_MAX: usize = 200;
/// The most bytes of a command or a file.
const BYTES_MAX: usize = 1 << 20;
/// A frame with this much output may be followed by more, even if the command has ended (`world::CONSOLE_MAX`).
const FULL_FRAME: usize = 60 << 10;

struct Request {
    script: String,
    /// Whether it writes a file, which happens in a terminal that the reader does not see.
    is_hidden: bool,
    port: MessagePort,
}

impl Request {
    fn answer(&self, name: &str, value: impl Into<JsValue>) {
        // The outer page may no longer listen.
        let _ = self.port.post_message(&message(name, value));
    }
}

struct Running {
    request: Request,
    terminal: TerminalId,
    /// The ids of its commands. Other output comes from programs in the background.
    commands: Vec<u64>,
    code: i32,
    prompt: Watched,
}

struct Requests {
    world: WorldLink,
    waiting: RefCell<VecDeque<Request>>,
    running: RefCell<Option<Running>>,
}

/// Accepts requests, and names their sender to the reader.
#[component]
pub fn Remote() -> impl IntoView {
    let router: Router = expect_context();
    let world: WorldLink = expect_context();
    let sender = RwSignal::new(String::new());
    let requests = Rc::new(Requests { world, waiting: RefCell::default(), running: RefCell::default() });
    let [heard, framed, reset] = [(); 3].map(|()| requests.clone());
    if let Some(window) = dom::window() {
        let parent = property(&window, "parent");
        dom::listen(&window, "message", move |event: MessageEvent| {
            if property(&event, "source") == parent && heard.hear(&event) {
                let origin = event.origin();
                sender.set(origin.split_once("://").map_or("this page", |(_, host)| host).to_owned());
            }
        });
    }
    world.on_frame(move |frame| framed.take(frame));
    world.on_reset(move || reset.fail("The cluster was replaced while the command ran."));
    Effect::new(move |_| {
        world.prompt.track();
        sender.track();
        if matches!(world.phase.get(), Phase::Failed { .. }) {
            const STOPPED: &str = "The cluster is not running.";
            requests.fail(STOPPED);
            requests.waiting.take().iter().for_each(|request| request.answer("error", STOPPED));
        }
        requests.next();
    });
    embed::tell(router, Event::Listening);
    let words =
        move || sender.with(|host| if host.is_empty() { String::new() } else { format!("with commands from {host}") });
    view! { <span class="sender">{live_text(words)}</span> }
}

impl Requests {
    /// Takes a message of the outer page. Returns whether it was a request to run something.
    fn hear(&self, event: &MessageEvent) -> bool {
        let text = |name| property(&event.data(), name).as_string();
        let (script, is_hidden) = match text("type").as_deref() {
            Some("kubarium-run") => (text("command").ok_or("A command must be a string."), false),
            Some("kubarium-write") => {
                (writing(&text("name").unwrap_or_default(), &text("text").unwrap_or_default()), true)
            }
            Some("kubarium-interrupt") => {
                self.running.borrow().iter().for_each(|running| self.interrupt(running.terminal));
                return false;
            }
            _ => return false,
        };
        let Ok(port) = event.ports().get(0).dyn_into::<MessagePort>() else { return false };
        let request = Request { script: script.clone().unwrap_or_default(), is_hidden, port };
        let mut waiting = self.waiting.borrow_mut();
        match script {
            Err(reason) => request.answer("error", reason),
            Ok(script) if script.len() > BYTES_MAX => request.answer("error", "It is larger than 1 MiB."),
            Ok(_) if waiting.len() >= WAITING_MAX => request.answer("error", "200 commands are already waiting."),
            Ok(_) => waiting.push_back(request),
        }
        true
    }

    fn interrupt(&self, terminal: TerminalId) {
        self.world.send(&ToWorld::Input(Input::Interrupt { terminal }));
    }

    /// Starts the next request if the prompt is free.
    fn next(&self) {
        let world = self.world;
        let state = world.prompt.with_untracked(|prompt| prompt.as_ref().map(|prompt| prompt.state));
        let is_free = matches!(state, Some(PromptState::Ready | PromptState::Closed))
            && world.phase.get_untracked() == Phase::Ready
            && world.queued.get_untracked() == 0;
        if !is_free || self.running.borrow().is_some() {
            return;
        }
        let Some(request) = self.waiting.borrow_mut().pop_front() else { return };
        let (script, open) = (request.script.clone(), world.terminals.open.get_untracked());
        let terminal = if request.is_hidden {
            let Some(terminal) = (0..TERMINALS_MAX).rev().map(TerminalId).find(|id| !open.contains(id)) else {
                return request.answer("error", "All terminals are in use.");
            };
            world.send(&ToWorld::Input(Input::OpenTerminal { terminal }));
            world.send(&ToWorld::Input(Input::Submit { terminal, text: script }));
            terminal
        } else {
            // A new cluster first has to become ready.
            world.run(script);
            world.terminals.active.get_untracked()
        };
        self.running.replace(Some(Running {
            request,
            terminal,
            commands: Vec::new(),
            code: 0,
            prompt: Watched::new(terminal),
        }));
    }

    fn fail(&self, reason: &str) {
        self.running.take().iter().for_each(|running| running.request.answer("error", reason));
    }

    /// Passes on the output in a frame, and ends the request when its prompt is back.
    fn take(self: &Rc<Self>, frame: &Frame) {
        let Some(mut running) = self.running.take() else { return };
        let terminal = running.terminal;
        let is_open = running.request.is_hidden || self.world.terminals.open.get_untracked().contains(&terminal);
        // Until the world has taken the script, its frames show the prompt from before.
        let is_early =
            !running.prompt.is_known() && (self.world.queued.get_untracked() > 0 || self.world.is_submitting(terminal));
        match if is_early { Some(PromptState::Running) } else { running.take(frame) } {
            _ if !is_open => running.request.answer("error", "The terminal was closed while the command ran."),
            // The frame after a line always has its prompt, so Ctrl-C has removed the script from the queue.
            None => running.request.answer("error", "The command was cancelled before it started."),
            Some(PromptState::Running) => return drop(self.running.replace(Some(running))),
            Some(PromptState::Continuation) => {
                self.interrupt(terminal);
                running.request.answer("error", "The command is incomplete. Check its quotes and here-documents.");
            }
            Some(PromptState::Ready | PromptState::Closed) => running.request.answer("code", running.code),
        }
        if running.request.is_hidden {
            self.world.send(&ToWorld::Input(Input::CloseTerminal { terminal }));
        }
        // The page has not yet taken the prompts of this frame.
        let requests = self.clone();
        dom::after(0, move || requests.next());
    }
}

impl Running {
    /// Answers with what a frame reports. Returns the state of the prompt, if any, which is busy until all output has arrived.
    fn take(&mut self, frame: &Frame) -> Option<PromptState> {
        for command in frame.commands.iter().filter(|command| command.terminal == self.terminal) {
            if self.commands.is_empty() {
                self.request.answer("started", true);
            }
            if !self.commands.contains(&command.id) {
                self.commands.push(command.id);
            }
            if let CommandState::Ended { code, .. } = command.state {
                self.code = code;
            }
        }
        for chunk in frame.console.iter().filter(|chunk| self.commands.contains(&chunk.command)) {
            match chunk.stream {
                Stream::Out | Stream::Err => self.request.answer("output", &chunk.text),
                Stream::Notice => self.request.answer("notice", &chunk.text),
                Stream::Echo => {}
            }
        }
        // A paused world sends no later frame.
        let state = self.prompt.take(frame, !frame.playing && !self.commands.is_empty());
        let is_full = frame.console.iter().map(|chunk| chunk.text.len()).sum::<usize>() >= FULL_FRAME;
        self.prompt.is_known().then_some(if is_full { PromptState::Running } else { state })
    }
}

/// The script that writes a file into the home directory.
fn writing(name: &str, text: &str) -> Result<String, &'static str> {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "._-".contains(c);
    if !name.chars().all(is_plain) || name.trim_matches('.').is_empty() {
        return Err("The name of a file can only have letters, digits, dots, hyphens and underscores.");
    }
    // A line that is longer than every line of underscores in the text.
    let underscores = text.lines().filter(|line| line.bytes().all(|byte| byte == b'_'));
    let end = "_".repeat(underscores.map(str::len).max().unwrap_or(0) + 3);
    let newline = if text.is_empty() || text.ends_with('\n') { "" } else { "\n" };
    Ok(format!("cat > ~/{name} <<'{end}'\n{text}{newline}{end}"))
}

#[cfg(test)]
mod tests {
    use super::writing;

    #[test]
    fn neither_the_name_nor_the_text_of_a_file_becomes_a_command() {
        assert_eq!(writing("a.yaml", "$x\n___\nls").unwrap(), "cat > ~/a.yaml <<'______'\n$x\n___\nls\n______");
        assert_eq!(writing("empty", "").unwrap(), "cat > ~/empty <<'___'\n___");
        for name in ["", "..", "../a", "a b", "a;ls", "$(ls)"] {
            assert!(writing(name, "text").is_err(), "{name}");
        }
    }
}
