//! The chain from a snapshot to etcd, after a restore.

use crate::link::world_link::EtcdFacet;
use crate::views::hooks::in_next_frame;
use leptos::{html::Div, prelude::*};
use picture::restore::{Station, most_telling, stale_component, stations, verdict};
use protocol::restore::{RestoreChain, StaleComponent};
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

/// The chain that the views of etcd show, if a restore is under way or done.
pub(super) fn use_restore() -> Memo<Option<RestoreChain>> {
    let world = EtcdFacet::from_context();
    Memo::new(move |_| most_telling(world.inside.restores.read().open()?))
}

/// That chain. You can put it away until it changes. Each change scrolls the pane around it to its top.
#[component]
pub fn RestoreFigure() -> impl IntoView {
    let chain = use_restore();
    let hidden = RwSignal::new(None);
    let shown = Memo::new(move |_| chain.get().filter(|chain| hidden.read().as_ref() != Some(chain)));

    let host = NodeRef::<Div>::new();
    let pane = move || host.get_untracked()?.closest("#etcd-keys, .inside, .insides").ok()?;
    Effect::new(move || {
        if shown.read().is_some() {
            in_next_frame(move || pane().iter().for_each(|pane| pane.set_scroll_top(0)));
        }
    });
    let hide = Callback::new(move |()| {
        pane().iter().for_each(|pane| _ = pane.unchecked_ref::<HtmlElement>().focus());
        hidden.set(chain.get_untracked());
    });

    view! { <div node_ref=host>{move || shown.get().map(|chain| view! { <Chain chain hide /> })}</div> }
}

/// That chain below a failed check, if it has a break and no picture shows it. It comes with the debrief.
#[component]
pub fn BrokenRestore() -> impl IntoView {
    let world = EtcdFacet::from_context();
    let chain = use_restore();
    let is_pictured = Memo::new(move |_| world.inside.subscription.read().keys().is_some());

    move || {
        let chain = chain.get().filter(|chain| !chain.is_whole() && !is_pictured.get())?;
        Some(view! { <Chain chain /> })
    }
}

/// The stations of a chain, and the command that its last link needs.
#[component]
pub fn Chain(chain: RestoreChain, #[prop(optional)] hide: Option<Callback<()>>) -> impl IntoView {
    let station = |Station { name, value, place, gap }| {
        view! {
            <li class:is-broken=gap.is_some()>
                <strong>{name}</strong>
                <code>{value}</code>
                <span>{gap.unwrap_or(place)}</span>
            </li>
        }
    };
    let button = |hide: Callback<()>| {
        view! { <button type="button" aria-label="Hide the restore" on:click=move |_| hide.run(())>"Hide"</button> }
    };
    let restart = |stale: &StaleComponent| view! { <p>"To restart it, run "<code>{stale.restart_command()}</code></p> };

    view! {
        <figure class="restore-chain" class:is-whole=chain.is_whole()>
            <figcaption>
                <span role="status">{verdict(&chain)}</span>
                {hide.map(button)}
            </figcaption>
            <ol>{stations(&chain).into_iter().map(station).collect_view()}</ol>
            {stale_component(&chain).map(restart)}
        </figure>
    }
}
