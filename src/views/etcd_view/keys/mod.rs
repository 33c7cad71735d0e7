//! A member's keys as a tree, the history of each, and the leases.

mod diff;
mod history;
mod json;
mod leases;
mod tree;

use crate::base::paint::{Node, Painter, el, pressed};
use crate::link::world_link::EtcdFacet;
use leptos::prelude::*;
use protocol::{KeysQuery, KeysView as View, Power, Role};
use web_sys::MouseEvent;

/// The number of children of a folder shown at first, and added with each request for more.
const CHILDREN: u32 = 50;
/// The number of versions of a key shown at first, and added with each request for more.
const VERSIONS: u32 = 10;

/// The initial query.
pub fn first_query() -> KeysQuery {
    let open = vec![Vec::new(), b"/registry/".to_vec()];
    KeysQuery { member: String::new(), open, children: CHILDREN, key: None, versions: VERSIONS }
}

#[component]
pub fn KeyView(shown: Signal<bool>, query: RwSignal<KeysQuery>) -> impl IntoView {
    let world = EtcdFacet::from_context();
    let keys = world.inside.keys;
    let (picker, facts, branches, versions, running) = (
        NodeRef::<leptos::html::Select>::new(),
        NodeRef::<leptos::html::P>::new(),
        NodeRef::<leptos::html::Div>::new(),
        NodeRef::<leptos::html::Div>::new(),
        NodeRef::<leptos::html::Div>::new(),
    );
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
    let painter = <Painter>::default();
    Effect::new(move |_| {
        let Some(host) = picker.get() else { return };
        let member = query.with(|query| query.member.clone());
        painter.paint(
            &host,
            world.members.with(|members| {
                members
                    .iter()
                    .map(|found| {
                        let option = el("option", "").text(&found.name);
                        if found.name == member { option.with("selected", "") } else { option }
                    })
                    .collect()
            }),
        );
    });
    let paint = move |host: NodeRef<leptos::html::Div>,
                      draw: fn(&View, &[u8], u64) -> Vec<Node>,
                      more: fn(EtcdFacet) -> u64| {
        let painter = <Painter>::default();
        Effect::new(move |_| {
            let (Some(host), true) = (host.get(), shown.get()) else { return };
            let more = more(world);
            painter.paint(&host, keys.with(|view| root.with(|root| draw(view, root, more))));
        });
    };
    paint(branches, |view, root, nobody| tree::draw(view, root, nobody > 0), |world| u64::from(world.has_no_members()));
    paint(versions, |view, _, _| history::draw(view), |_| 0);
    paint(running, |view, _, now| leases::draw(view, now), |world| world.clock.get().now);
    Effect::new(move |_| {
        if let Some(line) = facts.get() {
            line.set_text_content(Some(&keys.with(summary)));
        }
    });

    // Another world has other members.
    world.on_reset(move || query.update(|query| query.member.clear()));
    let choose = move |event| query.update(|query| query.member = event_target_value(&event));
    let begin = move |event| {
        let prefix = event_target_value(&event).into_bytes();
        query.update(|query| query.open = vec![prefix]);
    };
    let click = move |event: MouseEvent| {
        let Some(does) = pressed(event.target()) else { return };
        let (verb, object) = does.split_once(' ').unwrap_or((&does, ""));
        let bytes = tree::bytes(object);
        query.update(|query| match verb {
            "open" => match query.open.iter().position(|open| *open == bytes) {
                Some(at) => drop(query.open.remove(at)),
                None => query.open.push(bytes),
            },
            "key" => {
                query.key = Some(bytes);
                query.versions = VERSIONS;
            }
            "more" => query.children += CHILDREN,
            "older" => query.versions += VERSIONS,
            _ => {}
        });
    };
    view! {
        <div class="inside-body" on:click=click>
            <div class="key-bar">
                <label>"Store of " <select translate="no" node_ref=picker on:change=choose></select></label>
                <label>"Keys that begin with " <input type="text" placeholder="everything" autocomplete="off" spellcheck="false" on:input=begin /></label>
                <p class="quiet" node_ref=facts></p>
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
