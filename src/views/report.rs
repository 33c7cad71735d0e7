//! The dialog "Report a mistake".

use crate::base::{
    dialog::{Dialog, use_dialogs},
    dom,
    lazy::{LazyView, wasm_split},
    panic::version,
    router::Router,
};
use crate::link::{session, world_link::ShareFacet};
use crate::views::share::{CopyField, FileChoice, FileList};
use leptos::{either::Either, prelude::*};
use page::report::{Report, issue_address};

#[wasm_split(sharing, fallible)]
pub(crate) fn lazy_report(quote: Option<String>) -> LazyView {
    Ok(ViewFn::from(move || view! { <ReportDialog quote=quote.clone() /> }))
}

#[component]
fn ReportDialog(
    /// The tip or notice that the report is about.
    quote: Option<String>,
) -> impl IntoView {
    let world = ShareFacet::from_context();
    let router: Router = expect_context();
    let dialogs = use_dialogs();
    let description = RwSignal::new(String::new());
    let status = RwSignal::new(String::new());

    let choice = FileChoice::new();
    let has_session = RwSignal::new(false);
    let link = Memo::new(move |_| has_session.get().then(|| Some(session::to_link(&choice.session()?))).flatten());
    Effect::new(move || match link.get() {
        Some(Err(reason)) => status.set(format!("There is no link: {reason}. Attach the file from Share instead.")),
        _ => status.set(String::new()),
    });

    let text = Memo::new(move |_| {
        let report = Report {
            description: description.get(),
            version: version(),
            page: current_page(router),
            quote: quote.clone(),
            panic: world.last_panic.get(),
            session_link: link.get().and_then(Result::ok).map(|link| router.with_fragment("", &link)),
        };
        report.text()
    });

    view! {
        <Dialog class="search share report-form" attr:aria-labelledby="report-title" on_close=move || dialogs.close()>
            <h2 id="report-title">"Report a mistake"</h2>
            <label>"What is wrong, and what did you expect?"<textarea rows="3" bind:value=description></textarea></label>
            <label>
                <input type="checkbox" bind:checked=has_session />
                " Add a link to my cluster, with everything that I typed in it"
            </label>
            <Show when=move || has_session.get()><FileList choice /></Show>
            <p class="quiet">"This is the whole report. Nothing is sent unless you send it."</p>
            <CopyField text what="report" label="The report" said=status />
            <p role="status">{status}</p>
            <div class="actions">
                <Destination text />
                <button type="button" class="button" on:click=move |_| dialogs.close()>"Close"</button>
            </div>
        </Dialog>
    }
}

/// The link to the repository that the build names, if it names one.
#[component]
fn Destination(text: Memo<String>) -> impl IntoView {
    let Some(repository) = dom::meta("kubarium-repository") else {
        return Either::Left(view! { <span class="quiet">"Send it to the people who run this site."</span> });
    };

    let issue =
        Memo::new(move |_| issue_address(&repository, &String::from(js_sys::encode_uri_component(&text.get()))));
    let address = move || issue.with(|(address, _)| address.clone());
    let label = move || match issue.with(|(_, has_text)| *has_text) {
        true => "Open it as a new issue",
        false => "Paste it into a new issue",
    };
    Either::Right(view! { <a class="button" href=address target="_blank" rel="noopener">{label}</a> })
}

/// The page with its heading, drill or incident. The fragment of an embedded page can contain a session.
fn current_page(router: Router) -> String {
    let path = router.route.get_untracked().path();
    let fragment = router.fragment.get_untracked();
    let is_private = router.embedded || fragment.starts_with(session::LINK);
    if is_private || fragment.is_empty() { path } else { format!("{path}#{fragment}") }
}
