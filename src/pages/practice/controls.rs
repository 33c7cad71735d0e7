//! What a lab and an incident do outside the task bar.

use crate::base::button::{Button, refused_if};
use crate::base::dom;
use leptos::prelude::*;
use page::exercise::Status;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};

/// The rare actions.
#[component]
pub fn Controls(
    #[prop(into)] status: Signal<Status>,
    /// Whether the next press gives up the work so far.
    #[prop(optional, into)]
    is_confirming: Signal<bool>,
    /// `None` if the exercise cannot be left.
    leave_label: Option<&'static str>,
    #[prop(into)] on_start_over: Callback<()>,
    #[prop(into)] on_leave: Callback<()>,
) -> impl IntoView {
    let warning = move || is_confirming.get().then_some("You start again. This attempt stays in Your clusters.");
    let leave = |label| view! { <button type="button" class="button plain" on:click=move |_| on_leave.run(())>{label}</button> };

    view! {
        <div class="actions lab-controls" hidden=move || status.get() == Status::Closed>
            <Button
                classes="button plain"
                refused=refused_if(move || status.get() == Status::Preparing, "The cluster is still being prepared.")
                on_press=move |_| on_start_over.run(())
            >
                {move || if is_confirming.get() { "Yes, give it up" } else { "Start over" }}
            </Button>
            {leave_label.map(leave)}
            <p role="alert">{warning}</p>
        </div>
    }
}

/// Follows the link to the next page that ends an explanation, so that the bar and the text never disagree.
pub fn go_on_from(explanation: &Element) {
    if let Some(link) = dom::query(explanation, "a.signpost:last-of-type, a.button.primary") {
        link.unchecked_into::<HtmlElement>().click();
    }
}
