//! A second terminal beside the active one. This code is in the part `views`.

use super::{Output, PROMPT, selection};
use crate::base::{
    dom,
    island::relocate,
    lazy::{LazyView, wasm_split},
    voice::say_text_and_changes,
};
use crate::link::world_link::{ConsoleFacet, Phase};
use leptos::{html, prelude::*};
use page::console::split::reason;
use protocol::{PromptState, TERMINALS_MAX, TerminalId};

#[wasm_split(views, fallible)]
pub(crate) fn lazy_split() -> LazyView {
    Ok(ViewFn::from(SplitView))
}

/// Shows a second terminal, preferably one in which a program runs, or hides it again.
#[component]
pub fn SplitButton() -> impl IntoView {
    let world = ConsoleFacet::from_context();
    let terminals = world.terminals;

    view! {
        <button type="button" hidden=move || terminals.open.with(Vec::len) == 1 on:click=move |_| world.toggle_split()>
            {move || if terminals.beside.get().is_some() { "Show one terminal" } else { "Show two terminals" }}
        </button>
    }
}

/// The second terminal, or the offer of one.
#[component]
fn SplitView() -> impl IntoView {
    let world = ConsoleFacet::from_context();
    let output: Output = expect_context();
    let terminals = world.terminals;
    let beside = terminals.beside;

    // The running command moves aside, and you get a prompt.
    let accept = move |_| {
        world.show_another_prompt();
        dom::focus(PROMPT);
    };
    let offer = Memo::new(move |_| {
        let prompt = world.prompt.get().filter(|prompt| prompt.state == PromptState::Running)?;
        let has_room = terminals.open.with(Vec::len) < TERMINALS_MAX as usize;
        let is_wanted = has_room && beside.get().is_none() && world.phase.get() == Phase::Ready;
        reason(&prompt, &output.of(terminals.active.get()).filter(|_| is_wanted)?.latest_command()?)
    });

    view! {
        {move || beside.get().map(|terminal| view! { <Beside terminal /> })}
        {move || offer.get().map(|reason| view! {
            <p class="split-offer">
                <span use:say_text_and_changes>{reason}</span>
                <button type="button" class="button small" on:click=accept>"Open a second terminal"</button>
            </p>
        })}
    }
}

/// A terminal that is not the active one. It borrows the lines of that terminal's hidden log, and its screen.
#[component]
fn Beside(terminal: TerminalId) -> impl IntoView {
    let world = ConsoleFacet::from_context();
    let output: Output = expect_context();
    let terminals = world.terminals;
    let number = terminal.0 + 1;

    let host = NodeRef::<html::Div>::new();
    Effect::new(move || {
        let Some((host, lines)) = host.get().zip(output.of(terminal).map(|log| log.root())) else { return };
        let _ = host.append_child(&lines);

        let lines = StoredValue::new_local(lines);
        on_cleanup(move || {
            let home = document().get_element_by_id(&super::tabs::log_id(terminal));
            home.zip(lines.try_get_value()).into_iter().for_each(|(home, lines)| _ = home.append_child(&lines));
        });
    });

    let flow = NodeRef::<html::Div>::new();
    Effect::new(move || {
        if let Some((flow, screen)) = flow.get().zip(document().get_element_by_id(&super::screen_id(terminal))) {
            relocate(&screen, &flow);
        }
    });

    let prompt = move || {
        let prompts = terminals.prompts.read();
        let own = prompts.iter().find(|prompt| prompt.terminal == terminal);
        own.filter(|prompt| prompt.state != PromptState::Running).map(|prompt| prompt.text.clone())
    };
    // The console handles the click next, and moves the focus to the prompt.
    let activate = move |_| {
        if selection::in_page().is_none() {
            world.select_terminal(terminal);
        }
    };
    let type_here = move |_| {
        world.select_terminal(terminal);
        dom::focus(PROMPT);
    };

    view! {
        <div class="beside" class:is-first=move || terminal < terminals.active.get()>
            <p class="split-label is-active" aria-hidden="true">"Terminal " {move || terminals.active.get().0 + 1}</p>
            <p class="split-label">
                <button type="button" on:click=type_here>"Type in terminal " {number}</button>
            </p>
            <div class="flow" node_ref=flow on:click=activate>
                <div class="flow-text">
                    <div
                        class="console-log"
                        role="log"
                        aria-live="off"
                        aria-label=format!("Output of terminal {number}")
                        tabindex="0"
                        node_ref=host
                    ></div>
                    <p class="beside-prompt" translate="no" aria-hidden="true">{prompt}</p>
                </div>
            </div>
        </div>
    }
}
