//! The buttons, switches and sliders of a scene. They have the markup of those in `lesson::scene::html`.

use super::link::SceneLink;
use crate::base::button::Button;
use crate::base::flow::FlowLink;
use leptos::{either::EitherOf4, prelude::*};
use lesson::scene::{Choice, Control, ControlKind};
use page::scene::Event;
use web_sys::HtmlInputElement;

#[component]
pub fn Controls(link: SceneLink) -> impl IntoView {
    let has_failed = link.select(|stage| stage.failure().is_some());
    let controls = link.peek(|stage| stage.scene.controls.clone()).into_iter().enumerate();

    let controls = controls.map(|(index, control)| {
        let position = link.select(move |stage| stage.positions[index]);
        let choose = Callback::new(move |position| link.send(Event::Choose(Choice { control: index, position })));

        match control.kind {
            ControlKind::Button => EitherOf4::A(view! {
                <Button on_press=move |_| choose.run(0)>{control.label}</Button>
            }),
            ControlKind::Switch => EitherOf4::B(view! {
                <Button
                    classes="button scene-switch"
                    on_press=move |_| choose.run(1 - position.get_untracked())
                    attr:role="switch"
                    attr:aria-checked=move || (position.get() == 1).to_string()
                >
                    {control.label}
                </Button>
            }),
            ControlKind::Slider if control.has_names() => EitherOf4::C(view! { <Names control position choose /> }),
            ControlKind::Slider => EitherOf4::D(view! { <Slider control position choose /> }),
        }
    });

    view! { <fieldset class="scene-controls" aria-label="Controls" disabled=has_failed>{controls.collect_view()}</fieldset> }
}

#[component]
fn Names(control: Control, position: Memo<usize>, choose: Callback<usize>) -> impl IntoView {
    let buttons = control.positions.into_iter().enumerate().map(|(index, name)| {
        let is_chosen = move || (position.get() == index).to_string();
        view! { <button type="button" aria-pressed=is_chosen on:click=move |_| choose.run(index)>{name.value}</button> }
    });
    let label = control.label.clone();

    view! { <div class="scene-slider scene-names" role="toolbar" data-one-stop="" aria-label=label><span>{control.label}</span>{buttons.collect_view()}</div> }
}

/// Its value follows the thumb at once, but its commands only run when you let go.
#[component]
fn Slider(control: Control, position: Memo<usize>, choose: Callback<usize>) -> impl IntoView {
    let values: Vec<String> = control.positions.into_iter().map(|position| position.value).collect();
    let last = values.len() - 1;

    let dragged = RwSignal::new(None);
    let value = Memo::new(move |_| values[dragged.get().unwrap_or(position.get())].clone());
    let thumb = move |event| (event_target::<HtmlInputElement>(&event).value_as_number() as usize).min(last);

    view! {
        <label class="scene-slider">
            <span>{control.label}</span>
            <input
                type="range"
                max=last
                prop:value=move || position.get().to_string()
                aria-valuetext=value
                on:input=move |event| dragged.set(Some(thumb(event)))
                on:change=move |event| {
                    choose.run(thumb(event));
                    dragged.set(None);
                }
            />
            <b aria-hidden="true">{value}</b>
        </label>
    }
}
