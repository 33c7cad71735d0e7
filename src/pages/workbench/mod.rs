//! The workbench: notes, diagram and console side by side, or a single pane if the route or the screen requires it.

mod arranged;
mod cluster;
mod editor;
mod front;
mod lesson_picture;
mod panel;
mod room;
mod separator;
mod side_store;
mod status;

use crate::base::{
    dom,
    layout::{Arrangement, Layout, LayoutEvent, Pane, PaneTabs, PanelPlace, Piece, Stage},
    lazy::{InBackground, Lazy},
    router::{MAIN, Router},
};
use crate::link::{
    reading::{LabNeedsButtons, NoteDiscretion, OpenSteps, SuggestedLine},
    world_link::WorkbenchFacet,
};
use crate::pages::{
    banner::{Banners, NoticePlace},
    notes::NotesPane,
    routes::component_of,
};
use crate::views::{
    breakage::lazy_story_buttons,
    console::{Console, Explanations, PROMPT},
    diagram::Surface,
    files::lazy_transfers,
    hooks::in_next_frame,
    lending::{LentPanes, LentSlot},
    panel_frame::PanelSlot,
    scaling::UnansweredPress,
    task_bar::{TaskSlot, announce_tasks},
    timeline::Timeline,
};
use arranged::Arranged;
use cluster::ClusterPane;
use editor::Editor;
use front::{FrontHead, FrontTail};
use leptos::prelude::*;
use page::separator::Axis;
use panel::PanelHere;
use separator::{Separator, chosen_share, share};

#[component]
pub fn Workbench() -> impl IntoView {
    let layout: Layout = expect_context();
    let world = WorkbenchFacet::from_context();
    // Views in different panes share these.
    Surface::provide();
    provide_context(PanelSlot::default());
    provide_context(NoteDiscretion::default());
    provide_context(SuggestedLine::default());
    provide_context(OpenSteps::default());
    provide_context(LabNeedsButtons::default());
    provide_context(UnansweredPress::default());
    provide_context(Explanations::default());
    provide_context(LentPanes::default());

    let front_text = front::use_front_text();
    follow_address();
    room::follow(layout);

    announce_tasks();

    let Arranged(arranged) = Arranged::provide(layout);
    let is_split = Memo::new(move |_| layout.arrangement.get().is_split());

    view! {
        <Piece><Banners is_split=is_split.into() /></Piece>
        <main
            id=MAIN
            class=move || layout.kind.get().classes()
            tabindex="-1"
            data-arrangement=move || arranged.get().areas().name
            data-panel=move || world.shown.panel.read().as_ref().map(panel::name)
            data-has-task=layout.has_task
            style:--across=move || share(Axis::Across, layout).to_string()
            style:--down=move || share(Axis::Down, layout).to_string()
            data-sized=move || chosen_share(Axis::Down, layout).is_some()
        >
            <Piece><PaneTabs /></Piece>
            <Show when=move || !layout.shows(Pane::Notes) && !layout.is_front()>
                // Without the notes, there is no heading above those of the panes.
                <h1 class="visually-hidden">
                    {move || if layout.shows(Pane::Cluster) { Pane::Cluster } else { Pane::Console }.label()}
                </h1>
            </Show>
            <FrontHead text=front_text />
            <PanelHere place=PanelPlace::Front />
            <PaneFrame pane=Pane::Notes>
                <NoticePlace is_here=is_split.into() />
                <Piece><NotesPane component_of /></Piece>
                <Piece><Editor /></Piece>
                <PanelHere place=PanelPlace::BelowText />
            </PaneFrame>
            <div class="separator-slot" hidden=move || !arranged.get().is_split()>
                <Separator axis=Axis::Across label="Width of the notes" controls=Pane::Notes />
            </div>
            <Piece><Column /></Piece>
            <FrontTail text=front_text />
        </main>
    }
}

fn follow_address() {
    let router: Router = expect_context();
    let layout: Layout = expect_context();
    let stage: Stage = expect_context();

    // The front page and the etcd page scroll in the same element.
    let to_top = |_: &_, _: Option<&_>, _| document().get_element_by_id(MAIN).inspect(|main| main.set_scroll_top(0));
    Effect::watch(move || router.route.get(), to_top, false);

    // The link that skips to the console works in any pane.
    Effect::new(move || {
        if stage.is_built() && router.fragment.get() == PROMPT {
            layout.reveal(Pane::Console);
            // The browser has already moved the focus, unless the console was hidden.
            if document().active_element().is_none_or(|focused| focused.id() != PROMPT) {
                in_next_frame(|| dom::focus(PROMPT));
            }
        }
    });
}

/// All that belongs to the cluster. The grid of the workbench places its children.
#[component]
fn Column() -> impl IntoView {
    let layout: Layout = expect_context();
    let world = WorkbenchFacet::from_context();
    let Arranged(arranged) = expect_context();

    // The panes stay in place while a note is loading.
    let is_about_another_cluster = move || world.is_decided.get() && !world.has_prompt.get();
    let has_separator = move || match arranged.get() {
        Arrangement::Front => layout.is_etcd(),
        other => matches!(other, Arrangement::Split | Arrangement::FigureConsole),
    };
    let has_no_picture = cluster::use_has_no_picture();

    view! {
        <div
            class="column"
            class:without-cluster=is_about_another_cluster
            hidden=move || arranged.get().areas().panes == [Pane::Notes]
        >
            <Show when=move || arranged.get().is_stack()>
                <button
                    type="button"
                    class="icon-button close-stack"
                    aria-label="Close cluster and console"
                    on:click=move |_| layout.send(LayoutEvent::StackClosed)
                >
                    "✕"
                </button>
            </Show>
            <PaneFrame pane=Pane::Cluster class:no-picture=has_no_picture>
                <Piece><ClusterPane /></Piece>
            </PaneFrame>
            <div class="separator-slot" hidden=move || !has_separator()>
                <Separator axis=Axis::Down label="Height of the diagram" controls=Pane::Cluster />
            </div>
            <TaskSlot
                has_place=Signal::derive(move || arranged.get().areas().has_task)
                has_text=Signal::derive(move || arranged.get().shows(Pane::Notes))
            />
            <PanelHere place=PanelPlace::Reserved />
            <PaneFrame pane=Pane::Console>
                <Show when=move || layout.is(Arrangement::Teach)>
                    <Lazy view=lazy_story_buttons fallback=|| () />
                </Show>
                <PanelHere place=PanelPlace::WithConsole />
                <Piece>
                    <Console><InBackground view=lazy_transfers /></Console>
                </Piece>
                <Show when=move || layout.is(Arrangement::SplitConsole)>
                    <Timeline />
                </Show>
            </PaneFrame>
        </div>
    }
}

/// The element of a pane, which is the panel of a tab on a narrow screen.
#[component]
fn PaneFrame(pane: Pane, children: Children) -> impl IntoView {
    let layout: Layout = expect_context();
    let Arranged(arranged) = expect_context();

    view! {
        <div
            class=format!("pane {}", pane.id())
            id=pane.id()
            role=move || layout.has_tabs().then_some("tabpanel")
            aria-labelledby=move || layout.has_tabs().then(|| format!("tab-{}", pane.id()))
            hidden=move || !arranged.get().shows(pane)
        >
            <LentSlot pane />
            {children()}
        </div>
    }
}
