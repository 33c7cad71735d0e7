//! What comes next after what a learner has done, on each kind of page.

use crate::drills::CONTENT;
use crate::track::COURSE;
use lesson::track::ItemKind;
use page::drills::{Mode, Purpose, plan};
use page::exam::TIMED_RESTORE;
use page::lab::Merit;
use page::store::kinds::drills::{self, Recall};
use page::store::kinds::exams::{self, Exam, Series, Sheet};
use page::store::kinds::labs;
use page::store::kinds::learning::{Level, Place, Record};
use page::store::{Kind, Records, Store, memory::Profile};
use page::track::etcd_way::{self, Card};
use page::track::{Following, History, Standing, Vantage};
use protocol::decisions::Component;

const TODAY: u32 = 100;

/// Leaves the records of deeds such as `follow cka notes/pods; finish notes/pods; look labs/scale`.
fn act(store: &dyn Records, deeds: &str) {
    for deed in deeds.split("; ").filter(|deed| !deed.is_empty()) {
        match deed.split(' ').collect::<Vec<_>>()[..] {
            ["follow", track, path] => {
                let track = COURSE.track(track).unwrap();
                let item = track.items.iter().find(|item| item.path == path).expect(path);
                Record::change(store, |record| Following::item(track, item).apply(record));
            }
            ["look", page] => _ = Record::change(store, |record| record.last = Some((page.into(), "T".into()))),
            [verb, page] => {
                work(store, verb, page);
                Record::change(store, |record| record.work_on(page));
            }
            _ => panic!("{deed}"),
        }
    }
}

/// `verb` is `begin`, `finish` or `fail`. A lab that you fail is solved with help.
fn work(store: &dyn Records, verb: &str, page: &str) {
    match page.split_once('/').unwrap() {
        ("notes", slug) => {
            let steps = &COURSE.syllabus.note(slug).unwrap().steps;
            let done = if verb == "begin" { 1 } else { steps.len() };
            let step = steps[done.min(steps.len() - 1)].id.clone();
            Record::change(store, |record| {
                steps[..done].iter().for_each(|step| record.levels.reach_step(slug, &step.id, Level::Alone));
                record.levels.set_place(slug, Place { step, number: done + 1, total: steps.len() });
            });
        }
        ("labs", slug) => {
            let mut all = labs::parse(&store.record(Kind::Labs)).unwrap_or_default();
            labs::add(&mut all, &[(slug.to_owned(), verb != "begin")]);
            store.set_record(Kind::Labs, labs::write(&all));
            if verb == "fail" {
                Record::change(store, |it| {
                    [Merit::TookHelp, Merit::Solved].iter().for_each(|merit| merit.apply(it, slug, TODAY))
                });
            }
        }
        (_, "commands") => {
            let mut record = drills::Record::read(store);
            let recall = if verb == "fail" { Recall::Missed } else { Recall::Aided };
            let core = COURSE.syllabus.drills.iter().filter(|drill| drill.is_core && drill.tool == etcd_way::TOOL);
            core.take(if verb == "begin" { 2 } else { 6 })
                .for_each(|drill| _ = record.answer(&drill.id, recall, TODAY));
            assert!(record.write(store));
        }
        ("trials", track) => {
            Series::Trial(track.into()).write(store, &[exam(page, verb)]);
            if verb == "finish" {
                Record::change(store, |record| record.levels.reach(page, Level::Alone));
            }
        }
        ("exam", _) => _ = Series::MockExams.write(store, &[exam("CKA", verb)]),
        _ => _ = store.set_record(Kind::Exams, exams::to_text(&[exam(TIMED_RESTORE, verb)])),
    }
}

fn exam(name: &str, verb: &str) -> Exam {
    let misses = (verb != "begin").then(|| vec![(verb == "fail").then(|| "No.".to_owned())]);
    let sheet = Sheet {
        task: "default-deny".into(),
        domain: "cka-networking".into(),
        spent: 97_000,
        misses,
        ..Sheet::default()
    };
    let began_at = u64::from(TODAY) * 86_400_000;
    Exam { name: name.into(), began_at, is_over: verb != "begin", sheets: vec![sheet], ..Exam::default() }
}

fn after<T>(deeds: &str, look: impl FnOnce(&History<'_>) -> T) -> T {
    let profile = Profile::default();
    let store = Store::new(&profile);
    act(&store, deeds);
    look(&History::read(&store, &COURSE))
}

const WHOLE_WAY: &str =
    "finish etcdctl/commands; finish labs/backup; finish labs/restore-cluster; finish etcdctl/timed-restore";
const FIRST_NOTE: &str = "notes/how-etcd-works";
const IN_CKA: &str = "follow cka notes/deployments; finish notes/deployments";

#[test]
fn the_next_thing_follows_what_you_did_last() {
    let cka = Vantage::Track(COURSE.track("cka").unwrap());
    let (home, end) = (Vantage::Home, Vantage::EndOf);

    for (deeds, vantage, expected) in [
        ("", home, "notes/how-kubernetes-works#chapter-one-container"),
        // What is half-done.
        ("follow cka notes/pods", home, "notes/pods"),
        ("follow cka notes/pods; begin notes/pods", home, "notes/pods#step-"),
        (&format!("{IN_CKA}; begin labs/mirror"), home, "labs/mirror"),
        (&format!("{IN_CKA}; begin trials/etcd"), home, "trials/etcd"),
        (&format!("{IN_CKA}; begin exam/mock"), home, "exam"),
        (&format!("begin notes/jobs; {IN_CKA}"), home, "labs/scale"),
        // What follows the last finished page, in the track that you came by.
        (IN_CKA, home, "labs/scale"),
        ("follow cka notes/kube-scheduler; finish notes/kube-scheduler", home, "labs/node-labels"),
        ("follow architecture notes/kube-scheduler; finish notes/kube-scheduler", home, "notes/kubelet"),
        ("finish notes/kube-scheduler", home, "notes/kubelet"),
        (&format!("finish labs/scale; {IN_CKA}"), home, "labs/update"),
        ("finish trials/essentials", home, "learn#choose"),
        ("finish labs/mirror", home, "labs"),
        // A look and a finished side trip do not move you.
        (&format!("{IN_CKA}; look notes/pods"), home, "labs/scale"),
        (&format!("{IN_CKA}; finish notes/jobs; finish labs/mirror"), home, "labs/scale"),
        (&format!("{IN_CKA}; begin notes/jobs"), end("notes/jobs"), "labs/scale"),
        // Each track keeps its own place.
        (&format!("{IN_CKA}; follow etcd labs/ranges"), cka, "labs/scale"),
        ("finish notes/kube-scheduler", cka, "notes/cluster-architecture"),
        // What you have missed in an exam, until you turn to something else.
        (&format!("{IN_CKA}; fail exam/mock"), home, "labs/network-policy"),
        (&format!("fail exam/mock; {IN_CKA}"), home, "labs/scale"),
        // The way to a restore.
        ("", end("drills#etcdctl"), "labs/backup"),
        ("finish labs/backup", end("labs/backup"), "labs/restore-cluster"),
        ("finish labs/restore-cluster", end("labs/restore-cluster"), "exam#timed-restore"),
        ("follow cka labs/backup; finish labs/backup", end("labs/backup"), "notes/restore-a-control-plane"),
        (&format!("{IN_CKA}; finish etcdctl/commands"), home, "labs/backup"),
        ("fail etcdctl/timed-restore", home, "exam#timed-restore"),
        (WHOLE_WAY, end("exam#timed-restore"), FIRST_NOTE),
        (WHOLE_WAY, home, FIRST_NOTE),
        (&format!("finish trials/etcd; {WHOLE_WAY}"), home, "learn#choose"),
        // The track on etcd shares its first note with the essentials.
        (&format!("follow etcd {FIRST_NOTE}; finish notes/how-etcd-works"), home, "labs/first-steps"),
        (&format!("follow etcd {FIRST_NOTE}"), end("notes/how-etcd-works"), "labs/first-steps"),
        ("finish notes/how-etcd-works", home, "notes/etcd-in-kubernetes#chapter-"),
        (
            &format!("follow architecture notes/kubelet; finish notes/kubelet; {WHOLE_WAY}"),
            home,
            "notes/container-runtime",
        ),
    ] {
        let address = after(deeds, |history| history.next(vantage).address);
        let is_expected = address == expected || expected.ends_with('-') && address.starts_with(expected);
        assert!(is_expected, "{deeds}: {address} instead of {expected}");
    }
}

#[test]
fn the_button_on_etcd_leads_through_the_way_and_then_to_what_is_due() {
    for (deeds, days_later, expected) in [
        ("", 0, "Start the drills: drills#etcdctl"),
        ("begin etcdctl/commands", 0, "Continue: drills#etcdctl"),
        ("finish etcdctl/commands", 0, "Save a backup: labs/backup"),
        ("finish etcdctl/commands; finish labs/backup", 0, "Restore a cluster: labs/restore-cluster"),
        ("finish labs/backup; finish labs/restore-cluster", 0, "Race the clock: exam#timed-restore"),
        (WHOLE_WAY, 0, &format!("Start “Operate etcd”: {FIRST_NOTE}")),
        (&format!("finish notes/how-etcd-works; {WHOLE_WAY}"), 0, "Continue “Operate etcd”: labs/first-steps"),
        (&format!("finish trials/etcd; {WHOLE_WAY}"), 0, "Learn more commands: drills#etcdctl"),
        ("fail labs/backup", 0, "Restore a cluster: labs/restore-cluster"),
        ("fail labs/backup", 1, "Repeat the backup: labs/backup#again"),
        ("fail etcdctl/timed-restore", 1, "Repeat the timed restore: exam#timed-restore"),
    ] {
        let button = after(deeds, |history| Card::new(history, TODAY + days_later).button);
        assert_eq!(format!("{}: {}", button.title, button.address), expected, "{deeds}");
    }
}

#[test]
fn main_buttons_lead_from_the_card_through_the_track_and_reach_kubernetes_only_in_its_section() {
    let profile = Profile::default();
    let store = Store::new(&profile);
    act(&store, WHOLE_WAY);
    let mut history = History::read(&store, &COURSE);

    let mut lead = Card::new(&history, TODAY).button;
    let mut visited = Vec::new();
    while lead.address != "learn#choose" {
        assert!(!visited.contains(&lead.address), "{} comes twice", lead.address);
        lead.following.apply(&mut history.learning);
        visited.push(lead.address.clone());
        lead = history.next(Vantage::EndOf(&lead.address));
    }

    let essay = visited.iter().position(|address| address.starts_with(lesson::site::ESSAY)).unwrap();
    assert_eq!(visited[0], FIRST_NOTE);
    assert_eq!(visited[essay - 1], "labs/permission-denied");
    assert_eq!(visited.last().unwrap(), "trials/etcd");
}

#[test]
fn the_round_behind_repeat_has_only_the_commands_that_are_due() {
    for (deeds, days_later) in [(WHOLE_WAY, 3), ("fail etcdctl/commands", 1)] {
        let profile = Profile::default();
        let store = Store::new(&profile);
        act(&store, deeds);
        let today = TODAY + days_later;
        let button = Card::new(&History::read(&store, &COURSE), today).button;
        assert_eq!(button.title, "Repeat 6 commands");

        let names = button.address.strip_prefix("drills#").expect("it is a round");
        let record = drills::Record::read(&store);
        let turns = plan(&CONTENT.drills, names, Mode::Teaching, &record, today, 1);
        assert_eq!(Vec::from_iter(turns.iter().map(|(_, purpose)| *purpose)), [Purpose::Question; 6]);
    }
}

#[test]
fn a_failed_timed_restore_is_due_from_the_next_local_midnight() {
    const MINUTE: i64 = 60_000;
    for (place, hours_ahead) in [("Sydney", 11), ("London", 0), ("Los Angeles", -8)] {
        for minute_of_day in [1, 84, 24 * 60 - 1] {
            let profile = Profile::default();
            profile.hours_ahead.set(hours_ahead);
            let store = Store::new(&profile);
            let moment = ((i64::from(TODAY) * 24 - hours_ahead) * 60 + minute_of_day) * MINUTE;
            let attempt = Exam { began_at: moment.cast_unsigned(), ..exam(TIMED_RESTORE, "fail") };
            Series::MockExams.write(&store, &[attempt]);

            let is_due = |day| Card::new(&History::read(&store, &COURSE), day).rows[3].due.is_some();
            assert_eq!([TODAY, TODAY + 1].map(is_due), [false, true], "{place}, minute {minute_of_day}");
        }
    }
}

#[test]
fn the_card_and_the_map_show_what_you_know() {
    let facts = |deeds| {
        after(deeds, |history| Card::new(history, TODAY).rows.into_iter().map(|row| row.facts).collect::<Vec<_>>())
    };
    assert_eq!(facts(""), ["5 min a round", "5 min", "20 min", "10 min"]);
    assert_eq!(facts(WHOLE_WAY), ["6 of 40 known", "solved", "solved", "best 1:37"]);

    for (deeds, expected) in [
        ("begin etcdctl/commands", Standing::Seen),
        ("begin labs/ranges", Standing::Seen),
        ("finish etcdctl/commands", Standing::Done),
        ("finish etcdctl/timed-restore", Standing::Done),
    ] {
        assert_eq!(after(deeds, |history| history.of_part(Component::Etcd)), expected, "{deeds}");
    }
}

#[test]
fn the_labs_of_the_way_exist() {
    for item in &etcd_way::outline().items {
        if let ItemKind::Lab(slug) = item.kind() {
            assert!(COURSE.syllabus.lab(slug).is_some(), "{slug}");
        }
    }
}
