//! Runs the world of one browser tab through days of cluster time with random work, and prints its memory, which must
//! not grow.
//!
//! `cargo run --release -p kubarium-chaos --example soak [HOURS]`; a week is 168 hours.

#![forbid(unsafe_code)]

use calendar::micros::HOUR;
use chaos::plan::{Act, Plan};
use driver::{Driver, KubernetesSupport};
use protocol::{ClockControl, FromWorld, Input, Nodes, Session, Setup, TerminalId, ToWorld};

/// The time between two frames of the page, in microseconds.
const FRAME: u64 = 20_000;
/// How much slower people work than a chaos run.
const PACE: u64 = 20;
/// The interval between two printed lines.
const STRIDE: u64 = 6 * HOUR;

fn main() {
    let hours = std::env::args().nth(1).and_then(|word| word.parse().ok()).unwrap_or(168);
    let mut out = Vec::new();
    let session = Session::fresh(1, Setup::Kubernetes(Nodes::FEW));
    let mut driver = Driver::open(session, &machine::maker(), Some(KubernetesSupport::kubeadm()), &mut out);
    while !out.contains(&FromWorld::Ready) {
        out.clear();
        driver.pump(FRAME, &mut || true, &mut out);
    }
    driver.handle(ToWorld::Clock(ClockControl::Speed(1_000_000)), &mut out);
    println!("hours  commands  memory");
    let (mut commands, mut told) = (0, 0);
    for (pause, act) in (1..).flat_map(|seed| Plan::new(seed).acts) {
        let until = driver.world().now() + pause * PACE;
        while driver.world().now() < until {
            out.clear();
            driver.pump(FRAME, &mut || true, &mut out);
        }
        if driver.world().now() >= told {
            println!("{:5}  {commands:8}  {}", told / HOUR, memory());
            told += STRIDE;
        }
        if driver.world().now() >= hours * HOUR {
            return;
        }
        if let Act::Command(text) = act {
            commands += 1;
            driver.handle(ToWorld::Input(Input::Submit { terminal: TerminalId(0), text }), &mut out);
        }
    }
}

/// The memory of this process, where the system provides it.
fn memory() -> String {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let resident = status.lines().find_map(|line| line.strip_prefix("VmRSS:"));
    resident.map_or_else(|| "unknown".to_owned(), |words| words.trim().to_owned())
}
