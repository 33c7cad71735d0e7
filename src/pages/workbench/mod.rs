//! The workbench: notes, diagram and console side by side, or a single pane if the route or the screen requires it.

mod banner;
mod cluster;
mod editor;
mod front;
mod inside;
mod room;
mod separator;

use crate::base::{
    dom,
    layout::{Layout, Pane, Purpose, Stage, Tabs, piece},
    lazy::InBackground,
    router::Router,
};
use crate::link::world_link::WorkbenchFacet;
use crate::pages::notes::NotesPane;
use crate::views::{
    console::{Console, PROMPT},
    files::lazy_transfers,
    panel::Panel,
};
use banner::Banner;
use cluster::ClusterPane;
use leptos::prelude::*;
use separator::{Axis, Separator};

#[component]
pub fn Workbench() -> impl IntoView {
    let router: Router = expect_context();
    let layout: Layout = expect_context();
    crate::views::diagram::Surface::provide();
    // The link that skips to the console works in any pane.
    let stage: Stage = expect_context();
    Effect::new(move |_| {
        if stage.is_built() && router.fragment.get() == PROMPT {
            layout.reveal(Pane::Console);
            dom::on_next_frame(|_| dom::focus(PROMPT));
        }
    });
    // The panel belongs to the page on which it was opened.
    let world = WorkbenchFacet::from_context();
    let mut page = router.route.get_untracked();
    Effect::new(move |_| {
        if std::mem::replace(&mut page, router.route.get()) != page {
            world.selected.set(None);
        }
    });
    piece(move || panes(layout))
}

fn panes(layout: Layout) -> AnyView {
    let world = WorkbenchFacet::from_context();
    room::follow(layout);
    let is_practice = Memo::new(move |_| layout.is_practice());
    let hidden = move |pane: Pane| move || !layout.shows(pane);
    let role = move || layout.has_tabs().then_some("tabpanel");
    let labelled = move |pane: Pane| move || layout.has_tabs().then(|| format!("tab-{}", pane.id()));
    let teaches = move || layout.is_for(Purpose::Teach);
    let split = move || !layout.narrow.get() && layout.has_panes() && layout.filled().is_none() && !teaches();
    // Without the notes, there is no heading above those of the panes.
    let alone = move || {
        (!layout.shows(Pane::Notes) && !layout.is_front())
            .then(|| if layout.shows(Pane::Cluster) { Pane::Cluster } else { Pane::Console })
    };
    let both = move || layout.shows(Pane::Cluster) && layout.shows(Pane::Console);
    // The panes stay in place while a note is loading.
    let is_about_another_cluster = move || world.is_decided.get() && !world.has_prompt.get();
    let (above, below) = front::views(layout);
    view! {
        {piece(|| view! { <Banner /> }.into_any())}
        <main
            id="main"
            class="workbench"
            tabindex="-1"
            class:front=move || layout.is_front()
            class:etcd-page=move || layout.is_etcd()
            class:wide=move || layout.is_wide()
            class:playground=move || layout.is_playground()
            class:without-cluster=move || is_about_another_cluster() || layout.invitation().is_some()
            class:inspects=move || world.selected.with(Option::is_some)
            class:split=split
            class:teach=teaches
            class:practice=move || layout.is_for(Purpose::Practice)
            class:essay=move || layout.is_essay()
            class:more-below=move || layout.has_more_below()
            class:sidebar-folded=move || layout.has_sidebar() && layout.room().is_sidebar_folded()
            class:width-chosen=move || layout.room().sizes().notes_width.is_some()
            data-room=move || room::name(layout.room().emphasis())
            style:--across=move || format!("{}%", Axis::Across.share(layout))
            style:--down=move || format!("{}%", Axis::Down.share(layout))
        >
            {piece(move || view! { <Tabs layout=layout /> }.into_any())}
            {move || alone().map(|pane| view! { <h1 class="visually-hidden">{pane.label()}</h1> })}
            {above}
            <Panel />
            <div class="pane pane-notes" id=Pane::Notes.id() role=role aria-labelledby=labelled(Pane::Notes) hidden=hidden(Pane::Notes)>
                {piece(|| view! { <NotesPane /> }.into_any())}
                {piece(move || editor::view(layout))}
                <Panel beside=Pane::Notes />
            </div>
            <div class="separator-slot" hidden=move || !split()>
                {piece(move || view! { <Separator axis=Axis::Across label="Width of the notes" controls=Pane::Notes.id() /> }.into_any())}
            </div>
            <div class="column" hidden=move || !layout.shows(Pane::Cluster) && !layout.shows(Pane::Console)>
                {move || layout.has_more_below().then(|| {
                    view! {
                        <button type="button" class="icon-button close-below" aria-label="Close cluster and console" on:click=move |_| layout.below.set(false)>
                            "✕"
                        </button>
                    }
                })}
                {move || layout.invitation().map(|invitation| {
                    view! {
                        <section class="invitation" aria-label="This page has its own cluster">
                            <p>{invitation.text}</p>
                            <button type="button" class="button primary" on:click=move |_| (invitation.accept)()>"Start it"</button>
                        </section>
                    }
                })}
                <div class="pane pane-cluster" class:replaying=move || world.playback.story.with(Option::is_some) || layout.pressed.with(Option::is_some) class:alone=move || !both() id=Pane::Cluster.id() role=role aria-labelledby=labelled(Pane::Cluster) hidden=hidden(Pane::Cluster)>
                    {piece(|| view! { <ClusterPane /> }.into_any())}
                </div>
                <div class="separator-slot" hidden=move || !both() || teaches()>
                    {piece(move || view! { <Separator axis=Axis::Down label="Height of the diagram" controls=Pane::Cluster.id() /> }.into_any())}
                </div>
                <div class="pane pane-console" id=Pane::Console.id() role=role aria-labelledby=labelled(Pane::Console) hidden=hidden(Pane::Console)>
                    {piece(|| view! { <Console><InBackground view=lazy_transfers /></Console> }.into_any())}
                    <Panel beside=Pane::Console />
                    {move || is_practice.get().then(|| view! { <crate::views::timeline::Timeline /> })}
                </div>
            </div>
            {below}
        </main>
    }
    .into_any()
}
