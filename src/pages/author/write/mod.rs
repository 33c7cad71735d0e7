//! The page `/write`: a lab's text beside the running lab, with its mistakes and its proof.
//!
//! The page has no world of its own. The lab runs in a frame, exactly as it later does in the author's page.

mod banners;
mod draft;
mod editor;
mod preview;
mod proof;
mod publish;
mod report;
mod tools;

use crate::base::{
    lazy::{LazyView, wasm_split},
    router::Router,
};
use crate::link::{
    catalog::{Catalog, Loaded},
    theme::ThemeButton,
};
use crate::pages::header::Doors;
use banners::Banners;
use draft::Draft;
use editor::Editor;
use leptos::prelude::*;
use lesson::{Glossary, ParseError};
use preview::Preview;
use proof::{claims_of, use_proofs};
use publish::Publish;
use report::{FormatSummary, Mistakes, ProofReport};
use tools::Tools;
use tutorial::foreign::{self, EXAMPLE, Written};

/// The lab in the editor, or the mistake that keeps it from running.
type Parsed = Memo<Result<Written, ParseError>>;

#[wasm_split(author, fallible)]
pub(crate) fn lazy_write() -> LazyView {
    Ok(ViewFn::from(Write))
}

#[component]
fn Write() -> impl IntoView {
    let router: Router = expect_context();
    let draft = Draft::restore();
    Effect::new(move || {
        if draft.open_link(&router.fragment.get()) {
            router.drop_fragment();
        }
    });

    let lab: Parsed = Memo::new(move |_| foreign::written(&draft.text.read()));
    let mistakes = use_mistakes(lab);
    let marked = Memo::new(move |_| mistakes.read().iter().map(|mistake| mistake.line).collect());

    // A proof only holds for what it has run.
    let proofs = use_proofs();
    let claims = Memo::new(move |_| lab.read().as_ref().ok()?.task.as_deref().map(claims_of));
    Effect::watch(move || claims.get(), move |_, _, _| proofs.cancel(), false);

    let wanted_line = RwSignal::new(None);
    let on_jump = Callback::new(move |line| wanted_line.set(Some(line)));
    let begin_example = move |_| {
        draft.edit(EXAMPLE.to_owned());
        on_jump.run(1);
    };
    let empty_editor = move || {
        view! {
            <p>
                "The editor is empty. "
                <button type="button" class="button small" on:click=begin_example>"Start with the example"</button>
            </p>
        }
    };
    let proof = move || proofs.latest().map(|proof| view! { <ProofReport proof text=draft.text.into() on_jump /> });

    let is_sharing = RwSignal::new(false);

    view! {
        <a class="skip-link" href="#lab-text">"Skip to the editor"</a>
        <header class="site-header">
            <Doors />
            <ThemeButton />
        </header>
        <Banners draft on_replaced=move || on_jump.run(1) />
        <main class="write">
            <section class="write-text" aria-labelledby="write-title">
                <Tools draft lab proofs on_share=move || is_sharing.set(true) />
                <Editor text=draft.text marked wanted_line on_edit=Callback::new(move |text| draft.edit(text)) />
                <div class="write-report" tabindex="0" role="group" aria-label="Mistakes and proof">
                    <div id="mistakes" role="status">
                        <Show when=move || !draft.text.read().trim().is_empty() fallback=empty_editor>
                            <Mistakes mistakes on_jump />
                        </Show>
                    </div>
                    <div role="status" aria-label="Proof">{proof}</div>
                    <FormatSummary />
                </div>
            </section>
            <Preview text=draft.text can_run=Signal::derive(move || lab.read().is_ok()) />
        </main>
        <Show when=move || is_sharing.get()>
            <Publish draft lab on_close=move || is_sharing.set(false) />
        </Show>
    }
}

/// The mistake that keeps the lab from running, or else those with which it still runs.
fn use_mistakes(lab: Parsed) -> Memo<Vec<ParseError>> {
    let router: Router = expect_context();
    let catalog = Catalog::fetch(router);
    let glossary = super::use_glossary();

    Memo::new(move |_| match &*lab.read() {
        Err(mistake) => vec![mistake.clone()],
        Ok(Written { task: None, .. }) => Vec::new(),
        Ok(Written { task: Some(task), .. }) => {
            let index = if let Loaded::Here(index) = catalog.index.get() { Some(index) } else { None };
            foreign::warnings(task, glossary.read().as_ref().unwrap_or(&Glossary::default()), index.as_deref())
        }
    })
}
