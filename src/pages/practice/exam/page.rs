//! `/exam`: the rules before the first exam, the open task during an exam, and the result after it.

use super::{PASS, link::DeskLink, trouble_text};
use super::{
    result::Results,
    retry::Retry,
    scoring::Scoring,
    start::{Preparation, Start},
    task::OpenTask,
    timed_restore::TimedRestore,
};
use crate::base::layout::{Layout, LayoutEvent, Purpose};
use crate::base::router::Router;
use crate::base::{
    dom,
    flow::FlowLink,
    lazy::{LazyView, wasm_split},
};
use crate::views::hooks::after;
use leptos::{either::EitherOf7, prelude::*};
use page::exam::{Choice, Desk, Event, Stage, TIMED_RESTORE_FRAGMENT};
use picture::emblem::Emblem;

#[wasm_split(views, fallible)]
pub(crate) fn lazy_page() -> LazyView {
    Ok(ViewFn::from(Page))
}

#[component]
fn Page() -> impl IntoView {
    let link = DeskLink::from_context();
    let layout: Layout = expect_context();
    let stage = link.select(Desk::stage);
    let has_task = link.select(|desk| desk.open_session().is_some());

    Effect::new(move || {
        let is_running = matches!(stage.get(), Stage::Task { .. } | Stage::Retry(_));
        layout.send(LayoutEvent::Working(is_running || stage.get() == Stage::Results && has_task.get()));
        layout.send(LayoutEvent::Purpose(if is_running { Purpose::Practice } else { Purpose::Read }));
    });
    // The layout follows first, because opening a task's cluster can take a while.
    Effect::watch(move || stage.get(), move |_, _, _| after(0, move || link.send(Event::Shown)), true);

    // Today links to a task that you have missed.
    let router: Router = expect_context();
    let has_pool = link.select(|desk| desk.pool().is_some());
    Effect::new(move || {
        let fragment = router.fragment.get();
        if has_pool.get()
            && let Some(assignment) = link.peek(|desk| desk.retry_at(&fragment))
        {
            router.drop_fragment();
            link.send(Event::Retry { assignment, random: dom::random_seed() });
        }
    });

    // All but the rules need the pool.
    let drawable = link.select(|desk| Some(desk.stage()).filter(|it| *it == Stage::Rules || desk.pool().is_some()));
    let content = move || match drawable.get() {
        Some(Stage::Rules | Stage::Results) if router.fragment.read().as_str() == TIMED_RESTORE_FRAGMENT => {
            EitherOf7::G(view! { <TimedRestore /> })
        }
        None => EitherOf7::A(view! { <Loading /> }),
        Some(Stage::Rules) => EitherOf7::B(view! { <Rules /> }),
        Some(Stage::Task { began_at, at }) => EitherOf7::C(view! { <OpenTask began_at at /> }),
        Some(Stage::Retry(assignment)) => EitherOf7::D(view! { <Retry assignment /> }),
        Some(Stage::Scoring) => EitherOf7::E(view! { <Scoring /> }),
        Some(Stage::Results) => EitherOf7::F(view! { <Results /> }),
    };
    view! { <div class="note exam-page" class:without-task=move || !has_task.get()>{content}</div> }
}

/// Waits for the pool of tasks.
#[component]
pub fn Loading() -> impl IntoView {
    let link = DeskLink::from_context();
    let trouble = link.select(|desk| desk.trouble().map(trouble_text));
    view! {
        <Show when=move || trouble.read().is_some() fallback=|| view! { <p role="status">"The tasks are loading."</p> }>
            <p role="alert">{trouble}</p>
            <p><button type="button" class="button" on:click=move |_| link.send(Event::Shown)>"Try again"</button></p>
        </Show>
    }
}

#[component]
fn Rules() -> impl IntoView {
    let choice = RwSignal::new(Choice::default());

    view! {
        <div class="opening">
            <div>
                <h1>"Mock exam"</h1>
                <p class="summary">"Rehearse the CKA or the CKAD with an unofficial exam."</p>
                <div class="exam-offer card-surface"><Start choice /></div>
            </div>
            <div inner_html=move || Emblem::Exam(choice.get()).markup()></div>
        </div>
        <h2>"How it works"</h2>
        <ul class="exam-rules">
            <li>
                <strong>"New tasks"</strong>
                "They are not among the labs, and their names and numbers change every time."
            </li>
            <li><strong>"A cluster for each task"</strong>"You can flag a task, leave it and come back."</li>
            <li>
                <strong>"The real routine"</strong>
                "You connect to the host of each task with ssh, as an ordinary user with sudo."
            </li>
            <li>
                <strong>"No help"</strong>
                "You have the console and the notes, but no diagram, no hints, no tips and no undo."
            </li>
            <li><strong>{format!("You pass with {PASS} %")}</strong>"Only the final state counts."</li>
            <li>
                <strong>"Another try"</strong>
                "Afterward, you can retry each task with new values and without a clock."
            </li>
        </ul>
        <p class="prose">
            "Neither the CNCF nor the Linux Foundation endorses this exam, and nobody has compared its scores with real ones. "
            "The clusters simulate Kubernetes "{protocol::release::KUBERNETES_MINOR}". The real exam may use a later release."
        </p>
        <Preparation />
    }
}
