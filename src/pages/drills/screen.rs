//! Loads the drills, and shows their map or a round.

use super::{Setting, link::RoundLink, map::Map, summary::Summary, turn::CurrentTurn};
use crate::base::{
    fetch,
    flow::FlowLink,
    island::Place,
    lazy::{LazyView, wasm_split},
    router::Router,
};
use crate::link::embed;
use crate::views::hooks::use_today;
use leptos::{either::Either, prelude::*};
use lesson::{
    drill::Drills,
    site::{CHEAT_SHEETS, DRILLS, ETCD},
};
use std::sync::Arc;

async fn load(router: Router) -> Result<Arc<Drills>, String> {
    let text = fetch::text(&router.asset("content/drills.txt")).await?;
    Drills::from_text(&text).map(Arc::new).ok_or_else(|| "their file could not be read".to_owned())
}

#[wasm_split(drills, fallible)]
pub(crate) fn lazy_screen(names: Signal<String>, setting: Setting, stand_in: Place) -> LazyView {
    Ok(ViewFn::from(move || view! { <Screen names setting stand_in /> }))
}

/// Rounds of the named drills, or the map if the names match none.
#[component]
fn Screen(
    /// Tools, decks and ids, with commas.
    names: Signal<String>,
    setting: Setting,
    /// Is removed when the file of the drills has loaded, or failed to.
    stand_in: Place,
) -> impl IntoView {
    let router: Router = expect_context();
    let drills = LocalResource::new(move || load(router));
    Effect::new(move || {
        if drills.read().is_some() {
            stand_in.element().remove();
        }
    });

    let failure = RwSignal::new(None::<String>);
    let on_stop = Callback::new(move |reason| failure.set(Some(reason)));
    let on_retry = Callback::new(move |()| match failure.get_untracked() {
        Some(_) => failure.set(None),
        None => drills.refetch(),
    });

    // A `Suspense` would take the summary out of the page, and its focus away, while the link to the next thing loads.
    let content = move || {
        let names = names.get();
        Some(match failure.get().map(Err).or_else(|| drills.get())? {
            Ok(drills) => Either::Left(view! { <RoundsOrMap drills names setting on_stop /> }),
            Err(reason) => Either::Right(view! { <Stopped reason setting on_retry /> }),
        })
    };
    view! { <div tabindex="-1" data-keeps-focus="">{content}</div> }
}

#[component]
fn RoundsOrMap(drills: Arc<Drills>, names: String, setting: Setting, on_stop: Callback<String>) -> impl IntoView {
    if drills.named(&names).is_empty() {
        if !names.is_empty() {
            embed::tell(expect_context(), embed::Event::Missing);
        }
        let today = use_today();
        return Either::Left(move || view! { <Map drills=drills.clone() unknown=names.clone() today=today.get() /> });
    }

    let [sheet, _] = CHEAT_SHEETS;
    let neighbors = view! {
        <nav class="door-pages" aria-label="etcdctl">
            <a href=ETCD.path>"Playground"</a>
            <a href="drills#etcdctl" aria-current="page">"Drills"</a>
            <a href=sheet.path>"Cheat sheet"</a>
        </nav>
    };

    let link = RoundLink::start(drills, names, setting, on_stop);
    let is_running = link.select(|round| round.current().is_some());
    Either::Right(view! {
        <HiddenTitle setting />
        {link.is_on_etcd_way.then_some(neighbors)}
        <Show when=move || is_running.get() fallback=move || view! { <Summary link /> }>
            <CurrentTurn link />
        </Show>
    })
}

#[component]
fn Stopped(
    /// The end of a sentence.
    reason: String,
    setting: Setting,
    on_retry: Callback<()>,
) -> impl IntoView {
    view! {
        <HiddenTitle setting />
        <div class="late">
            <p role="alert">{format!("The drills have stopped: {reason}.")}</p>
            <button type="button" class="button" on:click=move |_| on_retry.run(())>"Try again"</button>
        </div>
    }
}

/// The page's title for screen readers. A note has its own.
#[component]
fn HiddenTitle(setting: Setting) -> impl IntoView {
    (setting == Setting::Page).then(|| view! { <h1 class="visually-hidden">{DRILLS.title}</h1> })
}
