//! No successful line of a solution gets a tip.

use lesson::proof::{Action, Claim};
use provers::labs::bench::{act_and_check_tips, bench};

/// The sample has one of this many exercises.
const SAMPLE_RATE: usize = 30;

fn content() -> lesson::folder::Content {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../content");
    provers::content::of(folder.as_ref()).expect("the content is valid")
}

/// The actions that open an exercise and solve it.
fn solution(claims: Vec<Claim>) -> Vec<Action> {
    let opening = claims[0].actions[0].clone();
    let mut actions = claims.into_iter().find(|claim| claim.section == "Solution").expect("a solution").actions;
    if !matches!(actions[0], Action::Open { .. }) {
        actions.insert(0, opening);
    }
    actions
}

fn play(actions: Vec<Action>) -> Result<(), String> {
    let mut bench = bench();
    for action in actions {
        act_and_check_tips(&mut bench, action).map_err(|failure| failure.reason)?;
    }
    Ok(())
}

fn check(exercises: impl Iterator<Item = (String, Vec<Claim>)>) {
    let is_sampled = sample::one_in(SAMPLE_RATE);
    let mut failures = 0;

    for (_, (name, claims)) in exercises.enumerate().filter(|(position, _)| is_sampled(*position)) {
        let result = play(solution(claims));
        println!("{name}: {result:?}");
        failures += usize::from(result.is_err());
    }
    assert_eq!(failures, 0);
}

#[test]
fn a_tip_among_other_lines_is_found() {
    let content = content();
    let (_, lab) = content.labs.iter().find(|(_, lab)| lab.slug == "first-steps").expect("the lab exists");
    let mut actions = solution(lab.drawn(None).claims_in(1));
    actions.push(Action::Type("true\netcdctl put motto open all night\ntrue".into()));

    assert!(play(actions).is_err_and(|reason| reason.contains("gets a tip")));
}

#[test]
fn of_labs() {
    check(content().labs.iter().map(|(_, lab)| (lab.slug.clone(), lab.drawn(None).claims_in(1))));
}

#[test]
fn of_exam_tasks() {
    let pool = content().pool;
    check(pool.tasks.iter().map(|task| (task.slug.clone(), pool.claims(task, 1))));
}

#[test]
fn of_incidents() {
    let incidents = content().incidents.covering().expect("every fault can be drawn");
    check(incidents.iter().map(|incident| (incident.ticket.to_string(), incident.claims())));
}
