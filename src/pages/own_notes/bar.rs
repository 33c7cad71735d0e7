//! The line above the notes: where you are in them, and which cluster is beside them.

use super::outline::{Outline, OutlineMenu};
use crate::base::dialog::{SiteDialog, use_dialogs};
use crate::link::{session::EMPTY, world_link::NoteFacet};
use leptos::{html, prelude::*};
use protocol::{EtcdRelease, Setup, release::KUBERNETES_MINOR};

/// The cluster in which a release of etcd is tried. Courses download a single member.
pub const ETCD_ALONE: Setup = Setup::Etcd { members: 1 };

#[component]
pub fn Bar(
    outline: Outline,
    /// Says where you are, on a page without an outline.
    trail: ViewFn,
) -> impl IntoView {
    view! {
        <div class="own-bar">
            <Show when=move || outline.is_shown()><OutlineMenu outline /></Show>
            <p class="own-trail">
                {move || trail.run()}
                {move || outline.current_heading().map(|heading| view! { <span dir="auto">{heading}</span> })}
            </p>
            <ClusterMenu />
        </div>
    }
}

#[component]
fn ClusterMenu() -> impl IntoView {
    let world = NoteFacet::from_context();
    let dialogs = use_dialogs();
    let menu = NodeRef::<html::Details>::new();
    let close = move || {
        if let Some(menu) = menu.get_untracked() {
            let _ = menu.remove_attribute("open");
            crate::base::dom::focus_first(".own-cluster summary");
        }
    };

    let has_only_etcd = move || {
        // Another cluster begins with another phase.
        world.phase.track();
        !world.has_kubernetes()
    };
    let open = move || match has_only_etcd() {
        true => format!("etcd {}", world.etcd_release().name()),
        false => "Kubernetes".to_owned(),
    };
    let etcd = |release: EtcdRelease| {
        let start = move |_| world.start_fresh_with(ETCD_ALONE, release);
        view! { <button type="button" on:click=start>{format!("etcd {} alone", release.name())}</button> }
    };

    view! {
        <details
            class="own-cluster"
            node_ref=menu
            on:keydown=move |event| {
                if event.key() == "Escape" {
                    close();
                }
            }
        >
            <summary>"Cluster: "{open}</summary>
            <div on:click=move |_| close()>
                <Show when=has_only_etcd>
                    <button type="button" on:click=move |_| world.leave_chosen_cluster()>"Back to Kubernetes"</button>
                </Show>
                <p>"Start a new cluster"</p>
                <button type="button" on:click=move |_| world.start_fresh(EMPTY)>"Kubernetes "{KUBERNETES_MINOR}</button>
                {EtcdRelease::ALL.map(etcd)}
                <button type="button" on:click=move |_| dialogs.open(SiteDialog::NewCluster)>"Another kind…"</button>
            </div>
        </details>
    }
}
