//! The lines that the learner has tried in this turn, with their output.

use super::{link::RoundLink, text::CommandLine};
use crate::base::{flow::FlowLink, voice::Voice};
use leptos::prelude::*;
use page::console::operations::{Op, ops};
use page::console::screen::Screen;
use page::{drills::Answer, speech::describe_output};
use protocol::{ConsoleChunk, Stream, trial::End};

/// The most characters of an answer's output that are shown.
const SHOWN_MAX: usize = 20_000;

#[component]
pub fn Log(link: RoundLink) -> impl IntoView {
    let answer_count = link.select_turn(|turn| turn.answers.len());
    let pending = link.select_turn(|turn| turn.pending.clone());
    let is_empty = move || answer_count.get() == 0 && pending.read().is_none();

    let voice = Voice::from_context();
    let say_output = move |_: &usize, _: Option<&usize>, _| {
        let words = link.peek(|round| Some(describe_output(&round.current()?.answers.last()?.outcome.console)));
        voice.say(words.unwrap_or_default());
    };
    Effect::watch(move || answer_count.get(), say_output, false);

    // A turn only adds answers, and the next turn begins without any.
    let answer = move |position: usize| link.peek(|round| round.current()?.answers.get(position).map(tried));
    view! {
        <div class="drill-log" role="group" aria-label="Output" tabindex="0" hidden=is_empty>
            <div>
                <For each=move || 0..answer_count.get() key=|position| *position children=answer />
                {move || pending.get().map(|line| view! { <Echo line /> })}
            </div>
        </div>
    }
}

fn tried(Answer { line, outcome, .. }: &Answer) -> impl IntoView + use<> {
    let line = line.clone();
    let streams = outcome.console.chunk_by(|one, other| one.stream == other.stream && one.stream.is_output());
    let outputs = streams.map(output).collect_view();
    let was_stopped = outcome.end == Some(End::Running);

    view! {
        <Echo line />
        {outputs}
        {was_stopped.then(|| view! { <p class="drill-aside">"It was still running, so the drill stopped it."</p> })}
    }
}

#[component]
fn Echo(line: String) -> impl IntoView {
    view! { <p class="drill-echo"><CommandLine line /></p> }
}

/// Chunks of one stream.
fn output(chunks: &[ConsoleChunk]) -> impl IntoView + use<> {
    let printed = printed_text(chunks);
    let mut characters = printed.chars();
    let mut text: String = characters.by_ref().take(SHOWN_MAX).collect();
    text.extend(characters.next().map(|_| '…'));

    let (class, translate) = match chunks.first().map(|chunk| chunk.stream) {
        Some(Stream::Notice) => ("console-notice", "yes"),
        Some(Stream::Err) => ("drill-errors", "no"),
        _ => ("drill-output", "no"),
    };
    view! { <p class=class translate=translate>{text}</p> }
}

/// The text of these chunks, without escape sequences and without what a full-screen program has drawn.
fn printed_text(chunks: &[ConsoleChunk]) -> String {
    let whole: String = chunks.iter().map(|chunk| chunk.text.as_str()).collect();
    let (printed, _drawn) = Screen::default().split(&whole);

    let mut text = String::new();
    for op in ops(&printed) {
        match op {
            Op::Text(run) => text.push_str(&run),
            Op::NewLine => text.push('\n'),
            Op::Return | Op::Redraw | Op::Clear => {}
        }
    }
    text
}
