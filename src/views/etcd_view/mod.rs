//! The view of etcd: its members, their keys, and their Raft logs. Its first section, the latest writes, is the inside of
//! etcd.

mod cash_register;
mod decoded;
mod figure;
mod fit;
mod keys;
mod panels;
mod raft;
mod restore;
mod rows;
mod still;

pub(crate) use decoded::lazy_decoded;
pub use keys::LiveStore;
pub(crate) use panels::{lazy_all_keys, lazy_entry_panel, lazy_key_panel, lazy_store_panel};
pub(crate) use raft::{lazy_members_diagram, lazy_raft_tables};
pub use restore::{BrokenRestore, Chain as RestoreChainFigure, RestoreFigure};
pub use still::StillStore;

use crate::base::shown::{Closeup, ShownEvent};
use crate::base::{
    dom,
    layout::{ClusterView, Layout},
    lazy::{LazyView, wasm_split},
};
use crate::link::world_link::EtcdFacet;
use crate::views::hooks::in_next_frame;
use figure::EtcdFigure;
use leptos::{either::EitherOf3, prelude::*};
use lesson::spotlight::Cast;
use protocol::decisions::{Component, Target};
use raft::RaftView;
use restore::use_restore;

/// The sections: their ids and their names.
const MEMBERS: (&str, &str) = ("etcd-members", "Members");
const KEYS: (&str, &str) = ("etcd-keys", "Keys");
const LOG: (&str, &str) = ("etcd-log", "Raft log");

/// Whether an inside shows a restore too. With a focus, it is a step of a story, which is about an earlier moment.
pub fn has_restore(inside: &Target) -> bool {
    inside.component == Component::Etcd && inside.focus.is_none()
}

#[wasm_split(stories, fallible)]
pub(crate) fn lazy_etcd_view(shown: Signal<bool>, only: Option<ClusterView>) -> LazyView {
    Ok(ViewFn::from(move || view! { <EtcdView shown only /> }))
}

#[component]
fn EtcdView(shown: Signal<bool>, only: Option<ClusterView>) -> impl IntoView {
    let world = EtcdFacet::from_context();
    let is_visible = Memo::new(move |_| shown.get() && !world.inside.is_page_hidden.get());
    let shown = Signal::derive(move || is_visible.get());

    // A command that you follow beside a lesson plays in its figure.
    let chosen = Memo::new(move |previous: Option<&Option<Cast>>| match world.shown.followed.with(Option::is_some) {
        true => previous.cloned().flatten(),
        false => world.shown.cast.get(),
    });
    let is_figure = move || chosen.read().is_some();
    let cast = Memo::new(move |_| chosen.get().unwrap_or_default());

    view! {
        <Show when=is_figure fallback=move || view! { <Sections shown only /> }>
            <EtcdFigure shown cast />
        </Show>
    }
}

/// All sections, or `only` those for Raft or for the keys, in an embedded figure.
#[component]
fn Sections(shown: Signal<bool>, only: Option<ClusterView>) -> impl IntoView {
    let world = EtcdFacet::from_context();
    let layout: Layout = expect_context();

    // A restore comes first. Where the keys are always in sight, it is in their card.
    let has_restore_in_keys = move || only.is_some() || layout.is_etcd();
    let keys = move || {
        view! {
            <div id=KEYS.0 tabindex="-1">
                <Show when=has_restore_in_keys><RestoreFigure /></Show>
                <LiveStore shown />
            </div>
        }
    };
    match only {
        Some(ClusterView::Keys) => return EitherOf3::A(keys()),
        Some(_) => return EitherOf3::B(view! { <RaftView shown /> }),
        None => {}
    }
    // A page can ask for a section.
    let wanted = Memo::new(move |_| layout.shown.view.get());
    let is_following = Memo::new(move |_| world.shown.followed.with(Option::is_some));
    let restore = use_restore();
    Effect::new(move |_| {
        // Another arrangement of the panes brings the section back.
        layout.narrow.track();
        let wants_keys = wanted.get() == ClusterView::Keys;
        let (id, _) = if !is_following.get() && wants_keys { KEYS } else { MEMBERS };
        let is_restoring = restore.with_untracked(|chain| chain.as_ref().is_some_and(|chain| !chain.breaks.is_empty()));

        // On /etcd, both pictures fill the pane.
        if !untrack(|| layout.is_etcd()) && (is_following.get() || !is_restoring) {
            in_next_frame(move || _ = scroll_to(id));
        }
    });
    // The front page has no tabs.
    let leave = move |_| {
        layout.shown.send(ShownEvent::ViewChosen(ClusterView::Diagram));
        request_animation_frame(|| dom::focus_first(".diagram [tabindex='0']"));
    };
    let jump = |(id, name): (&'static str, &'static str)| {
        let go = move |_| {
            dom::focus(id);
            scroll_to(id);
        };
        view! { <button type="button" on:click=go>{name}</button> }
    };
    EitherOf3::C(view! {
        <div class="etcd-sections" role="toolbar" aria-label="Go to" data-one-stop="" hidden=move || world.members.with(Vec::is_empty)>
            <button type="button" class="etcd-back" on:click=leave>"← Diagram"</button>
            <button type="button" on:click=move |_| layout.shown.open(Closeup::Inside(Target::new(Component::Etcd)))>
                "Writes"
            </button>
            {[MEMBERS, KEYS, LOG].map(jump).collect_view()}
        </div>
        <Show when=move || !has_restore_in_keys()><RestoreFigure /></Show>
        <RaftView shown><cash_register::CashRegister />{keys()}</RaftView>
    })
}

/// Scrolls the view, and nothing around it, until a section is at its top, or below the buttons if they are shown.
fn scroll_to(id: &str) -> Option<()> {
    let section = document().get_element_by_id(id)?;
    let pane = section.closest(".inside").ok()??;
    let buttons = dom::query(&pane, ".etcd-sections")?.get_bounding_client_rect();
    let top = pane.get_bounding_client_rect().top().max(buttons.bottom());
    pane.scroll_by_with_x_and_y(0.0, section.get_bounding_client_rect().top() - top);
    Some(())
}
