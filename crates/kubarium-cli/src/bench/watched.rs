//! Measures the worker's share of a page: a rollout in a driver that reports to one view, as it does in the site.

use driver::{Driver, KubernetesSupport};
use protocol::decisions::{Component, Target};
use protocol::objects::{ObjectsQuery, Packed};
use protocol::timeline::TimelineRequest;
use protocol::{FromWorld, Input, Nodes, Session, Setup, Subscription, TerminalId, ToWorld};
use std::time::Instant;

/// The wall time between two pumps of the worker, in microseconds.
const PUMP: u64 = 16_000;
/// Ten minutes of them.
const PUMPS_MAX: u32 = 37_500;

/// Starts 1,000 pods on 100 nodes with the diagram open.
pub fn diagram() -> Result<(), String> {
    let query = ObjectsQuery { is_calm: true, ..ObjectsQuery::default() };
    let seconds = roll_out(100, 1_000, ToWorld::Subscribe(Subscription::Objects(query)))?;
    println!("1,000 pods on 100 nodes, with the diagram: {seconds:.2} s");
    Ok(())
}

/// Starts 200 pods on two nodes with the table of writes open.
pub fn writes() -> Result<(), String> {
    let seconds = roll_out(2, 200, ToWorld::Insides(Packed::of(&vec![Target::new(Component::Etcd)])))?;
    println!("200 pods on 2 nodes, with the table of writes: {seconds:.2} s");
    Ok(())
}

/// The seconds that a rollout takes after the page has asked for a view.
fn roll_out(workers: u16, pods: u32, view: ToWorld) -> Result<f64, String> {
    let session = Session::fresh(1, Setup::AtWork(Nodes { workers, ..Nodes::FEW }));
    let mut reports = Vec::new();
    let mut driver = Driver::open(session, &machine::maker(), Some(KubernetesSupport::kubeadm()), &mut reports);
    pump_until(&mut driver, |report| matches!(report, FromWorld::Ready))?;

    let text =
        format!("kubectl scale deployment web --replicas={pods}; kubectl rollout status deployment web | tail -n 1");
    let submit = ToWorld::Input(Input::Submit { terminal: TerminalId(0), text });
    let started = Instant::now();
    for message in [view, ToWorld::Timeline(TimelineRequest::Watch), submit] {
        driver.handle(message, &mut reports);
    }
    pump_until(&mut driver, |report| match report {
        FromWorld::Frame(frame) => frame.console.iter().any(|chunk| chunk.text.contains("successfully rolled out")),
        _ => false,
    })?;
    Ok(started.elapsed().as_secs_f64())
}

fn pump_until(driver: &mut Driver, is_awaited: impl Fn(&FromWorld) -> bool) -> Result<(), String> {
    for _ in 0..PUMPS_MAX {
        let mut reports = Vec::new();
        driver.limit_frames(driver.frame_interval_for_page());
        driver.pump(PUMP, &mut || true, &mut reports);
        if reports.iter().any(&is_awaited) {
            return Ok(());
        }
    }
    Err("bench: the cluster has not got there in ten minutes".to_owned())
}
