//! The panel of a component or an object: its trouble, what it is, and what you can do with it.

use super::actions::{Faults, MainFaults, RareFaults};
use super::deeds::Deeds;
use super::details::{Activity, Presence};
use super::object::{Absence, Causes, Details, Sections};
use crate::base::shown::{Closeup, ShownEvent};
use crate::base::{
    component::{Family, is_meant, target_of, title},
    layout::{Breakage, Layout},
    lazy::{LazyView, wasm_split},
};
use crate::link::world_link::{Narrator, PanelFacet, Scene};
use crate::views::{
    about::About,
    closeup::CloseupButton,
    icon::program_icon,
    objects::Command,
    panel_frame::{BriefPanel, PanelFrame},
};
use leptos::{either::EitherOf4, prelude::*};
use page::shown::Brief;
use picture::icon::Icon;
use picture::insides::suggestions::Situation;
use picture::panel::{BARE_MACHINE, actions::card_of, away, commands::Section, summary, trouble::trouble};
use protocol::{Part, Program, decisions::Component};

#[wasm_split(views, fallible)]
pub(crate) fn lazy_part_panel(name: Part, section: Section) -> LazyView {
    Ok(ViewFn::from(move || view! { <PartPanel name=name.clone() section /> }))
}

#[wasm_split(views, fallible)]
pub(crate) fn lazy_controller_panel(name: String) -> LazyView {
    Ok(ViewFn::from(move || {
        let controller = Signal::stored(Some(name.clone()));
        view! {
            <PanelFrame title=name.clone() family=Family::ControllerManager>
                <About part=Program::ControllerManager.all() has_kubernetes=true controller />
            </PanelFrame>
        }
    }))
}

#[wasm_split(views, fallible)]
pub(crate) fn lazy_brief_panel(brief: std::sync::Arc<Brief>) -> LazyView {
    Ok(ViewFn::from(move || {
        let command = brief.command.clone();
        let buttons = move || command.clone().map(|line| view! { <Command line /> });
        view! { <BriefPanel brief=Some(Brief::clone(&brief)) family=Family::Node buttons /> }
    }))
}

#[component]
fn PartPanel(name: Part, section: Section) -> impl IntoView {
    let world = PanelFacet::from_context();
    let part = StoredValue::new(name.clone());
    let faults = Faults::of(name.clone());
    let section = RwSignal::new(section);
    let shows_more = RwSignal::new(false);

    let presence = Presence::of(&name);
    let Presence { is_present, is_machine, .. } = presence;
    let state = Memo::new(move |_| summary::state(&part.read_value(), &scene(world)));

    let subject = name.subject().filter(|_| untrack(|| world.has_kubernetes()));
    let is_object = subject.is_some();
    let card = Memo::new(move |_| {
        let subject = part.read_value().subject()?;
        card_of(&world.inside.objects.read().open()?, &subject).cloned()
    });
    let trouble = Memo::new(move |_| {
        trouble(&part.read_value(), &scene(world), card.read().as_ref(), world.lab.read().is_none())
    });
    let unseen = RwSignal::new(None::<String>);
    let deeds = subject.clone();

    let short_title = subject.as_ref().map_or_else(|| title(&name), |it| format!("{} {}", it.kind, it.name));
    let icon = Icon::of(&name);
    let heading = move || {
        let short_title = short_title.clone();
        let words = move || if is_machine.get() { title(&part.read_value()) } else { short_title.clone() };
        (icon.map(program_icon), words)
    };
    let content = move || match (subject.clone(), section.get()) {
        _ if shows_more.get() => EitherOf4::A(view! { <RareFaults faults /> }),
        (None, _) | (_, Section::Status) => EitherOf4::B(view! { <Status name=part.get_value() presence trouble /> }),
        (Some(subject), Section::Why) => EitherOf4::C(view! { <Causes subject /> }),
        (Some(subject), section) => EitherOf4::D(view! { <Details subject section /> }),
    };

    let look_inside = move || {
        let closeup = Closeup::Inside(target_of(&part.read_value()).filter(|_| is_present.get())?);
        Some(view! { <CloseupButton closeup label="Look inside" class="button primary look-inside" /> })
    };
    let buttons = move || {
        view! {
            {look_inside}
            <Show when=move || !is_machine.get()><CloseupButton closeup=Closeup::Details label="Details" /></Show>
            {move || (is_object && !is_machine.get()).then(|| view! { <Sections chosen=section /> })}
            <MainFaults faults shows_more />
            {deeds.clone().map(|subject| view! { <Deeds subject card unseen /> })}
        }
    };

    view! {
        <PanelFrame title=title(&name) heading state family=Family::of(&name) buttons>
            <div class="panel-ran" role="status">
                {move || unseen.get().map(|command| view! { <code translate="no">{command}</code> })}
            </div>
            {content}
        </PanelFrame>
    }
}

/// What is wrong with a part, what it is, and what happens without it.
#[component]
fn Status(name: Part, presence: Presence, trouble: Memo<Option<String>>) -> impl IntoView {
    let world = PanelFacet::from_context();
    let part = StoredValue::new(name.clone());
    let Presence { is_present, is_machine, is_plain_member, has_kubernetes, .. } = presence;

    let layout: Layout = expect_context();
    // Below its own section of Architecture, a component needs no introduction.
    let is_explained = move || {
        let is_beside_section = layout.explains_parts() && world.shown.narrator.get() == Some(Narrator::Section);
        is_beside_section && world.shown.subject.get().acting.is_some_and(|it| is_meant(&it, &part.read_value()))
    };
    let role = Memo::new(move |_| {
        let role = summary::role(&part.read_value(), &world.members.read()).filter(|_| is_plain_member.get());
        // The trouble of a member that is down says the same.
        role.filter(|role| trouble.read().as_ref() != Some(role))
    });
    let component = target_of(&name).filter(|_| name.subject().is_none()).map(|target| target.component);
    let outage = move || {
        let component = component.filter(|_| is_present.get() && !is_plain_member.get())?;
        Some(view! { <Outage component /> })
    };
    let absence = move || match part.get_value() {
        Part::Object(subject) => Some(view! { <Absence subject=*subject /> }.into_any()),
        _ if is_present.get() => None,
        _ if is_machine.get() => Some(view! { <p class="panel-now">{BARE_MACHINE}</p> }.into_any()),
        name => Some(view! { <Away name /> }.into_any()),
    };

    view! {
        {move || trouble.get().map(|words| view! { <p class="panel-trouble">{words}</p> })}
        <Show when=move || !is_explained() && !is_machine.get()><About part=part.get_value() has_kubernetes /></Show>
        <Show when=is_explained><Activity name=part.get_value() presence /></Show>
        {move || role.get().map(|words| view! { <p class="panel-now">{words}</p> })}
        {outage}
        {absence}
    }
}

/// The way to the story of a component's outage.
#[component]
fn Outage(component: Component) -> impl IntoView {
    let world = PanelFacet::from_context();
    let layout: Layout = expect_context();
    let is_offered = move || {
        let is_exercise = world.lab.read().is_some() || layout.has_task.get();
        Situation::new(&world.kubernetes.read(), world.nodes(), world.prepared_for().is_some(), is_exercise)
            .allows_stories
    };
    let tell = move |_| world.shown.send(ShownEvent::StoryBegun(Breakage::Without(component)));

    view! {
        <Show when=is_offered>
            <button type="button" class="button small" title="Take it down, and watch what follows" on:click=tell>
                "What happens without it?"
            </button>
        </Show>
    }
}

pub(super) fn scene(world: PanelFacet) -> Scene {
    Scene { members: world.members.get(), known: world.kubernetes.get() }
}

/// Why there is no data about a component, and the way to a cluster that has it.
#[component]
pub(super) fn Away(name: Part) -> impl IntoView {
    let world = PanelFacet::from_context();
    let part = name.clone();
    let reason = move || away(&part, world.setup(), &scene(world));

    view! {
        <p class="quiet">{reason}</p>
        {offers_kubernetes(&name, world).then(|| begin_kubernetes(name.clone(), world))}
    }
}

/// Whether a component that is only drawn in this world is simulated in another one.
fn offers_kubernetes(name: &Part, world: PanelFacet) -> bool {
    let of_kubernetes =
        !matches!(Family::of(name), Family::Etcd | Family::Learner) && !matches!(name, Part::Pod { .. });
    of_kubernetes && !world.has_kubernetes() && world.lab.with(Option::is_none)
}

/// The button that starts that world and opens the same panel in it.
fn begin_kubernetes(name: Part, world: PanelFacet) -> impl IntoView {
    let begin = move |_| {
        world.start_fresh(crate::link::session::TOUR);
        world.shown.select(name.clone());
    };
    view! {
        <p><button type="button" class="button primary" on:click=begin>"Begin a Kubernetes cluster"</button></p>
        <p class="quiet">"If you start one, you can bring your current cluster back later."</p>
    }
}
