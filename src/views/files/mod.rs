//! Files in and out: the tab "Files" with its editor, what you drop on the page, and downloads from the Internet.

mod document;
mod edits;
mod excerpt;
mod hub;
mod intake;
mod internet;
mod notes;
mod scripts;
mod supply;
mod transfers;
mod tree;

pub use hub::Hub;
pub use transfers::LatestTransfer;
pub(crate) use transfers::lazy_transfers;

use crate::base::verbatim::verbatim;
use crate::base::{
    dom,
    layout::{Layout, Pane},
    lazy::{LazyView, wasm_split},
};
use crate::link::world_link::Phase;
use crate::views::console::field::key_event;
use calendar::micros::SECOND;
use document::{Documents, OpenDocument, Unsaved};
use gloo_timers::future::TimeoutFuture;
use internet::Addresses;
use leptos::{html, prelude::*, task::spawn_local_scoped_with_cancellation};
use lesson::spotlight::View;
use page::console::keyboard::Chord;
use page::files::{HOME, path_of};
use tree::{Folders, Tree};
use wasm_bindgen_futures::spawn_local;

/// The pause between two looks at the open folders, in milliseconds.
const PAUSE: u32 = 1_000;
/// The world time by which a new cluster can check a manifest, if it ever can, in microseconds.
const STARTED: u64 = 3 * SECOND;

#[wasm_split(views, fallible)]
pub(crate) fn lazy_files(shown: Signal<bool>) -> LazyView {
    Ok(ViewFn::from(move || view! { <Files shown /> }))
}

/// The tab.
#[component]
fn Files(shown: Signal<bool>) -> impl IntoView {
    let (hub, layout): (Hub, Layout) = (expect_context(), expect_context());
    let (tree, documents) = (Tree::new(hub), Documents::new(hub));
    let is_visible = move || shown.get() && hub.world.phase.get() == Phase::Ready;

    // The file that a note or a step is about opens as soon as it exists.
    let spotlight = hub.world.shown.subject;
    let is_in_lesson = Memo::new(move |_| spotlight.read().view == Some(View::Files));
    let subject = Memo::new(move |_| spotlight.read().file().filter(|_| is_in_lesson.get()).map(str::to_owned));
    let is_only_file =
        move || documents.open.read().as_ref().is_some_and(|open| *tree.roots.read() == [open.path.as_str()]);
    let awaited = RwSignal::new(None);
    Effect::new(move |_| {
        for root in tree.roots.get() {
            tree.open_way_to(&root);
        }
        if let Some(path) = subject.get() {
            documents.close_other_than(&path);
            tree.open_way_to(&path);
        }
        hub.world.phase.track();
        awaited.set(subject.get());
    });

    let refresh = move || async move {
        tree.refresh().await;
        documents.refresh().await;
        if let Some(path) = awaited.get_untracked()
            && documents.point_at(path.clone()).await
        {
            awaited.write_untracked().take_if(|awaited| *awaited == path);
        }
    };
    Effect::new(move |_| {
        hub.changes.track();
        tree.open.track();
        awaited.track();
        if is_visible() {
            spawn_local(refresh());
        }
    });
    let has_started = Memo::new(move |_| {
        let is_up = hub.world.kubernetes.with(|known| !known.pods.is_empty()) || hub.world.clock.get().now > STARTED;
        is_up && hub.world.phase.get() == Phase::Ready && hub.world.can_answer.get()
    });
    Effect::new(move |_| {
        if layout.is_playground() && has_started.get() {
            documents.suggest(format!("{HOME}/app.yaml"), include_str!("example.yaml"));
        }
    });
    // Any program can change files at any time.
    spawn_local_scoped_with_cancellation(async move {
        loop {
            TimeoutFuture::new(PAUSE).await;
            if untrack(is_visible) {
                refresh().await;
            }
        }
    });

    let is_naming = RwSignal::new(false);
    let new_file = NodeRef::<html::Button>::new();
    let create = move |path| {
        is_naming.set(false);
        documents.show(path);
    };
    let cancel = move || {
        is_naming.set(false);
        new_file.get_untracked().iter().for_each(|button| dom::focus_element(button));
    };
    let field = NodeRef::<html::Input>::new();
    let name = move |_| {
        is_naming.set(true);
        request_animation_frame(move || {
            field.try_get_untracked().flatten().iter().for_each(|it| dom::focus_element(it))
        });
    };

    view! {
        <div
            class="files"
            class:has-document=move || documents.open.with(Option::is_some)
            class:in-lesson=is_in_lesson
            class:only-file=is_only_file
        >
            <div class="files-alone" aria-live="polite">
                <Show when=move || !layout.shows(Pane::Console)>
                    <LatestTransfer hub />
                </Show>
            </div>
            <div class="files-side">
                <div class="files-bar">
                    <button type="button" class="button small" on:click=move |_| hub.choose(false, None)>
                        "Add files"
                    </button>
                    <button type="button" class="button small" on:click=move |_| hub.choose(true, None)>
                        "Add a folder"
                    </button>
                    <button type="button" class="button small" id="new-file" node_ref=new_file on:click=name>
                        "New file"
                    </button>
                </div>
                <Show when=move || is_naming.get()>
                    <NameForm field on_create=create on_cancel=cancel />
                </Show>
                <div class="files-list">
                    <Folders tree documents />
                    <Unsaved documents />
                    <Addresses hub />
                </div>
            </div>
            <div class="files-empty">
                <p><strong>"Bring your own files"</strong></p>
                <p>
                    "Drop manifests, a folder or an archive anywhere on this page. They land in the home directory \
                     and stay in your browser."
                </p>
                <p>"Choose a file to edit or download it."</p>
            </div>
            <OpenDocument documents />
        </div>
    }
}

/// Asks for the name of a new file.
#[component]
fn NameForm(
    field: NodeRef<html::Input>,
    /// Gets the absolute path.
    #[prop(into)]
    on_create: Callback<String>,
    #[prop(into)] on_cancel: Callback<()>,
) -> impl IntoView {
    let create = move || {
        let Some(field) = field.get_untracked() else { return };
        match path_of(&field.value()) {
            Some(path) => on_create.run(path),
            None => _ = field.report_validity(),
        }
    };
    let key = move |event: web_sys::KeyboardEvent| match key_event(&event).chord() {
        Chord::Named("Enter") => {
            event.prevent_default();
            create();
        }
        Chord::Named("Escape") => on_cancel.run(()),
        _ => {}
    };

    view! {
        <div class="files-bar">
            <input
                {..verbatim()}
                aria-label="Name of the new file"
                placeholder="pod.yaml"
                required
                node_ref=field
                on:keydown=key
            />
            <button type="button" class="button small primary" on:click=move |_| create()>"Create"</button>
        </div>
    }
}
