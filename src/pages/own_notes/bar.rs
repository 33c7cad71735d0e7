//! The line above the notes: where you are in them, and which cluster is beside them.

use crate::base::dialog::{SiteDialog, use_dialogs};
use crate::link::{session::TOUR, world_link::NoteFacet};
use leptos::{html, prelude::*};
use protocol::{EtcdRelease, Setup, release::KUBERNETES_MINOR};
use tutorial::notes::Address;

/// The cluster in which a release of etcd is tried. Courses download a single member.
pub const ETCD_ALONE: Setup = Setup::Etcd { members: 1 };

#[component]
pub fn Bar(place: Memo<Address>) -> impl IntoView {
    let trail = move || match place.get() {
        Address::Start => view! { <span>"They stay in this browser"</span> }.into_any(),
        Address::Example => {
            view! { <a href=Address::Start.href()>"Your notes"</a><span>"An example"</span> }.into_any()
        }
        Address::Path { path, .. } => {
            let (folder, rest) = path.split_once('/').map_or((None, path.as_str()), |(top, rest)| (Some(top), rest));
            let folder = folder.map(|name| view! { <a href=Address::of(name).href()>{name.to_owned()}</a> });
            view! { <a href=Address::Start.href()>"Your notes"</a>{folder}<span>{rest.to_owned()}</span> }.into_any()
        }
    };

    view! {
        <div class="own-bar">
            <nav aria-label="Place in your notes">{trail}</nav>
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
                    <button type="button" on:click=move |_| world.leave_chosen_cluster()>"Back to your Kubernetes"</button>
                </Show>
                <p>"Start a new cluster"</p>
                <button type="button" on:click=move |_| world.start_fresh(TOUR)>"Kubernetes "{KUBERNETES_MINOR}</button>
                {EtcdRelease::ALL.map(etcd)}
                <button type="button" on:click=move |_| dialogs.open(SiteDialog::NewCluster)>"Another kind…"</button>
            </div>
        </details>
    }
}
