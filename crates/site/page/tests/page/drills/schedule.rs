//! What rounds ask, and what a beginner knows after two weeks of them.

use super::{CONTENT, Learner, TODAY, WRONG};
use lesson::drill::{Drills, TOOLS, parse_deck};
use lesson::exam::mix;
use page::drills::{Command, Mastery, Mode, Purpose, ToolProgress, plan};
use page::store::kinds::drills::{Recall, Record};
use page::store::{Kind, Records, Store, memory::Profile};

/// Two decks with the drills `a0` to `a9` and `b0` to `b9`, of which `b9` and `a5` are the core.
fn sample() -> Drills {
    let head = "---\ntitle: T\ntool: etcdctl\nnote: n\n---\nDo.\n view: v\n right: a\n wrong: b # No.\n";
    let deck =
        |name| parse_deck(name, &(0..10).fold(head.to_owned(), |text, n| format!("{text}## {name}{n}\n"))).unwrap();
    let drills =
        Drills { decks: vec![deck("a"), deck("b")], core: vec!["b/b9".into(), "a/a5".into()], ..Drills::default() };
    Drills::from_text(&drills.to_text()).unwrap()
}

/// A record of answers to the sample, each with how many days ago it was given.
fn record(answers: &[(&str, Recall, u32)]) -> Record {
    let mut record = Record::default();
    for (names, recall, days_ago) in answers {
        for name in names.split(' ') {
            record.answer(&format!("{}/{name}", &name[..1]), *recall, TODAY - days_ago);
        }
    }
    record
}

/// A round of the sample, with `+` before an example and `?` before its recall.
fn round(names: &str, mode: Mode, record: &Record) -> String {
    let drills = sample();
    let turns = plan(&drills, names, mode, record, TODAY, 1).into_iter().map(|((_, drill), purpose)| match purpose {
        Purpose::Example => format!("+{}", drill.command),
        Purpose::Recall => format!("?{}", drill.command),
        Purpose::Question => drill.command.clone(),
    });
    turns.collect::<Vec<_>>().join(" ")
}

#[test]
fn the_core_comes_first_and_then_the_basics_of_each_deck() {
    let first = |mode| round("etcdctl", mode, &Record::default());
    assert_eq!(first(Mode::Teaching), "+b9 +a5 +a0 ?b9 +a1 ?a5 +a2 ?a0 +b0 ?a1 ?a2 ?b0");
    assert_eq!(first(Mode::Asking), "a0 a1 a2 a3 a4 a5 a6 b0 b1 b2 b3 b9");
    assert_eq!(first(Mode::Embedded), "a0 a1 a2 a3 a4 a5 b0 b1 b2 b9");
}

#[test]
fn nothing_new_comes_while_reviews_are_overdue() {
    let backlog = record(&[("a0 a1 a2 a3 a4 a6 a7 a8 a9 b1 b2", Recall::Missed, 9), ("b0 b9", Recall::Missed, 2)]);
    assert_eq!(round("etcdctl", Mode::Teaching, &backlog), "a0 a1 a2 a3 a4 a6 a7 a8 a9 b1 b2 b9");

    let few = record(&[("a0 a1 a2 a3 a4 a6 a7 a8", Recall::Missed, 1), ("b0 b1", Recall::Missed, 2)]);
    assert_eq!(round("etcdctl", Mode::Teaching, &few), "a0 a1 a2 a3 a4 a6 a7 a8 b0 b1 +b9 +a5 ?b9 ?a5");
}

#[test]
fn drills_that_are_not_due_only_fill_up_when_nothing_else_is_new() {
    assert!(!round("a", Mode::Teaching, &record(&[("a0", Recall::Aided, 0)])).contains("a0"));

    let nearly_all =
        record(&[("a0 a1 a2 a3 a4 a5 a6 a7 a8 a9", Recall::Missed, 0), ("b0 b1 b2 b3 b4 b5 b6 b7", Recall::Aided, 0)]);
    assert_eq!(round("etcdctl", Mode::Teaching, &nearly_all), "+b9 +b8 a0 a1 a2 a3 a4 a5 a6 a7 a8 a9 ?b9 ?b8");
}

#[test]
fn a_command_from_a_note_or_a_trial_is_not_new() {
    for (levels, expected) in [
        ("helped notes/key-value-store#banana", Purpose::Example),
        ("alone notes/key-value-store#delete", Purpose::Example),
        ("alone notes/key-value-store#banana", Purpose::Question),
        ("alone notes/key-value-store", Purpose::Question),
        ("repeat step key-value-store#banana 0 99", Purpose::Question),
    ] {
        let profile = Profile::default();
        let store = Store::new(&profile);
        store.set_record(Kind::Levels, levels.to_owned());

        assert_eq!(Learner::new(&store, "keys/put", Mode::Teaching).start().turn().purpose, expected, "{levels}");
    }
}

#[test]
fn a_command_that_was_looked_up_is_missed_until_its_drill_is_answered() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    store.set_record(Kind::Drills, "drill keys/put 95 4".to_owned());
    store.set_record(Kind::Levels, "repeat step key-value-store#banana 0 99".to_owned());
    let mastery = || Mastery::new(&Record::with_notes(&store, &CONTENT.drills.entries()), "keys/put", TODAY);
    assert_eq!(mastery(), Mastery::Missed);

    Learner::new(&store, "keys/put", Mode::Teaching).start().solve_and_go_on();
    assert_eq!(mastery(), Mastery::Known);
}

#[test]
fn progress_counts_the_core_apart() {
    let record = record(&[
        ("a5 a0", Recall::Aided, 3),
        ("a1", Recall::Aided, 2),
        ("a2", Recall::Missed, 1),
        ("gone", Recall::Missed, 0),
    ]);

    let masteries = ["a/a0", "a/a1", "a/a2", "a/a3"].map(|id| Mastery::new(&record, id, TODAY));
    assert_eq!(masteries, [Mastery::Due, Mastery::Known, Mastery::Missed, Mastery::New]);

    let progress = ToolProgress::new("etcdctl", &sample().entries(), &record, TODAY);
    let expected = ToolProgress {
        tool: "etcdctl",
        core: 2,
        core_known: 1,
        core_new: 1,
        others: 18,
        others_known: 2,
        due: 3,
        last_day: Some(99),
    };
    assert_eq!(progress, expected);
    assert_eq!(progress.summary(), "You know 1 of 2 everyday commands");
}

#[test]
fn the_core_has_nothing_that_etcd_3_6_has_removed() {
    for (_, drill) in CONTENT.drills.named(&CONTENT.drills.core.join(",")) {
        for line in &drill.right {
            let has_any = |texts: &[&str]| texts.iter().any(|text| line.contains(text));
            let has_moved =
                !line.starts_with("etcdutl") && has_any(&["snapshot status", "snapshot restore", "--data-dir"]);
            assert!(!has_moved && !has_any(&["ETCDCTL_API=2", "etcdutl backup", "v2store"]), "{line}");
        }
    }
}

/// Plays a round on each of 14 days, and misses one question in five. Returns the progress, and the examples of the
/// first week.
fn two_weeks(tool: &'static str, seed: u64) -> (ToolProgress, String) {
    let profile = Profile::default();
    let store = Store::new(&profile);
    let mut learner = Learner::new(&store, tool, Mode::Teaching);
    let mut first_week = String::new();

    for day in 1..=14 {
        learner.context.today = day;
        learner.command(Command::Start);
        while let Some(turn) = learner.round.current() {
            if turn.purpose == Purpose::Example {
                first_week.extend((day <= 7).then(|| format!("{}\n", turn.drill.command)));
            } else if mix(seed, &format!("{day} {}", turn.drill.id)).is_multiple_of(5) {
                learner.enter(WRONG);
                assert!(learner.turn().is_missed());
            }
            learner.solve_and_go_on();
        }
    }
    (ToolProgress::new(tool, &CONTENT.drills.entries(), &Record::read(&store), 14), first_week)
}

/// The seeds are fixed, because some sample of learners would miss any share that is claimed.
#[test]
fn a_beginner_who_recalls_four_in_five_learns_a_core_in_two_weeks() {
    let seeds: usize = std::env::var("BEGINNERS").map_or(10, |count| count.parse().unwrap());
    let early_subjects = [["snapshot save", "snapshot restore", "--cacert"], ["apply -f", "exec", "use-context"]];

    for (tool, subjects) in TOOLS.into_iter().zip(early_subjects) {
        let mut known = Vec::new();
        for seed in 0..seeds {
            let (progress, first_week) = two_weeks(tool, seed as u64);
            assert_eq!(progress.core, 40);
            assert!(subjects.iter().all(|subject| first_week.contains(subject)), "seed {seed}: {first_week}");
            known.push(progress.core_known);
        }

        // Five misses on the last day are bad luck that no schedule prevents.
        known.sort_unstable();
        let successes = known.iter().filter(|count| **count >= 36).count();
        println!("{tool}: {successes} of {seeds} know 36; least {}, median {}", known[0], known[seeds / 2]);
        assert!(successes * 10 >= seeds * 9, "{tool}: {known:?}");
    }
}
