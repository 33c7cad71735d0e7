//! A member's keys as a tree, the history of each, and the leases.

mod diff;
mod history;
mod json;
mod leases;
mod tree;

use crate::base::paint::{self, use_painter};
use crate::link::world_link::EtcdFacet;
use leptos::{html, prelude::*};
use protocol::{KeysQuery, KeysView as View, Power, Role};
use web_sys::MouseEvent;

/// The number of children of a folder shown at first, and added with each request for more.
const CHILDREN: u32 = 50;
/// The number of versions of a key shown at first, and added with each request for more.
const VERSIONS: u32 = 10;

/// What a press in the view of the keys asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Action {
    /// Opens or closes the folder with this prefix.
    ToggleFolder(Vec<u8>),
    ShowKey(Vec<u8>),
    MoreKeys,
    OlderVersions,
}

type Node = paint::Node<Action>;

/// The initial query.
pub fn first_query() -> KeysQuery {
    let open = vec![Vec::new(), b"/registry/".to_vec()];
    KeysQuery { member: String::new(), open, children: CHILDREN, key: None, versions: VERSIONS }
}

#[component]
pub fn KeyView(shown: Signal<bool>, query: RwSignal<KeysQuery>) -> impl IntoView {
    let world = EtcdFacet::from_context();
    let keys = world.inside.keys;
    let root = Memo::new(move |_| query.with(|query| query.open.first().cloned().unwrap_or_default()));
    // By default, the view shows the leader's store.
    Effect::new(move |_| {
        let chosen = query.with(|query| !query.member.is_empty());
        if chosen || !shown.get() {
            return;
        }
        let leader = world.members.with(|members| {
            let leads = members.iter().find(|member| member.role == Role::Leader && member.power == Power::Running);
            leads.or(members.first()).map(|member| member.name.clone())
        });
        if let Some(member) = leader {
            query.update(|query| query.member = member);
        }
    });
    let names = Memo::new(move |_| world.members.read().iter().map(|member| member.name.clone()).collect::<Vec<_>>());
    let option = move |name: String| {
        let text = name.clone();
        view! { <option prop:selected=move || query.read().member == name>{text}</option> }
    };

    let branches = NodeRef::<html::Div>::new();
    let versions = NodeRef::<html::Div>::new();
    let running = NodeRef::<html::Div>::new();
    let painted_tree = use_painter(branches, move || {
        shown.get().then(|| tree::draw(&keys.read(), &root.read(), world.has_no_members()))
    });
    let painted_history = use_painter(versions, move || shown.get().then(|| history::draw(&keys.read())));
    use_painter(running, move || shown.get().then(|| leases::draw(&keys.read(), world.clock.get().now)));

    // Another world has other members.
    world.on_reset(move || query.update(|query| query.member.clear()));
    let choose = move |event| query.update(|query| query.member = event_target_value(&event));
    let begin = move |event| {
        let prefix = event_target_value(&event).into_bytes();
        query.update(|query| query.open = vec![prefix]);
    };
    let click = move |event: MouseEvent| {
        let Some(action) = painted_tree.pressed(&event).or_else(|| painted_history.pressed(&event)) else { return };
        query.update(|query| match action {
            Action::ToggleFolder(prefix) => match query.open.iter().position(|open| *open == prefix) {
                Some(at) => drop(query.open.remove(at)),
                None => query.open.push(prefix),
            },
            Action::ShowKey(key) => {
                query.key = Some(key);
                query.versions = VERSIONS;
            }
            Action::MoreKeys => query.children += CHILDREN,
            Action::OlderVersions => query.versions += VERSIONS,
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
