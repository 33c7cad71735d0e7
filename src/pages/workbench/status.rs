//! What the cluster's pane says in words: that the cluster is starting, and what screen readers have to know.

use crate::base::voice::say_changes;
use crate::link::world_link::{Known, Phase, WorkbenchFacet};
use leptos::prelude::*;
use protocol::{MemberView, Power, Role};

/// Announces changes of the leader and of nodes that are not ready to screen readers, and nothing else: everything else
/// can be looked up.
#[component]
pub fn Announcer() -> impl IntoView {
    let world = WorkbenchFacet::from_context();
    let leader = Memo::new(move |_| {
        world.members.with(|members| {
            let leads = |member: &&MemberView| member.role == Role::Leader && member.power == Power::Running;
            let newest = members.iter().filter(leads).max_by_key(|member| member.term);
            newest.map(|member| (member.name.clone(), member.term))
        })
    });
    let troubled = Memo::new(move |_| world.kubernetes.with(trouble));
    let words = move || match leader.get() {
        Some((name, term)) => format!("{name} leads in term {term}{}", troubled.get()),
        None if world.members.with_untracked(Vec::is_empty) => String::new(),
        None => "No member leads".to_owned(),
    };
    view! { <p class="visually-hidden" use:say_changes>{words}</p> }
}

/// The nodes that are not ready, as the end of a sentence.
fn trouble(known: &Known) -> String {
    let troubled = known.nodes.iter().filter(|node| !node.is_ready());
    troubled.map(|node| format!("; {} is {}", node.name, node.status())).collect()
}

/// Shown while there is no world yet.
#[component]
pub fn Starting() -> impl IntoView {
    let world = WorkbenchFacet::from_context();
    let percent = Memo::new(move |_| match world.phase.get() {
        Phase::Replaying(percent) => Some(percent),
        _ => None,
    });
    let activity = move || match world.inputs().is_empty() && world.prepared_for().is_some() {
        true => "Preparing the cluster… ",
        false => "Restoring your cluster… ",
    };

    view! {
        <div class="starting" role="status">
            <Show when=move || matches!(world.phase.get(), Phase::Waiting | Phase::Loading)>
                <p><span class="spinner" aria-hidden="true"></span>"Starting the cluster…"</p>
            </Show>
            <Show when=move || percent.get().is_some()>
                <p>
                    <span class="spinner" aria-hidden="true"></span>
                    {activity()}
                    <span aria-hidden="true">{percent}" %"</span>
                    <button type="button" class="button small" on:click=move |_| world.cancel()>"Cancel"</button>
                </p>
            </Show>
        </div>
    }
}
