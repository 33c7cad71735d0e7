//! A member's keys as a tree, the history of each, and the leases.

mod diff;
mod history;
mod json;
mod leases;
mod tree;

use crate::base::paint::{self, use_painter};
use crate::link::world_link::EtcdFacet;
use leptos::{html, prelude::*};
use protocol::{KeysQuery, KeysView as View};
use web_sys::MouseEvent;

/// What a press in the view of the keys asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Action {
    /// Opens or closes the folder with this prefix.
    SetFolder(Vec<u8>, bool),
    ShowKey(Vec<u8>),
    MoreKeys,
    OlderVersions,
}

type Node = paint::Node<Action>;

#[component]
pub fn KeyView(shown: Signal<bool>, query: RwSignal<KeysQuery>) -> impl IntoView {
    let world = EtcdFacet::from_context();
    let keys = Memo::new(move |_| world.inside.keys.read().open().unwrap_or_default());
    let names = Memo::new(move |_| world.members.read().iter().map(|member| member.name.clone()).collect::<Vec<_>>());
    let option = move |name: String| {
        let text = name.clone();
        view! { <option prop:selected=move || keys.read().member == name>{text}</option> }
    };

    let branches = NodeRef::<html::Div>::new();
    let versions = NodeRef::<html::Div>::new();
    let running = NodeRef::<html::Div>::new();
    let painted_tree =
        use_painter(branches, move || shown.get().then(|| tree::draw(&keys.read(), world.has_no_members())));
    let painted_history = use_painter(versions, move || shown.get().then(|| history::draw(&keys.read())));
    use_painter(running, move || shown.get().then(|| leases::draw(&keys.read(), world.clock.get().now)));

    // Another world has other members.
    world.on_reset(move || query.update(|query| query.member.clear()));
    let choose = move |event| query.update(|query| query.member = event_target_value(&event));
    let begin = move |event| {
        let prefix = event_target_value(&event).into_bytes();
        query.update(|query| query.prefix = prefix);
    };
    let click = move |event: MouseEvent| {
        let Some(action) = painted_tree.pressed(&event).or_else(|| painted_history.pressed(&event)) else { return };
        query.update(|query| match action {
            Action::SetFolder(prefix, is_open) => query.folders.insert(0, (prefix, is_open)),
            Action::ShowKey(key) => query.key = Some(key),
            Action::MoreKeys => query.more_keys += 1,
            Action::OlderVersions => query.more_versions += 1,
        });
    };

    view! {
        <div class="inside-body" on:click=click>
            <div class="key-bar">
                <label>
                    "Store of "
                    <select translate="no" on:change=choose>
                        <For each=move || names.get() key=String::clone children=option />
                    </select>
                </label>
                <label>
                    "Keys that begin with "
                    <input type="text" placeholder="everything" autocomplete="off" spellcheck="false" on:input=begin />
                </label>
                <p class="quiet">{move || keys.with(summary)}</p>
            </div>
            <div class="key-columns">
                <div>
                    <h3>"Keys"</h3>
                    <div class="tree" translate="no" tabindex="-1" node_ref=branches></div>
                    <div class="key-leases" node_ref=running></div>
                </div>
                <div class="history" tabindex="-1" node_ref=versions></div>
            </div>
        </div>
    }
}

/// A summary of the store.
fn summary(view: &View) -> String {
    if !view.running {
        return String::new();
    }
    let mut words = format!("at revision {}", view.revision);
    if view.compacted > 0 {
        words.push_str(&format!(", compacted up to {}", view.compacted));
    }
    words
}
