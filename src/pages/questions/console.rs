//! The console of a question, and the hint about what to type.

use super::link::QuestionLink;
use crate::base::button::{Button, refused_if};
use crate::base::flow::FlowLink;
use crate::views::console::{INPUT_NAME, OUTPUT_NAME};
use crate::views::small_console::{Log, ShellPrompt, Typing};
use crate::views::task_bar::{TaskPlace, show_hint};
use leptos::prelude::*;
use lesson::question::Kind;
use page::question::{Asking, Event, Phase, Printed};
use protocol::Stream;

/// You only type in it to find a fault. Otherwise, it shows the command of the question.
#[component]
pub fn Console(
    link: QuestionLink,
    /// Whether it has the place of the main console.
    is_in_pane: bool,
) -> impl IntoView {
    let (input_name, output_name) =
        if is_in_pane { (INPUT_NAME, OUTPUT_NAME) } else { ("Your command for this question", "Output") };
    let task: TaskPlace = expect_context();
    let printed = link.select(|asking| asking.terminal.printed.clone());
    let queued = link.select(|asking| asking.queued.clone());
    let waiting =
        |text: String| view! { <div class="is-notice">{format!("Runs once the cluster is ready: {text}")}</div> };

    let prompt = link.peek(|asking| asking.draw.kind == Kind::Find).then(|| {
        let on_typing = Callback::new(move |typing| match typing {
            Typing::Enter(text) => link.send(Event::Type(text)),
            Typing::GoOn => _ = task.go_on(),
            Typing::Interrupt => link.send(Event::Interrupt),
            Typing::Complete(line) => link.send(Event::Complete(line)),
            Typing::Edited(line) => link.send(Event::Edited(line)),
        });
        view! {
            <ShellPrompt
                field=link.field
                label=input_name
                chips=link.select(Asking::chips)
                has_shell=link.select(|asking| asking.phase == Phase::Open)
                sign=link.select(|asking| asking.terminal.prompt.as_ref().map(|it| it.text.clone()).unwrap_or_default())
                is_busy=link.select(Asking::is_busy)
                is_continuing=link.select(|asking| asking.terminal.is_continuing())
                choices=link.select(|asking| asking.choices().join("  "))
                on_typing
            />
        }
    });

    view! {
        <div class="small-console question-console" translate="no">
            <Log label=output_name field=link.field>
                <Lines printed />
                {move || queued.get().into_iter().map(waiting).collect_view()}
            </Log>
            {prompt}
        </div>
    }
}

/// Lines that stay the same are not drawn again, so a screen reader only announces the new ones.
#[component]
pub fn Lines(#[prop(into)] printed: Signal<Printed>) -> impl IntoView {
    let lines = move || printed.with(|printed| (printed.dropped..).zip(printed.lines.clone()).collect::<Vec<_>>());
    let line = |(_, (stream, text)): (usize, (Stream, String))| {
        let class = match stream {
            Stream::Echo => "is-echo",
            Stream::Out => "is-output",
            Stream::Err => "is-error",
            Stream::Notice => "is-notice",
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
        let refused = refused_if(move || is_busy.get(), "Another command is still running.");
        view! { <Button classes="" refused on_press=move |_| link.send(Event::Type(command.clone()))>{label}</Button> }
    };

    view! {
        <div class="question-hint" use:show_hint>
            <p>"Each of these commands checks one part. Choose a command to run it."</p>
            <div translate="no">{link.peek(Asking::hint).into_iter().map(command).collect_view()}</div>
        </div>
    }
}
