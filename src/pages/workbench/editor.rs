//! The place of the files and their editor: the Playground's first pane, and elsewhere a view of the cluster.

use super::cluster::OnceShown;
use crate::base::{
    dom,
    layout::{ClusterView, Layout, Pane, Stage},
    lazy::{Lazy, use_downloads},
};
use crate::views::files::lazy_files;
use leptos::prelude::*;

const IN_PLAYGROUND: &str = "playground-files";

pub fn view(layout: Layout) -> AnyView {
    let stage: Stage = expect_context();
    let is_here = Memo::new(move |_| layout.is_playground());
    let shown = Signal::derive(move || match is_here.get() {
        true => layout.shows(Pane::Notes),
        false => layout.view.get() == ClusterView::Files && layout.shows(Pane::Cluster),
    });
    // The editor needs the messages about transfers.
    let downloads = use_downloads();
    Effect::new(move || {
        if shown.get() {
            downloads.start_background();
        }
    });
    // One editor moves between the two places, so that it keeps what is not saved.
    let files = NodeRef::<leptos::html::Div>::new();
    Effect::new(move |_| {
        let id = if is_here.get() { IN_PLAYGROUND } else { "view-files" };
        let place = dom::document().filter(|_| stage.is_built()).and_then(|page| page.get_element_by_id(id));
        if let (Some(place), Some(files)) = (place, files.get()) {
            let _ = place.append_child(&files);
        }
    });
    view! {
        <div class="playground-editor" hidden=move || !is_here.get()>
            <div class="pane-bar"><h1>"Playground"</h1><h2>"Paste your YAML, and see your application."</h2><a href="etcd">"etcd playground"</a></div>
            <div class="inside" id=IN_PLAYGROUND><div class="files-holder" node_ref=files><OnceShown shown><Lazy view=move || lazy_files(shown) /></OnceShown></div></div>
        </div>
    }
    .into_any()
}
