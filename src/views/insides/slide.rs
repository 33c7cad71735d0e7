//! The title, the picture and the sentence of an inside.

use super::state::Inside;
use crate::base::{
    layout::{Layout, Pane},
    paint::{html_image, image, use_painter},
};
use crate::link::world_link::InsidesFacet;
use leptos::{either::Either, html, prelude::*};
use picture::insides::slide::{self, Body, Pager, Sentence};
use picture::insides::{Action, profile::profile, split_at_names};
use protocol::decisions::Component;
use web_sys::MouseEvent;

/// One decision of a component, drawn and told.
#[component]
pub fn Slide(
    inside: Inside,
    #[prop(into)] component: Signal<Component>,
    /// A figure is no section of its note, and does not announce its sentence.
    #[prop(optional)]
    is_figure: bool,
    /// More buttons beside the title.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView {
    let root = NodeRef::<html::Div>::new();
    let slide =
        Memo::new(move |_| slide::Slide::new(inside.report.read().as_ref(), inside.selection.read().as_deref()));
    let pager = Memo::new(move |_| slide.read().pager.clone());
    let sentence = Memo::new(move |_| slide.read().sentence.clone());
    let absence = Memo::new(move |_| match &slide.read().body {
        Body::Absent(reason) => Some(reason.clone()),
        Body::Drawn { .. } => None,
    });

    let words = view! {
        <strong translate="no">{move || profile(component.get()).name}</strong>
        <span>{move || format!(" {}", profile(component.get()).job)}</span>
    };
    let title = match is_figure {
        true => Either::Left(view! { <p class="in-title">{words}</p> }),
        false => Either::Right(view! { <h2 class="in-title">{words}</h2> }),
    };

    let save = move |_| {
        if let Some(root) = root.get_untracked() {
            html_image::save(&root, || {});
        }
    };

    view! {
        <div class=move || format!("in-slide {}", profile(component.get()).family.class()) node_ref=root>
            <div class="in-head">
                {title}
                {children.map(|children| children())}
                <Instances inside component />
                {move || slide.read().age.clone().map(|age| view! { <span class="in-age">{age}</span> })}
                <Show when=move || pager.read().is_some()>
                    <Pages inside pager=Signal::derive(move || pager.get().unwrap_or_default()) />
                </Show>
                <Show when=move || absence.read().is_none()>
                    <button
                        type="button"
                        class="icon-button in-save"
                        aria-label="Save as image"
                        title="Save as image"
                        on:click=save
                    >
                        <svg viewBox="0 0 20 20" aria-hidden="true"><path d=image::ICON /></svg>
                    </button>
                </Show>
            </div>
            <Show
                when=move || absence.read().is_none()
                fallback=move || view! { <p class="in-empty">{move || absence.get()}</p> }
            >
                <Picture inside slide />
            </Show>
            <Show when=move || sentence.read().is_some()>
                <Caption sentence=Signal::derive(move || sentence.get().unwrap_or_default()) is_status=!is_figure />
            </Show>
        </div>
    }
}

#[component]
fn Picture(inside: Inside, slide: Memo<slide::Slide>) -> impl IntoView {
    let world = InsidesFacet::from_context();
    let layout: Layout = expect_context();

    let host = NodeRef::<html::Div>::new();
    let painted = use_painter(host, move || match &slide.read().body {
        Body::Drawn { picture, .. } => Some(vec![picture.clone()]),
        Body::Absent(_) => None,
    });

    let press = move |event: MouseEvent| match painted.pressed(&event) {
        Some(Action::Select(id)) => inside.selection.set(Some(id)),
        Some(Action::Run(command)) => {
            layout.reveal(Pane::Console);
            world.run(command);
        }
        None => {}
    };

    view! {
        <div
            class="in-body"
            class:in-down=move || matches!(slide.read().body, Body::Drawn { is_down: true, .. })
            translate="no"
            tabindex="0"
            role="group"
            aria-label="Its decision"
            node_ref=host
            on:click=press
        ></div>
    }
}

#[component]
fn Caption(sentence: Signal<Sentence>, is_status: bool) -> impl IntoView {
    let piece = |(text, is_name): (String, bool)| view! { <span class:in-word=is_name>{text}</span> };

    view! {
        <p class="in-sentence" class:in-bad=move || sentence.read().is_trouble role=is_status.then_some("status")>
            {move || split_at_names(&sentence.read().text).into_iter().map(piece).collect_view()}
        </p>
    }
}

/// The menu of the nodes or members that run the component, if there are several.
#[component]
fn Instances(inside: Inside, component: Signal<Component>) -> impl IntoView {
    let names =
        Memo::new(move |_| inside.report.read().as_ref().map_or_else(Vec::new, |report| report.instances.clone()));
    let current = Memo::new(move |_| Some(inside.report.read().as_ref()?.process.as_ref()?.instance.clone()));

    let option = move |name: String| {
        let text = name.clone();
        let is_current = Memo::new(move |_| current.read().as_ref() == Some(&name));
        // A saved image only has the attribute, and a menu that you have used only follows the property.
        view! { <option selected=is_current prop:selected=is_current>{text}</option> }
    };

    view! {
        <Show when=move || { current.read().is_some() && names.read().len() > 1 }>
            <select
                aria-label=move || if component.get() == Component::Etcd { "Member" } else { "Node" }
                on:change=move |event| inside.choose_instance(event_target_value(&event))
            >
                <For each=move || names.get() key=String::clone children=option />
            </select>
        </Show>
    }
}

/// The buttons for the previous and the next decision.
#[component]
fn Pages(inside: Inside, pager: Signal<Pager>) -> impl IntoView {
    let step = move |sign: &'static str, label: &'static str, id: fn(Pager) -> Option<String>| {
        let select = move |_| {
            if let Some(id) = id(pager.get_untracked()) {
                inside.selection.set(Some(id));
            }
        };
        view! {
            <button
                type="button"
                class="icon-button"
                aria-label=move || format!("{label} {}", pager.read().noun)
                aria-disabled=move || id(pager.get()).is_none().to_string()
                on:click=select
            >
                {sign}
            </button>
        }
    };

    view! {
        <div class="in-pager">
            {step("‹", "Previous", |pager| pager.previous)}
            <span>{move || pager.get().position}</span>
            {step("›", "Next", |pager| pager.next)}
        </div>
    }
}
