//! Your own Markdown beside the cluster: the stored notes at `/your-notes`, and the site's folder below `/read`. Both are
//! in the part `author`, with the parser.

mod bar;
mod bookmark;
mod contents;
mod hosted;
mod linked;
mod outline;
mod reader;
mod sections;
mod start;
mod warnings;

pub(crate) use hosted::{lazy_hosted_page, placeholder};

use crate::base::{
    dom,
    layout::{Layout, Pane},
    lazy::{LazyView, use_downloads, wasm_split},
    route::Route,
    router::{Router, TEXT},
};
use crate::link::{
    catalog::Loaded,
    own_notes::{Notes, OwnNotes},
};
use crate::pages::notes::{Failed, Loading};
use crate::views::files::{Hub, LatestTransfer};
use bar::Bar;
use contents::FolderPage;
use leptos::prelude::*;
use linked::LinkedPage;
use outline::{Opened, Outline};
use reader::Reader;
use start::Start;
use std::sync::Arc;
use tutorial::notes::{Address, EXAMPLE, Library, Page};

#[wasm_split(author, fallible)]
pub(crate) fn lazy_page() -> LazyView {
    Ok(ViewFn::from(StoredPage))
}

#[component]
fn StoredPage() -> impl IntoView {
    let router: Router = expect_context();
    let own_notes: OwnNotes = expect_context();
    own_notes.load_stored();

    // The page stays behind a pane that fills the screen.
    let address = Memo::new(move |last: Option<&Address>| {
        let named = Address::parse(&router.fragment.get()).filter(|_| router.route.get() == Route::YourNotes);
        named.or(last.cloned()).unwrap_or_default()
    });
    let anchor = Signal::derive(move || match address.get() {
        Address::Path { anchor, .. } => anchor,
        Address::Start | Address::Example | Address::Linked => String::new(),
    });
    let place = Memo::new(move |_| match address.get() {
        Address::Path { path, .. } => Address::of(&path),
        other => other,
    });

    Effect::new(move || {
        own_notes.open_path.set(if let Address::Path { path, .. } = place.get() { Some(path) } else { None });
    });
    on_cleanup(move || own_notes.open_path.set(None));

    let outline = Outline::default();
    let page = move || match place.get() {
        Address::Example => {
            view! { <Reader page=Page::read("", EXAMPLE, &Library::default()) anchor outline /> }.into_any()
        }
        Address::Linked => view! { <LinkedPage outline /> }.into_any(),
        place => match (place, own_notes.stored.get()) {
            (_, Loaded::Loading) => Loading.into_any(),
            (_, Loaded::Failed(reason)) => {
                view! { <Failed reason try_again=move || own_notes.load_stored() /> }.into_any()
            }
            (Address::Path { path, .. }, Loaded::Here(notes)) => match page_at(&notes, &path, anchor, outline) {
                Some(page) => page,
                None if own_notes.is_outdated(&notes) => Loading.into_any(),
                None => view! { <NotStored path /> }.into_any(),
            },
            (_, Loaded::Here(notes)) => view! { <Start notes /> }.into_any(),
        },
    };
    let trail = move || match place.get() {
        Address::Start => Some(view! { <span>"They stay in this browser"</span> }.into_any()),
        Address::Example => {
            Some(view! { <a href=Address::Start.href()>"Your notes"</a><span>"An example"</span> }.into_any())
        }
        Address::Linked => Some(view! { <span>"A shared note"</span> }.into_any()),
        Address::Path { .. } => None,
    };

    view! { <Frame outline trail>{page}</Frame> }
}

/// The note, the manifest or the folder with a path; `None` if there is none.
fn page_at(notes: &Arc<Notes>, path: &str, anchor: Signal<String>, outline: Outline) -> Option<AnyView> {
    let opened = Opened { notes: notes.clone(), path: path.to_owned() };
    if let Some(page) = notes.page(path) {
        return Some(view! { <Reader page anchor outline opened /> }.into_any());
    }
    let is_folder = !notes.library.notes_in(path).is_empty();
    is_folder.then(|| view! { <FolderPage opened outline /> }.into_any())
}

/// What is around each page: the bar, and the news of a drop.
#[component]
fn Frame(
    outline: Outline,
    /// Says where you are, on a page without an outline.
    #[prop(optional, into)]
    trail: ViewFn,
    children: Children,
) -> impl IntoView {
    let layout: Layout = expect_context();
    let hub: Hub = expect_context();
    // The code that takes a drop otherwise waits for the cluster.
    use_downloads().start_background();

    view! {
        <div class="own-notes">
            <Bar outline trail />
            <div aria-live="polite">
                <Show when=move || !layout.shows(Pane::Console)>
                    <LatestTransfer hub />
                </Show>
            </div>
            {children()}
        </div>
    }
}

#[component]
fn NotStored(path: String) -> impl IntoView {
    view! {
        <div class="note">
            <PageTitle words="This browser does not have these notes".to_owned() />
            <p class="summary">"Notes stay in the browser into which they were dropped. Drop "{path}" here to open it."</p>
        </div>
    }
}

/// The title of a page, which begins at its top. The link that has led here is gone, so the title takes the focus.
#[component]
fn PageTitle(
    words: String,
    /// Whether the page only replaces an earlier version of itself.
    #[prop(optional)]
    is_renewed: bool,
) -> impl IntoView {
    let router: Router = expect_context();
    let title = NodeRef::<leptos::html::H1>::new();
    Effect::new(move || {
        let Some(title) = title.get().filter(|_| !is_renewed) else { return };
        if router.visits.get_untracked() > 0 && dom::nobody_has_focus() {
            dom::focus_element(&title);
        }
        if let Some(pane) = document().get_element_by_id(TEXT) {
            pane.set_scroll_top(0);
        }
    });

    view! { <h1 node_ref=title tabindex="-1" dir="auto">{words}</h1> }
}
