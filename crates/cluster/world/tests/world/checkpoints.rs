//! A driver that continues from a checkpoint gives the same world and the same output as a whole replay.

use crate::stored::Page;
use calendar::micros::SECOND;
use driver::{Checkpoint, Driver};
use protocol::{FromWorld, Nodes, Session, Setup, ToWorld};

/// Pumps a driver until it has shown everything, and returns its output.
fn output(driver: &mut Driver) -> String {
    let mut out = Vec::new();
    while !driver.is_ready() {
        driver.pump(0, &mut || true, &mut out);
    }
    let frames = out.into_iter().filter_map(|it| if let FromWorld::Frame(frame) = it { Some(frame) } else { None });
    frames.flat_map(|frame| frame.console).map(|chunk| chunk.text).collect()
}

fn begun() -> Page {
    let mut page = Page::open(Session::fresh(3, Setup::AtWork(Nodes::FEW)));
    page.lines_of(0, "kubectl scale deployment web --replicas=5");
    page.submit(0, "sleep 3; echo $RANDOM");
    page
}

#[test]
fn a_resumed_driver_equals_a_replayed_one() {
    let (mut early, mut whole) = (begun(), begun());
    whole.lines_of(0, "kubectl get pods");
    let checkpoint = early.driver.checkpoint();
    assert!(checkpoint.fits(&whole.session));
    assert_eq!(Checkpoint::of_label(&checkpoint.label()), Some(checkpoint));

    let mut resumed = early.driver.resume(whole.session.clone());
    let kubernetes = Some(driver::KubernetesSupport::kubeadm());
    let mut replayed = Driver::open(whole.session, &machine::maker(), kubernetes, &mut Vec::new());
    let shown = output(&mut resumed);
    assert!(shown.contains("deployment.apps/web scaled") && shown.contains("RESTARTS"), "{shown}");
    assert_eq!(shown, output(&mut replayed));
    assert_eq!(resumed.world().trace_hash(), replayed.world().trace_hash());
    assert_eq!(resumed.checkpoint(), replayed.checkpoint());
}

#[test]
fn a_checkpoint_only_fits_sessions_that_pass_through_it() {
    let mut page = begun();
    page.wait(SECOND);
    let checkpoint = page.driver.checkpoint();
    let fits = |change: fn(&mut Session)| {
        let mut session = page.session.clone();
        change(&mut session);
        checkpoint.fits(&session)
    };
    assert!(fits(|_| {}));
    assert!(!fits(|session| session.seed += 1));
    assert!(!fits(|session| session.now -= 1));
    assert!(!fits(|session| session.log[0].at += 1));
    assert!(!fits(|session| session.log.truncate(1)));
}

#[test]
fn only_a_long_session_wants_a_checkpoint() {
    let mut page = Page::open(Session::fresh(3, Setup::default()));
    let mut inputs = 0;
    while !page.driver.wants_checkpoint() {
        page.submit(0, "true");
        inputs += 1;
    }
    assert_eq!(inputs, 40);
    page.driver.checkpoint();
    assert!(!page.driver.wants_checkpoint());
}

#[test]
fn time_stops_in_a_hidden_page() {
    let mut page = Page::open(Session::fresh(3, Setup::default()));
    let mut passed = |is_hidden| {
        let before = page.driver.world().now();
        page.driver.handle(ToWorld::Hidden(is_hidden), &mut Vec::new());
        (0..900).for_each(|_| page.driver.pump(SECOND / 10, &mut || true, &mut Vec::new()));
        (page.driver.world().now() - before) / SECOND
    };
    assert_eq!([passed(true), passed(false)], [60, 90]);
}
