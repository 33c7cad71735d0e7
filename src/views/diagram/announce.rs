//! Tells screen readers when all pods of a workload have become ready.

use super::pods::is_own;
use crate::base::voice::say_changes;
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
    let now = Memo::new(move |_| {
        world.kubernetes.with(|known| (known.more == 0 && !known.pods.is_empty()).then(|| settled(known)))
    });
    // What is ready when a cluster opens is no news.
    let news = Memo::new(move |last: Option<&(Option<Vec<String>>, Option<String>)>| {
        let now = now.get();
        let before = last.and_then(|(before, _)| before.as_ref());
        let words = before.and_then(|before| now.iter().flatten().find(|words| !before.contains(words)).cloned());
        (now, words)
    });
    view! { <p class="visually-hidden" use:say_changes>{move || news.get().1}</p> }
}
