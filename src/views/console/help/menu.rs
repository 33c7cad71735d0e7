//! The one menu with the console's tools.

use super::{is_exam_running, popover, tips::Tips};
use crate::base::button::{Button, refused_if};
use crate::base::{
    dialog::{SiteDialog, use_dialogs},
    dom,
    layout::Layout,
    router::Router,
};
use crate::link::world_link::{ConsoleFacet, Phase};
use crate::views::console::{Output, PROMPT, anywhere, keys::Keys, split::SplitButton, type_on};
use leptos::{ev, html, prelude::*};
use leptos_use_event_listener::use_event_listener;
use protocol::TERMINALS_MAX;
use web_sys::Element;

const ID: &str = "console-menu";
const HAS_SCREEN: &str = "A full-screen program has the console. Leave it first.";

#[component]
pub fn ToolMenu(tips: Tips, #[prop(into)] on_explain: Callback<()>) -> impl IntoView {
    let world = ConsoleFacet::from_context();
    let output: Output = expect_context();
    let layout: Layout = expect_context();
    let dialogs = use_dialogs();
    let (button, menu) = (NodeRef::<html::Button>::new(), NodeRef::<html::Div>::new());
    let lines = move || output.of(world.terminals.active.get_untracked()).map(|log| log.root());

    let is_empty = RwSignal::new(true);
    let prepare = move || {
        is_empty.set(lines().is_none_or(|lines| !lines.has_child_nodes()));
        if let Some((menu, button)) = menu.get_untracked().zip(button.get_untracked()) {
            popover::place(&menu, &button);
        }
    };
    dom::listen(window(), ev::resize, move |_| prepare());

    let hide = move || _ = menu.get_untracked().map(|menu| menu.hide_popover());
    _ = use_event_listener(expect_context::<Keys>().area, ev::focus, move |_| hide());
    let close = move |_| {
        hide();
        type_on();
    };

    let cannot_clear = Signal::derive(move || match output.has_screen() {
        true => Some(HAS_SCREEN),
        false => is_empty.get().then_some("The console is already empty."),
    });
    let cannot_open_terminal = Signal::derive(move || match world.phase.get() {
        Phase::Ready if world.terminals.open.with(Vec::len) < TERMINALS_MAX as usize => None,
        Phase::Ready => Some("There is no room for another terminal. Close one first."),
        _ => Some("The cluster is not running."),
    });
    let open_terminal = move |_| {
        world.open_terminal();
        dom::focus(PROMPT);
    };
    let report = move |_| {
        // The dialog returns the focus to where it was.
        hide();
        type_on();
        let quote = lines().filter(|_| !is_exam_running()).and_then(|lines| latest_message(&lines));
        dialogs.open(SiteDialog::Report { quote });
    };

    let (types_anywhere, set_types_anywhere) = anywhere::use_is_on();

    // A frame has no menu Layout.
    let is_embedded = expect_context::<Router>().embedded;
    let offers_all_tools = move || is_embedded && layout.hides(|tools| tools.tabs && tools.timeline);

    view! {
        <button
            type="button"
            class="icon-button console-tools"
            aria-label="Console tools"
            title="Console tools"
            popovertarget=ID
            node_ref=button
            on:click=move |_| prepare()
        >
            <svg viewBox="0 0 16 16" aria-hidden="true"><path d="M3 8h0M8 8h0M13 8h0"></path></svg>
        </button>
        <div class="console-popover console-menu" id=ID popover="auto" node_ref=menu on:click=close>
            <p class="cluster-name">"Cluster: " {move || world.name.get()}</p>
            <Button
                classes="explain-line"
                title="Explains the line at the prompt, or your last command, word by word"
                refused=refused_if(move || world.takes_keys(), HAS_SCREEN)
                on_press=move |_| on_explain.run(())
                attr:aria-keyshortcuts="F1"
            >
                "Explain the command" <span aria-hidden="true">"F1"</span>
            </Button>
            <Button classes="" refused=cannot_clear on_press=move |_| output.clear() attr:aria-keyshortcuts="Control+L">
                "Clear" <span aria-hidden="true">"Ctrl-L"</span>
            </Button>
            <Button classes="" refused=cannot_open_terminal on_press=open_terminal>"New terminal"</Button>
            <SplitButton />
            <button type="button" hidden=move || !offers_all_tools() on:click=move |_| layout.shows_all_tools.set(true)>
                "All tools"
            </button>
            <button type="button" class="tip-switch" on:click=move |_| tips.switch()>
                {move || if tips.are_on.get() { "Turn tips off" } else { "Turn tips on" }}
            </button>
            <button
                type="button"
                title="Whether what you type outside of a field goes to the prompt"
                on:click=move |_| set_types_anywhere.set(!types_anywhere.get_untracked())
            >
                {move || if types_anywhere.get() { "Turn off typing from anywhere" } else { "Turn on typing from anywhere" }}
            </button>
            <button type="button" on:click=report>"Report a mistake"</button>
            <p class="console-keys">
                "Tab completes. Up and Ctrl-R find earlier commands. Alt-Backspace deletes a word. "
                "To leave the console, press Escape and then Tab."
            </p>
        </div>
    }
}

/// The text of the last tip or notice, if it belongs to the latest command.
fn latest_message(lines: &Element) -> Option<String> {
    let last = dom::all(lines, "[data-typed], .tip-text > span, .console-notice").pop();
    last.filter(|last| !last.has_attribute("data-typed"))?.text_content()
}
