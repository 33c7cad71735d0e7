//! The internals of the cluster as the page requests them: the Raft view, a member's keys, and watches; and messages
//! that are dropped or delayed by hand.

use calendar::micros::SECOND;
use driver::Driver;
use protocol::{
    ClockControl, Fault, FromWorld, Input, Inside, KeysQuery, KeysView, Logged, RaftView, Session, Setup, Subscription,
    TerminalId, ToWorld, WatchView, WireKind, WireMessage,
};

/// A page that keeps what it last received.
struct Page {
    driver: Driver,
    log: Vec<Logged>,
    raft: RaftView,
    keys: KeysView,
    watches: Vec<WatchView>,
    outcome: String,
}

impl Page {
    fn open(session: Session) -> Self {
        let mut out = Vec::new();
        let mut driver = Driver::open(session, &machine::maker(), None, &mut out);
        while !out.contains(&FromWorld::Ready) {
            driver.pump(0, &mut || true, &mut out);
        }
        let (log, watches, outcome) = (Vec::new(), Vec::new(), String::new());
        Self { driver, log, raft: RaftView::default(), keys: KeysView::default(), watches, outcome }
    }

    /// Three members that have elected etcd-0.
    fn settled() -> Self {
        let mut page = Self::open(Session::fresh(7, Setup::default()));
        page.pass(2 * SECOND);
        page
    }

    fn hear(&mut self, messages: Vec<FromWorld>) {
        for message in messages {
            match message {
                FromWorld::Logged(entry) => self.log.push(entry),
                FromWorld::Inside(Inside::Raft(view)) => self.raft = view,
                FromWorld::Inside(Inside::Keys(view)) => self.keys = view.open().expect("a view"),
                FromWorld::Inside(Inside::Watches(watches)) => self.watches = watches,
                FromWorld::Inside(Inside::Outcome(words)) => self.outcome = words,
                _ => {}
            }
        }
    }

    fn pass(&mut self, wall: u64) {
        for _ in 0..(wall / 50_000).max(1) {
            let mut out = Vec::new();
            self.driver.pump(wall.min(50_000), &mut || true, &mut out);
            self.hear(out);
        }
    }

    fn send(&mut self, message: ToWorld) {
        let mut out = Vec::new();
        self.driver.handle(message, &mut out);
        self.driver.pump(0, &mut || true, &mut out);
        self.hear(out);
    }

    fn run(&mut self, text: &str) {
        self.send(ToWorld::Input(Input::Submit { terminal: TerminalId(0), text: text.into() }));
        self.pass(SECOND);
    }

    fn press(&mut self, component: &str, fault: Fault) {
        self.send(ToWorld::Input(Input::Fault { component: component.into(), fault }));
    }

    fn catch(&mut self) {
        self.send(ToWorld::Clock(ClockControl::Catch));
    }

    /// Runs until messages of this kind are in flight, and returns them.
    fn catch_kind(&mut self, kind: WireKind) -> Vec<WireMessage> {
        for _ in 0..100 {
            self.catch();
            let caught: Vec<WireMessage> =
                self.raft.flights.iter().filter(|flight| flight.kind == kind).cloned().collect();
            if !caught.is_empty() {
                return caught;
            }
        }
        panic!("no {kind:?} in a hundred messages: {:#?}", self.raft)
    }

    fn keys(&mut self, member: &str, key: Option<&str>) -> &KeysView {
        let query = KeysQuery { member: member.into(), key: key.map(Into::into), ..KeysQuery::default() };
        self.send(ToWorld::Subscribe(Subscription::Keys(query)));
        &self.keys
    }

    fn happened(&self) -> Vec<&str> {
        self.raft.happened.iter().map(|happening| happening.text.as_str()).collect()
    }

    fn session(&self) -> Session {
        Session { log: self.log.clone(), now: self.driver.world().now(), ..Session::fresh(7, Setup::default()) }
    }
}

#[test]
fn the_raft_view_has_timers_logs_and_peers() {
    let mut page = Page::settled();
    page.send(ToWorld::Subscribe(Subscription::Raft));
    page.run("etcdctl put greeting hello");
    let now = page.driver.world().now();
    let [leader, follower, _] = page.raft.members.as_slice() else { panic!("{:#?}", page.raft) };
    assert_eq!((leader.name.as_str(), leader.patience), ("etcd-0", 100_000));
    assert!((now..=now + 100_000).contains(&leader.acts_at), "{} at {now}", leader.acts_at);
    assert!(follower.patience >= SECOND && follower.acts_at > now + 500_000, "{follower:#?}");
    assert_eq!(leader.peers.len(), 2);
    assert!(follower.peers.is_empty());
    for member in &page.raft.members {
        assert_eq!(member.log.last().map(|entry| entry.text.as_str()), Some("put greeting"), "{member:#?}");
    }
    let told = page.happened();
    for line in ["etcd-0 sends entry", "etcd-1 appended entry", "etcd-2 applied up to"] {
        assert!(told.iter().any(|text| text.starts_with(line)), "{line:?} is not in {told:#?}");
    }
}

#[test]
fn an_election_is_described_with_the_names_of_members() {
    let mut page = Page::settled();
    page.send(ToWorld::Subscribe(Subscription::Raft));
    page.press("etcd-0", Fault::Kill);
    let asked = page.catch_kind(WireKind::Vote);
    let candidate = asked[0].from.clone();
    assert!(
        page.happened().contains(&format!("{candidate} asks for a pre-vote in term 3").as_str()),
        "{:?}",
        page.happened()
    );
    assert!(page.happened().contains(&"etcd-0 is killed"));
    page.send(ToWorld::Clock(ClockControl::Play));
    page.pass(SECOND);
    let ids = page.happened().iter().any(|text| text.contains("8e9e05c52164694d"));
    assert!(
        !ids && page.happened().iter().any(|text| text.contains("became leader at term 3")),
        "{:?}",
        page.happened()
    );
}

#[test]
fn raft_repeats_a_dropped_append() {
    let mut page = Page::settled();
    page.send(ToWorld::Subscribe(Subscription::Raft));
    page.send(ToWorld::Clock(ClockControl::Pause));
    page.send(ToWorld::Input(Input::Submit { terminal: TerminalId(0), text: "etcdctl put a 1".into() }));
    let last = |page: &Page, at: usize| page.raft.members[at].log.last().map(|entry| entry.index);
    let appends = page.catch_kind(WireKind::Append);
    let before = last(&page, 1);
    let victim = appends.iter().find(|append| append.to.member() == Some("etcd-1")).expect("an append to etcd-1").id;
    page.send(ToWorld::Input(Input::Drop { message: victim }));
    assert!(page.outcome.starts_with("Dropped: append entries from etcd-0 to etcd-1"), "{}", page.outcome);
    assert!(page.raft.flights.iter().all(|flight| flight.id != victim));
    assert!(page.happened().contains(&"append entries from etcd-0 to etcd-1 is taken off the wire by hand"));
    let complaint = format!("etcd-1 tells etcd-0 that its log does not go on at {}", before.unwrap_or(0) + 1);
    for _ in 0..20 {
        page.catch();
        if page.happened().contains(&complaint.as_str()) {
            break;
        }
    }
    assert_eq!((last(&page, 1), last(&page, 2)), (before, before.map(|index| index + 1)), "only etcd-2 has it");
    page.send(ToWorld::Clock(ClockControl::Play));
    page.pass(SECOND);
    assert_eq!(last(&page, 1), last(&page, 0), "the leader sends it again");
}

#[test]
fn a_candidate_loses_if_its_vote_requests_are_dropped() {
    let mut page = Page::settled();
    page.send(ToWorld::Subscribe(Subscription::Raft));
    page.press("etcd-0", Fault::Kill);
    let asked = page.catch_kind(WireKind::Vote);
    let candidate = asked[0].from.clone();
    for request in asked {
        page.send(ToWorld::Input(Input::Drop { message: request.id }));
    }
    let term = |page: &Page| page.driver.world().members()[1].term;
    page.send(ToWorld::Clock(ClockControl::Play));
    page.pass(100_000);
    assert_eq!(term(&page), 2, "{candidate} has not got a new term");
    page.pass(4 * SECOND);
    assert!(term(&page) >= 3, "a later election succeeds");
}

#[test]
fn a_delay_postpones_the_arrival_of_a_message() {
    let mut page = Page::settled();
    page.send(ToWorld::Subscribe(Subscription::Raft));
    page.send(ToWorld::Clock(ClockControl::Pause));
    page.send(ToWorld::Input(Input::Submit { terminal: TerminalId(0), text: "etcdctl put a 1".into() }));
    let append = page.catch_kind(WireKind::Append)[0].clone();
    page.send(ToWorld::Input(Input::Delay { message: append.id, by: 2 * SECOND }));
    let delayed = page.raft.flights.iter().find(|flight| flight.id == append.id);
    assert_eq!(delayed.map(|flight| flight.arrives_at), Some(append.arrives_at + 2 * SECOND));
    assert!(page.outcome.starts_with("Held up for 2000 ms: append entries"), "{}", page.outcome);
}

#[test]
fn a_message_that_has_arrived_cannot_be_dropped() {
    let mut page = Page::settled();
    page.send(ToWorld::Subscribe(Subscription::Raft));
    let hash = page.driver.world().trace_hash();
    for input in [Input::Drop { message: 1 }, Input::Drop { message: u64::MAX }, Input::Delay { message: 5, by: 1 }] {
        page.outcome.clear();
        page.send(ToWorld::Input(input));
        assert_eq!(page.outcome, "Too late: that message had already arrived.");
    }
    assert_eq!(page.driver.world().trace_hash(), hash);
}

#[test]
fn a_session_with_dropped_messages_can_be_replayed() {
    let mut page = Page::settled();
    page.send(ToWorld::Subscribe(Subscription::Raft));
    page.send(ToWorld::Clock(ClockControl::Pause));
    page.send(ToWorld::Input(Input::Submit { terminal: TerminalId(0), text: "etcdctl put a 1".into() }));
    let appends = page.catch_kind(WireKind::Append);
    page.send(ToWorld::Input(Input::Drop { message: appends[0].id }));
    page.send(ToWorld::Input(Input::Delay { message: appends[1].id, by: SECOND / 2 }));
    page.send(ToWorld::Clock(ClockControl::Play));
    page.pass(2 * SECOND);
    let hash = page.driver.world().trace_hash();
    let again = Page::open(page.session());
    assert_eq!(again.driver.world().trace_hash(), hash);
}

#[test]
fn views_do_not_affect_the_world() {
    let hash = |look: Subscription| {
        let mut page = Page::settled();
        page.send(ToWorld::Subscribe(look));
        page.run("etcdctl put a 1");
        page.driver.world().trace_hash()
    };
    let keys = KeysQuery { member: "etcd-1".into(), ..KeysQuery::default() };
    assert_eq!(hash(Subscription::Raft), hash(Subscription::Nothing));
    assert_eq!(hash(Subscription::Keys(keys)), hash(Subscription::Nothing));
}

#[test]
fn the_history_of_a_key_has_all_versions() {
    let mut page = Page::settled();
    page.run("etcdctl put /registry/pods/default/web one; etcdctl put /registry/pods/default/web two");
    page.run(
        "etcdctl del /registry/pods/default/web; etcdctl put /registry/pods/default/web three; etcdctl put flat x",
    );
    let key = "/registry/pods/default/web";
    let view = page.keys("etcd-0", Some(key));
    let names: Vec<_> = view.rows.iter().map(|row| String::from_utf8_lossy(&row.key)).collect();
    assert_eq!(names, [key, "flat"]);
    let history = view.history.as_ref().expect("the key has a history");
    let versions: Vec<_> =
        history.versions.iter().map(|seen| (seen.revision, seen.version, seen.value.as_deref())).collect();
    assert_eq!(versions, [(5, 1, Some("three")), (4, 0, None), (3, 2, Some("two")), (2, 1, Some("one"))]);

    page.run("etcdctl compact 5");
    let view = page.keys("etcd-0", Some(key));
    assert_eq!((view.revision, view.compacted), (6, 5));
    assert_eq!(view.history.as_ref().map(|history| history.versions.len()), Some(1));
}

#[test]
fn the_keys_view_shows_the_store_of_one_member() {
    let mut page = Page::settled();
    page.press("etcd-2", Fault::CutOff);
    page.run("etcdctl put news 1");
    let count = |page: &mut Page, member: &str| page.keys(member, None).rows.len();
    assert_eq!((count(&mut page, "etcd-0"), count(&mut page, "etcd-2")), (1, 0));
    page.press("etcd-1", Fault::Kill);
    assert!(!page.keys("etcd-1", None).running);
    assert!(!page.keys("nobody", None).running);
}

#[test]
fn an_expired_lease_removes_its_keys() {
    let mut page = Page::settled();
    page.run("id=$(etcdctl lease grant 5 | awk '{print $2}'); etcdctl put lock mine --lease=$id");
    let now = page.driver.world().now();
    let [lease] = page.keys("etcd-0", None).leases.as_slice() else { panic!("one lease") };
    let left = lease.ends_at.expect("the leader knows") - now;
    assert!(left > 3 * SECOND && left < 5 * SECOND, "{left}");
    assert_eq!((lease.ttl, lease.keys.clone()), (5, vec!["lock".to_string()]));
    assert_eq!(page.keys("etcd-1", None).leases[0].ends_at, Some(now + left), "a follower shows the leader's count");
    page.pass(6 * SECOND);
    let view = page.keys("etcd-0", Some("lock"));
    assert!(view.leases.is_empty() && view.rows.is_empty(), "{view:#?}");
    let gone = view.history.as_ref().and_then(|history| history.versions.first());
    assert_eq!(gone.map(|version| version.value.as_deref()), Some(None));
}

#[test]
fn an_open_watch_is_listed_with_its_keys_and_events() {
    let mut page = Page::settled();
    page.run("etcdctl watch --prefix /registry/ &");
    let watch =
        |events| WatchView { client: "learner".into(), member: "etcd-0".into(), keys: "/registry/…".into(), events };
    assert_eq!(page.watches, [watch(0)]);
    page.run("etcdctl put /registry/a 1; etcdctl put other 1; etcdctl put /registry/b 1");
    assert_eq!(page.watches, [watch(2)]);
    page.run("kill %1");
    assert_eq!(page.watches, []);
}

#[test]
fn a_killed_member_keeps_its_log() {
    let mut page = Page::settled();
    let before = page.driver.world().members()[0].last_index;
    page.press("etcd-0", Fault::Kill);
    page.pass(SECOND);
    assert!(before > 0);
    assert_eq!(page.driver.world().members()[0].last_index, before);
}

#[test]
fn a_stopped_member_has_its_log_for_as_long_as_its_files() {
    let mut page = Page::settled();
    page.send(ToWorld::Subscribe(Subscription::Raft));
    page.press("etcd-2", Fault::Kill);

    for (line, is_lost) in
        [("true", false), ("mv /var/lib/etcd/etcd-2.etcd /tmp", true), ("mv /tmp/etcd-2.etcd /var/lib/etcd", false)]
    {
        page.run(line);
        let member = &page.raft.members[2];
        assert_eq!((member.has_lost_data, member.log.is_empty()), (is_lost, is_lost), "{line}");
    }
}

#[test]
fn a_member_is_unlisted_once_it_is_removed() {
    let mut page = Page::settled();
    page.press("etcd-2", Fault::Kill);
    assert!(!page.driver.world().members()[2].is_unlisted);

    page.run("etcdctl member remove fd422379fda50e48");
    assert!(page.driver.world().members()[2].is_unlisted);
}

#[test]
fn a_fault_outdates_the_way_of_a_request() {
    let mut page = Page::settled();
    page.run("etcdctl put greeting hello");
    assert!(page.keys("", None).is_command_current);

    page.press("etcd-2", Fault::Kill);
    assert!(!page.keys("", None).is_command_current);
}
