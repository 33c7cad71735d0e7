//! The page between rounds: a way into each tool, and the map of the commands that you know.

use super::{backup::BackupReminder, progress::Streak};
use crate::base::{route::Route, router::Router};
use crate::link::store::{self, kinds::drills::Record};
use leptos::prelude::*;
use lesson::drill::{Deck, Drill, Drills, TOOLS};
use lesson::site::{CHEAT_SHEETS, DRILLS, QUESTIONS};
use page::drills::{Mastery, ToolProgress};
use picture::emblem::Emblem;
use std::sync::Arc;

/// A standing as the styles name it, and in words.
fn look(mastery: Mastery) -> (&'static str, &'static str) {
    match mastery {
        Mastery::Known => ("known", "known"),
        Mastery::Due => ("due", "due again"),
        Mastery::Missed => ("missed", "missed"),
        Mastery::New => ("new", "not tried"),
    }
}

/// The address of a round of the named drills.
fn round_href(router: Router, names: &str) -> String {
    format!("{}#{names}", router.href(&Route::Drills))
}

#[component]
pub fn Map(
    drills: Arc<Drills>,
    /// The names in the address, which no drill has; empty if the address has none.
    unknown: String,
    /// The local day since 1970.
    today: u32,
) -> impl IntoView {
    let record = Arc::new(Record::with_notes(store::get(), &drills.entries()));
    let cards = TOOLS.map(|tool| view! { <ToolCard tool drills=drills.clone() record=record.clone() today /> });
    let maps = TOOLS.map(|tool| view! { <ToolMap tool drills=drills.clone() record=record.clone() today /> });
    let sheets = CHEAT_SHEETS.map(|sheet| view! { <a href=sheet.path>{sheet.title}</a> });

    view! {
        <div class="drill-top"><h1>{DRILLS.title}</h1><Streak /></div>
        <p class="summary">{DRILLS.summary}</p>
        {(!unknown.is_empty()).then(|| view! {
            <p class="drill-verdict" role="alert">{format!("There are no drills with the name “{unknown}”.")}</p>
        })}
        <div class="drill-tools">{cards}</div>
        <a class="signpost drill-neighbor" href=QUESTIONS.path>
            <span class="direction">"Practice the architecture"</span>
            <span>{QUESTIONS.title}</span>
        </a>
        {store::is_lasting().then(|| view! { <BackupReminder /> })}
        {maps}
        <p class="site-footer">{sheets}</p>
    }
}

/// The card from which the rounds of a tool start, with a square for each of its everyday commands.
#[component]
fn ToolCard(tool: &'static str, drills: Arc<Drills>, record: Arc<Record>, today: u32) -> impl IntoView {
    let router: Router = expect_context();
    let progress = ToolProgress::new(tool, &drills.entries(), &record, today);
    let words = match progress {
        ToolProgress { last_day: None, core, .. } => format!("{core} everyday commands, each with an example"),
        ToolProgress { due: 0, .. } => progress.summary(),
        ToolProgress { due, .. } => format!("{} · {due} due today", progress.summary()),
    };
    let beyond = match progress.others_known {
        0 => format!("{} more drills follow.", progress.others),
        known => format!("You also know {known} of {} other drills.", progress.others),
    };

    let square = |(_, drill): (&Deck, &Drill)| {
        let (state, _) = look(Mastery::new(&record, &drill.id, today));
        view! { <i data-state=state title=drill.command.clone()></i> }
    };
    let core = drills.core.iter().flat_map(|id| drills.named(id)).filter(|(deck, _)| deck.tool == tool);
    let squares = core.map(square).collect_view();
    let emblem = if tool == "etcdctl" { Emblem::EtcdctlDrill } else { Emblem::KubectlDrill };

    view! {
        <section>
            <div inner_html=emblem.markup()></div>
            <div class="drill-top">
                <div><h2>{tool}</h2><p>{words}</p></div>
                <a class="button primary" href=round_href(router, tool) aria-label=format!("Start a round of {tool}")>
                    "Start a round"
                </a>
            </div>
            <div class="drill-squares" aria-hidden="true">{squares}</div>
            <p class="drill-beyond">{beyond}</p>
        </section>
    }
}

/// The decks of a tool, below a legend.
#[component]
fn ToolMap(tool: &'static str, drills: Arc<Drills>, record: Arc<Record>, today: u32) -> impl IntoView {
    let legend = [Mastery::Known, Mastery::Due, Mastery::Missed, Mastery::New].map(|mastery| {
        let (state, words) = look(mastery);
        view! { <span data-state=state>{words}</span> }
    });
    let decks = drills.decks.iter().filter(|deck| deck.tool == tool);
    let decks = decks.map(|deck| view! { <DeckCard deck core=&drills.core record=&record today /> }).collect_view();

    view! {
        <div class="drill-top drill-legend">
            <h2>{format!("All drills for {tool}")}</h2>
            <p class="drill-chips">{legend}<span class="is-core" data-state="new">"everyday"</span></p>
        </div>
        <div class="drill-map">{decks}</div>
    }
}

/// A deck, with a link for each of its drills.
#[component]
fn DeckCard<'a>(
    deck: &'a Deck,
    /// The ids of the everyday commands.
    core: &'a [String],
    record: &'a Record,
    today: u32,
) -> impl IntoView + use<> {
    let router: Router = expect_context();
    let chip = |drill: &Drill| {
        let (state, words) = look(Mastery::new(record, &drill.id, today));
        let is_core = core.contains(&drill.id);
        let label = format!("{}: {words}{}", drill.command, if is_core { ", everyday" } else { "" });
        let href = round_href(router, &drill.id);
        view! {
            <a class:is-core=is_core href=href aria-label=label data-state=state translate="no">
                {drill.command.clone()}
            </a>
        }
    };
    let age = deck.old_release().map(|release| {
        format!("Only for old clusters. These drills run etcd {}, outside the rounds above.", release.name())
    });

    view! {
        <section>
            <div class="drill-top">
                <h3>{deck.title.clone()}</h3>
                <a href=round_href(router, &deck.slug) aria-label=format!("Practice {}", deck.title)>"Practice"</a>
            </div>
            <p class="drill-chips">{deck.drills.iter().map(chip).collect_view()}</p>
            {age.map(|words| view! { <p class="drill-beyond">{words}</p> })}
        </section>
    }
}
