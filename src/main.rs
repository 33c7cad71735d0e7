//! Kubarium's site: notes, diagram, console and timeline. It contains no simulation; all data comes from the world's
//! worker as `protocol` messages.

#![forbid(unsafe_code)]

mod base;
mod link;
mod pages;
mod views;

use base::{dom, layout};
use pages::app;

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
