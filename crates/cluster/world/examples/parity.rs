//! Prints the messages between a page and its world, for sessions with everything that could differ between platforms.
//!
//! `cargo xtask test parity` sends the page's messages to the shipped worker in Chromium, whose answers must have the
//! same bytes (`tests/browser/parity.mjs`). Each line is `session WORKER`, `page HEX` or `world HEX`.

#![forbid(unsafe_code)]

use driver::{Driver, KubernetesSupport};
use protocol::{
    ClockControl, Fault, FromWorld, Input, Logged, Nodes, Session, Setup, Subscription, TerminalId, ToWorld,
};

/// The number of steps of the clock after a session. Each shows the messages on the wire, with their times.
const STEPS: usize = 50;

fn submit(text: &str) -> Input {
    Input::Submit { terminal: TerminalId(0), text: text.into() }
}

fn press(component: &str, fault: Fault) -> Input {
    Input::Fault { component: component.into(), fault }
}

/// An etcd cluster with elections, faults, programs, leases and random numbers.
pub fn etcd(seed: u64) -> Session {
    let inputs = [
        (2_000_000, submit("for i in $(seq 1 20); do etcdctl put key$i $RANDOM; done")),
        (2_500_000, press("etcd-2", Fault::CutOff)),
        (4_000_000, submit("id=$(etcdctl lease grant 3 | awk '{print $2}'); etcdctl put lock mine --lease=$id")),
        (5_000_000, press("etcd-0", Fault::Kill)),
        (5_500_000, press("etcd-2", Fault::Reconnect)),
        (9_000_000, submit("etcdctl --endpoints=127.0.0.1:22379,127.0.0.1:32379 get key --prefix -w json | sort")),
        (12_000_000, press("etcd-0", Fault::Restart)),
        (14_000_000, submit("etcdctl endpoint status --cluster -w table")),
        (
            15_000_000,
            submit("curl -s 127.0.0.1:22379/version | jq -r .etcdserver | sed 's/^/etcdctl put /' > put; sh put v"),
        ),
        (
            16_000_000,
            submit("etcdctl snapshot save s.db; etcdctl put hash $(etcdutl snapshot status s.db | cut -d, -f1)"),
        ),
    ];
    let log = inputs.into_iter().map(|(at, input)| Logged { at, input }).collect();
    Session { log, now: 20_000_000, ..Session::fresh(seed, Setup::default()) }
}

/// A Kubernetes cluster that starts pods, loses a kubelet and the connection of its scheduler, and recovers.
pub fn kubernetes(seed: u64) -> Session {
    let inputs = [
        (4_000_000, press("kubelet worker1", Fault::Kill)),
        (5_000_000, press("kube-scheduler", Fault::CutOff)),
        (5_500_000, submit("kubectl create deployment web --image=nginx --replicas=4")),
        (6_000_000, press("kubelet worker1", Fault::Restart)),
        (7_000_000, press("kube-scheduler", Fault::Reconnect)),
        (30_000_000, submit("kubectl get pods,nodes,leases,events -A -o json | sha256sum")),
    ];
    let log = inputs.into_iter().map(|(at, input)| Logged { at, input }).collect();
    Session { log, now: 32_000_000, ..Session::fresh(seed, Setup::Kubernetes(Nodes::FEW)) }
}

/// Replays a session with the clock paused, and returns the driver and what it has sent.
pub fn replayed(session: Session) -> (Driver, Vec<FromWorld>) {
    let mut out = Vec::new();
    let mut driver = Driver::open(session, &machine::maker(), Some(KubernetesSupport::kubeadm()), &mut out);
    driver.handle(ToWorld::Clock(ClockControl::Pause), &mut out);
    while !driver.is_ready() {
        driver.pump(0, &mut || true, &mut out);
    }
    (driver, out)
}

/// Prints the replay of a session, and then everything that a page can find out about the world.
fn print(worker: &str, session: Session, components: &[&str]) -> Result<(), String> {
    println!("session {worker}");
    print_line("page", &protocol::encode(&ToWorld::Start(session.clone()))?);
    print_line("page", &protocol::encode(&ToWorld::Clock(ClockControl::Pause))?);
    let (mut driver, out) = replayed(session);
    print_answers(&out)?;
    let mut questions = vec![ToWorld::Subscribe(Subscription::Raft)];
    questions.extend(components.iter().map(|name| ToWorld::Inspect(Some(name[..].into()))));
    questions.extend(driver.world().commands().iter().flat_map(|it| [ToWorld::Follow(it.id), ToWorld::Replay(it.id)]));
    questions.extend(std::iter::repeat_n(ToWorld::Clock(ClockControl::Step), STEPS));
    for question in questions {
        print_line("page", &protocol::encode(&question)?);
        let mut out = Vec::new();
        driver.handle(question, &mut out);
        driver.pump(0, &mut || true, &mut out);
        print_answers(&out)?;
    }
    Ok(())
}

/// Leaves out the reports of progress, which depend on the speed of the machine.
fn print_answers(answers: &[FromWorld]) -> Result<(), String> {
    for answer in answers.iter().filter(|answer| !matches!(answer, FromWorld::Replaying { .. })) {
        print_line("world", &protocol::encode(answer)?);
    }
    Ok(())
}

fn print_line(sender: &str, bytes: &[u8]) {
    println!("{sender} {}", bytes.iter().map(|byte| format!("{byte:02x}")).collect::<String>());
}

#[allow(dead_code, reason = "a test includes this file as a module")]
fn main() -> Result<(), String> {
    print("etcd", etcd(1), &["etcd-0", "etcd-1", "etcd-2"])?;
    print("kubernetes", kubernetes(1), &["kube-apiserver", "kube-scheduler", "kubelet worker1"])
}
