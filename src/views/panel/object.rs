//! The details of an object. Each section has the command that shows the same.

use crate::base::lazy::{LazyView, wasm_split};
use crate::base::shown::Closeup;
use crate::link::world_link::PanelFacet;
use crate::views::{
    causes::AfterCauses,
    closeup::{CloseupButton, CloseupFrame},
    hooks::after,
    objects::Command,
    prose::Prose,
};
use leptos::{
    either::{Either, EitherOf3},
    prelude::*,
};
use picture::panel::{WITHOUT_ETCD, commands::Section};
use protocol::objects::{ObjectDetails, ObjectEvent};
use protocol::{Step, Subject, ToWorld};

/// How many milliseconds the cluster gets to react to a change before the search for causes is repeated.
const SETTLING_MS: u64 = 2_000;

/// The buttons that choose a section. A second press returns to the introduction.
#[component]
pub fn Sections(chosen: RwSignal<Section>) -> impl IntoView {
    let tab = move |section: Section| {
        view! {
            <button
                type="button"
                class="button"
                aria-pressed=move || (chosen.get() == section).to_string()
                on:click=move |_| chosen.update(|chosen| *chosen = if *chosen == section { Section::Status } else { section })
            >
                {section.label()}
            </button>
        }
    };

    view! {
        {[Section::Events, Section::Key, Section::Why].map(tab)}
        <CloseupButton closeup=Closeup::Yaml label=Section::Yaml.label() />
    }
}

#[wasm_split(views, fallible)]
pub(crate) fn lazy_yaml() -> LazyView {
    Ok(ViewFn::from(|| {
        let subject = PanelFacet::from_context().shown.part.get_untracked()?.subject()?;
        let title = format!("The YAML of {} {}", subject.kind, subject.name);
        Some(view! { <CloseupFrame title><Details subject section=Section::Yaml /></CloseupFrame> })
    }))
}

/// What the page knows of an object.
#[derive(Clone, PartialEq)]
enum Found {
    Details(Box<ObjectDetails>),
    /// Why there are none.
    Excuse(String),
    NothingYet,
}

fn find(world: PanelFacet, subject: &Subject) -> Found {
    let view = world.inside.objects.read().open().filter(|view| view.selected.as_ref() == Some(subject));
    match view.map(|view| (view.details, view.is_stale)) {
        Some((Some(details), _)) => Found::Details(Box::new(details)),
        Some((None, true)) => Found::Excuse(WITHOUT_ETCD.into()),
        Some((None, false)) => Found::Excuse(format!("This {} does not exist.", subject.kind)),
        None => Found::NothingYet,
    }
}

/// Says that an object does not exist, or cannot be read.
#[component]
pub fn Absence(subject: Subject) -> impl IntoView {
    let world = PanelFacet::from_context();
    let excuse = Memo::new(move |_| if let Found::Excuse(words) = find(world, &subject) { Some(words) } else { None });
    move || excuse.get().map(|words| view! { <p class="panel-now">{words}</p> })
}

/// A section that follows the changes of the object.
#[component]
pub fn Details(subject: Subject, section: Section) -> impl IntoView {
    let world = PanelFacet::from_context();
    let found = Memo::new(move |_| find(world, &subject));
    let command = Memo::new(move |_| match &*found.read() {
        Found::Details(details) => Some(section.command(details)),
        Found::Excuse(_) | Found::NothingYet => None,
    });

    let equivalent = move || {
        view! {
            <Show when=move || command.read().is_some()>
                <Command line=Signal::derive(move || command.get().unwrap_or_default()) />
            </Show>
        }
    };

    view! {
        <div class="object-details" tabindex="-1" data-keeps-focus="">
            {(section != Section::Status).then(equivalent)}
            {move || match found.get() {
                Found::Details(details) => Some(Either::Left(content(section, *details))),
                Found::Excuse(words) => Some(Either::Right(view! { <p class="quiet">{words}</p> })),
                Found::NothingYet => None,
            }}
            {(section == Section::Status).then(equivalent)}
        </div>
    }
}

fn content(section: Section, details: ObjectDetails) -> impl IntoView {
    let quiet = |words: &'static str| EitherOf3::A(view! { <p class="quiet">{words}</p> });
    let list = |rows: Vec<_>| EitherOf3::B(view! { <dl class:object-events=section == Section::Events>{rows}</dl> });
    let fact = |name: String, value: String| Either::Left(view! { <dt>{name}</dt><dd>{value}</dd> });

    match section {
        Section::Status | Section::Why => list(details.facts.into_iter().map(|it| fact(it.name, it.value)).collect()),
        Section::Events if details.events.is_empty() => {
            quiet("No component has reported an event about it in the last hour.")
        }
        Section::Events => list(details.events.into_iter().map(event).map(Either::Right).collect()),
        Section::Yaml if details.yaml.is_empty() => {
            quiet("The object is encrypted in etcd. Only the API server can read it.")
        }
        Section::Yaml => EitherOf3::C(view! { <pre>{details.yaml}</pre> }),
        Section::Key => list(vec![
            fact("Key".into(), details.key),
            fact("Last changed in revision".into(), details.revision.to_string()),
        ]),
    }
}

fn event(event: ObjectEvent) -> impl IntoView {
    let times = if event.count > 1 { format!(", {} times", event.count) } else { String::new() };
    let reason = if event.is_warning { format!("Warning: {}", event.reason) } else { event.reason };
    let source = format!(" ({}{times})", event.from);

    view! {
        <dt class:object-failed=event.is_warning>{reason}</dt>
        <dd><span>{event.message}</span><span class="object-source">{source}</span></dd>
    }
}

/// The chain of causes, each with its command. They are found when the section opens, and again after your inputs
/// and the object's changes. Experiments can then correct them.
#[component]
pub fn Causes(subject: Subject) -> impl IntoView {
    let world = PanelFacet::from_context();
    let asked = StoredValue::new(subject.clone());
    let ask = move || world.send(&ToWorld::Why(asked.get_value()));
    ask();

    let revision = Memo::new(move |_| match find(world, &asked.read_value()) {
        Found::Details(details) => Some(details.revision),
        Found::Excuse(_) | Found::NothingYet => None,
    });
    Effect::new(move |previous: Option<()>| {
        world.playback.logged.track();
        revision.get();
        if previous.is_some() {
            after(SETTLING_MS, ask);
        }
    });

    let why = Memo::new(move |_| world.inside.why.get().filter(|why| why.subject == subject));
    let question = Memo::new(move |_| why.get().map_or("Looking for the causes…".into(), |why| why.question));
    let steps = Memo::new(move |_| why.get().map(|why| why.steps));

    let go_back = move |at: u64| {
        if let Some(input) = world.inputs().iter().position(|logged| logged.at == at) {
            world.rewind(input);
        }
    };
    let cause = move |step: Step| {
        let back = step.input.map(|at| {
            let press = move |_| go_back(at);
            view! { <button type="button" class="button small" on:click=press>"Go back to before it"</button> }
        });
        view! { <li><p><Prose text=step.text /></p>{step.command.map(|line| view! { <Command line /> })}{back}</li> }
    };

    view! {
        <div class="object-details" tabindex="-1" data-keeps-focus="">
            <p class="object-question" role="status">{question}</p>
            {move || steps.get().map(|steps| view! { <ol>{steps.into_iter().map(cause).collect_view()}</ol> })}
            <AfterCauses why />
        </div>
    }
}
