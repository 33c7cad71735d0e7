//! The tabs of the terminals, once there are several.

use super::type_on;
use crate::base::dom;
use crate::link::world_link::ConsoleFacet;
use leptos::prelude::*;
use protocol::TerminalId;
use web_sys::{KeyboardEvent, MouseEvent};

fn tab_id(terminal: TerminalId) -> String {
    format!("terminal-tab-{}", terminal.0)
}

/// The id of a terminal's log, which its tab controls.
pub fn log_id(terminal: TerminalId) -> String {
    format!("terminal-log-{}", terminal.0)
}

#[component]
pub fn TerminalTabs() -> impl IntoView {
    let world = ConsoleFacet::from_context();
    let terminals = world.terminals;
    let output: super::Output = expect_context();
    let close = move |terminal| {
        let question = "An editor in this terminal has unsaved text. Close the terminal anyway?";
        let is_confirmed = || window().confirm_with_message(question) == Ok(true);
        if !output.has_unsaved_text(terminal) || is_confirmed() {
            world.close_terminal(terminal);
        }
    };
    let key = move |event: KeyboardEvent| {
        let open = terminals.open.get_untracked();
        let now = open.iter().position(|terminal| *terminal == terminals.active.get_untracked()).unwrap_or(0);
        let count = open.len();
        let next = match event.key().as_str() {
            "ArrowLeft" => (now + count - 1) % count,
            "ArrowRight" => (now + 1) % count,
            "Home" => 0,
            "End" => count - 1,
            "Delete" if count > 1 => {
                event.prevent_default();
                close(open[now]);
                if terminals.open.with_untracked(Vec::len) == 1 {
                    return dom::focus(super::PROMPT);
                }
                return dom::focus(&tab_id(terminals.active.get_untracked()));
            }
            _ => return,
        };
        event.prevent_default();
        world.select_terminal(open[next]);
        dom::focus(&tab_id(open[next]));
    };
    let tab = move |terminal: TerminalId| {
        let selected = move || terminals.active.get() == terminal;
        view! {
            <button
                type="button"
                role="tab"
                id=tab_id(terminal)
                aria-label=format!("Terminal {}", terminal.0 + 1)
                aria-controls=log_id(terminal)
                aria-selected=move || selected().to_string()
                tabindex=move || if selected() { "0" } else { "-1" }
                on:click={move |event: MouseEvent| {
                    world.select_terminal(terminal);
                    // A press of a key has a click count of 0.
                    if event.detail() > 0 {
                        type_on();
                    }
                }}
            >
                <span>"Terminal "</span>
                {terminal.0 + 1}
            </button>
        }
    };
    // Unlike `scroll_into_view`, this does not move the page.
    let reveal = move || {
        let tab = document().get_element_by_id(&tab_id(terminals.active.try_get_untracked()?))?;
        let list = tab.parent_element()?;
        let (inner, outer) = (tab.get_bounding_client_rect(), list.get_bounding_client_rect());
        list.scroll_by_with_x_and_y(
            (inner.right() - outer.right()).max(0.0) + (inner.left() - outer.left()).min(0.0),
            0.0,
        );
        Some(())
    };
    Effect::watch(
        move || terminals.active.track(),
        move |_, _, _| request_animation_frame(move || _ = reveal()),
        false,
    );

    view! {
        <div class="terminal-tabs" hidden=move || terminals.open.with(Vec::len) == 1>
            <div role="tablist" aria-label="Terminals" on:keydown=key>
                <For each=move || terminals.open.get() key=|terminal| terminal.0 children=tab />
            </div>
            <button
                type="button"
                class="button small plain"
                title="Close this terminal (or press Delete on its tab)"
                on:click=move |_| {
                    close(terminals.active.get_untracked());
                    dom::focus("console-input");
                }
            >
                {move || format!("Close terminal {}", terminals.active.get().0 + 1)}
            </button>
        </div>
    }
}
