//! The workbench: notes, diagram and console side by side, or a single pane if the route or the screen requires it.

mod cluster;
mod editor;
mod front;
mod lesson_picture;
mod panel;
mod room;
mod separator;
mod side_store;
mod status;

use crate::base::shown::Panel;
use crate::base::{
    dom,
    layout::{Layout, Pane, PaneTabs, PanelPlace, Piece, Purpose, Stage},
    lazy::{InBackground, Lazy},
    router::{MAIN, Router},
};
use crate::link::{
    reading::{NoteDiscretion, OpenSteps, SuggestedLine},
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
    files::{Hub, lazy_transfers},
    hooks::in_next_frame,
    lending::{LentPanes, LentSlot},
    panel_frame::PanelSlot,
    task_bar::{TaskPlace, TaskSlot},
    timeline::Timeline,
};
use cluster::ClusterPane;
use editor::Editor;
use front::{FrontHead, FrontTail};
use leptos::prelude::*;
use leptos_use_media_query::use_media_query;
use page::{separator::Axis, shown::Shown};
use panel::PanelHere;
use separator::{Separator, chosen_share, share};

#[component]
pub fn Workbench() -> impl IntoView {
    let layout: Layout = expect_context();
    let world = WorkbenchFacet::from_context();
    // Views in different panes share these.
    Surface::provide();
    Hub::provide();
    provide_context(PanelSlot::default());
    provide_context(NoteDiscretion::default());
    provide_context(SuggestedLine::default());
    provide_context(OpenSteps::default());
    provide_context(Explanations::default());
    provide_context(LentPanes::default());

    let front_text = front::use_front_text();
    follow_address();
    room::follow(layout);

    let task: TaskPlace = expect_context();
    let task_title = Memo::new(move |_| task.title().replace('`', ""));

    let is_low = use_media_query("(max-height: 740px)");
    let teaches = move || layout.is_for(Purpose::Teach);
    let is_split = Memo::new(move |_| layout.is_split());
    // The panes stay in place while a note is loading.
    let is_about_another_cluster = move || world.is_decided.get() && !world.has_prompt.get();

    view! {
        <Piece><Banners is_split=is_split.into() /></Piece>
        <main
            id=MAIN
            class="workbench"
            tabindex="-1"
            class:front=move || layout.is_front()
            class:etcd-page=move || layout.is_etcd()
            class:wide=move || layout.is_wide()
            class:playground=move || layout.is_playground()
            class:without-cluster=is_about_another_cluster
            class:has-panel=move || world.shown.panel.with(Option::is_some)
            class:has-store=move || world.shown.panel.get() == Some(Panel::Store)
            class:telling=move || world.shown.panel.get() == Some(Panel::Story)
            class:has-reserve=move || layout.place_of_panel() == Some(PanelPlace::Reserved)
            class:split=is_split
            class:teach=teaches
            class:practice=move || layout.is_for(Purpose::Practice)
            class:in-lab=move || layout.is_lab()
            class:low-picture=move || is_low.get() || layout.is_lab()
            class:essay=move || layout.is_essay()
            class:architecture=move || layout.is_architecture()
            class:has-task=layout.has_task
            class:lesson=move || layout.is_lesson()
            class:answering=move || layout.is_answering()
            class:no-tabs=move || layout.hides(|tools| tools.tabs) && !world.shown.with(Shown::is_whole)
            class:no-timeline=move || layout.hides(|tools| tools.timeline)
            class:more-below=move || layout.has_more_below()
            class:width-chosen=move || chosen_share(Axis::Across, layout).is_some()
            class:height-chosen=move || chosen_share(Axis::Down, layout).is_some()
            data-room=move || room::name(layout.room().emphasis())
            style:--across=move || format!("{}%", share(Axis::Across, layout))
            style:--down=move || format!("{}{}", share(Axis::Down, layout), if layout.is_etcd() { "dvh" } else { "%" })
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
            <div class="separator-slot" hidden=move || !is_split.get()>
                <Separator axis=Axis::Across label="Width of the notes" controls=Pane::Notes />
            </div>
            <Piece><Column /></Piece>
            <FrontTail text=front_text />
            // A new card comes with its title, which a screen reader would not announce there.
            <p class="visually-hidden" aria-live="polite">{task_title}</p>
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
            in_next_frame(|| dom::focus(PROMPT));
        }
    });
}

/// The cluster above the console.
#[component]
fn Column() -> impl IntoView {
    let layout: Layout = expect_context();
    let has_panes = move || layout.shows(Pane::Cluster) || layout.shows(Pane::Console);
    let shows_both = move || layout.shows(Pane::Cluster) && layout.shows(Pane::Console);
    let has_no_picture = cluster::use_has_no_picture();

    view! {
        <div class="column" hidden=move || !has_panes()>
            <Show when=move || layout.has_more_below()>
                <button
                    type="button"
                    class="icon-button close-below"
                    aria-label="Close cluster and console"
                    on:click=move |_| layout.below.set(false)
                >
                    "✕"
                </button>
            </Show>
            <PaneFrame pane=Pane::Cluster class:no-picture=has_no_picture class:alone=move || !shows_both()>
                <Piece><ClusterPane /></Piece>
            </PaneFrame>
            <div class="separator-slot" hidden=move || !shows_both() || layout.is_for(Purpose::Teach)>
                <Separator axis=Axis::Down label="Height of the diagram" controls=Pane::Cluster />
            </div>
            <TaskSlot />
            <PanelHere place=PanelPlace::Reserved />
            <PaneFrame pane=Pane::Console>
                <Show when=move || layout.is_for(Purpose::Teach)>
                    <Lazy view=lazy_story_buttons fallback=|| () />
                </Show>
                <PanelHere place=PanelPlace::WithConsole />
                <Piece>
                    <Console><InBackground view=lazy_transfers /></Console>
                </Piece>
                <Show when=move || layout.is_practice()>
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

    view! {
        <div
            class=format!("pane {}", pane.id())
            id=pane.id()
            role=move || layout.has_tabs().then_some("tabpanel")
            aria-labelledby=move || layout.has_tabs().then(|| format!("tab-{}", pane.id()))
            hidden=move || !layout.shows(pane)
        >
            <LentSlot pane />
            {children()}
        </div>
    }
}
