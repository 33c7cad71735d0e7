//! The captions of a story, and the buttons at its end.

use crate::base::{
    component::{short_title, target_of},
    layout::{Breakage, Layout},
    route::Route,
};
use crate::link::world_link::BreakageFacet;
use crate::views::diagram::callout::{Anchor, Callout};
use crate::views::rows::Rows;
use leptos::{
    either::{Either, EitherOf4},
    prelude::*,
};
use page::breakage::{Caption, Card, Conclusion, Ending, Obstacle, Repair};
use protocol::Subject;
use protocol::decisions::{Focus, Target};

/// What you can ask for when a story has ended, or cannot begin.
#[derive(Clone)]
pub enum Choice {
    AskWhy(Subject),
    LookInside(Target),
    /// Repairs what the story has broken.
    Repair,
    Close,
    RepairAndRetry(Repair),
    /// Tells the story in a new cluster.
    RetryElsewhere,
}

/// The inside that shows the point of a story.
fn way_in(conclusion: &Conclusion) -> Option<Target> {
    let focus = conclusion.decided_at.map(|at| Focus { at, object: None, revision: None });
    Some(Target { focus, ..target_of(conclusion.actor.as_ref()?)? })
}

/// The index of the caption for the time that the views show.
fn open_index(captions: &[Caption], looked_at: Option<u64>) -> usize {
    captions.iter().rposition(|caption| looked_at.is_none_or(|at| caption.at <= at)).unwrap_or(0)
}

/// Puts the open caption beside the parts that it names, and highlights them.
#[component]
pub fn Bubble(card: ReadSignal<Card>) -> impl IntoView {
    let world = BreakageFacet::from_context();
    let open = Memo::new(move |_| {
        let captions = &card.read().captions;
        captions.get(open_index(captions, world.history.looked_at.get())).cloned()
    });

    let parts = move || open.get().map_or_else(Vec::new, |caption| caption.about);
    Effect::new(move || world.highlighted.set(parts()));

    view! {
        <Show when=move || open.read().is_some()>
            <Callout anchor=Signal::derive(move || Anchor::Parts(parts()))>
                // The card has the same words for screen readers.
                <div class="bubble is-caption" aria-hidden="true">
                    <strong>{move || open.get().map(|caption| caption.title)}</strong>
                    <p>{move || open.get().map(|caption| caption.text)}</p>
                </div>
            </Callout>
        </Show>
    }
}

/// The captions so far, and what follows them.
#[component]
pub fn Content(card: ReadSignal<Card>, on_choice: Callback<Choice>) -> impl IntoView {
    let captions = Memo::new(move |_| card.read().captions.clone());
    let count = Memo::new(move |_| captions.read().len());
    let ending = Memo::new(move |_| card.with(|card| (card.ending.clone(), card.repair.clone())));
    let is_told = move || matches!(ending.read().0, Ending::Busy(_) | Ending::Told(_)) && count.get() > 0;

    view! {
        <Show when=is_told>
            <Steps captions />
        </Show>
        {move || match ending.get() {
            (Ending::Busy(words), _) if count.get() == 0 => Some(EitherOf4::A(view! {
                <p class="captions-busy"><span class="spinner"></span><span>{words}</span></p>
            })),
            // Each caption gets a new element, so that the animation starts again.
            (Ending::Busy(_), _) => Some(EitherOf4::B(view! {
                <For each=move || [count.get()] key=|count| *count let:_count>
                    <div class="captions-progress"></div>
                </For>
            })),
            (Ending::Told(conclusion), repair) => Some(EitherOf4::C(view! { <End conclusion repair on_choice /> })),
            (Ending::Refused(obstacle), _) => Some(EitherOf4::D(view! { <Refusal obstacle on_choice /> })),
            (Ending::Closed, _) => None,
        }}
    }
}

/// The titles so far, with the text of the one that the diagram shows. Each title leads to its moment.
#[component]
fn Steps(captions: Memo<Vec<Caption>>) -> impl IntoView {
    let world = BreakageFacet::from_context();
    let open = Memo::new(move |_| open_index(&captions.read(), world.history.looked_at.get()));

    let step = move |step: Memo<(usize, Caption)>| {
        let index = step.get_untracked().0;
        let is_open = move || open.get() == index;
        let look = move |_| {
            let is_last = index + 1 == captions.read_untracked().len();
            world.look_at((!is_last).then_some(step.get_untracked().1.at));
        };

        view! {
            <li class:is-open=is_open>
                <button type="button" aria-expanded=move || is_open().to_string() on:click=look>
                    <span class="grow">{move || step.get().1.title}</span>
                    <span class="time">{move || (index > 0).then(|| step.get().1.elapsed())}</span>
                </button>
                <Show when=is_open>
                    <p>{move || step.get().1.text}</p>
                </Show>
            </li>
        }
    };
    let numbered = move || captions.get().into_iter().enumerate().collect();

    view! { <ol><Rows each=numbered key=|(index, _): &(usize, Caption)| *index children=step /></ol> }
}

#[component]
fn End(conclusion: Conclusion, repair: Option<Repair>, on_choice: Callback<Choice>) -> impl IntoView {
    let layout: Layout = expect_context();

    let ways_on = if let Some(Breakage::Etcd(story)) = layout.pressed.get_untracked() {
        let address = Route::Note(story.note().into()).path();
        Either::Left(view! { <a class="button small primary" href=address>"Read how it works"</a> })
    } else {
        let enter = way_in(&conclusion).zip(conclusion.actor).map(|(target, actor)| {
            let label = format!("Look inside: {}", short_title(&actor));
            view! { <Button label choice=Choice::LookInside(target) is_primary=true on_choice /> }
        });
        Either::Right((enter, view! { <Button label="Why?" choice=Choice::AskWhy(conclusion.subject) on_choice /> }))
    };
    let (choice, label) = repair.map_or((Choice::Close, "Done"), |repair| (Choice::Repair, repair.label()));

    view! { <div class="captions-actions">{ways_on}<Button label choice on_choice /></div> }
}

#[component]
fn Refusal(obstacle: Obstacle, on_choice: Callback<Choice>) -> impl IntoView {
    let Obstacle { reason, repair, .. } = obstacle;
    let has_repair = repair.is_some();

    view! {
        <strong>"Not in this cluster"</strong>
        <p>{reason + " If you use a new cluster, your work in this one is kept."}</p>
        <div class="captions-actions">
            {repair.map(|repair| {
                let label = repair.label();
                view! { <Button label choice=Choice::RepairAndRetry(repair) is_primary=true on_choice /> }
            })}
            <Button label="Use a new cluster" choice=Choice::RetryElsewhere is_primary=!has_repair on_choice />
            <Button label="Cancel" choice=Choice::Close on_choice />
        </div>
    }
}

#[component]
fn Button(
    #[prop(into)] label: String,
    choice: Choice,
    #[prop(optional)] is_primary: bool,
    on_choice: Callback<Choice>,
) -> impl IntoView {
    view! {
        <button
            type="button"
            class="button small"
            class:primary=is_primary
            on:click=move |_| on_choice.run(choice.clone())
        >
            {label}
        </button>
    }
}
