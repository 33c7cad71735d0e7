//! The page of a lab, as the build writes it (`xtask/src/pages/lab.rs`).

use super::Body;
use crate::base::{
    dom,
    layout::{once_built, piece},
    lazy::{Lazy, LazyView},
};
use crate::pages::practice;
use leptos::prelude::*;
use lesson::data::PageData;
use protocol::LabSetup;
use std::sync::Arc;

/// The placeholder in a lab's page for the parts that need the script.
pub const CONTROLS: &str = "<!--controls-->";

/// A lab or the list of labs, with the interactive parts inserted into the text.
#[component]
pub fn PageWithControls(html: String, data: Arc<PageData>) -> impl IntoView {
    let (before, after) = html.split_once(CONTROLS).unwrap_or((&html, ""));
    let is_list = data.lab.is_none();
    let part = |html: &str| {
        let (html, data) = (html.to_owned(), data.clone());
        piece(move || view! { <Body html=html.clone() class="lab-part" data=data.clone() /> }.into_any())
    };

    view! {
        <div class="note lab-page">
            {part(before)}
            {once_built(move || view! { <Lazy view=move || controls(is_list) /> }.into_any())}
            {part(after)}
        </div>
    }
}

async fn controls(is_list: bool) -> LazyView {
    if is_list { practice::lazy_list().await } else { practice::lazy_lab_controls().await }
}

/// An attribute that the build has added to the goal.
pub fn attribute(name: &str) -> String {
    let goal = dom::document().and_then(|page| page.query_selector(".goal").ok().flatten());
    goal.and_then(|goal| goal.get_attribute(name)).unwrap_or_default()
}

/// The initial world of this page's lab.
pub fn setup() -> Option<LabSetup> {
    lesson::step::from_attribute(&attribute("data-world"))
}
