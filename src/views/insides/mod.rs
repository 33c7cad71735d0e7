//! The inside of a component: a picture of its latest decision, and commands to try. It has the place of the diagram, or
//! is a figure in a note.

mod frame;
mod pictures;
mod profile;
mod slide;
mod suggestions;

use crate::base::{
    dom,
    layout::{Breakage, ClusterView, Layout, Pane, mark_page},
    lazy::LazyView,
    paint::{self, Painter},
};
use crate::link::world_link::InsidesFacet;
use leptos::prelude::*;
use protocol::decisions::{Decisions, Report, Target};
use protocol::{Fault, Part};
use slide::Slide;
use suggestions::Situation;
use wasm_bindgen::JsCast;
use wasm_split_helpers::wasm_split;
use web_sys::{Event, KeyboardEvent, MouseEvent};

#[wasm_split(insides, fallible)]
pub fn lazy_insides() -> LazyView {
    Ok(ViewFn::from(Insides))
}

/// The inside that has the place of the diagram.
#[component]
fn Insides() -> impl IntoView {
    let world = InsidesFacet::from_context();
    let layout: Layout = expect_context();
    mark_page("shows-inside");
    let host = NodeRef::<leptos::html::Div>::new();
    let slide = Slide::new(layout.inside, Pane::Cluster, host);
    let situation = Memo::new(move |_| Situation::read(world));

    let painter = Painter::default();
    Effect::new(move |_| {
        if let (Some(host), Some(target)) = (host.get(), layout.inside.get()) {
            let selection = slide.selection.get();
            let situation = situation.get();
            let nodes =
                slide.report.with(|report| frame::draw(&target, report.as_ref(), selection.as_deref(), situation));
            painter.paint(&host, nodes);
        }
    });
    Effect::new(move |_| {
        // The button that has opened it is hidden by now. A frame must not take the focus from the page around it.
        let page_has_focus = dom::document().is_some_and(|page| page.has_focus() == Ok(true));
        let is_on_stage =
            dom::document().is_some_and(|page| matches!(page.query_selector(".stage :focus"), Ok(Some(_))));
        if let Some(host) = host.get().filter(|_| page_has_focus && (is_on_stage || dom::nobody_has_focus())) {
            dom::focus_element(&host);
        }
    });

    let part = move || slide.report.with_untracked(|report| part_of(report.as_ref()?));
    let close = move || {
        let button = part().map(|part| format!(".diagram [data-component=\"{part}\"]"));
        layout.inside.set(None);
        dom::on_next_frame(move |_| {
            dom::focus_first(".diagram [tabindex='0']");
            button.iter().for_each(|button| dom::focus_first(button));
        });
    };
    let open_section = move |view| {
        layout.inside.set(None);
        layout.view.set(view);
        dom::on_next_frame(|_| dom::focus_first("#view-etcd"));
    };
    let impose = move |fault| {
        let Some(Report { target, process: Some(process), .. }) = slide.report.get_untracked() else { return };
        // Left to itself, the world would turn to a process that still runs.
        layout.inside.set(Some(Target { instance: Some(process.instance), ..target }));
        world.press_fault(&process.part, fault);
    };

    let click = move |event: MouseEvent| {
        let Some(action) = paint::pressed(event.target()) else { return };
        match action.split_once(' ').unwrap_or((&action, "")) {
            ("leave", _) => close(),
            ("enter", name) => layout.inside.set(Target::parse(name)),
            ("members", _) => open_section(ClusterView::Raft),
            ("keys", _) => open_section(ClusterView::Keys),
            ("try", command) => world.run(command.to_owned()),
            ("without", _) => {
                layout.pressed.set(layout.inside.get_untracked().map(|target| Breakage::Without(target.component)))
            }
            ("kill", _) => impose(Fault::Kill),
            ("stop", _) => impose(Fault::Stop),
            ("restart", _) => impose(Fault::Restart),
            ("resume", _) => impose(Fault::Resume),
            ("reconnect", _) => impose(Fault::Reconnect),
            ("details", _) => {
                world.inside.asks_log.set(true);
                world.selected.set(part());
            }
            _ => slide.press(&action),
        }
    };
    let choose = move |event: Event| slide.choose_instance(&event);
    let close_by_key = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            event.prevent_default();
            close();
        }
    };

    view! {
        <div class="insides" role="region" aria-label="Inside the component" tabindex="-1" node_ref=host on:click=click on:change=choose on:keydown=close_by_key></div>
    }
}

#[wasm_split(insides, fallible)]
pub fn lazy_inside_figures(body: NodeRef<leptos::html::Div>) -> LazyView {
    Ok(ViewFn::from(move || view! { <InsideFigures body /> }))
}

/// Fills the figures of insides in the body of a page.
#[component]
fn InsideFigures(body: NodeRef<leptos::html::Div>) -> impl IntoView {
    let mut mounted = Vec::new();
    Effect::new(move |_| {
        let Some(body) = body.get() else { return };
        mounted.clear();
        for place in dom::all(&body, "[data-inside]") {
            let target = place.get_attribute("data-inside").and_then(|address| Target::parse(&address));
            mounted.push(leptos::mount::mount_to(place.unchecked_into(), move || figure(target).into_any()));
        }
    });
}

fn figure(target: Option<Target>) -> impl IntoView {
    let host = NodeRef::<leptos::html::Div>::new();
    let target = RwSignal::new(target);
    let slide = Slide::new(target, Pane::Notes, host);

    let painter = Painter::default();
    Effect::new(move |_| {
        if let (Some(host), Some(target)) = (host.get(), target.get()) {
            let selection = slide.selection.get();
            let figure = slide
                .report
                .with(|report| frame::slide(&target, report.as_ref(), selection.as_deref(), frame::Place::Note));
            painter.paint(&host, vec![figure]);
        }
    });

    let click = move |event: MouseEvent| paint::pressed(event.target()).iter().for_each(|action| slide.press(action));
    let choose = move |event: Event| slide.choose_instance(&event);
    view! { <div class="in-figure" node_ref=host on:click=click on:change=choose></div> }
}

/// The part of the diagram that has the log and the faults of a report's component.
fn part_of(report: &Report) -> Option<Part> {
    match &report.decisions {
        Some(Decisions::Dns(names)) => names.servers.first().map(|pod| Part::pod(&pod.namespace, &pod.name)),
        _ => report.process.as_ref().map(|process| process.part.clone()),
    }
}
