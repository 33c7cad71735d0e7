//! Puts tips into the log, each below the output of its line.

use super::{ask, cards::Cards, is_exam_running, on_page};
use crate::base::shown::Closeup;
use crate::base::{
    dom,
    layout::{Layout, Pane},
    paint::{Create, el},
};
use crate::link::world_link::{ConsoleFacet, Narrator, PlayerFacet};
use crate::link::{
    reading::{NoteDiscretion, SuggestedLine},
    store,
};
use crate::views::console::{
    Output,
    log::{TypedRow, add_words},
};
use crate::views::{help::TipCard, task_bar::TaskPlace};
use leptos::{either::Either, prelude::*};
use lesson::spotlight::Spotlight;
use page::help::{ShownTips, WantsTips, place, subject_of, subscription};
use page::reading::{Discretion, Fold};
use page::speech::text;
use protocol::Part;
use protocol::help::{LineTips, Tip};
use protocol::writes::KeyVersion;
use std::ops::Range;
use web_sys::Element;

/// The summary of a tip about a command that has done what it should.
const MORE_DETAIL: &str = "A tip with more detail";

/// The tips of all terminals; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Tips {
    world: ConsoleFacet,
    output: Output,
    pub are_on: Signal<bool>,
    /// Whether the latest command is that of a story, whose caption is about the error that a tip would push away.
    is_story_typing: Signal<bool>,
    set_wanted: SignalSetter<WantsTips>,
    shown: StoredValue<ShownTips>,
    discretion: StoredValue<Discretion>,
    suggested: StoredValue<String>,
    has_accepted: RwSignal<bool>,
    cards: Cards,
    /// The cards in the logs, each with its tip.
    placed: StoredValue<Vec<(Element, Tip)>, LocalStorage>,
}

impl Tips {
    pub fn new(world: ConsoleFacet, output: Output, cards: Cards) -> Self {
        let (wanted, set_wanted) = store::use_setting(store::Kind::Tips, WantsTips(true));
        let are_on = Signal::derive(move || wanted.get().0);

        Effect::new(move |_| {
            if let Some(request) = subscription(&world.phase.get(), are_on.get(), is_exam_running()) {
                ask(world, &request);
            }
        });
        Effect::new(move |_| {
            if !world.takes_keys() {
                on_page(".full .tip-card").iter().for_each(Element::remove);
            }
        });

        // The picture shows the subject of a tip until your next command has ended.
        let ended = Memo::new(move |_| world.prompt.read().as_ref().map(|prompt| prompt.ended));
        Effect::new(move |_| ended.with(|_| world.shown.narrate(Narrator::Tip, None)));

        let shown = StoredValue::new(ShownTips::default());
        world.on_reset(move || shown.update_value(|shown| *shown = ShownTips::default()));

        let placed = StoredValue::new_local(Vec::<(Element, Tip)>::new());
        Effect::new(move |_| ended.with(|_| label_earlier_causes(&placed.read_value())));

        let playback = PlayerFacet::from_context().playback;
        let is_story_typing = Signal::derive(move || playback.told_since.get().is_some() && !playback.is_kept.get());

        let NoteDiscretion(discretion) = expect_context();
        let SuggestedLine(suggested) = expect_context();
        let has_accepted = expect_context::<TaskPlace>().has_accepted;
        let tips = Self {
            world,
            output,
            are_on,
            is_story_typing,
            set_wanted,
            shown,
            discretion,
            suggested,
            has_accepted,
            cards,
            placed,
        };

        // A tip can come before the verdict.
        Effect::new(move || {
            if has_accepted.get()
                && let Some(log) = output.of(world.terminals.active.get_untracked())
            {
                log.after_output(Box::new(move |root, _| tips.fold_latest(root)));
            }
        });
        tips
    }

    /// Folds the tips of the last line, so that they leave its output in view.
    fn fold_latest(self, root: &Element) {
        let rows = std::iter::successors(root.last_element_child(), Element::previous_element_sibling);
        let latest: Vec<Element> = rows.take_while(|row| !row.has_attribute("data-typed")).collect();

        // An accepted command has no mistake to point at.
        let typed = dom::all(root, "[data-typed]").pop();
        if let Some(mark) = typed.and_then(|row| dom::query(&row, ".tip-mark")) {
            _ = mark.replace_with_with_str_1(&mark.text_content().unwrap_or_default());
        }

        for (card, tip) in self.placed.write_value().iter_mut() {
            let folded = || view! { <LoggedTip tips=self tip=tip.clone() summary=Some(MORE_DETAIL) /> };
            if latest.contains(card)
                && card.matches(".tip-card") == Ok(true)
                && let Some(folded) = self.cards.insert(root, Some(card), folded)
            {
                std::mem::replace(card, folded).remove();
            }
        }
    }

    /// Turns tips off, or on again.
    pub fn switch(self) {
        self.set_wanted.set(WantsTips(!self.are_on.get_untracked()));
    }

    /// Fills the prompt with the correction of the last line, if it has one.
    pub fn take_command(self) {
        let Some(log) = self.output.of(self.world.terminals.active.get_untracked()) else { return };
        let last = dom::all(&log.root(), "[data-typed], .tip-command").pop();

        let placed = self.placed.read_value();
        let tip = last.and_then(|last| placed.iter().find(|(card, _)| card.contains(Some(&last))));
        if let Some((_, tip)) = tip {
            self.world.draft.set(tip.command.clone());
        }
    }

    /// Without tips, it only offers binary values as YAML, because nothing else makes them readable.
    pub fn show(self, mut found: LineTips) {
        found.tips.retain(|tip| self.are_on.get_untracked() || !tip.binaries.is_empty());
        if let Some(log) = self.output.of(found.terminal).filter(|_| !found.tips.is_empty()) {
            log.after_output(Box::new(move |root, rows| self.insert(root, rows, &found)));
        }
    }

    fn insert(self, root: &Element, rows: &[TypedRow], found: &LineTips) {
        let texts: Vec<String> = rows.iter().map(|row| row.text.clone()).collect();
        let Some(placement) = place(&texts, found) else { return };
        let next_row = rows.get(placement.next_row).map(|row| &row.element);

        let is_intended = self.has_accepted.get_untracked() || self.suggested.read_value().trim() == found.line.trim();
        if let Some((row, bytes)) = placement.mark.filter(|_| !is_intended) {
            underline(&rows[row].element, &texts[row], bytes);
        }

        // A full-screen program covers the log.
        let is_visible_terminal = self.world.terminals.active.get_untracked() == found.terminal;
        let is_covered = next_row.is_none() && is_visible_terminal && untrack(|| self.world.takes_keys());
        let screen_hint = on_page(".full:not([hidden]) .full-hint").pop().filter(|_| is_covered);

        self.placed.write_value().retain(|(card, _)| card.is_connected());
        for tip in &found.tips {
            if let Some(hint) = &screen_hint {
                let tip = Tip { command: None, explanation: None, note: None, ..tip.clone() };
                self.output.speech.remark(text::tip(&tip));
                self.cards.insert(hint, None, || view! { <TipCard tip on_fill=|_| () /> });
            } else if let Some(card) = self.earlier_card(root, next_row, tip) {
                // The line has hung and then failed, and its error has pushed the tip out of sight.
                let _ = root.insert_before(&card, next_row.map(|row| &**row));
            } else {
                let summary = match self.discretion.read_value().fold(&found.line, tip) {
                    Some(Fold::Intended) => Some(MORE_DETAIL),
                    Some(Fold::BeforePrediction) => Some("A tip, which may give a prediction away"),
                    None if self.is_story_typing.get_untracked() || is_intended => Some(MORE_DETAIL),
                    // Only a tip that you have seen unfolded can be repeated.
                    None => self.shown.write_value().repeats(tip).then_some("The same tip again"),
                };
                self.output.speech.remark(summary.map_or_else(|| text::tip(tip), str::to_owned));
                let card =
                    self.cards.insert(root, next_row, || view! { <LoggedTip tips=self tip=tip.clone() summary /> });
                self.placed.write_value().extend(card.map(|card| (card, tip.clone())));
            }
        }
    }

    /// The card with this tip in the output above `next_row`, or at the end of the log.
    fn earlier_card(self, root: &Element, next_row: Option<&Element>, tip: &Tip) -> Option<Element> {
        let last = next_row.map_or_else(|| root.last_element_child(), Element::previous_element_sibling);
        let placed = self.placed.read_value();

        std::iter::successors(last, Element::previous_element_sibling)
            .take_while(|row| !row.has_attribute("data-typed"))
            .find(|row| placed.iter().any(|(card, other)| card == row && other.text == tip.text))
    }
}

/// The button that decodes a binary value. If the line has printed several, a menu chooses among them.
#[component]
fn ShowAsYaml(world: ConsoleFacet, versions: Vec<KeyVersion>) -> impl IntoView {
    let chosen = RwSignal::new(0_usize);
    let choose = move |event| chosen.set(event_target_value(&event).parse().unwrap_or(0));
    let option = |(index, version): (usize, &KeyVersion)| {
        let label = format!("{} at revision {}", version.key.trim_start_matches("/registry/"), version.revision);
        view! { <option value=index>{label}</option> }
    };
    let options = (versions.len() > 1).then(|| versions.iter().enumerate().map(option).collect_view());
    let menu = options.map(|options| {
        view! { <select class="tip-values" aria-label="Value" translate="no" on:change=choose>{options}</select> }
    });

    let open = move |_| {
        if let Some(version) = versions.get(chosen.get_untracked()) {
            world.shown.open(Closeup::Decoded(version.clone()));
        }
    };
    view! {
        {menu}
        <button type="button" class="tip-more" on:click=open>"Show as YAML"</button>
    }
}

/// A tip in the log, which is hidden behind its summary if it has one.
#[component]
fn LoggedTip(tips: Tips, tip: Tip, summary: Option<&'static str>) -> impl IntoView {
    let show = subject_of(&tip).map(|part| view! { <ShowSubject world=tips.world part note=tip.explanation.as_ref().and_then(|why| why.note.clone()) /> });

    let alias = tip.alias.clone().map(|line| {
        let title = line.clone();
        let fill = move |_| tips.world.draft.set(Some(line.clone()));
        view! { <button type="button" class="tip-more" title=title on:click=fill>"Define an alias"</button> }
    });

    let versions = tip.binaries.clone();
    let yaml = (!versions.is_empty()).then(|| view! { <ShowAsYaml world=tips.world versions /> });

    // An answer to a question and a binary value have no error to leave in view.
    let is_brief = summary.is_none() && tip.search.is_none() && yaml.is_none();
    let has_more = alias.is_some() || show.is_some();
    let card = view! {
        <TipCard tip is_brief has_more key="Alt-Enter" on_fill=move |command| tips.world.draft.set(Some(command))>
            {alias}
            {yaml}
            {show}
        </TipCard>
    };
    match summary {
        Some(summary) => {
            Either::Left(view! { <details class="tip-repeat"><summary>{summary}</summary>{card}</details> })
        }
        None => Either::Right(card),
    }
}

/// The button that makes a part the subject of the picture. `note` is the one that teaches its fault.
#[component]
fn ShowSubject(world: ConsoleFacet, part: Part, note: Option<String>) -> impl IntoView {
    let layout: Layout = expect_context();
    let show = move |_| {
        if let Some(drawing) = note.as_ref().and_then(|note| page::mechanism::of_cause(&part, note)) {
            return world.shown.open(Closeup::Drawing(part.clone(), drawing));
        }

        world.shown.narrate(Narrator::Tip, Some(Spotlight::on([part.clone()])));
        layout.reveal(Pane::Cluster);
    };

    view! { <button type="button" class="tip-more" on:click=show>"Show in the picture"</button> }
}

/// A cause is in the present tense, but a later command may have repaired it.
fn label_earlier_causes(placed: &[(Element, Tip)]) {
    for (card, _) in placed.iter().filter(|(_, tip)| tip.explanation.is_some()) {
        let Some(label) = dom::query(card, ".tip-label:not([data-earlier])") else { continue };

        let mut below = std::iter::successors(card.next_element_sibling(), Element::next_element_sibling);
        if below.any(|row| row.has_attribute("data-typed")) {
            dom::set(&label, "data-earlier", "");
            label.set_text_content(Some("Earlier tip "));
        }
    }
}

fn underline(row: &Element, text: &str, bytes: Range<usize>) {
    let controls = dom::query(row, ".ended");
    row.set_text_content(None);

    add_words(row, &text[..bytes.start]);
    el("mark", "tip-mark").text(&text[bytes.clone()]).add_to(row);
    add_words(row, &text[bytes.end..]);

    if let Some(controls) = controls {
        let _ = row.append_child(&controls);
    }
}
