//! Which component each island of a text gets.

use super::run::{PlainRunButtons, RunButtons};
use crate::base::{
    island::{Place, Text},
    layout::{Layout, Stage},
    lazy::{Lazy, use_downloads},
};
use crate::link::{note::Run, world_link::NoteFacet};
use crate::pages::{drills::Drills, learning::Learning, questions::QuestionsInText, scenes::Scenes};
use crate::views::{insides::lazy_inside_figures, lending::Lender, objects::lazy_figures, sequence::Sequence};
use leptos::prelude::*;
use lesson::{Tools, data::Island};
use protocol::LabSetup;

/// Draws the islands of labs. It is a context, because labs are built on the notes.
#[derive(Clone, Copy)]
pub struct LabIslands(pub fn(Text) -> AnyView);

#[component]
pub fn Islands(text: Text) -> impl IntoView {
    // The data of a lab does not have the values of its session.
    let mut runs = Run::all_in(text);
    runs.retain(|run| run.place.find("[data-value]").is_none());

    if text.data().is_overview() {
        expect_context::<Layout>().limit_tools(Tools { tabs: true, ..text.data().tools });
    }

    let label = if text.data().is_overview() { "Run" } else { "Run in console" };
    let run_buttons = runs.iter().enumerate().map(|(index, run)| {
        view! { <RunButtons run=run.clone() label is_first=index == 0 /> }
    });
    let has_data = |block: &Place| runs.iter().any(|run| run.place.element() == block.element());
    let plain_blocks = text.root().all("figure.run").into_iter().filter(|block| !has_data(block));
    let plain_buttons = plain_blocks.map(|block| view! { <PlainRunButtons block /> }).collect_view();

    let drills = text.islands(|island| if let Island::Drills(ids) = island { Some(ids.clone()) } else { None });
    let drills = drills.into_iter().map(|(place, ids)| view! { <Drills place ids /> });

    // A cluster that is switched off has nothing to look into or ask about yet, so its first step gets the line.
    let is_switched_off = text.data().setup.as_ref().is_some_and(LabSetup::is_switched_off);
    let downloads = use_downloads();
    provide_context(Sequence::of(text));
    let lender = Lender::of(text);
    provide_context(lender);

    view! {
        {run_buttons.collect_view()}
        {plain_buttons}
        <Learning text runs=runs.clone() />
        {drills.collect_view()}
        {use_context::<LabIslands>().map(|LabIslands(draw)| draw(text))}
        {lender.map(|lender| view! { <Scenes text lender /> })}
        <Show when=move || !is_switched_off || downloads.has_background_started()>
            {lender.map(|lender| view! { <QuestionsInText text lender /> })}
            <LiveFigures text />
        </Show>
    }
}

/// The figures that show the reader's cluster. Their code waits until the console can answer, which matters more.
#[component]
fn LiveFigures(text: Text) -> impl IntoView {
    let world = NoteFacet::from_context();
    let stage: Stage = expect_context();
    let has_insides = text.data().islands.iter().any(|island| matches!(island, Island::Inside(_)));
    let has_objects = text.data().islands.iter().any(|island| matches!(island, Island::Objects(_)));

    view! {
        <Show when=move || stage.is_built() && world.can_answer.get()>
            {has_insides.then(|| view! { <Lazy view=move || lazy_inside_figures(text) /> })}
            {has_objects.then(|| view! { <Lazy view=move || lazy_figures(text) /> })}
        </Show>
    }
}
