//! The page between rounds: a way into each tool, and the map of the commands that you know.

use super::screen::Screen;
use crate::base::dom::today;
use crate::base::paint::{Node, el};
use crate::link::store;
use crate::link::store::kinds::drills::Record;
use lesson::drill::{Deck, Drill, Drills, TOOLS};
use lesson::site::{CHEAT_SHEETS, DRILLS};
use page::drills::{Mastery, ToolProgress};

/// The states of a drill, for the styles and in words.
const STATES: [(&str, &str); 4] =
    [("known", "known"), ("due", "due again"), ("missed", "missed"), ("new", "not tried")];

/// The whole page. `unknown` has the names in the address, if no drill has them.
pub fn page(screen: &Screen, drills: &Drills, unknown: &str) -> Vec<Node> {
    let map = Map { screen, drills, record: Record::read(store::get()), today: today() };
    let mut page = vec![
        el("div", "drill-top").kid(el("h1", "").text(DRILLS.title)).kid(streak()),
        el("p", "summary").text(DRILLS.summary),
    ];
    if !unknown.is_empty() {
        page.push(
            el("p", "drill-verdict")
                .with("role", "alert")
                .text(&format!("There are no drills with the name “{unknown}”.")),
        );
    }
    page.push(el("div", "drill-tools").kids(TOOLS.map(|tool| map.door(tool)).into()));
    if store::is_lasting() {
        page.push(super::backup::reminder());
    }
    for tool in TOOLS {
        let legend = STATES.map(|(state, words)| el("span", "").with("data-state", state).text(words));
        let everyday = el("span", "is-core").with("data-state", "new").text("everyday");
        let title = el("h2", "").text(&format!("Your map of {tool}"));
        page.push(
            el("div", "drill-top drill-legend")
                .kid(title)
                .kid(el("p", "drill-chips").kids(legend.into()).kid(everyday)),
        );
        page.push(
            el("div", "drill-map")
                .kids(drills.decks.iter().filter(|deck| deck.tool == tool).map(|deck| map.deck(deck)).collect()),
        );
    }

    let sheets = CHEAT_SHEETS.map(|sheet| el("a", "").with("href", sheet.path).text(sheet.title));
    page.push(el("p", "site-footer").kids(sheets.into()));
    page
}

/// The last seven days, and how many in a row had a drill.
pub fn streak() -> Node {
    let (record, today) = (Record::read(store::get()), today());
    let words = match record.streak(today) {
        0 => return el("p", ""),
        1 => "Day 1 of your streak".to_owned(),
        days => format!("{days} days in a row"),
    };
    let day = |day| el("i", "").with("data-state", if record.has_day(day) { "known" } else { "new" });
    el("p", "drill-streak").kids((today.saturating_sub(6)..=today).map(day).collect()).kid(el("span", "").text(&words))
}

/// How much of a tool's core the learner knows.
pub fn core_bar(drills: &Drills, tool: &'static str) -> Node {
    let progress = ToolProgress::new(tool, &drills.entries(), &Record::read(store::get()), today());
    let bar = el("progress", "")
        .with("max", &progress.core.to_string())
        .with("value", &progress.core_known.to_string())
        .with("aria-hidden", "true");
    el("p", "track-progress").kid(bar).kid(el("span", "").text(&format!("{} of {tool}", progress.summary())))
}

struct Map<'a> {
    screen: &'a Screen,
    drills: &'a Drills,
    record: Record,
    today: u32,
}

impl Map<'_> {
    fn state(&self, drill: &Drill) -> (&'static str, &'static str) {
        let [known, due, missed, new] = STATES;
        match Mastery::new(&self.record, &drill.id, self.today) {
            Mastery::Known => known,
            Mastery::Due => due,
            Mastery::Missed => missed,
            Mastery::New => new,
        }
    }

    /// The card from which the rounds of a tool start, with a square for each drill of its core.
    fn door(&self, tool: &'static str) -> Node {
        let progress = ToolProgress::new(tool, &self.drills.entries(), &self.record, self.today);
        let words = match progress {
            ToolProgress { last_day: None, core, .. } => format!("{core} everyday commands, each with an example"),
            ToolProgress { due: 0, .. } => progress.summary(),
            ToolProgress { due, .. } => format!("{} · {due} due today", progress.summary()),
        };
        let beyond = match progress.others_known {
            0 => format!("{} more drills follow.", progress.others),
            known => format!("You also know {known} of {} other drills.", progress.others),
        };

        let core = self.drills.core.iter().flat_map(|id| self.drills.named(id)).filter(|(deck, _)| deck.tool == tool);
        let squares =
            core.map(|(_, drill)| el("i", "").with("data-state", self.state(drill).0).with("title", &drill.command));
        let start = self
            .screen
            .link("button primary", tool)
            .with("aria-label", &format!("Start a round of {tool}"))
            .text("Start a round");
        el("section", "")
            .kid(
                el("div", "drill-top")
                    .kid(el("div", "").kid(el("h2", "").text(tool)).kid(el("p", "").text(&words)))
                    .kid(start),
            )
            .kid(el("div", "drill-squares").with("aria-hidden", "true").kids(squares.collect()))
            .kid(el("p", "drill-beyond").text(&beyond))
    }

    fn deck(&self, deck: &Deck) -> Node {
        let chip = |drill: &Drill| {
            let (state, words) = self.state(drill);
            let (class, remark) =
                if self.drills.core.contains(&drill.id) { ("is-core", ", everyday") } else { ("", "") };
            let link =
                self.screen.link(class, &drill.id).with("aria-label", &format!("{}: {words}{remark}", drill.command));
            link.with("data-state", state).with("translate", "no").text(&drill.command)
        };
        let start =
            self.screen.link("", &deck.slug).with("aria-label", &format!("Practice {}", deck.title)).text("Practice");
        let age = deck.old_release().map(|release| {
            let words =
                format!("Only for old clusters. These drills run etcd {}, outside the rounds above.", release.name());
            el("p", "drill-beyond").text(&words)
        });
        el("section", "")
            .kid(el("div", "drill-top").kid(el("h3", "").text(&deck.title)).kid(start))
            .kid(el("p", "drill-chips").kids(deck.drills.iter().map(chip).collect()))
            .kids_after(age)
    }
}
