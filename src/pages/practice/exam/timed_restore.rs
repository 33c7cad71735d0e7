//! `/exam#timed-restore`: an exam of one task, the restore of etcd.

use super::{link::DeskLink, trouble_text};
use crate::base::{dom::random_seed, flow::FlowLink};
use leptos::prelude::*;
use page::exam::{Choice, Event};

/// What it asks, and the button that starts the clock.
#[component]
pub fn TimedRestore() -> impl IntoView {
    let link = DeskLink::from_context();
    let trouble = link.select(|desk| desk.trouble().map(trouble_text).unwrap_or_default());
    let minutes = Choice::timed_restore().minutes;
    let start = move |_| link.send(Event::Start { choice: Choice::timed_restore(), random: random_seed() });

    view! {
        <h1>"Restore against the clock"</h1>
        <p class="summary">
            {format!("Restore a cluster from a snapshot of etcd in {minutes} minutes, without hints or tips. ")}
            "The names and paths are new each time."
        </p>
        <div class="actions exam-start">
            <button type="button" class="button primary" on:click=start>"Start the restore"</button>
        </div>
        <p role="status">{trouble}</p>
        <p class="prose">"Not ready yet? Read "<a href="notes/restore-a-control-plane">"Restore a control plane"</a>"."</p>
    }
}
