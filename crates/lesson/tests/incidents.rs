//! The drawing of incidents, with the files in `content/incidents`.

use lesson::incident::{AREAS, Stock, Ticket};
use std::path::Path;

fn stock() -> Stock {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../content");
    lesson::folder::read(&folder).map(|content| content.incidents).unwrap_or_default()
}

#[test]
fn every_area_has_faults_and_the_site_gets_all_of_them() {
    let stock = stock();
    assert!(stock.faults.len() >= 50, "{}", stock.faults.len());
    assert!(AREAS.iter().all(|area| stock.faults.iter().any(|fault| fault.areas.iter().any(|own| own == area))));
    assert_eq!(Stock::from_text(&stock.to_text()), Some(stock));
    assert_eq!(Stock::from_text("<!doctype html>"), None);
}

#[test]
fn the_level_sets_the_number_of_faults_and_every_placeholder_has_a_value() {
    let stock = stock();
    for seed in 0..60 {
        let incident = stock.draw(Ticket::new(seed as usize, seed)).unwrap();
        let count = seed as usize % 3 + 1;
        assert_eq!((incident.faults.len(), incident.choices.len()), (count, 4 * count));
        assert_eq!(incident.choices.iter().filter(|(_, is_right)| *is_right).count(), count);
        incident.world().check().unwrap();
        assert_eq!(incident.fill(&stock.to_text()).split("{{").nth(1), None);
    }
}

#[test]
fn a_new_fault_only_changes_the_incidents_that_draw_it() {
    let (all, mut fewer) = (stock(), stock());
    let new = fewer.faults.remove(0);
    for ticket in (0..100).map(|seed| Ticket::new(2, seed)) {
        let faults = all.draw(ticket).unwrap().faults;
        assert!(faults.contains(&new) || faults == fewer.draw(ticket).unwrap().faults, "{ticket}");
    }
}

#[test]
fn a_link_names_the_level_and_the_seed() {
    assert_eq!(Ticket::of_day(2026, 3, 9).address(), "incidents#medium-20260309");
    assert_eq!(Ticket::parse("hard-7"), Some(Ticket::new(2, 7)));
    for text in ["", "hard", "hard-", "hard--1", "worst-1", "easy-99999999999"] {
        assert_eq!(Ticket::parse(text), None, "{text}");
    }
}
