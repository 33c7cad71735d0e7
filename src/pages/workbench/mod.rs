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
    reactive::{Effect, Memo, live_flag, live_option, live_text, live_view, on},
    router::Router,
};
use crate::link::world_link::WorkbenchFacet;
use crate::pages::notes::NotesPane;
use crate::views::{
    console::{Console, PROMPT},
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
    let hidden = move |pane: Pane| live_flag(move || !layout.shows(pane));
    let role = move || layout.has_tabs().then_some("tabpanel");
    let labelled = move |pane: Pane| live_option(move || layout.has_tabs().then(|| format!("tab-{}", pane.id())));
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
            class:front=live_flag(move || layout.is_front())
            class:etcd-page=live_flag(move || layout.is_etcd())
            class:wide=live_flag(move || layout.is_wide())
            class:playground=live_flag(move || layout.is_playground())
            class:without-cluster=live_flag(move || is_about_another_cluster() || layout.invitation().is_some())
            class:inspects=live_flag(move || world.selected.with(Option::is_some))
            class:split=live_flag(split)
            class:teach=live_flag(teaches)
            class:practice=live_flag(move || layout.is_for(Purpose::Practice))
            class:essay=live_flag(move || layout.is_essay())
            class:more-below=live_flag(move || layout.has_more_below())
            class:sidebar-folded=live_flag(move || layout.has_sidebar() && layout.room().is_sidebar_folded())
            class:width-chosen=live_flag(move || layout.room().sizes().notes_width.is_some())
            data-room=live_text(move || room::name(layout.room().emphasis()))
            style:--across=live_text(move || format!("{}%", Axis::Across.share(layout)))
            style:--down=live_text(move || format!("{}%", Axis::Down.share(layout)))
        >
            {piece(move || view! { <Tabs layout=layout /> }.into_any())}
            {live_view(move || alone().map(|pane| view! { <h1 class="visually-hidden">{pane.label()}</h1> }))}
            {above}
            <Panel />
            <div class="pane pane-notes" id=Pane::Notes.id() role=live_option(role) aria-labelledby=labelled(Pane::Notes) hidden=hidden(Pane::Notes)>
                {piece(|| view! { <NotesPane /> }.into_any())}
                {piece(move || editor::view(layout))}
                <Panel beside=Pane::Notes />
            </div>
            <div class="separator-slot" hidden=live_flag(move || !split())>
                {piece(move || view! { <Separator axis=Axis::Across label="Width of the notes" controls=Pane::Notes.id() /> }.into_any())}
            </div>
            <div class="column" hidden=live_flag(move || !layout.shows(Pane::Cluster) && !layout.shows(Pane::Console))>
                {live_view(move || layout.has_more_below().then(|| {
                    view! {
                        <button type="button" class="icon-button close-below" aria-label="Close cluster and console" on:click=on(move |_| layout.below.set(false))>
                            "✕"
                        </button>
                    }
                }))}
                {live_view(move || layout.invitation().map(|invitation| {
                    view! {
                        <section class="invitation" aria-label="This page has its own cluster">
                            <p>{invitation.text}</p>
                            <button type="button" class="button primary" on:click=on(move |_| (invitation.accept)())>"Start it"</button>
                        </section>
                    }
                }))}
                <div class="pane pane-cluster" class:replaying=live_flag(move || world.playback.story.with(Option::is_some) || layout.pressed.with(Option::is_some)) class:alone=live_flag(move || !both()) id=Pane::Cluster.id() role=live_option(role) aria-labelledby=labelled(Pane::Cluster) hidden=hidden(Pane::Cluster)>
                    {piece(|| view! { <ClusterPane /> }.into_any())}
                </div>
                <div class="separator-slot" hidden=live_flag(move || !both() || teaches())>
                    {piece(move || view! { <Separator axis=Axis::Down label="Height of the diagram" controls=Pane::Cluster.id() /> }.into_any())}
                </div>
                <div class="pane pane-console" id=Pane::Console.id() role=live_option(role) aria-labelledby=labelled(Pane::Console) hidden=hidden(Pane::Console)>
                    {piece(|| view! { <Console /> }.into_any())}
                    <Panel beside=Pane::Console />
                    {live_view(move || is_practice.get().then(|| view! { <crate::views::timeline::Timeline /> }))}
                </div>
            </div>
            {below}
        </main>
    }
    .into_any()
}
