//! The dialog "Report a mistake". Any element with the attribute `data-report` opens it.

use crate::base::{
    dialog::{opened_dialog, use_dialogs},
    dom,
    lazy::LazyView,
    router::Router,
};
use crate::link::{session, world_link::ShareFacet};
use crate::views::share::CopyField;
use leptos::prelude::*;
use page::report::{Report, issue_address};
use wasm_split_helpers::wasm_split;
use web_sys::Event;

/// The release, and the hashed folders that identify its build.
fn version() -> String {
    let folder = |name: &str| Some(dom::meta(name)?.split_once('/')?.0.to_owned());
    let folders: Vec<String> = ["kubarium-site", "kubarium-worker"].into_iter().filter_map(folder).collect();
    format!("{} ({})", env!("CARGO_PKG_VERSION"), folders.join(", "))
}

/// The page with its heading, drill or incident. The fragment of an embedded page can contain a session.
fn current_page(router: Router) -> String {
    let path = router.route.get_untracked().path();
    let fragment = router.fragment.get_untracked();
    let is_private = router.embedded || fragment.starts_with(session::LINK);
    if is_private || fragment.is_empty() { path } else { format!("{path}#{fragment}") }
}

/// The link to the repository that the build names, if it names one.
fn destination(text: &str) -> AnyView {
    let Some(repository) = dom::meta("kubarium-repository") else {
        return view! { <span class="quiet">"Send it to the people who run this site."</span> }.into_any();
    };

    let (address, has_text) = issue_address(&repository, &String::from(js_sys::encode_uri_component(text)));
    let label = if has_text { "Open it as a new issue" } else { "Paste it into a new issue" };
    view! { <a class="button" href=address target="_blank" rel="noopener">{label}</a> }.into_any()
}

#[wasm_split(views, fallible)]
pub fn lazy_report(quote: Option<String>) -> LazyView {
    Ok(ViewFn::from(move || view! { <ReportDialog quote=quote.clone() /> }))
}

#[component]
fn ReportDialog(quote: Option<String>) -> impl IntoView {
    let world = ShareFacet::from_context();
    let router: Router = expect_context();
    let dialogs = use_dialogs();
    let dialog = opened_dialog();
    let description = RwSignal::new(String::new());
    let session_link = RwSignal::new(None::<String>);
    let status = RwSignal::new(String::new());

    let text = Memo::new(move |_| {
        let report = Report {
            description: description.get(),
            version: version(),
            page: current_page(router),
            quote: quote.clone(),
            session_link: session_link.get(),
        };
        report.text()
    });

    let choose_session = move |event: Event| {
        status.set(String::new());
        match event_target_checked(&event).then(|| session::to_link(&world.session())) {
            None => session_link.set(None),
            Some(Ok(link)) => session_link.set(Some(router.with_fragment("", &link))),
            Some(Err(reason)) => status.set(format!("There is no link: {reason}. Attach the file from Share instead.")),
        }
    };
    let describe = move |event: Event| description.set(event_target_value(&event));
    let close = move |_| dialog.get_untracked().iter().for_each(web_sys::HtmlDialogElement::close);

    view! {
        <dialog class="search share report-form" aria-labelledby="report-title" node_ref=dialog on:close=move |_: Event| dialogs.close()>
            <h2 id="report-title">"Report a mistake"</h2>
            <label>"What is wrong, and what did you expect?"<textarea rows="3" on:input=describe></textarea></label>
            <label>
                <input type="checkbox" on:change=choose_session />
                " Add a link to my session, with everything that I typed or uploaded in it"
            </label>
            <p class="quiet">"This is the whole report. Nothing is sent unless you send it."</p>
            {move || view! { <CopyField text=text.get() what="report" label="The report" said=status /> }.into_any()}
            <p role="status">{move || status.get()}</p>
            <div class="actions">
                {move || destination(&text.get())}
                <button type="button" class="button" on:click=close>"Close"</button>
            </div>
        </dialog>
    }
}
