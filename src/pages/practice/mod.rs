//! Practice: labs, incidents, the mock exam and trials. The crate `page` has their flows. Each has a `link` here, which
//! connects it to the browser and the cluster, and components that draw its state.

mod cluster;
mod controls;
pub mod exam;
mod findings;
mod hints;
pub mod incidents;
mod lab;
mod list;
mod names;
mod panes;
mod ticks;
mod titles;

pub use exam::provide_desk;

use crate::base::island::{Mount, Text};
use crate::base::{layout::Stage, lazy::Lazy};
use crate::link::world_link::PracticeFacet;
use leptos::prelude::*;
use lesson::data::Island;

/// Brings the lab or the list of labs in a text to life, once the page is built.
#[component]
pub fn Labs(text: Text) -> impl IntoView {
    let stage: Stage = expect_context();
    let root = text.root();

    let controls = move || {
        let (goal, ()) = text.islands(|island| (*island == Island::Goal).then_some(())).pop()?;
        let data = text.data().lab.clone()?;
        Some(view! { <Mount at=goal after=true><Lazy view=move || lab::lazy_controls(data.clone(), root) /></Mount> })
    };
    let list = move || {
        let pick = |island: &Island| if let Island::Labs(subjects) = island { Some(subjects.clone()) } else { None };
        let (place, subjects) = text.islands(pick).pop()?;
        let below = root.find(".after-labs")?;
        Some(
            view! { <Mount at=below after=true><Lazy view=move || list::lazy_list(place, subjects.clone()) /></Mount> },
        )
    };
    view! { <Show when=move || stage.is_built()>{controls()}{list()}</Show> }
}

/// The bar of the exam, on every page while the cluster of a task is open.
#[component]
pub fn ExamBar() -> impl IntoView {
    let world = PracticeFacet::from_context();
    let is_task =
        Memo::new(move |_| world.lab.with(|lab| lab.as_ref().is_some_and(|lab| lab.starts_with(exam::SESSIONS))));
    move || is_task.get().then(|| view! { <Lazy view=exam::lazy_bar /> })
}
