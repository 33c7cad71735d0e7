//! The page of a lab, as the build writes it (`xtask/src/pages/lab.rs`).

use super::Body;
use crate::base::{
    dom,
    layout::{once_built, piece},
    lazy::{Lazy, LazyView},
};
use crate::pages::practice;
use leptos::prelude::*;
use protocol::LabSetup;

/// The placeholder in a lab's page for the parts that need the script.
pub const CONTROLS: &str = "<!--controls-->";

/// A lab or the list of labs, with the interactive parts inserted into the text.
#[component]
pub fn PageWithControls(html: String) -> impl IntoView {
    let (before, after) = html.split_once(CONTROLS).unwrap_or((&html, ""));
    let is_list = before.contains("class=\"filters\"");
    let (before, after) = (before.to_owned(), after.to_owned());
    view! {
        <div class="note lab-page">
            {piece(move || view! { <Body html=before.clone() class="lab-part" /> }.into_any())}
            {once_built(move || view! { <Lazy view=move || controls(is_list) /> }.into_any())}
            {piece(move || view! { <Body html=after.clone() class="lab-part" /> }.into_any())}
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
