//! The messages above the console about files that come in, and the page as a place to drop them.

use super::hub::{Hub, Report};
use super::{internet, scripts};
use crate::base::{
    dom,
    layout::{Layout, Pane},
    lazy::LazyView,
    paint::{Create, el},
};
use crate::views::console;
use js_sys::Array;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;
use wasm_split_helpers::wasm_split;

#[wasm_split(views, fallible)]
pub fn lazy_transfers() -> LazyView {
    Ok(ViewFn::from(Transfers))
}

#[component]
fn Transfers() -> impl IntoView {
    let (hub, layout): (Hub, Layout) = (Hub::get(), expect_context());
    // The console can be hidden, so the hint is in the body.
    let hint = dom::document().and_then(|page| el("div", "drop-hint").add_to(page.body()?.as_ref()));
    let over = scripts::listener(move |is_over| {
        if let Some(hint) = &hint {
            let words = "Drop files, a folder or an archive into the home directory. They stay in your browser.";
            hint.set_text_content(is_over.is_truthy().then_some(words));
        }
    });
    let dropped = scripts::listener(move |pair| {
        let pair: Array = pair.unchecked_into();
        layout.reveal(Pane::Console);
        hub.receive(pair.get(0), pair.get(1).as_string());
    });
    // Without the script, the buttons of the tab say what is wrong.
    spawn_local(async move { scripts::transfer().await.iter().for_each(|script| script.listen(&over, &dropped)) });
    view! {
        <div class="transfers" aria-live="polite">
            {reports(hub, layout)}
            {move || internet::offer(hub, hub.offer.get())}
        </div>
    }
}

/// The state of the latest transfer.
pub fn reports(hub: Hub, layout: Layout) -> AnyView {
    let closing = move || close("Close the message", move || hub.report.set(None));
    let suggested = move |command: String| {
        let line = command.clone();
        let run = move |_| {
            layout.reveal(Pane::Console);
            hub.world.run(line.clone());
            hub.report.set(None);
            console::type_on();
        };
        let label = format!("Run {command}");
        view! { <button type="button" class="button small suggested" aria-label=label on:click=run>"Run "<code>{command}</code></button> }
    };
    let cancel = |_| spawn_local(async { scripts::transfer().await.iter().for_each(scripts::Transfer::cancel) });
    let report = move |report| match report {
        Report::Busy => view! {
            <div class="transfer">
                <p aria-live="off"><span class="spinner" aria-hidden="true"></span>{move || hub.progress.get()}</p>
                <button type="button" class="button small" on:click=cancel>"Cancel"</button>
            </div>
        }
        .into_any(),
        Report::Done(words, command) => {
            view! { <div class="transfer"><p>{words}</p>{command.map(suggested)}{closing()}</div> }.into_any()
        }
        Report::Failed(words) => view! { <div class="transfer failed"><p>{words}</p>{closing()}</div> }.into_any(),
    };
    (move || hub.report.get().map(report)).into_any()
}

/// The button that closes a message.
pub fn close(label: &'static str, act: impl Fn() + 'static) -> AnyView {
    let click = move |_| {
        act();
        console::type_on();
    };
    view! { <button type="button" class="icon-button" aria-label=label on:click=click>"✕"</button> }.into_any()
}
