//! The page between rounds: a way into each tool, and the map of the commands that you know.

use super::screen::Screen;
use crate::base::dom::today;
use crate::base::paint::{Node, el};
use crate::link::store;
use crate::link::store::kinds::drills::Record;
use lesson::drill::{Deck, Drill, Drills, TOOLS};
use lesson::site::DRILLS;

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
    for tool in TOOLS {
        let legend = STATES.map(|(state, words)| el("span", "").with("data-state", state).text(words));
        let title = el("h2", "").text(&format!("Your map of {tool}"));
        page.push(el("div", "drill-top drill-legend").kid(title).kid(el("p", "drill-chips").kids(legend.into())));
        page.push(
            el("div", "drill-map")
                .kids(drills.decks.iter().filter(|deck| deck.tool == tool).map(|deck| map.deck(deck)).collect()),
        );
    }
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

struct Map<'a> {
    screen: &'a Screen,
    drills: &'a Drills,
    record: Record,
    today: u32,
}

impl Map<'_> {
    fn state(&self, drill: &Drill) -> (&'static str, &'static str) {
        let [known, due, missed, new] = STATES;
        match self.record.card(&drill.id) {
            Some(card) if !card.is_known() => missed,
            Some(card) if card.due() <= self.today => due,
            Some(_) => known,
            None => new,
        }
    }

    /// The card from which the rounds of a tool start, with a square for each drill.
    fn door(&self, tool: &str) -> Node {
        let all = self.drills.named(tool);
        let cards = || all.iter().filter_map(|(_, drill)| self.record.card(&drill.id));
        let (known, due) =
            (cards().filter(|card| card.is_known()).count(), cards().filter(|card| card.due() <= self.today).count());
        let words = match (known, due, all.len()) {
            (0, 0, all) => format!("{all} drills, the basics first"),
            (_, 0, all) => format!("You know {known} of {all}"),
            (.., all) => format!("You know {known} of {all} · {due} due today"),
        };
        let squares = all
            .iter()
            .map(|(_, drill)| el("i", "").with("data-state", self.state(drill).0).with("title", &drill.command));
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
    }

    fn deck(&self, deck: &Deck) -> Node {
        let chip = |drill: &Drill| {
            let (state, words) = self.state(drill);
            let link = self.screen.link("", &drill.id).with("aria-label", &format!("{}: {words}", drill.command));
            link.with("data-state", state).text(&drill.command)
        };
        let start =
            self.screen.link("", &deck.slug).with("aria-label", &format!("Practice {}", deck.title)).text("Practice");
        el("section", "")
            .kid(el("div", "drill-top").kid(el("h3", "").text(&deck.title)).kid(start))
            .kid(el("p", "drill-chips").kids(deck.drills.iter().map(chip).collect()))
    }
}
