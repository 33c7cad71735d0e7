//! What a reader has stored about a note follows the table of moved content.

use crate::drills::CONTENT;
use crate::tab::{Browser, lines, note};
use crate::today::with_history;
use crate::window::{Window, command, sample};
use page::cluster::Need;
use page::moved::new_address;
use page::reading::Request;
use page::store::Kind;
use page::store::kinds::learning::Level;
use page::store::memory::run;
use page::today::{Exercise, Round};
use page::track::{Course, Standing};
use protocol::{Nodes, Preparation};

const OVERVIEW: &str = "cluster-architecture";

fn course() -> Course {
    crate::track::COURSE.clone()
}

/// The note that answers at the address of this one.
fn served_at(slug: &str) -> &'static lesson::Note {
    let route = new_address(&note(slug), "").map_or(note(slug), |(route, _)| route);
    &CONTENT.notes.iter().find(|(_, text)| note(&text.slug) == route).unwrap().1
}

fn need_of(text: &lesson::Note) -> Need {
    let context = lesson::html::Context::new("/", &CONTENT.glossary).for_page();
    let body = lesson::html::body(&context, text);
    page::note::need(&lesson::data::PageData::of(&context.finish(body, text.data())))
}

#[derive(Debug, PartialEq)]
enum ClusterKind {
    ThreeMembers,
    Kubernetes,
    Other,
}

fn kind_of_cluster(text: &lesson::Note) -> ClusterKind {
    let Some(setup) = &text.setup else {
        return match need_of(text) {
            Need::Etcd => ClusterKind::ThreeMembers,
            Need::Kubernetes | Need::Architecture => ClusterKind::Kubernetes,
            _ => ClusterKind::Other,
        };
    };

    if setup.kubernetes.is_none() && setup.members == 3 && !setup.tls {
        ClusterKind::ThreeMembers
    } else if setup.kubernetes == Some(Nodes::FEW) && !setup.steps.contains(&Preparation::SwitchedOff) {
        ClusterKind::Kubernetes
    } else {
        ClusterKind::Other
    }
}

#[test]
fn an_embed_of_a_moved_note_gets_the_kind_of_cluster_that_it_had() {
    // From the header of each note in the last release that had it.
    let released = [
        ("87095e1d", "cluster-in-brief", ClusterKind::Kubernetes),
        ("87095e1d", "life-of-a-request", ClusterKind::Kubernetes),
        ("87095e1d", "replication-controller", ClusterKind::Kubernetes),
        ("87095e1d", "scheduling-step-by-step", ClusterKind::Kubernetes),
        ("e58ecbd3", "etcd-quick-start", ClusterKind::ThreeMembers),
        ("e58ecbd3", "etcd-tour", ClusterKind::ThreeMembers),
        ("2d9fe41e", "deployment-controllers", ClusterKind::Kubernetes),
        ("3d0603ae", "etcd-deployment", ClusterKind::Kubernetes),
        ("3d0603ae", "first-application", ClusterKind::Kubernetes),
        ("3d0603ae", "first-repair", ClusterKind::Kubernetes),
        ("3d0603ae", "own-image", ClusterKind::Kubernetes),
        // These have been rebuilt at their addresses.
        ("2d9fe41e", "backup-and-restore", ClusterKind::ThreeMembers),
        ("2d9fe41e", "etcd-maintenance", ClusterKind::ThreeMembers),
        ("2d9fe41e", "etcdctl", ClusterKind::ThreeMembers),
        ("2d9fe41e", "key-value-store", ClusterKind::ThreeMembers),
        ("2d9fe41e", "quorum-and-raft", ClusterKind::ThreeMembers),
    ];

    for former in CONTENT.notes.iter().flat_map(|(_, text)| &text.former_slugs) {
        assert!(released.iter().any(|(_, slug, _)| slug == former), "add the cluster of {former} to this test");
    }
    for (release, slug, kind) in released {
        assert_eq!(kind_of_cluster(served_at(slug)), kind, "{slug} of {release}");
    }
}

#[test]
fn a_moved_address_keeps_its_session() {
    let brief = note("cluster-in-brief");
    assert_eq!(new_address(&brief, "session=abc"), Some((note(OVERVIEW), "session=abc".into())));
    assert_eq!(new_address(&brief, "step-nodes"), Some((note(OVERVIEW), "two-kinds-of-nodes".into())));
    assert_eq!(new_address(&note(OVERVIEW), "the-control-plane"), None);
}

#[test]
fn a_finished_note_stays_finished_at_its_level() {
    let course = course();
    for (learning, levels, expected) in [
        ("done notes/cluster-in-brief", "", Standing::Done),
        ("", "helped notes/cluster-in-brief#on-your-own", Standing::Helped),
        ("", "alone notes/cluster-architecture#on-your-own\nseen notes/cluster-in-brief", Standing::Alone),
        ("", "alone notes/cluster-in-brief#nodes\nplace cluster-in-brief pod 2 3", Standing::New),
    ] {
        let learning = format!("last notes/cluster-in-brief A cluster in brief\n{learning}");
        with_history(&course, &[(Kind::Learning, &learning), (Kind::Levels, levels)], |history| {
            assert_eq!(history.of_page(lesson::site::ARCHITECTURE), expected, "{learning} {levels}");
            assert_eq!(history.learning.last.unwrap().0, lesson::site::ARCHITECTURE);
        });
    }
}

#[test]
fn what_has_become_a_chapter_finishes_only_that_chapter() {
    let steps = ["download", "start", "put", "get"].map(|step| format!("helped notes/etcd-quick-start#{step}\n"));

    for (learning, levels, expected) in [
        ("done notes/etcd-tour", "", "Three members share the risk"),
        ("", "alone notes/etcd-quick-start#on-your-own", "A service keeps etcd running"),
        ("", "alone notes/backup-and-restore#chapter-back-up-etcd-with-a-snapshot", "A snapshot brings the data back"),
        ("", &steps.concat(), "Install etcd, and store a key"),
    ] {
        let learning = format!("last notes/etcd-tour Tour\n{learning}");
        let rewritten = with_history(&course(), &[(Kind::Learning, &learning)], |history| history.learning.to_text());

        with_history(&course(), &[(Kind::Learning, &rewritten), (Kind::Levels, levels)], |history| {
            let items = &history.course.track(lesson::track::ESSENTIALS).unwrap().items;
            let done = items.iter().filter(|item| history.standing(item).is_done());
            assert_eq!(Vec::from_iter(done.map(|item| item.title.as_str())), [expected]);
            assert_eq!(history.learning.last.unwrap().0, "notes/how-etcd-works");
        });
    }
}

#[test]
fn the_chapters_of_a_note_are_only_done_together() {
    let first = "alone notes/etcd-in-kubernetes#chapter-kubernetes-runs-etcd-in-a-pod";
    let both = format!("{first}\nalone notes/what-kubernetes-keeps#chapter-find-kubernetes-keys-in-etcd");

    for (levels, expected) in [(first, false), (both.as_str(), true)] {
        with_history(&course(), &[(Kind::Levels, levels)], |history| {
            assert_eq!(history.has_done_chapters("etcd-in-kubernetes"), expected);
        });
    }
}

#[test]
fn the_etcd_chapters_of_e58ecbd3_stay_finished_unless_they_have_new_tasks() {
    let mut levels = String::new();
    for (note, steps) in [
        ("key-value-store", "put get banana prefix range delete"),
        ("etcd-quick-start", "download extract ports-in-use start put get health"),
        ("etcdctl", "set version api-2 translate keys"),
        ("what-kubernetes-keeps", "certificates in-pod all-keys pods secret read-secret"),
        ("etcd-deployment", "unit start pod manifest etcd-servers advertised health"),
        ("backup-and-restore", "save status second-order disaster restore serve read bump"),
    ] {
        levels.extend(steps.split(' ').map(|step| format!("helped notes/{note}#{step}\n")));
    }

    with_history(&course(), &[(Kind::Levels, &levels)], |history| {
        for (chapter, expected) in [
            ("how-etcd-works#chapter-install-etcd-and-store-a-key", "done"),
            ("how-etcd-works#chapter-a-snapshot-brings-the-data-back", "done"),
            ("etcd-in-kubernetes#chapter-kubernetes-runs-etcd-in-a-pod", "done"),
            ("etcdctl#chapter-tell-etcd-s-two-api-versions-apart", "done"),
            ("what-kubernetes-keeps#chapter-how-a-value-looks", "done"),
            ("backup-and-restore#chapter-all-three-disks-are-lost", "done"),
            // Half of this one is new, and all of the next.
            ("how-etcd-works#chapter-programs-share-their-keys", "begun"),
            ("how-etcd-works#chapter-the-leader-fails", "not yet"),
        ] {
            assert_eq!(history.of_page(&format!("notes/{chapter}")).words(), expected, "{chapter}");
        }
    });
}

#[test]
fn the_notes_of_2d9fe41e_stay_finished_although_their_steps_have_changed() {
    for (slug, steps) in [
        ("quorum-and-raft", "leader write kill-leader return term index kill-two no-quorum recover"),
        ("backup-and-restore", "bump serve-beside"),
        ("etcd-maintenance", "size compact defragment defragment-all hashes disk move-leader"),
        ("key-value-store", "banana range delete history"),
        ("etcdctl", "version api-2 translate keys value json fields cluster variable"),
        ("deployment-controllers", "create objects update sets break undo"),
        ("probes", "not-ready ask-why open wrong-path who-restarts trio sidecar-log"),
    ] {
        let levels = String::from_iter(steps.split(' ').map(|step| format!("alone notes/{slug}#{step}\n")));

        with_history(&course(), &[(Kind::Levels, &levels)], |mut history| {
            history.learning.levels.reach_last_step(slug, "on-your-own", Level::Alone);
            assert_eq!(history.of_page(&format!("notes/{}", served_at(slug).slug)), Standing::Alone, "{slug}");
        });
    }
}

/// The record of a reader who has done these steps of a note alone, as 3d0603ae stores it.
fn finished_alone(slug: &str, steps: &str) -> String {
    let steps = String::from_iter(steps.split(' ').map(|step| format!("alone notes/{slug}#{step}\n")));
    format!("seen all-steps/{slug}\n{steps}")
}

#[test]
fn a_note_of_3d0603ae_finishes_the_chapter_of_the_diner_that_replaces_it() {
    for (slug, steps, expected) in [
        ("own-image", "build push run read second-version on-your-own", "A registry delivers your image"),
        (
            "first-application",
            "create delete expose scale too-much repair on-your-own",
            "A Deployment replaces lost pods",
        ),
        ("first-repair", "status events image log repair on-your-own", "A release fails"),
    ] {
        let by_trial = format!("alone notes/{slug}");

        for levels in [finished_alone(slug, steps), by_trial] {
            with_history(&course(), &[(Kind::Levels, &levels)], |history| {
                let chapters = served_at(slug).chapters.iter();
                let done =
                    chapters.filter(|it| history.of_page(&format!("notes/run-an-application#{}", it.id)).is_done());
                assert_eq!(Vec::from_iter(done.map(|it| it.title.as_str())), [expected], "{levels}");
            });
        }
    }
}

#[test]
fn deploying_etcd_finishes_only_the_chapter_that_has_its_experiment() {
    let levels =
        finished_alone("etcd-deployment", "unit start advertised health misadvertise unhealthy repair on-your-own");
    with_history(&course(), &[(Kind::Levels, &levels)], |history| {
        assert!(history.of_page("notes/replace-a-member#chapter-the-member-gives-a-wrong-address").is_done());
        for other in ["notes/replace-a-member", "notes/etcd-in-kubernetes"] {
            assert!(!history.of_page(other).is_done(), "{other}");
        }
    });
}

#[test]
fn the_notes_of_3d0603ae_stay_finished_although_their_steps_have_changed() {
    for (slug, steps) in [
        ("init-containers-and-sidecars", "trio sidecar-log"),
        (
            "etcd-maintenance",
            "fill size compact defragment defragment-all disarm quota leader-metrics disk hashes move-leader \
             restart-first restart-others full-again",
        ),
        ("api-server-does-not-answer", "readyz typo last-words repair ask-etcd disk on-your-own"),
    ] {
        with_history(&course(), &[(Kind::Levels, &finished_alone(slug, steps))], |history| {
            assert_eq!(history.of_page(&format!("notes/{slug}")), Standing::Alone, "{slug}");
        });
    }
}

#[test]
fn a_note_of_a9612ccb5_stays_finished_if_it_has_lost_steps_that_you_did() {
    for (slug, steps, expected) in [
        ("endpoints-controllers", "list typo repair on-your-own", Standing::Alone),
        ("watch-and-revisions", "watch open stop-watch fields close on-your-own", Standing::Alone),
        ("service-does-not-answer", "call name endpoints selector on-your-own", Standing::Alone),
        ("upgrading-a-cluster", "versions new-kubeadm plan apply on-your-own", Standing::Alone),
        ("watch-and-revisions", "watch open stop-watch on-your-own", Standing::Seen),
    ] {
        with_history(&course(), &[(Kind::Levels, &finished_alone(slug, steps))], |history| {
            assert_eq!(history.of_page(&format!("notes/{slug}")), expected, "{slug}: {steps}");
        });
    }
}

/// The notes on the components, each with the steps that it had in e483ab0de.
pub const COMPONENTS_OF_E483AB0DE: [(&str, &str); 7] = [
    ("kube-apiserver", "address anonymous invalid create url raw post conflict forbidden options on-your-own"),
    ("kube-controller-manager", "shop delete-set reconcile idempotent lease on-your-own"),
    ("kube-scheduler", "place cordon uncordon allocated picky reason label packer on-your-own"),
    ("kubelet", "stop stale find-stopped start service node own-pods static mirror setting on-your-own"),
    (
        "container-runtime",
        "containers sandboxes log start-pod policy stop call not-ready find-stopped start on-your-own",
    ),
    ("kube-proxy", "expose find shares scale ping daemon-set remove call find-stopped restore on-your-own"),
    ("node-controller", "heartbeat stop not-ready taints evicted start on-your-own"),
];

#[test]
fn the_components_of_e483ab0de_stay_finished_or_unfinished() {
    for (slug, steps) in COMPONENTS_OF_E483AB0DE {
        let steps = Vec::from_iter(steps.split(' '));
        let standing = |levels: String| {
            with_history(&course(), &[(Kind::Levels, &levels)], |history| history.of_page(&format!("notes/{slug}")))
        };
        // The last step and more than half of all steps finish a note.
        let (first_half, second_half) = steps.split_at((steps.len() - 1) / 2);

        assert_eq!(standing(finished_alone(slug, &steps.join(" "))), Standing::Alone, "{slug}");
        assert!(standing(finished_alone(slug, &second_half.join(" "))).is_done(), "{slug}");
        assert!(!standing(finished_alone(slug, &first_half.join(" "))).is_done(), "{slug}");
    }
}

#[test]
fn a_scene_keeps_its_tick_in_a_moved_note() {
    with_history(&course(), &[(Kind::Levels, "alone notes/cluster-in-brief#scene-a")], |history| {
        assert_eq!(history.learning.level(&format!("notes/{OVERVIEW}#scene-a")), Some(Level::Alone));
    });
}

#[test]
fn today_asks_a_missed_question_from_its_new_note() {
    let records = [
        (Kind::Learning, "review cluster-in-brief 586398512 0 100"),
        (Kind::Levels, "repeat prediction cluster-architecture#delete 0 99"),
    ];
    let round = with_history(&course(), &records, |history| Round::plan(&history, 100));

    let expected = [
        Exercise::Quiz { note: "kube-controller-manager".into(), id: 586_398_512 },
        Exercise::Prediction { note: "run-an-application".into(), step: "delete".into() },
    ];
    assert_eq!(Vec::from_iter(round.turns.into_iter().map(|turn| turn.exercise)), expected);
}

#[test]
fn the_cluster_of_a_replaced_note_opens_beside_its_successor() {
    let need = need_of(served_at(OVERVIEW));

    for slug in ["cluster-in-brief", OVERVIEW] {
        let browser = Browser::start();
        let mut window = Window::load(browser, &sample(slug, ""));
        window.rest(30);
        window.click(Request::GoTo(1));
        window.rest(30);
        let id = window.listing().items[0].entry.id.clone();
        window.tab.close();

        let tab = browser.load(note(OVERVIEW), Some(need.clone()));
        assert_eq!(tab.core().note(), None, "the page has a cluster of its own");
        tab.act(|core| core.open_stored(run(tab.store.open(&id)).unwrap().unwrap())).unwrap();
        tab.finish_saving();

        assert_eq!(lines(tab.core().session()), [command(0)]);
        assert!(tab.core().has_prompt());
        assert_eq!(*tab.route.borrow(), note(OVERVIEW));
    }
}
