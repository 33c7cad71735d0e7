//! The cluster's pane: its views, and what they share.

use super::front::Poster;
use super::lesson_picture::PictureSwitch;
use super::panel::PanelHere;
use super::side_store::follow_calls;
use super::status::{Announcer, Starting};
use crate::base::shown::{Closeup, Panel, Selection, ShownEvent};
use crate::base::{
    layout::{Arrangement, ClusterView, Layout, Pane, PanelPlace, Piece, Tab, TabList, mark_page},
    lazy::{Lazy, use_downloads},
    route::Route,
    router::{Parameter, Router},
};
use crate::link::world_link::WorkbenchFacet;
use crate::views::{
    breakage::lazy_story,
    diagram::lazy_diagram,
    etcd_view::{lazy_all_keys, lazy_decoded, lazy_etcd_view, lazy_members_diagram, lazy_raft_tables},
    insides::{lazy_insides, lazy_lesson_inside},
    mechanism::lazy_mechanism,
    new_cluster::NewClusterButton,
    objects::lazy_objects,
    panel::{lazy_details, lazy_log, lazy_yaml},
    player::{Players, lazy_presenter},
    share::ShareButton,
    story::lazy_follow,
    timeline::Timeline,
};
use leptos::prelude::*;
use leptos_use_media_query::use_media_query;
use lesson::spotlight::View;
use page::{shown::Shown, viewpoint::Viewpoint};
use protocol::Subscription;
use protocol::decisions::Component;
use std::sync::Arc;

const DIAGRAM: Tab<ClusterView> = Tab { value: ClusterView::Diagram, panel: "view-diagram", label: "Diagram" };
const OBJECTS: Tab<ClusterView> = Tab { value: ClusterView::Objects, panel: "view-objects", label: "Objects" };
const ETCD: Tab<ClusterView> = Tab { value: ClusterView::Raft, panel: "view-etcd", label: "etcd" };
pub const FILES: Tab<ClusterView> = Tab { value: ClusterView::Files, panel: "view-files", label: "Files" };

/// The views of the cluster, with the timeline below them.
#[component]
pub fn ClusterPane() -> impl IntoView {
    let world = WorkbenchFacet::from_context();
    let layout: Layout = expect_context();
    let router: Router = expect_context();

    // An embedded page can show a single view as a figure, and even one half of the view of etcd.
    let requested = router.parameter(Parameter::View).filter(|_| router.embedded);
    let has_inside = router.embedded && layout.shown.inside.with_untracked(Option::is_some);
    let figure = requested.as_deref().and_then(ClusterView::named).or(has_inside.then_some(ClusterView::Diagram));
    let half = figure.filter(|view| view.tab() == ClusterView::Raft && requested.as_deref() != Some("etcd"));

    Effect::new(move || {
        if world.shown.closeup.read().is_some() {
            layout.reveal(Pane::Cluster);
        }
    });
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
    let is_low = use_media_query("(max-height: 740px)");
    let follow = move |story: Arc<protocol::Story>| view! { <Lazy view=move || lazy_follow(story.clone()) /> };

    view! {
        <section
            class="cluster"
            class:single-view=figure.is_some()
            class:shows-diagram=move || layout.shown.view.get() == ClusterView::Diagram
            class:of-lesson=move || world.shown.cast.read().is_some() && world.shown.with(Shown::has_excerpt)
            class:has-nodes=has_nodes
            class:presented=is_presented
            class:no-tabs=move || layout.hides(|tools| tools.tabs) && !world.shown.with(Shown::is_whole)
            class:no-timeline=move || layout.hides(|tools| tools.timeline)
            class:is-low=move || is_low.get() || layout.kind.get().is_lab()
            aria-label="Cluster"
        >
            <div class="pane-bar">
                <h2 class="pane-title">"Cluster"</h2>
                <ViewTabs />
                <Show when=move || router.embedded>
                    <NewClusterButton />
                    <ShareButton />
                </Show>
            </div>
            <div class="stage">
                <Piece><Views half /><Closeups /></Piece>
                <Piece><Poster /></Piece>
                <Piece><Starting /><Announcer /></Piece>
            </div>
            <Show when=move || figure.is_none()><PictureSwitch /></Show>
            {move || world.shown.followed.get().map(follow)}
            <Show when=move || layout.shown.story.with(Option::is_some)>
                <Lazy view=lazy_story fallback=|| () />
            </Show>
            <PanelHere place=PanelPlace::BelowPicture />
            <Presenter />
            // Without this pane, the timeline is below the console.
            <Show when=move || !layout.is(Arrangement::SplitConsole)>
                <Timeline />
            </Show>
        </section>
    }
}

/// Whether the lesson gives the room of the picture to the console below it.
pub fn use_has_no_picture() -> Memo<bool> {
    let subject = WorkbenchFacet::from_context().shown.subject;
    let layout: Layout = expect_context();

    Memo::new(move |_| {
        let is_above_console = layout.shows(Pane::Console) && !layout.is(Arrangement::Teach);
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
        let shows_only_cluster = layout.is(Arrangement::Teach) || router.route.get() == Route::Cluster;
        // An earlier address can name a story.
        let is_back_at_story = router.has_returned.get() && router.parameter(page::query::Parameter::Story).is_some();
        is_linked || is_back_at_story || shows_only_cluster || players.top().is_some()
    });

    view! { <OnceShown shown=is_needed><Lazy view=lazy_presenter fallback=|| () /></OnceShown> }
}

#[component]
fn ViewTabs() -> impl IntoView {
    let world = WorkbenchFacet::from_context();
    let layout: Layout = expect_context();

    // The Playground has the files in a pane of their own.
    let tabs = Signal::derive(move || match layout.is_playground() {
        true => vec![DIAGRAM, OBJECTS, ETCD],
        false => vec![DIAGRAM, OBJECTS, ETCD, FILES],
    });
    Effect::new(move || {
        if layout.is_playground() && layout.shown.view.get() == ClusterView::Files {
            world.shown.send(ShownEvent::ViewChosen(ClusterView::Objects));
        }
    });
    let chosen = Signal::derive(move || layout.shown.view.get().tab());
    let on_choose = Callback::new(move |view: ClusterView| {
        let opens_keys = view == ClusterView::Raft && world.has_kubernetes();
        world.shown.send(ShownEvent::ViewChosen(if opens_keys { ClusterView::Keys } else { view }));
    });

    view! { <div class="views"><TabList label="Cluster views" tabs chosen on_choose /></div> }
}

/// The panels of the tabs.
#[component]
fn Views(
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

    let is_chosen = move |view| layout.shown.view.get().tab() == view && world.shown.closeup.read().is_none();
    let shows_pane = Signal::derive(move || layout.shows(Pane::Cluster));
    let subject = world.shown.subject;
    let has_mechanism = Memo::new(move |_| subject.with(page::mechanism::query).is_some());
    let lesson_inside = Memo::new(move |_| match &subject.read().view {
        Some(View::Inside(target)) => Some(target.clone()),
        _ => None,
    });
    let has_no_picture = use_has_no_picture();
    let is_replaced =
        Signal::derive(move || has_mechanism.get() || lesson_inside.read().is_some() || has_no_picture.get());
    subscribe_to_visible_view(half, has_only_etcd, is_replaced);

    let has_diagram = move || is_chosen(ClusterView::Diagram) && !is_replaced.get();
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

/// What has the place of the views. A drawing comes as the subject, like that of a lesson.
#[component]
fn Closeups() -> impl IntoView {
    let shown = WorkbenchFacet::from_context().shown;
    let is_open = move |closeup: Closeup| move || shown.closeup.read().as_ref() == Some(&closeup);
    let decoded = Memo::new(move |_| match shown.closeup.get() {
        Some(Closeup::Decoded(version)) => Some(version),
        _ => None,
    });

    view! {
        <Show when=move || shown.inside.read().is_some()><Lazy view=lazy_insides /></Show>
        <Show when=is_open(Closeup::Details)><Lazy view=lazy_details /></Show>
        <Show when=is_open(Closeup::Log)><Lazy view=lazy_log /></Show>
        <Show when=is_open(Closeup::Yaml)><Lazy view=lazy_yaml /></Show>
        {move || decoded.get().map(|version| view! { <Lazy view=move || lazy_decoded(version.clone()) /> })}
        <Show when=is_open(Closeup::Keys)><Lazy view=lazy_all_keys /></Show>
        <Show when=is_open(Closeup::Raft)><Lazy view=lazy_raft_tables /></Show>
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
    let (inside, shown) = (world.inside, world.shown);
    let layout: Layout = expect_context();

    let subscription = Memo::new(move |_| {
        let closeup = shown.closeup.get().filter(|_| layout.shows(Pane::Cluster));
        let view =
            Some(shown.view.get()).filter(|_| layout.shows(Pane::Cluster) && closeup.is_none() && !is_replaced.get());
        let is_etcd = view.is_some_and(|view| view.tab() == ClusterView::Raft);

        let needs_raft = is_etcd && half != Some(ClusterView::Keys)
            || closeup == Some(Closeup::Raft)
            || view == Some(ClusterView::Diagram) && has_only_etcd.get();
        let needs_keys = is_etcd
            || closeup == Some(Closeup::Keys)
            || matches!(&closeup, Some(Closeup::Inside(target)) if target.component == Component::Etcd)
            || matches!(
                shown.panel.get(),
                Some(Panel::Store | Panel::Selection(Selection::Key(_) | Selection::Entry(_)))
            );
        let names_objects = inside.figures.get() > 0 || inside.objects_query.read().selected.is_some();

        let objects = if view == Some(ClusterView::Objects) || names_objects {
            Some(inside.objects_query.get())
        } else if view == Some(ClusterView::Diagram) {
            Some(shown.subject.with(page::cluster::diagram_query))
        } else {
            None
        };

        match (needs_raft, objects, needs_keys.then(|| inside.keys_query.get())) {
            (true, Some(objects), keys) if names_objects => {
                Subscription::ObjectsAndEtcd(objects, keys.unwrap_or_default())
            }
            (true, _, Some(keys)) => Subscription::Etcd(keys),
            (true, _, None) => Subscription::Raft,
            (_, Some(objects), Some(keys)) => Subscription::ObjectsAndKeys(objects, keys),
            (_, Some(objects), None) => Subscription::Objects(objects),
            (_, None, Some(keys)) => Subscription::Keys(keys),
            (_, None, None) => Subscription::Nothing,
        }
    });
    Effect::new(move || inside.subscription.set(subscription.get()));
}
