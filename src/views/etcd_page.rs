//! What the page `/etcd` adds to the view of etcd.

use crate::base::{
    layout::Layout,
    lazy::{LazyView, wasm_split},
};
use crate::link::{
    store,
    world_link::{BannerFacet, Offer, WorkbenchFacet},
};
use leptos::{prelude::*, task::spawn_local};
use page::breakage::needs_api_variable;
use protocol::{EtcdRelease, Setup};

const SIZES: [u8; 3] = [1, 3, 5];

#[wasm_split(stories, fallible)]
pub(crate) fn lazy_choices() -> LazyView {
    Ok(ViewFn::from(Choices))
}

/// The buttons that return to your cluster of another release or size, or start one.
#[component]
fn Choices() -> impl IntoView {
    let world = WorkbenchFacet::from_context();
    let layout: Layout = expect_context();
    make_room_for_stories(layout);

    // What you have chosen, while the store looks for such a cluster.
    let pending = RwSignal::new(None);
    let open = Memo::new(move |_| {
        // A new world begins with a new phase, unless the previous one was still loading.
        world.phase.track();
        pending.get().unwrap_or_else(|| (world.setup(), world.etcd_release()))
    });
    // The styles add the variable to the command that the page suggests.
    Effect::new(move |_| {
        if let Some(root) = document().document_element() {
            let _ = root.toggle_attribute_with_force("data-api-variable", needs_api_variable(open.get().1));
        }
    });

    let switch = move |setup: Setup, release: EtcdRelease| async move {
        let earlier = page::shelf::latest_with(store::get(), setup, release).await;
        // You have chosen again, or left the page.
        if pending.try_get_untracked().flatten() != Some((setup, release)) {
            return;
        }

        if (world.setup(), world.etcd_release()) != (setup, release) {
            world.notify(None);
            if earlier.is_none_or(|draft| world.open_stored(draft).is_err()) {
                world.start_fresh_with(setup, release);
            }
            // An empty console has room for its suggestions again.
            layout.report(page::room::Event::ClusterUsed);
        }
        pending.set(None);
    };

    let choice = move |label: String, wanted: Memo<(Setup, EtcdRelease)>| {
        let is_chosen = move || (open.get() == wanted.get()).to_string();
        let choose = move |_| {
            let (setup, release) = wanted.get_untracked();
            if open.get_untracked() != (setup, release) {
                pending.set(Some((setup, release)));
                spawn_local(switch(setup, release));
            }
        };
        view! { <button type="button" aria-pressed=is_chosen on:click=choose>{label}</button> }
    };
    let releases = EtcdRelease::ALL
        .map(|release| choice(release.name().to_owned(), Memo::new(move |_| (with_members(open.get().0), release))));
    let sizes =
        SIZES.map(|members| choice(members.to_string(), Memo::new(move |_| (Setup::Etcd { members }, open.get().1))));

    view! {
        <div class="etcd-choices">
            <div role="toolbar" aria-label="Release of etcd" data-one-stop="">
                <span aria-hidden="true">"Release"</span>{releases.collect_view()}
            </div>
            <div role="toolbar" aria-label="Number of members" data-one-stop="">
                <span aria-hidden="true">"Members"</span>{sizes.collect_view()}
            </div>
        </div>
    }
}

/// Dismisses the banner about the previous cluster, which would push the buttons of a story off the screen.
fn make_room_for_stories(layout: Layout) {
    let world = BannerFacet::from_context();
    Effect::new(move |_| {
        let offer = world.notice.get_untracked().and_then(|notice| notice.offer);
        if layout.shown.story.get().is_some() && matches!(offer, Some(Offer::Aside)) {
            world.notify(None);
        }
    });
}

/// The world for another release. The page also shows a bare machine, or one with kubeadm's etcd.
fn with_members(open: Setup) -> Setup {
    if matches!(open, Setup::Etcd { .. }) { open } else { Setup::default() }
}
