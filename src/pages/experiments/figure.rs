//! What a figure is made of. It knows neither the document nor the worker: reports and controls go in, and orders and
//! elements come out.

use picture::element::{self, button, el};
use protocol::{CommandState, Frame, FromWorld, Input, TerminalId, ToWorld};
use std::collections::VecDeque;

/// The width of every drawing, in its own units.
pub const WIDTH: usize = 400;

pub type Node = element::Node<Action>;

/// What an element of a figure does.
#[derive(Clone, Copy, PartialEq)]
pub enum Action {
    Control(Control),
    Slide(Slider),
    /// Pauses or resumes the clock.
    Pause,
    Reset,
}

/// What the reader does to the cluster of a figure. A figure ignores the controls of the others.
#[derive(Clone, Copy, PartialEq)]
pub enum Control {
    Set(Slider, usize),
    ToggleProbe,
    Release {
        is_broken: bool,
    },
    /// Each with the index of a member or a link.
    ToggleMember(usize),
    ToggleLink(usize),
    WriteTo(usize),
}

#[derive(Clone, Copy, PartialEq)]
pub enum Slider {
    Surge,
    Unavailable,
    Load,
    Window,
}

/// The state of an experiment.
pub trait Figure {
    /// The script that prepares its cluster.
    fn setup(&self) -> String;
    /// The speed of its clock in thousandths, and in words.
    fn speed(&self) -> (u32, &'static str);
    fn observe(&mut self, report: &FromWorld, orders: &mut Orders);
    fn control(&mut self, control: Control, orders: &mut Orders);

    /// Takes the result of its oldest command.
    ///
    /// # Errors
    /// If the figure cannot go on, because it would show a change that did not happen.
    fn command_ended(&mut self, has_succeeded: bool) -> Result<(), String> {
        if has_succeeded { Ok(()) } else { Err("its cluster has refused a command".to_owned()) }
    }

    /// Whether nothing more will happen without the reader. The clock then stops, so that a result stays in view.
    fn is_at_rest(&self) -> bool;
    fn drawing(&self) -> Node;
    /// What the drawing shows now, in a sentence or two.
    fn status(&self) -> String;
    fn controls(&self) -> Vec<Node>;
}

/// What a figure asks of its world.
#[derive(Default)]
pub struct Orders {
    pub messages: Vec<ToWorld>,
    /// The first is running.
    commands: VecDeque<String>,
}

impl Orders {
    pub fn give(&mut self, input: Input) {
        self.messages.push(ToWorld::Input(input));
    }

    /// Types a command once the earlier ones have ended.
    pub fn run(&mut self, command: String) {
        self.commands.push_back(command);
        if self.commands.len() == 1 {
            self.submit();
        }
    }

    /// If a frame reports the end of the running command, starts the next one, and returns whether it has succeeded.
    pub fn follow(&mut self, frame: &Frame) -> Option<bool> {
        let CommandState::Ended { code, .. } = frame.commands.last()?.state else { return None };
        self.commands.pop_front()?;
        self.submit();
        Some(code == 0)
    }

    fn submit(&mut self) {
        if let Some(text) = self.commands.front().cloned() {
            self.give(Input::Submit { terminal: TerminalId(0), text });
        }
    }
}

/// The root of a drawing, with its role and its name for screen readers.
pub fn canvas(height: usize, role: &str, name: &str) -> Node {
    el("svg", "").with("viewBox", &format!("0 0 {WIDTH} {height}")).with("role", role).with("aria-label", name)
}

/// A group whose origin is at a point.
pub fn group(class: &str, x: usize, y: usize) -> Node {
    el("g", class).with("transform", &format!("translate({x} {y})"))
}

pub fn label(class: &str, x: usize, y: usize, text: &str) -> Node {
    el("text", class).with("x", &x.to_string()).with("y", &y.to_string()).text(text)
}

pub fn path(class: &str, outline: &str) -> Node {
    el("path", class).with("d", outline)
}

/// A rounded box around the origin.
pub fn tile(width: usize, height: usize) -> Node {
    let corner = el("rect", "").with("x", &format!("-{}", width / 2)).with("y", &format!("-{}", height / 2));
    corner.with("width", &width.to_string()).with("height", &height.to_string()).with("rx", &(height / 4).to_string())
}

pub fn slider(slider: Slider, title: &str, (least, most): (usize, usize), value: usize, shown: &str) -> Node {
    let input = el("input", "").with("type", "range").with("min", &least.to_string()).with("max", &most.to_string());
    el("label", "x-slider")
        .kid(el("span", "").text(title))
        .kid(el("b", "").with("aria-hidden", "true").text(shown))
        .kid(input.with("value", &value.to_string()).with("aria-valuetext", shown).on_press(Action::Slide(slider)))
}

/// A button, which keeps the focus while it is not available.
pub fn action(class: &str, control: Control, text: &str, is_available: bool) -> Node {
    button(class, Action::Control(control), text).with("aria-disabled", &(!is_available).to_string())
}

/// Makes a switch of an element.
pub fn switch(node: Node, control: Control, is_on: bool) -> Node {
    node.on_press(Action::Control(control)).with("role", "switch").with("aria-checked", &is_on.to_string())
}

/// A number with its noun: `1 pod`, `2 pods`.
pub fn counted(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}
