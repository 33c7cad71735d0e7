//! A page of the folder that is served or published with the site.

use super::outline::Outline;
use super::{Frame, PageTitle, page_at};
use crate::base::{
    layout::prerendered::Prerendered,
    lazy::{LazyView, wasm_split},
    route::Route,
    router::Router,
};
use crate::link::{
    catalog::Loaded,
    own_notes::{Notes, OwnNotes},
    store::notes::Bundle,
};
use crate::pages::notes::{Failed, Loading};
use crate::views::files::Hub;
use leptos::{prelude::*, task::spawn_local};
use tutorial::notes::hosted::Role;
use tutorial::notes::{anchor_in, intake};

/// What the pane shows until the notes and their code have arrived: the prerendered text, if the visit has begun here.
pub(crate) fn placeholder(route: &Route) -> ViewFn {
    let html = expect_context::<Prerendered>().html(&route.path());
    ViewFn::from(move || match html.clone() {
        Some(html) => view! { <div class="own-notes" inner_html=html></div> }.into_any(),
        None => Loading.into_any(),
    })
}

#[wasm_split(author, fallible)]
pub(crate) fn lazy_hosted_page(slug: String) -> LazyView {
    Ok(ViewFn::from(move || view! { <HostedPage slug=slug.clone() /> }))
}

#[component]
fn HostedPage(slug: String) -> impl IntoView {
    let router: Router = expect_context();
    let own_notes: OwnNotes = expect_context();
    own_notes.load_hosted();
    supply_served_files(own_notes);

    let placeholder = placeholder(&Route::HostedNote(slug.clone()));
    let slug = StoredValue::new(slug);
    let anchor = Signal::derive(move || anchor_in(&router.fragment.read()));
    let outline = Outline::default();
    follow_title(own_notes, slug);

    let page = move || match own_notes.hosted.get() {
        Loaded::Loading => Loading.into_any(),
        Loaded::Failed(reason) => view! { <Failed reason try_again=move || own_notes.load_hosted() /> }.into_any(),
        Loaded::Here(notes) => {
            let path = notes.library.path_of(&slug.read_value());
            let page = path.and_then(|path| page_at(&notes, path, anchor, outline));
            page.unwrap_or_else(|| missing(&notes).into_any())
        }
    };
    let problem = move || own_notes.problem.get().map(|reason| format!("Your changes are not shown: {reason}."));
    let has_arrived = move || !matches!(*own_notes.hosted.read(), Loaded::Loading);

    view! {
        <Show when=has_arrived fallback=placeholder>
            <Frame outline>
                <p class="own-problem" role="status">{problem}</p>
                {page}
            </Frame>
        </Show>
    }
}

fn missing(notes: &Notes) -> impl IntoView + use<> {
    let contents = notes.bundles.first().map(|bundle| super::contents::list(notes, &bundle.name));
    view! {
        <div class="note">
            <PageTitle words="There is no such note".to_owned() />
            <p class="summary">"It may have been renamed or deleted. The folder has these notes:"</p>
            {contents}
        </div>
    }
}

fn follow_title(own_notes: OwnNotes, slug: StoredValue<String>) {
    Effect::new(move || {
        let Loaded::Here(notes) = own_notes.hosted.get() else { return };
        let Some(hosted) = &notes.hosted else { return };
        let heading = match notes.library.path_of(&slug.read_value()) {
            Some(path) if notes.text(path).is_some() => notes.title(path),
            Some(path) => hosted.folder_title(path),
            None => "Not found".to_owned(),
        };
        own_notes.document_title.set(Some(hosted.document_title(&notes.library, &heading)));
    });
}

/// Gives the cluster the manifests and scripts of a served folder whenever they change, as a drop would. Those of a
/// published folder wait for a button that needs them.
fn supply_served_files(own_notes: OwnNotes) {
    let hub: Hub = expect_context();
    let files = Memo::new(move |_| {
        let Loaded::Here(notes) = own_notes.hosted.get() else { return None };
        notes.hosted.as_ref().filter(|hosted| hosted.role == Role::Served)?;
        let mut bundle: Bundle = notes.bundles.first()?.clone();
        bundle.texts.retain(|path, _| !intake::is_markdown(path));
        Some(bundle).filter(|bundle| !bundle.texts.is_empty())
    });

    Effect::new(move || {
        if let Some(bundle) = files.get() {
            spawn_local(async move { _ = hub.supply_stored(&[&bundle]).await });
        }
    });
}
