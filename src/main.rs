//! Kubarium's site: notes, diagram, console and timeline. It contains no simulation; all data comes from the world's
//! worker as `protocol` messages.

#![forbid(unsafe_code)]

mod base;
mod link;
mod pages;
mod views;

use leptos::prelude::*;
use std::time::Duration;
// Linking it sets the module's allocator.
use wasm_alloc as _;

fn main() {
    base::panic::set_hook();
    // Instantiating the module already takes a while on a slow phone, so the page is built in another task.
    set_timeout(|| mount_to_body(pages::App), Duration::ZERO);
}
