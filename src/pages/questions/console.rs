//! The console in which you look for the part that has stopped, and the hint about what to type.

use super::link::QuestionLink;
use crate::base::{dom, flow::FlowLink};
use crate::views::console::{field, selection};
use leptos::{attr::custom::custom_attribute, prelude::*};
use page::console::{
    keyboard::Chord,
    keymap::Command,
    readline::{Outcome, Readline},
};
use page::question::{Asking, Event, Printed};
use protocol::Stream;
use web_sys::{KeyboardEvent, MouseEvent};

/// The characters that a phone's keyboard hides behind another key.
const SYMBOLS: [&str; 4] = ["-", "/", "=", ":"];

#[component]
pub fn Console(link: QuestionLink) -> impl IntoView {
    let printed = link.select(|asking| asking.terminal.printed.clone());
    let prompt = link.select(|asking| asking.terminal.prompt.as_ref().map(|prompt| prompt.text.clone()));
    let is_busy = link.select(|asking| asking.terminal.is_busy());
    let choices = link.select(|asking| asking.choices().join("  "));
    let readline = StoredValue::new(Readline::default());

    let press = move |event: KeyboardEvent| {
        let Some(area) = link.prompt.get_untracked() else { return };
        let key = field::key_event(&event);
        let mut line = link.line();

        let outcome = match key.chord() {
            Chord::Control('c' | 'x') if field::selected(&area).is_some() => return,
            // There is no place to show a search.
            Chord::Control('r' | 's') => Outcome::Edited,
            _ => readline.write_value().press(&key, &mut line),
        };
        if outcome != Outcome::Default {
            event.prevent_default();
            link.show(&line);
            follow(link, readline, outcome);
        }
    };

    let run = move |command| {
        let mut line = link.line();
        let outcome = readline.write_value().run(command, &mut line);
        link.show(&line);
        follow(link, readline, outcome);
    };
    let symbol = move |symbol: &'static str| {
        let insert = move |_| link.show(&link.line().replaced(link.line().cursor, symbol));
        view! { <button type="button" on:click=insert>{symbol}</button> }
    };

    let type_on = move |_| {
        if let Some(area) = link.prompt.get_untracked().filter(|_| selection::in_page().is_none()) {
            dom::focus_element(&area);
        }
    };

    view! {
        <div class="question-console" translate="no">
            <div class="question-log" role="log" aria-label="Output" tabindex="0" on:click=type_on>
                <div><Lines printed /></div>
            </div>
            <label class="question-prompt">
                <span aria-hidden="true">{prompt}</span>
                <textarea
                    node_ref=link.prompt
                    aria-label="Your command for this question"
                    placeholder=move || if is_busy.get() { "Running… Ctrl-C stops it" } else { "Type a command" }
                    rows="1"
                    maxlength="2000"
                    enterkeyhint="go"
                    autocapitalize="off"
                    autocomplete="off"
                    spellcheck="false"
                    {..custom_attribute("autocorrect", "off")}
                    on:keydown=press
                />
            </label>
            // The prompt keeps the focus, and with it a phone's keyboard.
            <div class="question-keys" on:mousedown=|event: MouseEvent| event.prevent_default()>
                <button type="button" on:click=move |_| run(Command::Complete)>"Tab"</button>
                <button type="button" aria-label="Previous command" on:click=move |_| run(Command::PreviousHistory)>
                    "↑"
                </button>
                {SYMBOLS.map(symbol)}
                <button type="button" on:click=move |_| follow(link, readline, Outcome::Interrupt)>"Ctrl-C"</button>
            </div>
            <p class="question-choices" role="status">{choices}</p>
        </div>
    }
}

/// Does what a key asks for, beyond editing the line.
fn follow(link: QuestionLink, readline: StoredValue<Readline>, outcome: Outcome) {
    let line = link.line();
    match outcome {
        Outcome::Accept => {
            link.show(&readline.write_value().next_line(line.text.clone()));
            link.send(Event::Type(line.text));
        }
        Outcome::Interrupt => {
            link.show(&readline.write_value().next_line(String::new()));
            link.send(Event::Interrupt);
        }
        Outcome::Complete(_) => link.send(Event::Complete(line)),
        _ => {}
    }
}

/// Lines that stay the same are not drawn again, so a screen reader only announces the new ones.
#[component]
pub fn Lines(#[prop(into)] printed: Signal<Printed>) -> impl IntoView {
    let lines = move || printed.with(|printed| (printed.dropped..).zip(printed.lines.clone()).collect::<Vec<_>>());
    let line = |(_, (stream, text)): (usize, (Stream, String))| {
        let class = match stream {
            Stream::Echo => "question-echo",
            Stream::Out => "question-output",
            Stream::Err => "question-errors",
            Stream::Notice => "question-notice",
        };
        view! { <div class=class>{text}</div> }
    };
    view! { <For each=lines key=|(number, (_, text))| (*number, text.len()) children=line /> }
}

#[component]
pub fn Hint(link: QuestionLink) -> impl IntoView {
    let is_busy = link.select(|asking| asking.terminal.is_busy());
    let command = move |command: String| {
        let label = command.clone();
        let run = move |_| {
            if !is_busy.get_untracked() {
                link.send(Event::Type(command.clone()));
            }
        };
        view! { <button type="button" aria-disabled=move || is_busy.get().to_string() on:click=run>{label}</button> }
    };

    view! {
        <details class="question-hint" on:toggle=move |_| link.send(Event::ShowHint)>
            <summary>"Hint"</summary>
            <p>"Each of these commands checks one part. Choose a command to run it."</p>
            <div translate="no">{link.peek(Asking::hint).into_iter().map(command).collect_view()}</div>
        </details>
    }
}
