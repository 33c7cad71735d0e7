//! The panel that explains an arrow of the diagram.

use super::Surface;
use crate::base::lazy::{LazyView, wasm_split};
use crate::base::shown::{Selection, ShownEvent};
use crate::base::{dom, route::Route, router::Router};
use crate::link::world_link::DiagramFacet;
use crate::views::{panel_frame::PanelFrame, task_bar::TaskPlace, visitors::VisitorsButton};
use leptos::{either::Either, prelude::*};
use leptos_use_interval_fn::use_interval_fn;
use picture::explanation::{self, Message, Traffic};
use picture::press::Arrow;

/// The attribute of the arrow that is explained.
const MARK: &str = "data-explained";
/// The id of the button that leads to the next arrow.
const NEXT: &str = "next-arrow";
/// How often the panel looks for new messages, in milliseconds.
const REFRESH_INTERVAL: u64 = 300;

#[wasm_split(views, fallible)]
pub(crate) fn lazy_arrow_panel(arrow: Arrow) -> LazyView {
    Ok(ViewFn::from(move || view! { <ArrowPanel arrow=arrow.clone() /> }))
}

#[component]
fn ArrowPanel(arrow: Arrow) -> impl IntoView {
    let world = DiagramFacet::from_context();
    let surface: Surface = expect_context();
    let router: Router = expect_context();
    let arrow = StoredValue::new(arrow);

    let tick = Trigger::new();
    use_interval_fn(move || tick.notify(), REFRESH_INTERVAL);
    Effect::new(move || {
        tick.track();
        mark(surface, Some(&arrow.read_value()));
    });
    on_cleanup(move || mark(surface, None));

    let explanation = Memo::new(move |_| {
        tick.track();
        match &*arrow.read_value() {
            Arrow::Call { from, to } => {
                let now = world.clock.get_untracked().now;
                explanation::of_call(from, to, &world.history.carried.read_untracked(), now)
            }
            Arrow::Visitors => explanation::of_visitors(world.flows.read_untracked().last()),
        }
    });
    let words = explanation.get_untracked();

    let next = move |_| {
        let all = surface.arrows();
        let position = all.iter().rposition(|(other, _)| *other == *arrow.read_value());
        if let Some((next, _)) = position.and_then(|position| all.get(position + 1)).or(all.first()) {
            world.shown.send(ShownEvent::Selected(Selection::Arrow(next.clone())));
            request_animation_frame(|| dom::focus(NEXT));
        }
    };
    let task: TaskPlace = expect_context();
    let visitors = move || {
        let service = surface.service().filter(|_| *arrow.read_value() == Arrow::Visitors && !task.is_exercise())?;
        Some(view! { <VisitorsButton namespace=service.namespace service=service.name /> })
    };

    let title = words.title.clone();
    let buttons = move || {
        view! {
            {visitors}
            <button type="button" class="button" id=NEXT aria-description=format!("{title}. {}", words.meaning) on:click=next>"Next arrow"</button>
            <a href=router.href(&Route::Note(words.note.into()))>"Read the note"</a>
        }
    };

    view! {
        <PanelFrame title=words.title family=words.family buttons>
            <p class="panel-lead">{words.meaning}</p>
            {move || traffic(explanation.get().traffic)}
        </PanelFrame>
    }
}

/// Highlights one arrow, or none.
fn mark(surface: Surface, explained: Option<&Arrow>) {
    for (arrow, element) in surface.arrows() {
        let _ = element.toggle_attribute_with_force(MARK, Some(&arrow) == explained);
    }
}

fn traffic(traffic: Traffic) -> impl IntoView {
    let row = |Message { is_sent, words, when }| {
        view! { <li><span>{if is_sent { "sent" } else { "got" }}</span><code>{words}</code><span>{when}</span></li> }
    };

    match traffic {
        Traffic::Remark(remark) => Either::Left(view! { <p class="panel-now arrow-traffic">{remark}</p> }),
        Traffic::Messages(messages) => Either::Right(view! {
            <ul class="panel-now arrow-traffic" aria-label="Latest messages">{messages.into_iter().map(row).collect_view()}</ul>
        }),
    }
}
