//! A lab that comes from the address of an embedded page. Such a page stores nothing, so the lab cannot reach the
//! visitor's sessions or progress.

use super::{folder, message, outer_page, steps::Steps, use_glossary, with};
use crate::base::{
    dom,
    lazy::{LazyView, wasm_split},
    route::FOREIGN,
    router::Router,
};
use crate::link::{
    store::{Entry, Origin},
    world_link::AuthorFacet,
};
use crate::pages::notes::Page;
use leptos::{either::EitherOf3, prelude::*};
use leptos_meta::Title;
use lesson::html::Context;
use tutorial::foreign::{self, Foreign};
use tutorial::scenario::Format;

/// The attribute of the document's body from which the styles know the kind of the lab.
const LAYOUT: &str = "data-foreign";

#[wasm_split(author, fallible)]
pub(crate) fn lazy_foreign_lab() -> LazyView {
    Ok(ViewFn::from(ForeignLab))
}

#[component]
fn ForeignLab() -> impl IntoView {
    let router: Router = expect_context();
    let world = AuthorFacet::from_context();
    let glossary = use_glossary();

    // The editor changes the address for each new text. So do links to headings, and the way back from a note.
    let encoded = Memo::new(move |_| {
        let fragment = router.fragment.get();
        foreign::split(&fragment).map_or_else(|| router.carried.get_untracked(), |(lab, _)| lab.to_owned())
    });
    let lab = LocalResource::new(move || open(router, world, encoded.get()));
    let title = move || Some(format!("{} (not part of Kubarium)", lab.get()?.ok()?.title()));
    mark_layout(lab);

    let page = move || {
        let base = router.asset("");
        let html = match lab.get()? {
            Ok(Foreign::Task(lab)) => foreign::lab_page(&Context::new(&base, &glossary.get()?), &lab),
            Ok(Foreign::Note(note)) => foreign::note_page(&Context::new(&base, &glossary.get()?), &note),
            Ok(Foreign::Steps(scenario)) => return Some(EitherOf3::A(view! { <Steps scenario /> })),
            Err(reason) => return Some(EitherOf3::B(view! { <Refusal reason /> })),
        };
        Some(EitherOf3::C(view! { <Page html /> }))
    };

    view! {
        <Show when=move || title().is_some()>
            <Title text=move || title().unwrap_or_default() />
        </Show>
        <ForeignMark encoded />
        <p class="late" role="status" hidden=move || lab.read().is_some()>"Loading the files of this lab…"</p>
        {page}
    }
}

/// Says that the lab comes from someone else.
#[component]
fn ForeignMark(
    /// The lab, as it is in the address.
    encoded: Memo<String>,
) -> impl IntoView {
    let router: Router = expect_context();
    let copy = move || router.asset(&format!("write.html#{}", encoded.get()));

    // Only a page of this site, which is the editor, can be seen from inside its frame.
    let frame = window().frame_element().ok().flatten();
    let is_preview = frame.is_some_and(|frame| matches!(frame.closest("main.write"), Ok(Some(_))));

    view! {
        <p class="foreign-mark" role="note" hidden=is_preview>
            <span>
                <strong>"This lab is not part of Kubarium."</strong>
                " It cannot reach your clusters or your progress."
            </span>
            <a href=copy target="_blank" rel="noopener">"Edit a copy"</a>
        </p>
    }
}

#[component]
fn Refusal(reason: String) -> impl IntoView {
    view! {
        <div class="note lab-refused">
            <h1>"This lab cannot start"</h1>
            <p class="summary" role="alert">{format!("{reason}.")}</p>
        </div>
    }
}

/// The layout around the lab depends on its kind.
fn mark_layout(lab: LocalResource<Result<Foreign, String>>) {
    Effect::new(move || {
        let layout = match lab.get() {
            Some(Err(_)) => "refused",
            Some(Ok(lab)) if lab.is_on_its_own() => "scenes",
            Some(Ok(Foreign::Steps(scenario))) if scenario.format == Format::Killercoda => "steps folder",
            Some(Ok(Foreign::Steps(_))) => "steps",
            _ => "",
        };
        document().body().iter().for_each(|body| dom::set(body, LAYOUT, layout));
    });
    on_cleanup(|| _ = document().body().map(|body| body.remove_attribute(LAYOUT)));
}

/// Reads a lab and starts its world, or tells the outer page why the lab does not start.
async fn open(router: Router, world: AuthorFacet, encoded: String) -> Result<Foreign, String> {
    let lab = async { folder::open(router, &foreign::from_fragment(&encoded)?).await }.await;

    match &lab {
        Ok(lab) => untrack(|| start(router, world, lab, encoded)),
        Err(reason) => complain(reason),
    }
    lab
}

/// Starts the world of a lab, unless it is already running.
fn start(router: Router, world: AuthorFacet, lab: &Foreign, encoded: String) {
    let is_first = router.carried.read().is_empty();
    if router.carried.get() != encoded {
        // The check may have changed.
        world.last_verdict.set(None);
    }
    router.carried.set(encoded);

    if is_first && let Some((_, session)) = foreign::split(&router.fragment.get()) {
        world.open_link(session);
    }
    if let Some(setup) = lab.new_world(world.session().lab.as_ref(), dom::random_seed()) {
        world.start_lab(setup, Entry::new(format!("lab/{FOREIGN}"), lab.title().to_owned(), Origin::Lab));
    }
    if is_first && !lab.is_on_its_own() {
        world.wake();
    }
}

fn complain(reason: &str) {
    if let Some(outer_page) = outer_page() {
        let refusal = with(with(message("type", "kubarium-refused"), "version", 1), "message", reason);
        // This only fails if the target is not a valid origin.
        let _ = outer_page.post_message(&refusal, "*");
    }
}
