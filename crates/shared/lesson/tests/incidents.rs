//! The drawing of incidents, with the files in `content/incidents`.

use lesson::incident::{AREAS, Stock, Ticket};
use std::path::Path;

fn stock() -> Stock {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../content");
    lesson::folder::read(&folder).map(|content| content.incidents).unwrap_or_default()
}

#[test]
fn every_area_has_faults_and_the_site_gets_all_of_them() {
    let mut stock = stock();
    assert!(stock.faults.len() >= 50, "{}", stock.faults.len());
    assert!(AREAS.iter().all(|area| stock.faults.iter().any(|fault| fault.is_in(Some(area)))));
    stock.systems.iter_mut().for_each(|system| system.blind.clear());
    stock.systems.iter_mut().for_each(|system| system.items.clear());
    stock.faults.iter_mut().for_each(|fault| fault.attempts.clear());
    assert_eq!(Stock::from_text(&stock.to_text()), Some(stock));
    assert_eq!(Stock::from_text("<!doctype html>"), None);
}

#[test]
fn the_hints_of_each_part_begin_with_a_question_and_know_when_it_works() {
    for system in stock().systems {
        assert!(system.part_checks.iter().map(|check| &check.part).eq(&system.parts), "{}", system.shape);
        assert!(system.part_checks.iter().all(|check| check.question.contains('?')), "{}", system.shape);
    }
}

#[test]
fn the_level_sets_the_number_of_faults_and_every_placeholder_has_a_value() {
    let stock = stock();
    for seed in sample::seeds(60).map(|seed| seed as u32) {
        let incident = stock.draw(stock.in_turn(seed)).unwrap();
        let count = seed as usize % 3 + 1;
        assert_eq!((incident.faults.len(), incident.choices.len()), (count, 4 * count));
        assert_eq!(incident.choices.iter().filter(|(_, is_right)| *is_right).count(), count);
        incident.world().check().unwrap();
        let (mut own, shape) = (stock.clone(), &incident.ticket.shape);
        own.systems.retain(|one| one.shape == *shape);
        own.distractions.retain(|one| one.shape == *shape);
        own.faults.retain(|one| one.shape == *shape);
        // The braces of Helm's templates stay.
        assert_eq!(incident.fill(&own.to_text()).split("{{").skip(1).find(|rest| !rest.starts_with([' ', '-'])), None);
    }
}

#[test]
fn a_new_fault_only_changes_the_incidents_that_draw_it() {
    let (all, mut fewer) = (stock(), stock());
    let new = fewer.faults.remove(0);
    for ticket in (0..100).map(|seed| Ticket::new(2, seed)) {
        let faults = all.draw(ticket.clone()).unwrap().faults;
        assert!(faults.contains(&new) || faults == fewer.draw(ticket.clone()).unwrap().faults, "{ticket}");
    }
}

#[test]
fn a_link_names_the_level_and_the_seed() {
    assert_eq!(stock().of_day(20_260_309).address(), "incidents#etcd-medium-20260309");
    let full = Ticket::new(0, 3).of_shape("helm").in_area(Some("control-plane"));
    assert_eq!(Ticket::parse(&full.to_string()), Some(full));
    assert_eq!(Ticket::parse("hard-7"), Some(Ticket::new(2, 7)));
    for text in ["", "hard", "hard-", "hard--1", "worst-1", "easy-1-cooking", "easy-99999999999"] {
        assert_eq!(Ticket::parse(text), None, "{text}");
    }
}

#[test]
fn the_links_of_release_08b8b677_keep_their_incidents() {
    let stock = stock();
    for (link, names, faults) in [
        ("easy-35", "freight routes", &["no-replicas"][..]),
        ("easy-51", "festival tickets", &["config-key"]),
        ("hard-7130255", "parcels shipments", &["no-replicas", "policy-port", "quota-limits"]),
    ] {
        let incident = stock.draw(Ticket::parse(link).unwrap()).unwrap();
        assert_eq!(incident.faults.iter().map(|fault| &fault.slug).collect::<Vec<_>>(), faults);
        assert_eq!(incident.fill("{{ns}} {{api}}"), names);
    }
}

#[test]
fn no_fault_of_an_area_repeats_before_you_have_met_all() {
    let stock = stock();
    for area in [None, Some("basics"), Some("etcd")] {
        let mut met = Vec::new();
        for turn in 0..stock.faults.iter().filter(|fault| fault.is_in(area)).count() {
            let fault = stock.faults_of(&stock.fresh(0, area, &met, 7_919 * turn as u32).unwrap()).unwrap()[0];
            assert!(fault.is_in(area) && !met.contains(&fault.slug), "{area:?}: {}", fault.slug);
            met.push(fault.slug.clone());
        }
        assert!(stock.fresh(0, area, &met, 1).is_some());
    }
    // All faults of nodes damage the same part.
    assert_eq!(stock.fresh(1, Some("nodes"), &[], 1), None);
}
