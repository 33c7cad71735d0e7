//! The cluster's pane: its views, and what they share.

use super::front::Poster;
use super::inside::visible_target;
use super::lesson_picture::PictureSwitch;
use super::side_store::follow_calls;
use super::status::{Announcer, Starting};
use crate::base::{
    layout::{ClusterView, Layout, Pane, Piece, Purpose, Tab, TabList, mark_page},
    lazy::{InBackground, Lazy, use_downloads},
    route::Route,
    router::{Parameter, Router},
};
use crate::link::world_link::WorkbenchFacet;
use crate::views::{
    breakage::lazy_story,
    diagram::lazy_diagram,
    etcd_view::{has_store, lazy_etcd_view, lazy_members_diagram, lazy_side_store},
    fault_line::lazy_fault_line,
    insides::{lazy_insides, lazy_lesson_inside},
    mechanism::lazy_mechanism,
    new_cluster::NewClusterButton,
    objects::lazy_objects,
    panel::Panel,
    player::{Players, lazy_presenter},
    share::ShareButton,
    story::lazy_follow,
    timeline::Timeline,
};
use leptos::{html, prelude::*};
use lesson::spotlight::View;
use page::viewpoint::Viewpoint;
use protocol::Subscription;
use protocol::decisions::{Component, Target};

const DIAGRAM: Tab<ClusterView> = Tab { value: ClusterView::Diagram, panel: "view-diagram", label: "Diagram" };
const OBJECTS: Tab<ClusterView> = Tab { value: ClusterView::Objects, panel: "view-objects", label: "Objects" };
const ETCD: Tab<ClusterView> = Tab { value: ClusterView::Raft, panel: "view-etcd", label: "etcd" };
pub const FILES: Tab<ClusterView> = Tab { value: ClusterView::Files, panel: "view-files", label: "Files" };

/// The views of the cluster, with the timeline below them and the panel of a component beside them.
#[component]
pub fn ClusterPane() -> impl IntoView {
    let world = WorkbenchFacet::from_context();
    let layout: Layout = expect_context();
    let router: Router = expect_context();

    // An embedded page can show a single view as a figure, and even one half of the view of etcd.
    let requested = router.parameter(Parameter::View).filter(|_| router.embedded);
    let has_inside = router.embedded && layout.inside.with_untracked(Option::is_some);
    let figure = requested.as_deref().and_then(ClusterView::named).or(has_inside.then_some(ClusterView::Diagram));
    let half = figure.filter(|view| view.tab() == ClusterView::Raft && requested.as_deref() != Some("etcd"));
    if let Some(figure) = figure {
        layout.view.set(figure);
    }

    let inside = visible_target(world, layout);
    follow_calls(world, layout);
    let is_presented = world.playback.is_presented;
    Effect::new(move || {
        if is_presented.get() {
            mark_page("presenting");
            layout.reveal(Pane::Cluster);
        }
    });

    let has_nodes = move || {
        // A new world begins with a new phase.
        world.phase.track();
        world.nodes().is_some()
    };
    let map_place = NodeRef::<html::Div>::new();
    let follow = move |story: protocol::Story| view! { <Lazy view=move || lazy_follow(story.clone(), map_place) /> };

    view! {
        <section
            class="cluster"
            class:single-view=figure.is_some()
            class:shows-diagram=move || layout.view.get() == ClusterView::Diagram
            class:of-lesson=move || world.spotlight.cast.read().is_some() && world.spotlight.view_of_lesson().is_some()
            class:has-nodes=has_nodes
            class:presented=is_presented
            aria-label="Cluster"
        >
            <div class="pane-bar">
                <h2 class="pane-title">"Cluster"</h2>
                <ViewTabs inside />
                <Show when=move || router.embedded>
                    <NewClusterButton />
                    <ShareButton />
                </Show>
            </div>
            <InBackground view=lazy_fault_line />
            <div class="stage">
                <div class="follow-map" node_ref=map_place></div>
                <Piece><Views inside half /></Piece>
                <Piece><Poster /></Piece>
                <Piece><Starting /><Announcer /><Panel beside=Pane::Cluster /></Piece>
            </div>
            <Show when=move || figure.is_none()><PictureSwitch /></Show>
            {move || world.playback.story.get().map(follow)}
            <Show when=move || layout.pressed.with(Option::is_some)>
                <Lazy view=lazy_story fallback=|| () />
            </Show>
            <Presenter />
            // Without this pane, the timeline is below the console.
            <Show when=move || !layout.is_practice()>
                <Timeline />
            </Show>
        </section>
    }
}

/// Whether the lesson gives the room of the picture to the console below it.
pub fn use_has_no_picture() -> Memo<bool> {
    let subject = WorkbenchFacet::from_context().spotlight.shown;
    let layout: Layout = expect_context();

    Memo::new(move |_| {
        let is_above_console = layout.shows(Pane::Console) && !layout.is_for(Purpose::Teach);
        subject.read().view == Some(View::None) && is_above_console
    })
}

/// Loads the remote, and the care for the address, when there is something to present.
#[component]
fn Presenter() -> impl IntoView {
    let layout: Layout = expect_context();
    let router: Router = expect_context();
    let players = Players::from_context();

    let is_linked = Viewpoint::is_in(&router.query());
    let is_needed = Signal::derive(move || {
        let shows_only_cluster = layout.is_for(Purpose::Teach) || router.route.get() == Route::Cluster;
        // An earlier address can name a story.
        let is_back_at_story = router.has_returned.get() && router.parameter(page::query::Parameter::Story).is_some();
        is_linked || is_back_at_story || shows_only_cluster || players.top().is_some()
    });

    view! { <OnceShown shown=is_needed><Lazy view=lazy_presenter fallback=|| () /></OnceShown> }
}

#[component]
fn ViewTabs(inside: Memo<Option<Target>>) -> impl IntoView {
    let world = WorkbenchFacet::from_context();
    let layout: Layout = expect_context();

    // The Playground has the files in a pane of their own.
    let tabs = Signal::derive(move || match layout.is_playground() {
        true => vec![DIAGRAM, OBJECTS, ETCD],
        false => vec![DIAGRAM, OBJECTS, ETCD, FILES],
    });
    // The inside of etcd is the first section of its view.
    let chosen = Signal::derive(move || match inside.get() {
        Some(Target { component: Component::Etcd, focus: None, .. }) => ClusterView::Raft,
        _ => layout.view.get().tab(),
    });
    let on_choose = Callback::new(move |view: ClusterView| {
        let opens_keys = view == ClusterView::Raft && world.has_kubernetes();
        if world.spotlight.view_of_lesson().is_some() {
            world.spotlight.shows_all.set(true);
        }
        layout.inside.set(None);
        layout.view.set(if opens_keys { ClusterView::Keys } else { view });
    });

    view! { <div class="views"><TabList label="Cluster views" tabs chosen on_choose /></div> }
}

/// The panels of the tabs.
#[component]
fn Views(
    /// The inside that has the place of the diagram.
    inside: Memo<Option<Target>>,
    /// The only half of the view of etcd that is shown.
    half: Option<ClusterView>,
) -> impl IntoView {
    let layout: Layout = expect_context();
    let world = WorkbenchFacet::from_context();
    let has_only_etcd = Signal::derive(move || {
        // A new world begins with a new phase.
        world.phase.track();
        world.is_decided.get() && !world.has_kubernetes()
    });

    let is_chosen = move |view| layout.view.get().tab() == view;
    let has_inside = move || inside.with(Option::is_some);
    let shows_pane = Signal::derive(move || layout.shows(Pane::Cluster));
    let subject = world.spotlight.shown;
    let has_mechanism = Memo::new(move |_| subject.with(page::mechanism::query).is_some());
    let lesson_inside = Memo::new(move |_| match &subject.read().view {
        Some(View::Inside(target)) => Some(target.clone()),
        _ => None,
    });
    let has_no_picture = use_has_no_picture();
    let is_replaced =
        Signal::derive(move || has_mechanism.get() || lesson_inside.read().is_some() || has_no_picture.get());
    subscribe_to_visible_view(half, has_only_etcd, is_replaced);

    let has_diagram = move || is_chosen(ClusterView::Diagram) && !has_inside() && !is_replaced.get();
    let has_objects = move || is_chosen(ClusterView::Objects) && !is_replaced.get();
    let shows_diagram = Signal::derive(move || shows_pane.get() && has_diagram());
    let shows_objects = Signal::derive(move || shows_pane.get() && has_objects());
    let shows_etcd = Signal::derive(move || shows_pane.get() && is_chosen(ClusterView::Raft));

    // Behind another tab, the diagram's code can wait until the console has answered.
    let downloads = use_downloads();
    let needs_diagram = Signal::derive(move || {
        shows_pane.get() && (is_chosen(ClusterView::Diagram) || downloads.has_background_started())
    });

    view! {
        <TabPanel tab=DIAGRAM class="stage-picture" attr:hidden=move || !has_diagram()>
            // The cluster itself takes longer than this code, and the page already says that it is starting.
            <OnceShown shown=needs_diagram>
                <Show
                    when=move || has_only_etcd.get()
                    fallback=move || view! { <Lazy view=move || lazy_diagram(shows_diagram) fallback=|| () /> }
                >
                    <h2 class="visually-hidden">"The members of etcd"</h2>
                    <Lazy view=move || lazy_members_diagram(shows_diagram) fallback=|| () />
                </Show>
            </OnceShown>
        </TabPanel>
        <Show when=move || shows_diagram.get() && layout.is_store_open.get()>
            <section class="side-store" aria-label="The store of etcd"><Lazy view=lazy_side_store /></section>
        </Show>
        <Show when=has_inside>
            <Lazy view=lazy_insides />
        </Show>
        <Show when=move || has_mechanism.get()>
            <Lazy view=lazy_mechanism />
        </Show>
        {move || lesson_inside.get().map(|target| view! { <Lazy view=move || lazy_lesson_inside(target.clone()) /> })}
        <TabPanel tab=OBJECTS class="object-pane" attr:hidden=move || !has_objects()>
            <OnceShown shown=shows_objects><Lazy view=move || lazy_objects(shows_objects) /></OnceShown>
        </TabPanel>
        <TabPanel tab=ETCD class="inside" attr:tabindex="0" attr:hidden=move || !shows_etcd.get()>
            <OnceShown shown=shows_etcd><Lazy view=move || lazy_etcd_view(shows_etcd, half) /></OnceShown>
        </TabPanel>
        // The editor moves itself here.
        <TabPanel tab=FILES class="inside" attr:hidden=move || !is_chosen(ClusterView::Files) />
    }
}

#[component]
fn TabPanel(tab: Tab<ClusterView>, class: &'static str, #[prop(optional)] children: Option<Children>) -> impl IntoView {
    view! {
        <div class=class id=tab.panel role="tabpanel" aria-labelledby=tab.id()>{children.map(|children| children())}</div>
    }
}

/// Creates its children when they are first shown, and keeps them. On a phone, even the diagram is not visible at first.
#[component]
pub fn OnceShown(shown: Signal<bool>, children: ChildrenFn) -> impl IntoView {
    let was_shown = Memo::new(move |was_shown| was_shown == Some(&true) || shown.get());
    view! { <Show when=move || was_shown.get()>{children()}</Show> }
}

/// The world only reports on the visible view.
fn subscribe_to_visible_view(half: Option<ClusterView>, has_only_etcd: Signal<bool>, is_replaced: Signal<bool>) {
    let world = WorkbenchFacet::from_context();
    let (inside, spotlight) = (world.inside, world.spotlight);
    let layout: Layout = expect_context();

    let shows_tab = move || layout.shows(Pane::Cluster) && !is_replaced.get();
    let shows_store = move || layout.shows(Pane::Cluster) && layout.inside.read().as_ref().is_some_and(has_store);

    let with_store = move |objects| {
        let shows_diagram = layout.shows(Pane::Cluster) && layout.view.get() == ClusterView::Diagram;
        if shows_diagram && layout.is_store_open.get() {
            Subscription::ObjectsAndKeys(objects, inside.keys_query.get())
        } else {
            Subscription::Objects(objects)
        }
    };

    let subscription = Memo::new(move |_| match layout.view.get() {
        ClusterView::Objects if shows_tab() => Subscription::Objects(inside.objects_query.get()),
        ClusterView::Raft | ClusterView::Keys if layout.shows(Pane::Cluster) => match half {
            Some(ClusterView::Keys) => Subscription::Keys(inside.keys_query.get()),
            _ => Subscription::Etcd(inside.keys_query.get()),
        },
        ClusterView::Diagram if shows_store() => Subscription::Keys(inside.keys_query.get()),
        ClusterView::Diagram if shows_tab() && has_only_etcd.get() => Subscription::Raft,
        _ if inside.figures.get() > 0 || inside.objects_query.with(|query| query.selected.is_some()) => {
            with_store(inside.objects_query.get())
        }
        ClusterView::Diagram if shows_tab() => with_store(spotlight.shown.with(page::cluster::diagram_query)),
        _ => Subscription::Nothing,
    });
    Effect::new(move || inside.subscription.set(subscription.get()));
}
