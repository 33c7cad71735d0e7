//! The buttons of a run block, and the hint below it if the open cluster does not suit it.

use super::buttons::{CopyButton, ExplainButton, commands};
use crate::base::button::Button;
use crate::base::voice::say_changes;
use crate::base::{
    dom,
    island::{Mount, Place},
    layout::Layout,
};
use crate::link::{
    note::Run,
    world_link::{NoteFacet, Phase},
};
use crate::views::hooks::in_next_frame;
use leptos::{html, prelude::*};
use lesson::data::{RunBlock, RunWorld};
use page::note::{Advice, CREATE_WEB, Lack, OpenCluster, has_web, setup_of};

const CLEAN_UP: &str = ".clean-up";

#[component]
pub fn RunButtons(
    run: Run,
    /// The first block of a page offers its world without being pressed.
    is_first: bool,
    label: &'static str,
) -> impl IntoView {
    let world = NoteFacet::from_context();
    let layout: Layout = expect_context();
    let Run { place, block, button, gate } = run;
    let RunBlock { script, clean_up, world: needed, .. } = block;
    let script = StoredValue::new(script);
    let clean_up = StoredValue::new(clean_up);

    // `None` until there is a reason to look at the cluster.
    let advice = RwSignal::new(None::<Advice>);
    let refusals = RwSignal::new(0_u32);
    let is_waiting = RwSignal::new(false);
    Effect::new(move || {
        if world.waits.with(String::is_empty) {
            is_waiting.set(false);
        }
    });
    if is_first {
        offer_world(needed, advice, is_waiting);
    }

    let start = Callback::new(move |()| {
        is_waiting.set(needed != RunWorld::Etcd);
        layout.reveal_result();
        world.run_block(script.get_value(), clean_up.get_value());
        // The result may have taken some of the space.
        in_next_frame(move || dom::keep_in_sight(&place.element()));
    });
    let press = move |_| {
        if gate.get_value().is_some_and(|may_run| !may_run.run(())) {
            return;
        }
        let current = open_cluster(world).advise(needed);
        match current.lack {
            None => start.run(()),
            Some(_) => {
                is_waiting.set(false);
                *refusals.write() += 1;
            }
        }
        advice.set(Some(current));
    };
    let accept = Callback::new(move |lack| {
        match lack {
            Lack::Web => world.run_block(CREATE_WEB.to_owned(), None),
            Lack::World => world.start_fresh(setup_of(needed)),
        }
        advice.set(Some(Advice::default()));
        start.run(());
        // The pressed button is about to disappear.
        button.get_untracked().inspect(|button| dom::focus_element(button));
    });

    view! {
        <Mount at=place>
            <Button classes="run-button" element=button on_press=press>{label}</Button>
            <CopyButton block=place />
            <ExplainButton block=place />
            <Show when=move || advice.with(Option::is_some)>
                <Hint advice=Memo::new(move |_| advice.get().unwrap_or_default()) is_waiting refusals accept />
            </Show>
        </Mount>
        <CleanUpButton block=place script=Signal::derive(move || clean_up.get_value()) />
    }
}

/// The buttons of a run block without data, such as one in a hint. It runs in the cluster that is open, and as it is
/// shown, because the page has filled in the values of the session.
#[component]
pub fn PlainRunButtons(block: Place) -> impl IntoView {
    let world = NoteFacet::from_context();
    let layout: Layout = expect_context();
    let clean_up = Signal::derive(move || block.find(CLEAN_UP).map(commands));
    let run = move |_| {
        layout.reveal_result();
        world.run_block(commands(block), clean_up.get_untracked());
    };

    view! {
        <Mount at=block>
            <Button classes="run-button" on_press=run>"Run in console"</Button>
            <CopyButton block />
            <ExplainButton block />
        </Mount>
        <CleanUpButton block script=clean_up />
    }
}

/// Says what a block lacks or waits for.
#[component]
fn Hint(
    advice: Memo<Advice>,
    #[prop(into)] is_waiting: Signal<bool>,
    /// How often a press has not run the block. Each time, the hint asks for attention.
    #[prop(into)]
    refusals: Signal<u32>,
    /// Provides what is lacking, and runs the block.
    accept: Callback<Lack>,
) -> impl IntoView {
    let world = NoteFacet::from_context();
    let hint = NodeRef::<html::P>::new();
    let offer_button = NodeRef::<html::Button>::new();
    Effect::new(move || {
        if refusals.get() > 0 {
            in_next_frame(move || {
                hint.get_untracked().inspect(|hint| dom::keep_in_sight(hint));
                offer_button.get_untracked().inspect(|button| dom::focus_element(button));
            });
        }
    });

    let text = move || {
        if is_waiting.get() && advice.read().lack.is_none() { world.waits.get() } else { advice.get().text }
    };
    let offer = move || {
        let Advice { lack, offer, .. } = advice.get();
        let (lack, label) = lack.zip(offer)?;
        Some(view! {
            <Button classes="button small" element=offer_button on_press=move |_| accept.run(lack)>{label}</Button>
        })
    };
    let asks = move || refusals.get() > 0 && advice.read().lack.is_some();
    let refusal = move || asks().then_some("Nothing has run. ");

    view! { <p class="run-hint" class:asks=asks role="status" aria-live="off" node_ref=hint use:say_changes>{refusal}{text}{offer}</p> }
}

/// Nothing if the block has no clean-up.
#[component]
fn CleanUpButton(block: Place, script: Signal<Option<String>>) -> impl IntoView {
    let world = NoteFacet::from_context();
    let layout: Layout = expect_context();

    block.find(CLEAN_UP).map(|at| {
        let clean_up = move |_| {
            if let Some(script) = script.get_untracked() {
                layout.reveal_result();
                world.run_block(script, None);
            }
        };
        view! {
            <Mount at>
                <Button classes="button small clean-button" on_press=clean_up>"Clean up"</Button>
            </Mount>
        }
    })
}

/// Keeps the advice up to date while the cluster lacks something, or has just stopped lacking it.
fn offer_world(needed: RunWorld, advice: RwSignal<Option<Advice>>, is_waiting: RwSignal<bool>) {
    let world = NoteFacet::from_context();
    // A reopened world reports its pods with a delay, and the learner can also create the Deployment.
    let has_web = Memo::new(move |_| world.kubernetes.with(has_web));

    Effect::new(move || {
        has_web.get();
        // A new world begins with a new phase.
        if world.phase.get() != Phase::Ready || is_waiting.get_untracked() {
            return;
        }
        let current = open_cluster(world).advise(needed);
        let has_offered = advice.with_untracked(|advice| advice.as_ref().is_some_and(|advice| advice.offer.is_some()));
        if has_offered || current.lack.is_some() {
            advice.set(Some(current));
        }
    });
}

fn open_cluster(world: NoteFacet) -> OpenCluster {
    world.kubernetes.with_untracked(|known| OpenCluster {
        setup: world.setup(),
        is_in_lab: world.lab.with_untracked(Option::is_some),
        has_nodes: !known.nodes.is_empty(),
        has_web: has_web(known),
    })
}
