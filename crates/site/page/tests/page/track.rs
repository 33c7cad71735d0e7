//! The way through the tracks, and the standings on it.

use crate::drills::CONTENT;
use crate::today::with_history;
use lesson::site::ESSAY;
use lesson::syllabus::{NoteEntry, StepEntry, Syllabus};
use lesson::track::{CHOICES, ESSENTIALS, EXAMS, Item, ItemKind, Outline};
use page::store::{Kind, kinds::learning::Level};
use page::track::{Course, Gap, Standing, TrackProgress, Vantage};
use protocol::decisions::{COMPONENTS, Component};
use std::sync::LazyLock;

pub static COURSE: LazyLock<Course> = LazyLock::new(|| Course {
    tracks: CONTENT.tracks.iter().map(|(_, track)| CONTENT.outline(track)).collect(),
    syllabus: CONTENT.syllabus(),
});

/// A note whose steps all ask.
pub fn note_entry(slug: &str, steps: &[&str]) -> NoteEntry {
    let step = |id: &&str| StepEntry { id: (*id).into(), is_asked: true, figures_before: 0 };
    NoteEntry {
        slug: slug.into(),
        title: slug.to_uppercase(),
        steps: steps.iter().map(step).collect(),
        chapters: Vec::new(),
    }
}

fn course() -> Course {
    let link = |id: &str, path: &str| Item { id: id.into(), path: path.into(), title: "T".into(), part: None };
    let page = |id| link(id, id);
    let track = |slug: &str, items| Outline { slug: slug.into(), title: "T".into(), items };

    let about_etcd = Item { part: Some(Component::Etcd), ..page("notes/a") };
    let drills = link("architecture/practice", "drills#x/y,x/z");
    let tracks = vec![
        track("architecture", vec![about_etcd, page("labs/b"), drills, page("trials/architecture")]),
        track("etcd", vec![page("notes/a"), page("notes/c"), link("etcd/repair", "incidents?area=etcd")]),
    ];

    let notes =
        vec![note_entry("a", &["first", "second", "end"]), note_entry("c", &[]), note_entry("z", &["first", "end"])];
    Course { tracks, syllabus: Syllabus { notes, ..Syllabus::default() } }
}

fn records<'a>(learning: &'a str, levels: &'a str) -> [(Kind, &'a str); 2] {
    [(Kind::Learning, learning), (Kind::Levels, levels)]
}

#[test]
fn going_on_leads_once_through_a_track_to_the_choice_and_earns_nothing_but_seen() {
    for slug in CHOICES.into_iter().chain(EXAMS) {
        with_history(&COURSE, &records(&format!("track {slug}"), "alone trials/essentials"), |mut history| {
            let mut lead = history.next(Vantage::Home);
            let mut visited = Vec::new();
            loop {
                lead.following.apply(&mut history.learning);
                if history.position(&lead.address).is_none() {
                    break;
                }
                let next = history.next(Vantage::EndOf(&lead.address));
                assert!(!visited.contains(&lead.address), "{} comes twice", lead.address);
                visited.push(std::mem::replace(&mut lead, next).address);
            }
            assert_eq!(lead.address, "learn#choose");

            let progress = TrackProgress::new(COURSE.track(slug).unwrap(), &history);
            for (item, standing) in progress.track.items.iter().zip(&progress.standings) {
                // Reading finishes a note that asks nothing.
                let note = item.id.strip_prefix("notes/").and_then(|slug| COURSE.syllabus.note(slug));
                let expected = if note.is_some_and(|it| it.steps.is_empty()) { Standing::Done } else { Standing::Seen };
                assert_eq!(*standing, expected, "{}", item.id);
            }
        });
    }
}

#[test]
fn a_result_leads_to_a_note_that_is_not_done_alone_and_says_why() {
    let gaps = [("removed", 1), ("a", 4), ("z", 2)].map(|(note, task)| Gap { note: note.into(), task, is_tried: true });

    with_history(&course(), &[], |mut history| {
        assert_eq!(history.close_gap(&[]), None);
        let mut lead_after = |note: &str, level| {
            history.learning.levels.reach_step(note, "end", level);
            let lead = history.close_gap(&gaps).unwrap();
            format!("{}: {}", lead.address, lead.reason)
        };

        assert_eq!(lead_after("a", Level::Helped), "notes/a: Repeat this first, because task 4 needs it");
        assert_eq!(lead_after("a", Level::Alone), "notes/z: Read this first, because task 2 needs it");
        assert_eq!(
            lead_after("z", Level::Alone),
            "notes/a: You have done this note alone, but missed task 4, which needs it"
        );
    });
}

#[test]
fn the_essentials_lead_from_chapter_to_chapter_and_then_to_the_choice() {
    let items = &COURSE.track(ESSENTIALS).unwrap().items;

    with_history(&COURSE, &[], |mut history| {
        for (item, next) in items.iter().zip(&items[1..]) {
            assert_eq!(history.next(Vantage::Home).address, item.path);
            let (note, chapter) = COURSE.syllabus.chapter(item.id.trim_start_matches("notes/")).unwrap();
            for step in &note.steps[chapter.steps.clone()] {
                assert_eq!(history.standing(item), Standing::New);
                history.learning.levels.reach_step(&note.slug, &step.id, Level::Helped);
            }
            assert!(history.standing(item).is_done());

            let page = format!("notes/{}", note.slug);
            if next.path.starts_with(&format!("{page}#")) {
                assert_eq!(history.of_page(&page), Standing::New, "one chapter does not finish its note");
            } else {
                assert_eq!(history.next(Vantage::EndOf(&page)).address, next.path);
            }
        }
        assert_eq!(history.next(Vantage::EndOf("trials/essentials")).address, "learn#choose");
    });
}

#[test]
fn an_essay_that_was_begun_before_it_had_chapters_keeps_its_place_and_ticks_them_off() {
    let done = ["run-container", "visit", "crash", "restart-by-hand", "start-kubelet"];
    let levels =
        done.map(|step| format!("helped {ESSAY}#{step}\n")).concat() + "place how-kubernetes-works crash-again 6 35";

    for track in ["", "track architecture\n"] {
        with_history(&COURSE, &records(&format!("{track}last {ESSAY} How Kubernetes works"), &levels), |history| {
            let lead = history.next(Vantage::Home);
            assert_eq!(lead.address, format!("{ESSAY}#step-crash-again"));
            assert_eq!(lead.title, "The kubelet restarts containers, step 2");

            let progress = TrackProgress::new(COURSE.track(ESSENTIALS).unwrap(), &history);
            assert_eq!(progress.standings[..2], [Standing::Done, Standing::New]);
        });
    }
}

#[test]
fn a_finished_note_that_was_merged_gives_its_level_to_the_new_one() {
    for (old, new) in [
        ("replication-controller", "replica-sets"),
        ("scheduling-step-by-step", "kube-scheduler"),
        ("life-of-a-request", "taking-it-apart"),
    ] {
        let levels = format!("alone notes/{old}#on-your-own");
        let standing = with_history(&COURSE, &records("", &levels), |it| it.of_page(&format!("notes/{new}")));
        assert_eq!(standing, Standing::Alone, "{old}");
    }
}

#[test]
fn only_a_track_before_the_essentials_leads_to_them() {
    with_history(&COURSE, &records("", "alone trials/from-zero\nalone trials/etcd"), |history| {
        let after = |slug| history.next(Vantage::Track(COURSE.track(slug).unwrap())).address;
        assert!(after("from-zero").starts_with(ESSAY));
        assert_eq!(after("etcd"), "learn#choose");
    });
}

#[test]
fn every_track_ends_with_its_trial() {
    for track in &COURSE.tracks {
        let last = track.items.last().unwrap();
        assert_eq!((last.kind(), &last.id), (ItemKind::Trial, &format!("trials/{}", track.slug)));
    }
}

#[test]
fn a_record_of_an_earlier_release_continues_where_you_were() {
    for (learning, levels, expected) in [
        ("", "", "notes/a"),
        ("last notes/a A", "place a second 2 3", "notes/a#step-second"),
        ("last notes/a A", "place a second 2 3\nseen notes/a", "notes/a#step-second"),
        ("last notes/a A", "seen notes/a#first\nseen notes/a#second", "notes/a#step-end"),
        ("last notes/a A", "place a gone 2 3", "notes/a"),
        ("last notes/a A", "place a end 4 3\nhelped notes/a#end", "labs/b"),
        ("track architecture\nlast labs/b B", "seen notes/a\nseen labs/b", "drills#x/y,x/z"),
        ("track architecture\nlast labs/b B", "alone labs/b", "drills#x/y,x/z"),
        ("track architecture\nlast labs/b B", "seen notes/a\nplace a second 2 3", "notes/a#step-second"),
        ("track architecture\nlast trials/architecture T", "seen trials/architecture", "notes/a"),
        ("track architecture", "alone trials/architecture\nalone notes/a", "learn#choose"),
        ("track architecture\nlast notes/z Z", "", "notes/a"),
        ("track architecture\nlast notes/z Z", "place z end 2 2", "notes/z#step-end"),
        ("last labs/other O", "", "labs/other"),
        ("track removed", "", "notes/a"),
    ] {
        let lead = with_history(&course(), &records(learning, levels), |history| history.next(Vantage::Home));
        assert_eq!(lead.address, expected, "{learning} {levels}");
    }

    let labs_only = [(Kind::Learning, "last labs/b B"), (Kind::Labs, "solved b")];
    assert_eq!(with_history(&course(), &labs_only, |history| history.next(Vantage::Home).address), "labs");
}

#[test]
fn only_a_page_of_your_track_leads_on_in_it() {
    for (learning, address, expected) in [
        ("", "notes/a#step-end", Some("labs/b")),
        ("track etcd", "notes/a", Some("notes/c")),
        ("track architecture", "notes/c", None),
        ("", "labs/b", None),
        ("track architecture", "drills#x/y,x/z", Some("trials/architecture")),
        ("track architecture", "drills#kubectl", None),
        ("track etcd\nlast etcd/repair R", "incidents#easy-3-etcd", Some("notes/a")),
        ("track etcd", "incidents#today", None),
    ] {
        let onward = with_history(&course(), &records(learning, ""), |history| {
            history.position(address).map(|_| history.next(Vantage::EndOf(address)).address)
        });
        assert_eq!(onward.as_deref(), expected, "{learning} {address}");
    }
}

#[test]
fn a_note_of_an_earlier_release_and_its_part_count_by_the_closing_task() {
    for (levels, expected) in [
        ("alone notes/a#first", Standing::New),
        ("alone notes/a#first\nseen notes/a", Standing::Seen),
        ("helped notes/a#end\nseen notes/a", Standing::Helped),
        ("alone notes/a#end", Standing::Alone),
        ("alone notes/a", Standing::Alone),
    ] {
        with_history(&course(), &records("", levels), |history| {
            assert_eq!(history.of_page("notes/a"), expected, "{levels}");
            assert_eq!(history.of_part(Component::Etcd), expected.max(Standing::Seen), "a begun note counts");
        });
    }
}

#[test]
fn a_note_counts_by_its_steps_and_keeps_what_it_had() {
    for (levels, closing, expected) in [
        ("seen notes/a#first\nseen notes/a#second", Level::Alone, Standing::Seen),
        ("helped notes/a#first\nhelped notes/a#second", Level::Alone, Standing::Helped),
        ("alone notes/a#first\nhelped notes/a#second", Level::Alone, Standing::Alone),
        ("alone notes/a#first\nalone notes/a#second", Level::Helped, Standing::Helped),
        ("alone notes/a#end", Level::Seen, Standing::Alone),
    ] {
        with_history(&course(), &records("", levels), |mut history| {
            // A second try must not pass for one from an earlier release.
            for _ in 0..2 {
                history.learning.levels.reach_last_step("a", "end", closing);
                assert_eq!(history.of_page("notes/a"), expected, "{levels}");
            }
        });
    }
}

/// The standings of the essay and of each component, after all steps before the last have been done in one way.
fn after_essay(level: impl Fn(&StepEntry) -> Level, others: &str) -> (Standing, [Standing; 8]) {
    let essay = COURSE.syllabus.note(ESSAY.trim_start_matches("notes/")).unwrap();
    let (last, earlier) = essay.steps.split_last().unwrap();

    with_history(&COURSE, &records("", others), |mut history| {
        for step in earlier {
            history.learning.levels.reach_step(&essay.slug, &step.id, level(step));
        }
        history.learning.levels.reach_last_step(&essay.slug, &last.id, Level::Alone);
        (history.of_page(ESSAY), COMPONENTS.map(|(part, _)| history.of_part(part)))
    })
}

#[test]
fn the_work_in_the_essay_lights_up_its_components() {
    let flawless = |step: &StepEntry| if step.is_asked { Level::Alone } else { Level::Helped };
    assert_eq!(after_essay(|_| Level::Seen, ""), (Standing::Seen, [Standing::Seen; 8]));

    let (essay, parts) = after_essay(flawless, "");
    assert!(essay == Standing::Alone && parts.iter().all(|part| part.is_done()), "{parts:?}");

    let (_, parts) = after_essay(flawless, "alone questions/build-cluster\nalone questions/trace-deployment");
    assert_eq!(parts[..7], [Standing::Alone; 7]);
}

#[test]
fn a_page_a_step_or_a_question_only_lights_up_its_own_components() {
    let lit = |levels: &str| {
        let standings = with_history(&COURSE, &records("", levels), |it| COMPONENTS.map(|(part, _)| it.of_part(part)));
        let parts = COMPONENTS.iter().zip(standings).filter(|(_, standing)| *standing != Standing::New);
        Vec::from_iter(parts.map(|((_, name), standing)| format!("{name}: {standing:?}"))).join(", ")
    };

    assert_eq!(lit("alone labs/restore-cluster"), "etcd: Alone");
    assert_eq!(lit("helped labs/silent-scheduler"), "scheduler: Helped");
    assert_eq!(lit("helped notes/job-controller"), "controllers: Helped");
    assert_eq!(lit("alone labs/scale"), "");
    assert_eq!(lit(&format!("helped {ESSAY}#call-by-name")), "coredns: Seen");
    assert_eq!(lit(&format!("alone {ESSAY}#start-scheduler")), "scheduler: Done");
    assert_eq!(lit("alone questions/find-on-node"), "kubelet: Done, runtime: Done, kube-proxy: Done");
    assert_eq!(
        lit(&format!("alone questions/find-on-node\nalone {ESSAY}#start-kube-proxy")),
        "kubelet: Done, runtime: Done, kube-proxy: Alone"
    );
}

#[test]
fn a_chapter_with_a_skipped_step_is_not_done_alone() {
    let (note, chapter) = COURSE.syllabus.chapter("how-etcd-works#chapter-install-etcd-and-store-a-key").unwrap();

    for (first, expected) in [(Level::Alone, Standing::Alone), (Level::Seen, Standing::Done)] {
        with_history(&COURSE, &[], |mut history| {
            for (index, step) in note.steps[chapter.steps.clone()].iter().enumerate() {
                history.learning.levels.reach_step(&note.slug, &step.id, if index == 0 { first } else { Level::Alone });
            }
            assert_eq!(history.of_part(Component::Etcd), expected);
        });
    }
}

#[test]
fn the_questions_of_the_essay_only_use_commands_that_it_has_shown() {
    let (_, essay) = CONTENT.notes.iter().find(|(_, note)| ESSAY.ends_with(&note.slug)).unwrap();

    for (at, block) in essay.body.iter().enumerate() {
        let lesson::Block::Question { name, .. } = block else { continue };
        let before = lesson::plain_text(&essay.body[..at]);

        for command in (0..32).map(|seed| CONTENT.questions.get(name).unwrap().draw(seed).command) {
            for verb in command.split("kubectl ").skip(1).filter_map(|rest| rest.split(' ').next()) {
                assert!(before.contains(&format!("kubectl {verb}")), "{name}: {command}");
            }
        }
    }
}

#[test]
fn a_round_of_drills_counts_as_much_as_its_weakest() {
    let course = course();
    for (drills, expected) in [
        ("drill x/y 9 2", Standing::New),
        ("drill x/y 9 2\ndrill x/z 9 1", Standing::Helped),
        ("drill x/y 9 2\ndrill x/z 9 3", Standing::Alone),
    ] {
        assert_eq!(
            with_history(&course, &[(Kind::Drills, drills)], |it| it.standing(&course.tracks[0].items[2])),
            expected
        );
    }
}

#[test]
fn what_an_earlier_release_has_finished_stays_finished() {
    let course = COURSE.clone();
    let done = [
        "notes/how-kubernetes-works",
        "from-zero/practice-your-first-commands",
        "from-zero/practice-the-commands-for-applications",
        "from-zero/repair-your-first-incident",
        "architecture/practice-etcdctl",
        "architecture/practice-the-commands-for-controllers",
        "architecture/practice-the-commands-for-nodes",
    ];
    let learning = done.map(|id| format!("done {id}\n")).concat();

    with_history(&course, &[(Kind::Learning, &learning), (Kind::Labs, "solved first-pod")], |history| {
        let summary = |slug| TrackProgress::new(course.track(slug).unwrap(), &history).summary().unwrap();
        assert!(summary(ESSENTIALS).starts_with("11 of "));
        assert!(summary("architecture").starts_with("3 of ") && summary("architecture").ends_with(" done"));
        assert!(summary("cka").starts_with("2 of "), "the first commands and their lab are now in this track");
        assert!(summary("applications").starts_with("1 of "));
        assert!(summary("ckad").starts_with("2 of "), "it has the first lab, and the drills for applications");
    });
}

#[test]
fn a_look_at_the_overview_still_leads_to_the_essentials() {
    with_history(&COURSE, &records("last notes/cluster-architecture Cluster architecture", ""), |history| {
        assert_eq!(history.next(Vantage::Home).reason, "Start “How Kubernetes works”");
    });
}
