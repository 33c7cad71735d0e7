//! Shares the session as a link or a file, and restores the saved one.

mod fields;
mod files;
mod note;
pub mod snippet;

pub use fields::{CopyField, FileButton};
pub use files::{FileChoice, FileList};

use crate::base::{
    dialog::{Dialog, SiteDialog, use_dialogs},
    lazy::{LazyView, wasm_split},
    paint,
    router::Router,
};
use crate::link::{
    opening::Chosen,
    session,
    store::{self, Draft},
    world_link::ShareFacet,
};
use crate::views::player::viewpoint;
use leptos::{either::Either, prelude::*, task::spawn_local};
use note::NoteChoice;
use page::viewpoint::{Playing, Viewpoint};
use protocol::Session;
use snippet::SessionSnippet;
use web_sys::Event;

/// The name of the file of a shared session, which only has the files that you have chosen.
const SHARED_FILE: &str = "kubarium-session.txt";
/// The name of the file of a whole session.
pub const WHOLE_FILE: &str = "kubarium-session-with-all-files.txt";

#[component]
pub fn ShareButton() -> impl IntoView {
    let dialogs = use_dialogs();
    view! {
        <button
            type="button"
            class="icon-button new-cluster shares"
            aria-label="Share"
            title="Share this cluster as a link or a file"
            on:click=move |_| dialogs.open(SiteDialog::Share)
        >
            <svg viewBox="0 0 20 20" width="16" height="16" aria-hidden="true">
                <path
                    d="M10 12V3M6.5 6 10 2.5 13.5 6M5 9.5H4v7.5h12V9.5h-1"
                    fill="none"
                    stroke="currentColor"
                    stroke-width="1.6"
                />
            </svg>
            <span>"Share"</span>
        </button>
    }
}

#[wasm_split(sharing, fallible)]
pub(crate) fn lazy_share() -> LazyView {
    Ok(ViewFn::from(ShareDialog))
}

#[component]
fn ShareDialog() -> impl IntoView {
    let world = ShareFacet::from_context();
    let dialogs = use_dialogs();
    let said = RwSignal::new(String::new());

    let viewpoint = untrack(viewpoint::reader());
    let is_presented = RwSignal::new(matches!(viewpoint.playing, Some(Playing::Command(_))));
    let choice = FileChoice::new();
    let link = move || {
        let viewpoint = viewpoint.clone();
        Some(match session::to_link(&linked_session(world, choice.session()?, &viewpoint)) {
            Ok(fragment) => Either::Left(view! { <Link viewpoint is_presented fragment choice said /> }),
            Err(reason) => Either::Right(view! {
                <p>{format!("There is no link: {reason}. You can still share the cluster as a file.")}</p>
            }),
        })
    };

    let download = move |_| match untrack(|| choice.session()) {
        Some(session) => paint::download(SHARED_FILE, &session::to_text(&session)),
        None => said.set("The cluster is still starting. Try again in a moment.".to_owned()),
    };
    let open_file = move |event: Event| {
        let chosen = Chosen::of(&event);
        said.set("Opening the file…".to_owned());
        spawn_local(async move {
            match async { chosen.await?.open(*world).await }.await {
                Ok(None) => dialogs.close(),
                Ok(Some(words)) => said.set(words),
                Err(reason) => said.set(format!("The file could not be opened: {reason}.")),
            }
        });
    };

    view! {
        <Dialog class="search share" attr:aria-labelledby="share" on_close=move || dialogs.close()>
            <h2 id="share">"Share this cluster"</h2>
            <p class="quiet">
                "The link and the file record what you ran, saved and pressed, but no unsaved text in the editor. Anyone \
                who opens them replays those inputs. After an update of the site, the results can differ: to \
                keep your files and objects, export them in Your clusters."
            </p>
            <FileList choice />
            <Show when=move || world.is_cut()>
                <p role="alert">
                    "This cluster cannot store any more inputs, so your latest ones are missing from the link and the file."
                </p>
            </Show>
            {link}
            <div class="actions">
                <button type="button" class="button" on:click=download>"Download it as a file"</button>
                <FileButton on_change=open_file>"Open a file"</FileButton>
            </div>
            {world.aside().map(|draft| view! { <PutAside draft said /> })}
            <p role="status">{said}</p>
            <div class="actions">
                <Show when=store::is_lasting>
                    <button type="button" class="button" on:click=move |_| dialogs.open(SiteDialog::Clusters)>
                        "Your clusters"
                    </button>
                </Show>
                <button type="button" class="button" on:click=move |_| dialogs.close()>"Close"</button>
            </div>
        </Dialog>
    }
}

/// The session for a link. A link to a story tells it again, so its session ends where the story has begun.
fn linked_session(world: ShareFacet, mut session: Session, viewpoint: &Viewpoint) -> Session {
    if let (Some(Playing::Story(_)), Some(began)) = (viewpoint.playing, world.playback.told_since.get_untracked()) {
        session.cut(session.log.partition_point(|logged| logged.at < began), began);
    }
    session
}

/// The link to a session, which is in `fragment`, and the HTML that embeds it.
#[component]
fn Link(
    viewpoint: Viewpoint,
    is_presented: RwSignal<bool>,
    fragment: String,
    choice: FileChoice,
    said: RwSignal<String>,
) -> impl IntoView {
    let router: Router = expect_context();
    let explanation = match viewpoint.playing {
        Some(Playing::Story(_)) => {
            "The link tells this story again, up to the step that you see. Names, times and counts may differ."
        }
        None if ShareFacet::from_context().playback.is_kept.get_untracked() => {
            "The link opens your cluster with everything that has happened in it, and does not tell the story again."
        }
        _ => "The link also restores what you see: the layout, the view, the step and a paused clock.",
    };

    let note = RwSignal::new(String::new());
    let link = Memo::new(move |_| {
        let query = Viewpoint { is_presented: is_presented.get(), ..viewpoint.clone() }.replace_in("");
        router.with_fragment(&if query.is_empty() { query } else { format!("?{query}") }, &fragment)
    });

    view! {
        {move || view! { <CopyField text=link.get() + &note.read() what="link" label="Link to this cluster" said /> }}
        <p class="quiet">{explanation}</p>
        <NoteChoice suffix=note files=choice />
        <label class="share-choice">
            <input type="checkbox" bind:checked=is_presented />
            "Open it as a presentation, on the whole page"
        </label>
        {move || view! { <SessionSnippet link=link.get() said /> }}
    }
}

/// Offers the session that a new cluster or another session has replaced.
#[component]
fn PutAside(
    draft: Draft,
    /// Gets the reason if it cannot be opened.
    said: RwSignal<String>,
) -> impl IntoView {
    let world = ShareFacet::from_context();
    let dialogs = use_dialogs();
    let size = format!("“{}” holds {}.", draft.entry.name, page::words::count(draft.entry.inputs, "input"));

    let draft = StoredValue::new_local(draft);
    let bring_back = move |_| match world.open_stored(draft.get_value()) {
        Ok(()) => dialogs.close(),
        Err(reason) => said.set(format!("The cluster could not be opened: {reason}.")),
    };
    let download = move |_| paint::download(WHOLE_FILE, &draft.read_value().to_text());

    view! {
        <h3>"The cluster that was put aside"</h3>
        <p class="quiet">{size}</p>
        <div class="actions">
            <button type="button" class="button" on:click=bring_back>"Bring it back"</button>
            <button type="button" class="button" on:click=download>"Download it with all its files"</button>
        </div>
    }
}
