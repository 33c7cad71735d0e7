//! The trial at the end of each track. The program's test `content` proves their tasks.

use std::collections::BTreeSet;

use lesson::question;
use lesson::trial::{MINUTES, Trial, Variant, question_of};

use super::vocabulary::{Wording, commands, options};
use super::{CONTENT, Learner, track};

/// How far the estimate of a draw may be from [`MINUTES`].
const LEEWAY_MINUTES: u32 = 5;

#[test]
fn every_track_has_a_trial() {
    let tracks: Vec<&String> = CONTENT.tracks.iter().map(|(_, track)| &track.slug).collect();
    assert_eq!(CONTENT.trials.iter().map(|trial| &trial.track).collect::<Vec<_>>(), tracks);
}

/// The commands and options that the notes and chapters of a track show, with those of the tracks before it.
fn shown_by_notes(slug: &str) -> BTreeSet<String> {
    let mut learner = Learner::default();
    learner.follow(track(slug).unwrap());

    let pages = learner.texts.iter().map(|text| Wording::of(text));
    pages.flat_map(|page| page.options().into_iter().chain(page.named).chain(page.run)).collect()
}

/// What you type to solve a task, or to find the part that has stopped.
fn solution(trial: &Trial, variant: &Variant) -> String {
    if let Some(name) = question_of(&variant.task) {
        let clues = CONTENT.questions.get(name).unwrap().draw(0).clues;
        return clues.into_iter().map(|clue| clue.command + "\n").collect();
    }

    // The page of a task with a host explains this alias.
    let task = trial.pool.task(&variant.task).unwrap();
    let script = format!("\n{}", task.values(0).fill(&task.solution));
    if task.host.is_some() { script.replace("\nk ", "\nkubectl ") } else { script }
}

#[test]
fn a_trial_needs_only_commands_and_options_that_a_note_before_it_shows() {
    let mut unknown = Vec::new();
    for trial in &CONTENT.trials {
        let shown = shown_by_notes(&trial.track);

        for variant in &trial.variants {
            let script = solution(trial, variant);
            let used = &commands(&script) | &options(&script);
            unknown.extend(used.difference(&shown).map(|it| format!("{}/{}: {it}", trial.track, variant.task)));
        }
    }
    assert!(unknown.is_empty(), "no note of the track shows these:\n{}", unknown.join("\n"));
}

#[test]
fn a_fault_only_asks_for_the_item_of_the_goal_that_it_breaks() {
    let trial = CONTENT.trials.iter().find(|trial| trial.track == "applications").unwrap();
    let wording = trial.pool.task("no-replicas").unwrap().wording(0);
    assert!(wording.contains("curl worker1:") && !wording.contains("Secrets"), "{wording}");
}

#[test]
fn every_draw_takes_about_twenty_minutes() {
    for trial in &CONTENT.trials {
        let minutes = |variant: &Variant| trial.pool.task(&variant.task).map_or(question::MINUTES, |task| task.weight);
        let shortest: u32 = trial.skills().filter_map(|variants| variants.iter().map(minutes).min()).sum();
        let longest: u32 = trial.skills().filter_map(|variants| variants.iter().map(minutes).max()).sum();

        let is_near = |total: u32| total.abs_diff(MINUTES) <= LEEWAY_MINUTES;
        assert!(is_near(shortest) && is_near(longest), "{}: {shortest} to {longest} minutes", trial.track);
    }
}

#[test]
fn attempts_in_a_row_go_through_all_variants_with_new_values() {
    for (trial, first_seed) in CONTENT.trials.iter().zip(sample::seeds(100)) {
        let most_variants = trial.skills().map(<[Variant]>::len).max().unwrap();
        let mut seen: Vec<(&str, u64)> = Vec::new();

        for attempt in 0..most_variants as u64 {
            let drawn = trial.draw(first_seed.wrapping_add(attempt), &seen);
            assert!(drawn.iter().map(|(one, _)| &one.skill).eq(trial.skills().map(|variants| &variants[0].skill)));

            for (variant, seed) in drawn {
                let before = seen.iter().rfind(|(task, _)| *task == variant.task);
                if let Some((task, (_, before))) = trial.pool.task(&variant.task).zip(before) {
                    assert_ne!(task.wording(seed), task.wording(*before));
                }
                seen.push((&variant.task, seed));
            }
        }
        assert_eq!(seen.iter().map(|(task, _)| task).collect::<BTreeSet<_>>().len(), trial.variants.len());
    }
}

#[test]
fn the_wording_of_a_task_has_neither_its_title_nor_a_placeholder() {
    for task in CONTENT.trials.iter().flat_map(|trial| &trial.pool.tasks) {
        let wording = task.wording(1);
        assert!(!wording.contains(&task.filled_title(1)) && !wording.contains("{{"), "{}: {wording}", task.slug);
    }
}

#[test]
fn the_architecture_has_every_kind_of_question_with_the_picture() {
    let trial = CONTENT.trials.iter().find(|trial| trial.track == "architecture").unwrap();
    for seed in sample::seeds(10) {
        let drawn = trial.draw(seed, &[]);
        let questions = drawn.iter().filter_map(|(variant, _)| CONTENT.questions.get(question_of(&variant.task)?));
        let all: Vec<_> = questions.map(|it| std::mem::discriminant(&it.kind)).collect();
        let kinds: Vec<_> = all.iter().enumerate().filter(|(at, kind)| !all[..*at].contains(kind)).collect();
        assert_eq!(kinds.len(), 3);
    }
}

/// A stored attempt refers to its tasks by name.
#[test]
fn the_architecture_keeps_the_tasks_of_e483ab0de() {
    let trial = CONTENT.trials.iter().find(|trial| trial.track == "architecture").unwrap();
    let released = "question:build-cluster question:trace-pod question:trace-deployment question:find-control-plane \
        question:find-on-node pod-without-label pod-that-returns controllers-gone scheduler-manifest kubelet-stopped \
        runtime-stopped move-key delete-range";

    for name in released.split_whitespace() {
        assert!(trial.variants.iter().any(|variant| variant.task == name), "{name}");
    }
}

#[test]
fn the_site_reads_a_trial_without_the_other_solutions() {
    for mut trial in CONTENT.trials.iter().cloned() {
        let text = trial.to_text();
        trial.pool.tasks.iter_mut().for_each(|task| task.attempts.clear());
        assert!(Trial::from_text(&text).as_ref() == Some(&trial), "{}", trial.track);
    }
    assert_eq!(Trial::from_text("<!doctype html>"), None);
}
