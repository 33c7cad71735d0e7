//! The card that explains an arrow of the diagram.

use super::callout::Callout;
use super::{Surface, tools};
use crate::base::dom;
use crate::base::escape::close_on_escape;
use crate::base::lazy::{LazyView, wasm_split};
use crate::base::{route::Route, router::Router};
use crate::link::world_link::DiagramFacet;
use leptos::{either::Either, html, prelude::*};
use leptos_use_interval_fn::use_interval_fn;
use picture::explanation::{self, Explanation, Message, Traffic};
use picture::press::Arrow;

/// The attribute of the arrow that is explained.
const MARK: &str = "data-explained";
/// How often the card looks for new messages, in milliseconds.
const REFRESH_INTERVAL: u64 = 300;

#[wasm_split(views, fallible)]
pub(crate) fn lazy_arrow_card(index: RwSignal<Option<usize>>) -> LazyView {
    Ok(ViewFn::from(move || view! { <ArrowCard index /> }))
}

/// Explains the arrow with this index among those of the diagram.
#[component]
fn ArrowCard(index: RwSignal<Option<usize>>) -> impl IntoView {
    let world = DiagramFacet::from_context();
    let surface: Surface = expect_context();

    let tick = Trigger::new();
    use_interval_fn(move || tick.notify(), REFRESH_INTERVAL);
    Effect::new(move || {
        tick.track();
        mark(surface, index.get());
    });
    on_cleanup(move || mark(surface, None));

    let explanation = Memo::new(move |_| {
        tick.track();
        Some(match surface.arrows().into_iter().nth(index.get()?)?.0 {
            Arrow::Call { from, to } => {
                let now = world.clock.get_untracked().now;
                explanation::of_call(&from, &to, &world.history.carried.read_untracked(), now)
            }
            Arrow::Visitors => explanation::of_visitors(world.flows.read_untracked().last()),
        })
    });

    view! {
        <Show when=move || explanation.read().is_some()>
            <Callout anchor=Signal::derive(move || index.get().unwrap_or_default())>
                <Card index explanation />
            </Callout>
        </Show>
    }
}

/// Highlights one arrow, or none.
fn mark(surface: Surface, index: Option<usize>) {
    for (position, (_, element)) in surface.arrows().iter().enumerate() {
        let _ = element.toggle_attribute_with_force(MARK, Some(position) == index);
    }
}

#[component]
fn Card(index: RwSignal<Option<usize>>, explanation: Memo<Option<Explanation>>) -> impl IntoView {
    let surface: Surface = expect_context();
    let router: Router = expect_context();

    let root = NodeRef::<html::Section>::new();
    Effect::new(move || root.get().iter().for_each(|root| dom::focus_element(root)));

    let next = move |_| index.set(index.get_untracked().and_then(|at| (at + 1).checked_rem(surface.arrows().len())));
    let close = move || {
        index.set(None);
        dom::focus(tools::ARROWS);
    };
    close_on_escape(close);

    view! {
        <section
            class=move || format!("bubble is-arrow {}", explanation.get().map_or("", |it| it.family.class()))
            aria-label="Arrow"
            tabindex="-1"
            node_ref=root
        >
            <div aria-live="polite">
                <strong>{move || explanation.get().map(|it| it.title)}</strong>
                <p>
                    {move || explanation.get().map(|it| it.meaning)}
                    " "
                    <a href=move || explanation.get().map(|it| router.href(&Route::Note(it.note.into())))>
                        "Read the note"
                    </a>
                </p>
            </div>
            {move || explanation.get().map(|it| traffic(it.traffic))}
            <div class="bubble-buttons">
                <button type="button" class="icon-button" aria-label="Next arrow" title="Next arrow" on:click=next>
                    "›"
                </button>
                <button type="button" class="icon-button" aria-label="Close" on:click=move |_| close()>"×"</button>
            </div>
        </section>
    }
}

fn traffic(traffic: Traffic) -> impl IntoView {
    let row = |Message { is_sent, words, when }| {
        view! { <li><span>{if is_sent { "sent" } else { "got" }}</span><code>{words}</code><span>{when}</span></li> }
    };

    match traffic {
        Traffic::Remark(remark) => Either::Left(view! { <p class="bubble-traffic">{remark}</p> }),
        Traffic::Messages(messages) => Either::Right(view! {
            <ul class="bubble-traffic" aria-label="Latest messages">{messages.into_iter().map(row).collect_view()}</ul>
        }),
    }
}
