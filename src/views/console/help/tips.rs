//! Puts tips into the log, each below the output of its line.

use super::{ask, is_exam_running, on_page};
use crate::base::{
    dialog::report_button,
    dom,
    paint::{Create, Node, button, el},
};
use crate::link::{store, world_link::ConsoleFacet};
use crate::views::console::{Output, log::add_words};
use crate::views::help::{self, tips_are_on};
use leptos::prelude::*;
use page::help::{ShownTips, place, set_tips, subscription};
use protocol::help::{LineTips, Tip};
use std::ops::Range;
use web_sys::Element;

/// The action of the button that turns tips off or on.
pub const SWITCH: &str = "switch-tips";

/// The tips of all terminals; a handle that can be copied.
#[derive(Clone, Copy)]
pub struct Tips {
    world: ConsoleFacet,
    output: Output,
    are_on: RwSignal<bool>,
    shown: StoredValue<ShownTips>,
}

impl Tips {
    pub fn new(world: ConsoleFacet, output: Output) -> Self {
        let are_on = RwSignal::new(tips_are_on());
        store::watch(move || are_on.set(tips_are_on()));

        Effect::new(move |_| {
            if let Some(request) = subscription(&world.phase.get(), are_on.get(), is_exam_running()) {
                ask(world, &request);
            }
        });
        Effect::new(move |_| {
            let label = switch_label(are_on.get());
            on_page(".tip-switch").iter().for_each(|switch| dom::text_if_changed(switch, label));
        });
        Effect::new(move |_| {
            if !world.takes_keys() {
                on_page(".full .tip-card").iter().for_each(Element::remove);
            }
        });

        let shown = StoredValue::new(ShownTips::default());
        world.on_reset(move || shown.update_value(|shown| *shown = ShownTips::default()));
        Self { world, output, are_on, shown }
    }

    /// Turns tips off, or on again.
    pub fn switch(self) {
        let are_on = !self.are_on.get_untracked();
        set_tips(store::get(), are_on);
        self.are_on.set(are_on);
    }

    /// Fills the prompt with the correction of the last line, if it has one.
    pub fn take_command(self) {
        let Some(log) = self.output.of(self.world.terminals.active.get_untracked()) else { return };
        let last = dom::all(&log.root(), "[data-typed], .tip-command").into_iter().rfind(|row| typed_text(row) != "^C");

        if let Some(correction) = last.filter(|last| last.class_list().contains("tip-command")) {
            self.world.draft.set(correction.text_content());
        }
    }

    pub fn show(self, found: LineTips) {
        if let Some(log) = self.output.of(found.terminal).filter(|_| self.are_on.get_untracked()) {
            log.after_output(Box::new(move |root| self.insert(root, &found)));
        }
    }

    fn insert(self, root: &Element, found: &LineTips) {
        let rows = dom::all(root, "[data-typed]");
        let texts: Vec<String> = rows.iter().map(typed_text).collect();
        let Some(placement) = place(&texts, found) else { return };
        let next_row = rows.get(placement.next_row);

        if let Some((row, bytes)) = placement.mark {
            underline(&rows[row], &texts[row], bytes);
        }

        // A full-screen program covers the log.
        let is_visible_terminal = self.world.terminals.active.get_untracked() == found.terminal;
        let is_covered = next_row.is_none() && is_visible_terminal && untrack(|| self.world.takes_keys());
        let screen_hint = on_page(".full:not([hidden]) .full-hint").pop().filter(|_| is_covered);

        for tip in &found.tips {
            if let Some(hint) = &screen_hint {
                dom::set(hint, "aria-live", "polite");
                help::tip(&Tip { command: None, ..tip.clone() }).add_to(hint);
            } else if let Some(card) = earlier_card(root, next_row, tip) {
                // The line has hung and then failed, and its error has pushed the tip out of sight.
                dom::set(&card, "aria-live", "off");
                let _ = root.insert_before(&card, next_row.map(|row| &**row));
            } else if let Some(card) = self.card(tip).build() {
                dom::set(&card, "data-tip", &tip.text);
                let _ = root.insert_before(&card, next_row.map(|row| &**row));
            }
        }
    }

    fn card(self, tip: &Tip) -> Node {
        let key = tip.command.is_some().then(|| el("span", "tip-key").text("Alt-Enter"));
        let card = help::tip(tip).kids_after(key).kid(switch()).kid(report_button(&tip.text));

        match self.shown.try_update_value(|shown| shown.repeats(tip)) {
            Some(true) => el("details", "tip-repeat").kid(el("summary", "").text("The same tip again")).kid(card),
            _ => card,
        }
    }
}

/// The card with this tip in the output above `next_row`, or at the end of the log.
fn earlier_card(root: &Element, next_row: Option<&Element>, tip: &Tip) -> Option<Element> {
    let last = next_row.map_or_else(|| root.last_element_child(), Element::previous_element_sibling);

    std::iter::successors(last, Element::previous_element_sibling)
        .take_while(|row| !row.has_attribute("data-typed") || typed_text(row) == "^C")
        .find(|row| row.get_attribute("data-tip").as_ref() == Some(&tip.text))
}

/// The button that turns tips off or on.
pub fn switch() -> Node {
    button("tip-switch", SWITCH, switch_label(tips_are_on()))
}

fn switch_label(are_on: bool) -> &'static str {
    if are_on { "Turn tips off" } else { "Turn tips on" }
}

/// The prompt and the input in a row, without the exit code and the button after them.
fn typed_text(row: &Element) -> String {
    let mut text = row.text_content().unwrap_or_default();
    let controls = dom::query(row, ".ended").and_then(|controls| controls.text_content());

    text.truncate(text.len() - controls.map_or(0, |controls| controls.len()));
    text
}

fn underline(row: &Element, text: &str, bytes: Range<usize>) {
    let controls = dom::query(row, ".ended");
    // Screen readers have read this row already.
    dom::set(row, "aria-live", "off");
    row.set_text_content(None);

    add_words(row, &text[..bytes.start]);
    el("mark", "tip-mark").text(&text[bytes.clone()]).add_to(row);
    add_words(row, &text[bytes.end..]);

    if let Some(controls) = controls {
        let _ = row.append_child(&controls);
    }
}
