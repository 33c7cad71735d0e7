//! The chain from a snapshot to etcd, after a restore.

use crate::link::world_link::EtcdFacet;
use leptos::prelude::*;
use picture::restore::{Station, stations, verdict};
use protocol::restore::RestoreChain;

/// The chain of one member: one whose restore is broken, if there is any.
#[component]
pub fn RestoreFigure() -> impl IntoView {
    let world = EtcdFacet::from_context();
    let chain = Memo::new(move |_| {
        let all = world.inside.restores.read().open()?;
        let has_restored_server = all.iter().any(|chain| chain.breaks.is_empty() && !chain.is_pod);
        all.into_iter().min_by_key(|chain| chain.breaks.is_empty() != has_restored_server)
    });

    move || chain.get().map(|chain| view! { <Chain chain /> })
}

#[component]
fn Chain(chain: RestoreChain) -> impl IntoView {
    let station = |Station { name, value, place, gap }| {
        view! {
            <li class:is-broken=gap.is_some()>
                <strong>{name}</strong>
                <code>{value}</code>
                <span>{gap.map_or_else(|| place.to_owned(), |gap| format!("✕ {gap}"))}</span>
            </li>
        }
    };

    view! {
        <figure class="restore-chain" class:is-whole=chain.breaks.is_empty()>
            <figcaption role="status">{verdict(&chain)}</figcaption>
            <ol>{stations(&chain).into_iter().map(station).collect_view()}</ol>
        </figure>
    }
}
