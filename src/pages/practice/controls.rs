//! The buttons with which you start, check and leave a lab or an incident.

use crate::base::layout::{Invitation, Layout};
use leptos::prelude::*;
use page::exercise::Status;
use std::sync::Arc;

/// None of them is ever disabled, because that would lose the focus. The flow ignores what it cannot do.
#[component]
pub fn Controls(
    #[prop(into)] status: Signal<Status>,
    /// Shown in place of the cluster until the exercise is started.
    invitation: &'static str,
    #[prop(into)] start_label: Signal<&'static str>,
    /// `None` if the exercise cannot be left.
    leave_label: Option<&'static str>,
    /// Whether a check is the next thing to do.
    #[prop(into)]
    suggests_check: Signal<bool>,
    #[prop(optional)] check_button: NodeRef<leptos::html::Button>,
    #[prop(into)] on_check: Callback<()>,
    #[prop(into)] on_start: Callback<()>,
    #[prop(into)] on_leave: Callback<()>,
) -> impl IntoView {
    let layout: Layout = expect_context();
    let is_closed = move || status.get() == Status::Closed;
    Effect::new(move || {
        let accept = Arc::new(move || _ = on_start.try_run(()));
        layout.invite(is_closed().then(|| Invitation { text: invitation.to_owned(), accept }));
    });

    view! {
        <div class="actions">
            <button
                type="button"
                class="button check"
                class:primary=suggests_check
                node_ref=check_button
                hidden=is_closed
                aria-disabled=move || (status.get() != Status::Ready).to_string()
                on:click=move |_| on_check.run(())
            >
                "Check"
            </button>
            <button
                type="button"
                class="button"
                class:primary=is_closed
                aria-disabled=move || (status.get() == Status::Preparing).to_string()
                on:click=move |_| on_start.run(())
            >
                {start_label}
            </button>
            {leave_label.map(|label| view! {
                <button type="button" class="button" hidden=is_closed on:click=move |_| on_leave.run(())>
                    {label}
                </button>
            })}
        </div>
    }
}
