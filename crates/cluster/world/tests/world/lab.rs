//! A lab as the page sees it: its world is prepared, a check changes nothing, and going back replays a shorter log.

use calendar::micros::SECOND;
use driver::Driver;
use protocol::{FromWorld, Input, LabSetup, Logged, Preparation, Session, TerminalId, ToWorld, Verdict};
use world::World;

const CHECK: &str = "test \"$(etcdctl get /a --print-value-only)\" = 2 || { echo not two; exit 1; }";

fn lab() -> LabSetup {
    let steps = vec![
        Preparation::Script("etcdctl put /a 1; echo ready > note".into()),
        Preparation::Servers("stop etcd-2".into()),
        Preparation::Servers("sleep 3".into()),
    ];
    LabSetup { name: "two".into(), members: 3, steps, ..LabSetup::default() }
}

/// A driver and its messages so far.
struct Page {
    driver: Driver,
    said: Vec<FromWorld>,
}

impl Page {
    fn open(session: Session, in_time: &mut dyn FnMut() -> bool) -> Self {
        let mut said = Vec::new();
        let mut driver = Driver::open(session, &machine::maker(), None, &mut said);
        while !said.contains(&FromWorld::Ready) {
            driver.pump(0, in_time, &mut said);
        }
        Self { driver, said }
    }

    fn submit(&mut self, text: &str) {
        let input = Input::Submit { terminal: TerminalId(0), text: text.into() };
        self.driver.handle(ToWorld::Input(input), &mut self.said);
        self.pass(2 * SECOND);
    }

    fn pass(&mut self, wall: u64) {
        for _ in 0..wall / 50_000 {
            self.driver.pump(50_000, &mut || true, &mut self.said);
        }
    }

    fn check(&mut self, script: &str) -> Verdict {
        let mut out = Vec::new();
        self.driver.handle(ToWorld::Check { id: 4, script: script.into() }, &mut out);
        match out.as_slice() {
            [FromWorld::Verdict { id: 4, verdict }] => verdict.clone(),
            other => panic!("no verdict but {other:?}"),
        }
    }

    fn log(&self) -> Vec<Logged> {
        let logged = |message: &FromWorld| match message {
            FromWorld::Logged(entry) => Some(entry.clone()),
            _ => None,
        };
        self.said.iter().filter_map(logged).collect()
    }

    fn hash(&self) -> u64 {
        self.driver.world().trace_hash()
    }
}

#[test]
fn a_lab_starts_prepared_and_its_check_reads_the_state() {
    let mut page = Page::open(Session::of_lab(7, lab()), &mut || true);
    assert_eq!(page.driver.world().machine().read("/root/note").unwrap(), b"ready\n");
    let running = page.driver.world().members().iter().filter(|m| m.power == protocol::Power::Running).count();
    assert_eq!(running, 2);
    assert_eq!(page.check(CHECK), Verdict { reached: false, says: "not two".into() });
    page.submit("etcdctl put /a 2");
    assert_eq!(page.check(CHECK), Verdict { reached: true, says: String::new() });
}

#[test]
fn a_check_does_not_affect_the_world() {
    let mut checked = Page::open(Session::of_lab(7, lab()), &mut || true);
    let mut left_alone = Page::open(Session::of_lab(7, lab()), &mut || true);
    for page in [&mut checked, &mut left_alone] {
        page.submit("etcdctl watch /a & sleep 100");
    }
    let (hash, members) = (checked.hash(), checked.driver.world().members());
    checked.check("etcdctl put /a 3; rm note; kill %1; sleep 20; exit 1");
    assert_eq!((checked.hash(), checked.driver.world().members()), (hash, members));
    for page in [&mut checked, &mut left_alone] {
        page.pass(5 * SECOND);
    }
    assert_eq!(checked.hash(), left_alone.hash());
    assert!(checked.driver.world().machine().read("/root/note").is_some());
}

#[test]
fn an_endless_check_is_aborted() {
    let mut page = Page::open(Session::of_lab(7, lab()), &mut || true);
    for endless in ["sleep 100000", "while true; do :; done"] {
        let verdict = page.check(endless);
        assert!(!verdict.reached && verdict.says.contains("did not finish"), "{endless}: {verdict:?}");
    }
}

#[test]
fn the_session_of_a_lab_can_be_replayed_and_undone() {
    let mut page = Page::open(Session::of_lab(7, lab()), &mut || true);
    page.submit("etcdctl put /a 2");
    let before = (page.driver.world().now(), page.hash());
    page.submit("etcdctl del /a");
    let log = page.log();
    let session = Session { log, now: page.driver.world().now(), ..Session::of_lab(7, lab()) };
    assert_eq!(session.check(), Ok(()));

    // The result does not depend on where it is interrupted.
    let again = Page::open(session.clone(), &mut || false);
    assert_eq!(again.hash(), page.hash());

    let mut shorter = session;
    shorter.now = shorter.log.pop().unwrap().at;
    let mut undone = Page::open(shorter, &mut || true);
    assert_eq!((undone.driver.world().now(), undone.hash()), before);
    assert!(undone.check(CHECK).reached);
}

#[test]
fn an_unsupported_preparation_is_refused_with_a_reason() {
    let mut impossible = lab();
    impossible.steps.push(Preparation::Servers("paint etcd-0".into()));
    assert!(
        World::of_lab(7, &impossible, &machine::maker(), None).is_err_and(|reason| reason.contains("paint etcd-0"))
    );
    let page = Page::open(Session::of_lab(7, impossible), &mut || true);
    let refused =
        |said: &FromWorld| matches!(said, FromWorld::SessionRefused { reason } if reason.contains("paint etcd-0"));
    assert!(page.said.iter().any(refused));

    let mut failing = lab();
    failing.steps.push(Preparation::Script("etcdctl nonsense".into()));
    assert!(World::of_lab(7, &failing, &machine::maker(), None).is_err_and(|reason| reason.contains("exit code")));
}
