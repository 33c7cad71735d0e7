//! The messages above the console about files that come in, and the page as a place to drop them.

use super::hub::{Hub, Report};
use super::{internet, scripts};
use crate::base::button::Button;
use crate::base::{
    layout::{Layout, Pane},
    lazy::{LazyView, wasm_split},
};
use crate::views::console;
use js_sys::Array;
use leptos::{either::EitherOf4, portal::Portal, prelude::*};
use page::words::escape_direction;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;

#[wasm_split(views, fallible)]
pub(crate) fn lazy_transfers() -> LazyView {
    Ok(ViewFn::from(Transfers))
}

#[component]
fn Transfers() -> impl IntoView {
    let (hub, layout): (Hub, Layout) = (expect_context(), expect_context());
    let is_dragging = RwSignal::new(false);
    let over = scripts::listener(move |is_over| _ = is_dragging.try_set(is_over.is_truthy()));
    let dropped = scripts::listener(move |pair| {
        let pair: Array = pair.unchecked_into();
        layout.reveal(Pane::Console);
        hub.receive_drop(pair.get(0), pair.get(1).as_string());
    });
    // Without the script, the buttons of the tab say what is wrong.
    spawn_local(async move { scripts::transfer().await.iter().for_each(|script| script.listen(&over, &dropped)) });

    view! {
        <div class="transfers" aria-live="polite">
            <LatestTransfer hub />
            {move || internet::offer(hub, hub.offer.get())}
        </div>
        // The console can be hidden, so the hint is in the body.
        <Show when=move || is_dragging.get()>
            <Portal>
                <div class="drop-hint">
                    "Drop notes to open them, or other files for the home directory. They stay in your browser."
                </div>
            </Portal>
        </Show>
    }
}

/// The state of the latest transfer.
#[component]
pub fn LatestTransfer(hub: Hub) -> impl IntoView {
    let layout: Layout = expect_context();
    let close = move || view! { <CloseButton label="Close the message" on_close=move || hub.report.set(None) /> };
    let cancel = move |_| {
        hub.cancel_download();
        spawn_local(async { scripts::transfer().await.iter().for_each(scripts::Transfer::cancel) });
    };

    let answer = move |may_replace| {
        hub.answer_about_notes(may_replace);
        console::type_on();
    };

    let suggested = move |command: String| {
        let line = command.clone();
        let run = move |_| {
            layout.reveal(Pane::Console);
            hub.world.run(line.clone());
            hub.report.set(None);
            console::type_on();
        };
        let label = format!("Run {command}");
        view! {
            <Button classes="button small suggested" on_press=run attr:aria-label=label>
                "Run " <code>{command}</code>
            </Button>
        }
    };

    move || {
        hub.report.get().map(|report| match report {
            Report::Busy => EitherOf4::A(view! {
                <div class="transfer">
                    <p aria-live="off"><span class="spinner" aria-hidden="true"></span>{hub.progress}</p>
                    <button type="button" class="button small" on:click=cancel>"Cancel"</button>
                </div>
            }),
            Report::Done(words, command) => {
                EitherOf4::B(view! { <div class="transfer"><p>{escape_direction(&words).into_owned()}</p>{command.map(suggested)}{close()}</div> })
            }
            Report::Failed(words) => EitherOf4::C(view! { <div class="transfer failed"><p>{escape_direction(&words).into_owned()}</p>{close()}</div> }),
            Report::WouldRemoveNotes(words) => EitherOf4::D(view! {
                <div class="transfer asks">
                    <p>{escape_direction(&words).into_owned()}</p>
                    <button type="button" class="button small" on:click=move |_| answer(false)>"Keep the old folder"</button>
                    <button type="button" class="button small danger" on:click=move |_| answer(true)>"Replace it"</button>
                </div>
            }),
        })
    }
}

/// The button that closes a message.
#[component]
pub fn CloseButton(label: &'static str, #[prop(into)] on_close: Callback<()>) -> impl IntoView {
    let click = move |_| {
        on_close.run(());
        console::type_on();
    };

    view! { <button type="button" class="icon-button" aria-label=label on:click=click>"✕"</button> }
}
