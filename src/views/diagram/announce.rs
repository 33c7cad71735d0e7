//! Tells screen readers when all pods of a workload have become ready.

use super::pods::is_own;
use crate::link::world_link::{DiagramFacet, Known};
use leptos::prelude::*;
use protocol::PodState;

/// A sentence for each workload whose pods are all ready.
fn settled(known: &Known) -> Vec<String> {
    let workloads = known.pods.chunk_by(|a, b| a.workload == b.workload && a.namespace == b.namespace);
    let ready = workloads.filter(|pods| pods.iter().all(|pod| !is_own(pod) && pod.state == PodState::Ready));
    ready.filter_map(|pods| Some(format!("{}: {1} of {1} ready", pods.first()?.workload, pods.len()))).collect()
}

#[component]
pub fn Workloads() -> impl IntoView {
    let world = DiagramFacet::from_context();
    // With omitted pods, the numbers would be wrong.
    let now =
        Memo::new(move |_| world.kubernetes.with(|known| if known.more == 0 { settled(known) } else { Vec::new() }));
    let news = Memo::new(move |last: Option<&(Vec<String>, Option<String>)>| {
        let now = now.get();
        let words = last.and_then(|(before, _)| now.iter().find(|words| !before.contains(words)).cloned());
        (now, words)
    });
    view! { <p class="visually-hidden" aria-live="polite">{move || news.get().1}</p> }
}
