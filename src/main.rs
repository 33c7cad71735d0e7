//! Kubarium's site: notes, diagram, console and timeline. It contains no simulation; all data comes from the world's
//! worker as `protocol` messages.

#![forbid(unsafe_code)]

mod app;
mod author;
mod breakage;
mod component;
mod console;
mod diagram;
mod dom;
mod embed;
mod etcd_view;
mod files;
mod header;
mod layout;
mod learning;
mod library;
mod new_cluster;
mod notes;
mod objects;
mod paint;
mod panel;
mod parts;
mod practice;
mod reactive;
mod route;
mod router;
mod session;
mod share;
mod storage;
mod story;
mod theme;
mod timeline;
mod waterfall;
mod workbench;
mod world_link;

fn main() {
    console_error_panic_hook::set_once();
    // Instantiating the module already takes a while on a slow phone, so the page is built in another task.
    dom::after(0, build_page);
}

fn build_page() {
    leptos::mount::mount_to_body(|| {
        let prerendered = layout::prerendered::Prerendered::read();
        leptos::view! { <app::App prerendered=prerendered /> }
    });
}
