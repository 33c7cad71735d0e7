//! The details of the selected part, which take the place of the picture: its state, its connections and its commands.

use super::part::{Away, scene};
use super::{commands::Commands, now::Now, object, partners::Partners, pods::Pods, watches::Watches};
use crate::base::component::{target_of, title};
use crate::base::lazy::{Lazy, LazyView, wasm_split};
use crate::link::world_link::PanelFacet;
use crate::views::{about::Introduction, closeup::CloseupFrame, insides::lazy_latest_decision, mechanism::Offers};
use leptos::prelude::*;
use picture::panel::{commands::Section, is_group, summary};
use protocol::Part;

#[wasm_split(views, fallible)]
pub(crate) fn lazy_details() -> LazyView {
    Ok(ViewFn::from(|| {
        let name = PanelFacet::from_context().shown.part.get_untracked()?;
        Some(view! { <PartDetails name /> })
    }))
}

/// What the page knows of a part, as signals.
#[derive(Clone, Copy)]
pub struct Presence {
    /// Whether the cluster reports on it.
    pub is_known: Memo<bool>,
    /// The same, or it stands for several processes that the cluster reports on.
    pub is_present: Memo<bool>,
    /// Whether it is a machine that is no node yet, for which the words about a node would be false.
    pub is_machine: Memo<bool>,
    /// Whether it is an etcd member without Kubernetes, for which the words about etcd's job there would be false.
    pub is_plain_member: Memo<bool>,
    pub has_kubernetes: Signal<bool>,
}

impl Presence {
    pub fn of(name: &Part) -> Self {
        let world = PanelFacet::from_context();
        let part = StoredValue::new(name.clone());

        let is_member = move || world.members.read().iter().any(|member| member.part() == *part.read_value());
        let is_known = Memo::new(move |_| is_member() || world.kubernetes.read().knows(&part.read_value()));
        let is_present = Memo::new(move |_| is_known.get() || is_group(&part.read_value(), &scene(world)));
        let is_machine = Memo::new(move |_| {
            let is_essay = world.prepared_for().is_some_and(|name| name == lesson::site::ESSAY);
            summary::is_bare_machine(&part.read_value(), world.setup(), is_essay, &world.kubernetes.read())
        });
        let is_plain_member =
            Memo::new(move |_| summary::is_plain_member(&part.read_value(), &world.kubernetes.read()));
        let has_kubernetes = Signal::derive(move || !is_plain_member.get() && world.has_kubernetes());
        Self { is_known, is_present, is_machine, is_plain_member, has_kubernetes }
    }
}

#[component]
fn PartDetails(name: Part) -> impl IntoView {
    let presence = Presence::of(&name);
    let Presence { is_known, is_present, has_kubernetes, .. } = presence;
    let part = StoredValue::new(name.clone());

    let short_title = name.subject().map_or_else(|| title(&name), |it| format!("{} {}", it.kind, it.name));
    let facts = move || match part.get_value() {
        Part::Object(subject) => {
            Some(view! { <object::Details subject=*subject section=Section::Status /> }.into_any())
        }
        name if is_known.get() => Some(view! { <Now name /> }.into_any()),
        name => is_present.get().then(|| view! { <Away name /> }.into_any()),
    };
    let is_absent_pod = move || matches!(*part.read_value(), Part::Pod { .. }) && !is_known.get();
    let pods = if let Part::Node(node) = &name { Some(view! { <Pods node=node.clone() /> }) } else { None };

    view! {
        <CloseupFrame title=format!("The details of {short_title}")>
            <div class="part-details">
                <Activity name=part.get_value() presence />
                {facts}
                <Show when=move || !is_absent_pod()><Commands name=part.get_value() /></Show>
                <Offers part=part.get_value() />
                {move || view! { <Partners name=part.get_value() has_kubernetes=has_kubernetes.get() /> }}
                <Introduction part=part.get_value() has_kubernetes />
                <Watches name=part.get_value() />
                {pods}
            </div>
        </CloseupFrame>
    }
}

/// What a component of Kubernetes has last done.
#[component]
pub fn Activity(name: Part, presence: Presence) -> impl IntoView {
    let target = target_of(&name).filter(|_| name.subject().is_none());

    move || {
        let target = target.clone().filter(|_| presence.is_present.get() && !presence.is_plain_member.get())?;
        Some(view! { <Lazy view=move || lazy_latest_decision(target.clone()) fallback=|| () /> })
    }
}
