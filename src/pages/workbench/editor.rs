//! The place of the files and their editor: the Playground's first pane, and elsewhere a view of the cluster.

use super::cluster::{FILES, OnceShown};
use crate::base::{
    layout::{ClusterView, Layout, Pane, Stage},
    lazy::{Lazy, use_downloads},
};
use crate::views::files::lazy_files;
use leptos::{html, prelude::*};
use web_sys::Element;

#[component]
pub fn Editor() -> impl IntoView {
    let layout: Layout = expect_context();
    let stage: Stage = expect_context();
    let is_in_playground = Memo::new(move |_| layout.is_playground());
    let shown = Signal::derive(move || match is_in_playground.get() {
        true => layout.shows(Pane::Notes),
        false => layout.shown.view.get() == ClusterView::Files && layout.shows(Pane::Cluster),
    });

    // The editor needs the messages about transfers.
    let downloads = use_downloads();
    Effect::new(move || {
        if shown.get() {
            downloads.start_background();
        }
    });

    // One editor moves between the two places, so that it keeps what is not saved.
    let playground = NodeRef::<html::Div>::new();
    let files = NodeRef::<html::Div>::new();
    Effect::new(move || {
        let place = match is_in_playground.get() {
            true => playground.get().map(Element::from),
            false => document().get_element_by_id(FILES.panel),
        };
        if let (true, Some(place), Some(files)) = (stage.is_built(), place, files.get()) {
            let _ = place.append_child(&files);
        }
    });

    view! {
        <div class="playground-editor" hidden=move || !is_in_playground.get()>
            <div class="pane-bar">
                <h1>"Playground"</h1>
                <h2>"Paste your YAML, and see your application."</h2>
                <a href="your-notes">"Open your own notes"</a>
                <a href="etcd">"etcd playground"</a>
            </div>
            <div class="inside" id="playground-files" node_ref=playground>
                <div class="files-holder" node_ref=files>
                    <OnceShown shown><Lazy view=move || lazy_files(shown) /></OnceShown>
                </div>
            </div>
        </div>
    }
}
