//! The console's input line.

use super::{field, keys::Keys};
use crate::base::verbatim::verbatim;
use crate::base::voice::say_changes;
use crate::link::world_link::{ConsoleFacet, Phase};
use leptos::prelude::*;
use protocol::{Candidate, PromptState};

/// The element's id, for links.
pub const ID: &str = "console-input";

#[component]
pub fn InputLine() -> impl IntoView {
    let world = ConsoleFacet::from_context();
    let keys: Keys = expect_context();
    let output: super::Output = expect_context();
    keys.follow_world();
    field::follow_width(keys.area);
    let ready = Memo::new(move |_| world.phase.get() == Phase::Ready && world.has_prompt.get());
    let prompt = Memo::new(move |_| match (keys.search_result.get(), world.prompt.get()) {
        (Some(_), _) => "search: ".to_owned(),
        // The program's last output may be a question.
        (None, Some(prompt)) if prompt.state == PromptState::Running => output.begun(),
        (None, Some(prompt)) if prompt.state == PromptState::Closed => "(closed) ".to_owned(),
        (None, Some(prompt)) => prompt.text,
        (None, None) => "$ ".to_owned(),
    });
    // The text begins after the prompt and continues below it.
    Effect::new(move |_| {
        let width = prompt.with(|prompt| prompt.chars().count());
        if let Some(area) = keys.area.get() {
            let _ = web_sys::HtmlElement::style(&area).set_property("--prompt", &width.to_string());
            field::fit(&area);
        }
    });
    let hint = move || match output.has_screen() {
        true => super::screen_hint_id(world.terminals.active.get()),
        false => "console-hint".to_owned(),
    };
    let failed = Memo::new(move |_| matches!(world.phase.get(), Phase::Failed { .. }));
    let waiting = Memo::new(move |_| [world.typed_ahead.get(), keys.early_lines.get().unwrap_or_default()].concat());
    super::waiting::keep_over_reload(waiting);
    let has_early_input = move || !waiting.read().is_empty();
    let placeholder = move || match (ready.get(), world.prompt.get().map(|prompt| prompt.state)) {
        (false, _) if failed.get() => "The cluster is not running",
        (false, _) if has_early_input() => "What you entered runs when the cluster is ready",
        (false, _) if !world.has_prompt.get() => "The page is loading…",
        (false, _) => "The cluster is being started…",
        (true, _) if has_early_input() => "Ctrl-C drops what is waiting",
        (true, Some(PromptState::Running)) => "Input for the running program; Ctrl-C stops it",
        (true, Some(PromptState::Closed)) if world.is_console_off() => "This machine has no power",
        (true, Some(PromptState::Closed)) => "The shell has ended; Enter starts a new one",
        (true, None) => "The console is loading; you can type now",
        (true, Some(_)) => "",
    };
    let key_down = move |event: web_sys::KeyboardEvent| {
        if event.key().chars().count() == 1 || event.key() == "Dead" {
            keys.open_early();
        }
        keys.down(&event);
    };
    let candidate = move |Candidate { text, hint, .. }| {
        let picked = text.clone();
        // The prompt keeps the focus, and has Tab for the same.
        view! {
            <li on:mousedown=|event| event.prevent_default() on:click=move |_| keys.pick(&picked)>
                {text} <span>{hint}</span>
            </li>
        }
    };

    let waiting_line = |line: String| view! { <p><span>"Waiting: "</span><code translate="no">{line}</code></p> };

    view! {
        <div class="typed-ahead" use:say_changes>
            {move || waiting.get().into_iter().map(waiting_line).collect_view()}
            <p hidden=move || !has_early_input()>{world.waits}</p>
        </div>
        <div class="console-line" translate="no">
            <span class="prompt">{move || prompt.get()}</span>
            <textarea
                {..verbatim()}
                id=ID
                rows="1"
                aria-label=super::INPUT_NAME
                aria-describedby=hint
                enterkeyhint="send"
                placeholder=placeholder
                prop:readOnly=move || !ready.get() && keys.early_lines.read().is_none()
                node_ref=keys.area
                on:keydown=key_down
                // A phone shows no keyboard for a field that is read-only.
                on:pointerdown=move |_| keys.open_early()
                on:input=move |event| keys.edited(&event)
                on:compositionend=move |event: web_sys::CompositionEvent| keys.edited(&event)
            ></textarea>
        </div>
        <div class="below-input">
            <p class="search-hit" hidden=move || keys.search_result.with(Option::is_none) role="status">
                {move || keys.search_result.get()}
            </p>
            <ul
                class="candidates"
                translate="no"
                aria-label="Completions"
                hidden=move || keys.candidates.with(Vec::is_empty)
            >
                {move || keys.candidates.get().into_iter().map(candidate).collect_view()}
            </ul>
            <p class="visually-hidden" role="status">
                {move || {
                    let count = keys.candidates.with(Vec::len);
                    (count > 0).then(|| format!("{count} completions"))
                }}
            </p>
            <p class="hint" role="status">
                {move || world.fetching.get().then_some("Loading this program… The cluster's clock is paused.")}
            </p>
            <p class="hint" id="console-hint" class:leaving=move || keys.leaving.get()>
                {move || {
                    if keys.leaving.get() {
                        "Tab now leaves the console."
                    } else {
                        "Tab: complete. Escape, then Tab: leave the console. Up and Down: history. Ctrl-R: search. Alt-Backspace: delete a word."
                    }
                }}
            </p>
        </div>
    }
}
