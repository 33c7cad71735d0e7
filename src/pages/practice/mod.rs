//! Practice: labs, incidents and the mock exam. The crate `page` has their flows. Each has a `link` here, which connects
//! it to the browser and the cluster, and views that draw its state.

mod cluster;
pub mod exam;
mod hints;
pub mod incidents;
mod lab;
mod list;
mod ticks;

pub use lab::lazy_lab_controls;
pub use list::lazy_list;

use crate::base::lazy::Lazy;
use crate::link::world_link::PracticeFacet;
use leptos::prelude::*;

/// The bar of the exam, on every page while the cluster of a task is open.
#[component]
pub fn ExamBar() -> impl IntoView {
    let world = PracticeFacet::from_context();
    let is_task =
        Memo::new(move |_| world.lab.with(|lab| lab.as_ref().is_some_and(|lab| lab.starts_with(exam::SESSIONS))));
    move || is_task.get().then(|| view! { <Lazy view=exam::lazy_bar /> })
}
