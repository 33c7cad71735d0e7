//! The inside of a component, in the place of the diagram: a picture of its latest decision, and commands to try.

mod frame;
mod pictures;
mod profile;
mod suggestions;

use crate::base::{
    dom, inside,
    layout::{Layout, Pane, mark_page},
    paint::{self, Painter},
    reactive::{Effect, Memo, RwSignal, on},
};
use crate::link::world_link::InsidesFacet;
use leptos::prelude::*;
use protocol::decisions::{Decisions, Report, Target};
use protocol::timeline::{DEPLOYMENT, NAMESPACE};
use protocol::{Fault, Part};
use wasm_bindgen::JsValue;
use web_sys::{Event, KeyboardEvent, MouseEvent};

#[component]
pub fn Insides() -> impl IntoView {
    let world = InsidesFacet::from_context();
    let has_web = Memo::new(move |_| {
        world
            .kubernetes
            .with(|known| known.pods.iter().any(|pod| pod.namespace == NAMESPACE && pod.workload == DEPLOYMENT))
    });
    let layout: Layout = expect_context();
    mark_page("shows-inside");
    let host = NodeRef::<leptos::html::Section>::new();
    let report = Memo::new(move |_| {
        let target = layout.inside.get()?;
        world.inside.decisions.with(|packed| packed.as_ref()?.open()).filter(|report| report.target == target)
    });

    // The decision that you have selected, until the component makes another.
    let selection = RwSignal::new(None::<String>);
    let latest = Memo::new(move |_| report.with(|report| pictures::draw(report.as_ref()?, None)?.shown));
    Effect::new(move |_| latest.with(|_| selection.set(None)));

    let painter = Painter::default();
    Effect::new(move |_| {
        if let (Some(host), Some(target)) = (host.get(), layout.inside.get()) {
            let suggestions = match world.lab.with(Option::is_some) {
                true => Vec::new(),
                false => report
                    .with(|report| report.iter().flat_map(|it| suggestions::commands(it, has_web.get())).collect()),
            };
            let selection = selection.get();
            let nodes = report.with(|report| frame::draw(&target, report.as_ref(), selection.as_deref(), &suggestions));
            painter.paint(&host, nodes);
        }
    });
    Effect::new(move |_| {
        // The button that has opened it is hidden by now. A frame must not take the focus from the page around it.
        let page_has_focus = dom::document().is_some_and(|page| page.has_focus() == Ok(true));
        let is_on_diagram =
            dom::document().is_some_and(|page| matches!(page.query_selector(".diagram :focus"), Ok(Some(_))));
        if let Some(host) = host.get().filter(|_| page_has_focus && (is_on_diagram || dom::nobody_has_focus())) {
            dom::focus_element(&host);
        }
    });

    let part = move || report.with_untracked(|report| part_of(report.as_ref()?));
    let close = move || {
        let button = part().map(|part| format!(".diagram [data-component=\"{part}\"]"));
        layout.inside.set(None);
        dom::on_next_frame(move |_| {
            dom::focus_first(".diagram [tabindex='0']");
            button.iter().for_each(|button| dom::focus_first(button));
        });
    };
    let impose = move |fault| {
        let Some(Report { target, process: Some(process), .. }) = report.get_untracked() else { return };
        // Left to itself, the world would turn to a process that still runs.
        layout.inside.set(Some(Target { instance: Some(process.instance), ..target }));
        world.fault(&process.part, fault);
    };

    let click = move |event: MouseEvent| {
        let Some(action) = paint::pressed(event.target()) else { return };
        match action.split_once(' ').unwrap_or((&action, "")) {
            ("leave", _) => close(),
            ("enter", name) => layout.inside.set(inside::parse(name)),
            ("select", id) => selection.set(Some(id.to_owned())),
            ("try", command) => world.run(command.to_owned()),
            ("read", command) => {
                layout.reveal(Pane::Console);
                world.run(command.to_owned());
            }
            ("stop", _) => impose(Fault::Stop),
            ("restart", _) => impose(Fault::Restart),
            ("pause", _) => impose(Fault::Pause),
            ("resume", _) => impose(Fault::Resume),
            ("details", _) => world.selected.set(part()),
            ("save", _) => {
                if let Some(slide) = host.get_untracked().and_then(|host| dom::query(&host, ".in-slide")) {
                    paint::html_image::save(&slide, || {});
                }
            }
            _ => {}
        }
    };
    let choose_instance = move |event: Event| {
        let value = event.target().and_then(|select| js_sys::Reflect::get(&select, &"value".into()).ok());
        let instance = value.as_ref().and_then(JsValue::as_string);
        layout.inside.set(layout.inside.get_untracked().map(|target| Target { instance, ..target }));
    };
    let close_by_key = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            event.prevent_default();
            close();
        }
    };

    view! {
        <section class="insides" aria-label="Inside the component" tabindex="-1" node_ref=host on:click=on(click) on:change=on(choose_instance) on:keydown=on(close_by_key)></section>
    }
}

/// The part of the diagram that has the log and the faults of a report's component.
fn part_of(report: &Report) -> Option<Part> {
    match &report.decisions {
        Some(Decisions::Dns(names)) => names.servers.first().map(|pod| Part::pod(&pod.namespace, &pod.name)),
        _ => report.process.as_ref().map(|process| process.part.clone()),
    }
}
