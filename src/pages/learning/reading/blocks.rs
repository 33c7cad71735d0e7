//! Says below each run block whether its output fits.

use super::predict::Predict;
use super::status::{Sentence, StatusLine, mark_state};
use crate::base::button::Button;
use crate::base::{
    dom,
    island::Mount,
    layout::{Layout, Pane},
    route::Route,
    router::Router,
};
use crate::link::store::{
    self,
    kinds::learning::{Miss, Record},
};
use crate::link::{note::Run, reading::FlowHandle};
use leptos::{
    html::{self, Div},
    prelude::*,
};
use page::reading::{Block, BlockState, Blocks, RepairBlock};

/// The verdicts on all run blocks of a note.
#[component]
pub fn BlockVerdicts(runs: Vec<Run>) -> impl IntoView {
    let layout: Layout = expect_context();
    let blocks = runs.iter().map(|run| Block::of(&run.block)).collect();
    let reading = FlowHandle::follow(|cluster| Blocks::new(blocks, cluster), None);

    let verdict = |(index, run): (usize, Run)| {
        let state = Memo::new(move |_| reading.status().read()[index].state.clone());
        let output = Memo::new(move |_| reading.status().read()[index].output.clone());
        let repair = move || {
            layout.reveal_result();
            reading.ask(RepairBlock(index));
        };
        view! { <BlockVerdict run state output on_repair=repair /> }
    };
    runs.into_iter().enumerate().map(verdict).collect::<Vec<_>>()
}

#[component]
fn BlockVerdict(
    run: Run,
    state: Memo<BlockState>,
    output: Memo<Option<String>>,
    #[prop(into)] on_repair: Callback<()>,
) -> impl IntoView {
    let Run { place, block, button: run_button, gate } = run;
    let has_output = block.expected.is_some();

    mark_state(place, move || match *state.read() {
        BlockState::Idle => "idle",
        BlockState::Queued | BlockState::Running | BlockState::Repairing => "running",
        BlockState::Fits => "done",
        BlockState::Differs(_) => "troubled",
    });
    let sentence = Memo::new(move |_| match &*state.read() {
        BlockState::Idle => Sentence::default(),
        BlockState::Queued => Sentence::plain("Waiting for the console…"),
        BlockState::Running => Sentence::plain("Running…"),
        BlockState::Repairing => Sentence::plain("Waiting for the cluster to recover…"),
        BlockState::Fits => Sentence::plain(if has_output { "Your output matches." } else { "Done." }),
        BlockState::Differs(trouble) => Sentence::of_trouble(trouble),
    });
    let offer =
        Memo::new(move |_| if let BlockState::Differs(trouble) = state.get() { Some(trouble.offer()) } else { None });
    let has_happened = Memo::new(move |_| *state.read() == BlockState::Fits);

    let router: Router = expect_context();
    let miss = match router.route.get_untracked() {
        Route::Note(slug) if !router.embedded => Some(Miss::of_block(&slug, &block.script)),
        _ => None,
    };
    let on_judged = move |is_right| {
        if let Some(miss) = miss.clone() {
            Record::change(store::get(), |record| _ = record.levels.review(miss, is_right, dom::today()));
        }
    };

    view! {
        {block.prediction.map(|question| view! { <Predict place question has_happened gate on_judged /> })}
        <Mount at=place>
            <div class="step-controls">
                <StatusLine sentence />
                <Show when=move || offer.get().is_some()>
                    <RepairButton offer on_repair run_button />
                </Show>
            </div>
            <Output output />
        </Mount>
    }
}

/// What the block has printed, if the text keeps the screen.
#[component]
fn Output(output: Memo<Option<String>>) -> impl IntoView {
    let layout: Layout = expect_context();
    let is_shown = Memo::new(move |_| output.read().is_some() && layout.situation.read().has_output_in_text());

    let element = NodeRef::<Div>::new();
    Effect::new(move || {
        output.track();
        if let Some(element) = element.get() {
            dom::keep_in_sight(&element);
        }
    });

    view! {
        <Show when=move || is_shown.get()>
            <div class="run-output" node_ref=element>
                <pre
                    role="log"
                    aria-label="Output"
                    tabindex="0"
                    translate="no"
                    hidden=move || output.with(|text| text.as_ref().is_some_and(String::is_empty))
                >
                    {output}
                </pre>
                <button type="button" class="button small" on:click=move |_| layout.reveal(Pane::Cluster)>
                    "Show the diagram"
                </button>
            </div>
        </Show>
    }
}

#[component]
fn RepairButton(
    offer: Memo<Option<&'static str>>,
    on_repair: Callback<()>,
    /// Gets the focus when this button disappears with it.
    run_button: NodeRef<html::Button>,
) -> impl IntoView {
    let button = NodeRef::<html::Button>::new();
    on_cleanup(move || {
        let has_focus = button.get_untracked().is_some_and(|button| button.matches(":focus") == Ok(true));
        if let Some(run_button) = run_button.try_get_untracked().flatten().filter(|_| has_focus) {
            dom::focus_element(&run_button);
        }
    });

    view! { <Button element=button on_press=move |_| on_repair.run(())>{offer}</Button> }
}
