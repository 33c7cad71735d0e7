//! The cluster's pane: its views, and what they share.

use crate::base::{
    dom,
    layout::{ClusterView, Layout, Pane, Tab, TabList, piece},
    lazy::Lazy,
    router::Router,
};
use crate::link::world_link::{Known, Phase, WorkbenchFacet};
use crate::views::{
    breakage::lazy_captions, diagram::lazy_diagram, etcd_view, insides::lazy_insides, new_cluster::NewCluster,
    objects::lazy_objects, panel::Panel, share::ShareButton, story::lazy_replay, timeline::Timeline,
};
use leptos::prelude::*;
use protocol::decisions::{Component, Target};
use protocol::{MemberView, Power, Role, Subscription};

/// The tabs for [`ClusterView::ALL`].
static VIEWS: [Tab; 4] =
    [("view-diagram", "Diagram"), ("view-objects", "Objects"), ("view-etcd", "etcd"), ("view-files", "Files")];

/// The views of the cluster, with the timeline below them and the panel of a component beside them.
#[component]
pub fn ClusterPane() -> impl IntoView {
    let world = WorkbenchFacet::from_context();
    let layout: Layout = expect_context();
    // An embedded page can show a single view as a figure.
    let router: Router = expect_context();
    let figure = router.asked("view=").filter(|_| router.embedded);
    let figure = figure.and_then(|name| ClusterView::named(&name));
    let figure = figure.or(layout.inside.get_untracked().filter(|_| router.embedded).map(|_| ClusterView::Diagram));
    let chosen = layout.view;
    // Without this pane, the timeline is below the console.
    let has_timeline = Memo::new(move |_| !layout.is_practice());
    figure.into_iter().for_each(|view| chosen.set(view));
    let query = RwSignal::new(etcd_view::first_query());
    let half =
        figure.filter(|view| view.tab() == ClusterView::Raft && router.asked("view=").as_deref() != Some("etcd"));
    let shows =
        move |view: ClusterView| Signal::derive(move || chosen.get().tab() == view && layout.shows(Pane::Cluster));
    let shows_objects = shows(ClusterView::Objects);
    let shows_etcd = shows(ClusterView::Raft);
    let target = super::inside::visible_target(world, layout);
    let is_inside = Memo::new(move |_| target.with(Option::is_some));
    let shows_diagram =
        Signal::derive(move || chosen.get() == ClusterView::Diagram && layout.shows(Pane::Cluster) && !is_inside.get());
    // The inside of etcd is the first section of its view.
    let tab = move || match target.get() {
        Some(Target { component: Component::Etcd, focus: None, .. }) => ClusterView::Raft,
        _ => chosen.get().tab(),
    };
    let choose_tab = move |view: ClusterView| {
        let opens_writes = view == ClusterView::Raft && world.has_kubernetes();
        layout.inside.set(opens_writes.then(|| Target::new(Component::Etcd)));
        chosen.set(if opens_writes { ClusterView::Diagram } else { view });
    };
    // The world only reports on the visible view.
    let look = Memo::new(move |_| match chosen.get() {
        ClusterView::Objects if layout.shows(Pane::Cluster) => Subscription::Objects(world.inside.objects_query.get()),
        ClusterView::Raft | ClusterView::Keys if layout.shows(Pane::Cluster) => match half {
            Some(ClusterView::Keys) => Subscription::Keys(query.get()),
            _ if query.with(|query| query.member.is_empty()) => Subscription::Raft,
            _ => Subscription::Etcd(query.get()),
        },
        _ if world.inside.figures.get() > 0 || world.inside.objects_query.with(|query| query.selected.is_some()) => {
            Subscription::Objects(world.inside.objects_query.get())
        }
        _ => Subscription::Nothing,
    });
    Effect::new(move |_| world.inside.subscription.set(look.get()));
    Effect::new(move |_| {
        let is_presented = world.playback.is_presented.get();
        if let Some(body) = dom::document().and_then(|page| page.body()) {
            let _ = body.class_list().toggle_with_force("presenting", is_presented);
        }
        if is_presented {
            layout.reveal(Pane::Cluster);
        }
    });
    // The front page has a place of its own for the captions.
    let is_telling = Memo::new(move |_| layout.pressed.with(Option::is_some) && !untrack(|| layout.is_front()));
    let has_nodes = move || {
        // A new world begins with a new phase.
        world.phase.track();
        world.nodes().is_some()
    };
    // The browser's own key has ended full-screen mode.
    let leave = move |_: web_sys::Event| {
        if dom::document().is_some_and(|page| page.fullscreen_element().is_none()) {
            world.playback.is_presented.set(false);
        }
    };
    view! {
        <section class=if figure.is_some() { "cluster single-view" } else { "cluster" } class:shows-diagram=move || chosen.get() == ClusterView::Diagram class:has-nodes=has_nodes class:presented=move || world.playback.is_presented.get() aria-label="Cluster" on:fullscreenchange=leave>
            <div class="pane-bar">
                <h2 class="pane-title">"Cluster"</h2>
                <div class="views">
                    {move || {
                        // The Playground has the files in a pane of their own.
                        let tabs: &[Tab] = if layout.is_playground() { &VIEWS[..VIEWS.len() - 1] } else { &VIEWS };
                        view! { <TabList label="Cluster views" tabs chosen=Signal::derive(move || tab() as usize) choose=Callback::new(move |at: usize| choose_tab(ClusterView::ALL[at])) /> }.into_any()
                    }}
                </div>
                {router.embedded.then(|| view! { <NewCluster /><ShareButton /> })}
            </div>
            <div class="stage">
                <div class="stage-picture" id="view-diagram" translate="no" role="tabpanel" aria-labelledby="tab-view-diagram" hidden=move || chosen.get() != ClusterView::Diagram || is_inside.get()>
                    <OnceShown shown=Signal::derive(move || layout.shows(Pane::Cluster))>
                        <Lazy view=move || lazy_diagram(shows_diagram) fallback=|| () />
                    </OnceShown>
                </div>
                {move || is_inside.get().then(|| view! { <Lazy view=lazy_insides /> })}
                <div class="object-pane" id="view-objects" translate="no" role="tabpanel" aria-labelledby="tab-view-objects" hidden=move || chosen.get() != ClusterView::Objects>
                    <OnceShown shown=shows_objects><Lazy view=move || lazy_objects(shows_objects) /></OnceShown>
                </div>
                <div class="inside" id="view-etcd" role="tabpanel" aria-labelledby="tab-view-etcd" tabindex="0" hidden=move || !shows_etcd.get()>
                    <OnceShown shown=shows_etcd><Lazy view=move || etcd_view::lazy_etcd_view(shows_etcd, query, half) /></OnceShown>
                </div>
                <div class="inside" id="view-files" role="tabpanel" aria-labelledby="tab-view-files" hidden=move || chosen.get() != ClusterView::Files></div>
                {piece(super::front::poster)}
                {piece(|| view! { <Starting /><Announcer /> }.into_any())}
                {piece(move || view! { <Panel beside=Pane::Cluster /> }.into_any())}
            </div>
            {move || world.playback.story.get().map(|story| view! { <Lazy view=move || lazy_replay(story.clone()) /> })}
            {move || is_telling.get().then(|| view! { <Lazy view=lazy_captions /> })}
            {move || has_timeline.get().then(|| view! { <Timeline /> })}
        </section>
    }
}

/// Creates its children when they are first shown, and keeps them. On a phone, even the diagram is not visible at first.
#[component]
pub fn OnceShown(#[prop(into)] shown: Signal<bool>, children: ChildrenFn) -> impl IntoView {
    let was_shown = Memo::new(move |was_shown| was_shown == Some(&true) || shown.get());
    view! { <Show when=move || was_shown.get()>{children()}</Show> }
}

/// Announces changes of the leader and of nodes that are not ready to screen readers, and nothing else: everything else
/// can be looked up.
#[component]
fn Announcer() -> impl IntoView {
    let world = WorkbenchFacet::from_context();
    let leader = Memo::new(move |_| {
        world.members.with(|members| {
            let leads = |member: &&MemberView| member.role == Role::Leader && member.power == Power::Running;
            let newest = members.iter().filter(leads).max_by_key(|member| member.term);
            newest.map(|member| (member.name.clone(), member.term))
        })
    });
    let troubled = Memo::new(move |_| world.kubernetes.with(trouble));
    let words = move || match leader.get() {
        Some((name, term)) => format!("{name} leads in term {term}{}", troubled.get()),
        None if world.members.with_untracked(Vec::is_empty) => String::new(),
        None => "No member leads".to_owned(),
    };
    view! { <p class="visually-hidden" role="status">{words}</p> }
}

/// The nodes that are not ready, as the end of a sentence.
fn trouble(known: &Known) -> String {
    let troubled = known.nodes.iter().filter(|node| !node.is_ready());
    troubled.map(|node| format!("; {} is {}", node.name, node.status())).collect()
}

/// Shown while there is no world yet.
#[component]
fn Starting() -> impl IntoView {
    let world = WorkbenchFacet::from_context();
    let percent = Memo::new(move |_| if let Phase::Replaying(percent) = world.phase.get() { percent } else { 0 });
    // The button has to outlast the progress reports.
    let phase = Memo::new(move |_| match world.phase.get() {
        Phase::Replaying(_) => Phase::Replaying(0),
        phase => phase,
    });
    view! {
        <div class="starting" role="status">
            {move || match phase.get() {
                Phase::Waiting | Phase::Loading => {
                    Some(view! { <p><span class="spinner" aria-hidden="true"></span>"Starting the cluster…"</p> })
                        .into_any()
                }
                Phase::Replaying(_) => {
                    let is_new = world.inputs().is_empty() && world.prepared_for().is_some();
                    view! {
                        <p>
                            <span class="spinner" aria-hidden="true"></span>
                            {if is_new { "Preparing the cluster… " } else { "Restoring your session… " }}
                            <span aria-hidden="true">{move || format!("{} %", percent.get())}</span>
                            <button type="button" class="button small" on:click=move |_| world.cancel()>"Cancel"</button>
                        </p>
                    }
                        .into_any()
                }
                Phase::Ready | Phase::Failed { .. } => ().into_any(),
            }}
        </div>
    }
}
