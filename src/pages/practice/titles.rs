//! Links to notes and labs, which show the name of the page until the index with its title has loaded.

use crate::base::{route::Route, router::Router};
use crate::link::catalog::Catalog;
use leptos::prelude::*;

#[component]
pub fn LinkToNote(slug: String) -> impl IntoView {
    let router: Router = expect_context();
    let catalog: Catalog = expect_context();
    let href = router.href(&Route::Note(slug.clone()));
    view! { <a href=href>{move || catalog.title(&slug).unwrap_or_else(|| slug.clone())}</a> }
}

#[component]
pub fn LinkToLab(slug: String) -> impl IntoView {
    let router: Router = expect_context();
    let catalog: Catalog = expect_context();
    let href = router.href(&Route::Lab(slug.clone()));
    view! { <a href=href>{move || catalog.lab_title(&slug).unwrap_or_else(|| slug.clone())}</a> }
}
