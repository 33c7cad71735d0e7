//! The pool of exam tasks, and the exams that are drawn from it.

use lesson::exam::{DOMAINS, Pool, Task, Values, draw, parse_task};
use std::path::Path;

fn pool() -> Pool {
    let content = lesson::folder::read(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../content"));
    content.unwrap_or_else(|problems| panic!("{problems:#?}")).pool
}

#[test]
fn exams_in_a_row_share_few_tasks_and_no_values() {
    let pool = pool();
    let mut seen: Vec<(&str, u64)> = Vec::new();
    for (seed, exam) in sample::seeds(200).zip(["CKA", "CKA", "CKAD", "CKAD", "CKAD"].into_iter().cycle()) {
        let drawn = draw(&pool, exam, false, 16, seed, &seen);
        assert!(drawn.iter().all(|one| !one.task.is_hard));
        assert_eq!(drawn.len(), 16);
        let previous = &seen[seen.len().saturating_sub(16)..];
        let shared = drawn.iter().filter(|one| previous.iter().any(|(slug, _)| *slug == one.task.slug)).count();
        assert!(shared <= 4, "exam {seed} shares {shared} tasks");
        for one in &drawn {
            let text = |seed: u64| one.task.values(seed).fill(&one.task.text);
            let before = seen.iter().rfind(|(slug, _)| *slug == one.task.slug);
            assert_ne!(before.map(|(_, seed)| text(*seed)), Some(text(one.seed)));
        }
        for domain in DOMAINS.iter().filter(|domain| domain.exam == exam) {
            let percent = drawn.iter().filter(|one| one.domain.id == domain.id).count() * 100 / 16;
            assert!(percent.abs_diff(domain.weight as usize) <= 5, "{}: {percent} %", domain.id);
        }
        seen.extend(drawn.iter().map(|one| (one.task.slug.as_str(), one.seed)));
    }
}

#[test]
fn a_hard_exam_has_long_tasks_with_bystanders_in_every_domain() {
    let pool = pool();
    for (seed, domain) in (0..).zip(&DOMAINS) {
        let drawn = draw(&pool, domain.exam, true, 12, seed, &[]);
        assert_eq!(drawn.len(), 12);
        let percent = drawn.iter().filter(|one| one.domain.id == domain.id).count() * 100 / 12;
        assert!(percent.abs_diff(domain.weight as usize) <= 8, "{}: {percent} %", domain.id);
        for Task { slug, goals, setup, check, .. } in drawn.iter().map(|one| one.task) {
            assert!(goals.len() >= 4 && setup.contains("bystanders") && check.contains("undisturbed"), "{slug}");
        }
    }
}

#[test]
fn every_task_has_a_host_another_right_solution_two_wrong_ones_and_an_explanation() {
    for task in pool().tasks {
        assert!(task.host.is_some(), "{}", task.slug);
        let right = task.attempts.iter().filter(|attempt| attempt.is_right).count();
        assert!(right >= 1 && task.attempts.len() - right >= 2 && !task.explanation.is_empty(), "{}", task.slug);
    }
}

#[test]
fn the_site_reads_the_pool_without_the_other_solutions() {
    let mut pool = pool();
    let text = pool.to_text();
    pool.tasks.iter_mut().for_each(|task| task.attempts.clear());
    assert_eq!(Pool::from_text(&text), Some(pool));
    assert_eq!(Pool::from_text("<!doctype html>"), None);
}

#[test]
fn the_tasks_that_an_earlier_release_has_kept_have_no_world() {
    let kept = Pool { common: String::new(), tasks: vec![task("weight: 1", "{{ns}}").expect("it is valid")] };
    let text = kept.to_text();
    assert_eq!(Pool::from_text(text.strip_suffix("\u{1f}kubernetes").expect("it is the last field")), Some(kept));
}

#[test]
fn a_seed_keeps_its_values() {
    let values = Values::draw("n=2..5, tag=a|b", 7).expect("they are valid");
    assert_eq!(values.fill("{{ns}} {{app}} {{n}} {{tag}} {{.go}}"), "kelp tracker 2 a {{.go}}");
}

fn task(header: &str, text: &str) -> Result<Task, String> {
    let file = format!(
        "---\ntitle: T\nexam: cka-storage\nnote: n\n{header}\n---\n## Task\n\n{text}\n\n## Check\n\n```sh\n\
         # goal: One.\na\n# goal: Two.\nb\n```\n\n## Solution\n\n```sh\nc\n```\n"
    );
    parse_task("exam/t.md", &file).map_err(|error| error.what)
}

#[test]
fn mistakes_in_a_task_are_named() {
    for (header, text, expected) in [
        ("weight: 11", "{{ns}}", "from 1 to 10"),
        ("weight: 1\nhost: <b>", "{{ns}}", "`host` is one of"),
        ("weight: 1\nlevel: easy", "{{ns}}", "`level` is `hard`"),
        ("weight: 1", "Nothing varies.", "with a placeholder"),
        ("weight: 1", "{{port}}", "placeholder `port`"),
        ("weight: 1\nvalues: n=5..2", "{{n}}", "not `n=5..2`"),
        ("weight: 1\nvalues: n=<b>", "{{n}}", "not `n=<b>`"),
        ("weight: 1", "{{ns}}\n\n## Wrong\n\nOnly words.", "needs an `sh` fence"),
    ] {
        let found = task(header, text);
        assert!(found.as_ref().is_err_and(|what| what.contains(expected)), "{found:?}");
    }
}

#[test]
fn a_check_that_does_not_finish_misses_every_goal() {
    let task = task("weight: 1", "{{ns}}").expect("it is valid");
    assert_eq!(task.misses("2 No pod.\nChecked."), [None, Some("No pod.".to_owned())]);
    assert_eq!(task.misses("No answer."), [Some("No answer.".to_owned()), Some("No answer.".to_owned())]);
}
