//! Each page has the right cluster.

use crate::tab::{Browser, Core, Tab, lab, note};
use page::cluster::{Arrival, Module, Need, NoteCluster, Phase};
use page::route::{Route, asks_for_tour};
use page::session::{Course, EMPTY, TOUR};
use page::store::kinds::exams::{self, Exam, Sheet};
use page::store::{Draft, Entry, Kind, Origin, Records, Store, heads, memory::run};
use protocol::{EtcdRelease, Input, LabSetup, Logged, Nodes, Revision, Session, Setup, TerminalId};

fn id(tab: &Tab) -> String {
    tab.core().entry().id.clone()
}

/// Counts as work in the open cluster, without the time that its world takes to start. Returns its id.
fn use_cluster(tab: &Tab) -> String {
    tab.act(Core::pin);
    id(tab)
}

fn lab_page(name: &str) -> Route {
    Route::Lab(name.to_owned())
}

#[test]
fn a_first_page_starts_the_world_that_it_is_about() {
    let highly_available = Setup::AtWork(Nodes::HIGHLY_AVAILABLE);
    for (route, need, setup, name) in [
        (Route::Front, None, TOUR, "Kubernetes with web"),
        (Route::Tour, None, TOUR, "Kubernetes with web"),
        (Route::Playground, None, TOUR, "Kubernetes with web"),
        (note("a"), Some(Need::of_setup(TOUR)), TOUR, "Kubernetes with web"),
        (note("a"), Some(Need::of_setup(highly_available)), highly_available, "Highly available Kubernetes"),
        (note("a"), Some(Need::of_setup(Setup::default())), Setup::default(), "Three etcd members"),
    ] {
        let browser = Browser::start();
        let tab = browser.load(route, need);
        assert_eq!(tab.core().setup(), setup);
        assert_eq!(tab.core().name(), name);

        tab.close();
        assert!(browser.stored().is_empty(), "looking stores nothing");
        // Like that of a note with steps, a dedicated cluster has a head.
        assert_eq!(browser.profile.values.borrow().is_empty(), setup != highly_available);
    }
}

#[test]
fn a_page_without_a_cluster_starts_no_worker_and_takes_no_lock() {
    let browser = Browser::start();
    let first = browser.ready_tab();
    first.enter("echo mine");
    first.close();

    let drills = browser.load(Route::Drills, None);
    drills.idle();
    assert_eq!(drills.phase(), Phase::Waiting);
    assert_eq!(drills.seen.borrow().workers, []);
    assert!(!browser.ready_tab().core().state().is_elsewhere);
}

#[test]
fn you_have_one_kubernetes_and_one_etcd() {
    let tab = Browser::start().load(Route::Front, None);
    let kubernetes = id(&tab);
    tab.visit(Route::Playground);
    assert_eq!(use_cluster(&tab), kubernetes, "even an unused one comes along");
    tab.visit(Route::Etcd);
    let etcd = use_cluster(&tab);

    for route in [Route::Front, Route::Tour, Route::Playground] {
        tab.read("etcd", Need::Etcd);
        assert_eq!(id(&tab), etcd);
        tab.visit(route);
        assert_eq!(id(&tab), kubernetes);
    }
    for need in [Need::Architecture, Need::Own, Need::Kubernetes] {
        tab.visit(Route::Etcd);
        tab.read("other", need);
        assert_eq!(id(&tab), kubernetes);
    }
    assert_eq!(tab.notice(), "");
}

#[test]
fn your_notes_have_one_cluster_of_their_own() {
    let tab = Browser::start().load(Route::Playground, None);
    let kubernetes = use_cluster(&tab);
    tab.visit(Route::YourNotes);
    let of_notes = use_cluster(&tab);
    assert_ne!(of_notes, kubernetes);
    assert_eq!((tab.core().session().setup, tab.core().session().has_add_ons()), (EMPTY, true));

    tab.visit(Route::Front);
    assert_eq!(id(&tab), kubernetes);
    tab.visit(Route::HostedNote("readme".into()));
    assert_eq!(id(&tab), of_notes);
    assert_eq!(tab.notice(), "");
}

#[test]
fn your_notes_point_once_to_the_cluster_that_they_had_in_a9612ccb5() {
    let browser = Browser::start();
    let echo = Input::Submit { terminal: TerminalId(0), text: "echo mine".into() };
    let log = vec![Logged { at: 0, input: echo }];
    let session = Session { log, ..Session::fresh(1, TOUR) }.with_revision(Revision::FOURTH);
    let draft = Draft::of(Entry::new("old".into(), "Old".into(), Origin::Own), Course::of(session.clone()), None);
    let store = Store::new(&browser.profile);
    heads::write_current(&store, &draft.entry, &session);
    store.post(draft);
    run(store.flush(&|_, _| {})).expect("there is room");

    for is_first_visit in [true, false] {
        let tab = browser.load(Route::YourNotes, None);
        assert!(tab.core().session().has_add_ons());
        assert_eq!(tab.notice().contains("Your clusters"), is_first_visit);
        tab.close();
    }
    assert_eq!(browser.stored_lines(), [["echo mine"]]);
    assert_eq!(id(&browser.load(Route::Playground, None)), "old");
}

#[test]
fn a_chosen_cluster_opens_where_you_are_and_replaces_yours_of_its_kind() {
    for (setup, is_kubernetes) in [
        (Setup::Bare, false),
        (Setup::BareNodes(Nodes::FEW), true),
        (Setup::Kubernetes(Nodes::HIGHLY_AVAILABLE), true),
        (EMPTY, true),
    ] {
        let browser = Browser::start();
        let tab = browser.load(Route::Front, None);
        let before = use_cluster(&tab);
        tab.act(|core| core.start_fresh(setup));
        let chosen = id(&tab);
        tab.close();

        let tab = browser.load(Route::Front, None);
        tab.visit(Route::Console);
        tab.visit(Route::Front);
        assert_eq!(id(&tab), chosen);
        assert!(tab.core().has_prompt());

        tab.visit(Route::Etcd);
        assert_eq!(id(&tab) == chosen, !is_kubernetes, "{setup:?}");
        tab.visit(Route::Front);
        assert_eq!(id(&tab), if is_kubernetes { chosen } else { before }, "{setup:?}");
    }
}

#[test]
fn a_lab_has_no_prompt_until_it_is_started() {
    let tab = Browser::start().ready_tab();
    tab.visit(lab_page("one"));
    tab.act(|core| {
        core.admit(core.line("echo typed".into()));
        core.run("echo block".into());
        core.admit(Input::Keys { terminal: TerminalId(0), keys: "x".into() });
    });
    tab.idle();
    assert!(!tab.core().is_touched());

    tab.start_lab("one");
    tab.enter("echo lab");
    assert_eq!(tab.core().name(), "Lab: one");
    assert_eq!(tab.lines(), ["echo lab"]);

    tab.visit(note("loading"));
    assert!(!tab.core().is_decided());
    assert!(!tab.core().has_prompt());
}

#[test]
fn another_cluster_keeps_the_download_of_its_module() {
    let tab = Browser::start().load(Route::Console, None);
    tab.act(|core| core.start_fresh(Setup::Bare));
    assert_eq!(tab.seen.borrow().workers, []);

    tab.act(Core::wake);
    for setup in [Setup::default(), TOUR, EMPTY] {
        tab.act(|core| core.start_fresh(setup));
    }
    assert_eq!(tab.seen.borrow().workers, [Module::Etcd, Module::Kubernetes]);
}

#[test]
fn lists_have_no_cluster_and_old_links_lead_to_the_tour() {
    let has_cluster = ["notes", "notes/pods", "labs", "labs/one"].map(|path| Route::parse(path).has_cluster());
    assert_eq!(has_cluster, [false, true, false, true]);

    assert!(asks_for_tour("", "step-2"));
    assert!(asks_for_tour("layout=teach", ""));
    assert!(!asks_for_tour("break=pod", "s=AAAA"));
}

#[test]
fn an_incident_is_remembered_until_it_is_left() {
    let name = "incidents#easy-1";
    let tab = Browser::start().load(Route::Incidents, None);
    tab.start_lab(name);
    tab.visit(Route::Playground);
    assert_eq!(tab.core().lab(), None);
    assert_eq!(tab.core().taken_incident().as_deref(), Some(name));

    tab.visit(Route::Incidents);
    tab.act(|core| core.require(Need::Exercise(name.into())));
    assert_eq!(tab.core().name(), name);
    tab.act(Core::leave_lab);
    assert_eq!(tab.core().taken_incident(), None);
}

#[test]
fn commands_that_are_under_way_wait_for_the_return_to_their_cluster() {
    let tab = Browser::start().ready_tab();
    tab.act(|core| core.admit(core.line("echo sent".into())));
    tab.act(|core| core.run("echo queued".into()));
    tab.visit(lab_page("one"));
    tab.start_lab("one");
    tab.settle();
    assert!(tab.lines().is_empty());

    tab.read("etcd", Need::Etcd);
    tab.settle();
    assert_eq!(tab.lines(), ["echo sent", "echo queued"]);
    assert_eq!(tab.seen.borrow().workers, [Module::Etcd], "the worker is used again");
}

#[test]
fn only_a_running_exam_keeps_its_task_beside_the_notes() {
    for is_over in [false, true] {
        let browser = Browser::start();
        let sheet = Sheet { misses: is_over.then(Vec::new), ..Sheet::default() };
        let exam = Exam { is_over, sheets: vec![sheet], ..Exam::default() };
        let task = exam.session(0);
        Store::new(&browser.profile).set_record(Kind::Exams, exams::to_text(&[exam]));

        let tab = browser.load(Route::Exam, None);
        tab.start_lab(&task);
        tab.visit(note("etcd"));
        assert_eq!(tab.core().has_prompt(), !is_over);
        tab.read("etcd", Need::Etcd);
        assert_eq!(tab.core().lab().is_none(), is_over);
        assert!(tab.core().has_prompt());

        tab.enter("echo a");
        tab.close();
        let tab = browser.ready_tab();
        assert_eq!(tab.core().lab().is_none(), is_over);
        assert!(tab.core().has_prompt());

        tab.visit(Route::Playground);
        assert_eq!(tab.core().has_prompt(), is_over);
        tab.visit(Route::Exam);
        assert_eq!(tab.core().lab(), Some(task.as_str()));
    }
}

#[test]
fn the_task_of_a_trial_is_only_open_on_its_page() {
    let page = Route::Trial("etcd".into());
    let tab = Browser::start().load(page.clone(), None);
    tab.start_lab("trials/etcd/1/2");

    for other in [Route::Cluster, Route::Learn, Route::Playground] {
        tab.visit(other);
        assert_eq!(tab.core().lab(), None);
        tab.visit(page.clone());
        assert_eq!(tab.core().lab(), Some("trials/etcd/1/2"));
    }

    tab.visit(Route::Trial("cka".into()));
    assert!(!tab.core().has_prompt());
}

#[test]
fn a_link_leads_to_a_page_that_can_show_its_cluster() {
    for (from, exercise, to, fragment) in [
        (Route::Playground, Some("one"), lab_page("one"), ""),
        (Route::Incidents, Some("incidents#easy-1"), Route::Incidents, "easy-1"),
        (Route::Exam, Some("exam/retry/a/1"), Route::Exam, ""),
        (Route::Exam, Some("exam/1/1"), Route::Console, ""),
        (Route::Cluster, Some("one"), Route::Cluster, ""),
        (lab_page("one"), None, Route::Playground, ""),
        (Route::Front, None, Route::Front, ""),
    ] {
        let tab = Browser::start().load(from, None);
        tab.act(|core| core.open_session(Session { lab: exercise.map(lab), ..Session::fresh(7, Setup::Bare) }));
        assert_eq!(*tab.route.borrow(), to);
        assert_eq!(tab.seen.borrow().fragment, fragment);

        tab.visit(to);
        assert_eq!(tab.core().session().seed, 7);
        assert!(tab.core().has_prompt());
        assert!(tab.core().name().starts_with("Shared: "));
    }
}

#[test]
fn a_new_cluster_has_the_current_etcd_unless_its_author_has_named_none() {
    use protocol::EtcdRelease;
    let current = Some(EtcdRelease::CURRENT);

    for (route, is_embedded, expected) in
        [(Route::Playground, false, current), (Route::Tour, true, current), (Route::Console, true, None)]
    {
        let browser = Browser::start();
        let tab = browser.arrive(Arrival { route, need: None, fallback: Setup::Bare, is_embedded });
        assert_eq!(tab.core().session().etcd_release(), expected);

        tab.act(|core| core.start_fresh(Setup::default()));
        assert_eq!(tab.core().session().etcd_release(), expected);

        tab.act(|core| core.start_fresh_with(Setup::default(), EtcdRelease::V3_3));
        assert_eq!(tab.core().session().etcd_release(), Some(EtcdRelease::V3_3));
    }
}

#[test]
fn a_note_for_another_release_of_etcd_gets_a_cluster_with_that() {
    let tab = Browser::start().load(Route::Etcd, None);
    let yours = use_cluster(&tab);

    for (slug, release) in [("unnamed", None), ("old", Some(EtcdRelease::V3_4))] {
        tab.read(slug, Need::Dedicated(Setup::default(), release));
        assert_eq!(tab.core().session().etcd_release(), release);
        use_cluster(&tab);
    }

    tab.visit(Route::Etcd);
    assert_eq!(id(&tab), yours);
}

#[test]
fn an_embedded_note_starts_its_cluster_unless_the_author_has_chosen_one() {
    let embed = || {
        let arrival = Arrival { route: note("pods"), need: None, fallback: Setup::default(), is_embedded: true };
        Browser::start().arrive(arrival)
    };
    let setup = LabSetup { name: format!("{}pods", LabSetup::NOTE_PREFIX), members: 1, ..LabSetup::default() };
    let steps = Need::Note(NoteCluster { title: "Pods".into(), setup });

    let tab = embed();
    tab.act(|core| core.require(steps.clone()));
    assert_eq!(tab.core().note(), Some("pods"));

    let tab = embed();
    tab.act(|core| core.require(Need::Kubernetes));
    assert_eq!(tab.core().setup(), TOUR);

    let tab = embed();
    tab.act(|core| core.start_fresh(Setup::Bare));
    tab.act(|core| core.require(steps.clone()));
    assert_eq!((tab.core().note(), tab.core().setup()), (None, Setup::Bare));
}

#[test]
fn an_embedded_page_keeps_the_cluster_of_its_author() {
    let browser = Browser::start();
    let tab = browser.arrive(Arrival { route: Route::Tour, need: None, fallback: TOUR, is_embedded: true });
    tab.act(|core| core.start_fresh(Setup::Bare));
    tab.read("pods", Need::Kubernetes);
    assert_eq!(tab.core().setup(), Setup::Bare);

    tab.act(|core| core.open_session(Session::fresh(1, Setup::default())));
    tab.enter("echo mine");
    assert_eq!(tab.notice(), "");

    tab.start_lab("one");
    tab.act(Core::leave_lab);
    tab.settle();
    assert_eq!(tab.lines(), ["echo mine"]);
    assert!(browser.profile.rows.borrow().is_empty());
}

#[test]
fn the_clusters_of_a_release_with_two_heads_are_found() {
    let browser = Browser::start();
    let tab = browser.load(note("etcd"), Some(Need::Etcd));
    let own = use_cluster(&tab);
    tab.start_lab("one");
    tab.finish_saving();
    tab.close();
    browser.profile.values.borrow_mut().retain(|key, _| ["kubarium.current", "kubarium.own"].contains(&key.as_str()));

    let tab = browser.load(Route::Front, None);
    use_cluster(&tab);
    tab.read("etcd", Need::Etcd);
    assert_eq!(id(&tab), own);
    tab.visit(lab_page("one"));
    assert_eq!(tab.core().lab(), Some("one"));
}

#[test]
fn a_page_finds_its_cluster_even_if_the_browser_stores_nothing() {
    let browser = Browser::start();
    browser.profile.value_limit.set(Some(0));
    browser.profile.has_no_database.set(true);
    let tab = browser.ready_tab();
    tab.enter("echo mine");

    tab.visit(Route::Front);
    tab.read("etcd", Need::Etcd);
    tab.settle();
    assert_eq!(tab.lines(), ["echo mine"]);
}

#[test]
fn each_page_is_behind_the_door_of_its_use() {
    for (path, fragment, expected) in [
        ("notes/cluster-architecture", "etcd", "Architecture"),
        ("notes/pods", "", "Learn"),
        ("etcd", "", "etcdctl"),
        ("docs/etcdctl-cheat-sheet", "", "etcdctl"),
        ("drills", "etcdctl", "etcdctl"),
        ("drills", "", "Practice"),
        ("labs/first-pod", "", "Practice"),
        ("incidents", "today", "Practice"),
        ("exam", "", "Practice"),
    ] {
        let door = Route::parse(path).door(fragment).path();
        assert!(lesson::site::DOORS.contains(&(door.as_str(), expected)), "{path} is behind {door}");
    }
}

#[test]
fn new_clusters_with_kubernetes_have_the_alias_for_etcdctl() {
    for (route, need, has_alias) in [
        (Route::Front, None, true),
        (Route::Playground, None, true),
        (note("a"), Some(Need::Architecture), true),
        (Route::Etcd, None, false),
    ] {
        let tab = Browser::start().load(route.clone(), need);
        assert_eq!(tab.core().session().has_alias_etcdctl(), has_alias, "{route:?}");
    }
}

#[test]
fn the_separate_clusters_of_e58ecbd3_all_stay_and_the_last_one_is_your_kubernetes() {
    const PAGES: [&str; 4] = ["website", "architecture", "kubernetes", "etcd"];

    for (last, expected) in [("website", "website"), ("architecture", "architecture"), ("etcd", "kubernetes")] {
        let browser = Browser::start();
        let tab = browser.load(Route::Console, None);
        let mut heads = Vec::new();
        for page in PAGES {
            tab.act(|core| core.start_fresh(if page == "etcd" { Setup::Bare } else { Setup::BareNodes(Nodes::FEW) }));
            tab.enter(&format!("echo {page}"));

            let head = browser.profile.values.borrow()["kubarium.current"].clone();
            if page == last {
                heads.extend(["kubarium.current", "kubarium.own"].map(|key| (key.to_owned(), head.clone())));
            }
            heads.push((format!("kubarium.head.{page}"), head));
        }
        tab.close();
        browser.profile.values.borrow_mut().extend(heads);

        for (route, page) in [(Route::Front, expected), (Route::Etcd, "etcd"), (Route::Playground, expected)] {
            let tab = browser.load(route, None);
            tab.settle();
            assert_eq!(tab.lines(), [format!("echo {page}")]);

            let listing = page::store::memory::run(page::shelf::Listing::read(tab.store));
            assert_eq!(listing.of(page::shelf::Group::Own).count(), PAGES.len());
            tab.close();
        }
        assert_eq!(
            browser.stored_lines().concat(),
            ["echo architecture", "echo etcd", "echo kubernetes", "echo website"]
        );
    }
}

#[test]
fn the_etcd_playground_finds_your_cluster_of_a_size_again() {
    let browser = Browser::start();
    let tab = browser.load(Route::Etcd, None);
    tab.enter("etcdctl put a b");
    let first = id(&tab);
    tab.act(|core| core.start_fresh(Setup::Etcd { members: 5 }));
    tab.enter("etcdctl put c d");
    tab.finish_saving();

    let profile = browser.profile.clone();
    let store = Store::new(&profile);
    let find = |release| page::store::memory::run(page::shelf::latest_with(&store, Setup::default(), release));
    assert_eq!(find(EtcdRelease::CURRENT).map(|draft| draft.entry.id), Some(first));
    assert!(find(EtcdRelease::V3_3).is_none());
}
